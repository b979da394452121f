/* fairness.c - which faults Raft must survive, and when it must make progress.
 *
 * The generator and the shrinker both obey these rules, so neither can blame a correct engine.
 * Add no condition for a miss that is only transient (grade.h): its grade already tells the
 * user that it is harmless, and each condition also hides true findings. */
#include "scenarios/search/moves.h"
#include "scenarios/search/own_timers.h"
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
 * that allow progress, and all but the last need a healthy majority, whose nodes are the
 * "present" ones (majority.h).  Only WRITE, STAY, REJOIN and RESIGN allow cuts among those.
 * These are the main further conditions, by the names of the probes after MOVE_PROBE_:
 *
 *   FOLLOW         some nodes follow a leader    they are present
 *   LEAVE_JOINT    a joint configuration ends    it is committed, and the run has had no
 *                                                `by hand`
 *   CATCH_UP       all apply all entries         all members are present
 *   WRITE          a write succeeds              sessions do not expire
 *   FINISH         a write needs no further one  it is in the log of a leader that stays, and
 *                                                stays a voter
 *   PROPOSE        each member answers a write   the leader is idle, and `snapshot_every` is
 *                                                off
 *   READ           a leader's read ends          no present node disputes its office
 *   ANSWER,        each member answers a read    the leader is idle.  Without
 *   REDIRECT                                     `follower_reads`, a follower may redirect.
 *                                                On a slow network, a read may time out.
 *   JOIN to        a membership change succeeds  the leader is idle and stays a voter.  A new
 *   RECONFIGURE                                  voter is present and gets 10
 *                                                `catch_up_rounds`.
 *   EFFECT         the membership then differs   one node was added, removed, promoted or
 *                                                demoted
 *   HANDOVER,      a transfer succeeds           the leader is idle, no client will retry a
 *   BUSY_HANDOVER                                write, the network is fast, and no message
 *                                                is lost
 *   TRANSFER       a transfer under load         no present voter lacks more than one entry
 *                  succeeds, unless the engine
 *                  may abort it
 *   ADD            adding an absent node ends    the engine supports `catch_up_rounds`
 *   STAY, REJOIN   a leader stays in office      it is idle, counting only the nodes that are
 *                                                linked to it both ways, and the network is
 *                                                fast.  REJOIN needs pre-vote and check-quorum.
 *   RESIGN         a leader steps down           it hears no quorum, and has `check_quorum`
 *
 * A leader is idle only if all present members follow it and have its whole log, it has applied
 * that log, and no message, disk write, change or transfer is pending.  The network is fast if
 * a heartbeat interval and six hops are shorter than the shortest election timeout.  A hop is
 * the sum of the highest normal latency of any link, `disk_latency` and `persisted_latency`.
 * If one step has made several syncs without waiting, the disk counts once for each.
 *
 * With the library's own timers (own_timers.h), only three goals are fair, and a hop must take
 * at most 3 ms for each time that the disk counts.  The present nodes follow a leader.  A
 * leader stays in office if all nodes are present, follow it and have its log, and if no fault
 * has come since its election.  A write succeeds under cuts.  With pre-vote, the election
 * timeouts may differ. */

/* Margins beyond one heartbeat interval, in hops.  They are chosen, and no exact bounds. */
enum {
    IDLE_HOPS = 2,           /* in which no follower of an idle leader times out */
    FAST_HOPS = 6,           /* the same on a fast network */
    TRANSFER_START_HOPS = 4, /* the same when a transfer under load begins */
    TRANSFER_HOPS = 12,      /* that fit into one election timeout, for that transfer */
};

/* A starting scenario can set options under which Raft promises no progress, or none within
 * the probes' time limits. */
static bool options_allow_progress(const sim *t, const sim_options *options)
{
    const sim_range timeout = options->election_timeout;
    const bool avoids_split_votes = timeout.high >= timeout.low + (timeout.low / 2);
    const bool heartbeat_is_in_time =
        search_hop_time(t, options) + options->heartbeat < timeout.low;
    const bool log_can_fill = options->log_max != 0; /* and then it refuses writes */
    return timeout.high <= SEARCH_SECOND && avoids_split_votes && heartbeat_is_in_time &&
           !log_can_fill;
}

