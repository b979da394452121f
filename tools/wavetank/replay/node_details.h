/* node_details.h - a server's timers, contacts, match indexes and lease, in words.
 *
 *     n2 election timer: not running; last fired 220.948ms ago (E1)
 *     n2 heartbeat timer: due in 29.052ms, at 481.577ms; last fired 20.948ms ago (E75)
 *     n2 contact: n1 170.948ms ago (E53), n3 120.948ms ago (E68)
 *     n2 match: n1 1, n3 1
 *     n2 lease: until 481.577ms, 29.052ms left; a quorum answered what it sent at 331.577ms
 *
 * The facts come from traces/model/elections/contacts.h.  A trace has no deadlines, and not the
 * engine's own match indexes, so these two come from a rerun where one is possible. */
#ifndef TOOLS_REPLAY_NODE_DETAILS_H
#define TOOLS_REPLAY_NODE_DETAILS_H
#include "tools/wavetank/replay/debugger_view.h"

typedef enum node_detail {
    DETAIL_TIMERS,
    DETAIL_CONTACT,
    DETAIL_MATCH,
    DETAIL_NEXT,
    DETAIL_LEASE,
    DETAIL_ALL /* those that apply to the server */
} node_detail;
extern const char *const node_detail_names[DETAIL_ALL];

/* Appends lines about the server at the current event. */
void node_details_print(debugger *d, sim_id node, node_detail which, sim_text *out);
/* Appends the most important of it as one line, or nothing.  This never needs a rerun. */
void node_details_summary(const debugger *d, sim_id node, sim_text *out);

#endif
