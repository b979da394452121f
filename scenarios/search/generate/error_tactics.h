/* error_tactics.h - the part of a random run in which a library's storage returns errors. */
#ifndef SCENARIOS_SEARCH_GENERATE_ERROR_TACTICS_H
#define SCENARIOS_SEARCH_GENERATE_ERROR_TACTICS_H
#include "scenarios/search/generate/generator.h"

/* Orders an error, and usually gives the node the work in which it comes. */
void search_storage_error(search_generator *g);

#endif
