/* paired_run.h - judges one random run to its end on both builds, and compares its events.
 *
 * The run was generated on the new build, and is only played on the old one.  The result
 * depends on nothing but the run.  These functions are for workers. */
#ifndef TOOLS_FUZZ_PAIRED_RUN_H
#define TOOLS_FUZZ_PAIRED_RUN_H
#include "scenarios/search/generate/random_run.h"
#include "tools/wavetank/fuzz/difference.h"

typedef struct judged_run { /* on one build; zero if there was no need to judge it */
    bool fails;             /* with a finding that nothing excuses */
    bool grades;            /* is set by the caller, as in search_trial */
    search_verdict verdict;
    sim_text text;
    bool ignores_steps; /* as in search_trial */
} judged_run;

/* Zero but for its first two members at first.  It owns its texts until paired_run_free(). */
typedef struct paired_run {
    bool isolate;       /* each play needs a new process */
    search_result seen; /* when the new build generated the run, if that is known; else 0 */
    judged_run on[BUILDS];
    sim_text text;       /* that was compared */
    difference compared; /* after paired_run_compare() */
} paired_run;

/* Judges run->text, with a second look at a crash or a violation (second_look.h). */
void paired_run_judge_text(build_side side, bool isolate, judged_run *run);
/* Generates the run of a seed on that build, in this process, and judges it if it fails.
 * verdict.events is set in any case. */
void paired_run_judge_seed(build_side side, search_space space, uint64_t seed, judged_run *out);

/* Whether a scenario has left Raft's model on another build, or with other timing.  For
 * example, it injects a heartbeat that only the original run's leader could have sent. */
bool paired_run_became_unfair(const search_verdict *played, const search_verdict *original);
/* Whether this result of search_run_seed() needs a verdict. */
bool paired_run_is_suspect(const search_run *run, search_result result);
/* Judges the run on both builds. */
void paired_run_judge(const search_space *space, const search_run *run, paired_run *pair);
/* The same with a comparison.  Unless `is_suspect`, the new build is known to pass. */
void paired_run_compare(const search_space *space, const search_run *run, bool is_suspect,
                        paired_run *pair);
/* For a mixed search: judges the run if it has failed, and its seed on the old build alone. */
void paired_run_judge_mixed(const search_space *space, const search_run *run, paired_run *pair);
void paired_run_free(paired_run *pair);

#endif
