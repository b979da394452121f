/* proof_trials.c - see proof_trials.h. */
#include "scenarios/run/reruns/proof_trials.h"
#include "scenarios/lang/idle_lines.h"
#include "scenarios/lang/stepper.h"
#include "scenarios/run/found_numbers.h"
#include "scenarios/run/judgment.h"
#include "scenarios/run/step_watch.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/model/violations.h"

#include <stdlib.h>

enum {
    /* The budget, in events. */
    BUILT_IN_EVENTS = RERUN_EVENTS_MAX,
    LIBRARY_EVENTS = 80000,
    EVENTS_TO_START = 50, /* a cluster; each run is charged so many more */
    /* A violation that takes longer than this to come back does not count as the same. */
    LATER_FACTOR = 3,
    LATER_EVENTS = 2000,
};

/* It observes one run. */
typedef struct watcher {
    const prover *p;
    uint64_t events, events_max;
    volatile bool stop;
    bool repeats_trace; /* so far, up to the failure */
    bool has_violation;
    bool has_same_violation; /* as its first */
} watcher;

static bool is_same_violation(const sim_event *e, const trace_event *original)
{
    const char *rule = original->as->violation.rule; /* early releases name none */
    return sim_equals(e->as.violation.invariant, original->as->violation.invariant) &&
           (!*trace_or_empty(rule) || sim_equals(e->as.violation.rule, rule));
}

static void watch(void *self, const sim_event *e)
{
    watcher *w = self;
    const prover *p = w->p;
    if (w->events < p->out->failure) {
        const trace_event *traced = &p->t->events[w->events];
        w->repeats_trace &=
            e->kind == traced->kind && e->node == traced->node_id && e->at == traced->at_us;
    }
    w->events++;
    if (e->kind == SIM_EVENT_VIOLATION && p->violation && !w->has_violation) {
        w->has_violation = true;
        w->has_same_violation = is_same_violation(e, p->violation);
    }
    w->stop = w->events >= w->events_max || w->has_violation;
}

/* Returns whether the run passes.  The caller frees *outcome. */
static bool play(const scenario *s, scenario_overrides over, watcher *w,
                 scenario_outcome *outcome)
{
    const prover *p = w->p;
    const sim_observer observer = {watch, w};
    over.observers = &observer;
    over.observers_n = 1;
    over.library_observer = (sim_library_observer){0};
    /* The rules of single steps take time, and decide only a run that has no other failure. */
    over.ignores_steps = p->violation && !trace_is_unsafe_step(p->violation);
    step_watch *steps = step_watch_begin(s, &over);
    scenario_diagnostics mistakes = {0};
    sim *cluster = scenario_cluster(s, &over, &mistakes);
    scenario_diagnostics_free(&mistakes);
    *outcome = (scenario_outcome){0};
    bool passes = false;
    if (cluster) {
        scenario_run_with(s, cluster, &over, &w->stop, outcome);
        /* A stored scenario only lists its idle lines. */
        passes = run_judgment_of(s, cluster, outcome).passed && !outcome->idle_n;
        p->cost->hung |= sim_engine_hung(cluster);
        sim_free(cluster);
    }
    step_watch_free(steps);
    return passes;
}

static void put_found(const scenario_outcome *outcome, sim_text *out)
{
    const char *found = outcome->actual ? outcome->actual : outcome->where.text;
    run_put_without_numbers(trace_or_empty(found), /*condition=*/"", out);
}

static bool is_on_library(const prover *p)
{
    return scenario_config(p->s)->engine != &sim_engine_native;
}

bool proof_begin(prover *p)
{
    p->events_left = is_on_library(p) ? LIBRARY_EVENTS : BUILT_IN_EVENTS;
    if (p->out->failure >= p->events_left)
        return false;
    watcher w = {.p = p, .events_max = p->t->events_n + 1, .repeats_trace = true};
    scenario_outcome outcome;
    (void)play(p->s, p->over, &w, &outcome);
    const bool has_failure = p->violation ? w.has_same_violation : rerun_applies(&outcome);
    put_found(&outcome, &p->failed_line);
    p->failed_line_number = outcome.line;
    scenario_outcome_free(&outcome);
    return has_failure && w.repeats_trace && w.events >= p->out->failure;
}

bool *proof_new_set(const prover *p)
{
    return sim_alloc(p->lines.n * sizeof(bool));
}

