/* request_progress.c - tells how far a request without an answer has got. */
#include "traces/model/requests/clients.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

/* ---- messages ---- */

/* Whether it sends a message outside the four calls, such as a forwarded read. */
static bool sends_own_type(const trace_event *e, sim_id from, bool reply)
{
    return e->kind == SIM_EVENT_SEND && e->node_id == from && !trace_envelope_of(e)->rpc &&
           trace_envelope_of(e)->reply == reply;
}

/* True: its fault is still in force. */
static bool explain_undelivered(inquiry *q, trace_call_message message)
{
    const sim_message *m = &trace_envelope_of(message.send)->head;
    const trace_path_leg leg = {TRACE_LEG_MESSAGE, .send = message.send,
                                .fault =
                                    trace_model_transit(q->model, message.send, q->seq).fault,
                                .leader = m->from, .voter = m->to};
    if (wait_name_leg(q, &leg))
        return true;
    wait_say(q, WAIT_DETAIL, "%s", wait_undelivered(q, message));
    return false;
}

bool wait_say_lost_message(inquiry *q, wait_request r)
{
    for (const trace_event *e = r.response ? r.response : q->now;
         !q->t->foreign && e > r.attempt; e--) {
        const trace_envelope *m = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
        if (!m || m->rpc ||
            (m->head.from != r.attempt->node_id && m->head.to != r.attempt->node_id))
            continue;
        const trace_transit then =
            trace_model_transit(q->model, e, r.response ? r.response->seq : q->seq);
        return then.state == TRACE_TRANSIT_LOST &&
               !explain_undelivered(q, wait_message_of(q, e));
    }
    return false;
}

/* ---- answers that `drop` has lost ---- */

const char *wait_lost_answer_words(inquiry *q, const trace_event *attempt,
                                   const trace_event *loss)
{
    const trace_event *first = request_record_of(q->model, attempt)->first_attempt;
    const char *client = wait_format(q, "%.*s", (int)trace_session_name_bytes(q->t, first),
                                     trace_or_empty(first->as->request.command));
    const trace_event *drop = trace_drop_of_answer(q->t, loss, client);
    wait_cite(q, loss);
    return wait_format(q, "the answer of %s to %s was lost (drop, %s)", loss->node, client,
                       wait_place(q, drop ? drop : loss));
}

bool wait_say_lost_answer(inquiry *q, wait_request r)
{
    const trace_event *attempt = NULL, *loss = NULL;
    for (const trace_event *e = request_record_of(q->model, r.attempt)->first_attempt;
         e && e <= r.attempt; e = event_sequel(q->model, e)) {
        const trace_event *own =
            e->kind == SIM_EVENT_REQUEST ? request_lost_answer(q->model, e, q->seq) : NULL;
        attempt = own ? e : attempt;
        loss = own ? own : loss;
    }
    if (!loss)
        return false;
    const bool is_latest = attempt == r.attempt;
    wait_say(q, is_latest ? WAIT_DETAIL : WAIT_CONTEXT, "%s%s",
             is_latest ? "" : "in an earlier attempt, ",
             wait_lost_answer_words(q, attempt, loss));
    if (is_latest)
        wait_say(q, WAIT_DETAIL, "the request has not been sent again since");
    q->is_complete |= is_latest;
    return is_latest;
}

/* ---- reads (thesis 6.4) ---- */

/* A library that has confirmed the read has done its part, unless that index never comes. */
static bool explain_confirmed_read(inquiry *q, wait_request r, wait_read *out)
{
    const trace_node *n = wait_node(q, r.attempt->node_id);
    uint64_t index;
    const trace_event *ready = trace_read_ready(q->t, r.attempt, q->seq, &index);
    if (!ready || index <= n->applied)
        return false;
    wait_cite(q, ready);
    wait_say(q, WAIT_SUBJECT,
             "the library has confirmed the read at index %" PRIu64
             ", and %s has applied only up to %" PRIu64,
             index, n->name, n->applied);
    out->index = index;
    return true;
}

static const trace_value *ticket_of(const trace_event *send)
{
    return trace_own(trace_envelope_of(send), "ticket", TRACE_NUMBER);
}

static bool have_same_ticket(const trace_event *a, const trace_event *b)
{
    return ticket_of(a) && ticket_of(b) && ticket_of(a)->number == ticket_of(b)->number;
}

