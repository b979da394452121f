/* commands.c - the groups of commands that there are, in the order of the reference. */
#include "scenarios/lang/commands/commands.h"

#include <string.h>

const scenario_group scenario_commands[] = {
    {"Describe", lang_describe_commands},
    {"Set up", lang_setup_commands},
    {"Set up", lang_preset_commands},
    {"Set up", lang_with_commands},
    {"Messages", lang_message_commands},
    {"Messages", lang_converge_commands},
    {"Links and nodes", lang_link_commands},
    {"Timers", lang_timer_commands},
    {"Raft administration", lang_admin_commands},
    {"Clients", lang_client_commands},
    {"Time", lang_time_commands},
    {"Say what must be true", lang_expect_commands},
    {"Look", lang_show_commands},
    {"Repeat", lang_block_commands},
    {NULL, NULL},
};

const scenario_command_info *lang_command_named(const char *name, size_t len)
{
    return lang_row_named(scenario_commands, name, len);
}

uint32_t scenario_line_classes(const char *line)
{
    line += strspn(line, " ");
    const scenario_command_info *row = lang_command_named(line, strcspn(line, " \n"));
    if (!row)
        return 0;
    const char *until = strcmp(row->name, "settle") == 0 ? strstr(line, " until ") : NULL;
    const bool stops_early = until && until < line + strcspn(line, "\n");
    return (row->ops->phase == LANG_SETUP ? SCENARIO_SETS_UP : 0U) |
           (row->ops->own_event ? SCENARIO_OBSERVES : 0U) |
           (row->ops->depends_on_engine || stops_early ? SCENARIO_DEPENDS_ON_ENGINE : 0U);
}
