/* snapshot_tactics.c - see snapshot_tactics.h. */
#include "scenarios/search/generate/snapshot_tactics.h"
#include "scenarios/search/generate/steps.h"

/* The follower's snapshot comes, perhaps while its disk stalls.  Then its reply to the next
 * entries is lost, or it times out or restarts. */
static void catch_up_roughly(search_generator *g, sim_id leader, sim_id follower)
{
    const search_verb stall = search_one_in(g, 2) ? MOVE_HOLD_DISK : MOVE_HOLD_PERSISTED;
    step(g, MOVE_HEARTBEAT, leader, 0);
    if (search_one_in(g, 3)) {
        exchange(g, leader, follower);
        step(g, stall, follower, 0);
    }
    step(g, MOVE_SETTLE, 0, 0);
    if (search_one_in(g, 2)) {
        step(g, search_one_in(g, 2) ? g->favorite_work : MOVE_PROPOSE, leader, 0);
        deliver_on_link(g, leader, follower, 1);
        step(g, MOVE_DROP, follower, leader);
    } else if (!maybe(g, 2, MOVE_TIMEOUT, follower, 0) && search_one_in(g, 2)) {
        reboot(g, follower);
    }
    step(g, stall == MOVE_HOLD_DISK ? MOVE_RELEASE_DISK : MOVE_RELEASE_PERSISTED, follower, 0);
}

/* A snapshot reaches a former leader whose own entries go beyond it (thesis 5.1). */
void search_snapshot_over_tail(search_generator *g)
{
    const sim_id old = find_leader(g);
    const sim_id next = another_node(g, old);
    step(g, MOVE_ISOLATE, old, 0);
    propose_several(g, old, 3);
    propose_several(g, old, 3);
    if (!elect(g, next, all_nodes(g) & ~sim_one(old)))
        return;
    maybe(g, 2, MOVE_PROPOSE, next, 0);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_SNAPSHOT, next, 0);
    maybe(g, 2, MOVE_PROPOSE, next, 0);
    step(g, MOVE_HEAL, 0, 0);
    catch_up_roughly(g, next, old);
}

/* Lets the leader commit entries without the follower, and compact them. */
static void compact_without(search_generator *g, sim_id leader, sim_id follower)
{
    step(g, MOVE_CUT, leader, follower);
    settle_proposals(g, leader, 3);
    step(g, MOVE_SNAPSHOT, leader, 0);
    step(g, MOVE_HEAL, 0, 0);
}

static bool has_snapshot_for(const search_generator *g, sim_id id)
{
    const sim_engine *engine = sim_engine_of(g->player.cluster);
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(g->player.cluster, &cursor, &queued);)
        if (queued.message->to == id &&
            sim_message_kind_of(engine, queued.message->type).topic == SIM_RPC_SNAPSHOT)
            return true;
    return false;
}

/* Stops when the leader has sent the follower a snapshot, and returns whether it has. */
static bool provoke_snapshot(search_generator *g, sim_id leader, sim_id follower)
{
    step(g, MOVE_HEARTBEAT, leader, 0);
    for (int rounds = 4; rounds && !has_snapshot_for(g, follower); rounds--) {
        deliver_on_link(g, leader, follower, count_on_link(g, leader, follower));
        deliver_on_link(g, follower, leader, count_on_link(g, follower, leader));
    }
    return has_snapshot_for(g, follower);
}

/* A follower's disk stalls with entries or a snapshot.  Meanwhile it gets a newer snapshot, or
 * the leader changes. */
