/* word_matching.h - finds a word in a list, or at the start of a text. */
#ifndef SIM_BASE_WORD_MATCHING_H
#define SIM_BASE_WORD_MATCHING_H
#include "sim/base/text.h"

/* The list has one blank between its words, as in "crash pause". */
static inline bool sim_has_word(const char *list, const char *word, size_t len)
{
    for (size_t own; (own = strcspn(list, " ")); list += own + (list[own] != '\0'))
        if (own == len && memcmp(word, list, len) == 0)
            return true;
    return false;
}

/* If the text begins with the prefix, moves *text behind it and returns true. */
static inline bool sim_skip(const char **text, const char *prefix)
{
    const bool is_there = sim_starts_with(*text, prefix);
    *text += is_there ? strlen(prefix) : 0;
    return is_there;
}

#endif
