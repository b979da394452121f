/* run_index.h - the rows of the debugger's diagram, and the roles and cuts over the whole run.
 *
 * A row is what one node does at once: a message arrives, the term changes, answers leave.  One
 * pass over the trace lists the rows that have something to say.  A frame then needs only
 * binary searches, however long the run is.  The diagram model (traces/picture/diagram.h) would
 * take seconds for that, and it changes the order of the rows. */
#ifndef TOOLS_REPLAY_SCREEN_RUN_INDEX_H
#define TOOLS_REPLAY_SCREEN_RUN_INDEX_H
#include "tools/wavetank/replay/screen/failure.h"
#include "traces/picture/cuts.h"

typedef enum row_count {
    COUNT_CAMPAIGNS,
    COUNT_REQUESTS,
    COUNT_ANSWERS_OK,
    COUNT_ARRIVED,
    COUNT_LOST,
    COUNT_HELD,
    COUNT_CAUSES, /* events that led to the failure */
    ROW_COUNTS
} row_count;

typedef struct run_row {
    uint64_t first, last;        /* its events */
    uint64_t term;               /* of its node, before it */
    uint32_t before[ROW_COUNTS]; /* in all earlier rows */
} run_row;

typedef enum node_look {
    NODE_FOLLOWER,
    NODE_UNKNOWN,
    NODE_LEARNER,
    NODE_PRE_CANDIDATE,
    NODE_CANDIDATE,
    NODE_LEADER,
    NODE_PAUSED,
    NODE_DOWN,
    NODE_LOOKS
} node_look;

typedef struct node_span { /* from the row that begins at `seq` until the next span */
    uint64_t seq;
    uint64_t term;   /* of a leader; else 0 */
    uint64_t commit; /* of a node that is down, before its crash */
    node_look look;
} node_span;

typedef struct cut_span {
    uint64_t seq;
    const server_cuts *cuts; /* NULL: no link is cut */
} cut_span;

typedef struct position_list { /* in `rows`, rising */
    size_t *at;
    size_t n, capacity;
} position_list;

/* In the order in which they get lines. */
typedef enum row_rank {
    RANK_FAULT,      /* or its end */
    RANK_LEADER,     /* a node begins or ceases to lead */
    RANK_REQUEST,    /* a named one, a campaign, or whatever else is notable */
    RANK_IDLE_FAULT, /* one of many that nothing notable follows; it has no earlier rank */
    RANK_ANY,
    ROW_RANKS
} row_rank;

typedef struct run_index {
    const trace *t;
    run_row *rows; /* one more follows the last, with the totals */
    size_t rows_n, rows_capacity;
    position_list ranked[ROW_RANKS];
    position_list changes; /* faults, their ends, settings and loads, which the strip names */
    struct {
        node_span *at;
        size_t n, capacity;
    } spans[SIM_NODES_MAX + 1];
    cut_span *cuts;
    size_t cuts_n, cuts_capacity;
    uint64_t *line_starts; /* by line of the script: its first event, or 0 */
    size_t lines_n;
    sim_id order[SIM_NODES_MAX]; /* of the nodes on the screen: each site stays together */
    uint64_t commits[SIM_NODES_MAX + 1]; /* only during the pass */
    const bool *hidden;                  /* the same */
    sim_arena arena;
} run_index;

/* It moves the model, which thereby gets its checkpoints.  `hidden` says for each seq whether
 * that event sends a message that gets no row of its own. */
void run_index_make(run_index *x, trace_model *model, const failure_view *failure,
                    const bool *hidden);
void run_index_free(run_index *x);

/* The position of the first listed row that does not end before the event; rows_n if none. */
size_t run_index_find(const run_index *x, uint64_t seq);
/* The row of any event, even if it is not listed. */
run_row run_index_row_of(const run_index *x, uint64_t seq);
/* As they are after the row of this event. */
const node_span *run_index_span(const run_index *x, sim_id node, uint64_t seq);
const server_cuts *run_index_cuts(const run_index *x, uint64_t seq);
/* How many of the list's positions are below this one. */
size_t position_list_below(const position_list *list, size_t position);

#endif
