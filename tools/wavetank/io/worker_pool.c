/* worker_pool.c - starts, watches and ends the child processes in which engines run.
 *
 * The parent has three links to each worker: a socket for tasks and replies (the "channel"), a
 * pipe with all that the worker prints, and shared memory, which shows a plug-in's current call
 * even if the worker hangs or dies.  A worker that ends in the middle of a task is "lost".  The
 * "client" is the subcommand that supplies the tasks (see worker_pool.h). */
#include "tools/wavetank/io/worker_pool.h"
#include "sim/base/memory.h"
#include "sim/engines/outside/capture.h"
#include "sim/engines/outside/guard.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/output.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/pool_parts.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    MS = 1000,
    SECOND = 1000 * MS,
    TICK_US = 100 * MS,
    TICK_MAX_US = 2 * TICK_US,
    GRACE_US = 500 * MS,  /* from the signal that should end a call to SIGKILL */
    EXIT_US = 3 * SECOND, /* that a worker has to end by itself */
};

typedef struct shared_state {
    outside_watch watch;
    atomic_bool has_output;     /* the parent holds output of the worker */
    atomic_bool has_new_output; /* of which the worker has no copy */
    atomic_bool is_dismissed;   /* the parent was interrupted, and wants no further reply */
    volatile bool uses_library; /* its task has called a line library directly */
    /* The worker has ended because it has lost a child of its own in this way. */
    volatile bool passes_on_loss;
    volatile int child_status;
    volatile outside_culprit child_culprit;
} shared_state;

typedef struct process {
    pool_worker worker; /* first, so that process_of() can convert */
    struct supervisor *supervisor;
    os_child child;
    int channel;
    outside_output output;
    shared_state *shared;
    uint64_t call, call_us; /* the plug-in's current call, and its duration so far */
    uint64_t task_us, limit_us;
    pool_message task; /* a copy, if the client repeats tasks */
} process;

typedef struct supervisor {
    const pool_client *client;
    process *processes;
    size_t jobs;
    int refusal;      /* errno of a start that failed in this turn */
    bool is_assigned; /* the one task of a client without `schedule` */
} supervisor;

/* In a worker: its connection to the parent. */
static struct {
    shared_state *shared; /* NULL in the main process */
    int channel, output;  /* output: the reading end, only to see whether the pipe is empty */
    bool repeats_task;
} parent;

bool pool_is_in_worker(void)
{
    return parent.shared != NULL;
}

static process *process_of(pool_worker *w)
{
    return (process *)w;
}

/* ---- messages ---------------------------------------------------------------------------- */

/* The struct itself goes first, for its sizes.  One write wakes the receiver once. */
static bool send_message(int channel, const pool_message *m)
{
    sim_text bytes = {0};
    pool_message copy = *m;
    POOL_CLEAR_PADDING(&copy);
    sim_text_add(&bytes, (const char *)&copy, sizeof copy);
    sim_text_add(&bytes, m->head, m->head_bytes);
    for (int i = 0; i < POOL_TEXTS; i++)
        sim_text_add(&bytes, m->texts[i].at, m->texts[i].len);
    const bool sent = cmd_write(channel, bytes.at, bytes.len);
    sim_text_free(&bytes);
    return sent;
}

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

/* False: the other process has ended.  The caller frees the message in either case. */
static bool receive_message(int channel, pool_message *m)
{
    bool whole = read_fully(channel, m, sizeof *m);
    if (!whole)
        *m = (pool_message){0};
    m->head = sim_alloc(m->head_bytes + 1);
    whole = whole && read_fully(channel, m->head, m->head_bytes);
    for (int i = 0; i < POOL_TEXTS; i++) {
        const size_t len = m->texts[i].len;
        m->texts[i] = (sim_text){.at = sim_alloc(len + 1), .len = len, .capacity = len + 1};
        whole = whole && read_fully(channel, m->texts[i].at, len);
    }
    return whole;
}

static pool_message copy_message(const pool_message *m)
{
    pool_message copy = {.head = sim_alloc(m->head_bytes + 1), .head_bytes = m->head_bytes};
    if (m->head_bytes)
        memcpy(copy.head, m->head, m->head_bytes);
    for (int i = 0; i < POOL_TEXTS; i++)
        sim_text_add(&copy.texts[i], m->texts[i].at, m->texts[i].len);
    return copy;
}

