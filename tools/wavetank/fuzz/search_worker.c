/* search_worker.c - a child process of a search: takes a task, and plays seeds.
 *
 * run_seed() generates and plays the random run of a seed, and conclude_run() passes it on.  A
 * failed run goes to worker_failures.c, and a run of a comparison to worker_pairs.c.  Of the
 * runs that pass, a sample is played again, to see that it repeats, and those with a harmless
 * breach give remarks (remarks.h).  The tasks for an example are in worker_examples.c. */
#include "scenarios/search/situations.h"
#include "sim/engines/outside/child.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/fuzz/worker_parts.h"

#include <string.h>

enum {
    SLICE_US = 50000, /* of one search task */
    /* The passed runs that are played a second time: by their seeds. */
    REPEATED_FIRST = 3,
    REPEATED_ONE_IN = 100,
};

bool worker_seed_at(const campaign *c, uint64_t position, uint64_t *seed)
{
    const uint64_t offset = position * c->shards + c->shard - 1;
    *seed = c->first_seed + offset;
    return c->searches && offset <= c->last_seed - c->first_seed;
}

/* Takes back the counts of a run that the end of the search has cut off. */
static search_result drop_run(worker_board *board, worker_slot *slot)
{
    slot->totals = slot->before;
    board->has_dropped_run = true;
    return VERDICT_INVALID;
}

static search_result play_seed(const campaign *c, worker_slot *slot,
                               const sim_observer *observer, search_witness *witness)
{
    search_space space = c->space;
    space.witness = witness;
    space.omits_annotations = true;
    space.finds_remarks = !builds_are_compared();
    slot->seen = VERDICT_CRASH; /* the next worker reads this if the run kills this one */
    slot->seen = search_run_seed(&space, slot->seed, observer, &slot->run);
    return slot->seen;
}

typedef struct repeated_seed {
    const campaign *campaign;
    worker_slot *slot;
} repeated_seed;

static bool play_again(void *self, uint64_t *digest)
{
    const repeated_seed *r = self;
    const search_space *space = &r->campaign->space;
    (void)play_seed(r->campaign, r->slot, NULL, space->witness);
    *digest = r->slot->run.digest;
    return !(space->stop && *space->stop);
}

static void report_remark(const remark_example *example, const char *text)
{
    worker_remark message = {.kind = WORKER_REMARKED, .example = *example};
    POOL_CLEAR_PADDING(&message);
    pool_reply(&(pool_message){.head = &message,
                               .head_bytes = sizeof message,
                               .texts = {pool_text(text)},
                               .more = true});
}

/* Returns false if the engine has failed in this second play of a run that it had passed. */
static bool review_passed_run(const campaign *c, worker_slot *slot)
{
    if (slot->run.remarks != REMARKS_SOME) {
        slot->totals.reviewed += slot->run.remarks == REMARKS_NONE;
        return true;
    }
    sim_text text = {0};
    search_run_write(&c->space, &slot->run, &text);
    slot->seen = VERDICT_CRASH;
    const search_result result =
        remarks_review(&(remark_job){.seed = slot->seed,
                                     .text = text.at,
                                     .bugs = c->bugs,
                                     .effort = worker_effort(/*isolate=*/false),
                                     .stop = c->space.stop,
                                     .stored = &c->stored_remarks,
                                     .found = report_remark});
    slot->seen = VERDICT_PASSED;
    slot->totals.reviewed += result == VERDICT_PASSED;
    sim_text_free(&text);
    return result != VERDICT_CRASH;
}

/* An engine that does not repeat can pass every run, but none of its findings would replay.
 * The sample depends on the seed alone, so that jobs and shards do not affect it. */
