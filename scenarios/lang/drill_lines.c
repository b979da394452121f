/* drill_lines.c - see drill_lines.h. */
#include "scenarios/lang/drill_lines.h"
#include "scenarios/lang/disturbances.h"

#include <string.h>

/* Whether the command is a request that must succeed, or else a follower's fault or repair. */
static bool is_disturbance(const char *command, const char *spare, bool is_request)
{
    sim_text lines = {0};
    sim_text_char(&lines, '\n');
    sim_text wanted = sim_text_formatted("\n%s\n", command);
    for (uint32_t number = 1; lang_disturbance_at(number); number++) {
        const lang_disturbance *d = lang_disturbance_at(number);
        const char *node = d->target == LANG_TARGET_SPARE ? spare : DRILL_FOLLOWER;
        if ((is_request ? !d->must_succeed : lang_is_operation(number)) || !node)
            continue;
        lang_put_disturbance(number, node, &lines);
        sim_text_put(&lines, is_request ? " as " DRILL_REQUEST "\n" : "\n");
        lang_put_repair(number, DRILL_FOLLOWER, &lines);
    }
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
    if (is_disturbance(text, spare, true))
        return DRILL_LINE_REQUEST;
    return is_disturbance(text, spare, false) ? DRILL_LINE_TROUBLE : DRILL_LINE_OTHER;
}
