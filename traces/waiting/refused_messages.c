/* refused_messages.c - explains a reply that a condition waits for in vain.
 *
 *     expect sent n1 -> n2 PreVoteReply granted yes
 *     n1 refused the last PreVote of n2 (line 7): it was the leader. */
#include "traces/model/replies.h"
#include "traces/model/typed_words.h"
#include "traces/waiting/inquiry.h"

#include <string.h>

typedef struct wanted_reply {
    sim_set from, to; /* empty: any node */
    const char *type;
} wanted_reply;

/* For `[sent|message] [A -> B] TYPE …` as the only condition.  The type is NULL otherwise. */
static wanted_reply reply_of_condition(inquiry *q, const trace_event *line)
{
    wanted_reply wanted = {0};
    words word = words_of(&q->arena, line->as->expect.condition);
    word += word_is(*word, "sent message");
    if (word_is(word[1], "->")) {
        wanted.from = word_as_node(q->t, word[0]);
        wanted.to = word_as_node(q->t, word[2]);
        if ((!wanted.from && !word_is(word[0], "all")) ||
            (!wanted.to && !word_is(word[2], "all")))
            return wanted;
        word += 3;
    }
    wanted.type = *word;
    for (; **word; word++)
        if (word_is(*word, "and or"))
            wanted.type = NULL;
    return wanted;
}

static bool asks_for(const trace_event *e, const wanted_reply *wanted)
{
    if (e->kind != SIM_EVENT_DELIVER)
        return false;
    const trace_envelope *m = trace_envelope_of(e);
    return sim_starts_with(wanted->type, m->type) &&
           strcmp(wanted->type + strlen(m->type), "Reply") == 0 &&
           (!wanted->from || sim_has(wanted->from, m->head.to)) &&
           (!wanted->to || sim_has(wanted->to, m->head.from));
}

/* Why the reply to this request refuses it, or NULL.  The reply to a snapshot names no reason,
 * but its term shows one. */
static const char *refusal_of(const inquiry *q, const trace_event *request)
{
    const trace_envelope *asked = trace_envelope_of(request);
    for (const trace_event *e = request; e < q->t->events + q->seq; e++) {
        if (e->kind != SIM_EVENT_SEND || !trace_envelope_of(e)->reply ||
            (e->cause != request->seq && trace_model_request(q->model, e) != request))
            continue;
        const bool is_stale = !asked->term_unknown && !trace_envelope_of(e)->term_unknown &&
                              trace_envelope_of(e)->head.term > asked->head.term;
        return !e->as->message.why && is_stale ? "it is in a later term" : e->as->message.why;
    }
    return NULL;
}

bool wait_say_refused_reply(inquiry *q, const trace_event *line)
{
    if (line->kind != SIM_EVENT_EXPECT)
        return false;
    const wanted_reply wanted = reply_of_condition(q, line);
    const trace_event *request = line;
    while (wanted.type && request > q->t->events && request->section == line->section &&
           !asks_for(request, &wanted))
        request--;
    if (!wanted.type || request->section != line->section || !asks_for(request, &wanted))
        return false;
    const char *refusal = refusal_of(q, request);
    const char *why = refusal ? refusal : request->as->message.ignored;
    if (!why || !*why)
        return false;
    trace_model_seek(q->past, request->seq - 1);
    if (trace_reason_objection(why) == TRACE_OBJECTION_LEADER &&
        trace_model_node(q->past, request->node_id)->role_id == SIM_LEADER)
        why = "it was the leader";
    const trace_envelope *m = trace_envelope_of(request);
    wait_say(q, WAIT_DETAIL, "%s %s the last %s of %s (%s): %.*s", request->node,
             refusal ? "refused" : "ignored", m->type, wait_name(q, m->head.from),
             wait_place(q, request), SIM_SHORTENED(why, 120));
    return true;
}
