/* midlife.h - judging a recording that begins in the middle of its servers' lives. */
#ifndef SIM_CHECKER_MIDLIFE_H
#define SIM_CHECKER_MIDLIFE_H
#include "sim/checker/checker.h"

/* The entries up to this index are older than the recording, and are not compared. Call it
 * before the first event. */
void sim_check_begin_after(sim_check *c, uint64_t older);

/* Accepts what the event implies about the time before the recording. Call it before the event
 * is judged. unknown: the SIM_STATE_ bits of the node's values that no event has given yet. */
void sim_check_assume_past(sim_check *c, sim_event *event, uint64_t older, uint32_t unknown);

#endif
