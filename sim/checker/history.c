/* history.c - what is known of each index: the entries that logs have had there, which one is
 * committed, the state after it; and how that is forgotten.
 *
 * The rule: what stands below the lowest snapshot of the members that run is forgotten.  None
 * of them has it in its log, so none can give it to another: it could only come out of an old
 * message or an old disk, and of what is forgotten nothing is said.  Whoever comes back with
 * such a log is judged again as soon as it reaches what is remembered, and it does not lead
 * without that. */
#include "sim/base/ring.h"
#include "sim/checker/inner.h"

#include <inttypes.h>

/* ---- indexes --------------------------------------------------------------------------- */

enum { GAP_MAX = 1 << 16 }; /* indexes without an event; only a recording has any */

check_index *check_index_new(sim_check *c, uint64_t index)
{
    if (index < c->history_end || index - c->history_end > GAP_MAX)
        return NULL;
    while (c->history_end <= index) {
        if (c->history_end - c->history_begin == c->history_capacity)
            c->history = sim_ring_grow(c->pool, c->history, &c->history_capacity,
                                       c->history_begin, c->history_end, sizeof *c->history);
        c->history[c->history_end++ & (c->history_capacity - 1)] = (check_index){0};
    }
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
    uint32_t i = c->others_free;
    if (i) {
        c->others_free = c->others[i].next;
    } else {
        if (!c->others_n)
            c->others_n = 1; /* place 0 is none */
        if (c->others_n == c->others_capacity || !c->others)
            c->others = sim_pool_grow(c->pool, c->others, &c->others_capacity, c->others_n + 1,
                                      sizeof *c->others);
        i = (uint32_t)c->others_n++;
    }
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

/* ---- forgetting ------------------------------------------------------------------------ */

static void forget_index(sim_check *c, uint64_t index)
{
    check_index *at = check_index_at(c, index);
    while (index >= CHECK_BEGINNING && at->others) { /* an old disk may hold one of these */
        const uint32_t i = at->others;
        at->others = c->others[i].next;
        c->others[i].next = c->others_free;
        c->others_free = i;
    }
    if (index >= CHECK_BEGINNING)
        return;
    if (!c->beginning)
        c->beginning = sim_pool_alloc(c->pool, CHECK_BEGINNING * sizeof *c->beginning);
    c->beginning[index] = *at;
}

void check_forget(sim_check *c)
{
    const sim_set members = c->members.voters | c->members.outgoing | c->members.learners;
    uint64_t lowest = c->committed;
    if (c->keeps_all)
        return;
    for (sim_id id = 0; (id = sim_next(members, id)) && id <= c->nodes;)
        if (!c->at[id].crashed && c->at[id].base < lowest)
            lowest = c->at[id].base;
    for (; c->history_begin < lowest && c->history_begin < c->history_end; c->history_begin++)
        forget_index(c, c->history_begin);
    check_config_forget(c);
}

/* ---- the newest facts ------------------------------------------------------------------ */

SIM_NOINLINE static void grow_facts(const sim_check *c, check_facts *f)
{
    const check_facts old = *f;
    f->n = old.n ? 2 * old.n : 8;
    f->at = sim_pool_alloc(c->pool, f->n * sizeof *f->at);
    for (size_t i = 0; i < old.n; i++)
        if (old.at[i].source)
            f->at[old.at[i].number & (f->n - 1)] = old.at[i];
    sim_pool_give(c->pool, old.at, old.n * sizeof *old.at);
}

check_fact *check_facts_place(const sim_check *c, check_facts *f, uint64_t number)
{
    for (;; grow_facts(c, f)) {
        check_fact *place = f->n ? &f->at[number & (f->n - 1)] : NULL;
        if (place && (!place->source || place->number == number || f->n == CHECK_FACTS))
            return place;
    }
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
