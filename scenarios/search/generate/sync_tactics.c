/* sync_tactics.c - see sync_tactics.h. */
#include "scenarios/search/generate/sync_tactics.h"
#include "scenarios/search/generate/steps.h"
#include "sim/outstanding.h"

/* A library may read past a torn record and leave it in its file.  That does harm only when it
 * has written behind that record, and reads the file again. */
void search_torn_and_written_again(search_generator *g)
{
    search_allow_all(g);
    calm(g);
    const sim_id id = search_one_in(g, 4) ? find_leader(g) : any_voter(g);
    for (uint32_t left = 1 + search_below(g, 2); left; left--) {
        step(g, MOVE_HOLD_DISK, id, 0);
        step(g, search_one_in(g, 4) ? MOVE_TIMEOUT : MOVE_PROPOSE, 0, 0);
        step(g, MOVE_SETTLE, 0, 0);
        step(g, MOVE_CRASH, id, 0);
        step(g, MOVE_RELEASE_DISK, id, 0);
        step(g, MOVE_RESTART, id, 0);
        settle_proposals(g, find_leader(g), 2);
    }
    reboot(g, id);
}

/* ---- a crash between two syncs ----------------------------------------------------------- */

/* Several of these in a row become one line. */
static bool complete_sync(search_generator *g, sim_id id)
{
    if (!search_add(g, (search_move){.verb = MOVE_SYNC, .node = id, .amount = 1}))
        return false;
    search_run *run = g->run;
    assert(run->moves_n > 1); /* the disk was held first */
    search_move *previous = &run->moves[run->moves_n - 2];
    if (previous->verb == MOVE_SYNC && previous->node == id) {
        previous->amount++;
        run->moves_n--;
    }
    return true;
}

/* Completes some syncs of a held disk, and returns whether another is pending.  Each has the
 * same chance to be that one.  But a thread that waits shows only one sync at a time, so their
 * number has to be guessed. */
static bool stop_between_syncs(search_generator *g, sim_id id)
{
    const sim *t = g->player.cluster;
    const uint32_t guess = 2U << search_below(g, 3);
    while (complete_sync(g, id) && sim_pending_syncs(t, id))
        if (!search_below(g, sim_thread_awaits_sync(t, id) ? guess : sim_pending_syncs(t, id)))
            return true;
    return false;
}

/* Voters may ignore a candidate until their own timers have fired. */
static sim_id elect_among(search_generator *g, sim_id id, sim_set nodes)
{
    if (!elect(g, id, nodes))
        let_time_flow(g, 1000);
    step(g, MOVE_RELEASE_NOOP, id, 0);
    step(g, MOVE_SETTLE, 0, 0);
    return search_leader_among(g->player.cluster, nodes);
}

/* The others go on without the node.  A single message can then bring it a new term, a snapshot
 * or other entries in place of its own, and a higher commit index. */
static void leave_behind(search_generator *g, sim_id id, sim_id leader)
{
    const sim_set others = all_nodes(g) & ~sim_one(id);
    step(g, MOVE_ISOLATE, id, 0);
    if (id == leader && !search_one_in(g, 8))
        propose_several(g, id, 5);
    if (id == leader || search_one_in(g, 2))
        leader = elect_among(g, one_of(g, others & ~sim_one(leader)), others);
    propose_several(g, leader, 2);
    maybe(g, 4, g->favorite_work, leader, 0);
    step(g, MOVE_SETTLE, 0, 0);
    if (maybe(g, 2, MOVE_SNAPSHOT, leader, 0) && maybe(g, 3, MOVE_PROPOSE, leader, 0))
        step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_HEAL, 0, 0);
}

/* A leader often probes first, so most steps that leave the node's log alone may pass. */
static bool interrupt_catch_up(search_generator *g, sim_id id)
{
    enum { ROUNDS = 6, ROUNDS_BY_HAND = 4 };
    const sim *t = g->player.cluster;
    const sim_entry_id old = view(g, id)->last;
    step(g, MOVE_HOLD_DISK, id, 0);
    for (int round = 0; round < ROUNDS; round++) {
        step(g, MOVE_SETTLE, 0, 0);
        const sim_id leader = search_newest_leader(t);
        if (!sim_pending_syncs(t, id)) {
            if (!leader || view(g, id)->commit >= view(g, leader)->last.index)
                return false;
            if (round < ROUNDS_BY_HAND)
                step(g, MOVE_HEARTBEAT, leader, 0);
            else
                let_time_flow(g, 200);
            step(g, MOVE_SETTLE, 0, 0);
        }
        const sim_entry_id last = view(g, id)->last;
        const uint64_t pending = sim_pending_syncs(t, id);
        if (pending && last.index == old.index && last.term == old.term &&
            !sim_thread_awaits_sync(t, id) && !search_one_in(g, 6))
            search_add(
                g, (search_move){.verb = MOVE_SYNC, .node = id, .amount = (int64_t)pending});
        else if (stop_between_syncs(g, id))
            return true;
    }
    return false;
}

/* The node takes a snapshot, votes, or appends. */
static bool interrupt_work(search_generator *g, sim_id id, sim_id leader)
{
    settle_proposals(g, leader, 3);
    if (maybe(g, 2, MOVE_PROPOSE, leader, 0)) /* a follower's log then goes beyond its commit */
        step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_HOLD_DISK, id, 0);
    if (!maybe(g, 2, MOVE_SNAPSHOT, id, 0) && !maybe(g, 2, MOVE_TIMEOUT, 0, 0))
        step(g, g->favorite_work, leader, 0);
    step(g, MOVE_SETTLE, 0, 0);
    return stop_between_syncs(g, id);
}

/* A start can accept files that do not fit together.  That shows only when the node stands for
 * election or votes before a leader has repaired it, or when it has written more and loads the
 * files again. */
static void rely_on(search_generator *g, sim_id id)
{
    if (search_one_in(g, 2)) {
        const sim_id candidate = search_one_in(g, 3) ? search_any_node(g) : id;
        elect(g, candidate, bare_majority(g, candidate) | sim_one(id));
    }
    calm(g);
    step(g, MOVE_PROPOSE, find_leader(g), 0);
    step(g, MOVE_SETTLE, 0, 0);
    if (search_one_in(g, 2))
        reboot(g, id);
    if (search_one_in(g, 4) && elect(g, id, all_nodes(g)))
        step(g, MOVE_PROPOSE, id, 0);
}

/* A store with several files must survive a crash after each of them. */
void search_crashes_between_syncs(search_generator *g)
{
    search_allow_all(g);
    for (uint32_t left = 1 + search_below(g, 3); left && !g->over; left--) {
        calm(g);
        const sim_id leader = find_leader(g);
        const sim_id id = search_one_in(g, 2) ? leader : search_any_node(g);
        const bool lags = g->nodes > 2 && !search_one_in(g, 4);
        maybe(g, 4, MOVE_SNAPSHOT, id, 0); /* so the next one has an older one to replace */
        if (lags)
            leave_behind(g, id, leader);
        if (lags ? interrupt_catch_up(g, id) : interrupt_work(g, id, leader))
            search_add(g, (search_move){.verb = MOVE_CRASH, .node = id});
        step(g, MOVE_RELEASE_DISK, id, 0);
        if (step(g, MOVE_RESTART, id, 0))
            rely_on(g, id);
    }
}
