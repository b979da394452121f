/* cross_check.c - see cross_check.h. */
#include "tools/search/cross_check.h"
#include "scenarios/search/crash_cause.h"
#include "scenarios/search/flat_text.h"
#include "sim/base/random.h"
#include "tools/cmd.h"
#include "tools/search/paired_run.h"
#include "tools/search/search_worker.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

enum { ROUNDS_MIN = 4, ROUNDS_MAX = 400, ORIGINAL_ONE_IN = 4 };

typedef struct checker {
    const cross_check_job *job;
    build_side other;
    search_verdict wanted;
    judged_run tried; /* the latest run on the other build */
    uint64_t events;
    bool has_hung; /* each further run could take a timeout */
    cross_check *out;
} checker;

/* ---- the same cause ---------------------------------------------------------------------- */

static bool has_moved(const search_verdict *a, const search_verdict *b)
{
    return search_differ_only_in_line(a->cause, b->cause) &&
           search_functions_agree(&a->site, &b->site);
}

/* Of one scenario.  This holds even if the function, its file or the message was renamed. */
static bool crash_in_same_step(const search_verdict *a, const search_verdict *b)
{
    if (a->result != VERDICT_CRASH || strcmp(a->title, b->title) != 0 || !a->digest)
        return false;
    return a->site.has_place && b->site.has_place ? a->site.inputs == b->site.inputs
                                                  : a->events == b->events;
}

static bool fails_on_own_build(const checker *x, const char *text, search_verdict *out)
{
    judged_run own = {0};
    sim_text_put(&own.text, text);
    paired_run_judge_text(x->job->side, x->job->isolate, &own);
    sim_text_free(&own.text);
    *out = own.verdict;
    return own.fails;
}

/* The shrunk scenario has little but what the wanted crash needs.  Any other run can also meet
 * a second crash in the same function, but then the first build fails in that run too. */
static bool shows_cause(checker *x, bool is_shrunk)
{
    const search_verdict *found = &x->tried.verdict;
    if (paired_run_became_unfair(found, &x->wanted))
        return false;
    if (strcmp(found->cause, x->wanted.cause) == 0)
        return true;
    if (is_shrunk)
        return has_moved(found, &x->wanted) || crash_in_same_step(found, &x->wanted);
    search_verdict own;
    return has_moved(found, &x->wanted) && !fails_on_own_build(x, x->tried.text.at, &own);
}

/* Both builds have a known cause, but only one may have the second bug behind it. */
static bool shows_excess(checker *x)
{
    const known_excess excess = x->job->excess;
    search_verdict *found = &x->tried.verdict;
    if (excess.rule) {
        builds_use(x->other);
        known_find_rules(x->tried.text.at, builds_bugs(x->other),
                         worker_judge_of(false, x->job->isolate), found);
        builds_use(BUILD_NEW);
    }
    return (!excess.rule || found->guilty.rules & excess.rule) &&
           (!found->grade || found->grade > excess.above);
}

/* Returns whether the latest run has reached the cause. */
static bool count_run(checker *x, bool is_shrunk)
{
    x->out->runs++;
    x->events += x->tried.verdict.events;
    x->has_hung |= x->tried.verdict.hung;
    if (!x->tried.fails || !shows_cause(x, is_shrunk) || !shows_excess(x))
        return false;
    x->out->result = CROSS_REACHED;
    memcpy(x->out->cause, x->tried.verdict.cause, sizeof x->out->cause);
    return true;
}

static bool try_text(checker *x, const char *text, bool is_shrunk)
{
    sim_text_set(&x->tried.text, text);
    paired_run_judge_text(x->other, x->job->isolate, &x->tried);
    return count_run(x, is_shrunk);
}

/* A random run, which continues `start` unless that is NULL. */
static bool try_seed(checker *x, search_start *start, uint64_t seed)
{
    if (x->job->isolate || x->has_hung)
        return false;
    const search_space space = {.starts = start,
                                .starts_n = start != NULL,
                                .steers_no_thread = true,
                                .drills = DRILLS_WITH_RULES};
    paired_run_judge_seed(x->other, space, seed, &x->tried);
    return count_run(x, false);
}

/* ---- variations -------------------------------------------------------------------------- */

static void read_without_blocks(const checker *x, const char *text, scenario_editor *out)
{
    sim_text limited = {0};
    builds_use(x->job->side);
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

static bool may_go_on(const checker *x, uint32_t round)
{
    const cross_check_job *job = x->job;
    const bool is_late =
        (job->space->stop && *job->space->stop) || cmd_wall_us() >= job->late_at;
    return x->out->result != CROSS_REACHED && !x->has_hung &&
           (round <= ROUNDS_MIN ||
            (round <= ROUNDS_MAX && x->events < job->effort && !is_late));
}

static bool was_played(const checker *x)
{
    return x->tried.verdict.result >= VERDICT_PASSED;
}

/* A build that cannot play the scenario may still have its bug, so it gets ordinary runs. */
static void try_variations(checker *x)
{
    scenario_editor shrunk = {0};
    scenario_editor original = {0};
    search_start start = {0};
    sim_random random = sim_random_stream(x->job->seed, 0, 0);
    read_without_blocks(x, x->job->shrunk, &shrunk);
    read_without_blocks(x, x->job->original, &original);
    for (uint32_t round = 1; may_go_on(x, round); round++) {
        cross_check_vary(round % ORIGINAL_ONE_IN ? &shrunk : &original, &random, &start);
        if (try_text(x, start.text.at, false))
            break;
        const bool continues = was_played(x) && !x->tried.verdict.unfair_line;
        try_seed(x, continues ? &start : NULL, sim_random_between(&random, 1, UINT32_MAX));
    }
    scenario_editor_free(&shrunk);
    scenario_editor_free(&original);
    sim_text_free(&start.text);
}

/* ---- the whole --------------------------------------------------------------------------- */

/* What the run of the shrunk scenario means if no run reaches the cause.  A fix must make that
 * scenario pass.  A failure of the old build excuses the new one only if it comes first, or is
 * of the same kind, because one bug often breaks several invariants. */
static cross_result result_without_cause(const checker *x)
{
    const search_verdict *found = &x->tried.verdict;
    if (x->other == BUILD_NEW && !was_played(x))
        return CROSS_UNPLAYABLE;
    const bool masks = x->other == BUILD_NEW || found->result == x->wanted.result ||
                       found->events <= x->wanted.events || !found->digest;
    const bool has_only_known_bug =
        strcmp(found->cause, x->wanted.cause) == 0 && known_has_excess(x->job->excess);
    return x->tried.fails && masks && !has_only_known_bug ? CROSS_MASKED : CROSS_ABSENT;
}

void cross_check_run(const cross_check_job *job, cross_check *out)
{
    assert(!builds_are_mixed());
    checker x = {.job = job, .other = builds_other(job->side), .out = out};
    *out = (cross_check){.result = CROSS_NOT_REPEATED};
    x.tried.grades = job->excess.above != GRADE_NONE;
    if (!fails_on_own_build(&x, job->shrunk, &x.wanted)) {
        second_look_note(job->side, job->shrunk, VERDICT_STUCK);
    } else if (!try_text(&x, job->shrunk, true)) {
        out->result = result_without_cause(&x);
        if (!try_seed(&x, NULL, job->seed))
            try_variations(&x);
    }
    sim_text_free(&x.tried.text);
}
