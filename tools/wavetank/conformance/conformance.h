/* conformance.h - the parts of `wavetank conformance` (docs/library/conformance.md).
 *
 *     read_scenarios.c  reads what is run
 *     dispatcher.c      hands tasks to the worker pool; the main process never loads an engine
 *     worker.c          a worker: runs scenarios and seeds, shrinks and draws
 *     classify.c        names the class and the cause of one run
 *     causes.c          counts an engine's runs and groups them by cause
 *     lab_parts.c       gives a student's solution one verdict for each part of the lab
 *     report_*.c        the outputs
 *
 * A trap is a scenario of scenarios/bugs without its planted bug: it fails if the engine has
 * that bug itself.  A run's class is its search_result, and its grade is a search_grade.
 *
 * Runs are numbered: the scenarios, the traps, then the seeds.  They are counted in that order,
 * so the result does not depend on the number of jobs. */
#ifndef TOOLS_CONFORMANCE_CONFORMANCE_H
#define TOOLS_CONFORMANCE_CONFORMANCE_H
#include "scenarios/search/verdict.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/conformance/lab_parts.h"
#include "tools/wavetank/fuzz/findings.h"
#include "tools/wavetank/fuzz/known.h"
#include "tools/wavetank/io/files.h"
#include "tools/wavetank/load/not_judged.h"
#include "tools/wavetank/load/tally.h"

/* The classes of the report.  VERDICT_INVALID stands for a run that has not been made, and
 * VERDICT_UNMET for a difference. */
extern const char *const conformance_class_names[VERDICT_COUNT];

typedef struct conformance_run {
    search_verdict result;
    sim_text script;     /* a generated scenario that shows the failure, or empty */
    bool is_extra;       /* as in conformance_details */
    bool is_over_budget; /* it did not end in its time, so its result is VERDICT_INVALID */
    sim_text source;     /* without a script: the flat text of a scenario with a finding */
    bool has_cause;      /* conformance_group() has counted it for one */
    size_t finding;      /* of that cause */
} conformance_run;

typedef struct conformance_cause {
    search_verdict result; /* of its shortest scenario */
    size_t finding;        /* its place in the engine's findings */
    size_t first;          /* the number of its first run */
    size_t scenarios_n, seeds_n, traps_n;
    const char *shortest; /* the name of that scenario; NULL: there is none */
    const char *path;     /* where that scenario is read from */
    uint32_t commands;    /* its length */
    const char *saved;    /* the file of the shortest generated scenario, or NULL */
    sim_text report, pictures;
    sim_text race;     /* a line for each thread that stops in that scenario */
    const char *known; /* the file of --known that hides it, or NULL */
    bool is_copied;    /* its example is the copy of a scenario, which is not shrunk */
    bool is_slowness;  /* it stands for the runs that were over their budget */
    bool unconfirmed;  /* its replay ended differently */
    lab_part part;     /* of a lab engine */
} conformance_cause;

typedef struct conformance_engine {
    const char *command; /* as it was given */
    sim_text name, version;
    sim_text library;            /* as in search_verdict, for a run whose options are unknown */
    const char *label;           /* the name; the command if several engines have that name */
    conformance_run *runs;       /* NULL: it did not start */
    conformance_run *known_runs; /* of the files of --known; a script is the flat text */
    known_list known;
    size_t counted; /* runs before this one count; the rest were given up */
    size_t hangs, completed, slow_seeds, stuck, as_expected; /* among the counted runs */
    size_t over_budget;                                      /* likewise */
    bool is_interrupted;   /* then counted runs can be VERDICT_INVALID, and causes not shrunk */
    finding_list findings; /* the runs by cause; the examples are generated scenarios */
    conformance_cause *causes; /* new findings, known ones, differences; each by urgency */
    size_t causes_n, causes_capacity;
    sim_text contradiction; /* a paragraph of adapter_mistake.h, or empty */
    bool finished;
    lab_result lab;
    not_judged_set not_judged;    /* if it has started */
    not_judged_set until_success; /* see not_judged_until_success() */
} conformance_engine;

typedef struct conformance_scenario {
    sim_text path;
    sim_text name;       /* a path for `wavetank run` that is the same on every machine */
    files_list features; /* the primary features that it tests */
    uint32_t commands;
} conformance_scenario;

