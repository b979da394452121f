/* paired_run.c - plays one random run on both builds of a comparison, to learn how each build
 * ends it, and whether their events differ.
 *
 * A random run is generated on the new build, and the old build then plays the text of its
 * steps.  If they make no sense there, it usually generates its own run from the same seed; see
 * judge_on_old_build(). */
#include "tools/wavetank/fuzz/paired_run.h"
#include "tools/wavetank/fuzz/search_worker.h"

static search_trial trial_of(build_side side, const judged_run *run)
{
    return (search_trial){.text = run->text.at,
                          .bugs = builds_bugs(side),
                          .grades = run->grades,
                          .ignores_steps = run->ignores_steps};
}

static bool is_unexcused_finding(const search_verdict *verdict)
{
    return search_is_finding(verdict->result) && tally_end_of(verdict) == TALLY_FAILED;
}

/* Judges the text of a run that has failed with `seen` while this build generated it.  That was
 * the first look at the failure, and this is the second (second_look.h). */
static void judge_failed_run(build_side side, bool isolate, search_result seen,
                             const search_run *played, judged_run *run)
{
    const failed_seed seed = {.run = played,
                              .seen = seen,
                              .side = side,
                              .judge = worker_judge_of(/*compares=*/false, isolate),
                              .trial = trial_of(side, run)};
    builds_use(side);
    failed_seed_examine(&seed, &run->verdict);
    /* This call remembers the digest, so that a later play of the run gets no further look. */
    (void)second_look_is_due(side, run->verdict.digest);
    builds_use(BUILD_NEW);
    run->fails = is_unexcused_finding(&run->verdict);
}

void paired_run_judge_text(build_side side, bool isolate, judged_run *run)
{
    const search_trial trial = trial_of(side, run);
    search_judge_fn *judge = worker_judge_of(/*compares=*/false, isolate);
    builds_use(side);
    second_look_judge(judge, side, &trial, NULL, &run->verdict);
    builds_use(BUILD_NEW);
    run->fails = is_unexcused_finding(&run->verdict);
}

/* A drill that compares builds has no goal.  If its last wait fails, that is only a figure. */
bool paired_run_is_suspect(const search_run *run, search_result result)
{
    if (run->drill.purpose == DRILLS_TO_COMPARE)
        return result == VERDICT_CRASH || result == VERDICT_VIOLATION;
    return search_is_finding(result);
}

void paired_run_judge_seed(build_side side, search_space space, uint64_t seed, judged_run *out)
{
    search_run run;
    space.bugs = builds_bugs(side);
    out->fails = false;
    sim_text_clear(&out->text);
    builds_use(side);
    out->verdict = (search_verdict){.result = search_run_seed(&space, seed, NULL, &run)};
    if (paired_run_is_suspect(&run, out->verdict.result)) {
        search_run_write(&space, &run, &out->text);
        judge_failed_run(side, /*isolate=*/false, out->verdict.result, &run, out);
    }
    builds_use(BUILD_NEW);
    out->verdict.events += run.events;
}

bool paired_run_became_unfair(const search_verdict *played, const search_verdict *original)
{
    return played->excuse && played->excuse != original->excuse;
}

/* Whether the old build's verdict means anything.  The steps were chosen for the new build, and
 * the goals name its leader, for example.  So on the old build a line may simply not hold, or a
 * step may be a fault outside Raft's model. */
static bool suits_old_build(const paired_run *pair)
{
    const judged_run *old = &pair->on[BUILD_OLD];
    if (old->fails)
        return !paired_run_became_unfair(&old->verdict, &pair->on[BUILD_NEW].verdict);
    /* VERDICT_UNMET means something only if a command has passed its limit of events. */
    return old->verdict.result != VERDICT_UNMET || old->verdict.endless;
}

/* Sets pair->on[side] from a play of the run's text.  Unless it continues a starting scenario,
 * that gets low limits of events, because the other build's messages may circle. */
static void judge_on(build_side side, const search_space *space, const search_run *run,
                     paired_run *pair)
{
    judged_run *own = &pair->on[side];
    search_run_write_limited(space, run, &own->text);
    own->grades = true;
    if (side == BUILD_NEW && paired_run_is_suspect(run, pair->seen))
        judge_failed_run(side, pair->isolate, pair->seen, run, own);
    else
        paired_run_judge_text(side, pair->isolate, own);
    if (!paired_run_is_suspect(run, own->verdict.result))
        own->fails = false; /* a drill that compares builds may end stuck */
}

/* If the run does not suit the old build, the run that the seed generates there replaces it,
 * except for a drill and with `isolate`. */
static void judge_on_old_build(const search_space *space, const search_run *run,
                               paired_run *pair)
{
    judged_run *old = &pair->on[BUILD_OLD];
    judge_on(BUILD_OLD, space, run, pair);
    const bool is_drill = run->drill.purpose != DRILLS_NONE;
    if (is_drill || suits_old_build(pair))
        return;
    old->fails = false;
    if (pair->isolate)
        return; /* a run is generated in this process, which it could end */
    search_space without_drills = *space;
    without_drills.drills = DRILLS_NONE;
    paired_run_judge_seed(BUILD_OLD, without_drills, run->seed, old);
}

void paired_run_judge_mixed(const search_space *space, const search_run *run, paired_run *pair)
{
    /* The end of the search must not cut the old build's run short. */
    search_space never_stopped = *space;
    never_stopped.stop = NULL;
    /* With `isolate`, the seed has ended a worker.  So its text is judged in any case, and no
     * run is generated in this process. */
    if (pair->isolate || search_is_finding(pair->seen))
        judge_on(BUILD_NEW, space, run, pair);
    if (!pair->isolate)
        paired_run_judge_seed(BUILD_OLD, never_stopped, run->seed, &pair->on[BUILD_OLD]);
}

void paired_run_judge(const search_space *space, const search_run *run, paired_run *pair)
{
    judge_on(BUILD_NEW, space, run, pair);
    judge_on_old_build(space, run, pair);
}

/* A lost process leaves no digest. */
static bool fail_with_equal_events(const judged_run on[BUILDS])
{
    return on[BUILD_NEW].fails && on[BUILD_OLD].fails && on[BUILD_NEW].verdict.digest &&
           on[BUILD_NEW].verdict.digest == on[BUILD_OLD].verdict.digest;
}

/* If both builds fail with equal digests, their events are equal, which spares the comparison.
 * Unless `is_suspect`, the run is judged on the old build only if the events differ. */
void paired_run_compare(const search_space *space, const search_run *run, bool is_suspect,
                        paired_run *pair)
{
    search_verdict *compared = &pair->compared.step.verdict;
    search_run_write(space, run, &pair->text);
    if (is_suspect)
        paired_run_judge(space, run, pair);
    if (fail_with_equal_events(pair->on)) {
        compared->result = VERDICT_PASSED;
        return;
    }
    difference_find(&(difference_trial){.text = pair->text.at,
                                        .stop = space->stop,
                                        .isolate = pair->isolate},
                    &pair->compared);
    if (!is_suspect && search_is_finding(compared->result) && !pair->compared.old_has_passed)
        judge_on_old_build(space, run, pair);
}

void paired_run_free(paired_run *pair)
{
    for (build_side side = 0; side < BUILDS; side++)
        sim_text_free(&pair->on[side].text);
    sim_text_free(&pair->text);
}
