/* recording.c - what a recording leaves out follows from the events before: a message from its
 * send, a range from where the last one ended, and the state of a node from what it did. */
#include "traces/io/recording.h"

#include "sim/base/memory.h"
#include "traces/model/log.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef struct recorded_node {
    const char *role, *vote;
    uint64_t term, commit, applied;
    sim_entry_id last;
    entry_log log;
} recorded_node;

struct recording {
    trace *t;
    recorded_node nodes[SIM_NODES_MAX];
};

recording *recording_new(trace *t)
{
    recording *r = sim_alloc(sizeof *r);
    r->t = t;
    for (uint32_t i = 0; i < SIM_NODES_MAX; i++)
        r->nodes[i].role = r->nodes[i].vote = "";
    return r;
}

void recording_free(recording *r)
{
    for (uint32_t i = 0; r && i < SIM_NODES_MAX; i++)
        log_free(&r->nodes[i].log);
    free(r);
}

/* ---- values that are not there ----------------------------------------------------------- */

static void add_value(trace_event *e, trace_value v)
{
    if (!trace_value_of(e, v.name))
        ((trace_value *)e->values)[e->values_n++] = v;
}

static void add_text(trace_event *e, const char *name, const char *text)
{
    add_value(e, (trace_value){.name = name, .kind = TRACE_TEXT, .text = text});
}

static void add_number(trace_event *e, const char *name, uint64_t number)
{
    add_value(e, (trace_value){.name = name, .kind = TRACE_NUMBER, .number = number});
}

static void add_state(trace_event *e, trace_value v)
{
    if (!trace_state_of(e, v.name))
        ((trace_value *)e->state)[e->state_n++] = v;
}

static void state_text(trace_event *e, const char *name, const char *text)
{
    add_state(e, (trace_value){.name = name, .kind = TRACE_TEXT, .text = text});
}

static void state_number(trace_event *e, const char *name, uint64_t number)
{
    add_state(e, (trace_value){.name = name, .kind = TRACE_NUMBER, .number = number});
}

/* ---- messages --------------------------------------------------------------------------- */

static void complete_message(const recording *r, trace_event *e)
{
    const trace_event *send = trace_message(r->t, trace_number_of(e, "id"));
    if (e->kind == SIM_EVENT_SEND) {
        add_text(e, "from", e->node);
        return;
    }
    add_text(e, "from", send ? trace_text_of(send, "from") : "");
    add_text(e, "to", send ? trace_text_of(send, "to") : "");
    add_text(e, "type", send ? trace_text_of(send, "type") : "");
    if (!*e->node)
        e->node = trace_text_of(e, "to");
}

/* ---- nodes ------------------------------------------------------------------------------ */

static sim_entry_id point_of(const trace_value *v, sim_entry_id otherwise)
{
    const char *end;
    sim_entry_id p;
    return v && v->kind == TRACE_TEXT && trace_parse_point(v->text, &p, &end) ? p : otherwise;
}

/* The node has a log up to last.  When the recording holds fewer entries, the log is older than
 * the recording. */
static void check_log_is_whole(recording *r, const recorded_node *n, const trace_event *e,
                               uint64_t last)
{
    if (last > n->last.index && !r->t->incomplete_log)
        r->t->incomplete_log = e->node;
}

/* The log ends there now. */
static void cut_log(recorded_node *n, uint64_t last)
{
    const log_entry *e = log_at(&n->log, last);
    if (last >= n->last.index)
        return;
    n->last = (sim_entry_id){last, e ? e->term : 0};
    log_cut(&n->log, last + 1);
}

static void state_last(recording *r, const recorded_node *n, trace_event *e)
{
    char text[48];
    const int len =
        snprintf(text, sizeof text, "%" PRIu64 "@%" PRIu64, n->last.index, n->last.term);
    if (!trace_state_of(e, "last"))
        state_text(e, "last", sim_arena_text(&r->t->arena, text, (size_t)len));
}

static void complete_append(recording *r, recorded_node *n, trace_event *e)
{
    const trace_value *v = trace_value_of(e, "entries");
    for (uint32_t i = 0; v && i < v->n; i++) {
        trace_entry entry = {.kind_and_text = ""};
        (void)trace_parse_entry(v->texts[i], &entry); /* record.c saw to it */
        if (i == 0) {
            add_number(e, "index", entry.at.index);
            check_log_is_whole(r, n, e, entry.at.index - 1);
        }
        log_put(&n->log, entry.at.index, (log_entry){entry.at.term, entry.kind_and_text});
        n->last = entry.at;
    }
    state_last(r, n, e);
}

