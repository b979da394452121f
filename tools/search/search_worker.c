/* search_worker.c - runs seeds and shrinks scenarios in a child process. */
#include "tools/search/search_worker.h"
#include "scenarios/search/shrinker.h"
#include "scenarios/search/situations.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/outside.h"
#include "sim/os/os.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    SLICE_US = 50000,       /* of one search task */
    EFFORT = 2000000,       /* events for shrinking one example */
    EFFORT_SLOW = 200000,   /* the same where a trial needs another process */
    EFFORT_BY_REQUEST = 20, /* factor for `wavetank shrink` */
};

/* ---- messages ---------------------------------------------------------------------------- */

static bool read_fully(int channel, void *to, size_t len)
{
    for (size_t done = 0; done < len;) {
        const ssize_t n = read(channel, (char *)to + done, len - done);
        if (n > 0)
            done += (size_t)n;
        else if (n == 0 || errno != EINTR)
            return false;
    }
    return true;
}

bool worker_send(int channel, const void *message, size_t bytes, const char *text)
{
    const size_t len = strlen(text);
    sim_text packet = {0};
    sim_text_add(&packet, message, bytes);
    sim_text_add(&packet, (const char *)&len, sizeof len);
    sim_text_add(&packet, text, len);
    const bool sent = cmd_write(channel, packet.at, packet.len);
    sim_text_free(&packet);
    return sent;
}

bool worker_receive(int channel, void *message, size_t bytes, sim_text *text)
{
    if (!read_fully(channel, message, bytes) ||
        !read_fully(channel, &text->len, sizeof text->len))
        return false;
    text->at = sim_grow(text->at, &text->capacity, text->len + 1, 1);
    text->at[text->len] = '\0';
    return read_fully(channel, text->at, text->len);
}

/* ---- the engine's output ----------------------------------------------------------------- */

/* Sends what a plug-in prints to a file, and leaves interrupts to the main process. */
static void become_child(int output)
{
    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    setrlimit(RLIMIT_CORE, &(struct rlimit){0});
    dup2(output, STDOUT_FILENO);
    dup2(output, STDERR_FILENO);
}

static void discard_output(void)
{
    if (lseek(STDERR_FILENO, 0, SEEK_CUR) > 0 && ftruncate(STDERR_FILENO, 0) == 0)
        lseek(STDERR_FILENO, 0, SEEK_SET);
}

static void add_output(int output, search_verdict *verdict)
{
    enum { TAIL = 4096 };
    char tail[TAIL + 1] = "";
    const off_t end = lseek(output, 0, SEEK_CUR);
    if (pread(output, tail, TAIL, end > TAIL ? end - TAIL : 0) > 0)
        search_add_crash_output(verdict, tail);
}

static _Noreturn void out_of_resources(void)
{
    cmd_message("cannot start a process for the engine: %s", strerror(errno));
    exit(CMD_SYSTEM);
}

/* ---- judging ----------------------------------------------------------------------------- */

static void judge_here(const search_trial *trial, search_verdict *out)
{
    discard_output();
    search_judge(trial, out);
    if (out->result == VERDICT_CRASH)
        add_output(STDERR_FILENO, out);
}

void worker_describe_death(int status, search_verdict *out)
{
    *out = (search_verdict){.result = VERDICT_CRASH, .title = "engine failure", .events = 200};
    const bool signaled = WIFSIGNALED(status);
    snprintf(out->message, sizeof out->message, "the engine ended the process with %s %d",
             signaled ? "signal" : "exit code",
             signaled ? WTERMSIG(status) : WEXITSTATUS(status));
    memcpy(out->cause, out->message, sizeof out->cause);
}

