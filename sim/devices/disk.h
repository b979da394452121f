/* disk.h - what a node has on disk, and what it has written but the disk has not yet.
 *
 * Everything that a node writes in one step is one write.  Writes become durable one after
 * the other, in the order of submission, and only then does the log on disk change: a crash
 * between leaves the disk as the last durable write left it (thesis 3.8).
 *
 * A snapshot (thesis 5) is a write as well: it stands for the log up to its point, which
 * goes when it is durable.  Half a snapshot is none: the old one is left until then.
 *
 *     sim_disk_put_append(&d, 1, entries, 2);     // the step's writes …
 *     sim_write *w = sim_disk_close(&d);          // … are one
 *     const sim_write *done = sim_disk_complete(&d, &low);
 *
 * Pure data: it knows neither time nor node.  Entries are found damaged by their checksum.
 *
 * Ownership: its arrays and images are the pool's, the bytes of entries are in the cluster's
 * arena; an image is shared by those who hold it, and goes with the last. */
#ifndef SIM_DISK_H
#define SIM_DISK_H
#include "sim/base/arena.h"
#include "sim/types.h"

#include <assert.h>
/* A snapshot: the state of the application, with its sessions, up to a point of the log. */
typedef struct sim_snapshot_data {
    sim_pool *pool;
    uint32_t held; /* by so many */
    sim_entry_id last;
    sim_membership membership; /* in force there */
    uint64_t n;
    uint8_t bytes[];
} sim_snapshot_data;

/* Held once. */
sim_snapshot_data *sim_snapshot_data_new(sim_pool *pool, const void *bytes, uint64_t n);
sim_snapshot_data *sim_snapshot_data_hold(sim_snapshot_data *i);
void sim_snapshot_data_drop(sim_snapshot_data *i); /* NULL is well */

typedef struct sim_write {
    uint64_t number;    /* 1, 2, 3, … on this disk */
    uint64_t seq;       /* its place in the schedule */
    uint64_t event_seq; /* the number of the event of its submission */
    sim_us due;         /* when it is durable in timed mode */
    uint64_t term;      /* with vote and commit, when hard_state */
    uint64_t commit;
    uint64_t truncate; /* the log from here on goes, before the append; 0: nothing goes */
    uint64_t index, n; /* then entries index.. index+n-1 come; n 0: none */
    sim_snapshot_data
        *snapshot_data; /* before all that, it stands for the log up to its last; or NULL */
    const char *file;   /* it writes nothing, but syncs this file of the library's own; or NULL */
    sim_id vote;
    bool hard_state;
    bool repeats_entries; /* it changes no entry, but the node waits for it as for an append */
    bool installs;  /* image: it came from another node */
    bool keeps_log; /* image: what stands behind it stays */
} sim_write;

/* An entry as the node has it in memory, when the disk has damaged it since. */
typedef struct sim_undamaged {
    uint64_t index;
    sim_entry entry;
} sim_undamaged;

typedef struct sim_disk {
    /* Durable: survives a crash. */
    uint64_t term;
    sim_id vote;
    uint64_t commit;                  /* of engines that write it; else 0 */
    sim_snapshot_data *snapshot_data; /* NULL: none yet */
    uint64_t base;                    /* the last index that it stands for; 0 without one */
    sim_entry *log;                   /* log[i] is index base + 1 + i */
    uint64_t log_n;
    uint64_t append_index, append_n; /* the last durable append, for a torn crash */
    size_t log_capacity;
    /* Submitted: lost in a crash.  Two rings; the counters only grow. */
    sim_write *writes;      /* done < numbers <= submitted */
    size_t writes_capacity; /* a power of two */
    uint64_t done, submitted;
    sim_entry *waiting;      /* the entries of the writes, in their order */
    size_t waiting_capacity; /* a power of two */
    uint64_t waiting_first, waiting_last;
    bool is_open;             /* the running step fills write submitted + 1 */
    sim_undamaged *undamaged; /* until the node crashes or boots */
    size_t undamaged_n, undamaged_capacity;
    uint64_t replacing; /* the last write that does more to the log than to make it longer */
    /* How it behaves. */
    bool held, torn;
    bool vote_damaged, snapshot_damaged; /* the checksum of that durable record is wrong */
    uint8_t mode; /* sim_disk_mode */
    sim_us slow;
    uint32_t write_errors, read_errors; /* so many are still to come */
    /* Its record in the schedule: that of the first write not yet done. */
    uint64_t queued_seq; /* 0: none */
    sim_us last_due;     /* of the last submitted write: none is durable before it */
    sim_pool *pool;
    /* Durable: the members that an operator has given an empty log.  No voters: the cluster's.
     */
    sim_membership first;
    struct { /* the end of the node's log, which is in none of its writes yet */
        sim_entry *at;
        uint64_t first, n;
        size_t capacity;
    } unsaved;
    uint64_t applied;      /* by its node at a stop or a backup; only a recovery asks for it */
    /* For sim/effects.h. */
    uint64_t failures, damage_found;
    bool defers;       /* its writes stay pending, although time stands still */
    uint64_t deferred; /* the last such write */
    uint64_t last_before_deferring;
} sim_disk;

