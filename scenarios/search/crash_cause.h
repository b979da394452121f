/* crash_cause.h - tells an engine's crashes apart by what it printed.
 *
 * The cause of a crash is its assertion or exception, and the innermost place of its stack
 * trace.  The call during which it happened is no part of that, because one bug can show in
 * several calls.  Stack traces of C plug-ins, Go, Java, Python and Rust are recognized. */
#ifndef SCENARIOS_SEARCH_CRASH_CAUSE_H
#define SCENARIOS_SEARCH_CRASH_CAUSE_H
#include "scenarios/search/verdict.h"

/* Fills in the verdict of a cluster whose engine has crashed or hung.  `inputs` is as in
 * search_crash_site. */
void search_describe_crash(const sim *cluster, uint64_t inputs, search_verdict *verdict);
/* Adds the assertion or exception in a crashed engine's output to the message and the cause. */
void search_add_crash_output(search_verdict *verdict, const char *output);
/* Whether two causes are crashes with the same message in the same file.  For a plug-in without
 * debug information, the offset in its code takes the place of the line. */
bool search_differ_only_in_line(const char *cause, const char *other);
/* False only if both sites name a function, and these differ. */
bool search_functions_agree(const search_crash_site *a, const search_crash_site *b);

#endif
