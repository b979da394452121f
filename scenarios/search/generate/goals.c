/* goals.c - the end of a random run: it heals the cluster, and demands what Raft promises.
 *
 * A probe that is not fair in the current state is not played (fairness.c). */
#include "scenarios/search/generate/steps.h"
#include "scenarios/search/generate/upgrades.h"

static void restore_timeout(search_generator *g, sim_id id)
{
    const sim_range usual = sim_options_of(g->player.cluster)->election_timeout;
    const sim_range own = sim_node_options_of(g->player.cluster, id)->election_timeout;
    if (own.low != usual.low || own.high != usual.high)
        search_add(g, (search_move){.verb = MOVE_SET_TIMEOUT, .node = id, .timeout = usual});
}

void search_heal_all(search_generator *g)
{
    const sim *t = g->player.cluster;
    const uint64_t began = sim_seq(t);
    search_add_verb(g, MOVE_HEAL, 0, 0);
    for (sim_id id = 1; id <= g->nodes; id++) {
        if (sim_disk_mode_of(t, id) != SIM_DISK_OK || sim_disk_has_errors(t, id))
            search_add_verb(g, MOVE_MEND_DISK, id, 0);
        if (sim_app_is_failing(t, id))
            search_add_verb(g, MOVE_MEND_APP, id, 0);
        if (sim_lifecycle_of(t, id) != SIM_UP && !search_add_verb(g, MOVE_RESTART, id, 0))
            search_add_verb(g, MOVE_RESUME, id, 0);
        if (sim_is_preempted(t, id))
            search_add_verb(g, MOVE_PROCEED, id, 0);
        if (sim_disk_is_held(t, id))
            search_add_verb(g, MOVE_RELEASE_DISK, id, 0);
        if (sim_persisted_is_held(t, id))
            search_add_verb(g, MOVE_RELEASE_PERSISTED, id, 0);
        if (sim_noop_is_held(t, id))
            search_add_verb(g, MOVE_RELEASE_NOOP, id, 0);
        for (sim_id other = 1; other <= g->nodes; other++)
            if (other != id && sim_is_held(t, id, other))
                search_add_verb(g, MOVE_RELEASE, id, other);
        if (sim_has(sim_halted_since(t, began), id)) /* for an error that it had got earlier */
            search_add_verb(g, MOVE_RESTART, id, 0);
        restore_timeout(g, id);
    }
}

/* ---- faults that last -------------------------------------------------------------------- */

/* Takes away as many servers as the quorum can spare. */
static void remove_minority(search_generator *g)
{
    const sim_set minority = all_nodes(g) & ~bare_majority(g, search_any_node(g));
    if (minority && search_one_in(g, 2)) {
        search_add(g, (search_move){.verb = MOVE_PARTITION, .nodes = minority});
        return;
    }
    for (sim_id id = 0; (id = sim_next(minority, id));)
        step(g, search_one_in(g, 2) ? MOVE_CRASH : MOVE_ISOLATE, id, 0);
}

/* Cuts links of one server: in one direction, or some of them in both. */
static void cut_partly(search_generator *g, sim_id id)
{
    enum { INBOUND, OUTBOUND, BOTH };
    const uint32_t direction = search_below(g, 3);
    const sim_set voters = view(g, id)->voters;
    sim_set peers = all_nodes(g) & (search_one_in(g, 2) ? voters : ~(sim_set)0);
    if (direction == BOTH || search_one_in(g, 3))
        peers &= ~sim_one(another_node(g, id));
    for (sim_id other = 0; (other = sim_next(peers & ~sim_one(id), other));) {
        if (direction != OUTBOUND)
            step(g, MOVE_CUT, other, id);
        if (direction != INBOUND)
            step(g, MOVE_CUT, id, other);
    }
}

/* A removed server that still takes itself for a voter may disrupt the others (thesis 4.2.3).
 * An operator would stop it. */
