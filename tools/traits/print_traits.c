/* print_traits.c - prints the table of an engine's traits, one row of tab-separated values
 * each. */
#include "sim/engine_traits.h"

#include <stdio.h>

int main(void)
{
    static const char *const kinds[] = {[SIM_TRAIT_DEVIATION] = "deviation",
                                        [SIM_TRAIT_CAPABILITY] = "capability",
                                        [SIM_TRAIT_LIMIT] = "limit",
                                        [SIM_TRAIT_PROCESS] = "process"};
    static const char *const calls[] = {[SIM_TRAIT_NO_CALL] = "",
                                        [SIM_TRAIT_PLAIN_CALL] = "plain",
                                        [SIM_TRAIT_CALL_WITH_VALUES] = "with values"};
    for (const sim_trait *t = sim_traits; t->key; t++)
        printf("%s\t%s\t%s\t%s\t%s\t%s\n", t->key, kinds[t->kind], t->member ? t->member : "",
               t->negated ? "false" : "true", calls[t->call], t->meaning ? t->meaning : "");
    return 0;
}
