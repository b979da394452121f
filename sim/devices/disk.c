/* disk.c - a durable log behind a snapshot, and a ring of writes that are on their way to it.
 */
#include "sim/devices/disk.h"
#include "sim/base/ring.h"

#include <assert.h>
#include <string.h>

/* ---- images ---------------------------------------------------------------------- */

sim_snapshot_data *sim_snapshot_data_new(sim_pool *pool, const void *bytes, uint64_t n)
{
    sim_snapshot_data *i = sim_pool_take(pool, sizeof *i + (size_t)n);
    *i = (sim_snapshot_data){.pool = pool, .held = 1, .n = n};
    if (n)
        memcpy(i->bytes, bytes, (size_t)n);
    return i;
}

sim_snapshot_data *sim_snapshot_data_hold(sim_snapshot_data *i)
{
    i->held++;
    return i;
}

void sim_snapshot_data_drop(sim_snapshot_data *i)
{
    if (i && --i->held == 0)
        sim_pool_give(i->pool, i, sizeof *i + (size_t)i->n);
}

static void drop_images(sim_disk *d)
{
    for (uint64_t i = d->done + 1; i <= sim_disk_last_number(d); i++)
        sim_snapshot_data_drop(sim_disk_write(d, i)->snapshot_data);
}

/* ---- the running step ------------------------------------------------------------ */

SIM_INLINE sim_write *open_write(sim_disk *d)
{
    const uint64_t number = d->submitted + 1;
    if (d->is_open)
        return sim_disk_write(d, number);
    if (d->submitted - d->done == d->writes_capacity)
        d->writes = sim_ring_grow(d->pool, d->writes, &d->writes_capacity, d->done + 1,
                                  d->submitted + 1, sizeof *d->writes);
    d->is_open = true;
    sim_write *w = sim_disk_write(d, number);
    *w = (sim_write){.number = number};
    return w;
}

/* The open write does more to the log than to make it longer. */
static inline void note_replacing(sim_disk *d)
{
    if (d->replacing < d->submitted + 1)
        d->replacing = d->submitted + 1;
}

bool sim_disk_must_close(const sim_disk *d)
{
    if (!d->is_open)
        return false;
    const sim_write *w = sim_disk_write(d, d->submitted + 1);
    return w->n || w->truncate || w->snapshot_data;
}

void sim_disk_put_hard_state(sim_disk *d, uint64_t term, sim_id vote, uint64_t commit)
{
    sim_write *w = open_write(d);
    w->hard_state = true;
    w->term = term;
    w->vote = vote;
    w->commit = commit;
}

void sim_disk_put_repetition(sim_disk *d)
{
    if (!d->is_open) {
        sim_write newest = {.term = d->term, .vote = d->vote, .commit = d->commit};
        for (uint64_t i = d->done + 1; i <= d->submitted; i++)
            if (sim_disk_write(d, i)->hard_state)
                newest = *sim_disk_write(d, i);
        sim_disk_put_hard_state(d, newest.term, newest.vote, newest.commit);
    }
    open_write(d)->repeats_entries = true;
}

void sim_disk_put_truncate(sim_disk *d, uint64_t from)
{
    assert(from && !sim_disk_must_close(d));
    open_write(d)->truncate = from;
    note_replacing(d);
}

void sim_disk_put_append(sim_disk *d, uint64_t index, const sim_entry *entries, uint64_t n)
{
    sim_write *w = open_write(d);
    assert(index && (!w->n || w->index + w->n == index));
    if (!w->n)
        w->index = index;
    w->n += n;
    if (index != sim_disk_last(d) + (d->waiting_last - d->waiting_first) + 1)
        note_replacing(d);
    while (d->waiting_last - d->waiting_first + n > d->waiting_capacity)
        d->waiting = sim_ring_grow(d->pool, d->waiting, &d->waiting_capacity, d->waiting_first,
                                   d->waiting_last, sizeof *d->waiting);
    uint64_t last = d->waiting_last;
    for (uint64_t i = 0; i < n; i++)
        d->waiting[last++ & (d->waiting_capacity - 1)] = entries[i];
    d->waiting_last = last;
}

