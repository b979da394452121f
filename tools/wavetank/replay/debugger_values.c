/* debugger_values.c - see debugger_values.h. */
#include "tools/wavetank/replay/debugger_values.h"
#include "sim/options.h"
#include "tools/wavetank/replay/debugger_words.h"
#include "tools/wavetank/replay/entry_history.h"
#include "tools/wavetank/replay/library_status.h"
#include "tools/wavetank/replay/probe.h"

#include <inttypes.h>
#include <string.h>

const debugger_field debugger_fields[DEBUGGER_FIELDS] = {
    {"role", "follower"},
    {"term", "term 0"},
    {"vote", "vote nobody"},
    {"leader", "follows nobody"},
    {"follows", "follows nobody"},
    {"commit", "commit 0"},
    {"applied", "applied 0"},
    {"first", "first 0"},
    {"last", "last 0@0"},
    {"durable", "durable 0"},
    {"log", "log \"\""},
    {"config", "config nobody learners nobody"},
    {"snapshot", "snapshot 0@0"},
    {"is", "up"},
    {"transferring", "transferring nobody"},
    {"state", "state \"\""},
    {"sessions", "sessions 0"},
    {"role_changes", "role_changes 0"},
};

/* Frees the probe. */
static bool answer_with(debugger *d, probe *p, bool with_truth)
{
    for (uint64_t seq = 0; seq < d->seq; seq++)
        probe_step(p);
    sim_text actual = {0};
    const probe_truth truth = probe_evaluate(p, &actual);
    const bool valid = probe_finish(p);
    const char *lead = truth == PROBE_TRUE ? "true: " : "false: ";
    if (valid && truth == PROBE_UNKNOWN)
        sim_text_put(&d->answer, "unknown: the recording does not give this value here\n");
    else if (valid)
        sim_text_format(&d->answer, "%s%s\n", with_truth ? lead : "",
                        trace_or_empty(actual.at));
    sim_text_free(&actual);
    return valid;
}

/* NULL if "SUBJECT REST" is no condition. */
static probe *try_probe(debugger *d, const char *subject, const char *rest)
{
    sim_text condition = sim_text_formatted("%s %s", subject, rest);
    probe *p = probe_try(&d->branches, condition.at, &d->answer);
    sim_text_free(&condition);
    return p;
}

static bool print_field(debugger *d, sim_set nodes, const debugger_field *field)
{
    bool valid = true;
    for (sim_id id = 0; valid && (id = sim_next(nodes, id));) {
        sim_text condition = sim_text_formatted("%s %s", d->trace->names[id], field->condition);
        probe *p = probe_new(&d->branches, condition.at, &d->answer);
        valid = p && answer_with(d, p, false);
        sim_text_free(&condition);
    }
    return valid;
}

static const debugger_field *field_named(const char *name)
{
    for (size_t i = 0; i < DEBUGGER_FIELDS; i++)
        if (strcmp(debugger_fields[i].name, name) == 0)
            return &debugger_fields[i];
    return NULL;
}

node_detail debugger_detail_named(const char *word)
{
    node_detail detail = 0;
    while (detail < DETAIL_ALL && strcmp(node_detail_names[detail], word) != 0)
        detail++;
    return strcmp(word, "timer") == 0 ? DETAIL_TIMERS : detail;
}

const char *debugger_select(debugger *d, const char *words, sim_set *nodes)
{
    probe *p = probe_new_selector(&d->branches, &d->answer);
    for (uint64_t seq = 0; seq < d->seq; seq++)
        probe_step(p);
    *nodes = 0;
    const char *rest = probe_select(p, words, nodes);
    probe_finish(p);
    return rest;
}

const char *debugger_split_field(debugger *d, const char *argument, const char **field)
{
    size_t len = strlen(argument);
    while (len && !strchr(" \t.", argument[len - 1]))
        len--;
    *field = len ? argument + len : "";
    while (len && strchr(" \t.", argument[len - 1]))
        len--;
    return len ? sim_arena_text(&d->arena, argument, len) : argument;
}

