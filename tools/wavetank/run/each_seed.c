/* each_seed.c - `run --seeds A..B`: runs one scenario with each seed, and merges the results.
 *
 * The parent hands "slices" of consecutive seeds to workers, and adds their replies to a
 * "tally". With an engine that must prove that it is deterministic, some seeds are "repeated":
 * they run twice, and the digests must agree.  A run's "course" is the result of that test. */
#include "tools/wavetank/run/each_seed.h"
#include "scenarios/run/step_watch.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/outside.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum {
    SEEDS_IN_SUMMARY = 10,
    SEEDS_IN_REPORT = 1000,
    REPEATED_MAX = 100, /* a longer range repeats one seed of each slice */
    SLICES = 32,
    SLICE_SEEDS_MAX = 1000,
    SEEDS_PER_START = 10, /* a program's start can cost as much as hundreds of runs */
};

typedef struct seed_failure {
    uint64_t seed;
    sim_text why;
} seed_failure;

/* Consecutive seeds, of which only the last can have failed.  The texts of the message are the
 * reason for that, and the measures. */
typedef struct seed_reply {
    uint64_t first;
    run_judgment judgment;
} seed_reply;

static bool repeats_all(const run_variations *range)
{
    return range->last_seed - range->first_seed < REPEATED_MAX;
}

/* A plug-in has no `reset`, so a seed that is repeated begins a slice of its own. */
seed_slice seed_tally_next_slice(seed_tally *tally, const run_settings *s)
{
    assert(!tally->is_given_out);
    const run_variations *range = &s->vary;
    const uint64_t span = range->last_seed - range->first_seed;
    uint64_t n = repeats_all(range) ? 1 : (span / SLICES) + 1;
    if (n < SEEDS_PER_START && outside_resets(sim_engine_used()))
        n = SEEDS_PER_START;
    if (n > SLICE_SEEDS_MAX)
        n = SLICE_SEEDS_MAX;
    tally->is_given_out = span - tally->given < n;
    const seed_slice slice = {range->first_seed + tally->given,
                              tally->is_given_out ? span - tally->given + 1 : n};
    tally->given += slice.n;
    return slice;
}

/* ---- in a worker ------------------------------------------------------------------------- */

typedef struct player {
    load file;
    scenario_overrides over;
    uint64_t seed;
    run_judgment judgment; /* of the latest run */
    sim_text why;
    sim_text measures; /* of the runs since the last reply */
    /* How much of `measures` is final.  What a run appends is cut off again unless the run is
     * accepted, so a repeated seed counts once, and one that takes another course not at all.
     */
    size_t judged_len;
    bool has_broken; /* a run has ended with a crash or a violation */
} player;

/* Runs p->seed once.  False: the scenario cannot run, or was interrupted. */
static bool play(void *self, uint64_t *digest)
{
    player *p = self;
    p->judgment.ending = RUN_END_NONE;
    scenario_overrides over = p->over;
    step_watch *steps = step_watch_begin(p->file.scenario, &over);
    sim *cluster = scenario_cluster(p->file.scenario, &over, &p->file.diags);
    if (!cluster) {
        step_watch_free(steps);
        return false;
    }
    scenario_outcome outcome;
    scenario_run_with(p->file.scenario, cluster, &over, &cmd_interrupted, &outcome);
    p->judgment = run_judgment_of(p->file.scenario, cluster, &outcome);
    *digest = p->judgment.digest;
    p->has_broken |= run_has_broken(&outcome);
    sim_text_clear(&p->why);
    run_why(&outcome, &p->why);
    p->measures.len = p->judged_len;
    run_put_measures(&outcome, &p->measures);
    scenario_outcome_free(&outcome);
    sim_free(cluster);
    step_watch_free(steps);
    return !cmd_interrupted;
}

static void send_reply(seed_reply *reply, player *p, bool more)
{
    p->measures.len = p->judged_len;
    p->judged_len = 0;
    POOL_CLEAR_PADDING(reply);
    pool_reply(&(pool_message){.head = reply,
                               .head_bytes = sizeof *reply,
                               .texts = {p->why, p->measures},
                               .more = more});
    *reply = (seed_reply){.first = reply->first + reply->judgment.runs};
}

