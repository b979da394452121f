/* moments.c - see moments.h. */
#include "traces/model/moments.h"
#include "sim/base/memory.h"

void *moments_of(const moment_index *index, uint64_t seq)
{
    return seq - index->first < index->n ? index->of[seq - index->first] : NULL;
}

void *moments_find(const moment_index *index, const trace *t, const trace_event *e, sim_id node)
{
    moment_head *latest = index->latest[node], *cause = moments_of(index, e->cause);
    const sim_event_kind kind = e->kind;
    if (!latest || kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_CRASH ||
        kind == SIM_EVENT_RESTART)
        return NULL;
    if (index->exact) {
        moment_head *m = cause ? cause : latest;
        const bool begins =
            kind == SIM_EVENT_TIMER || kind == SIM_EVENT_PAUSE || kind == SIM_EVENT_RESUME;
        return !begins && m->node == node && m->first->at_us == e->at_us &&
                       m->first->seq > index->command
                   ? m
                   : NULL;
    }
    if (cause == latest && e->at_us - latest->first->at_us <= DISK_US)
        return latest;
    /* A further effect of the same cause. A recording without causes is grouped by time. */
    const bool begins = kind == SIM_EVENT_TIMER || (kind == SIM_EVENT_REQUEST && !e->cause);
    const bool sibling =
        latest->first->cause == e->cause && (e->cause || trace_is_recording(t));
    return !begins && sibling && latest->first->at_us == e->at_us ? latest : NULL;
}

void moments_put(moment_index *index, const trace_event *e, void *moment)
{
    index->of = sim_grow(index->of, &index->capacity, index->n + 1, sizeof(moment_head *));
    moment_head *m = index->of[index->n++] = moment;
    if (m && m->first == e)
        index->latest[m->node] = m;
    if (e->kind == SIM_EVENT_COMMAND)
        index->command = e->seq;
}
