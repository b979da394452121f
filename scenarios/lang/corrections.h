/* corrections.h - applies the corrections that the mistakes of a scenario have.
 *
 *     sleep 2s   # a while        becomes        advance 2s   # a while
 *
 * Only a mistake whose right line is certain has one (hints/certainty.c).  One correction can
 * uncover another mistake, so a caller parses the result again, until nothing changes. */
#ifndef SCENARIOS_LANG_CORRECTIONS_H
#define SCENARIOS_LANG_CORRECTIONS_H
#include "scenarios/lang/scenario.h"

/* Whether the command decides what words mean in other lines, as `cluster` and `define` do. */
bool scenario_declares(const char *command);
/* After `define stop(x)`, the line `stop n2` only seems to be a mistake.  So while a
 * declaration is wrong, this takes the corrections from all other mistakes. */
void scenario_correct_declarations_first(scenario_diagnostics *mistakes);

/* Whether the mistake has a correction in this file, and not in one that the file includes. */
bool scenario_can_correct(const scenario_diagnostic *mistake, const char *path);

/* Changes the text of the file, whose mistakes these are.  All other bytes stay, and a new line
 * ends like the one before it.  Returns whether anything has changed. */
bool scenario_correct(const char *path, const scenario_diagnostics *mistakes, sim_text *text);

#endif
