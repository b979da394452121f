/* bounds.c - the search for the repairs of a bound on a measure, such as `outage at most 1s`.
 *
 * Its author has put the fault there on purpose, and asks which settings would survive it.  So
 * the settings get the budget first.  Runs under load are long, and the budget may last for
 * only a few.  The lists of one stage therefore take turns, so that the likeliest change of
 * each is tried before the second one of any.
 *
 * A change that works with the scenario's own seed is then confirmed with other seeds.  It
 * misses a seed if the bound fails with that one, or if the run fails at another line or
 * invariant where the unchanged scenario had failed at the bound. */
#include "scenarios/run/reruns/search.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    HOLDS_WANTED = 6, /* with other seeds, if the budget is ample */
    FIRST_SEEDS = 2,
    AMPLE_RUNS = 40,
    MISSES_MAX = 2,
    REMOVAL_RUNS = 3, /* the removal of a fault tells the cause, so these are kept for it */
    STAGE_LISTS_MAX = 6,
};

static_assert((int)HOLDS_WANTED <= (int)RERUN_SEEDS_MAX, "a change keeps each of these seeds");

/* ---- other seeds ------------------------------------------------------------------------- */

/* If the line holds with many seeds anyway, any edit that shifts the random numbers does too.
 * So, as a heuristic, one miss less is allowed for each third of the seeds with which the
 * unchanged scenario holds. */
static uint32_t misses_allowed(const rerun_search *s)
{
    const uint32_t thirds = s->seeds.tried ? 3 * s->seeds.held / s->seeds.tried : 0;
    return thirds < MISSES_MAX ? MISSES_MAX - thirds : 0;
}

/* Those with which the unchanged scenario fails come first. */
static uint64_t confirming_seed(const rerun_search *s, uint32_t index)
{
    return index < s->failing_seeds_n
               ? s->failing_seeds[index]
               : rerun_other_seed(&s->subject, s->seeds_n + index - s->failing_seeds_n);
}

/* After the first few seeds, confirming must leave one run for each of the likeliest changes
 * that is still to be tried. */
static bool can_confirm(const rerun_search *s, uint32_t seeds_tried)
{
    const rerun_subject *x = &s->subject;
    const uint32_t untried = seeds_tried >= FIRST_SEEDS && x->changes_tried < RERUN_LIKELIEST
                                 ? RERUN_LIKELIEST - x->changes_tried
                                 : 0;
    return rerun_runs_left(x) > untried;
}

/* For these ranks, which lead the report, the search goes on after a change with misses. */
static bool seeks_change_without_misses(rerun_rank rank)
{
    return rank == RERUN_RANK_HANDOVER || rank == RERUN_RANK_CLIENT ||
           rank == RERUN_RANK_GUARDS || rank == RERUN_RANK_TIMERS || rank == RERUN_RANK_SEVERAL;
}

/* In the ranks of seeks_change_without_misses(), a second change replaces the first if it
 * misses no seed and has held with at least as many; otherwise it is dropped.  In other ranks,
 * it is always added.  Returns whether the new change is added. */
static bool keep_better(rerun_search *s, rerun_change *change)
{
    const rerun_rank rank = rerun_rank_of(&s->subject, change);
    uint32_t rival = 0;
    while (rival < s->out->changes_n &&
           rerun_rank_of(&s->subject, &s->out->changes[rival]) != rank)
        rival++;
    if (rival < s->out->changes_n && seeks_change_without_misses(rank)) {
        if (change->misses || change->seeds_n < s->out->changes[rival].seeds_n)
            return false;
        rerun_drop_found(s, rival);
    }
    rerun_add_found(s, change, (rerun_seed_tally){0});
    return true;
}

bool rerun_confirm_for_bound(rerun_search *s, rerun_change *change)
{
    rerun_subject *x = &s->subject;
    /* If enough other seeds hold and none fails at the line, nothing can show that the change
     * helps. */
    const bool is_rare_failure = !s->failing_seeds_n && s->seeds.held >= RERUN_SEEDS_MAX;
    if (is_rare_failure || !rerun_is_harmless(x, change))
        return false;
    const uint32_t wanted = rerun_runs_left(x) >= AMPLE_RUNS ? HOLDS_WANTED : HOLDS_WANTED / 2;
    const uint32_t misses_max = (uint32_t)sim_min(misses_allowed(s), wanted / 2);
    uint32_t misses = 0;
    change->seeds_n = 0;
    for (uint32_t i = 0; i < 2 * wanted; i++) {
        if (change->seeds_n == wanted || !can_confirm(s, i))
            break;
        const uint64_t seed = confirming_seed(s, i);
        const rerun_end end = rerun_try(x, change, seed).end;
        /* A failure at another line counts only if the unchanged scenario has failed at the
         * bound's line with this seed, and so had reached it. */
        const bool reached_line_before = i < s->failing_seeds_n;
        if (end == RERUN_HOLDS)
            change->seeds[change->seeds_n++] = seed;
        else if (rerun_fails_at_line(end) || (end == RERUN_ELSEWHERE && reached_line_before))
            misses++;
        if (misses > misses_max)
            return false;
    }
    /* The loop may have ended early.  If there are misses, the holds must outnumber them. */
    if (misses && misses >= change->seeds_n)
        return false;
    if (!rerun_beats_luck(s, change))
        return false;
    change->misses = misses;
    return keep_better(s, change);
}

/* ---- the stages -------------------------------------------------------------------------- */

/* The changes of one rank that a lister has. */
typedef struct source {
    rerun_lister *lister;
    rerun_rank rank;
} source;

