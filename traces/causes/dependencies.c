/* dependencies.c - finds the events that a failure depends on (see dependencies.h).
 *
 * Each such event gets a distance from the failure.  This file chooses the events to start
 * from, and backward_walk.c follows them into the past.
 *
 * For example, n1 and n2 both lead term 2.  The two elections are the violation's facts, and
 * have the distance 0.  From there, the walk reaches the votes of each quorum, and n3's restart
 * between its two votes.  losses.c then finds that n3's crash has lost its first vote, so the
 * crash gets the distance 0 too, and the walk runs again for the crash's own causes. */
#include "traces/causes/dependencies.h"
#include "sim/base/memory.h"
#include "traces/causes/backward_walk.h"
#include "traces/causes/distances.h"
#include "traces/causes/idle_lines.h"
#include "traces/causes/losses.h"
#include "traces/causes/marks.h"
#include "traces/causes/proven_faults.h"
#include "traces/model/event_times.h"
#include "traces/model/node_states.h"
#include "traces/model/requests/request_steps.h"
#include "traces/model/snapshots.h"
#include "traces/model/steps.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"
#include "traces/reason.h"

#include <assert.h>
#include <stdlib.h>

enum { EXPECTATIONS_MAX = 16 }; /* of a run that keeps going; each one costs a pass */

/* ---- where the walk starts ---- */