static void complete_truncate(recording *r, recorded_node *n, trace_event *e)
{
    const uint64_t index = trace_number_of(e, "index"), before = n->last.index;
    if (index)
        cut_log(n, index - 1);
    add_number(e, "count", before - n->last.index);
    state_last(r, n, e);
}

static void complete_role(recorded_node *n, trace_event *e)
{
    add_text(e, "from", *n->role ? n->role : "follower");
    add_text(e, "why", "");
    n->role = trace_text_of(e, "to");
    state_text(e, "role", n->role);
    if (strcmp(n->role, "leader") == 0)
        state_text(e, "leader", e->node);
}

static void complete_range(uint64_t *to, const char *name, trace_event *e)
{
    add_number(e, "from", *to + 1);
    *to = trace_number_of(e, "to");
    state_number(e, name, *to);
}

static uint64_t recorded_number(const trace_event *e, const char *name, uint64_t otherwise)
{
    const trace_value *v = trace_state_of(e, name);
    return v ? v->number : otherwise;
}

/* It comes back with what it had, unless the recording says otherwise. */
static void complete_restart(recording *r, recorded_node *n, trace_event *e)
{
    const bool wiped = trace_text_is(e, "how", "wiped");
    const sim_entry_id last =
        point_of(trace_state_of(e, "last"), wiped ? (sim_entry_id){0} : n->last);
    if (!trace_state_of(e, "snapshot"))
        check_log_is_whole(r, n, e, last.index);
    cut_log(n, last.index);
    n->last = last;
    n->term = recorded_number(e, "term", wiped ? 0 : n->term);
    const trace_value *vote = trace_state_of(e, "vote");
    n->vote = vote ? vote->text : wiped ? "" : n->vote;
    n->role = "follower";
    n->commit = recorded_number(e, "commit", 0);
    n->applied = recorded_number(e, "applied", n->commit);
    state_text(e, "role", n->role);
    state_number(e, "term", n->term);
    state_text(e, "vote", n->vote);
    state_text(e, "leader", "");
    state_number(e, "commit", n->commit);
    state_number(e, "applied", n->applied);
    state_last(r, n, e);
    state_number(e, "durable", n->last.index);
}

static void complete_node(recording *r, trace_event *e)
{
    const int index = trace_node_of(r->t, e->node);
    if (index < 0)
        return;
    recorded_node *n = &r->nodes[index];
    switch ((int)e->kind) {
    case SIM_EVENT_SEND:
        add_number(e, "term", n->term);
        break;
    case SIM_EVENT_ROLE:
        complete_role(n, e);
        break;
    case SIM_EVENT_TERM:
        add_number(e, "from", n->term);
        n->term = trace_number_of(e, "to");
        n->vote = "";
        state_number(e, "term", n->term);
        state_text(e, "vote", "");
        break;
    case SIM_EVENT_VOTE:
        add_number(e, "term", n->term);
        n->vote = trace_text_of(e, "candidate");
        state_text(e, "vote", n->vote);
        break;
    case SIM_EVENT_APPEND:
        complete_append(r, n, e);
        break;
    case SIM_EVENT_TRUNCATE:
        complete_truncate(r, n, e);
        break;
    case SIM_EVENT_COMMIT:
        complete_range(&n->commit, "commit", e);
        break;
    case SIM_EVENT_APPLY:
        complete_range(&n->applied, "applied", e);
        break;
    case SIM_EVENT_RESTART:
        complete_restart(r, n, e);
        break;
    case SIM_EVENT_REQUEST:
        add_text(e, "to", e->node);
        break;
    case SIM_EVENT_SNAPSHOT: /* one that was installed may go further than the log */
        n->last = point_of(trace_state_of(e, "last"), n->last);
        break;
    default:
        break;
    }
}

void recording_complete(recording *r, trace_event *e)
{
    if (sim_event_is_message(e->kind))
        complete_message(r, e);
    complete_node(r, e);
    if (e->kind == SIM_EVENT_REQUEST)
        add_text(e, "command", "");
    if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
        add_text(e, "name", "");
    if (e->kind != SIM_EVENT_SECTION)
        return;
    add_text(e, "role", "section");
    add_value(e, (trace_value){.name = "uses", .kind = TRACE_TEXTS});
    add_value(e, (trace_value){.name = "tests", .kind = TRACE_TEXTS});
}
