/* keyword_filter.h - finds many words in one pass over a line, ignoring ASCII case.
 *
 * Two bytes cost one table look-up, whatever the number of words. Zero-initialized is
 * valid and empty. The words are borrowed. */
#ifndef TRACES_IMPORT_KEYWORD_FILTER_H
#define TRACES_IMPORT_KEYWORD_FILTER_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { KEYWORD_BYTES_MIN = 4, KEYWORDS_MAX = 4096, KEYWORD_HASH_BITS = 15 };

typedef struct keyword {
    const char *text;
    size_t len;
    uint64_t *mark;
    uint16_t next; /* with the same hash */
} keyword;

typedef struct keyword_filter {
    uint16_t first[1 << KEYWORD_HASH_BITS]; /* by the hash of a word's first four bytes */
    keyword words[KEYWORDS_MAX + 1];        /* words[0] is unused */
    uint8_t near[1 << KEYWORD_HASH_BITS];   /* a word may begin here or one byte earlier */
    uint16_t n;
} keyword_filter;

/* The word has at least KEYWORD_BYTES_MIN bytes. */
void keyword_add(keyword_filter *filter, const char *word, uint64_t *mark);
/* Sets the mark of every word in the text to `value`. False: there is none. */
bool keyword_search(const keyword_filter *filter, const char *text, size_t len, uint64_t value);

#endif
