/* entries.h - which entries a label or a log shows, and what they are called. */
#ifndef TRACES_PICTURE_ENTRIES_H
#define TRACES_PICTURE_ENTRIES_H
#include "traces/picture/excerpt.h"

typedef struct named_entry {
    sim_entry_id id;
    const char *kind_and_text;
} named_entry;

/* "2@1", or "2@1b" if the entry has several versions. */
const char *entry_name(excerpt *s, named_entry entry);
const char *entry_letter(const excerpt *s, const log_link *e); /* of its variant, or "" */
bool entry_is_evidence(const excerpt *s, uint64_t index);

/* Writes ranges of entries as "+2@1…4@1, +7@2". A range never covers an entry that was not
 * added. Start with all but `prefix` zero. */
typedef struct entry_ranges {
    const char *prefix; /* of each range */
    const char *words;
    named_entry first, last; /* of the open range */
    uint64_t term;
} entry_ranges;

/* Ranges that overlap are merged only within one `term`, in which they come from one log. */
void entry_ranges_add(excerpt *s, entry_ranges *r, named_entry first, named_entry last,
                      uint64_t term);
/* Closes the open range. Returns "" if none was added. */
const char *entry_ranges_words(excerpt *s, entry_ranges *r);

typedef struct shown_entry {
    const log_link *link;
    const char *letter; /* of its version, or "" */
    bool committed, unwritten;
    bool evidence; /* a fact of the violation names its index */
} shown_entry;

typedef struct shown_log {
    shown_entry at[LOG_SHOWN_MAX]; /* newest first */
    int32_t n;
    bool earlier, later; /* entries are left out there */
} shown_log;

/* Selects at most `most` entries after the snapshot: the last ones, or those up to the
 * evidence. */
void log_select(const excerpt *s, const node_state *n, int32_t most, shown_log *out);

enum { LOG_RANGES_MAX = 8 };
typedef struct log_ranges { /* the entries after the snapshot, as a summary gives them */
    struct {
        const char *words; /* "4–6@1" */
        bool committed;
    } at[LOG_RANGES_MAX]; /* newest first */
    int32_t n;
    bool earlier; /* entries are left out there */
} log_ranges;

void log_find_ranges(excerpt *s, const node_state *n, log_ranges *out);

/* `2@1a is command "add 2" · 2@1b is command "add 1"`, for the entries with several versions in
 * the columns' logs. NULL if there are none. */
const char *variants_words(excerpt *s, const node_state *columns);

#endif
