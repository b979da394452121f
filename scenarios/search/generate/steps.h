/* steps.h - the short sequences of moves that tactics and goals are written in.
 *
 * Only the files that write a run's plot include this, so the names have no prefix. */
#ifndef SCENARIOS_SEARCH_GENERATE_STEPS_H
#define SCENARIOS_SEARCH_GENERATE_STEPS_H
#include "scenarios/search/generate/generator.h"

#include <assert.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

static inline const sim_view *view(const search_generator *g, sim_id id)
{
    return sim_view_of(g->player.cluster, id);
}

static inline bool step(search_generator *g, search_verb verb, sim_id node, sim_id other)
{
    if (g->omits_steps && search_is_fault_or_cure(verb) && search_one_in(g, 4))
        return false;
    if (g->noise && search_below(g, 64) < g->noise)
        search_add_random(g);
    return search_add_verb(g, verb, node, other);
}

static inline bool maybe(search_generator *g, uint32_t one_in, search_verb verb, sim_id node,
                         sim_id other)
{
    return search_one_in(g, one_in) && step(g, verb, node, other);
}

static inline sim_id another_node(search_generator *g, sim_id id)
{
    assert(g->nodes > 0);
    return (sim_id)((id + search_below(g, g->nodes - 1U)) % g->nodes + 1);
}

/* The node itself and just enough random voters for a majority. */
static inline sim_set bare_majority(search_generator *g, sim_id id)
{
    const sim_set voters = view(g, id)->voters & sim_first_nodes(g->nodes);
    sim_set chosen = sim_one(id);
    while (voters && !sim_has_quorum_of(chosen, voters, false))
        chosen |= sim_one(search_any_node(g)) & voters;
    return chosen;
}

static inline void settle_among(search_generator *g, sim_set nodes)
{
    search_add(g, (search_move){.verb = MOVE_SETTLE_ONLY, .nodes = nodes});
}

/* Stops at the moment of victory, before the new leader's first messages arrive. */
static inline bool elect(search_generator *g, sim_id id, sim_set voters)
{
    maybe(g, 2, MOVE_HOLD_NOOP, id, 0);
    for (int tries = 0; tries < 3 && view(g, id)->role != SIM_LEADER; tries++) {
        if (!step(g, MOVE_TIMEOUT, id, 0))
            return false;
        search_add(g, (search_move){.verb = MOVE_COLLECT_VOTES, .node = id, .nodes = voters});
    }
    return view(g, id)->role == SIM_LEADER;
}

/* Returns the current leader, or a node that has just tried to become one. */
static inline sim_id find_leader(search_generator *g)
{
    sim_id id = search_newest_leader(g->player.cluster);
    if (!id) {
        id = search_any_node(g);
        step(g, MOVE_TIMEOUT, id, 0);
        step(g, MOVE_SETTLE, 0, 0);
    }
    return id;
}

static inline void reboot(search_generator *g, sim_id id)
{
    if (maybe(g, 4, MOVE_TORN_CRASH, id, 0) || maybe(g, 6, MOVE_SHUTDOWN, id, 0) ||
        step(g, MOVE_CRASH, id, 0))
        step(g, MOVE_RESTART, id, 0);
}

/* Delivers a few messages back and forth on one link. */
static inline void exchange(search_generator *g, sim_id a, sim_id b)
{
    for (uint32_t rounds = 1 + search_below(g, 4); rounds; rounds--) {
        maybe(g, 12, MOVE_DUPLICATE, a, b);
        maybe(g, 12, MOVE_DROP, a, b);
        if (!maybe(g, 8, MOVE_BUSY, b, 0))
            step(g, MOVE_DELIVER, a, b);
        maybe(g, 12, MOVE_DUPLICATE, b, a);
        maybe(g, 12, MOVE_DROP, b, a);
        step(g, MOVE_DELIVER, b, a);
    }
}

