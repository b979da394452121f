/* refusal.h - the values behind a refused vote, pre-vote or append.
 *
 * It reports what the messages carried and what the receiver had. */
#ifndef TRACES_MODEL_REFUSAL_H
#define TRACES_MODEL_REFUSAL_H
#include "traces/trace.h"

/* Appends "the request followed 5@2, but the receiver had 5@1 there": the request's value, then
 * the receiver's before the delivery.  It may append nothing.  Returns whether the trace proves
 * that it is an append whose refusal Raft demands.  Other requests are not judged. */
bool trace_refusal_compared(const trace *t, const trace_event *delivery, sim_text *out);
/* Appends "conflict 4@1, hint 3": the reply's fields, other than its answer, that say
 * something. */
void trace_refusal_fields(const trace_event *reply, sim_text *out);
/* Whether a field of a message is worth showing.  Many engines leave the hint of a refusal at
 * zero when they accept, and the match when they refuse. */
bool trace_field_is_shown(const trace_envelope *message, const trace_value *field);

#endif
