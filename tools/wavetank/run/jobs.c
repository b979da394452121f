/* jobs.c - runs many scenarios in the worker pool, and reports them in the order of the list.
 *
 * A worker that dies or hangs costs only the scenario that it was running.  One that has run
 * a hosted engine gets no second task, so no result depends on the scenarios before it.  Only
 * the combinations of a sweep share one (sweep.h). */
#include "tools/wavetank/run/jobs.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/greeted.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/io/unfinished.h"
#include "tools/wavetank/load/outside.h"
#include "tools/wavetank/run/each_seed.h"
#include "tools/wavetank/io/isolated_reruns.h"
#include "tools/wavetank/run/matrix.h"
#include "tools/wavetank/run/preface.h"
#include "tools/wavetank/run/sweep.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>

enum {
    JOBS_MAX = 64,
    /* The budget of the whole command, in budgets for one failure.  Most failures need a
     * quarter of the runs, and far fewer events. */
    RERUN_BUDGETS = 25,
    HANG_BUDGETS = 9, /* so a command waits for three hangs at most */
    LOAD_BUDGETS = 4, /* are charged for a failure whose budget has grown with its length */
};

typedef struct task {
    size_t scenario;
    bool skips_reruns;
    bool is_slice;    /* of --seeds, and not the ordinary run */
    seed_slice seeds; /* those that are left of a slice; the first is also that of the run */
    sweep_slice sweep; /* of a run: it begins with `scenario`, until the task has ended */
} task;

typedef struct shared_state { /* of one scenario, for all processes */
    uint64_t rerun;           /* that is under way */
    uint64_t reach_runs;      /* so far */
    bool has_failed;
} shared_state;

typedef struct batch {
    const run_settings *settings;
    const load_list *list;
    run_result *results;
    bool *finished;
    run_done_fn *announce, *done;
    void *self;
    size_t next, reported;
    task running[JOBS_MAX];   /* of each worker */
    seed_tally *tallies;      /* of each scenario; NULL without --seeds */
    size_t next_sliced;       /* the first scenario with seeds that no worker has got */
    bool full;                /* nothing can be written any more, so no other one begins */
    rerun_cost finished_cost, reported_cost; /* of the reruns of those scenarios */
    volatile shared_state *shared;           /* or NULL */
    sweep_plays *plays;                      /* of each scenario; or NULL */
    struct held_result {
        bool is_held;
        run_result result;
    } *held; /* of each scenario; see sweep.h */
    sim_text lost_output; /* of the latest worker that a line library has ended */
} batch;

static bool is_spent(rerun_cost cost)
{
    return cost.runs >= (uint64_t)RERUN_BUDGETS * RERUN_RUNS_MAX ||
           cost.events >= (uint64_t)RERUN_BUDGETS * RERUN_EVENTS_MAX;
}

/* One long run must leave something for the next. */
static void add_cost(rerun_cost *sum, rerun_cost cost)
{
    const uint64_t most = (uint64_t)LOAD_BUDGETS * RERUN_EVENTS_MAX;
    sum->runs += cost.runs + (cost.hung ? HANG_BUDGETS * RERUN_RUNS_MAX : 0);
    sum->events += cost.events < most ? cost.events : most;
}

/* A failure gets its reruns if those before it in the list have not spent the budget.  That
 * does not depend on the number of jobs.  All finished scenarios stand before the next one, so
 * they can only show that it gets none.  Otherwise finish() decides. */
static task task_at(const batch *b, size_t i)
{
    task t = {.scenario = i,
              .sweep = {.at = i, .end = i + 1},
              .skips_reruns = is_spent(b->finished_cost) || is_spent(b->reported_cost)};
    if (b->tallies)
        t.seeds.first = b->tallies[i].judgment.seed;
    return t;
}

/* Of a sweep, only the simplest failure gets reruns.  A worker may not know yet that a simpler
 * combination fails, so here too finish() decides. */
static bool follows_failure(const batch *b, size_t i)
{
    for (size_t k = i; k-- && load_is_same_sweep(&b->list->at[k], &b->list->at[i]);)
        if (k < b->reported ? run_result_has_failed(&b->results[k])
                            : b->shared && b->shared[k].has_failed)
            return true;
    return false;
}

