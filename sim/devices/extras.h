/* extras.h - an engine's opaque bytes on a node's disk: with its vote, its entries and its
 * snapshot.
 *
 * They are kept beside disk.h, so that an engine without them pays nothing.  Each belongs to a
 * write of that disk, and counts once that write is durable.  Entries that the log has lost may
 * leave theirs behind, because the next append at an index always replaces them.
 *
 * Ownership: everything is copied into the pool. */
#ifndef SIM_DEVICES_EXTRAS_H
#define SIM_DEVICES_EXTRAS_H
#include "sim/engine.h"

typedef enum sim_extra_owner {
    SIM_EXTRA_VOTE,
    SIM_EXTRA_ENTRY,
    SIM_EXTRA_SNAPSHOT
} sim_extra_owner;

typedef struct sim_pending_extra {
    uint64_t write; /* its number on the disk */
    sim_extra_owner owner;
    uint64_t index; /* of the entry, or the snapshot's last */
    sim_extra value;
} sim_pending_extra;

/* Zero-initialized with a pool, it is empty. */
typedef struct sim_extras {
    sim_pool *pool;
    sim_extra vote, snapshot;
    sim_extra *entries; /* entries[i] belongs to index base + 1 + i */
    size_t entries_n, entries_capacity;
    uint64_t base;
    struct {
        sim_pending_extra *at;
        size_t capacity;
        uint64_t first, last;
    } pending; /* in the order of their writes */
} sim_extras;

void sim_extras_put(sim_extras *x, sim_pending_extra extra);
/* The writes up to this number are durable. */
void sim_extras_complete(sim_extras *x, uint64_t write);
/* The same, and all later writes are lost. */
void sim_extras_crash(sim_extras *x, uint64_t write);
void sim_extras_wipe(sim_extras *x);
/* Replaces all with the completed extras of another disk. */
void sim_extras_copy(sim_extras *x, const sim_extras *from);
/* Sets the extras of a disk whose log has n entries after index base.  They are valid until the
 * next change. */
void sim_extras_read(sim_extras *x, uint64_t base, uint64_t n, sim_start_details *out);
uint64_t sim_extra_hash(sim_extra extra);
/* done: the number of the last durable write. */
uint64_t sim_extras_fingerprint(const sim_extras *x, uint64_t done);

#endif
