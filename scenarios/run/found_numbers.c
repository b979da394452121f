/* found_numbers.c - see found_numbers.h. */
#include "scenarios/run/found_numbers.h"

#include <ctype.h>
#include <string.h>

/* A name such as n3 is one word.  0: no word begins here. */
static size_t length_of_word(const char *text)
{
    if (!isalpha((unsigned char)*text))
        return 0;
    size_t len = 1;
    while (isalnum((unsigned char)text[len]) || text[len] == '_')
        len++;
    return len;
}

static bool names_number_of(const char *condition, const char *word, size_t word_len)
{
    bool has_word = false;
    bool has_number = false;
    while (*condition) {
        const size_t len = length_of_word(condition);
        has_word |= len && len == word_len && memcmp(condition, word, len) == 0;
        has_number |= isdigit((unsigned char)*condition) != 0;
        condition += len ? len : 1;
    }
    return has_word && has_number;
}

void run_put_without_numbers(const char *found, const char *condition, sim_text *out)
{
    sim_text_put(out, "");
    bool is_named = false; /* a number that follows the latest word */
    while (*found) {
        const size_t word_len = length_of_word(found);
        const size_t digits = strspn(found, "0123456789");
        if (word_len) {
            is_named = names_number_of(condition, found, word_len);
            sim_text_add(out, found, word_len);
            found += word_len;
        } else if (digits && !is_named) {
            sim_text_char(out, 'N');
            found += digits;
        } else {
            sim_text_char(out, *found++);
        }
    }
}
