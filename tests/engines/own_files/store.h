/* store.h - the files of a small Raft library in C.  It knows nothing of Wavetank.
 *
 *     state   term and vote; a temporary file is synced and renamed
 *     log     the snapshot, and then one record for each entry after it
 *
 * The environment variable STORE_BUG plants those of the mistakes in store.c that it names. */
#ifndef TESTS_ENGINES_OWN_FILES_STORE_H
#define TESTS_ENGINES_OWN_FILES_STORE_H
#include "sim/engines/new/c/raft.h"

typedef struct store {
    int folder, log;
    uint64_t base, last; /* the file has the entries after base */
    uint64_t start;      /* the offset of their first record */
    bool owes_sync;
} store;

/* Each function returns false if a sync has failed, and aborts if a file is damaged. */

/* Starts the library on what the folder holds. */
bool store_open(store *s, const char *folder, raft *r);
void store_close(store *s);
bool store_save(store *s, uint64_t term, int vote);
/* An entry's data has eight bytes, or none. */
bool store_append(store *s, uint64_t index, const raft_entry *entries, uint32_t n);
/* Replaces the log with a snapshot and the entries after it. */
bool store_replace(store *s, const raft_snapshot *snapshot, const raft_entry *entries,
                   uint64_t n);
/* The library has handled an input, and sent its messages. */
bool store_idle(store *s);

#endif
