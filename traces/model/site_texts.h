/* site_texts.h - how the header of a trace has the sites and their distances.
 *
 *     "sites": ["east=e1 e2", "west=w1"],
 *     "latencies": ["e1 e2 <-> w1 latency 30ms..36ms line 5"] */
#ifndef TRACES_MODEL_SITE_TEXTS_H
#define TRACES_MODEL_SITE_TEXTS_H
#include "traces/trace.h"

/* The header must have its nodes. */
void trace_put_sites(const sim_sites *sites, sim_arena *arena, trace_header *header);
/* Returns the first text that is wrong, or NULL. */
const char *trace_read_sites(const trace_header *header, sim_arena *arena, sim_sites *out);

#endif
