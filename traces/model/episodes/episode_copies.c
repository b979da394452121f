/* episode_copies.c - how entries reach the followers: as the arrows of a write, in a repair, or
 * in a snapshot.
 *
 * A copy is attributed by the message that carried it.  It belongs to its write unless a later
 * episode has to precede it.  That is an episode of the receiver, such as its restart or its
 * snapshot, or one of the sender or the link from before the message left, such as a heal.  A
 * message that was held, or that waited for a TCP connection, leaves only when that ends.
 * What happens to other nodes meanwhile makes no difference. */
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/model/episodes/episode_survey.h"
#include "traces/model/message_fields.h"

#include <assert.h>
#include <stdlib.h>

enum { DELIVERIES_KEPT = 64 };

typedef struct follower {
    size_t arrival; /* the place of a snapshot that it has not installed yet, or 0 */
    size_t repair;  /* the place of its latest */
    /* The latest deliveries that had entries, in a ring, and that of the latest snapshot. */
    const trace_event *deliveries[DELIVERIES_KEPT], *snapshot;
    size_t deliveries_n;
    uint64_t resumed[SIM_NODES_MAX + 1]; /* by sender: the latest end of a TCP stall, or 0 */
} follower;

typedef struct copy_survey {
    size_t *earliest; /* by the position of a send: the first place that may show the message */
    follower followers[SIM_NODES_MAX + 1];
    uint64_t logs_shown;   /* the seq of the latest LOGS */
    uint64_t last_written; /* the seq of the latest new entry */
} copy_survey;

/* ---- messages ---- */

static void read_message(episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    follower *f = &s->copies->followers[m->head.to];
    size_t *earliest = &s->copies->earliest[m->send];
    if (e->kind == SIM_EVENT_SEND)
        *earliest = s->turned[m->head.from];
    const bool has_stalled =
        e->kind == SIM_EVENT_DELIVER && trace_send_of(s->t, e)->seq < f->resumed[m->head.from];
    if (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_HOLD || has_stalled)
        *earliest = episode_later(*earliest, *episode_link(s, m->head.from, m->head.to));
    if (e->kind != SIM_EVENT_DELIVER || m->reply)
        return;
    if (m->rpc == TRACE_RPC_SNAPSHOT)
        f->snapshot = e;
    else if (m->rpc == TRACE_RPC_APPEND && trace_fields_of(m).entries_n)
        f->deliveries[f->deliveries_n++ % DELIVERIES_KEPT] = e;
}

/* Term 0 stands for any entry at that index.  An engine need not list the entries. */
static bool may_carry(const trace_event *delivery, sim_entry_id id)
{
    const trace_envelope *m = trace_envelope_of(delivery);
    if (m->reply || m->rpc != TRACE_RPC_APPEND)
        return m->rpc == TRACE_RPC_OTHER;
    const trace_fields f = trace_fields_of(m);
    if (!f.has_range)
        return !f.is_bare;
    return f.prev.index < id.index && id.index <= f.end &&
           (!id.term || trace_fields_entry_term(&f, id.index) == id.term);
}

/* The delivery that has brought an entry, or NULL.  A library that has waited for its disk
 * appends in a later step, which has another cause. */
static const trace_event *carrier_of(const episode_survey *s, const trace_event *e,
                                     sim_entry_id id)
{
    const trace_event *delivery = trace_delivery_behind(s->t, e);
    if (delivery && delivery->seq == e->cause && e->kind == SIM_EVENT_TRUNCATE)
        return delivery;
    delivery = delivery && may_carry(delivery, id) ? delivery : NULL;
    /* A message of another type, before a disk write, may be just a forwarded request. */
    if (delivery && (trace_envelope_of(delivery)->rpc || delivery->seq == e->cause))
        return delivery;
    const follower *f = &s->copies->followers[e->node_id];
    for (size_t i = f->deliveries_n; i && f->deliveries_n - i < DELIVERIES_KEPT; i--)
        if (may_carry(f->deliveries[(i - 1) % DELIVERIES_KEPT], id))
            return f->deliveries[(i - 1) % DELIVERIES_KEPT];
    return delivery;
}

/* Whether the episode at this place can show what a delivery has brought to a node. */
static bool can_show(const episode_survey *s, size_t place, sim_id node,
                     const trace_event *delivery)
{
    if (!place || place < s->acted[node] || place < s->divide)
        return false;
    if (!delivery)
        return episode_if_open(s, place) != NULL;
    return trace_sender(delivery) == episode_at(s, place)->node &&
           place >= s->copies->earliest[trace_envelope_of(delivery)->send];
}

