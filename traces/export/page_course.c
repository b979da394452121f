/* page_course.c - the low timeline of a page, as data for tools/wavetank/page/course.mjs.
 *
 *     "course": {"ticks": [[us, text], …],
 *                "lanes": [{"name": "alice", "kind": "outage",
 *                           "bars": [[from_us, to_us, label, hint, selection], …]}, …],
 *                "requests": [seq, …], "selections": {"outage=0": …},
 *                "from_us": …, "to_us": …}
 *
 * It is no SVG, because it must fit any width with text of one size, also in a page that cannot
 * draw again.  The bars of a lane are in the order of their beginnings. */
#include "sim/base/memory.h"
#include "traces/export/page_parts.h"
#include "traces/model/elections/elections.h"
#include "traces/model/fault_history.h"
#include "traces/model/server_logs/leader_history.h"
#include "traces/model/typed_fields.h"
#include "traces/shorthand.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    TICKS_MAX = 10,
    FAULT_LANES_MAX = 3, /* further faults at the same time overlap in the last one */
    /* The longest outages are selected in advance, so that a click needs no WebAssembly and no
     * time.  Each costs a pass over the trace, and a run that is being typed must stay quick.
     */
    DRAWN_MAX = 12,
    TOLD_MAX = 100,
    STORED_EVENTS_MAX = 2000000, /* read for all of them together, beyond the first */
    TYPED_EVENTS_MAX = 60000,
    TYPED_MAX = 3,
};

typedef struct lanes {
    trace_out *o;
    const trace *t;
    sim_us end_us;
    uint32_t n, bars_n;
    sim_text label, hint; /* of the next bar */
} lanes;

static void begin_lane(lanes *l, const char *name, const char *kind)
{
    trace_out_put(l->o, l->n++ ? "]},{" : "{");
    page_put_text(l->o, "name", name);
    page_put_text(l->o, "kind", kind);
    trace_out_put(l->o, "\"bars\":[");
    l->bars_n = 0;
}

static void put_bar(lanes *l, sim_us from_us, sim_us to_us, const char *selection)
{
    trace_out_put(l->o, l->bars_n++ ? ",[" : "[");
    trace_out_json_u64(l->o, from_us);
    trace_out_char(l->o, ',');
    trace_out_json_u64(l->o, to_us);
    const char *texts[] = {l->label.at, l->hint.at, selection};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        trace_out_char(l->o, ',');
        trace_out_json_text(l->o, trace_or_empty(texts[i]));
    }
    trace_out_char(l->o, ']');
    sim_text_clear(&l->label);
    sim_text_clear(&l->hint);
}

/* ---- faults ---- */

static void put_fault(lanes *l, const trace_fault_span *f, sim_us to_us)
{
    const trace_event *e = f->command;
    if (e->kind == SIM_EVENT_COMMAND) {
        sim_text_put(&l->label, e->as->text.text);
    } else {
        sim_text_format(&l->label, "%s%s", e->node, *e->node ? " " : "");
        trace_event_words(l->t, e, &l->label);
    }
    sim_text_put(&l->hint, l->label.at);
    if (e->line)
        sim_text_format(&l->hint, " (line %" PRIu32 ")", e->line);
    put_bar(l, f->began->at_us, to_us, NULL);
}

/* Each fault goes into the first lane that is free.  False: this lane has none. */
static bool put_fault_lane(lanes *l, const trace_model *m, int wanted)
{
    sim_us free_from[FAULT_LANES_MAX] = {0};
    const trace_event *previous = NULL; /* one command can set several kinds */
    bool has_any = false;
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(m, 1, l->t->events_n, f));) {
        const bool is_the_network = f->kind == TRACE_FAULT_OWN_LATENCY && !f->ended &&
                                    f->began->at_us == l->t->events->at_us;
        if (f->command == previous || is_the_network)
            continue;
        previous = f->command;
        int lane = 0;
        while (lane + 1 < FAULT_LANES_MAX && free_from[lane] > f->began->at_us)
            lane++;
        free_from[lane] = f->ended ? f->ended->at_us : l->end_us;
        if (lane != wanted)
            continue;
        if (!has_any)
            begin_lane(l, lane ? "" : "faults", "fault");
        has_any = true;
        put_fault(l, f, free_from[lane]);
    }
    return has_any;
}

static void put_faults(lanes *l)
{
    trace_model *m = trace_model_new(l->t);
    for (int lane = 0; lane < FAULT_LANES_MAX && put_fault_lane(l, m, lane);)
        lane++;
    trace_model_free(m);
}

/* ---- leaders ---- */

static void put_leader(lanes *l, sim_id leader, uint64_t term, const trace_event *began,
                       const trace_event *ended)
{
    sim_text_put(&l->label, l->t->names[leader]);
    sim_text_format(&l->hint, "%s leads", l->label.at);
    if (term) {
        sim_text_format(&l->label, " T%" PRIu64, term);
        sim_text_format(&l->hint, " term %" PRIu64, term);
    }
    put_bar(l, began->at_us, ended ? ended->at_us : l->end_us, NULL);
}

/* A recording may lack a leader's own end, so there its followers' events end the bar. */
static void put_recorded_leaders(lanes *l)
{
    trace_leader_history history = {0};
    if (l->t->imported)
        history = trace_leader_history_of(l->t, l->t->events_n);
    else
        history.leaderships = trace_leaderships(l->t, &history.leaderships_n);
    for (size_t i = 0; i < history.leaderships_n; i++) {
        const trace_leadership *led = &history.leaderships[i];
        put_leader(l, led->leader, led->term, led->began, led->ended);
    }
    trace_leader_history_free(&history);
}

