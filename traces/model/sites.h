/* sites.h - the normal latency of a link, and the link that a client at a site uses. */
#ifndef TRACES_MODEL_SITES_H
#define TRACES_MODEL_SITES_H
#include "traces/trace.h"

/* Its distance, or else the option `latency`.  A fault may replace it. */
sim_range trace_normal_latency(const trace_model *m, sim_id from, sim_id to);
/* The node whose link a load uses, at this event, for its request to the server, or else for
 * the answer.  That is the server itself if it needs no link, and 0 if the load has no `at`. */
sim_id trace_client_node(const trace_model *m, const trace_event *load, sim_id server,
                         bool is_request, const trace_event *at);

#endif