static bool may_rerun(const run_settings *s)
{
    const batch *b = s->batch;
    if (b->shared)
        b->shared[s->position].has_failed = true;
    return !follows_failure(b, s->position);
}

/* This also makes the engine of the task the one that is used. */
static run_settings settings_of(const batch *b, const task *t)
{
    run_settings settings = *b->settings;
    settings.skips_reruns |= t->skips_reruns;
    settings.position = t->scenario;
    settings.may_rerun = may_rerun;
    settings.batch = b;
    settings.skips_repetition = t->sweep.skips_repetition;
    if (t->sweep.step == SWEEP_SHARED) {
        settings.slice = &t->sweep;
        settings.plays = &b->plays[t->scenario];
    }
    const matrix_row *row = b->list->at[t->scenario].row;
    if (row) {
        settings.foreign = row->engine->options;
        outside_switch(row->engine->engine);
    }
    if (row && row->over)
        settings.over = *row->over;
    if (b->tallies)
        settings.over.seed = &t->seeds.first;
    return settings;
}

static void run_task(const batch *b, task t, bool is_in_worker, run_result *out)
{
    run_settings settings = settings_of(b, &t);
    settings.announces = is_in_worker && b->announce && !run_searches(&settings);
    settings.reach_runs = b->shared ? &b->shared[t.scenario].reach_runs : NULL;
    rerun_count_progress_at(b->shared ? &b->shared[t.scenario].rerun : NULL);
    run_one(&settings, &b->list->at[t.scenario],
            settings.vary.every_order ? run_each_order
            : settings.vary.reaches   ? run_reach
                                      : run_loaded,
            out);
}

/* What an engine prints goes with the scenario: into the report, if there is one. */
static void add_output(const run_settings *s, const sim_text *printed, run_result *r)
{
    const bool reported =
        s->foreign && r->code != CMD_OK && r->verdict != RUN_SYSTEM && !s->annotate;
    if (r->code == CMD_OK && r->trace.len && outside_logs_on_request(sim_engine_used()))
        return; /* it has printed its log for the trace */
    if (reported && printed->len)
        sim_text_put(&r->report, "\nThe engine printed\n");
    sim_text_plain(reported ? &r->report : &r->mistakes, printed->at, printed->len);
}

static void say_failure_vanished(const batch *b, run_result *r)
{
    if (r->code != CMD_OK)
        return;
    run_result_set(r, RUN_FAILED);
    sim_text_set(&r->why,
                 "the engine is not deterministic: it crashed or hung, but not when the "
                 "run was repeated in a process of its own");
    sim_text_put(&r->mistakes, "wavetank: " RUN_RESET_HINT "\n");
    add_output(b->settings, &b->lost_output, r);
}

static void work(void *self, pool_message *message)
{
    const batch *b = self;
    task *t = message->head;
    if (t->is_slice) {
        const run_settings settings = settings_of(b, t);
        seed_slice_run(&settings, &b->list->at[t->scenario], t->seeds);
        return;
    }
    run_result r = {0};
    if (t->sweep.step == SWEEP_EARLY) {
        const run_settings settings = settings_of(b, t);
        outside_reuse(true);
        if (!message->is_repeated) /* the combination that has ended the worker will show why */
            sweep_play_early(&settings, b->list, &t->sweep, b->plays);
        outside_reuse(false);
        run_result_set(&r, cmd_interrupted ? RUN_STOPPED : RUN_NOT_RUN);
        run_result_reply(&r, false);
        return;
    }
    if (message->is_repeated)
        t->sweep = (sweep_slice){0};
    /* After many runs, the reported one must also take its course in a new process. */
    line_library_prefer(!run_searches(b->settings) && !b->tallies);
    outside_reuse(t->sweep.step == SWEEP_SHARED);
    run_task(b, *t, true, &r);
    if (r.verdict == RUN_NOT_RUN || t->sweep.at + 1 == t->sweep.end)
        outside_reuse(false);
    if (pool_failure_vanished())
        say_failure_vanished(b, &r);
    pool_take_output(&r.printed);
    if (!line_library_is_loaded()) /* its output is a program's, which only its trace has */
        add_output(b->settings, &r.printed, &r);
    sim_text_free(&r.printed);
    run_result_reply(&r, false);
}

