/* fault_commands.c - prints the names of the language's commands that are faults. */
#include "scenarios/lang/lang.h"

#include <stdio.h>

int main(void)
{
    const scenario_command_info *c;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, NULL)); i++) {
        const lang_ops *ops = c->ops;
        if (ops->role == SCENARIO_ROLE_FAULT)
            puts(c->name);
    }
    return 0;
}
