/* orphans.c - see orphans.h. */
#include "sim/os/orphans.h"

#if defined(__linux__) && !defined(OS_POSIX_ONLY)
#include <dirent.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

void os_adopt_orphans(void)
{
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    prctl(PR_SET_PDEATHSIG, SIGTERM);
}

/* A child keeps its ID until we collect it, so a signal to that ID reaches no other process. */
static bool is_child(pid_t id)
{
    siginfo_t info;
    return id > 0 && waitid(P_PID, (id_t)id, &info, WEXITED | WNOHANG | WNOWAIT) == 0;
}

/* Returns whether there was one. */
static bool kill_children(void)
{
    DIR *processes = opendir("/proc");
    bool has_killed = false;
    for (const struct dirent *e; processes && (e = readdir(processes));) {
        const pid_t id = (pid_t)strtol(e->d_name, NULL, 10);
        if (is_child(id) && getsid(id) == getsid(0) && kill(id, SIGKILL) == 0)
            has_killed = true;
    }
    if (processes)
        closedir(processes);
    return has_killed;
}

/* It never waits for one particular child, because a traced one can only be collected after
 * its debugger has ended. */
void os_end_children(void)
{
    enum { ROUNDS_MAX = 1000, PAUSE_MS = 5 };
    for (int round = 0; round < ROUNDS_MAX && kill_children(); round++) {
        poll(NULL, 0, PAUSE_MS);
        while (waitpid(-1, NULL, WNOHANG) > 0)
            continue;
    }
}
#else
void os_adopt_orphans(void) {}

void os_end_children(void) {}
#endif