void sim_disk_put_snapshot(sim_disk *d, sim_snapshot_data *snapshot_data, bool installs,
                           bool keeps_log)
{
    assert(!sim_disk_must_close(d));
    sim_write *w = open_write(d);
    w->snapshot_data = snapshot_data;
    w->installs = installs;
    w->keeps_log = keeps_log;
    note_replacing(d);
}

void sim_disk_add_unsaved(sim_disk *d, uint64_t index, const sim_entry *entries, uint64_t n)
{
    if (!d->unsaved.n)
        d->unsaved.first = index;
    assert(index == d->unsaved.first + d->unsaved.n);
    d->unsaved.at = sim_pool_grow(d->pool, d->unsaved.at, &d->unsaved.capacity,
                                  (size_t)(d->unsaved.n + n), sizeof *entries);
    memcpy(d->unsaved.at + d->unsaved.n, entries, (size_t)n * sizeof *entries);
    d->unsaved.n += n;
}

void sim_disk_keep_unsaved(sim_disk *d, uint64_t first, uint64_t end)
{
    const uint64_t old_first = d->unsaved.first, old_end = old_first + d->unsaved.n;
    first = first > old_first ? first : old_first;
    end = end < old_end ? end : old_end;
    d->unsaved.first = first;
    d->unsaved.n = first < end ? end - first : 0;
    if (d->unsaved.n)
        memmove(d->unsaved.at, d->unsaved.at + (first - old_first),
                (size_t)d->unsaved.n * sizeof *d->unsaved.at);
}

void sim_disk_put_sync(sim_disk *d, const char *file)
{
    assert(!d->is_open);
    open_write(d)->file = file;
}

sim_write *sim_disk_close(sim_disk *d)
{
    assert(d->is_open);
    d->is_open = false;
    d->submitted++;
    return sim_disk_write(d, d->submitted);
}

static bool is_sound(const sim_entry *e)
{
    return sim_entry_checksum(e->kind, e->data, e->bytes) == e->checksum;
}

/* From the newest write back to the one that says what stands there. */
const sim_entry *sim_disk_search(const sim_disk *d, uint64_t index)
{
    if (index - d->unsaved.first < d->unsaved.n)
        return &d->unsaved.at[index - d->unsaved.first];
    uint64_t first = d->waiting_last; /* of the write's entries */
    for (uint64_t i = sim_disk_last_number(d); i > d->done; i--) {
        const sim_write *w = sim_disk_write(d, i);
        first -= w->n;
        if (w->n && index >= w->index)
            return index < w->index + w->n
                       ? &d->waiting[(first + index - w->index) & (d->waiting_capacity - 1)]
                       : NULL;
        if (w->truncate && index >= w->truncate)
            return NULL;
        if (w->snapshot_data &&
            (index <= w->snapshot_data->last.index || (w->installs && !w->keeps_log)))
            return NULL;
    }
    if (index <= d->base || index > sim_disk_last(d))
        return NULL;
    const sim_entry *e = sim_disk_at(d, index);
    for (size_t i = is_sound(e) ? 0 : d->undamaged_n; i > 0; i--)
        if (d->undamaged[i - 1].index == index)
            return &d->undamaged[i - 1].entry;
    return e;
}

/* For an entry of the disk that the log has given up for a snapshot that is not durable yet. It
 * belongs to that snapshot if it has its term (log matching), or if the node has applied it. */
static bool is_in_pending_snapshot(const sim_disk *d, uint64_t index, uint64_t applied)
{
    sim_entry_id snapshot = {0};
    bool is_replaced = false;
    for (uint64_t i = d->done + 1; i <= sim_disk_last_number(d); i++) {
        const sim_write *w = sim_disk_write(d, i);
        snapshot = w->snapshot_data ? w->snapshot_data->last : snapshot;
        is_replaced |= (w->truncate && w->truncate <= index) || (w->n && w->index <= index);
    }
    return index <= snapshot.index &&
           (sim_disk_at(d, index)->term == snapshot.term || (index <= applied && !is_replaced));
}

/* Damage leaves the checksum of an entry alone, unless the entry has no payload. */
static bool is_same_entry(const sim_entry *a, const sim_entry *b)
{
    return a->term == b->term && a->kind == b->kind && a->bytes == b->bytes &&
           (!a->bytes || a->checksum == b->checksum);
}