static bool may_begin(const batch *b)
{
    return !cmd_interrupted && !b->full;
}

static bool awaits_seeds(const batch *b, size_t i)
{
    for (const task *t = b->running; t < b->running + JOBS_MAX; t++)
        if (t->is_slice && t->scenario == i)
            return true;
    return b->tallies && !b->tallies[i].is_given_out;
}

/* A worker that was lost in a slice goes on with the rest of it. */
static void schedule(void *self, pool_worker *w)
{
    batch *b = self;
    task *t = &b->running[w->index];
    if (w->busy)
        return;
    while (b->tallies && b->next_sliced < b->list->n && b->tallies[b->next_sliced].is_given_out)
        b->next_sliced++;
    const bool sweeps_on = t->sweep.at < t->sweep.end;
    const bool has_more = may_begin(b) && (sweeps_on || b->next < b->list->n);
    const bool must_slice = has_more && !t->is_slice && !sweeps_on && awaits_seeds(b, b->next);
    if (!has_more || (must_slice && b->next_sliced == b->list->n)) {
        pool_stop(w);
    } else if (pool_start(w, b->settings->foreign)) {
        outside_greeted_leave_to_worker();
        if (must_slice) {
            *t = (task){.scenario = b->next_sliced, .is_slice = true};
            const run_settings settings = settings_of(b, t);
            t->seeds = seed_tally_next_slice(&b->tallies[t->scenario], &settings);
        } else if (sweeps_on) {
            t->scenario = t->sweep.at;
        } else if (!t->is_slice) {
            *t = task_at(b, b->next);
            if (b->plays)
                t->sweep = sweep_slice_at(b->settings, b->list, b->next);
            b->next = t->sweep.end;
        }
        POOL_CLEAR_PADDING(t);
        pool_assign(w, &(pool_message){.head = t, .head_bytes = sizeof *t}, 0);
    }
}

/* The result of an unfinished scenario is empty, or is what its worker has announced. */
static void announce_next(batch *b)
{
    const size_t i = b->reported;
    if (i == b->list->n || !b->results[i].report.len)
        return;
    if (b->tallies)
        seed_tally_judge(&b->tallies[i], &b->list->at[i], &b->results[i]);
    if (!follows_failure(b, i) && !is_spent(b->reported_cost)) /* else it has another report */
        b->announce(b->self, i, &b->results[i]);
    run_result_free(&b->results[i]);
}

static void finish(batch *b, size_t i)
{
    if (b->tallies) {
        if (b->results[i].verdict == RUN_NOT_RUN && b->tallies[i].given && cmd_interrupted)
            run_result_set(&b->results[i], RUN_STOPPED);
        seed_tally_finish(&b->tallies[i], &b->list->at[i], &b->results[i]);
        if (b->tallies[i].judgment.course == RUN_COURSE_DIFFERS)
            say_failure_vanished(b, &b->results[i]);
    }
    b->finished[i] = true;
    b->full |= b->results[i].fatal;
    if (b->shared)
        b->shared[i].has_failed = run_result_has_failed(&b->results[i]);
    if (!b->list->at[i].is_in_sweep) /* else its reruns may yet turn out not to count */
        add_cost(&b->finished_cost, b->results[i].rerun_cost);
    for (; b->reported < b->list->n && b->finished[b->reported]; b->reported++) {
        run_result *r = &b->results[b->reported];
        r->follows_failure = follows_failure(b, b->reported);
        r->wants_reruns &= !r->follows_failure;
        if (is_spent(b->reported_cost) || r->follows_failure)
            run_result_drop_reruns(r);
        if (!r->follows_failure)
            add_cost(&b->reported_cost, r->rerun_cost);
        b->done(b->self, b->reported, r);
    }
    announce_next(b);
}