static bool fails_at_same_line(const prover *p, const scenario_outcome *outcome)
{
    if (p->violation || !rerun_applies(outcome) || outcome->line != p->failed_line_number)
        return false;
    sim_text found = {0};
    put_found(outcome, &found);
    const bool is_same = sim_equals(found.at, p->failed_line.at);
    sim_text_free(&found);
    return is_same;
}

static uint32_t useless_repair_of(const prover *p, const scenario_outcome *outcome)
{
    const bool is_only_idle = outcome->result == SCENARIO_PASSED && outcome->idle_n;
    const uint32_t line = is_only_idle ? outcome->idle[0].line : outcome->line;
    const bool is_repair = line < p->lines.n && p->lines.at[line].is_repair;
    return is_repair && line != p->failed_line_number ? line : 0;
}

/* Frees the edited scenario, which is NULL if it has a mistake. */
static proof_result try_edited(prover *p, scenario *edited, uint64_t seed)
{
    proof_result result = {.end = PROOF_ENDS_OTHERWISE};
    if (!edited)
        return result;
    const uint64_t patience =
        p->violation ? (LATER_FACTOR * p->violation->seq) + LATER_EVENTS : UINT64_MAX;
    watcher w = {.p = p, .events_max = sim_min(p->events_left, patience)};
    scenario_overrides over = p->over;
    over.seed = &seed;
    over.failed_line = 0;
    scenario_outcome outcome;
    const bool passes = play(edited, over, &w, &outcome);
    if (w.has_same_violation || fails_at_same_line(p, &outcome))
        result.end = PROOF_FAILS_ALIKE;
    else if (w.events >= p->events_left || p->cost->hung)
        result.end = PROOF_UNKNOWN;
    else if (passes)
        result.end = PROOF_PASSES;
    else
        result.useless_repair = useless_repair_of(p, &outcome);
    const uint64_t charge = EVENTS_TO_START + scenario_steps_n(p->s) + w.events;
    p->events_left -= sim_min(charge, p->events_left);
    p->cost->events += charge * (is_on_library(p) ? RERUN_LIBRARY_EVENT_COST : 1);
    scenario_outcome_free(&outcome);
    scenario_free(edited);
    return result;
}

static bool has_budget(const prover *p)
{
    return p->events_left && !p->cost->hung;
}

static scenario_edit removal_of(uint32_t line)
{
    return (scenario_edit){.op = SCENARIO_REMOVE, .at = {.line = line}};
}

proof_end proof_try_tolerantly(prover *p, const bool *is_gone, uint64_t seed)
{
    if (!has_budget(p))
        return PROOF_UNKNOWN;
    scenario_edit *edits = NULL;
    size_t n = 0, capacity = 0;
    for (uint32_t line = 1; line < p->lines.n; line++) {
        /* Other repairs do nothing without their faults. */
        const bool is_lone_restart =
            p->lines.at[line].is_restart && fault_lines_is_left_over(&p->lines, is_gone, line);
        if (is_gone[line] || is_lone_restart)
            SIM_APPEND(edits, n, capacity, removal_of(line));
    }
    scenario *edited = scenario_edited(p->s, edits, n, scenario_config(p->s)->engine);
    free(edits);
    if (edited) {
        scenario_make_tolerant(edited);
        scenario_judge_lost_writes(edited);
    }
    return try_edited(p, edited, seed).end;
}

proof_result proof_try_strictly(prover *p, const trace_cause *gone, uint64_t seed)
{
    if (!has_budget(p))
        return (proof_result){.end = PROOF_UNKNOWN};
    scenario_edit edits[1 + TRACE_CAUSE_REPAIRS_MAX];
    size_t n = 0;
    if (gone->line)
        edits[n++] = removal_of(gone->line);
    for (uint32_t i = 0; i < gone->repairs_n; i++)
        edits[n++] = removal_of(gone->repairs[i]);
    scenario *edited = scenario_edited_strictly(p->s, edits, n, scenario_config(p->s)->engine);
    return try_edited(p, edited, seed);
}

void proof_set_cleared(const prover *p, const bool *is_gone)
{
    trace_proof *out = p->out;
    out->cleared_n = 0;
    for (uint32_t line = 1; line < p->lines.n && out->cleared_n < TRACE_CLEARED_LINES_MAX;
         line++)
        if (is_gone[line] || fault_lines_is_left_over(&p->lines, is_gone, line))
            out->cleared[out->cleared_n++] = line;
}