/* The session of a probe's write must not expire. */
static bool keeps_sessions(const sim_options *options)
{
    enum { AMPLE_SESSIONS = 100 }; /* far more than a random run has clients */
    return options->sessions_max >= AMPLE_SESSIONS && !options->session_ttl;
}

/* A member follows the leader, and has its voters.  Any other node knows that it is no voter.
 */
static bool agrees_with(const sim *t, sim_id id, sim_id leader)
{
    const sim_view *own = sim_view_of(t, id);
    const sim_view *leading = sim_view_of(t, leader);
    if (!sim_has(leading->voters | leading->learners, id))
        return !sim_has(own->voters | own->outgoing, id);
    return own->term == leading->term && (id == leader || own->leader == leader) &&
           own->voters == leading->voters;
}

/* All present nodes agree with this leader, and it does not prepare its own end by a change of
 * members or a transfer. */
static bool is_undisputed(const sim *t, sim_id leader, sim_set present)
{
    for (sim_id id = 0; (id = sim_next(present, id));)
        if (!agrees_with(t, id, leader) || sim_members_are_late(t, id))
            return false;
    const sim_view *view = sim_view_of(t, leader);
    const bool changes_members = view->outgoing || view->config_index > view->commit;
    return view->role == SIM_LEADER && sim_has(present & view->voters, leader) &&
           !changes_members && !view->transferring_to && !sim_transfer_is_open(t, leader);
}

/* The time for one heartbeat interval of the leader, and so many hops. */
static sim_us heartbeat_and_hops(const sim *t, sim_id leader, uint32_t hops)
{
    const sim_options *options = sim_node_options_of(t, leader);
    return options->heartbeat + (hops * search_hop_time(t, options));
}

static bool times_out_within(const sim *t, sim_set nodes, sim_us time)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        if (sim_deadline(t, id, SIM_TIMER_ELECTION) < sim_now(t) + time)
            return true;
    return false;
}

static bool lacks_at_most_one_entry(const sim_view *follower, const sim_view *leader)
{
    return follower->last.term == leader->term &&
           follower->last.index + 1 >= leader->last.index &&
           follower->last.index >= leader->snapshot.index;
}

/* Whether a message in flight is delayed, older than a hop, or slower than the normal latency
 * of every link. */
static bool has_late_message(const sim *t, const sim_options *options)
{
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &queued);)
        if (queued.delayed || queued.sent + search_hop_time(t, options) < sim_now(t) ||
            queued.due > queued.sent + sim_slowest_latency(t))
            return true;
    return false;
}

/* A transfer has one election timeout.  It must succeed only if the target lacks few entries,
 * messages are fast, and no other election is about to start. */
static bool transfer_must_succeed(const sim *t, sim_id leader, sim_id target, sim_set present)
{
    const sim_options *options = sim_node_options_of(t, leader);
    const sim_view *view = sim_view_of(t, leader);
    const sim_set peers = view->voters & present & ~sim_one(leader);
    if (!sim_has(peers, target))
        return false;
    if (options
            ->snapshot_every) /* the load could compact entries that the target still needs */
        return false;
    for (sim_id id = 0; (id = sim_next(peers, id));)
        if (!lacks_at_most_one_entry(sim_view_of(t, id), view))
            return false;
    if (times_out_within(t, peers, heartbeat_and_hops(t, leader, TRANSFER_START_HOPS)) ||
        has_late_message(t, options))
        return false;
    return sim_deadline(t, leader, SIM_TIMER_HEARTBEAT) > sim_now(t) &&
           heartbeat_and_hops(t, leader, TRANSFER_HOPS) < options->election_timeout.low;
}

/* Any other engine may wait for an absent new voter indefinitely. */
bool search_limits_catch_up(const sim *t)
{
    return !sim_engine_cannot(sim_engine_of(t), SIM_NEEDS_CATCH_UP_ROUNDS);
}

static bool has_ordered_links(const sim *t)
{
    return sim_engine_of(t)->ordered_links ||
           sim_options_rule_out(sim_options_of(t), SIM_NEEDS_UNORDERED);
}

/* On an ordered link, a message that was sent while the link was very slow still holds up all
 * later ones.  A delay of up to a second leaves enough of a probe's time. */
static bool has_blocked_link(const sim *t)
{
    if (!has_ordered_links(t))
        return false;
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &queued);)
        if (queued.due > sim_now(t) + SEARCH_SECOND)
            return true;
    return false;
}

