/* engine_calls.h - finds the call of the engine that has made an event.
 *
 * A trace does not record calls, so its scenario runs again with a watcher (sim/call_watch.h).
 * The order alone does not tell the call.  A request precedes its call, and a delivery follows
 * it.  A message that waits for the disk is sent after several later calls. */
#ifndef TOOLS_REPLAY_ENGINE_CALLS_H
#define TOOLS_REPLAY_ENGINE_CALLS_H
#include "tools/wavetank/replay/branch_run.h"

/* Runs `prepared`, which is the trace's scenario, and returns the number of the call, from 1.
 * seq 0 stands for the guilty step, or else for the last call before the failure.  `words` gets
 * a line that says which node handles what.  0: there is no such call, and `words` says why.  A
 * process can ask only once. */
uint64_t engine_calls_find(const trace *t, branch_run *prepared, uint64_t seq, sim_text *words);

#endif