static void conclude_passed_run(const campaign *c, worker_slot *slot)
{
    run_course course = RUN_COURSE_UNTESTED;
    if (run_must_repeat(sim_engine_used()) &&
        (slot->seed <= REPEATED_FIRST || slot->seed % REPEATED_ONE_IN == 0))
        course = run_repeats(&(run_repetition){.digest = slot->run.digest,
                                               .play = play_again,
                                               .self = &(repeated_seed){c, slot},
                                               .isolate = outside_isolator(sim_engine_used())});
    /* Up to RUN_COURSE_SAME, the run was not played again, or took the same course. */
    if (course <= RUN_COURSE_SAME) {
        const bool has_survived = review_passed_run(c, slot);
        if (!has_survived)
            course = RUN_COURSE_DIFFERS;
    }
    if (course <= RUN_COURSE_SAME) {
        slot->totals.ends.of[TALLY_JUDGED]++;
        return;
    }
    const search_verdict verdict = search_verdict_of_course(course, SEARCH_NOT_REPEATABLE);
    worker_count_failed_run(slot);
    worker_reply_with_run(
        c, slot,
        &(worker_message){.kind = WORKER_FOUND, .seed = slot->seed, .verdict = verdict});
}

static void conclude_mixed_run(const campaign *c, worker_slot *slot, bool isolate)
{
    paired_run pair = {.isolate = isolate, .seen = slot->seen};
    const judged_run *mixed = &pair.on[BUILD_NEW];
    paired_run_judge_mixed(&c->space, &slot->run, &pair);
    /* True if a failure has not shown again in its second play.  The call has then reported
     * that as not repeatable. */
    const bool has_vanished = worker_report_note(slot->seed, /*is_counted=*/true);
    worker_report_paired_failures(c, slot, &pair, &(paired_run){0}, /*is_lone=*/true);
    if (has_vanished || mixed->fails)
        slot->totals.ends.of[TALLY_FAILED]++;
    else if (pair.seen == VERDICT_NOT_APPLICABLE)
        worker_count_unsupported(slot);
    else if (pair.seen == VERDICT_PASSED && !isolate)
        conclude_passed_run(c, slot);
    else if (!worker_count_if_harmless(&mixed->verdict, &slot->totals))
        /* The mixed run has no finding, as when only the old build has ended the worker. */
        slot->totals.ends.of[TALLY_JUDGED]++;
    paired_run_free(&pair);
}

static void conclude_run(const campaign *c, worker_slot *slot, search_result result)
{
    if (builds_are_mixed())
        conclude_mixed_run(c, slot, /*isolate=*/false);
    else if (builds_are_compared())
        worker_compare_run(c, slot, /*isolate=*/false);
    else if (result == VERDICT_NOT_APPLICABLE)
        worker_count_unsupported(slot);
    else if (result == VERDICT_PASSED)
        conclude_passed_run(c, slot);
    else if (!worker_report_witnessed(c, slot))
        worker_report_failure(c, slot, /*isolate=*/false);
}

static search_result run_seed(const campaign *c, worker_board *board, worker_slot *slot,
                              uint64_t seed)
{
    campaign_totals *totals = &slot->totals;
    search_coverage coverage = {.reached = totals->reached};
    /* An observer slows a run down, so it is left out once it has seen everything. */
    const sim_observer observer = search_coverage_observer(&coverage);
    const bool observed = c->situations & ~coverage.reached;
    slot->seed = seed;
    slot->before = *totals;
    totals->runs++;
    const search_result result =
        play_seed(c, slot, observed ? &observer : NULL, worker_witness(c));
    /* The stop may have cut this run off, so then only a crash or a violation counts. */
    const bool is_certain = result == VERDICT_CRASH || result == VERDICT_VIOLATION;
    if (board->stop && !is_certain)
        return drop_run(board, slot);
    slot->crashes += result == VERDICT_CRASH;
    totals->commands += slot->run.commands;
    totals->events += slot->run.events;
    totals->library_reached |= slot->run.library_reached;
    totals->shown |= not_judged_shown_by(&slot->run.caveats);
    tally_count_waivers(&totals->ends, &slot->run.caveats);
    totals->reached = coverage.reached;
    conclude_run(c, slot, result);
    if (board->stop && slot->run.drill.purpose == DRILLS_TO_COMPARE)
        board->has_dropped_run = true; /* service.c's proof may have been cut short */
    /* The stop may also have cut off the comparison, so a run without one is dropped too. */
    if (board->stop && !is_certain &&
        totals->ends.of[TALLY_NOT_COMPARED] > slot->before.ends.of[TALLY_NOT_COMPARED])
        return drop_run(board, slot);
    return result;
}

