/* dispatcher.c - hands the tasks of all engines to child processes.
 *
 * An engine passes through the kinds of task in order.  A child serves one engine, and leads a
 * process group, so that it can be killed with everything that a plug-in has started. */
#include "sim/base/memory.h"
#include "sim/engines/outside/outside.h"
#include "tools/conformance/conformance.h"
#include "tools/io/terminal.h"
#include "tools/search/search_worker.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum { TICK_MS = 100, EXIT_MS = 3000 };

typedef struct agenda {
    conformance_engine *engine;
    conformance_task_kind phase;
    size_t next, tasks_n, pending; /* of this phase */
} agenda;

typedef struct job {
    agenda *agenda; /* NULL: there is no process */
    pid_t pid;
    int channel;
    bool busy;
    size_t index; /* of its task */
    uint64_t deadline_us;
} job;

typedef struct dispatcher {
    conformance *c;
    agenda *agendas;
    job *jobs;
    int code;
} dispatcher;

static bool is_plugin(const agenda *a)
{
    return files_ends_in(a->engine->command, ".so");
}

/* ---- processes --------------------------------------------------------------------------- */

static void kill_own_group(int number)
{
    (void)number;
    kill(-getpid(), SIGKILL);
}

static void detach(pid_t parent, bool silent)
{
    setpgid(0, 0);
    signal(SIGTERM, kill_own_group);
    setrlimit(RLIMIT_CORE, &(struct rlimit){0});
    const int nowhere = open("/dev/null", O_RDWR);
    if (nowhere < 0 || !os_end_with_parent(parent))
        _exit(CMD_SYSTEM);
    for (int stream = STDIN_FILENO; silent && stream <= STDERR_FILENO; stream++)
        dup2(nowhere, stream);
    close(nowhere);
}

static bool start_job(const conformance *c, job *j, agenda *a)
{
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0)
        return false;
    fflush(NULL);
    const pid_t parent = getpid(), pid = fork();
    if (pid == 0) {
        close(ends[0]);
        detach(parent, is_plugin(a));
        conformance_serve(c, a->engine->command, ends[1]);
    }
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return false;
    }
    setpgid(pid, pid);
    *j = (job){.agenda = a, .pid = pid, .channel = ends[0]};
    return true;
}

/* Returns the status of waitpid(). */
static int stop_job(job *j)
{
    int status = 0;
    if (!j->agenda)
        return status;
    shutdown(j->channel, SHUT_WR);
    if (!j->busy)
        poll(&(struct pollfd){.fd = j->channel, .events = POLLIN}, 1, EXIT_MS);
    kill(-j->pid, SIGKILL);
    while (waitpid(j->pid, &status, 0) < 0 && errno == EINTR)
        ;
    close(j->channel);
    *j = (job){0};
    return status;
}

/* ---- tasks ------------------------------------------------------------------------------- */

/* The host limits each call of an engine.  This limit is for what escapes it: a plug-in that
 * hangs while loading or blocks signals, and a program that answers very slowly. */
static uint64_t task_limit_s(const conformance *c, const agenda *a)
{
    if (is_plugin(a) && a->phase != TASK_SHRINK)
        return 2 * c->timeout_s + OUTSIDE_TIMEOUT_S;
    return 12 * (c->timeout_s + OUTSIDE_TIMEOUT_S);
}

/* NULL: the next task is not needed. */
static const char *next_text(const agenda *a)
{
    if (a->phase <= TASK_RUN)
        return "";
    const conformance_cause *cause = &a->engine->causes[a->next];
    if (a->phase == TASK_REPLAY)
        return cause->path;
    return cause->result.hung && cause->path ? NULL
                                             : cause->script.at; /* hangs shrink slowly */
}

/* Moves on to the next task that can begin.  Returns its text, or NULL if there is none now. */
static const char *find_task(const conformance *c, agenda *a)
{
    conformance_engine *e = a->engine;
    while (!e->finished) {
        for (; a->next < a->tasks_n; a->next++)
            if (next_text(a))
                return next_text(a);
        if (a->pending)
            break;
        if (a->phase == TASK_RUN)
            conformance_group(c, e);
        e->finished = ++a->phase == TASK_KINDS || !e->runs;
        a->next = 0;
        a->tasks_n = a->phase == TASK_RUN ? c->runs_n : e->causes_n;
    }
    return NULL;
}

/* A job stays with its engine as long as possible.  False: no process could be started. */
static bool assign(dispatcher *d, job *j)
{
    agenda *a = j->agenda;
    const char *text = a ? find_task(d->c, a) : NULL;
    for (size_t i = 0; !text && i < d->c->engines_n; i++) {
        a = &d->agendas[i];
        text = find_task(d->c, a);
    }
    if (!text)
        return true;
    assert(a);
    if (a != j->agenda) {
        stop_job(j);
        if (!start_job(d->c, j, a))
            return false;
    }
    conformance_task task = {.kind = a->phase, .index = a->next++};
    if (a->phase > TASK_RUN)
        task.cause = a->engine->causes[task.index].result;
    a->pending++;
    j->busy = true;
    j->index = task.index;
    j->deadline_us = cmd_wall_us() + task_limit_s(d->c, a) * SEARCH_SECOND;
    worker_send(j->channel, &task, sizeof task, text); /* collect() notices a failure */
    return true;
}

/* ---- answers ----------------------------------------------------------------------------- */

typedef struct answer {
    conformance_result result;
    sim_text text, extra;
} answer;

