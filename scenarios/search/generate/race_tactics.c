/* race_tactics.c - stops one thread of a node, and changes the node behind its back.
 *
 * Most races have one shape.  A thread reads or checks something, such as "I am the candidate
 * of term 3".  Another thread changes that.  Then the first one acts on what it had read.  So a
 * race is played in four parts, each of which is drawn on its own:
 *
 *   the work     something that a node does: it campaigns, votes, replicates or follows
 *   the stop     one of the threads that do this work stops
 *   meanwhile    the node's term, role, log, commit index or snapshot changes
 *   afterwards   the thread goes on, and what it sends or writes gets a chance to do harm;
 *                or the node crashes, and comes back with what it had written
 *
 * Stops at random moments would hardly ever find such a race.  Most places of a library are not
 * reached in the next few steps, and most stopped threads would go on in an unchanged node.
 *
 * The search knows no places.  It asks for a pick, which stands for a random share of them, and
 * the first of these that a thread reaches is the stop.  With a large share that is soon after
 * the request, and with a small one it is anywhere in the work. */
#include "scenarios/search/generate/race_tactics.h"
#include "scenarios/search/generate/steps.h"

#include <string.h>

static bool is_stopped(const search_generator *g, sim_id id)
{
    return sim_stopped_threads(g->player.cluster, id) > 0;
}

static bool leads(const search_generator *g, sim_id id)
{
    return view(g, id)->role == SIM_LEADER;
}

/* One place in 2^sparsity is in the pick (sim_place). */
static void arm(search_generator *g, sim_id id, uint32_t sparsity)
{
    enum { SPARSITIES = 16, PICKS = 60000 };
    const int64_t pick = (int64_t)SPARSITIES * search_below(g, PICKS) + sparsity;
    search_add(g, (search_move){.verb = MOVE_PREEMPT, .node = id, .amount = pick});
}

/* ---- steps that several parts use -------------------------------------------------------- */

/* Some libraries vote only after their own timeout has made them forget their leader. */
static bool win(search_generator *g, sim_id id, sim_set voters)
{
    const sim *t = g->player.cluster;
    const bool guards = sim_engine_of(t)->always_guards_leader || search_tolerates_cuts(t);
    for (sim_id other = 0; guards && (other = sim_next(voters & ~sim_one(id), other));)
        if (view(g, other)->leader && !leads(g, other))
            step(g, MOVE_TIMEOUT, other, 0);
    return elect(g, id, voters);
}

/* The leader's followers among these nodes get its entries, and learn that they are committed.
 */
static void commit_among(search_generator *g, sim_id leader, sim_set nodes)
{
    settle_among(g, nodes);
    step(g, MOVE_HEARTBEAT, leader, 0);
    settle_among(g, nodes);
}

/* A bare majority, or everybody, without the node if there are enough others. */
static sim_set majority_without(search_generator *g, sim_id rival, sim_id id)
{
    const sim_set voters = view(g, rival)->voters & all_nodes(g);
    const sim_set others = voters & ~sim_one(id);
    if (!others || !sim_has_quorum_of(others, voters, false))
        return all_nodes(g);
    sim_set chosen = search_one_in(g, 3) ? others | sim_one(rival) : sim_one(rival);
    while (!sim_has_quorum_of(chosen, voters, false))
        chosen |= sim_one(one_of(g, others));
    return chosen;
}

/* The node misses committed entries, and the leader no longer has them in its log. */
static void leave_behind(search_generator *g, sim_id leader, sim_id id)
{
    step(g, MOVE_CUT, leader, id);
    propose_several(g, leader, 3);
    commit_among(g, leader, all_nodes(g));
    step(g, MOVE_SNAPSHOT, leader, 0);
    maybe(g, 2, MOVE_PROPOSE, leader, 0);
    step(g, MOVE_HEAL, 0, 0);
}

/* ---- the work ---------------------------------------------------------------------------- */

typedef void change(search_generator *g, sim_id id);
static change hear_a_candidate, hear_rival_of_same_term, depose, receive_snapshot;

/* An input that makes a node work, now or when the messages of that input arrive. */
typedef struct work {
    search_verb verb;
    sim_id at;     /* gets the input */
    sim_id worker; /* is to have a stopped thread */
    change *rival; /* other work of the same kind, which uses the same state */
} work;

