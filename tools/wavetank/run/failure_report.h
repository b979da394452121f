/* failure_report.h - the report with which `wavetank replay` begins if the run has failed. */
#ifndef TOOLS_RUN_FAILURE_REPORT_H
#define TOOLS_RUN_FAILURE_REPORT_H
#include "tools/wavetank/run/jobs.h"

/* Prints nothing unless the trace shows a failure.  `again` is the judgment of a run that
 * has just repeated the trace, and then this is the report of `wavetank run`, for which
 * `settings` has the overrides and the engine.  If it is NULL, the report has only what the
 * trace shows. */
void failure_report_print(const trace *t, const load_name *input, const run_judgment *again,
                          run_settings settings);

#endif
