/* verdict.h - what a page says about the end of a run and cannot read in its trace.  The
 * program and the WebAssembly both write it with this code. */
#ifndef TOOLS_PAGE_VERDICT_H
#define TOOLS_PAGE_VERDICT_H
#include "scenarios/run/run.h"
#include "traces/out.h"

/* Appends the report of `wavetank run --verbose`, without its commands for a terminal. */
void verdict_report(const run *r, sim_text *out);
/* Writes `,"report":"…"`.  If the run fails at a line without an effect, `,"idle":{"hint":"…"}`
 * follows. */
void verdict_put(trace_out *o, const run *r, const char *report);

#endif
