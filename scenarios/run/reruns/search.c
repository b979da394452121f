/* search.c - the order of the reruns, their guards, and the choice of three changes. */
#include "scenarios/run/reruns/candidates.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    OTHER_SEEDS = 20,
    IDLE_SEEDS = 12,       /* with which the removal of an idle fault must not help */
    SEEDS_SHARE = 3,       /* of the events may go into these */
    FAILING_SEEDS_MIN = 3, /* with fewer, an edit that works cannot be told from luck */
    RESERVED_RUNS = 60,    /* of the budget, for the removals and the idle faults */
};

typedef struct search {
    rerun_subject subject;
    rerun_result *out;
    rerun_seed_tally tallies[RERUN_CHANGES_MAX]; /* parallel to its changes */
    uint64_t failing_seeds[RERUN_SEEDS_MAX];     /* others with which the same line fails */
    uint32_t failing_seeds_n;
    bool holds_with_other_seeds;
    bool await_holds; /* the failed `expect`, as an `await` */
    uint64_t reserved_runs, reserved_events;
    rerun_candidates list;
    rerun_candidates idle; /* removals after which the line fails in the same way */
} search;

/* ---- the result -------------------------------------------------------------------------- */

static uint32_t count_before(const search *s, trace_remedy_kind kind, uint32_t before)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < before; i++)
        n += s->out->changes[i].kind == kind;
    return n;
}

static uint32_t count_found(const search *s, trace_remedy_kind kind)
{
    return count_before(s, kind, s->out->changes_n);
}

