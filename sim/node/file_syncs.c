/* file_syncs.c - puts the syncs of a library with its own files into the queue of its disk.
 *
 * A sync has one of two forms.  Either the library's thread waits until persisted() says that
 * it is done.  Then the library keeps its own order, and nothing else is to be done.
 *
 * Or the sync has returned at once, and the library has gone on as if it were done.  Then all
 * that others could see must wait for it.  Messages do so in the node's outbox, and the next
 * sync begins only when this one ends.  A commit cannot wait, because clients are answered by
 * it, so it ends those syncs at once.  That is a legal run too: the disk was faster.
 *
 * Syncs that come faster than the disk completes them queue up, and each keeps its own copy of
 * the changed files in memory. */
#include "sim/base/ring.h"
#include "sim/folders.h"
#include "sim/node/node.h"

#include <assert.h>

sim_action *sim_files_copy_actions(sim *t, sim_node *n, const sim_actions *todo, uint32_t room)
{
    sim_node_files *files = n->files;
    files->actions = sim_pool_grow(t->pool, files->actions, &files->actions_capacity,
                                   (size_t)todo->n + room + 1, sizeof *files->actions);
    for (uint32_t i = 0; i < todo->n; i++)
        files->actions[room + i] = todo->at[i];
    files->todo = *todo;
    files->todo.at = files->actions;
    files->todo.n += room;
    return files->actions;
}

/* The disk's number of the sync at this place of the ring. */
static uint64_t number_of(const sim_node *n, uint64_t place)
{
    return n->disk.done + 1 + (place - n->files->syncs.first);
}

/* The number of the last sync before this place that has returned and is not done, or 0. */
static uint64_t returned_before(const sim_node *n, uint64_t place)
{
    for (uint64_t i = place; i-- > n->files->syncs.first;)
        if (SIM_RING_AT(&n->files->syncs, i)->has_returned)
            return number_of(n, i);
    return 0;
}

static uint64_t last_returned(const sim_node *n)
{
    return returned_before(n, n->files->syncs.last);
}

sim_us sim_files_returned_due(const sim_node *n)
{
    const uint64_t number = n->files ? returned_before(n, n->files->syncs.submitted) : 0;
    return number ? sim_disk_write(&n->disk, number)->due : 0;
}

/* Queues the call's syncs, and notes in each SEND which sync it must wait for.  Returns the
 * node's own copy of the actions, in which the `index` of a SEND is the disk's number of that
 * sync, or 0. sim_files_send() reads it. */
const sim_actions *sim_files_begin_step(sim *t, sim_node *n, const sim_actions *todo)
{
    sim_node_files *files = n->files;
    if (!files->has_loaded) /* else the loading has made the copy */
        sim_files_copy_actions(t, n, todo, 0);
    files->has_loaded = false;
    uint64_t awaited = last_returned(n);
    uint32_t returned = 0;
    for (sim_action *a = files->actions; a < files->actions + files->todo.n; a++) {
        if (a->kind == SIM_DO_SEND)
            a->index = awaited;
        if (a->kind != SIM_DO_SYNC || !a->ticket) /* one during the start has none */
            continue;
        const bool has_returned = a->after_writes; /* that is its meaning in a SYNC */
        if (has_returned) {
            awaited = number_of(n, files->syncs.last);
            returned++;
        }
        SIM_RING_PUSH(t->pool, &files->syncs, ((sim_file_sync){a->ticket, has_returned}));
    }
    if (returned > files->syncs_in_step_max)
        files->syncs_in_step_max = returned;
    return &files->todo;
}

void sim_files_send(sim *t, sim_node *n, const sim_action *a, uint64_t cause)
{
    assert(a->kind == SIM_DO_SEND);
    if (a->index > n->disk.done)
        SIM_RING_PUSH(t->pool, &n->outbox, ((sim_waiting){a->message, a->index}));
    else
        sim_send(t, a->message, cause);
}

static void submit_syncs(sim *t, sim_node *n, uint64_t cause)
{
    sim_node_files *files = n->files;
    assert(!n->disk.is_open);
    while (files->syncs.submitted < files->syncs.last && !t->violation.invariant) {
        const sim_us begins = sim_files_returned_due(n);
        const uint64_t ticket = SIM_RING_AT(&files->syncs, files->syncs.submitted++)->ticket;
        const char *name = t->engine->folders->submit(files->folder, ticket, cause);
        if (name)
            sim_storage_submit_sync(t, n, sim_files_keep_name(t, n, name), begins, cause);
        else
            sim_engine_failed(t, n->id, "the engine reports a sync that it has not begun",
                              cause);
    }
}

bool sim_files_will_fail(const sim_node *n)
{
    return last_returned(n) && n->disk.done < n->disk.submitted && sim_storage_will_fail(n);
}

/* Completes the returned syncs at once if the call shows a success, or a commit that no node
 * has shown before.  An unjudged run skips this.  False: some remain, because one will fail or
 * the run has ended. */
bool sim_files_finish_syncs(sim *t, sim_node *n, uint64_t cause)
{
    bool decides = n->view.commit > sim_check_committed(t->check);
    for (uint32_t i = 0; i < n->files->todo.n; i++)
        decides |= n->files->actions[i].kind == SIM_DO_DONE;
    if (!decides || t->is_unjudged)
        return true;
    if (last_returned(n)) {
        t->has_hurried_syncs = true;
        submit_syncs(t, n, cause);
    }
    uint64_t seq;
    while (!t->violation.invariant && last_returned(n) && !sim_storage_will_fail(n))
        sim_storage_complete(t, n, &seq);
    if (last_returned(n))
        return false;
    sim_files_note_commit(t, n);
    return true;
}

void sim_watch_no_files(sim *t)
{
    t->watches_no_files = true;
}

void sim_files_end_step(sim *t, sim_node *n, uint64_t cause)
{
    enum { STEPS_PER_MEASUREMENT = 256 };
    sim_node_files *files = n->files;
    if (!files || t->violation.invariant)
        return;
    submit_syncs(t, n, cause);
    /* The disk acts at once if it is to fail and a pending sync has already returned.  So does
     * a busy one when no clock runs that would complete its syncs, unless it is held. */
    if (sim_files_will_fail(n) ||
        (sim_disk_busy(&n->disk) && !t->timed && !n->disk.held && !n->disk.defers))
        n->due |= SIM_DUE_DISK;
    /* The library saves a snapshot in its own files, so the taking ends as soon as no thread is
     * stopped or waits for the disk. */
    if (n->taking && !sim_is_unfinished(n))
        sim_snapshot_taken(n, n->taking);
    /* Only a trace needs the step in which a file has changed, and that costs a reading. */
    if (t->observers_n && !t->watches_no_files && sim_reports_syncs(t))
        t->engine->folders->watch(files->folder, cause);

    if (!files->steps)
        files->first_term = n->view.term;
    files->steps++;
    /* A folder may grow beyond its limit without any sync, so it is also read now and then. */
    if (files->steps % STEPS_PER_MEASUREMENT == 0)
        t->engine->folders->measure(files->folder);
    sim_files_check(t, n, cause);
}
