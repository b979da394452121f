/* pairing.c - the rules by which a reply gets its request (see traces/model/replies.h). */
#include "traces/model/pairing.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/message_fields.h"
#include "traces/model/scripted_steps.h"

#include <assert.h>
#include <stdlib.h>

enum {
    CAUSE_STEPS_MAX = 64, /* from a reply back to an input, through writes */
    CANDIDATES_MAX = 256, /* among more, no single request is looked for */
};
/* An item of `answers` is the seq of a delivery, or one of these. */
#define NOT_READ 0
#define UNKNOWN  UINT32_MAX

/* The replies that one cause sends on one link, and the requests that they can answer. */
typedef struct batch {
    const trace *t;
    seq_list replies;
    uint32_t *requests; /* the end of a list of pairing.open; 0 where one has been paired */
    size_t requests_n;
    uint64_t origin; /* the seq of the delivery to which the causes lead back, or 0 */
} batch;

static void seq_list_add(seq_list *list, uint64_t seq)
{
    assert(seq && seq < UNKNOWN);
    SIM_LIST_ADD(list, (uint32_t)seq);
}

static const trace_envelope *message_at(const trace *t, uint64_t seq)
{
    assert(seq >= 1 && seq <= t->events_n && sim_event_is_message(t->events[seq - 1].kind));
    return trace_envelope_of(&t->events[seq - 1]);
}

/* ---- which messages belong together ---- */

/* Many engines answer a snapshot with an AppendEntriesReply, so the two count as one call. */
static sim_rpc call_of(const trace_envelope *m)
{
    return m->kind.rpc == SIM_RPC_SNAPSHOT ? SIM_RPC_APPEND : m->kind.rpc;
}

static bool may_be_request(const trace_event *e)
{
    const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    return m && m->head.from && m->head.to && !m->kind.seems_reply;
}

static bool may_be_reply(const trace_event *e)
{
    const trace_envelope *m = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
    return m && m->head.from && m->head.to &&
           (!e->as->message.forged || trace_is_scripted_refusal(e)) &&
           (m->reply || !m->kind.rpc);
}

static seq_list *open_on(const pairing *p, const trace *t, sim_id receiver, sim_id caller,
                         sim_rpc call)
{
    const size_t n = t->header.nodes_n;
    assert(receiver - 1U < n && caller - 1U < n && call < SIM_RPC_COUNT);
    return &p->open[((receiver - 1U) * n + caller - 1U) * SIM_RPC_COUNT + call];
}

static seq_list *open_with(const pairing *p, const trace *t, const trace_envelope *request)
{
    return open_on(p, t, request->head.to, request->head.from, call_of(request));
}

static seq_list *open_for(const pairing *p, const trace *t, const trace_envelope *reply)
{
    return open_on(p, t, reply->head.from, reply->head.to, call_of(reply));
}

/* Whether the fields allow it.  Some libraries acknowledge more than the request has carried,
 * so only a lower `match` speaks against it. */
static bool fits(const trace *t, uint64_t reply_seq, uint64_t request_seq)
{
    const trace_envelope *reply = message_at(t, reply_seq);
    const trace_envelope *request = message_at(t, request_seq);
    const trace_fields answer = trace_fields_of(reply);
    const trace_fields asked = trace_fields_of(request);
    const bool accepts = reply->answer == TRACE_YES;
    const bool has_terms =
        !reply->term_unknown && !request->term_unknown && reply->rpc >= TRACE_RPC_VOTE;
    if (reply->rpc == TRACE_RPC_SNAPSHOT && request->rpc != TRACE_RPC_SNAPSHOT)
        return false;
    if (has_terms && accepts && reply->head.term != request->head.term)
        return false;
    if (answer.round && asked.has_round && answer.round != asked.round)
        return false;
    if (accepts)
        return !answer.has_match || answer.match >= asked.end;
    return !answer.refused_prev || !asked.has_prev || answer.refused_prev == asked.prev.index;
}

/* ---- one batch ---- */

static bool is_input(const trace_event *e)
{
    return e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER ||
           e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_CRASH;
}

static void collect_replies(const pairing *p, const trace_event *first, batch *b)
{
    const seq_list *open = open_for(p, b->t, trace_envelope_of(first));
    for (const trace_event *e = first; e < b->t->events + b->t->events_n; e++) {
        if (is_input(e) || e->at_us != first->at_us)
            break;
        if (e->cause == first->cause && may_be_reply(e) &&
            open_for(p, b->t, trace_envelope_of(e)) == open)
            seq_list_add(&b->replies, e->seq);
    }
    assert(b->replies.n && b->replies.at[0] == first->seq);
}

static uint64_t origin_of(const trace *t, const trace_event *send)
{
    const trace_event *e = send;
    for (int step = 0; step < CAUSE_STEPS_MAX && e->cause; step++) {
        assert(e->cause < e->seq);
        e = &t->events[e->cause - 1];
        if (is_input(e))
            break;
    }
    return e->kind == SIM_EVENT_DELIVER && e->node_id == send->node_id ? e->seq : 0;
}

/* A node may have dropped older requests without a word.  They count only if those since the
 * origin are too few for the replies. */
static void collect_requests(seq_list *open, batch *b)
{
    assert(open->n);
    size_t n = 0;
    while (b->origin && n < open->n && open->at[open->n - 1 - n] >= b->origin)
        n++;
    b->requests_n = n < b->replies.n ? open->n : n;
    b->requests = open->at + open->n - b->requests_n;
}

