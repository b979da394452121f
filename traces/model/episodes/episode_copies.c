/* episode_copies.c - tells how entries reach the followers, for a summary (episodes.h).
 *
 * A *copy* is a follower's append of an entry.  For example, n1 writes an entry while n3 is
 * down:
 *
 *     n1 writes "add 1" to n2.      n2's copy is a part of the write's episode
 *     n3 restarts.
 *     n1 sends the entry to n3.     n3's copy must follow the restart, so it is a REPAIR
 *
 * A copy from the writer belongs to its write unless a later episode has to precede it.  That
 * is the `copy_barrier`, such as an election; an episode of the receiver, such as its restart;
 * or one of the sender or the link from before the message left, such as a heal.  The sender's
 * other writes do not count.  For the link, a message that was held, or that waited for a TCP
 * connection, leaves only when that ends.
 *
 * Entries that a node removes are a REPAIR too.  Snapshots have episodes of their own. */
#include "sim/base/compare.h"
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
    const trace_event *repaired_by; /* the delivery with which that began, or NULL */
    /* The latest deliveries that had entries, in a ring, and that of the latest snapshot. */
    const trace_event *deliveries[DELIVERIES_KEPT], *snapshot;
    size_t deliveries_n;
    uint64_t resumed[SIM_NODES_MAX + 1]; /* by sender: the latest end of a TCP stall, or 0 */
} follower;

typedef struct copy_survey {
    size_t *earliest; /* by the position of a send: the first place that may show the message */
    follower followers[SIM_NODES_MAX + 1];
    uint64_t logs_shown;   /* the seq at which the latest LOGS episode was added */
    uint64_t last_written; /* the seq of the latest new entry */
} copy_survey;

/* ---- messages ---- */

/* Notes which episodes the message must follow, and remembers what is delivered to followers.
 */
static void read_message(episode_survey *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    follower *f = &s->copies->followers[m->head.to];
    size_t *earliest = &s->copies->earliest[m->send];
    if (e->kind == SIM_EVENT_SEND)
        *earliest = s->involved[m->head.from];
    if (e->kind == SIM_EVENT_SEND && s->messages && !episode_is_flooded(s))
        *earliest = episode_later(*earliest, s->caused_place); /* arrows keep their order */
    const bool has_waited_for_tcp =
        e->kind == SIM_EVENT_DELIVER && trace_send_of(s->t, e)->seq < f->resumed[m->head.from];
    if (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_HOLD || has_waited_for_tcp)
        *earliest = episode_later(*earliest, *episode_link(s, m->head.from, m->head.to));
    if (e->kind != SIM_EVENT_DELIVER || m->reply)
        return;
    if (m->rpc == TRACE_RPC_SNAPSHOT)
        f->snapshot = e;
    else if (m->rpc == TRACE_RPC_APPEND && trace_fields_of(m).entries_n)
        f->deliveries[f->deliveries_n++ % DELIVERIES_KEPT] = e;
}

/* Whether the message may contain the entry.  Term 0 stands for any at that index.  An
 * AppendEntries without `prev` counts as empty. */
static bool may_carry(const trace_event *delivery, sim_entry_id id)
{
    const trace_envelope *m = trace_envelope_of(delivery);
    if (m->rpc == TRACE_RPC_OTHER)
        return true; /* its content is unknown */
    if (m->reply || m->rpc != TRACE_RPC_APPEND)
        return false;
    const trace_fields fields = trace_fields_of(m);
    if (!fields.has_range) /* an engine need not list the entries */
        return !fields.is_bare;
    return fields.prev.index < id.index && id.index <= fields.end &&
           (!id.term || trace_fields_entry_term(&fields, id.index) == id.term);
}

/* The newest of the kept deliveries that may carry the entry, or NULL. */
static const trace_event *recent_carrier(const follower *f, sim_entry_id id)
{
    const size_t kept = (size_t)sim_min(f->deliveries_n, DELIVERIES_KEPT);
    for (size_t age = 1; age <= kept; age++) {
        const trace_event *delivery = f->deliveries[(f->deliveries_n - age) % DELIVERIES_KEPT];
        if (may_carry(delivery, id))
            return delivery;
    }
    return NULL;
}

/* The delivery that makes a node append or remove an entry in event e, or NULL.  The surest
 * evidence comes first. */
static const trace_event *carrier_of(const episode_survey *s, const trace_event *e,
                                     sim_entry_id id)
{
    const trace_event *behind = trace_delivery_behind(s->t, e);
    const bool is_direct_cause = behind && behind->seq == e->cause;
    if (is_direct_cause && e->kind == SIM_EVENT_TRUNCATE)
        return behind;
    /* The delivery that has led to the event, if it fits.  But a message of an unknown type
     * that has done so only through a disk write may be just a forwarded request. */
    const bool fits = behind && may_carry(behind, id);
    if (fits && (is_direct_cause || trace_envelope_of(behind)->rpc != TRACE_RPC_OTHER))
        return behind;
    /* A library that has waited for its disk appends in a later step, with another cause. */
    const trace_event *recent = recent_carrier(&s->copies->followers[e->node_id], id);
    if (recent)
        return recent;
    return fits ? behind : NULL; /* that doubtful message is all there is */
}

