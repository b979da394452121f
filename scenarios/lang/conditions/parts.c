/* parts.c - collects the typed parts of a condition for its event. */
#include "scenarios/lang/conditions/conditions.h"

#include <inttypes.h>
#include <stdio.h>

void lang_add_part(lang_parts *parts, sim_condition_part part, uint64_t number)
{
    const uint32_t i = parts->n;
    if (i == LANG_PARTS_MAX)
        return;
    if (number)
        (void)snprintf(parts->digits[i], sizeof parts->digits[i], "%" PRIu64, number);
    parts->subjects[i] = part.subject;
    parts->about[i] = part.about;
    parts->wanted[i] = number ? parts->digits[i] : part.wanted;
    parts->found[i] = part.found;
    parts->n++;
}
