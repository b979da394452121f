/* stalled_messages.c - says why a message waits in its TCP connection, or was lost with it. */
#include "traces/text/connection_words.h"
#include "traces/waiting/inquiry.h"

/* " (cut, line 7)", or "" if the trace does not show the fault. */
static const char *fault_words(inquiry *q, const trace_stall *stall, uint64_t seq)
{
    trace_model_seek(q->past, seq);
    const trace_fault *f = stall ? trace_model_stall_fault(q->past, stall) : NULL;
    if (!f)
        return "";
    return wait_format(q, " (%s%s, %s)", f->kind == TRACE_FAULT_CUT ? "cut" : "lossy link",
                       f->node == stall->from ? "" : " on the way back", wait_place(q, f->set));
}

const char *wait_stall(inquiry *q, const trace_event *send, uint64_t seq)
{
    const trace_stall *stall = trace_model_stall_of(q->model, send, seq);
    if (!stall)
        return NULL;
    wait_cite(q, stall->began);
    return wait_format(q, "in a stalled TCP connection%s", fault_words(q, stall, seq));
}

const char *wait_loss_with_connection(inquiry *q, const trace_event *drop)
{
    const bool is_full = drop->as->message.drop == SIM_DROP_OVERFLOW;
    const uint64_t before = is_full || !drop->cause ? drop->seq : drop->cause - 1;
    const trace_stall *stall =
        trace_model_stall_of(q->model, trace_send_of(q->t, drop), before);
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
