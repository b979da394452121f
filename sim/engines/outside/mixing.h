/* mixing.h - makes one engine of two builds, for a cluster in which both run (sim/builds.h).
 *
 * Each thing that an engine declares is treated in one of three ways:
 *
 *     a call or a mode    is used only if both builds have it
 *     an option           follows the new build; an old node that lacks it runs with it off
 *     anything else       must be equal, because all nodes are judged by one set of rules
 *
 * Two programs may declare different messages, and the table then has those of both.  The
 * messages of a plug-in are structs in memory, so two plug-ins need equal tables. */
#ifndef SIM_ENGINES_OUTSIDE_MIXING_H
#define SIM_ENGINES_OUTSIDE_MIXING_H
#include "sim/builds.h"
#include "sim/sim.h"

/* The result lives until the program ends.  NULL: *error names the difference that prevents it.
 */
const sim_builds *outside_mix(const sim_engine *new_build, const sim_engine *old_build,
                              sim_error *error);

#endif