/* Whether no further change of this rank is needed. */
static bool has_rank(const rerun_search *s, rerun_rank rank)
{
    for (uint32_t i = 0; i < s->out->changes_n; i++)
        if (rerun_rank_of(&s->subject, &s->out->changes[i]) == rank &&
            (!seeks_change_without_misses(rank) || !s->out->changes[i].misses))
            return true;
    return false;
}

static void list_source(const rerun_subject *x, source from, rerun_candidates *out)
{
    out->subject = x;
    from.lister(out);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < out->n; i++)
        if (rerun_rank_of(x, &out->at[i]) == from.rank)
            out->at[kept++] = out->at[i];
    out->n = kept;
}

static void try_change(rerun_search *s, rerun_change *change, rerun_rank rank)
{
    rerun_subject *x = &s->subject;
    if (has_rank(s, rank) || (change->is_drastic && has_rank(s, RERUN_RANK_TIMERS)))
        return;
    const uint64_t reserved_runs = x->changes_tried < RERUN_LIKELIEST ? 0 : REMOVAL_RUNS;
    if (rerun_runs_left(x) <= reserved_runs || !rerun_works(s, change))
        return;
    rerun_confirm_for_bound(s, change);
}

/* Finds at most one change of each rank.  The sources end with an empty one. */
static void try_stage(rerun_search *s, const source *sources)
{
    rerun_subject *x = &s->subject;
    rerun_candidates *lists = sim_alloc(STAGE_LISTS_MAX * sizeof *lists);
    size_t n = 0;
    for (; sources[n].lister; n++) {
        assert(n < STAGE_LISTS_MAX);
        list_source(x, sources[n], &lists[n]);
    }
    for (uint32_t turn = 0; turn < RERUN_CANDIDATES_MAX; turn++)
        for (size_t i = 0; i < n; i++)
            if (turn < lists[i].n)
                try_change(s, &lists[i].at[turn], sources[i].rank);
    free(lists);
}

static uint32_t count_edits(const rerun_search *s)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < s->out->changes_n; i++)
        n += s->out->changes[i].move != RERUN_NO_EDIT;
    return n;
}

/* A second-best edit sorts before another seed or engine (ranking.c).  So
 * only the first change is looked at. */
static bool has_only_second_best(const rerun_search *s)
{
    return count_edits(s) == 1 && rerun_is_second_best(s->out->changes);
}

/* Any share of unserved requests becomes small if the run goes on for long enough. */
static bool is_about_share(const rerun_subject *x)
{
    const scenario_parsed_line *line = rerun_line_of(x, x->step);
    const scenario_span words = scenario_words(line, 0, line->words_n);
    return memchr(words.at, '%', words.len) != NULL;
}

void rerun_try_edits_for_bound(rerun_search *s, bool keeps_faults)
{
    static const source likeliest[] = {{rerun_list_handovers, RERUN_RANK_HANDOVER},
                                       {rerun_list_client_timeouts, RERUN_RANK_CLIENT},
                                       {rerun_list_more_options, RERUN_RANK_GUARDS},
                                       {rerun_list_shorter_timeouts, RERUN_RANK_TIMERS},
                                       {rerun_list_fewer_parts, RERUN_RANK_SETTING},
                                       {0}};
    static const source longer[] = {{rerun_list_longer_timeouts, RERUN_RANK_TIMERS}, {0}};
    static const source several[] = {{rerun_list_several_settings, RERUN_RANK_SEVERAL}, {0}};
    static const source other_settings[] = {{rerun_list_reconnects, RERUN_RANK_TIMERS},
                                            {rerun_list_other_values, RERUN_RANK_GUARDS},
                                            {rerun_list_other_values, RERUN_RANK_TIMERS},
                                            {rerun_list_other_values, RERUN_RANK_SETTING},
                                            {rerun_list_fewer_options, RERUN_RANK_SETTING},
                                            {0}};
    static const source faults[] = {{rerun_list_ends_before_next, RERUN_RANK_SMALLER_FAULT},
                                    {rerun_list_fewer_parts, RERUN_RANK_SMALLER_FAULT},
                                    {rerun_list_ends, RERUN_RANK_SMALLER_FAULT},
                                    {rerun_list_durations, RERUN_RANK_SMALLER_FAULT},
                                    {rerun_list_other_nodes, RERUN_RANK_SMALLER_FAULT},
                                    {0}};
    static const source world[] = {{rerun_list_other_values, RERUN_RANK_WORLD},
                                   {rerun_list_fewer_options, RERUN_RANK_WORLD},
                                   {rerun_list_fewer_parts, RERUN_RANK_WORLD},
                                   {0}};
    try_stage(s, likeliest);
    /* A longer election timeout prolongs every real failover, so it is a last resort. */
    const bool counts_elections = s->subject.bound.counts_elections;
    if (!count_edits(s) || (!counts_elections && has_only_second_best(s)))
        try_stage(s, counts_elections ? longer : several);
    if (!count_edits(s))
        try_stage(s, counts_elections ? several : longer);
    if (count_edits(s) < TRACE_REMEDIES_MAX)
        try_stage(s, other_settings);
    const bool wants_more = !keeps_faults && count_edits(s) < TRACE_REMEDIES_MAX;
    if (wants_more) {
        try_stage(s, faults);
        rerun_try_removals(s);
    }
    if (!keeps_faults)
        try_stage(s, world);
    /* More time rarely helps, because a measure only grows. */
    if (!is_about_share(&s->subject))
        rerun_suggest_near_wait(s);
    if (s->await_holds && !rerun_count_found(s, TRACE_REMEDY_WAIT))
        rerun_try_list(s, rerun_list_await);
}
