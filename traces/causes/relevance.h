/* relevance.h - whether a broken rule concerns a failure.
 *
 * A real library has several bugs and harmless oddities at once.  If n1 asks only some voters
 * in term 1, and n3 later wins term 2 with an outdated log, the first is no explanation of the
 * second.  So a breach counts only if it is about the term, the vote or the entry of the
 * failure.  For a wait that does not end, it must be about the kind of progress that is
 * missing.
 */
#ifndef TRACES_CAUSES_RELEVANCE_H
#define TRACES_CAUSES_RELEVANCE_H
#include "traces/causes/dependencies.h"

typedef enum failure_kind {
    FAILURE_OF_TERM,
    FAILURE_OF_ELECTION,
    FAILURE_OF_ENTRY,
    FAILURE_OF_CALL, /* a crash or an assertion, of which only the input is known */
    FAILURE_OF_WAIT,
    FAILURE_OF_CIRCLE,  /* messages of one term that answer each other without a timer */
    FAILURE_OF_REQUEST, /* it is pending, although its node has committed newer entries */
} failure_kind;

typedef struct failure_subject {
    failure_kind kind;
    sim_set nodes;                 /* of the facts; or the one that failed, and its sender */
    uint64_t terms[2];             /* of the facts' nodes, each at its fact; or of a circle */
    uint64_t index_min, index_max; /* 0: unknown */
    uint64_t steps[2];             /* a call, and the step that sent its message; or 0 */
    bool is_about_votes;           /* that call */
    const trace_event *won; /* a wait: the election of a leader that has lasted, or NULL */
    uint64_t won_term;
    bool has_no_leader;        /* a wait: for a long time */
    bool asks_for_saved_state; /* a failed expectation, as in `expect n1 durable 2` */
    /* By node: the seq of its last restart and its last send, or 0. */
    uint64_t restarts[SIM_NODES_MAX + 1], sends[SIM_NODES_MAX + 1];
} failure_subject;

/* It needs the failure, the facts and the steps of `d`. */
failure_subject failure_subject_of(const trace *t, const trace_dependencies *d,
                                   bool ends_at_once);
bool failure_is_concerned(const failure_subject *f, const trace_dependencies *d,
                          const trace_breach *b);

#endif
