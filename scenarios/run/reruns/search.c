/* search.c - the order of the reruns, their guards, and the choice of three changes. */
#include "scenarios/lang/stepper.h"
#include "scenarios/run/reruns/trial.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    OTHER_SEEDS = 20,
    IDLE_SEEDS = 12,       /* with which the removal of an idle fault must not help */
    SEEDS_SHARE = 3,       /* of the events may go into these */
    FAILING_SEEDS_MIN = 3, /* with fewer, an edit that works cannot be told from luck */
    FOUND_MAX = 2 + 2 * TRACE_REMEDIES_MAX,
};

typedef struct found_change {
    rerun_change change;
    rerun_seed_tally seeds;
} found_change;

typedef struct search {
    rerun_subject subject;
    rerun_result *out;
    found_change found[FOUND_MAX];
    uint32_t found_n;
    uint64_t failing_seeds[RERUN_SEEDS_MAX]; /* others with which the same line fails */
    uint32_t failing_seeds_n;
    bool holds_with_other_seeds;
    rerun_candidates list;
    rerun_candidates idle; /* removals after which the line fails in the same way */
} search;

/* ---- the result -------------------------------------------------------------------------- */

static uint32_t count_found(const search *s, trace_remedy_kind kind, uint32_t before)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < before; i++)
        n += s->found[i].change.kind == kind;
    return n;
}

/* The first change of each kind is chosen before any second one. */
static void publish(search *s)
{
    bool is_chosen[FOUND_MAX] = {0};
    uint32_t n = 0;
    for (uint32_t rank = 0; rank < TRACE_REMEDIES_MAX; rank++) {
        for (uint32_t i = 0; i < s->found_n && n < TRACE_REMEDIES_MAX; i++) {
            if (count_found(s, s->found[i].change.kind, i) == rank) {
                is_chosen[i] = true;
                n++;
            }
        }
    }
    n = 0;
    for (trace_remedy_kind kind = 0; kind <= TRACE_REMEDY_OPTION; kind++) {
        for (uint32_t i = 0; i < s->found_n; i++) {
            const found_change *f = &s->found[i];
            if (!is_chosen[i] || f->change.kind != kind)
                continue;
            s->out->changes[n] = f->change;
            rerun_describe(&s->subject, &f->change, &f->seeds, &s->out->report.changes[n++]);
        }
    }
    s->out->report.changes_n = n;
}

static void add_found(search *s, const rerun_change *change, rerun_seed_tally seeds)
{
    assert(s->found_n < FOUND_MAX);
    s->found[s->found_n++] = (found_change){*change, seeds};
    publish(s);
}

/* ---- other engines and other seeds ------------------------------------------------------- */

/* Counts from 1, and leaves out the scenario's own. */
static uint64_t other_seed(const rerun_subject *x, uint32_t index)
{
    return (uint64_t)index + 1 + (x->seed && index + 1 >= x->seed);
}

/* Returns how the unchanged scenario ends there.  *is_steady: it holds with all seeds. */
static rerun_end try_engine(search *s, trace_remedy_kind kind, bool *is_steady)
{
    rerun_subject *x = &s->subject;
    rerun_change change = {.kind = kind};
    const rerun_end end = rerun_try(x, &change, x->seed).end;
    if (end != RERUN_HOLDS)
        return end;
    rerun_seed_tally tally = {0};
    for (uint32_t i = 0; i < RERUN_SEEDS_MAX; i++) {
        const rerun_end other = rerun_try(x, &change, other_seed(x, i)).end;
        tally.tried += other != RERUN_UNKNOWN;
        if (other == RERUN_HOLDS)
            change.seeds[change.seeds_n++] = other_seed(x, i);
    }
    tally.held = change.seeds_n;
    *is_steady = tally.held == tally.tried;
    add_found(s, &change, tally);
    return end;
}

static void add_winners(const rerun_observation *seen, sim_set winners[RERUN_WINNERS_MAX])
{
    for (uint32_t i = 0; i < RERUN_WINNERS_MAX; i++)
        winners[i] |= seen->winners[i] ? sim_one(seen->winners[i]) : 0;
}

