/* campaign.h - one invocation of `wavetank fuzz` or `wavetank shrink`.
 *
 * For each cause, the runs with the lowest seeds are kept as examples.  Each example is shrunk
 * on its own, and the cheapest result is written.  The lowest seeds of a range are among the
 * lowest seeds of its parts, so jobs and shards do not affect the result.
 *
 * Functions that return an int return an exit code, and have reported any problem.  The
 * campaign owns all its texts and arrays until campaign_free(). */
#ifndef TOOLS_FUZZ_CAMPAIGN_H
#define TOOLS_FUZZ_CAMPAIGN_H
#include "scenarios/search/generate/random_run.h"
#include "scenarios/search/verdict.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/fuzz/findings.h"
#include "tools/wavetank/fuzz/known.h"
#include "tools/wavetank/fuzz/remarks.h"
#include "tools/wavetank/load/not_judged.h"
#include "tools/wavetank/load/tally.h"

enum { CAMPAIGN_SHARDS_MAX = 100000 };

/* The beginnings of comments in a finding's file, which a later search reads. */
#define CAMPAIGN_FOUND_WITH_SEED "Found by wavetank fuzz with seed "
#define CAMPAIGN_AT_LIMIT        "Shrinking reached its limit"
#define CAMPAIGN_OUT_OF_TIME     "Shrinking ran out of time"
#define CAMPAIGN_CUT_SHORT       "Shrinking was cut short"

typedef struct campaign_totals {
    uint64_t runs, commands, events;
    /* With one build, a worker leaves TALLY_FAILED at 0, because the findings count their runs.
     * In a comparison, a run can have several findings, and fails if the new build does. */
    tally ends;
    uint64_t reviewed; /* runs that have passed, and were judged for remarks */
    /* Failing runs that were left out of the sample of known_examines(),
     * although --known or the old build may excuse their cause. */
    uint64_t unexamined;
    uint32_t reached;            /* situations */
    uint64_t recognition_events; /* spent on known causes, besides the runs themselves */
    uint64_t library_reached;    /* a bit for each of campaign.sometimes */
    not_judged_set shown;        /* see not_judged_shown_by() */
    /* Of the unsupported runs, the one with the lowest seed.  The text is empty without one. */
    uint64_t unsupported_seed;
    char unsupported[SEARCH_CAUSE_BYTES];
} campaign_totals;

typedef struct campaign {
    /* What was asked for. */
    const char *bugs[CMD_GIVEN_MAX + 1];
    search_space space;
    sim_text subject; /* " --engine … --bug …", for a shell */
    sim_text starts;  /* the arguments that name the starting scenarios, for a shell */
    bool can_debug;   /* it is a library in which `replay --debug` can stop */
    /* What the written scenarios ask for.  A merge takes it from the shards. */
    sim_text engine_names[BUILDS];
    files_list bug_names;
    sim_text old_subject; /* the same for the build of --against; empty without that */
    files_list lost;      /* what only that build can do; each completes "it can" */
    files_list unshared;  /* in a mixed search: see sim_builds */
    bool has_same_builds; /* see builds_are_same_bytes() */
    const char *folder;
    bool searches;        /* false: it only shrinks the given examples */
    const uint64_t *seed; /* that replaces the one of a given file; or NULL */
    bool keeps_going;     /* a given file runs past its failed expectations */
    bool json;
    bool allows_differences, allows_transient;
    bool sharded; /* it keeps a record for --merge */
    uint64_t first_seed, last_seed, shard, shards, jobs;
    sim_us duration;     /* 0: no limit */
    uint64_t began;      /* by cmd_wall_us(), when the engine had started */
    uint64_t budget_s;   /* for shrinking one example */
    uint32_t situations; /* that the engine supports */
    char sometimes[SIM_SOMETIMES_MAX][SIM_LIBRARY_NAME_BYTES + 1]; /* the library's own */
    uint32_t sometimes_n;
    uint64_t unconfirmed_seed; /* of a drill whose proof the search's end has cut short; or 0 */
    bool lacks_stopping_points; /* the library has threads, but none can be stopped */
    not_judged_set not_judged;
    not_judged_set until_success; /* see not_judged_until_success() */
    bool knows_not_judged;        /* the records of earlier releases lack it */
    /* All files of --known.  One that passes now is the regression test of a fixed bug, so a
     * second bug with the same cause, and thus the same file name, must not replace it. */
    files_list known_files;
    bool *known_has_run; /* for each of them */
    size_t known_not_run;
    known_list known;
    files_list stored_remarks; /* below --known, and then below --found */

    /* What came of it. */
    finding_list findings;
    remark_list remarks;
    campaign_totals totals;
    /* After `shrink`: other seeds with which its result was run, and has the same cause. */
    uint32_t other_seeds, other_seeds_failing;
    sim_us elapsed;
    bool complete; /* all seeds were run, and all examples shrunk */
    /* The stored findings of other attempts at a shard, whose runs are not in `totals`; or
     * NULL. A shard has those of the record that it replaces, a merge those of surplus records.
     */
    struct json_t *uncounted_findings;
    bool *merged; /* after --merge: whether each shard, from 0, was there and complete */
} campaign;