/* Whether the episode at this place can show what a delivery has brought to a node: it has the
 * same sender, and nothing after it must precede the copy.  The delivery is NULL if unknown. */
static bool can_show(const episode_survey *s, size_t place, sim_id node,
                     const trace_event *delivery)
{
    if (!place || place < s->acted[node] || place < s->copy_barrier)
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
    trace_episode *repair =
        can_show(s, place, node, delivery) ? episode_if_open(s, place) : NULL;
    if (!repair || delivery == s->copies->followers[node].repaired_by)
        return repair;
    if (repair->matters || repair->is_told_above)
        return NULL;
    repair->message = NULL; /* no single message has caused it */
    return repair;
}

/* Adds a REPAIR or an INSTALL, from the sender of the delivery to the node of the event. */
static trace_episode *add_transfer(episode_survey *s, trace_episode_kind kind,
                                   const trace_event *e, const trace_event *delivery)
{
    trace_episode *added = episode_add(s, kind, e);
    added->node = trace_sender(delivery);
    added->peers = sim_one(e->node_id);
    episode_involve(s, s->out->n, added->peers);
    s->copies->followers[e->node_id].repair = kind == TRACE_EPISODE_REPAIR ? s->out->n : 0;
    s->copies->followers[e->node_id].repaired_by = delivery;
    episode_take_cause(s, delivery);
    return added;
}

/* Whether a node that does not lead appends an entry that no other node has sent it. */
static bool is_own_entry(const episode_survey *s, const trace_event *append,
                         const trace_event *carrier)
{
    if (!carrier && !trace_is_recording(s->t) && !s->before.leader[0])
        return true; /* it knows no leader, so it has made or loaded the entry by itself */
    /* A snapshot carries no entries, so the node has kept its own. */
    const trace_event *behind = trace_delivery_behind(s->t, append);
    return behind && trace_envelope_of(behind)->rpc == TRACE_RPC_SNAPSHOT &&
           (!carrier || behind->seq == append->cause);
}

/* The repair that tells a copy which the episode of its write cannot show.  `written` is the
 * place of that, or 0.  NULL: the entry is not worth a new episode. */
static trace_episode *find_or_add_repair(episode_survey *s, const trace_event *append,
                                         bool is_worth_telling, size_t written,
                                         const trace_event *carrier)
{
    /* A repair above the write would show the copy before the entry exists. */
    if (s->copies->followers[append->node_id].repair > written) {
        trace_episode *repair = open_repair(s, append->node_id, carrier);
        if (repair)
            return repair;
    }
    if (written || is_worth_telling)
        return add_transfer(s, TRACE_EPISODE_REPAIR, append, carrier);
    return NULL;
}

/* Each entry that a follower appends joins its write if it can, and else a repair.  One that
 * the node has made itself does neither, and find_or_add_repair() may leave out others. */
static void read_copies(episode_survey *s, const trace_event *e)
{
    const sim_id node = e->node_id;
    /* The first entry since the last one that an episode has taken; index 0: none.  A repair
     * begins there, so that it includes a no-op before its first write. */
    sim_entry_id first_untold = {0};
    const bool ends_refusal = episode_take_refusal(s, node);
    for (uint32_t i = 0; i < e->as->append.n; i++) {
        const sim_entry *entry = &e->as->append.entries[i];
        const sim_entry_id id = {e->as->append.index + i, entry->term};
        const trace_event *carrier = carrier_of(s, e, id);
        if (is_own_entry(s, e, carrier))
            continue;
        episode_note_effect(s, carrier);
        const size_t written = episode_note_copy(s, e, i);
        if (can_show(s, written, node, carrier)) {
            episode_at(s, written)->peers |= sim_one(node);
            s->acted[node] = written;
            first_untold.index = 0;
            continue;
        }
        if (!first_untold.index)
            first_untold = id;
        /* A no-op is not, unless it is the answer to a refusal that a story has drawn. */
        const bool is_worth_telling =
            ends_refusal || (episode_is_news(entry) && entry->kind != SIM_ENTRY_CONFIG);
        trace_episode *repair = find_or_add_repair(s, e, is_worth_telling, written, carrier);
        if (!repair)
            continue;
        if (!repair->log.added.first.index)
            repair->log.added.first = first_untold;
        repair->log.added.last = id;
        first_untold.index = 0;
    }
}

