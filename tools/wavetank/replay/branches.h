/* branches.h - alternatives to a trace: a stack of steps, each a scenario with its run.
 *
 * A function that returns false has changed nothing and appends the reason to its text. */
#ifndef TOOLS_REPLAY_BRANCHES_H
#define TOOLS_REPLAY_BRANCHES_H
#include "scenarios/run/reruns/reruns.h"
#include "tools/wavetank/replay/branch_run.h"

typedef struct branch_step {
    branch_run run;
    sim_text rest;     /* the lines of the scenario that have not run yet */
    sim_text label;    /* the added command, or "resume" */
    uint64_t from_seq; /* the user's position in the trace before this step */
    uint64_t fork_seq; /* the last cluster event of that trace that this one shares */
    int indent;
    bool resumed;
    struct branch_step *previous;
} branch_step;

typedef struct branches {
    const trace *original; /* borrowed; the only member that the caller sets */
    branch_run rerun;      /* of the original, made when it is first needed */
    bool rerun_differs;    /* from the original, as an attempt has shown */
    branch_step *top;      /* NULL: there is no branch */
    uint32_t steps_n;
} branches;

/* The trace of the newest step, or the original. */
const trace *branches_trace(const branches *b);
/* The run that produces that trace. NULL if the original cannot be rerun. */
const branch_run *branches_run(branches *b, sim_text *error);
/* Appends hint lines for a rerun that differs: both versions, and what needs a new run. */
void branches_put_limits(const branches *b, sim_text *out);
/* Finds what would make the first failed line of the newest trace hold. False if there is no
 * such line, if the engine is missing, or if the scenario no longer runs as the trace shows. */
bool branches_find_reruns(branches *b, rerun_result *out);
/* Adds a command after the step of event seq. */
bool branches_do(branches *b, uint64_t seq, const char *command, sim_text *error);
/* Runs the rest of the scenario, as one more step.  It skips each command that the branch has
 * made impossible, and says so in the same text as a refusal. */
bool branches_resume(branches *b, uint64_t seq, sim_text *error);
/* Removes the newest step, which must exist, and frees its trace. */
void branches_undo(branches *b);
/* Appends the branch's scenario to out. Without a branch, it ends at the step of event seq. */
[[nodiscard]] bool branches_write(branches *b, uint64_t seq, sim_text *out, sim_text *error);
/* Frees all steps and the rerun. */
void branches_free(branches *b);

#endif
