/* debugger_causes.c - decides where the key `c` leads from an event, and with which words.
 *
 * Usually that is the event's direct cause.  But nothing causes an answer that fails to come.
 * So from a failed wait, a slow request or an outage, `c` follows a "trail": a short list of
 * events, from the explanation of that wait, which usually leads back to a fault.
 *
 *     failed expectation  ->  lost AppendEntries  ->  the command `partition`
 *
 * The trail is remembered, so that further presses of `c` stay on it.  Where nothing else leads
 * on, `c` goes to the latest earlier fault that reruns have proven to cause the failure. */
#include "tools/wavetank/replay/debugger_causes.h"
#include "scenarios/run/line_effects.h"
#include "tools/wavetank/replay/debugger_view.h"
#include "traces/causes/dependencies.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_events.h"
#include "traces/model/proof.h"
#include "traces/model/snapshots.h"
#include "traces/reason.h"
#include "traces/text/notation.h"

/* For a reason without a fault: the events that it shows by number, the latest first.  Without
 * these, and without a cause of the failure itself, the latest event that it rests on. */
static trace_trail cited_events(const trace *t, const trace_event *e, const trace_waiting *why)
{
    trace_trail trail = {0};
    uint64_t latest = 0;
    for (uint32_t k = why->lines_n; k--;) {
        const trace_waiting_line *line = &why->lines[k];
        for (uint32_t i = line->numbered_n; i-- && trail.n < TRACE_TRAIL_MAX;) {
            const uint64_t previous = trail.n ? trail.at[trail.n - 1] : e->seq;
            if (line->numbered[i] && line->numbered[i] < previous)
                trail.at[trail.n++] = line->numbered[i];
        }
        for (uint32_t i = 0; i < line->events_n; i++)
            if (line->events[i] < e->seq && line->events[i] > latest)
                latest = line->events[i];
    }
    if (trail.n || !latest || trace_reason(t, e))
        return trail;
    return (trace_trail){.at = {latest}, .n = 1};
}

/* Seeks the reason why an expectation or the last command fails, and puts it into *why.  For a
 * command, a reason that is only a wait does not count. */
static bool find_reason(const trace *t, const trace_event *e, trace_waiting *why)
{
    if (!e || t->foreign)
        return false;
    if (e->kind == SIM_EVENT_EXPECT)
        return !e->as->expect.passed && trace_why_it_fails(t, e->seq, why);
    return e == trace_last_command(t) && trace_why_command_fails(t, why) && why->has_failed;
}

/* The way of the request says more than the events that a reason cites.  So it is preferred if
 * it leads in a few steps to the reason's only fault, or if the reason has no trail. */
static bool prefers_request(const trace *t, const trace_trail *of_request,
                            const trace_trail *of_reason)
{
    const uint32_t n = of_reason->n;
    if (!n)
        return true;
    const bool has_several_faults =
        n > 1 && t->events[of_reason->at[n - 2] - 1].kind == SIM_EVENT_COMMAND;
    return !has_several_faults && of_request->n && of_request->n <= TRACE_TRAIL_STOPS &&
           of_request->at[of_request->n - 1] == of_reason->at[n - 1];
}

/* The first round of the loop that the report has found for this failure, or 0. */
static uint64_t circle_behind(const trace *t, const trace_event *e)
{
    if (!e || e->seq != trace_failing_seq(t) || !debugger_has_failure(t))
        return 0;
    trace_dependencies d;
    trace_dependencies_find(t, &d);
    const uint64_t circle = d.circle;
    trace_dependencies_free(&d);
    return circle;
}

/* The latest command before this event whose line is a proven cause of the failure, or 0. */
static uint64_t proven_cause_before(const trace *t, const trace_event *e)
{
    if (!t->proof || e->seq > t->proof->failure)
        return 0;
    for (const trace_event *x = e; x-- > t->events;)
        if (x->kind == SIM_EVENT_COMMAND && x->line != e->line &&
            trace_proof_cites(t->proof, x->line))
            return x->seq;
    return 0;
}

/* The first of these that exists wins:
 * 1. the first round of a loop, because its later rounds only lead to each other;
 * 2. the reason's own trail, which only a reason about an outage, a bound or a replaced entry
 * has;
 * 3. the way of the event's request, or the way through the reason's events to its faults;
 * 4. the events that the reason cites, although they lead to no fault. */
void debugger_begin_trail(debugger_outages *d, uint64_t seq)
{
    const trace_event *e = trace_event_numbered(d->t, seq);
    trace_waiting why = {0};
    const bool has_reason = find_reason(d->t, e, &why);
    trace_trail trail = why.replacement ? (trace_trail){{why.replacement}, 1} : why.trail;
    const uint64_t circle = circle_behind(d->t, e);
    if (circle)
        trail = (trace_trail){{circle}, 1};
    if (!trail.n) {
        if (has_reason)
            trail = trace_trail_of_reason(d->model, seq, &why);
        const trace_trail of_request = trace_trail_of_request(d->model, seq);
        if (prefers_request(d->t, &of_request, &trail))
            trail = of_request;
    }
    const bool is_only_cited = !trail.n && has_reason;
    if (is_only_cited)
        trail = cited_events(d->t, e, &why);
    if (trail.n) {
        d->is_only_cited = is_only_cited;
        d->trail = trail;
        d->start = seq;
    }
}

