/* node_status.h - what a library says about one of its nodes, for the debugger.
 *
 * An observer may ask at any event.  The engine has then finished its latest call, so the text
 * also includes what the later events of that call show. */
#ifndef SIM_NODE_STATUS_H
#define SIM_NODE_STATUS_H
#include "sim/sim.h"

enum { SIM_NODE_STATUS_BYTES_MAX = 8192 };

typedef struct sim_node_status {
    char
        text[SIM_NODE_STATUS_BYTES_MAX + 2]; /* if it is longer than the limit, more was lost */
} sim_node_status;

/* The text is empty if the node's library does not run, or has no call `status`. */
void sim_node_status_of(const sim *t, sim_id node, sim_node_status *out);

#endif
