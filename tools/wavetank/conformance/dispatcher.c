/* dispatcher.c - hands the tasks of all engines to the worker pool.
 *
 * An engine passes through the kinds of task in order.  A worker serves one engine. */
#include "sim/base/memory.h"
#include "tools/wavetank/conformance/conformance.h"
#include "tools/wavetank/fuzz/search_worker.h"
#include "tools/wavetank/fuzz/time_budget.h"
#include "tools/wavetank/load/outside.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

typedef struct task_queue {
    conformance_engine *engine;
    conformance_task_kind phase;
    size_t next, tasks_n, pending; /* of this phase */
} task_queue;

typedef struct job {
    task_queue *queue; /* of the engine that its worker serves, or last served */
    pool_worker *worker;
    size_t index; /* of its task */
} job;

typedef struct dispatcher {
    conformance *c;
    task_queue *queues;
    job *jobs;
    int code;
    bool stopped; /* a worker was lost, and not through an engine */
} dispatcher;

/* ---- tasks ------------------------------------------------------------------------------- */

/* Hangs shrink slowly. */
static bool needs_shrinking(const conformance_cause *cause)
{
    return !cause->is_copied && !(conformance_is_slow(&cause->result) && cause->path);
}

/* NULL: the next task is not needed. */
static const char *next_text(const conformance *c, const task_queue *q)
{
    if (q->phase == TASK_KNOWN)
        return c->known_files.at[q->next];
    if (q->phase <= TASK_RUN)
        return "";
    const conformance_cause *cause = &q->engine->causes[q->next];
    const finding_example *script = conformance_script(q->engine, cause);
    if (cause->known)
        return NULL;
    if (q->phase == TASK_REPLAY) /* one replay cannot show that runs differ */
        return cause->result.took_another_course ? NULL : cause->path;
    return needs_shrinking(cause) && script ? script->text.at : NULL;
}

/* Saves the examples that no task will shrink and save. */
static void save_unshrunk(dispatcher *d, conformance_engine *e)
{
    for (size_t i = 0; i < e->causes_n; i++) {
        conformance_cause *cause = &e->causes[i];
        if (cause->known || needs_shrinking(cause) || !conformance_script(e, cause) ||
            !search_is_finding(cause->result.result))
            continue;
        const search_verdict result = cause->result;
        cause->is_copied = true;
        cmd_worsen(&d->code, conformance_save(d->c, e, cause, &result));
    }
}

/* Moves on to the next task that can begin.  Returns its text, or NULL if there is none now. */
static const char *find_task(dispatcher *d, task_queue *q)
{
    const conformance *c = d->c;
    conformance_engine *e = q->engine;
    while (!e->finished) {
        for (; q->next < q->tasks_n; q->next++)
            if (next_text(c, q))
                return next_text(c, q);
        if (q->pending)
            break;
        pool_clear_progress();
        if (q->phase == TASK_KNOWN)
            conformance_learn_known(c, e);
        if (q->phase == TASK_RUN) {
            conformance_group(c, e);
            save_unshrunk(d, e);
        }
        e->finished = ++q->phase == TASK_KINDS || !e->runs;
        q->next = 0;
        q->tasks_n = q->phase == TASK_KNOWN ? c->known_files.n
                     : q->phase == TASK_RUN ? c->runs_n
                                            : e->causes_n;
    }
    return NULL;
}

