/* cross_check.c - one build of a comparison has failed; this tries to make the other build fail
 * with the same cause.
 *
 * The other build plays, until one run reaches the cause: the shrunk scenario; the random run
 * of the same seed; and then rounds, each with a variation of the scenario and a random run
 * that continues it if it can.  The random runs are left out with `isolate`, and a hang ends
 * the check.  If no run reaches the cause, the first one decides what that means. */
#include "tools/wavetank/fuzz/cross_check.h"
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/flat_text.h"
#include "sim/base/random.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/fuzz/paired_run.h"
#include "tools/wavetank/fuzz/search_worker.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

enum {
    ROUNDS_MIN = 4, /* even if the time or the effort is used up */
    ROUNDS_MAX = 400,
    ORIGINAL_ONE_IN = 4, /* every fourth round varies the scenario as it was before shrinking */
};

typedef struct checker {
    const cross_check_job *job;
    build_side other;
    search_verdict wanted; /* of the shrunk scenario, on the build that has failed */
    judged_run tried;      /* the latest run on the other build */
    uint64_t events;       /* of all runs there */
    bool has_hung;         /* each further run could take a timeout */
    cross_check *out;
} checker;

/* ---- the same cause ---------------------------------------------------------------------- */

/* Whether these are one crash at two lines, which are not known to be in two functions. */
static bool has_moved(const search_verdict *a, const search_verdict *b)
{
    return search_differ_only_in_line(a->cause, b->cause) &&
           search_functions_agree(&a->site, &b->site);
}

/* Whether two runs of one scenario crash at the same input.  This recognizes a crash even if
 * the function, its file or the message was renamed. */
static bool crash_in_same_step(const search_verdict *a, const search_verdict *b)
{
    if (a->result != VERDICT_CRASH || strcmp(a->title, b->title) != 0 || !a->digest)
        return false;
    return a->site.has_place && b->site.has_place ? a->site.inputs == b->site.inputs
                                                  : a->events == b->events;
}

static bool fails_on_own_build(const checker *check, const char *text, search_verdict *out)
{
    judged_run own = {0};
    sim_text_put(&own.text, text);
    paired_run_judge_text(check->job->side, check->job->isolate, &own);
    sim_text_free(&own.text);
    *out = own.verdict;
    return own.fails;
}

/* Whether the latest run has the wanted cause.  `is_shrunk`: it played the shrunk scenario. */
static bool shows_cause(checker *check, bool is_shrunk)
{
    const search_verdict *found = &check->tried.verdict;
    if (paired_run_became_unfair(found, &check->wanted))
        return false;
    if (strcmp(found->cause, check->wanted.cause) == 0)
        return true;
    /* The shrunk scenario has little but what the wanted crash needs, so a likeness is enough.
     */
    if (is_shrunk)
        return has_moved(found, &check->wanted) || crash_in_same_step(found, &check->wanted);
    if (!has_moved(found, &check->wanted))
        return false;
    /* Any other run may have met a second crash in the same function.  But then it would also
     * fail on the build that has the wanted one. */
    search_verdict own;
    return !fails_on_own_build(check, check->tried.text.at, &own);
}

/* Both builds have a known cause, but only one may have the second bug behind it. */
static bool shows_excess(checker *check)
{
    const known_excess excess = check->job->excess;
    search_verdict *found = &check->tried.verdict;
    if (excess.rule) {
        builds_use(check->other);
        known_find_rules(check->tried.text.at, builds_bugs(check->other),
                         worker_judge_of(/*compares=*/false, check->job->isolate), found);
        builds_use(BUILD_NEW);
    }
    const bool breaks_rule = !excess.rule || found->guilty.rules & excess.rule;
    const bool is_grave_enough = found->grade == GRADE_NONE || found->grade > excess.above;
    return breaks_rule && is_grave_enough;
}

/* Counts the latest run.  If it has the cause and the job's excess, this sets the result and
 * returns true, as the two functions below do. */
static bool count_run(checker *check, bool is_shrunk)
{
    check->out->runs++;
    check->events += check->tried.verdict.events;
    check->has_hung |= check->tried.verdict.hung;
    if (!check->tried.fails || !shows_cause(check, is_shrunk) || !shows_excess(check))
        return false;
    check->out->result = CROSS_REACHED;
    memcpy(check->out->cause, check->tried.verdict.cause, sizeof check->out->cause);
    return true;
}

static bool try_text(checker *check, const char *text, bool is_shrunk)
{
    sim_text_set(&check->tried.text, text);
    check->tried.ignores_steps = !check->wanted.is_unsafe_step;
    paired_run_judge_text(check->other, check->job->isolate, &check->tried);
    return count_run(check, is_shrunk);
}

/* A random run, which continues `start` unless that is NULL. */
static bool try_seed(checker *check, search_start *start, uint64_t seed)
{
    if (check->job->isolate || check->has_hung)
        return false; /* a random run is generated in this process, which it could end */
    const search_space space = {.starts = start,
                                .starts_n = start != NULL,
                                .steers_no_thread = true,
                                .drills = DRILLS_WITH_RULES};
    paired_run_judge_seed(check->other, space, seed, &check->tried);
    return count_run(check, /*is_shrunk=*/false);
}

/* ---- variations -------------------------------------------------------------------------- */

/* Parses the text as a flat one.  Unless it limits `settle` itself, it gets the low limit of a
 * random run. */
