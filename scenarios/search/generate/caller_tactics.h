/* caller_tactics.h - requests to nodes that are not the usual ones to ask. */
#ifndef SCENARIOS_SEARCH_GENERATE_CALLER_TACTICS_H
#define SCENARIOS_SEARCH_GENERATE_CALLER_TACTICS_H
#include "scenarios/search/generate/generator.h"

/* Each does something only for some seeds, and draws no number for the others.  The first comes
 * before a run's first election, and the second after its tactics. */
void search_ask_before_elections(search_generator *g);
void search_ask_any_role(search_generator *g);

#endif