/* How many seeds of the slice run twice. */
static uint64_t count_repeated(const run_settings *s, const sim_engine *engine,
                               seed_slice slice)
{
    if (!run_must_repeat(engine))
        return 0;
    return repeats_all(&s->vary) ? slice.n : 1;
}

/* The seeds to repeat run first, from the last one down, in a program of their own.  So a
 * seed's two runs differ both in their process and in the runs that came before them. */
static void judge_slice(const run_settings *s, player *p, seed_slice slice, seed_reply *reply)
{
    const sim_engine *engine = scenario_config(p->file.scenario)->engine;
    const uint64_t repeated = count_repeated(s, engine, slice);
    /* An engine with `reset` repeats the slice's last seeds, so that all the others can leave
     * state behind before the second run.  Any other engine repeats the first ones. */
    const uint64_t first_repeated = outside_resets(engine) ? slice.n - repeated : 0;
    uint64_t digests[SLICE_SEEDS_MAX];
    bool has_broken[SLICE_SEEDS_MAX] = {0};
    outside_reuse(true);
    for (uint64_t i = first_repeated + repeated; i-- > first_repeated;) {
        p->seed = slice.first + i;
        p->has_broken = false;
        if (!play(p, &digests[i]))
            return;
        has_broken[i] = p->has_broken;
    }
    outside_reuse(false); /* ends that program */
    outside_reuse(true);
    outside_isolate_fn *isolate = outside_isolator(engine);
    for (uint64_t i = 0; i < slice.n; i++) {
        p->seed = slice.first + i;
        run_course course = RUN_COURSE_UNTESTED;
        p->has_broken = has_broken[i];
        if (i >= first_repeated && i < first_repeated + repeated)
            course = run_repeats(&(run_repetition){
                .digest = digests[i], .play = play, .self = p, .isolate = isolate});
        else
            (void)play(p, &digests[i]);
        if (cmd_interrupted || !p->judgment.ending)
            return;
        course = run_course_after(course, p->has_broken, p->judgment.ending);
        run_judgment_set_course(&p->judgment, course);
        if (course == RUN_COURSE_DIFFERS)
            run_put_other_course(p->file.scenario, &p->why);
        else
            p->judged_len = p->measures.len;
        if (course == RUN_COURSE_NEEDS_NEW_PROCESS)
            outside_reuse(false);
        run_judgment_merge(&reply->judgment, &p->judgment);
        if (s->foreign || p->judgment.ending > RUN_END_PASSED) /* the next seed may kill us */
            send_reply(reply, p, /*more=*/true);
    }
}

void seed_slice_run(const run_settings *s, const load_name *name, seed_slice slice)
{
    player p = {.over = s->over};
    seed_reply reply = {.first = slice.first};
    p.over.seed = &p.seed;
    if (load_scenario(&p.file, name->path.at, s->features)) /* else the ordinary run says why */
        judge_slice(s, &p, slice, &reply);
    outside_reuse(false);
    if (pool_failure_vanished())
        reply.judgment.course = RUN_COURSE_DIFFERS;
    send_reply(&reply, &p, /*more=*/false);
    load_free(&p.file);
    sim_text_free(&p.why);
    sim_text_free(&p.measures);
}

/* ---- in the parent ----------------------------------------------------------------------- */

/* Counts the runs, and takes them off the `rest` of their slice.  The failures with the lowest
 * seeds are kept, in order. */
static void add(seed_tally *tally, seed_slice *rest, const run_judgment *j, const char *why)
{
    assert(j->runs <= rest->n);
    run_judgment_merge(&tally->judgment, j);
    *rest = (seed_slice){rest->first + j->runs, rest->n - j->runs};
    if (j->ending <= RUN_END_PASSED)
        return;
    seed_failure *all = tally->failures =
        sim_grow(tally->failures, &tally->capacity, tally->failures_n + 1, sizeof *all);
    size_t at = tally->failures_n++;
    for (; at && all[at - 1].seed > j->seed; at--)
        all[at] = all[at - 1];
    all[at] = (seed_failure){.seed = j->seed};
    sim_text_put(&all[at].why, why);
    if (tally->failures_n > SEEDS_IN_REPORT)
        sim_text_free(&all[--tally->failures_n].why);
}

