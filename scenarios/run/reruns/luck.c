/* luck.c - tells an edit that repairs a flaky scenario from one that only changes its luck.
 *
 * Suppose that a scenario fails with 7 of 100 seeds.  Almost every edit shifts the random
 * numbers, and so works with the failing seeds, but then fails with 7 others.  So both versions
 * run with the same seeds, whether those fail or not, and their failures are counted.
 *
 * An edit is worth offering if it removes three quarters of the failures.  Few failures can be
 * afforded, so the count must show more than that: eight failures without the edit for each one
 * with it, and eight more.  An edit that changes nothing passes in about one case of 1,000. */
#include "scenarios/run/reruns/search.h"

enum {
    FAILURES_FOR_EACH = 8,
    FAILURES_MAX = 32,   /* without the edit; then the result stays open */
    REMAINING_SHARE = 4, /* of the failures; an edit that leaves more is refuted, */
    REMAINING_MIN = 3,   /* once it has left so many */
    RUNS_MAX = 2000,     /* of all edits; a library's run counts as several, like its events */
};

/* These runs are many, so they do not count as runs.  They leave half of the events to the
 * changes. */
static rerun_end try_seed(rerun_search *s, const rerun_change *change, uint32_t index)
{
    rerun_subject *x = &s->subject;
    if (s->luck.runs++ * rerun_event_cost(x->s) >= RUNS_MAX ||
        x->cost->events > x->events_max / 2)
        return RERUN_UNKNOWN;
    const uint64_t runs = x->cost->runs;
    const rerun_end end = rerun_try(x, change, rerun_other_seed(x, index)).end;
    x->cost->runs = runs;
    return end;
}

static rerun_end unchanged_end(rerun_search *s, uint32_t index)
{
    if (index == s->luck.seeds_n)
        s->luck.ends[s->luck.seeds_n++] =
            try_seed(s, &(rerun_change){.kind = TRACE_REMEDY_SEED}, index);
    return s->luck.ends[index];
}

bool rerun_beats_luck(rerun_search *s, rerun_change *change)
{
    uint32_t before = 0, after = 0;
    change->may_be_luck = s->seeds.held > 0;
    for (uint32_t i = 0; change->may_be_luck && i < RERUN_LUCK_SEEDS && before < FAILURES_MAX;
         i++) {
        const rerun_end unchanged = unchanged_end(s, i);
        if (unchanged == RERUN_ELSEWHERE) /* that says nothing about this line */
            continue;
        const rerun_end edited =
            unchanged == RERUN_UNKNOWN ? unchanged : try_seed(s, change, i);
        if (edited == RERUN_UNKNOWN)
            break;
        before += unchanged != RERUN_HOLDS;
        after += edited != RERUN_HOLDS;
        if (after >= REMAINING_MIN && after * REMAINING_SHARE > before)
            return false;
        change->may_be_luck = before < FAILURES_FOR_EACH * (after + 1);
    }
    return true;
}