static inline uint64_t sim_disk_last(const sim_disk *d) /* the last index that is durable */
{
    return d->base + d->log_n;
}
/* A durable entry; base < index <= last. */
static inline const sim_entry *sim_disk_at(const sim_disk *d, uint64_t index)
{
    return &d->log[index - d->base - 1];
}
/* The durable entry at index, or the end of the snapshot: base <= index <= last. */
static inline sim_entry_id sim_disk_point(const sim_disk *d, uint64_t index)
{
    if (index > d->base)
        return (sim_entry_id){index, sim_disk_at(d, index)->term};
    return d->snapshot_data ? d->snapshot_data->last : (sim_entry_id){0};
}

const sim_entry *sim_disk_search(const sim_disk *d, uint64_t index);
/* The entry at index in the node's log, durable or not; NULL: there is none. */
static inline const sim_entry *sim_disk_written(const sim_disk *d, uint64_t index)
{
    if (!SIM_LIKELY(d->replacing <= d->done))
        return sim_disk_search(d, index);
    const uint64_t last = sim_disk_last(d);
    if (index <= last)
        return index > d->base ? sim_disk_at(d, index) : NULL;
    const uint64_t waiting = d->waiting_first + (index - last - 1);
    if (waiting < d->waiting_last)
        return &d->waiting[waiting & (d->waiting_capacity - 1)];
    return d->unsaved.n ? sim_disk_search(d, index) : NULL;
}

/* The last index up to which the disk has the node's log, which ends at `last`.  Entries that a
 * pending write replaces with others do not count. */
uint64_t sim_disk_durable(const sim_disk *d, uint64_t last, uint64_t applied);

/* The running step's writes, in their order. */
void sim_disk_put_hard_state(sim_disk *d, uint64_t term, sim_id vote, uint64_t commit);
/* For an append of entries that the log has.  Alone, it writes the term and vote again. */
void sim_disk_put_repetition(sim_disk *d);
/* A truncation or a snapshot behind another change of the log in one step needs a write of its
 * own: the caller closes the open one first. */
bool sim_disk_must_close(const sim_disk *d);
void sim_disk_put_truncate(sim_disk *d, uint64_t from);
void sim_disk_put_append(sim_disk *d, uint64_t index, const sim_entry *entries, uint64_t n);
/* Takes over the caller's hold on the image. */
void sim_disk_put_snapshot(sim_disk *d, sim_snapshot_data *snapshot_data, bool installs,
                           bool keeps_log);
/* Entries at the end of the log that no write has yet. */
void sim_disk_add_unsaved(sim_disk *d, uint64_t index, const sim_entry *entries, uint64_t n);
/* Leaves only those of them from the index `first` up to the one before `end`. */
void sim_disk_keep_unsaved(sim_disk *d, uint64_t first, uint64_t end);
/* Opens a write for a sync. */
void sim_disk_put_sync(sim_disk *d, const char *file);
/* Submits the open write.  The caller fills in seq, event_seq and due; valid until the next. */
sim_write *sim_disk_close(sim_disk *d);

static inline bool sim_disk_busy(const sim_disk *d) /* something is not durable yet */
{
    return d->is_open || d->done < d->submitted;
}
/* The number that the last write has, or will have when the step is over. */
static inline uint64_t sim_disk_last_number(const sim_disk *d)
{
    return d->submitted + d->is_open;
}
/* A write that is not durable yet, by its number. */
static inline sim_write *sim_disk_write(const sim_disk *d, uint64_t number)
{
    assert(d->done < number && number <= d->submitted + d->is_open);
    return &d->writes[number & (d->writes_capacity - 1)];
}
/* The first of them; there must be one. */
sim_write *sim_disk_first(const sim_disk *d);
/* Makes it durable.  *low: the lowest last index that the log had meanwhile.  Valid until
 * the next write is submitted; its image is the disk's. */
const sim_write *sim_disk_complete(sim_disk *d, uint64_t *low);
/* Makes the open write durable at once.  It overtakes the others, which must all be syncs. */
sim_write sim_disk_complete_open(sim_disk *d);
/* All that is not durable is gone, and what the node had in memory. */
void sim_disk_lose(sim_disk *d);

/* How many entries of the torn write there are to choose from: those before the torn one
 * are kept whole.  0: there is no write that could be torn. */
uint64_t sim_disk_tearable(const sim_disk *d);
/* Leaves keep entries of the first write not yet durable (or, when all are, of the last
 * durable append) and half of the next; true when durable data went. */
bool sim_disk_tear(sim_disk *d, sim_arena *a, uint64_t keep);
/* Damages a durable entry; the node that wrote it notices nothing before it boots. */
void sim_disk_damage(sim_disk *d, sim_arena *a, uint64_t index);
/* The last index up to which every entry has its checksum. */
uint64_t sim_disk_sound(const sim_disk *d);
void sim_disk_wipe(sim_disk *d); /* all that is durable; how it behaves stays */
/* Replaces all that is durable with what a start would find on the other disk. */
void sim_disk_copy(sim_disk *d, const sim_disk *from);
void sim_disk_cut(sim_disk *d, uint64_t last);
/* Puts a log there before the first boot. */
void sim_disk_preset(sim_disk *d, uint64_t term, sim_id vote, const sim_entry *log, uint64_t n);

#endif