/* The first change of each kind is chosen before any second one. */
static void publish(search *s)
{
    rerun_result *out = s->out;
    bool is_chosen[RERUN_CHANGES_MAX] = {0};
    uint32_t n = 0;
    for (uint32_t rank = 0; rank < TRACE_REMEDIES_MAX; rank++) {
        for (uint32_t i = 0; i < out->changes_n && n < TRACE_REMEDIES_MAX; i++) {
            if (count_before(s, out->changes[i].kind, i) == rank) {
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

/* For a change that has made the failed line hold. */
static void note_deciding_line(search *s, const rerun_change *change)
{
    trace_reruns *report = &s->out->report;
    const scenario_edit *edit = change->edits;
    if (!change->edits_n || edit->op == SCENARIO_INSERT || edit->at.file ||
        report->deciding_lines_n == TRACE_DECIDING_LINES_MAX)
        return;
    const scenario_role role = scenario_editor_line(&s->subject.text, edit->at)->head.role;
    if (role == SCENARIO_ROLE_FAULT || role == SCENARIO_ROLE_OPTION)
        report->deciding_lines[report->deciding_lines_n++] = edit->at.line;
}

/* Keeps the changes in the order of their moves. */
static void add_found(search *s, const rerun_change *change, rerun_seed_tally seeds)
{
    rerun_result *out = s->out;
    assert(out->changes_n < RERUN_CHANGES_MAX);
    uint32_t at = out->changes_n++;
    for (; at && out->changes[at - 1].move > change->move; at--) {
        out->changes[at] = out->changes[at - 1];
        s->tallies[at] = s->tallies[at - 1];
    }
    out->changes[at] = *change;
    s->tallies[at] = seeds;
    if (change->move != RERUN_REMOVE) /* try_removals() notes these */
        note_deciding_line(s, change);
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
 * however rarely it is needed.  If the line holds with no seed at all, one seed may still fail
 * after the change: a rare split vote can be a second obstacle there. */
static bool confirm(search *s, rerun_change *change)
{
    const bool adds_time = change->move == RERUN_WAIT_LONGER || change->move == RERUN_AWAIT;
    if (s->holds_with_other_seeds && s->failing_seeds_n < FAILING_SEEDS_MIN && !adds_time)
        return false;
    bool may_miss = !s->holds_with_other_seeds && s->failing_seeds_n == RERUN_SEEDS_MAX;
    change->seeds_n = 0;
    for (uint32_t i = 0; i < s->failing_seeds_n; i++) {
        const rerun_end end = rerun_try(&s->subject, change, s->failing_seeds[i]).end;
        if (end == RERUN_HOLDS)
            change->seeds[change->seeds_n++] = s->failing_seeds[i];
        else if (may_miss && end == RERUN_AT_LINE)
            may_miss = false;
        else
            return false;
    }
    add_found(s, change, (rerun_seed_tally){0});
    return true;
}

static rerun_candidates *list(search *s, rerun_lister *lister)
{
    s->list.n = 0;
    lister(&s->list);
    return &s->list;
}

/* A later `heal` would also end the second of two partitions, and is no better. */
static bool is_found(const search *s, const rerun_change *change)
{
    for (const rerun_change *c = s->out->changes; c < s->out->changes + s->out->changes_n; c++)
        if ((c->kind == TRACE_REMEDY_STEP || c->move == RERUN_OTHER_VALUE) &&
            strcmp(c->edits->text, change->edits->text) == 0)
            return true;
    return false;
}

/* Stops at the first change of the list that works.  Returns whether there is one. */
static bool try_list(search *s, rerun_lister *lister)
{
    rerun_subject *x = &s->subject;
    for (rerun_change *change = list(s, lister)->at; change < s->list.at + s->list.n;
         change++) {
        if (x->cost->runs + s->reserved_runs >= RERUN_RUNS_MAX ||
            x->cost->events + s->reserved_events >= x->events_max) {
            x->was_denied = true;
            break;
        }
        if (!is_found(s, change) && rerun_try_candidate(x, change) == RERUN_HOLDS &&
            confirm(s, change))
            return true;
    }
    return false;
}

/* Tries the waits at the failed line, and stops at the first that works.  A report must not
 * advise a wait in vain, so it learns whether each was seen to fail, even if it may not suggest
 * them.  `settle until` and `elect` take no time, so more of it cannot be tried there. */
static void try_near_waits(search *s, bool suggests)
{
    rerun_subject *x = &s->subject;
    const scenario_step failed = scenario_step_at(x->s, x->step);
    bool all_fail = failed.awaits || list(s, rerun_list_await)->n;
    rerun_list_await(list(s, rerun_list_near_waits));
    const rerun_change *longer = NULL; /* a `within` that is enough with the own seed */
    for (rerun_change *change = s->list.at; change < s->list.at + s->list.n; change++) {
        const rerun_end end = rerun_try_candidate(x, change);
        all_fail &= end != RERUN_HOLDS && end != RERUN_UNKNOWN;
        s->await_holds = end == RERUN_HOLDS && change->move == RERUN_AWAIT;
        longer = !longer && end == RERUN_HOLDS && change->waited_us ? change : longer;
        if (suggests ? end == RERUN_HOLDS && !s->await_holds && confirm(s, change) : !all_fail)
            break;
    }
    /* This run is slow and not stuck, whatever other seeds or engines do. */
    if (longer && !count_found(s, TRACE_REMEDY_WAIT))
        add_found(s, longer, (rerun_seed_tally){0});
    s->out->report.waiting_is_useless = all_fail;
}

/* Whether the line is part of a call whose removal has been found already. */
static bool is_in_found_call(const search *s, scenario_place at)
{
    scenario_origin origin = {0};
    for (size_t step = s->subject.step; step-- && !scenario_origin_has(&origin, at);)
        scenario_origin_of(s->subject.s, step, &origin);
    for (const rerun_change *c = s->out->changes; c < s->out->changes + s->out->changes_n; c++)
        if (c->move == RERUN_REMOVE && scenario_origin_has(&origin, c->edits[0].at))
            return true;
    return false;
}

/* Collects the idle removals, and if `suggests` is set, also those that work. */
static void try_removals(search *s, bool suggests)
{
    list(s, rerun_list_removals);
    for (rerun_change *change = s->list.at; change < s->list.at + s->list.n; change++) {
        const rerun_end end = rerun_try_candidate(&s->subject, change);
        if (end == RERUN_HOLDS)
            note_deciding_line(s, change);
        if (end == RERUN_SAME)
            s->idle.at[s->idle.n++] = *change;
        if (suggests && end == RERUN_HOLDS &&
            count_found(s, TRACE_REMEDY_COMMAND) < TRACE_REMEDIES_MAX &&
            !is_in_found_call(s, change->edits[0].at))
            confirm(s, change);
    }
}

/* The short lists come first, because the budget may not last for all.  The order of the report
 * does not depend on this one. */
static void try_edits(search *s)
{
    try_list(s, rerun_list_load_ends);
    try_near_waits(s, true);
    const bool has_near_wait = count_found(s, TRACE_REMEDY_WAIT);
    s->reserved_runs = RESERVED_RUNS;
    try_list(s, rerun_list_ends_before_next);
    try_list(s, rerun_list_ends);
    if (!has_near_wait && !try_list(s, rerun_list_head_starts))
        try_list(s, rerun_list_elections);
    const bool has_node = try_list(s, rerun_list_other_nodes);
    const bool has_argument = try_list(s, rerun_list_fewer_parts) || has_node;
    try_removals(s, true);
    s->reserved_runs = s->idle.n ? RESERVED_RUNS / 3 : 0;
    if (!try_list(s, rerun_list_other_values))
        try_list(s, rerun_list_fewer_options);
    try_list(s, rerun_list_longer_timeouts);
    try_list(s, rerun_list_more_options);
    if (!has_near_wait && !try_list(s, rerun_list_far_waits) && s->await_holds)
        try_list(s, rerun_list_await);
    if (has_argument) /* more or less time would only be a vaguer way to the same end */
        return;
    if (!count_found(s, TRACE_REMEDY_WAIT) && !count_found(s, TRACE_REMEDY_STEP))
        try_list(s, rerun_list_pauses);
    try_list(s, rerun_list_durations);
}

/* Any share of unserved requests becomes small if the run goes on for long enough. */
static bool is_about_share(const rerun_subject *x)
{
    const scenario_parsed_line *line = rerun_line_of(x, x->step);
    const scenario_span words = scenario_words(line, 0, line->words_n);
    return memchr(words.at, '%', words.len) != NULL;
}

/* Runs under load are long, so the budget often lasts for only a few changes.  Those that keep
 * the scenario's fault get it first.  More time rarely helps, because a measure only grows. */
static void try_edits_for_bound(search *s)
{
    s->reserved_runs = RESERVED_RUNS;
    try_list(s, rerun_list_fewer_parts);
    try_list(s, rerun_list_more_options);
    /* That is enough to try two removals, and to confirm one. */
    s->reserved_events =
        (s->failing_seeds_n + 3) * (s->subject.cost->events / s->subject.cost->runs);
    try_list(s, rerun_list_ends_before_next);
    if (!try_list(s, rerun_list_other_values))
        try_list(s, rerun_list_fewer_options);
    try_list(s, rerun_list_longer_timeouts);
    try_list(s, rerun_list_ends);
    try_list(s, rerun_list_other_nodes);
    try_list(s, rerun_list_durations);
    try_removals(s, true);
    if (!is_about_share(&s->subject))
        try_near_waits(s, true);
    s->reserved_runs = s->reserved_events = 0;
    if (s->await_holds && !count_found(s, TRACE_REMEDY_WAIT))
        try_list(s, rerun_list_await);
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
    for (const rerun_change *c = s->out->changes; c < s->out->changes + s->out->changes_n; c++)
        if (c->kind == TRACE_REMEDY_OPTION && c->edits_n &&
            try_without(s, set, c->edits) != RERUN_HOLDS)
            return false;
    if (count_found(s, TRACE_REMEDY_WAIT))
        return true;
    const scenario_edit settle = {SCENARIO_INSERT, s->subject.line, "settle"};
    return rerun_fails_at_line(try_without(s, set, &settle)) &&
           (!list(s, rerun_list_await)->n ||
            rerun_fails_at_line(try_without(s, set, s->list.at->edits)));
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
            if (!rerun_may_remove(origin.role) || is_removed(s, set, &origin) == (pass > 0))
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
        try_near_waits(s, false);
        try_removals(s, false);
    } else if (rerun_is_about_bound(&s->subject)) {
        try_edits_for_bound(s);
    } else {
        try_edits(s);
    }
    s->out->report.has_ended_early = s->subject.was_denied;
    report_idle_faults(s);
}

void rerun_find(const scenario *s, const scenario_overrides *over, uint64_t events_max,
                rerun_result *out)
{
    memset(out, 0, sizeof *out);
    search *state = sim_alloc(sizeof *state);
    state->out = out;
    state->list.subject = &state->subject;
    out->has_failed_line = rerun_begin(&state->subject, s, over, events_max, &out->cost);
    /* This stands if the engine crashes in a rerun. */
    out->report.has_ended_early = out->has_failed_line || state->subject.was_denied;
    out->digest = state->subject.digest;
    out->events = state->subject.events;
    if (out->has_failed_line) {
        out->final_waits = rerun_count_final_waits(&state->subject);
        try_all(state);
    }
    rerun_finish(&state->subject);
    free(state);
}
