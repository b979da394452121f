/* circle.h - finds the first round of messages that answer each other without end.
 *
 * A leader sends AppendEntries, a follower refuses it, and the leader at once sends the same
 * request again.  The end of such a run shows only the thousandth round.  The first round shows
 * how the nodes got there. */
#ifndef TRACES_CAUSES_CIRCLE_H
#define TRACES_CAUSES_CIRCLE_H
#include "traces/trace.h"

/* The events with which a circle begins. */
enum { CIRCLE_SEND, CIRCLE_DELIVERY, CIRCLE_ANSWER_DELIVERY, CIRCLE_EVENTS };

/* If `delivery` ends many equal rounds, this returns true and fills `first` with the send that
 * began the first round, its delivery, and the delivery of the answer. */
bool circle_find_start(const trace *t, const trace_event *delivery,
                       const trace_event *first[CIRCLE_EVENTS]);

#endif
