/* text_cost.c - see text_cost.h. */
#include "scenarios/search/text_cost.h"
#include "scenarios/search/flat_text.h"

#include <stdlib.h>
#include <string.h>

uint64_t search_text_cost(const char *text)
{
    uint64_t cost = (uint64_t)COST_NODE * search_count_nodes(text);
    for (; *text; text++) {
        if (search_line_is(text, "scenario")) {
            text = strchr(text, '\n');
            continue;
        }
        if (search_line_is(text, "preempt")) { /* the length of a place does not count */
            const size_t len = strcspn(text, "\n");
            cost += memchr(text, '"', len) ? COST_STOP : COST_STOP + COST_PICK;
            text += len;
            continue;
        }
        if (!search_line_is(text, "tolerant"))
            cost += search_line_is_setup(text) ? COST_SETUP : COST_COMMAND;
        if (search_line_is(text, "advance inject")) /* harder to follow than other commands */
            cost += COST_COMMAND;
        if (search_line_is(text, "await never")) /* may still fail after the fix */
            cost += COST_WAIT;
        if (search_line_is(text, "repeat"))
            cost += strtoul(text + strlen("repeat"), NULL, 10);
        for (; *text != '\n'; text++)
            cost += *text == ' ';
    }
    return cost;
}
