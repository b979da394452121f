/* jobs.h - the parts of `wavetank run`: one scenario, many at once, and how they are reported.
 *
 * Ownership: a result owns its texts until run_result_free(). */
#ifndef TOOLS_RUN_JOBS_H
#define TOOLS_RUN_JOBS_H
#include "scenarios/run/reruns/reruns.h"
#include "scenarios/search/orders/every_order.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/worker_pool.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/run/outputs.h"

/* Many runs of each scenario.  Both kinds look for a failing one without recording anything, and
 * then make that one in the ordinary way, for its trace and its report. */
typedef struct run_variations {
    bool has_seeds; /* see each_seed.h */
    uint64_t first_seed, last_seed;
    bool every_order;
    orders_options orders; /* the faults and the limits */
    bool reaches;          /* then the seeds number the random runs, and has_seeds is false */
    bool has_own_runs;     /* with that: the user has given their numbers */
    const char *found;     /* the folder for the scenarios that a search writes */
} run_variations;

typedef struct run_settings {
    const char *out;            /* the output folder; NULL: nothing is written */
    const outputs *outputs;     /* made of each trace, besides the metadata */
    scenario_overrides over;    /* seed and bugs of the command line */
    const char *golden;         /* folder of traces to compare with, or NULL */
    bool bless;                 /* rewrite them instead */
    bool colour;                /* in reports */
    bool verbose;               /* reports are full instead of short */
    bool keeps_full;            /* a result has the full report too, for JUnit */
    bool progress;              /* a terminal shows the progress line */
    feature_registry *features; /* NULL: any name is accepted */
    const char *features_folder; /* of --features, or NULL */
    /* All that --engine said, as it is typed again: such an engine may print, and take its
     * process down.  NULL: ours runs. */
    const char *foreign;
    run_variations vary;   /* zero: each scenario runs once */
    bool annotate;         /* the annotated scenario takes the place of the report */
    bool explains_passes;  /* an expected violation gets a report too */
    bool skips_reruns;     /* the command's budget for them is spent */
    bool offers_reach;     /* in this report, because no rerun has made the line hold */
    bool offers_shrink;    /* in this report, unless that shows the shortest form */
    size_t position;       /* of the scenario in the list; the first always gets its reruns */
    const load_list *list; /* all scenarios of the command, or NULL */
    struct measure_plan *measure; /* or NULL */
    const char *stored_trace; /* of this run, for the commands of its report; or NULL */
    /* Set by run_all(): a scenario has failed, and its reruns are next.  False: it gets none. */
    bool (*may_rerun)(const struct run_settings *s);
    bool announces; /* set by run_all(): the parent wants the verdict before those reruns */
    const struct batch *batch;
    volatile uint64_t *reach_runs; /* set by run_all(): for the progress line; or NULL */
    bool skips_repetition; /* a run that passes is not played again to test that it repeats */
    /* Set by run_all() if the run shares its program (sweep.h); else NULL. */
    const struct sweep_slice *slice;
    struct sweep_plays *plays;
} run_settings;

/* Whether a scenario gets many runs in one task. */
static inline bool run_searches(const run_settings *s)
{
    return s->vary.every_order || s->vary.reaches;
}

typedef enum run_verdict {
    RUN_NOT_RUN, /* interrupted, or the disk was full before it came to it */
    RUN_PASSED,
    RUN_NOT_APPLICABLE, /* it needs what the engine cannot do */
    RUN_FAILED,         /* also: a violation, or another trace than the golden one */
    RUN_NO_PROGRESS,
    RUN_MISTAKES, /* the scenario has some; nothing of it was run */
    RUN_SYSTEM,
    RUN_STOPPED, /* in the middle */
    RUN_VERDICT_COUNT
} run_verdict;

typedef struct run_result {
    run_verdict verdict;
    int code;
    bool fatal;                   /* nothing can be written any more: the others need not try */
    uint64_t expects, events, us; /* us: wall time */
    uint64_t digest;              /* as in run_judgment */
    run_course course;
    sim_text report;              /* for standard output */
    sim_text mistakes;            /* for standard error */
    sim_text why;                 /* one line; empty when a single run passed */
    sim_text trace;               /* the path of its trace; empty when none was written */
    bool lacks_seeds;             /* some have failed, and an interrupt has left others out */
    bool has_waivers;             /* so even --quiet prints its pass */
    uint32_t lines_cut_off;       /* by the violation that the last line expects */
    char omissions[1024];         /* the caveats of a result that has passed; or empty */
    sim_text printed;             /* by a plug-in; the worker adds it to one of the above */
    sim_text files;     /* made of the trace: 'A' + its place in outputs, path, NUL, … */
    sim_text annotated; /* the scenario with its effects, for --annotate */
    /* With keeps_full: the full form of the short_len bytes at short_at in `report`. */
    sim_text full;
    size_t short_at, short_len;
    /* The same bytes, and `full`, without what reruns have found; empty if that is nothing. */
    sim_text plain, plain_full;
    rerun_cost rerun_cost;
    bool is_trace_cut;               /* at the size that can be read */
    bool has_same_trace;             /* as the earlier run, whose pictures therefore stay */
    bool wants_reruns, lacks_reruns; /* it has a failed line; the budget was spent before it */
    bool is_violation;
    bool is_of_reach; /* RUN_PASSED then means "reached", and RUN_NO_PROGRESS "not reached" */
    uint32_t violated, violated_as_expected; /* as in run_judgment */
    bool follows_failure;            /* of a simpler combination of its sweep */
    sim_text measures;               /* for --measure: an array of sim_measure_value */
    uint64_t measured_runs, failed_runs;
} run_result;

