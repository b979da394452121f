/* probe.h - evaluates a condition of the scenario language along a trace.
 *
 * A probe starts before the first event and moves only forward. */
#ifndef TOOLS_REPLAY_PROBE_H
#define TOOLS_REPLAY_PROBE_H
#include "tools/wavetank/replay/branches.h"

typedef struct probe probe;

typedef enum probe_truth { PROBE_FALSE, PROBE_TRUE, PROBE_UNKNOWN } probe_truth;

/* A probe on the current trace of the branches. NULL if the condition has a mistake. This and
 * later problems are appended to error, which must outlive the probe. */
probe *probe_new(branches *b, const char *condition, sim_text *error);
/* The same without a word about a mistake, which is much quicker. */
probe *probe_try(branches *b, const char *condition, sim_text *error);
/* Takes the next event, which must exist. False: it changed nothing that the last evaluation
 * has read, so that result still stands. */
bool probe_step(probe *p);
/* The condition at this moment. Unless actual is NULL, the values found are appended to it. */
probe_truth probe_evaluate(probe *p, sim_text *actual);
/* As scenario_query_has_new_match().  Call it after each evaluation, or never. */
bool probe_has_new_match(probe *p);
/* Whether the condition would hold now if this message were the only one in flight. */
bool probe_holds_for_message(probe *p, uint64_t id, const trace_envelope *message);
/* A probe without a condition, for probe_select(). */
probe *probe_new_selector(branches *b, sim_text *error);
/* Adds the nodes that the words mean at this moment: nodes, `all`, `leader`, `followers` and
 * names of `let`.  Returns the text from the first other word on. */
const char *probe_select(probe *p, const char *words, sim_set *nodes);
/* The state of a node at this moment. It counts as read by the last evaluation. */
const trace_node *probe_node(probe *p, sim_id node);
/* Frees the probe. False if its results are invalid, for a reason that error has received. */
bool probe_finish(probe *p);

#endif
