/* replies.h - the request that a reply answers.
 *
 * A reply does not name its request.  Its cause in the trace is that request only if the node
 * answers at once.  Here n2 has a slow disk, and one write releases two replies:
 *
 *     E20  n2  deliver AppendEntries prev 1@1 +1
 *     E22  n2  disk submitted            cause E20
 *     E25  n2  deliver AppendEntries prev 2@1
 *     E30  n2  disk durable              cause E22
 *     E31  n2  send AppendEntriesReply   cause E30, answers E20
 *     E32  n2  send AppendEntriesReply   cause E30, answers E25
 *
 * The causes of both lead back to E20.  So the model keeps the requests that each node has
 * received and not answered, and takes all replies with one cause together.  They are paired in
 * order, if their fields agree with that and no later request can be meant.  Otherwise a reply
 * is paired only if its fields leave a single request.  What remains is unknown.
 *
 * Neither function depends on the model's moment. */
#ifndef TRACES_MODEL_REPLIES_H
#define TRACES_MODEL_REPLIES_H
#include "traces/trace.h"

/* The delivery of the request that this reply answers, or NULL if that is unknown.  reply: any
 * event about the message.  A message of an engine's own type may be a request or a reply, so
 * ask only about one that you know to be a reply. */
const trace_event *trace_model_request(const trace_model *m, const trace_event *reply);
/* The highest index that an accepting reply to an AppendEntries or an InstallSnapshot confirms.
 * Without an index of its own, that is the end of its request.  False: it is unknown. */
bool trace_model_acknowledged(const trace_model *m, const trace_event *reply, uint64_t *index);

#endif
