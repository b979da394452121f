/* parting.h - finds where a library's failed run parts from the built-in Raft's passing run.
 *
 *     line 13: n2 receives n1's heartbeat of term 1.
 *       the built-in Raft refuses it, because it is in a later term
 *       etcd 3.7.0 sends nothing
 *
 * That is the latest input that both runs share on the way to the failed condition.  The first
 * difference of two runs would be useless: it is usually the order of a send and a write.
 *
 * It reads only events, and knows no library.  A bug gets the same words as a legal habit.
 * comparison.h describes the rule. */
#ifndef TRACES_PARTING_PARTING_H
#define TRACES_PARTING_PARTING_H
#include "traces/trace.h"

/* Appends such lines, indented, and what the library has printed in that step.  Both traces are
 * whole runs of one scenario.  False: no step is known, and nothing was appended. */
bool trace_parting_put(const trace *passing, const trace *failing, sim_text *out);

#endif
