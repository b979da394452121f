/* few_steps.h - chooses and prints the steps of a short report (see
 * traces/text/short_report.h). */
#ifndef TRACES_TEXT_FEW_STEPS_H
#define TRACES_TEXT_FEW_STEPS_H
#include "traces/causes/dependencies.h"

/* Appends all marked steps, the nearest others that fit, and the number of the rest. */
void trace_few_steps_print(const trace *t, const trace_dependencies *d, bool colour,
                           sim_text *out);

#endif
