/* branch_point.h - splits a scenario at an event of its run.
 *
 * The simulator cannot stop inside a step (one delivery, timer or command with its effects), so
 * the split is at the end of the event's step. At a command's own event, nothing of it has
 * happened yet, so the split is before it. A command of many steps is cut in two:
 *
 *     settle    ->    settle until n2 leader   |   settle
 *
 * Every split is verified by running its first part and comparing the events. */
#ifndef TOOLS_REPLAY_BRANCH_POINT_H
#define TOOLS_REPLAY_BRANCH_POINT_H
#include "tools/wavetank/replay/branch_run.h"

typedef struct branch_point {
    sim_text head;       /* a scenario that needs no other file and ends at the point */
    sim_text rest;       /* the lines after it; they begin with a command that failed there */
    int indent;          /* of the commands near the point */
    uint64_t events;     /* the cluster events that the head reproduces */
    const char *awaited; /* an invariant that the head must await to get that far, or NULL */
    bool violated;       /* the head ends in a violation, so nothing can follow */
} branch_point;

/* Splits at the end of the step of event seq. False if no text reproduces that point. The
 * caller frees *out in both cases. */
bool branch_point_find(const branch_run *source, uint64_t seq, branch_point *out);
/* Appends the whole scenario as a text that needs no other file. */
void branch_point_write_all(const branch_run *source, sim_text *out);
/* Frees both texts. */
void branch_point_free(branch_point *point);

#endif
