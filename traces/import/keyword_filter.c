/* keyword_filter.c - finds many words in a line with one table look-up for every two bytes.
 *
 * The search hashes the four bytes at every second position. A word that occurs begins either
 * at such a position or one byte before it. So the table `near` has the hash of each word's
 * bytes 0 to 3, and that of its bytes 1 to 4: "lead" and "eade" for "leader". Where `near` has
 * a hit, the words are compared at that position and the one before it. */
#include "traces/import/keyword_filter.h"

#include <assert.h>
#include <string.h>
#include <strings.h>

/* A multiplicative hash of four bytes. Setting 0x20 in each makes upper case lower case. */
static inline uint32_t hash_at(const char *text)
{
    uint32_t bytes;
    memcpy(&bytes, text, sizeof bytes);
    return (bytes | 0x20202020U) * 0x9E3779B1U >> (32 - KEYWORD_HASH_BITS);
}

void keyword_add(keyword_filter *filter, const char *word, uint64_t *mark)
{
    assert(filter->n < KEYWORDS_MAX && strlen(word) >= KEYWORD_BYTES_MIN);
    uint16_t *first = &filter->first[hash_at(word)];
    filter->n++;
    filter->words[filter->n] = (keyword){word, strlen(word), mark, *first};
    *first = filter->n;
    *mark = 0;
    filter->near[hash_at(word)] = true;
    /* Bytes 1 to 4. If the word has only four, the last is whatever follows it in the text. */
    for (int any = 0; any <= UINT8_MAX; any++) {
        const char shifted[] = {word[1], word[2], word[3], (char)(word[4] ? word[4] : any)};
        filter->near[hash_at(shifted)] = true;
    }
}

/* Marks the words that begin exactly here. Their last letter is compared first, as a quick
 * test. */
static bool mark_words_at(const keyword_filter *filter, const char *at, size_t len,
                          uint64_t value)
{
    bool found = false;
    for (uint16_t i = filter->first[hash_at(at)]; i; i = filter->words[i].next) {
        const keyword *word = &filter->words[i];
        const size_t last = word->len - 1;
        if (last < len && (at[last] | 0x20) == (word->text[last] | 0x20) &&
            strncasecmp(at, word->text, word->len) == 0) {
            *word->mark = value;
            found = true;
        }
    }
    return found;
}

bool keyword_search(const keyword_filter *filter, const char *text, size_t len, uint64_t value)
{
    const uint8_t *near = filter->near;
    bool found = false;
    /* Counting from the end makes the last possible position one of those that are tested. */
    for (ptrdiff_t i = (ptrdiff_t)len - KEYWORD_BYTES_MIN; i >= 0; i -= 2) {
        /* Skips to the next hit, four positions at a time and then singly. */
        while (i >= 8 && !(near[hash_at(text + i)] | near[hash_at(text + i - 2)] |
                           near[hash_at(text + i - 4)] | near[hash_at(text + i - 6)]))
            i -= 8;
        while (i >= 2 && !near[hash_at(text + i)])
            i -= 2;
        found |= mark_words_at(filter, text + i, len - (size_t)i, value);
        if (i > 0)
            found |= mark_words_at(filter, text + i - 1, len - (size_t)i + 1, value);
    }
    return found;
}
