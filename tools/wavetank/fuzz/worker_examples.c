/* worker_examples.c - a worker's tasks for one example: shrinking it, and its cross-check. */
#include "scenarios/search/shrink/shrinker.h"
#include "scenarios/search/shrink/text_cost.h"
#include "tools/wavetank/fuzz/earlier_file.h"
#include "tools/wavetank/fuzz/time_budget.h"
#include "tools/wavetank/fuzz/worker_parts.h"

#include <string.h>

enum {
    EFFORT_BY_REQUEST = 20, /* factor for `wavetank shrink` */
    CHECK_SHARE = 4,        /* a cross-check gets this part of the effort */
};

typedef struct shrink_task {
    bool isolate, compares, keeps_going;
    build_side side;
    const char *title; /* of the finding */
    bool has_begun;
    bool has_vanished; /* the first trial has not shown the finding */
    sim_text story;
    uint64_t hurry_at; /* by cmd_wall_us() */
    bool was_late;
} shrink_task;

static bool is_late(void *self)
{
    shrink_task *task = self;
    task->was_late = cmd_wall_us() >= task->hurry_at;
    return task->was_late || task->has_vanished;
}

static shrink_task *current_task; /* a judge has no argument for it */

static void judge_trial(const search_trial *wanted, search_verdict *out)
{
    shrink_task *task = current_task;
    search_trial own = *wanted;
    own.keep_going |= task->keeps_going;
    const search_trial *trial = &own;
    search_judge_fn *judge = worker_judge_of(task->compares, task->isolate);
    if (task->compares) /* each build's play gets its own second look */
        judge(trial, out);
    else
        second_look_judge(judge, task->side, trial, task->title, out);
    if (!task->has_begun && strcmp(out->title, task->title) != 0) {
        task->has_vanished = true;
        second_look_note(task->compares ? BUILDS : task->side, trial->text,
                         task->compares ? VERDICT_PASSED : VERDICT_STUCK);
    }
    task->has_begun = true;
}

static void report_improvement(void *self, const char *text, const search_verdict *verdict,
                               uint64_t cost)
{
    const shrink_task *task = self;
    if (task->has_vanished)
        return;
    worker_message improved = {.kind = WORKER_IMPROVED, .cost = cost, .verdict = *verdict};
    if (task->compares)
        worker_show_step(task->story.at, task->isolate, &improved);
    worker_reply(improved, text, task->story.at);
}

/* Sends the file of an earlier search as the shrunk text, if it still shows the finding
 * (earlier_file.h).  Returns whether it did. */
static bool report_earlier_file(const campaign *c, const pool_message *message)
{
    const worker_message *order = message->head;
    if (!message->texts[TEXT_EARLIER_STORY].len)
        return false;
    const earlier_file_trial trial = {.story = message->texts[TEXT_EARLIER_STORY].at,
                                      .title = message->texts[TEXT_TITLE].at,
                                      .cause = message->texts[TEXT_CAUSE].at,
                                      .grade = order->grade,
                                      .guilty_rule = order->earlier_rule,
                                      .judge =
                                          worker_judge_of(/*compares=*/false, order->isolate)};
    worker_message kept = {.kind = WORKER_IMPROVED, .is_earlier = true};
    sim_text flat = {0};
    const bool still_fails = earlier_file_still_fails(c, &trial, &kept.verdict, &flat);
    if (still_fails) {
        kept.cost = search_text_cost(flat.at);
        worker_reply(kept, flat.at, trial.story);
    }
    sim_text_free(&flat);
    return still_fails;
}

void worker_shrink(const campaign *c, const pool_message *message, worker_message *done)
{
    if (report_earlier_file(c, message))
        return;
    const worker_message *order = message->head;
    const bool isolate = order->isolate;
    const uint64_t effort = worker_effort(isolate);
    const bool is_old = order->side == BUILD_OLD;
    shrink_task task = {.isolate = isolate,
                        .compares = order->compares,
                        .keeps_going = c->keeps_going,
                        .side = order->side,
                        .title = message->texts[TEXT_TITLE].at,
                        .hurry_at = cmd_wall_us() + time_budget_hurry_us(c->budget_s)};
    current_task = &task;
    if (is_old)
        builds_use(BUILD_OLD);
    const search_shrink_end end = search_shrink(&(search_shrink_job){
        .text = message->texts[TEXT_SCENARIO].at,
        .bugs = task.compares || is_old ? NULL : c->bugs, /* they are a part of the new build */
        .judge = judge_trial,
        .effort = c->searches ? effort : effort * EFFORT_BY_REQUEST,
        .improved = report_improvement,
        .is_late = is_late,
        .self = &task,
        .story = &task.story,
        .keeps_titles = !c->searches,
        .keeps_reason = !c->searches,
        .removes_luck = !c->searches && !isolate,
        .starts = c->space.starts,
        .starts_n = c->space.starts_n,
        .keeps_grade = true,
        .keeps_rules = order->excess.rule,
        .rival_cost = order->rival_cost,
    });
    current_task = NULL;
    if (is_old)
        builds_use(BUILD_NEW);
    sim_text_free(&task.story);
    /* A search, which gives each example little, is content when no line can be removed. */
    done->at_limit = end < (c->searches ? SHRINK_MINIMAL : SHRINK_FINISHED);
    done->out_of_time = task.was_late;
}

static void check_mixed(const cross_check_job *job, cross_check *out)
{
    const mixed_check_job alone = {job->shrunk, builds_bugs(BUILD_NEW),
                                   worker_judge_of(/*compares=*/false, job->isolate)};
    *out = (cross_check){.result = CROSS_ABSENT};
    if (mixed_check_run(&alone, &out->mixed))
        return;
    out->result = CROSS_NOT_REPEATED;
    second_look_note(BUILD_NEW, job->shrunk, VERDICT_STUCK);
}

void worker_cross_check(const campaign *c, const pool_message *message)
{
    const worker_message *order = message->head;
    worker_message checked = {.kind = WORKER_CHECKED};
    const cross_check_job job = {.space = &c->space,
                                 .side = order->side,
                                 .seed = order->seed,
                                 .shrunk = message->texts[TEXT_SCENARIO].at,
                                 .original = message->texts[TEXT_ORIGINAL].at,
                                 .isolate = order->isolate,
                                 .excess = order->excess,
                                 .effort = worker_effort(order->isolate) / CHECK_SHARE,
                                 .late_at = cmd_wall_us() + time_budget_hurry_us(c->budget_s)};
    if (builds_are_mixed())
        check_mixed(&job, &checked.check);
    else
        cross_check_run(&job, &checked.check);
    worker_reply(checked, "", "");
}