/* A single request with a single reply needs no agreement, because a faulty node may give a
 * wrong index. */
static bool is_in_order(const batch *b)
{
    const size_t n = b->replies.n;
    if (n > b->requests_n)
        return false;
    if (b->requests_n == 1)
        return true;
    for (size_t i = 0; i < n; i++)
        if (!fits(b->t, b->replies.at[i], b->requests[i]))
            return false;
    if (n == b->requests_n || !fits(b->t, b->replies.at[n - 1], b->requests[n]))
        return true;
    /* The next request fits too.  But the first one has started the write, and the last reply
     * acknowledges nothing beyond its own request. */
    return b->requests[0] == b->origin &&
           trace_fields_of(message_at(b->t, b->replies.at[n - 1])).match <=
               trace_fields_of(message_at(b->t, b->requests[n - 1])).end;
}

/* The only request that fits the reply, or NULL. */
static uint32_t *only_fit(const batch *b, uint64_t reply)
{
    uint32_t *found = NULL;
    for (size_t i = 0; b->requests_n <= CANDIDATES_MAX && i < b->requests_n; i++) {
        if (!b->requests[i] || !fits(b->t, reply, b->requests[i]))
            continue;
        if (found)
            return NULL;
        found = &b->requests[i];
    }
    return found;
}

static void pair_batch(pairing *p, seq_list *open, batch *b)
{
    collect_requests(open, b);
    const bool in_order = is_in_order(b);
    bool has_paired = false;
    for (size_t i = 0; i < b->replies.n; i++) {
        uint32_t *request = in_order ? &b->requests[i] : only_fit(b, b->replies.at[i]);
        if (!request)
            continue;
        p->answers[b->replies.at[i] - 1] = *request;
        *request = 0;
        has_paired = true;
    }
    if (!has_paired)
        return;
    open->n -= b->requests_n;
    for (size_t i = 0; i < b->requests_n; i++)
        if (b->requests[i])
            open->at[open->n++] = b->requests[i];
}

static void read_replies(pairing *p, const trace *t, const trace_event *first)
{
    batch b = {t, {p->spare.at, 0, p->spare.capacity}, .origin = origin_of(t, first)};
    collect_replies(p, first, &b);
    const size_t needed = b.replies.at[b.replies.n - 1];
    p->answers = sim_grow(p->answers, &p->capacity, needed, sizeof *p->answers);
    while (p->answers_n < needed)
        p->answers[p->answers_n++] = NOT_READ;
    for (size_t i = 0; i < b.replies.n; i++)
        p->answers[b.replies.at[i] - 1] = UNKNOWN;

    seq_list *open = open_for(p, t, trace_envelope_of(first));
    const trace_event *origin = b.origin ? &t->events[b.origin - 1] : NULL;
    /* An engine may call a request ignored, and still refuse it. */
    if (origin && origin->seq == first->cause && b.replies.n == 1 && may_be_request(origin) &&
        origin->as->message.ignored && open_with(p, t, trace_envelope_of(origin)) == open)
        p->answers[first->seq - 1] = (uint32_t)origin->seq;
    else if (open->n)
        pair_batch(p, open, &b);
    p->spare = b.replies;
}

/* ---- the whole ---- */

static void read_event(pairing *p, const trace *t, const trace_event *e)
{
    if (may_be_request(e) && !e->as->message.ignored) {
        seq_list_add(open_with(p, t, trace_envelope_of(e)), e->seq);
    } else if (may_be_reply(e)) {
        if (e->seq > p->answers_n || p->answers[e->seq - 1] == NOT_READ)
            read_replies(p, t, e);
    } else if (e->node_id && (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART)) {
        for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->header.nodes_n), id));)
            for (sim_rpc call = 0; call < SIM_RPC_COUNT; call++)
                open_on(p, t, e->node_id, id, call)->n = 0;
    }
}

const trace_event *pairing_request(pairing *p, const trace *t, const trace_event *send)
{
    assert(send->kind == SIM_EVENT_SEND && send == &t->events[send->seq - 1]);
    if (!may_be_reply(send))
        return NULL;
    if (!p->open) {
        p->open_n = (size_t)t->header.nodes_n * t->header.nodes_n * SIM_RPC_COUNT;
        p->open = sim_alloc(p->open_n * sizeof *p->open);
    }
    while (p->read < send->seq)
        read_event(p, t, trace_event_after(t, p->read++));
    const uint32_t answer = p->answers[send->seq - 1];
    assert(answer != NOT_READ && (answer == UNKNOWN || answer < send->seq));
    return answer == UNKNOWN ? NULL : &t->events[answer - 1];
}

bool pairing_acknowledged(pairing *p, const trace *t, const trace_event *send, uint64_t *index)
{
    const trace_fields answer = trace_event_fields(send);
    if (answer.has_match || answer.has_last) {
        *index = answer.has_match ? answer.match : answer.last.index;
        return true;
    }
    const trace_event *request = pairing_request(p, t, send);
    if (!request)
        return false;
    const trace_fields asked = trace_event_fields(request);
    const bool is_snapshot = trace_envelope_of(request)->rpc == TRACE_RPC_SNAPSHOT;
    if (is_snapshot ? !asked.has_last : !asked.has_range)
        return false;
    *index = is_snapshot ? asked.last.index : asked.end;
    return true;
}

void pairing_free(pairing *p)
{
    for (size_t i = 0; i < p->open_n; i++)
        free(p->open[i].at);
    free(p->open);
    free(p->answers);
    free(p->spare.at);
}
