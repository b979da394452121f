/* branch_run.h - a scenario's text together with its run: the material of branches. */
#ifndef TOOLS_REPLAY_BRANCH_RUN_H
#define TOOLS_REPLAY_BRANCH_RUN_H
#include "scenarios/run/step_watch.h"
#include "tools/wavetank/load/run_limit.h"

typedef struct branch_run {
    scenario *scenario;
    run_options options;
    run result;
    uint64_t last_seq; /* where the rerun of a trace stops; 0 for a branch */
} branch_run;          /* zero-initialized is empty */

/* The settings that a run had besides its scenario. They point into the header. */
scenario_overrides branch_run_overrides(const trace *stored);
/* For scenario_overrides: its last line, if that may have failed as idle; else 0. */
uint32_t branch_run_failed_line(const trace *stored);
/* Whether another version of Wavetank wrote the trace. */
bool branch_run_is_of_other_version(const trace *stored);
/* The invariant that a rerun must await to get as far as the stored run, or NULL. */
const char *branch_run_awaited(const trace *stored);
/* Appends a hint line with the trace's version and this one, if they differ. */
void branch_run_put_versions(const trace *stored, sim_text *out);

typedef enum branch_rerun {
    BRANCH_RERUN_SAME,
    BRANCH_RERUN_DIFFERS,
    BRANCH_RERUN_IMPOSSIBLE, /* the scenario or the engine is missing, or it was interrupted */
} branch_rerun;

/* Runs the scenario of a trace again. The trace must outlive *out. Unless the run is the same,
 * *out is empty and error explains it. */
branch_rerun branch_run_again(const trace *stored, branch_run *out, sim_text *error);
/* The first half of that: fills the scenario and the options, and runs nothing. */
bool branch_run_prepare(const trace *stored, branch_run *out, sim_text *error);
/* Parses and runs a variant of the parent. awaited and is_head: as in run_options. False if
 * the text has a mistake or the run was interrupted; error then explains it, unless it is NULL.
 */
bool branch_run_text(const branch_run *parent, const char *text, const char *awaited,
                     bool is_head, branch_run *out, sim_text *error);
/* A new cluster, in the state in which the run began. NULL if the engine fails to start.
 * A run that is given limit->stops then stops where the source has.
 * Run it with `over`, and free *steps after it.  If `steps` is NULL, none is judged. */
sim *branch_run_cluster(const branch_run *source, run_limit *limit, scenario_overrides *over,
                        step_watch **steps);
/* Frees the run and leaves it empty. */
void branch_run_free(branch_run *source);

/* Appends a diagnostic about a typed line: its text, the line with a caret, and the hint. */
void branch_describe_mistake(const scenario_diagnostic *mistake, sim_text *out);

#endif
