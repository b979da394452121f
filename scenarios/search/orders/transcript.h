/* transcript.h - writes the moves of a walk as a scenario that makes the same run.
 *
 * Every function but the last does nothing if the transcript is NULL. */
#ifndef SCENARIOS_SEARCH_ORDERS_TRANSCRIPT_H
#define SCENARIOS_SEARCH_ORDERS_TRANSCRIPT_H
#include "scenarios/lang/stepper.h"

/* Ends the line of a fault that the scenario did not have. */
#define ORDERS_ADDED "    # added fault"

typedef struct orders_transcript {
    const scenario *scenario;
    const sim *cluster;
    sim_text commands;
    uint32_t sections_begun;
    bool is_advancing; /* an `advance` is not written yet, because it may become longer */
    sim_us advance_us;
    sim_id candidate;      /* see orders_transcript_electing() */
    uint64_t election_seq; /* the last event before that call */
    bool step_is_replaced;
    bool needs_tolerance; /* it has a command that was skipped */
} orders_transcript;      /* zero-initialized is empty */

/* Starts to observe the cluster.  The transcript must stay in place while that moves. */
void orders_transcript_attach(orders_transcript *to, const scenario *s, sim *t);
/* A step begins.  is_replaced: its moves follow, and the step itself becomes a comment. */
void orders_transcript_step(orders_transcript *to, const scenario_step *step, bool is_replaced);
void orders_transcript_command(orders_transcript *to, const char *text);
/* Writes the command, the node's name and the rest. */
void orders_transcript_node(orders_transcript *to, const char *command, sim_id node,
                            const char *rest);
/* Writes "deliver" or "drop" for a message that is still in flight. */
void orders_transcript_message(orders_transcript *to, sim_verb verb, uint64_t id);
void orders_transcript_advance(orders_transcript *to, sim_us us);
/* Until a call with 0, writes the timeouts and the transfer that `elect` uses for this node. */
void orders_transcript_electing(orders_transcript *to, sim_id candidate);
/* Appends the whole scenario to out, and frees the transcript. */
void orders_transcript_finish(orders_transcript *to, const scenario_overrides *over,
                              sim_text *out);

#endif