static void read_facts(const trace_event *violation, trace_dependencies *d)
{
    d->facts[0] = violation->as->violation.one_seq;
    d->facts[1] = violation->as->violation.other_seq;
    for (int i = 0; i < 2; i++)
        d->evidence[i] = trace_violation_index(violation, i);
    /* A lower second index is left out.  It often says only where a server's log ends. */
    if (d->evidence[1] < d->evidence[0])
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

/* A restart that changes a node's members may have them from its snapshot. */
static void start_at_loaded_members(const trace *t, const trace_event *violation,
                                    trace_dependencies *d)
{
    const trace_event *restart = trace_event_numbered(t, violation->as->violation.other_seq);
    const trace_event *snapshot = restart ? trace_loaded_snapshot(t, restart) : NULL;
    if (!snapshot || d->compaction)
        return;
    trace_model *model = trace_model_new(t);
    const char *before = trace_node_after(model, restart->node_id, restart->seq - 1).config;
    if (!sim_equals(before, restart->delta->config_text))
        d->compaction = snapshot->seq;
    trace_model_free(model);
    distance_lower(d, d->compaction, 1);
}

/* Starts at the facts of a violation, or at the event that gave a failed expectation its actual
 * value; for a request with retries, at the attempt with which the wait began. Returns false if
 * there is no such event. */
static bool start_at_failure(const trace *t, const trace_event *e, const trace_waiting *why,
                             trace_dependencies *d)
{
    if (e->kind != SIM_EVENT_VIOLATION) {
        const uint64_t reason = request_steps_start(t, why, trace_reason(t, e));
        distance_lower(d, reason, 0);
        return reason != 0;
    }
    distance_lower(d, e->as->violation.one_seq, 0);
    distance_lower(d, e->as->violation.other_seq, 0);
    start_at_lost_commit(t, e, d);
    start_at_compaction(t, e, d);
    start_at_loaded_members(t, e, d);
    return e->as->violation.one_seq || e->as->violation.other_seq;
}

/* Starts at an event that "Why it waits" cites.  Of the messages that a link keeps repeating,
 * that cites only the last, so the earlier ones are added here. */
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

/* "Why it waits" may count events without citing any: "n1 received 150 RequestVoteReply". */
static void start_at_counted(const trace *t, trace_dependencies *d)
{
    for (const trace_event *e = t->events + d->waiting.counted_since; e < t->events + d->end;
         e++)
        if ((e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER) &&
            sim_has(d->waiting.counted, e->node_id))
            distance_lower(d, e->seq, DISTANCE_FAR);
}

/* The paragraph "Why it waits" has already put these events into words, so they are far.
 * Returns whether it cites any. */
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

/* Such a line had no effect, which is judged only when the run has reached its end. */
static bool fails_at_earlier_line(const trace *t)
{
    const char *why = t->footer.why;
    return t->events_n && sim_equals(t->footer.result, "failed") &&
           sim_starts_with(why, "line ") &&
           strtoul(why + strlen("line "), NULL, 10) < t->events[t->events_n - 1].line;
}

/* Whether the trace's footer gives a reason why the run could not go on. */
static bool was_stopped(const trace *t)
{
    return t->complete && *trace_or_empty(t->footer.why) && !fails_at_earlier_line(t);
}

/* What the cluster waits for says nothing about a failed `hold` or `propose`. */
static bool ends_with_wait(const trace *t)
{
    const trace_event *command = trace_last_command(t);
    if (!command || !sim_equals(t->footer.result, "failed") ||
        !trace_failure_at_line(t, command->line))
        return true;
    const sim_verb verb = trace_verb(command);
    return verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_CONVERGE ||
           verb == SIM_VERB_ELECT || verb == SIM_VERB_NEVER || verb == SIM_VERB_SETTLE;
}

/* Whether `why` explains a wait, a command that has failed, or imported logs that may end
 * without a leader. */
static bool explain_final_wait(const trace *t, trace_waiting *why)
{
    if (t->imported)
        return trace_why_logs_end(t, NULL, why) != TRACE_LOGS_QUIET;
    if (t->first_failure || trace_is_recording(t))
        return trace_ends_stuck(t, why);
    if (was_stopped(t)) {
        if (trace_engine_failure(t))
            return false;
        /* A failed `elect` has waited for its own server, and not for any leader. */
        return trace_why_command_fails(t, why) ||
               (ends_with_wait(t) && trace_why_waiting(t, t->events_n, why));
    }
    /* A scenario with a planted bug may show by a final `never` that the cluster is stuck. */
    return t->complete && t->header.bugs_n && trace_why_command_waits(t, SIM_VERB_NEVER, why);
}

/* Sets d->end and d->waiting. */
static void find_end(const trace *t, trace_dependencies *d)
{
    const bool is_stuck = explain_final_wait(t, &d->waiting);
    if (!is_stuck)
        d->waiting.lines_n = 0;
    if (t->first_failure)
        d->end = t->first_failure;
    else if (is_stuck || was_stopped(t))
        d->end = t->events_n;
}

/* ---- the whole ---- */

static void allocate_distances(const trace *t, trace_dependencies *d)
{
    const size_t n = (size_t)t->events_n + 1;
    d->distance = memset(sim_alloc(n), TRACE_UNRELATED, n);
}

/* Without its waiver, a breach would have ended the run, so reports prefer its step. */
static void add_waived_breaches(const trace *t, trace_dependencies *d)
{
    if (!trace_waivers(t))
        return;
    for (uint64_t seq = d->failure; seq; seq--) {
        if (!trace_is_waived_breach(&t->events[seq - 1]))
            continue;
        distance_lower(d, seq, 0);
        distance_lower(d, d->step[seq], 0);
        d->waived[d->waived_n++] = d->step[seq];
        if (d->waived_n == CHECK_WAIVERS_MAX)
            return;
    }
}

/* For when no event can be ruled out.  The near ones stay near. */
static void add_all_events(const trace *t, trace_dependencies *d)
{
    for (uint64_t seq = 1; seq <= t->events_n; seq++)
        distance_lower(d, seq, DISTANCE_FAR);
}

/* All that a step changes belongs to it, but not each of its messages. */
static void add_changes_of_steps(const trace *t, trace_dependencies *d)
{
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        const uint64_t step = d->step[e->seq];
        if (!sim_event_is_message(e->kind) && trace_depends_on(d, step))
            distance_lower(d, e->seq, d->distance[step] + 1U);
    }
}