/* Whether its findings are differences of two builds.  A merge has no builds at hand. */
static inline bool campaign_compares(const campaign *c)
{
    return c->old_subject.len > 0;
}

/* Whether it compares mixed clusters with the old build alone (mixed_class.h). */
static inline bool campaign_mixes(const campaign *c)
{
    return c->findings.is_mixed;
}

/* Such a merge cannot pass, although its exit code can be 0. */
static inline bool campaign_lacks_shard(const campaign *c)
{
    return c->merged && !c->complete;
}

bool campaign_is_difference(const campaign *c, const finding *f);
/* Such a difference fails nothing, so it is not shrunk. */
bool campaign_allows_difference(const campaign *c, const finding *f);
/* Whether it is a failure of one of two builds. */
bool campaign_is_compared_failure(const campaign *c, const finding *f);

/* What the engine leaves out, or its runs have not shown. */
static inline not_judged_set campaign_not_judged(const campaign *c)
{
    return c->not_judged | not_judged_because(c->totals.unsupported) |
           (campaign_compares(c) ? not_judged_races() : 0) |
           (c->until_success & ~c->totals.shown);
}

/* ---- campaign_inputs.c ------------------------------------------------------------------- */

/* Takes the engine and the planted bugs.  `timeout` is the value of --engine-timeout, or NULL.
 */
struct input_settings;
int campaign_take_subject(campaign *c, const struct input_settings *given, const char *timeout);
/* After that: reads --against, for a mixed search if space.mixing is set. */
[[nodiscard]] int campaign_read_old_build(campaign *c, const cmd_args *args, int engine,
                                          const char *command);
/* Reads a scenario file as flat text, and runs it. */
int campaign_judge_file(const campaign *c, const char *path, sim_text *text,
                        search_verdict *verdict);
/* Reads the starting scenarios in these files and folders. */
[[nodiscard]] int campaign_read_starts(campaign *c, char **paths, int n);
/* Runs the scenarios below these folders, and learns the causes that they hide. */
[[nodiscard]] int campaign_read_known(campaign *c, const char *const *folders,
                                      uint32_t folders_n);

/* ---- known_runs.c ------------------------------------------------------------------------ */

/* Says that the first run of this file was interrupted. */
int campaign_report_interrupt(const char *path);
/* Runs the files of --known, until half of the campaign's duration has passed. */
int campaign_run_known(campaign *c);
/* Runs those of the others that may hide this failure, unless its cause is settled. */
int campaign_run_known_for(campaign *c, const search_verdict *failure);

/* ---- campaign_findings.c ----------------------------------------------------------------- */

