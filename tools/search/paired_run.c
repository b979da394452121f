/* paired_run.c - see paired_run.h. */
#include "tools/search/paired_run.h"
#include "tools/search/search_worker.h"

/* `seen`: the result of the run's generation on this build, or 0.  That was the first look. */
static void judge_text(build_side side, bool isolate, search_result seen,
                       const search_run *played, judged_run *run)
{
    const search_trial trial = {
        .text = run->text.at, .bugs = builds_bugs(side), .grades = run->grades};
    search_judge_fn *judge = worker_judge_of(false, isolate);
    builds_use(side);
    if (search_is_finding(seen)) {
        failed_seed_examine(
            &(failed_seed){
                .run = played, .seen = seen, .side = side, .judge = judge, .trial = trial},
            &run->verdict);
        (void)second_look_is_due(side, run->verdict.digest); /* so that no third one follows */
    } else {
        second_look_judge(judge, side, &trial, NULL, &run->verdict);
    }
    builds_use(BUILD_NEW);
    run->fails =
        search_is_finding(run->verdict.result) && tally_end_of(&run->verdict) == TALLY_FAILED;
}

void paired_run_judge_text(build_side side, bool isolate, judged_run *run)
{
    judge_text(side, isolate, VERDICT_INVALID, NULL, run);
}

/* A drill that compares builds has no goal.  If its last wait fails, that is only a figure. */
bool paired_run_is_suspect(const search_run *run, search_result result)
{
    return run->drill.purpose == DRILLS_TO_COMPARE ? result > VERDICT_STUCK
                                                   : search_is_finding(result);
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
        judge_text(side, false, out->verdict.result, &run, out);
    }
    builds_use(BUILD_NEW);
    out->verdict.events += run.events;
}

bool paired_run_became_unfair(const search_verdict *played, const search_verdict *original)
{
    return played->excuse && played->excuse != original->excuse;
}

/* The steps were chosen for the new build.  The goals name its leader, for example. */
static bool suits_old_build(const paired_run *pair)
{
    const judged_run *old = &pair->on[BUILD_OLD];
    if (old->fails)
        return !paired_run_became_unfair(&old->verdict, &pair->on[BUILD_NEW].verdict);
    return old->verdict.result != VERDICT_UNMET || old->verdict.endless;
}

static void judge_on(build_side side, const search_space *space, const search_run *run,
                     paired_run *pair)
{
    judged_run *own = &pair->on[side];
    search_run_write_limited(space, run, &own->text);
    const bool has_failed = side == BUILD_NEW && paired_run_is_suspect(run, pair->seen);
    own->grades = true;
    judge_text(side, pair->isolate, has_failed ? pair->seen : VERDICT_INVALID, run, own);
    own->fails &= paired_run_is_suspect(run, own->verdict.result);
    if (side == BUILD_NEW || run->drill.purpose || suits_old_build(pair))
        return;
    own->fails = false;
    if (!pair->isolate) { /* the seed chooses other steps for the old build */
        search_space plain = *space;
        plain.drills = DRILLS_NONE;
        paired_run_judge_seed(side, plain, run->seed, own);
    }
}

void paired_run_judge_mixed(const search_space *space, const search_run *run, paired_run *pair)
{
    search_space whole = *space;
    whole.stop = NULL;
    if (pair->isolate || search_is_finding(pair->seen))
        judge_on(BUILD_NEW, space, run, pair);
    if (!pair->isolate)
        paired_run_judge_seed(BUILD_OLD, whole, run->seed, &pair->on[BUILD_OLD]);
}

void paired_run_judge(const search_space *space, const search_run *run, paired_run *pair)
{
    for (build_side side = 0; side < BUILDS; side++)
        judge_on(side, space, run, pair);
}

/* A lost process leaves no digest. */
static bool fail_with_equal_events(const judged_run on[BUILDS])
{
    return on[BUILD_NEW].fails && on[BUILD_OLD].fails && on[BUILD_NEW].verdict.digest &&
           on[BUILD_NEW].verdict.digest == on[BUILD_OLD].verdict.digest;
}

/* Equal builds play each run once more each, whether it passes or fails. */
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
        judge_on(BUILD_OLD, space, run, pair);
}

void paired_run_free(paired_run *pair)
{
    for (build_side side = 0; side < BUILDS; side++)
        sim_text_free(&pair->on[side].text);
    sim_text_free(&pair->text);
}
