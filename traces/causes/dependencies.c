/* dependencies.c - see traces/causes/dependencies.h.
 *
 * Every dependency points to an earlier event, so one backward pass finds the shortest distance
 * of each event from the failure. A message adds 1. A piece of state adds what the table `uses`
 * says. The distances only decide which steps a report has room for. */
#include "traces/causes/dependencies.h"
#include "sim/base/memory.h"
#include "traces/causes/blamed_faults.h"
#include "traces/causes/idle_lines.h"
#include "traces/causes/losses.h"
#include "traces/causes/marks.h"
#include "traces/model/event_lists.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_events.h"
#include "traces/model/requests/request_steps.h"
#include "traces/model/steps.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"
#include "traces/reason.h"

#include <assert.h>
#include <stdlib.h>

enum {
    EXPECTATIONS_MAX = 16,   /* of a run that keeps going; each one costs a pass */
    REQUESTS_OPEN_MAX = 256, /* that are searched for the request of a response */
    CHUNKS_MAX = 64,         /* of one snapshot */
    MEMBERSHIPS_MAX = 8,     /* of each server, that are searched for the origin of one */
    RELAY_PENALTY = 3,
    RANK_NEAREST = 1, /* only marked steps come before it */
};

/* ---- the state that an event uses ---- */

typedef enum state_use {
    USE_NONE,
    USE_FACT, /* of a violation: any part of the server may be the wrong one */
    USE_VOTE,
    USE_ELECTION,
    USE_ROLE,
    USE_COMMIT,
    USE_LOG,
    USE_MEMBERS,
    USE_SNAPSHOT,
    USE_SEND_ENTRIES,
    USE_SEND_SNAPSHOT,
    USE_REFUSE_VOTE,
    USE_REFUSE_ENTRIES,
    USE_RESTART,
    USE_READ,
    USE_COUNT
} state_use;

/* The distance to the last change of each part; 0: it does not use that part. */
static const uint8_t uses[USE_COUNT][NODE_LISTS] = {
    [USE_FACT] = {[LIST_TERMS] = 2,
                  [LIST_VOTES] = 2,
                  [LIST_ROLES] = 1,
                  [LIST_MEMBERS] = 1,
                  [LIST_LAST] = 1,
                  [LIST_COMMITS] = 3,
                  [LIST_SNAPSHOTS] = 1,
                  [LIST_TRANSFERS] = 1,
                  [LIST_LIFECYCLE] = 1},
    [USE_VOTE] = {[LIST_VOTES] = 2, [LIST_LAST] = 2},
    [USE_ELECTION] =
        {[LIST_ROLES] = 1, [LIST_MEMBERS] = 1, [LIST_LAST] = 2, [LIST_SUPPORT] = 1},
    [USE_ROLE] = {[LIST_ROLES] = 3},
    [USE_COMMIT] = {[LIST_ROLES] = 2, [LIST_MEMBERS] = 1, [LIST_STORED] = 2},
    [USE_LOG] = {[LIST_LAST] = 2},
    [USE_MEMBERS] = {[LIST_MEMBERS] = 1},
    [USE_SNAPSHOT] = {[LIST_LAST] = 2, [LIST_MEMBERS] = 1},
    [USE_SEND_ENTRIES] = {[LIST_ROLES] = 2, [LIST_LAST] = 2},
    [USE_SEND_SNAPSHOT] = {[LIST_SNAPSHOTS] = 1},
    [USE_REFUSE_VOTE] = {[LIST_VOTES] = 3, [LIST_LAST] = 3},
    [USE_REFUSE_ENTRIES] = {[LIST_LAST] = 3},
    [USE_RESTART] = {[LIST_LIFECYCLE] = 1,
                     [LIST_TERMS] = 2,
                     [LIST_VOTES] = 2,
                     [LIST_LAST] = 2,
                     [LIST_MEMBERS] = 2,
                     [LIST_SNAPSHOTS] = 1},
    [USE_READ] = {[LIST_SUPPORT] = 2, [LIST_COMMITS] = 3, [LIST_REQUESTS] = 3},
};

