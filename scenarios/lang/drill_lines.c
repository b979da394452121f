/* drill_lines.c - tells which line of a drill a command is, by comparing it with the lines that
 * a drill can have.  A drill is the manual's "availability run". */
#include "scenarios/lang/drill_lines.h"
#include "scenarios/lang/disturbances.h"

#include <string.h>

/* Whether the command is a line of this disturbance, or its repair.  The suffix follows the
 * last line of the disturbance. */
static bool is_line_of(const char *command, uint32_t number, const char *suffix,
                       const char *spare)
{
    const char *node =
        lang_disturbance_at(number)->target == LANG_TARGET_SPARE ? spare : DRILL_FOLLOWER;
    if (!node)
        return false;
    sim_text lines = sim_text_of("\n");
    lang_put_disturbance(number, node, &lines);
    sim_text_format(&lines, "%s\n", suffix);
    lang_put_repair(number, DRILL_FOLLOWER, &lines);
    sim_text wanted = sim_text_formatted("\n%s\n", command);
    const bool is_listed = strstr(lines.at, wanted.at) != NULL;
    sim_text_free(&lines);
    sim_text_free(&wanted);
    return is_listed;
}

drill_line drill_line_of(const char *text, const char *spare)
{
    static const char *const fixed[] = {
        [DRILL_LINE_NAMES_FOLLOWER] = DRILL_NAMES_FOLLOWER,
        [DRILL_LINE_ENDS_LOAD] = "load off",
        [DRILL_LINE_AWAITS_TRANSFER] = DRILL_AWAITS_TRANSFER,
        [DRILL_LINE_AWAITS_CHANGE] = DRILL_AWAITS_CHANGE,
        [DRILL_LINE_NO_TERM] = DRILL_NO_TERM,
    };
    for (size_t line = 0; line < sizeof fixed / sizeof *fixed; line++)
        if (fixed[line] && strcmp(text, fixed[line]) == 0)
            return (drill_line)line;
    for (uint32_t number = 1; lang_disturbance_at(number); number++)
        if (lang_disturbance_at(number)->must_succeed &&
            is_line_of(text, number, " as " DRILL_REQUEST, spare))
            return DRILL_LINE_REQUEST;
    for (uint32_t number = 1; lang_disturbance_at(number); number++)
        if (!lang_is_operation(number) && is_line_of(text, number, "", spare))
            return DRILL_LINE_TROUBLE;
    return DRILL_LINE_OTHER;
}
