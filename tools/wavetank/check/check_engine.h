/* check_engine.h - `wavetank check --engine WHAT`: each thing that an engine says it can is
 * tried once, and told in a line. */
#ifndef TOOLS_CHECK_ENGINE_H
#define TOOLS_CHECK_ENGINE_H
#include "sim/base/text.h"
#include "sim/engine.h"

/* Returns the exit code.  command: the value of --engine.  quiet: only what is wrong.  Each
 * wrong trial leaves a scenario in out/check. */
int check_engine(const sim_engine *e, const char *command, bool quiet, uint64_t waived);
/* Makes the short trials, and prints nothing.  Appends the first contradiction in the engine's
 * reports, as outside_audit_end() does.  False: there is none. */
bool check_engine_contradiction(const sim_engine *e, sim_text *out);

#endif
