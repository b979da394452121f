/* excerpt_messages.c - follows each message and its copies, from the send to the moment of its
 * end. */
#include "traces/picture/excerpt_parts.h"
#include "traces/picture/hidden.h"

message *excerpt_add_message(excerpt *s, uint64_t id, const trace_event *send, moment *from)
{
    message *m = sim_arena_take(&s->kept, sizeof *m),
            **first = &s->messages[send - s->t->events];
    *m = (message){.send = send, .id = id, .view = s->view, .from = from, .next_copy = *first};
    m->forged = send->as->message.forged && !send->as->message.scripted;
    m->waits = s->now[message_to(m)].paused;
    m->hidden = hidden_is(s, send);
    m->meets_read = s->reads_waiting != 0;
    if (from) {
        m->next_sent = from->sent;
        from->sent = m;
        hidden_count(s, m);
    }
    return *first = m;
}

void excerpt_copy_message(excerpt *s, const trace_event *e)
{
    const message *first = excerpt_message(s, e);
    if (!first)
        return;
    moment *from = first->view == s->view ? first->from : NULL;
    message *copy = excerpt_add_message(s, e->as->message.copy, first->send, from);
    copy->copied = true;
    copy->view = first->view;
}

void excerpt_hold_message(const excerpt *s, const trace_event *e)
{
    message *m = excerpt_message(s, e);
    if (!m || e->as->message.released)
        return;
    m->delayed |= e->as->message.due != 0;
    m->held |= e->as->message.due == 0;
    m->held_at_once |= m->held && e->seq == m->send->seq + 1;
}

void excerpt_arrive(excerpt *s, message *x, moment *m)
{
    if (x->view != s->view)
        x->from = NULL; /* it was sent on an earlier picture */
    hidden_count(s, x);
    x->to = m;
    x->meets_read |= s->reads_waiting && message_answers(x);
    x->next_received = NULL;
    if (m->received)
        m->received_last->next_received = x;
    else
        m->received = x;
    m->received_last = x;
}
