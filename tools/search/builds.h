/* builds.h - the two builds of an engine that `fuzz --against` compares, and recorded runs.
 *
 * The new build is the engine of sim_engine_used().  The old one usually has the same name, and
 * only one engine can be known by a name.  So it takes that place only during a run of its own.
 * Like the engine in use, the pair belongs to the process, and workers inherit it.
 *
 * A mixed search compares two clusters of one mixed engine instead.  BUILD_NEW then stands for
 * the builds that the scenario gives its nodes, and BUILD_OLD for the old build on all of them.
 */
#ifndef TOOLS_SEARCH_BUILDS_H
#define TOOLS_SEARCH_BUILDS_H
#include "scenarios/search/outline.h"
#include "sim/measures.h"
#include "tools/io/files.h"
#include "traces/trace.h"

typedef enum build_side { BUILD_NEW, BUILD_OLD, BUILDS } build_side;
extern const char *const build_names[BUILDS]; /* "new", "old" */

static inline build_side builds_other(build_side side)
{
    return side == BUILD_NEW ? BUILD_OLD : BUILD_NEW;
}

/* Whether two values of --engine have the same words, except for binary files with equal
 * contents.  Equal scripts prove nothing, because the library is in the files beside them. */
bool builds_are_same_bytes(const char *one, const char *other);
/* Call this before the new build is loaded, so that the two will share no library. */
void builds_prepare(void);
/* Loads or starts the old build.  `bugs` are planted in the new one only, and are not copied.
 * Returns an exit code, and has reported any problem. */
int builds_compare_with(const char *command, const char *const *bugs);
/* The same for a mixed search, whose engine is in use already. */
void builds_compare_mixed(const char *const *bugs);
/* Whether one of these has succeeded.  All functions below need it. */
bool builds_are_compared(void);
bool builds_are_mixed(void);
/* In a mixed search too, this is one build. */
const sim_engine *builds_engine(build_side side);
/* The bugs that are planted in it, as in search_trial. */
const char *const *builds_bugs(build_side side);
/* Makes it the engine of sim_engine_used().  The caller returns to the new build afterwards. */
void builds_use(build_side side);
/* Adds what only the old build can do, in words that complete "it can".  The new build decides
 * what a random run does, so no run would show such a loss. */
void builds_list_lost(files_list *out);

/* Sets v->library to the names and versions of both. */
void builds_name(search_verdict *v);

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
