/* fingerprint.c - hashes the state of a cluster, so that a search can recognize it again.
 *
 * Everything that can change later behavior is in the hash, and how the state was reached is
 * not.  A new field of cluster.h or devices/ that outlives a call belongs here. */
#include "sim/fingerprint.h"
#include "sim/base/fold.h"
#include "sim/base/ring.h"
#include "sim/client/client.h"
#include "sim/measures.h"
#include "sim/node/node.h"
#include "sim/outstanding.h"

#include <stdlib.h>

/* Something that will happen by itself once time flows. */
typedef struct planned {
    sim_us due;
    uint64_t seq;      /* decides between equal times */
    uint64_t identity; /* independent of the order in which things were planned */
} planned;

typedef struct hasher {
    const sim *t;
    sim_fingerprint_scope scope;
    uint64_t hash;
    planned *plan;
    size_t plan_n, plan_capacity;
} hasher;

static void add_planned(hasher *h, sim_us due, uint64_t seq, uint64_t identity)
{
    if (!(h->scope.details & SIM_DETAIL_LATENCIES))
        return;
    h->plan = sim_pool_grow(NULL, h->plan, &h->plan_capacity, h->plan_n + 1, sizeof *h->plan);
    h->plan[h->plan_n++] = (planned){due, seq, identity};
}

static int compare_planned(const void *left, const void *right)
{
    const planned *a = left;
    const planned *b = right;
    if (a->due != b->due)
        return a->due < b->due ? -1 : 1;
    return (a->seq > b->seq) - (a->seq < b->seq);
}

static void fold_plan(hasher *h)
{
    if (!h->plan)
        return;
    qsort(h->plan, h->plan_n, sizeof *h->plan, compare_planned);
    for (size_t i = 0; i < h->plan_n; i++)
        SIM_FOLD(&h->hash, h->plan[i].due, h->plan[i].identity);
    free(h->plan);
}

/* ---- the network ----------------------------------------------------------------------- */

uint64_t sim_message_fingerprint(const sim_engine *engine, const sim_message *m)
{
    uint64_t hash = 0;
    SIM_FOLD(&hash, m->from, m->to, m->type, m->term, sim_message_hash(engine, m));
    return hash;
}

/* A failing application can pause the receiver before the message is delivered. */
static bool is_drained(const hasher *h, const sim_in_flight *f)
{
    const sim_message *m = f->message;
    return sim_has(h->scope.drained, m->from) && sim_has(h->scope.drained, m->to) &&
           sim_can_move(h->t, f) && !sim_node_at(h->t, m->to)->app_fails;
}

static void fold_link_qualities(hasher *h)
{
    const sim *t = h->t;
    for (uint32_t i = 0; t->network.qualities && i < t->nodes * t->nodes; i++) {
        const sim_link_quality *q = &t->network.qualities[i];
        SIM_FOLD(&h->hash, q->loss_ppm, q->has_latency, q->latency.low, q->latency.high);
    }
    for (uint32_t id = 1; t->network.qualities && id <= t->nodes; id++)
        SIM_FOLD(&h->hash, t->streams[id][SIM_CHOOSE_LOSS].n);
}

static void fold_network(hasher *h)
{
    const sim *t = h->t;
    const sim_network *w = &t->network;
    const bool numbered = h->scope.details & SIM_DETAIL_NUMBERS;
    uint64_t links[SIM_NODES_MAX * SIM_NODES_MAX];
    uint64_t sum = 0; /* depends on the order within each link, but not between links */
    memset(links, 0, sizeof *links * t->nodes * t->nodes);
    for (uint32_t slot = sim_network_oldest(w); slot; slot = w->slots[slot].younger) {
        const sim_in_flight *f = &w->slots[slot];
        uint64_t *link = &links[(f->message->from - 1U) * t->nodes + f->message->to - 1U];
        SIM_FOLD(link, sim_message_fingerprint(t->engine, f->message), f->corrupt, f->held,
                 f->until, numbered ? f->id : 0);
        sum += *link;
        if (is_drained(h, f))
            continue;
        add_planned(h, f->due, f->seq, *link);
        if (h->scope.details & SIM_DETAIL_QUEUE_ORDER)
            SIM_FOLD(&h->hash, *link);
    }
    SIM_FOLD(&h->hash, sum, numbered ? w->last_id : 0);
    sim_fold(&h->hash, w->cut + 1, t->nodes);
    sim_fold(&h->hash, w->held + 1, t->nodes);
    for (uint32_t type = 0; w->held_types && type < t->engine->type_count; type++)
        sim_fold(&h->hash, w->held_types[type] + 1, t->nodes);
    for (const sim_content_hold *held = w->content_holds; held; held = held->next)
        sim_fold(&h->hash, held->links + 1, t->nodes);
    if (w->reactions)
        SIM_FOLD(&h->hash, sim_reactions_fingerprint(t));
    fold_link_qualities(h);
}