/* Finds what has been lost, and the causes of those losses. */
static void add_losses(trace_model *model, const trace_event *failure, trace_dependencies *d)
{
    const trace *t = trace_model_trace(model);
    losses_find(t, failure, d);
    if (!d->losses_n)
        return;
    for (uint32_t i = 0; i < d->losses_n; i++) {
        distance_lower(d, d->losses[i].seq, 0);
        distance_lower(d, d->losses[i].written, 1);
    }
    walk_backward(model, d);
    /* A node that deletes an entry can cause a violation without sending anything more.  Its
     * step has only now become a cause, so the search for a guilty step is repeated. */
    if (!d->marks_n && failure && failure->kind == SIM_EVENT_VIOLATION) {
        marks_add_breaches(t, d);
        walk_backward(model, d);
    }
}

/* Completes `d` from the events at which the caller has started.  Each stage judges by the
 * distances that the earlier ones have given.
 *
 * failure: a violation, or an expectation, which may have passed; NULL if the run is stuck or
 * stopped without either.  has_start: the caller has found an event that explains it.  Returns
 * false if there is neither such an event nor a marked step. */
static bool find_causes(const trace *t, const trace_event *failure, const trace_waiting *why,
                        bool has_start, trace_dependencies *d)
{
    const bool is_violation = failure && failure->kind == SIM_EVENT_VIOLATION;
    const bool has_passed = failure && !trace_is_failure(failure);
    const trace_event *engine_failure = failure ? NULL : trace_engine_failure(t);
    d->failure = failure ? failure->seq : d->end;
    d->step = sim_alloc(((size_t)t->events_n + 1) * sizeof *d->step);
    d->next = sim_alloc(((size_t)t->events_n + 1) * sizeof *d->next);
    steps_find(t, d->step, d->next);

    /* 1. The remaining starts, and all that led to any start. */
    if (!is_violation)
        request_steps_find(t, why, d);
    for (uint32_t i = 0; i < d->handling_n; i++)
        distance_lower(d, d->handling[i], 1);
    start_at_stops(t, d);
    if (engine_failure)
        distance_lower(d, engine_failure->seq, 0);
    trace_model *model = trace_model_new(t);
    walk_backward(model, d);

    /* 2. A guilty step, or else messages that answer each other without end; and its causes. */
    if (!has_passed)
        marks_add_breaches(t, d);
    bool has_circle = false;
    if (!d->marks_n && !engine_failure && !is_violation)
        has_circle = marks_add_circle(t, failure ? why : NULL, d);
    if (d->marks_n)
        walk_backward(model, d);

    /* 3. Losses.  Which of them matter depends on the servers that play a part by now. */
    add_losses(model, failure, d);
    trace_model_free(model);

    /* 4. Further events to show, such as faults.  Their own causes are not followed. */
    proven_faults_add(t, d);
    add_changes_of_steps(t, d);
    marks_add_symptoms(t, d);
    add_waived_breaches(t, d);

    d->blames = is_violation || engine_failure || has_circle || trace_guilty_step(d);
    if (failure && !has_passed && !d->blames)
        losses_set_aside(t, &t->events[failure->seq - 1], d);
    if (failure && !is_violation)
        d->reason = trace_reason(t, failure);
    /* An engine's failure or a circle may come from any earlier state, and a guilty step does
     * not say what else mattered. */
    if (!has_start || has_circle)
        add_all_events(t, d);
    return has_start || d->marks_n;
}

/* A picture shows a command's direct effect beside its line, so both should look the same. The
 * exception is a server that plays no part at all. */
static void add_effects_of_lines(const trace *t, trace_dependencies *d)
{
    bool plays_part[SIM_NODES_MAX + 1] = {[0] = true}; /* by id; 0 is for events of no server */
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        plays_part[e->node_id] |= trace_depends_on(d, e->seq);
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (e->cause && t->events[e->cause - 1].kind == SIM_EVENT_COMMAND &&
            !sim_event_is_message(e->kind) && plays_part[e->node_id] &&
            !trace_line_is_idle(d, e->line))
            distance_lower(d, e->seq, DISTANCE_FAR);
}

