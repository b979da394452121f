/* drill_lines.h - the lines by which a run is recognized as a drill that checks a rule
 * (search/drill_rules.h).
 *
 * Stored findings have these lines, and the lines of the disturbances, so they must not change.
 */
#ifndef SCENARIOS_LANG_DRILL_LINES_H
#define SCENARIOS_LANG_DRILL_LINES_H
#include "scenarios/lang/scenario.h"

#define DRILL_FOLLOWER       "peer"
#define DRILL_NAMES_FOLLOWER "let " DRILL_FOLLOWER " = any follower"
#define DRILL_NO_TERM        "elections 0"
#define DRILL_REQUEST        "order"
/* A library may answer a transfer before its outcome is known, so the target's role decides. */
#define DRILL_AWAITS_TRANSFER "await " DRILL_FOLLOWER " leader within 1min"
#define DRILL_AWAITS_CHANGE   "await " DRILL_REQUEST " ok within 1min"

typedef enum drill_line {
    DRILL_LINE_OTHER,
    DRILL_LINE_NAMES_FOLLOWER,
    DRILL_LINE_ENDS_LOAD,
    DRILL_LINE_AWAITS_TRANSFER,
    DRILL_LINE_AWAITS_CHANGE,
    DRILL_LINE_NO_TERM,
    DRILL_LINE_REQUEST, /* one that must succeed */
    DRILL_LINE_TROUBLE, /* a fault of the follower, or its repair */
} drill_line;

/* `text` is a command, or the condition of an expectation.  `spare` names the node that a
 * request may add, or is NULL. */
drill_line drill_line_of(const char *text, const char *spare);

#endif
