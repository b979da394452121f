/* correction.h - an experiment that shows a program's report to be off by one.
 *
 * A node that starts with the commit index -1 may have an adapter that subtracts 1, or a
 * library that begins with a wrong number.  The first answer cannot tell them apart, and it
 * ends the run.  So `check` repeats its trials while 1 is added to every reported commit index.
 * If the engine passes then, the library acts on the right number, and only the report was
 * false.
 *
 * The first value of each of these reports is known in a new cluster, which gives the offset.
 * Nothing that a library reads is ever corrected.
 *
 *     outside_correction_begin();
 *     ... trials, of which the first ones boot a cluster and elect a leader ...
 *     outside_correction_end(all_have_passed ? &contradiction : NULL);
 */
#ifndef SIM_ENGINES_OUTSIDE_CORRECTION_H
#define SIM_ENGINES_OUTSIDE_CORRECTION_H
#include "sim/base/text.h"

void outside_correction_begin(void);
/* Whether a report has been off by one since then. */
bool outside_correction_has_offset(void);
/* Appends the first such report to `out`, unless that is NULL, as a contradiction. */
void outside_correction_end(sim_text *out);

#endif
