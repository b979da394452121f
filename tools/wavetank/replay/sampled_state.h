/* sampled_state.h - values that a trace does not contain, sampled during a rerun. */
#ifndef TOOLS_REPLAY_SAMPLED_STATE_H
#define TOOLS_REPLAY_SAMPLED_STATE_H
#include "sim/progress.h"
#include "tools/wavetank/replay/branches.h"

typedef enum sample_kind {
    SAMPLE_APP,      /* text: what the application shows */
    SAMPLE_SESSIONS, /* number */
    SAMPLE_MATCH,    /* number: a leader's match index for a peer */
    SAMPLE_PROGRESS, /* progress: the same leader's for a peer; its `next` is 0 if unknown */
    /* number: when a timer is due, in virtual time; SIM_US_MAX: it is not armed.  The "peer" is
     * the sim_timer. */
    SAMPLE_DEADLINE,
    SAMPLE_KINDS
} sample_kind;
#define SAMPLE_UNKNOWN                                                                         \
    (SIM_US_MAX - 1) /* the deadline of an engine that keeps its own timers */

typedef struct sample {
    uint64_t seq; /* valid from this event on */
    const char *text;
    uint64_t number;
    sim_progress progress;
} sample;

typedef struct sampled_state sampled_state;

/* Reruns the current trace. NULL if that fails; error then explains it. */
sampled_state *sampled_state_new(branches *b, sample_kind kind, sim_text *error);
/* The same for SAMPLE_APP, but valid only after this one event.  A state can be large, so a
 * sample after every apply would take time and memory by the square of the run's length. */
sampled_state *sampled_state_of_apps_at(branches *b, uint64_t seq, sim_text *error);
/* The value after event seq.  peer is 0 for the kinds that have none. */
sample sampled_state_at(sampled_state *state, sim_id node, sim_id peer, uint64_t seq);
/* NULL is fine. */
void sampled_state_free(sampled_state *state);

#endif
