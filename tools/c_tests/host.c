/* host.c - watches an engine in the test's process, and then gives back the process's signals.
 */
#include "sim/engines/outside/guard.h"
#include "sim/engines/outside/outside.h"
#include "sim/os/os.h"
#include "tools/c_tests/inner.h"

#include <assert.h>
#include <limits.h>
#include <signal.h>
#include <sys/time.h>

enum { FAULT_SIGNALS_MAX = 16 };

static int hosted; /* engines; a test can drive several clusters at once */
static struct {
    struct sigaction faults[FAULT_SIGNALS_MAX], alarm;
    stack_t stack;
    struct itimerval timer;
} saved;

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
    if (!--hosted)
        restore_signals();
}