/* ---- entries ---- */

/* The node's latest repair if it can take in more, or else NULL. */
static trace_episode *open_repair(const episode_survey *s, sim_id node,
                                  const trace_event *delivery)
{
    const size_t place = s->copies->followers[node].repair;
    return can_show(s, place, node, delivery) ? episode_if_open(s, place) : NULL;
}

static trace_episode *add_transfer(episode_survey *s, trace_episode_kind kind,
                                   const trace_event *e, const trace_event *delivery)
{
    trace_episode *x = episode_add(s, kind, e);
    x->node = trace_sender(delivery);
    x->peers = sim_one(e->node_id);
    episode_involve(s, s->out->n, x->peers);
    s->copies->followers[e->node_id].repair = kind == TRACE_EPISODE_REPAIR ? s->out->n : 0;
    return x;
}

static void read_copies(episode_survey *s, const trace_event *e)
{
    const sim_id node = e->node_id;
    const trace_event *behind = trace_delivery_behind(s->t, e);
    const bool follows_snapshot =
        behind && trace_envelope_of(behind)->rpc == TRACE_RPC_SNAPSHOT;
    sim_entry_id untold = {0}; /* the first of the entries that no episode has taken */
    for (uint32_t i = 0; i < e->as->append.n; i++) {
        const sim_entry *entry = &e->as->append.entries[i];
        const sim_entry_id id = {e->as->append.index + i, entry->term};
        const trace_event *delivery = carrier_of(s, e, id);
        if (!delivery && !trace_is_recording(s->t) && !s->before.leader[0])
            continue; /* the node has made or loaded it by itself */
        if (follows_snapshot && (!delivery || behind->seq == e->cause))
            continue; /* a snapshot carries no entries, so the node has kept its own */
        const size_t written = episode_note_copy(s, e, i);
        if (can_show(s, written, node, delivery)) {
            episode_at(s, written)->peers |= sim_one(node);
            s->acted[node] = written;
            untold.index = 0;
            continue;
        }
        untold = untold.index ? untold : id;
        trace_episode *x =
            written < s->copies->followers[node].repair ? open_repair(s, node, delivery) : NULL;
        if (!x && (written || (episode_is_news(entry) && entry->kind != SIM_ENTRY_CONFIG)))
            x = add_transfer(s, TRACE_EPISODE_REPAIR, e, delivery);
        if (!x)
            continue;
        x->log.added.first = x->log.added.first.index ? x->log.added.first : untold;
        x->log.added.last = id;
        untold.index = 0;
    }
}

static void show_logs(episode_survey *s, const trace_event *e, uint64_t seq)
{
    episode_add(s, TRACE_EPISODE_LOGS, e)->seq = seq;
    s->copies->logs_shown = e->seq;
}

static void read_append(episode_survey *s, const trace_event *e)
{
    if (!e->cause && !trace_is_recording(s->t)) { /* a preset */
        s->out->n -= episode_if_last(s, TRACE_EPISODE_LOGS) != NULL;
        show_logs(s, e, e->seq);
    } else if (episode_node(s, e->node_id)->role_id == SIM_LEADER) {
        s->copies->last_written = e->seq;
    } else {
        read_copies(s, e);
    }
}

/* Whether a node may drop this entry because of the delivery.  A faulty one also drops entries
 * for a timer or a vote, long after the message that has brought these very entries. */
static bool may_displace(const trace_event *delivery, const trace_event *e, sim_entry_id entry)
{
    const trace_envelope *m = trace_envelope_of(delivery);
    if (m->rpc != TRACE_RPC_APPEND || m->reply)
        return m->rpc == TRACE_RPC_SNAPSHOT || m->rpc == TRACE_RPC_OTHER;
    return delivery->seq == e->cause || !entry.term || !trace_fields_of(m).has_range ||
           !may_carry(delivery, entry);
}

static void read_removal(episode_survey *s, const trace_event *e, sim_entry_id first)
{
    if (!s->copies->logs_shown || s->copies->last_written > s->copies->logs_shown)
        show_logs(s, e, e->seq - 1);
    const trace_event *delivery = carrier_of(s, e, (sim_entry_id){first.index, 0});
    delivery = delivery && may_displace(delivery, e, first) ? delivery : NULL;
    trace_episode *x = open_repair(s, e->node_id, delivery);
    if (!x || x->log.added.first.index) {
        x = add_transfer(s, TRACE_EPISODE_REPAIR, e, delivery);
        x->log.removed.last = s->before.last;
    }
    x->log.removed.first = first;
}

