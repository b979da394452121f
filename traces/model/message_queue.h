/* message_queue.h - the messages that are under way at the model's moment. */
#ifndef TRACES_MODEL_MESSAGE_QUEUE_H
#define TRACES_MODEL_MESSAGE_QUEUE_H
#include "traces/trace.h"

typedef struct message_queue { /* zero-initialized, it is empty */
    trace_in_flight *at;       /* by id */
    size_t n, capacity;
    size_t unused; /* places before `at`, which `capacity` does not count */
    uint64_t at_us;
    uint64_t last_due_us; /* of the messages that were delayed */
    uint64_t next_due_us; /* no delay ends between `at_us` and this time */
} message_queue;

/* Ends the delays that are over.  Call it before each event. */
void message_queue_pass_time(message_queue *q, uint64_t us);
/* Follows an event of a message. */
void message_queue_take(message_queue *q, const trace *t, const trace_event *e);
message_queue message_queue_copy(const message_queue *q);
void message_queue_free(message_queue *q);

#endif
