/* proven_faults.h - makes a failure depend on the faults that reruns have proven, and on none
 * that they have cleared (traces/model/proof.h).  Without a proof, nothing changes. */
#ifndef TRACES_CAUSES_PROVEN_FAULTS_H
#define TRACES_CAUSES_PROVEN_FAULTS_H
#include "traces/causes/dependencies.h"

/* Adds what the lines of the causes have done, and the messages and writes that they stopped.
 */
void proven_faults_add(const trace *t, trace_dependencies *d);
/* Takes away what the cleared lines have done, except the steps that show the failure. */
void proven_faults_clear_others(const trace *t, trace_dependencies *d);

#endif