/* A worker stays with its engine as long as possible. */
static void schedule(void *self, pool_worker *w)
{
    dispatcher *d = self;
    job *j = &d->jobs[w->index];
    if (d->stopped)
        pool_stop(w);
    if (w->busy || d->stopped)
        return;
    task_queue *q = w->running ? j->queue : NULL;
    const char *text = q ? find_task(d, q) : NULL;
    for (size_t i = 0; !text && i < d->c->engines_n; i++) {
        q = &d->queues[i];
        text = find_task(d, q);
    }
    if (!text)
        return;
    assert(q);
    if (q != j->queue)
        pool_stop(w);
    if (!pool_start(w, !conformance_is_native(q->engine)))
        return;
    conformance_task task = {
        .kind = q->phase, .engine = (size_t)(q - d->queues), .index = q->next++};
    if (q->phase > TASK_RUN) {
        const conformance_cause *cause = &q->engine->causes[task.index];
        task.cause = cause->result;
        task.new_rule = q->engine->findings.at[cause->finding].excess.rule;
    }
    q->pending++;
    *j = (job){q, w, task.index};
    /* Each call has its timeout.  This limit is for an engine that answers every call slowly.
     * Without the result of a file of --known, its cause would be called new. */
    enum { BUDGETS_FOR_KNOWN = 4 };
    POOL_CLEAR_PADDING(&task);
    pool_assign(
        w,
        &(pool_message){.head = &task, .head_bytes = sizeof task, .texts = {pool_text(text)}},
        time_budget_s(d->c->timeout_s) * (q->phase == TASK_KNOWN ? BUDGETS_FOR_KNOWN : 1));
}

static void work(void *self, pool_message *task)
{
    conformance_work(((dispatcher *)self)->c, task->head, task->texts[0].at);
}

/* ---- answers ----------------------------------------------------------------------------- */

enum { TEXT, EXTRA, RACE }; /* the texts of a reply */

/* An empty text leaves `to` as it is. */
static void take_text(sim_text *to, sim_text *from)
{
    if (from->len) {
        sim_text_free(to);
        *to = *from;
        *from = (sim_text){0};
    }
}

static void record_start(const conformance *c, conformance_engine *e,
                         const conformance_reply *got, sim_text *texts)
{
    if (got->result.result == VERDICT_PASSED) {
        take_text(&e->name, &texts[TEXT]);
        take_text(&e->version, &texts[EXTRA]);
        sim_text_put(&e->library, got->result.library);
        e->runs = sim_alloc(c->runs_n * sizeof *e->runs);
        e->known_runs = sim_alloc((c->known_files.n + 1) * sizeof *e->known_runs);
    } else {
        const search_verdict result =
            conformance_result_of(VERDICT_CRASH, CONFORMANCE_NO_START, got->result.message);
        conformance_cause_of(e, &result, 0);
    }
}

static void give_up_runs(dispatcher *d, task_queue *q)
{
    q->tasks_n = q->pending = 0;
    for (size_t i = 0; i < d->c->jobs; i++)
        if (d->jobs[i].queue == q && d->jobs[i].worker->busy)
            pool_stop(d->jobs[i].worker);
}

static void record(dispatcher *d, const job *j, conformance_reply *got, sim_text *texts)
{
    task_queue *q = j->queue;
    const size_t index = j->index;
    conformance_engine *e = q->engine;
    q->pending--;
    if (!*got->result.library && e->library.len)
        search_append_line(got->result.library, e->library.at);
    if (q->phase == TASK_START) {
        record_start(d->c, e, got, texts);
        e->not_judged = got->details.not_judged;
        e->until_success = got->details.until_success;
    } else if (q->phase == TASK_KNOWN) {
        e->known_runs[index].result = got->result;
        take_text(&e->known_runs[index].script, &texts[TEXT]);
    } else if (q->phase == TASK_RUN) {
        e->runs[index].result = got->result;
        e->runs[index].is_extra = got->details.is_extra;
        take_text(&e->runs[index].script, &texts[TEXT]);
        take_text(&e->runs[index].source, &texts[EXTRA]);
        if (!conformance_count_and_wants_more(d->c, e))
            give_up_runs(d, q);
    } else if (q->phase == TASK_SHRINK) {
        conformance_cause *cause = &e->causes[index];
        const search_verdict result = texts[TEXT].len ? got->result : cause->result;
        if (texts[TEXT].len) {
            finding_example *script = conformance_script(e, cause);
            finding_improve(script, texts[TEXT].at, &result);
            finding_set_story(script, texts[EXTRA].at);
            script->shrunk = true;
            script->cost = texts[TEXT].len;
        }
        pool_clear_progress();
        cmd_worsen(&d->code, conformance_save(d->c, e, cause, &result));
    } else {
        conformance_cause *cause = &e->causes[index];
        cause->unconfirmed = got->result.result == VERDICT_PASSED;
        take_text(&cause->report, &texts[TEXT]);
        take_text(&cause->pictures, &texts[EXTRA]);
        take_text(&cause->race, &texts[RACE]);
    }
}

