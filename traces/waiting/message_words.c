/* message_words.c - words the model's answer to why a message has not arrived (transit.h). */
#include "traces/model/connections.h"
#include "traces/waiting/inquiry.h"

/* " (cut, line 7)", or "" if the trace does not show the fault. */
static const char *stall_words(inquiry *q, const trace_event *message, const trace_fault *f)
{
    if (!f->set)
        return "";
    return wait_format(q, " (%s%s, %s)", f->kind == TRACE_FAULT_CUT ? "cut" : "lossy link",
                       f->node == trace_envelope_of(message)->head.from ? ""
                                                                        : " on the way back",
                       wait_place(q, f->set));
}

static const char *hold_words(inquiry *q, trace_transit why, bool is_past)
{
    const char *place = wait_place(q, why.fault.set ? why.fault.set : why.because);
    if (!why.until_us)
        return wait_format(q, "%s held (%s)", is_past ? "was" : "is", place);
    return is_past ? wait_format(q, "was delayed (%s)", place)
                   : wait_format(q, "is delayed until %s (%s)", wait_instant(q, why.until_us),
                                 place);
}

/* Each call may have its own connection, so this takes the earliest attempt on the link. */
static void note_next_attempt(inquiry *q, const trace_event *send, trace_transit why)
{
    const trace_stalls *all = trace_model_stalls(q->model);
    for (size_t i = 0; !trace_event_fields(send).entries_n && i < all->n; i++) {
        const trace_event *waits = trace_stall_wait(&all->at[i], q->seq);
        if (waits && all->at[i].from == send->node_id &&
            all->at[i].to == trace_envelope_of(send)->head.to &&
            waits->as->connection.retry_us >= q->now_us &&
            waits->as->connection.retry_us < why.until_us) {
            why.until_us = waits->as->connection.retry_us;
            why.dials = waits->as->connection.dials;
        }
    }
    if (!q->stalled.until_us || why.until_us < q->stalled.until_us) {
        q->stalled = why;
        q->stalled_send = send;
    }
}

const char *wait_kept_back(inquiry *q, const trace_event *send, uint64_t seq, bool is_past)
{
    const trace_transit why = trace_model_transit(q->model, send, seq);
    const char *waits = is_past ? "was waiting" : "waits";
    switch (why.state) {
    case TRACE_TRANSIT_HELD:
    case TRACE_TRANSIT_DELAYED:
        return wait_format(q, " %s", hold_words(q, why, is_past));
    case TRACE_TRANSIT_BEHIND:
        return wait_format(q, " %s behind #%" PRIu64 ", which %s", waits,
                           why.because->as->message.id, hold_words(q, why, is_past));
    case TRACE_TRANSIT_STALLED:
        wait_cite(q, why.because);
        if (!is_past && why.until_us && why.fault.ended)
            note_next_attempt(q, send, why);
        return wait_format(q, " %s in a stalled TCP connection%s", waits,
                           stall_words(q, send, &why.fault));
    case TRACE_TRANSIT_PAUSED:
        return wait_format(q, " %s for its paused receiver (%s)", waits,
                           wait_place(q, why.because));
    case TRACE_TRANSIT_FLYING:
    case TRACE_TRANSIT_ARRIVED:
    case TRACE_TRANSIT_LOST:
    case TRACE_TRANSIT_UNKNOWN:
        break;
    }
    return NULL;
}

const char *wait_loss(inquiry *q, const trace_event *drop)
{
    const trace_fault f = drop ? trace_model_loss(q->model, drop, q->seq) : (trace_fault){0};
    if (!drop || (q->t->foreign && !f.ended)) /* `merge` infers drops */
        return " never arrived";
    const sim_drop reason = drop->as->message.drop;
    if (reason == SIM_DROP_RESET || reason == SIM_DROP_OVERFLOW) {
        wait_cite(q, drop);
        return wait_format(q, " was lost, because its TCP connection was %s%s",
                           reason == SIM_DROP_OVERFLOW ? "full" : "reset",
                           stall_words(q, drop, &f));
    }
    const char *place = wait_place(q, f.set ? f.set : drop);
    if (reason == SIM_DROP_CRASHED)
        return wait_format(q, " was lost while the receiver was down (%s)", place);
    if (reason == SIM_DROP_CUT && f.ended)
        return wait_format(q, " was lost (cut, %s; healed, %s)", place, wait_place(q, f.ended));
    if ((reason == SIM_DROP_CUT || reason == SIM_DROP_LOSSY) && f.set)
        return wait_format(q, " was lost (%s, %s)", trace_fault_words[f.kind].tag, place);
    return wait_format(q, " was %s (%s)", reason == SIM_DROP_CORRUPT ? "corrupt" : "dropped",
                       place);
}

const char *wait_heal_words(inquiry *q, const trace_fault *f, sim_us us)
{
    const trace_event *then = &q->t->events[trace_events_until(q->t, us) - 1];
    const trace_fault *last =
        trace_model_fault_before(q->model, f->kind, f->node, f->peer, then);
    const bool has_returned = last && last->ended && last->ended > f->ended &&
                              last->ended <= then && last->set->line == f->set->line;
    const trace_event *end = has_returned ? last->ended : f->ended;
    const char *own = wait_has_cited_line(q, f->set->line)
                          ? ""
                          : wait_format(q, " of %s", wait_place(q, f->set));
    return wait_format(
        q, "the %s%s %sended at %s (%s)", f->kind == TRACE_FAULT_CUT ? "cut" : "loss", own,
        has_returned ? "last " : "", wait_instant(q, end->at_us), wait_place(q, end));
}

void wait_say_silence_after_heal(inquiry *q)
{
    const trace_event *send = q->stalled_send;
    if (send)
        wait_say(q, WAIT_CONTEXT, "%s, but %s %s only at %s (to %s)",
                 wait_heal_words(q, &q->stalled.fault, q->now_us), send->node,
                 q->stalled.dials ? "reconnects" : "retransmits",
                 wait_instant(q, q->stalled.until_us),
                 wait_name(q, trace_envelope_of(send)->head.to));
}
