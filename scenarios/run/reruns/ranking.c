/* ranking.c - the order of the changes that work, and the choice of three for the report. */
#include "scenarios/run/reruns/search.h"

#include <assert.h>

rerun_rank rerun_rank_of(const rerun_subject *x, const rerun_change *change)
{
    static const rerun_rank ranks[] = {
        [RERUN_NO_EDIT] = RERUN_RANK_NO_EDIT,
        [RERUN_END_LOAD] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_END_BEFORE_NEXT] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_END_FAULT] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_HAND_OVER] = RERUN_RANK_HANDOVER,
        [RERUN_HEAD_START] = RERUN_RANK_WAIT,
        [RERUN_ELECT] = RERUN_RANK_WAIT,
        [RERUN_AWAIT_LEADER] = RERUN_RANK_WAIT,
        [RERUN_SETTLE] = RERUN_RANK_WAIT,
        [RERUN_CONVERGE] = RERUN_RANK_WAIT,
        [RERUN_WAIT_LONGER] = RERUN_RANK_WAIT,
        [RERUN_AWAIT] = RERUN_RANK_WAIT,
        [RERUN_LET_TIME_FLOW] = RERUN_RANK_WAIT,
        [RERUN_ASK_ANOTHER] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_OTHER_THAN] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_DROP_PART] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_CLIENT_TIMEOUT] = RERUN_RANK_CLIENT,
        [RERUN_MORE_OPTIONS] = RERUN_RANK_GUARDS,
        [RERUN_TIMERS] = RERUN_RANK_TIMERS,
        [RERUN_SEVERAL_SETTINGS] = RERUN_RANK_SEVERAL,
        [RERUN_MORE_SERVERS] = RERUN_RANK_SETTING,
        [RERUN_OTHER_VALUE] = RERUN_RANK_SETTING,
        [RERUN_FEWER_OPTIONS] = RERUN_RANK_SETTING,
        [RERUN_FEWER_GUARDS] = RERUN_RANK_SETTING,
        [RERUN_OTHER_DURATION] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_OTHER_WORLD] = RERUN_RANK_WORLD,
        [RERUN_REMOVE] = RERUN_RANK_NO_FAULT,
    };
    static_assert(sizeof ranks / sizeof *ranks == RERUN_REMOVE + 1, "each move has a rank");
    return change->move == RERUN_FEWER_GUARDS && x->bound.is_upper ? RERUN_RANK_UNSAFE
                                                                   : ranks[change->move];
}

/* A script that fails usually lacks a step, so without a bound the order is that of the moves.
 * That the core differs only without the scenario's modes says least.  An edit that does harm
 * is the last resort. */
static uint32_t position_of(const rerun_subject *x, const rerun_change *change)
{
    if (change->move != RERUN_NO_EDIT && rerun_is_harmful(change))
        return RERUN_REMOVE + 2;
    if (change->kind == TRACE_REMEDY_ENGINE && rerun_core_lacks_modes(x))
        return RERUN_REMOVE + 1;
    if (x->bound.is_bound && rerun_is_second_best(change))
        return RERUN_RANK_SETTING;
    return x->bound.is_bound ? (uint32_t)rerun_rank_of(x, change) : (uint32_t)change->move;
}

/* The report prefers changes of different groups. */
static uint32_t group_of(const rerun_subject *x, const rerun_change *change)
{
    if (change->move == RERUN_NO_EDIT)
        return change->kind;
    if (x->bound.is_bound)
        return TRACE_REMEDY_STEP + (unsigned)rerun_rank_of(x, change);
    return change->move == RERUN_OTHER_WORLD ? TRACE_REMEDY_COMMAND + 1 : change->kind;
}

uint32_t rerun_count_found(const rerun_search *s, trace_remedy_kind kind)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < s->out->changes_n; i++)
        n += s->out->changes[i].kind == kind;
    return n;
}

/* The first change of each group is chosen before any second one.  The report always says that
 * the engines differ, because its other changes may then hide a bug. */
static uint32_t round_of(const rerun_search *s, uint32_t index)
{
    const rerun_subject *x = &s->subject;
    const rerun_change *own = &s->out->changes[index];
    if (own->kind == TRACE_REMEDY_ENGINE && !rerun_core_lacks_modes(x))
        return 0;
    uint32_t round = 1;
    for (const rerun_change *c = s->out->changes; c < own; c++)
        round += group_of(x, c) == group_of(x, own);
    return round;
}

static void publish(rerun_search *s)
{
    rerun_result *out = s->out;
    bool is_chosen[RERUN_CHANGES_MAX] = {0};
    uint32_t n = 0;
    for (uint32_t round = 0; round <= TRACE_REMEDIES_MAX; round++) {
        for (uint32_t i = 0; i < out->changes_n && n < TRACE_REMEDIES_MAX; i++) {
            if (round_of(s, i) == round) {
                is_chosen[i] = true;
                n++;
            }
        }
    }
    n = 0;
    for (uint32_t i = 0; i < out->changes_n; i++)
        if (is_chosen[i])
            rerun_describe(&s->subject, &out->changes[i], &s->tallies[i],
                           &out->report.changes[n++]);
    out->report.changes_n = n;
}

void rerun_note_deciding_line(rerun_search *s, const rerun_change *change)
{
    trace_reruns *report = &s->out->report;
    const scenario_edit *edit = change->edits;
    if (!change->edits_n || change->move == RERUN_SEVERAL_SETTINGS ||
        edit->op == SCENARIO_INSERT || edit->at.file ||
        report->deciding_lines_n == TRACE_DECIDING_LINES_MAX)
        return;
    const scenario_role role = scenario_editor_line(&s->subject.text, edit->at)->head.role;
    if (role == SCENARIO_ROLE_FAULT || role == SCENARIO_ROLE_OPTION)
        report->deciding_lines[report->deciding_lines_n++] = edit->at.line;
}

void rerun_drop_found(rerun_search *s, uint32_t index)
{
    assert(index < s->out->changes_n);
    for (s->out->changes_n--; index < s->out->changes_n; index++) {
        s->out->changes[index] = s->out->changes[index + 1];
        s->tallies[index] = s->tallies[index + 1];
    }
}

void rerun_add_found(rerun_search *s, rerun_change *change, rerun_seed_tally seeds)
{
    rerun_does_harm(&s->subject, change);
    const rerun_subject *x = &s->subject;
    rerun_result *out = s->out;
    assert(out->changes_n < RERUN_CHANGES_MAX);
    uint32_t at = out->changes_n++;
    for (; at && position_of(x, &out->changes[at - 1]) > position_of(x, change); at--) {
        out->changes[at] = out->changes[at - 1];
        s->tallies[at] = s->tallies[at - 1];
    }
    out->changes[at] = *change;
    s->tallies[at] = seeds;
    if (change->move != RERUN_REMOVE) /* rerun_try_removals() notes these */
        rerun_note_deciding_line(s, change);
    publish(s);
}
