/* ranking.c - the order of the changes that work, and the choice of three for the report.
 *
 * The changes are kept sorted, the best advice first.  The report has room for only three, and
 * prefers different sorts of advice.  Of two waits, an option and a `heal`, it shows the first
 * wait, the option and the `heal`.
 *
 * A change's move is the idea behind it, such as "end a fault".  Within a tier, the changes are
 * sorted by their moves (reruns.h).  If the failed line is a bound on a measure, such as
 * `expect outage at most 1s`, they are sorted by their ranks instead (search.h).  Guards are
 * the options pre_vote, check_quorum and disruption_guard. */
#include "scenarios/run/reruns/search.h"

#include <assert.h>

rerun_rank rerun_rank_of(const rerun_subject *x, const rerun_change *change)
{
    static const rerun_rank ranks[] = {
        [RERUN_NO_EDIT] = RERUN_RANK_NO_EDIT,
        /* It is no handover, but as the best of the edits it shares the first rank. */
        [RERUN_PORTABLE] = RERUN_RANK_HANDOVER,
        [RERUN_END_LOAD] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_END_BEFORE_NEXT] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_END_FAULT] = RERUN_RANK_SMALLER_FAULT,
        [RERUN_HAND_OVER] = RERUN_RANK_HANDOVER,
        [RERUN_HEAD_START] = RERUN_RANK_WAIT,
        [RERUN_DROP_IN_FLIGHT] = RERUN_RANK_WAIT,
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
    static_assert(sizeof ranks / sizeof *ranks == RERUN_REMOVE + 1, "the last move has a rank");
    /* To turn a guard off is no advice for meeting an upper bound, such as `at most 1s`. */
    if (change->move == RERUN_FEWER_GUARDS && x->bound.is_upper)
        return RERUN_RANK_UNSAFE;
    return ranks[change->move];
}

/* From the best advice to the worst. */
typedef enum tier {
    TIER_WAIT, /* or a delivery: the story stays as it is */
    TIER_USUAL,
    TIER_CORE_WITHOUT_MODES, /* the built-in core passes, but without the library's modes */
    TIER_END_OF_FAULT,       /* its author may well want the fault to last */
    TIER_NO_ADVICE,
} tier;

static tier tier_of(const rerun_subject *x, const rerun_change *change)
{
    const rerun_move move = change->move;
    if (!change->is_advice)
        return TIER_NO_ADVICE;
    if (change->kind == TRACE_REMEDY_WAIT || move == RERUN_HEAD_START ||
        move == RERUN_DROP_IN_FLIGHT)
        return TIER_WAIT;
    if (move == RERUN_END_LOAD || move == RERUN_END_BEFORE_NEXT || move == RERUN_END_FAULT)
        return TIER_END_OF_FAULT;
    if (change->kind == TRACE_REMEDY_ENGINE && rerun_core_lacks_modes(x))
        return TIER_CORE_WITHOUT_MODES;
    return TIER_USUAL;
}

/* A change of timers is second best if it has missed a seed, or cuts the cluster's election
 * timeout to a tenth or less.  It then falls behind a change of several settings. */
static rerun_rank rank_in_report(const rerun_subject *x, const rerun_change *change)
{
    return rerun_is_second_best(change) ? RERUN_RANK_SETTING : rerun_rank_of(x, change);
}

/* A script that fails usually lacks a step, so without a bound the order is that of the moves.
 * Changes that are equally good stay in the order in which they were found. */
static bool is_better(const rerun_subject *x, const rerun_change *a, const rerun_change *b)
{
    if (tier_of(x, a) != tier_of(x, b))
        return tier_of(x, a) < tier_of(x, b);
    if (x->bound.is_bound)
        return rank_in_report(x, a) < rank_in_report(x, b);
    return a->move < b->move;
}

static bool is_same_sort(const rerun_subject *x, const rerun_change *a, const rerun_change *b)
{
    if (a->move == RERUN_NO_EDIT || b->move == RERUN_NO_EDIT)
        return a->kind == b->kind;
    if (x->bound.is_bound)
        return rerun_rank_of(x, a) == rerun_rank_of(x, b);
    /* Another latency or network is written as an option, but is no setting of an operator. */
    if (a->move == RERUN_OTHER_WORLD || b->move == RERUN_OTHER_WORLD)
        return a->move == b->move;
    return a->kind == b->kind;
}

uint32_t rerun_count_found(const rerun_search *s, trace_remedy_kind kind)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < s->out->changes_n; i++)
        n += s->out->changes[i].kind == kind;
    return n;
}

/* The report is filled in rounds: round 1 has the first change of each sort, round 2 the
 * second, and so on.  That the core passes with the same modes has round 0, because the
 * other changes may then hide a bug. */
static uint32_t round_of(const rerun_search *s, uint32_t index)
{
    const rerun_subject *x = &s->subject;
    const rerun_change *own = &s->out->changes[index];
    if (own->kind == TRACE_REMEDY_ENGINE && !rerun_core_lacks_modes(x))
        return 0;
    uint32_t round = 1;
    for (const rerun_change *c = s->out->changes; c < own; c++)
        round += is_same_sort(x, c, own);
    return round;
}

static void fill_report(rerun_search *s)
{
    rerun_result *out = s->out;
    bool is_chosen[RERUN_CHANGES_MAX] = {0};
    uint32_t n = 0;
    for (uint32_t round = 0; round <= TRACE_REMEDIES_MAX; round++) {
        for (uint32_t i = 0; i < out->changes_n && n < TRACE_REMEDIES_MAX; i++) {
            if (out->changes[i].is_advice && round_of(s, i) == round) {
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
    const rerun_subject *x = &s->subject;
    rerun_result *out = s->out;
    assert(out->changes_n < RERUN_CHANGES_MAX);
    uint32_t at = out->changes_n++;
    for (; at && is_better(x, change, &out->changes[at - 1]); at--) {
        out->changes[at] = out->changes[at - 1];
        s->tallies[at] = s->tallies[at - 1];
    }
    out->changes[at] = *change;
    s->tallies[at] = seeds;
    fill_report(s);
}
