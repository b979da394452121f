/* commands.c - the groups of commands that there are, in the order of the reference. */
#include "scenarios/lang/commands/commands.h"

#include <string.h>

const scenario_group scenario_commands[] = {
    {"Describe", lang_describe_commands},
    {"Describe", lang_hide_commands},
    {"Set up", lang_setup_commands},
    {"Set up", lang_site_commands},
    {"Set up", lang_preset_commands},
    {"Set up", lang_with_commands},
    {"Messages", lang_message_commands},
    {"Messages", lang_reaction_commands},
    {"Messages", lang_converge_commands},
    {"Links and nodes", lang_let_commands},
    {"Links and nodes", lang_link_quality_commands},
    {"Links and nodes", lang_link_commands},
    {"Links and nodes", lang_disk_commands},
    {"Links and nodes", lang_clock_commands},
    {"Links and nodes", lang_recovery_commands},
    {"Timers", lang_timer_commands},
    {"Threads", lang_thread_commands},
    {"Raft administration", lang_admin_commands},
    {"Clients", lang_client_commands},
    {"Clients", lang_load_commands},
    {"Time", lang_time_commands},
    {"Expectations", lang_expect_commands},
    {"Inspection", lang_show_commands},
    {"Repeat", lang_block_commands},
    {NULL, NULL},
};

const scenario_command_info *lang_command_named(const char *name, size_t len)
{
    return lang_row_named(scenario_commands, name, len);
}

static bool is_blank(char c)
{
    return c == ' ' || c == '\t';
}

static size_t word_len(const char *word)
{
    return strcspn(word, " \t\r\n");
}

static const char *next_word(const char *word)
{
    for (word += word_len(word); is_blank(*word);)
        word++;
    return word;
}

static bool has_marker(const char *line, const lang_marker *marker)
{
    const size_t len = strlen(marker->word);
    for (const char *word = next_word(line); word_len(word); word = next_word(word)) {
        if (word_len(word) == len && memcmp(word, marker->word, len) == 0)
            return true;
        if (!marker->is_anywhere || *word == '"' || *word == '#')
            break;
    }
    return false;
}

scenario_head scenario_head_of(const char *line)
{
    while (is_blank(*line))
        line++;
    const scenario_command_info *row = lang_command_named(line, word_len(line));
    if (!row)
        return (scenario_head){0};
    const lang_ops *ops = row->ops;
    scenario_head head = {.command = row, .role = ops->role};
    head.classes = ops->classes | (ops->phase == LANG_SETUP ? SCENARIO_SETS_UP : 0U) |
                   (ops->fault ? SCENARIO_ENDANGERS_LEASES : 0U) |
                   (ops->own_event ? SCENARIO_OBSERVES : 0U) |
                   (ops->depends_on_engine ? SCENARIO_DEPENDS_ON_ENGINE : 0U);
    for (const lang_marker *marker = ops->markers; marker && marker->word; marker++)
        head.classes |= has_marker(line, marker) ? marker->classes : 0;
    const char *second = next_word(line);
    uint64_t number = 0;
    if (sim_parse_u64(second, word_len(second), &number) && number <= UINT32_MAX)
        head.number = (uint32_t)number;
    return head;
}

uint32_t scenario_line_classes(const char *line)
{
    return scenario_head_of(line).classes & SCENARIO_PUBLIC_CLASSES;
}

const char *scenario_find_line(const char *text, uint32_t classes)
{
    while (*text && !(scenario_head_of(text).classes & classes)) {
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
