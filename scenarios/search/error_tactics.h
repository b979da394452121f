/* error_tactics.h - the part of a random run in which a library's storage returns errors. */
#ifndef SCENARIOS_SEARCH_ERROR_TACTICS_H
#define SCENARIOS_SEARCH_ERROR_TACTICS_H
#include "scenarios/search/generator.h"

/* Whether the run of this seed has such errors.  It draws no random number, so the other runs
 * are the same with and without the capability. */
bool search_has_errors(const sim_engine *engine, uint64_t seed);
/* Orders an error, and usually gives the node the work in which it comes. */
void search_storage_error(search_generator *g);

#endif
