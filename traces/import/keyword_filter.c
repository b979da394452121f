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
    filter->near[hash_at(word)] = true;
    for (int any = 0; any <= UINT8_MAX; any++) {
        const char shifted[] = {word[1], word[2], word[3], (char)(word[4] ? word[4] : any)};
        filter->near[hash_at(shifted)] = true;
    }
}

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
        while (i >= 8 && !(near[hash_at(text + i)] | near[hash_at(text + i - 2)] |
                           near[hash_at(text + i - 4)] | near[hash_at(text + i - 6)]))
            i -= 8;
        while (i >= 2 && !near[hash_at(text + i)])
            i -= 2;
        for (ptrdiff_t start = i; start >= 0 && start >= i - 1; start--)
            found |= mark_words_at(filter, text + start, len - (size_t)start, value);
    }
    return found;
}