#define RUN_RESET_HINT                                                                         \
    "the engine may use its own random numbers, or keep state in spite of `reset` (in Go, `Reset`)"

static inline bool run_result_has_failed(const run_result *r)
{
    return r->verdict == RUN_FAILED || r->verdict == RUN_NO_PROGRESS;
}
/* In a worker: sends the result to the parent, and frees it. */
void run_result_reply(run_result *r, bool more);
void run_result_set(run_result *out, run_verdict verdict); /* and its exit code */
/* Sets the verdict, the exit code and the caveats, and warns if `reset` does not work. */
void run_result_judge(run_result *out, const load_name *name, const run_judgment *j);
void run_result_warn_of_reset(run_result *out, const load_name *name);
/* Appends the separator and "Log Matching is violated, as expected", if that is how it passed. */
void run_result_put_expected(const run_result *r, const char *separator, sim_text *out);
/* Appends the measures of a run, unless it is not applicable. */
void run_put_measures(const scenario_outcome *outcome, sim_text *out);
/* Appends to the one line about a run that it does not repeat. */
void run_put_other_course(const scenario *s, sim_text *why);
void run_result_system_failed(run_result *out, const load_name *name, const char *text);
/* A refusal concerns only this scenario; any other failure is the system's. */
void run_result_write_failed(run_result *out, const load_name *name, const files_error *error);
void run_result_free(run_result *r);
/* Moves the texts of a result to a message, or back. */
void run_result_swap_texts(run_result *r, pool_message *m);
/* Appends the report, with `form` in the place of its short form unless that text is empty. */
void run_result_put_report(const run_result *r, const sim_text *form, sim_text *out);
/* Makes it the result that it would be with run_settings.skips_reruns. */
void run_result_drop_reruns(run_result *r);
/* Adds the files that were made of its trace to those of all. */
void run_result_files(const run_result *r, outputs *all);
/* Of a scenario whose files an interrupt cut short. */
void run_result_unfinished(run_result *r);
const char *run_verdict_name(run_verdict v); /* "passed", "failed", "no progress", … */

/* Appends the options that a command needs to make the same run, each after a blank. */
void run_put_settings(const run_settings *s, sim_text *out);

/* What is done with a file once it is loaded: run_loaded(), run_each_order() or run_reach(). */
typedef void run_way(const run_settings *s, load *l, const load_name *name, run_result *out);
/* Runs one scenario and writes what belongs below --out.  cmd_interrupted ends the run. */
void run_one(const run_settings *s, const load_name *name, run_way *way, run_result *out);
/* For a scenario that was loaded without mistakes: one ordinary run, or a search. */
void run_loaded(const run_settings *s, load *l, const load_name *name, run_result *out);
void run_each_order(const run_settings *s, load *l, const load_name *name, run_result *out);
void run_reach(const run_settings *s, load *l, const load_name *name, run_result *out);
/* Gives a failing flat scenario its story, writes it below --found, and reports its run.  In
 * the verdict, `words` stand before its path.  `untitled` names a failure that has no name. */
void run_report_found(const run_settings *s, const load_name *name, sim_text *script,
                      const char *words, const char *untitled, run_result *out);
/* For the parent of a worker that ended in the middle of a scenario: puts the cut trace in its
 * place, and removes what was made of an earlier one. */
void run_keep_cut_trace(const run_settings *s, const load_name *name, pid_t worker);
/* For the same parent, if the engine is to blame and out->why says how: serves --report. */
void run_report_loss(const run_settings *s, const load_name *name, const sim_text *output,
                     run_result *out);

/* Runs them all, at most jobs at a time, each in a process of its own.  done is called for each
 * in the order of the list, as soon as that is possible.  It calls pool_clear_progress() before
 * it prints.  Before that, `announce`, unless it is NULL, may get the verdict of a failure and
 * the beginning of its report, while the reruns are under way. */
typedef void run_done_fn(void *self, size_t i, const run_result *r);
void run_all(const run_settings *s, const load_list *list, unsigned jobs, run_result *results,
             run_done_fn *announce, run_done_fn *done, void *self);

/* ---- for other programs (results.c) ---------------------------------------------------- */

typedef struct run_row {
    const load_name *name;
    const run_result *result;
} run_row;
/* engine: the name of the only one that was given, or NULL.  strict: without the attribute `file`,
 * which the schema of Jenkins' xUnit plugin forbids. */
void results_junit(const run_row *rows, size_t n, const char *engine, bool strict, sim_text *out);
void results_tap(const run_row *rows, size_t n, sim_text *out);
/* The summary has the worst of `code` and those of the rows. */
void results_json(const run_row *rows, size_t n, uint64_t us, int code, sim_text *out);

/* ---- golden traces (golden.c) ---------------------------------------------------------- */

/* Compares the bytes of a trace with GOLDEN/NAME.trace.jsonl, or for --text the summary of t
 * with GOLDEN/NAME.summary.txt, or rewrites that.  False when it is missing or differs, which
 * `out` then says, or cannot be read or written: then *error, empty before, says why. */
[[nodiscard]] bool golden_check(const run_settings *s, const load_name *name, const trace *t,
                                const sim_text *bytes, run_result *out, files_error *error);

#endif