static bool is_on_trail(const debugger_outages *d, uint64_t seq)
{
    for (uint32_t i = 0; i < d->trail.n; i++)
        if (d->trail.at[i] == seq)
            return true;
    return seq == d->start;
}

/* Of several that begin with this event, the one of the event's own client; or NULL. */
static const trace_outage *outage_begun_by(const debugger_outages *d, const trace_event *e)
{
    const trace_outage *found = NULL;
    for (size_t i = 0; i < d->all.n; i++) {
        const trace_outage *o = &d->all.at[i];
        if (o->began == e && (!found || trace_is_event_of(d->t, e, o->client)))
            found = o;
    }
    return found;
}

/* The event's cause, or 0.  A timer that its own last expiry has set leads to the first of that
 * series, and a restart to the snapshot that it loads. */
static uint64_t direct_cause(const trace *t, const trace_event *e)
{
    const trace_event *snapshot = trace_loaded_snapshot(t, e);
    if (snapshot)
        return snapshot->seq;
    if (e->kind != SIM_EVENT_TIMER)
        return trace_reason(t, e);
    const trace_event *first = e;
    for (;;) {
        const trace_event *before = trace_event_numbered(t, first->cause);
        if (!before || before >= first || before->kind != SIM_EVENT_TIMER ||
            before->node_id != e->node_id || before->as->timer.timer != e->as->timer.timer)
            break;
        first = before;
    }
    return first < e ? first->seq : trace_reason(t, e);
}

/* A command, or the fault or repair that a command is. */
static bool is_from_script(const trace *t, const trace_event *e)
{
    const trace_event *cause = trace_event_numbered(t, e->cause);
    const trace_fault_role role = trace_fault_role_of(e);
    return e->kind == SIM_EVENT_COMMAND ||
           (cause && cause->kind == SIM_EVENT_COMMAND &&
            (role == TRACE_BEGINS_FAULT || role == TRACE_ENDS_FAULT));
}

static const char *why_no_cause(const trace *t, const trace_event *e)
{
    if (trace_is_recording(t))
        return "its cause was not recorded";
    const bool is_line = e->kind == SIM_EVENT_SECTION ||
                         (line_event_opens_step(e) && e->kind != SIM_EVENT_EXPECT);
    return is_line ? "this is a line of the script" : "no cause was found";
}

static void begin_trail_of_outage(debugger_outages *d, const trace_event *e)
{
    const trace_outage *outage = outage_begun_by(d, e);
    if (!outage)
        return;
    trace_waiting why;
    trace_why_outage(d->t, outage, &why);
    d->is_only_cited = false;
    d->trail = why.trail;
    d->start = e->seq;
}

/* `otherwise` is the answer at the end of the trail, and beside it. */
static uint64_t next_on_trail(const debugger_outages *d, uint64_t seq, uint64_t otherwise)
{
    for (uint32_t i = d->trail.n; i--;)
        if (d->trail.at[i] == seq)
            return i + 1 < d->trail.n ? d->trail.at[i + 1] : otherwise;
    return seq == d->start && d->trail.n ? d->trail.at[0] : otherwise;
}

/* For a step along the trail to an event that is not the direct cause.  NULL: it needs no
 * special words, because a failure counts as caused by the first event of its trail. */
static const char *trail_words(const debugger_outages *d, const trace_event *e,
                               const trace_event *next)
{
    if (d->is_only_cited)
        return "the reason cites";
    /* Nothing in the run causes a line of the script. */
    if (e->seq != d->start && is_from_script(d->t, e)) {
        const bool is_other_fault = trace_fault_role_of(e) != TRACE_ENDS_FAULT &&
                                    next->kind == SIM_EVENT_COMMAND && next->line != e->line;
        return is_other_fault ? "another fault that the reason names:" : "the reason cites";
    }
    return trace_is_failure(e) ? NULL : "traced back to";
}

uint64_t debugger_cause(debugger_outages *d, uint64_t seq, const char **words)
{
    const trace_event *e = &d->t->events[seq - 1];
    if (!is_on_trail(d, seq))
        debugger_begin_trail(d, seq);
    if (!is_on_trail(d, seq))
        begin_trail_of_outage(d, e);
    const uint64_t direct = direct_cause(d->t, e);
    const uint64_t next = next_on_trail(d, seq, direct);
    if (!next) {
        const uint64_t proven = proven_cause_before(d->t, e);
        *words = proven ? "a proven cause of the failure:" : why_no_cause(d->t, e);
        return proven;
    }
    *words = next == direct ? NULL : trail_words(d, e, &d->t->events[next - 1]);
    if (!*words && e->kind == SIM_EVENT_RESTART && next != e->cause)
        *words = "it loads the snapshot of";
    if (!*words) {
        const bool skips_timers = e->kind == SIM_EVENT_TIMER && next != e->cause;
        *words = skips_timers ? "traced back to" : "caused by";
    }
    return next;
}

bool debugger_put_quorum(const trace_event *e, sim_text *out)
{
    uint32_t n;
    const uint64_t *quorum = trace_causes(e, &n);
    const char *what =
        e->kind == SIM_EVENT_ROLE ? "  votes received at " : "  copies confirmed at ";
    for (uint32_t i = 0; i < n; i++)
        sim_text_format(out, "%s" TRACE_PRI_EVENT, i ? sim_list_separator(i, n) : what,
                        quorum[i]);
    return n > 0;
}
