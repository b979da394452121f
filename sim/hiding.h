/* hiding.h - marks the messages, appends and commits that diagrams leave out.
 *
 *     sim_hide_messages(t, is_heartbeat, NULL);
 *
 * The mark is the field `hidden` of the event.  It is not in the digest, and changes no run. */
#ifndef SIM_HIDING_H
#define SIM_HIDING_H
#include "sim/event/event.h"

typedef bool sim_hiding_fn(void *self, const sim_event *event);

struct sim;
/* From now on, fn is asked about every send, delivery and loss, even without an observer. */
void sim_hide_messages(struct sim *t, sim_hiding_fn *fn, void *self);
/* From now on, fn is asked about every append and commit that an observer sees.  It shares
 * `self` with the function for messages. */
void sim_hide_log_changes(struct sim *t, sim_hiding_fn *fn, void *self);

#endif
