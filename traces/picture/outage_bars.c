/* outage_bars.c - walks down the rows of a diagram once for each load, and marks those that lie
 * in one of its outages; see outage_bars.h. */
#include "traces/picture/outage_bars.h"

#include "traces/picture/load_lifelines.h"
#include "traces/picture/routine.h"

typedef struct walk {
    const sim_service_client *client;
    int32_t row;
    /* Of the latest event so far.  Rows are not strictly in the order of their events. */
    uint64_t seq, at_us;
    bool is_at_client; /* that event stands on the client's own lifeline */
    size_t outage;     /* in s->outages: the first that may still get a bar */
    bool has_bar;      /* that outage has begun */
} walk;

/* Within the instant in which it begins, a bar begins at its event or at the client's own row.
 */
static bool has_begun(const walk *at, const trace_outage *o)
{
    if (at->at_us != o->gap->began)
        return at->at_us > o->gap->began;
    return at->seq >= o->began->seq || at->is_at_client;
}

/* A bar ends in the row of the answer that ends its outage, if that is drawn. */
static bool has_ended(const excerpt *s, const walk *at, const trace_outage *o)
{
    const moment *end = moments_of(&s->index, o->gap->ended_by);
    if (end && !end->shown_in) {
        const bool is_answer =
            *o->client->name ? end->kind == MOMENT_LOAD && end->received : o->gap->is_served;
        if (is_answer)
            return at->row >= end->row;
    }
    return o->gap->ended_by && at->seq >= o->gap->ended_by;
}

/* Passes the outages that are over or get no bar.  Returns the one of this row, or NULL. */
static const trace_outage *advance_to_outage(const excerpt *s, walk *at)
{
    for (; at->outage < s->outages.n; at->outage++) {
        const trace_outage *o = &s->outages.at[at->outage];
        if (o->client != at->client || has_ended(s, at, o)) {
            at->has_bar = false;
            continue;
        }
        if (at->has_bar)
            return o;
        if (routine_hides_outage(s, o))
            continue;
        at->has_bar = has_begun(at, o);
        return at->has_bar ? o : NULL;
    }
    return NULL;
}

static void add_bars_of(excerpt *s, const sim_service_client *client)
{
    const int32_t column = load_lifelines_column(s, client);
    const bool has_lifeline = column != EVERYWHERE;
    walk at = {.client = client,
               .row = -1,
               .seq = s->first - 1,
               .at_us = s->t->events[s->first - 1].at_us};
    const trace_outage *outage = advance_to_outage(s, &at);
    if (outage && has_lifeline)
        s->unserved_at_start |= (uint64_t)1 << column;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        at.row = m->row;
        if (m->seq >= at.seq) {
            at.seq = m->seq;
            at.at_us = m->at_us;
            at.is_at_client = has_lifeline && m->column == column;
        }
        outage = advance_to_outage(s, &at);
        if (outage && has_lifeline)
            m->unserved |= (uint64_t)1 << column;
        else if (outage)
            m->outage = outage;
    }
}

void outage_bars_add(excerpt *s)
{
    s->unserved_at_start = 0;
    for (size_t i = 0; i < routine_loads_n(s); i++)
        add_bars_of(s, &s->outages.service->clients[i]);
}
