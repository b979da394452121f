/* fairness.c - which faults Raft must survive, and when it must make progress.
 *
 * The generator and the shrinker both obey these rules, so neither can blame a correct engine.
 * Add no condition for a miss that is only transient (grade.h): its grade already tells the
 * user that it is harmless, and each condition also hides true findings. */
#include "scenarios/search/moves.h"
#include "scenarios/search/own_timers.h"
#include "sim/engine_modes.h"
#include "sim/outstanding.h"

#include <assert.h>

/* ---- options of single nodes ------------------------------------------------------------- */

bool search_uses_leases(const sim *t)
{
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        if (sim_node_options_of(t, id)->lease_reads == SIM_ON)
            return true;
    return false;
}

/* A leader computes its lease from its own options, and assumes that no follower votes earlier
 * (thesis 6.4.1). */
bool search_timing_is_equal(const sim *t)
{
    const sim_options *first = sim_node_options_of(t, 1);
    for (sim_id id = 2; id <= (sim_id)sim_nodes(t); id++) {
        const sim_options *o = sim_node_options_of(t, id);
        if (o->election_timeout.low != first->election_timeout.low ||
            o->election_timeout.high != first->election_timeout.high ||
            o->heartbeat != first->heartbeat || o->lease_reads != first->lease_reads ||
            o->check_quorum != first->check_quorum ||
            o->disruption_guard != first->disruption_guard)
            return false;
    }
    return true;
}

/* ---- probes ------------------------------------------------------------------------------ */

/* A random run demands a goal only where a correct Raft must reach it.  Each goal needs options
 * that allow progress, and all but the last need a healthy majority (majority.h).  Besides:
 *
 *   a joint configuration ends    it is committed, and the run has had no `by hand`
 *   all apply all entries         all members are present
 *   a write succeeds              sessions do not expire
 *   a write needs no further one  it is in the log of a leader that stays, and stays a voter
 *   each member answers a write   the leader is idle, and `snapshot_every` is off
 *   each member answers a read    the leader is idle.  Without `follower_reads`, a follower may
 *                                 redirect.  On a slow network, a read may time out.
 *   a membership change succeeds  the leader is idle and stays a voter.  A new voter is present
 *                                 and gets 10 `catch_up_rounds`.
 *   the membership then differs   a single node was added, removed, promoted or demoted
 *   a transfer succeeds           the leader is idle, no client will retry a write, the network
 *                                 is fast, and no message is lost
 *   a transfer under load ends    the target lacks at most one entry
 *   adding an absent node ends    the engine supports `catch_up_rounds`
 *   a leader stays in office      it is idle, and the network is fast
 *   a leader steps down           it hears no quorum, and has `check_quorum`
 *
 * A leader is idle if all present members follow it and have its whole log, it has applied that
 * log, and no message, write, change or transfer is pending.  The network is fast if a
 * heartbeat interval and six hops are shorter than the shortest election timeout.  A hop is the
 * sum of the highest latency of any link, `disk_latency` and `persisted_latency`.  The disk
 * counts once for each sync that a step has made without waiting.
 *
 * With the library's own timers (own_timers.h), only two goals are fair, and a hop must take at
 * most 3 ms.  The present nodes follow a leader.  A leader stays in office if all nodes are
 * present, follow it and have its log, and if no fault has come since its election. */

/* A starting scenario can set options under which Raft promises no progress, or none within
 * the probes' time limits. */
static bool options_allow_progress(const sim *t, const sim_options *o)
{
    const sim_range timeout = o->election_timeout;
    return timeout.high <= SEARCH_SECOND && timeout.high >= timeout.low + timeout.low / 2 &&
           search_hop_time(t, o) + o->heartbeat < timeout.low && !o->log_max;
}

/* All present nodes agree with this leader, so none is about to depose it. */
static bool is_undisputed(const sim *t, sim_id leader, sim_set present)
{
    const sim_view *l = sim_view_of(t, leader);
    for (sim_id id = 0; (id = sim_next(present, id));) {
        const sim_view *v = sim_view_of(t, id);
        const bool is_member = sim_has(l->voters | l->learners, id);
        if (is_member ? v->term != l->term || (id != leader && v->leader != leader) ||
                            v->voters != l->voters
                      : sim_has(v->voters | v->outgoing, id))
            return false;
        if (sim_members_are_late(t, id))
            return false;
    }
    return l->role == SIM_LEADER && sim_has(present & l->voters, leader) && !l->outgoing &&
           l->config_index <= l->commit && !l->transferring_to &&
           !sim_transfer_is_open(t, leader);
}

/* A transfer has one election timeout.  It must succeed only if the target lacks few entries,
 * messages are fast, and no other election is about to start. */