/* Claims and plays seeds for one slice of time. */
static void search(const campaign *c, worker_board *board, worker_slot *slot)
{
    const uint64_t until = cmd_wall_us() + SLICE_US;
    for (uint64_t seed; worker_seed_at(c, board->taken++, &seed);) {
        run_seed(c, board, slot, seed);
        if (cmd_wall_us() >= until || slot->crashes >= WORKER_CRASHES_MAX)
            break;
    }
}

/* A library that was called directly has ended the previous worker during the slot's seed, and
 * the pool repeats the task.  If the seed shows nothing now, that failure is not repeatable. */
static void repeat_seed(const campaign *c, worker_board *board, worker_slot *slot)
{
    slot->totals = slot->before;
    const search_result result = run_seed(c, board, slot, slot->seed);
    /* With one build, a worker does not count a failed run. */
    const bool has_failed = tally_runs(&slot->totals.ends) == tally_runs(&slot->before.ends);
    if (has_failed || slot->has_differed || search_is_finding(result) ||
        !pool_failure_vanished())
        return;
    slot->totals.ends = slot->before.ends;
    worker_count_failed_run(slot);
    sim_text text = {0};
    search_run_write(&c->space, &slot->run, &text);
    /* BUILDS stands for either build: which one ended the worker is not known. */
    second_look_note(BUILDS, text.at, VERDICT_CRASH);
    worker_report_note(slot->seed, /*is_counted=*/true);
    sim_text_free(&text);
}

void worker_carry_out(const campaign *c, worker_board *board, const pool_message *message)
{
    const worker_message *task = message->head;
    worker_slot *slot = &board->slots[task->slot];
    worker_message done;
    memset(&done, 0, WORKER_BRIEF_BYTES);
    done.kind = WORKER_DONE;
    second_look_use(&slot->look);
    if (task->kind == WORKER_REPEAT || message->is_repeated)
        second_look_after_loss();
    second_look_end(); /* the slot's previous worker may have been stopped in a play */
    outside_reuse(/*on=*/true);
    outside_child_share_limits();
    if (slot->is_reported) {
        /* The previous worker died in a further play, and its seed needs no second report. */
        slot->is_reported = false;
        slot->proving = 0;
    } else if (task->kind == WORKER_SEARCH && message->is_repeated) {
        repeat_seed(c, board, slot);
    } else if (task->kind == WORKER_SEARCH) {
        search(c, board, slot);
    } else if (task->kind == WORKER_REPEAT && builds_are_mixed()) {
        conclude_mixed_run(c, slot, /*isolate=*/true);
    } else if (task->kind == WORKER_REPEAT && builds_are_compared()) {
        worker_compare_run(c, slot, /*isolate=*/true);
    } else if (task->kind == WORKER_REPEAT) {
        worker_report_failure(c, slot, /*isolate=*/true);
    } else if (task->kind == WORKER_CHECK) {
        worker_cross_check(c, message);
    } else {
        worker_shrink(c, message, &done);
    }
    const bool is_for_example = task->kind == WORKER_SHRINK || task->kind == WORKER_CHECK;
    worker_report_note(is_for_example ? task->seed : slot->seed, /*is_counted=*/false);
    POOL_CLEAR_PADDING(&done);
    pool_reply(&(pool_message){.head = &done, .head_bytes = WORKER_BRIEF_BYTES});
}
