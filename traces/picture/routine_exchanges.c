/* routine_exchanges.c - keeps one moment out of the bands of routine, together with the
 * messages that explain it; see routine_choice.h. */
#include "traces/picture/routine_choice.h"

#include "traces/model/replies.h"

const trace_event *routine_request_of(const excerpt *s, const trace_event *send)
{
    if (!message_is_answer(send))
        return send;
    const trace_event *delivery = trace_model_request(s->model, send);
    return delivery ? trace_send_of(s->t, delivery) : NULL;
}

moment *routine_request_arrival(const excerpt *s, const trace_event *reply)
{
    const trace_event *delivery = trace_model_request(s->model, reply);
    return delivery ? moments_of(&s->index, delivery->seq) : NULL;
}

void routine_show(moment *m, load_part part)
{
    if (m && m->load.part != LOAD_NONE && m->load.part < part)
        m->load.part = part;
}

/* Gives the message an arrow, and returns whether it has shown the arrival too.  It does not if
 * the message comes late, or outlasts its stage as one to a paused node does. */
static bool follow_message(message *x, load_part part)
{
    x->followed = true;
    if (!x->to || !x->from || x->to->load.stage > x->from->load.stage || x->to->load.is_late)
        return false;
    routine_show(x->to, part);
    return true;
}

/* The answer to the message that the moment receives, or else the first answer that it sends.
 */
static message *answer_of(const moment *m)
{
    if (m->load.answer)
        return m->load.answer;
    message *first = NULL;
    for (message *x = m->sent; x; x = x->next_sent) /* newest first */
        if (message_is_answer(x->send))
            first = x;
    return first;
}

/* An answer that only confirms entries explains nothing, unless its moment is evidence. */
static bool is_worth_showing(const moment *m, const message *answer)
{
    if (m->marks)
        return true;
    if (answer->to && answer->to->load.is_idle)
        return false;
    const trace_envelope *is = trace_envelope_of(answer->send);
    if (is->rpc == TRACE_RPC_SNAPSHOT)
        return is->answer == TRACE_YES; /* the transfer is done */
    return message_look(answer->send) == LOOK_VOTE || message_is_refusal(answer->send);
}

static void show_answer(const moment *m, load_part part)
{
    message *answer = answer_of(m);
    const bool leaves_in_stage =
        answer && answer->from && answer->from->load.stage == m->load.stage;
    if (leaves_in_stage && is_worth_showing(m, answer)) {
        routine_show(answer->from, part);
        follow_message(answer, part);
    }
}

void routine_show_exchange(const excerpt *s, moment *m, load_part part)
{
    if (!m)
        return;
    routine_show(m, part);
    show_answer(m, part);
    if (m->received && message_is_answer(m->received->send)) {
        routine_show(m->received->from, part);
        routine_show(routine_request_arrival(s, m->received->send), part);
    }
}

/* Only the first, because a leader that goes on after a pause may begin hundreds. */
void routine_show_with_sends(const excerpt *s, moment *m, load_part part)
{
    if (!m)
        return;
    routine_show_exchange(s, m, part);
    message *first_to[SIM_NODES_MAX + 1] = {0};
    for (message *x = m->sent; x; x = x->next_sent) /* newest first */
        if (!message_is_answer(x->send))
            first_to[message_to(x)] = x;
    for (uint32_t id = 1; id <= s->t->header.nodes_n; id++) {
        if (!first_to[id])
            continue;
        const bool has_arrival = follow_message(first_to[id], part);
        if (has_arrival)
            show_answer(first_to[id]->to, part);
    }
}