void pool_message_free(pool_message *m)
{
    free(m->head);
    for (int i = 0; i < POOL_TEXTS; i++)
        sim_text_free(&m->texts[i]);
}

/* ---- the worker -------------------------------------------------------------------------- */

/* Lets a program see the end of its input, and runs a plug-in's exit handlers. */
static _Noreturn void leave(void)
{
    outside_reuse(false);
    exit(CMD_OK);
}

static void leave_if_dismissed(void)
{
    if (parent.shared && parent.shared->is_dismissed)
        leave();
}

static void send_to_parent(const pool_message *m)
{
    assert(parent.shared);
    if (!send_message(parent.channel, m))
        _exit(CMD_SYSTEM);
}

void pool_reply(const pool_message *reply)
{
    leave_if_dismissed();
    send_to_parent(reply);
}

static void ask_for_output(bool only_new, sim_text *out)
{
    fflush(stdout);
    /* The parent sets the flag before it empties the pipe, so this order misses nothing. */
    struct pollfd unread = {.fd = parent.output, .events = POLLIN};
    if (!parent.shared ||
        (poll(&unread, 1, 0) == 0 &&
         !(only_new ? parent.shared->has_new_output : parent.shared->has_output)))
        return;
    pool_message answer = {.about_output = true, .only_new = only_new};
    send_to_parent(&answer);
    if (!receive_message(parent.channel, &answer))
        _exit(CMD_SYSTEM);
    if (out)
        sim_text_add(out, answer.texts[0].at, answer.texts[0].len);
    pool_message_free(&answer);
}

bool pool_failure_vanished(void)
{
    return parent.repeats_task && outside_failures() == 0; /* it is the worker's first task */
}

void pool_take_output(sim_text *out)
{
    leave_if_dismissed();
    ask_for_output(/*only_new=*/false, out);
}

static void copy_new_output(sim_text *out)
{
    ask_for_output(/*only_new=*/true, out);
}

/* A worker must not keep another one's pipes open, or that one would not see them close. */
static void close_inherited(const supervisor *s)
{
    for (const process *p = s->processes; p < s->processes + s->jobs; p++) {
        if (!p->worker.running)
            continue;
        close(p->channel);
        close(p->output.pipe);
        if (p->child.guard)
            close(p->child.life);
    }
    if (parent.shared) {
        close(parent.channel);
        close(parent.output);
    }
}

/* If the program starts without standard streams, a new descriptor can have their number. */
static int above_streams(int fd)
{
    return fd > STDERR_FILENO ? fd : fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
}

/* Otherwise a library that ends its process with SIGTERM would go on as if it had not. */
static void ignore_unless_own(int number, siginfo_t *info, void *context)
{
    (void)context;
    outside_guard_own_signal(number, info);
}

static _Noreturn void serve(const process *p, int channel, int output)
{
    const pool_client *client = p->supervisor->client;
    close_inherited(p->supervisor);
    parent.shared = p->shared;
    parent.channel = above_streams(channel);
    parent.output = above_streams(p->output.pipe);
    output = above_streams(output);
    dup2(output, STDOUT_FILENO);
    dup2(output, STDERR_FILENO);
    close(output);
    setvbuf(stdout, NULL, _IOLBF, 0);
    outside_guard_share(&p->shared->watch);
    outside_capture_use(copy_new_output);
    signal(SIGTTIN,
           SIG_IGN); /* in its own group, reading the terminal would look like a hang */
    if (client->interactive) {
        cmd_interrupt_once();
        cmd_catch_interrupt();
    } else {
        signal(SIGINT, SIG_IGN);
        sigaction(SIGTERM,
                  &(struct sigaction){.sa_sigaction = ignore_unless_own,
                                      .sa_flags = SA_SIGINFO | SA_RESTART | SA_ONSTACK},
                  NULL);
        cmd_interrupted = false;
        setrlimit(RLIMIT_CORE, &(struct rlimit){0});
    }
    pool_message task;
    for (; receive_message(parent.channel, &task); pool_message_free(&task)) {
        const bool is_direct = client->repeats_tasks && !task.is_repeated;
        parent.repeats_task = task.is_repeated;
        p->shared->uses_library = false;
        line_library_allow(is_direct ? &p->shared->uses_library : NULL);
        client->work(client->self, &task);
    }
    pool_message_free(&task);
    leave();
}

