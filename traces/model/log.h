/* log.h - the logs of the model. A log is a small value that is copied by assignment, because
 * all versions of all logs share entries that never change. Zero-initialised is empty. */
#ifndef TRACES_LOG_H
#define TRACES_LOG_H
#include "sim/types.h"

typedef struct log_entry {
    sim_entry_id id;
    const char *kind_and_text; /* command "add 1" */
    uint64_t append;           /* the seq of the event that has its content */
    uint32_t before, jump;     /* the previous entry, and an earlier one for searching */
} log_entry;

typedef struct log_store { /* the owner frees at */
    log_entry *at;
    size_t n, capacity;
} log_store;

typedef struct entry_log { /* holds the indexes base + 1 .. last */
    uint64_t base, last;
    uint32_t top; /* the entry at last, or a later one that was cut off */
} entry_log;

void log_cut(entry_log *l, uint64_t index);  /* removes index and all after it */
void log_drop(entry_log *l, uint64_t index); /* removes index and all before it */
/* Replaces the log from that index on. A gap before it empties the log first. */
void log_put(log_store *s, entry_log *l, sim_entry_id id, const char *kind_and_text,
             uint64_t append);
/* NULL: none. Valid until the next log_put(). Takes logarithmic time. */
const log_entry *log_at(const log_store *s, const entry_log *l, uint64_t index);

#endif