static bool transfer_must_succeed(const sim *t, sim_id leader, sim_id target, sim_set present)
{
    const sim_options *o = sim_node_options_of(t, leader);
    const sim_view *l = sim_view_of(t, leader);
    const sim_set peers = l->voters & present & ~sim_one(leader);
    for (sim_id id = 0; (id = sim_next(peers, id));) {
        const sim_view *v = sim_view_of(t, id);
        if (sim_deadline(t, id, SIM_TIMER_ELECTION) <
                sim_now(t) + o->heartbeat + 4 * search_hop_time(t, o) ||
            v->last.term != l->term || v->last.index + 1 < l->last.index ||
            v->last.index < l->snapshot.index)
            return false;
    }
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &queued);)
        if (queued.delayed || queued.sent + search_hop_time(t, o) < sim_now(t) ||
            queued.due > queued.sent + sim_slowest_latency(t))
            return false;
    return sim_has(peers, target) &&
           sim_deadline(t, leader, SIM_TIMER_HEARTBEAT) > sim_now(t) && !o->snapshot_every &&
           o->heartbeat + 12 * search_hop_time(t, o) < o->election_timeout.low;
}

/* Any other engine may wait for an absent new voter indefinitely. */
bool search_limits_catch_up(const sim *t)
{
    return !sim_engine_cannot(sim_engine_of(t), SIM_NEEDS_CATCH_UP_ROUNDS);
}

/* On an ordered link, a message that was sent while the link was very slow still holds up all
 * later ones.  A delay of up to a second leaves enough of a probe's time. */
static bool has_blocked_link(const sim *t)
{
    sim_queued_message queued;
    const bool is_ordered = sim_engine_of(t)->ordered_links ||
                            sim_options_rule_out(sim_options_of(t), SIM_NEEDS_UNORDERED);
    for (uint64_t cursor = 0; is_ordered && sim_queue_next(t, &cursor, &queued);)
        if (queued.due > sim_now(t) + SEARCH_SECOND)
            return true;
    return false;
}

/* The same holds for syncs that have queued up while a disk was slow. */
static bool has_backlog_of_syncs(const sim *t)
{
    for (sim_id id = sim_reports_syncs(t) ? (sim_id)sim_nodes(t) : 0; id; id--)
        if (sim_returned_syncs_end_at(t, id) > sim_now(t) + SEARCH_SECOND)
            return true;
    return false;
}

/* No voter of these starts an election before the next heartbeat has come, and some hops more.
 */
static bool timers_are_far(const sim *t, sim_id leader, sim_set nodes, uint32_t hops)
{
    const sim_options *o = sim_node_options_of(t, leader);
    const sim_us time = o->heartbeat + hops * search_hop_time(t, o);
    nodes &= sim_view_of(t, leader)->voters & ~sim_one(leader);
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        if (sim_deadline(t, id, SIM_TIMER_ELECTION) < sim_now(t) + time)
            return false;
    const sim_us beat = sim_deadline(t, leader, SIM_TIMER_HEARTBEAT);
    return time < o->election_timeout.low && /* and no clock was set back */
           (beat <= sim_now(t) + o->heartbeat * 5 / 4 || beat == SIM_US_MAX);
}

/* A leader that resumes after a restart has heard no quorum yet, although its log is complete.
 */
static bool may_have_just_resumed(const sim *t, sim_id leader)
{
    return sim_engine_of(t)->leader_resumes &&
           sim_now(t) < sim_role_since(t, leader) +
                            sim_node_options_of(t, leader)->election_timeout.high;
}

/* The leader has finished all its work, so it has no reason to refuse a valid request. */
static bool is_idle(const sim *t, sim_id leader, sim_set present)
{
    if (!leader || sim_queue_length(t) || !is_undisputed(t, leader, present) ||
        may_have_just_resumed(t, leader))
        return false;
    const sim_view *l = sim_view_of(t, leader);
    const sim_us soon = sim_now(t) + 2 * search_hop_time(t, sim_node_options_of(t, leader));
    for (sim_id id = 0; (id = sim_next(present, id));) {
        const sim_view *v = sim_view_of(t, id);
        if (v->term > l->term || sim_disk_is_busy(t, id) || sim_disk_idle_at(t, id) > soon ||
            (sim_has(search_members(l), id) &&
             (v->last.index != l->last.index || v->last.term != l->term)))
            return false;
    }
    return sim_applied(t, leader) == l->last.index && !sim_change_is_open(t, leader) &&
           timers_are_far(t, leader, present, 2);
}

