/* debugger_outages.c - tells the debugger's user of the outages that go on at an event: the
 * times in which a client's load is not served, as outages.h defines them. */
#include "tools/wavetank/replay/debugger_outages.h"
#include "sim/base/memory.h"
#include "tools/wavetank/replay/debugger_causes.h"

#include <stdlib.h>

debugger_outages *debugger_outages_new(const trace *t)
{
    debugger_outages *d = sim_alloc(sizeof *d);
    d->t = t;
    d->model = trace_model_new(t);
    trace_outages_find(t, t->events_n, &d->all);
    debugger_begin_trail(d, t->first_failure);
    return d;
}

void debugger_outages_free(debugger_outages *d)
{
    if (!d)
        return;
    trace_outages_free(&d->all);
    trace_model_free(d->model);
    free(d);
}

const sim_service *debugger_outages_service(const debugger_outages *d)
{
    return d->all.service;
}

static bool goes_on_at(const trace_outage *o, uint64_t seq)
{
    return o->began->seq <= seq && seq < o->last->seq;
}

void debugger_put_outages(const debugger_outages *d, uint64_t seq, sim_text *out)
{
    const size_t before = out->len;
    for (size_t i = 0; i < d->all.n; i++) {
        const trace_outage *o = &d->all.at[i];
        if (!goes_on_at(o, seq))
            continue;
        sim_text_format(out, "%soutage%s%s from ", out->len > before ? "; " : "  ",
                        *o->client->name ? " of " : "", o->client->name);
        sim_text_us(out, o->gap->began);
        sim_text_put(out, o->gap->is_served ? " to " : " and still at ");
        sim_text_us(out, o->gap->ended);
        if (o->is_mostly_unreached)
            sim_text_format(out, ", in which it does not reach the leader %s",
                            d->t->names[o->unreached]);
    }
    sim_text_put(out, out->len > before ? "\n" : "");
}

void debugger_explain_outages(const debugger_outages *d, uint64_t seq, bool colour,
                              sim_text *out)
{
    for (size_t i = 0; i < d->all.n; i++) {
        if (!goes_on_at(&d->all.at[i], seq))
            continue;
        trace_waiting why;
        trace_why_outage(d->t, &d->all.at[i], &why);
        trace_waiting_print(&why, colour, out);
    }
}