static void release(batch *b, size_t first, size_t end)
{
    for (size_t i = first; i < end; i++) {
        if (!b->held[i].is_held)
            continue;
        b->results[i] = b->held[i].result;
        b->held[i].is_held = false;
        finish(b, i);
    }
}

/* `is_news`: this result has shown that the earlier ones of the slice rest on a faulty `reset`. */
static void hold(batch *b, sweep_slice *slice, size_t i, bool is_news)
{
    for (size_t k = slice->first; is_news && k < i; k++) {
        run_result_free(&b->held[k].result);
        b->held[k].is_held = false;
        if (b->shared)
            b->shared[k].has_failed = false;
    }
    b->held[i] = (struct held_result){true, b->results[i]};
    b->results[i] = (run_result){0};
    for (slice->at = slice->first; slice->at < slice->end && b->held[slice->at].is_held;)
        slice->at++;
    if (slice->at == slice->end)
        release(b, slice->first, slice->end);
}

static void end_task(batch *b, task *t)
{
    const size_t i = t->scenario;
    if (b->results[i].verdict == RUN_NOT_RUN && t->sweep.step != SWEEP_ORDINARY) {
        run_result_free(&b->results[i]);
        sweep_retry(&t->sweep);
        return;
    }
    const bool was_faulty = t->sweep.has_faulty_reset;
    sweep_advance(&t->sweep, b->plays ? &b->plays[i] : &(sweep_plays){0}, &b->list->at[i],
                  &b->results[i]);
    if (t->sweep.holds_results)
        hold(b, &t->sweep, i, t->sweep.has_faulty_reset && !was_faulty);
    else
        finish(b, i);
}

static void receive(void *self, pool_worker *w, pool_message *reply)
{
    batch *b = self;
    task *t = &b->running[w->index];
    run_result *r = &b->results[t->scenario];
    const bool was_shared = t->sweep.step == SWEEP_SHARED;
    if (t->is_slice) {
        seed_tally_add(&b->tallies[t->scenario], &t->seeds, reply);
        t->is_slice = reply->more;
    } else {
        run_result_free(r);
        *r = *(run_result *)reply->head;
        run_result_swap_texts(r, reply);
        if (reply->more)
            announce_next(b);
        else
            end_task(b, t);
    }
    const bool shares_on =
        was_shared && t->sweep.step == SWEEP_SHARED && t->sweep.at < t->sweep.end;
    if (!w->busy && b->settings->foreign && !shares_on)
        pool_stop(w);
}

static void prepare_repetition(void *self, pool_worker *w, const pool_loss *loss)
{
    batch *b = self;
    run_keep_cut_trace(b->settings, &b->list->at[b->running[w->index].scenario], loss->pid);
    sim_text_clear(&b->lost_output);
    sim_text_add(&b->lost_output, loss->output.at, loss->output.len);
}

/* Only a user's engine can fail a scenario in this way.  The built-in core is Wavetank's. */
static void lose(void *self, pool_worker *w, const pool_loss *loss)
{
    batch *b = self;
    task *t = &b->running[w->index];
    const size_t i = t->scenario;
    const run_settings settings = settings_of(b, t);
    run_result lost = {0}, *r = t->is_slice ? &lost : &b->results[i];
    run_result_free(r);
    if (t->sweep.step == SWEEP_EARLY && !cmd_interrupted) {
        end_task(b, t);
        return;
    }
    run_keep_cut_trace(b->settings, &b->list->at[i], loss->pid);
    if (WIFEXITED(loss->status) && WEXITSTATUS(loss->status) == CMD_INTERRUPTED) {
        run_result_unfinished(r);
    } else if (loss->hung && !loss->call) { /* a task of `run` has no other limit */
        run_result_set(r, RUN_STOPPED);
        sim_text_put(&r->why, "during a call of the engine");
    } else if (b->settings->foreign && loss->culprit == OUTSIDE_BY_ENGINE) {
        run_result_set(r, RUN_FAILED);
        sim_text_format(&r->why,
                        loss->hung ? "engine hang: %s"
                                   : "the engine's process %s while running it",
                        loss->reason);
        if (!t->is_slice) {
            run_put_preface_of_loss(&settings, &b->list->at[i], loss, &r->report);
            run_report_loss(&settings, &b->list->at[i], &loss->output, r);
        }
    } else {
        run_result_set(r, RUN_SYSTEM);
        if (loss->culprit == OUTSIDE_BY_ENGINE)
            sim_text_format(&r->why, "wavetank %s while running it: the built-in Raft failed",
                            loss->reason);
        else
            pool_explain_loss(loss, "while running it", &r->why);
        sim_text_format(&r->mistakes, "wavetank: %s: %s\n", b->list->at[i].path.at, r->why.at);
    }
    add_output(b->settings, &loss->output, r);
    if (!t->is_slice) {
        end_task(b, t);
        return;
    }
    /* The ordinary run of that seed shows the details, and whether Wavetank is to blame. */
    if (t->seeds.n && !cmd_interrupted)
        seed_tally_add_loss(&b->tallies[i], &t->seeds, lost.why.at);
    t->is_slice = t->seeds.n > 0;
    run_result_free(&lost);
}