static work draw_election(search_generator *g)
{
    sim_id candidate = search_any_node(g);
    candidate = leads(g, candidate) ? another_node(g, candidate) : candidate;
    const sim_id worker = search_one_in(g, 2) ? another_node(g, candidate) : candidate;
    const sim_id leader = search_newest_leader(g->player.cluster);
    if (leader && leader != worker && sim_engine_of(g->player.cluster)->always_guards_leader)
        for (sim_id id = 1; id <= g->nodes; id++)
            if (id != candidate && id != leader)
                step(g, MOVE_TIMEOUT, id, 0);
    return (work){MOVE_TIMEOUT, candidate, worker,
                  worker == candidate ? hear_a_candidate : hear_rival_of_same_term};
}

static work draw_replication(search_generator *g)
{
    static const search_verb inputs[] = {MOVE_PROPOSE, MOVE_PROPOSE, MOVE_HEARTBEAT};
    const sim_id leader = find_leader(g);
    const sim_id follower = another_node(g, leader);
    const sim_id worker = search_one_in(g, 2) ? follower : leader;
    if (search_one_in(g, 2)) /* so that there is something to send, to commit and to apply */
        propose_several(g, leader, 3);
    if (search_one_in(g, 4))
        step(g, MOVE_SETTLE, 0, 0);
    if (search_one_in(g, 4) && g->allowed[g->favorite_work])
        return (work){g->favorite_work, leader, worker, depose};
    if (search_one_in(g, 8) && g->allowed[MOVE_TRANSFER])
        return (work){MOVE_TRANSFER, leader, worker, depose};
    return (work){inputs[search_below(g, COUNT(inputs))], leader, worker, depose};
}

/* A node takes a snapshot, or a leader sends one to a follower. */
static work draw_snapshot(search_generator *g)
{
    const sim_id leader = find_leader(g);
    const sim_id follower = another_node(g, leader);
    const sim_id worker = search_one_in(g, 3) ? leader : follower;
    if (search_one_in(g, 2)) {
        leave_behind(g, leader, follower);
        return (work){MOVE_HEARTBEAT, leader, worker, receive_snapshot};
    }
    propose_several(g, leader, 2);
    commit_among(g, leader, all_nodes(g));
    return (work){MOVE_SNAPSHOT, worker, worker, receive_snapshot};
}

/* A leader or a candidate learns of a later term from a reply. */
static work draw_refusal(search_generator *g)
{
    const sim_id leader = find_leader(g);
    const sim_id asker = search_one_in(g, 2) ? leader : another_node(g, leader);
    const sim_id ahead = another_node(g, asker);
    step(g, MOVE_TIMEOUT, ahead, 0);
    step(g, MOVE_TIMEOUT, ahead, 0);
    step(g, MOVE_DROP_ALL, 0, 0);
    return (work){asker == leader ? MOVE_HEARTBEAT : MOVE_TIMEOUT, asker, asker,
                  hear_a_candidate};
}

static work draw_work(search_generator *g)
{
    if (search_one_in(g, 10))
        return draw_refusal(g);
    if (search_one_in(g, 3))
        return draw_election(g);
    return g->allowed[MOVE_SNAPSHOT] && search_one_in(g, 3) ? draw_snapshot(g)
                                                            : draw_replication(g);
}

/* Lets the worker exchange messages until one of its threads stops.  The request comes before
 * the input, or before one of the first messages that reach the worker. */
static void work_until_stop(search_generator *g, work w, uint32_t sparsity)
{
    enum { ROUNDS_MAX = 4 };
    uint32_t arrivals_before = search_one_in(g, 2) ? 0 : 1 + search_below(g, g->nodes);
    if (w.verb == MOVE_SNAPSHOT) /* no message follows */
        arrivals_before = 0;
    if (!arrivals_before)
        arm(g, w.worker, sparsity);
    step(g, w.verb, w.at, 0);
    const sim_id first = search_any_node(g);
    for (uint32_t i = 0; i < ROUNDS_MAX * g->nodes && !is_stopped(g, w.worker); i++) {
        const sim_id other = (sim_id)((first + i) % g->nodes + 1);
        deliver_on_link(g, w.worker, other, count_on_link(g, w.worker, other));
        if (other == w.worker || !count_on_link(g, other, w.worker))
            continue;
        if (arrivals_before && !--arrivals_before)
            arm(g, w.worker, sparsity);
        step(g, MOVE_DELIVER, other, w.worker);
    }
}

