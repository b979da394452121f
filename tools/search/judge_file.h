/* judge_file.h - judges a user's own file as `wavetank run` would.
 *
 * `conformance` and `shrink` work on a flat text, which has other lines than the file.  They
 * ask here for the lines and the caveats of a scenario that has not failed. */
#ifndef TOOLS_SEARCH_JUDGE_FILE_H
#define TOOLS_SEARCH_JUDGE_FILE_H
#include "scenarios/search/verdict.h"

typedef struct judged_file {
    const char *path;
    const char *const *bugs; /* to plant, NULL-terminated; or NULL */
    run_judgment judgment;
    char words[SEARCH_CAUSE_BYTES]; /* see run_judge() */
} judged_file;

/* Fills in the last two members.  `isolate`: in a child process. */
void judge_file(judged_file *file, bool isolate);

#endif
