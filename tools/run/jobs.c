/* jobs.c - many scenarios at once, each worker a process of its own.
 *
 * The workers take the next scenario from a counter that they share and send each result
 * through a pipe; the parent reports the results in the order of the list.  A worker that
 * dies (a bug, or no memory) costs the scenario that it was at, and the parent says so and
 * begins another.
 *
 * The parent passes an interrupt on, and when it dies the kernel does that in its place: no
 * worker outlives it. */
#include "tools/run/jobs.h"
#include "sim/base/memory.h"
#include "sim/os/os.h"
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { JOBS_MAX = 64, TEXTS = 5, INTERRUPT_POLL_MS = 100 };
#define NOTHING UINT32_MAX

/* Shared by all processes of a run. */
typedef struct shared {
    atomic_uint next;
    volatile bool full;       /* nothing can be written any more: nobody begins another */
    atomic_uint at[JOBS_MAX]; /* what each worker is doing; NOTHING between two */
} shared;

typedef struct worker {
    pid_t pid;
    int from;    /* its results come here; -1 when it is done */
    int printed; /* what a foreign engine prints; -1: it goes where ours does */
    sim_text buffer;
} worker;

/* A result on its way, followed by the bytes of its texts. */
typedef struct packed_result {
    uint32_t index, verdict, fatal;
    int32_t code;
    uint64_t expects, events, us;
    uint64_t len[TEXTS];
} packed_result;

static sim_text *const *texts_of(run_result *r, sim_text *texts[TEXTS])
{
    texts[0] = &r->report;
    texts[1] = &r->mistakes;
    texts[2] = &r->why;
    texts[3] = &r->trace;
    texts[4] = &r->files;
    return texts;
}

/* ---- what a foreign engine prints ------------------------------------------------------ */

/* Into a file instead of standard output and error, from now on. */
static void capture_output(int file)
{
    fcntl(file, F_SETFL, O_APPEND);
    dup2(file, STDOUT_FILENO);
    dup2(file, STDERR_FILENO);
    setvbuf(stdout, NULL, _IOLBF, 0);
}

/* It goes with the scenario: into the report, if there is one. */
static void add_output(int file, run_result *r)
{
    char piece[1 << 12];
    sim_text *out = r->code == CMD_OK ? &r->mistakes : &r->report;
    off_t at = 0;
    fflush(stdout);
    for (ssize_t n; (n = pread(file, piece, sizeof piece, at)) > 0; at += n) {
        if (!at && r->code != CMD_OK)
            sim_text_put(out, "\nThe engine printed\n");
        sim_text_add(out, piece, (size_t)n);
    }
    if (ftruncate(file, 0) != 0)
        return; /* it comes again with the next */
}

/* ---- the worker --------------------------------------------------------------------- */

static void end_with(pid_t parent)
{
    cmd_interrupt_once();
    if (!os_end_with_parent(parent))
        exit(CMD_SYSTEM);
    sigset_t interrupts; /* its parent may have been waiting for something else */
    sigemptyset(&interrupts);
    sigaddset(&interrupts, SIGINT);
    sigaddset(&interrupts, SIGTERM);
    sigprocmask(SIG_UNBLOCK, &interrupts, NULL);
}

static void send_result(int to, uint32_t index, run_result *r)
{
    sim_text *texts[TEXTS];
    texts_of(r, texts);
    packed_result p = {.index = index,
                       .verdict = (uint32_t)r->verdict,
                       .fatal = r->fatal,
                       .code = r->code,
                       .expects = r->expects,
                       .events = r->events,
                       .us = r->us};
    for (int i = 0; i < TEXTS; i++)
        p.len[i] = texts[i]->len;
    sim_text bytes = {0}; /* together, so that the parent wakes once */
    sim_text_add(&bytes, (const char *)&p, sizeof p);
    for (int i = 0; i < TEXTS; i++)
        sim_text_add(&bytes, texts[i]->at, texts[i]->len);
    if (!cmd_write(to, bytes.at, bytes.len))
        exit(CMD_SYSTEM); /* the parent is gone */
    sim_text_free(&bytes);
}

