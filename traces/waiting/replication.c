/* replication.c - explains what the recent calls do not show about an entry's way to a
 * follower.
 *
 * replies.c reports the usual fate of the recent calls.  If an engine does not repeat a lost
 * append or acknowledgment, these are accepted heartbeats, and the loss lies far back.  A
 * follower may also just be slow to catch up. */
#include "traces/causes/dependencies.h"
#include "traces/waiting/inquiry.h"

enum { HEARTBEATS_MIN = 4 }; /* in a row, before they show that the leader sends nothing else */
enum { BATCHES_MIN = 3 };    /* in a row, before they show that their size sets the pace */

typedef struct acknowledgments { /* of one entry, at its leader */
    sim_set certain;             /* the leader, and the nodes from which one has arrived */
    /* The nodes from which one has arrived, or an accepting reply without a known index. */
    sim_set possible;
    const trace_event *lost[SIM_NODES_MAX + 1]; /* the drop of each node's latest lost one */
    /* Since the append, no message to the leader, votes aside, was lost, ignored or a
     * refusal. */
    bool all_accepted;
} acknowledgments;

static acknowledgments acknowledgments_of(const inquiry *q, sim_id leader, uint64_t index,
                                          uint64_t since)
{
    acknowledgments found = {.certain = sim_one(leader), .all_accepted = true};
    for (const trace_event *e = q->t->events + since; e < q->t->events + q->seq; e++) {
        if (e->kind != SIM_EVENT_DELIVER && e->kind != SIM_EVENT_DROP)
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        if (m->head.to != leader || !m->head.from || m->rpc == TRACE_RPC_PRE_VOTE ||
            m->rpc == TRACE_RPC_VOTE)
            continue;
        const bool is_lost = e->kind == SIM_EVENT_DROP;
        if (is_lost || m->answer == TRACE_NO || e->as->message.ignored)
            found.all_accepted = false;
        if (!m->reply || m->rpc == TRACE_RPC_OTHER || m->answer == TRACE_NO)
            continue;
        uint64_t confirmed = 0;
        const bool is_known = trace_model_acknowledged(q->model, e, &confirmed);
        const bool covers_entry = confirmed >= index;
        if (is_lost && covers_entry)
            found.lost[m->head.from] = e;
        if (!is_lost && covers_entry)
            found.certain |= sim_one(m->head.from);
        if (!is_lost && (covers_entry || !is_known))
            found.possible |= sim_one(m->head.from);
    }
    return found;
}

void wait_say_acknowledgments(inquiry *q, sim_id leader, sim_set holders, uint64_t index,
                              uint64_t since)
{
    if (q->t->foreign) /* a recording may omit events */
        return;
    const acknowledgments acks = acknowledgments_of(q, leader, index, since);
    /* The leader is at fault only if it is certain that it has heard a quorum. */
    const bool could_commit = !wait_lacking_quorum(q, leader, acks.certain & holders);
    if (!wait_lacking_quorum(q, leader, sim_one(leader) & holders))
        wait_say(q, WAIT_OMISSION, "%s is a quorum by itself", wait_name(q, leader));
    else if (acks.all_accepted)
        wait_say(q, could_commit ? WAIT_OMISSION : WAIT_SUBJECT,
                 "no acknowledgment was lost or refused");
    if (!wait_lacking_quorum(q, leader, acks.possible | sim_one(leader)))
        return;
    for (sim_id id = 0; (id = sim_next(holders & ~acks.possible, id));)
        if (acks.lost[id]) {
            wait_cite(q, acks.lost[id]);
            wait_say(
                q, WAIT_DETAIL,
                "the %s in which %s acknowledged it%s, and no other acknowledgment of it has "
                "arrived from %s",
                trace_envelope_of(acks.lost[id])->type, wait_name(q, id),
                wait_loss(q, acks.lost[id]), wait_name(q, id));
        }
}

const char *wait_missing_acknowledgment(inquiry *q, const inquiry *then, sim_id leader,
                                        sim_id peer)
{
    const sim_entry_id last = wait_node(then, leader)->last;
    const trace_need need = {TRACE_NEEDS_ENTRY, leader, wait_seq(wait_elected(then, leader)),
                             .index = last.index};
    const trace_path_leg leg_then = trace_last_leg(q->model, need, peer, then->seq, NULL);
    if (!need.since || !leg_then.began || wait_node(then, peer)->last.index < last.index)
        return NULL;
    const trace_path_leg leg_now = trace_last_leg(q->model, need, peer, q->seq, NULL);
    const trace_event *reply = leg_then.kind == TRACE_LEG_REPLY ? leg_then.send : NULL;
    const char *name = wait_name(q, peer);
    const char *why = "none was under way";
    const trace_call_message leg = reply ? wait_message_of(q, reply) : (trace_call_message){0};
    const trace_event *end =
        reply && q->later_seq
            ? trace_transit_end(trace_model_transit(q->model, reply, q->later_seq))
            : leg.end;
    if (end && end->kind == SIM_EVENT_DELIVER)
        why = wait_format(q, "the %s arrived only later (%s)", trace_envelope_of(reply)->type,
                          wait_place(q, end));
    else if (reply)
        why = wait_undelivered(q, leg);
    else if (wait_node(then, peer)->durable < last.index)
        why = wait_format(q, "%s was still writing it%s", name,
                          wait_option(q, TRACE_OPTION_disk_latency, sim_one(peer)));
    wait_name_leg(q, &leg_now);
    return wait_format(q, "%s %s no acknowledgment from %s for entry %s: %s",
                       wait_name(q, leader), leg_now.began ? "has" : "had", name,
                       wait_entry(q, last), why);
}

