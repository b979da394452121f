/* jobs.c - runs many scenarios in the worker pool, and reports them in the order of the list.
 *
 * A worker that dies or hangs costs only the scenario that it was running.  One that has loaded
 * a line library runs no second scenario, so no trace depends on the scenarios before it. */
#include "tools/run/jobs.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/io/unfinished.h"
#include "tools/io/worker_pool.h"
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

enum {
    JOBS_MAX = 64,
    /* The budget of the whole command, in budgets for one failure.  Most failures need a
     * quarter of the runs, and far fewer events. */
    RERUN_BUDGETS = 25,
    HANG_BUDGETS = 9, /* so a command waits for three hangs at most */
};

typedef struct task {
    size_t scenario;
    bool skips_reruns;
} task;

typedef struct batch {
    const run_settings *settings;
    const load_list *list;
    run_result *results;
    bool *finished;
    run_done_fn *done;
    void *self;
    size_t next, reported;
    size_t running[JOBS_MAX]; /* the scenario of each worker */
    bool full;                /* nothing can be written any more, so no other one begins */
    rerun_cost finished_cost, reported_cost; /* of the reruns of those scenarios */
    sim_text lost_output; /* of the latest worker that a line library has ended */
} batch;

static bool is_spent(rerun_cost cost)
{
    return cost.runs >= (uint64_t)RERUN_BUDGETS * RERUN_RUNS_MAX ||
           cost.events >= (uint64_t)RERUN_BUDGETS * RERUN_EVENTS_MAX;
}

static void add_cost(rerun_cost *sum, rerun_cost cost)
{
    sum->runs += cost.runs + (cost.hung ? HANG_BUDGETS * RERUN_RUNS_MAX : 0);
    sum->events += cost.events;
}

/* A failure gets its reruns if those before it in the list have not spent the budget.  That
 * does not depend on the number of jobs.  All finished scenarios stand before the next one, so
 * they can only show that it gets none.  Otherwise finish() decides. */
static task next_task(const batch *b)
{
    return (task){.scenario = b->next, .skips_reruns = is_spent(b->finished_cost)};
}

static void run_task(const batch *b, task t, run_result *out)
{
    run_settings settings = *b->settings;
    settings.skips_reruns = t.skips_reruns;
    run_one(&settings, &b->list->at[t.scenario], out);
}

/* Moves the texts of a result to a message, or back. */
static void swap_texts(run_result *r, pool_message *m)
{
    sim_text *const texts[POOL_TEXTS] = {&r->report, &r->mistakes, &r->why,
                                         &r->trace,  &r->files,    &r->annotated,
                                         &r->full,   &r->plain,    &r->plain_full};
    for (int i = 0; i < POOL_TEXTS; i++) {
        const sim_text text = *texts[i];
        *texts[i] = m->texts[i];
        m->texts[i] = text;
    }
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
    run_result_set(r, RUN_FAILED, CMD_FAILED);
    sim_text_clear(&r->why);
    sim_text_put(&r->why, "the engine is not deterministic: it crashed or hung, but not when the "
                          "run was repeated in a process of its own");
    sim_text_put(&r->mistakes, "wavetank: " RUN_RESET_HINT "\n");
    add_output(b->settings, &b->lost_output, r);
}

static void work(void *self, pool_message *message)
{
    const batch *b = self;
    run_result r;
    /* After many runs, the reported one must also take its course in a new process. */
    line_library_prefer(!b->settings->vary);
    run_task(b, *(const task *)message->head, &r);
    if (pool_failure_vanished())
        say_failure_vanished(b, &r);
    r.has_loaded_library = line_library_is_loaded();
    pool_take_output(&r.printed);
    if (!r.has_loaded_library) /* its output is a program's, which only its trace has */
        add_output(b->settings, &r.printed, &r);
    sim_text_free(&r.printed);
    pool_message reply = {.head = &r, .head_bytes = sizeof r};
    swap_texts(&r, &reply);
    pool_reply(&reply);
    swap_texts(&r, &reply);
    run_result_free(&r);
}

static bool has_more(const batch *b)
{
    return !cmd_interrupted && !b->full && b->next < b->list->n;
}

