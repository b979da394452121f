/* own_timers.c - see own_timers.h. */
#include "scenarios/search/own_timers.h"
#include "scenarios/search/generate/steps.h"
#include "sim/engine_modes.h"

uint32_t search_own_timers_bit(const sim_engine *engine)
{
    return sim_modes_on(engine, SEARCH_OWN_TIMERS_MODE);
}

uint32_t search_timers_mode(const sim_engine *engine)
{
    const char *mode = sim_modes_of_own_timers(engine);
    return mode ? sim_modes_on(engine, mode) : 0;
}

/* In whole milliseconds, and so short that a run stays below its limit of events. */
static int64_t as_wait(sim_us time)
{
    const sim_us longest = SEARCH_MINUTE / 2;
    return (int64_t)((time < longest ? time : longest) / SEARCH_MS + 1) * SEARCH_MS;
}

static void advance(search_generator *g, sim_us time)
{
    search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = as_wait(time)});
}

/* Returns how long that took, which after a start or a leader's crash is about an election
 * timeout of the library. */
static sim_us demand_leader(search_generator *g)
{
    const sim *t = g->player.cluster;
    const sim_us began = sim_now(t);
    const sim_set present = search_majority_of(t).present;
    search_add(g, (search_move){.verb = MOVE_PROBE_FOLLOW, .nodes = present});
    return sim_now(t) - began;
}

/* The election showed the shortest of several timeouts, so the leader must outlast a multiple.
 * Call this only if no fault has come after that election (probe_matcher.c). */
static void demand_stability(search_generator *g, sim_us timeout)
{
    enum { TIMEOUTS = 4, TRIES = 8 };
    const sim_id leader = search_newest_leader(g->player.cluster);
    const search_move stay = {
        .verb = MOVE_PROBE_STAY, .node = leader, .amount = as_wait(TIMEOUTS * timeout)};
    if (leader && search_one_in(g, 3))
        propose_several(g, leader, 3);
    /* The goal is fair once every follower has the leader's log. */
    for (int tries = 0; leader && tries < TRIES && !search_add(g, stay); tries++)
        advance(g, timeout / TRIES);
}

/* The first elections get no votes, so the candidates must time out again. */
static void lose_elections(search_generator *g, sim_us timeout)
{
    for (sim_id id = 1; id < g->nodes; id++)
        step(g, MOVE_ISOLATE, id, 0);
    advance(g, 2 * timeout);
    step(g, MOVE_HEAL, 0, 0);
}

static void demand_successor(search_generator *g, sim_us timeout)
{
    const sim_id old = search_newest_leader(g->player.cluster);
    if (!old || !step(g, MOVE_CRASH, old, 0))
        return;
    if (search_one_in(g, 3))
        lose_elections(g, timeout);
    demand_leader(g);
    step(g, MOVE_RESTART, old, 0);
    demand_leader(g);
}

/* The leader's links fail in one direction.  It may have the shortest timeout, so that it asks
 * for pre-votes more often than the others time out. */
static void demand_write_under_cuts(search_generator *g)
{
    const sim *t = g->player.cluster;
    const sim_id hasty = search_newest_leader(t);
    const sim_us usual = sim_options_of(t)->election_timeout.high;
    const sim_range longer = {usual + (usual / 3), 2 * (usual + (usual / 3))};
    if (!hasty || !search_tolerates_cuts(t))
        return;
    for (sim_id id = search_one_in(g, 4) ? 0 : g->nodes; id; id--)
        if (id != hasty)
            search_add(g,
                       (search_move){.verb = MOVE_SET_TIMEOUT, .node = id, .timeout = longer});
    demand_leader(g);
    const sim_id leader = search_newest_leader(t);
    const bool is_deaf = !search_one_in(g, 3);
    for (sim_id id = 1; leader && id <= g->nodes; id++)
        if (id != leader)
            step(g, MOVE_CUT, is_deaf ? id : leader, is_deaf ? leader : id);
    step(g, MOVE_PROBE_WRITE, 0, 0);
}

void search_generate_with_own_timers(search_generator *g)
{
    static const search_verb verbs[] = {
        MOVE_ADVANCE,     MOVE_PROPOSE,      MOVE_ISOLATE,    MOVE_CUT,
        MOVE_HEAL,        MOVE_CRASH,        MOVE_RESTART,    MOVE_SET_TIMEOUT,
        MOVE_PROBE_WRITE, MOVE_PROBE_FOLLOW, MOVE_PROBE_STAY,
    };
    assert(search_has_own_timers(g->player.cluster) && !g->noise);
    for (size_t i = 0; i < COUNT(verbs); i++)
        g->allowed[verbs[i]] =
            !sim_engine_cannot(sim_engine_of(g->player.cluster), search_verbs[verbs[i]].need);
    const sim_us first = demand_leader(g);
    if (!g->run->start_bytes) /* a starting scenario may have had faults */
        demand_stability(g, first);
    demand_successor(g, first);
    const sim_id leader = search_newest_leader(g->player.cluster);
    /* A library may campaign at once when it starts, so only this shows its timeout. */
    if (leader && search_one_in(g, 2) && step(g, MOVE_CRASH, leader, 0) &&
        step(g, MOVE_RESTART, leader, 0)) {
        const sim_us second = demand_leader(g);
        demand_stability(g, second > first ? second : first);
    }
    if (!g->over)
        demand_write_under_cuts(g);
}
