/* tactics.h - the tactics that the plan of a random run (plan.c) calls for. */
#ifndef SCENARIOS_SEARCH_GENERATE_TACTICS_H
#define SCENARIOS_SEARCH_GENERATE_TACTICS_H
#include "scenarios/search/generate/generator.h"

typedef void search_tactic(search_generator *g);

/* One of those that the run's verbs allow. */
search_tactic *search_draw_tactic(search_generator *g);

search_tactic search_random_moves, search_timed_outage, search_expiring_lease,
    search_leave_tail, search_abandoned_tail, search_lead_after_repair,
    search_late_acknowledgment, search_vote_before_power_loss, search_play_last_tactic,
    search_lose_leader_in_change, search_depose_in_transfer;

#endif