static void stop_outsiders(search_generator *g, sim_id leader)
{
    const sim_set outsiders = all_nodes(g) & ~search_members(view(g, leader));
    for (sim_id id = 0; (id = sim_next(outsiders & ~sim_one(leader), id));)
        if (sim_has(view(g, id)->voters | view(g, id)->outgoing, id))
            step(g, MOVE_CRASH, id, 0);
}

/* A new leader fails for good, before it has repaired the log of the former one.  The majority
 * that is left needs that server. */
static void fail_during_takeover(search_generator *g)
{
    const sim_id old = find_leader(g), next = another_node(g, old);
    step(g, MOVE_ISOLATE, old, 0);
    propose_several(g, old, 5);
    if (elect(g, next, all_nodes(g) & ~sim_one(old))) {
        maybe(g, 3, MOVE_PROPOSE, next, 0);
        step(g, MOVE_SETTLE, 0, 0);
    }
    search_heal_all(g);
    sim_set minority = all_nodes(g) & ~bare_majority(g, old);
    if (minority && !sim_has(minority, next))
        minority ^= sim_one(one_of(g, minority)) | sim_one(next);
    for (sim_id id = 0; (id = sim_next(minority, id));)
        step(g, MOVE_CRASH, id, 0);
}

/* ---- goals of an idle leader ------------------------------------------------------------- */

/* Returns the leader, or 0. */
static sim_id exchange_heartbeats(search_generator *g)
{
    const sim *t = g->player.cluster;
    const sim_id leader = search_newest_leader(t);
    if (leader)
        step(g, MOVE_HEARTBEAT, leader, 0);
    step(g, MOVE_SETTLE, 0, 0);
    return search_newest_leader(t);
}

static void demand_reads(search_generator *g, sim_id leader)
{
    const bool all_answer = sim_engine_of(g->player.cluster)->can & SIM_CAN_FOLLOWER_READS;
    for (sim_id id = 1; id <= g->nodes; id++)
        if (step(g, all_answer || id == leader ? MOVE_PROBE_ANSWER : MOVE_PROBE_REDIRECT, id,
                 0))
            step(g, MOVE_SETTLE, 0, 0);
}

static void demand_answer_to_write(search_generator *g, sim_id leader)
{
    step(g, MOVE_PROBE_PROPOSE, search_one_in(g, 4) ? leader : another_node(g, leader), 0);
}

static void demand_change(search_generator *g, sim_id leader)
{
    static const search_verb probes[MOVE_COUNT] = {
        [MOVE_ADD] = MOVE_PROBE_JOIN,        [MOVE_ADD_LEARNER] = MOVE_PROBE_JOIN_LEARNER,
        [MOVE_PROMOTE] = MOVE_PROBE_PROMOTE, [MOVE_DEMOTE] = MOVE_PROBE_DEMOTE,
        [MOVE_REMOVE] = MOVE_PROBE_REMOVE,
    };
    const sim_set voters = (sim_random_next(&g->random) & all_nodes(g)) | sim_one(leader);
    const search_move joint = {.verb = MOVE_PROBE_RECONFIGURE, .node = leader, .nodes = voters};
    if (search_one_in(g, 4) && voters != view(g, leader)->voters && search_add(g, joint))
        return;
    const sim_set others = all_nodes(g) & ~view(g, leader)->voters;
    const sim_id who =
        others && search_one_in(g, 2) ? one_of(g, others) : another_node(g, leader);
    const search_move effect = search_effect_probe(g->player.cluster, leader);
    if (!step(g, probes[change_for(g, leader, who)], leader, who) || !search_add(g, effect))
        return;
    /* A new voter must also be able to lead. */
    if (sim_has(view(g, leader)->voters, who) && search_one_in(g, 2) &&
        exchange_heartbeats(g) == leader)
        step(g, MOVE_PROBE_HANDOVER, leader, who);
}

static void demand_handover(search_generator *g, sim_id leader)
{
    const sim_id next = another_node(g, leader);
    step(g, search_one_in(g, 2) ? MOVE_PROBE_HANDOVER : MOVE_PROBE_BUSY_HANDOVER, leader, next);
}

