/* raft.h - a tiny Raft library: it elects, replicates (thesis 3) and sends snapshots (5).
 *
 * It knows nothing of a simulator.  Put your own library in its place. */
#ifndef RAFT_H
#define RAFT_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct raft_entry {
    uint64_t term;
    const void *data; /* NULL: what a leader begins its term with */
    size_t bytes;
} raft_entry;

typedef struct raft_snapshot {
    uint64_t index, term; /* of the last entry that it replaces; 0: there is none */
    const void *data;
    size_t bytes;
} raft_snapshot;

typedef enum raft_message_type {
    RAFT_VOTE,     /* index, index_term: the end of the candidate's log */
    RAFT_VOTED,    /* yes */
    RAFT_APPEND,   /* index, index_term: what stands before the entries; commit */
    RAFT_APPENDED, /* yes; index: the logs agree up to here */
    RAFT_SNAPSHOT, /* snapshot; the answer is RAFT_APPENDED */
} raft_message_type;

typedef struct raft_message {
    raft_message_type type;
    int from, to;
    uint64_t term, index, index_term, commit;
    bool yes;
    const raft_entry *entries;
    uint32_t n;
    raft_snapshot snapshot;
} raft_message;

/* What the library asks of the program around it. */
typedef struct raft_io {
    void (*save)(void *program, uint64_t term, int vote);
    /* What stands in the log from index on goes, and the entries come. */
    void (*append)(void *program, uint64_t index, const raft_entry *entries, uint32_t n);
    void (*send)(void *program, const raft_message *m); /* once all of that is on the disk */
    void (*wait)(void *program); /* for a leader: start the election timer anew */
    void (*install)(void *program, const raft_snapshot *s); /* it replaces the stored log */
    /* The state machine. */
    void (*apply)(void *program, uint64_t index, const raft_entry *e);
    void (*restore)(void *program, const raft_snapshot *s);
} raft_io;

typedef enum raft_role { RAFT_FOLLOWER, RAFT_CANDIDATE, RAFT_LEADER } raft_role;
enum { RAFT_SERVERS_MAX = 64 };

typedef struct raft {
    raft_role role;
    uint64_t term, commit;
    int vote, leader; /* 0: nobody */

    int id, servers[RAFT_SERVERS_MAX], servers_n;
    const raft_io *io;
    void *program;
    raft_snapshot snapshot;
    raft_entry *log; /* by index; up to the snapshot's, entries have no data */
    uint64_t last, durable, applied, capacity;
    bool votes[RAFT_SERVERS_MAX + 1];
    uint64_t match[RAFT_SERVERS_MAX + 1], next[RAFT_SERVERS_MAX + 1];
} raft;

/* A server boots, with what it has saved before. */
raft *raft_new(int id, const int *servers, int n, const raft_io *io, void *program);
void raft_start(raft *r, uint64_t term, int vote, const raft_snapshot *snapshot,
                const raft_entry *log, uint64_t n);
void raft_free(raft *r);

void raft_receive(raft *r, const raft_message *m);
void raft_elect(raft *r);                                  /* the election timer has run out */
void raft_heartbeat(raft *r);                              /* a leader's other timer has */
void raft_written(raft *r, uint64_t index, uint64_t term); /* on the disk up to here */
/* The index that the command has, or 0: this one does not lead. */
uint64_t raft_propose(raft *r, const void *data, size_t bytes);
/* The state machine's data replaces the log up to `applied`. */
void raft_compact(raft *r, const void *data, size_t bytes);

#endif
