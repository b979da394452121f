/* refusals.h - which refusals leave the outcome of a request unknown.
 *
 * A leader appends a command to its log file, the sync fails, and the library refuses the
 * write. The bytes may reach the disk all the same, and the node commits the command after a
 * restart. So the client of such a write is told `timeout`, and not `failed`. */
#ifndef SIM_REFUSALS_H
#define SIM_REFUSALS_H
#include "sim/engine.h"

/* Whether a request that is refused for this reason may still take effect. */
bool sim_outcome_is_unknown(const char *why);
/* Whether a write may still take effect, although the call with these actions refuses it.  An
 * engine with SIM_CAN_ANSWERS says so by its reason.  No other engine promises anything, so a
 * failed sync of its own files counts too. */
bool sim_refused_write_may_survive(const sim_engine *engine, bool has_own_files,
                                   const sim_actions *call, const char *why);

#endif