static void try_seeds(search *s)
{
    rerun_subject *x = &s->subject;
    const uint64_t events_max = x->cost->events + x->events_max / SEEDS_SHARE;
    rerun_change change = {.kind = TRACE_REMEDY_SEED};
    rerun_seed_tally tally = {0};
    sim_set holding[RERUN_WINNERS_MAX] = {0};
    sim_set failing[RERUN_WINNERS_MAX] = {0};
    add_winners(&x->unchanged, failing);
    for (uint32_t i = 0; i < OTHER_SEEDS && x->cost->events < events_max; i++) {
        const uint64_t seed = other_seed(x, i);
        const rerun_observation seen = rerun_try(x, &change, seed);
        tally.tried += seen.end != RERUN_UNKNOWN;
        if (seen.end == RERUN_HOLDS) {
            add_winners(&seen, holding);
            change.seed = tally.held++ ? change.seed : seed;
        } else if (rerun_fails_at_line(seen.end)) {
            add_winners(&seen, failing);
            if (s->failing_seeds_n < RERUN_SEEDS_MAX)
                s->failing_seeds[s->failing_seeds_n++] = seed;
        }
    }
    for (uint32_t i = 0; i < RERUN_WINNERS_MAX; i++)
        tally.follows_winner |= holding[i] && failing[i] && !(holding[i] & failing[i]);
    s->holds_with_other_seeds = tally.held > 0;
    if (tally.held)
        add_found(s, &change, tally);
}

/* ---- edits ------------------------------------------------------------------------------- */

/* The change has worked with the scenario's own seed.  More time for the same run is no luck,
 * however rarely it is needed. */
static bool confirm(search *s, rerun_change *change)
{
    const bool adds_time =
        change->kind == TRACE_REMEDY_WAIT && change->edits[0].op == SCENARIO_REPLACE;
    if (s->holds_with_other_seeds && s->failing_seeds_n < FAILING_SEEDS_MIN && !adds_time)
        return false;
    for (uint32_t i = 0; i < s->failing_seeds_n; i++)
        if (rerun_try(&s->subject, change, s->failing_seeds[i]).end != RERUN_HOLDS)
            return false;
    memcpy(change->seeds, s->failing_seeds, sizeof change->seeds);
    change->seeds_n = s->failing_seeds_n;
    add_found(s, change, (rerun_seed_tally){0});
    return true;
}

/* Whether a rerun can give the failed line more time.  `settle until` and `elect` take none. */
static bool can_try_time(const rerun_subject *x)
{
    rerun_change await;
    return rerun_await_instead(x, &await) ||
           scenario_step_at(x->s, x->step).verb == SIM_VERB_AWAIT;
}

/* Stops at the first change of the list that works.  Returns whether there is one.  Clears
 * *all_fail unless the line was seen to fail with each. */
static bool try_list(search *s, bool *all_fail)
{
    for (uint32_t i = 0; i < s->list.n; i++) {
        const rerun_end end = rerun_try(&s->subject, &s->list.at[i], s->subject.seed).end;
        *all_fail &= end != RERUN_HOLDS && end != RERUN_UNKNOWN;
        if (end == RERUN_HOLDS && confirm(s, &s->list.at[i]))
            return true;
    }
    return false;
}

/* Whether the line is part of a call whose removal has been found already. */
static bool is_in_found_call(const search *s, scenario_place at)
{
    scenario_origin origin = {0};
    for (size_t step = s->subject.step; step-- && !scenario_origin_has(&origin, at);)
        scenario_origin_of(s->subject.s, step, &origin);
    for (const found_change *f = s->found; f < s->found + s->found_n; f++)
        if (f->change.kind == TRACE_REMEDY_COMMAND &&
            scenario_origin_has(&origin, f->change.edits[0].at))
            return true;
    return false;
}

