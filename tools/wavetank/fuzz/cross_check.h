/* cross_check.h - tries to reach the cause of one build's failure on the other build.
 *
 * A change that only moves a timer lets other runs meet an old bug.  So before a cause is
 * called introduced or fixed, the other build plays its shrunk scenario: as it is, with other
 * seeds and waits, and with random continuations.  Unless the job is late, the result depends
 * only on the job and the builds. */
#ifndef TOOLS_FUZZ_CROSS_CHECK_H
#define TOOLS_FUZZ_CROSS_CHECK_H
#include "scenarios/lang/editor.h"
#include "scenarios/search/generate/random_run.h"
#include "sim/base/random.h"
#include "tools/wavetank/fuzz/builds.h"
#include "tools/wavetank/fuzz/known.h"

/* Of several examples, the highest result counts. */
typedef enum cross_result {
    CROSS_NOT_TRIED,
    CROSS_NOT_REPEATED, /* the scenario does not fail again on its own build */
    CROSS_UNPLAYABLE,   /* the new build cannot play the old one's scenario */
    CROSS_MASKED,       /* the other build fails in another way, which may hide this cause */
    CROSS_ABSENT,
    CROSS_REACHED,
    CROSS_RESULTS
} cross_result;

typedef struct cross_check { /* plain data */
    cross_result result;
    uint32_t runs;                  /* on the other build */
    char cause[SEARCH_CAUSE_BYTES]; /* CROSS_REACHED: there, where a crash may have moved */
    mixed_check mixed;              /* in a mixed search, it takes the place of these two */
} cross_check;

typedef struct cross_check_job {
    const search_space *space; /* once its `stop` is set, the job is late */
    build_side side;           /* that has failed */
    uint64_t seed;
    const char *shrunk, *original;
    bool isolate;
    known_excess excess; /* the other build must show this too */
    uint64_t effort;     /* in events */
    uint64_t late_at;    /* by cmd_wall_us(); a late job still makes a few runs */
} cross_check_job;

/* Call this in a worker.  A mixed search has mixed_check.h instead. */
void cross_check_run(const cross_check_job *job, cross_check *out);
/* Writes the scenario with another seed or other waits, and makes it tolerant. */
void cross_check_vary(const scenario_editor *e, sim_random *random, search_start *out);

#endif