static state_use use_of_send(const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (e->as->message.forged || (m->reply && m->answer != TRACE_NO))
        return USE_NONE;
    /* A refusal changes nothing, so no other event of its step shows what it rests on. */
    if (m->reply && m->rpc == TRACE_RPC_APPEND)
        return USE_REFUSE_ENTRIES;
    if (m->reply)
        return m->rpc == TRACE_RPC_VOTE || m->rpc == TRACE_RPC_PRE_VOTE ? USE_REFUSE_VOTE
                                                                        : USE_NONE;
    if (m->rpc == TRACE_RPC_SNAPSHOT)
        return USE_SEND_SNAPSHOT;
    return m->rpc == TRACE_RPC_APPEND ? USE_SEND_ENTRIES : USE_NONE;
}

static state_use use_of(const trace_event *e)
{
    static const state_use by_kind[SIM_EVENT_COUNT] = {
        [SIM_EVENT_VOTE] = USE_VOTE,      [SIM_EVENT_APPEND] = USE_LOG,
        [SIM_EVENT_TRUNCATE] = USE_LOG,   [SIM_EVENT_SNAPSHOT] = USE_SNAPSHOT,
        [SIM_EVENT_CONFIG] = USE_MEMBERS, [SIM_EVENT_RESTART] = USE_RESTART};
    if (e->kind == SIM_EVENT_SEND)
        return use_of_send(e);
    if (e->kind == SIM_EVENT_ROLE)
        return e->as->role.to == SIM_LEADER ? USE_ELECTION : USE_ROLE;
    if (e->kind == SIM_EVENT_COMMIT)
        return e->as->range.causes_n ? USE_COMMIT : USE_LOG;
    if (e->kind == SIM_EVENT_REQUEST)
        return e->as->request.linearizable ? USE_READ : USE_NONE;
    return by_kind[e->kind];
}

/* ---- backward ---- */

typedef struct walk {
    const trace *t;
    trace_dependencies *d;
    trace_model *model;
    sim_set fact_nodes;
} walk;

/* The seq of the last change before that seq, or 0. */
static uint64_t changed_before(const walk *w, sim_id node, node_list part, uint64_t seq)
{
    const trace_event *e =
        event_up_to(events_of(w->model, node, part), trace_event_numbered(w->t, seq - 1));
    return e ? e->seq : 0;
}

static void follow_state(const walk *w, const trace_event *e, state_use use, uint32_t distance)
{
    for (node_list part = 0; part < NODE_LISTS; part++)
        if (uses[use][part])
            distance_lower(w->d, changed_before(w, e->node_id, part, w->d->step[e->seq]),
                           distance + uses[use][part]);
}

static void follow_chunks(const walk *w, const trace_event *arrival, uint32_t distance)
{
    const uint64_t previous =
        changed_before(w, arrival->node_id, LIST_SNAPSHOTS, w->d->step[arrival->seq]);
    uint64_t seq = arrival->seq;
    for (uint32_t i = 0; i < CHUNKS_MAX; i++) {
        seq = changed_before(w, arrival->node_id, LIST_CHUNKS, seq);
        if (seq <= previous)
            return;
        distance_lower(w->d, seq, distance + 1);
    }
}

static void follow_request(const walk *w, const trace_event *response, uint32_t distance)
{
    uint64_t seq = response->seq;
    for (uint32_t i = 0; i < REQUESTS_OPEN_MAX; i++) {
        seq = changed_before(w, response->node_id, LIST_REQUESTS, seq);
        if (!seq || w->t->events[seq - 1].as->request.id == response->as->request.id) {
            distance_lower(w->d, seq, distance + 1);
            return;
        }
    }
}

/* A membership comes from the leader that first put it into force, however it traveled since.
 */
static void follow_membership(const walk *w, const trace_event *e, uint32_t distance)
{
    uint64_t first = e->seq;
    for (sim_id id = 1; e->as->config.index && id <= w->t->header.nodes_n; id++) {
        uint64_t seq = first;
        for (uint32_t i = 0; i < MEMBERSHIPS_MAX && seq; i++) {
            seq = changed_before(w, id, LIST_MEMBERS, seq);
            const trace_event *other = seq ? &w->t->events[seq - 1] : NULL;
            if (other && other->kind == SIM_EVENT_CONFIG &&
                other->as->config.index == e->as->config.index &&
                strcmp(other->as->config.text, e->as->config.text) == 0)
                first = seq;
        }
    }
    distance_lower(w->d, first, distance + 1);
}

/* Whether the step takes a reply, and at most sends the next request. The steps on both sides
 * of it say the same, so it adds no distance and is the first to be left out. */
