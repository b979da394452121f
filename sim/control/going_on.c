/* going_on.c - see sim/going_on.h. */
#include "sim/going_on.h"
#include "sim/event/emit.h"
#include "sim/native_watch.h"

#include <string.h>

void sim_go_on_after(sim *t, const char *invariant)
{
    for (size_t i = 0; sim_invariants[i].name; i++)
        if (strcmp(sim_invariants[i].name, invariant) == 0)
            t->going_on.after |= UINT64_C(1) << i;
}

const sim_violation_info *sim_violation_passed(const sim *t)
{
    return t->going_on.violation.invariant ? &t->going_on.violation : NULL;
}

uint32_t sim_violation_passed_line(const sim *t)
{
    return t->going_on.line;
}

uint64_t sim_broken_waivers(const sim *t)
{
    return t->going_on.broken_waivers;
}

void sim_add_broken_waivers(sim *t, uint64_t waivers)
{
    t->going_on.broken_waivers |= waivers;
}

uint32_t sim_exercised(const sim *t)
{
    return t->exercised;
}

void sim_note_excused_step(sim *t)
{
    t->going_on.has_excused_step = true;
}

bool sim_has_excused_step(const sim *t)
{
    return t->going_on.has_excused_step;
}

bool sim_violation_awaits_another(const sim *t, const char *rule)
{
    return sim_check_awaits_another(t->check, check_rule_named(rule));
}

bool sim_violation_raise_unawaited(sim *t)
{
    sim_check_defer_unawaited(t->check);
    return sim_violation_raise_deferred(t);
}

void sim_violation_raise_step(sim *t, const char *rule, sim_id node, uint64_t seq,
                              const char *deed)
{
    sim_check_accuse_step(t->check, check_rule_named(rule), node, seq, deed);
    sim_violated(t, node, seq);
    t->was_deferred = true;
}

/* ---- a run that cannot go on ------------------------------------------------------------- */

static sim_assertion_catcher *catch_assertion;

void sim_catch_assertions_with(sim_assertion_catcher *catcher)
{
    catch_assertion = catcher;
}

bool sim_fails_after_waiver(const sim *t)
{
    return t->going_on.has_failed_assertion && t->failure && !t->is_unjudged;
}

bool sim_attempt(sim *t, void (*move)(void *self), void *self)
{
    sim_assertion failed;
    if (!(t->going_on.after | t->options.waive) || !catch_assertion) {
        move(self);
        return true;
    }
    if (catch_assertion(move, self, &t->going_on.excuses_assertions, &failed))
        return true;
    t->going_on.has_failed_assertion |= !t->violation.invariant;
    sim_native_call_abandoned();
    while (sim_starts_with(failed.file, "../"))
        failed.file += strlen("../");
    /* Only the first line becomes an event, so a trace does not depend on the place. */
    sim_text why = sim_text_formatted(
        "%s has reached a state that a correct Raft rules out\nIt requires `%s` (%s:%u).\n",
        strstr(failed.file, "raft/") && !strstr(failed.file, "sim/") ? "the built-in Raft"
                                                                     : "the simulated cluster",
        failed.condition, failed.file, failed.line);
    sim_engine_failed(t, 0, why.at, t->command);
    sim_text_free(&why);
    return false;
}