uint64_t sim_disk_durable(const sim_disk *d, uint64_t last, uint64_t applied)
{
    uint64_t index = last < sim_disk_last(d) ? last : sim_disk_last(d);
    for (; index > d->base; index--) {
        const sim_entry *own = sim_disk_written(d, index);
        if (own ? is_same_entry(own, sim_disk_at(d, index))
                : is_in_pending_snapshot(d, index, applied))
            break;
    }
    return index;
}

/* ---- becoming durable ------------------------------------------------------------ */

sim_write *sim_disk_first(const sim_disk *d)
{
    return sim_disk_write(d, d->done + 1);
}

/* The first n entries that wait come to the log's end. */
SIM_INLINE void take_waiting(sim_disk *d, uint64_t n)
{
    if (d->log_n + n > d->log_capacity)
        d->log = sim_pool_grow(d->pool, d->log, &d->log_capacity, (size_t)(d->log_n + n),
                               sizeof *d->log);
    const uint64_t first = d->waiting_first;
    for (uint64_t i = 0; i < n; i++)
        d->log[d->log_n + i] = d->waiting[(first + i) & (d->waiting_capacity - 1)];
    d->waiting_first += n;
    d->log_n += n;
}

/* The image takes the place of the log up to its last. */
static void put_image(sim_disk *d, const sim_write *w)
{
    const uint64_t last = w->snapshot_data->last.index;
    const bool keeps = (!w->installs || w->keeps_log) && last >= d->base;
    const uint64_t gone = keeps && last < sim_disk_last(d) ? last - d->base : d->log_n;
    sim_snapshot_data_drop(d->snapshot_data);
    d->snapshot_data = w->snapshot_data;
    d->snapshot_damaged = false;
    d->log_n -= gone;
    if (d->log_n)
        memmove(d->log, d->log + gone, (size_t)d->log_n * sizeof *d->log);
    d->base = last;
}

static void cut_from(sim_disk *d, uint64_t index)
{
    if (index <= sim_disk_last(d))
        d->log_n = index > d->base ? index - d->base - 1 : 0;
}

/* The log makes way for what a write brings.  An engine that appends below the end of its log
 * replaces what was there. */
static void make_way(sim_disk *d, const sim_write *w)
{
    if (w->snapshot_data)
        put_image(d, w);
    if (w->truncate)
        cut_from(d, w->truncate);
    if (w->n)
        cut_from(d, w->index);
}

/* What a write does to the disk but for its entries. */
SIM_INLINE void begin_write(sim_disk *d, const sim_write *w, uint64_t *low)
{
    if (w->hard_state) {
        d->vote_damaged = false;
        d->term = w->term;
        d->vote = w->vote;
        d->commit = w->commit;
    }
    if (w->snapshot_data || w->truncate || (w->n && w->index <= sim_disk_last(d)))
        make_way(d, w);
    *low = sim_disk_last(d);
    assert(!w->n || w->index == *low + 1);
}

const sim_write *sim_disk_complete(sim_disk *d, uint64_t *low)
{
    const sim_write *w = sim_disk_first(d);
    begin_write(d, w, low);
    if (w->n) {
        take_waiting(d, w->n);
        d->append_index = w->index;
        d->append_n = w->n;
    }
    d->done++;
    return w;
}

sim_write sim_disk_complete_open(sim_disk *d)
{
    assert(d->is_open);
    const sim_write w = *sim_disk_write(d, d->submitted + 1);
    assert(d->waiting_last - d->waiting_first == w.n);
    uint64_t low;
    begin_write(d, &w, &low);
    take_waiting(d, w.n);
    d->is_open = false;
    d->replacing = 0;
    return w;
}

static void forget_memory(sim_disk *d)
{
    d->undamaged_n = 0;
    d->unsaved.n = 0;
    d->replacing = 0;
}

void sim_disk_lose(sim_disk *d)
{
    drop_images(d);
    d->is_open = false;
    d->done = d->submitted; /* their numbers are not given again */
    d->waiting_first = d->waiting_last;
    d->queued_seq = 0;
    d->last_due = 0;
    forget_memory(d);
}

/* ---- damage ---------------------------------------------------------------------- */

/* Another payload than the checksum was made for; for an entry without payload it is the
 * checksum that is hit.  What is damaged stays damaged. */
