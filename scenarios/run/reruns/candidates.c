/* candidates.c - lists the edits that are worth a rerun, the most likely ones first. */
#include "scenarios/lang/stepper.h"
#include "scenarios/run/reruns/trial.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { AMPLE_US = 2000000 }; /* several elections, with the default timeouts */

bool rerun_add_edit(const scenario *s, scenario_edit_op op, scenario_place at, const char *text,
                    rerun_change *change)
{
    assert(change->edits_n < sizeof change->edits / sizeof *change->edits);
    if (strlen(text) >= SCENARIO_EDIT_BYTES)
        return false;
    (void)snprintf(change->commands[change->edits_n], sizeof *change->commands, "%s",
                   scenario_first_word(s, at));
    scenario_edit *edit = &change->edits[change->edits_n++];
    *edit = (scenario_edit){.op = op, .at = at};
    memcpy(edit->text, text, strlen(text) + 1);
    return true;
}

static bool is_full(const rerun_candidates *list)
{
    return list->n == RERUN_CANDIDATES_MAX;
}

/* The rounds of a loop would list the same edit again. */
static void add(const rerun_subject *x, trace_remedy_kind kind, scenario_edit_op op,
                scenario_place at, const char *text, rerun_candidates *out)
{
    for (uint32_t i = 0; i < out->n; i++) {
        const scenario_edit *known = out->at[i].edits;
        if (known->op == op && scenario_same_place(known->at, at) && !strcmp(known->text, text))
            return;
    }
    rerun_change change = {.kind = kind,
                           .is_for_failed_line = scenario_same_place(at, x->line)};
    if (!is_full(out) && rerun_add_edit(x->s, op, at, text, &change))
        out->at[out->n++] = change;
}

/* ---- waits ------------------------------------------------------------------------------- */

static bool moves_cluster(const scenario *s, size_t step)
{
    return scenario_step_at(s, step).kind != SCENARIO_STEP_OBSERVE;
}

/* 1 + the last step before this one that moves the cluster; 0: there is none. */
static size_t after_last_move(const scenario *s, size_t step)
{
    while (step && !moves_cluster(s, step - 1))
        step--;
    return step;
}

/* Before a call or a loop is better than inside, where it would apply to every round. */
static void add_insertions(const rerun_subject *x, size_t step, sim_verb verb,
                           rerun_candidates *out)
{
    assert(verb == SIM_VERB_SETTLE || verb == SIM_VERB_CONVERGE);
    const char *command = verb == SIM_VERB_SETTLE ? "settle" : "converge";
    const size_t moved = after_last_move(x->s, step);
    const scenario_step last = moved ? scenario_step_at(x->s, moved - 1) : (scenario_step){0};
    if (last.verb == verb && strlen(last.text) == strlen(command)) /* it has no arguments */
        return;
    scenario_origin origin;
    scenario_origin before = {0};
    scenario_origin_of(x->s, step, &origin);
    if (moved)
        scenario_origin_of(x->s, moved - 1, &before);
    for (uint32_t i = origin.n; i--;)
        if (!i || !scenario_origin_has(&before, origin.lines[i].at))
            add(x, TRACE_REMEDY_WAIT, SCENARIO_INSERT, origin.lines[i].at, command, out);
}

static void add_longer_waits(const rerun_subject *x, size_t step, rerun_candidates *out)
{
    const scenario_step wait = scenario_step_at(x->s, step);
    if (wait.verb != SIM_VERB_ADVANCE && wait.verb != SIM_VERB_AWAIT)
        return;
    scenario_origin origin;
    scenario_origin_of(x->s, step, &origin);
    const uint64_t durations[] = {3 * wait.amount, 10 * wait.amount,
                                  10 * wait.amount < AMPLE_US ? AMPLE_US : 0};
    sim_text line = {0};
    for (size_t i = 0; i < sizeof durations / sizeof *durations; i++) {
        sim_text_clear(&line);
        if (durations[i] > wait.amount &&
            scenario_write_with_duration(x->s, origin.lines[0].at, durations[i], &line))
            add(x, TRACE_REMEDY_WAIT, SCENARIO_REPLACE, origin.lines[0].at, line.at, out);
    }
    sim_text_free(&line);
}

void rerun_list_near_waits(const rerun_subject *x, rerun_candidates *out)
{
    const size_t moved = after_last_move(x->s, x->step);
    out->n = 0;
    add_longer_waits(x, x->step, out);
    /* An `await` that has succeeded would not use more time. */
    if (moved && scenario_step_at(x->s, moved - 1).verb == SIM_VERB_ADVANCE)
        add_longer_waits(x, moved - 1, out);
    add_insertions(x, x->step, SIM_VERB_SETTLE, out);
    add_insertions(x, x->step, SIM_VERB_CONVERGE, out);
}

void rerun_list_far_waits(const rerun_subject *x, rerun_candidates *out)
{
    const size_t moved = after_last_move(x->s, x->step);
    out->n = 0;
    for (size_t step = moved; step-- && !is_full(out);) {
        const sim_verb verb = scenario_step_at(x->s, step).verb;
        if (verb == SIM_VERB_ADVANCE && step + 1 < moved)
            add_longer_waits(x, step, out);
        if (!step || !moves_cluster(x->s, step) || verb == SIM_VERB_CONVERGE)
            continue;
        if (verb != SIM_VERB_SETTLE)
            add_insertions(x, step, SIM_VERB_SETTLE, out);
        add_insertions(x, step, SIM_VERB_CONVERGE, out);
    }
}

