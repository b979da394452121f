/* hints.c - what a run must show before an idle line gets a hint.
 *
 * A hint is given only where it is known to make its line act.  "Put a 'propose' after it" is
 * wrong for a node that is cut off, so most hints ask for a cluster without other faults.
 * tests/language/test_idle_hints.py follows each hint, and a new one needs a row there. */
#include "scenarios/lang/effects/effects.h"
#include "sim/effects.h"
#include "sim/reactions.h"

#include <inttypes.h>

static bool has_faulty_node(const lang_run *r, sim_id node)
{
    return sim_lifecycle_of(r->t, node) != SIM_UP || sim_has(r->faulty_disks, node) ||
           sim_disk_is_held(r->t, node) || sim_persisted_is_held(r->t, node) ||
           sim_app_is_failing(r->t, node);
}

bool lang_has_no_fault_but_cuts(const lang_run *r)
{
    const sim_set all = sim_first_nodes(sim_nodes(r->t));
    for (sim_id from = 0; (from = sim_next(all, from));) {
        if (has_faulty_node(r, from))
            return false;
        for (sim_id to = 0; (to = sim_next(all & ~sim_one(from), to));)
            if (sim_is_held(r->t, from, to) || sim_link_is_degraded(r->t, from, to))
                return false;
    }
    return !sim_reactions_n(r->t);
}

bool lang_has_no_fault(const lang_run *r)
{
    const sim_set all = sim_first_nodes(sim_nodes(r->t));
    for (sim_id from = 0; (from = sim_next(all, from));)
        for (sim_id to = 0; (to = sim_next(all & ~sim_one(from), to));)
            if (!sim_reachable(r->t, from, to))
                return false;
    return lang_has_no_fault_but_cuts(r);
}

sim_id lang_serving_leader(const lang_run *r, sim_id node)
{
    const sim_id leader = lang_leader(r);
    if (!leader || !node)
        return 0;
    const sim_view *v = lang_view(r, leader);
    const bool follows = sim_has(lang_members(r), node) && lang_view(r, node)->term <= v->term;
    return follows && !v->transferring_to && lang_has_no_fault(r) ? leader : 0;
}

void lang_note_skipped_delays(const lang_run *r, lang_watch *w)
{
    const scenario_step_kind kind = r->step->args->step;
    if (!w->witness && (kind == SCENARIO_STEP_SETTLE || kind == SCENARIO_STEP_CONVERGE))
        w->witness = r->step;
}

const char *lang_hint_for_skipped_delays(lang_run *r, const lang_watch *w)
{
    const lang_step *step = w->witness;
    if (!step || step->line->file != r->s->files)
        return NULL;
    return lang_format(
        &r->out->arena,
        "the '%s' in line %" PRIu32
        " skips all delays; in its place, let time run with 'advance' or 'await'",
        step->what->name, step->line->number);
}

const char *lang_hint_with_tolerant(lang_run *r, const char *hint)
{
    return lang_format(&r->out->arena,
                       "%s%sif it is meant to change nothing, add the line 'tolerant', which "
                       "covers the whole file: any line may then do nothing",
                       hint ? hint : "", hint ? "; " : "");
}
