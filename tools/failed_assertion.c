/* failed_assertion.c - what a failed assert() of this program calls, in place of glibc's
 * function.
 *
 * When a plug-in is loaded and the process aborts, the stack tells whose fault that is
 * (sim/engines/outside/culprit.h).  A failed assertion of a checker is Wavetank's, but an abort
 * inside free() may come from memory that the plug-in has damaged.  In glibc 2.41, both stacks
 * show only functions without a name between our code and abort().  This function prints the
 * same line as glibc's, and calls abort() directly.  It is hidden, so plug-ins still get
 * glibc's. */
#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#ifdef __GLIBC__
/* It is weak because a static link may also pull in glibc's definition. */
__attribute__((weak, visibility("hidden"))) void
__assert_fail(const char *assertion, const char *file, unsigned line, const char *function)
{
    (void)fprintf(stderr, "%s: %s:%u: %s: Assertion `%s' failed.\n",
                  program_invocation_short_name, file, line, function, assertion);
    abort();
}
#endif
