/* build_runs.h - recorded and measured runs on one of the two builds of builds.h. */
#ifndef TOOLS_FUZZ_BUILD_RUNS_H
#define TOOLS_FUZZ_BUILD_RUNS_H
#include "sim/measures.h"
#include "tools/wavetank/fuzz/builds.h"

typedef struct build_run {
    trace *trace; /* NULL if the scenario is not valid for this build */
    /* It was stopped, or has reached something that the build cannot do.  So the lack of a
     * further event says nothing about the build. */
    bool is_cut;
    bool hung, has_passed;
    search_result harm; /* VERDICT_CRASH, VERDICT_VIOLATION, or 0 if it has had neither */
    uint64_t digest;
    uint64_t failure; /* the event at which the engine has crashed or hung, or 0 */
} build_run;

typedef struct build_trial {
    const char *text;          /* a scenario without includes */
    uint64_t events_max;       /* it is stopped after this event; 0: at a high limit */
    const volatile bool *stop; /* or when this becomes true; may be NULL */
    search_outline *outline;   /* gets what has happened, without a failure; or NULL */
} build_trial;

/* Runs a scenario in this process.  The caller frees out->trace.  A crash or a violation gets a
 * second look (second_look.h). */
void builds_play(build_side side, const build_trial *trial, build_run *out);

typedef struct build_measures {
    bool has[SIM_MEASURE_COUNT];
    sim_measure_value values[SIM_MEASURE_COUNT];
    uint32_t successes, refusals; /* of the requests that have a name */
    bool is_whole;                /* else the run has ended early, and has no values */
    search_result harm;           /* as in build_run */
    uint64_t digest;
} build_measures;

/* Appends a drill, which has its seed on a line of its own, with another one. */
void builds_put_with_seed(const char *text, uint64_t seed, sim_text *out);
/* Like builds_play() with another seed, and without a trace.  Of the trial, `text` and `stop`
 * apply. */
void builds_measure(build_side side, const build_trial *trial, uint64_t seed,
                    build_measures *out);

#endif
