/* fault_history.c - see fault_history.h. */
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
    return a->set != b->set ? SIM_COMPARE(a->set, b->set) : SIM_COMPARE(!b->ended, !a->ended);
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

static const trace_event *command_of(const trace_fault *f)
{
    const trace_event *e = f->set;
    if (e->kind == SIM_EVENT_COMMAND || f->because || !e->cause || e->cause >= e->seq)
        return e;
    const trace_event *cause = e - (e->seq - e->cause);
    return cause->kind == SIM_EVENT_COMMAND ? cause : e;
}

static int by_command(const void *one, const void *other)
{
    const trace_event *a = command_of(one);
    const trace_event *b = command_of(other);
    return a != b ? SIM_COMPARE(a, b) : by_identity_and_time(one, other);
}

/* For the parts that were still in force when their place got the same fault again. */
static void end_repeated_parts(fault_history *h)
{
    qsort(h->parts, h->parts_n, sizeof *h->parts, by_identity_and_time);
    for (trace_fault *next = h->parts + h->parts_n - 1; next > h->parts; next--)
        if (!next[-1].ended && by_identity(next - 1, next) == 0)
            next[-1].ended = trace_fault_kinds[next->kind].has_value ? next->set : next->ended;
}

void fault_history_finish(fault_history *h)
{
    h->is_read = true;
    if (!h->parts_n)
        return;
    end_repeated_parts(h);
    h->by_place = memcpy(sim_alloc(h->parts_n * sizeof *h->parts), h->parts,
                         h->parts_n * sizeof *h->parts);
    qsort(h->by_place, h->parts_n, sizeof *h->parts, faults_by_place_and_time);
    for (trace_fault *next = h->by_place + 1; next < h->by_place + h->parts_n; next++)
        if (!trace_fault_kinds[next->kind].has_value && by_identity(next - 1, next) == 0 &&
            next[-1].ended == next->ended &&
            (next->peer || next->kind == TRACE_FAULT_DISK_HELD))
            next->set = next[-1].set; /* a second cut or hold changes nothing */
    qsort(h->parts, h->parts_n, sizeof *h->parts, by_command);
    size_t capacity = 0;
    trace_fault_span *f = NULL;
    for (const trace_fault *part = h->parts; part < h->parts + h->parts_n; part++) {
        if (!f || f->kind != part->kind || f->command != command_of(part)) {
            h->spans = sim_grow(h->spans, &capacity, h->spans_n + 1, sizeof *f);
            f = &h->spans[h->spans_n++];
            *f = (trace_fault_span){part->kind, command_of(part), part->set, part->ended,
                                    .parts = part};
        }
        f->began = part->set < f->began ? part->set : f->began;
        if (!part->ended || (f->ended && part->ended > f->ended))
            f->ended = part->ended;
        f->nodes |= sim_one(part->node);
        f->peers |= sim_one(part->peer);
        f->parts_n++;
    }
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
