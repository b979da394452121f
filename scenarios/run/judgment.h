/* judgment.h - what "passed" means: makes, merges and repeats the result of a run.
 *
 *     run_judgment all = {0};
 *     for each seed:
 *         const run_judgment one = run_judgment_of(s, cluster, &outcome);
 *         run_judgment_merge(&all, &one);
 *     run_judgment_put_caveats(&all, &words);
 *
 * Every command takes its verdict from here.  The enums of the released interfaces, the word in
 * a trace's footer and the exit codes are derived from `run_ending`.  All of it is plain data,
 * so processes can exchange it, and zero means that there was no run. */
#ifndef SCENARIOS_RUN_JUDGMENT_H
#define SCENARIOS_RUN_JUDGMENT_H
#include "scenarios/lang/scenario.h"
#include "scenarios/run/lines_not_run.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Of several runs, the highest ending counts. */
typedef enum run_ending {
    RUN_END_NONE,
    RUN_END_NOT_APPLICABLE, /* it reached something that the engine cannot do */
    RUN_END_PASSED,
    RUN_END_FAILED,
    RUN_END_VIOLATION,
    RUN_END_NO_PROGRESS,
    RUN_END_STOPPED,
    RUN_ENDINGS
} run_ending;

/* What a repetition of the run has shown.  Here too the highest counts. */
typedef enum run_course {
    RUN_COURSE_UNTESTED,
    RUN_COURSE_SAME,
    RUN_COURSE_NEEDS_NEW_PROCESS, /* state from an earlier run outlives the engine's `reset` */
    RUN_COURSE_DIFFERS,
} run_course;

/* In what the merged runs differ.  Only the words of the caveats depend on it. */
typedef enum run_spread { RUN_SINGLE, RUN_OVER_SEEDS, RUN_OVER_ORDERS } run_spread;

/* The caveats that a cluster shows, also one that no scenario has moved. */
typedef struct run_caveats {
    bool has_confirmed;        /* the library has reported a success */
    bool has_directory_syncs;  /* and a sync of a directory */
    bool has_vote;             /* and a vote with the standard names */
    bool has_acknowledgment;   /* and such an acknowledgment */
    bool has_doubted;          /* it has answered "unknown" where it knew the outcome */
    bool has_excused_step;     /* see sim_has_excused_step() */
    bool had_storage_error;    /* some node's library has got one */
    uint32_t exercised;        /* see sim_exercised() */
    uint64_t writes_given_up;  /* by `accepting loss`; of several runs, the most */
    uint64_t uncompared_index; /* see sim_uncompared_index(); of several runs, the most */
    char unrestored[48];       /* the name of sim_library_lacks_snapshot(), or "" */
    uint64_t waived, broken;   /* the option `waive`, and those of its rules that were broken */
    /* Under `tolerant`: the first `disk n1 error` and `drop n1 -> c1` that never struck, or 0.
     */
    uint32_t missed_error, missed_drop;
} run_caveats;

typedef struct run_judgment {
    run_ending ending;
    run_course course;
    run_spread spread; /* set by the command; merging leaves it as it is */
    uint64_t runs, passed, not_applicable, repeated, expects;
    /* The run to show: the failed one with the lowest seed, else such a passed one, else any.
     * `line` is the line of the user's own file at which it has ended early, or 0. */
    uint64_t seed, digest;
    uint32_t line;
    bool ends_at_idle_line;
    /* The rest describes only the runs that have passed. */
    run_caveats caveats;
    uint64_t lossy_runs, lossy_seed; /* those that have given up a write, and the first */
    run_lines skipped;               /* in every one of them */
    /* A bit for each invariant: those that have failed some run, and those whose violation a
     * passed run has expected. */
    uint32_t violated, violated_as_expected;
    /* A passed run has gone on after that violation, which came in this line at the earliest.
     */
    bool has_gone_on;
    uint32_t violation_line;
    bool ends_at_violation; /* a passed run has, which is then why lines were skipped */
} run_judgment;

run_ending run_ending_of(const scenario_outcome *outcome);
const char *run_ending_name(run_ending ending); /* as in a trace's footer */
run_caveats run_caveats_of(const sim *cluster);
bool run_caveats_matter(const run_caveats *caveats); /* whether there are words for them */
run_judgment run_judgment_of(const scenario *s, const sim *cluster,
                             const scenario_outcome *outcome);
/* The result does not depend on the order or the grouping of the parts. */
void run_judgment_merge(run_judgment *all, const run_judgment *part);
/* Appends "line 5 never ran, and 1 acknowledged write was given up", or nothing. */
void run_judgment_put_caveats(const run_judgment *j, sim_text *out);
/* Appends "invariants were not checked after the violation in line 6". */
void run_put_unchecked(uint32_t violation_line, sim_text *out);
/* Appends "Log Matching is violated" for such bits, or "Log Matching and equal state are …". */
void run_put_violated(uint32_t invariants, sim_text *out);

/* ---- repeating --------------------------------------------------------------------------- */

typedef struct run_repetition {
    uint64_t digest;   /* of the first run */
    bool was_isolated; /* that run had a new process, so an isolated play must equal it */
    /* Makes the run again, and sets its digest.  False: it was cut short, and shows nothing. */
    bool (*play)(void *self, uint64_t *digest);
    void *self;
    uint32_t extra_plays; /* after the one that is always made */
    /* While on, each run gets a new process.  NULL: the runs share none that is reset. */
    void (*isolate)(bool on);
} run_repetition;

/* Whether the engine is hosted, and declares that it is deterministic. */
bool run_must_repeat(const sim_engine *engine);
/* Decides whether a run repeats, and if not, whether state from an earlier run is the reason.
 * In that case the latest play was made in a new process, and is the one to judge. */
run_course run_repeats(const run_repetition *r);
bool run_has_broken(const scenario_outcome *outcome); /* by a crash or a violation */
/* State from an earlier run is only worth a warning, but that must not hide a failure.  So the
 * course differs if some play has broken, and the latest has not failed. */
run_course run_course_after(run_course course, bool has_broken, run_ending latest);
/* Adds the course to the judgment of a single run, which fails if its course differs. */
void run_judgment_set_course(run_judgment *j, run_course course);
/* Why an engine may not repeat a run.  It ends every report of that. */
#define RUN_CAUSES_OF_CHANCE                                                                   \
    "the engine may use a clock, its own random numbers, the order of a hash table, or state " \
    "from an earlier run. A memory error is likely too: to look for one, build the engine "    \
    "with -fsanitize=address,undefined (docs/library/engines.md#sanitizers), or use valgrind"
/* Explains a course that is not the same, in one line. */
const char *run_course_reason(run_course course);

#ifdef __cplusplus
}
#endif
#endif
