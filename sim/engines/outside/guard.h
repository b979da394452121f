/* guard.h - a plug-in that asserts, crashes or never returns ends its own run, and the program
 * goes on. */
#ifndef SIM_ENGINES_OUTSIDE_GUARD_H
#define SIM_ENGINES_OUTSIDE_GUARD_H
#include "sim/engine.h"
#include "sim/engines/outside/culprit.h"

#include <signal.h>

/* Whether a sanitizer's runtime is in this process: built in, or preloaded for a plug-in. */
bool outside_is_sanitized(void);
/* The same engine, whose calls are watched.  It lives until the program ends. */
const sim_engine *outside_guard(const sim_engine *real);
/* So many seconds a call may take. */
void outside_guard_patience(int seconds);

/* What a plug-in is doing.  Normally a timer in this process looks at it.  A parent process can
 * do so instead, and can then also kill a plug-in that blocks signals. */
typedef struct outside_watch {
    volatile enum { OUTSIDE_IDLE, OUTSIDE_CALLING, OUTSIDE_LOADING } state;
    volatile uint64_t calls;       /* while it stands still, one call goes on */
    volatile uint64_t overdue;     /* SIGALRM ends the call that has this number */
    const char *volatile function; /* a string literal */
    const char *volatile hung_in;  /* the function that last did not return */
    volatile int timeout_s;
    outside_evidence evidence;
} outside_watch;

/* The main process calls this once.  When it then dies of a fault that is not the engine's,
 * `end` is called in the signal handler with outside_culprit_words(), and must not return. */
void outside_guard_main_process(void (*end)(const char *words, int signal));

/* A handler of SIGTERM or SIGINT calls this first.  If a library has sent the signal to its own
 * process during a call, that is its failure and no interrupt, and this does not return. */
void outside_guard_own_signal(int number, const siginfo_t *info);

/* Call this in a child, with memory that its parent shares.  The child then uses no timer. */
void outside_guard_share(outside_watch *shared);
/* Returns the seconds that the current call may take. */
int outside_watch_limit_s(const outside_watch *watch);
/* Shows the parent when a library is being loaded, which can hang as well. */
void outside_guard_loading(bool loading);

#endif
