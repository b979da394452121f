/* moments.c - decides which events of a node belong together (see moments.h).
 *
 * For example, a delivery, the write that it causes and the reply are one moment.  Tables and
 * pictures differ: a table's cell has one time, but a picture's row also takes a short write.
 */
#include "traces/model/moments.h"
#include "sim/base/memory.h"

void *moments_of(const moment_index *index, uint64_t seq)
{
    const bool is_known = seq >= index->first && seq - index->first < index->n;
    return is_known ? index->of[seq - index->first] : NULL;
}

/* The event can join the moment of its cause, or without one the node's latest, if that has its
 * node and its time.  A command has a row of its own in a table, so no moment reaches across
 * it. */
static moment_head *find_in_table(const moment_index *index, const trace_event *e, sim_id node)
{
    if (e->kind == SIM_EVENT_TIMER || e->kind == SIM_EVENT_PAUSE || e->kind == SIM_EVENT_RESUME)
        return NULL;
    moment_head *of_cause = moments_of(index, e->cause);
    moment_head *moment = of_cause ? of_cause : index->latest[node];
    const bool is_after_command = moment->first->seq > index->command;
    const bool fits = moment->node == node && moment->first->at_us == e->at_us;
    return fits && is_after_command ? moment : NULL;
}

/* The event can join only the node's latest moment: as a prompt effect of it, or as a further
 * effect of the same cause. */
static moment_head *find_in_picture(const moment_index *index, const trace *t,
                                    const trace_event *e, sim_id node)
{
    moment_head *latest = index->latest[node];
    const trace_event *first = latest->first;
    if (moments_of(index, e->cause) == latest && e->at_us - first->at_us <= DISK_US)
        return latest;
    if (e->kind == SIM_EVENT_TIMER || (e->kind == SIM_EVENT_REQUEST && !e->cause))
        return NULL;
    /* A recording without causes is grouped by time. */
    const bool has_same_cause = first->cause == e->cause && (e->cause || trace_is_recording(t));
    return has_same_cause && first->at_us == e->at_us ? latest : NULL;
}

void *moments_find(const moment_index *index, const trace *t, const trace_event *e, sim_id node)
{
    const bool always_begins_moment = e->kind == SIM_EVENT_DELIVER ||
                                      e->kind == SIM_EVENT_CRASH ||
                                      e->kind == SIM_EVENT_RESTART;
    if (always_begins_moment || !index->latest[node])
        return NULL;
    return index->exact ? find_in_table(index, e, node) : find_in_picture(index, t, e, node);
}

void moments_put(moment_index *index, const trace_event *e, void *moment)
{
    moment_head *head = moment;
    index->of = sim_grow(index->of, &index->capacity, index->n + 1, sizeof(moment_head *));
    index->of[index->n++] = head;
    if (head && head->first == e)
        index->latest[head->node] = head;
    if (e->kind == SIM_EVENT_COMMAND)
        index->command = e->seq;
}
