/* attempt.h - one run that tries to make a scenario's expectations hold with random moves.
 *
 * It runs the scenario's own steps up to the first stage that does not hold.  There it makes
 * moves, and tests the stage after each delivery and each move.  As soon as the stage holds,
 * the scenario goes on.  Every move is one that Raft must tolerate: none forges a message, or
 * takes anything from a disk. */
#ifndef SCENARIOS_SEARCH_SCRIPTS_ATTEMPT_H
#define SCENARIOS_SEARCH_SCRIPTS_ATTEMPT_H
#include "scenarios/lang/stepper.h"
#include "scenarios/search/scripts/stages.h"
#include "sim/base/random.h"

enum { REACH_MOVES_MAX = 24 }; /* that one attempt draws in a stage */

typedef enum reach_state {
    REACH_WAITING, /* at a stage that does not hold */
    REACH_PASSED,
    REACH_ENDED,  /* a line has failed, or messages go round without end */
    REACH_BROKEN, /* an invariant is violated, or the engine has failed */
} reach_state;

typedef struct reach_attempt reach_attempt;
typedef void reach_watch_fn(void *self, const reach_attempt *a);

struct reach_attempt {
    /* Set by the caller. */
    const reach_stages *stages;
    reach_watch_fn *watch; /* called whenever it waits after a move */
    void *self;
    /* For the caller to read. */
    reach_state state;
    script lines;   /* that it has added; each attempt reuses the array */
    uint32_t stage; /* at which it waits, or the next one */
    size_t step;    /* of the scenario, which is the next to run, or has failed */
    sim *cluster;
    scenario_outcome outcome;
    /* Its own. */
    scenario_stepper *stepper;
    script deliveries; /* of the `settle` that is under way */
};

/* False, with nothing to end, if there can be no such cluster. */
bool reach_attempt_begin(reach_attempt *a, const scenario_overrides *over,
                         const volatile bool *stop);
/* Makes the first n moves of an earlier attempt again. */
void reach_attempt_repeat(reach_attempt *a, const script *lines, size_t n);
/* Only elects the leaders that the stages name, for as long as that is enough. */
void reach_attempt_go_straight(reach_attempt *a);
void reach_attempt_wander(reach_attempt *a, sim_random *random);
/* A bit for each part of the stage's conditions that holds now. */
uint64_t reach_attempt_parts(const reach_attempt *a);
/* Raises a violation that waits for the end of the run. */
void reach_attempt_conclude(reach_attempt *a);
/* Frees the cluster and the outcome. */
void reach_attempt_end(reach_attempt *a);
void reach_attempt_free(reach_attempt *a);
/* Whether the run has ended at a violation that it does not expect, or the engine has failed.
 */
bool reach_is_broken(const scenario_outcome *outcome);

#endif
