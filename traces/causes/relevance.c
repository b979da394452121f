/* relevance.c - see relevance.h. */
#include "traces/causes/relevance.h"
#include "traces/causes/blamed_faults.h"
#include "traces/causes/concerns.h"
#include "traces/conduct/figure_2.h"

#include <stdlib.h>

/* Sets, for each server, the last seq at which its state can still have reached a violation.
 * A wait depends on what has not happened, so no chain of messages limits it. */
static void find_horizons(const trace *t, const trace_dependencies *d, uint64_t *horizon)
{
    const bool is_violation = t->events[d->failure - 1].kind == SIM_EVENT_VIOLATION;
    for (size_t id = 0; id <= SIM_NODES_MAX; id++)
        horizon[id] = is_violation ? 0 : d->failure;
    for (uint64_t seq = d->failure; is_violation && seq > 0; seq--) {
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

static bool is_concerned(const concern_list *list, const trace_breach *b, uint64_t step)
{
    for (size_t i = 0; i < list->n; i++) {
        const concern *c = &list->at[i];
        if (c->topics & 1U << b->topic && sim_has(c->whose, b->whose) && step >= c->since &&
            (!c->until || step < c->until) && (!b->voters || b->voters & c->voters) &&
            overlaps(c->terms, b->term_min, b->term_max) &&
            overlaps(c->indexes, b->index_min, b->index_max))
            return true;
    }
    return false;
}

/* Whether the cluster got past `other` before it came to `b`.  Elections repeat, so omissions
 * have the order of their topics.  Of the rules of one step, the first is the cause. */
static bool is_further(const trace_dependencies *d, const trace_breach *b,
                       const trace_breach *other)
{
    if (b->rule->is_in_figure_2 != other->rule->is_in_figure_2) /* the others build on those */
        return b->rule->is_in_figure_2;
    if (b->topic != other->topic &&
        (b->topic >= TRACE_TOPIC_NO_CAMPAIGN || other->topic >= TRACE_TOPIC_NO_CAMPAIGN))
        return b->topic > other->topic;
    const uint64_t step = d->step[b->seq], other_step = d->step[other->seq];
    return step != other_step ? step > other_step : b->rule < other->rule;
}

/* The furthest of the connected breaches chooses the rule, and its first step is guilty. */
const trace_breach *relevance_find_guilty(const trace *t, const trace_dependencies *d,
                                          const trace_breaches *all)
{
    concern_list concerns = concerns_of_failure(t, d);
    uint64_t horizon[SIM_NODES_MAX + 1];
    find_horizons(t, d, horizon);
    const trace_breach *first[CONDUCT_RULE_COUNT] = {0}, *furthest = NULL;
    for (const trace_breach *b = all->at; b < all->at + all->n; b++) {
        const uint64_t step = d->step[b->seq];
        if (b->topic != TRACE_TOPIC_VIOLATION &&
            (step > horizon[b->node] || !is_concerned(&concerns, b, step)))
            continue;
        if (!first[b->rule - trace_rules])
            first[b->rule - trace_rules] = b;
        furthest = !furthest || is_further(d, b, furthest) ? b : furthest;
    }
    free(concerns.at);
    return furthest ? first[furthest->rule - trace_rules] : NULL;
}
