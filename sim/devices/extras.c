/* extras.c - see extras.h. */
#include "sim/devices/extras.h"
#include "sim/base/fold.h"
#include "sim/base/ring.h"

#include <assert.h>
#include <string.h>

static void replace(const sim_extras *x, sim_extra *place, sim_extra value)
{
    if (place->n)
        sim_pool_give(x->pool, (void *)place->bytes, place->n);
    *place = value;
}

static sim_extra copy_of(const sim_extras *x, sim_extra given)
{
    assert(given.bytes || !given.n);
    return (sim_extra){given.n ? memcpy(sim_pool_take(x->pool, given.n), given.bytes, given.n)
                               : NULL,
                       given.n};
}

void sim_extras_put(sim_extras *x, sim_pending_extra extra)
{
    extra.value = copy_of(x, extra.value);
    SIM_RING_PUSH(x->pool, &x->pending, extra);
}

static void extend(sim_extras *x, size_t n)
{
    x->entries =
        sim_pool_grow(x->pool, x->entries, &x->entries_capacity, n, sizeof *x->entries);
    while (x->entries_n < n)
        x->entries[x->entries_n++] = (sim_extra){0};
}

/* A log that begins earlier than before keeps none of its entries. */
static void rebase(sim_extras *x, uint64_t base)
{
    const bool keeps = base >= x->base && base - x->base < x->entries_n;
    const size_t gone = keeps ? (size_t)(base - x->base) : x->entries_n;
    for (size_t i = 0; i < gone; i++)
        replace(x, &x->entries[i], (sim_extra){0});
    x->entries_n -= gone;
    if (x->entries_n)
        memmove(x->entries, x->entries + gone, x->entries_n * sizeof *x->entries);
    x->base = base;
}

static void store(sim_extras *x, sim_pending_extra extra)
{
    if (extra.owner == SIM_EXTRA_VOTE) {
        replace(x, &x->vote, extra.value);
    } else if (extra.owner == SIM_EXTRA_SNAPSHOT) {
        replace(x, &x->snapshot, extra.value);
        rebase(x, extra.index);
    } else if (extra.index > x->base) {
        const size_t at = (size_t)(extra.index - x->base - 1);
        extend(x, at + 1);
        replace(x, &x->entries[at], extra.value);
    } else {
        replace(x, &extra.value, (sim_extra){0});
    }
}

void sim_extras_complete(sim_extras *x, uint64_t write)
{
    while (x->pending.first != x->pending.last &&
           SIM_RING_AT(&x->pending, x->pending.first)->write <= write)
        store(x, *SIM_RING_AT(&x->pending, x->pending.first++));
}

void sim_extras_crash(sim_extras *x, uint64_t write)
{
    sim_extras_complete(x, write);
    for (; x->pending.first != x->pending.last; x->pending.first++)
        replace(x, &SIM_RING_AT(&x->pending, x->pending.first)->value, (sim_extra){0});
}

void sim_extras_wipe(sim_extras *x)
{
    assert(x->pending.first == x->pending.last);
    replace(x, &x->vote, (sim_extra){0});
    replace(x, &x->snapshot, (sim_extra){0});
    rebase(x, UINT64_MAX);
    x->base = 0;
}

void sim_extras_copy(sim_extras *x, const sim_extras *from)
{
    assert(x != from);
    sim_extras_wipe(x);
    x->vote = copy_of(x, from->vote);
    x->snapshot = copy_of(x, from->snapshot);
    x->base = from->base;
    extend(x, from->entries_n);
    for (size_t i = 0; i < from->entries_n; i++)
        x->entries[i] = copy_of(x, from->entries[i]);
}

void sim_extras_read(sim_extras *x, uint64_t base, uint64_t n, sim_start_details *out)
{
    assert(x->pending.first == x->pending.last);
    rebase(x, base);
    extend(x, (size_t)n);
    out->vote_extra = x->vote;
    out->snapshot_extra = x->snapshot;
    out->entry_extras = x->entries;
}

uint64_t sim_extra_hash(sim_extra extra)
{
    return extra.n ? sim_hash_bytes(1, extra.bytes, extra.n) : 0;
}

uint64_t sim_extras_fingerprint(const sim_extras *x, uint64_t done)
{
    uint64_t hash = 0;
    SIM_FOLD(&hash, sim_extra_hash(x->vote), sim_extra_hash(x->snapshot), x->base);
    for (size_t i = 0; i < x->entries_n; i++)
        SIM_FOLD(&hash, sim_extra_hash(x->entries[i]));
    for (uint64_t i = x->pending.first; i != x->pending.last; i++) {
        const sim_pending_extra *it = SIM_RING_AT(&x->pending, i);
        SIM_FOLD(&hash, it->write > done ? it->write - done : 0, it->owner, it->index,
                 sim_extra_hash(it->value));
    }
    return hash;
}
