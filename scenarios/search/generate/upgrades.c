/* upgrades.c - see upgrades.h. */
#include "scenarios/search/generate/upgrades.h"
#include "scenarios/search/generate/steps.h"

static void change_build(search_generator *g, sim_id id)
{
    search_move restart = {.verb = MOVE_RESTART, .node = id};
    if (search_choose_other_build(g, &restart))
        search_add(g, restart);
}

/* A failure of an upgrade is easier to read in a run without rollbacks, so half have none. */
void search_upgrade_at_start(search_generator *g)
{
    if (!g->mixing)
        return;
    for (sim_id id = 1; id <= g->nodes; id++) /* a starting scenario may have upgraded it */
        if (sim_node_options_of(g->player.cluster, id)->build == SIM_BUILD_NEW)
            g->upgraded |= sim_one(id);
    g->mixing = search_one_in(g, 2) ? MIXING_UPGRADES : g->mixing;
    g->may_finish_upgrade = search_one_in(g, 8) || g->nodes == 1;
    g->allowed[MOVE_RESTART] = true;
    for (sim_id id = 1; id <= g->nodes; id++)
        if (search_one_in(g, 3) && !sim_has(g->upgraded, id))
            change_build(g, id);
}

void search_upgrade_between_tactics(search_generator *g)
{
    if (g->mixing && search_one_in(g, 4))
        change_build(g, search_any_node(g));
}

void search_upgrade_before_goals(search_generator *g)
{
    if (g->mixing && !g->upgraded)
        change_build(g, search_any_node(g));
}

void search_upgrade_too_fast(search_generator *g)
{
    const sim_id leader = find_leader(g);
    const sim_id late = another_node(g, leader);
    step(g, MOVE_CRASH, late, 0);
    settle_proposals(g, leader, 3);
    sim_set minority = all_nodes(g) & ~bare_majority(g, late);
    if (minority && !sim_has(minority, leader))
        minority ^= sim_one(one_of(g, minority)) | sim_one(leader);
    for (sim_id id = 0; (id = sim_next(minority, id));)
        step(g, MOVE_CRASH, id, 0);
    step(g, MOVE_RESTART, late, 0);
}
