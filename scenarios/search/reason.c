/* reason.c - see reason.h. */
#include "scenarios/search/reason.h"
#include "scenarios/run/run.h"

#include <assert.h>
#include <string.h>

/* A scenario that is worth shrinking can be far longer than one that gets a report. */
enum { EVENTS_MAX = 20 * RERUN_EVENTS_MAX };

static search_waiting_line outline_line(const trace *t, const trace_waiting_line *line)
{
    static_assert(SIM_EVENT_COUNT <= 64 && SIM_VERB_COUNT <= 64, "each has a bit");
    search_waiting_line out = {0};
    for (uint32_t i = 0; i < line->events_n; i++) {
        const trace_event *e = &t->events[line->events[i] - 1];
        out.kinds |= UINT64_C(1) << e->kind;
        if (e->kind == SIM_EVENT_COMMAND)
            out.verbs |= UINT64_C(1) << e->as->command.verb_id;
    }
    return out;
}

/* Returns the events of the run. */
static uint64_t outline_waiting(const scenario *s, const scenario_overrides *over,
                                search_reason *out)
{
    scenario_diagnostics mistakes = {0};
    run ran;
    uint64_t events = 0;
    out->waiting_n = 0;
    if (run_scenario(s, &(run_options){.over = *over, .record = TRACE_TYPED}, &mistakes,
                     &ran)) {
        const trace *t = ran.trace;
        trace_waiting why;
        const bool waits = t->first_failure ? trace_why_waiting(t, t->first_failure, &why)
                                            : trace_why_command_waits(t, SIM_VERB_ELECT, &why);
        for (; waits && out->waiting_n < why.lines_n; out->waiting_n++)
            out->waiting[out->waiting_n] = outline_line(t, &why.lines[out->waiting_n]);
        events = t->events_n;
        run_free(&ran);
    }
    scenario_diagnostics_free(&mistakes);
    return events;
}

static bool has_all_lines(const search_reason *whole, const search_reason *part)
{
    for (uint32_t i = 0; i < part->waiting_n; i++) {
        uint32_t k = 0;
        while (k < whole->waiting_n && (whole->waiting[k].kinds != part->waiting[i].kinds ||
                                        whole->waiting[k].verbs != part->waiting[i].verbs))
            k++;
        if (k == whole->waiting_n)
            return false;
    }
    return true;
}

static uint64_t events_of(const scenario *s, rerun_cost cost)
{
    const bool is_library = scenario_config(s)->engine != &sim_engine_native;
    return cost.events / (is_library ? RERUN_LIBRARY_EVENT_COST : 1);
}

static bool has_like(const rerun_result *found, trace_remedy_kind kind, rerun_move move)
{
    for (uint32_t i = 0; i < found->changes_n; i++)
        if (found->changes[i].kind == kind && found->changes[i].move == move)
            return true;
    return false;
}

/* Then the bug is the reason, however it shows. */
static bool blames_engine(const rerun_result *found)
{
    return has_like(found, TRACE_REMEDY_ENGINE, RERUN_NO_EDIT) ||
           has_like(found, TRACE_REMEDY_BUGS, RERUN_NO_EDIT);
}

/* Returns the events of its runs. */
static uint64_t find_reason(const scenario *s, const scenario_overrides *over, bool reruns,
                            search_reason *out)
{
    memset(out, 0, sizeof *out);
    if (reruns)
        rerun_find_causes(s, over, EVENTS_MAX, &out->reruns);
    const uint64_t events = events_of(s, out->reruns.cost);
    return blames_engine(&out->reruns) ? events : events + outline_waiting(s, over, out);
}

static search_reason_proof proof_of(const search_reason *reason)
{
    return reason->reruns.changes_n ? REASON_VERIFIED : REASON_UNVERIFIED;
}

/* Whether the line now fails by luck, or for lack of a step, and the original did not.  For
 * example, `converge` also makes a line hold that needs only `settle`.  A fault that has become
 * decisive is no new reason: the shrinker has removed another that did the same. */
static bool has_new_reason(const rerun_result *own, const rerun_result *original)
{
    for (const rerun_change *c = own->changes; c < own->changes + own->changes_n; c++)
        if (c->move <= RERUN_OTHER_THAN && !has_like(original, c->kind, c->move))
            return true;
    return false;
}

/* The changes alone are not enough.  A candidate whose log has fallen behind in an isolation
 * wins without that isolation, but so does one that is still isolated. */
static bool keeps_reason(const scenario *s, const scenario_overrides *over,
                         const search_reason *original, search_verdict *out)
{
    const bool has_changes = original->reruns.changes_n > 0;
    rerun_cost cost = {0};
    const bool hold =
        !has_changes || rerun_still_hold(s, over, &original->reruns, EVENTS_MAX, &cost);
    out->events = events_of(s, cost);
    out->hung = cost.hung;
    if (!hold || blames_engine(&original->reruns))
        return hold;
    search_reason own;
    out->events += find_reason(s, over, original->reruns.has_failed_line, &own);
    out->hung = own.reruns.cost.hung;
    return !has_new_reason(&own.reruns, &original->reruns) && has_all_lines(&own, original) &&
           (has_changes || has_all_lines(original, &own));
}

void search_judge_reason(const search_trial *trial, search_verdict *out)
{
    assert(!trial->finds_reason != !trial->keeps_reason);
    memset(out, 0, sizeof *out);
    const scenario_overrides over = search_planting(trial->bugs);
    scenario_diagnostics mistakes = {.is_lenient = true};
    scenario *s = scenario_parse("", trial->text, strlen(trial->text), NULL, NULL, &mistakes);
    if (!mistakes.errors && trial->finds_reason) {
        out->events = find_reason(s, &over, !trial->spares_reruns, trial->finds_reason);
        out->reason = proof_of(trial->finds_reason);
    } else if (!mistakes.errors && keeps_reason(s, &over, trial->keeps_reason, out)) {
        out->reason = proof_of(trial->keeps_reason);
    }
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
}
