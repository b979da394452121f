/* difference.h - runs a scenario on both builds, and judges whether they act alike.
 *
 * The verdict is VERDICT_PASSED if they do, even if both fail.  It is VERDICT_NOT_APPLICABLE if
 * they act alike as far as both can go, and a finding if they differ.  So the search, the
 * shrinker and --known work as for any other finding. */
#ifndef TOOLS_FUZZ_DIFFERENCE_H
#define TOOLS_FUZZ_DIFFERENCE_H
#include "tools/wavetank/fuzz/differing_step.h"

typedef struct difference_trial {
    const char *text;
    uint64_t events_max;       /* of the new build; 0: no limit */
    const volatile bool *stop; /* both runs end when this becomes true; may be NULL */
    bool isolate;              /* in a new process, because a build may end it */
    bool outlines;             /* this takes one more run */
    /* A difference must show again in new processes of both builds, which takes several runs.
     * Otherwise the verdict is "not repeatable", with `took_another_course`. */
    bool confirms;
} difference_trial;

/* Plain data, so that processes can exchange it. */
typedef struct difference {
    differing_step step; /* only its verdict is set unless that is a difference */
    search_outline outline;
    bool old_has_passed;
} difference;

void difference_find(const difference_trial *trial, difference *out);
/* For the shrinker and for --known.  They ignore the trial's bugs. */
search_judge_fn difference_judge_here, difference_judge_isolated;

#endif