static void describe(void *self, sim_text *line)
{
    const batch *b = self;
    const uint64_t rerun = b->shared ? b->shared[b->reported].rerun : 0;
    const uint64_t reach_runs = b->shared ? b->shared[b->reported].reach_runs : 0;
    if (!rerun && !reach_runs && !b->tallies && !pool_can_show_progress())
        return; /* a plain run logs nothing */
    sim_text_format(line, "[%zu/%zu] %s", b->reported, b->list->n,
                    b->list->at[b->reported].short_name.at);
    const run_variations *range = &b->settings->vary;
    if (rerun)
        sim_text_format(line, ": it fails; trying changes, rerun %" PRIu64, rerun);
    else if (reach_runs)
        sim_text_format(line, ": searching for steps, run %" PRIu64, reach_runs);
    else if (b->tallies)
        sim_text_format(line, ": %" PRIu64 " of the seeds %" PRIu64 "..%" PRIu64 " are done",
                        b->tallies[b->reported].judgment.runs, range->first_seed,
                        range->last_seed);
}

void run_all(const run_settings *s, const load_list *list, unsigned jobs, run_result *results,
             run_done_fn *announce, run_done_fn *done, void *self)
{
    batch b = {.settings = s, .list = list, .results = results, .done = done, .self = self};
    b.announce = announce;
    b.finished = sim_alloc(list->n * sizeof *b.finished);
    if (s->vary.has_seeds)
        b.tallies = sim_alloc(list->n * sizeof *b.tallies);
    b.shared = os_shared_memory((list->n + 1) * sizeof *b.shared);
    b.plays = os_shared_memory((list->n + 1) * sizeof *b.plays);
    b.held = sim_alloc((list->n + 1) * sizeof *b.held);
    unfinished_share();
    pool_run(&(pool_client){.jobs = jobs < JOBS_MAX ? jobs : JOBS_MAX,
                            .self = &b,
                            .schedule = schedule,
                            .work = work,
                            .receive = receive,
                            .lose = lose,
                            .repeats_tasks = true,
                            .repeat = prepare_repetition,
                            .describe = s->progress ? describe : NULL,
                            .logs_progress = s->progress,
                            .interactive = true});
    release(&b, 0, list->n); /* of a slice that was interrupted */
    /* If no process can be started, the rest runs here.  What never ran is reported, too. */
    for (size_t i = b.reported; i < list->n; finish(&b, i), i = b.reported)
        if (may_begin(&b) && b.tallies)
            run_result_system_failed(&results[i], &list->at[i],
                                     "cannot start a process for the seeds");
        else if (may_begin(&b))
            run_task(&b, task_at(&b, i), false, &results[i]);
    rerun_count_progress_at(NULL);
    if (b.shared)
        munmap((void *)b.shared, (list->n + 1) * sizeof *b.shared);
    if (b.plays)
        munmap(b.plays, (list->n + 1) * sizeof *b.plays);
    free(b.held);
    free(b.tallies);
    free(b.finished);
    sim_text_free(&b.lost_output);
}