static void read_without_blocks(const checker *check, const char *text, scenario_editor *out)
{
    sim_text limited = {0};
    builds_use(check->job->side);
    scenario_editor_read(out, text);
    sim_text flat = sim_text_of("");
    scenario_flatten(out->parsed, &flat);
    const bool is_added = search_add_settle_limit(flat.at, SEARCH_SETTLE_LIMIT, &limited);
    scenario_editor_read(out, is_added ? limited.at : flat.at);
    builds_use(BUILD_NEW);
    sim_text_free(&flat);
    sim_text_free(&limited);
}

static bool sets_seed(const scenario_parsed_line *line)
{
    const scenario_span name = scenario_words(line, 0, 1);
    return name.len == strlen("seed") && memcmp(name.at, "seed", name.len) == 0;
}

/* Most variations have another seed.  Half of them make waits up to twice or half as long. */
void cross_check_vary(const scenario_editor *e, sim_random *random, search_start *out)
{
    const bool changes_waits = sim_random_between(random, 0, 1);
    const bool keeps_seed = changes_waits && !sim_random_between(random, 0, 2);
    sim_text_clear(&out->text);
    for (size_t i = 0; i < e->setup_n; i++)
        if (!(e->lines[i].head.classes & SCENARIO_TOLERATES) &&
            (keeps_seed || !sets_seed(&e->lines[i])))
            scenario_copy_rows(e, i, i + 1, &out->text);
    if (!keeps_seed)
        sim_text_format(&out->text, "seed %" PRIu64 "\n",
                        sim_random_between(random, 1, UINT32_MAX));
    sim_text_put(&out->text, "tolerant\n");
    out->setup_end = out->text.len;
    for (size_t i = e->setup_n; i < e->n; i++) {
        const sim_us wait = changes_waits ? search_advance_of(&e->lines[i]) : 0;
        if (wait && sim_random_between(random, 0, 1))
            search_write_advance(sim_random_between(random, (wait + 1) / 2, 2 * wait),
                                 &out->text);
        else
            scenario_copy_rows(e, i, i + 1, &out->text);
    }
    out->fair_end = out->text.len;
}

static bool may_go_on(const checker *check, uint32_t round)
{
    const cross_check_job *job = check->job;
    const bool is_late =
        (job->space->stop && *job->space->stop) || cmd_wall_us() >= job->late_at;
    if (check->out->result == CROSS_REACHED || check->has_hung)
        return false;
    if (round <= ROUNDS_MIN)
        return true;
    return round <= ROUNDS_MAX && check->events < job->effort && !is_late;
}

static bool was_played(const checker *check)
{
    return check->tried.verdict.result >= VERDICT_PASSED;
}

/* A build that cannot play the scenario may still have its bug, so it gets ordinary runs. */
static void try_variations(checker *check)
{
    scenario_editor shrunk = {0};
    scenario_editor original = {0};
    search_start start = {0};
    sim_random random = sim_random_stream(check->job->seed, 0, 0);
    read_without_blocks(check, check->job->shrunk, &shrunk);
    read_without_blocks(check, check->job->original, &original);
    for (uint32_t round = 1; may_go_on(check, round); round++) {
        cross_check_vary(round % ORIGINAL_ONE_IN ? &shrunk : &original, &random, &start);
        const bool is_reached = try_text(check, start.text.at, /*is_shrunk=*/false);
        if (is_reached)
            break;
        const bool continues = was_played(check) && !check->tried.verdict.unfair_line;
        try_seed(check, continues ? &start : NULL, sim_random_between(&random, 1, UINT32_MAX));
    }
    scenario_editor_free(&shrunk);
    scenario_editor_free(&original);
    sim_text_free(&start.text);
}

/* ---- the whole --------------------------------------------------------------------------- */

/* What the other build's run of the shrunk scenario means if no run reaches the cause. */
static cross_result result_without_cause(const checker *check)
{
    const search_verdict *found = &check->tried.verdict;
    if (check->other == BUILD_NEW && !was_played(check))
        return CROSS_UNPLAYABLE;
    const bool has_only_known_bug =
        strcmp(found->cause, check->wanted.cause) == 0 && known_has_excess(check->job->excess);
    if (!check->tried.fails || has_only_known_bug)
        return CROSS_ABSENT;
    if (check->other == BUILD_NEW)
        return CROSS_MASKED; /* a fix must make that scenario pass */
    /* The old build's failure may hide the new one if it is of the same kind, because one bug
     * often breaks several invariants, or if it comes no later. */
    const bool is_same_kind = found->result == check->wanted.result;
    const bool has_lost_process = !found->digest; /* so nobody knows how far it came */
    const bool may_come_first = found->events <= check->wanted.events || has_lost_process;
    return is_same_kind || may_come_first ? CROSS_MASKED : CROSS_ABSENT;
}

static void try_other_build(checker *check)
{
    bool is_reached = try_text(check, check->job->shrunk, /*is_shrunk=*/true);
    if (is_reached)
        return;
    check->out->result = result_without_cause(check); /* unless a later run reaches the cause */
    is_reached = try_seed(check, NULL, check->job->seed);
    if (!is_reached)
        try_variations(check);
}

void cross_check_run(const cross_check_job *job, cross_check *out)
{
    assert(!builds_are_mixed());
    checker check = {.job = job, .other = builds_other(job->side), .out = out};
    *out = (cross_check){.result = CROSS_NOT_REPEATED};
    check.tried.grades = job->excess.above != GRADE_NONE;
    const bool fails_again = fails_on_own_build(&check, job->shrunk, &check.wanted);
    if (fails_again) {
        try_other_build(&check);
    } else {
        /* The job does not say how it failed.  For VERDICT_STUCK, the note just says "failed".
         */
        second_look_note(job->side, job->shrunk, VERDICT_STUCK);
    }
    sim_text_free(&check.tried.text);
}
