/* printing.h - what `wavetank run` prints about its scenarios, and the counts at the end.
 *
 * A sweep is a file with a variable of `with`, and has up to a thousand combinations.  So it
 * gets the report of its first failure, a line for each of the next few, and counts for the
 * rest. */
#ifndef TOOLS_RUN_PRINTING_H
#define TOOLS_RUN_PRINTING_H
#include "tools/wavetank/run/jobs.h"

typedef struct run_printer {
    const load_list *list;
    bool quiet, tap, line; /* line: one that is rewritten, for a terminal */
    bool all_reports;      /* a passed run has rows, or says how its golden file changed */
    bool annotate;         /* standard output is for the scenarios, so verdicts go to stderr */
    int code;
    size_t counts[RUN_VERDICT_COUNT];
    size_t reached, not_reached; /* these results are in no other count */
    uint64_t expects;
    size_t without_reruns; /* failures that came after the budget was spent */
    run_result head;       /* what is printed already of the next result */
    bool verbose;
    bool has_overview; /* a table of all results replaces the reports */
    struct run_sweep { /* the one at hand */
        size_t n, counts[RUN_VERDICT_COUNT], caveats, unlisted;
        bool has_violation;
        const char *warnings; /* the latest, or NULL */
    } sweep;
    size_t refused; /* errors that belong to no scenario of the list */
} run_printer;

run_done_fn run_print_head, run_print_result; /* their `self` is a run_printer */
void run_print_annotated(run_printer *t, const run_result *results);
void run_print_summary(const run_printer *t, uint64_t us);
void run_print_interrupted(const run_printer *t, const run_settings *s,
                           const run_result *results);

#endif
