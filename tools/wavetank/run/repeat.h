/* repeat.h - an engine says that it is deterministic, and the same run took another course. */
#ifndef TOOLS_RUN_REPEAT_H
#define TOOLS_RUN_REPEAT_H
#include "tools/wavetank/load/load.h"

/* Runs it until two runs differ, and tells the first event that does. */
void repeat_compare(const load *l, run_options options, bool colour, sim_text *out);

#endif
