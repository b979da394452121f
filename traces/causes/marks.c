/* marks.c - see marks.h. */
#include "traces/causes/marks.h"
#include "traces/causes/circle.h"
#include "traces/causes/distances.h"
#include "traces/causes/relevance.h"
#include "traces/conduct/figure_2.h"
#include "traces/conduct/waived_rules.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"

#include <assert.h>
#include <stdio.h>

/* Does nothing if the step has a mark already, or none is left.  Seq 0 stands for no event. */
static void add_mark(const trace *t, trace_dependencies *d, uint64_t seq)
{
    if (seq && d->marks_n < TRACE_MARKS_MAX && !trace_mark_of(d, d->step[seq]))
        d->marks[d->marks_n++] =
            (trace_mark){.step = d->step[seq], .node = t->events[seq - 1].node_id};
}

/* ---- breaches ---- */

static void describe(const trace_dependencies *d, const trace_breach *b, trace_mark *mark)
{
    *mark = (trace_mark){.step = d->step[b->seq], .node = b->node, .rule = b->rule};
    (void)snprintf(mark->deed, sizeof mark->deed, "%s", b->deed);
    (void)snprintf(mark->row, sizeof mark->row, "%s", b->row);
}

static void mark_guilty(trace_dependencies *d, const trace_breaches *all,
                        const trace_breach *guilty)
{
    assert(!d->marks_n);
    describe(d, guilty, &d->marks[d->marks_n++]);
    distance_lower(d, d->step[guilty->seq], 0);
    distance_lower(d, guilty->seq, 0);
    for (const trace_breach *same = all->at; same < all->at + all->n; same++)
        if (same->rule == guilty->rule)
            distance_lower(d, same->seq, DISTANCE_FAR);
}

/* A waived rule is among the steps instead. */
static void list_bystanders(const trace *t, trace_dependencies *d, const trace_breaches *all,
                            const trace_breach *guilty)
{
    const check_waivers waived = trace_waivers(t);
    bool is_told[CONDUCT_RULE_COUNT] = {0};
    if (guilty)
        is_told[guilty->rule - trace_rules] = true;
    d->bystanders_n = d->bystanders_left_out = 0;
    for (const trace_breach *b = all->at; b < all->at + all->n; b++) {
        if (is_told[b->rule - trace_rules] || trace_rule_is_waived(b->rule, waived) ||
            (guilty && d->step[b->seq] == d->step[guilty->seq]))
            continue;
        is_told[b->rule - trace_rules] = true;
        if (d->bystanders_n < TRACE_BYSTANDERS_MAX)
            describe(d, b, &d->bystanders[d->bystanders_n++]);
        else
            d->bystanders_left_out++;
    }
}

/* The step that such a violation names.  NULL if this release does not see it. */
static const trace_breach *find_unsafe_step(const trace_event *violation,
                                            const trace_breaches *all)
{
    const trace_rule *rule = trace_rule_named(violation->as->violation.rule);
    for (const trace_breach *b = all->at; b < all->at + all->n; b++)
        if (b->rule == rule && b->seq == violation->as->violation.one_seq)
            return b;
    return NULL;
}

void marks_add_breaches(const trace *t, trace_dependencies *d)
{
    trace_breaches all;
    trace_breaches_find(t, d->failure, &all);
    if (all.n) {
        const trace_event *failure = &t->events[d->failure - 1];
        const trace_breach *guilty = trace_is_unsafe_step(failure)
                                         ? find_unsafe_step(failure, &all)
                                         : relevance_find_guilty(t, d, &all);
        if (guilty)
            mark_guilty(d, &all, guilty);
        list_bystanders(t, d, &all, guilty);
    }
    trace_breaches_free(&all);
}

/* ---- circles ---- */

static bool mark_circle(const trace *t, const trace_event *last, trace_dependencies *d)
{
    const trace_event *first[CIRCLE_EVENTS];
    last = last->kind == SIM_EVENT_SEND ? trace_delivery_behind(t, last) : last;
    if (!last || last->kind != SIM_EVENT_DELIVER || !circle_find_start(t, last, first))
        return false;
    d->circle = first[CIRCLE_DELIVERY]->seq;
    for (int i = 0; i < CIRCLE_EVENTS; i++) {
        add_mark(t, d, first[i]->seq);
        distance_lower(d, d->step[first[i]->seq], 0);
        distance_lower(d, first[i]->seq, 0);
    }
    return true;
}

bool marks_add_circle(const trace *t, const trace_waiting *why, trace_dependencies *d)
{
    enum { LAST_EVENTS = 64 }; /* some of them may belong to a heartbeat */
    for (uint32_t line = 0; why && line < why->lines_n; line++)
        for (uint32_t i = 0; i < why->lines[line].events_n; i++)
            if (mark_circle(t, &t->events[why->lines[line].events[i] - 1], d))
                return true;
    for (uint64_t seq = d->failure; !why && seq && d->failure - seq < LAST_EVENTS; seq--) {
        if (t->events[seq - 1].kind == SIM_EVENT_COMMAND)
            return false;
        if (mark_circle(t, &t->events[seq - 1], d))
            return true;
    }
    return false;
}

/* ---- symptoms ---- */

static void sort_marks(trace_dependencies *d)
{
    for (uint32_t i = 1; i < d->marks_n; i++)
        for (uint32_t at = i; at > 0 && d->marks[at].step < d->marks[at - 1].step; at--) {
            const trace_mark later = d->marks[at - 1];
            d->marks[at - 1] = d->marks[at];
            d->marks[at] = later;
        }
}

void marks_add_symptoms(const trace *t, trace_dependencies *d)
{
    /* The last change of an awaited value is often that of a server that did nothing wrong. */
    const bool needs_reasons =
        !d->marks_n || t->events[d->failure - 1].kind != SIM_EVENT_EXPECT;
    add_mark(t, d, d->facts[1]);
    if (d->losses_n)
        add_mark(t, d, d->losses[d->losses_n - 1].seq);
    add_mark(t, d, d->facts[0]);
    for (uint32_t i = d->losses_n; i > 0; i--)
        add_mark(t, d, d->losses[i - 1].seq);
    for (uint64_t seq = d->failure; needs_reasons && seq > 0; seq--)
        if (d->step[seq] == seq && d->distance[seq] == 0)
            add_mark(t, d, seq);
    /* A server often fails on a message that should never have been sent. */
    const trace_event *crash = trace_engine_failure(t);
    const trace_event *input = crash ? &t->events[d->step[crash->seq] - 1] : NULL;
    if (input && input->kind == SIM_EVENT_DELIVER && trace_mark_of(d, input->seq))
        add_mark(t, d, trace_send_of(t, input)->seq);
    sort_marks(d);
}
