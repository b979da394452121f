/* circle.c - finds where messages began to answer each other without end (see circle.h).
 *
 * Each delivery leads back to the one that made its sender send it.  In a circle, that chain
 * repeats after a few messages, which are one round:
 *
 *     request, refusal, request, refusal, request, refusal        a round has the length 2 */
#include "traces/causes/circle.h"
#include "traces/causes/dependencies.h"
#include "traces/model/message_fields.h"

#include <assert.h>

enum { ROUND_MESSAGES_MAX = 6, ROUNDS_MIN = 50 };

/* The delivery that made the sender send this message, or NULL. */
static const trace_event *previous(const trace *t, const trace_event *delivery)
{
    return delivery ? trace_delivery_behind(t, trace_send_of(t, delivery)) : NULL;
}

/* A client's retries add entries and raise the commit index, so these two may differ. */
static bool is_repeat(const trace_event *later, const trace_event *earlier)
{
    const trace_envelope *a = trace_envelope_of(later), *b = trace_envelope_of(earlier);
    if (a->head.from != b->head.from || a->head.to != b->head.to ||
        a->head.term != b->head.term || a->answer != b->answer || !trace_same_type(a, b))
        return false;
    const trace_fields f = trace_fields_of(a), g = trace_fields_of(b);
    return f.prev.index == g.prev.index && f.last.index == g.last.index && f.match == g.match &&
           f.refused_prev == g.refused_prev;
}

/* NULL if the chain is shorter. */
static const trace_event *go_back(const trace *t, const trace_event *delivery,
                                  unsigned messages)
{
    while (messages--)
        delivery = previous(t, delivery);
    return delivery;
}

/* Whether the delivery is the same as the one a round of this length earlier. */
static bool repeats_last_round(const trace *t, const trace_event *delivery, unsigned length)
{
    const trace_event *earlier = go_back(t, delivery, length);
    return earlier && is_repeat(delivery, earlier);
}

/* Whether the chain ends with two equal rounds of this length. */
static bool ends_two_rounds(const trace *t, const trace_event *delivery, unsigned length)
{
    for (unsigned back = 0; back < length; back++)
        if (!repeats_last_round(t, go_back(t, delivery, back), length))
            return false;
    return true;
}

/* The length of the shortest round that the delivery ends for the second time, or 0. */
static unsigned round_length(const trace *t, const trace_event *delivery)
{
    for (unsigned length = 2; length <= ROUND_MESSAGES_MAX; length++)
        if (ends_two_rounds(t, delivery, length))
            return length;
    return 0;
}

/* Whether `e` is the same as any message of the round. */
static bool belongs_to_round(const trace *t, const trace_event *e, const trace_event *round_end,
                             unsigned length)
{
    for (unsigned back = 0; back < length; back++)
        if (is_repeat(e, go_back(t, round_end, back)))
            return true;
    return false;
}

bool circle_find_start(const trace *t, const trace_event *delivery,
                       const trace_event *first[CIRCLE_EVENTS])
{
    assert(delivery->kind == SIM_EVENT_DELIVER);
    const unsigned length = round_length(t, delivery);
    if (!length)
        return false;

    /* Each heartbeat can start the same circle once more, so all chains are counted. */
    const trace_event *first_repeat = delivery;
    uint64_t repeated_messages = 0;
    for (const trace_event *e = delivery; e-- > t->events;) {
        if (e->kind == SIM_EVENT_DELIVER && belongs_to_round(t, e, delivery, length) &&
            repeats_last_round(t, e, length)) {
            first_repeat = e;
            repeated_messages++;
        }
    }
    /* The first repeat begins the second round, so the first began one round earlier. */
    first[CIRCLE_DELIVERY] = go_back(t, first_repeat, length);
    first[CIRCLE_ANSWER_DELIVERY] = go_back(t, first_repeat, length - 1);
    first[CIRCLE_SEND] = trace_send_of(t, first[CIRCLE_DELIVERY]);
    return repeated_messages >= (uint64_t)ROUNDS_MIN * length;
}
