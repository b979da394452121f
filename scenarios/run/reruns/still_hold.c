/* still_hold.c - applies the changes of one scenario to a shorter one, for the shrinker.
 *
 * Shrinking moves lines and renames nodes, so a change is looked for anew by its likeness.  If
 * the original held without its `partition`, the shorter one must hold without a `partition`.
 */
#include "scenarios/run/reruns/candidates.h"

static bool holds_with_seeds(rerun_subject *x, const rerun_change *change,
                             const rerun_change *original)
{
    for (uint32_t i = 0; i < original->seeds_n; i++)
        if (rerun_try(x, change, original->seeds[i]).end != RERUN_HOLDS)
            return false;
    return true;
}

static bool still_holds(rerun_subject *x, const rerun_change *original)
{
    static rerun_lister *const listers[] = {
        rerun_list_ends_before_next, rerun_list_ends,
        rerun_list_elections,        rerun_list_near_waits,
        rerun_list_far_waits,        rerun_list_await,
        rerun_list_pauses,           rerun_list_other_nodes,
        rerun_list_fewer_parts,      rerun_list_durations,
        rerun_list_other_values,     rerun_list_fewer_options,
        rerun_list_more_options,     rerun_list_head_starts,
        rerun_list_removals,         rerun_list_shorter_timeouts,
        rerun_list_longer_timeouts,  rerun_list_load_ends,
        rerun_list_client_timeouts,  rerun_list_reconnects,
        rerun_list_several_settings, rerun_list_handovers,
        rerun_list_campaigns,        rerun_list_ends_and_deliveries};
    if (original->move == RERUN_NO_EDIT) {
        const uint64_t seed = original->kind == TRACE_REMEDY_SEED ? original->seed : x->seed;
        return rerun_try(x, original, seed).end == RERUN_HOLDS &&
               holds_with_seeds(x, original, original);
    }
    rerun_candidates list = {.subject = x, .like = original};
    for (size_t i = 0; i < sizeof listers / sizeof *listers; i++)
        listers[i](&list);
    for (rerun_change *change = list.at; change < list.at + list.n; change++)
        if (rerun_try_candidate(x, change) == RERUN_HOLDS &&
            holds_with_seeds(x, change, original))
            return true;
    return false;
}

/* The built-in core stands for the library without its bug, but may be quicker.  For example,
 * it sends the entries behind a snapshot at once, and a library with the next heartbeat. */
static bool keeps_final_waits(const rerun_subject *x, const rerun_final_waits *original)
{
    const rerun_final_waits own = rerun_count_final_waits(x);
    return own.heartbeats >= original->heartbeats && own.settles >= original->settles &&
           own.converges >= original->converges && own.advanced_us >= original->advanced_us;
}

bool rerun_still_hold(const scenario *s, const scenario_overrides *over,
                      const rerun_result *original, uint64_t events_max, rerun_cost *cost)
{
    rerun_subject x;
    *cost = (rerun_cost){0};
    bool all = rerun_begin(&x, s, over, (rerun_budget){events_max, events_max, NULL}, cost);
    bool blames_engine = false; /* then the engine is the reason, whichever edits hide it */
    for (uint32_t i = 0; i < original->changes_n; i++)
        blames_engine |= original->changes[i].kind == TRACE_REMEDY_ENGINE;
    for (uint32_t i = 0; all && i < original->changes_n; i++) {
        const rerun_change *change = &original->changes[i];
        if (blames_engine && change->move != RERUN_NO_EDIT && !change->waited_us)
            continue;
        all = (change->kind != TRACE_REMEDY_ENGINE ||
               keeps_final_waits(&x, &original->final_waits)) &&
              still_holds(&x, change);
    }
    rerun_finish(&x);
    return all;
}
