/* option_history.h - the options of every node through a whole trace, for model.c. */
#ifndef TRACES_MODEL_OPTION_HISTORY_H
#define TRACES_MODEL_OPTION_HISTORY_H
#include "traces/model/node_options.h"

typedef struct option_state {
    uint64_t since; /* the seq of the event after which it holds; 0: from the start */
    sim_options values;
    const trace_setting *settings[TRACE_OPTION_COUNT];
} option_state;

typedef struct option_states {
    option_state *at; /* ordered by `since` */
    size_t n, capacity;
} option_states;

/* Zero is valid.  The first question reads the trace. */
typedef struct option_history {
    bool is_read;
    option_state cluster;
    option_states own[SIM_NODES_MAX + 1]; /* by id */
    trace_option_id mentioned[TRACE_OPTION_COUNT];
    size_t mentioned_n;
    sim_arena arena;
} option_history;

void option_history_read(option_history *h, const trace *t);
/* The node's options right after event seq. */
const option_state *option_history_at(option_history *h, const trace *t, sim_id node,
                                      uint64_t seq);
void option_history_free(option_history *h);

#endif
