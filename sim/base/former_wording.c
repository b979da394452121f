/* former_wording.c - see former_wording.h. */
#include "sim/base/former_wording.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

static bool is_in_word(char c)
{
    return isalnum((unsigned char)c) || c == '_';
}

/* The length of `word` if the text begins with it or with its plural, and otherwise 0. */
static size_t word_length(const char *text, const char *word)
{
    const size_t len = strlen(word);
    return strncmp(text, word, len) == 0 && !is_in_word(text[len + (text[len] == 's')]) ? len
                                                                                        : 0;
}

/* Moves both texts behind their first word, if one has it as it was and the other as it is. */
static bool skip_renamed(const char **former, const char **current)
{
    static const char *const renamed[][2] = {{"server", "node"}, {"Server", "Node"}};
    for (size_t i = 0; i < sizeof renamed / sizeof *renamed; i++) {
        if (**former != *renamed[i][0])
            continue;
        const size_t former_len = word_length(*former, renamed[i][0]);
        const size_t current_len = word_length(*current, renamed[i][1]);
        if (former_len && current_len) {
            *former += former_len;
            *current += current_len;
            return true;
        }
    }
    return false;
}

const char *sim_wording_after(const char *text, const char *opening)
{
    assert(text && opening);
    for (bool starts_word = true; *opening;) {
        if (*text == *opening) {
            starts_word = !is_in_word(*text);
            text++;
            opening++;
        } else if (!starts_word ||
                   !(skip_renamed(&opening, &text) || skip_renamed(&text, &opening))) {
            return NULL;
        }
    }
    return text;
}

bool sim_wording_is_equal(const char *a, const char *b)
{
    const char *rest = sim_wording_after(a, b);
    return rest && !*rest;
}
