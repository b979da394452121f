/* differing_step.h - finds and names the first step in which two builds act differently.
 *
 * A step is one input, such as a message, a timer or a command, with all events up to the next
 * input.  Its kind is the kind of that input, and what each build does first where they part:
 *
 *     difference: a node receives RequestVote; new: votes; old: sends RequestVoteReply
 *
 * Users' files record these causes for --known, so their words must not change. */
#ifndef TOOLS_FUZZ_DIFFERING_STEP_H
#define TOOLS_FUZZ_DIFFERING_STEP_H
#include "tools/wavetank/fuzz/build_runs.h"

enum { STEP_TEXT_BYTES = 1600 };

/* The step as a report shows it.  Plain data; all zero if it is not known. */
typedef struct shown_step {
    uint64_t begins[BUILDS];              /* the event of its input, or 0 */
    char events[BUILDS][STEP_TEXT_BYTES]; /* lines; ">" marks the first that differs */
    char values[STEP_TEXT_BYTES];         /* a line for each value in which these two differ */
} shown_step;

typedef struct differing_step {
    search_verdict verdict;
    uint64_t last_common; /* the new build's last event before the difference */
    sim_us into_command;  /* the time that has passed in the command of verdict.line */
    char summary[128];    /* "the builds differ when n2 receives RequestVote" */
    bool fails[BUILDS];   /* it crashes, hangs or violates an invariant within this step */
    shown_step shown;
} differing_step;

/* Whether the runs differ, as far as both go.  Both must have a trace. */
bool differing_step_exists(const build_run *a, const build_run *b);
/* The runs are those of one scenario, and must differ. */
void differing_step_find(const build_run runs[BUILDS], differing_step *out);

#endif
