/* campaign.c - hands out search and shrink tasks to workers, and keeps to the time limits.
 *
 * Searching and shrinking take turns.  While the search goes on, a shrink task begins only
 * if such tasks and cross-checks have had at most an eighth of the time of all ended tasks.
 * With --for, the tasks of one finding are paused when they have had a quarter of that
 * duration.  They go on from the best text so far when the search is over.  In a comparison, a
 * cross-check (cross_check.h) follows the shrinking of a failure. */
#include "sim/base/memory.h"
#include "tools/wavetank/fuzz/cause_class.h"
#include "tools/wavetank/fuzz/finding_order.h"
#include "tools/wavetank/fuzz/scheduler.h"

#include <jansson.h>
#include <stdlib.h>
#include <sys/mman.h>

enum {
    SECOND_US = 1000000,
    OVERTIME_MIN_US = 2000000,  /* for shrinking, after --for has run out */
    RECORD_EVERY_US = 10000000, /* renews the counts in a shard's record */
    SHRINKING_SHARE = 8,        /* an eighth; see above */
    FINDING_SHARE = 4,          /* a quarter */
};

static bool has_seeds(const scheduler *all)
{
    uint64_t seed;
    return worker_seed_at(all->campaign, all->board->taken, &seed);
}

/* The first run is made even if the time is over, or the search would pass without any. */
static bool may_search(const scheduler *all)
{
    const campaign *c = all->campaign;
    return has_seeds(all) && (!c->duration || c->elapsed < c->duration || !all->board->taken);
}

/* Shrinking may go on for a quarter longer than --for, and OVERTIME_MIN_US more. */
static bool may_shrink(const campaign *c)
{
    return !c->duration || c->elapsed < c->duration + c->duration / 4 + OVERTIME_MIN_US;
}

static bool is_shrinking(const job *j)
{
    return j->is_running && j->task == WORKER_SHRINK;
}

/* Whether the finding must leave the rest of the time to the search. */
static bool has_had_turn(const scheduler *all, size_t which)
{
    const campaign *c = all->campaign;
    if (!c->duration || !may_search(all))
        return false;
    sim_us spent = c->findings.at[which].shrinking_us;
    for (const job *j = all->jobs; j < all->jobs + c->jobs; j++)
        if (is_shrinking(j) && j->finding == which)
            spent += cmd_wall_us() - j->since;
    return spent >= c->duration / FINDING_SHARE;
}

static bool is_done(const finding_example *e)
{
    return e->shrunk || e->at_limit || e->out_of_time;
}

static bool is_worth_shrinking(const campaign *c, const finding *f, uint32_t position)
{
    return finding_needs_example(f, position) && !campaign_allows_difference(c, f) &&
           !cause_class_is_settled(&c->findings, f, position);
}

/* Whether a worker may now shrink the example at this position of finding `which`. */
static bool may_take(const scheduler *all, size_t which, uint32_t position)
{
    const finding *f = &all->campaign->findings.at[which];
    if (position >= f->examples_n || f->examples[position].taken || has_had_turn(all, which) ||
        !is_worth_shrinking(all->campaign, f, position))
        return false;
    const bool is_overtime = has_seeds(all) && !may_search(all);
    if (f->examples[position].was_paused || !is_overtime)
        return true;
    /* When the time has cut the search short, one shrunk example of each finding is enough. */
    for (uint32_t i = 0; i < f->examples_n; i++)
        if (is_done(&f->examples[i]))
            return false;
    return position == 0;
}

/* Of the examples at this position that may be taken and have this `was_paused`, that of the
 * gravest finding; or NULL. */
static finding_example *gravest_at(const scheduler *all, uint32_t position, bool was_paused,
                                   size_t *which)
{
    const finding_list *list = &all->campaign->findings;
    finding *gravest = NULL;
    for (size_t i = 0; i < list->n; i++) {
        finding *f = &list->at[i];
        if (!may_take(all, i, position) || f->examples[position].was_paused != was_paused)
            continue;
        if (!gravest || finding_is_graver(f, gravest)) {
            gravest = f;
            *which = i;
        }
    }
    return gravest ? &gravest->examples[position] : NULL;
}

/* There may be no time to shrink all findings.  So each one's first example comes before any
 * second one, and at each position the paused ones come last.  *which gets the finding. */
static finding_example *next_to_shrink(const scheduler *all, size_t *which)
{
    for (uint32_t position = 0; position < FINDING_EXAMPLES_MAX; position++) {
        finding_example *e = gravest_at(all, position, /*was_paused=*/false, which);
        if (!e)
            e = gravest_at(all, position, /*was_paused=*/true, which);
        if (e)
            return e;
    }
    return NULL;
}

