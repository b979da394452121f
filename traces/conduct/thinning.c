/* thinning.c - drops those events of a long bare trace that the rules no longer need, so that
 * judging a run takes memory only for its faults and elections (see bare_trace.h).
 *
 * Between two events that are no routine, each kind of routine keeps only its last instance:
 *
 *     n1 leads, 72,000 rounds of heartbeats, n2 crashes
 *     n1 leads, the last round,              n2 crashes
 *
 * An event carries its node's new values, and not their differences, so the state at the crash
 * is the same.  What is still open stays too: messages in flight, pending writes, entries that
 * are not committed, and each node's latest reaction.  The rules count what a trace does not
 * show in a node's favor, and the steps that remain have been judged before. */
#include "sim/base/compare.h"
#include "sim/base/fold.h"
#include "sim/base/key_table.h"
#include "sim/base/memory.h"
#include "traces/conduct/bare_trace.h"
#include "traces/model/message_fields.h"

#include <stdlib.h>

/* What a walk from the last event to the first has seen. */
typedef struct sieve {
    const trace *t;
    bool *is_kept, *is_durable; /* by position; the second for the submission of a write */
    uint64_t stretch;           /* the latest event that is no routine */
    sim_key_table highest;      /* of a kind in a stretch: 1 + the highest index_of() */
    uint64_t commit[SIM_NODES_MAX + 1];
    sim_set has_input;
} sieve;

static uint64_t kind_of(const trace_event *e)
{
    uint64_t kind = 0;
    SIM_FOLD(&kind, e->node_id, e->delta->changed, e->library != NULL, trace_verb(e),
             trace_disk_op(e));
    if (sim_event_is_message(e->kind)) {
        const trace_envelope *m = trace_envelope_of(e);
        const bool is_forged = e->kind == SIM_EVENT_SEND && e->as->message.forged;
        SIM_FOLD(&kind, m->head.from, m->head.to, m->head.type, m->answer, m->head.term,
                 trace_fields_of(m).entries_n != 0, is_forged, e->as->message.scripted);
    } else if (e->kind == SIM_EVENT_DISK) {
        SIM_FOLD(&kind, e->as->disk.hard_state, e->as->disk.snapshot.index != 0,
                 e->as->disk.truncate != 0, e->as->disk.n != 0);
    }
    return kind;
}

/* A message that comes last may be a late one, so an earlier one stays if it tells more. */
static uint32_t index_of(const trace_event *e)
{
    if (!sim_event_is_message(e->kind))
        return 0;
    const trace_fields f = trace_event_fields(e);
    return (uint32_t)sim_min(f.match + f.commit + f.end, UINT32_MAX - 1);
}

static bool is_last_of_its_kind(sieve *s, const trace_event *e)
{
    uint32_t *highest = sim_key_value(&s->highest, s->stretch, e->kind, kind_of(e));
    if (*highest > index_of(e))
        return false;
    *highest = index_of(e) + 1;
    return true;
}

static bool is_needed(sieve *s, const trace_event *e)
{
    if (!bare_trace_is_routine(e->kind, e->as)) {
        s->stretch = e->seq;
        return true;
    }
    if (trace_disk_op(e) == SIM_DISK_OP_SUBMITTED) /* else it stays with its end */
        return !s->is_durable[e->seq - 1];
    /* Its latest reaction may still be judged, so that must not replace the state before it. */
    if (e->node_id && !sim_has(s->has_input, e->node_id))
        return true;
    const bool is_last = is_last_of_its_kind(s, e);
    const bool is_uncommitted = e->kind == SIM_EVENT_APPEND &&
                                e->as->append.index + e->as->append.n > s->commit[e->node_id];
    return is_last || is_uncommitted;
}

static void follow_node(sieve *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER)
        s->has_input |= sim_one(e->node_id);
    if (e->kind == SIM_EVENT_COMMIT)
        s->commit[e->node_id] = sim_max(s->commit[e->node_id], e->as->range.to);
}

static void keep_messages_in_flight(sieve *s)
{
    trace_model *model = trace_model_new(s->t);
    while (trace_model_step(model))
        continue;
    uint32_t n;
    const trace_in_flight *queue = trace_model_queue(model, &n);
    for (uint32_t i = 0; i < n; i++)
        s->is_kept[queue[i].send->seq - 1] = true;
    trace_model_free(model);
}

static void choose_events(sieve *s, uint64_t whole_n)
{
    const trace *t = s->t;
    keep_messages_in_flight(s);
    s->is_kept[0] = true;
    for (size_t i = (size_t)t->events_n; i--;) {
        const trace_event *e = &t->events[i];
        if (t->events_n - i <= whole_n) {
            s->is_kept[i] = true;
        } else {
            s->is_kept[i] |= is_needed(s, e);
            follow_node(s, e);
        }
        if (sim_event_is_message(e->kind))
            s->is_kept[trace_envelope_of(e)->send] |= s->is_kept[i];
        if (trace_disk_op(e) == SIM_DISK_OP_DURABLE && e->cause) {
            s->is_durable[e->cause - 1] = true;
            s->is_kept[e->cause - 1] |= s->is_kept[i];
        }
    }
}

void bare_trace_thin(bare_trace *b, uint64_t whole_n)
{
    trace *t = b->t;
    const size_t n = (size_t)t->events_n;
    sieve s = {.t = t, .is_kept = sim_alloc(n + 1), .is_durable = sim_alloc(n + 1)};
    choose_events(&s, whole_n);
    *b = bare_trace_new(b->engine, &t->header, NULL);
    for (size_t i = 0; i < n; i++) {
        const trace_event *e = &t->events[i];
        /* A message that lost only its end would stay in flight forever. */
        if (s.is_kept[sim_event_is_message(e->kind) ? trace_envelope_of(e)->send : i])
            bare_trace_copy(b, t, e);
    }
    sim_key_table_free(&s.highest);
    free(s.is_kept);
    free(s.is_durable);
    trace_free(t);
}