static inline void give_work(search_generator *g, sim_id leader)
{
    for (uint32_t n = search_below(g, 4); n; n--)
        step(g, search_one_in(g, 2) ? g->favorite_work : MOVE_PROPOSE, leader, 0);
}

static inline void propose_several(search_generator *g, sim_id leader, uint32_t most)
{
    for (uint32_t n = 1 + search_below(g, most); n; n--)
        step(g, MOVE_PROPOSE, leader, 0);
}

static inline void settle_proposals(search_generator *g, sim_id leader, uint32_t most)
{
    propose_several(g, leader, most);
    step(g, MOVE_SETTLE, 0, 0);
}

static inline void settle_heartbeat(search_generator *g, sim_id leader)
{
    step(g, MOVE_HEARTBEAT, leader, 0);
    step(g, MOVE_SETTLE, 0, 0);
}

static inline void on_links_to(search_generator *g, search_verb verb, sim_id to)
{
    for (sim_id id = 1; id <= g->nodes; id++)
        search_add_verb(g, verb, id, to);
}

static inline sim_set all_nodes(const search_generator *g)
{
    return sim_first_nodes(g->nodes);
}

/* The set must have a node of the cluster. */
static inline sim_id one_of(search_generator *g, sim_set nodes)
{
    assert(nodes & all_nodes(g));
    sim_id id = 0;
    for (uint32_t n = 1 + search_below(g, sim_count(nodes & all_nodes(g))); n; n--)
        id = sim_next(nodes, id);
    return id;
}

/* With pre-vote, a timeout alone requests no vote. */
static inline void become_candidate(search_generator *g, sim_id id)
{
    step(g, MOVE_TIMEOUT, id, 0);
    for (sim_id other = 1; other <= g->nodes && view(g, id)->role == SIM_PRE_CANDIDATE; other++)
        if (view(g, other)->role != SIM_CANDIDATE && step(g, MOVE_DELIVER, id, other))
            step(g, MOVE_DELIVER, other, id);
}

static inline uint32_t count_on_link(const search_generator *g, sim_id from, sim_id to)
{
    uint32_t n = 0;
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(g->player.cluster, &cursor, &queued);)
        n += queued.message->from == from && queued.message->to == to && !queued.held;
    return n;
}

static inline void deliver_on_link(search_generator *g, sim_id from, sim_id to, uint32_t n)
{
    while (n && step(g, MOVE_DELIVER, from, to))
        n--;
}

/* A change for this server that is valid in the leader's view.  `who` may be the leader. */
static inline search_verb change_for(search_generator *g, sim_id leader, sim_id who)
{
    const sim_view *l = view(g, leader);
    if (sim_has(l->voters, who))
        return g->allowed[MOVE_DEMOTE] && search_one_in(g, 3) ? MOVE_DEMOTE : MOVE_REMOVE;
    if (sim_has(l->learners, who))
        return search_one_in(g, 3) ? MOVE_REMOVE : MOVE_PROMOTE;
    return g->allowed[MOVE_ADD_LEARNER] && search_one_in(g, 3) ? MOVE_ADD_LEARNER : MOVE_ADD;
}

/* Undoes only the faults that are there (goals.c). */
void search_heal_all(search_generator *g);
/* Heals all, and demands that every node catches up without a further write (goals.c). */
void search_demand_recovery(search_generator *g);

static inline void calm(search_generator *g)
{
    search_heal_all(g);
    settle_heartbeat(g, find_leader(g));
}

static inline void let_time_flow(search_generator *g, uint32_t most_ms)
{
    const int64_t ms = most_ms / 4 + search_below(g, most_ms - most_ms / 4);
    search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = ms * SEARCH_MS});
}

/* By the view of a random node. */
static inline sim_id any_voter(search_generator *g)
{
    const sim_set voters = view(g, search_any_node(g))->voters & all_nodes(g);
    return one_of(g, voters ? voters : all_nodes(g));
}

#endif