static void damage(sim_entry *e, sim_arena *a)
{
    if (!is_sound(e))
        return;
    if (e->bytes) {
        uint8_t *half = sim_arena_take(a, e->bytes);
        memcpy(half, e->data, e->bytes / 2);
        e->data = half; /* what was not written reads as zero */
        if (is_sound(e))
            half[0] ^= 1;
    } else {
        e->checksum ^= 1;
    }
    assert(!is_sound(e));
}

/* The entries of the last durable append that are still on disk. */
static uint64_t append_left(const sim_disk *d)
{
    const uint64_t end = d->append_index + d->append_n, last = sim_disk_last(d);
    if (!d->append_n || d->append_index <= d->base || d->append_index > last)
        return 0;
    return end <= last ? d->append_n : last - d->append_index + 1;
}

uint64_t sim_disk_tearable(const sim_disk *d)
{
    if (d->done == d->submitted)
        return append_left(d);
    const sim_write *w = sim_disk_first(d);
    return w->n && !w->snapshot_data
               ? w->n
               : 1; /* anything else is there or not, and here it is not */
}

bool sim_disk_tear(sim_disk *d, sim_arena *a, uint64_t keep)
{
    assert(keep < sim_disk_tearable(d));
    d->torn = true;
    if (d->done == d->submitted) {
        d->log_n = d->append_index + keep - d->base;
        damage(&d->log[d->log_n - 1], a);
        return true;
    }
    const sim_write *w = sim_disk_first(d);
    if (!w->n || w->snapshot_data)
        return false;
    uint64_t low;
    begin_write(d, w, &low);
    take_waiting(d, keep + 1);
    damage(&d->log[d->log_n - 1], a);
    return false;
}

void sim_disk_damage(sim_disk *d, sim_arena *a, uint64_t index)
{
    assert(index > d->base && index <= sim_disk_last(d));
    sim_entry *e = &d->log[index - d->base - 1];
    if (is_sound(e)) {
        d->undamaged = sim_pool_grow(d->pool, d->undamaged, &d->undamaged_capacity,
                                     d->undamaged_n + 1, sizeof *d->undamaged);
        d->undamaged[d->undamaged_n++] = (sim_undamaged){index, *e};
        d->replacing = UINT64_MAX;
    }
    damage(e, a);
}

uint64_t sim_disk_sound(const sim_disk *d)
{
    for (uint64_t i = 0; i < d->log_n; i++)
        if (!is_sound(&d->log[i]))
            return d->base + i;
    return sim_disk_last(d);
}

static void fill_log(sim_disk *d, const sim_entry *log, uint64_t n)
{
    assert(!d->log_n);
    d->log = sim_pool_grow(d->pool, d->log, &d->log_capacity, (size_t)n, sizeof *d->log);
    for (uint64_t i = 0; i < n; i++)
        d->log[d->log_n++] = log[i];
}

void sim_disk_wipe(sim_disk *d)
{
    d->term = 0;
    d->vote = 0;
    d->commit = 0;
    sim_snapshot_data_drop(d->snapshot_data);
    d->snapshot_data = NULL;
    d->base = d->log_n = 0;
    d->append_n = 0;
    d->torn = d->vote_damaged = d->snapshot_damaged = false;
    d->first = (sim_membership){0};
    d->applied = 0;
}

void sim_disk_copy(sim_disk *d, const sim_disk *from)
{
    assert(d != from && !sim_disk_busy(d) && !from->vote_damaged && !from->snapshot_damaged);
    sim_disk_wipe(d);
    fill_log(d, from->log, sim_disk_sound(from) - from->base);
    d->term = from->term;
    d->vote = from->vote;
    d->commit = from->commit;
    d->base = from->base;
    d->first = from->first;
    d->applied = from->applied;
    d->snapshot_data = from->snapshot_data ? sim_snapshot_data_hold(from->snapshot_data) : NULL;
}

void sim_disk_cut(sim_disk *d, uint64_t last)
{
    assert(d->base <= last && last <= sim_disk_last(d));
    d->log_n = last - d->base;
    d->torn = false;
    forget_memory(d);
}

void sim_disk_preset(sim_disk *d, uint64_t term, sim_id vote, const sim_entry *log, uint64_t n)
{
    assert(!d->log_n && !d->submitted);
    d->term = term;
    d->vote = vote;
    fill_log(d, log, n);
}
