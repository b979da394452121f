/* blocking_writes.c - the disk of a library whose threads wait for their writes.
 *
 * Such an engine declares synchronous writes, and these take no time.  That is right for most
 * scenarios, and the stored ones rely on it.  But after `hold disk n1`, a write of n1 must
 * block its thread, while the other threads go on.  So the engine is told whenever the scenario
 * delays a node's disk.  From then on, the node's writes are judged like asynchronous ones, and
 * its state like that of a node with a stopped thread (unfinished_state.c).
 *
 * With threads, the log in memory can also be ahead of the writes.  A leader may send an entry
 * and commit it with its followers, before its own writer has come to it (thesis 10.2.1).  Such
 * an entry is `unsaved`: it is in the node's log, but in none of its writes. */
#include "sim/node/node.h"

#include <assert.h>

/* ---- a slow disk ------------------------------------------------------------------------- */

static bool is_delayed(const sim_node *n)
{
    enum { DEFAULT_LATENCY_MAX_US = 2000 };
    const sim_range *latency = &n->options->disk_latency;
    return n->disk.held || n->disk.slow || n->notify_held || latency->low ||
           latency->high > DEFAULT_LATENCY_MAX_US;
}

bool sim_awaits_write(const sim_node *n)
{
    return n->has_slow_disk &&
           (sim_disk_busy(&n->disk) || n->notify_pending || sim_notifications_left(n));
}

bool sim_is_writing(const sim_node *n, const sim_actions *todo)
{
    return (n->has_slow_disk && (todo->writes || sim_awaits_write(n))) ||
           sim_files_block_thread(n);
}

void sim_set_slow_disk(const sim *t, sim_node *n, bool is_slow)
{
    if (!t->disk_kind.can_block || !n->engine || is_slow == n->has_slow_disk)
        return;
    n->has_slow_disk = is_slow;
    t->engine->set_slow_disk(n->engine, is_slow);
}

void sim_review_disk_speed(const sim *t, sim_node *n)
{
    if (t->disk_kind.can_block && !n->files) /* a sync always takes time */
        sim_set_slow_disk(t, n, is_delayed(n) || sim_awaits_write(n));
}

/* ---- unsaved entries --------------------------------------------------------------------- */

/* The built-in core does not clear the fields that an action does not use. */
bool sim_is_unsaved(const sim *t, const sim_action *append)
{
    return (t->engine->preempt || t->disk_kind.can_block) && append->total == SIM_UNSAVED;
}

void sim_unsaved_follow(sim_node *n, const sim_action *a)
{
    sim_disk *d = &n->disk;
    const bool is_snapshot = a->kind == SIM_DO_SNAPSHOT_INSTALL || a->kind == SIM_DO_COMPACT;
    if (a->kind == SIM_DO_SAVE_ENTRIES) {
        assert(a->index == d->unsaved.first && a->n <= d->unsaved.n);
        sim_disk_put_append(d, a->index, d->unsaved.at, a->n);
        sim_disk_keep_unsaved(d, a->index + a->n, UINT64_MAX);
    } else if (a->kind == SIM_DO_TRUNCATE) {
        sim_disk_keep_unsaved(d, 0, a->index);
    } else if (is_snapshot) {
        sim_disk_keep_unsaved(d, a->point.index + 1, a->keeps_log ? UINT64_MAX : 0);
    }
}