static bool only_relays(const trace *t, const trace_dependencies *d, uint64_t step)
{
    const trace_event *e = &t->events[step - 1];
    if (e->kind != SIM_EVENT_DELIVER || !trace_envelope_of(e)->reply)
        return false;
    for (uint64_t at = d->next[step]; at; at = d->next[at])
        if (t->events[at - 1].kind != SIM_EVENT_SEND)
            return false;
    return true;
}

static void follow_causes(const walk *w, const trace_event *e, uint32_t distance)
{
    const uint64_t step = w->d->step[e->seq];
    distance_lower(w->d, step, distance);
    if (trace_ends_chain(w->t, e))
        return;
    uint64_t causes[TRACE_DIRECT_CAUSES_MAX + 1];
    uint32_t n = trace_direct_causes(w->t, e, causes);
    if (sim_event_is_message(e->kind) && e->kind != SIM_EVENT_SEND)
        causes[n++] = trace_send_of(w->t, e)->seq;
    const bool relays = e->seq == step && only_relays(w->t, w->d, step);
    while (n--)
        distance_lower(w->d, causes[n], distance + (w->d->step[causes[n]] != step && !relays));
}

static void follow(const walk *w, const trace_event *e, uint32_t distance)
{
    follow_causes(w, e, distance);
    if (!e->node_id)
        return;
    follow_state(w, e, use_of(e), distance);
    if (e->seq == w->d->facts[0] || e->seq == w->d->facts[1])
        follow_state(w, e, USE_FACT, distance);
    if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_ARRIVED)
        follow_chunks(w, e, distance);
    if (e->kind == SIM_EVENT_CONFIG)
        follow_membership(w, e, distance);
    if (e->kind == SIM_EVENT_PROCEED) /* it meets whatever has changed meanwhile */
        follow_state(w, e, USE_FACT, distance);
    if (e->kind == SIM_EVENT_PREEMPT && e->as->thread.asked < e->seq)
        distance_lower(w->d, e->as->thread.asked, DISTANCE_FAR);
    if (e->kind == SIM_EVENT_RESTART && e->as->lifecycle.copied < e->seq)
        distance_lower(w->d, e->as->lifecycle.copied, distance + 1);
    if (e->kind == SIM_EVENT_RESPONSE)
        follow_request(w, e, distance);
}

static bool writes_evidence(const walk *w, const trace_event *e)
{
    return e->kind == SIM_EVENT_APPEND && e->seq < w->d->failure &&
           (w->d->evidence[0] - e->as->append.index < e->as->append.n ||
            w->d->evidence[1] - e->as->append.index < e->as->append.n);
}

static void walk_backward(const walk *w)
{
    trace_dependencies *d = w->d;
    for (uint64_t seq = w->t->events_n; seq > 0; seq--) {
        const trace_event *e = &w->t->events[seq - 1];
        if (writes_evidence(w, e))
            distance_lower(d, seq, sim_has(w->fact_nodes, e->node_id) ? 1 : 3);
        if (!trace_depends_on(d, seq) || trace_is_failure(e))
            continue;
        follow(w, e, d->distance[seq]);
        /* A reply depends on the decision beside it, which is not its cause. */
        for (uint64_t at = d->step[seq] == seq ? d->next[seq] : 0; at; at = d->next[at])
            if (w->t->events[at - 1].kind != SIM_EVENT_SEND)
                follow(w, &w->t->events[at - 1], d->distance[seq] + 1U);
    }
}

/* ---- where the walk starts ---- */

static void read_facts(const trace_event *violation, trace_dependencies *d)
{
    d->facts[0] = violation->as->violation.one_seq;
    d->facts[1] = violation->as->violation.other_seq;
    for (int i = 0; i < 2; i++)
        d->evidence[i] = trace_violation_index(violation, i);
    if (d->evidence[1] < d->evidence[0]) /* it only says where a server stopped */
        d->evidence[1] = 0;
}

/* The loss of an acknowledged entry is a violation only if that entry is committed.  So the
 * first commit of each led to the violation, although it is neither of the two facts. */
