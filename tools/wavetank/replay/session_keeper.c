/* session_keeper.c - see session_keeper.h. */
#include "tools/wavetank/replay/session_keeper.h"
#include "sim/os/orphans.h"
#include "sim/os/os.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>
#ifdef WITH_GCOV
#include <gcov.h>
#endif

_Noreturn void session_keeper_exit(int code)
{
#ifdef WITH_GCOV
    __gcov_dump();
#endif
    _exit(code);
}

/* ---- signals ---- */

static const int endings[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
enum { ENDINGS = sizeof endings / sizeof *endings };

/* Wavetank passes an ending on to the keeper, and the keeper to the session. */
static volatile sig_atomic_t child_id, signal_for_child, ending;

static void pass_on(int number, siginfo_t *info, void *context)
{
    (void)context;
    const bool is_ctrl_c = number == SIGINT && !info->si_pid;
    if (is_ctrl_c)
        return;
    ending = number;
    kill(child_id, signal_for_child);
}

/* The endings are blocked before and after, so pass_on() runs only while the ID is the child's.
 * Returns whether the child has succeeded. */
static bool await_child(os_child *child, int number, const sigset_t *usual)
{
    sigset_t blocked;
    if (!child->pid)
        return false;
    child_id = child->pid;
    signal_for_child = number;
    sigprocmask(SIG_SETMASK, usual, &blocked);
    os_child_wait(child);
    sigprocmask(SIG_SETMASK, &blocked, NULL);
    return os_child_end(child) == 0;
}

/* ---- the terminal ---- */

typedef struct saved_terminal {
    int file; /* -1: there is nothing to restore */
    struct termios modes;
} saved_terminal;

/* While Wavetank is a job in the background, the terminal is the shell's. */
static bool is_used_by_others(int terminal)
{
    const pid_t group = tcgetpgrp(terminal);
    return group > 0 && group != getpgrp() && (kill(-group, 0) == 0 || errno != ESRCH);
}

static saved_terminal save_terminal(void)
{
    saved_terminal saved = {
        .file = isatty(STDIN_FILENO) ? STDIN_FILENO : open("/dev/tty", O_RDWR | O_CLOEXEC)};
    if (tcgetattr(saved.file, &saved.modes) != 0 || is_used_by_others(saved.file))
        saved.file = -1;
    return saved;
}

static void restore_terminal(const saved_terminal *saved)
{
    if (saved->file < 0 || is_used_by_others(saved->file))
        return;
    (void)signal(SIGTTOU, SIG_IGN); /* the engine's group may still be in the foreground */
    tcsetpgrp(saved->file, getpgrp());
    tcsetattr(saved->file, TCSANOW, &saved->modes);
}

/* ---- the three processes ---- */

static _Noreturn void be_session(bool (*session)(void), const sigset_t *usual)
{
    for (int i = 0; i < ENDINGS; i++)
        (void)signal(endings[i], endings[i] == SIGINT ? SIG_IGN : SIG_DFL);
    sigprocmask(SIG_SETMASK, usual, NULL);
    session_keeper_exit(session() ? EXIT_SUCCESS : EXIT_FAILURE);
}

static _Noreturn void be_keeper(bool (*session)(void), const sigset_t *usual)
{
    os_child child;
    os_adopt_orphans();
    const saved_terminal terminal = save_terminal();
    if (os_child_start(&child, false) == 0)
        be_session(session, usual);
    const bool has_succeeded = await_child(&child, SIGKILL, usual);
    os_end_children();
    restore_terminal(&terminal);
    session_keeper_exit(has_succeeded ? EXIT_SUCCESS : EXIT_FAILURE);
}

bool session_keeper_run(bool (*session)(void))
{
    const struct sigaction action = {.sa_sigaction = pass_on, .sa_flags = SA_SIGINFO};
    struct sigaction before[ENDINGS];
    sigset_t blocked, usual;
    sigemptyset(&blocked);
    for (int i = 0; i < ENDINGS; i++)
        sigaddset(&blocked, endings[i]);
    sigprocmask(SIG_BLOCK, &blocked, &usual);
    for (int i = 0; i < ENDINGS; i++)
        sigaction(endings[i], &action, &before[i]);

    os_child keeper;
    if (os_child_start(&keeper, false) == 0)
        be_keeper(session, &usual);
    const bool has_succeeded = await_child(&keeper, SIGTERM, &usual);

    for (int i = 0; i < ENDINGS; i++)
        sigaction(endings[i], &before[i], NULL);
    if (ending) {
        (void)signal(ending, SIG_DFL);
        (void)raise(ending);
    }
    sigprocmask(SIG_SETMASK, &usual, NULL);
    return has_succeeded;
}