/* ---- starting and ending ----------------------------------------------------------------- */

static void release(process *p)
{
    close(p->channel);
    outside_output_close(&p->output);
    if (p->shared)
        munmap(p->shared, sizeof *p->shared);
    pool_message_free(&p->task);
    *p = (process){.worker.index = p->worker.index, .supervisor = p->supervisor};
}

bool pool_start(pool_worker *w, bool foreign)
{
    process *p = process_of(w);
    if (w->running)
        return true;
    int ends[2] = {-1, -1};
    fflush(NULL);
    p->shared = os_shared_memory(sizeof *p->shared);
    const int output = outside_output_open(&p->output);
    const bool prepared =
        p->shared && output >= 0 && socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0;
    /* The child of a worker stays in that worker's process group. */
    const pid_t pid = prepared ? os_child_start(&p->child, foreign && !parent.shared) : -1;
    if (pid == 0) {
        close(ends[0]);
        serve(p, ends[1], output);
    }
    if (pid < 0)
        p->supervisor->refusal = errno;
    close(ends[1]);
    close(output);
    p->channel = ends[0];
    w->running = pid > 0;
    if (!w->running)
        release(p);
    return w->running;
}

void pool_assign(pool_worker *w, const pool_message *task, uint64_t limit_s)
{
    process *p = process_of(w);
    assert(w->running && !w->busy);
    w->busy = true;
    p->task_us = 0;
    p->limit_us = limit_s * SECOND;
    if (p->supervisor->client->repeats_tasks) {
        pool_message_free(&p->task);
        p->task = copy_message(task);
    }
    send_message(p->channel, task); /* the next wait notices a failure */
}

static void await_exit(process *p)
{
    struct pollfd files[] = {{.fd = p->channel, .events = POLLIN}, {.events = POLLIN}};
    const uint64_t until = cmd_wall_us() + EXIT_US;
    shutdown(p->channel, SHUT_WR);
    while (!files[0].revents && cmd_wall_us() < until) {
        files[1].fd = p->output.pipe;
        poll(files, 2, TICK_US / MS);
        outside_output_read(&p->output);
    }
}

void pool_stop(pool_worker *w)
{
    process *p = process_of(w);
    if (!w->running)
        return;
    if (!w->busy)
        await_exit(p);
    const int status = os_child_end(&p->child);
    /* For example, a sanitizer's report of leaks. */
    if (!w->busy && WIFEXITED(status) && WEXITSTATUS(status) && p->output.kept.len)
        fputs(p->output.kept.at, stderr);
    release(p);
}

/* False: no new worker can be started. */
static bool repeat_task(process *p, pool_message *task, uint64_t limit_us)
{
    task->is_repeated = true;
    if (!pool_start(&p->worker, /*foreign=*/true))
        return false;
    pool_assign(&p->worker, task, limit_us / SECOND);
    return true;
}

static outside_culprit culprit_of(const shared_state *shared, const pool_loss *loss)
{
    if (shared->passes_on_loss)
        return shared->child_culprit;
    const int number = WIFSIGNALED(loss->status) ? WTERMSIG(loss->status) : 0;
    if (loss->hung ||
        (shared->watch.state != OUTSIDE_IDLE && !outside_signal_is_external(number)))
        return OUTSIDE_BY_ENGINE;
    if (WIFEXITED(loss->status) && WEXITSTATUS(loss->status) == CMD_SYSTEM)
        return OUTSIDE_BY_SYSTEM;
    return outside_culprit_of(&shared->watch.evidence, number, outside_is_sanitized());
}