/* ---- meanwhile --------------------------------------------------------------------------- */

/* Another node wins a later term, and may commit entries.  The node learns only of the term, or
 * also gets the winner's log. */
static void depose(search_generator *g, sim_id id)
{
    const sim_id rival = another_node(g, id);
    const sim_set voters = majority_without(g, rival, id);
    if (leads(g, id) && search_one_in(g, 2))
        propose_several(g, id, 2);
    if (!search_one_in(g, 4))
        step(g, MOVE_DROP_ALL, 0, 0);
    if (leads(g, rival) && !step(g, MOVE_STEP_DOWN, rival, 0))
        reboot(g, rival);
    if (!win(g, rival, voters))
        return;
    if (!search_one_in(g, 4)) {
        propose_several(g, rival, 3);
        commit_among(g, rival, voters);
    }
    maybe(g, 3, MOVE_DROP_ALL, 0, 0); /* the first that it hears is then a heartbeat */
    if (!count_on_link(g, rival, id))
        step(g, MOVE_HEARTBEAT, rival, 0);
    if (search_one_in(g, 2))
        step(g, MOVE_DELIVER, rival, id);
    else
        commit_among(g, rival, sim_one(rival) | sim_one(id));
}

static void hear_a_candidate(search_generator *g, sim_id id)
{
    const sim_id rival = another_node(g, id);
    for (uint32_t n = 1 + search_below(g, 2); n; n--)
        become_candidate(g, rival);
    deliver_on_link(g, rival, id, count_on_link(g, rival, id));
}

/* A node that has not heard of the term yet asks for the vote that this one may have given. */
static void hear_rival_of_same_term(search_generator *g, sim_id id)
{
    sim_set unaware = 0;
    for (sim_id other = 1; other <= g->nodes; other++)
        if (view(g, other)->term + 1 == view(g, id)->term && !leads(g, other))
            unaware |= sim_one(other);
    const sim_id rival = unaware ? one_of(g, unaware) : another_node(g, id);
    become_candidate(g, rival);
    deliver_on_link(g, rival, id, count_on_link(g, rival, id));
}

static void campaign_again(search_generator *g, sim_id id)
{
    if (leads(g, id))
        (search_one_in(g, 2) ? depose : hear_a_candidate)(g, id);
    if (search_one_in(g, 3))
        step(g, MOVE_TIMEOUT, id, 0);
    else if (win(g, id, search_one_in(g, 2) ? all_nodes(g) : bare_majority(g, id)))
        give_work(g, id);
}

static void commit_more(search_generator *g, sim_id id)
{
    const sim_id leader = find_leader(g);
    step(g, MOVE_PROPOSE, leader, 0);
    give_work(g, leader);
    commit_among(g, leader, search_one_in(g, 3) ? sim_one(leader) | sim_one(id) : all_nodes(g));
    maybe(g, 3, MOVE_SNAPSHOT, id, 0);
}

static void receive_snapshot(search_generator *g, sim_id id)
{
    if (leads(g, id))
        depose(g, id);
    const sim_id leader = find_leader(g);
    if (leader == id)
        return;
    leave_behind(g, leader, id);
    step(g, MOVE_HEARTBEAT, leader, 0);
    commit_among(g, leader, all_nodes(g));
}

static void drift_along(search_generator *g, sim_id id)
{
    if (search_one_in(g, 2)) {
        for (int i = 0; i < 6; i++)
            search_add_random(g);
        return;
    }
    const bool is_isolated = maybe(g, 2, MOVE_ISOLATE, id, 0);
    step(g, MOVE_ADVANCE, 0, 0);
    if (is_isolated)
        step(g, MOVE_HEAL, 0, 0);
}

static void change_node(search_generator *g, sim_id id)
{
    static change *const changes[] = {
        depose,      depose,      depose,      hear_a_candidate, campaign_again,
        commit_more, commit_more, drift_along, receive_snapshot,
    };
    const size_t usable = COUNT(changes) - !g->allowed[MOVE_SNAPSHOT];
    for (uint32_t left = search_one_in(g, 3) ? 2 : 1; left; left--)
        changes[search_below(g, usable)](g, id);
}

