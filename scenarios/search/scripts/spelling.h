/* spelling.h - writes a run as commands of manual mode.
 *
 * Each timer, delivery, lost message and request of a timed or lossy line becomes a command of
 * its own.  Loads, lossy links and checks are left out, and all other lines stay as they are.
 * Message numbers change between the modes, so a message is selected by its link, its type, and
 * the fields that tell it from older ones. */
#ifndef SCENARIOS_SEARCH_SCRIPTS_SPELLING_H
#define SCENARIOS_SEARCH_SCRIPTS_SPELLING_H
#include "scenarios/lang/scenario.h"
#include "scenarios/search/scripts/script.h"

/* Runs the scenario in this process, and appends its steps.  Their texts live in the arena.
 * holds_disks: all disks are held, and each write gets a `sync`.  False: the run is too long.
 */
bool script_spell(const scenario *s, const scenario_overrides *over, bool holds_disks,
                  sim_arena *arena, script *out);

#endif