/* Ends the worker, and finds out what has become of it.  The caller frees the loss's output. */
static pool_loss end_lost_worker(process *p, bool is_killed)
{
    const outside_watch *watch = &p->shared->watch;
    pool_loss loss = {.pid = p->child.pid};
    loss.status = os_child_end(&p->child);
    if (p->shared->passes_on_loss)
        loss.status = p->shared->child_status;
    const int number = WIFSIGNALED(loss.status) ? WTERMSIG(loss.status) : 0;
    /* Calls are numbered, and enforce_deadline() notes the one that has taken too long. */
    const bool is_in_overdue_call =
        watch->state != OUTSIDE_IDLE && watch->overdue == watch->calls;
    /* SIGALRM itself kills a worker that has no handler for it, as while a library loads. */
    if (is_in_overdue_call && (is_killed || number == SIGALRM))
        loss.call = watch->function;
    loss.hung = is_killed || loss.call;
    loss.over_limit = is_killed && !loss.call && p->limit_us && p->task_us > p->limit_us;
    loss.culprit = culprit_of(p->shared, &loss);
    memcpy(loss.last_call, watch->evidence.last_call, sizeof loss.last_call);
    if (loss.call)
        snprintf(loss.reason, sizeof loss.reason,
                 "it was killed because it did not return from %s() within %d s", loss.call,
                 outside_watch_limit_s(watch));
    else if (is_killed)
        strcpy(loss.reason, "it was killed at the time limit; see --engine-timeout");
    else if (number)
        snprintf(loss.reason, sizeof loss.reason, "died of signal %d (%s)", number,
                 strsignal(number));
    else
        snprintf(loss.reason, sizeof loss.reason, "ended with code %d",
                 WEXITSTATUS(loss.status));
    sim_text_put(&loss.output, "");
    outside_output_take(&p->output, &loss.output);
    return loss;
}

/* A line library that is called directly takes the worker with it when it crashes or hangs.
 * The task is then repeated with the library in a separate process.  That would not help after
 * the limit of the whole task, or a signal from outside. */
static bool should_repeat(const process *p, const pool_loss *loss)
{
    if (!p->shared->uses_library || cmd_interrupted)
        return false;
    if (loss->hung)
        return loss->call != NULL;
    return !outside_signal_is_external(WIFSIGNALED(loss->status) ? WTERMSIG(loss->status) : 0);
}

/* Repeats the task of a lost worker, or else tells the client.  is_killed: the worker has not
 * ended by itself, but has taken too long. */
static void lose(process *p, bool is_killed)
{
    const pool_client *client = p->supervisor->client;
    pool_loss loss = end_lost_worker(p, is_killed);
    const bool repeats = should_repeat(p, &loss);
    const uint64_t limit_us = p->limit_us;
    pool_message task = p->task;
    p->task = (pool_message){0};
    release(p);
    if (repeats && client->repeat)
        client->repeat(client->self, &p->worker, &loss);
    if (!repeats || !repeat_task(p, &task, limit_us))
        client->lose(client->self, &p->worker, &loss);
    pool_message_free(&task);
    sim_text_free(&loss.output);
}

/* ---- watching ---------------------------------------------------------------------------- */

/* A call that is overdue first gets SIGALRM, with which the guard ends only the current run and
 * can report its events.  A plug-in can block that signal, so SIGKILL follows.  After an
 * interrupt, a long call is not awaited. */
static void enforce_deadline(process *p, uint64_t passed_us)
{
    outside_watch *watch = &p->shared->watch;
    const uint64_t call = watch->calls;
    p->call_us = watch->state != OUTSIDE_IDLE && call == p->call ? p->call_us + passed_us : 0;
    p->call = call;
    p->task_us += passed_us;
    const uint64_t allowed_us = (uint64_t)outside_watch_limit_s(watch) * SECOND;
    if (p->call_us > allowed_us && watch->overdue != call) {
        watch->overdue = call;
        kill(p->child.pid, SIGALRM);
    } else if (p->call_us > (cmd_interrupted ? 0 : allowed_us) + GRACE_US ||
               (p->limit_us && p->task_us > p->limit_us)) {
        lose(p, /*is_killed=*/true);
    }
}

static void answer_about_output(process *p, pool_message *m)
{
    if (m->only_new)
        outside_output_copy_new(&p->output, &m->texts[0]);
    else
        outside_output_take(&p->output, &m->texts[0]);
    p->shared->has_output = p->output.kept.len > 0;
    p->shared->has_new_output = false;
    send_message(p->channel, m);
}

static void receive(process *p)
{
    const pool_client *client = p->supervisor->client;
    pool_message m;
    if (!receive_message(p->channel, &m)) {
        lose(p, /*is_killed=*/false);
    } else if (m.about_output) {
        answer_about_output(p, &m);
    } else {
        p->worker.busy = m.more;
        if (client->receive)
            client->receive(client->self, &p->worker, &m);
    }
    pool_message_free(&m);
}

