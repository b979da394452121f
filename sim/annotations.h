/* annotations.h - spares a cluster the fields of events that only explain them to people. */
#ifndef SIM_ANNOTATIONS_H
#define SIM_ANNOTATIONS_H
#include <stdbool.h>

struct sim;
/* From now on, the observers get no quorums, no members of entries, no transfers or catch-ups
 * in a node's state, and no answers of unnamed requests.  It changes no run. */
void sim_omit_annotations(struct sim *t);
/* Without such an observer, the event of a command needs only its text, for the digest. */
bool sim_has_command_observer(const struct sim *t);

#endif
