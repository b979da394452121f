/* fairness.c - which faults Raft must survive, and when it must make progress.
 *
 * The generator and the shrinker both obey these rules, so neither can blame a correct engine.
 */
#include "scenarios/search/moves.h"

#include <string.h>

sim_id search_newest_leader(const sim *cluster)
{
    sim_id leader = 0;
    for (sim_id id = (sim_id)sim_nodes(cluster); id; id--) {
        const sim_view *v = sim_view_of(cluster, id);
        if (v->role == SIM_LEADER && (!leader || v->term > sim_view_of(cluster, leader)->term))
            leader = id;
    }
    return leader;
}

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

/* NULL if the nodes differ.  That is a standing fault: a node with a short timeout, for
 * example, can depose every leader. */
static const sim_options *common_options(const sim *t)
{
    const sim_options *first = sim_node_options_of(t, 1);
    for (sim_id id = 2; id <= (sim_id)sim_nodes(t); id++) {
        const sim_options *o = sim_node_options_of(t, id);
        if (o != first && memcmp(o, first, sizeof *o) != 0)
            return NULL;
    }
    return first;
}

/* ---- healed clusters --------------------------------------------------------------------- */

/* The nodes that are neither crashed nor isolated. */
static sim_set present_nodes(const sim *t)
{
    const uint32_t nodes = sim_nodes(t);
    sim_set present = 0;
    for (sim_id id = 1; id <= nodes; id++) {
        bool linked = nodes == 1;
        for (sim_id other = 1; other <= nodes && !linked; other++)
            linked =
                other != id && (sim_reachable(t, id, other) || sim_reachable(t, other, id));
        if (linked && sim_lifecycle_of(t, id) != SIM_CRASHED)
            present |= sim_one(id);
    }
    return present;
}

bool search_is_healthy(const sim *t, sim_id id)
{
    return sim_lifecycle_of(t, id) == SIM_UP && !sim_disk_is_held(t, id) &&
           !sim_persisted_is_held(t, id) && sim_disk_mode_of(t, id) == SIM_DISK_OK &&
           !sim_app_is_failing(t, id) && !sim_noop_is_held(t, id);
}

/* For an election.  A node that knows no membership yet demands nothing. */
static bool is_quorum(sim_set nodes, const sim_view *v)
{
    return !v->voters || sim_is_quorum(nodes, v->voters, v->outgoing, false);
}

/* During a membership change, the only nodes with the newest entries may not be voters.  Then
 * no present node can win an election. */
static bool can_elect(const sim *t, sim_set present)
{
    for (sim_id id = 0; (id = sim_next(present, id));) {
        const sim_view *v = sim_view_of(t, id);
        sim_set supporters = 0;
        for (sim_id other = 0; (other = sim_next(present, other));) {
            const sim_entry_id last = sim_view_of(t, other)->last;
            if (last.term < v->last.term ||
                (last.term == v->last.term && last.index <= v->last.index))
                supporters |= sim_one(other);
        }
        if (sim_has(v->voters | v->outgoing, id) && is_quorum(supporters, v))
            return true;
    }
    return false;
}

bool search_is_healed(const sim *cluster)
{
    const sim_set present = present_nodes(cluster);
    for (sim_id id = 0; (id = sim_next(present, id));) {
        if (!search_is_healthy(cluster, id))
            return false;
        for (sim_id other = 0; (other = sim_next(present & ~sim_one(id), other));)
            if (!sim_reachable(cluster, id, other) || sim_is_held(cluster, id, other) ||
                sim_link_is_degraded(cluster, id, other))
                return false;
    }
    for (sim_id id = 1; id <= (sim_id)sim_nodes(cluster); id++)
        if (!is_quorum(present, sim_view_of(cluster, id)))
            return false;
    return common_options(cluster) && can_elect(cluster, present);
}

/* ---- probes ------------------------------------------------------------------------------ */

static sim_us hop_time(const sim_options *o)
{
    return o->latency.high + o->disk_latency.high + o->persisted_latency.high;
}