const char *debugger_with_nodes(debugger *d, const char *argument)
{
    if (!field_named(argument) || strcmp(argument, "leader") == 0)
        return argument;
    sim_text text = sim_text_formatted("all %s", argument);
    return sim_arena_keep(&d->arena, &text);
}

/* Answers "NODES" and "NODES FIELD", and sets *valid.  False: the argument is neither. */
static bool print_nodes(debugger *d, const char *argument, bool *valid)
{
    const char *word, *selector = debugger_split_field(d, argument, &word);
    const debugger_field *field = field_named(word);
    const node_detail detail = debugger_detail_named(word);
    selector = field || detail != DETAIL_ALL ? selector : argument;
    sim_set nodes;
    if (*debugger_select(d, selector, &nodes))
        return false;
    *valid = true;
    if (!nodes)
        sim_text_format(&d->answer, "'%s' means no node at this event\n", selector);
    else if (field)
        *valid = print_field(d, nodes, field);
    else if (detail == DETAIL_ALL)
        debugger_answer_nodes(d, nodes);
    for (sim_id id = 0; !field && (id = sim_next(nodes, id));)
        node_details_print(d, id, detail, &d->answer);
    if (!field && detail == DETAIL_ALL)
        library_status_print(d->trace, d->seq, nodes, &d->statuses, &d->answer);
    return true;
}

/* All events of a message, also later ones, and where it is now. */
static bool print_message(debugger *d, uint64_t id)
{
    if (!debugger_check_message(d, id))
        return false;
    const char *state = "is not sent yet";
    sim_text lines = {0};
    for (const trace_event *e = d->trace->events; e < d->trace->events + d->trace->events_n;
         e++) {
        if (!debugger_is_about_message(e, id))
            continue;
        sim_text_put(&lines, e->seq == d->seq ? "> " : "  ");
        trace_event_line(d->trace, e, d->colour, &lines);
        sim_text_char(&lines, '\n');
        if (e->seq <= d->seq)
            state = e->kind == SIM_EVENT_DELIVER   ? "was delivered"
                    : e->kind == SIM_EVENT_DROP    ? "was lost"
                    : trace_is_recording(d->trace) ? "was sent"
                                                   : "is in flight";
    }
    sim_text_format(&d->answer, "#%" PRIu64 " %s\n%s", id, state, lines.at);
    sim_text_free(&lines);
    return true;
}

static bool print_client(debugger *d, const char *name)
{
    const trace_clients *all = debugger_clients(d);
    const trace_client *client = trace_client_named(all, name);
    if (!client)
        return false;
    sim_text_format(&d->answer, "%s ", name);
    if (!trace_client_state(all, client, d->seq, &d->answer))
        sim_text_put(&d->answer, "has asked nothing yet");
    sim_text_char(&d->answer, '\n');
    return true;
}

bool debugger_print_value(debugger *d, const char *argument)
{
    /* A condition comes first, such as `leader` or `n1 leader`, because scripts read its truth.
     */
    const bool is_word = !strpbrk(argument, " \t");
    bool valid = false;
    uint64_t id;
    if (debugger_parse_message(argument, &id))
        return print_message(d, id);
    sim_entry_id entry;
    if (sim_parse_point(argument, strlen(argument), &entry))
        return entry_history_print(d->trace, entry, d->seq, &d->answer);
    probe *p = try_probe(d, argument, "");
    if (p && is_word && print_client(d, argument)) /* it wins over a kind of event */
        return probe_finish(p);
    if (p)
        return answer_with(d, p, true);
    if (print_nodes(d, argument, &valid))
        return valid;
    if (is_word)
        p = try_probe(d, argument, strcmp(argument, "queue") == 0 ? "0" : "pending");
    if (p)
        return answer_with(d, p, false);
    if (print_client(d, argument))
        return true;
    p = probe_new(&d->branches, argument, &d->answer); /* for its mistake */
    return p && answer_with(d, p, true);
}
