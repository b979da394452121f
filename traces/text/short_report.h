/* short_report.h - a failure's explanation that fits one screen (docs/tutorial/failures.md).
 *
 * A full report has up to 16 steps, and a newcomer does not find the one that matters in its 75
 * lines.  The short one has the same sentences, all marked steps, and as many of the nearest
 * other steps as fit a few lines.  It says how many steps it leaves out.  Cutting the full
 * report after some lines would not do, because its steps are in the order of time, and the
 * marked ones are usually the last.
 *
 * If a line fails and no step is to blame, the short report has no steps at all. */
#ifndef TRACES_TEXT_SHORT_REPORT_H
#define TRACES_TEXT_SHORT_REPORT_H
#include "traces/trace.h"

/* Like trace_failure_report(), but short. */
void trace_short_failure_report(const trace *t, const trace_event *e, bool colour,
                                sim_text *out);
/* The steps of a run that has ended without a failed expectation or a violation: its engine has
 * failed, or a command has.  Nothing if no step is marked. */
void trace_ending_report(const trace *t, bool is_short, bool colour, sim_text *out);

#endif
