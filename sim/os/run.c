/* run.c - see run.h. */
#include "sim/os/run.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LOOK_MS = 100, LOOK_AFTER_OUTPUT_MS = 1 };

static _Noreturn void become(const os_program *program, int output)
{
    const int nothing = open("/dev/null", O_RDWR | O_CLOEXEC);
    if (nothing < 0 || dup2(output, STDOUT_FILENO) < 0 || dup2(nothing, STDIN_FILENO) < 0 ||
        dup2(program->drops_errors ? nothing : output, STDERR_FILENO) < 0)
        _exit(OS_NOT_PREPARED);
    if (program->folder && chdir(program->folder) != 0)
        _exit(OS_NOT_PREPARED);
    if (program->value && setenv(program->variable, program->value, 1) != 0)
        _exit(OS_NOT_PREPARED);
    execvp(program->argv[0], (char *const *)program->argv);
    _exit(OS_NOT_FOUND);
}

/* Like os_child_start() with a group, but nothing kills the child when this process ends. */
static pid_t start_unguarded(os_child *child)
{
    const pid_t pid = fork();
    if (pid == 0)
        setpgid(0, 0);
    *child = (os_child){.pid = pid > 0 ? pid : 0};
    return pid;
}

os_running os_run_start(const os_program *program)
{
    os_running running = {.ends_by_itself = program->ends_by_itself,
                          .is_cancelled = program->is_cancelled};
    int ends[2];
    if (!os_pipe(ends))
        return (os_running){.error = errno};
    const pid_t pid = program->ends_by_itself
                          ? start_unguarded(&running.child)
                          : os_child_start(&running.child, /*own_group=*/true);
    if (pid == 0)
        become(program, ends[1]);
    if (pid < 0) {
        running.error = errno;
        close(ends[0]);
    }
    close(ends[1]);
    running.output = ends[0];
    return running;
}

/* Returns false at the end of the output. */
static bool read_piece(int from, sim_text *output)
{
    char piece[4096];
    const ssize_t n = read(from, piece, sizeof piece);
    if (n > 0)
        sim_text_add(output, piece, (size_t)n);
    return n > 0 || (n < 0 && errno == EINTR);
}

/* Returns false if the run is cancelled.  The end of the output is not the end of the program:
 * it may close its output early, or leave it open in a process that it has started. */
static bool collect(const os_running *running, sim_text *output)
{
    struct pollfd from = {.fd = running->output, .events = POLLIN};
    while (!running->is_cancelled || !running->is_cancelled()) {
        const bool has_ended = os_child_has_ended(&running->child);
        const int patience_ms = from.fd < 0 ? LOOK_AFTER_OUTPUT_MS : LOOK_MS;
        const int ready = poll(&from, 1, has_ended ? 0 : patience_ms);
        if (ready == 0 && has_ended)
            return true;
        if (ready > 0 && !read_piece(from.fd, output))
            from.fd = -1; /* poll() then only waits */
    }
    return false;
}

static os_ending await_ending(const os_child *child)
{
    siginfo_t info = {0};
    while (waitid(P_PID, (id_t)child->pid, &info, WEXITED | WNOWAIT) != 0) {
        if (errno != EINTR)
            return (os_ending){.code = -1, .error = errno};
    }
    if (info.si_code == CLD_EXITED)
        return (os_ending){.code = info.si_status};
    return (os_ending){.code = -1, .signal = info.si_status};
}

os_ending os_run_finish(os_running *running, sim_text *output)
{
    sim_text_put(output, "");
    if (running->error)
        return (os_ending){.code = -1, .error = running->error};
    const bool has_ended = collect(running, output);
    if (!has_ended && !running->ends_by_itself)
        kill(running->child.pid, SIGKILL);
    close(running->output);
    const os_ending ending = await_ending(&running->child);
    os_child_end(&running->child);
    return ending;
}

os_ending os_run(const os_program *program, sim_text *output)
{
    os_running running = os_run_start(program);
    return os_run_finish(&running, output);
}
