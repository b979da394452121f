/* persisted.c - a node learns that a write is durable: at once as a rule, or later, of one
 * write after the other.
 *
 * In every product these are two moments: the disk is done, and the messages that waited for it
 * may leave; and the node is notified.  Meanwhile its log may have changed: the node learns how
 * far its log was durable then (thesis 3.5, 10.2.1). */
#include "sim/base/ring.h"
#include "sim/choose.h"
#include "sim/node/node.h"

#include <assert.h>

/* Only the first notification has a record in the schedule: the others follow it. */
static void queue_notification(sim *t, sim_node *n)
{
    sim_notification_ring *r = &n->notifications;
    if (!t->timed || n->notify_held || n->lifecycle != SIM_UP || n->notification_queued ||
        !sim_notifications_left(n))
        return;
    const sim_notification *first = &r->at[r->first & (r->capacity - 1)];
    n->notification_queued = first->seq;
    sim_schedule_push(&t->schedule, first->due, first->seq, SIM_SCHEDULED_PERSISTED, n->id);
}

void sim_notifications_schedule(sim *t, sim_node *n)
{
    queue_notification(t, n);
}

/* The node learns of this write later; its log is durable as far as the disk holds it now. */
static void put_off(sim *t, sim_node *n, const sim_write *w, uint64_t durable, sim_us delay)
{
    sim_notification_ring *r = &n->notifications;
    sim_notification next = {.write = *w,
                             .snapshot =
                                 w->snapshot_data ? w->snapshot_data->last : (sim_entry_id){0},
                             .up_to = sim_durable_now(n),
                             .durable = durable,
                             .seq = ++t->sequence,
                             .due = t->now + delay};
    next.write.snapshot_data = NULL; /* the disk's, which may let it go */
    next.write.hard_state = false;
    if (sim_notifications_left(n)) { /* first in, first out */
        const sim_us before = r->at[(r->last - 1) & (r->capacity - 1)].due;
        next.due = next.due < before ? before : next.due;
    }
    SIM_RING_PUSH(t->pool, r, next);
    queue_notification(t, n);
}

void sim_notify_persisted(sim *t, sim_node *n, const sim_write *w, uint64_t durable)
{
    const sim_range *range = &n->options->persisted_latency;
    const sim_us delay =
        t->timed ? sim_choose(t, SIM_CHOOSE_PERSISTED_LATENCY, n->id, range->low, range->high)
                 : 0;
    const bool each = n->notify_pending && t->engine->writes_state_alone;
    if (n->notify_held || sim_notifications_left(n) || (n->lifecycle == SIM_UP && delay) ||
        each) {
        put_off(t, n, w, durable, delay);
        return;
    }
    n->notify_pending = durable;
    n->notify_pending_snapshot |= w->snapshot_data && w->installs;
}

sim_persisted sim_notify_next(sim *t, sim_node *n)
{
    sim_notification_ring *r = &n->notifications;
    const sim_notification next = r->at[r->first++ & (r->capacity - 1)];
    if (n->notification_queued == next.seq)
        n->notification_queued = 0;
    sim_event event;
    sim_event_disk(&event, n->id, SIM_DISK_OP_NOTIFIED, SIM_DISK_WHAT_OTHER, &next.write,
                   next.durable);
    event.as.disk.snapshot = next.snapshot;
    event.as.disk.up_to = next.up_to;
    return (sim_persisted){
        .snapshot = next.write.installs, .up_to = next.up_to, .cause = sim_emit(t, &event)};
}

bool sim_notification_due(sim *t, const sim_scheduled *e)
{
    sim_node *n = sim_node_at(t, (sim_id)e->who);
    if (n->notification_queued != e->seq)
        return false; /* delivered by a script, or lost in a crash */
    n->notification_queued = 0;
    if (n->notify_held || n->lifecycle != SIM_UP)
        return false;
    if (t->now < e->at)
        t->now = e->at;
    t->events++;
    return true;
}

void sim_notifications_drop(sim_node *n)
{
    n->notifications.first = n->notifications.last;
    n->notification_queued = n->notify_pending = 0;
    n->notify_pending_snapshot = false;
}

void sim_notifications_hold(sim *t, sim_node *n)
{
    n->notify_held = true;
    if (!n->notify_pending)
        return;
    /* It is paused: what it would learn when it resumes waits for the release now. */
    const sim_write all = {.number = n->disk.done, .installs = n->notify_pending_snapshot};
    put_off(t, n, &all, n->notify_pending, 0);
    n->notify_pending = 0;
    n->notify_pending_snapshot = false;
}
