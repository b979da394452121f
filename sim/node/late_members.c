/* late_members.c - whether a node's members may still change by an entry that it has committed.
 *
 * A library whose changes count when they are applied may report the commit of "remove n3" in
 * one call, and its new members in a later one.  In between, its reported members are not those
 * of its committed log.  A snapshot must not be labelled with them, and the search must not
 * base a goal on them.
 *
 * Waiting for a new membership is not enough, because the library may reject the change, and
 * then none comes.  So the doubt also ends when the library reports the entry as applied, or
 * else after an election timeout, once the wake-up that was due by then has happened
 * (docs/library/engines.md).
 *
 * Where a change counts when it is durable, the others may commit it before this node's disk
 * has it.  Then the doubt ends when the node has learned of its write.
 *
 * n->late_change.index is the entry that is in doubt, or 0.  It stays set when the timeout has
 * passed, so ask sim_has_late_members().  Where changes count when applied, this file also
 * keeps t->applied_members: the newest members that a node has reported without doubt. */
#include "sim/node/node.h"

static bool is_reported(const sim_node *n, const sim_membership *m)
{
    const sim_view *v = &n->view;
    return m->voters == v->voters && m->outgoing == v->outgoing && m->learners == v->learners;
}

/* The newest configuration entry among those after `from` that the node has committed, or 0. */
static uint64_t newest_change(const sim_node *n, uint64_t from)
{
    for (uint64_t index = n->view.commit; index > from && index >= n->view.first; index--) {
        const sim_entry *e = sim_disk_written(&n->disk, index);
        if (e && e->kind == SIM_ENTRY_CONFIG)
            return index;
    }
    return 0;
}

/* Whether the entry in doubt is not on the disk yet, or the node may not know that it is. */
static bool awaits_write(const sim_node *n)
{
    const uint64_t index = n->late_change.index;
    const sim_entry *e = index >= n->view.first ? sim_disk_written(&n->disk, index) : NULL;
    return e && (sim_disk_last(&n->disk) < index || n->notify_pending ||
                 sim_notifications_left(n) || sim_disk_point(&n->disk, index).term != e->term);
}

/* Whether the node's members now show the effect of the entry in doubt.  If the entry does not
 * say what they will be, any change counts.  True also if the log has no such entry. */
static bool shows_late_change(const sim *t, const sim_node *n,
                              const sim_membership *old_members)
{
    const uint64_t index = n->late_change.index;
    const sim_entry *e = index >= n->view.first ? sim_disk_written(&n->disk, index) : NULL;
    if (!e)
        return true;
    sim_membership of_entry = *old_members;
    if (sim_engine_membership(t->engine, e, &of_entry))
        return is_reported(n, &of_entry);
    return !is_reported(n, old_members);
}

/* Begins or ends the doubt after a call. */
void sim_late_members_review(sim *t, sim_node *n, const sim_view *before)
{
    if (t->engine->members_count == SIM_MEMBERS_FROM_APPEND)
        return;
    const sim_view *v = &n->view;
    const uint64_t committed = newest_change(n, before->commit);
    if (committed) {
        n->late_change.index = committed;
        n->late_change.until =
            sim_clock_local(t, &n->clock) + (int64_t)n->options->election_timeout.high;
    }
    if (t->engine->members_count == SIM_MEMBERS_FROM_DURABLE) {
        if (sim_writes_at_once(t, n) || !awaits_write(n))
            n->late_change.index = 0;
        return;
    }
    const sim_membership old_members = {
        .voters = before->voters, .outgoing = before->outgoing, .learners = before->learners};
    const bool have_changed = !is_reported(n, &old_members);
    if (shows_late_change(t, n, &old_members))
        n->late_change.index = 0;
    if (have_changed && !n->late_change.index && v->commit >= t->applied_members.commit) {
        t->applied_members.members = n->reported_config;
        t->applied_members.commit = v->commit;
    }
}

bool sim_has_late_members(const sim *t, const sim_node *n)
{
    if (!n->late_change.index)
        return false;
    if (t->engine->members_count == SIM_MEMBERS_FROM_DURABLE)
        return awaits_write(n);
    /* A command such as `timeout` moves the clock past a wake-up without making it happen. */
    const sim_node_timer *wake = &n->timers[SIM_TIMER_WAKE];
    return sim_clock_local(t, &n->clock) < n->late_change.until ||
           (wake->armed && wake->local <= n->late_change.until);
}