/* A starting scenario can set options under which Raft promises no progress, or none within
 * the probes' time limits. */
static bool options_allow_progress(const sim_options *o)
{
    const sim_range timeout = o->election_timeout;
    return timeout.high <= SEARCH_SECOND && timeout.high >= timeout.low + timeout.low / 2 &&
           hop_time(o) + o->heartbeat < timeout.low && !o->log_max;
}

/* All present nodes agree with this leader, so none is about to depose it. */
static bool is_undisputed(const sim *t, sim_id leader)
{
    const sim_set present = present_nodes(t);
    const sim_view *l = sim_view_of(t, leader);
    for (sim_id id = 0; (id = sim_next(present, id));) {
        const sim_view *v = sim_view_of(t, id);
        const bool is_member = sim_has(l->voters | l->learners, id);
        if (is_member ? v->term != l->term || v->leader != leader || v->voters != l->voters
                      : sim_has(v->voters | v->outgoing, id))
            return false;
    }
    return l->role == SIM_LEADER && sim_has(present & l->voters, leader) && !l->outgoing &&
           l->config_index <= l->commit && !l->transferring_to;
}

/* A transfer has one election timeout.  It must succeed only if the target lacks few entries,
 * messages are fast, and no other election is about to start. */
static bool transfer_must_succeed(const sim *t, sim_id leader, sim_id target)
{
    const sim_options *o = sim_node_options_of(t, leader);
    const sim_view *l = sim_view_of(t, leader);
    const sim_set peers = l->voters & present_nodes(t) & ~sim_one(leader);
    for (sim_id id = 0; (id = sim_next(peers, id));) {
        const sim_view *v = sim_view_of(t, id);
        if (sim_deadline(t, id, SIM_TIMER_ELECTION) <
                sim_now(t) + o->heartbeat + 4 * hop_time(o) ||
            v->last.term != l->term || v->last.index + 1 < l->last.index ||
            v->last.index < l->snapshot.index)
            return false;
    }
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &queued);)
        if (queued.delayed || queued.sent + hop_time(o) < sim_now(t) ||
            queued.due > queued.sent + o->latency.high)
            return false;
    return sim_has(peers, target) &&
           sim_deadline(t, leader, SIM_TIMER_HEARTBEAT) > sim_now(t) && !o->snapshot_every &&
           o->heartbeat + 12 * hop_time(o) < o->election_timeout.low;
}

/* An engine that limits the catch-up of a new voter must give up on an absent one.  Any other
 * engine may wait for it indefinitely. */
static bool limits_catch_up(const sim *t)
{
    return !sim_engine_cannot(sim_engine_of(t), SIM_NEEDS_CATCH_UP_ROUNDS);
}

/* On an ordered link, a message that was sent while the link was very slow still holds up all
 * later ones.  A delay of up to a second leaves enough of a probe's time. */
static bool has_blocked_link(const sim *t)
{
    sim_queued_message queued;
    for (uint64_t cursor = 0;
         sim_engine_of(t)->ordered_links && sim_queue_next(t, &cursor, &queued);)
        if (queued.due > sim_now(t) + SEARCH_SECOND)
            return true;
    return false;
}

static bool probe_is_fair(const sim *t, const search_move *m)
{
    const sim_options *o = common_options(t);
    if (!o || !options_allow_progress(o))
        return false;
    if (m->verb == MOVE_PROBE_RESIGN)
        return (o->check_quorum == SIM_ON || sim_engine_of(t)->always_checks_quorum) &&
               search_is_healthy(t, m->node) && !sim_has(present_nodes(t), m->node) &&
               sim_view_of(t, m->node)->voters &&
               !sim_has_quorum_of(sim_one(m->node), sim_view_of(t, m->node)->voters,
                                  sim_engine_of(t)->commits_with_half);
    if (!search_is_healed(t) || has_blocked_link(t))
        return false;
    if (m->verb == MOVE_PROBE_WRITE) /* its session must not expire */
        return o->sessions_max >= 100 && !o->session_ttl;
    if (m->verb == MOVE_PROBE_CATCH_UP) {
        const sim_id leader = search_newest_leader(t);
        return leader && present_nodes(t) == sim_first_nodes(sim_nodes(t));
    }
    if (!is_undisputed(t, m->node))
        return false;
    if (m->verb == MOVE_PROBE_ADD)
        return limits_catch_up(t) || sim_has(present_nodes(t), m->other);
    return m->verb == MOVE_PROBE_READ || transfer_must_succeed(t, m->node, m->other);
}