/* An empty text leaves `to` as it is. */
static void take_text(sim_text *to, sim_text *from)
{
    if (from->len) {
        sim_text_free(to);
        *to = *from;
        *from = (sim_text){0};
    }
}

static void record_start(const conformance *c, conformance_engine *e, answer *got)
{
    if (got->result.grade == CLASS_AS_EXPECTED) {
        take_text(&e->name, &got->text);
        take_text(&e->version, &got->extra);
        e->runs = sim_alloc(c->runs_n * sizeof *e->runs);
    } else {
        const conformance_result result =
            conformance_result_of(CLASS_CRASH, CONFORMANCE_NO_START, got->result.message);
        conformance_cause_of(e, &result, 0);
    }
}

static void give_up_runs(dispatcher *d, agenda *a)
{
    a->tasks_n = a->pending = 0;
    for (size_t i = 0; i < d->c->jobs; i++)
        if (d->jobs[i].agenda == a && d->jobs[i].busy)
            stop_job(&d->jobs[i]);
}

static void record(dispatcher *d, agenda *a, size_t index, answer *got)
{
    conformance_engine *e = a->engine;
    a->pending--;
    if (a->phase == TASK_START) {
        record_start(d->c, e, got);
    } else if (a->phase == TASK_RUN) {
        e->runs[index].result = got->result;
        take_text(&e->runs[index].script, &got->text);
        if (!conformance_count_runs(d->c, e))
            give_up_runs(d, a);
    } else if (a->phase == TASK_SHRINK) {
        conformance_cause *cause = &e->causes[index];
        const conformance_result result = got->text.len ? got->result : cause->result;
        take_text(&cause->script, &got->text);
        cmd_worsen(&d->code, conformance_save(d->c, e, cause, &result));
    } else {
        conformance_cause *cause = &e->causes[index];
        cause->unconfirmed = got->result.grade == CLASS_AS_EXPECTED;
        take_text(&cause->report, &got->text);
        take_text(&cause->pictures, &got->extra);
    }
}

static void collect(dispatcher *d, job *j, bool overdue)
{
    agenda *a = j->agenda;
    const size_t index = j->index;
    answer got = {0};
    if (overdue) {
        stop_job(j);
        got.result =
            conformance_result_of(CLASS_CRASH, "engine hang",
                                  "it was killed at the time limit; see --engine-timeout");
        got.result.hung = true;
    } else if (worker_receive(j->channel, &got.result, sizeof got.result, &got.text) &&
               worker_receive(j->channel, &got, 0, &got.extra)) {
        j->busy = false;
        /* A replay runs a plug-in in the job's own process. */
        if ((a->phase == TASK_REPLAY && is_plugin(a)) ||
            strcmp(got.result.title, CONFORMANCE_NO_START) == 0)
            stop_job(j);
    } else {
        search_verdict death;
        worker_describe_death(stop_job(j), &death);
        got.result = conformance_classify(&death, "");
        got.text.len = got.extra.len = 0;
    }
    record(d, a, index, &got);
    sim_text_free(&got.text);
    sim_text_free(&got.extra);
}

/* ---- the loop ---------------------------------------------------------------------------- */

/* Returns false when no work is left. */
static bool take_turn(dispatcher *d, struct pollfd *channels)
{
    bool busy = false, refused = false;
    for (size_t i = 0; i < d->c->jobs; i++) {
        job *j = &d->jobs[i];
        refused |= !j->busy && !assign(d, j);
        channels[i] = (struct pollfd){.fd = j->busy ? j->channel : -1, .events = POLLIN};
        busy |= j->busy;
    }
    if (refused && !busy)
        d->code = cmd_system_failed("cannot start a process for the engine");
    const uint64_t now = cmd_wall_us();
    if (busy && poll(channels, (nfds_t)d->c->jobs, TICK_MS) >= 0)
        for (size_t i = 0; i < d->c->jobs; i++)
            if (d->jobs[i].busy && (channels[i].revents || now > d->jobs[i].deadline_us))
                collect(d, &d->jobs[i], !channels[i].revents);
    return busy;
}

static void show_progress(const dispatcher *d)
{
    static const char *const doing[TASK_KINDS] = {"starting", "running", "shrinking",
                                                  "drawing"};
    for (size_t i = 0; i < d->c->engines_n; i++) {
        const agenda *a = &d->agendas[i];
        if (!a->engine->finished) {
            terminal_clear_line();
            printf("engine %zu of %zu: %s %zu/%zu", i + 1, d->c->engines_n, doing[a->phase],
                   a->next, a->tasks_n);
            fflush(stdout);
            return;
        }
    }
}

int conformance_dispatch(conformance *c, bool live)
{
    dispatcher d = {.c = c,
                    .agendas = sim_alloc(c->engines_n * sizeof *d.agendas),
                    .jobs = sim_alloc((size_t)c->jobs * sizeof *d.jobs)};
    struct pollfd *channels = sim_alloc((size_t)c->jobs * sizeof *channels);
    for (size_t i = 0; i < c->engines_n; i++)
        d.agendas[i] = (agenda){.engine = &c->engines[i], .tasks_n = 1};
    cmd_catch_interrupt();
    for (uint64_t shown = 0; !cmd_interrupted && take_turn(&d, channels);) {
        if (live && (cmd_wall_us() - shown) / SEARCH_MS >= TICK_MS) {
            shown = cmd_wall_us();
            show_progress(&d);
        }
    }
    for (size_t i = 0; i < c->jobs; i++)
        stop_job(&d.jobs[i]);
    if (live)
        terminal_clear_line();
    free(channels);
    free(d.jobs);
    free(d.agendas);
    return d.code;
}
