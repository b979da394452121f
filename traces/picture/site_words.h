/* site_words.h - what pictures say about sites and their distances. */
#ifndef TRACES_PICTURE_SITE_WORDS_H
#define TRACES_PICTURE_SITE_WORDS_H
#include "traces/trace.h"

/* Whether each site has all of its nodes among these, or none. */
bool sites_are_whole(const trace *t, sim_set nodes);
/* Whether the run has sites, and these links treat all nodes of each site alike.  to[id - 1]
 * has the receivers of that sender. */
bool sites_share_links(const trace *t, const sim_set *to);
/* "one-way latency: east ↔ west 30ms..36ms · east west ↔ tie 50ms", or "" without distances.
 * Those that do not fit `bytes_max` are counted. */
const char *sites_latency_words(sim_arena *a, const trace *t, size_t bytes_max);
/* Its name in one line of 10 pixels.  A shortened one begins with the site's number, because
 * the names of regions often differ only at their ends. */
const char *sites_label(sim_arena *a, const trace *t, const sim_site *site, int32_t room);

#endif
