/* corrections.h - applies the corrections that the mistakes of a scenario have.
 *
 *     sleep 2s   # a while        becomes        advance 2s   # a while
 *
 * Only a mistake whose right line is certain has one (hints/certainty.c).  One correction can
 * uncover another mistake, so a caller parses the result again, until nothing changes. */
#ifndef SCENARIOS_LANG_CORRECTIONS_H
#define SCENARIOS_LANG_CORRECTIONS_H
#include "scenarios/lang/scenario.h"

/* Whether the mistake has a correction in this file, and not in one that the file includes. */
bool scenario_can_correct(const scenario_diagnostic *mistake, const char *path);

/* Changes the text of the file, whose mistakes these are.  All other bytes stay, and a new line
 * ends like the one before it.  Returns whether anything has changed. */
bool scenario_correct(const char *path, const scenario_diagnostics *mistakes, sim_text *text);

#endif
