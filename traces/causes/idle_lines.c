/* idle_lines.c - finds the lines of a scenario that cannot have mattered for its failure.
 *
 * One pass goes backward, and collects the "influential" servers: those whose state can still
 * reach the failure, or decide whether a later line can be carried out.  For example, if n5 is
 * isolated to the end and nothing later depends on it, `snapshot n5` is idle.  See
 * idle_lines.h. */
#include "traces/causes/idle_lines.h"
#include "sim/base/memory.h"
#include "traces/model/typed_fields.h"

#include <stdlib.h>

/* A command that is not listed may move any message and pass time. */
typedef enum command_reach {
    REACH_ALL,
    REACH_SERVER_ONLY, /* it is an input to one server, and prevents nothing */
    REACH_NAMED,       /* it involves only the servers that it names */
    REACH_NONE,        /* it changes links, whatever state the servers are in */
} command_reach;

static const command_reach reaches[SIM_VERB_COUNT] = {
    [SIM_VERB_PROPOSE] = REACH_SERVER_ONLY,
    [SIM_VERB_READ] = REACH_SERVER_ONLY,
    [SIM_VERB_HEARTBEAT] = REACH_SERVER_ONLY,
    [SIM_VERB_SNAPSHOT] = REACH_SERVER_ONLY,
    [SIM_VERB_DELIVER] = REACH_NAMED,
    [SIM_VERB_DROP] = REACH_NAMED,
    [SIM_VERB_DUPLICATE] = REACH_NAMED,
    [SIM_VERB_CRASH] = REACH_NAMED,
    [SIM_VERB_RESTART] = REACH_NAMED,
    [SIM_VERB_PARTITION] = REACH_NONE,
    [SIM_VERB_ISOLATE] = REACH_NONE,
    [SIM_VERB_CUT] = REACH_NONE,
    [SIM_VERB_HEAL] = REACH_NONE,
};

typedef struct link_state { /* from an event on */
    uint64_t seq;
    sim_set cut_to[SIM_NODES_MAX];
} link_state;

typedef struct line_search {
    const trace *t;
    sim_set all;
    sim_set influential;
    bool counts_events; /* a later condition is about events or messages */
    link_state *links; /* oldest first; the last is in force at the event that the pass is at */
    size_t links_n, capacity;
    const trace_event *first_link; /* the first command `link`, or NULL */
} line_search;

/* The model moves forward cheaply, so this notes its links for the backward pass. */
static void find_links(line_search *s)
{
    trace_model *model = trace_model_new(s->t);
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(model, &n);
    for (uint64_t seq = 0; seq <= s->t->events_n; seq++) {
        const trace_event *e = seq ? &s->t->events[seq - 1] : NULL;
        if (e && !s->first_link && trace_verb(e) == SIM_VERB_LINK)
            s->first_link = e;
        if (e && e->kind != SIM_EVENT_PARTITION && e->kind != SIM_EVENT_HEAL)
            continue;
        trace_model_seek(model, seq);
        link_state now = {.seq = seq};
        for (uint32_t i = 0; i < n; i++)
            now.cut_to[i] = nodes[i].cut_to;
        SIM_APPEND(s->links, s->links_n, s->capacity, now);
    }
    trace_model_free(model);
}

/* Adds each server that has a path of working links to an influential one. */
static void add_senders(line_search *s)
{
    const sim_set *cut_to = s->links[s->links_n - 1].cut_to;
    for (sim_set before = 0; before != s->influential;) {
        before = s->influential;
        for (sim_id id = 0; (id = sim_next(s->all & ~before, id));)
            if (before & ~cut_to[id - 1])
                s->influential |= sim_one(id);
    }
}

/* An expectation makes the servers influential that it looks at. */
static void add_condition(line_search *s, const trace_event *e)
{
    sim_arena arena = {0};
    trace_parts parts;
    trace_parts_of(s->t, e, &arena, &parts);
    if (!parts.n) { /* the condition is unknown, so it may look at anything */
        s->influential |= s->all;
        s->counts_events = true;
    }
    for (uint32_t i = 0; i < parts.n; i++) {
        const char *subject = parts.at[i].name;
        const int node = trace_node_of(s->t, parts.at[i].about);
        const bool compares = parts.at[i].wish == TRACE_WANTS_EQUAL;
        s->influential |= node < 0 || compares ? s->all : sim_one((sim_id)(node + 1));
        s->counts_events |= strcmp(subject, "event") == 0 || strcmp(subject, "sent") == 0 ||
                            strcmp(subject, "message") == 0;
    }
    sim_arena_free(&arena);
}

static command_reach reach_of(const trace_event *command)
{
    return command->as->command.verb ? reaches[trace_verb(command)] : REACH_ALL;
}

/* The servers that the command names.  All if it names none, or if it selects a message by its
 * number, which any send shifts. */
