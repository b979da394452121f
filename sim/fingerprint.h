/* fingerprint.h - a 64-bit hash of a cluster's state.
 *
 * Two clusters of one configuration with the same fingerprint behave alike under the same later
 * calls.  The caller says which details those calls can observe.  Fewer details make more
 * states equal. */
#ifndef SIM_FINGERPRINT_H
#define SIM_FINGERPRINT_H
#include "sim/engine.h"

struct sim;

enum {
    SIM_DETAIL_QUEUE_ORDER = 1 << 0,  /* which of two messages on different links is older */
    SIM_DETAIL_NUMBERS = 1 << 1,      /* of messages and writes */
    SIM_DETAIL_LATENCIES = 1 << 2,    /* what happens when, once time flows */
    SIM_DETAIL_LAST_APPEND = 1 << 3,  /* which entries a torn crash would damage */
    SIM_DETAIL_ROLE_CHANGES = 1 << 4, /* how many each node has made */
};

typedef struct sim_fingerprint_scope {
    uint32_t details; /* SIM_DETAIL_ bits */
    sim_set timers;   /* nodes whose deadlines matter */
    /* Every message that can move between these nodes will be delivered before time flows or
     * the order of the queue matters. */
    sim_set drained;
    /* By node id: a hash that stands for the engine's own state.  NULL for the native engine.
     */
    const uint64_t *engines;
} sim_fingerprint_scope;

/* Takes time in proportion to the logs and the messages in flight. */
uint64_t sim_fingerprint(const struct sim *t, const sim_fingerprint_scope *scope);
/* Of a message's link, type and content. */
uint64_t sim_message_fingerprint(const sim_engine *engine, const sim_message *m);
/* Of a server that sim_engine_native has created. */
uint64_t sim_native_fingerprint(const void *server);

#endif
