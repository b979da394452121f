/* mixed_check.h - plays the failure of a mixed cluster again on either build alone.
 *
 * The text stays the same, with all its restarts, and sim_builds_restrict() decides the builds.
 * Another build has other timing, so an old bug could seem to need a mixed cluster.  Each build
 * therefore also plays the text with other seeds and waits. */
#ifndef TOOLS_FUZZ_MIXED_CHECK_H
#define TOOLS_FUZZ_MIXED_CHECK_H
#include "scenarios/search/verdict.h"

typedef enum mixed_alone {
    ALONE_NOT_TRIED,
    ALONE_PASSES,
    ALONE_NO_FINDING, /* a line does not hold, but Raft does not promise that it does */
    ALONE_OTHER_FAILURE,
    ALONE_SAME_FAILURE,
    ALONE_RESULTS
} mixed_alone;

extern const char *const mixed_alone_keys[ALONE_RESULTS]; /* for JSON */

/* What a failure needs.  A file of --known hides only the failures of its own kind. */
typedef enum mixed_kind {
    MIXED_NEEDS_NEITHER, /* one build alone fails too, or that is unknown */
    MIXED_NEEDS_ROLLBACK,
    MIXED_NEEDS_BOTH,
    MIXED_KINDS
} mixed_kind;

typedef struct mixed_check { /* plain data */
    mixed_alone on[SIM_BUILDS];
    bool needs_rollback;
    char nodes[SEARCH_BUILDS_BYTES]; /* as in search_verdict */
} mixed_check;

typedef struct mixed_check_job {
    const char *text;
    const char *const *bugs; /* as in search_trial */
    search_judge_fn *judge;
} mixed_check_job;

/* Returns false, and has tried nothing, if the text does not fail as it is written. */
bool mixed_check_run(const mixed_check_job *job, mixed_check *out);
mixed_kind mixed_check_kind(const mixed_check *check);
/* Appends "old 1.6.0: n1 n3; new 1.7.3: n2; passes on either build alone". */
void mixed_check_put(const mixed_check *check, sim_text *out);

#endif
