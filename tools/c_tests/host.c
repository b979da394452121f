/* host.c - watches an engine in the test's process, and then gives back the process's signals.
 */
#include "sim/engines/outside/guard.h"
#include "sim/engines/outside/outside.h"
#include "sim/os/os.h"
#include "tools/c_tests/inner.h"

#include <assert.h>
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/time.h>
#include <unistd.h>

enum { FAULT_SIGNALS_MAX = 16 };

static int hosted; /* engines; a test can drive several clusters at once */
static struct {
    struct sigaction faults[FAULT_SIGNALS_MAX], alarm;
    stack_t stack;
    struct itimerval timer;
} saved;

static pid_t runner;
static atomic_int *unfinished; /* like `hosted`, but of all processes of the program */

__attribute__((constructor)) static void note_runner(void)
{
    runner = getpid();
    unfinished = os_shared_memory(sizeof *unfinished);
}

pid_t c_test_runner(void)
{
    return runner;
}

int wavetank_test_unfinished(void)
{
    return unfinished ? *unfinished - hosted : 0;
}

static void save_signals(void)
{
    for (int i = 0; outside_fault_signals[i]; i++) {
        assert(i < FAULT_SIGNALS_MAX);
        sigaction(outside_fault_signals[i], NULL, &saved.faults[i]);
    }
    sigaction(SIGALRM, NULL, &saved.alarm);
    sigaltstack(NULL, &saved.stack);
    getitimer(ITIMER_REAL, &saved.timer);
}

static void restore_signals(void)
{
    for (int i = 0; outside_fault_signals[i]; i++)
        sigaction(outside_fault_signals[i], &saved.faults[i], NULL);
    sigaction(SIGALRM, &saved.alarm, NULL);
    sigaltstack(&saved.stack, NULL);
    setitimer(ITIMER_REAL, &saved.timer, NULL);
}

const sim_engine *c_test_host_begin(const sim_engine *engine, wavetank_result *refused)
{
    if (unfinished)
        ++*unfinished;
    if (!hosted++)
        save_signals();
    if (!engine || engine == &sim_engine_native)
        return &sim_engine_native;
    outside_guard_patience(os_is_debugged() ? INT_MAX : OUTSIDE_TIMEOUT_S);
    sim_error error;
    const sim_engine *watched = outside_linked(engine, &error);
    if (!watched) {
        *refused = c_test_result_of_error(WAVETANK_FAILED, &error);
        c_test_host_end();
    }
    return watched;
}

void c_test_host_end(void)
{
    assert(hosted > 0);
    if (unfinished)
        --*unfinished;
    if (!--hosted)
        restore_signals();
}
