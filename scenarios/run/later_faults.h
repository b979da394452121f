/* later_faults.h - the end of the report on a run that has gone on after an expected violation.
 */
#ifndef SCENARIOS_RUN_LATER_FAULTS_H
#define SCENARIOS_RUN_LATER_FAULTS_H
#include "scenarios/run/run.h"

/* Appends the faults that are in force at the later failure.  Nothing for any other run. */
void run_report_later_faults(const run *ran, bool colour, sim_text *out);

#endif
