/* shrink_haste.c - ends the trials of a stuck run early.
 *
 * A stuck run spends nine tenths of its events on showing that nothing changes: it waits for
 * seconds, or its messages circle a thousand times.  Each candidate that still fails pays that
 * again.  A hasty trial waits for two election timeouts, or 80 deliveries, and predicts
 * the cause from what it has seen by then.
 *
 * A prediction is never reported.  From time to time, and at the end, the best text gets a
 * whole trial.  If that has another result, the shrinker goes back to the last text that has
 * stood one, and goes on with three times the patience. */
#include "scenarios/search/shrink/shrink_trials.h"

#include <string.h>

enum {
    PATIENCE_FACTOR = 3,
    PATIENCE_MAX = 9,
    HASTY_SHARE = 8, /* hasty trials may cost this many whole ones before the next of those */
};

/* Finds the least patience with which a hasty trial of the best text predicts its cause, in at
 * most half of its events. */
void shrink_hurry(shrinker *s)
{
    if (is_hasty(s) || s->verdict.result != VERDICT_STUCK || !shrink_has_budget(s))
        return;
    const uint64_t events_max = s->events_max;
    shrink_save(s, &s->haste.confirmed);
    s->haste.confirmed_at = s->spent;
    s->events_max = s->verdict.events / 2;
    search_verdict verdict = {.result = VERDICT_PASSED};
    search_outline outline;
    for (uint32_t patience = s->haste.refuted ? s->haste.refuted * PATIENCE_FACTOR : 1;
         patience <= PATIENCE_MAX && verdict.result != VERDICT_INVALID;
         patience *= PATIENCE_FACTOR) {
        s->haste.patience = patience;
        shrink_splice(s, 0, 0, "");
        shrink_judge(s, &outline, &verdict);
        if (strcmp(verdict.cause, s->verdict.cause) == 0) {
            s->verdict.events = verdict.events;
            break;
        }
        s->haste.patience = 0;
    }
    s->events_max = events_max;
}

/* Afterwards the best text is a confirmed one, and trials are not hasty. */
static bool confirm(shrinker *s)
{
    assert(is_hasty(s) && !s->spells_out);
    const bool is_changed = strcmp(s->best.text, s->haste.confirmed.text.at) != 0;
    shrink_splice(s, 0, 0, "");
    shrink_restore(s, &s->haste.confirmed);
    const uint32_t patience = s->haste.patience;
    s->haste.patience = 0;
    if (!is_changed || shrink_adopt_below(s, UINT64_MAX))
        return true;
    s->haste.refuted = patience;
    shrink_forget_refusals(s);
    return false;
}

void shrink_confirm_if_due(shrinker *s)
{
    const shrink_haste *haste = &s->haste;
    if (!is_hasty(s) || s->spells_out ||
        s->spent - haste->confirmed_at < HASTY_SHARE * haste->confirmed.verdict.events)
        return;
    confirm(s);
    shrink_hurry(s);
}

bool shrink_end_haste(shrinker *s)
{
    return !is_hasty(s) || confirm(s);
}