static void receive(void *self, pool_worker *w, pool_message *reply)
{
    dispatcher *d = self;
    const job *j = &d->jobs[w->index];
    conformance_reply *got = reply->head;
    /* A replay runs a plug-in in the worker's own process. */
    if ((j->queue->phase == TASK_REPLAY && outside_names_plugin(j->queue->engine->command)) ||
        strcmp(got->result.title, CONFORMANCE_NO_START) == 0)
        pool_stop(w);
    record(d, j, got, reply->texts);
}

static void lose(void *self, pool_worker *w, const pool_loss *loss)
{
    dispatcher *d = self;
    const job *j = &d->jobs[w->index];
    conformance_reply got = {0};
    if (loss->culprit != OUTSIDE_BY_ENGINE) {
        if (!d->stopped)
            cmd_worsen(&d->code, pool_report_loss(loss, "during a run"));
        d->stopped = true;
        return;
    }
    if (loss->over_limit && j->queue->phase == TASK_RUN) {
        (void)snprintf(got.result.message, sizeof got.result.message,
                       "not judged: it did not end within %" PRIu64 " s",
                       time_budget_s(d->c->timeout_s));
        j->queue->engine->runs[j->index].is_over_budget = true;
    } else {
        worker_describe_loss(loss, "", &got.result);
    }
    record(d, j, &got, (sim_text[POOL_TEXTS]){0});
}

/* ---- the whole --------------------------------------------------------------------------- */

static void describe(void *self, sim_text *line)
{
    static const char *const doing[TASK_KINDS] = {"starting", "running --known", "running",
                                                  "shrinking", "drawing"};
    const dispatcher *d = self;
    for (size_t i = 0; i < d->c->engines_n && !line->len; i++) {
        const task_queue *q = &d->queues[i];
        if (!q->engine->finished)
            sim_text_format(line, "engine %zu of %zu: %s %zu/%zu", i + 1, d->c->engines_n,
                            doing[q->phase], q->next, q->tasks_n);
    }
}

/* Makes a result of the runs so far, and saves the examples that are not saved yet. */
static void finish_interrupted(dispatcher *d, const task_queue *q)
{
    conformance_engine *e = q->engine;
    if (e->finished || q->phase < TASK_RUN)
        return;
    if (q->phase == TASK_RUN)
        conformance_count_arrived(d->c, e);
    if (!e->counted)
        return;
    e->finished = e->is_interrupted = true;
    if (q->phase == TASK_RUN) {
        conformance_group(d->c, e);
        save_unshrunk(d, e);
    }
    for (size_t i = 0; i < e->causes_n; i++) {
        conformance_cause *cause = &e->causes[i];
        const search_verdict result = cause->result;
        if (!cause->known && !cause->saved && needs_shrinking(cause) &&
            conformance_script(e, cause))
            cmd_worsen(&d->code, conformance_save(d->c, e, cause, &result));
    }
}

int conformance_dispatch(conformance *c, bool shows_progress)
{
    dispatcher d = {.c = c,
                    .queues = sim_alloc(c->engines_n * sizeof *d.queues),
                    .jobs = sim_alloc((size_t)c->jobs * sizeof *d.jobs)};
    for (size_t i = 0; i < c->engines_n; i++)
        d.queues[i] = (task_queue){.engine = &c->engines[i], .tasks_n = 1};
    cmd_catch_interrupt();
    if (!pool_run(&(pool_client){.jobs = (size_t)c->jobs,
                                 .self = &d,
                                 .schedule = schedule,
                                 .work = work,
                                 .receive = receive,
                                 .lose = lose,
                                 .repeats_tasks = true,
                                 .describe = describe,
                                 .hides_line = !shows_progress,
                                 .logs_progress = true}))
        d.code = pool_report_refusal();
    for (size_t i = 0; cmd_interrupted && !d.stopped && i < c->engines_n; i++)
        finish_interrupted(&d, &d.queues[i]);
    free(d.jobs);
    free(d.queues);
    return d.code;
}