/* A run that killed its process, or passed when it was repeated, has not named its library. */
search_verdict campaign_with_library(const search_verdict *verdict);
/* Returns the finding of this failure's cause.  It is added if necessary, perhaps as known. */
finding *campaign_add_finding(campaign *c, const search_verdict *failure, build_side side);
/* Finds or adds the finding of a failure whose excess a shard has found with its --known. */
finding *campaign_add_recorded_finding(campaign *c, const search_verdict *failure,
                                       build_side side, known_excess recorded);
/* Adds the failures of the files of --known that record other causes. */
int campaign_add_surprises(campaign *c);

/* ---- campaign.c -------------------------------------------------------------------------- */

/* Searches and shrinks until the seeds or the time run out, or until an interrupt. */
int campaign_run(campaign *c);
void campaign_free(campaign *c);

/* ---- shard_record.c ---------------------------------------------------------------------- */

/* Each returns a new value, for the record and for the summary. */
struct json_t *campaign_unsupported_as_json(const campaign *c);
struct json_t *campaign_list_as_json(const files_list *list);
struct json_t *campaign_mixed_check_as_json(const mixed_check *check);
/* Writes the shard's first record.  It keeps the findings of an earlier attempt, which stay in
 * the record until this attempt has found them again or is complete. */
int campaign_begin_record(campaign *c);
/* Writes shard-I-of-N.json, which has all that a merge needs, if the campaign is a shard. */
[[nodiscard]] int campaign_write_record(const campaign *c);

/* ---- shard_merge.c ----------------------------------------------------------------------- */

void campaign_add_totals(campaign_totals *sum, const campaign_totals *part);
/* Adds up the records below these folders. */
int campaign_merge(campaign *c, char **folders, int n);

/* ---- comparison_verdict.c: after cause_class_conclude() ---------------------------------- */

/* Whether this finding makes the search fail, be it plain, compared, mixed or merged. */
bool campaign_fails_for(const campaign *c, const finding *f);
/* Appends "in 4 of 51 runs, and in none on the old build". */
void campaign_put_cause_counts(const campaign *c, const finding *f, sim_text *out);
/* Appends what is known of the cause on the other build. */
void campaign_put_cross_check(const finding *f, sim_text *out);
/* "passed", "failed" or "unknown", for an exit code. */
const char *campaign_verdict_word(int code);
/* Appends the last line of a comparison, without a newline. */
void campaign_put_verdict(const campaign *c, int code, sim_text *out);

/* ---- campaign_report.c ------------------------------------------------------------------- */

/* Two notes on a shrunk example, for its file and for the report. */
extern const char campaign_unverified_note[], campaign_scripted_note[];

uint64_t campaign_differing_runs(const campaign *c);
/* Whether there were runs, and none had a result.  A difference is one, unless it is allowed.
 * False after an interrupt. */
bool campaign_judged_nothing(const campaign *c);
/* Appends the progress line.  `shrunk` is a finding that a job is shrinking, or NULL. */
void campaign_describe_progress(const campaign *c, bool searching, const finding *shrunk,
                                sim_text *line);
/* Each prints the whole result.  `code` is the campaign's exit code. */
void campaign_print_text(const campaign *c, int code);
void campaign_print_json(const campaign *c, int code);
/* Has one test case for each finding except `better`, each lost capability, the search, and
 * each missing shard. */
[[nodiscard]] int campaign_write_junit(const campaign *c);

/* ---- campaign_end.c ---------------------------------------------------------------------- */

/* Writes the scenario file of a finding, unless it is known.  It may change f->path. */
[[nodiscard]] int campaign_write_finding(const campaign *c, finding *f);
/* Writes the scenario files and prints the result.  `junit` is a path or NULL.  Returns
 * CMD_FAILED if a finding or a lost capability fails the search, and CMD_USAGE if there were
 * runs and none was judged. */
int campaign_report(campaign *c, bool junit);

#endif