/* `files`: the results of poll() for its channel and its output.  `tick_us`: the time that
 * counts toward deadlines, or 0 between two ticks. */
static void attend(process *p, const struct pollfd files[2], uint64_t tick_us)
{
    if (files[1].revents) {
        p->shared->has_output = true;
        p->shared->has_new_output = true;
        outside_output_read(&p->output);
    }
    /* A process that a plug-in has started can keep the channel of a dead worker open. */
    const bool ended = tick_us && !files[0].revents && os_child_has_ended(&p->child) &&
                       poll(&(struct pollfd){.fd = p->channel, .events = POLLIN}, 1, 0) == 0;
    if (!p->worker.busy) {
        if (files[0].revents || ended)
            pool_stop(&p->worker);
    } else if (files[0].revents) {
        receive(p);
    } else if (ended) {
        lose(p, /*is_killed=*/false);
    }
    if (p->worker.busy && cmd_interrupted)
        kill(p->child.pid, SIGTERM);
    if (p->worker.busy && tick_us)
        enforce_deadline(p, tick_us);
}

/* Drops the replies of a dismissed worker until it has ended or is idle, or the time is up. */
static void await_dismissed(process *p, uint64_t until_us)
{
    for (bool is_open = true; is_open && p->worker.busy && cmd_wall_us() < until_us;) {
        struct pollfd files[] = {{.fd = p->channel, .events = POLLIN},
                                 {.fd = p->output.pipe, .events = POLLIN}};
        poll(files, 2, TICK_US / MS);
        outside_output_read(&p->output);
        if (!files[0].revents)
            continue;
        pool_message m;
        is_open = receive_message(p->channel, &m);
        if (m.about_output)
            answer_about_output(p, &m);
        else if (is_open)
            p->worker.busy = m.more;
        pool_message_free(&m);
    }
}

/* A library that was built for coverage writes its counters only when its process exits.  So
 * after an interrupt, the workers of a user's engine may finish their current runs. */
static void dismiss_workers(supervisor *s)
{
    const uint64_t until_us = cmd_wall_us() + EXIT_US;
    for (process *p = s->processes; p < s->processes + s->jobs; p++)
        if (p->worker.busy)
            p->shared->is_dismissed = true;
    for (process *p = s->processes; p < s->processes + s->jobs; p++)
        if (p->child.guard)
            await_dismissed(p, until_us);
}

/* ---- the loop ---------------------------------------------------------------------------- */

/* A search must not outlive the test runner that has started it.  At its timeout, `go test`
 * ends the runner without any clean-up, and a killed runner cannot send a signal either.  But
 * each runner reads standard output and standard error through one pipe or socket, and the
 * system closes its end however it dies.  A search prints nothing until it is over, so it would
 * not notice that by a failed write.  Watching the parent process instead would end a search
 * that was left in the background on purpose, and miss the runner behind a wrapper script. */
static bool has_one_reader(void)
{
    struct stat out, err;
    return fstat(STDOUT_FILENO, &out) == 0 && fstat(STDERR_FILENO, &err) == 0 &&
           (S_ISFIFO(out.st_mode) || S_ISSOCK(out.st_mode)) && out.st_dev == err.st_dev &&
           out.st_ino == err.st_ino;
}

static bool reader_has_ended(void)
{
    struct pollfd out = {.fd = STDOUT_FILENO, .events = POLLOUT};
    return poll(&out, 1, 0) > 0 && out.revents & (POLLERR | POLLHUP);
}

static bool must_stop(const pool_client *client)
{
    return cmd_interrupted && !client->interactive;
}

/* Fills two `files` for each worker.  Returns whether any is busy. */
static bool schedule_all(supervisor *s, struct pollfd *files)
{
    const pool_client *client = s->client;
    bool busy = false;
    s->refusal = 0;
    pool_worker *first = &s->processes[0].worker;
    if (client->schedule) {
        for (size_t i = 0; i < s->jobs; i++)
            client->schedule(client->self, &s->processes[i].worker);
    } else if (!s->is_assigned && pool_start(first, client->foreign)) {
        pool_assign(first, &(pool_message){0}, client->limit_s);
        s->is_assigned = true;
    }
    for (const process *p = s->processes; p < s->processes + s->jobs; p++) {
        const bool running = p->worker.running;
        *files++ = (struct pollfd){.fd = running ? p->channel : -1, .events = POLLIN};
        *files++ = (struct pollfd){.fd = running ? p->output.pipe : -1, .events = POLLIN};
        busy |= p->worker.busy;
    }
    return busy;
}

