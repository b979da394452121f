/* nearest_steps.c - chooses the steps that a report has room for, by their distance from the
 * failure (see dependencies.h). */
#include "sim/base/compare.h"
#include "traces/causes/backward_walk.h"
#include "traces/causes/dependencies.h"
#include "traces/causes/distances.h"

enum { RANK_ALWAYS = 0, RANK_NEAREST = 1, NOT_LISTED = DISTANCE_FAR };
enum { RELAY_PENALTY = 3 };

/* Steps with a lower rank get room first.  NOT_LISTED also for an event that begins no step. */
static uint32_t rank_of(const trace *t, const trace_dependencies *d, uint64_t seq)
{
    const trace_event *e = &t->events[seq - 1];
    if (trace_mark_of(d, seq) || trace_breaks_waived_rule(d, seq))
        return RANK_ALWAYS;
    if (d->step[seq] != seq || d->distance[seq] >= DISTANCE_FAR || trace_is_failure(e))
        return NOT_LISTED;
    if (e->kind == SIM_EVENT_COMMAND && seq < t->events_n && e[1].cause == seq)
        return NOT_LISTED; /* the step that it has caused stands for it */
    if (trace_handles_request(d, seq))
        return RANK_NEAREST;
    uint32_t rank = RANK_NEAREST + d->distance[seq];
    if (d->distance[seq] && step_only_relays(t, d, seq))
        rank += RELAY_PENALTY;
    return rank < NOT_LISTED ? rank : NOT_LISTED - 1;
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
    *further = 0;
    if (!d->distance)
        return 0;
    uint64_t count[NOT_LISTED + 1] = {0}; /* by rank */
    for (uint64_t seq = 1; seq <= d->failure; seq++)
        count[rank_of(t, d, seq)]++;

    uint64_t room[NOT_LISTED + 1] = {0}; /* by rank: how many of those steps fit */
    uint32_t n = 0;
    for (uint32_t rank = 0; rank < NOT_LISTED; rank++) {
        room[rank] = sim_min(count[rank], max - n);
        n += (uint32_t)room[rank];
        *further += count[rank] - room[rank];
    }

    /* This goes backward, so that of equally near steps, the later ones stay. */
    uint32_t unfilled = n;
    for (uint64_t seq = d->failure; unfilled > 0; seq--) {
        const uint32_t rank = rank_of(t, d, seq);
        if (room[rank]) {
            room[rank]--;
            steps[--unfilled] = seq;
        }
    }
    return n;
}
