/* values.h - refuses the values from a plug-in that cannot be true.
 *
 * The cluster uses node IDs and enums as indexes, and copies memory by the counts that it gets.
 * For example, an adapter passes on a library's -1 for "no leader", which becomes node 255.
 * Unchecked, that would fail an assertion much later, and only if a trace is written.  So the
 * guard checks all that a call has left, before the cluster sees any of it.
 *
 * Only what the cluster reads is checked.  A plug-in may leave the other members unset. */
#ifndef SIM_ENGINES_OUTSIDE_VALUES_H
#define SIM_ENGINES_OUTSIDE_VALUES_H
#include "sim/base/text.h"
#include "sim/engine.h"

enum { OUTSIDE_BYTES_MAX = 1 << 30 }; /* more comes from a negative or uninitialized count */

/* Where the values come from. */
typedef struct outside_call {
    const sim_engine *engine;
    sim_id nodes;                /* how many there are */
    const char *function, *node; /* "timer" and "n1" */
    sim_text mistake;            /* "votes for node 200 in timer() of n1: there are 1 to 3" */
    bool may_be_true;            /* the library itself can have asked for that */
} outside_call;

/* Each returns false after it has described the first wrong value in call->mistake. */
bool outside_check_actions(outside_call *call, const sim_actions *todo);
bool outside_check_view(outside_call *call, const sim_view *view, sim_catch_up catch_up);
bool outside_check_reports(outside_call *call, const sim_library_report *reports, uint32_t n);
/* Asks message_claim() and membership_of() about actions that have passed their check. */
bool outside_check_meanings(outside_call *call, const sim_actions *todo);

#endif