static bool is_grant(const trace_event *e)
{
    return sim_event_is_message(e->kind) && trace_envelope_of(e)->rpc == TRACE_RPC_VOTE &&
           trace_envelope_of(e)->answer == TRACE_YES;
}

/* A vote that is a fact of the violation is also the reply that grants it, and the victory that
 * this brings.  The fact may be either the vote or the reply. */
static void add_grants(const trace *t, const trace_event *fact, trace_dependencies *d)
{
    if (!fact || (fact->kind != SIM_EVENT_VOTE && !is_grant(fact)))
        return;
    const trace_event *request = trace_delivery_behind(t, fact);
    if (!request)
        return;
    for (const trace_event *e = fact; e < t->events + t->events_n; e++) {
        const trace_event *grant = e->kind == SIM_EVENT_ROLE ? trace_delivery_behind(t, e) : e;
        if (grant && is_grant(grant) &&
            trace_delivery_behind(t, trace_send_of(t, grant)) == request)
            distance_lower(d, e->seq, DISTANCE_FAR);
    }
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
    allocate_distances(t, out);

    /* If the run has gone on after a violation, all later failures are blamed on that. */
    const trace_event *passed = trace_passed_violation(t);
    const uint64_t last = passed ? passed->seq : t->events_n;
    const trace_event *violation = NULL; /* the first */
    uint32_t expectations = 0;
    bool has_start = false;
    for (const trace_event *e = t->events; e < t->events + last; e++) {
        if (!trace_is_failure(e))
            continue;
        distance_lower(out, e->seq, DISTANCE_FAR);
        if (e->kind != SIM_EVENT_VIOLATION) {
            expectations++;
            if (expectations > EXPECTATIONS_MAX)
                continue;
        } else if (!violation) {
            violation = e;
            read_facts(violation, out);
        }
        has_start |= start_at_failure(t, e, &out->waiting, out);
    }
    has_start |= start_at_waiting(t, out);

    const trace_event *first = t->first_failure ? &t->events[t->first_failure - 1] : NULL;
    const bool has_cause =
        find_causes(t, violation ? violation : first, &out->waiting, has_start, out);
    if (!has_cause) {
        trace_dependencies_free(out);
        return;
    }
    if (trace_guilty_step(out))
        trace_waiting_drop_doubt(&out->waiting);
    if (!out->blames) { /* the scenario may only expect the wrong thing */
        add_all_events(t, out);
        return;
    }
    if (!violation) {
        /* Any step of a wait without a known cause may be the one that left something out. */
        if (out->waiting.lines_n && out->waiting.unknown)
            add_all_events(t, out);
        add_undelivered(t, out);
    }
    idle_lines_find(t, out);
    for (int i = 0; i < 2; i++)
        add_grants(t, trace_event_numbered(t, out->facts[i]), out);
    add_effects_of_lines(t, out);
    proven_faults_clear_others(t, out);
    memset(out->distance + last + 1, TRACE_UNRELATED, (size_t)(t->events_n - last));
}

void trace_dependencies_of(const trace *t, const trace_event *failure, trace_dependencies *out)
{
    assert(failure->kind == SIM_EVENT_VIOLATION || failure->kind == SIM_EVENT_EXPECT);
    *out = (trace_dependencies){.end = failure->seq};
    allocate_distances(t, out);
    trace_waiting why = {0};
    if (failure->kind == SIM_EVENT_VIOLATION)
        read_facts(failure, out);
    else if (trace_is_failure(failure))
        trace_why_waiting(t, failure->seq, &why);
    const bool has_start = start_at_failure(t, failure, &why, out);
    const bool has_cause = find_causes(t, failure, &why, has_start || why.request, out);
    if (has_cause)
        proven_faults_clear_others(t, out);
    else
        trace_dependencies_free(out);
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
