/* needed_waivers.h - tells all waivers that a library's design needs, after a search.
 *
 * A run ends with its first broken rule, so a search would name them one at a time. */
#ifndef TOOLS_FUZZ_NEEDED_WAIVERS_H
#define TOOLS_FUZZ_NEEDED_WAIVERS_H
#include "tools/wavetank/fuzz/campaign.h"

/* Appends a paragraph if each new finding is a broken rule, and the runs need several waivers.
 */
void needed_waivers_put(const campaign *c, uint64_t limit_s, sim_text *out);

#endif
