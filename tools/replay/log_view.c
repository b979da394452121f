/* log_view.c - prints logs as lists and as strips (see log_view.h). */
#include "tools/replay/log_view.h"
#include "traces/model/entry_members.h"
#include "traces/model/phrases.h"
#include "traces/picture/cuts.h"

#include <inttypes.h>
#include <stdio.h>

enum { STRIP_ENTRIES_MIN = 2, ENTRY_BYTES_MAX = 48 };

static const char *progress_of(const trace *t, const trace_node *node, uint64_t index)
{
    if (index <= node->applied)
        return "applied";
    if (index <= node->commit)
        return "committed";
    if (node->unknown & SIM_STATE_DURABLE || t->header.mirrors_memory)
        return "appended";
    return index <= node->durable ? "durable" : "not durable";
}

static int entry_width(uint64_t index, uint64_t term)
{
    return (int)strlen(trace_entry((sim_entry_id){index, term}).text);
}

void log_view_list(const trace_model *model, uint32_t node, sim_text *out)
{
    const trace_node *server = trace_model_node(model, (sim_id)(node + 1));
    const sim_entry_id snapshot = server->snapshot, last = server->last;
    sim_text_format(out, "Log of %s%s\n", server->name, server->crashed ? ", on its disk" : "");
    if (snapshot.index)
        sim_text_format(out, "  snapshot up to %s\n", trace_entry(snapshot).text);
    if (server->unknown & SIM_STATE_LAST || !last.index) {
        sim_text_put(out, server->unknown & SIM_STATE_LAST ? "  not recorded\n" : "  empty\n");
        return;
    }
    uint64_t index = last.index, term = 0;
    while (index > snapshot.index && trace_model_entry(model, node, index, NULL, NULL))
        index--;
    if (index > snapshot.index)
        sim_text_format(out, "  entries up to %" PRIu64 " are not recorded\n", index);
    const char *text = NULL;
    while (index++ < last.index && trace_model_entry(model, node, index, &term, &text)) {
        sim_text_format(out, "  %s", trace_entry((sim_entry_id){index, term}).text);
        sim_text_pad(out, 2 + (size_t)entry_width(last.index, last.term));
        sim_text members = {0};
        if (sim_starts_with(text, "config") &&
            entry_members_put_stored(model, (sim_id)(node + 1), (sim_entry_id){index, term},
                                     &members))
            text = "config ";
        sim_text_format(out, "  %-11s  %s%s\n",
                        progress_of(trace_model_trace(model), server, index), text,
                        trace_or_empty(members.at));
        sim_text_free(&members);
    }
}

void log_view_strip(const trace_model *model, int node, int columns, sim_text *out)
{
    uint32_t nodes_n;
    const trace_node *nodes = trace_model_nodes(model, &nodes_n);
    uint64_t last = 0, term = 0;
    for (uint32_t i = 0; i < nodes_n; i++) {
        last = nodes[i].last.index > last ? nodes[i].last.index : last;
        term = nodes[i].last.term > term ? nodes[i].last.term : term;
    }
    const int width = entry_width(last, term) + 2, fitting = (columns - 1) / width;
    if (!last || fitting < STRIP_ENTRIES_MIN)
        return;
    if (node < 0) {
        sim_text_put(out, "  log");
        return;
    }
    const trace_node *server = &nodes[node];
    uint64_t index = last > (uint64_t)fitting ? last - (uint64_t)fitting : 0;
    sim_text_put(out, index && server->last.index ? "…" : " ");
    while (index++ < server->last.index) {
        char cell[ENTRY_BYTES_MAX];
        const bool committed = index <= server->commit;
        if (trace_model_entry(model, (uint32_t)node, index, &term, NULL))
            snprintf(cell, sizeof cell, "%s%s%s", committed ? " " : "(",
                     trace_entry((sim_entry_id){index, term}).text, committed ? "" : ")");
        else
            snprintf(cell, sizeof cell, "  %s", index <= server->snapshot.index ? "~" : "?");
        sim_text_format(out, "%-*s", width, cell);
    }
}

/* A log that ends before the part that is shown would look empty. */
static const char *strip_words(sim_arena *a, const trace_model *model, uint32_t node,
                               int columns)
{
    const trace_node *server = trace_model_node(model, (sim_id)(node + 1));
    sim_text text = {0};
    log_view_strip(model, (int)node, columns, &text);
    if (text.len && !server->last.index)
        sim_text_put(&text, server->unknown & SIM_STATE_LAST ? " not recorded" : " empty");
    else if (text.len == strlen("…"))
        sim_text_format(&text, " ends at %s", trace_entry(server->last).text);
    return sim_arena_keep(a, &text);
}

void log_view_lines(const trace_model *model, int columns, sim_text *out)
{
    const trace *t = trace_model_trace(model);
    const int margin = columns / 3;
    const char *strips[SIM_NODES_MAX + 1];
    sim_arena arena = {0};
    sim_set left = sim_first_nodes(t->header.nodes_n);
    for (sim_id id = 0; (id = sim_next(left, id));)
        strips[id] = strip_words(&arena, model, id - 1U, columns - margin);
    for (sim_id first; (first = sim_next(left, 0)) && *strips[first];) {
        sim_set alike = 0;
        const char *label = "";
        for (sim_id id = 0; (id = sim_next(left, id));) {
            if (strcmp(strips[id], strips[first]) != 0)
                continue;
            const char *names = trace_servers_words(&arena, t, alike | sim_one(id));
            if (alike && strlen("  log of ") + strlen(names) > (size_t)margin)
                break;
            alike |= sim_one(id);
            label = names;
        }
        left &= ~alike;
        sim_text_format(out, "  log of %s", label);
        sim_text_pad(out, (size_t)margin);
        sim_text_format(out, "%s\n", strips[first]);
    }
    sim_arena_free(&arena);
}
