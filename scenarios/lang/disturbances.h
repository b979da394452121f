/* disturbances.h - what the commands offer to the drills of a search (search/drill.h).
 *
 * A command's row lists its disturbances:
 *
 *     LANG_DISTURBANCES({.line = "link {NODE <-> others} loss 30%",
 *                        .words = "NODE loses messages"})
 *
 * The repair is the first line of the row's `undo`, with the words in braces as its TARGET.  A
 * fault that has an `undo` and the form `NAME NODES` is a disturbance even without a list. */
#ifndef SCENARIOS_LANG_DISTURBANCES_H
#define SCENARIOS_LANG_DISTURBANCES_H
#include "scenarios/lang/scenario.h"

typedef enum lang_target {
    LANG_TARGET_ANY, /* the leader or a follower */
    LANG_TARGET_LEADER,
    LANG_TARGET_FOLLOWER,
    LANG_TARGET_SPARE,
} lang_target;

typedef struct lang_disturbance {
    const char *line;  /* or several */
    const char *words; /* they follow "when" */
    lang_target target;
    sim_need need;
    bool silences;     /* the node runs on, but no other node hears it */
    bool must_succeed; /* it is a request, which a healthy cluster has no reason to refuse */
} lang_disturbance;

#define LANG_DISTURBANCES(...) ((const lang_disturbance[]){__VA_ARGS__, {0}})

/* Disturbances are numbered from 1, in the order of the rows.  NULL after the last. */
const lang_disturbance *lang_disturbance_at(uint32_t number);
/* Whether it is an operator's command, and no fault. */
bool lang_is_operation(uint32_t number);
/* Whether it or its repair has the command `restart`. */
bool lang_disturbance_restarts(uint32_t number);
/* These append a text with `node` in the place of NODE.  Only a repair ends with a newline, and
 * a disturbance that does not last has none. */
void lang_put_disturbance(uint32_t number, const char *node, sim_text *out);
void lang_put_disturbance_words(uint32_t number, const char *node, sim_text *out);
void lang_put_repair(uint32_t number, const char *node, sim_text *out);

#endif
