/* debugger.h - walking through a trace, forward and back, in a terminal or line by line. */
#ifndef TOOLS_REPLAY_DEBUGGER_H
#define TOOLS_REPLAY_DEBUGGER_H
#include "traces/trace.h"

/* Walks through the trace that came from path until the reader quits, from the moment after
 * event seq. With seq 0 it starts at the first event, or in a terminal at the failure. Returns
 * an exit code. */
int debugger_walk(const trace *t, const char *path, uint64_t seq, bool hide_bug);

#endif