typedef struct conformance {
    conformance_engine *engines;
    conformance_scenario *scenarios;
    size_t engines_n, scenarios_n, seeds_n;
    size_t seeds_from, runs_n; /* the number of the first random run, and of all runs */
    files_list traps;    /* flat texts of scenarios/bugs, without their bugs and expectations */
    files_list features; /* of all scenarios, sorted */
    files_list known_files;
    uint64_t first_seed, jobs, timeout_s;
    const char *bugs[CMD_GIVEN_MAX + 1]; /* for `native`, NULL-terminated */
    check_waivers waived;
    const char *out;
    bool shows_differences; /* of lab engines too */
} conformance;

/* ---- read_scenarios.c -------------------------------------------------------------------- */

/* Reads the scenarios below `paths`, or the catalogue and its traps if there is no path. Prints
 * mistakes, and returns an exit code. */
[[nodiscard]] int conformance_read_scenarios(conformance *c, const char **paths, int paths_n);
/* Finds the files below the folders of --known.  Prints mistakes, and returns an exit code. */
[[nodiscard]] int conformance_read_known(conformance *c, const char *const *folders,
                                         uint32_t folders_n);

/* ---- dispatcher.c ------------------------------------------------------------------------ */

/* Examines all engines.  After an interrupt, those that have made some runs are finished with
 * what they have.  Returns CMD_OK or CMD_SYSTEM. */
int conformance_dispatch(conformance *c, bool shows_progress);

/* ---- worker.c ---------------------------------------------------------------------------- */

enum { CONFORMANCE_REPEATED_SEEDS = 24 }; /* the first ones are played twice */

/* A task comes with one text.  Its answer is a result and up to three texts. */
typedef enum conformance_task_kind {
    TASK_START,  /* answers with the name and the version */
    TASK_KNOWN,  /* takes the path of a file of --known, and answers with its flat text */
    TASK_RUN,    /* answers with the script and the source of a conformance_run */
    TASK_SHRINK, /* takes a script, and answers with a shorter one */
    TASK_REPLAY, /* takes a path, and answers with the report, the pictures and the race */
    TASK_KINDS
} conformance_task_kind;

typedef struct conformance_task {
    conformance_task_kind kind;
    size_t engine;
    size_t index;         /* of the file, the run or the cause */
    search_verdict cause; /* for the last two kinds */
    uint64_t new_rule;    /* of that cause; see known_excess */
} conformance_task;

typedef struct conformance_details {
    bool is_extra; /* TASK_RUN: the scenario is safe, and an extra run of it has failed */
    not_judged_set not_judged, until_success; /* TASK_START */
} conformance_details;

typedef struct conformance_reply {
    search_verdict result;
    conformance_details details;
} conformance_reply;

/* Carries out a task in a worker, and replies.  All tasks of a worker have one engine. */
void conformance_work(const conformance *c, const conformance_task *task, const char *text);

/* ---- classify.c -------------------------------------------------------------------------- */

#define CONFORMANCE_NO_START          "the engine does not start"
#define CONFORMANCE_NOT_DETERMINISTIC "the engine is not deterministic"

/* Whether the run has used up a timeout, or a high limit of events. */
bool conformance_is_slow(const search_verdict *result);
/* Whether a replay must go past failed expectations to reach this result. */
bool conformance_keeps_going(const search_verdict *result);
/* Returns the caveats of a scenario that has passed, such as "line 5 never ran", or NULL. */
const char *conformance_omissions(const search_verdict *result);
/* Makes a result whose cause is its title.  The message becomes one printable line. */
search_verdict conformance_result_of(search_result class, const char *title,
                                     const char *message);
/* Turns an excused finding into a difference, and names a difference after its subject.  In the
 * result, `excuse` is set only for a violation or a crash. */
search_verdict conformance_classify(const search_verdict *verdict);

/* ---- causes.c ---------------------------------------------------------------------------- */

typedef struct conformance_counts {
    size_t of[VERDICT_COUNT];
    size_t ran, safe;
    size_t intended;            /* unsafe, as their `expect violation` demands */
    size_t excused, documented; /* unsafe after a fault outside the model, or by contract */
    search_result worst;
} conformance_counts;