/* With pre-vote and check-quorum, a follower's bad links must not cost the leader its office.
 */
static void demand_stability(search_generator *g, sim_id leader)
{
    if (g->nodes < 3 || !search_tolerates_cuts(g->player.cluster)) {
        step(g, MOVE_PROBE_STAY, leader, 0);
        return;
    }
    const sim_id follower = another_node(g, leader);
    if (!maybe(g, 3, MOVE_ISOLATE, follower, 0) && !maybe(g, 2, MOVE_CUT, leader, follower))
        cut_partly(g, follower);
    if (!step(g, MOVE_PROBE_REJOIN, leader, 0))
        step(g, MOVE_HEAL, 0, 0);
}

static void demand_service(search_generator *g)
{
    static void (*const goals[])(search_generator *, sim_id) = {
        demand_reads,    demand_reads,     demand_change,
        demand_change,   demand_change,    demand_handover,
        demand_handover, demand_stability, demand_answer_to_write,
    };
    for (uint32_t left = 1 + search_below(g, 2); left && !g->over; left--) {
        const sim_id leader = exchange_heartbeats(g);
        if (!leader)
            return;
        stop_outsiders(g, leader);
        if (search_tolerates_cuts(g->player.cluster) && search_one_in(g, 3))
            demand_stability(g, leader);
        else
            goals[search_below(g, COUNT(goals))](g, leader);
    }
}

/* ---- goals of any leader ----------------------------------------------------------------- */

/* The present servers that are members in every view, and so under any leader. */
static sim_set certain_members(const search_generator *g)
{
    const sim_set present = search_majority_of(g->player.cluster).present;
    sim_set members = present;
    for (sim_id id = 0; (id = sim_next(present, id));)
        if (sim_has(search_members(view(g, id)), id))
            members &= search_members(view(g, id));
    return members;
}

/* A new write makes a leader send, commit and apply, which repairs much by the way. */
static void demand_recovery_without_write(search_generator *g)
{
    search_add(g, (search_move){.verb = MOVE_PROBE_FOLLOW, .nodes = certain_members(g)});
    step(g, MOVE_SETTLE, 0, 0);
    const sim_id leader = search_newest_leader(g->player.cluster);
    if (!leader)
        return;
    const sim_view *l = view(g, leader);
    if (l->outgoing)
        search_add(g, (search_move){.verb = MOVE_PROBE_LEAVE_JOINT,
                                    .nodes = l->voters,
                                    .outgoing = l->outgoing});
    step(g, MOVE_PROBE_CATCH_UP, 0, 0);
}

void search_demand_recovery(search_generator *g)
{
    const uint32_t noise = g->noise;
    g->noise = 0;
    search_heal_all(g);
    demand_recovery_without_write(g);
    g->noise = noise;
}

/* A write meets a membership change, lost messages or a failing server.  No later write helps
 * it along. */
static void demand_last_write(search_generator *g)
{
    const sim_id leader = find_leader(g), other = another_node(g, leader);
    if (!search_one_in(g, 3))
        step(g, change_for(g, leader, other), leader, other);
    else
        give_work(g, leader);
    if (!step(g, MOVE_NAMED_PROPOSE, leader, 0))
        return;
    if (!maybe(g, 2, MOVE_DELIVER, leader, other))
        exchange(g, leader, other);
    if (!maybe(g, 2, MOVE_CRASH, other, 0))
        maybe(g, 2, MOVE_DROP_ALL, 0, 0);
    step(g, MOVE_SETTLE, 0, 0);
    const uint64_t write = scenario_session_request(g->player.session, "probe");
    const search_move finish = search_finish_probe(g->player.cluster, write);
    if (search_is_probe(finish.verb))
        search_add(g, finish);
}

static void demand_progress_under_cuts(search_generator *g)
{
    if (search_one_in(g, 2))
        step(g, MOVE_PROBE_WRITE, 0, 0);
    const sim_id leader = search_newest_leader(g->player.cluster);
    cut_partly(g, leader && !search_one_in(g, 3) ? leader : search_any_node(g));
    if (g->nodes > 4 && search_one_in(g, 2))
        cut_partly(g, search_any_node(g));
    if (leader)
        maybe(g, 3, MOVE_PROBE_RESIGN, leader, 0);
    step(g, MOVE_PROBE_WRITE, 0, 0);
}