/* A failure has no class without a cross-check, so its first example gets one however late. */
static finding_example *next_to_check(const campaign *c, size_t *which)
{
    for (size_t i = 0; i < c->findings.n; i++) {
        finding *f = &c->findings.at[i];
        if (!campaign_is_compared_failure(c, f))
            continue;
        for (uint32_t k = 0; k < f->examples_n; k++) {
            finding_example *e = &f->examples[k];
            const bool is_ready = may_shrink(c) ? is_done(e) : k == 0;
            if (!e->is_check_taken && is_ready && !cause_class_is_settled(&c->findings, f, k)) {
                *which = i;
                return e;
            }
        }
    }
    return NULL;
}

/* The cost that this example must beat to be written: the lowest of the shrunk examples before
 * it, or 0 without one.  Those win a tie, and are kept as long as this one, also by a merge. */
static uint64_t rival_cost_of(const campaign *c, const finding *f, const finding_example *e)
{
    if (campaign_compares(c))
        return 0; /* a comparison looks at several examples */
    uint64_t least = 0;
    for (const finding_example *rival = f->examples; rival < e; rival++)
        if (is_done(rival) && (!least || rival->cost < least))
            least = rival->cost;
    return least;
}

/* Completes a task that shrinks or checks this example.  The texts are borrowed. */
static void describe_example(const campaign *c, const finding *f, const finding_example *e,
                             worker_message *task, sim_text *texts)
{
    task->side = f->side;
    task->rival_cost = rival_cost_of(c, f, e);
    task->isolate = e->isolate;
    task->excess = f->excess;
    task->grade = f->grade;
    task->earlier_rule = f->earlier.guilty_rule;
    task->compares = campaign_is_difference(c, f);
    texts[TEXT_SCENARIO] = e->text;
    if (task->kind == WORKER_CHECK)
        texts[TEXT_ORIGINAL] = e->original;
    else if (e == f->examples)
        texts[TEXT_EARLIER_STORY] = f->earlier.story;
    texts[TEXT_TITLE] = f->title;
    texts[TEXT_CAUSE] = f->cause;
}

typedef struct next_task {
    worker_message_kind kind;
    finding_example *example; /* to shrink or check; else NULL */
    size_t finding;           /* of that example */
} next_task;

/* Takes the first that is possible: a repetition, a cross-check, shrinking, or more seeds.
 * While seeds can be run, cross-checks and shrinking keep to SHRINKING_SHARE.  False: there is
 * nothing to do. */
static bool choose_task(const scheduler *all, const job *j, next_task *out)
{
    *out = (next_task){.kind = WORKER_REPEAT};
    if (j->must_repeat)
        return true;
    const bool searches = may_search(all);
    const bool has_share_left = (SHRINKING_SHARE - 1) * all->shrinking_us <= all->searching_us;
    if (has_share_left || !searches) {
        out->kind = WORKER_CHECK;
        out->example = next_to_check(all->campaign, &out->finding);
        if (!out->example && may_shrink(all->campaign)) {
            out->kind = WORKER_SHRINK;
            out->example = next_to_shrink(all, &out->finding);
        }
        if (out->example)
            return true;
    }
    out->kind = WORKER_SEARCH;
    return searches;
}

static void assign(scheduler *all, pool_worker *w)
{
    const campaign *c = all->campaign;
    job *j = &all->jobs[w->index];
    if (!w->running)
        all->board->slots[w->index].crashes = 0;
    next_task next;
    if (!choose_task(all, j, &next))
        return;
    if (!pool_start(w, /*foreign=*/sim_engine_used() != &sim_engine_native))
        return;
    finding_example *e = next.example;
    *j = (job){.task = next.kind,
               .is_running = true,
               .finding = next.finding,
               .seed = e ? e->rank : 0,
               .runs_before = all->board->slots[w->index].totals.runs,
               .since = cmd_wall_us()};
    if (e && j->task == WORKER_CHECK)
        e->is_check_taken = true;
    else if (e)
        e->taken = true;
    worker_message task = {
        .kind = j->task, .slot = w->index, .side = BUILD_NEW, .seed = j->seed};
    pool_message message = {.head = &task, .head_bytes = WORKER_BRIEF_BYTES};
    if (e)
        describe_example(c, &c->findings.at[j->finding], e, &task, message.texts);
    POOL_CLEAR_PADDING(&task);
    pool_assign(w, &message, 0);
}

/* One trial of the shrinker can take longer than all the time that was left to it, so the
 * worker is killed.  It has sent each improvement. */
static void end_overdue_shrinking(scheduler *all, pool_worker *w)
{
    job *j = &all->jobs[w->index];
    if (!is_shrinking(j))
        return;
    const bool is_out_of_time =
        (cmd_wall_us() - j->since) / SECOND_US >= all->campaign->budget_s;
    const bool pauses = !is_out_of_time && has_had_turn(all, j->finding);
    if (!is_out_of_time && !pauses && may_shrink(all->campaign))
        return;
    pool_stop(w);
    scheduler_end_task(all, j);
    finding_example *e = scheduler_example_of(all, j);
    if (e)
        e->out_of_time = is_out_of_time;
    if (e && pauses) {
        e->taken = false;
        e->was_paused = true;
        scheduler_save(all, &all->campaign->findings.at[j->finding]);
    }
}