/* ---- a node ---------------------------------------------------------------------------- */

static void fold_snapshot(hasher *h, const sim_snapshot_data *s)
{
    if (s)
        SIM_FOLD(&h->hash, s->last.index, s->last.term, s->membership.voters,
                 s->membership.outgoing, s->membership.learners,
                 sim_hash_bytes(1, s->bytes, (size_t)s->n));
}

static void fold_disk(hasher *h, const sim_disk *d)
{
    SIM_FOLD(&h->hash, d->term, d->vote, d->commit, d->base, d->held, d->torn, d->mode,
             d->slow);
    if (d->vote_damaged || d->snapshot_damaged)
        SIM_FOLD(&h->hash, d->vote_damaged, d->snapshot_damaged);
    if (d->write_errors || d->read_errors)
        SIM_FOLD(&h->hash, d->write_errors, d->read_errors);
    if (d->first.voters)
        SIM_FOLD(&h->hash, d->first.voters, d->first.learners);
    if (h->t->hosted && h->t->engine->force_config)
        SIM_FOLD(&h->hash, d->applied);
    for (size_t i = 0; i < d->undamaged_n; i++)
        SIM_FOLD(&h->hash, d->undamaged[i].index);
    if (h->scope.details & SIM_DETAIL_LAST_APPEND)
        SIM_FOLD(&h->hash, d->append_index, d->append_n);
    if (h->scope.details & SIM_DETAIL_NUMBERS)
        SIM_FOLD(&h->hash, d->submitted);
    if (h->scope.details & SIM_DETAIL_LATENCIES && d->last_due > h->t->now)
        SIM_FOLD(&h->hash, d->last_due);
    fold_snapshot(h, d->snapshot_data);
    for (uint64_t i = 0; i < d->log_n; i++)
        SIM_FOLD(&h->hash, d->log[i].term, d->log[i].checksum, d->log[i].bytes);
    for (uint64_t number = d->done + 1; number <= d->submitted; number++) {
        const sim_write *w = sim_disk_write(d, number);
        SIM_FOLD(&h->hash, w->truncate, w->index, w->n, w->installs, w->keeps_log);
        if (w->hard_state)
            SIM_FOLD(&h->hash, w->term, w->vote, w->commit);
        fold_snapshot(h, w->snapshot_data);
        add_planned(h, w->due, w->seq, h->hash);
    }
    for (uint64_t i = d->waiting_first; i < d->waiting_last; i++) {
        const sim_entry *e = &d->waiting[i & (d->waiting_capacity - 1)];
        SIM_FOLD(&h->hash, e->term, e->checksum);
    }
}

static void fold_time(hasher *h, const sim_node *n)
{
    const sim_random *streams = h->t->streams[n->id];
    const bool timers_matter = sim_has(h->scope.timers, n->id);
    SIM_FOLD(&h->hash, n->clock.since, (uint64_t)n->clock.local, (uint64_t)n->clock.ppm,
             streams[SIM_CHOOSE_TORN_WRITE].n +
                 (h->t->streams[0][SIM_CHOOSE_TORN_WRITE].n << 32));
    for (sim_timer timer = 0; timer < SIM_TIMER_COUNT; timer++) {
        const sim_node_timer *a = &n->timers[timer];
        SIM_FOLD(&h->hash, a->armed, a->armed && timers_matter ? (uint64_t)a->local : 0);
        if (a->armed)
            add_planned(h, a->deadline, a->seq, h->hash);
    }
    const sim_node_timer *wake = &n->timers[SIM_TIMER_WAKE];
    if (wake->armed || n->silent_wakes)
        SIM_FOLD(&h->hash, wake->armed ? (uint64_t)wake->local : SIM_US_MAX, n->silent_wakes,
                 n->hasty_wakes);
    if (wake->armed)
        add_planned(h, wake->deadline, wake->seq, h->hash);
    if (timers_matter && n->pending_vote.write)
        SIM_FOLD(&h->hash, n->pending_vote.write - n->disk.done,
                 (uint64_t)n->pending_vote.since, (uint64_t)n->pending_vote.timeout);
    if (timers_matter)
        SIM_FOLD(&h->hash, streams[SIM_CHOOSE_ELECTION_TIMEOUT].n,
                 streams[SIM_CHOOSE_HEARTBEAT].n);
    if (h->scope.details & SIM_DETAIL_LATENCIES)
        SIM_FOLD(&h->hash, streams[SIM_CHOOSE_LATENCY].n, streams[SIM_CHOOSE_DISK_LATENCY].n,
                 streams[SIM_CHOOSE_PERSISTED_LATENCY].n);
}

