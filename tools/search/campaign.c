/* campaign.c - hands out search and shrink tasks to workers, and collects their results. */
#include "sim/base/memory.h"
#include "sim/engines/outside/outside.h"
#include "sim/os/os.h"
#include "tools/io/terminal.h"
#include "tools/search/search_worker.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    TICK_MS = 100,
    OVERTIME_MIN_US = 2000000, /* for shrinking, after --for has run out */
    EXAMPLES_SLOW = 2,         /* per cause, if the engine is a program */
    CRASHES_MAX = 1000,        /* per worker: a plug-in leaks its memory in each */
};

typedef struct worker {
    pid_t pid; /* 0: not running */
    int channel;
    enum { IDLE, SEARCHING, SHRINKING } state;
    size_t finding; /* with `seed`, the example that it shrinks */
    uint64_t seed, runs_before;
    sim_us since;
    uint32_t crashes;
} worker;

typedef struct crew {
    campaign *campaign;
    worker *workers;
    worker_board *board;
    sim_us time_in[SHRINKING + 1]; /* by state, over all workers */
    bool abandoned;                /* a task was killed */
    int code;
} crew;

/* ---- processes --------------------------------------------------------------------------- */

static bool start_worker(crew *all, worker *w)
{
    int ends[2];
    const pid_t pid = socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0 ? fork() : -1;
    if (pid < 0) {
        cmd_message("cannot start a job: %s", strerror(errno));
        all->code = CMD_SYSTEM;
        return false;
    }
    if (pid == 0) {
        close(ends[0]);
        for (size_t i = 0; i < all->campaign->jobs; i++)
            if (all->workers[i].pid)
                close(all->workers[i].channel);
        worker_serve(all->campaign, all->board, (size_t)(w - all->workers), ends[1]);
    }
    close(ends[1]);
    *w = (worker){.pid = pid, .channel = ends[0]};
    return true;
}

static void stop_worker(crew *all, worker *w)
{
    if (!w->pid)
        return;
    if (w->state != IDLE) {
        kill(w->pid, SIGKILL);
        all->abandoned = true;
    }
    close(w->channel);
    while (waitpid(w->pid, NULL, 0) < 0 && errno == EINTR)
        ;
    *w = (worker){0};
}

/* ---- results ----------------------------------------------------------------------------- */

static void record_failure(crew *all, const worker_message *found, const char *text)
{
    static const search_verdict unrepeatable = {
        .title = "not repeatable",
        .cause = "not repeatable",
        .message = "a run failed, but not when it was repeated; the engine may use a clock, "
                   "its own random numbers, or state from an earlier run",
    };
    const bool repeats = found->verdict.result >= VERDICT_VIOLATION;
    const search_verdict *v = repeats ? &found->verdict : &unrepeatable;
    campaign_finding *f = campaign_finding_of(all->campaign, v->cause, v->title);
    if (repeats && v->result != VERDICT_HANG && !found->isolate)
        f->examples_max =
            outside_is_process(sim_engine_used()) ? EXAMPLES_SLOW : CAMPAIGN_EXAMPLES_MAX;
    campaign_example *e = campaign_add_example(f, found->seed, text, v->message);
    if (e) {
        e->isolate = found->isolate;
        e->taken = e->shrunk = f->known || !repeats;
    }
    if (!f->runs++)
        cmd_worsen(&all->code, campaign_write_finding(all->campaign, f));
}

/* NULL if the worker is not shrinking, or if lower seeds have displaced its example. */
static campaign_example *example_of(const crew *all, const worker *w)
{
    campaign_finding *f = w->state == SHRINKING ? &all->campaign->findings[w->finding] : NULL;
    for (uint32_t i = 0; f && i < f->examples_n; i++)
        if (f->examples[i].seed == w->seed)
            return &f->examples[i];
    return NULL;
}

/* The engine has killed the worker.  Its work is repeated with one process per trial. */
static void recover(crew *all, worker *w)
{
    const campaign *c = all->campaign;
    const worker_slot *slot = &all->board->slots[w - all->workers];
    campaign_example *e = example_of(all, w);
    if (e) {
        e->taken = e->isolate;
        e->isolate = true;
    } else if (slot->totals.runs > w->runs_before) {
        worker_message found = {.seed = slot->run.seed, .isolate = true};
        sim_text text = {0};
        search_run_write(&c->space, &slot->run, &text);
        worker_judge_isolated(&(search_trial){.text = text.at, .bugs = c->bugs},
                              &found.verdict);
        record_failure(all, &found, text.at);
        sim_text_free(&text);
    } else if (w->state == SEARCHING) {
        all->code = cmd_system_failed("a job ended before its first run");
    }
    w->state = IDLE;
    stop_worker(all, w);
}

