/* builds.h - which build each node runs in a mixed cluster (docs/operating/upgrades.md).
 *
 *     const char *build = trace_build_at(t, n2, 53);     // "old", "new", or NULL
 *
 * The build is an option like any other (node_options.h).  These functions need no model,
 * because a picture asks only for its labels.  In a mixed trace, each call reads all events. */
#ifndef TRACES_MODEL_BUILDS_H
#define TRACES_MODEL_BUILDS_H
#include "traces/trace.h"

/* After event `seq`.  NULL if the cluster is not mixed. */
const char *trace_build_at(const trace *t, sim_id node, uint64_t seq);
/* The build with which the event starts its node, if the node had the other one.  Else NULL. */
const char *trace_build_change(const trace *t, const trace_event *e);
/* "1.6.0" of a header's "hashicorp 1.6.0", or "". */
const char *trace_version_in(const char *engine);
/* Appends "old 1.6.0: n1 n3; new 1.7.3: n2", as it is after event `seq` of a mixed trace. */
void trace_builds_put(const trace *t, uint64_t seq, sim_text *out);

#endif