/* ---- snapshots ---- */

/* A log may go on after a snapshot that is not installed yet.  So the arrival keeps an episode
 * of its own if the node does anything between the two. */
static void read_install(episode_survey *s, const trace_event *e, bool has_only_arrived)
{
    follower *f = &s->copies->followers[e->node_id];
    const trace_event *delivery = trace_delivery_behind(s->t, e);
    if (f->snapshot && (!delivery || trace_envelope_of(delivery)->rpc != TRACE_RPC_SNAPSHOT))
        delivery = f->snapshot;
    sim_id sender = trace_sender(delivery);
    trace_episode *arrival = episode_at(s, f->arrival);
    if (arrival && !has_only_arrived) {
        arrival->is_void = s->acted[e->node_id] == f->arrival &&
                           episode_if_open(s, f->arrival) &&
                           arrival->log.added.last.index == e->as->snapshot.last.index;
        sender = arrival->is_void ? arrival->node : 0;
    }
    trace_episode *x = add_transfer(s, TRACE_EPISODE_INSTALL, e, NULL);
    x->node = sender;
    x->log.added.last = e->as->snapshot.last;
    x->log.has_only_arrived = has_only_arrived;
    f->arrival = has_only_arrived ? s->out->n : 0;
}

static void read_snapshot(episode_survey *s, const trace_event *e)
{
    const sim_id node = e->node_id;
    const bool arrives = trace_snapshot_op(e) == SIM_SNAPSHOT_OP_ARRIVED &&
                         e->delta->changed & SIM_STATE_SNAPSHOT;
    if (arrives || trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED) {
        read_install(s, e, arrives);
    } else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN && !trace_is_forced(s->t, e)) {
        trace_episode *x = episode_add(s, TRACE_EPISODE_SNAPSHOTS, e);
        x->nodes = sim_one(node);
        x->log.added.first = x->log.added.last = e->as->snapshot.last;
        x->log.is_ordered = sim_has(s->asked_for_snapshot, node);
        s->asked_for_snapshot &= ~x->nodes;
        s->electors[node].served = s->out->n;
        if (x->log.is_ordered) {
            s->ordered_snapshot = s->out->n;
            episode_involve(s, s->out->n, x->nodes);
        }
    }
}

/* ---- all events ---- */

void episode_begin_copies(episode_survey *s)
{
    s->copies = sim_alloc(sizeof *s->copies);
    s->copies->earliest = sim_alloc(((size_t)s->t->events_n + 1) * sizeof(size_t));
}

sim_entry_id episode_first_removed(const episode_survey *s, const trace_event *e)
{
    assert(trace_model_seq(s->model) + 1 == e->seq);
    const bool cuts = e->kind == SIM_EVENT_TRUNCATE;
    sim_entry_id first = {cuts ? e->as->truncate.index : 0, 0};
    if (e->kind == SIM_EVENT_APPEND && e->as->append.n && e->cause)
        first.index = e->as->append.index;
    const bool is_known =
        e->node_id && first.index &&
        trace_model_entry(s->model, e->node_id - 1U, first.index, &first.term, NULL);
    const bool removes = cuts || (is_known && first.term != e->as->append.entries[0].term);
    return removes ? first : (sim_entry_id){0};
}

void episode_read_copies(episode_survey *s, const trace_event *e, sim_entry_id removed)
{
    if (sim_event_is_message(e->kind))
        read_message(s, e);
    if (e->kind == SIM_EVENT_CONNECTION && e->as->connection.op == SIM_CONNECTION_RESUMED)
        s->copies->followers[e->as->connection.to].resumed[e->as->connection.from] = e->seq;
    if (!e->node_id)
        return;
    if (removed.index)
        read_removal(s, e, removed);
    if (e->kind == SIM_EVENT_APPEND && e->as->append.n)
        read_append(s, e);
    else if (e->kind == SIM_EVENT_SNAPSHOT)
        read_snapshot(s, e);
    else if (e->kind == SIM_EVENT_CRASH)
        s->copies->followers[e->node_id] = (follower){0};
}

void episode_end_copies(episode_survey *s)
{
    free(s->copies->earliest);
    free(s->copies);
    s->copies = NULL;
}
