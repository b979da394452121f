/* second_look.h - makes sure that no failure is lost because it does not repeat.
 *
 * A search plays a scenario many times: to judge, compare, measure, shrink and cross-check it.
 * Each of these wants something else from the run, and would pass over a crash that happens
 * only once.  So a play with an unexpected crash or violation is made a second time.  If that
 * ends differently, the failure is noted here, and the worker reports it as `not repeatable`.
 *
 * The state is in shared memory, because a play can end its process.  These functions are for
 * workers, and do nothing before second_look_use(). */
#ifndef TOOLS_FUZZ_SECOND_LOOK_H
#define TOOLS_FUZZ_SECOND_LOOK_H
#include "scenarios/search/verdict.h"
#include "tools/wavetank/fuzz/builds.h"

enum { SECOND_LOOK_TEXT_BYTES = 1 << 17 };

typedef struct second_look_play { /* plain data */
    bool is_set;
    build_side side;
    search_trial trial; /* without its text and its results */
    char text[SECOND_LOOK_TEXT_BYTES];
} second_look_play;

typedef struct second_look {
    second_look_play running;
    second_look_play noted; /* the first one since second_look_take() */
    search_result seen;     /* in the noted play */
} second_look;

void second_look_use(second_look *shared);
/* These two enclose a play, so that it can be made again if it ends the worker. */
void second_look_begin(build_side side, const search_trial *trial);
void second_look_end(void);
/* Call this in the next worker.  It makes that play again, in a process of its own. */
void second_look_after_loss(void);

/* Whether a failure with this digest needs a second play.  It needs none if it has been seen
 * before, or if the engine does not promise to repeat its runs. */
bool second_look_is_due(build_side side, uint64_t digest);
/* Judges the trial.  A crash or a violation gets a second look, unless it has the expected
 * title, which may be NULL. */
void second_look_judge(search_judge_fn *judge, build_side side, const search_trial *trial,
                       const char *expected, search_verdict *out);

/* Notes that a play of this text has failed, and another has not.  BUILDS: on either build. */
void second_look_note(build_side side, const char *text, search_result seen);
bool second_look_has_note(void);
/* Makes the finding for the note, and returns its text, which lasts until the next note. */
const char *second_look_take(search_verdict *out);
/* The finding for a failure that was not repeated.  With VERDICT_PASSED, runs only differ. */
search_verdict second_look_verdict(build_side side, search_result seen);

#endif