/* Collects the idle removals, and if `suggests` is set, also those that work. */
static void try_removals(search *s, bool suggests)
{
    rerun_subject *x = &s->subject;
    rerun_list_removals(x, &s->list);
    for (rerun_change *change = s->list.at; change < s->list.at + s->list.n; change++) {
        rerun_observation seen = rerun_try(x, change, x->seed);
        if (seen.failed_repair.line && change->edits[0].op == SCENARIO_REMOVE) {
            rerun_add_edit(x->s, SCENARIO_REMOVE, seen.failed_repair, "", change);
            seen = rerun_try(x, change, x->seed);
        }
        if (seen.end == RERUN_SAME && change->edits[0].op == SCENARIO_REMOVE)
            s->idle.at[s->idle.n++] = *change;
        if (suggests && seen.end == RERUN_HOLDS &&
            count_found(s, TRACE_REMEDY_COMMAND, s->found_n) < TRACE_REMEDIES_MAX &&
            !is_in_found_call(s, change->edits[0].at))
            confirm(s, change);
    }
}

static void try_edits(search *s)
{
    rerun_subject *x = &s->subject;
    bool waits_fail = true;
    bool ignored = true;
    rerun_list_near_waits(x, &s->list);
    bool has_wait = try_list(s, &waits_fail);
    try_removals(s, true);
    rerun_list_fewer_options(x, &s->list);
    try_list(s, &ignored);
    rerun_list_more_options(x, &s->list);
    try_list(s, &ignored);
    if (!has_wait) {
        rerun_list_far_waits(x, &s->list);
        has_wait = try_list(s, &ignored);
    }
    s->list.n = rerun_await_instead(x, s->list.at) && (waits_fail || !has_wait);
    if (has_wait && s->list.n)
        waits_fail = rerun_fails_at_line(rerun_try(x, s->list.at, x->seed).end);
    else
        try_list(s, &waits_fail);
    s->out->report.waiting_is_useless = waits_fail && can_try_time(x);
}

/* For a failure that no edit may hide, a report still must not advise a wait in vain. */
static void judge_waiting(search *s)
{
    rerun_subject *x = &s->subject;
    rerun_list_near_waits(x, &s->list);
    if (s->list.n < RERUN_CANDIDATES_MAX)
        s->list.n += rerun_await_instead(x, &s->list.at[s->list.n]);
    bool all_fail = true;
    for (uint32_t i = 0; all_fail && i < s->list.n; i++) {
        const rerun_end end = rerun_try(x, &s->list.at[i], x->seed).end;
        all_fail = end != RERUN_HOLDS && end != RERUN_UNKNOWN;
    }
    s->out->report.waiting_is_useless = all_fail && can_try_time(x);
}

/* ---- faults without an effect ------------------------------------------------------------ */

/* Runs without the idle removals of the set, and with one more edit unless that is NULL. */
static rerun_end try_without(search *s, uint32_t set, const scenario_edit *more)
{
    scenario_edit edits[2 * RERUN_CANDIDATES_MAX + 1];
    size_t n = 0;
    for (uint32_t i = 0; i < s->idle.n; i++)
        for (uint32_t k = 0; set >> i & 1 && k < s->idle.at[i].edits_n; k++)
            edits[n++] = s->idle.at[i].edits[k];
    if (more)
        edits[n++] = *more;
    return rerun_try_edits(&s->subject, edits, n);
}

/* A node that is cut off wins no election.  Without the cut it may still lose, but by chance.
 */
static bool helps_with_other_seeds(search *s, uint32_t set)
{
    rerun_subject *x = &s->subject;
    const uint64_t *own = x->over.seed;
    const bool always_fails = s->failing_seeds_n && !s->holds_with_other_seeds;
    const uint32_t n = always_fails ? IDLE_SEEDS : s->failing_seeds_n;
    bool helps = false;
    for (uint32_t i = 0; !helps && i < n; i++) {
        const uint64_t seed = always_fails ? other_seed(x, i) : s->failing_seeds[i];
        x->over.seed = &seed;
        helps = try_without(s, set, NULL) == RERUN_HOLDS;
        x->over.seed = own;
    }
    return helps;
}

/* A failure can have two causes, each of which is enough: two of three faults that each take
 * the majority, or a partition and a missing `settle`.  Neither shows when it alone is removed.
 */