static void work(const run_settings *s, const load_list *list, shared *all, unsigned me, int to,
                 int printed)
{
    while (!cmd_interrupted && !all->full) {
        uint32_t i = atomic_fetch_add(&all->next, 1);
        if (i >= list->n)
            break;
        atomic_store(&all->at[me], i);
        run_result r;
        run_one(s, &list->at[i], &r);
        if (printed >= 0)
            add_output(printed, &r);
        if (r.fatal)
            all->full = true;
        send_result(to, i, &r);
        atomic_store(&all->at[me], NOTHING);
        run_result_free(&r);
    }
}

/* ---- the parent --------------------------------------------------------------------- */

static bool start_worker(const run_settings *s, const load_list *list, shared *all,
                         worker *workers, unsigned me)
{
    int ends[2];
    if (pipe(ends) != 0)
        return false;
    const int printed = s->foreign ? os_scratch_file() : -1;
    fflush(NULL);
    atomic_store(&all->at[me], NOTHING);
    const pid_t parent = getpid(), pid = fork();
    if (pid == 0) {
        end_with(parent);
        for (unsigned i = 0; i < JOBS_MAX; i++)
            if (workers[i].from >= 0)
                close(workers[i].from);
        close(ends[0]);
        if (printed >= 0)
            capture_output(printed);
        work(s, list, all, me, ends[1], printed);
        exit(CMD_OK);
    }
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        if (printed >= 0)
            close(printed);
        return false;
    }
    workers[me] = (worker){.pid = pid, .from = ends[0], .printed = printed};
    return true;
}

/* Takes whole results out of a worker's buffer. */
static void unpack(worker *w, const load_list *list, run_result *results, bool *have)
{
    for (;;) {
        packed_result p;
        if (w->buffer.len < sizeof p)
            return;
        memcpy(&p, w->buffer.at, sizeof p);
        size_t whole = sizeof p;
        for (int i = 0; i < TEXTS; i++)
            whole += (size_t)p.len[i];
        if (w->buffer.len < whole || p.index >= list->n)
            return;
        run_result *r = &results[p.index];
        *r = (run_result){.verdict = (run_verdict)p.verdict,
                          .code = p.code,
                          .fatal = p.fatal != 0,
                          .expects = p.expects,
                          .events = p.events,
                          .us = p.us};
        sim_text *texts[TEXTS];
        texts_of(r, texts);
        const char *at = w->buffer.at + sizeof p;
        for (int i = 0; i < TEXTS; i++) {
            if (p.len[i] > 0)
                sim_text_add(texts[i], at, (size_t)p.len[i]);
            at += p.len[i];
        }
        have[p.index] = true;
        memmove(w->buffer.at, w->buffer.at + whole, w->buffer.len - whole);
        w->buffer.len -= whole;
    }
}

/* It did not come to the end of a scenario: the engine of somebody else took it down, or a bug
 * of ours did. */
static void report_death(const run_settings *s, const worker *w, int status,
                         const load_name *name, run_result *r)
{
    const char *who = s->foreign ? "the engine's process" : "wavetank";
    *r = s->foreign ? (run_result){.verdict = RUN_FAILED, .code = CMD_FAILED}
                    : (run_result){.verdict = RUN_SYSTEM, .code = CMD_SYSTEM};
    if (WIFSIGNALED(status))
        sim_text_format(&r->why, "%s died of signal %d (%s) while running it%s", who,
                        WTERMSIG(status), strsignal(WTERMSIG(status)),
                        s->foreign ? ""
                                   : ": this is a bug in wavetank, or the system ended it");
    else
        sim_text_format(&r->why, "%s ended with code %d while running it", who,
                        WEXITSTATUS(status));
    if (s->foreign)
        add_output(w->printed, r);
    else
        sim_text_format(&r->mistakes, "wavetank: %s: %s\n", name->path.at, r->why.at);
}

/* A worker ended: whatever it was doing did not come to an end. */
static void reap(const run_settings *s, worker *w, unsigned me, shared *all,
                 const load_list *list, run_result *results, bool *have)
{
    int status = 0;
    close(w->from);
    w->from = -1;
    while (waitpid(w->pid, &status, 0) < 0 && errno == EINTR)
        ;
    sim_text_free(&w->buffer);
    uint32_t i = atomic_load(&all->at[me]);
    if (i < list->n && !have[i]) {
        have[i] = true;
        if (WIFEXITED(status) && WEXITSTATUS(status) == CMD_INTERRUPTED)
            run_result_unfinished(&results[i]);
        else
            report_death(s, w, status, &list->at[i], &results[i]);
    }
    if (w->printed >= 0)
        close(w->printed);
}

