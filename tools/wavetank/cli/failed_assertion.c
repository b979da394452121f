/* failed_assertion.c - what a failed assert() of this program calls, in place of glibc's
 * function.
 *
 * When a plug-in is loaded and the process aborts, the stack tells whose fault that is
 * (sim/engines/outside/culprit.h).  A failed assertion of a checker is Wavetank's, but an abort
 * inside free() may come from memory that the plug-in has damaged.  In glibc 2.41, both stacks
 * show only functions without a name between our code and abort().  This function prints the
 * same line as glibc's, and calls abort() directly.  It is hidden, so plug-ins still get
 * glibc's.
 *
 * It also ends the step of a run that has gone on after its violation (sim/going_on.h). */
#include "tools/wavetank/cli/failed_assertion.h"

#include "sim/going_on.h"

#include <assert.h>
#include <errno.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>

#ifdef __GLIBC__
typedef struct attempt {
    jmp_buf way_out;
    const bool *is_excused;
    sim_assertion *failed;
} attempt;

static _Thread_local attempt *innermost;

static bool catch_assertion(void (*move)(void *self), void *self, const bool *is_excused,
                            sim_assertion *failed)
{
    attempt here = {.is_excused = is_excused, .failed = failed};
    attempt *const outer = innermost;
    innermost = &here;
    if (setjmp(here.way_out)) {
        innermost = outer;
        return false;
    }
    move(self);
    innermost = outer;
    return true;
}

/* It is weak because a static link may also pull in glibc's definition. */
__attribute__((weak, visibility("hidden"))) void
__assert_fail(const char *assertion, const char *file, unsigned line, const char *function)
{
    if (innermost && *innermost->is_excused) {
        *innermost->failed = (sim_assertion){assertion, file, line};
        longjmp(innermost->way_out, 1);
    }
    (void)fprintf(stderr, "%s: %s:%u: %s: Assertion `%s' failed.\n",
                  program_invocation_short_name, file, line, function, assertion);
    abort();
}
#endif

void failed_assertion_catch(void)
{
#ifdef __GLIBC__
    sim_catch_assertions_with(catch_assertion);
#endif
}
