/* last_wait.h - ends a failing scenario soon after its failure.
 *
 * If a violation comes 12 ms into `await probe ok within 60s`, that line becomes `advance
 * 12ms`. */
#ifndef SCENARIOS_SEARCH_SHRINK_LAST_WAIT_H
#define SCENARIOS_SEARCH_SHRINK_LAST_WAIT_H
#include "scenarios/search/outline.h"

/* If the failure happens while time flows, appends the text with an `advance` that ends soon
 * after it, or after `at_least`.  Returns false if that changes nothing. */
bool search_cut_last_wait(const char *text, const search_verdict *verdict,
                          const search_outline *outline, sim_us at_least, sim_text *out);

#endif
