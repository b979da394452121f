/* skipped_time.c - keeps one node's timer from aging the others.
 *
 *     isolate n5
 *     timeout n5      # skips 200 ms, in which the leader sends nothing
 *     advance 1s      # the other followers must not campaign at once
 *
 * Heartbeats would have covered the skipped time.  So when time starts to run, it does not
 * count for the election timer of a node that is *in touch*: a follower that its leader can
 * reach, or a leader that hears a quorum.  No clock changes, so no lease gets longer. */
#include "sim/node/node.h"
#include "sim/quorum.h"

void sim_skip_to(sim *t, sim_us at)
{
    for (sim_id id = 1; id <= t->nodes; id++)
        t->node[id].timers[SIM_TIMER_ELECTION].skipped += at - t->now;
    t->has_skipped_time = true;
    t->now = at;
}

static bool hears_leader(const sim *t, const sim_node *n)
{
    const sim_id id = n->view.leader;
    return n->lifecycle == SIM_UP && id && id != n->id && t->node[id].lifecycle == SIM_UP &&
           t->node[id].view.role == SIM_LEADER && sim_reachable(t, id, n->id);
}

static bool hears_quorum(const sim *t, const sim_node *leader)
{
    sim_set heard = sim_one(leader->id);
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++)
        if (n->view.leader == leader->id && hears_leader(t, n) &&
            sim_reachable(t, n->id, leader->id))
            heard |= sim_one(n->id);
    return sim_is_quorum(heard, leader->view.voters, leader->view.outgoing, false);
}

static void forgive(sim *t, sim_node *n, sim_us skipped)
{
    sim_node_timer *election = &n->timers[SIM_TIMER_ELECTION];
    const bool leads = n->view.role == SIM_LEADER;
    const bool is_in_touch = leads ? hears_quorum(t, n) : hears_leader(t, n);
    if (!is_in_touch)
        return;
    sim_timer_move(t, n, SIM_TIMER_ELECTION,
                   election->local + sim_clock_elapsed((int64_t)skipped, n->clock.ppm));
    /* A library with ticks would count all missed ones before the heartbeat arrives. */
    const sim_node_timer *wake = &n->timers[SIM_TIMER_WAKE];
    if (!leads && wake->armed && wake->deadline <= t->now && election->deadline > t->now)
        sim_timer_move(t, n, SIM_TIMER_WAKE, election->local);
}

void sim_forgive_skipped_time(sim *t)
{
    for (sim_node *n = t->node + 1; n <= t->node + t->nodes; n++) {
        sim_node_timer *election = &n->timers[SIM_TIMER_ELECTION];
        if (election->armed && election->skipped && n->lifecycle == SIM_UP)
            forgive(t, n, election->skipped);
        election->skipped = 0;
    }
    t->has_skipped_time = false;
}