void worker_judge_isolated(const search_trial *trial, search_verdict *out)
{
    int ends[2], status = 0;
    const int output = os_scratch_file();
    outside_reuse(false);
    const pid_t pid = output >= 0 && os_pipe(ends) ? fork() : -1;
    if (pid < 0)
        out_of_resources();
    if (pid == 0) {
        become_child(output);
        judge_here(trial, out);
        _exit(!cmd_write(ends[1], (const char *)out, sizeof *out));
    }
    close(ends[1]);
    const bool answered = read_fully(ends[0], out, sizeof *out);
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        ;
    if (!answered) {
        worker_describe_death(status, out);
        add_output(output, out);
    }
    close(ends[0]);
    close(output);
}

/* ---- tasks ------------------------------------------------------------------------------- */

bool worker_seed_at(const campaign *c, uint64_t position, uint64_t *seed)
{
    const uint64_t offset = position * c->shards + c->shard - 1;
    *seed = c->first_seed + offset;
    return c->searches && offset <= c->last_seed - c->first_seed;
}

static void reply(int channel, const worker_message *message, const char *text)
{
    if (!worker_send(channel, message, sizeof *message, text))
        _exit(CMD_OK);
}

static void report_failure(const campaign *c, const search_run *run, int channel)
{
    worker_message found = {.kind = WORKER_FOUND, .seed = run->seed};
    sim_text text = {0};
    search_run_write(&c->space, run, &text);
    judge_here(&(search_trial){.text = text.at, .bugs = c->bugs}, &found.verdict);
    reply(channel, &found, text.at);
    sim_text_free(&text);
}

static void search(const campaign *c, worker_board *board, worker_slot *slot, int channel)
{
    campaign_totals *totals = &slot->totals;
    search_coverage coverage = {.reached = totals->reached};
    const uint64_t until = cmd_wall_us() + SLICE_US;
    uint64_t seed;
    discard_output();
    while (cmd_wall_us() < until && worker_seed_at(c, board->taken++, &seed)) {
        /* An observer slows a run down, so it is left out once it has seen everything. */
        const sim_observer observer = search_coverage_observer(&coverage);
        const bool observed = c->situations & ~coverage.reached;
        totals->runs++;
        const search_ending ending =
            search_run_seed(&c->space, seed, observed ? &observer : NULL, &slot->run);
        totals->commands += slot->run.moves_n;
        totals->events += slot->run.events;
        totals->cut_short += ending == SEARCH_CUT_SHORT;
        totals->reached = coverage.reached;
        if (ending == SEARCH_FAILED)
            report_failure(c, &slot->run, channel);
    }
}

static void report_improvement(void *channel, const char *text, const search_verdict *verdict,
                               uint64_t cost)
{
    const worker_message message = {.kind = WORKER_IMPROVED, .cost = cost, .verdict = *verdict};
    reply(*(int *)channel, &message, text);
}

static void shrink(const campaign *c, const char *text, bool isolate, int channel)
{
    const uint64_t effort =
        isolate || outside_is_process(sim_engine_used()) ? EFFORT_SLOW : EFFORT;
    search_shrink(&(search_shrink_job){
        .text = text,
        .bugs = c->bugs,
        .judge = isolate ? worker_judge_isolated : judge_here,
        .effort = c->searches ? effort : effort * EFFORT_BY_REQUEST,
        .improved = report_improvement,
        .self = &channel,
    });
    if (isolate)
        outside_reuse(true);
}

_Noreturn void worker_serve(const campaign *c, worker_board *board, size_t slot, int channel)
{
    worker_message task;
    sim_text text = {0};
    const int output = os_scratch_file();
    if (output < 0)
        out_of_resources();
    become_child(output);
    outside_reuse(true);
    while (worker_receive(channel, &task, sizeof task, &text)) {
        if (task.kind == WORKER_SEARCH)
            search(c, board, &board->slots[slot], channel);
        else
            shrink(c, text.at, task.isolate, channel);
        reply(channel, &(worker_message){.kind = WORKER_DONE}, "");
    }
    outside_reuse(false);
    sim_text_free(&text);
    exit(CMD_OK);
}