static bool receive(worker *w)
{
    char piece[1 << 16];
    ssize_t n = read(w->from, piece, sizeof piece);
    if (n > 0)
        sim_text_add(&w->buffer, piece, (size_t)n);
    return n > 0 || (n < 0 && errno == EINTR);
}

static void interrupt_all(const worker *workers, unsigned n)
{
    for (unsigned i = 0; i < n; i++)
        if (workers[i].from >= 0)
            kill(workers[i].pid, SIGTERM);
}

static bool has_more(const load_list *list, shared *all)
{
    return !cmd_interrupted && !all->full && atomic_load(&all->next) < list->n;
}

static void collect(const run_settings *s, worker *workers, unsigned n, shared *all,
                    const load_list *list, run_result *results, bool *have, run_done_fn *done,
                    void *self)
{
    size_t reported = 0;
    bool passed_on = false;
    /* Interrupts are let in only around poll().  Its timeout covers one that comes first. */
    sigset_t interrupts, before;
    sigemptyset(&interrupts);
    sigaddset(&interrupts, SIGINT);
    sigaddset(&interrupts, SIGTERM);
    sigprocmask(SIG_BLOCK, &interrupts, &before);
    for (unsigned living = n; living > 0;) {
        struct pollfd fds[JOBS_MAX];
        for (unsigned i = 0; i < n; i++)
            fds[i] = (struct pollfd){.fd = workers[i].from, .events = POLLIN};
        if (cmd_interrupted && !passed_on) {
            interrupt_all(workers, n);
            passed_on = true;
        }
        sigprocmask(SIG_SETMASK, &before, NULL);
        const int ready = poll(fds, n, INTERRUPT_POLL_MS);
        sigprocmask(SIG_BLOCK, &interrupts, NULL);
        if (ready <= 0)
            continue;
        for (unsigned i = 0; i < n; i++) {
            if (workers[i].from < 0 || !fds[i].revents)
                continue;
            if (receive(&workers[i])) {
                unpack(&workers[i], list, results, have);
            } else {
                reap(s, &workers[i], i, all, list, results, have);
                if (!has_more(list, all) || !start_worker(s, list, all, workers, i))
                    living--;
            }
        }
        for (; reported < list->n && have[reported]; reported++)
            done(self, reported, &results[reported]);
    }
    sigprocmask(SIG_SETMASK, &before, NULL);
    for (; reported < list->n; reported++) /* those that were never run are reported too */
        done(self, reported, &results[reported]);
}

static bool run_forked(const run_settings *s, const load_list *list, unsigned jobs,
                       run_result *results, run_done_fn *done, void *self)
{
    shared *all = os_shared_memory(sizeof *all);
    if (!all)
        return false;
    worker workers[JOBS_MAX];
    unsigned n = 0;
    for (unsigned i = 0; i < JOBS_MAX; i++)
        workers[i] = (worker){.from = -1, .printed = -1};
    while (n < jobs && start_worker(s, list, all, workers, n))
        n++;
    if (n > 0) {
        bool *have = sim_alloc(list->n * sizeof *have);
        collect(s, workers, n, all, list, results, have, done, self);
        free(have);
    }
    munmap(all, sizeof *all);
    return n > 0;
}

void run_all(const run_settings *s, const load_list *list, unsigned jobs, run_result *results,
             run_done_fn *done, void *self)
{
    if (jobs > list->n)
        jobs = (unsigned)list->n;
    if (jobs > JOBS_MAX)
        jobs = JOBS_MAX;
    if (run_forked(s, list, jobs, results, done, self))
        return;
    bool stop = false; /* no process is to be had */
    for (size_t i = 0; i < list->n; i++) {
        if (!stop && !cmd_interrupted)
            run_one(s, &list->at[i], &results[i]);
        stop = stop || results[i].fatal;
        done(self, i, &results[i]);
    }
}

unsigned run_cores(void)
{
    return os_cores();
}
