/* junit.h - writes JUnit XML, for `run`, `fuzz` and `conformance`. */
#ifndef TOOLS_IO_JUNIT_H
#define TOOLS_IO_JUNIT_H
#include "sim/base/text.h"

typedef enum junit_outcome {
    JUNIT_PASSED,
    JUNIT_SKIPPED,
    JUNIT_FAILURE,
    JUNIT_ERROR,
    JUNIT_OUTCOMES
} junit_outcome;

typedef struct junit_case {
    const char *group, *name;
    const char *file; /* or NULL, as the schema of Jenkins' xUnit plugin requires */
    junit_outcome outcome;
    const char *type;    /* of a failure or an error */
    const char *message; /* one line, unless the case passed */
    const char *details; /* or NULL; of a case that passed, its output; not of a skipped one */
    uint64_t us;
} junit_case;

/* Set the first two members, and leave the rest zero. */
typedef struct junit_suite {
    const char *name;
    bool timed;
    sim_text properties, cases;
    size_t counts[JUNIT_OUTCOMES];
    uint64_t us;
} junit_suite;

/* A CI system merges the cases of suites with one name, so each library has its own.  `engine`
 * may be NULL. */
const char *junit_suite_name(const char *engine);
void junit_add(junit_suite *suite, const junit_case *test);
/* Adds the property "wavetank.GROUPNAME". */
void junit_add_count(junit_suite *suite, const char *group, const char *name, uint64_t n);
/* Appends the document, and frees the suites.  `listed`: the root is <testsuites>.  Otherwise
 * it is the only suite. */
void junit_document(junit_suite *suites, size_t n, bool listed, sim_text *out);
/* Appends text, or NULL, for XML or HTML.  What XML 1.0 cannot hold becomes '?'. */
void junit_escape(const char *text, sim_text *out);

#endif
