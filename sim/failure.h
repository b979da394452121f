/* failure.h - an engine's failure as fields, so that no code has to parse a message like this:
 *
 *     the engine 'mine' ended with code 1 (call 'timer', node n1, build new)
 *
 * The host of an engine passes the fields in the `bytes` and `n_bytes` of its SIM_DO_FAILED.
 * There are no fields if a plug-in or the simulator has written the whole message.  The strings
 * stay valid after the cluster is freed. */
#ifndef SIM_FAILURE_H
#define SIM_FAILURE_H
#include "sim/base/text.h"
#include "sim/engine.h"

struct sim;

typedef struct sim_failure_parts {
    uint32_t kind;  /* the `n` of the action */
    bool has_ended; /* its process, so that no answer was refused */
    /* Without `node`, the sentence has no parentheses.  `call` may be NULL too. */
    const char *engine, *call, *node;
    const char *build;        /* of sim_build_remark() */
    size_t what_at, what_len; /* the place of "ended with code 1" in the sentence */
} sim_failure_parts;

/* Appends the sentence for the first line of `what`, and then its other lines.  Returns the
 * action, which points into `parts` and `out`. */
sim_action sim_failure_put(sim_failure_parts *parts, const char *what, sim_text *out);
/* Of sim_failure().  `engine` is NULL if only the kind is known. */
const sim_failure_parts *sim_failure_parts_of(const struct sim *t);

#endif
