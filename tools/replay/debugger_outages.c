/* debugger_outages.c - see debugger_outages.h. */
#include "tools/replay/debugger_outages.h"
#include "scenarios/run/line_effects.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_events.h"
#include "traces/model/requests/outages.h"
#include "traces/reason.h"
#include "traces/text/notation.h"

#include <stdlib.h>

struct debugger_outages {
    const trace *t;
    trace_model *model; /* for paths, so it never moves */
    trace_outages all;
    uint64_t
        start; /* the failure, the answer or the beginning of an outage that was last visited */
    trace_trail trail;
    bool is_only_cited; /* the trail has events that a reason mentions, and no causes */
};

/* For a reason without a fault: the events that it shows by number, the latest first.  Without
 * these, and without a cause of the failure itself, the latest event that it rests on. */
static trace_trail cited_events(const trace *t, const trace_event *e, const trace_waiting *why)
{
    trace_trail trail = {0};
    uint64_t latest = 0;
    for (const trace_waiting_line *x = why->lines + why->lines_n; x-- > why->lines;) {
        for (uint32_t i = x->numbered_n; i-- && trail.n < TRACE_TRAIL_MAX;)
            if (x->numbered[i] && x->numbered[i] < (trail.n ? trail.at[trail.n - 1] : e->seq))
                trail.at[trail.n++] = x->numbered[i];
        for (uint32_t i = 0; i < x->events_n; i++)
            latest = x->events[i] < e->seq && x->events[i] > latest ? x->events[i] : latest;
    }
    return trail.n || !latest || trace_reason(t, e) ? trail : (trace_trail){{latest}, 1};
}

static void visit(debugger_outages *d, uint64_t seq)
{
    const trace_event *e = trace_event_numbered(d->t, seq);
    trace_waiting why = {0};
    const bool has_reason = e && !d->t->foreign &&
                            (e->kind == SIM_EVENT_EXPECT
                                 ? !e->as->expect.passed && trace_why_it_fails(d->t, seq, &why)
                                 : e == trace_last_command(d->t) &&
                                       trace_why_command_fails(d->t, &why) && why.has_failed);
    const trace_trail of_bound = why.trail;
    trace_trail trail =
        has_reason && !of_bound.n ? trace_trail_of_reason(d->model, seq, &why) : of_bound;
    const trace_trail of_request = trace_trail_of_request(d->model, seq);
    /* The legs say more, if they lead as quickly to the only fault. */
    const bool has_several =
        trail.n > 1 && d->t->events[trail.at[trail.n - 2] - 1].kind == SIM_EVENT_COMMAND;
    if (!trail.n || (!has_several && of_request.n && of_request.n <= TRACE_TRAIL_STOPS &&
                     of_request.at[of_request.n - 1] == trail.at[trail.n - 1] && !of_bound.n))
        trail = of_request;
    const bool is_only_cited = !trail.n && has_reason;
    if (is_only_cited)
        trail = cited_events(d->t, e, &why);
    if (trail.n) {
        d->is_only_cited = is_only_cited;
        d->trail = trail;
        d->start = seq;
    }
}

debugger_outages *debugger_outages_new(const trace *t)
{
    debugger_outages *d = sim_alloc(sizeof *d);
    d->t = t;
    d->model = trace_model_new(t);
    trace_outages_find(t, t->events_n, &d->all);
    visit(d, t->first_failure);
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

static bool is_on_trail(const debugger_outages *d, uint64_t seq)
{
    for (uint32_t i = 0; i < d->trail.n; i++)
        if (d->trail.at[i] == seq)
            return true;
    return seq == d->start;
}

/* Of several that begin with this event, the one of the event's own client; or NULL. */
static const trace_outage *outage_begun_by(const debugger_outages *d, const trace_event *e)
{
    const trace_outage *found = NULL;
    for (size_t i = 0; i < d->all.n; i++) {
        const trace_outage *o = &d->all.at[i];
        if (o->began == e && (!found || trace_is_event_of(d->t, e, o->client)))
            found = o;
    }
    return found;
}

/* A timer that its own last expiry has set leads to the first of that series. */
static uint64_t first_of_series(const trace *t, const trace_event *e)
{
    const trace_event *first = e;
    for (const trace_event *before;
         e->kind == SIM_EVENT_TIMER && (before = trace_event_numbered(t, first->cause)) &&
         before < first && before->kind == SIM_EVENT_TIMER && before->node_id == e->node_id &&
         before->as->timer.timer == e->as->timer.timer;)
        first = before;
    return first < e ? first->seq : trace_reason(t, e);
}

/* A command, or the fault or repair that a command is. */
static bool is_from_script(const trace *t, const trace_event *e)
{
    const trace_event *cause = trace_event_numbered(t, e->cause);
    const trace_fault_role role = trace_fault_role_of(e);
    return e->kind == SIM_EVENT_COMMAND ||
           (cause && cause->kind == SIM_EVENT_COMMAND &&
            (role == TRACE_BEGINS_FAULT || role == TRACE_ENDS_FAULT));
}

static const char *why_no_cause(const trace *t, const trace_event *e)
{
    if (trace_is_recording(t))
        return "its cause was not recorded";
    const bool is_line = e->kind == SIM_EVENT_SECTION ||
                         (line_event_opens_step(e) && e->kind != SIM_EVENT_EXPECT);
    return is_line ? "this is a line of the script" : "no cause was found";
}

uint64_t debugger_cause(debugger_outages *d, uint64_t seq, const char **words)
{
    const trace_event *e = &d->t->events[seq - 1];
    if (!is_on_trail(d, seq))
        visit(d, seq);
    const trace_outage *outage = is_on_trail(d, seq) ? NULL : outage_begun_by(d, e);
    if (outage) {
        trace_waiting why;
        trace_why_outage(d->t, outage, &why);
        d->is_only_cited = false;
        d->trail = why.trail;
        d->start = seq;
    }
    const uint64_t own = first_of_series(d->t, e);
    uint64_t next = seq == d->start && d->trail.n ? d->trail.at[0] : own;
    for (uint32_t i = 0; i < d->trail.n; i++)
        if (d->trail.at[i] == seq)
            next = i + 1 < d->trail.n ? d->trail.at[i + 1] : own;
    /* An event on the way to a fault need not be a cause of this one. */
    const bool is_detour = (next != own && !trace_is_failure(e)) ||
                           (e->kind == SIM_EVENT_TIMER && next != e->cause);
    const bool is_scripted = seq != d->start && is_from_script(d->t, e);
    const bool is_cited =
        next != own && (is_scripted || d->is_only_cited) && is_on_trail(d, next);
    const bool is_other_fault = next && next != own && !d->is_only_cited &&
                                trace_fault_role_of(e) != TRACE_ENDS_FAULT &&
                                d->t->events[next - 1].kind == SIM_EVENT_COMMAND &&
                                d->t->events[next - 1].line != e->line && is_scripted;
    *words = !next            ? why_no_cause(d->t, e)
             : is_other_fault ? "another fault that the reason names:"
             : is_cited       ? "the reason cites"
             : is_detour      ? "traced back to"
                              : "caused by";
    return next;
}

bool debugger_put_quorum(const trace_event *e, sim_text *out)
{
    uint32_t n;
    const uint64_t *quorum = trace_causes(e, &n);
    const char *what =
        e->kind == SIM_EVENT_ROLE ? "  votes received at " : "  copies confirmed at ";
    for (uint32_t i = 0; i < n; i++)
        sim_text_format(out, "%s" TRACE_PRI_EVENT, i ? sim_list_separator(i, n) : what,
                        quorum[i]);
    return n > 0;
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
