/* progress.h - what a leader is about to send to a follower.  Only the built-in Raft tells. */
#ifndef SIM_PROGRESS_H
#define SIM_PROGRESS_H
#include "sim/engine.h"

struct sim;

typedef struct sim_progress {
    uint64_t next;     /* nextIndex in the thesis */
    uint64_t snapshot; /* the last index of the snapshot that it is sending, or 0 */
    uint64_t offset;   /* the bytes of that snapshot which the follower has confirmed */
} sim_progress;

/* False: the engine does not tell, or the follower is no other member. */
bool sim_progress_of(const struct sim *t, sim_id leader, sim_id follower, sim_progress *out);
/* The same for the engine's instance of a leader. */
sim_progress sim_native_progress(const void *server, sim_id follower);

#endif
