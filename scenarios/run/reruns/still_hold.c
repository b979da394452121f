/* still_hold.c - applies the changes of one scenario to a shorter one, for the shrinker.
 *
 * Shrinking moves lines and renames nodes, so an edit finds its line by the command.  If the
 * original held without its `partition`, the shorter scenario must hold without a `partition`.
 */
#include "scenarios/run/reruns/trial.h"

#include <string.h>

static bool holds(rerun_subject *x, const rerun_change *change)
{
    bool all =
        rerun_try(x, change, change->kind == TRACE_REMEDY_SEED ? change->seed : x->seed).end ==
        RERUN_HOLDS;
    for (uint32_t i = 0; all && i < change->seeds_n; i++)
        all = rerun_try(x, change, change->seeds[i]).end == RERUN_HOLDS;
    return all;
}

/* The repair is found anew, because the shorter scenario may no longer have one. */
static bool holds_without(rerun_subject *x, const rerun_change *original, scenario_place at)
{
    rerun_change change = *original;
    change.edits_n = 0;
    rerun_add_edit(x->s, SCENARIO_REMOVE, at, "", &change);
    const scenario_place repair = rerun_try(x, &change, x->seed).failed_repair;
    if (repair.line)
        rerun_add_edit(x->s, SCENARIO_REMOVE, repair, "", &change);
    return holds(x, &change);
}

/* A replaced line names nodes, which may have other names now.  So it is written anew. */
static bool holds_with_replacement(rerun_subject *x, const rerun_change *original,
                                   rerun_candidates *list)
{
    static void (*const lists[])(const rerun_subject *, rerun_candidates *) = {
        rerun_list_near_waits, rerun_list_far_waits, rerun_list_removals};
    for (size_t k = 0; k <= sizeof lists / sizeof *lists; k++) {
        if (k < sizeof lists / sizeof *lists)
            lists[k](x, list);
        else
            list->n = rerun_await_instead(x, list->at);
        for (rerun_change *change = list->at; change < list->at + list->n; change++) {
            memcpy(change->seeds, original->seeds, sizeof change->seeds);
            change->seeds_n = original->seeds_n;
            if (change->edits[0].op == SCENARIO_REPLACE &&
                change->is_for_failed_line == original->is_for_failed_line &&
                strcmp(change->commands[0], original->commands[0]) == 0 && holds(x, change))
                return true;
        }
    }
    return false;
}

static bool is_counterpart(const rerun_subject *x, const rerun_change *original,
                           scenario_place at)
{
    if (original->is_for_failed_line)
        return scenario_same_place(at, x->line);
    if (original->kind == TRACE_REMEDY_OPTION && original->edits[0].op == SCENARIO_INSERT)
        return true;
    return strcmp(scenario_first_word(x->s, at), original->commands[0]) == 0;
}

static bool still_holds(rerun_subject *x, const rerun_change *original)
{
    if (!original->edits_n)
        return holds(x, original);
    const scenario_edit_op op = original->edits[0].op;
    if (op == SCENARIO_REPLACE && original->kind != TRACE_REMEDY_OPTION) {
        rerun_candidates list;
        return holds_with_replacement(x, original, &list);
    }
    rerun_change change = *original;
    const bool adds_option = original->kind == TRACE_REMEDY_OPTION && op == SCENARIO_INSERT;
    for (scenario_place at = {0}; scenario_next_place(x->s, &at);) {
        change.edits[0].at = at;
        if (!is_counterpart(x, original, at))
            continue;
        if (op == SCENARIO_REMOVE ? holds_without(x, original, at) : holds(x, &change))
            return true;
        if (adds_option) /* its place does not matter */
            break;
    }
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
    bool all = rerun_begin(&x, s, over, events_max, cost);
    for (uint32_t i = 0; all && i < original->report.changes_n; i++) {
        const rerun_change *change = &original->changes[i];
        all = (change->kind != TRACE_REMEDY_ENGINE ||
               keeps_final_waits(&x, &original->final_waits)) &&
              still_holds(&x, change);
    }
    return all;
}
