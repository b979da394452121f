/* crash_cause.h - tells an engine's crashes apart by what it printed.
 *
 * The cause of a crash is its assertion or exception, and the innermost place of its stack
 * trace.  The call during which it happened is no part of that, because one bug can show in
 * several calls.  Stack traces of C plug-ins, Go, Java, Python and Rust are recognized. */
#ifndef SCENARIOS_SEARCH_CRASH_CAUSE_H
#define SCENARIOS_SEARCH_CRASH_CAUSE_H
#include "scenarios/search/verdict.h"

/* Fills in the verdict of a cluster whose engine has crashed or hung. */
void search_describe_crash(const sim *cluster, search_verdict *verdict);
/* Adds the assertion or exception in a crashed engine's output to the message and the cause.
 * `has_place`: the cause already says where the crash happened. */
void search_add_crash_output(search_verdict *verdict, const char *output, bool has_place);

#endif
