/* culprit.h - whose code has ended a process.
 *
 * An engine's crash is a finding, and Wavetank's own is not.  For example, when an assertion of
 * a checker fails during `fuzz`, the search must stop and say so, and must not save a scenario
 * that accuses the library.
 *
 * The exit status cannot tell them apart, because the built-in core and plug-ins run in
 * Wavetank's processes, and every failed assertion is SIGABRT.  So a process keeps evidence in
 * memory that its parent shares.  One case stays open.  When a plug-in is loaded and Wavetank's
 * code meets a bad pointer, the plug-in may have damaged that memory long before. */
#ifndef SIM_ENGINES_OUTSIDE_CULPRIT_H
#define SIM_ENGINES_OUTSIDE_CULPRIT_H
#include <stdbool.h>

typedef enum outside_culprit {
    OUTSIDE_BY_ENGINE,
    OUTSIDE_BY_WAVETANK,
    OUTSIDE_BY_EITHER, /* it cannot be known */
    OUTSIDE_BY_SYSTEM, /* it was killed, or lacked memory or another resource */
} outside_culprit;

enum { OUTSIDE_CALL_BYTES = 96, OUTSIDE_WORDS_BYTES = 384 };

typedef struct outside_evidence {
    volatile bool in_core;      /* the built-in core is running */
    volatile bool hosts_engine; /* a user's code has been loaded into the process */
    /* The signal handler sets these, if `hosts_engine`. */
    volatile bool in_engine; /* the fault was in a thread or a function of that code */
    volatile bool aborted;   /* Wavetank's code has called abort(), or failed an assertion */
    char last_call[OUTSIDE_CALL_BYTES]; /* of a plug-in, as "timer() of n1"; or empty */
} outside_evidence;

/* The signals with which a bug ends a process.  0 follows the last. */
extern const int outside_fault_signals[];

/* Whether code raises the signal on purpose, as abort() and __builtin_trap() do. */
bool outside_signal_is_deliberate(int signal);
/* Whether a limit of the system or another process sends the signal, whatever code is running.
 */
bool outside_signal_is_external(int signal);

/* Judges a process that has ended outside any watched call of an engine.  `signal`: the one
 * that ended it, or 0 for an exit that Wavetank did not ask for.  `sanitized`: a sanitizer may
 * have caused that exit. */
outside_culprit outside_culprit_of(const outside_evidence *e, int signal, bool sanitized);
/* Writes a clause such as "this is a bug in wavetank itself".  The culprit is not the engine.
 * A signal handler may call this. */
void outside_culprit_words(outside_culprit culprit, const char *last_call,
                           char out[OUTSIDE_WORDS_BYTES]);

#endif