void seed_tally_add(seed_tally *tally, seed_slice *rest, const pool_message *reply)
{
    const seed_reply *part = reply->head;
    if (part->first == rest->first) { /* the pool may start a slice again from its beginning */
        add(tally, rest, &part->judgment, reply->texts[0].at);
        sim_text_add(&tally->measures, reply->texts[1].at, reply->texts[1].len);
    }
    if (!reply->more && rest->n) { /* the scenario cannot run, or was interrupted */
        tally->is_given_out = true;
        rest->n = 0;
    }
}

void seed_tally_add_loss(seed_tally *tally, seed_slice *rest, const char *why)
{
    add(tally, rest, &(run_judgment){.ending = RUN_END_FAILED, .runs = 1, .seed = rest->first},
        why);
}

/* Puts the list of failing seeds before the report on the first of them. */
static void report_failures(const seed_tally *tally, run_result *out)
{
    const run_judgment *j = &tally->judgment;
    const uint64_t runs = j->runs - j->not_applicable;
    const uint64_t failed = runs - j->passed;
    sim_text report = {0};
    sim_text_clear(&out->why);
    sim_text_format(&out->why, "%" PRIu64 " of %" PRIu64 " seed%s failed:", failed, runs,
                    sim_plural(runs));
    for (size_t i = 0; i < tally->failures_n; i++) {
        seed_failure *f = &tally->failures[i];
        if (i < SEEDS_IN_SUMMARY)
            sim_text_format(&out->why, "%s %" PRIu64, i ? "," : "", f->seed);
        sim_text_format(&report, "  seed %" PRIu64 ": %s\n", f->seed, f->why.at);
    }
    sim_text_put(&out->why, failed > SEEDS_IN_SUMMARY ? ", ..." : "");
    if (failed > SEEDS_IN_REPORT)
        sim_text_format(&report, "  and %" PRIu64 " more\n", failed - SEEDS_IN_REPORT);
    if (out->report.len)
        sim_text_format(&report, "\nWith --seed %" PRIu64 ":\n%s", j->seed, out->report.at);
    out->short_at += report.len - out->report.len;
    sim_text_free(&out->report);
    out->report = report;
}

/* `shown` is the result of the one ordinary run that is reported.  It becomes that of the
 * range. */
void seed_tally_judge(seed_tally *tally, const load_name *name, run_result *shown)
{
    run_judgment *j = &tally->judgment;
    j->spread = RUN_OVER_SEEDS;
    const bool holds = shown->verdict == RUN_PASSED && j->ending == RUN_END_PASSED;
    shown->lacks_seeds = tally->failures_n && shown->verdict == RUN_STOPPED;
    /* Failed seeds decide the verdict even after an interrupt, but hide no other trouble. */
    const bool has_other_trouble =
        shown->verdict == RUN_MISTAKES || shown->verdict == RUN_SYSTEM;
    if (holds || (tally->failures_n && !has_other_trouble))
        run_result_judge(shown, name, j);
    if (tally->failures_n)
        report_failures(tally, shown);
    shown->measured_runs = j->runs - j->not_applicable;
    shown->failed_runs = shown->measured_runs - j->passed;
    if (holds)
        sim_text_format(&shown->why, "holds with %" PRIu64 " seed%s", j->passed,
                        sim_plural(j->passed));
    if (j->not_applicable && (holds || tally->failures_n))
        sim_text_format(&shown->why, "%s is not applicable with %" PRIu64,
                        holds ? ", and" : "; it", j->not_applicable);
}

void seed_tally_finish(seed_tally *tally, const load_name *name, run_result *shown)
{
    seed_tally_judge(tally, name, shown);
    for (size_t i = 0; i < tally->failures_n; i++)
        sim_text_free(&tally->failures[i].why);
    free(tally->failures);
    sim_text_free(&shown->measures);
    shown->measures = tally->measures;
}