static void start_at_lost_commit(const trace *t, const trace_event *violation,
                                 trace_dependencies *d)
{
    const uint64_t restart = violation->as->violation.other_seq;
    const uint64_t kept = trace_violation_index(violation, 1);
    if (!restart || t->events[restart - 1].kind != SIM_EVENT_RESTART ||
        trace_violation_index(violation, 0) <= kept)
        return;
    uint64_t reached = kept;
    for (const trace_event *e = t->events; e < violation && reached < d->evidence[0]; e++)
        if (e->kind == SIM_EVENT_COMMIT && e->as->range.to > reached) {
            distance_lower(d, e->seq, reached == kept ? 1 : DISTANCE_FAR);
            reached = e->as->range.to;
        }
}

/* A library that compacts its own files can destroy entries that it had saved.  So if a restart
 * loses all entries behind a snapshot, taking that snapshot belongs to the story. */
static void start_at_compaction(const trace *t, const trace_event *violation,
                                trace_dependencies *d)
{
    const trace_event *restart = trace_event_numbered(t, violation->as->violation.other_seq);
    if (!restart || restart->kind != SIM_EVENT_RESTART || !restart->as->lifecycle.loaded)
        return;
    for (const trace_event *e = t->events; e < restart; e++)
        if (e->node_id == restart->node_id && trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN &&
            e->as->snapshot.last.index == restart->delta->last.index)
            d->compaction = e->seq;
    distance_lower(d, d->compaction, 1);
}

/* Returns false if no event explains the failure. */
static bool start_at_failure(const trace *t, const trace_event *e, const trace_waiting *why,
                             trace_dependencies *d)
{
    const bool violates = e->kind == SIM_EVENT_VIOLATION;
    const uint64_t reasons[] = {violates ? e->as->violation.one_seq
                                         : request_steps_start(t, why, trace_reason(t, e)),
                                violates ? e->as->violation.other_seq : 0};
    distance_lower(d, reasons[0], 0);
    distance_lower(d, reasons[1], 0);
    if (violates) {
        start_at_lost_commit(t, e, d);
        start_at_compaction(t, e, d);
    }
    return reasons[0] || reasons[1];
}

/* An explanation cites only the last of the messages that a link keeps repeating. */
static void start_at_repeats(const trace *t, trace_dependencies *d, uint64_t seq)
{
    distance_lower(d, seq, DISTANCE_FAR);
    if (!seq || !sim_event_is_message(t->events[seq - 1].kind))
        return;
    const trace_envelope *last = trace_envelope_of(&t->events[seq - 1]);
    while (--seq) {
        const trace_event *e = &t->events[seq - 1];
        const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
        if (!m || m->head.from != last->head.from || m->head.to != last->head.to)
            continue;
        if (m->rpc == TRACE_RPC_APPEND)
            return; /* appends also repeat in a healthy run */
        if (trace_same_type(m, last) && m->answer == last->answer)
            distance_lower(d, seq, DISTANCE_FAR);
    }
}

/* A stuck leader's election matters if nothing after it explains the wait. */
static void start_at_idle_leader(const trace *t, trace_dependencies *d)
{
    for (uint64_t seq = d->end - 1; seq > 0 && !trace_depends_on(d, seq); seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER) {
            distance_lower(d, seq, DISTANCE_FAR);
            return;
        }
    }
}

/* "n1 received 150 RequestVoteReply" cites none of them. */
static void start_at_counted(const trace *t, trace_dependencies *d)
{
    for (const trace_event *e = t->events + d->waiting.counted_since; e < t->events + d->end;
         e++)
        if ((e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER) &&
            sim_has(d->waiting.counted, e->node_id))
            distance_lower(d, e->seq, DISTANCE_FAR);
}

/* "Why it waits" has already put these events into words, so they are far. */
static bool start_at_waiting(const trace *t, trace_dependencies *d)
{
    bool any = false;
    for (uint32_t i = 0; i < d->waiting.lines_n; i++) {
        for (uint32_t k = 0; k < d->waiting.lines[i].events_n; k++) {
            start_at_repeats(t, d, d->waiting.lines[i].events[k]);
            any = true;
        }
    }
    if (d->waiting.lines_n) {
        start_at_idle_leader(t, d);
        start_at_counted(t, d);
    }
    return any;
}

/* What a stopped thread knows is in no event, so no chain of causes leads from the failure to
 * it.  The last few stops are taken to matter, as the report's paragraph about them does. */
static void start_at_stops(const trace *t, trace_dependencies *d)
{
    enum { STOPS_MAX = 3 };
    uint32_t stops = 0;
    for (uint64_t seq = d->failure; seq && stops < STOPS_MAX; seq--) {
        const sim_event_kind kind = t->events[seq - 1].kind;
        if (kind == SIM_EVENT_PREEMPT || kind == SIM_EVENT_PROCEED)
            distance_lower(d, seq, 1);
        stops += kind == SIM_EVENT_PREEMPT;
    }
}