/* Whether the leader already has the read from the earlier message, so that nothing waits for
 * the later one, which is merely in flight. */
static bool is_needless_repeat(const inquiry *q, const trace_event *earlier,
                               const trace_event *later)
{
    const sim_id to = trace_envelope_of(later)->head.to;
    const trace_call_message first = wait_message_of(q, earlier);
    return trace_envelope_of(earlier)->head.to == to && trace_message_arrived(first) &&
           to == q->leader && first.end->seq > wait_seq(wait_elected(q, to)) &&
           trace_model_transit(q->model, later, q->seq).state == TRACE_TRANSIT_FLYING;
}

/* The latest message that forwards the read and matters, or NULL.  *others: the server has sent
 * some that are not known to do so. */
static const trace_event *find_forward(const inquiry *q, const trace_event *read, bool *others)
{
    const trace_event *forward = NULL;
    *others = false;
    for (const trace_event *e = read; e < q->t->events + q->seq; e++) {
        if (!sends_own_type(e, read->node_id, false))
            continue;
        if (!(forward ? have_same_ticket(forward, e) : e->cause == read->seq))
            *others = true;
        else if (!forward || !is_needless_repeat(q, forward, e))
            forward = e;
    }
    return forward;
}

/* The first reply with the ticket of this message after its delivery, or NULL.  *others: the
 * receiver has sent replies of which the trace does not show what they answer. */
static const trace_event *find_reply(const inquiry *q, trace_call_message forward, bool *others)
{
    const sim_message *m = &trace_envelope_of(forward.send)->head;
    *others = false;
    for (const trace_event *e = forward.end; e < q->t->events + q->seq; e++) {
        if (!sends_own_type(e, m->to, true) || trace_envelope_of(e)->head.to != m->from)
            continue;
        if (have_same_ticket(e, forward.send))
            return e;
        *others = true;
    }
    return NULL;
}

static void explain_reply(inquiry *q, trace_call_message reply, wait_read *out)
{
    const trace_envelope *m = trace_envelope_of(reply.send);
    const trace_value *index = trace_own(m, "index", TRACE_NUMBER);
    const trace_node *reader = wait_node(q, m->head.to);
    const bool has_index = index && m->answer != TRACE_NO;
    wait_cite(q, reply.send);
    wait_say(q, WAIT_SUBJECT, "%s forwarded it to %s, which %s", reader->name, reply.send->node,
             has_index ? wait_format(q, "replied with the read index %" PRIu64, index->number)
             : m->answer == TRACE_NO ? "refused it"
                                     : "replied");
    if (!trace_message_arrived(reply)) {
        explain_undelivered(q, reply);
        return;
    }
    wait_cite(q, reply.end);
    if (has_index && reader->applied < index->number) {
        wait_say(q, WAIT_SUBJECT, "%s received the %s, and must apply that index first",
                 reader->name, m->type);
        out->index = index->number;
        return;
    }
    wait_say(q, has_index ? WAIT_DETAIL : WAIT_OMISSION,
             "%s received the %s%s, but has not answered the read", reader->name, m->type,
             has_index ? " and has applied that index" : "");
}

bool wait_follow_read(inquiry *q, wait_request r, wait_read *out)
{
    assert(!r.response);
    if (explain_confirmed_read(q, r, out))
        return true;
    if (!r.attempt->as->request.linearizable || wait_role_is(q, r.attempt->node_id, SIM_LEADER))
        return false;
    bool others;
    const trace_event *send = find_forward(q, r.attempt, &others);
    if (!send && !others)
        wait_say(q, WAIT_OMISSION, "%s has not forwarded it", r.attempt->node);
    if (!send)
        return false;
    const trace_call_message forward = wait_message_of(q, send);
    const trace_envelope *m = trace_envelope_of(send);
    if (!trace_message_arrived(forward)) {
        explain_undelivered(q, forward);
        return true;
    }
    const trace_event *reply = find_reply(q, forward, &others);
    wait_cite(q, forward.end);
    if (reply) {
        explain_reply(q, wait_message_of(q, reply), out);
        return true;
    }
    wait_say(q, WAIT_SUBJECT, "%s forwarded it to %s%s", r.attempt->node,
             wait_name(q, m->head.to), others ? "" : ", which has not replied");
    out->arrival = others ? NULL : forward.end;
    return false;
}

/* ---- transfers (thesis 3.10) ---- */

