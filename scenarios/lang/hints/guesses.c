/* guesses.c - see guesses.h. */
#include "scenarios/lang/hints/guesses.h"

#include <string.h>

bool lang_next_guess(lang_guess_cursor *c)
{
    if (c->guess && (++c->guess)->words)
        return true;
    for (;;) {
        c->row = scenario_row(c->is_condition ? scenario_conditions : scenario_commands,
                              c->next_row++, NULL);
        c->guess = c->row ? c->row->guesses : NULL;
        if (c->guess || (!c->row && c->is_condition))
            return c->guess != NULL;
        if (!c->row)
            *c = (lang_guess_cursor){.is_condition = true};
    }
}

const char *lang_starred_words(const lang_guess *guess, size_t *len)
{
    const char *star = strchr(guess->line, '*');
    *len = star ? strcspn(star + 1, "*") : 0;
    return star ? star + 1 : NULL;
}

void lang_write_example(const lang_guess *guess, sim_text *out)
{
    for (const char *at = guess->line; *at; at++) {
        if (sim_starts_with(at, " {}"))
            at += strlen("{}");
        else if (sim_starts_with(at, "{..."))
            at += strlen("...");
        else if (!strchr("{}*", *at))
            sim_text_char(out, *at);
    }
    while (out->at[out->len - 1] == ' ')
        out->at[--out->len] = '\0';
}