/* Is called for each worker in each turn of the pool's loop.  When even the time for shrinking
 * has run out, and at least one run has ended, the others are asked to stop.  They are not
 * killed, because a hang shows only at the engine's timeout. */
static void schedule(void *self, pool_worker *w)
{
    scheduler *all = self;
    campaign *c = all->campaign;
    c->elapsed = cmd_wall_us() - c->began;
    all->board->stop = all->has_run && !may_shrink(c);
    end_overdue_shrinking(all, w);
    if (!all->code && c->elapsed - all->saved_at >= RECORD_EVERY_US)
        scheduler_save(all, NULL);
    if (all->code) {
        pool_stop(w);
        all->jobs[w->index].is_running = false;
    }
    if (!all->code && !w->busy)
        assign(all, w);
}

static void work(void *self, pool_message *task)
{
    const scheduler *all = self;
    worker_carry_out(all->campaign, all->board, task);
}

static void describe(void *self, sim_text *line)
{
    const scheduler *all = self;
    const campaign *c = all->campaign;
    const finding *being_shrunk = NULL;
    bool searching = false;
    for (const job *j = all->jobs; j < all->jobs + c->jobs; j++) {
        if (j->is_running && job_has_example(j))
            being_shrunk = &c->findings.at[j->finding];
        else
            searching |= j->is_running;
    }
    scheduler_add_up(all);
    campaign_describe_progress(c, searching, being_shrunk, line);
}

static bool all_examples_are_done(const campaign *c)
{
    for (size_t k = 0; k < c->findings.n; k++) {
        const finding *f = &c->findings.at[k];
        for (uint32_t i = 0; i < f->examples_n; i++)
            if (!is_done(&f->examples[i]) && is_worth_shrinking(c, f, i))
                return false;
    }
    return true;
}

int campaign_run(campaign *c)
{
    const size_t jobs = (size_t)c->jobs;
    const size_t board_bytes = sizeof(worker_board) + jobs * sizeof(worker_slot);
    scheduler all = {.campaign = c, .board = os_shared_memory(board_bytes)};
    if (!all.board)
        return cmd_system_failed("out of memory");
    all.jobs = sim_alloc(jobs * sizeof *all.jobs);
    if (!c->space.books)
        c->space.books = search_books_new();
    c->space.stop = c->duration ? &all.board->stop : NULL;
    /* A shard may share its folder, and must not depend on the shards that have ended. */
    sim_text remarks = {0};
    files_join(&remarks, c->folder, "remarks");
    if (c->searches && !c->sharded)
        remarks_find_stored(remarks.at, &c->stored_remarks);
    sim_text_free(&remarks);
    cmd_catch_interrupt();
    if (!pool_run(&(pool_client){.jobs = jobs,
                                 .self = &all,
                                 .schedule = schedule,
                                 .work = work,
                                 .receive = scheduler_receive,
                                 .lose = scheduler_lose,
                                 .repeats_tasks = true,
                                 .ends_with_reader = c->searches,
                                 .describe = describe,
                                 .hides_line = c->json,
                                 .logs_progress = true}))
        all.code = pool_report_refusal();
    scheduler_add_up(&all);
    for (size_t i = 0; i < c->jobs && !c->unconfirmed_seed; i++)
        c->unconfirmed_seed = all.board->slots[i].proving;
    c->complete = !all.code && !cmd_interrupted && !has_seeds(&all) &&
                  !all.board->has_dropped_run && all_examples_are_done(c);
    c->space.stop = NULL;
    munmap(all.board, board_bytes);
    free(all.jobs);
    return all.code;
}

void campaign_free(campaign *c)
{
    findings_free(&c->findings);
    remarks_free(&c->remarks);
    files_list_free(&c->lost);
    files_list_free(&c->unshared);
    files_list_free(&c->known_files);
    files_list_free(&c->stored_remarks);
    free(c->known_has_run);
    known_free(&c->known);
    for (uint32_t i = 0; i < c->space.starts_n; i++)
        sim_text_free(&c->space.starts[i].text);
    free(c->space.starts);
    free(c->space.witness);
    search_books_free(c->space.books);
    free(c->merged);
    json_decref(c->uncounted_findings);
    sim_text_free(&c->subject);
    for (build_side side = 0; side < BUILDS; side++)
        sim_text_free(&c->engine_names[side]);
    files_list_free(&c->bug_names);
    sim_text_free(&c->starts);
    sim_text_free(&c->old_subject);
}
