/* shrink_haste.c - ends the trials of a stuck run early.
 *
 * A stuck run spends nine tenths of its events on showing that nothing changes: it waits for
 * seconds, or its messages circle a thousand times.  Each candidate that still fails pays that
 * again.  A hasty trial waits for two election timeouts, or 80 deliveries, and predicts
 * the cause from what it has seen by then.  Its "patience" multiplies both limits.
 *
 * A prediction is never reported.  From time to time, and at the end, the best text gets a
 * whole trial.  If that has another result, the shrinker goes back to the last text that has
 * stood one, and goes on with at least three times the patience, or beyond PATIENCE_MAX with
 * whole trials. */
#include "scenarios/search/shrink/shrink_trials.h"

#include <string.h>

enum {
    PATIENCE_FACTOR = 3,
    PATIENCE_MAX = 9,
    HASTY_SHARE = 8, /* hasty trials may cost this many whole ones before the next of those */
};

/* Finds the least patience, above a refuted one, with which a hasty trial of the best text
 * predicts its cause, in at most half of its events.  If there is none, trials stay whole. */
void shrink_hurry(shrinker *s)
{
    if (is_hasty(s) || s->verdict.result != VERDICT_STUCK || !shrink_has_budget(s))
        return;
    shrink_save(s, &s->haste.confirmed);
    s->haste.confirmed_at = s->spent;
    const uint64_t usual_events_max = s->events_max;
    s->events_max = s->verdict.events / 2;
    const uint32_t least = s->haste.refuted ? s->haste.refuted * PATIENCE_FACTOR : 1;
    for (uint32_t patience = least; patience <= PATIENCE_MAX; patience *= PATIENCE_FACTOR) {
        search_verdict verdict;
        search_outline outline;
        s->haste.patience = patience;
        shrink_copy_best(s);
        shrink_judge(s, &outline, &verdict);
        if (strcmp(verdict.cause, s->verdict.cause) == 0) {
            s->verdict.events = verdict.events; /* which limits the later trials */
            break;
        }
        s->haste.patience = 0;
        if (verdict.result == VERDICT_INVALID)
            break; /* it has passed that half, and more patience would only take longer */
    }
    s->events_max = usual_events_max;
}

/* The predicted text becomes a candidate against the last confirmed one, and gets a whole
 * trial. Afterwards the best text is a confirmed one, and trials are not hasty.  False: the
 * predicted text was refused, perhaps only for its grade or its rule. */
static bool confirm(shrinker *s)
{
    assert(is_hasty(s) && !s->spells_out);
    const bool is_changed = strcmp(s->best.text, s->haste.confirmed.text.at) != 0;
    const uint32_t patience = s->haste.patience;
    shrink_copy_best(s);
    shrink_restore(s, &s->haste.confirmed);
    s->haste.patience = 0;
    if (!is_changed)
        return true;
    if (shrink_adopt_below(s, UINT64_MAX))
        return true;
    s->haste.refuted = patience;
    shrink_forget_refusals(s); /* they are predictions too */
    return false;
}

void shrink_confirm_if_due(shrinker *s)
{
    if (!is_hasty(s) || s->spells_out) /* a tentative text may yet be taken back */
        return;
    const uint64_t spent_in_haste = s->spent - s->haste.confirmed_at;
    if (spent_in_haste < HASTY_SHARE * s->haste.confirmed.verdict.events)
        return;
    confirm(s);
    shrink_hurry(s);
}

bool shrink_end_haste(shrinker *s)
{
    return !is_hasty(s) || confirm(s);
}