rerun_final_waits rerun_count_final_waits(const rerun_subject *x)
{
    rerun_final_waits waits = {0};
    for (size_t next = x->step; (next = after_last_move(x->s, next)); next--) {
        const scenario_step step = scenario_step_at(x->s, next - 1);
        if (step.verb == SIM_VERB_HEARTBEAT)
            waits.heartbeats++;
        else if (step.verb == SIM_VERB_SETTLE)
            waits.settles++;
        else if (step.verb == SIM_VERB_CONVERGE)
            waits.converges++;
        else if (step.verb == SIM_VERB_ADVANCE)
            waits.advanced_us += step.amount;
        else
            break;
    }
    return waits;
}

bool rerun_await_instead(const rerun_subject *x, rerun_change *out)
{
    sim_text line = {0};
    *out = (rerun_change){.kind = TRACE_REMEDY_WAIT, .is_for_failed_line = true};
    const bool exists = scenario_write_as_await(x->s, x->line, AMPLE_US, &line) &&
                        rerun_add_edit(x->s, SCENARIO_REPLACE, x->line, line.at, out);
    sim_text_free(&line);
    return exists;
}

/* ---- faults ------------------------------------------------------------------------------ */

static bool calls_only_faults(const scenario *s, scenario_place call, size_t step)
{
    scenario_origin origin;
    for (; step; step--) { /* back to the call's first step */
        scenario_origin_of(s, step - 1, &origin);
        if (!scenario_origin_has(&origin, call))
            break;
    }
    for (; step < scenario_steps_n(s); step++) {
        scenario_origin_of(s, step, &origin);
        if (!scenario_origin_has(&origin, call))
            break;
        if (origin.role == SCENARIO_ROLE_OTHER || origin.role == SCENARIO_ROLE_EXPECT)
            return false;
    }
    return true;
}

static bool is_listed(const rerun_candidates *list, scenario_place at)
{
    for (uint32_t i = 0; i < list->n; i++)
        if (scenario_same_place(list->at[i].edits[0].at, at))
            return true;
    return false;
}

/* The fault of `restart n2 wiped` is its last word. */
static void add_plain_restart(const rerun_subject *x, scenario_place at, rerun_candidates *out)
{
    sim_text line = {0};
    if (scenario_write_without_wiping(x->s, at, &line))
        add(x, TRACE_REMEDY_COMMAND, SCENARIO_REPLACE, at, line.at, out);
    sim_text_free(&line);
}

void rerun_list_removals(const rerun_subject *x, rerun_candidates *out)
{
    scenario_origin origin;
    scenario_origin later = {0}; /* of the previous fault, whose calls have been examined */
    out->n = 0;
    for (size_t step = x->step; step-- && !is_full(out);) {
        scenario_origin_of(x->s, step, &origin);
        if (origin.role == SCENARIO_ROLE_REPAIR)
            add_plain_restart(x, origin.lines[0].at, out);
        if (origin.role != SCENARIO_ROLE_FAULT)
            continue;
        for (uint32_t i = origin.n; i--;) {
            const scenario_place at = origin.lines[i].at;
            if (!i || (origin.lines[i].is_call && !scenario_origin_has(&later, at) &&
                       !is_listed(out, at) && calls_only_faults(x->s, at, step)))
                add(x, TRACE_REMEDY_COMMAND, SCENARIO_REMOVE, at, "", out);
        }
        later = origin;
    }
}

/* ---- options ----------------------------------------------------------------------------- */

void rerun_list_fewer_options(const rerun_subject *x, rerun_candidates *out)
{
    out->n = 0;
    for (uint32_t i = 0; i < x->over.options_n && !is_full(out); i++)
        out->at[out->n++] = (rerun_change){.kind = TRACE_REMEDY_OPTION, .override = i + 1};
    for (scenario_place at = {0}; !is_full(out) && scenario_next_place(x->s, &at);)
        if (scenario_setting_at(x->s, at) == SCENARIO_SETS_OPTION)
            add(x, TRACE_REMEDY_OPTION, SCENARIO_REMOVE, at, "", out);
}

static void add_option(const rerun_subject *x, const char *name, const char *value,
                       rerun_candidates *out)
{
    char line[SCENARIO_EDIT_BYTES];
    (void)snprintf(line, sizeof line, "option %s %s", name, value);
    scenario_place at = {0};
    while (scenario_next_place(x->s, &at)) {
        if (scenario_sets_option(x->s, at, name)) {
            add(x, TRACE_REMEDY_OPTION, SCENARIO_REPLACE, at, line, out);
            return;
        }
    }
    at = (scenario_place){0};
    if (scenario_next_place(x->s, &at))
        add(x, TRACE_REMEDY_OPTION, SCENARIO_INSERT, at, line, out);
}

/* Each of the first three also turns the disruption guard on, so only the first that works is
 * reported. */
void rerun_list_more_options(const rerun_subject *x, rerun_candidates *out)
{
    const sim_options *o = &scenario_config(x->s)->options;
    out->n = 0;
    if (!o->pre_vote)
        add_option(x, "pre_vote", "on", out);
    if (!o->check_quorum)
        add_option(x, "check_quorum", "on", out);
    if (!o->lease_reads)
        add_option(x, "lease_reads", "on", out);
    if (o->disruption_guard == SIM_AUTO && (o->pre_vote || o->check_quorum || o->lease_reads))
        add_option(x, "disruption_guard", "off", out);
}
