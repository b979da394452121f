/* storage.c - a node's disk in time: writes are submitted, and some time later durable. */
#include "sim/choose.h"
#include "sim/node/node.h"

#include <assert.h>

/* Only the first write that is not durable has a record: the others follow it. */
SIM_INLINE void queue_disk(sim *t, sim_node *n)
{
    sim_disk *d = &n->disk;
    if (!t->timed || d->held || d->queued_seq || d->done == d->submitted)
        return;
    const sim_write *w = sim_disk_first(d);
    d->queued_seq = w->seq;
    sim_schedule_push(&t->schedule, w->due, w->seq, SIM_SCHEDULED_DISK, n->id);
}

void sim_storage_schedule(sim *t, sim_node *n)
{
    queue_disk(t, n);
}

/* With `begins`, the write takes its time from then on, unless that has passed. */
SIM_INLINE void submit(sim *t, sim_node *n, sim_disk_what what, sim_us begins, uint64_t cause)
{
    sim_disk *d = &n->disk;
    sim_write *w = sim_disk_close(d);
    w->seq = ++t->sequence;
    const sim_us duration =
        d->slow + sim_choose(t, SIM_CHOOSE_DISK_LATENCY, n->id, n->options->disk_latency.low,
                             n->options->disk_latency.high);
    w->due = t->now + duration;
    if (w->due < d->last_due) /* first in, first out */
        w->due = d->last_due;
    d->last_due = w->due;
    /* This wait is not in last_due, because it ends when `settle` or a commit ends the syncs. */
    if (begins && w->due < begins + duration)
        w->due = begins + duration;
    sim_event event;
    sim_event_disk(&event, n->id, SIM_DISK_OP_SUBMITTED, what, w, cause);
    w->event_seq = sim_emit(t, &event);
    queue_disk(t, n);
}

void sim_storage_submit(sim *t, sim_node *n, uint64_t cause)
{
    if (SIM_LIKELY(!n->files))
        submit(t, n, SIM_DISK_WHAT_OTHER, 0, cause);
    else
        sim_files_show(t, n, SIM_DISK_WHAT_OTHER, cause);
}

void sim_storage_submit_sync(sim *t, sim_node *n, const char *file, sim_us begins,
                             uint64_t cause)
{
    sim_disk_put_sync(&n->disk, file);
    sim_disk_write(&n->disk, sim_disk_last_number(&n->disk))->number = ++n->files->writes;
    submit(t, n, SIM_DISK_WHAT_OTHER, begins, cause);
}

/* The built-in core reports its membership before each write, so it needs no mark. */
void sim_storage_submit_part(sim *t, sim_node *n, uint64_t cause)
{
    if (n->files)
        sim_files_show(t, n, SIM_DISK_WHAT_CONTINUED, cause);
    else
        submit(t, n, t->hosted ? SIM_DISK_WHAT_CONTINUED : SIM_DISK_WHAT_OTHER, 0, cause);
}

/* Practice: failing disks.  Scenarios: log/failing_disk_stops_the_leader,
 * log/full_disk_stops_the_server. */
static const char *why_fails(const sim_disk *d, const sim_write *w)
{
    if (d->mode == SIM_DISK_FAIL)
        return "disk failed";
    return d->mode == SIM_DISK_FULL && (w->n || w->snapshot_data) ? "disk full" : NULL;
}

bool sim_storage_will_fail(const sim_node *n)
{
    return why_fails(&n->disk, sim_disk_first(&n->disk)) != NULL;
}

const char *sim_storage_complete(sim *t, sim_node *n, uint64_t *seq)
{
    sim_disk *d = &n->disk;
    t->events++;
    const sim_write *w = sim_disk_first(d);
    const char *why = why_fails(d, w);
    if (why) {
        *seq = sim_emit_disk(t, n->id, SIM_DISK_OP_FAILED, w, w->event_seq);
        return why;
    }
    if (d->queued_seq == w->seq)
        d->queued_seq = 0;
    uint64_t low;
    sim_disk_complete(d, &low);
    const bool log = w->truncate || w->n || (w->snapshot_data && w->installs);
    sim_event event;
    sim_event_disk(&event, n->id, SIM_DISK_OP_DURABLE, SIM_DISK_WHAT_OTHER, w, w->event_seq);
    if (log) {
        event.state.changed = SIM_STATE_DURABLE;
        event.state.durable = sim_disk_last(d);
    }
    *seq = sim_emit(t, &event);
    if (n->lifecycle == SIM_UP)
        sim_storage_release_messages(t, n, *seq);
    if (log || (w->file ? sim_files_end_sync(t, n)
                        : t->engine->writes_state_alone || w->repeats_entries))
        sim_notify_persisted(t, n, w, *seq);
    return NULL;
}

bool sim_storage_complete_all(sim *t, sim_node *n)
{
    uint64_t seq;
    while (!t->violation.invariant && sim_disk_busy(&n->disk) && !sim_storage_will_fail(n))
        sim_storage_complete(t, n, &seq);
    return !sim_disk_busy(&n->disk);
}

void sim_storage_release_messages(sim *t, sim_node *n, uint64_t cause)
{
    sim_waiting_ring *r = &n->outbox;
    if (n->pending_vote.write && n->pending_vote.write <= n->disk.done)
        sim_timer_vote_sent(t, n);
    while (r->first != r->last) {
        const sim_waiting w = r->at[r->first & (r->capacity - 1)];
        if (w.write > n->disk.done)
            break;
        r->first++;
        sim_send(t, w.message, cause);
    }
}

bool sim_storage_due(sim *t, const sim_scheduled *e)
{
    sim_node *n = sim_node_at(t, (sim_id)e->who);
    sim_disk *d = &n->disk;
    if (d->queued_seq != e->seq)
        return false; /* done by hand, or lost */
    d->queued_seq = 0;
    if (d->held)
        return false;
    if (t->now < e->at)
        t->now = e->at;
    return true;
}
