/* hide_option.c - see hide_option.h. */
#include "tools/wavetank/render/hide_option.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/replay/probe.h"
#include "traces/model/event_times.h"
#include "traces/model/message_fields.h"

#include <string.h>

#define HINT "for example: --hide heartbeats, --hide 'n1 <-> n3', --hide RequestVoteReply"

/* The trace is the caller's to change, although its events are constant for its readers. */
static sim_event_data *data_of(const trace_event *e)
{
    return (sim_event_data *)e->as;
}

/* ---- logs, time, appends, commits and heartbeats ----------------------------------------- */

enum { LOGS, TIME, APPENDS, COMMITS, HEARTBEATS, PARTS };
static const char *const part_words[PARTS] = {"logs", "time", "appends", "commits",
                                              "heartbeats"};

/* False: a word is none of them. */
static bool read_parts(const char *words, bool parts[PARTS])
{
    for (size_t len = 0; *(words += strspn(words, " ,")); words += len) {
        len = strcspn(words, " ,");
        int part = 0;
        while (part < PARTS &&
               (strlen(part_words[part]) != len || strncmp(words, part_words[part], len) != 0))
            part++;
        if (part == PARTS)
            return false;
        parts[part] = true;
    }
    return true;
}

/* A refusal stays, because it is news. */
static bool accepts_heartbeat(const trace *t, const trace_event *send)
{
    const trace_envelope *reply = trace_envelope_of(send);
    if (reply->rpc != TRACE_RPC_APPEND || !reply->reply || reply->answer == TRACE_NO)
        return false;
    /* It may have waited for the disk. */
    const trace_event *cause = trace_event_numbered(t, send->cause);
    while (cause && cause->kind != SIM_EVENT_DELIVER && cause->node_id == send->node_id)
        cause = trace_event_numbered(t, cause->cause);
    return cause && cause->kind == SIM_EVENT_DELIVER &&
           trace_is_empty_append(trace_envelope_of(cause));
}

static void hide_parts(const bool parts[PARTS], trace *t, trace_picture_options *picture)
{
    picture->hides_logs |= parts[LOGS];
    picture->hides_time |= parts[TIME];
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_APPEND && parts[APPENDS])
            data_of(e)->append.hidden = true;
        if (e->kind == SIM_EVENT_COMMIT && parts[COMMITS])
            data_of(e)->range.hidden = true;
        if (e->kind == SIM_EVENT_SEND && parts[HEARTBEATS] &&
            (trace_is_empty_append(trace_envelope_of(e)) || accepts_heartbeat(t, e)))
            data_of(e)->message.hidden = true;
    }
}

/* ---- filters of messages ----------------------------------------------------------------- */

static bool matches_send(probe *p, const trace_event *send, bool is_both_ways)
{
    const trace_envelope *sent = trace_envelope_of(send);
    trace_envelope reversed = *sent;
    reversed.head.from = sent->head.to;
    reversed.head.to = sent->head.from;
    return probe_holds_for_message(p, send->as->message.id, sent) ||
           (is_both_ways && probe_holds_for_message(p, send->as->message.id, &reversed));
}

/* A filter is the condition `message FILTER`, which has only the arrow `->`.  False: `error`
 * says what is wrong with it. */
static bool hide_messages(const char *filter, trace *t, uint64_t *matches, sim_text *error)
{
    branches unchanged = {.original = t};
    sim_text condition = sim_text_formatted("message %s", filter);
    char *both_ways = strstr(condition.at, "<->");
    if (both_ways)
        *both_ways = ' ';
    probe *p = probe_new(&unchanged, condition.at, error);
    for (const trace_event *e = t->events; p && e < t->events + t->events_n; e++) {
        probe_step(p);
        if (e->kind == SIM_EVENT_SEND && matches_send(p, e, both_ways != NULL)) {
            data_of(e)->message.hidden = true;
            ++*matches;
        }
    }
    const bool good = p && probe_finish(p);
    sim_text_free(&condition);
    branches_free(&unchanged);
    return good;
}

bool hide_option_apply(const char *what, trace *t, const char *path,
                       trace_picture_options *picture)
{
    if (!what[strspn(what, " ,")]) {
        cmd_mistake(HINT, "render: --hide needs what to hide");
        return false;
    }
    bool parts[PARTS] = {0};
    if (read_parts(what, parts)) {
        hide_parts(parts, t, picture);
        return true;
    }
    uint64_t matches = 0;
    sim_text error = sim_text_of("");
    const bool good = hide_messages(what, t, &matches, &error);
    const char *near = sim_text_nearest(what, part_words, PARTS);
    if (!good)
        cmd_mistake(cmd_hint_near(near, HINT), "render: --hide: %.*s",
                    (int)strcspn(error.at, "\n"), error.at);
    else if (!matches)
        cmd_message("%s: --hide '%s' matches no message", path, what);
    sim_text_free(&error);
    return good;
}
