/* journal.h - a server's disk: a file to which everything is added that the core asks to be
 * written.
 *
 *     kept k = journal_open(&j, "n1.journal");      what earlier lives of this server wrote
 *     journal_append(&j, 1, entries, n);
 *     journal_sync(&j);                             from here on it survives
 *
 * The file only grows: snapshots would let it begin anew (docs/reference/core.md). */
#ifndef JOURNAL_H
#define JOURNAL_H
#include "raft/raft.h"

#include <stdio.h>

typedef struct journal {
    FILE *file;
    bool dirty; /* written, and not synced yet */
} journal;

typedef struct kept {
    raft_term term;
    raft_id vote;
    raft_entry *entries; /* from index 1 on; their bytes live as long as the program */
    uint64_t n;
} kept;

/* Removes a torn last record: one that ends early, or in the zeros that a power loss leaves.  Any
 * other damage ends the program and leaves the file as it is, because the damaged record may have
 * been acknowledged.  It cannot detect that a disk has lost whole records at the end. */
kept journal_open(journal *j, const char *path);
void journal_hard_state(journal *j, raft_term term, raft_id vote);
void journal_truncate(journal *j, raft_index from);
void journal_append(journal *j, raft_index first, const raft_entry *entries, uint32_t n);
void journal_sync(journal *j);

#endif
