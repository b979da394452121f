/* wasm_debugger.h - the commands of `replay --step`, on the web page's last run. */
#ifndef TOOLS_PAGE_WASM_DEBUGGER_H
#define TOOLS_PAGE_WASM_DEBUGGER_H
#include "scenarios/run/reruns/reruns.h"
#include "scenarios/run/run.h"

/* Takes over the run, proves its causes, and frees the previous one.  Breakpoints and watches
 * stay if both have the same nodes.
 * combination: the name of its combination, or NULL.  hidden_bugs_n: those
 * that the caller has taken off the count of the trace's header. */
void wasm_debugger_take(run *r, const char *combination, uint32_t hidden_bugs_n);
/* Runs a command at event *seq, and updates *seq.  The answer is valid until the next call.
 * *focus becomes its line, from 1, that should be in view, or 0. */
const char *wasm_debugger_command(char *line, uint64_t *seq, uint32_t *focus);
/* Finds what would make the failed line of that run hold, or the shortest form of its
 * violation, and returns the run.  NULL: it has neither. */
const run *wasm_debugger_rerun(rerun_result *found);
/* Of the last run, which must exist. */
const trace *wasm_debugger_trace(void);
/* See debugger_cause(). */
uint64_t wasm_debugger_cause(uint64_t seq);

#endif
