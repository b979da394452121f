/* app_commands.c - recognizes the commands of an application by their usage. */
#include "scenarios/lang/hints/mending.h"

#include <string.h>

/* The same number of words, and a number for each N. */
static bool fits_usage(const char *usage, const char *words)
{
    if (strncmp(usage, words, strcspn(usage, " ") + 1) != 0)
        return false;
    while ((usage = strchr(usage, ' ')) && (words = strchr(words, ' '))) {
        usage++;
        words++;
        if (usage[0] == 'N' && strchr(" ", usage[1]) && !strchr("0123456789-$", *words))
            return false;
    }
    return !usage && !strchr(words, ' ');
}

bool lang_app_has_command(const sim_app *app, const char *text)
{
    for (const sim_app_command *c = app->commands; c->usage; c++)
        if (fits_usage(c->usage, text))
            return true;
    return false;
}
