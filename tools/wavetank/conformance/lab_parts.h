/* lab_parts.h - a verdict for each part of the 6.5840 Raft lab (docs/teaching/lab.md).
 *
 * A failed run belongs to the last started part that it needs: 3B if it appends an entry, 3C if
 * it restarts a node or has a prepared disk, and 3D if it uses a snapshot.  A cause belongs to
 * the earliest part of any of its runs.  In JUnit, `not judged` is an error, and `undecided`,
 * `not tried` and `not started` are skipped. */
#ifndef TOOLS_CONFORMANCE_LAB_PARTS_H
#define TOOLS_CONFORMANCE_LAB_PARTS_H
#include "scenarios/search/verdict.h"
#include "tools/wavetank/load/lab_version.h"

typedef enum lab_verdict {
    LAB_NOT_JUDGED, /* there is no engine */
    LAB_NOT_STARTED,
    LAB_NOT_TRIED,
    LAB_UNDECIDED, /* it has no cause of its own, but not all its runs came to an end */
    LAB_PASSED,
    /* The rest are failures. */
    LAB_STUCK,
    LAB_CRASH,
    LAB_UNSAFE,
    LAB_VERDICTS
} lab_verdict;

typedef struct lab_part_result {
    lab_verdict verdict;
    size_t runs; /* that used the part and had no finding */
    char reason[SEARCH_CAUSE_BYTES];
} lab_part_result;

typedef struct lab_result {
    bool is_lab;
    const char *not_judged; /* why, in a few words; or NULL */
    lab_part_result parts[LAB_PARTS];
} lab_result;

extern const char *const lab_part_topics[LAB_PARTS];
extern const char *const lab_verdict_names[LAB_VERDICTS];

#define LAB_NEVER_TRIED                                                                        \
    "\"passed\" means that these runs found no fault. Wavetank does not try a solution's own " \
    "timeouts, data races or RPC counts, so run the lab's tests too."

/* Returns the last of the started parts that a failed run needs, or LAB_PARTS. */
lab_part lab_part_needed(unsigned started, const search_verdict *run);

#endif
