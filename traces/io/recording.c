/* recording.c - derives what a recording omits from its earlier events, and tracks which values
 * of each node are still unknown (docs/reference/recordings.md). */
#include "sim/base/memory.h"
#include "traces/io/record.h"

void recording_defaults(const trace_reader *p, trace_record *record)
{
    sim_event *e = &record->is;
    const sim_state *now = &p->nodes[e->node].now;
    if (e->kind == SIM_EVENT_SEND)
        record->message.head = (sim_message){.from = e->node, .term = now->term};
    else if (e->kind == SIM_EVENT_ROLE)
        e->as.role.from = now->role;
    else if (e->kind == SIM_EVENT_TERM)
        e->as.term.from = now->term;
    else if (e->kind == SIM_EVENT_VOTE)
        e->as.vote.term = now->term;
    else if (e->kind == SIM_EVENT_COMMIT)
        e->as.range.from = now->commit + 1;
    else if (e->kind == SIM_EVENT_APPLY)
        e->as.apply.from = now->applied + 1;
}

/* Whether the line had the value at this offset of the record. */
static bool is_given(const trace_reader *p, sim_event_kind kind, size_t at)
{
    const sim_event_value *rows = sim_event_values(kind);
    uint32_t i = 0;
    while (rows[i].at + (rows[i].in_message ? offsetof(trace_record, message) : 0) != at)
        i++;
    return p->given >> i & 1;
}
#define GIVEN(reader, kind, member)                                                            \
    is_given(reader, SIM_EVENT_##kind, offsetof(trace_record, member))

static void copy_state(sim_state *to, const sim_state *from, uint32_t bits)
{
    to->changed |= bits;
    for (const sim_event_value *row = sim_state_values; bits; row++, bits >>= 1)
        if (bits & 1)
            memcpy((char *)to + row->at, (const char *)from + row->at, row->bytes);
}

/* The log ends at this index now. Returns that entry; its term is 0 if it is unknown. */
static sim_entry_id cut_log(recorded_node *n, uint64_t last)
{
    while (n->runs_n && n->runs[n->runs_n - 1].index > last)
        n->runs_n--;
    return (sim_entry_id){last, n->runs_n ? n->runs[n->runs_n - 1].term : 0};
}

static void end_log_with(recorded_node *n, sim_entry_id last)
{
    if (cut_log(n, last.index).term == last.term)
        return;
    SIM_APPEND(n->runs, n->runs_n, n->capacity, last);
}

/* A node starts with what it had, unless the line says otherwise. A note may give the state of
 * a node that runs already. */
static sim_state starting_state(const recorded_node *n, const sim_event *e)
{
    const uint32_t durable = SIM_STATE_TERM | SIM_STATE_VOTE | SIM_STATE_LAST;
    const bool restarts = e->kind == SIM_EVENT_RESTART;
    sim_state s = {.role = SIM_FOLLOWER};
    if (restarts && e->as.lifecycle.how && strcmp(e->as.lifecycle.how, "wiped") == 0)
        s.changed = durable | (n->now.changed & SIM_STATE_SNAPSHOT);
    else
        copy_state(&s, &n->now, n->now.changed & (durable | SIM_STATE_SNAPSHOT));
    copy_state(&s, &e->state, e->state.changed);
    if (s.last.index < s.snapshot.index && e->state.changed & SIM_STATE_LAST)
        s.snapshot = e->state.snapshot; /* its latest snapshot was not durable */
    if (s.last.index < s.snapshot.index)
        copy_state(&s, &(sim_state){.last = s.snapshot}, SIM_STATE_LAST);
    s.commit = s.changed & SIM_STATE_COMMIT ? s.commit : e->state.snapshot.index;
    s.applied = s.commit;
    s.durable = s.last.index;
    s.changed |= s.changed & SIM_STATE_LAST ? SIM_STATE_DURABLE : 0;
    s.changed |=
        restarts ? SIM_STATE_ROLE | SIM_STATE_LEADER | SIM_STATE_COMMIT | SIM_STATE_APPLIED : 0;
    return s;
}

void recording_complete(trace_reader *p, trace_record *record)
{
    trace *t = p->t;
    sim_event *e = &record->is;
    recorded_node *n = &p->nodes[e->node];
    /* A log does not say what a crash has taken, or how far the entries have grown. */
    if (t->imported && e->kind == SIM_EVENT_RESTART)
        n->now = (sim_state){0};
    if (record->origin.term_unknown && e->kind != SIM_EVENT_SEND) {
        n->now.changed &= ~(uint32_t)(SIM_STATE_TERM | SIM_STATE_VOTE);
        n->now.term = 0;
    }
    /* Only a node that begins its life is in term 0, or enters term 1. */
    if (!t->imported && !(n->now.changed & SIM_STATE_TERM) &&
        (e->kind == SIM_EVENT_TERM
             ? e->as.term.to == 1 || (GIVEN(p, TERM, is.as.term.from) && !e->as.term.from)
             : e->state.changed & SIM_STATE_TERM && !e->state.term)) {
        t->new_nodes |= sim_one(e->node);
        n->now.changed |= TRACE_MAY_BE_UNKNOWN;
    }
    const uint32_t unknown = TRACE_MAY_BE_UNKNOWN & ~n->now.changed;
    uint32_t told = 0; /* values that were unknown, but stand in the line */
    uint64_t needs_log = 0;
    sim_state s = {0};
    if (e->kind == SIM_EVENT_SEND) {
        record->message.term_unknown =
            record->origin.term_unknown ||
            (unknown & SIM_STATE_TERM && !GIVEN(p, SEND, message.head.term));
    } else if (e->kind == SIM_EVENT_ROLE) {
        s = (sim_state){SIM_STATE_ROLE, e->as.role.to, .leader = e->node};
        s.changed |= s.role == SIM_LEADER ? SIM_STATE_LEADER : 0;
        told = GIVEN(p, ROLE, is.as.role.from) ? SIM_STATE_ROLE : 0;
    } else if (e->kind == SIM_EVENT_TERM) {
        s = (sim_state){SIM_STATE_TERM | SIM_STATE_VOTE, .term = e->as.term.to};
        told = GIVEN(p, TERM, is.as.term.from) ? SIM_STATE_TERM : 0;
    } else if (e->kind == SIM_EVENT_VOTE) { /* only a follower votes for another node */
        s = (sim_state){SIM_STATE_VOTE, SIM_FOLLOWER, e->as.vote.candidate,
                        .term = e->as.vote.term};
        told = s.term > n->now.term ? SIM_STATE_TERM : 0;
        s.changed |= told | (s.vote && s.vote != e->node ? unknown & SIM_STATE_ROLE : 0);
    } else if (e->kind == SIM_EVENT_APPEND) {
        needs_log = e->as.append.index - 1;
        s.changed = SIM_STATE_LAST;
        for (uint32_t i = 0; i < e->as.append.n; i++)
            end_log_with(
                n, s.last = (sim_entry_id){needs_log + 1 + i, e->as.append.entries[i].term});
    } else if (e->kind == SIM_EVENT_TRUNCATE) {
        const uint64_t last = e->as.truncate.index - 1;
        s.changed = SIM_STATE_LAST & ~unknown;
        s.last = last < n->now.last.index ? cut_log(n, last) : n->now.last;
        if (!GIVEN(p, TRUNCATE, is.as.truncate.n))
            e->as.truncate.n = n->now.last.index - s.last.index;
    } else if (e->kind == SIM_EVENT_COMMIT) {
        s = (sim_state){SIM_STATE_COMMIT, .commit = e->as.range.to};
        needs_log = unknown & SIM_STATE_LAST ? s.commit : 0;
        told = GIVEN(p, COMMIT, is.as.range.from) || s.commit == 1 ? SIM_STATE_COMMIT : 0;
    } else if (e->kind == SIM_EVENT_APPLY) {
        s = (sim_state){SIM_STATE_APPLIED, .applied = e->as.apply.to};
    } else if (t->imported) {
        s = (sim_state){e->kind == SIM_EVENT_RESTART ? SIM_STATE_ROLE : 0,
                        .role = SIM_FOLLOWER};
    } else if (e->kind == SIM_EVENT_RESTART || trace_opens(e->kind, unknown, &e->state)) {
        s = starting_state(n, e);
        if (unknown & SIM_STATE_LAST && s.last.index > t->older_entries)
            t->older_entries = s.last.index;
        needs_log = unknown & SIM_STATE_LAST || e->state.changed & SIM_STATE_SNAPSHOT
                        ? 0
                        : s.last.index;
    }
    if (needs_log > n->now.last.index && !t->incomplete_log)
        t->incomplete_log = t->names[e->node];
    record->unknown = (uint16_t)(unknown & ~told);
    t->told |= e->state.changed | (e->kind == SIM_EVENT_RESTART ? 0 : s.changed);
    copy_state(&e->state, &s, s.changed & ~e->state.changed);
    copy_state(&n->now, &e->state, e->state.changed & ~(uint32_t)SIM_STATE_CONFIG);
    if (e->state.changed & SIM_STATE_LAST)
        end_log_with(n, e->state.last);
    t->known_logs |= n->now.changed & SIM_STATE_LAST ? sim_one(e->node) : 0;
}