static void schedule(void *self, pool_worker *w)
{
    batch *b = self;
    if (w->busy)
        return;
    if (!has_more(b)) {
        pool_stop(w);
    } else if (pool_start(w, b->settings->foreign)) {
        task t = next_task(b);
        b->running[w->index] = b->next++;
        pool_assign(w, &(pool_message){.head = &t, .head_bytes = sizeof t}, 0);
    }
}

static void finish(batch *b, size_t i)
{
    b->finished[i] = true;
    b->full |= b->results[i].fatal;
    add_cost(&b->finished_cost, b->results[i].rerun_cost);
    for (; b->reported < b->list->n && b->finished[b->reported]; b->reported++) {
        run_result *r = &b->results[b->reported];
        if (is_spent(b->reported_cost))
            run_result_drop_reruns(r);
        add_cost(&b->reported_cost, r->rerun_cost);
        b->done(b->self, b->reported, r);
    }
}

static void receive(void *self, pool_worker *w, pool_message *reply)
{
    batch *b = self;
    const size_t i = b->running[w->index];
    b->results[i] = *(run_result *)reply->head;
    swap_texts(&b->results[i], reply);
    if (b->results[i].has_loaded_library)
        pool_stop(w);
    finish(b, i);
}

static void prepare_repetition(void *self, pool_worker *w, const pool_loss *loss)
{
    batch *b = self;
    run_keep_cut_trace(b->settings, &b->list->at[b->running[w->index]], loss->pid);
    sim_text_clear(&b->lost_output);
    sim_text_add(&b->lost_output, loss->output.at, loss->output.len);
}

/* Only a user's engine can fail a scenario in this way.  The built-in core is Wavetank's. */
static void lose(void *self, pool_worker *w, const pool_loss *loss)
{
    batch *b = self;
    const size_t i = b->running[w->index];
    run_result *r = &b->results[i];
    run_keep_cut_trace(b->settings, &b->list->at[i], loss->pid);
    if (WIFEXITED(loss->status) && WEXITSTATUS(loss->status) == CMD_INTERRUPTED) {
        run_result_unfinished(r);
    } else if (loss->hung && !loss->call) { /* a task of `run` has no other limit */
        run_result_set(r, RUN_STOPPED, CMD_INTERRUPTED);
        sim_text_put(&r->why, "during a call of the engine");
    } else if (b->settings->foreign && loss->culprit == OUTSIDE_BY_ENGINE) {
        run_result_set(r, RUN_FAILED, CMD_FAILED);
        sim_text_format(&r->why,
                        loss->hung ? "engine hang: %s"
                                   : "the engine's process %s while running it",
                        loss->reason);
        run_report_loss(b->settings, &b->list->at[i], &loss->output, r);
    } else {
        run_result_set(r, RUN_SYSTEM, CMD_SYSTEM);
        if (loss->culprit == OUTSIDE_BY_ENGINE)
            sim_text_format(&r->why, "wavetank %s while running it: the built-in core failed",
                            loss->reason);
        else
            pool_explain_loss(loss, "while running it", &r->why);
        sim_text_format(&r->mistakes, "wavetank: %s: %s\n", b->list->at[i].path.at, r->why.at);
    }
    add_output(b->settings, &loss->output, r);
    finish(b, i);
}

static void describe(void *self, sim_text *line)
{
    const batch *b = self;
    sim_text_format(line, "[%zu/%zu] %s", b->reported, b->list->n,
                    b->list->at[b->reported].short_name.at);
}

void run_all(const run_settings *s, const load_list *list, unsigned jobs, run_result *results,
             run_done_fn *done, void *self)
{
    batch b = {.settings = s, .list = list, .results = results, .done = done, .self = self};
    b.finished = sim_alloc(list->n * sizeof *b.finished);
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
                            .interactive = true});
    /* If no process can be started, the rest runs here.  What never ran is reported, too. */
    for (; b.next < list->n; finish(&b, b.next++))
        if (has_more(&b))
            run_task(&b, next_task(&b), &results[b.next]);
    free(b.finished);
    sim_text_free(&b.lost_output);
}