/* ---- afterwards -------------------------------------------------------------------------- */

static void deliver_all_from(search_generator *g, sim_id id)
{
    for (sim_id other = 1; other <= g->nodes; other++)
        deliver_on_link(g, id, other, count_on_link(g, id, other));
}

/* The node's own messages go first, because those of a newer leader would repair the damage.
 * Likewise, its next write would repair a stale one, and the next command a lost wake-up. */
static void let_go(search_generator *g, sim_id id)
{
    maybe(g, 4, MOVE_PROPOSE, id, 0);
    step(g, MOVE_PROCEED, id, 0);
    if (search_one_in(g, 5))
        reboot(g, id);
    else if (search_one_in(g, 5))
        search_demand_recovery(g);
    maybe(g, 2, MOVE_PROPOSE, id, 0);
    deliver_all_from(g, id);
    step(g, MOVE_SETTLE, 0, 0);
    const sim_id leader = search_newest_leader(g->player.cluster);
    if (leader && maybe(g, 2, MOVE_PROPOSE, leader, 0))
        commit_among(g, leader, all_nodes(g));
}

/* The thread may have been about to write what the node has told others already. */
static void die_with_thread(search_generator *g, work w)
{
    deliver_all_from(g, w.worker);
    reboot(g, w.worker);
    w.rival(g, w.worker);
    step(g, MOVE_SETTLE, 0, 0);
}

/* ---- the whole --------------------------------------------------------------------------- */

/* A small library needs large shares of its places, and a large one small shares. */
enum { SPARSITY_MIN = 2, SPARSITIES_DRAWN = 6, ATTEMPTS_MAX = 3 };

/* Returns the work in which a thread has stopped, or else the last that was tried. */
static work stop_a_thread(search_generator *g)
{
    if (!search_one_in(g, 4))
        search_heal_all(g);
    uint32_t sparsity = SPARSITY_MIN + search_below(g, SPARSITIES_DRAWN);
    work w = {0};
    for (int left = ATTEMPTS_MAX; left && !(w.worker && is_stopped(g, w.worker)); left--) {
        if (w.worker)
            step(g, MOVE_PROCEED, w.worker, 0); /* it drops the pick */
        w = draw_work(g);
        work_until_stop(g, w, sparsity);
        sparsity -= sparsity > SPARSITY_MIN;
    }
    return w;
}

static void play_race(search_generator *g)
{
    const work w = stop_a_thread(g);
    if (search_one_in(g, 8)) {
        die_with_thread(g, w);
        return;
    }
    (search_one_in(g, 3) ? w.rival : change_node)(g, w.worker);
    let_go(g, w.worker);
}

void search_race(search_generator *g)
{
    bool allowed[MOVE_COUNT];
    memcpy(allowed, g->allowed, sizeof allowed);
    memcpy(g->allowed, g->supported, sizeof allowed);
    if (g->nodes > 1)
        play_race(g);
    memcpy(g->allowed, allowed, sizeof allowed);
}

void search_race_with_shutdown(search_generator *g)
{
    assert(g->nodes > 1);
    for (uint32_t left = 1 + search_below(g, 3); left && !g->over; left--) {
        const sim_id id = stop_a_thread(g).worker;
        if (search_one_in(g, 3))
            change_node(g, id);
        if (search_one_in(g, 2)) /* its callers are waiting then */
            give_work(g, id);
        if (step(g, MOVE_SHUTDOWN, id, 0))
            step(g, MOVE_RESTART, id, 0);
        step(g, MOVE_SETTLE, 0, 0);
    }
}

void search_race_during(search_generator *g, void (*tactic)(search_generator *g))
{
    const sim_id leader = search_newest_leader(g->player.cluster);
    const sim_id id = leader && search_one_in(g, 2) ? leader : search_any_node(g);
    if (!sim_is_preempted(g->player.cluster, id))
        arm(g, id, SPARSITY_MIN + 2 + search_below(g, SPARSITIES_DRAWN));
    tactic(g);
    if (!is_stopped(g, id) || search_one_in(g, 4))
        return; /* a later tactic or the goals let it go on */
    if (g->nodes > 1 && search_one_in(g, 2))
        change_node(g, id);
    let_go(g, id);
}
