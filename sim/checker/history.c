/* history.c - what is known of each index: the entries that logs have had there, which one is
 * committed, and the state after it.
 *
 * Nothing is dropped, because an old disk, backup or message can bring back any index.  What
 * lies below the snapshots of all running members is only packed. */
#include "sim/checker/inner.h"

#include <inttypes.h>

/* ---- indexes --------------------------------------------------------------------------- */

enum { GAP_MAX = 1 << 16 }; /* indexes without an event; only a recording has any */

check_index *check_index_new(sim_check *c, uint64_t index)
{
    if (index < c->history_begin || index - check_history_end(c) > GAP_MAX)
        return NULL;
    while (check_history_end(c) <= index)
        check_pages_add(&c->history, sizeof(check_index));
    return check_index_at(c, index);
}

/* ---- entries of several terms at an index, which are seldom ----------------------------- */

check_entry *check_entry_at(const sim_check *c, uint64_t index, uint64_t term)
{
    check_index *at = check_index_at(c, index);
    if (!at || !at->entry.written)
        return NULL;
    if (at->entry.term == term)
        return &at->entry;
    for (uint32_t i = at->others; i; i = c->others[i].next)
        if (c->others[i].entry.term == term)
            return &c->others[i].entry;
    return NULL;
}

check_entry *check_entry_add(sim_check *c, check_index *at, uint64_t term)
{
    if (!c->others_n)
        c->others_n = 1; /* place 0 is none */
    c->others = sim_pool_grow(c->pool, c->others, &c->others_capacity, c->others_n + 1,
                              sizeof *c->others);
    const uint32_t i = (uint32_t)c->others_n++;
    c->others[i] = (check_other){.entry = {.term = term}, .next = at->others};
    at->others = i;
    return &c->others[i].entry;
}

void check_entry_commit(sim_check *c, check_index *at, uint64_t term, check_source source)
{
    for (uint32_t i = at->others; i && at->entry.term != term; i = c->others[i].next)
        if (c->others[i].entry.term == term) {
            const check_entry first = at->entry;
            at->entry = c->others[i].entry;
            c->others[i].entry = first;
        }
    at->committed = source;
}

/* ---- packing --------------------------------------------------------------------------- */

void check_pack_history(sim_check *c)
{
    const sim_set members = c->members.voters | c->members.outgoing | c->members.learners;
    uint64_t lowest = c->committed;
    for (sim_id id = 0; (id = sim_next(members, id)) && id <= c->nodes;)
        if (!c->at[id].crashed && c->at[id].base < lowest)
            lowest = c->at[id].base;
    if (lowest > c->history_begin)
        check_pages_pack(&c->history, lowest - c->history_begin);
}

void check_say_committed(sim_check *c, uint64_t index)
{
    const check_index *at = check_index_at(c, index);
    if (!at || !at->committed)
        check_say_one(c, 0, 0, index, "index %" PRIu64 " was committed", index);
    else
        check_say_one(c, check_seq_of(at->committed), check_node_of(at->committed), index,
                      "%s committed %s", check_name(c, check_node_of(at->committed)),
                      check_entry_name(c, index, at->entry.term));
}