/* A leader that removes itself may never learn the result, so that is not demanded. */
static bool change_is_valid(const sim *t, const search_move *m, sim_set present)
{
    const sim_view *l = sim_view_of(t, m->node);
    const bool has_rounds = sim_node_options_of(t, m->node)->catch_up_rounds >= 10;
    if (m->verb == MOVE_PROBE_RECONFIGURE) /* the events do not show which voters it names */
        return has_rounds && present == sim_first_nodes(sim_nodes(t));
    if (m->verb == MOVE_PROBE_DEMOTE || m->verb == MOVE_PROBE_REMOVE)
        return m->other != m->node &&
               sim_has(m->verb == MOVE_PROBE_DEMOTE ? l->voters : search_members(l),
                       m->other) &&
               sim_has_quorum_of(present, l->voters & ~sim_one(m->other), false);
    return has_rounds && sim_has(present, m->other) &&
           sim_has(m->verb == MOVE_PROBE_PROMOTE ? l->learners : ~search_members(l), m->other);
}

/* A leader that exchanges heartbeats with a quorum keeps its office, whatever the others do
 * (thesis 4.2.3 and 9.6).  `joining`: the nodes that will hear it, or that it will hear. */
static bool must_stay(const sim *t, sim_id leader, sim_set joining)
{
    const sim_set neighbors = search_neighbors(t, leader);
    for (sim_id id = 0; (id = sim_next(joining, id));) {
        if (sim_lifecycle_of(t, id) == SIM_CRASHED)
            joining &= ~sim_one(id);
        else if (sim_view_of(t, id)->term > sim_view_of(t, leader)->term)
            return false;
    }
    return is_idle(t, leader, neighbors & joining) && is_undisputed(t, leader, joining) &&
           sim_has_quorum_of(neighbors, sim_view_of(t, leader)->voters, false) &&
           timers_are_far(t, leader, neighbors, 6);
}

static bool must_leave_joint(const sim *t, sim_id leader)
{
    const sim_view *l = leader ? sim_view_of(t, leader) : NULL;
    return l && l->outgoing && l->config_index <= l->commit && !sim_asked_to_leave_by_hand(t);
}

/* For a cluster in which no link among the present nodes is cut. */
static bool healed_probe_is_fair(const sim *t, const search_move *m, sim_set present)
{
    const search_verb verb = m->verb;
    const sim_id leader = search_leader_among(t, present);
    if (verb == MOVE_PROBE_FOLLOW)
        return m->nodes && !(m->nodes & ~present);
    if (verb == MOVE_PROBE_CATCH_UP)
        return leader && !(search_members(sim_view_of(t, leader)) & ~present);
    if (verb == MOVE_PROBE_LEAVE_JOINT)
        return must_leave_joint(t, leader);
    if (verb == MOVE_PROBE_EFFECT) /* it follows a change that has succeeded */
        return leader && m->node == leader;
    if (verb == MOVE_PROBE_FINISH) /* `entry` is that of the write */
        return leader && m->node == leader && m->entry.term == sim_view_of(t, leader)->term;
    /* A follower that gets its own write within a snapshot cannot recognize it. */
    if (verb == MOVE_PROBE_PROPOSE && sim_node_options_of(t, m->node)->snapshot_every)
        return false;
    if (verb == MOVE_PROBE_ANSWER && m->node != leader &&
        !(sim_engine_of(t)->can & SIM_CAN_FOLLOWER_READS))
        return false;
    if (verb == MOVE_PROBE_ANSWER || verb == MOVE_PROBE_REDIRECT || verb == MOVE_PROBE_PROPOSE)
        return is_idle(t, leader, present) && !sim_transfer_is_open(t, m->node) &&
               sim_has(present & search_members(sim_view_of(t, leader)), m->node);
    if (!is_undisputed(t, m->node, present))
        return false;
    if (verb == MOVE_PROBE_READ)
        return true;
    if (verb == MOVE_PROBE_ADD)
        return search_limits_catch_up(t) || sim_has(present, m->other);
    if (verb == MOVE_PROBE_TRANSFER)
        return transfer_must_succeed(t, m->node, m->other, present);
    if (!is_idle(t, leader, present))
        return false;
    if (search_is_change_probe(verb))
        return change_is_valid(t, m, present);
    assert(verb == MOVE_PROBE_HANDOVER || verb == MOVE_PROBE_BUSY_HANDOVER);
    /* A client's retry could arrive during the transfer, and under load a transfer may fail.
     * A target may refuse to campaign until it has applied the latest membership change. */
    return sim_has(present & sim_view_of(t, leader)->voters & ~sim_one(leader), m->other) &&
           sim_same_members(sim_view_of(t, leader), sim_view_of(t, m->other)) &&
           timers_are_far(t, leader, present, 6) && !sim_client_is_waiting(t);
}