bool pool_run(const pool_client *client)
{
    /* A worker takes three descriptors, and this process needs some for its own files. */
    const size_t descriptors = (size_t)sysconf(_SC_OPEN_MAX), most = descriptors / 4 + 1;
    const size_t wanted = client->schedule ? client->jobs : 1;
    const size_t jobs = wanted < most ? wanted : most;
    supervisor s = {
        .client = client, .jobs = jobs, .processes = sim_alloc(jobs * sizeof *s.processes)};
    struct pollfd *files = sim_alloc(2 * jobs * sizeof *files);
    for (size_t i = 0; i < jobs; i++)
        s.processes[i] = (process){.worker.index = i, .supervisor = &s};
    const bool shows = client->describe && !client->hides_line && pool_can_show_progress();
    const bool watches_reader = client->ends_with_reader && has_one_reader();
    uint64_t ticked = cmd_wall_us(), tick_us = 0;
    while (!must_stop(client) && schedule_all(&s, files)) {
        if (shows && (tick_us || !pool_is_progress_shown()))
            pool_show_progress(client);
        else if (!shows && client->logs_progress)
            pool_log_progress(client);
        poll(files, (nfds_t)(2 * jobs), TICK_US / MS);
        /* Before any reply is read: `go test` also deletes the engine, which is no finding. */
        if (watches_reader && !cmd_interrupted && reader_has_ended())
            (void)raise(SIGTERM);
        /* A tick counts at most double.  While this process is suspended or cannot print, a
         * worker may be waiting for it, which is no hang. */
        const uint64_t passed = cmd_wall_us() - ticked;
        tick_us = 0;
        if (passed >= TICK_US) {
            tick_us = passed < TICK_MAX_US ? passed : TICK_MAX_US;
            ticked += passed;
        }
        for (size_t i = 0; i < jobs && !must_stop(client); i++)
            if (s.processes[i].worker.running)
                attend(&s.processes[i], &files[2 * i], tick_us);
    }
    dismiss_workers(&s);
    for (size_t i = 0; i < jobs; i++)
        pool_stop(&s.processes[i].worker);
    if (shows)
        pool_clear_progress();
    free(files);
    free(s.processes);
    errno = s.refusal;
    return !s.refusal || must_stop(client);
}

int pool_report_refusal(void)
{
    cmd_message("cannot start a process for the engine: %s", strerror(errno));
    return CMD_SYSTEM;
}

void pool_explain_loss(const pool_loss *loss, const char *during, sim_text *out)
{
    char words[OUTSIDE_WORDS_BYTES];
    outside_culprit_words(loss->culprit, loss->last_call, words);
    sim_text_format(out, "wavetank %s %s: %s", loss->reason, during, words);
}

int pool_report_loss(const pool_loss *loss, const char *during)
{
    pool_clear_progress();
    sim_text text = sim_text_of("");
    sim_text_plain(&text, loss->output.at, loss->output.len);
    fputs(text.at, stderr);
    sim_text_clear(&text);
    pool_explain_loss(loss, during, &text);
    cmd_message("%s", text.at);
    sim_text_free(&text);
    return CMD_SYSTEM;
}

void pool_end_unless_engine_failed(const pool_loss *loss)
{
    if (loss->culprit == OUTSIDE_BY_ENGINE)
        return;
    if (!parent.shared)
        exit(pool_report_loss(loss, "during a run"));
    /* The parent reports the loss, even if these last words cannot be printed. */
    (void)cmd_write(STDERR_FILENO, loss->output.at, loss->output.len);
    parent.shared->child_status = loss->status;
    parent.shared->child_culprit = loss->culprit;
    memcpy(parent.shared->watch.evidence.last_call, loss->last_call, sizeof loss->last_call);
    parent.shared->passes_on_loss = true;
    _exit(CMD_SYSTEM);
}
