/* heartbeats.h - tells a heartbeat from another append without entries.
 *
 * In the thesis, and in the built-in Raft, every empty append is a heartbeat.  But etcd raft,
 * raft-rs and hashicorp/raft have a heartbeat of their own, which names no previous entry and
 * is never refused.  Their empty appends probe a log or announce a commit. */
#ifndef TRACES_MODEL_HEARTBEATS_H
#define TRACES_MODEL_HEARTBEATS_H
#include "traces/trace.h"

/* Whether the run shows that its library has such a heartbeat.  It reads all events. */
bool trace_has_own_heartbeat(const trace *t);
/* `has_own` is the answer of that function. */
bool trace_sends_heartbeat(const trace *t, const trace_event *send, bool has_own);

#endif
