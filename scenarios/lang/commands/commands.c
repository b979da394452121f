/* commands.c - the groups of commands that there are, in the order of the reference. */
#include "scenarios/lang/commands/commands.h"

#include <string.h>

const scenario_group scenario_commands[] = {
    {"Describe", lang_describe_commands},    {"Set up", lang_setup_commands},
    {"Set up", lang_preset_commands},        {"Set up", lang_with_commands},
    {"Messages", lang_message_commands},     {"Messages", lang_converge_commands},
    {"Links and nodes", lang_let_commands},  {"Links and nodes", lang_link_quality_commands},
    {"Links and nodes", lang_link_commands}, {"Links and nodes", lang_recovery_commands},
    {"Timers", lang_timer_commands},
    {"Threads", lang_thread_commands},       {"Raft administration", lang_admin_commands},
    {"Clients", lang_client_commands},       {"Time", lang_time_commands},
    {"Expectations", lang_expect_commands},  {"Inspection", lang_show_commands},
    {"Repeat", lang_block_commands},         {NULL, NULL},
};

const scenario_command_info *lang_command_named(const char *name, size_t len)
{
    return lang_row_named(scenario_commands, name, len);
}

/* The classes that only one command, or one form of it, has. */
static const struct {
    const char *start, *part;
    uint32_t classes;
} forms[] = {
    {"settle ", " until ", SCENARIO_DEPENDS_ON_ENGINE},
    {"cluster ", "", SCENARIO_NAMES_NODES},
    {"engine ", "", SCENARIO_NAMES_ENGINE},
    {"bug ", "", SCENARIO_PLANTS_BUG},
    {"tolerant", "", SCENARIO_TOLERATES},
    {"preset elected ", "", SCENARIO_PRESETS_LEADER},
    {"option clock_drift ", "", SCENARIO_ENDANGERS_LEASES},
    {"campaign ", " anyway", SCENARIO_ENDANGERS_LEASES},
    {"section ", "", SCENARIO_STARTS_SECTION},
    {"disk ", " slow ", SCENARIO_SLOWS_DISK},
    {"restart ", " wiped", SCENARIO_RECOVERS},
    {"restart ", " from ", SCENARIO_RECOVERS},
    {"restart ", " forcing config ", SCENARIO_RECOVERS},
    {"preempt ", "", SCENARIO_STEERS_THREADS},
    {"proceed ", "", SCENARIO_STEERS_THREADS},
    {"expect violation", "", SCENARIO_EXPECTS_VIOLATION},
};

uint32_t scenario_line_classes(const char *line)
{
    line += strspn(line, " \t");
    const scenario_command_info *row = lang_command_named(line, strcspn(line, " \n"));
    if (!row)
        return 0;
    uint32_t classes = (row->ops->phase == LANG_SETUP ? SCENARIO_SETS_UP : 0U) |
                       (row->ops->fault ? SCENARIO_ENDANGERS_LEASES : 0U) |
                       (row->ops->own_event ? SCENARIO_OBSERVES : 0U) |
                       (row->ops->depends_on_engine ? SCENARIO_DEPENDS_ON_ENGINE : 0U);
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        const bool starts = strncmp(line, forms[i].start, strlen(forms[i].start)) == 0;
        const char *part = starts ? strstr(line, forms[i].part) : NULL;
        if (part && part < line + strcspn(line, "\n"))
            classes |= forms[i].classes;
    }
    return classes;
}

const char *scenario_find_line(const char *text, uint32_t classes)
{
    while (*text && !(scenario_line_classes(text) & classes)) {
        text += strcspn(text, "\n");
        text += *text != '\0';
    }
    return *text ? text : NULL;
}

bool scenario_remove_line(sim_text *text, uint32_t classes, sim_text *last_word)
{
    const char *line = scenario_find_line(text->at, classes);
    if (!line)
        return false;
    const char *end = line + strcspn(line, "\n"), *word = end;
    while (word > line && word[-1] != ' ')
        word--;
    if (last_word)
        sim_text_add(last_word, word, (size_t)(end - word));
    end += *end != '\0';
    text->len -= (size_t)(end - line);
    memmove(text->at + (line - text->at), end, strlen(end) + 1);
    return true;
}