/* The same holds for syncs that have queued up while a disk was slow. */
static bool has_backlog_of_syncs(const sim *t)
{
    if (!sim_reports_syncs(t))
        return false;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        if (sim_returned_syncs_end_at(t, id) > sim_now(t) + SEARCH_SECOND)
            return true;
    return false;
}

/* No voter of these starts an election before the next heartbeat has come, and some hops more.
 */
static bool timers_are_far(const sim *t, sim_id leader, sim_set nodes, uint32_t hops)
{
    const sim_options *options = sim_node_options_of(t, leader);
    const sim_us time = heartbeat_and_hops(t, leader, hops);
    const sim_set voters = nodes & sim_view_of(t, leader)->voters & ~sim_one(leader);
    if (time >= options->election_timeout.low || times_out_within(t, voters, time))
        return false;
    /* A clock that was set back puts the next heartbeat off.  A quarter more is tolerated. */
    const sim_us next_heartbeat = sim_deadline(t, leader, SIM_TIMER_HEARTBEAT);
    const bool is_unarmed = next_heartbeat == SIM_US_MAX;
    return is_unarmed || next_heartbeat <= sim_now(t) + (options->heartbeat * 5 / 4);
}

/* A leader that resumes after a restart has heard no quorum yet, although its log is complete.
 */
static bool may_have_just_resumed(const sim *t, sim_id leader)
{
    return sim_engine_of(t)->leader_resumes &&
           sim_now(t) < sim_role_since(t, leader) +
                            sim_node_options_of(t, leader)->election_timeout.high;
}

static bool have_same_last_entry(const sim_view *a, const sim_view *b)
{
    return a->last.index == b->last.index && a->last.term == b->last.term;
}

/* The leader has finished all its work, so it has no reason to refuse a valid request. */
static bool is_idle(const sim *t, sim_id leader, sim_set present)
{
    if (!leader || sim_queue_length(t) || !is_undisputed(t, leader, present) ||
        may_have_just_resumed(t, leader))
        return false;
    const sim_view *view = sim_view_of(t, leader);
    const sim_us soon =
        sim_now(t) + (IDLE_HOPS * search_hop_time(t, sim_node_options_of(t, leader)));
    for (sim_id id = 0; (id = sim_next(present, id));) {
        const sim_view *own = sim_view_of(t, id);
        if (own->term > view->term || sim_disk_is_busy(t, id) || sim_disk_idle_at(t, id) > soon)
            return false;
        const bool has_whole_log =
            own->last.index == view->last.index && own->last.term == view->term;
        if (sim_has(search_members(view), id) && !has_whole_log)
            return false;
    }
    return sim_applied(t, leader) == view->last.index && !sim_change_is_open(t, leader) &&
           timers_are_far(t, leader, present, IDLE_HOPS);
}

/* A leader that removes itself may never learn the result, so that is not demanded. */
static bool change_is_valid(const sim *t, const search_move *change, sim_set present)
{
    const sim_id leader = change->node;
    const sim_id server = change->other;
    const sim_view *view = sim_view_of(t, leader);
    if (change->verb == MOVE_PROBE_DEMOTE || change->verb == MOVE_PROBE_REMOVE) {
        const sim_set may_go =
            change->verb == MOVE_PROBE_DEMOTE ? view->voters : search_members(view);
        return server != leader && sim_has(may_go, server) &&
               sim_has_quorum_of(present, view->voters & ~sim_one(server), /*half=*/false);
    }
    if (sim_node_options_of(t, leader)->catch_up_rounds < 10)
        return false;
    if (change->verb == MOVE_PROBE_RECONFIGURE) /* it may name any node as a voter */
        return present == sim_first_nodes(sim_nodes(t));
    const sim_set may_come =
        change->verb == MOVE_PROBE_PROMOTE ? view->learners : ~search_members(view);
    return sim_has(present & may_come, server);
}

/* A leader that exchanges heartbeats with a quorum must keep its office (thesis 4.2.3 and 9.6).
 * `involved`: the nodes that are or will be in contact with it.  Unless they have crashed, none
 * of them may dispute its office, but only its neighbors among them need have its whole log. */
