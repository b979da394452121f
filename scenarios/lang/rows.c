/* rows.c - the rows of commands and of conditions, group after group. */
#include "scenarios/lang/lang.h"

#include <string.h>
#include <strings.h>

const scenario_command_info *scenario_row(const scenario_group *groups, uint32_t at,
                                          const char **title)
{
    for (const scenario_group *g = groups; g->title; g++)
        for (const scenario_command_info *row = g->rows; row->name; row++)
            if (!at--) {
                if (title)
                    *title = g->title;
                return row;
            }
    return NULL;
}

const scenario_command_info *lang_row_named(const scenario_group *groups, const char *name,
                                            size_t len)
{
    for (const scenario_group *g = groups; g->title; g++)
        for (const scenario_command_info *row = g->rows; row->name; row++)
            if (row->name[0] == name[0] && !strncmp(row->name, name, len) && !row->name[len])
                return row;
    return NULL;
}

bool lang_has_word(const char *forms, const char *word)
{
    size_t len = strlen(word);
    if (*word < 'a' || *word > 'z')
        return false;
    for (const char *at = forms; (at = strstr(at, word)); at += len)
        if ((at == forms || strchr(" \n[|", at[-1])) && strchr(" \n]|", at[len]))
            return true;
    return false;
}

bool lang_mentions(const char *sentence, const char *word)
{
    enum { LETTERS_MIN = 4 };
    size_t len = strlen(word);
    len -= len > LETTERS_MIN && word[len - 1] == 's';
    for (const char *at = sentence; len >= LETTERS_MIN && *at; at++)
        if ((at == sentence || at[-1] == ' ') && strncasecmp(at, word, len) == 0 &&
            strchr(" ,.:;'", at[len + (at[len] == 's')]))
            return true;
    return false;
}
