/* error_tactics.c - makes a write or a read fail at a moment at which that matters.
 *
 * An error fails the node's next write, whatever that is.  Ordered at a random moment, it
 * nearly always hits a plain append or a new term.  But libraries go wrong where one step has
 * several parts, as when a follower cuts its log and then fails to append.  So each tactic
 * prepares one kind of work, orders the error, and only then lets the work arrive.
 *
 * The harm often shows much later, when the node leads or restarts with what the error has left
 * behind.  So the run goes on with its usual tactics. */
#include "scenarios/search/generate/error_tactics.h"
#include "scenarios/search/generate/steps.h"
#include "sim/disk_kind.h"

#include <string.h>

static void fail_either(search_generator *g, sim_id id)
{
    search_add_verb(g, search_one_in(g, 3) ? MOVE_READ_ERROR : MOVE_WRITE_ERROR, id, 0);
}

/* ---- the work; each returns the node of the error ---------------------------------------- */

static sim_id in_replication(search_generator *g)
{
    const sim_id leader = find_leader(g);
    const sim_id id = search_one_in(g, 2) ? leader : another_node(g, leader);
    fail_either(g, id);
    give_work(g, leader);
    propose_several(g, leader, 3);
    if (search_one_in(g, 2))
        step(g, MOVE_SETTLE, 0, 0);
    else
        settle_among(g, bare_majority(g, leader) | sim_one(id));
    return id;
}

/* A voter may save the term and the vote apart, and a winner writes its first entry. */
static sim_id in_election(search_generator *g)
{
    const sim_id candidate = search_any_node(g);
    const sim_id id = search_one_in(g, 2) ? candidate : another_node(g, candidate);
    if (search_one_in(g, 2))
        become_candidate(g, candidate);
    if (search_one_in(g, 3)) /* it hears of the term from a candidate that it may refuse */
        step(g, MOVE_DELIVER, candidate, id);
    fail_either(g, id);
    if (view(g, candidate)->role != SIM_CANDIDATE)
        step(g, MOVE_TIMEOUT, candidate, 0);
    step(g, MOVE_SETTLE, 0, 0);
    return id;
}

/* Fires the timers of the others first, because some libraries refuse a vote until then. */
static bool replace_leader(search_generator *g, sim_id old, sim_id next)
{
    const sim_set others = all_nodes(g) & ~sim_one(old);
    const sim *t = g->player.cluster;
    const bool guards = sim_engine_of(t)->always_guards_leader || search_tolerates_cuts(t);
    for (sim_id id = 0; guards && (id = sim_next(others & ~sim_one(next), id));)
        step(g, MOVE_TIMEOUT, id, 0);
    return elect(g, next, others);
}

/* A former leader must replace its last entries.  The error comes after some of the messages,
 * so that it can hit the new term, the cut or the append. */
static sim_id in_repair(search_generator *g)
{
    const sim_id old = find_leader(g), next = another_node(g, old);
    step(g, MOVE_ISOLATE, old, 0);
    propose_several(g, old, 4);
    if (replace_leader(g, old, next))
        maybe(g, 2, MOVE_PROPOSE, next, 0);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_HEAL, 0, 0);
    step(g, MOVE_HEARTBEAT, next, 0);
    for (uint32_t rounds = search_below(g, 4); rounds; rounds--)
        if (step(g, MOVE_DELIVER, next, old))
            step(g, MOVE_DELIVER, old, next);
    /* A thread that waits for its cut lets the error come before the append of the same step.
     */
    const bool waits = sim_disk_kind_in(g->player.cluster).can_block &&
                       maybe(g, 2, MOVE_HOLD_PERSISTED, old, 0) && step(g, MOVE_SETTLE, 0, 0);
    fail_either(g, old);
    if (waits)
        step(g, MOVE_RELEASE_PERSISTED, old, 0);
    step(g, MOVE_SETTLE, 0, 0);
    return old;
}

/* The leader reads old entries or its snapshot, and the follower writes them. */
static sim_id in_catch_up(search_generator *g)
{
    const sim_id leader = find_leader(g), behind = another_node(g, leader);
    step(g, MOVE_ISOLATE, behind, 0);
    settle_proposals(g, leader, 4);
    maybe(g, 2, MOVE_SNAPSHOT, leader, 0);
    const bool hits_leader = search_one_in(g, 2);
    const sim_id id = hits_leader ? leader : behind;
    search_add_verb(g, hits_leader ? MOVE_READ_ERROR : MOVE_WRITE_ERROR, id, 0);
    step(g, MOVE_HEAL, 0, 0);
    settle_heartbeat(g, leader);
    return id;
}

static sim_id in_snapshot(search_generator *g)
{
    const sim_id leader = find_leader(g), id = search_any_node(g);
    settle_proposals(g, leader, 3);
    fail_either(g, id);
    step(g, MOVE_SNAPSHOT, id, 0);
    return id;
}

static sim_id in_start(search_generator *g)
{
    const sim_id id = search_any_node(g);
    step(g, MOVE_CRASH, id, 0);
    search_add_verb(g, search_one_in(g, 3) ? MOVE_WRITE_ERROR : MOVE_READ_ERROR, id, 0);
    step(g, MOVE_RESTART, id, 0);
    return id;
}

/* ---- afterwards -------------------------------------------------------------------------- */

/* A restart would clear whatever the error has left in memory, so it is the rare case.  But
 * only a restart shows what it has left in a file. */
static void use_what_is_left(search_generator *g, sim_id id)
{
    const sim *t = g->player.cluster;
    if (!search_one_in(g, 4))
        search_add_verb(g, MOVE_MEND_DISK, id, 0);
    if (sim_lifecycle_of(t, id) == SIM_CRASHED)
        step(g, MOVE_RESTART, id, 0);
    else if (search_one_in(g, sim_reports_syncs(t) ? 2 : 6))
        reboot(g, id);
    const sim_id leader = search_newest_leader(t);
    if (leader && leader != id && search_one_in(g, 3)) {
        step(g, MOVE_ISOLATE, leader, 0);
        replace_leader(g, leader, id);
        step(g, MOVE_HEAL, 0, 0);
    }
    if (maybe(g, 2, MOVE_PROPOSE, search_newest_leader(t), 0))
        step(g, MOVE_SETTLE, 0, 0);
}

void search_storage_error(search_generator *g)
{
    static sim_id (*const work[])(search_generator *) = {
        in_replication, in_replication, in_replication, in_election, in_election,
        in_repair,      in_repair,      in_catch_up,    in_snapshot, in_start,
    };
    if (search_one_in(g, 4)) { /* the next tactic is the work */
        fail_either(g, search_any_node(g));
        return;
    }
    bool allowed[MOVE_COUNT];
    memcpy(allowed, g->allowed, sizeof allowed);
    memcpy(g->allowed, g->supported, sizeof allowed);
    if (search_one_in(g, 2))
        search_heal_all(g);
    use_what_is_left(g, work[search_below(g, COUNT(work))](g));
    memcpy(g->allowed, allowed, sizeof allowed);
}