/* A failed `elect` has waited for its own server, and not for any leader. */
static bool explain_stop(const trace *t, trace_waiting *why)
{
    return trace_why_command_fails(t, why) || trace_why_waiting(t, t->events_n, why);
}

static void find_end(const trace *t, trace_dependencies *d)
{
    d->end = t->first_failure;
    bool stuck = t->imported ? trace_why_logs_end(t, NULL, &d->waiting) != TRACE_LOGS_QUIET
                             : trace_ends_stuck(t, &d->waiting);
    const bool stopped = t->complete && *trace_or_empty(t->footer.why);
    if (!d->end && !trace_is_recording(t))
        stuck = stopped ? !trace_engine_failure(t) && explain_stop(t, &d->waiting)
                        : t->complete && t->header.bugs_n &&
                              trace_why_command_waits(t, SIM_VERB_NEVER, &d->waiting);
    if (!stuck)
        d->waiting.lines_n = 0;
    if (!d->end && (stuck || stopped))
        d->end = t->events_n;
}

/* ---- the whole ---- */

static void begin(const trace *t, trace_dependencies *d)
{
    const size_t n = (size_t)t->events_n + 1;
    d->distance = memset(sim_alloc(n), TRACE_UNRELATED, n);
}

/* has_cause: some event explains the failure.  Returns whether one does now. */
/* Without the waiver, the run would have ended there.  So these steps are always shown. */
static void add_waived_breaches(const trace *t, trace_dependencies *d)
{
    for (uint64_t seq = trace_waivers(t) ? d->failure : 0; seq; seq--) {
        if (!trace_is_waived_breach(&t->events[seq - 1]))
            continue;
        distance_lower(d, seq, 0);
        distance_lower(d, d->step[seq], 0);
        d->waived[d->waived_n] = d->step[seq];
        if (++d->waived_n == CHECK_WAIVERS_MAX)
            return;
    }
}

static bool finish(const trace *t, const trace_event *failure, const trace_waiting *why,
                   bool has_cause, trace_dependencies *d)
{
    d->failure = failure ? failure->seq : d->end;
    d->step = sim_alloc(((size_t)t->events_n + 1) * sizeof *d->step);
    d->next = sim_alloc(((size_t)t->events_n + 1) * sizeof *d->next);
    steps_find(t, d->step, d->next);
    if (!failure || failure->kind != SIM_EVENT_VIOLATION)
        request_steps_find(t, why, d);
    for (uint32_t i = 0; i < d->handling_n; i++)
        distance_lower(d, d->handling[i], 1);
    start_at_stops(t, d);
    walk w = {.t = t, .d = d, .model = trace_model_new(t)};
    for (int i = 0; i < 2; i++)
        if (d->facts[i] && t->events[d->facts[i] - 1].node_id)
            w.fact_nodes |= sim_one(t->events[d->facts[i] - 1].node_id);
    const trace_event *crash = failure ? NULL : trace_engine_failure(t);
    if (crash)
        distance_lower(d, crash->seq, 0);
    walk_backward(&w);
    /* An expectation that has passed needs no culprit. */
    const bool is_violation = failure && failure->kind == SIM_EVENT_VIOLATION;
    if (!failure || trace_is_failure(failure))
        marks_add_breaches(t, d);
    const bool circles =
        !d->marks_n && !crash && !is_violation && marks_add_circle(t, failure ? why : NULL, d);
    if (d->marks_n)
        walk_backward(&w);
    /* Which losses matter depends on who plays a part, and a loss has causes of its own. */
    losses_find(t, failure, d);
    for (uint32_t i = 0; i < d->losses_n; i++) {
        distance_lower(d, d->losses[i].seq, 0);
        distance_lower(d, d->losses[i].written, 1);
    }
    if (d->losses_n)
        walk_backward(&w);
    /* A node that deletes an entry can cause a violation without sending anything more. */
    if (d->losses_n && !d->marks_n && is_violation) {
        marks_add_breaches(t, d);
        walk_backward(&w);
    }
    trace_model_free(w.model);
    blamed_faults_add(t, d);
    marks_add_symptoms(t, d);
    add_waived_breaches(t, d);
    d->blames = is_violation || crash || circles || trace_guilty_step(d);
    if (!d->blames && failure && trace_is_failure(failure))
        losses_set_aside(t, &t->events[failure->seq - 1], d);
    d->reason = failure && !is_violation ? trace_reason(t, failure) : 0;
    /* A crash or a circle may come from any earlier state, and a breach does not say what else
     * mattered. */
    for (uint64_t seq = 1; (!has_cause || circles) && seq <= t->events_n; seq++)
        distance_lower(d, seq, DISTANCE_FAR);
    return has_cause || d->marks_n;
}