void search_snapshot_while_writing(search_generator *g)
{
    const sim_id leader = find_leader(g), id = another_node(g, leader);
    const search_verb stall = search_one_in(g, 2) ? MOVE_HOLD_DISK : MOVE_HOLD_PERSISTED;
    compact_without(g, leader, id);
    if (search_one_in(g, 3)) {
        settle_heartbeat(g, leader);
        step(g, MOVE_PROPOSE, leader, 0);
    } else {
        provoke_snapshot(g, leader, id);
    }
    step(g, stall, id, 0);
    step(g, MOVE_SETTLE, 0, 0);
    sim_id next = leader;
    if (!search_one_in(g, 3))
        compact_without(g, leader, id);
    if (search_one_in(g, 2)) {
        reboot(g, leader);
        next = another_node(g, id);
        elect(g, next, all_nodes(g));
    }
    for (int beats = 2; beats; beats--)
        settle_heartbeat(g, next);
    step(g, stall == MOVE_HOLD_DISK ? MOVE_RELEASE_DISK : MOVE_RELEASE_PERSISTED, id, 0);
}

/* A snapshot is lost, or a copy of it arrives when the follower has gone beyond it. */
void search_late_snapshot(search_generator *g)
{
    const sim_id leader = find_leader(g), id = another_node(g, leader);
    compact_without(g, leader, id);
    if (!provoke_snapshot(g, leader, id) || maybe(g, 3, MOVE_DROP_ALL, 0, 0))
        return;
    const uint32_t originals = count_on_link(g, leader, id);
    if (!step(g, MOVE_DUPLICATE_LINK, leader, id))
        return;
    deliver_on_link(g, leader, id, originals);
    step(g, MOVE_HOLD_TYPE, leader, id);
    settle_proposals(g, leader, 2);
    maybe(g, 2, MOVE_SNAPSHOT, id, 0);
    maybe(g, 2, MOVE_PROPOSE, leader, 0);
    maybe(g, 2, MOVE_DELIVER, leader, id);
    step(g, MOVE_RELEASE, leader, id);
    step(g, MOVE_SETTLE, 0, 0);
}

/* Two candidates compete for a voter that lags.  The winner's snapshot reaches it before the
 * loser's request does. */
void search_snapshot_after_vote(search_generator *g)
{
    const sim_id leader = find_leader(g);
    const sim_id voter = another_node(g, leader);
    const sim_id rival = another_node(g, voter);
    step(g, MOVE_ISOLATE, voter, 0);
    step(g, MOVE_PROPOSE, leader, 0);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_SNAPSHOT, leader, 0);
    reboot(g, leader);
    step(g, MOVE_HEAL, 0, 0);
    become_candidate(g, leader);
    become_candidate(g, rival);
    exchange(g, leader, voter);
    step(g, MOVE_DELIVER, rival, voter);
    maybe(g, 2, MOVE_SETTLE, 0, 0);
}

/* A follower compacts entries that its leader sends again, because its replies were lost.  A
 * leader that sends each entry only once needs a copy of its message for that. */
void search_append_into_snapshot(search_generator *g)
{
    const sim_id leader = find_leader(g);
    const sim_id follower = another_node(g, leader);
    const sim_us heartbeat = sim_options_of(g->player.cluster)->heartbeat;
    step(g, MOVE_CUT, follower, leader);
    propose_several(g, leader, 2);
    const uint32_t originals = count_on_link(g, leader, follower);
    if (maybe(g, 2, MOVE_DUPLICATE_LINK, leader, follower)) {
        deliver_on_link(g, leader, follower, originals);
        search_add(g, (search_move){.verb = MOVE_DELAY,
                                    .node = leader,
                                    .other = follower,
                                    .amount = (int64_t)heartbeat + SEARCH_MS});
    }
    step(g, MOVE_SETTLE, 0, 0);
    settle_heartbeat(g, leader);
    step(g, MOVE_SNAPSHOT, follower, 0);
    step(g, MOVE_HEAL, 0, 0);
    propose_several(g, leader, 2);
    maybe(g, 2, MOVE_DROP, leader, follower); /* a leader that runs ahead has to fall back */
    step(g, MOVE_HEARTBEAT, leader, 0);
    settle_among(g, bare_majority(g, leader) | sim_one(follower));
}