static bool must_stay(const sim *t, sim_id leader, sim_set involved)
{
    const sim_set neighbors = search_neighbors(t, leader);
    for (sim_id id = 0; (id = sim_next(involved, id));) {
        if (sim_lifecycle_of(t, id) == SIM_CRASHED)
            involved &= ~sim_one(id);
        else if (sim_view_of(t, id)->term > sim_view_of(t, leader)->term)
            return false;
    }
    return is_idle(t, leader, neighbors & involved) && is_undisputed(t, leader, involved) &&
           sim_has_quorum_of(neighbors, sim_view_of(t, leader)->voters, /*half=*/false) &&
           timers_are_far(t, leader, neighbors, FAST_HOPS);
}

static bool must_leave_joint(const sim *t, sim_id leader)
{
    const sim_view *view = sim_view_of(t, leader);
    return view->outgoing && view->config_index <= view->commit &&
           !sim_asked_to_leave_by_hand(t);
}

/* For a request at any member, which may have to ask its leader. */
static bool member_must_answer(const sim *t, sim_id member, sim_id leader, sim_set present)
{
    return is_idle(t, leader, present) && !sim_transfer_is_open(t, member) &&
           sim_has(present & search_members(sim_view_of(t, leader)), member);
}

/* A client's retry could arrive during the transfer, and under load a transfer may fail.  A
 * target may refuse to campaign until it has applied the latest membership change. */
static bool must_hand_over(const sim *t, sim_id leader, sim_id target, sim_set present)
{
    const sim_view *view = sim_view_of(t, leader);
    return sim_has(present & view->voters & ~sim_one(leader), target) &&
           sim_same_members(view, sim_view_of(t, target)) &&
           timers_are_far(t, leader, present, FAST_HOPS) && !sim_client_is_waiting(t);
}

/* For the probes whose request goes to an undisputed leader, which is `node`. */
static bool leader_must_serve(const sim *t, const search_move *probe, sim_id leader,
                              sim_set present)
{
    if (probe->verb == MOVE_PROBE_READ)
        return true;
    if (probe->verb == MOVE_PROBE_ADD)
        return search_limits_catch_up(t) || sim_has(present, probe->other);
    if (probe->verb == MOVE_PROBE_TRANSFER)
        return transfer_must_succeed(t, probe->node, probe->other, present);
    if (search_is_change_probe(probe->verb))
        return is_idle(t, leader, present) && change_is_valid(t, probe, present);
    assert(probe->verb == MOVE_PROBE_HANDOVER || probe->verb == MOVE_PROBE_BUSY_HANDOVER);
    return is_idle(t, leader, present) && must_hand_over(t, leader, probe->other, present);
}

static bool are_all_present(sim_set nodes, sim_set present)
{
    return nodes && !(nodes & ~present);
}

/* For a cluster in which no link among the present nodes is cut. */
static bool healed_probe_is_fair(const sim *t, const search_move *probe, sim_set present)
{
    const sim_id leader = search_leader_among(t, present); /* may be 0 */
    const sim_id asked = probe->node;
    const search_verb verb = probe->verb;
    if (verb == MOVE_PROBE_FOLLOW)
        return are_all_present(probe->nodes, present);
    if (verb == MOVE_PROBE_CATCH_UP)
        return leader && !(search_members(sim_view_of(t, leader)) & ~present);
    if (verb == MOVE_PROBE_LEAVE_JOINT)
        return leader && must_leave_joint(t, leader);
    if (verb == MOVE_PROBE_EFFECT) /* it follows a change that has succeeded */
        return leader && asked == leader;
    if (verb == MOVE_PROBE_FINISH) /* `entry` is that of the write */
        return leader && asked == leader && probe->entry.term == sim_view_of(t, leader)->term;
    /* A follower that gets its own write within a snapshot cannot recognize it. */
    if (verb == MOVE_PROBE_PROPOSE)
        return !sim_node_options_of(t, asked)->snapshot_every &&
               member_must_answer(t, asked, leader, present);
    if (verb == MOVE_PROBE_ANSWER)
        return (asked == leader || sim_engine_of(t)->can & SIM_CAN_FOLLOWER_READS) &&
               member_must_answer(t, asked, leader, present);
    if (verb == MOVE_PROBE_REDIRECT)
        return member_must_answer(t, asked, leader, present);
    return is_undisputed(t, asked, present) && leader_must_serve(t, probe, leader, present);
}

/* The state does not show whether a fault has come since the election, so the probe's maker
 * must check that.  A hop counts the disk once for each sync in a row, and so does its limit
 * here. */
