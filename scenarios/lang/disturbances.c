/* disturbances.c - see disturbances.h. */
#include "scenarios/lang/lang.h"

#include <assert.h>
#include <string.h>

static const lang_disturbance *list_of(const scenario_command_info *row)
{
    static const lang_disturbance plain[] = {
        {.line = "NAME {NODE}", .words = "NODE is hit by a NAME"}, {0}};
    if (row->ops->disturbances)
        return row->ops->disturbances;
    return row->ops->undo && strcmp(row->forms + strlen(row->name), " NODES") == 0 ? plain
                                                                                   : NULL;
}

static const lang_disturbance *find(uint32_t number, const scenario_command_info **row)
{
    assert(number);
    for (const scenario_group *group = scenario_commands; group->title; group++)
        for (*row = group->rows; (*row)->name; ++*row)
            for (const lang_disturbance *d = list_of(*row); d && d->line; d++)
                if (!--number)
                    return d;
    return NULL;
}

const lang_disturbance *lang_disturbance_at(uint32_t number)
{
    const scenario_command_info *row;
    return find(number, &row);
}

static const scenario_command_info *row_of(uint32_t number)
{
    const scenario_command_info *row = NULL;
    const lang_disturbance *found = find(number, &row);
    assert(found);
    return row;
}

bool lang_is_operation(uint32_t number)
{
    return row_of(number)->ops->role == SCENARIO_ROLE_ADMIN;
}

bool lang_disturbance_restarts(uint32_t number)
{
    const char *undo = row_of(number)->ops->undo;
    return (undo && strstr(undo, "restart")) ||
           strstr(lang_disturbance_at(number)->line, "restart");
}

/* Appends the text up to the first of `stops`. */
static void fill_in(const char *text, const char *stops, uint32_t number, const char *node,
                    sim_text *out)
{
    for (size_t len; *text && !strchr(stops, *text); text += len ? len : 1) {
        len = strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
        if (!len && !strchr("{}", *text))
            sim_text_char(out, *text);
        else if (len && strncmp(text, "TARGET", len) == 0)
            fill_in(strchr(lang_disturbance_at(number)->line, '{'), "}", number, node, out);
        else if (len)
            sim_text_put(out, strncmp(text, "NODE", len) == 0 ? node : row_of(number)->name);
    }
}

void lang_put_disturbance(uint32_t number, const char *node, sim_text *out)
{
    fill_in(lang_disturbance_at(number)->line, "", number, node, out);
}

void lang_put_disturbance_words(uint32_t number, const char *node, sim_text *out)
{
    fill_in(lang_disturbance_at(number)->words, "", number, node, out);
}

void lang_put_repair(uint32_t number, const char *node, sim_text *out)
{
    const char *undo = row_of(number)->ops->undo;
    if (!undo)
        return;
    fill_in(undo, "\n", number, node, out);
    sim_text_char(out, '\n');
}
