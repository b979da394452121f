/* marks.c - see marks.h. */
#include "traces/causes/marks.h"
#include "sim/base/memory.h"
#include "traces/causes/blamed_faults.h"
#include "traces/causes/circle.h"
#include "traces/causes/relevance.h"
#include "traces/model/typed_fields.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* NULL if the step has a mark already, or none is left.  Seq 0 stands for no event. */
static trace_mark *add_mark(const trace *t, trace_dependencies *d, uint64_t seq)
{
    if (!seq || d->marks_n == TRACE_MARKS_MAX || trace_mark_of(d, d->step[seq]))
        return NULL;
    trace_mark *mark = &d->marks[d->marks_n++];
    *mark = (trace_mark){.step = d->step[seq], .node = t->events[seq - 1].node_id};
    return mark;
}

/* ---- breaches ---- */

static bool is_listed(const trace_dependencies *d, uint64_t seq)
{
    return d->distance[d->step[seq]] < DISTANCE_FAR;
}

/* Sets, for each server, the last seq at which its state can still have reached the failure. */
static void find_horizons(const trace *t, const trace_dependencies *d, uint64_t *horizon)
{
    for (uint64_t seq = d->failure; seq > 0; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (is_listed(d, seq) && horizon[e->node_id] < seq)
            horizon[e->node_id] = seq;
        if (e->kind != SIM_EVENT_DELIVER || horizon[e->node_id] < seq)
            continue;
        const trace_event *send = trace_send_of(t, e);
        if (horizon[send->node_id] < send->seq)
            horizon[send->node_id] = send->seq;
    }
}

/* A step may break several rules, by several of its events. */
static const trace_breach *first_of_step(const trace_dependencies *d, const trace_breaches *all,
                                         const trace_breach *any)
{
    const trace_breach *first = any;
    for (const trace_breach *b = all->at; b < all->at + all->n; b++)
        if (d->step[b->seq] == d->step[any->seq] && b->node == any->node &&
            b->rule < first->rule)
            first = b;
    return first;
}

static void mark_breach(const trace *t, trace_dependencies *d, const trace_breaches *all,
                        const trace_breach *b)
{
    trace_mark *mark = b ? add_mark(t, d, b->seq) : NULL;
    if (!mark)
        return;
    b = first_of_step(d, all, b);
    mark->node = b->node;
    mark->rule = b->rule;
    (void)snprintf(mark->deed, sizeof mark->deed, "%s", b->deed);
    distance_lower(d, mark->step, 0);
    distance_lower(d, b->seq, 0);
    for (const trace_breach *same = all->at; same < all->at + all->n; same++)
        if (same->rule == b->rule)
            distance_lower(d, same->seq, DISTANCE_FAR);
}

/* A breach is no separate fault if its rule or its step is marked already. */
static void note_separate(const trace_breach *b, trace_dependencies *d)
{
    for (uint32_t i = 0; i < d->marks_n; i++)
        if (d->marks[i].rule == b->rule || d->marks[i].step == d->step[b->seq])
            return;
    d->separate = (trace_mark){.step = d->step[b->seq], .node = b->node, .rule = b->rule};
    (void)snprintf(d->separate.deed, sizeof d->separate.deed, "%s", b->deed);
}

/* Moves the breaches that concern the failure to the front, in their order, and leaves the
 * others behind all->n.  Returns the number of these. */
static size_t keep_related(const trace *t, const trace_dependencies *d, bool ends_at_once,
                           trace_breaches *all)
{
    const size_t n = all->n;
    trace_breach *others = sim_alloc((n + 1) * sizeof *others);
    const failure_subject subject = failure_subject_of(t, d, ends_at_once);
    size_t others_n = 0;
    all->n = 0;
    for (size_t i = 0; i < n; i++) {
        if (failure_is_concerned(&subject, d, &all->at[i]))
            all->at[all->n++] = all->at[i];
        else
            others[others_n++] = all->at[i];
    }
    memcpy(all->at + all->n, others, others_n * sizeof *others);
    free(others);
    return others_n;
}

/* The first breach that can have reached the failure.  A wrong act explains a violation or a
 * crash better than an omission does, unless the same node's omission came before it. */
static const trace_breach *choose_first(const trace *t, const trace_dependencies *d,
                                        bool ends_at_once, const trace_breaches *all)
{
    if (!all->n || !ends_at_once)
        return all->n ? all->at : NULL;
    uint64_t horizon[SIM_NODES_MAX + 1] = {0};
    find_horizons(t, d, horizon);
    const trace_breach *omission = NULL;
    for (const trace_breach *b = all->at; b < all->at + all->n; b++) {
        if (d->step[b->seq] > horizon[b->node])
            continue;
        if (!b->rule->is_omission)
            return omission && omission->node == b->node ? omission : b;
        omission = omission ? omission : b;
    }
    return omission;
}

void marks_add_breaches(const trace *t, bool ends_at_once, trace_dependencies *d)
{
    trace_breaches all;
    trace_breaches_find(t, d->failure, &all);
    const size_t others_n = all.n ? keep_related(t, d, ends_at_once, &all) : 0;
    const trace_breach *first = choose_first(t, d, ends_at_once, &all);
    const trace_breach *nearest = NULL;
    for (const trace_breach *b = first; b && b < all.at + all.n; b++) {
        /* After a breach, even a correct server may be unable to do its other duties. */
        if (is_listed(d, b->seq) && (b->rule == first->rule || !b->rule->is_omission) &&
            (!nearest || d->distance[d->step[b->seq]] < d->distance[d->step[nearest->seq]]))
            nearest = b;
    }
    const bool first_suffices = first && is_listed(d, first->seq) && !ends_at_once;
    mark_breach(t, d, &all, first);
    mark_breach(t, d, &all, first_suffices ? NULL : nearest);
    trace_mark *precedent = first ? add_mark(t, d, first->precedent) : NULL;
    if (precedent) {
        (void)snprintf(
            precedent->deed, sizeof precedent->deed,
            "%s makes the same omission as in the next marked step, here without harm.",
            t->names[precedent->node]);
        distance_lower(d, precedent->step, 0);
    }
    d->separate = (trace_mark){0};
    for (size_t i = 0; i < others_n && !d->separate.rule; i++)
        note_separate(&all.at[all.n + i], d);
    trace_breaches_free(&all);
}

/* ---- circles ---- */

static bool mark_circle(const trace *t, const trace_event *last, trace_dependencies *d)
{
    const trace_event *first[CIRCLE_EVENTS];
    last = last->kind == SIM_EVENT_SEND ? trace_delivery_behind(t, last) : last;
    if (!last || last->kind != SIM_EVENT_DELIVER || !circle_find_start(t, last, first))
        return false;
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
    const trace_event *crash = trace_guilty_step(d) ? NULL : trace_engine_failure(t);
    const trace_event *input = crash ? &t->events[d->step[crash->seq] - 1] : NULL;
    if (input && input->kind == SIM_EVENT_DELIVER && trace_mark_of(d, input->seq))
        add_mark(t, d, trace_send_of(t, input)->seq);
    sort_marks(d);
}
