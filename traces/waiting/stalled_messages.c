/* stalled_messages.c - says why a message waits in its TCP connection, or was lost with it. */
#include "traces/model/connection_words.h"
#include "traces/waiting/inquiry.h"
#include <string.h>

/* " (cut, line 7)", or "" if the trace does not show the fault. */
static const char *fault_words(inquiry *q, const trace_stall *stall, uint64_t seq)
{
    /* A later `link` may have lowered the loss, and is not to blame. */
    const bool is_by_loss = stall && stall->began->as->connection.why == SIM_CONNECTION_BY_LOSS;
    trace_model_seek(q->past, is_by_loss ? stall->began->seq : seq);
    const trace_fault *f = stall ? trace_model_stall_fault(q->past, stall) : NULL;
    if (!f)
        return "";
    return wait_format(q, " (%s%s, %s)", f->kind == TRACE_FAULT_CUT ? "cut" : "lossy link",
                       f->node == stall->from ? "" : " on the way back", wait_place(q, f->set));
}

static bool is_on_link(const trace_event *e, const sim_message *link)
{
    const sim_message *head = &trace_envelope_of(e)->head;
    return head->from == link->from && head->to == link->to;
}

/* "behind #5, which is delayed until 1s (line 7)", or NULL.  A trace does not say which calls
 * share a connection.  So for a library, the delay is blamed only for a message that is
 * overdue, even with a handshake, and that no stall or pause can have kept. */
static const char *behind_delay(inquiry *q, const trace_event *send, uint64_t seq)
{
    const sim_message *link = &trace_envelope_of(send)->head;
    const sim_options *options = trace_model_options(q->model, link->from);
    if (options->network != SIM_NETWORK_TCP)
        return NULL;
    const uint64_t now_us = seq == q->seq ? q->now_us : q->t->events[seq - 1].at_us;
    uint32_t n;
    trace_model_seek(q->past, seq);
    const trace_in_flight *f = trace_model_queue(q->past, &n);
    while (n && !(f->due_us > now_us && is_on_link(f->send, link))) {
        f++;
        n--;
    }
    if (!n || f->send >= send)
        return NULL;
    const trace_event *delay = f->send;
    bool is_overdue =
        now_us - send->at_us > 3 * options->latency.high &&
        !trace_model_fault(q->past, TRACE_FAULT_OWN_LATENCY, link->from, link->to);
    for (const trace_event *e = f->send; e < q->t->events + seq; e++) {
        is_overdue |= e > send && trace_verb(e) == SIM_VERB_SETTLE;
        if (e->kind == SIM_EVENT_HOLD && e->as->message.id == f->id &&
            e->as->message.due == f->due_us && delay == f->send)
            delay = e;
    }
    const bool may_make_calls = strcmp(q->t->header.engine, "native") != 0;
    if ((may_make_calls && !is_overdue) ||
        sim_has(wait_stalled_peers(q, link->from), link->to) ||
        trace_model_fault(q->past, TRACE_FAULT_PAUSED, link->to, 0))
        return NULL;
    return wait_format(q, "behind #%" PRIu64 ", which is delayed until %s (%s)", f->id,
                       wait_instant(q, f->due_us), wait_place(q, delay));
}

const char *wait_stall(inquiry *q, const trace_event *send, uint64_t seq)
{
    const trace_stall *stall = trace_stall_of(trace_model_stalls(q->model), send, seq);
    if (!stall)
        return behind_delay(q, send, seq);
    wait_cite(q, stall->began);
    return wait_format(q, "in a stalled TCP connection%s", fault_words(q, stall, seq));
}

const char *wait_loss_with_connection(inquiry *q, const trace_event *drop)
{
    const bool is_full = drop->as->message.drop == SIM_DROP_OVERFLOW;
    const uint64_t before = is_full || !drop->cause ? drop->seq : drop->cause - 1;
    const trace_stall *stall =
        trace_stall_of(trace_model_stalls(q->model), trace_send_of(q->t, drop), before);
    wait_cite(q, drop);
    return wait_format(q, " was lost, because its TCP connection was %s%s",
                       is_full ? "full" : "reset", fault_words(q, stall, before));
}

void wait_say_silence_after_heal(inquiry *q, wait_rank rank, uint64_t since)
{
    const trace_stalls *all = trace_model_stalls(q->model);
    uint64_t heal = 0;
    for (size_t i = 0; i < all->n; i++) {
        const trace_stall *s = &all->at[i];
        const trace_event *waits = trace_stall_wait(s, q->seq);
        if (waits && (!s->ended || s->ended->seq > since) && waits->cause > heal)
            heal = waits->cause;
    }
    sim_text text = {0};
    if (heal && trace_put_silence_after(q->model, &q->t->events[heal - 1], &text)) {
        wait_place(q, &q->t->events[heal - 1]);
        wait_say(q, rank, "%s", text.at);
    }
    sim_text_free(&text);
}

sim_set wait_stalled_peers(const inquiry *q, sim_id id)
{
    const trace_stalls *all = trace_model_stalls(q->model);
    sim_set peers = 0;
    for (size_t i = 0; i < all->n && all->at[i].began->seq <= q->seq; i++) {
        const trace_stall *s = &all->at[i];
        if ((!s->ended || s->ended->seq > q->seq) && (s->from == id || s->to == id))
            peers |= sim_one(s->from == id ? s->to : s->from);
    }
    return peers;
}
