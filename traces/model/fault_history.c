/* fault_history.c - orders the faults of a whole run for the questions of fault_history.h.
 *
 * A "part" is one occurrence of a fault in one place, which is a node or a link.  A "span"
 * joins the parts of one kind and one command: `isolate n1` is a span with a part for each link
 * of n1.  The "identity" of a part is its kind and its place, and the entry, thread, message or
 * type that it is about.
 *
 * The parts arrive unordered, whenever they leave the table of faults (fault_table.h). */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/model/fault_table.h"

#include <stdlib.h>

static int by_place(const void *one, const void *other)
{
    const trace_fault *a = one;
    const trace_fault *b = other;
    return a->node != b->node ? SIM_COMPARE(a->node, b->node) : SIM_COMPARE(a->peer, b->peer);
}

static int by_identity(const trace_fault *a, const trace_fault *b)
{
    if (a->kind != b->kind)
        return SIM_COMPARE(a->kind, b->kind);
    return by_place(a, b) ? by_place(a, b) : fault_compare(a, b);
}

/* One event may name a link twice.  Then the occurrence with the end is the later one. */
static int by_identity_and_time(const void *one, const void *other)
{
    const trace_fault *a = one;
    const trace_fault *b = other;
    if (by_identity(a, b))
        return by_identity(a, b);
    if (a->set != b->set)
        return SIM_COMPARE(a->set, b->set);
    return SIM_COMPARE(a->ended != NULL, b->ended != NULL);
}

int faults_by_place_and_time(const void *one, const void *other)
{
    const trace_fault *a = one;
    const trace_fault *b = other;
    if (a->kind != b->kind)
        return SIM_COMPARE(a->kind, b->kind);
    if (by_place(a, b))
        return by_place(a, b);
    return a->set != b->set ? SIM_COMPARE(a->set, b->set) : by_identity_and_time(a, b);
}

/* The command that has set the fault, or else the event that began it. */
static const trace_event *command_of(const trace_fault *part)
{
    const trace_event *e = part->set;
    if (e->kind == SIM_EVENT_COMMAND || part->because || !e->cause || e->cause >= e->seq)
        return e;
    const trace_event *cause = e - (e->seq - e->cause); /* events lie in one array */
    return cause->kind == SIM_EVENT_COMMAND ? cause : e;
}

static int by_command(const void *one, const void *other)
{
    const trace_event *a = command_of(one);
    const trace_event *b = command_of(other);
    return a != b ? SIM_COMPARE(a, b) : by_identity_and_time(one, other);
}

/* A part has no end yet if it was still in force when its place got the same fault again.  A
 * new value, such as another latency, replaces it at once.  Otherwise, as with two cuts, both
 * end together.  That may depend on a third, so this goes backwards. */
static void end_repeated_parts(fault_history *h)
{
    qsort(h->parts, h->parts_n, sizeof *h->parts, by_identity_and_time);
    for (size_t i = h->parts_n - 1; i > 0; i--) {
        trace_fault *earlier = &h->parts[i - 1];
        const trace_fault *later = &h->parts[i];
        if (earlier->ended || by_identity(earlier, later) != 0)
            continue;
        earlier->ended = trace_fault_kinds[later->kind].has_value ? later->set : later->ended;
    }
}

/* Whether the later part cuts or holds what the earlier one has cut or held already. */
static bool changes_nothing(const trace_fault *earlier, const trace_fault *later)
{
    const bool is_cut_or_hold = !trace_fault_kinds[later->kind].has_value &&
                                (later->peer || later->kind == TRACE_FAULT_DISK_HELD);
    return is_cut_or_hold && by_identity(earlier, later) == 0 && earlier->ended == later->ended;
}

/* Makes the copy for the questions about one place.  There, a second cut has the event of the
 * first, so that the first is blamed. */
static void order_by_place(fault_history *h)
{
    const size_t bytes = h->parts_n * sizeof *h->parts;
    h->by_place = memcpy(sim_alloc(bytes), h->parts, bytes);
    qsort(h->by_place, h->parts_n, sizeof *h->parts, faults_by_place_and_time);
    for (size_t i = 1; i < h->parts_n; i++)
        if (changes_nothing(&h->by_place[i - 1], &h->by_place[i]))
            h->by_place[i].set = h->by_place[i - 1].set;
}

static void add_to_span(trace_fault_span *span, const trace_fault *part)
{
    if (part->set < span->began)
        span->began = part->set;
    if (!part->ended)
        span->ended = NULL; /* and it stays so */
    else if (span->ended && part->ended > span->ended)
        span->ended = part->ended;
    span->nodes |= sim_one(part->node);
    span->peers |= sim_one(part->peer);
    span->parts_n++;
}

static void join_into_spans(fault_history *h)
{
    qsort(h->parts, h->parts_n, sizeof *h->parts, by_command);
    size_t capacity = 0;
    trace_fault_span *span = NULL;
    for (size_t i = 0; i < h->parts_n; i++) {
        const trace_fault *part = &h->parts[i];
        if (!span || span->kind != part->kind || span->command != command_of(part)) {
            h->spans = sim_grow(h->spans, &capacity, h->spans_n + 1, sizeof *span);
            span = &h->spans[h->spans_n++];
            *span = (trace_fault_span){.kind = part->kind,
                                       .command = command_of(part),
                                       .began = part->set,
                                       .ended = part->ended,
                                       .parts = part};
        }
        add_to_span(span, part);
    }
}

void fault_history_finish(fault_history *h)
{
    h->is_read = true;
    if (!h->parts_n)
        return;
    end_repeated_parts(h);
    order_by_place(h);
    join_into_spans(h);
}

void fault_history_free(fault_history *h)
{
    free(h->parts);
    free(h->by_place);
    free(h->spans);
}

bool trace_fault_covers(const trace_fault_span *f, sim_id node, sim_id peer, uint64_t seq)
{
    const trace_fault key = {.node = node, .peer = peer};
    const trace_fault *part = bsearch(&key, f->parts, f->parts_n, sizeof key, by_place);
    return part && part->set->seq <= seq && (!part->ended || part->ended->seq > seq);
}
