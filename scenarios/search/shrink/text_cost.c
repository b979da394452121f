/* text_cost.c - see text_cost.h. */
#include "scenarios/search/shrink/text_cost.h"
#include "scenarios/lang/editor.h"

#include <string.h>

static uint64_t line_cost(const char *line)
{
    const scenario_head head = scenario_head_of(line);
    if (head.role == SCENARIO_ROLE_TITLE)
        return 0;
    if (scenario_stops_thread(head)) /* the length of a place does not count */
        return head.classes & SCENARIO_PICKS_PLACE ? COST_STOP + COST_PICK : COST_STOP;
    uint64_t cost = 0;
    if (!(head.classes & SCENARIO_TOLERATES))
        cost += scenario_is_setup(head) ? COST_SETUP : COST_COMMAND;
    if (head.classes & SCENARIO_NAMES_NODES)
        cost += (uint64_t)COST_NODE * head.number;
    if (head.classes & SCENARIO_HIDES_STEPS)
        cost += COST_COMMAND;
    if (head.role == SCENARIO_ROLE_CHECKED_WAIT) /* may still fail after the fix */
        cost += COST_WAIT;
    if (head.role == SCENARIO_ROLE_LOOP)
        cost += head.number;
    for (; *line != '\n'; line++)
        cost += *line == ' ';
    return cost;
}

uint64_t search_text_cost(const char *text)
{
    uint64_t cost = 0;
    for (; *text; text = strchr(text, '\n') + 1)
        cost += line_cost(text);
    return cost;
}