/* then: the last moment of the transfer.  A leader knows of a log only by acknowledgments. */
static void say_no_order(inquiry *q, const inquiry *then, sim_id id, sim_id target)
{
    const bool is_over = then != q;
    const bool lags =
        trace_log_is_ahead(wait_node(then, id)->last, wait_node(then, target)->last);
    const char *missing = lags ? NULL : wait_missing_acknowledgment(q, then, id, target);
    const char *state =
        missing ? wait_format(q, ": %s", missing)
        : lags  ? wait_format(q, ", whose log %s behind", is_over ? "was" : "is")
                : wait_format(q, ", which %s its whole log", is_over ? "had" : "has");
    wait_cover(q, then->now_us, then->now_us);
    wait_say(q,
             missing ? WAIT_DETAIL
             : lags  ? WAIT_SUBJECT
                     : WAIT_OMISSION,
             "%s%s %ssent no TimeoutNow to %s%s", is_over ? "during the transfer, " : "",
             wait_name(q, id), is_over ? "" : "has ", wait_name(q, target), state);
}

/* The latest TimeoutNow since the request, or NULL.  *others: the leader has sent the target
 * further types, and the engine may have its own name for it. */
static const trace_event *find_order(const inquiry *q, const trace_event *begun, sim_id target,
                                     bool *others)
{
    const trace_event *order = NULL;
    *others = false;
    for (const trace_event *e = begun; e < q->t->events + q->seq; e++) {
        if (!sends_own_type(e, begun->node_id, false) ||
            trace_envelope_of(e)->head.to != target)
            continue;
        if (sim_is_request(trace_envelope_of(e)->kind, SIM_RPC_TIMEOUT_NOW))
            order = e;
        else
            *others = true;
    }
    return order;
}

bool wait_say_missing_order(inquiry *q, const trace_event *begun, sim_id target)
{
    bool others;
    const trace_event *order = find_order(q, begun, target, &others);
    if (!order || others || trace_message_arrived(wait_message_of(q, order)))
        return false;
    /* That its link is cut does not tell whether the order is lost, or still to come. */
    if (explain_undelivered(q, wait_message_of(q, order)))
        wait_say(q, WAIT_DETAIL, "%s", wait_undelivered(q, wait_message_of(q, order)));
    return true;
}

void wait_say_transfer_progress(inquiry *q, const trace_event *begun, sim_id target)
{
    bool others;
    const trace_event *order = find_order(q, begun, target, &others);
    if (others || wait_say_missing_order(q, begun, target))
        return;
    if (!order) {
        const trace_event *end = wait_request_of(q, begun).response;
        inquiry *then = end ? wait_open(q->t, end->seq) : q;
        say_no_order(q, then, begun->node_id, target);
        if (end)
            wait_close(then);
        return;
    }
    const trace_call_message leg = wait_message_of(q, order);
    const trace_campaign *latest = wait_elector(q, target)->campaign;
    if (!latest || latest->stood < leg.end) {
        wait_cite(q, leg.end);
        wait_say(q, WAIT_OMISSION, "%s received the TimeoutNow, but has started no election",
                 wait_name(q, target));
    }
}

/* ---- requests at a leader ---- */

void wait_say_progress(inquiry *q, wait_request r)
{
    const sim_id id = r.attempt->node_id;
    const trace_event *command = wait_command_of(q, r.attempt);
    const sim_set target = trace_request_targets(q->t, r.attempt, 0);
    if (trace_verb(command) == SIM_VERB_TRANSFER && target && !q->servers[id].transfer)
        wait_say_transfer_progress(q, r.attempt, sim_next(target, 0)); /* it reports none */
    if (r.attempt->as->request.linearizable || trace_verb(command) == SIM_VERB_TRANSFER ||
        trace_verb(command) == SIM_VERB_SNAPSHOT)
        return;
    if (wait_seq(q->servers[id].latest[SIM_EVENT_APPEND]) < r.attempt->seq)
        wait_say(q, WAIT_OMISSION, "%s has appended no entry for it", r.attempt->node);
    else if (r.index && r.index <= wait_node(q, id)->applied &&
             wait_seq(wait_deposed(q, id)) < r.attempt->seq)
        wait_say(q, WAIT_OMISSION, "%s has committed and applied its entry, at index %" PRIu64,
                 r.attempt->node, r.index);
}