/* Adds an episode that shows all logs as they are after event seq. */
static void show_logs(episode_survey *s, const trace_event *e, uint64_t seq)
{
    episode_add(s, TRACE_EPISODE_LOGS, e)->seq = seq;
    s->copies->logs_shown = e->seq;
}

static void read_append(episode_survey *s, const trace_event *e)
{
    if (!e->cause && !trace_is_recording(s->t)) { /* a preset */
        if (episode_if_last(s, TRACE_EPISODE_LOGS))
            s->out->n--; /* several presets are shown once, after the last */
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

/* The node removes its entries from `first` on. */
static void read_removal(episode_survey *s, const trace_event *e, sim_entry_id first)
{
    /* Show how the logs differ, unless no leader has written since they were last shown. */
    if (!s->copies->logs_shown || s->copies->last_written > s->copies->logs_shown)
        show_logs(s, e, e->seq - 1);
    const trace_event *delivery = carrier_of(s, e, (sim_entry_id){.index = first.index});
    if (delivery && !may_displace(delivery, e, first))
        delivery = NULL;
    /* A repair first removes and then adds, so one that has added entries cannot go on. */
    trace_episode *repair = open_repair(s, e->node_id, delivery);
    if (!repair || repair->log.added.first.index) {
        repair = add_transfer(s, TRACE_EPISODE_REPAIR, e, delivery);
        repair->log.removed.last = s->before.last;
    }
    repair->log.removed.first = first;
}

/* ---- snapshots ---- */

/* Whether a story tells an answer of the node below this place. */
static bool has_answered_since(const episode_survey *s, size_t place, sim_id node)
{
    for (size_t i = place; s->story && i < s->out->n; i++)
        if (s->out->at[i].kind == TRACE_EPISODE_OUTCOME && s->out->at[i].first->node_id == node)
            return true;
    return false;
}

/* Tells that a snapshot has arrived at a node, or that the node has installed it.  A log may go
 * on between the two, so the arrival keeps an episode of its own if a turning point or another
 * episode of the node (see `acted`) comes between them, or an answer that it may have caused.
 */
static void read_install(episode_survey *s, const trace_event *e, bool has_only_arrived)
{
    follower *f = &s->copies->followers[e->node_id];
    const trace_event *delivery = trace_delivery_behind(s->t, e);
    if (f->snapshot && (!delivery || trace_envelope_of(delivery)->rpc != TRACE_RPC_SNAPSHOT))
        delivery = f->snapshot;
    sim_id sender = trace_sender(delivery);
    trace_episode *arrival = episode_at(s, f->arrival);
    trace_episode joined = {0}; /* the arrival, if the new episode takes its place */
    if (arrival && !has_only_arrived) {
        const bool follows_at_once =
            s->acted[e->node_id] == f->arrival && episode_if_open(s, f->arrival) &&
            arrival->log.added.last.index == e->as->snapshot.last.index &&
            !has_answered_since(s, f->arrival, e->node_id);
        arrival->is_removed = follows_at_once;
        joined = *arrival;
        sender = follows_at_once ? arrival->node : 0; /* only one of the two names it */
    }
    trace_episode *install = add_transfer(s, TRACE_EPISODE_INSTALL, e, NULL);
    install->node = sender;
    if (joined.is_removed) {
        install->message = joined.message;
        install->matters = joined.matters;
        install->is_told_above = joined.is_told_above;
    } else if (sender && trace_envelope_of(delivery)->rpc == TRACE_RPC_SNAPSHOT) {
        episode_take_cause(s, delivery);
    }
    install->log.added.last = e->as->snapshot.last;
    install->log.has_only_arrived = has_only_arrived;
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
        trace_episode *taken = episode_add(s, TRACE_EPISODE_SNAPSHOTS, e);
        taken->nodes = sim_one(node);
        taken->log.added.first = taken->log.added.last = e->as->snapshot.last;
        taken->log.is_ordered = sim_has(s->asked_for_snapshot, node);
        s->asked_for_snapshot &= ~taken->nodes;
        s->electors[node].snapshot_or_answer = s->out->n;
        if (taken->log.is_ordered) {
            s->ordered_snapshot = s->out->n;
            episode_involve(s, s->out->n, taken->nodes);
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
    sim_entry_id first = {0};
    if (e->kind == SIM_EVENT_TRUNCATE)
        first.index = e->as->truncate.index;
    else if (e->kind == SIM_EVENT_APPEND && e->as->append.n && e->cause)
        first.index = e->as->append.index;
    if (!first.index)
        return first;
    const bool is_in_log = e->node_id && trace_model_entry(s->model, e->node_id - 1U,
                                                           first.index, &first.term, NULL);
    if (e->kind == SIM_EVENT_TRUNCATE)
        return first;
    /* An append removes entries too, if its first overwrites one of another term. */
    const bool overwrites = is_in_log && first.term != e->as->append.entries[0].term;
    return overwrites ? first : (sim_entry_id){0};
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