static void fold_queues(hasher *h, const sim_node *n)
{
    for (uint64_t i = n->outbox.first; i < n->outbox.last; i++) {
        const sim_waiting *w = SIM_RING_AT(&n->outbox, i);
        SIM_FOLD(&h->hash, sim_message_fingerprint(h->t->engine, w->message),
                 w->write - n->disk.done);
    }
    for (uint64_t i = n->notifications.first; i < n->notifications.last; i++) {
        const sim_notification *it = SIM_RING_AT(&n->notifications, i);
        SIM_FOLD(&h->hash, it->up_to.index, it->up_to.term, it->snapshot.index,
                 it->write.installs, it->write.truncate, it->write.index, it->write.n);
        add_planned(h, it->due, it->seq, h->hash);
    }
    for (uint64_t i = n->pending.first; i < n->pending.last; i++) {
        const sim_pending *it = SIM_RING_AT(&n->pending, i);
        SIM_FOLD(&h->hash, it->id, it->point.index, it->point.term);
    }
    for (uint64_t i = n->in_progress.first; i < n->in_progress.last; i++) {
        const sim_in_progress *it = SIM_RING_AT(&n->in_progress, i);
        SIM_FOLD(&h->hash, it->id, it->ready ? it->index : UINT64_MAX, it->until);
    }
    for (uint64_t i = n->inbox.first; i < n->inbox.last; i++)
        SIM_FOLD(&h->hash, *SIM_RING_AT(&n->inbox, i));
}

static void fold_node(hasher *h, const sim_node *n)
{
    SIM_FOLD(&h->hash, n->lifecycle, n->view.last.index, n->applied, n->notify_pending != 0,
             n->notify_pending_snapshot, n->notify_held, n->transfer, n->installing,
             n->snapshot_at, n->app_fails, n->app_retriable, n->app_stuck, n->noop_held,
             n->noop_withheld,
             h->scope.details & SIM_DETAIL_ROLE_CHANGES ? n->role_changes : 0);
    if (h->t->hosted) /* the built-in core does not use its seed, and queues no input */
        SIM_FOLD(&h->hash, n->boots, n->heard_request, sim_members_are_late(h->t, n->id));
    if (h->t->hosted && n->view.role == SIM_CANDIDATE && n->view.term > n->election.won_term)
        SIM_FOLD(&h->hash, sim_victory_supporters(h->t, n, n->view.term));
    if (n->threads.requests || n->has_slow_disk)
        SIM_FOLD(&h->hash, n->threads.armed_n, n->threads.stopped_n, n->threads.hidden_vote,
                 n->view.role, n->view.term, n->view.commit);
    if (n->options != &h->t->options)
        SIM_FOLD(&h->hash, sim_hash_bytes(1, n->options, sizeof *n->options));
    if (n->engine)
        SIM_FOLD(&h->hash, sim_app_hash(h->t, n->id),
                 h->scope.engines ? h->scope.engines[n->id]
                                  : sim_native_fingerprint(n->engine));
    if (sim_sessions(h->t, n->id)) {
        sim_text sessions = {0};
        sim_session_table_pack(n->sessions, &sessions);
        SIM_FOLD(&h->hash, sim_hash_bytes(1, sessions.at, sessions.len));
        sim_text_free(&sessions);
    }
    if (n->arriving.len)
        SIM_FOLD(&h->hash, sim_hash_bytes(1, n->arriving.at, n->arriving.len));
    if (n->snapshot_data != n->disk.snapshot_data)
        fold_snapshot(h, n->snapshot_data);
    fold_disk(h, &n->disk);
    if (n->extras)
        SIM_FOLD(&h->hash, sim_extras_fingerprint(n->extras, n->disk.done));
    if (n->files) /* its inputs since its start have decided the rest */
        SIM_FOLD(&h->hash, n->files->history);
    fold_time(h, n);
    fold_queues(h, n);
}

