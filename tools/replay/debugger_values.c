/* debugger_values.c - see debugger_values.h. */
#include "tools/replay/debugger_values.h"
#include "sim/membership.h"
#include "tools/replay/probe.h"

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

/* NULL if "SUBJECT REST" is no condition.  The answer then stays as it was. */
static probe *try_probe(debugger *d, const char *subject, size_t len, const char *rest)
{
    const size_t before = d->answer.len;
    sim_text condition = {0};
    sim_text_format(&condition, "%.*s %s", (int)len, subject, rest);
    probe *p = probe_new(&d->branches, condition.at, &d->answer);
    sim_text_free(&condition);
    if (d->answer.len > before)
        d->answer.at[d->answer.len = before] = '\0';
    return p;
}

/* The rows of these nodes in the table of the screen. */
static bool print_nodes(debugger *d, sim_set nodes)
{
    sim_text table = {0};
    trace_model_table(d->model, d->colour, &table);
    sim_id row = 0;
    for (const char *line = table.at; *line; line += strcspn(line, "\n") + 1, row++)
        if (!row || sim_has(nodes, row))
            sim_text_add(&d->answer, line, strcspn(line, "\n") + 1);
    sim_text_free(&table);
    return true;
}

static bool print_field(debugger *d, sim_set nodes, const debugger_field *field)
{
    sim_text condition = {0};
    bool valid = true;
    for (sim_id id = 0; valid && (id = sim_next(nodes, id));) {
        sim_text_clear(&condition);
        sim_text_format(&condition, "%s %s", d->trace->names[id], field->condition);
        probe *p = probe_new(&d->branches, condition.at, &d->answer);
        valid = p && answer_with(d, p, false);
    }
    sim_text_free(&condition);
    return valid;
}

static const debugger_field *field_named(const char *name)
{
    for (size_t i = 0; i < DEBUGGER_FIELDS; i++)
        if (strcmp(debugger_fields[i].name, name) == 0)
            return &debugger_fields[i];
    return NULL;
}

/* The nodes that a word means at this event: a node, `all`, or a name of `let`. */
static sim_set nodes_named(const debugger *d, const char *word, size_t len)
{
    const trace *t = d->trace;
    const int index = trace_node_index(&t->header, word, len);
    if (index >= 0)
        return sim_one((sim_id)(index + 1));
    if (len == strlen("all") && strncmp(word, "all", len) == 0)
        return sim_first_nodes(t->header.nodes_n);
    for (const trace_event *e = t->events + d->seq; e-- > t->events;) {
        const char *name = e->kind == SIM_EVENT_COMMAND ? e->as->command.name : NULL;
        const char *on = name ? trace_or_empty(e->as->command.on) : "";
        sim_membership nodes = {0};
        if (name && strlen(name) == len && strncmp(name, word, len) == 0)
            return sim_membership_parse(on, strlen(on), t->names, &nodes) ? nodes.voters : 0;
    }
    return 0;
}

/* The condition whose actual value answers "queue", "REQUEST" or "leader FIELD"; or NULL. */
static probe *probe_of_value(debugger *d, const char *text)
{
    const size_t len = strcspn(text, " \t");
    const char *rest = text + len + strspn(text + len, " \t");
    if (!*rest)
        return try_probe(d, text, len, strcmp(text, "queue") == 0 ? "0" : "pending");
    return field_named(rest) ? try_probe(d, text, len, field_named(rest)->condition) : NULL;
}

bool debugger_print_value(debugger *d, const char *argument)
{
    probe *p = try_probe(d, argument, strlen(argument), "");
    if (p)
        return answer_with(d, p, true);
    sim_set nodes = 0;
    const char *rest = argument;
    for (sim_set more; *rest && (more = nodes_named(d, rest, strcspn(rest, " \t")));) {
        nodes |= more;
        rest += strcspn(rest, " \t");
        rest += strspn(rest, " \t");
    }
    if (nodes && !*rest)
        return print_nodes(d, nodes);
    if (nodes && field_named(rest))
        return print_field(d, nodes, field_named(rest));
    p = nodes ? NULL : probe_of_value(d, argument);
    if (p)
        return answer_with(d, p, false);
    p = probe_new(&d->branches, argument, &d->answer); /* for its mistake */
    return p && answer_with(d, p, true);
}
