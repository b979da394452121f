/* idle_lines.h - the lines that have not done what they say, and when they fail a run.
 *
 *     propose n2 "add 1"     # idle if n2 refuses it, and no condition asks for that
 *     disk n3 fail           # idle if n3 writes nothing afterwards
 *
 * A request is *idle* if it is refused in any round of a loop, and another line if it acts in
 * none of its rounds.  That is judged when the run has ended, so no event depends on it.  No
 * other seed, combination or order has a say.
 *
 * scenario_run_with() lists the idle lines in its outcome, and fails at the first.  It only
 * lists them in a stored text, and with `allows_idle_lines` (scenario_overrides); so does a
 * stepper. Nothing is listed under `tolerant`. */
#ifndef SCENARIOS_LANG_IDLE_LINES_H
#define SCENARIOS_LANG_IDLE_LINES_H
#include "scenarios/lang/scenario.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef enum scenario_idleness {
    SCENARIO_IDLE_FAULT,   /* or a repair; it may act until the run ends */
    SCENARIO_IDLE_REFUSED, /* so it is also the likely reason for a later failure */
    SCENARIO_IDLE_WRONG,   /* it has done something else, which no other round makes up for */
    SCENARIO_IDLE_IGNORED, /* by this engine, so the run is not applicable */
} scenario_idleness;

typedef struct scenario_idle_line {
    scenario_idleness idleness;
    scenario_diagnostic where;
    uint32_t line; /* of the scenario's own file */
    size_t step;   /* the first that was idle; SIZE_MAX for a line of the set-up */
} scenario_idle_line;

bool scenario_fails_at_idle_lines(const scenario *s);

#ifdef __cplusplus
}
#endif
#endif
