/* caller_tactics.c - sends every kind of request to nodes in every role.
 *
 * The other tactics ask a leader, because that builds up the state that they aim at.  But a
 * real caller asks whichever node it reaches: an operator promotes a server at a follower, or a
 * client reads at a node that was removed.  Libraries handle each role on a path of its own,
 * and those paths are rarely tested.
 *
 * So a run chooses a standing, such as "learner", brings a node there if none is, and gives it
 * requests of many kinds.  Mostly it is the run's last tactic.  The node then has a history,
 * and what the earlier tactics find does not depend on this one. */
#include "scenarios/search/generate/caller_tactics.h"
#include "scenarios/search/generate/race_tactics.h"
#include "scenarios/search/generate/steps.h"
#include "sim/base/hash.h"

#include <string.h>

/* ---- whom to ask ------------------------------------------------------------------------- */

/* Each returns a node that it has tried to bring into one standing, or 0. */
typedef sim_id standing(search_generator *g, sim_id leader);

static sim_id any_of(search_generator *g, sim_set nodes)
{
    return nodes & all_nodes(g) ? one_of(g, nodes) : 0;
}

static sim_id follower(search_generator *g, sim_id leader)
{
    return any_of(g, view(g, leader)->voters & ~sim_one(leader));
}

static sim_id candidate(search_generator *g, sim_id leader)
{
    const sim_id id = follower(g, leader);
    if (id && !maybe(g, 2, MOVE_TIMEOUT, id, 0)) /* with pre-vote, that is a role of its own */
        become_candidate(g, id);
    return id;
}

/* The leader may also be one that is handing over, or that has been replaced. */
static sim_id unsettled_leader(search_generator *g, sim_id leader)
{
    const sim_id next = follower(g, leader);
    if (next && !maybe(g, 2, MOVE_TRANSFER, leader, next) && search_one_in(g, 2))
        elect(g, next, all_nodes(g) & ~sim_one(leader));
    return leader;
}

/* The node has learned of the change, or not yet. */
static sim_id change_role(search_generator *g, search_verb verb, sim_id leader, sim_id who)
{
    if (!who || !step(g, verb, leader, who))
        return 0;
    if (search_one_in(g, 4))
        exchange(g, leader, who);
    else if (step(g, MOVE_SETTLE, 0, 0) && step(g, MOVE_HEARTBEAT, leader, 0))
        step(g, MOVE_SETTLE, 0, 0);
    return who;
}

/* A spare that has not joined yet, or a node that was removed earlier. */
static sim_id outsider(search_generator *g, sim_id leader)
{
    return any_of(g, ~search_members(view(g, leader)));
}

static sim_id learner(search_generator *g, sim_id leader)
{
    sim_id id = any_of(g, view(g, leader)->learners);
    if (!id)
        id = change_role(g, MOVE_ADD_LEARNER, leader, outsider(g, leader));
    return id ? id : change_role(g, MOVE_DEMOTE, leader, follower(g, leader));
}

/* That may be the leader itself. */
static sim_id removed(search_generator *g, sim_id leader)
{
    const sim_set members = search_members(view(g, leader));
    return sim_count(members) > 1 ? change_role(g, MOVE_REMOVE, leader, any_of(g, members)) : 0;
}

/* ---- what to ask ------------------------------------------------------------------------- */

static void ask(search_generator *g, sim_id id)
{
    static const search_verb requests[] = {
        MOVE_PROPOSE,  MOVE_RETRY,       MOVE_READ,        MOVE_LEASE_READ,
        MOVE_TRANSFER, MOVE_ADD,         MOVE_ADD_LEARNER, MOVE_PROMOTE,
        MOVE_DEMOTE,   MOVE_REMOVE,      MOVE_RECONFIGURE, MOVE_ENTER_JOINT,
        MOVE_SNAPSHOT, MOVE_LEAVE_JOINT, MOVE_CAMPAIGN,    MOVE_STEP_DOWN,
    };
    const uint32_t first = search_below(g, COUNT(requests));
    for (uint32_t i = 0; i < COUNT(requests); i++) {
        const search_verb verb = requests[(first + i) % COUNT(requests)];
        if (search_one_in(g, 2))
            continue;
        if (verb == MOVE_RETRY) { /* a session's client chooses the first node itself */
            search_add(g, (search_move){.verb = MOVE_REQUEST});
            search_add(g, (search_move){.verb = MOVE_RETRY, .node = id});
        } else {
            step(g, verb, id, 0);
        }
        maybe(g, 8, MOVE_SETTLE, 0, 0);
    }
}

/* A request that was wrongly kept shows when its node leads, stops or starts again. */
static void follow_up(search_generator *g, sim_id id)
{
    if (search_one_in(g, 4))
        elect(g, id, all_nodes(g));
    else if (maybe(g, 4, MOVE_SHUTDOWN, id, 0))
        step(g, MOVE_RESTART, id, 0);
    step(g, MOVE_SETTLE, 0, 0);
}

/* ---- when to ask ------------------------------------------------------------------------- */

/* A number that is independent of those which the run draws. */
static uint64_t lot_of(const search_generator *g)
{
    return sim_hash_final(sim_hash_mix(g->run->seed, UINT64_C(0xca11e5)));
}

void search_ask_before_elections(search_generator *g)
{
    if (lot_of(g) % 32 != 1 || g->run->start_bytes)
        return;
    bool allowed[MOVE_COUNT];
    memcpy(allowed, g->allowed, sizeof allowed);
    memcpy(g->allowed, g->supported, sizeof allowed);
    const sim_id spare = search_one_in(g, 2) ? outsider(g, 1) : 0;
    ask(g, spare ? spare : search_any_node(g));
    memcpy(g->allowed, allowed, sizeof allowed);
}

void search_ask_any_role(search_generator *g)
{
    static standing *const standings[] = {follower, candidate, unsettled_leader,
                                          outsider, learner,   removed};
    const uint64_t lot = lot_of(g) % 8;
    const bool shuts_down = lot == 2 && g->has_races && g->nodes > 1 &&
                            sim_engine_of(g->player.cluster)->can & SIM_CAN_CONCURRENT_SHUTDOWN;
    if (lot && !shuts_down)
        return;
    search_allow_all(g);
    if (shuts_down) {
        search_race_with_shutdown(g);
        return;
    }
    if (search_one_in(g, 2))
        search_heal_all(g);
    for (uint32_t left = 1 + search_below(g, 2); left && !g->over; left--) {
        const sim_id leader = find_leader(g);
        sim_id id = standings[search_below(g, COUNT(standings))](g, leader);
        id = id ? id : search_any_node(g);
        ask(g, id);
        follow_up(g, id);
    }
}
