/* steps.h - groups events into steps, and finds the last event that changed a part of a server.
 *
 *     state_changes *changes = state_changes_new(t);
 *     uint64_t seq = state_changed_by(changes, e->node_id, PART_VOTE, e->seq);
 *     state_changes_free(changes); */
#ifndef TRACES_MODEL_STEPS_H
#define TRACES_MODEL_STEPS_H
#include "traces/trace.h"

/* Fills two arrays by seq: the first event of each event's step, and the next one or 0. An
 * event of no server, or about a message on its way, is a step of its own. The end of a write
 * belongs to the step that began it, unless the server then does more than send. */
void steps_find(const trace *t, uint64_t *step, uint64_t *next);

typedef enum state_part {
    PART_TERM,
    PART_VOTE,
    PART_ROLE,
    PART_MEMBERS,
    PART_LOG,
    PART_COMMIT,
    PART_SNAPSHOT,
    PART_TRANSFER,
    PART_CHUNK,     /* the chunks of a snapshot that it has received */
    PART_LIFECYCLE, /* a crash or a restart */
    PART_REQUEST,   /* its clients' requests */
    PART_DURABLE,   /* what it knows to be on its disk */
    PART_SUPPORT,   /* replies that grant or accept */
    PART_COUNT
} state_part;

typedef struct state_changes state_changes;

state_changes *state_changes_new(const trace *t);
void state_changes_free(state_changes *changes);
/* The seq of the last change before that seq, or 0. Takes logarithmic time. */
uint64_t state_changed_by(const state_changes *changes, sim_id node, state_part part,
                          uint64_t before);

#endif
