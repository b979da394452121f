/* tally.h - accounts for every run of `fuzz` and `conformance`.
 *
 *     runs: 17 judged to the end, 1 failed, 2 not judged
 *       reached something that the engine cannot do: 2
 *
 * A run is counted under exactly one ending, so the counts add up to the runs.  The text, the
 * JSON, JUnit's properties and a shard's record are all made from one tally. */
#ifndef TOOLS_LOAD_TALLY_H
#define TOOLS_LOAD_TALLY_H
#include "scenarios/search/verdict.h"
#include "sim/checker/waivers.h"
#include "tools/wavetank/io/junit.h"

typedef enum tally_end {
    TALLY_JUDGED, /* to its end, without a finding */
    TALLY_FAILED, /* with a new or a known finding */
    /* The rest are the reasons why a run was not judged.  tally.c describes them. */
    TALLY_UNSUPPORTED,
    TALLY_CUT_SHORT,
    TALLY_EXCUSED,
    TALLY_DOCUMENTED,
    TALLY_NO_PROMISE,
    TALLY_FAILED_ALIKE,
    TALLY_NOT_COMPARED,
    TALLY_OUTSIDE_MODEL,
    TALLY_AFTER_WAIVER,
    TALLY_DIVERGED,
    TALLY_SKIPPED_LINES,
    TALLY_OVER_BUDGET,
    TALLY_GIVEN_UP,
    TALLY_UNFINISHED,
    TALLY_UNRECORDED,
    TALLY_ENDS
} tally_end;

typedef struct tally { /* plain data */
    uint64_t of[TALLY_ENDS];
    check_waivers waived;
    uint64_t broken[CHECK_WAIVERS_MAX]; /* for each waived rule, the runs that broke it */
} tally;

/* TALLY_FAILED, or the reason why this failure is no finding. */
tally_end tally_end_of(const search_verdict *verdict);

void tally_count_waivers(tally *t, const run_caveats *run);
uint64_t tally_runs(const tally *t);
void tally_add(tally *sum, const tally *part);
/* Whether there are runs, and none of them can have been judged or have failed. */
bool tally_judged_none(const tally *t);

/* Appends the counts and a line for each reason and each waiver, without the last newline.
 * `example` describes one of the unsupported runs, or is empty. */
void tally_put(const tally *t, bool is_comparison, const char *example, sim_text *out);
/* Appends only the lines of the waivers, each after a newline. */
void tally_put_waivers(const tally *t, sim_text *out);
/* Returns a new object: {"judged": 17, "failed": 1, "not_judged": {"unsupported": 2}}.  With
 * waivers, it also has "waived": {"two_votes": 3}. */
struct json_t *tally_as_json(const tally *t);
/* The other way round.  A reason of a later release counts as TALLY_UNRECORDED. */
tally tally_from_json(struct json_t *object);
/* Adds the counts as properties of the suite. */
void tally_add_to_junit(const tally *t, junit_suite *suite);

#endif
