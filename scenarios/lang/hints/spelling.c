/* spelling.c - compares words without their case, `-` and `_` (see guesses.h). */
#include "scenarios/lang/hints/guesses.h"

#include <ctype.h>
#include <string.h>

/* A dash counts only in a sign such as `->`. */
static bool is_joint(const char *word, const char *at)
{
    return isalpha((unsigned char)*word) && (*at == '-' || *at == '_');
}

/* What is left of the listed word after `word`; NULL if it does not begin so. */
static const char *after_word(const char *listed, const char *end, const char *word)
{
    const char *at = listed;
    for (const char *letter = word; *letter; letter++) {
        while (at < end && is_joint(listed, at))
            at++;
        if (is_joint(word, letter))
            continue;
        if (at == end || tolower((unsigned char)*at++) != tolower((unsigned char)*letter))
            return NULL;
    }
    return *word ? at : NULL;
}

bool lang_is_same_word(const char *a, size_t a_len, const char *b)
{
    return after_word(a, a + a_len, b) == a + a_len;
}

static bool lists(const char *words, const char *first, char joint, const char *second)
{
    for (const char *at = words; *at; at += strspn(at, " ")) {
        const char *end = at + strcspn(at, " ");
        const char *rest = after_word(at, end, first);
        if (rest && second)
            rest = rest < end && *rest == joint ? after_word(rest + 1, end, second) : NULL;
        if (rest == end)
            return true;
        at = end;
    }
    return false;
}

bool lang_lists_word(const char *words, const char *first, const char *second)
{
    return lists(words, first, '-', second);
}

bool lang_lists_pair(const char *words, const char *first, const char *other)
{
    return lists(words, first, '+', other);
}
