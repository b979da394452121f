/* keyword_filter.c - see keyword_filter.h. */
#include "traces/import/keyword_filter.h"

#include <assert.h>
#include <string.h>
#include <strings.h>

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
    filter->words[++filter->n] = (keyword){word, strlen(word), mark, *first};
    *first = filter->n;
    *mark = 0;
}

bool keyword_search(const keyword_filter *filter, const char *text, size_t len, uint64_t value)
{
    const uint16_t *first = filter->first;
    const char *const end = text + len;
    bool found = false;
    for (const char *at = text; end - at >= KEYWORD_BYTES_MIN; at++) {
        while (end - at >= KEYWORD_BYTES_MIN + 4 &&
               !(first[hash_at(at)] | first[hash_at(at + 1)] | first[hash_at(at + 2)] |
                 first[hash_at(at + 3)]))
            at += 4;
        for (uint16_t i = first[hash_at(at)]; i; i = filter->words[i].next) {
            const keyword *word = &filter->words[i];
            const size_t last = word->len - 1;
            if (last < (size_t)(end - at) && (at[last] | 0x20) == (word->text[last] | 0x20) &&
                strncasecmp(at, word->text, word->len) == 0) {
                *word->mark = value;
                found = true;
            }
        }
    }
    return found;
}
