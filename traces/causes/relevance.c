/* relevance.c - chooses, among all steps that break a rule, the one that explains the failure.
 *
 * A breach is connected with the failure if it has had a way to reach it, and has produced or
 * left out what the failure is about (concerns.h).  Of the connected ones, the furthest on the
 * cluster's way chooses the rule, and that rule's first connected breach is guilty. */
#include "traces/causes/relevance.h"
#include "traces/causes/concerns.h"
#include "traces/causes/distances.h"
#include "traces/conduct/figure_2.h"

#include <stdlib.h>

/* Sets, for each server, the last seq at which its state can still have reached the failure. */
static void find_horizons(const trace *t, const trace_dependencies *d, uint64_t *horizon)
{
    const bool is_violation = t->events[d->failure - 1].kind == SIM_EVENT_VIOLATION;
    for (size_t id = 0; id <= SIM_NODES_MAX; id++)
        horizon[id] = is_violation ? 0 : d->failure;
    if (!is_violation)
        return; /* it may depend on what has not happened, so no chain of messages limits it */

    /* A server reaches a violation by a step that is near it, or by a message that arrives
     * before its receiver's horizon. */
    for (uint64_t seq = d->failure; seq > 0; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (d->distance[d->step[seq]] < DISTANCE_FAR && horizon[e->node_id] < seq)
            horizon[e->node_id] = seq;
        if (e->kind != SIM_EVENT_DELIVER || horizon[e->node_id] < seq)
            continue;
        const trace_event *send = trace_send_of(t, e);
        if (horizon[send->node_id] < send->seq)
            horizon[send->node_id] = send->seq;
    }
}

static bool overlaps(concern_range wanted, uint64_t min, uint64_t max)
{
    return wanted.min <= max && (!wanted.max || min <= wanted.max);
}

static bool fits(const concern *c, const trace_breach *b, uint64_t step)
{
    if (!(c->topics & 1U << b->topic) || !sim_has(c->whose, b->whose))
        return false;
    if (step < c->since || (c->until && step >= c->until))
        return false;
    if (b->voters && !(b->voters & c->voters))
        return false; /* the missing ballots could not have reached the candidate anyway */
    return overlaps(c->terms, b->term_min, b->term_max) &&
           overlaps(c->indexes, b->index_min, b->index_max);
}

static bool is_concerned(const concern_list *list, const trace_breach *b, uint64_t step)
{
    for (size_t i = 0; i < list->n; i++)
        if (fits(&list->at[i], b, step))
            return true;
    return false;
}

/* Whether `b` explains the failure better than `other`.  This is a heuristic: if the cluster
 * has got as far as `b`, then `other` has not stopped it. */
static bool is_further(const trace_dependencies *d, const trace_breach *b,
                       const trace_breach *other)
{
    /* The other rules build on those of Figure 2, so their breach may be a mere consequence. */
    if (b->rule->is_in_figure_2 != other->rule->is_in_figure_2)
        return b->rule->is_in_figure_2;
    /* Elections repeat, so omissions are ordered by topic before time: a missing commit is
     * further than a missing vote, and any omission is further than a wrong deed. */
    if (b->topic != other->topic &&
        (trace_topic_is_omission(b->topic) || trace_topic_is_omission(other->topic)))
        return b->topic > other->topic;
    const uint64_t step = d->step[b->seq], other_step = d->step[other->seq];
    if (step != other_step)
        return step > other_step;
    return b->rule < other->rule; /* of one step's rules, the first in the table is the cause */
}

const trace_breach *relevance_find_guilty(const trace *t, const trace_dependencies *d,
                                          const trace_breaches *all)
{
    concern_list concerns = concerns_of_failure(t, d);
    uint64_t horizon[SIM_NODES_MAX + 1];
    find_horizons(t, d, horizon);
    const trace_breach *first[CONDUCT_RULE_COUNT] = {0}; /* by rule */
    const trace_breach *furthest = NULL;
    for (const trace_breach *b = all->at; b < all->at + all->n; b++) {
        const uint64_t step = d->step[b->seq];
        const bool is_connected =
            b->topic == TRACE_TOPIC_VIOLATION ||
            (step <= horizon[b->node] && is_concerned(&concerns, b, step));
        if (!is_connected)
            continue;
        if (!first[b->rule - trace_rules])
            first[b->rule - trace_rules] = b;
        if (!furthest || is_further(d, b, furthest))
            furthest = b;
    }
    free(concerns.at);
    return furthest ? first[furthest->rule - trace_rules] : NULL;
}