/* A picture shows a command's direct effect beside its line, so both should look the same. The
 * exception is a server that plays no part at all. */
static void add_effects_of_lines(const trace *t, trace_dependencies *d)
{
    bool plays_part[SIM_NODES_MAX + 1] = {[0] = true};
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        plays_part[e->node_id] |= trace_depends_on(d, e->seq);
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (e->cause && t->events[e->cause - 1].kind == SIM_EVENT_COMMAND &&
            !sim_event_is_message(e->kind) && plays_part[e->node_id] &&
            !trace_line_is_idle(d, e->line))
            distance_lower(d, e->seq, DISTANCE_FAR);
}

/* What is expected and has not happened may have needed any message that did not arrive. */
static void add_undelivered(const trace *t, trace_dependencies *d)
{
    for (const trace_event *e = t->events; e < t->events + d->end; e++) {
        if (e->kind != SIM_EVENT_DROP && e->kind != SIM_EVENT_HOLD)
            continue;
        distance_lower(d, e->seq, DISTANCE_FAR);
        distance_lower(d, trace_send_of(t, e)->seq, DISTANCE_FAR);
    }
}

void trace_dependencies_find(const trace *t, trace_dependencies *out)
{
    *out = (trace_dependencies){0};
    find_end(t, out);
    if (!out->end)
        return;
    begin(t, out);
    const trace_event *violation = NULL;
    uint32_t expectations = 0;
    bool any = false;
    /* What fails after a violation has that for its cause. */
    const trace_event *passed = trace_passed_violation(t);
    const uint64_t last = passed ? passed->seq : t->events_n;
    for (const trace_event *e = t->events; e < t->events + last; e++) {
        if (!trace_is_failure(e))
            continue;
        distance_lower(out, e->seq, DISTANCE_FAR);
        if (e->kind == SIM_EVENT_VIOLATION && !violation)
            read_facts(violation = e, out);
        if (e->kind == SIM_EVENT_VIOLATION || expectations++ < EXPECTATIONS_MAX)
            any |= start_at_failure(t, e, &out->waiting, out);
    }
    any |= start_at_waiting(t, out);
    const trace_event *first = t->first_failure ? &t->events[t->first_failure - 1] : NULL;
    if (!finish(t, violation ? violation : first, &out->waiting, any, out)) {
        trace_dependencies_free(out);
        return;
    }
    if (trace_guilty_step(out))
        trace_waiting_drop_doubt(&out->waiting);
    /* Any step of a wait without a known cause may be the one that left something out. */
    const bool is_unexplained = !violation && out->waiting.lines_n && out->waiting.unknown;
    for (uint64_t seq = 1; (is_unexplained || !out->blames) && seq <= t->events_n; seq++)
        distance_lower(out, seq, DISTANCE_FAR);
    if (!out->blames)
        return;
    if (!violation)
        add_undelivered(t, out);
    idle_lines_find(t, out);
    add_effects_of_lines(t, out);
    memset(out->distance + last + 1, TRACE_UNRELATED, (size_t)(t->events_n - last));
}

void trace_dependencies_of(const trace *t, const trace_event *failure, trace_dependencies *out)
{
    assert(failure->kind == SIM_EVENT_VIOLATION || failure->kind == SIM_EVENT_EXPECT);
    *out = (trace_dependencies){.end = failure->seq};
    begin(t, out);
    trace_waiting why = {0};
    if (failure->kind == SIM_EVENT_VIOLATION)
        read_facts(failure, out);
    else if (trace_is_failure(failure))
        trace_why_waiting(t, failure->seq, &why);
    const bool has_cause = start_at_failure(t, failure, &why, out) || why.request;
    if (!finish(t, failure, &why, has_cause, out))
        trace_dependencies_free(out);
}

