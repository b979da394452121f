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

static void find_reason(const scenario *s, const scenario_overrides *over,
                        const search_trial *trial, search_verdict *out)
{
    search_reason *reason = trial->finds_reason;
    memset(reason, 0, sizeof *reason);
    if (!trial->spares_reruns)
        rerun_find(s, over, EVENTS_MAX, &reason->reruns);
    out->events = events_of(s, reason->reruns.cost);
    if (reason->reruns.report.changes_n) {
        out->reason = REASON_VERIFIED;
    } else {
        out->events += outline_waiting(s, over, reason);
        out->reason = REASON_UNVERIFIED;
    }
}

static bool is_same_wait(const rerun_change *a, const rerun_change *b)
{
    return a->edits[0].op == b->edits[0].op &&
           (a->edits[0].op == SCENARIO_INSERT ? strcmp(a->edits[0].text, b->edits[0].text)
                                              : strcmp(a->commands[0], b->commands[0])) == 0;
}

static bool has_like(const rerun_result *found, const rerun_change *change)
{
    for (uint32_t i = 0; i < found->report.changes_n; i++)
        if (found->changes[i].kind == change->kind &&
            (change->kind != TRACE_REMEDY_WAIT || is_same_wait(&found->changes[i], change)))
            return true;
    return false;
}

/* Whether the line now fails by luck, or for lack of a wait, and the original did not.  For
 * example, `converge` also makes a line hold that needs only `settle`.  A fault that has become
 * decisive is no new reason: the shrinker has removed another that did the same. */
static bool has_new_reason(const scenario *s, const scenario_overrides *over,
                           const rerun_result *original, search_verdict *out)
{
    if (!original->has_failed_line ||
        has_like(original, &(rerun_change){.kind = TRACE_REMEDY_ENGINE}) ||
        has_like(original, &(rerun_change){.kind = TRACE_REMEDY_BUGS}))
        return false;
    rerun_result own;
    rerun_find(s, over, EVENTS_MAX, &own);
    out->events += events_of(s, own.cost);
    out->hung = own.cost.hung;
    for (const rerun_change *change = own.changes; change < own.changes + own.report.changes_n;
         change++)
        if (change->kind != TRACE_REMEDY_COMMAND && change->kind != TRACE_REMEDY_OPTION &&
            !has_like(original, change))
            return true;
    return false;
}

static void check_reason(const scenario *s, const scenario_overrides *over,
                         const search_reason *reason, search_verdict *out)
{
    const bool has_changes = reason->reruns.report.changes_n > 0;
    bool is_kept;
    if (has_changes) {
        rerun_cost cost;
        is_kept = rerun_still_hold(s, over, &reason->reruns, EVENTS_MAX, &cost);
        out->events = events_of(s, cost);
        out->hung = cost.hung;
    } else {
        search_reason own;
        out->events = outline_waiting(s, over, &own);
        is_kept = has_all_lines(reason, &own) && has_all_lines(&own, reason);
    }
    if (is_kept && !has_new_reason(s, over, &reason->reruns, out))
        out->reason = has_changes ? REASON_VERIFIED : REASON_UNVERIFIED;
}

void search_judge_reason(const search_trial *trial, search_verdict *out)
{
    assert(!trial->finds_reason != !trial->keeps_reason);
    memset(out, 0, sizeof *out);
    scenario_overrides over = {.bugs = trial->bugs};
    while (trial->bugs && trial->bugs[over.bugs_n])
        over.bugs_n++;
    scenario_diagnostics mistakes = {0};
    scenario *s = scenario_parse("", trial->text, strlen(trial->text), NULL, NULL, &mistakes);
    if (!mistakes.errors && trial->finds_reason)
        find_reason(s, &over, trial, out);
    else if (!mistakes.errors)
        check_reason(s, &over, trial->keeps_reason, out);
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
}
