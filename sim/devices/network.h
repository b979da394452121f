/* network.h - the links between the nodes, and the messages that are in flight on them.
 *
 * Pure data: it moves nothing by itself and knows no node.  A link is an ordered pair; it
 * may be cut (what is sent into it is lost) or held (it is kept).
 *
 * A message in flight lives in a slot.  The slots in use form one list, oldest first: that
 * is the order of manual mode.  In timed mode a message also has a record in the event
 * queue, at (due, seq); the record is stale when the slot's seq is another.
 *
 * Always true: ids rise along the list, but where a message was made to overtake;
 * slots[0] is no message but the list's head; a free slot has seq 0.
 *
 * Ownership: its slots are the pool's; the messages belong to the cluster, which frees what it
 * removes. */
#ifndef SIM_NETWORK_H
#define SIM_NETWORK_H
#include "sim/content.h"
#include "sim/engine.h"
#include "sim/options.h"
#include "sim/types.h"

#include <assert.h>

enum { SIM_HELD_LINK = 1 << 0, SIM_HELD_TYPE = 1 << 1, SIM_HELD_ALONE = 1 << 2 };
enum {
    SIM_HELD_CONTENT = 1 << 4,
    SIM_HELD_BY_SCRIPT = SIM_HELD_LINK | SIM_HELD_TYPE | SIM_HELD_ALONE | SIM_HELD_CONTENT,
    SIM_HELD_STALLED = 1 << 3, /* in its TCP connection (node/tcp.h) */
};

typedef struct sim_in_flight {
    uint64_t id;        /* 1, 2, 3, … in the order of sending */
    uint64_t seq;       /* of its record in the schedule; 0: the slot is free */
    uint64_t event_seq; /* the number of the event of its sending */
    sim_message *message;
    sim_us sent;
    sim_us due;              /* when it arrives in timed mode */
    sim_us until;            /* it cannot move before, in manual mode neither; 0: it can */
    uint32_t older, younger; /* slots; 0 is the head */
    bool queued;             /* it has a record in the schedule */
    bool corrupt;
    uint8_t held; /* SIM_HELD_ bits: why it waits */
} sim_in_flight;

enum { SIM_LOSS_ALL = 1000000 };

/* Zero-initialized: the link loses nothing, and has its normal latency. */
typedef struct sim_link_quality {
    uint32_t loss_ppm; /* at most SIM_LOSS_ALL */
    bool has_latency;
    sim_range latency;
    uint64_t loss_cause; /* the command that set the loss, or 0 */
} sim_link_quality;

/* The links on which the messages of one type with some content are held. */
typedef struct sim_content_hold {
    const sim_content *content;
    void *self;
    uint32_t type;
    sim_set links[SIM_NODES_MAX + 1]; /* [from] has to */
    struct sim_content_hold *next;
} sim_content_hold;

typedef struct sim_network {
    sim_set cut[SIM_NODES_MAX + 1], held[SIM_NODES_MAX + 1]; /* [from] has to */
    /* [type][from] has to.  NULL until a type or a single message is held. */
    sim_set (*held_types)[SIM_NODES_MAX + 1];
    sim_in_flight *slots;
    size_t slots_n, capacity;
    uint32_t free; /* a list by younger; 0: none */
    uint64_t count, last_id;
    sim_pool *pool;
    sim_link_quality *qualities; /* see sim_link_quality_at(); NULL until one is set */
    sim_range *normal_latencies; /* in the same order; NULL if no link has a distance */
    sim_content_hold *content_holds;
    const sim_content *content; /* these two: see sim_select_content() */
    void *content_self;
    struct sim_reaction_rule *reactions; /* a list, oldest first; see node/reactions.c */
} sim_network;

void sim_network_init(sim_network *w, sim_pool *pool);

uint32_t sim_network_new_slot(sim_network *w); /* when none is free */

static inline void sim_network_link(sim_network *w, uint32_t slot, uint32_t younger)
{
    sim_in_flight *f = &w->slots[slot], *y = &w->slots[younger];
    f->younger = younger;
    f->older = y->older;
    w->slots[y->older].younger = slot;
    y->older = slot;
}

static inline void sim_network_unlink(sim_network *w, uint32_t slot)
{
    sim_in_flight *f = &w->slots[slot];
    w->slots[f->older].younger = f->younger;
    w->slots[f->younger].older = f->older;
}

/* The youngest of all, with the next id, free to move; the caller sets seq, event_seq, message,
 * held, sent and due.  May move the slots in memory. */
static inline uint32_t sim_network_add(sim_network *w)
{
    uint32_t slot = w->free;
    if (slot) {
        w->free = w->slots[slot].younger;
    } else {
        slot = sim_network_new_slot(w);
    }
    sim_in_flight *f = &w->slots[slot];
    f->id = ++w->last_id;
    f->until = 0;
    f->queued = f->corrupt = false;
    sim_network_link(w, slot, 0);
    w->count++;
    return slot;
}

static inline void sim_network_remove(sim_network *w, uint32_t slot)
{
    assert(slot && w->slots[slot].seq);
    sim_network_unlink(w, slot);
    w->slots[slot].seq = 0;
    w->slots[slot].younger = w->free;
    w->free = slot;
    w->count--;
}

static inline sim_in_flight sim_network_take(sim_network *w, uint32_t slot)
{
    const sim_in_flight f = w->slots[slot];
    sim_network_remove(w, slot);
    return f;
}

/* Takes a message out of its place in the list and puts it right before another. */
void sim_network_move_before(sim_network *w, uint32_t slot, uint32_t before);

static inline uint32_t sim_network_oldest(const sim_network *w)
{
    return w->slots[0].younger;
}
static inline bool sim_network_is_cut(const sim_network *w, sim_id from, sim_id to)
{
    return sim_has(w->cut[from], to);
}
static inline bool sim_network_is_held(const sim_network *w, sim_id from, sim_id to)
{
    return sim_has(w->held[from], to);
}
/* The hold whose content the message has, or NULL. */
const sim_content_hold *sim_network_content_hold(const sim_network *w, const sim_message *m);
/* The SIM_HELD_ bits of a message that is sent now. */
static inline uint8_t sim_network_holds(const sim_network *w, const sim_message *m)
{
    const uint8_t link = sim_network_is_held(w, m->from, m->to) ? SIM_HELD_LINK : 0;
    if (!w->held_types)
        return link;
    return link | (sim_has(w->held_types[m->type][m->from], m->to) ? SIM_HELD_TYPE : 0) |
           (sim_network_content_hold(w, m) ? SIM_HELD_CONTENT : 0);
}

#endif
