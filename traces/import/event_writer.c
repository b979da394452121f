/* event_writer.c - see event_writer.h. */
#include "traces/import/event_writer.h"

#include <stdio.h>
#include <stdlib.h>

static const char *name_of(const event_writer *w, uint32_t node)
{
    return node ? w->import->result.servers[node].name : "";
}

/* False if the writer is muted. */
static bool put_key(event_writer *w, const char *name)
{
    if (w->muted)
        return false;
    trace_out_put(w->out, ",\"");
    trace_out_put(w->out, name);
    trace_out_put(w->out, "\":");
    return true;
}

/* Writes the inside of a string. Characters that a terminal would act on are replaced. */
static void put_plain(event_writer *w, const char *text)
{
    for (size_t len; *text; text += len) {
        bool printable = true;
        for (len = 0; text[len] >= ' ' && text[len] <= '~';)
            len++;
        if (!len)
            len = sim_text_next(text, strlen(text), &printable);
        if (printable)
            trace_out_json_inside(w->out, text, len);
        else if (*text == LOG_PEER_MARK && w->fact)
            trace_out_put(w->out, w->fact->peer ? name_of(w, w->fact->peer) : "a peer");
        else
            trace_out_char(w->out, *text == '\t' ? ' ' : '?');
    }
}

/* Names need no escapes. */
static void put_names(event_writer *w, sim_set nodes, const char *separator)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        trace_out_put(w->out, name_of(w, id));
        trace_out_put(w->out, sim_next(nodes, id) ? separator : "");
    }
}

void event_number(event_writer *w, const char *name, uint64_t value)
{
    if (put_key(w, name))
        trace_out_json_u64(w->out, value);
}

void event_text(event_writer *w, const char *name, const char *text)
{
    if (!*text || !put_key(w, name))
        return;
    trace_out_char(w->out, '"');
    put_plain(w, text);
    trace_out_char(w->out, '"');
}

void event_flag(event_writer *w, const char *name, bool value)
{
    event_text(w, name, value ? "yes" : "");
}

void event_node(event_writer *w, const char *name, uint32_t node)
{
    event_text(w, name, name_of(w, node));
}

void event_members(event_writer *w, sim_set voters, sim_set nonvoters)
{
    if (!voters || !put_key(w, "members"))
        return;
    trace_out_char(w->out, '"');
    put_names(w, voters, " ");
    if (nonvoters) {
        trace_out_put(w->out, " learners ");
        put_names(w, nonvoters, " ");
    }
    trace_out_char(w->out, '"');
}

void event_state_term(event_writer *w, uint64_t term)
{
    if (!put_key(w, "state"))
        return;
    trace_out_put(w->out, "{\"term\":");
    trace_out_u64(w->out, term);
    trace_out_char(w->out, '}');
}

void event_state_leader(event_writer *w, uint32_t leader)
{
    if (!put_key(w, "state"))
        return;
    trace_out_put(w->out, "{\"leader\":");
    trace_out_json_text(w->out, name_of(w, leader));
    trace_out_char(w->out, '}');
}

void event_begin(event_writer *w, const char *kind, uint32_t node)
{
    const log_fact *fact = w->fact;
    if (w->muted)
        return;
    trace_out_put(w->out, "}\n{\"seq\":");
    trace_out_u64(w->out, ++w->seq);
    event_number(w, "at_us", w->at_us);
    if (w->cause)
        event_number(w, "cause", w->cause);
    event_text(w, "kind", kind);
    event_node(w, "node", node);
    if (node && node != fact->server)
        event_node(w, "witness", fact->server);
    const int64_t wall_us = fact->at_us < w->earliest_us ? w->earliest_us : fact->stamp.us;
    if (fact->stamp.form && wall_us > 0)
        event_number(w, "wall_us", (uint64_t)wall_us);
    trace_out_put(w->out, ",\"source\":\"");
    put_plain(w, log_file_of(w->import, fact)->name);
    trace_out_char(w->out, ':');
    trace_out_u64(w->out, fact->line);
    trace_out_char(w->out, '"');
    event_text(w, "quote", fact->quote);
}

event_writer event_writer_open(log_import *import, sim_set voters)
{
    event_writer w = {import, .out = trace_out_new(trace_text_sink(&import->result.recording))};
    const int minutes = import->options.zone_minutes;
    char text[128];
    trace_out_put(w.out, "{\"format\":\"" TRACE_FORMAT "\",\"nodes\":[\"");
    put_names(&w, sim_first_nodes(import->result.servers_n), "\",\"");
    trace_out_put(w.out, "\"],\"logs\":[\"");
    put_names(&w, import->logged, "\",\"");
    trace_out_put(w.out, "\"]");
    event_members(&w, voters, /*nonvoters=*/0);
    (void)snprintf(text, sizeof text, "Imported logs (%.*s)",
                   SIM_SHORTENED(import->result.format->name, 80));
    event_text(&w, "title", text);
    (void)snprintf(text, sizeof text, "%c%02d:%02d", minutes < 0 ? '-' : '+', abs(minutes) / 60,
                   abs(minutes) % 60);
    if (minutes || !import->options.has_zone)
        event_text(&w, "zone", minutes ? text : "unknown");
    if (import->stamp_form != STAMP_FULL)
        event_text(&w, "date", import->stamp_form == STAMP_NO_YEAR ? "no_year" : "none");
    event_flag(&w, "groups", import->result.group_sections);
    return w;
}

void event_writer_close(event_writer *w)
{
    trace_out_put(w->out, "}\n");
    trace_out_close_text(w->out);
}
