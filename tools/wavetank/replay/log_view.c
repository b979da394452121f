/* log_view.c - prints a server's log for the debugger: entry by entry, or in one line.
 *
 * In one line, neighboring entries with the same term and brackets form a "run": 10–400@1.
 * A `sim_id` counts from 1, but the model's logs are by position in the header, from 0. */
#include "tools/wavetank/replay/log_view.h"
#include "traces/model/event_times.h"
#include "traces/model/phrases.h"
#include "traces/model/requests/entry_members.h"
#include "traces/model/snapshots.h"
#include "traces/model/written.h"
#include "traces/text/cells.h"

#include <inttypes.h>
#include <string.h>

/* So many entries of a run are read one by one.  Before those, the terms are taken to rise. */
enum { RUN_ENTRIES_READ = 64 };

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

static void put_snapshot(const trace_model *model, sim_id node, sim_text *out)
{
    const trace *t = trace_model_trace(model);
    const sim_entry_id last = trace_model_node(model, node)->snapshot;
    const trace_event *now = trace_event_numbered(t, trace_model_seq(model));
    sim_text_format(out, "  snapshot up to %s", trace_entry(last).text);
    if (now)
        trace_put_snapshot_members(t, trace_snapshot_event(t, node, last, now), out);
    sim_text_char(out, '\n');
}

void log_view_list(const trace_model *model, uint32_t node, sim_text *out)
{
    const trace_node *server = trace_model_node(model, (sim_id)(node + 1));
    const sim_entry_id snapshot = server->snapshot, last = server->last;
    sim_text_format(out, "Log of %s%s\n", server->name, server->crashed ? ", on its disk" : "");
    if (snapshot.index)
        put_snapshot(model, (sim_id)(node + 1), out);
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
        /* The stored members, if they are known, replace the text of a configuration. */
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

/* ---- runs ---- */

/* "[]" if the entry is known not to be durable, else "()" if it is not committed, or "". */
static const char *brackets_of(const trace_model *model, sim_id id, uint64_t commit,
                               uint64_t index)
{
    if (index > trace_model_written(model, id - 1U) &&
        !trace_model_trace(model)->header.mirrors_memory)
        return "[]";
    return index > commit ? "()" : "";
}

/* The first index of the run that ends at `last`, with this term.  It steps back entry by
 * entry, and after RUN_ENTRIES_READ of them by binary search. */
static uint64_t first_of_run(const trace_model *model, sim_id id, uint64_t commit,
                             uint64_t last, uint64_t term)
{
    const char *brackets = brackets_of(model, id, commit, last);
    uint64_t first = last;                                          /* known to be in the run */
    uint64_t outside = trace_model_node(model, id)->snapshot.index; /* known to be before it */
    while (first - 1 > outside) {
        const uint64_t step = last - first < RUN_ENTRIES_READ ? 1 : (first - outside) / 2;
        const uint64_t index = first - step;
        uint64_t other_term = 0;
        if (trace_model_entry(model, id - 1U, index, &other_term, NULL) && other_term == term &&
            strcmp(brackets_of(model, id, commit, index), brackets) == 0)
            first = index;
        else
            outside = index;
    }
    return first;
}

/* Appends the run that ends at `last`, and returns the index before it.  That is 0 if the rest
 * of the log is not to be shown. */
static uint64_t put_run(const trace_model *model, sim_id id, uint64_t commit, uint64_t last,
                        sim_text *out)
{
    const sim_entry_id snapshot = trace_model_node(model, id)->snapshot;
    uint64_t term = 0;
    if (last <= snapshot.index) {
        sim_text_format(out, "≤%s", trace_entry(snapshot).text);
        return 0;
    }
    if (!trace_model_entry(model, id - 1U, last, &term, NULL)) { /* it was not recorded */
        const sim_entry_id end = trace_model_node(model, id)->last;
        sim_text_put(out, "?");
        if (last == end.index)
            sim_text_format(out, " up to %s", trace_entry(end).text);
        return snapshot.index;
    }
    const char *brackets = brackets_of(model, id, commit, last);
    const uint64_t first = first_of_run(model, id, commit, last, term);
    sim_text_format(out, "%.1s", brackets);
    if (last - first == 1)
        sim_text_format(out, "%s ", trace_entry((sim_entry_id){first, term}).text);
    else if (first < last)
        sim_text_format(out, "%" PRIu64 "–", first);
    sim_text_format(out, "%s%s", trace_entry((sim_entry_id){last, term}).text,
                    *brackets ? brackets + 1 : "");
    return first - 1;
}

void log_view_runs(const trace_model *model, sim_id id, uint64_t commit, int columns,
                   sim_text *out)
{
    const trace_node *server = trace_model_node(model, id);
    if (server->unknown & SIM_STATE_LAST) {
        sim_text_put(out, "?");
        return;
    }
    /* Earlier runs are put in front while they fit, with two columns to spare for "… ". */
    sim_text runs = sim_text_of("");
    for (uint64_t last = server->last.index; last;) {
        sim_text longer = {0};
        last = put_run(model, id, commit, last, &longer);
        sim_text_format(&longer, "%s%s", runs.len ? " " : "", runs.at);
        if (runs.len && (int)sim_text_cells(longer.at, longer.len) + (last ? 2 : 0) > columns) {
            sim_text_put(out, "… ");
            last = 0;
        } else {
            sim_text_set(&runs, longer.at);
        }
        sim_text_free(&longer);
    }
    sim_text_put(out, runs.at);
    sim_text_free(&runs);
}