/* A bar lasts while its node leads, so it may overlap the next one. */
static void put_offices(lanes *l)
{
    trace_elections *elections = trace_elections_until(l->t, l->t->events_n);
    trace_office *all = NULL; /* the newest first */
    size_t n = 0;
    size_t capacity = 0;
    for (const trace_office *o = trace_latest_office(elections); o; o = o->previous)
        SIM_APPEND(all, n, capacity, *o);
    while (n-- > 0)
        put_leader(l, all[n].leader, all[n].term, all[n].began, all[n].ended);
    free(all);
    trace_elections_free(elections);
}

static void put_leaders(lanes *l)
{
    begin_lane(l, "leader", "leader");
    if (trace_is_recording(l->t))
        put_recorded_leaders(l);
    else
        put_offices(l);
}

/* ---- outages ---- */

static void put_clients(lanes *l, const trace_outages *all)
{
    sim_text what = {0};
    for (size_t k = 0; all->service && k < all->service->clients_n; k++) {
        const sim_service_client *c = &all->service->clients[k];
        begin_lane(l, *c->name ? c->name : "load", "outage");
        for (size_t i = 0; i < all->n; i++) {
            if (all->at[i].client != c)
                continue;
            sim_text_clear(&what);
            sim_text_format(&what, "outage=%zu", i);
            page_outage_length(&all->at[i], &l->label);
            page_outage_name(&all->at[i], &l->hint);
            put_bar(l, all->at[i].gap->began, all->at[i].gap->ended, what.at);
        }
    }
    sim_text_free(&what);
}

typedef struct ranked {
    sim_us length;
    size_t index;
} ranked;

static int longest_first(const void *one, const void *other)
{
    const ranked *a = one;
    const ranked *b = other;
    if (a->length != b->length)
        return a->length > b->length ? -1 : 1;
    return (a->index > b->index) - (a->index < b->index);
}

static void put_selections(trace_out *o, const trace *t, const trace_outages *all,
                           const trace_picture_options *usual, bool is_stored)
{
    ranked *order = sim_alloc((all->n + 1) * sizeof *order);
    for (size_t i = 0; i < all->n; i++)
        order[i] = (ranked){sim_gap_length(all->at[i].gap), i};
    qsort(order, all->n, sizeof *order, longest_first);
    trace_out_put(o, "\"selections\":{");
    for (size_t i = 0; i < all->n && i < TOLD_MAX; i++) {
        if (is_stored ? i * t->events_n > STORED_EVENTS_MAX
                      : i == TYPED_MAX || i * t->events_n > TYPED_EVENTS_MAX)
            break;
        page_put_outage(o, t, all, order[i].index, usual, i < DRAWN_MAX);
    }
    trace_out_put(o, "\"\":null},");
    free(order);
}

/* ---- the whole ---- */

/* A timer that the script fires moves the clock too, but nobody waits for that. */
static bool does_time_flow(const trace *t)
{
    if (!t->events_n || trace_end_us(t) <= t->events->at_us)
        return false;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        const sim_verb verb = trace_verb(e);
        if (verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER ||
            verb == SIM_VERB_LOAD)
            return true;
    }
    return trace_is_recording(t);
}

static void put_ticks(trace_out *o, sim_us from_us, sim_us to_us)
{
    sim_us step = 1;
    for (int i = 0; (to_us - from_us) / step > TICKS_MAX; i++) /* 1, 2, 5, 10, … */
        step = i % 3 == 1 ? step / 2 * 5 : step * 2;
    sim_text words = {0};
    trace_out_put(o, "\"ticks\":[");
    for (sim_us i = (from_us / step) + (from_us % step != 0); i <= to_us / step; i++) {
        trace_out_put(o, words.len ? ",[" : "[");
        sim_text_clear(&words);
        sim_text_us(&words, i * step);
        trace_out_json_u64(o, i * step);
        trace_out_char(o, ',');
        trace_out_json_text(o, words.at);
        trace_out_char(o, ']');
    }
    trace_out_put(o, "],");
    sim_text_free(&words);
}

/* The events at which a reader can ask for the path of a request. */
static void put_requests(trace_out *o, const trace *t)
{
    trace_out_put(o, "\"requests\":[");
    for (uint64_t i = 0, n = 0; i < t->events_n && !t->foreign; i++) {
        const sim_event_kind kind = t->events[i].kind;
        if (kind != SIM_EVENT_REQUEST && kind != SIM_EVENT_RESPONSE && kind != SIM_EVENT_CLIENT)
            continue;
        trace_out_put(o, n++ ? "," : "");
        trace_out_json_u64(o, i + 1);
    }
    trace_out_put(o, "],");
}

void page_put_course(trace_out *o, const trace *t, const trace_picture_options *usual,
                     bool is_stored)
{
    if (!does_time_flow(t))
        return;
    lanes l = {.o = o, .t = t, .end_us = trace_end_us(t)};
    trace_outages outages;
    trace_outages_find(t, t->events_n, &outages);
    trace_out_put(o, "\"course\":{");
    page_put_number(o, "from_us", t->events->at_us);
    page_put_number(o, "to_us", l.end_us);
    put_ticks(o, t->events->at_us, l.end_us);
    put_requests(o, t);
    put_selections(o, t, &outages, usual, is_stored);
    trace_out_put(o, "\"lanes\":[");
    put_faults(&l);
    put_leaders(&l);
    put_clients(&l, &outages);
    trace_out_put(o, "]}]},");
    trace_outages_free(&outages);
    sim_text_free(&l.label);
    sim_text_free(&l.hint);
}
