/* typed_words.c - see typed_words.h. */
#include "traces/model/typed_words.h"
#include "sim/base/compare.h"
#include "sim/base/word_matching.h"

#include <string.h>

enum { WORDS_MAX = 256, LOOK_AHEAD = 32 };

static size_t length_of_word(const char *text)
{
    bool is_quoted = false;
    size_t len = 0;
    while (text[len] && (is_quoted || text[len] != ' ')) {
        if (text[len] == '"')
            is_quoted = !is_quoted;
        const bool escapes_next = text[len] == '\\' && text[len + 1];
        len += escapes_next ? 2 : 1;
    }
    return len;
}

words words_of(sim_arena *arena, const char *text)
{
    const size_t places = (size_t)sim_min((strlen(text) + 1) / 2, WORDS_MAX) + LOOK_AHEAD;
    const char **all = (const char **)sim_arena_take(arena, places * sizeof *all);
    for (size_t i = 0; i < places; i++) {
        while (*text == ' ')
            text++;
        const size_t len = *text && i < WORDS_MAX ? length_of_word(text) : 0;
        all[i] = len ? sim_arena_text(arena, text, len) : "";
        text += len;
    }
    return all;
}

bool word_is(const char *word, const char *list)
{
    return sim_has_word(list, word, strlen(word));
}

sim_set word_as_node(const trace *t, const char *word)
{
    const int position = trace_node_of(t, word);
    return position < 0 ? 0 : sim_one((sim_id)(position + 1));
}