static void receive(crew *all, worker *w)
{
    const campaign *c = all->campaign;
    campaign_example *e = example_of(all, w);
    worker_message message;
    sim_text text = {0};
    if (!worker_receive(w->channel, &message, sizeof message, &text)) {
        recover(all, w);
    } else if (message.kind == WORKER_FOUND) {
        w->crashes += message.verdict.result == VERDICT_CRASH;
        record_failure(all, &message, text.at);
    } else if (message.kind == WORKER_IMPROVED && e) {
        sim_text_clear(&e->text);
        sim_text_put(&e->text, text.at);
        sim_text_clear(&e->message);
        sim_text_put(&e->message, message.verdict.message);
        e->cost = message.cost;
    } else if (message.kind == WORKER_DONE) {
        if (e) {
            e->shrunk = true;
            cmd_worsen(&all->code, campaign_write_finding(c, &c->findings[w->finding]));
        }
        all->time_in[w->state] += cmd_wall_us() - w->since;
        w->state = IDLE;
        if (w->crashes >= CRASHES_MAX)
            stop_worker(all, w);
    }
    sim_text_free(&text);
}

/* ---- scheduling -------------------------------------------------------------------------- */

static bool has_seeds(const crew *all)
{
    uint64_t seed;
    return worker_seed_at(all->campaign, all->board->taken, &seed);
}

static bool may_search(const crew *all)
{
    const campaign *c = all->campaign;
    return has_seeds(all) && (!c->duration || c->elapsed < c->duration);
}

static bool may_shrink(const campaign *c)
{
    return !c->duration || c->elapsed < c->duration + c->duration / 4 + OVERTIME_MIN_US;
}

/* Every finding's first example comes before any second one. */
static campaign_example *next_example(const campaign *c, size_t *finding)
{
    for (uint32_t rank = 0; rank < CAMPAIGN_EXAMPLES_MAX; rank++) {
        for (*finding = 0; *finding < c->findings_n; ++*finding) {
            campaign_finding *f = &c->findings[*finding];
            if (rank < f->examples_n && !f->examples[rank].taken)
                return &f->examples[rank];
        }
    }
    return NULL;
}

/* While there are seeds to run, shrinking gets at most half of the time. */
static void assign(crew *all, worker *w)
{
    const campaign *c = all->campaign;
    const bool searches = may_search(all);
    const bool shrinks =
        searches ? all->time_in[SHRINKING] <= all->time_in[SEARCHING] : may_shrink(c);
    size_t finding = 0;
    campaign_example *e = shrinks ? next_example(c, &finding) : NULL;
    if ((!e && !searches) || (!w->pid && !start_worker(all, w)))
        return;
    w->state = e ? SHRINKING : SEARCHING;
    w->since = cmd_wall_us();
    w->runs_before = all->board->slots[w - all->workers].totals.runs;
    if (e) {
        e->taken = true;
        w->finding = finding;
        w->seed = e->seed;
    }
    const worker_message task = {.kind = e ? WORKER_SHRINK : WORKER_SEARCH,
                                 .isolate = e && e->isolate};
    /* receive() notices a failure. */
    worker_send(w->channel, &task, sizeof task, e ? e->text.at : "");
}

/* Returns false when no work is left.  A search task is always awaited, even after the time has
 * run out, because a hang shows only at the engine's timeout. */
static bool take_turn(crew *all, struct pollfd *channels)
{
    const campaign *c = all->campaign;
    bool busy = false;
    for (size_t i = 0; i < c->jobs && !all->code; i++) {
        worker *w = &all->workers[i];
        if (w->state == SHRINKING && !may_shrink(c))
            stop_worker(all, w);
        if (w->state == IDLE)
            assign(all, w);
        channels[i] =
            (struct pollfd){.fd = w->state == IDLE ? -1 : w->channel, .events = POLLIN};
        busy |= w->state != IDLE;
    }
    if (busy && !all->code && poll(channels, (nfds_t)c->jobs, TICK_MS) > 0)
        for (size_t i = 0; i < c->jobs && !cmd_interrupted; i++)
            if (channels[i].revents)
                receive(all, &all->workers[i]);
    return busy;
}

static void add_up(const crew *all)
{
    campaign *c = all->campaign;
    c->totals = (campaign_totals){0};
    for (size_t i = 0; i < c->jobs; i++)
        campaign_add_totals(&c->totals, &all->board->slots[i].totals);
}

int campaign_run(campaign *c)
{
    const size_t jobs = (size_t)c->jobs;
    const size_t board_bytes = sizeof(worker_board) + jobs * sizeof(worker_slot);
    crew all = {.campaign = c, .board = os_shared_memory(board_bytes)};
    if (!all.board)
        return cmd_system_failed("out of memory");
    all.workers = sim_alloc(jobs * sizeof *all.workers);
    struct pollfd *channels = sim_alloc(jobs * sizeof *channels);
    const bool live = isatty(STDOUT_FILENO) && !terminal_is_dumb() && !c->json;
    const uint64_t began = cmd_wall_us();
    cmd_catch_interrupt();
    for (sim_us shown = 0; !all.code && !cmd_interrupted && take_turn(&all, channels);) {
        c->elapsed = cmd_wall_us() - began;
        if (live && (c->elapsed - shown) / SEARCH_MS >= TICK_MS) {
            shown = c->elapsed;
            add_up(&all);
            campaign_show_progress(c, !may_search(&all));
        }
    }
    for (size_t i = 0; i < jobs; i++)
        stop_worker(&all, &all.workers[i]);
    if (live)
        terminal_clear_line();
    add_up(&all);
    size_t unused;
    c->complete = !all.abandoned && !has_seeds(&all) && !next_example(c, &unused);
    munmap(all.board, board_bytes);
    free(all.workers);
    free(channels);
    return all.code;
}