static bool is_accepted_heartbeat(const trace_call *call)
{
    const trace_envelope *m = trace_envelope_of(call->request.send);
    const trace_fields f = trace_fields_of(m);
    return m->rpc == TRACE_RPC_APPEND && f.has_entries && !f.entries_n &&
           !(call->reply.send && trace_envelope_of(call->reply.send)->answer == TRACE_NO);
}

bool wait_say_only_heartbeats(inquiry *q, sim_id leader, sim_id peer)
{
    if (q->t->foreign)
        return false;
    const trace_call *latest = wait_latest_call(q, leader, peer, TRACE_CALL_LOG);
    const trace_call *call = latest;
    uint64_t since = wait_seq(wait_elected(q, leader)), sent = 0, answered = 0;
    for (; call && call->request.send->seq > since && is_accepted_heartbeat(call);
         call = call->previous) {
        sent++;
        answered += call->reply.end && call->reply.end->kind == SIM_EVENT_DELIVER;
    }
    const trace_call_message *last =
        call && call->request.send->seq > since ? &call->request : NULL;
    if (answered < HEARTBEATS_MIN ||
        (last && (!last->end || last->end->kind == SIM_EVENT_HOLD))) /* it may still arrive */
        return false;
    const bool was_lost = last && last->end->kind == SIM_EVENT_DROP;
    since = last ? last->send->seq : since;
    wait_cite(q, was_lost ? last->end : latest->request.send);
    wait_say(
        q, WAIT_SYMPTOM,
        "%s lacks the entry and answers, but the %s AppendEntries that %s has sent it since "
        "%s had no entries%s",
        wait_name(q, peer), wait_number(q, sent), wait_name(q, leader), wait_event(q, since),
        was_lost ? wait_format(q, "; the %s before them%s", trace_envelope_of(last->send)->type,
                               wait_loss(q, last->end))
                 : "");
    return true;
}

/* The appends with which a follower has been catching up since the last fault or repair. */
typedef struct batches {
    uint64_t n;
    const trace_event *first_send;
    bool are_serial; /* each was sent only after the one before it had been appended */
} batches;

static batches full_batches(const inquiry *q, sim_id leader, sim_id peer, uint64_t size)
{
    batches found = {.are_serial = true};
    for (const trace_event *e = q->now; e->seq > q->calm_since && e > q->t->events; e--) {
        if (e->kind != SIM_EVENT_APPEND || e->node_id != peer)
            continue;
        const trace_event *delivery = trace_delivery_behind(q->t, e);
        if (e->as->append.n != size || !delivery || trace_sender(delivery) != leader)
            break;
        found.are_serial &= !found.first_send || found.first_send > e;
        found.first_send = trace_send_of(q->t, delivery);
        found.n++;
    }
    return found;
}

/* A delay whose first leg was over when the batches began counts only if it has taken longer
 * than they. */
static void forget_shorter_delays(inquiry *q, sim_us batches_from_us)
{
    uint32_t kept = 0;
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++)
        if (d->us > q->now_us - batches_from_us || d->leg.to_us > batches_from_us)
            q->delays.at[kept++] = *d;
    q->delays.n = kept;
}

bool wait_explain_small_batches(inquiry *q, sim_id leader, sim_id peer)
{
    const uint64_t size = trace_model_options(q->model, leader)->batch_max;
    const trace_event *latest = q->servers[peer].latest[SIM_EVENT_APPEND];
    if (!q->timers_run || q->t->foreign || !latest)
        return false;
    const batches b = full_batches(q, leader, peer, size);
    if (b.n < BATCHES_MIN)
        return false;
    const sim_us us = q->now_us - b.first_send->at_us;
    if ((q->now_us - latest->at_us) * 2 > us) /* it has come to a halt */
        return false;
    wait_cite(q, latest);
    wait_cover(q, b.first_send->at_us, q->now_us);
    wait_say(q, WAIT_DETAIL, "%s is still catching up, with %s in each %s%s%s",
             wait_name(q, peer),
             size == 1 ? "one entry" : wait_format(q, "%s entries", wait_number(q, size)),
             b.are_serial ? "round trip" : "message",
             wait_option(q, TRACE_OPTION_batch_max, sim_one(leader)),
             wait_option(q, TRACE_OPTION_pipeline_max, sim_one(leader)));
    forget_shorter_delays(q, b.first_send->at_us);
    return true;
}

/* What the node still needs to apply the leader's commit: entries, or only the news of it. */
static trace_need need_of_laggard(const inquiry *q, sim_id id)
{
    const sim_id leader = q->leader;
    const uint64_t commit = wait_node(q, leader)->commit;
    if (trace_has_entry(q->model, id, trace_entry_at(q->model, leader, commit)))
        return (trace_need){TRACE_NEEDS_NEWS, leader,
                            .since = wait_seq(q->servers[leader].latest[SIM_EVENT_COMMIT])};
    const uint64_t first = sim_min(wait_node(q, id)->last.index + 1, commit);
    const trace_event *append = event_append_of(q->model, leader, first, q->now);
    const uint64_t since =
        sim_max(append ? append->seq - 1 : 0, wait_seq(wait_elected(q, leader)));
    return (trace_need){TRACE_NEEDS_ENTRY, leader, since, .index = commit};
}

void wait_say_lag(inquiry *q, sim_id id, const char *subject)
{
    const uint64_t applied = wait_node(q, id)->applied;
    if (!q->leader || wait_node(q, q->leader)->commit <= applied)
        return;
    wait_say(q, WAIT_DETAIL,
             "%s had applied its log up to %" PRIu64 ", and the leader %s had committed up to "
             "%" PRIu64,
             subject, applied, wait_name(q, q->leader), wait_node(q, q->leader)->commit);
    if (id != q->leader)
        wait_name_past_fault(q, need_of_laggard(q, id), id);
}
