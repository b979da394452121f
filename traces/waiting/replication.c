/* replication.c - finds the single message that an entry still waits for.
 *
 * replies.c reports the usual fate of the recent calls.  If an engine does not repeat a lost
 * append or acknowledgment, these are accepted heartbeats, and the loss lies far back. */
#include "sim/quorum.h"
#include "traces/model/rules.h"
#include "traces/typed_fields.h"
#include "traces/waiting/inquiry.h"

enum { HEARTBEATS_MIN = 4 }; /* in a row, before they show that the leader sends nothing else */

/* The highest index that an accepting AppendEntriesReply confirms.  False: it is unknown. */
static bool confirmed_index(const inquiry *q, const trace_event *reply, uint64_t *out)
{
    const trace_value *match = trace_own(trace_envelope_of(reply), "match", TRACE_NUMBER);
    if (match) {
        *out = match->number;
        return true;
    }
    const trace_event *delivery = wait_delivery_behind(q, reply);
    if (!delivery)
        return false;
    const trace_value *prev = trace_own(trace_envelope_of(delivery), "prev", TRACE_TEXT);
    const trace_value *entries = trace_own(trace_envelope_of(delivery), "entries", TRACE_TEXTS);
    sim_entry_id before;
    if (!prev || !entries || !trace_parse_point(prev->text, &before))
        return false;
    *out = before.index + entries->n;
    return true;
}

void wait_say_acknowledgments(inquiry *q, sim_id leader, sim_set holders, uint64_t index,
                              uint64_t since)
{
    if (q->t->foreign) /* a recording may omit events */
        return;
    const trace_event *lost[SIM_NODES_MAX + 1] = {0};
    sim_set heard = 0; /* a reply has arrived that acknowledges the entry, or may do so */
    bool all_accepted = true;
    for (const trace_event *e = q->t->events + since; e < q->t->events + q->seq; e++) {
        if (e->kind != SIM_EVENT_DELIVER && e->kind != SIM_EVENT_DROP)
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        if (m->head.to != leader || !m->head.from || (m->rpc && m->rpc < TRACE_RPC_APPEND))
            continue;
        const bool is_lost = e->kind == SIM_EVENT_DROP;
        all_accepted &= !is_lost && m->answer != TRACE_NO && !e->as->message.ignored;
        if (!m->reply || !m->rpc || m->answer == TRACE_NO)
            continue;
        uint64_t confirmed = 0;
        const bool is_known = confirmed_index(q, trace_send_of(q->t, e), &confirmed);
        if (!is_lost && (!is_known || confirmed >= index))
            heard |= sim_one(m->head.from);
        else if (is_lost && confirmed >= index)
            lost[m->head.from] = e;
    }
    if (all_accepted)
        wait_say(q, WAIT_SUBJECT, "no acknowledgment was lost or refused");
    const sim_membership *members = &q->servers[leader].members;
    if (sim_is_quorum(heard | sim_one(leader), members->voters, members->outgoing,
                      q->t->header.commits_with_half))
        return;
    for (sim_id id = 0; (id = sim_next(holders & ~heard, id));) {
        if (!lost[id])
            continue;
        wait_cite(q, lost[id]);
        wait_say(q, WAIT_DETAIL,
                 "the %s in which %s acknowledged it%s, and no other acknowledgment of it has "
                 "arrived from %s",
                 trace_envelope_of(lost[id])->type, wait_name(q, id),
                 wait_loss(q, id, leader, lost[id]), wait_name(q, id));
    }
}

static bool is_accepted_heartbeat(const wait_call *call)
{
    const trace_envelope *m = trace_envelope_of(call->request.send);
    const trace_value *entries = trace_own(m, "entries", TRACE_TEXTS);
    return m->rpc == TRACE_RPC_APPEND && entries && !entries->n &&
           !(call->reply.send && trace_envelope_of(call->reply.send)->answer == TRACE_NO);
}

bool wait_say_only_heartbeats(inquiry *q, sim_id leader, sim_id peer)
{
    if (q->t->foreign)
        return false;
    const wait_link *link = &q->servers[leader].to[peer];
    const wait_call *call = link->latest[WAIT_LOG];
    uint64_t since = wait_seq(q->servers[leader].elected), sent = 0, answered = 0;
    for (; call && call->request.send->seq > since && is_accepted_heartbeat(call);
         call = call->previous) {
        sent++;
        answered += call->reply.end && call->reply.end->kind == SIM_EVENT_DELIVER;
    }
    const wait_leg *last = call && call->request.send->seq > since ? &call->request : NULL;
    if (answered < HEARTBEATS_MIN ||
        (last && (!last->end || last->end->kind == SIM_EVENT_HOLD))) /* it may still arrive */
        return false;
    const bool was_lost = last && last->end->kind == SIM_EVENT_DROP;
    since = last ? last->send->seq : since;
    wait_cite(q, was_lost ? last->end : link->latest[WAIT_LOG]->request.send);
    wait_say(
        q, WAIT_SYMPTOM,
        "%s lacks the entry and answers, but the %s AppendEntries that %s has sent it since "
        "event %" PRIu64 " had no entries%s",
        wait_name(q, peer), wait_number(q, sent), wait_name(q, leader), since,
        was_lost ? wait_format(q, "; the %s before them%s", trace_envelope_of(last->send)->type,
                               wait_loss(q, leader, peer, last->end))
                 : "");
    return true;
}