/* Learns the known causes from e->known_runs. */
void conformance_learn_known(const conformance *c, conformance_engine *e);
/* Counts the runs that have arrived without a gap.  Returns whether more runs are wanted. */
bool conformance_count_and_wants_more(const conformance *c, conformance_engine *e);
/* After an interrupt: counts all runs that have arrived. */
void conformance_count_arrived(const conformance *c, conformance_engine *e);
/* Returns the engine's cause for a result, and adds it if it is new. */
conformance_cause *conformance_cause_of(conformance_engine *e, const search_verdict *result,
                                        size_t run);
/* Groups the counted runs into causes, and sorts these. */
void conformance_group(const conformance *c, conformance_engine *e);
/* Whether the run was counted for this cause.  Comparing their results would not tell, because
 * a known cause and a new one can have the same words (known.h). */
bool conformance_run_has(const conformance_run *run, const conformance_cause *cause);
/* Writes the cause's script, which has this result, below c->out.  Returns an exit code. */
[[nodiscard]] int conformance_save(const conformance *c, conformance_engine *e,
                                   conformance_cause *cause, const search_verdict *result);
/* Returns the cause's shortest generated scenario, or NULL. */
finding_example *conformance_script(const conformance_engine *e,
                                    const conformance_cause *cause);
/* Counts the scenarios that test a feature, or all if it is NULL. */
conformance_counts conformance_count(const conformance *c, const conformance_engine *e,
                                     const char *feature);
/* Accounts for all runs: the scenarios, the traps and the seeds. */
tally conformance_tally(const conformance *c, const conformance_engine *e);
/* What the engine leaves out, or its runs have not shown. */
not_judged_set conformance_not_judged(const conformance_engine *e);
/* Whether the engine has started, and none of its runs has a class, not even `differs`. */
bool conformance_judged_nothing(const conformance *c, const conformance_engine *e);
/* Counts the engine's causes of a class. */
size_t conformance_causes_in(const conformance_engine *e, search_result class);
/* Whether the engine has a cause that is more than a difference, and is not known. */
bool conformance_fails(const conformance_engine *e);
/* Whether it is Wavetank's own core. */
bool conformance_is_native(const conformance_engine *e);
/* Frees what the engine owns. */
void conformance_engine_free(const conformance *c, conformance_engine *e);

/* ---- lab_parts.c ------------------------------------------------------------------------- */

/* Sets `lab` of every engine, and the parts of its causes.  The engines must be finished. */
void conformance_judge_labs(conformance *c);
size_t conformance_count_labs(const conformance *c);
/* Returns how many of the engine's first causes a report for people shows. */
size_t conformance_causes_shown(const conformance *c, const conformance_engine *e);
/* Returns "3B", or NULL if the cause counts against no part of a lab. */
const char *conformance_part_of(const conformance_engine *e, const conformance_cause *cause);
/* Returns the last column of a class's table: what to fix first, or "". */
const char *conformance_lab_remark(const conformance_engine *e);

/* ---- report_terminal.c, with the sentences that all reports share ------------------------ */

#define CONFORMANCE_UNCONFIRMED "; not repeatable: it did not recur in a replay"

/* Appends "3 scenarios, 12 random runs". */
void conformance_frequency(const conformance_cause *cause, sim_text *out);
/* Appends the lines of finding_describe(), one if the cause did not recur in its replay, and
 * one for the file of --known that hides it. */
void conformance_circumstances(const conformance_engine *e, const conformance_cause *cause,
                               sim_text *out);
/* Appends the shell command that reproduces the cause. */
void conformance_replay_command(const conformance *c, const conformance_engine *e,
                                const conformance_cause *cause, sim_text *out);
/* Appends a paragraph on what was tested and what was not. */
void conformance_extent(const conformance *c, const conformance_engine *e, sim_text *out);
/* Prints the causes and the tables. */
void conformance_print(const conformance *c);

/* ---- report_data.c, report_html.c -------------------------------------------------------- */

/* Prints one JSON object. */
void conformance_print_json(const conformance *c);
/* Each appends a whole document. */
void conformance_junit(const conformance *c, sim_text *out);
void conformance_html(const conformance *c, sim_text *out);

#endif