/* The state does not show past faults, so that condition is left to the probe's maker. */
static bool is_fair_with_own_timers(const sim *t, const search_move *m)
{
    const search_majority majority = search_majority_of(t);
    if (!majority.present || majority.has_cuts || has_blocked_link(t) ||
        search_hop_time(t, search_common_options(t)) >
            (sim_us)sim_syncs_in_a_row(t) * SEARCH_OWN_TIMERS_HOP_US)
        return false;
    if (m->verb == MOVE_PROBE_FOLLOW)
        return m->nodes && !(m->nodes & ~majority.present);
    if (m->verb != MOVE_PROBE_STAY || majority.present != sim_first_nodes(sim_nodes(t)))
        return false;
    const sim_entry_id last = sim_view_of(t, m->node)->last;
    for (sim_id id = 0; (id = sim_next(majority.present, id));)
        if (sim_view_of(t, id)->last.index != last.index ||
            sim_view_of(t, id)->last.term != last.term)
            return false;
    return is_undisputed(t, m->node, majority.present);
}

/* A TCP connection is as silent as a cut one until its next retransmission.  Only the probes
 * that can wait for a minute, and for another leader, have time for that. */
static bool connections_recover_in_time(const sim *t, search_verb verb)
{
    const bool is_patient =
        verb == MOVE_PROBE_WRITE || verb == MOVE_PROBE_CATCH_UP || verb == MOVE_PROBE_FOLLOW;
    return sim_connections_recover_at(t) <= sim_now(t) + (is_patient ? 10 * SEARCH_SECOND : 0);
}

bool search_has_own_timers(const sim *t)
{
    const char *modes = sim_options_of(t)->modes;
    return *modes && sim_modes_include(modes, SEARCH_OWN_TIMERS_MODE);
}

static bool probe_is_fair(const sim *t, const search_move *m)
{
    const sim_options *o = search_common_options(t);
    if (!o || !options_allow_progress(t, o) || !connections_recover_in_time(t, m->verb) ||
        has_backlog_of_syncs(t))
        return false;
    if (search_has_own_timers(t))
        return is_fair_with_own_timers(t, m);
    if (m->verb == MOVE_PROBE_RESIGN)
        return search_checks_quorum(t, m->node) && search_is_healthy(t, m->node) &&
               !search_hears_quorum(t, m->node);
    const search_majority majority = search_majority_of(t);
    if (!majority.present || has_blocked_link(t))
        return false;
    if (m->verb == MOVE_PROBE_WRITE) /* its session must not expire */
        return o->sessions_max >= 100 && !o->session_ttl;
    if (m->verb == MOVE_PROBE_STAY)
        return must_stay(t, m->node, majority.present);
    if (m->verb == MOVE_PROBE_REJOIN)
        return search_tolerates_cuts(t) && sim_has(majority.present, m->node) &&
               must_stay(t, m->node, sim_first_nodes(sim_nodes(t)));
    return !majority.has_cuts && healed_probe_is_fair(t, m, majority.present);
}

/* ---- faults ------------------------------------------------------------------------------ */

/* A leader may send an empty AppendEntries about any entry of its log to any member. */
static bool heartbeat_is_legal(const sim *t, const search_move *m)
{
    const sim_view *v = sim_view_of(t, m->node);
    sim_entry entry;
    return v->role == SIM_LEADER && sim_lifecycle_of(t, m->node) == SIM_UP &&
           sim_has(v->voters | v->outgoing | v->learners, m->other) &&
           (uint64_t)m->amount <= v->commit &&
           sim_entry_of(t, m->node, m->entry.index, &entry) && entry.term == m->entry.term;
}

bool search_is_fair(const sim *cluster, const search_move *move)
{
    const search_verb verb = move->verb;
    if (verb == MOVE_INJECT) /* it stands for a heartbeat that was overtaken */
        return !sim_engine_of(cluster)->ordered_links &&
               !sim_options_rule_out(sim_options_of(cluster), SIM_NEEDS_UNORDERED) &&
               heartbeat_is_legal(cluster, move);
    if (verb == MOVE_TORN_CRASH) /* without a pending write, it would damage durable data */
        return sim_log_outgrows_disk(cluster, move->node);
    if (verb == MOVE_SKEW_FORWARD || verb == MOVE_SKEW_BACK || verb == MOVE_DRIFT)
        return !search_uses_leases(cluster); /* leases trust the clocks */
    if (verb == MOVE_SET_TIMEOUT) /* and they trust that all nodes wait equally long */
        return !search_uses_leases(cluster);
    return !search_is_probe(verb) || probe_is_fair(cluster, move);
}
