/* variants.h - tells apart entries that have the same index and term but different commands.
 *
 * Raft never creates such entries, so they are the evidence of a failure. Each version gets a
 * letter, in the order of appearance: 2@1a, 2@1b. */
#ifndef TRACES_PICTURE_VARIANTS_H
#define TRACES_PICTURE_VARIANTS_H
#include "traces/trace.h"

typedef struct entry_variant {
    sim_entry_id id;
    const char *kind_and_text; /* points into the trace */
    char letter[2];
} entry_variant;

typedef struct entry_variants { /* the owner frees `at` */
    entry_variant *at;          /* by index, term and letter */
    size_t n, capacity;
} entry_variants;

void entry_variants_find(const trace *t, entry_variants *out);
/* "a", "b" and so on, or "" if the entry has only one version. */
const char *entry_variant_letter(const entry_variants *v, sim_entry_id id,
                                 const char *kind_and_text);
/* Which of the eight colors an entry has: that of its term, but another for each later version.
 */
static inline uint64_t entry_color(uint64_t term, const char *letter)
{
    return (term + (*letter ? 3 * (uint64_t)(*letter - 'a') : 0)) % 8;
}

#endif