static bool is_fair_with_own_timers(const sim *t, const search_move *probe)
{
    const search_majority majority = search_majority_of(t);
    if (!majority.present || has_blocked_link(t) ||
        search_hop_time(t, search_common_options(t)) >
            (sim_us)sim_syncs_in_a_row(t) * SEARCH_OWN_TIMERS_HOP_US)
        return false;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        if (!options_allow_progress(t, sim_node_options_of(t, id)))
            return false;
    if (majority.has_cuts)
        return probe->verb == MOVE_PROBE_WRITE && keeps_sessions(search_common_options(t));
    if (probe->verb == MOVE_PROBE_FOLLOW)
        return are_all_present(probe->nodes, majority.present);
    if (probe->verb != MOVE_PROBE_STAY || majority.present != sim_first_nodes(sim_nodes(t)))
        return false;
    for (sim_id id = 0; (id = sim_next(majority.present, id));)
        if (!have_same_last_entry(sim_view_of(t, id), sim_view_of(t, probe->node)))
            return false;
    return is_undisputed(t, probe->node, majority.present);
}

/* A TCP connection is as silent as a cut one until its next retransmission.  Only the probes
 * that can wait for a minute, and for another leader, have time for that. */
static bool connections_recover_in_time(const sim *t, search_verb verb)
{
    const bool is_patient =
        verb == MOVE_PROBE_WRITE || verb == MOVE_PROBE_CATCH_UP || verb == MOVE_PROBE_FOLLOW;
    return sim_connections_recover_at(t) <= sim_now(t) + (is_patient ? 10 * SEARCH_SECOND : 0);
}

static bool probe_is_fair(const sim *t, const search_move *probe)
{
    const sim_options *options = search_common_options(t);
    if (!options || !options_allow_progress(t, options) ||
        !connections_recover_in_time(t, probe->verb) || has_backlog_of_syncs(t))
        return false;
    if (search_has_own_timers(t))
        return is_fair_with_own_timers(t, probe);
    if (probe->verb == MOVE_PROBE_RESIGN)
        return search_checks_quorum(t, probe->node) && search_is_healthy(t, probe->node) &&
               !search_hears_quorum(t, probe->node);
    const search_majority majority = search_majority_of(t);
    if (!majority.present || has_blocked_link(t))
        return false;
    if (probe->verb == MOVE_PROBE_WRITE)
        return keeps_sessions(options);
    if (probe->verb == MOVE_PROBE_STAY)
        return must_stay(t, probe->node, majority.present);
    if (probe->verb == MOVE_PROBE_REJOIN)
        return search_tolerates_cuts(t) && sim_has(majority.present, probe->node) &&
               must_stay(t, probe->node, sim_first_nodes(sim_nodes(t)));
    return !majority.has_cuts && healed_probe_is_fair(t, probe, majority.present);
}

/* ---- faults ------------------------------------------------------------------------------ */

/* A leader may send an empty AppendEntries about any entry of its log to any member.  The
 * move has that entry, and the commit index as its `amount`. */
static bool heartbeat_is_legal(const sim *t, const search_move *inject)
{
    const sim_view *view = sim_view_of(t, inject->node);
    sim_entry entry;
    return view->role == SIM_LEADER && sim_lifecycle_of(t, inject->node) == SIM_UP &&
           sim_has(view->voters | view->outgoing | view->learners, inject->other) &&
           (uint64_t)inject->amount <= view->commit &&
           sim_entry_of(t, inject->node, inject->entry.index, &entry) &&
           entry.term == inject->entry.term;
}

bool search_is_fair(const sim *cluster, const search_move *move)
{
    const search_verb verb = move->verb;
    if (verb == MOVE_INJECT) /* it stands for a heartbeat that was overtaken */
        return !has_ordered_links(cluster) && heartbeat_is_legal(cluster, move);
    if (verb == MOVE_TORN_CRASH) /* without a pending write, it would damage durable data */
        return sim_log_outgrows_disk(cluster, move->node);
    if (verb == MOVE_SKEW_FORWARD || verb == MOVE_SKEW_BACK || verb == MOVE_DRIFT)
        return !search_uses_leases(cluster); /* leases trust the clocks */
    if (verb == MOVE_SET_TIMEOUT) /* and they trust that all nodes wait equally long */
        return !search_uses_leases(cluster);
    return !search_is_probe(verb) || probe_is_fair(cluster, move);
}