static sim_set servers_of(const line_search *s, const trace_event *command)
{
    sim_set named = 0;
    for (const char *on = trace_command_on(command); *on; on += strspn(on, " ,")) {
        const size_t len = strcspn(on, " ,");
        const int node = trace_node_index(&s->t->header, on, len);
        if (node >= 0)
            named |= sim_one((sim_id)(node + 1));
        on += len;
    }
    return named && *trace_command_messages(s->t, command) != '#' ? named : s->all;
}

/* No link is cut, and no `link` has come before, whose settings a plain `heal` would reset. */
static bool heals_nothing(const line_search *s, const trace_event *heal)
{
    for (sim_id id = 0; (id = sim_next(s->all, id));)
        if (s->links[s->links_n - 1].cut_to[id - 1])
            return false;
    return !s->first_link || s->first_link > heal;
}

/* Whether the command's only events are a client's request and its answer. */
static bool is_only_answered(const trace_event *command, const trace_event *end)
{
    const trace_event *effects = command + 1;
    return end - effects == 2 && effects[0].kind == SIM_EVENT_REQUEST &&
           effects[1].kind == SIM_EVENT_RESPONSE;
}

/* For a command without an event that the failure depends on.  Its events end before `end`. */
static bool is_idle(const line_search *s, const trace_event *command, const trace_event *end)
{
    if (s->counts_events)
        return false;
    if (trace_verb(command) == SIM_VERB_HEAL)
        return heals_nothing(s, command);
    if (reach_of(command) != REACH_SERVER_ONLY)
        return false;
    if (*trace_command_request(command))
        return false; /* a later line may use the request's name */
    sim_set touched = servers_of(s, command);
    for (const trace_event *e = command + 1; e < end; e++) {
        if (e->at_us != command->at_us || e->kind == SIM_EVENT_ROLE)
            return false;
        if (e->node_id && e->kind != SIM_EVENT_DROP && e->kind != SIM_EVENT_HOLD)
            touched |= sim_one(e->node_id);
    }
    return is_only_answered(command, end) || !(touched & s->influential);
}

/* This command matters, so the servers become influential whose state decides whether it can be
 * carried out, or what it does. */
static void add_command(line_search *s, const trace_event *command)
{
    const bool is_request =
        command->seq < s->t->events_n && command[1].kind == SIM_EVENT_REQUEST;
    switch (reach_of(command)) {
    case REACH_NONE:
        break;
    case REACH_SERVER_ONLY:
        if (!is_request) /* a client can ask in any state, because a refusal is an answer too */
            s->influential |= servers_of(s, command);
        break;
    case REACH_NAMED:
        s->influential |= servers_of(s, command);
        break;
    case REACH_ALL:
        /* If it neither names a server nor awaits a state, it needs no particular one. */
        if (*trace_command_on(command) || command->as->command.awaited.subject)
            s->influential |= servers_of(s, command);
        add_senders(s);
        break;
    }
}

/* The size of an array that is indexed by the scenario's line numbers, which begin at 1. */
static uint32_t count_lines(const trace *t)
{
    uint32_t lines = 1;
    for (size_t i = 0; i < t->header.source[0].len; i++)
        lines += t->header.source[0].text[i] == '\n';
    return lines + 1;
}

static bool begins_line(const trace_event *e)
{
    return e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_SECTION ||
           e->kind == SIM_EVENT_EXPECT;
}

void idle_lines_find(const trace *t, trace_dependencies *d)
{
    if (trace_is_recording(t))
        return;
    d->lines_n = count_lines(t);
    d->idle = sim_alloc(d->lines_n * sizeof *d->idle);
    memset(d->idle + 1, true, (d->lines_n - 1) * sizeof *d->idle);
    line_search s = {.t = t, .all = sim_first_nodes(t->header.nodes_n)};
    if (!t->first_failure) /* a stuck run may depend on any server */
        s.influential = s.all;
    find_links(&s);
    const trace_event *end = t->events + t->events_n;
    bool has_cause = false; /* among the events from here to `end` */
    for (uint64_t seq = t->events_n; seq > 0; seq--) {
        const trace_event *e = &t->events[seq - 1];
        const bool is_cause = trace_depends_on(d, seq) || trace_is_failure(e);
        has_cause |= is_cause;
        if (s.links[s.links_n - 1].seq == seq) /* go back to the links before this event */
            s.links_n--;
        if (e->node_id && is_cause)
            s.influential |= sim_one(e->node_id);
        if (e->kind == SIM_EVENT_EXPECT)
            add_condition(&s, e);
        const bool matters =
            e->kind == SIM_EVENT_COMMAND ? has_cause || !is_idle(&s, e, end) : is_cause;
        if (matters && e->line < d->lines_n)
            d->idle[e->line] = false;
        if (e->kind == SIM_EVENT_COMMAND && matters)
            add_command(&s, e);
        if (begins_line(e)) {
            end = e;
            has_cause = false;
        }
    }
    free(s.links);
}
