/* reason.h - why an expectation held or failed: the event that made it so. */
#ifndef TRACES_REASON_H
#define TRACES_REASON_H
#include "traces/model/typed_fields.h"

/* What led to an event.  Of an expectation the last event that changed what it asks about, and
 * when it failed, what differs: `vote`, when n1 has voted for nobody instead of n2.  0: the
 * script, or it was so from the start. */
uint64_t trace_reason(const trace *t, const trace_event *e);

/* The field of a node's state that a condition asks about, such as SIM_STATE_VOTE, or 0. */
uint32_t trace_field_asked(const trace_part *part);

#endif