static bool are_idle_together(search *s, uint32_t set)
{
    if (try_without(s, set, NULL) != RERUN_SAME || helps_with_other_seeds(s, set))
        return false;
    /* `check_quorum` deposes a leader only if that is cut off, so this cut does matter. */
    for (const found_change *f = s->found; f < s->found + s->found_n; f++)
        if (f->change.kind == TRACE_REMEDY_OPTION && f->change.edits_n &&
            try_without(s, set, f->change.edits) != RERUN_HOLDS)
            return false;
    if (count_found(s, TRACE_REMEDY_WAIT, s->found_n))
        return true;
    const scenario_edit settle = {SCENARIO_INSERT, s->subject.line, "settle"};
    rerun_change await;
    return rerun_fails_at_line(try_without(s, set, &settle)) &&
           (!rerun_await_instead(&s->subject, &await) ||
            rerun_fails_at_line(try_without(s, set, await.edits)));
}

static uint32_t find_idle_set(search *s)
{
    static_assert(RERUN_CANDIDATES_MAX <= 32, "a set has a bit for each");
    const uint32_t all = (uint32_t)((UINT64_C(1) << s->idle.n) - 1);
    if (!all || are_idle_together(s, all))
        return all;
    uint32_t set = 0; /* of those that do not cause the failure alone */
    for (uint32_t i = 0; s->idle.n > 1 && i < s->idle.n; i++)
        if (!are_idle_together(s, all & ~(1U << i)))
            set |= 1U << i;
    return set && set != all && are_idle_together(s, set) ? set : 0;
}

static bool is_removed(const search *s, uint32_t set, const scenario_origin *origin)
{
    for (uint32_t i = 0; i < s->idle.n; i++)
        if (set >> i & 1 && scenario_same_place(s->idle.at[i].edits[0].at, origin->lines[0].at))
            return true;
    return false;
}

static uint32_t index_of_line(const trace_reruns *report, uint32_t line)
{
    uint32_t i = 0;
    while (i < report->idle_faults_n && report->idle_faults[i] != line)
        i++;
    return i;
}

/* The events of an included definition name its call, so one line can have several faults. */
static void report_idle_faults(search *s)
{
    const uint32_t set = find_idle_set(s);
    trace_reruns *report = &s->out->report;
    scenario_origin origin;
    for (int pass = 0; set && pass < 2; pass++) {
        for (size_t step = 0; step < s->subject.step; step++) {
            scenario_origin_of(s->subject.s, step, &origin);
            if (origin.role != SCENARIO_ROLE_FAULT || is_removed(s, set, &origin) == (pass > 0))
                continue;
            const uint32_t at = index_of_line(report, origin.event_line);
            if (!pass && at == report->idle_faults_n && at < TRACE_IDLE_FAULTS_MAX)
                report->idle_faults[report->idle_faults_n++] = origin.event_line;
            if (pass && at < report->idle_faults_n)
                report->idle_faults[at] = report->idle_faults[--report->idle_faults_n];
        }
    }
}

/* ---- the whole --------------------------------------------------------------------------- */

static void try_all(search *s)
{
    bool is_steady = false;
    rerun_end control = RERUN_SAME;
    if (rerun_has_planted_bugs(&s->subject))
        control = try_engine(s, TRACE_REMEDY_BUGS, &is_steady);
    if (control != RERUN_HOLDS && scenario_config(s->subject.s)->engine != &sim_engine_native)
        control = try_engine(s, TRACE_REMEDY_ENGINE, &is_steady);
    if (!is_steady)
        try_seeds(s);
    /* If the built-in core cannot run the scenario, an edit may hide a bug just as well. */
    if (control == RERUN_HOLDS || control == RERUN_UNKNOWN) {
        judge_waiting(s);
        try_removals(s, false);
    } else {
        try_edits(s);
    }
    report_idle_faults(s);
}

void rerun_find(const scenario *s, const scenario_overrides *over, uint64_t events_max,
                rerun_result *out)
{
    memset(out, 0, sizeof *out);
    search *state = sim_alloc(sizeof *state);
    state->out = out;
    out->has_failed_line = rerun_begin(&state->subject, s, over, events_max, &out->cost);
    out->digest = state->subject.digest;
    out->events = state->subject.events;
    if (out->has_failed_line) {
        out->final_waits = rerun_count_final_waits(&state->subject);
        try_all(state);
    }
    free(state);
}
