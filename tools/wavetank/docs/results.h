/* results.h - what a run has shown, as the parts with which its page begins.  They need only
 * the trace, so a stored one gives the same page.  Each appends whole blocks, or nothing. */
#ifndef TOOLS_DOCS_RESULTS_H
#define TOOLS_DOCS_RESULTS_H
#include "traces/trace.h"

/* The result, the engine with its version, and a warning unless it has passed. */
void results_put_verdict(const trace *t, sim_text *out);
/* A row for each load, with the figures that `run --measure` gives for it. */
void results_put_figures(const trace *t, sim_text *out);
/* A row for each `expect`, `await` and `never` that was reached. */
void results_put_expectations(const trace *t, sim_text *out);

#endif