/* Moves a clock to just before a 32-bit count of microseconds or milliseconds overflows. */
static void approach_overflow(search_generator *g, sim_id id)
{
    int64_t limit = INT64_C(1) << (31 + search_below(g, 2));
    limit *= search_one_in(g, 2) ? SEARCH_MS : 1;
    const int64_t ms =
        (limit - (int64_t)sim_now(g->player.cluster)) / SEARCH_MS - search_below(g, 300);
    if (ms > 0)
        search_add(
            g, (search_move){.verb = MOVE_SKEW_FORWARD, .node = id, .amount = ms * SEARCH_MS});
}

/* The last goal leaves a fault or a long log behind. */
static void demand_last_goal(search_generator *g, sim_id leader)
{
    if (search_one_in(g, 4))
        approach_overflow(g, leader);
    const sim_id other = another_node(g, leader);
    if (search_one_in(g, 2)) {
        maybe(g, 2, MOVE_ISOLATE, other, 0);
        step(g, MOVE_PROBE_ADD, leader, other);
    } else if (search_one_in(g, 2) && !g->slow_disk) {
        maybe(g, 2, MOVE_PROPOSE, leader, 0);
        maybe(g, 2, MOVE_DROP, leader, other);
        step(g, MOVE_PROBE_TRANSFER, leader, other);
    } else {
        if (!maybe(g, 2, MOVE_ISOLATE, leader, 0))
            cut_partly(g, leader);
        step(g, MOVE_PROBE_RESIGN, leader, 0);
    }
}

/* Servers without a vote must not keep a leader in office.  Returns whether it has tried. */
static bool demand_resignation_among_learners(search_generator *g, sim_id leader)
{
    const sim_view *l = view(g, leader);
    const search_move apart = {.verb = MOVE_PARTITION, .nodes = l->learners | sim_one(leader)};
    if (!l->learners || sim_count(l->voters) < 2 || !search_one_in(g, 4) ||
        !search_add(g, apart))
        return false;
    step(g, MOVE_PROBE_RESIGN, leader, 0);
    return true;
}

void search_demand_goals(search_generator *g)
{
    search_allow_all(g);
    search_heal_all(g);
    search_upgrade_before_goals(g);
    if (g->nodes > 2 && search_tolerates_cuts(g->player.cluster) && search_one_in(g, 4)) {
        demand_progress_under_cuts(g);
        return;
    }
    if (g->mixing && g->nodes > 2 && search_one_in(g, 4))
        search_upgrade_too_fast(g);
    else if (g->nodes > 1 && search_one_in(g, 10))
        demand_last_write(g);
    else if (g->nodes > 2 && search_one_in(g, 16))
        fail_during_takeover(g);
    else if (g->nodes > 3 && search_one_in(g, 5))
        remove_minority(g);
    else if (!maybe(g, 6, MOVE_CRASH, 0, 0))
        maybe(g, 6, MOVE_ISOLATE, 0, 0);
    if (search_one_in(g, 2)) {
        demand_recovery_without_write(g);
        if (!search_one_in(g, 3))
            demand_service(g);
    } else if (search_one_in(g, 8)) {
        search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = SEARCH_SECOND / 2});
        step(g, MOVE_PROBE_READ, 0, 0);
    }
    if (!step(g, MOVE_PROBE_WRITE, 0, 0))
        step(g, MOVE_SETTLE, 0, 0);
    maybe(g, 2, MOVE_PROBE_CATCH_UP, 0, 0);
    const sim_id leader = search_newest_leader(g->player.cluster);
    if (leader && demand_resignation_among_learners(g, leader))
        return;
    if (leader && search_one_in(g, 3))
        demand_last_goal(g, leader);
    else if (search_one_in(g, 4))
        demand_service(g);
}
