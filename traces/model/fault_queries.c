/* fault_queries.c - the questions of fault_history.h. */
#include "sim/base/lower_bound.h"
#include "traces/model/whole_trace.h"

const trace_fault_span *trace_model_fault_during(const trace_model *m, uint64_t first,
                                                 uint64_t last,
                                                 const trace_fault_span *previous)
{
    const fault_history *h = model_fault_history(m);
    for (size_t i = previous ? (size_t)(previous - h->spans) + 1 : 0;
         i < h->spans_n && h->spans[i].command->seq <= last; i++) {
        const trace_fault_span *f = &h->spans[i];
        if (f->began->seq <= last && (!f->ended || f->ended->seq > first))
            return f;
    }
    return NULL;
}

/* ---- one place at any event ---- */

enum { OCCURRENCES_MAX = 64 }; /* the latest in one place, among which one may be in force */

static bool is_in_place(const trace_fault *f, const trace_fault *key)
{
    return f->kind == key->kind && f->node == key->node && f->peer == key->peer;
}

static bool is_up_to(const trace_fault *f, const trace_fault *key)
{
    return is_in_place(f, key) ? f->set <= key->set : faults_by_place_and_time(f, key) < 0;
}

const trace_fault *trace_model_fault_before(const trace_model *m, trace_fault_kind kind,
                                            sim_id node, sim_id peer, const trace_event *e)
{
    const fault_history *h = model_fault_history(m);
    const trace_fault key = {kind, node, peer, .set = e};
    size_t low = 0;
    SIM_LOWER_BOUND(low, h->parts_n, is_up_to(&h->by_place[low], &key));
    return low && is_in_place(&h->by_place[low - 1], &key) ? &h->by_place[low - 1] : NULL;
}

trace_fault trace_fault_as_of(const trace_fault *f, const trace_event *e)
{
    trace_fault then = f ? *f : (trace_fault){0};
    then.ended = then.ended && then.ended <= e ? then.ended : NULL;
    return then;
}

/* The latest in the place of `key` that is in force after event e.  With `is_exact`, it must
 * also have its number and type. */
static trace_fault in_force_at(const trace_model *m, trace_fault key, bool is_exact,
                               const trace_event *e)
{
    const trace_fault *first = model_fault_history(m)->by_place;
    const trace_fault *latest = trace_model_fault_before(m, key.kind, key.node, key.peer, e);
    for (ptrdiff_t i = 0; latest && i < OCCURRENCES_MAX && i <= latest - first; i++) {
        const trace_fault *f = latest - i;
        if (!is_in_place(f, &key))
            break;
        if ((!f->ended || f->ended > e) && (!is_exact || fault_compare(f, &key) == 0))
            return trace_fault_as_of(f, e);
    }
    return (trace_fault){0};
}

trace_fault trace_model_fault_at(const trace_model *m, trace_fault_kind kind, sim_id node,
                                 sim_id peer, const trace_event *e)
{
    return in_force_at(m, (trace_fault){kind, node, .peer = peer}, false, e);
}

/* The model does not compare contents, so among several such holds it names none. */
static trace_fault only_content_hold(const trace_model *m, trace_fault key,
                                     const trace_event *e)
{
    const trace_fault *first = model_fault_history(m)->by_place;
    const trace_fault *latest = trace_model_fault_before(m, key.kind, key.node, key.peer, e);
    trace_fault found = {0};
    for (ptrdiff_t i = 0; latest && i < OCCURRENCES_MAX && i <= latest - first; i++) {
        const trace_fault *f = latest - i;
        if (!is_in_place(f, &key) || (f->ended && f->ended <= e) ||
            !trace_holds_content_of(f, key.type))
            continue;
        if (found.set)
            return (trace_fault){0};
        found = trace_fault_as_of(f, e);
    }
    return found;
}

trace_fault trace_model_hold_at(const trace_model *m, const trace_event *send, uint64_t id,
                                const trace_event *e)
{
    const trace_envelope *sent = trace_envelope_of(send);
    const trace_fault holds[] = {
        {TRACE_FAULT_MESSAGE_HELD, sent->head.from, sent->head.to, .number = id},
        {TRACE_FAULT_TYPE_HELD, sent->head.from, sent->head.to, .type = sent->type},
        {TRACE_FAULT_LINK_HELD, sent->head.from, .peer = sent->head.to},
    };
    trace_fault first = {0};
    for (size_t i = 0; i < sizeof holds / sizeof *holds; i++) {
        const trace_fault hold = in_force_at(m, holds[i], true, e);
        first = hold.set && (!first.set || hold.set < first.set) ? hold : first;
    }
    return first.set ? first : only_content_hold(m, holds[1], e);
}

sim_set trace_peers_with_fault(const trace_model *m, const trace_fault *f, sim_id node,
                               sim_set peers, bool is_back, const trace_event *e)
{
    sim_set found = 0;
    for (sim_id id = 0; (id = sim_next(peers, id));) {
        const trace_fault *other =
            trace_model_fault_before(m, f->kind, is_back ? id : node, is_back ? node : id, e);
        found |= other && other->set->line == f->set->line ? sim_one(id) : 0;
    }
    return found;
}