/* ---- clients --------------------------------------------------------------------------- */

static void fold_clients(hasher *h)
{
    const sim *t = h->t;
    for (uint64_t id = 1; id <= t->requests_n; id++) {
        sim_request r;
        if (!sim_request_of(t, id, &r) || (!r.name && r.status != SIM_STATUS_PENDING))
            continue;
        const sim_record *record = sim_request_record(t, id);
        SIM_FOLD(&h->hash, id, r.node, r.status, r.leader, r.point.index, r.point.term,
                 sim_text_value(r.answer),
                 sim_hash_bytes(1, record->command, record->command_len));
        if (record->args)
            SIM_FOLD(&h->hash, record->args->session, record->args->refused,
                     record->args->was_in_force + 2U * record->args->takes_steps,
                     record->args->first_answer.is_given, record->args->first_answer.succeeds);
    }
    for (size_t i = 0; i < t->doubts.n; i++) {
        const sim_doubt *d = &t->doubts.at[i];
        SIM_FOLD(&h->hash, d->id, d->node, d->point.index, d->point.term, d->replaced_by);
    }
    for (size_t i = 0; i < t->proposals.n; i++) {
        const sim_proposal *p = &t->proposals.at[i];
        SIM_FOLD(&h->hash, p->first_answer.is_given, p->first_answer.succeeds);
        if (p->state != SIM_PROPOSAL_OVER)
            SIM_FOLD(&h->hash, p->ticket, p->node, p->state, p->placed.index, p->placed.term,
                     p->committed.index, p->newest_index, p->named_index, p->due_index,
                     p->result.is_known);
    }
    for (size_t i = 0; i < t->clients_n; i++) {
        const sim_client *c = &t->clients[i];
        SIM_FOLD(&h->hash, c->session, c->serial, c->asked, c->leader, c->hops, c->again,
                 c->misses, c->waiting.last - c->waiting.first);
        if (c->loses)
            SIM_FOLD(&h->hash, c->loses);
        if (c->queued_seq)
            add_planned(h, c->again, c->queued_seq, i);
    }
}

uint64_t sim_fingerprint(const sim *t, const sim_fingerprint_scope *scope)
{
    assert(scope->engines || t->engine == &sim_engine_native);
    hasher h = {.t = t, .scope = *scope};
    SIM_FOLD(&h.hash, t->now, t->requests_n, sim_check_fingerprint(t->check),
             t->streams[0][SIM_CHOOSE_NODE].n);
    if (t->going_on.broken_waivers)
        SIM_FOLD(&h.hash, t->going_on.broken_waivers);
    if (t->is_unjudged)
        SIM_FOLD(&h.hash, t->going_on.line, sim_text_value(t->going_on.violation.invariant));
    if (t->engine->stops_when_removed)
        SIM_FOLD(&h.hash, t->removed);
    if (t->loss.is_open)
        SIM_FOLD(&h.hash, t->loss.safe, t->loss.committed, t->loss.voters, t->loss.outgoing);
    if (t->loss.copies_n)
        SIM_FOLD(&h.hash, t->loss.copies_n);
    for (uint32_t id = 1; id <= t->nodes; id++)
        fold_node(&h, &t->node[id]);
    for (const sim_disk_backup *backup = t->backups; backup; backup = backup->next) {
        fold_disk(&h, &backup->disk);
        if (backup->folder)
            SIM_FOLD(&h.hash, backup->history);
        SIM_FOLD(&h.hash, backup->extras ? sim_extras_fingerprint(backup->extras, 0) : 0);
    }
    if (t->loads_n)
        SIM_FOLD(&h.hash, sim_loads_fingerprint(t));
    if (t->meter)
        SIM_FOLD(&h.hash, sim_measures_fingerprint(t));
    fold_network(&h);
    fold_clients(&h);
    fold_plan(&h);
    return h.hash;
}
