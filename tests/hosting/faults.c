/* faults.c - makes the program fail in its own code, for test_own_faults.py.
 *
 * The linker's --wrap leads the calls of a few functions here.  FAULT="checker assert" makes
 * the checker fail an assertion, and FAULT="core segv" gives the built-in core SIGSEGV. */
#include "raft/raft.h"
#include "scenarios/search/story.h"
#include "sim/base/memory.h"
#include "sim/checker/inner.h"
#include "sim/node/node.h"
#include "traces/text/harm.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

static void fail_if_asked(const char *place)
{
    const char *fault = getenv("FAULT");
    if (!fault || strncmp(fault, place, strlen(place)) != 0)
        return;
    const char *how = fault + strlen(place);
    if (strcmp(how, " abort") == 0)
        abort();
    if (strcmp(how, " segv") == 0)
        (void)raise(SIGSEGV);
    if (strcmp(how, " kill") == 0)
        (void)raise(SIGKILL);
    if (strcmp(how, " memory") == 0)
        sim_more(0, SIZE_MAX, 2);
    assert(false && "a planted fault");
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
__typeof__(raft_step) __wrap_wavetank_raft_step, __real_wavetank_raft_step;
__typeof__(sim_arm) __wrap_sim_arm, __real_sim_arm;
__typeof__(check_term) __wrap_check_term, __real_check_term;
__typeof__(trace_harm_report) __wrap_trace_harm_report, __real_trace_harm_report;
__typeof__(search_write_story) __wrap_search_write_story, __real_search_write_story;

const raft_effects *__wrap_wavetank_raft_step(raft *r, const raft_event *event)
{
    if (event->kind == RAFT_EV_TIMER)
        fail_if_asked("core");
    return __real_wavetank_raft_step(r, event);
}

void __wrap_sim_arm(sim *t, sim_node *n, sim_timer timer, sim_us min, sim_us max,
                    uint64_t cause)
{
    fail_if_asked("simulator");
    __real_sim_arm(t, n, timer, min, max, cause);
}

bool __wrap_check_term(sim_check *c, const sim_event *event)
{
    fail_if_asked("checker");
    return __real_check_term(c, event);
}

void __wrap_trace_harm_report(const trace *t, const trace_event *violation, bool colour,
                              sim_text *out)
{
    fail_if_asked("report");
    __real_trace_harm_report(t, violation, colour, out);
}

void __wrap_search_write_story(const char *text, const search_outline *outline, sim_text *out)
{
    fail_if_asked("search");
    __real_search_write_story(text, outline, out);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