void trace_dependencies_add_obstacles(const trace *t, const trace_event *failure,
                                      trace_dependencies *d)
{
    assert(d->distance);
    trace_waiting why;
    if (failure->kind != SIM_EVENT_EXPECT || !trace_why_waiting(t, failure->seq, &why))
        return;
    for (const trace_waiting_line *line = why.lines; line < why.lines + why.lines_n; line++)
        for (uint32_t i = 0; i < line->events_n; i++) {
            const trace_event *e = &t->events[line->events[i] - 1];
            const trace_fault_role role = trace_fault_role_of(e);
            if (e->kind != SIM_EVENT_COMMAND && role != TRACE_BEGINS_FAULT &&
                role != TRACE_SHOWS_FAULT)
                continue;
            distance_lower(d, d->step[e->seq], 1);
            if (e->kind == SIM_EVENT_COMMAND && e < failure && e[1].cause == e->seq)
                distance_lower(d, d->step[e[1].seq], 1); /* it is shown with this step */
        }
}

void trace_dependencies_free(trace_dependencies *d)
{
    free(d->distance);
    free(d->step);
    free(d->next);
    free(d->idle);
    d->distance = NULL;
    d->step = d->next = NULL;
    d->idle = NULL;
    d->blames = false;
    d->lines_n = d->losses_n = d->other_losses_n = d->handling_n = d->marks_n = d->waived_n = 0;
}

/* ---- the nearest steps ---- */

/* DISTANCE_FAR: it is not listed. A command is shown with the step that it caused, if any. */
static uint32_t rank_of(const trace *t, const trace_dependencies *d, uint64_t seq)
{
    const trace_event *e = &t->events[seq - 1];
    if (trace_mark_of(d, seq) || trace_breaks_waived_rule(d, seq))
        return 0;
    if (d->step[seq] != seq || d->distance[seq] >= DISTANCE_FAR || trace_is_failure(e) ||
        (e->kind == SIM_EVENT_COMMAND && seq < t->events_n && e[1].cause == seq))
        return DISTANCE_FAR;
    if (trace_handles_request(d, seq))
        return RANK_NEAREST;
    const uint32_t rank = RANK_NEAREST + d->distance[seq] +
                          (d->distance[seq] && only_relays(t, d, seq) ? RELAY_PENALTY : 0U);
    return rank < DISTANCE_FAR ? rank : DISTANCE_FAR - 1;
}

uint32_t trace_report_steps(const trace *t, const trace_dependencies *d)
{
    if (d->failure && t->events[d->failure - 1].kind == SIM_EVENT_VIOLATION)
        return TRACE_VIOLATION_STEPS;
    if (!d->handling_n)
        return TRACE_EXPECTATION_STEPS;
    /* Other steps matter if they led to a late answer, as a new leader does to a lost write. */
    uint32_t n = 0;
    for (uint64_t seq = 1; seq <= d->failure; seq++) {
        if (t->events[seq - 1].kind == SIM_EVENT_RESPONSE && d->distance[seq] == 0 &&
            d->step[seq] != d->handling[0])
            return d->handling_n + TRACE_EXPECTATION_STEPS;
        n += rank_of(t, d, seq) <= RANK_NEAREST;
    }
    return n < TRACE_REPORT_STEPS_MAX ? n : TRACE_REPORT_STEPS_MAX;
}

uint32_t trace_nearest_steps(const trace *t, const trace_dependencies *d, uint64_t *steps,
                             uint32_t max, uint64_t *further)
{
    uint64_t room[DISTANCE_FAR + 1] = {0}; /* by rank */
    *further = 0;
    if (!d->distance)
        return 0;
    for (uint64_t seq = 1; seq <= d->failure; seq++)
        room[rank_of(t, d, seq)]++;
    room[DISTANCE_FAR] = 0;
    uint32_t n = 0;
    for (uint32_t rank = 0; rank < DISTANCE_FAR; rank++) {
        const uint64_t all = room[rank];
        room[rank] = all < max - n ? all : max - n;
        n += (uint32_t)room[rank];
        *further += all - room[rank];
    }
    uint32_t at = n; /* of equally near steps, the later ones stay */
    for (uint64_t seq = d->failure; at > 0; seq--) {
        uint64_t *left = &room[rank_of(t, d, seq)];
        if (*left) {
            --*left;
            steps[--at] = seq;
        }
    }
    return n;
}
