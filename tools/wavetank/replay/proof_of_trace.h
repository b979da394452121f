/* proof_of_trace.h - proves the causes of a trace's failure, by reruns of the scenario in it.
 *
 * A trace gets no proof if it is a recording, if its engine is missing, or if its scenario no
 * longer runs as it shows.  These functions say nothing about that. */
#ifndef TOOLS_REPLAY_PROOF_OF_TRACE_H
#define TOOLS_REPLAY_PROOF_OF_TRACE_H
#include "tools/wavetank/io/isolated_reruns.h"

/* Sets t->proof.  The engine that is in use stays so. */
void proof_of_trace_find(trace *t, rerun_proof_scope scope);

#endif
