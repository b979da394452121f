/* neighbors.c - see neighbors.h. */
#include "scenarios/search/generate/neighbors.h"
#include "scenarios/search/generate/steps.h"
#include "scenarios/search/generate/tactics.h"

/* Old things matter most where leaders have changed and logs were repaired. */
static search_tactic *draw_tactic(search_generator *g)
{
    if (g->nodes >= 5 && search_one_in(g, 2))
        return search_late_acknowledgment;
    return search_one_in(g, 2) ? search_leave_tail : search_draw_tactic(g);
}

static void play_with_omissions(search_generator *g)
{
    search_tactic *play = draw_tactic(g);
    g->omits_steps = true;
    play(g);
    g->omits_steps = false;
    search_heal_all(g);
}

/* ---- old messages ------------------------------------------------------------------------ */

enum { OLD_US = 180 * SEARCH_MS }; /* longer than the heartbeats that follow take */

/* Returns false if no message can be delivered. */
static bool find_oldest_message(const search_generator *g, search_move *out)
{
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(g->player.cluster, &cursor, &queued);) {
        const sim_message *m = queued.message;
        if (queued.held || queued.delayed || m->from > g->nodes || m->to > g->nodes)
            continue;
        *out = (search_move){.node = m->from, .other = m->to, .type = (uint8_t)(m->type + 1)};
        return true;
    }
    return false;
}

static bool play_on(search_generator *g, search_verb verb, search_move message)
{
    message.verb = verb;
    return search_add(g, message);
}

/* Delivers messages one by one, and keeps a copy of some in the network. */
static void settle_with_copies(search_generator *g)
{
    search_move message;
    for (uint32_t left = 3 * g->nodes; left && find_oldest_message(g, &message); left--) {
        message.amount = OLD_US;
        if (search_one_in(g, 3) && play_on(g, MOVE_DUPLICATE, message))
            play_on(g, MOVE_DELAY, message);
        if (!play_on(g, MOVE_DELIVER, message))
            break;
    }
    step(g, MOVE_SETTLE, 0, 0);
}

/* Copies of requests and replies outlive later writes, and snapshots of any node. */
static void keep_old_messages(search_generator *g)
{
    play_with_omissions(g);
    const sim_id leader = find_leader(g);
    step(g, search_one_in(g, 3) ? MOVE_PROPOSE : MOVE_HEARTBEAT, leader, 0);
    settle_with_copies(g);
    for (int rounds = 2; rounds; rounds--) {
        settle_proposals(g, leader, 1);
        settle_heartbeat(g, leader);
        for (sim_id id = 1; id <= g->nodes; id++)
            maybe(g, 2, MOVE_SNAPSHOT, id, 0);
    }
    search_add(g, (search_move){.verb = MOVE_ADVANCE, .amount = OLD_US});
}

/* ---- late reports ------------------------------------------------------------------------ */

/* A leader hears of its old writes only when it leads again.  Its disk then stalls, and a bare
 * majority acknowledges its new entry. */
static void report_writes_late(search_generator *g)
{
    const sim_id id = find_leader(g);
    step(g, MOVE_HOLD_PERSISTED, id, 0);
    g->allowed[MOVE_RELEASE_PERSISTED] = false;
    play_with_omissions(g);
    search_allow_all(g);
    settle_heartbeat(g, find_leader(g));
    if (!elect(g, id, all_nodes(g)))
        return;
    step(g, MOVE_HOLD_DISK, id, 0);
    step(g, MOVE_PROPOSE, id, 0);
    step(g, MOVE_RELEASE_PERSISTED, id, 0);
    settle_among(g, bare_majority(g, id));
}

void search_play_neighbor(search_generator *g)
{
    search_allow_all(g);
    calm(g);
    if (g->supported[MOVE_HOLD_PERSISTED] && search_one_in(g, 3))
        report_writes_late(g);
    else
        keep_old_messages(g);
    search_heal_all(g);
    step(g, MOVE_SETTLE, 0, 0);
    step(g, MOVE_PROBE_WRITE, 0, 0);
    step(g, MOVE_PROBE_CATCH_UP, 0, 0);
}
