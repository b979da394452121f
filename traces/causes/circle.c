/* circle.c - see circle.h. */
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

static const trace_event *go_back(const trace *t, const trace_event *delivery,
                                  unsigned messages)
{
    while (messages--)
        delivery = previous(t, delivery);
    return delivery;
}

static bool ends_rounds(const trace *t, const trace_event *later, unsigned length,
                        unsigned repeats)
{
    const trace_event *earlier = go_back(t, later, length);
    for (; repeats && earlier && is_repeat(later, earlier); repeats--) {
        later = previous(t, later);
        earlier = previous(t, earlier);
    }
    return !repeats;
}

static bool repeats_a_part(const trace *t, const trace_event *e, const trace_event *round_end,
                           unsigned length)
{
    for (; length; length--, round_end = previous(t, round_end))
        if (is_repeat(e, round_end))
            return true;
    return false;
}

bool circle_find_start(const trace *t, const trace_event *delivery,
                       const trace_event *first[CIRCLE_EVENTS])
{
    assert(delivery->kind == SIM_EVENT_DELIVER);
    unsigned length = 2;
    while (!ends_rounds(t, delivery, length, length))
        if (++length > ROUND_MESSAGES_MAX)
            return false;
    /* Each heartbeat can start the same circle once more, so all chains are counted. */
    const trace_event *earliest = delivery;
    uint64_t repeats = 0;
    for (const trace_event *e = delivery; e-- > t->events;)
        if (e->kind == SIM_EVENT_DELIVER && repeats_a_part(t, e, delivery, length) &&
            ends_rounds(t, e, length, 1)) {
            earliest = e;
            repeats++;
        }
    first[2] = go_back(t, earliest, length - 1);
    first[1] = previous(t, first[2]);
    first[0] = trace_send_of(t, first[1]);
    return repeats >= (uint64_t)ROUNDS_MIN * length;
}