/* While a new server catches up, the pending change is not yet visible in the log.  Other
 * libraries may also abort a transfer, for example after a lost message (thesis 3.10). */
static bool may_abort_transfer(const sim *t, uint64_t id)
{
    sim_request request;
    return sim_request_of(t, id, &request) && request.answer &&
           (sim_engine_of(t) != &sim_engine_native ||
            strcmp(request.answer, "change_in_progress") == 0);
}

/* Some libraries let a server refuse a snapshot whose membership lacks it.  A new server then
 * waits until the application takes a newer snapshot. */
static bool awaits_newer_snapshot(const sim *t)
{
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++) {
        const sim_view *v = sim_view_of(t, id);
        const sim_set members = (v->voters | v->outgoing | v->learners) & present_nodes(t);
        for (sim_id other = 0; (other = sim_next(members, other));)
            if (sim_view_of(t, other)->commit < v->snapshot.index &&
                v->snapshot.index < v->config_index)
                return true;
    }
    return false;
}

/* A clock that a starting scenario has set far back still holds up its node's timers. */
static bool has_delayed_timer(const sim *t)
{
    const sim_us latest = sim_now(t) + 2 * sim_node_options_of(t, 1)->election_timeout.high;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        for (sim_timer timer = 0; timer < SIM_TIMER_COUNT; timer++)
            if (sim_deadline(t, id, timer) > latest && sim_deadline(t, id, timer) != SIM_US_MAX)
                return true;
    return false;
}

const char *search_stuck_reason(const sim *cluster, const search_move *probe, uint64_t term,
                                uint64_t request)
{
    const sim_view *v = probe->node ? sim_view_of(cluster, probe->node) : NULL;
    const bool still_leads = v && v->role == SIM_LEADER && v->term == term;
    const bool has_leader = search_newest_leader(cluster);
    if (awaits_newer_snapshot(cluster) || has_delayed_timer(cluster))
        return NULL;
    if (probe->verb == MOVE_PROBE_RESIGN)
        return probe_is_fair(cluster, probe) ? "an isolated leader does not step down" : NULL;
    /* A pending membership change may have made an absent node necessary in the meantime. */
    const bool healed = search_is_healed(cluster);
    if (probe->verb == MOVE_PROBE_ADD)
        return still_leads && (healed || limits_catch_up(cluster))
                   ? "a membership change is never answered"
                   : NULL;
    if (!healed)
        return NULL;
    if (probe->verb == MOVE_PROBE_READ)
        return still_leads ? "a read is never answered" : NULL;
    if (probe->verb == MOVE_PROBE_TRANSFER)
        return may_abort_transfer(cluster, request) ? NULL : "a leadership transfer fails";
    if (!has_leader)
        return "no leader is elected";
    return probe->verb == MOVE_PROBE_WRITE ? "a write is never answered"
                                           : "a member never catches up";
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
        return !sim_engine_of(cluster)->ordered_links && heartbeat_is_legal(cluster, move);
    if (verb == MOVE_TORN_CRASH) /* without a pending write, it would damage durable data */
        return sim_durable_last(cluster, move->node) <
               sim_view_of(cluster, move->node)->last.index;
    if (verb == MOVE_SKEW_FORWARD || verb == MOVE_SKEW_BACK || verb == MOVE_DRIFT)
        return !search_uses_leases(cluster); /* leases trust the clocks */
    if (verb == MOVE_SET_TIMEOUT) /* and they trust that all nodes wait equally long */
        return !search_uses_leases(cluster);
    return !search_is_probe(verb) || probe_is_fair(cluster, move);
}
