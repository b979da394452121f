/* check_repeatable.h - compares random runs of an engine with their repetitions.
 *
 * An engine may be nondeterministic only in a rare situation, such as two reads that become
 * ready together.  The runs of `wavetank fuzz` reach far more of these than a fixed script. */
#ifndef TOOLS_CHECK_REPEATABLE_H
#define TOOLS_CHECK_REPEATABLE_H
#include "sim/base/text.h"

/* Tests the engine of sim_engine_used().  False: a run differs, and `difference` says where.
 * What else goes wrong in these runs is left to `wavetank fuzz`. */
bool check_repeatable(sim_text *difference);

#endif
