/* remarks.h - the rules of Raft that an engine breaks in runs that pass.
 *
 * A refusal of a vote that was due costs an election, but no data.  Such a breach is a remark,
 * and no finding: it changes no exit code.  A run of the sample
 * (scenarios/search/random_watch.h) that has one is played again, as a scenario.  Each rule
 * keeps the example of its lowest seed, so jobs and shards do not affect the result.
 *
 * The list owns its texts until remarks_free(). */
#ifndef TOOLS_FUZZ_REMARKS_H
#define TOOLS_FUZZ_REMARKS_H
#include "scenarios/lang/settings_lines.h"
#include "scenarios/search/verdict.h"
#include "tools/wavetank/io/files.h"
#include "traces/trace.h"

/* Plain data, which a worker sends with its scenario. */
typedef struct remark_example {
    uint64_t seed;
    uint64_t seq;            /* an event of the step, in the run of the scenario */
    search_guilty_step step; /* its rule and its deed */
} remark_example;

typedef struct remark {
    uint64_t runs; /* of the sample */
    remark_example example;
    sim_text text, path; /* of its scenario; the path is empty until that is written */
} remark;

typedef struct remark_list { /* zero-initialised: none */
    remark *at;              /* in the order of the rules */
    size_t n, capacity;
} remark_list;

/* ---- remark_runs.c: in a worker ---- */

typedef struct remark_job {
    uint64_t seed;
    const char *text; /* of the run that has passed */
    const char *const *bugs;
    uint64_t effort;           /* for shrinking, as in search_shrink_job */
    const volatile bool *stop; /* as in search_space */
    const files_list *stored;  /* see remarks_find_stored() */
    /* Is called once for each broken rule.  Only the first call with that rule in this process,
     * whose seeds ascend, has a scenario: a stored one, or else the shrunk run. */
    void (*found)(const remark_example *example, const char *text);
} remark_job;

/* Returns how the run has ended this time.  Only with VERDICT_PASSED it was judged. */
search_result remarks_review(const remark_job *job);

/* ---- remarks.c ---- */

/* Does nothing for a rule that this release does not know. */
void remarks_add(remark_list *list, uint64_t runs, const remark_example *example,
                 const char *text);
/* Writes FOLDER/remarks/RULE.scenario for each.  It warns of a file that it cannot write. */
void remarks_write(remark_list *list, const char *folder, const scenario_settings *settings);
/* Appends the paths of such files below a folder, which need not exist. */
void remarks_find_stored(const char *folder, files_list *out);
/* Reads the scenario of such a file, without its comments.  False: it is not for this rule. */
[[nodiscard]] bool remarks_read(const char *path, const char *rule, sim_text *out);
/* Whether a scenario is such a file. */
bool remarks_is_file(const char *text);
/* Appends the lines of each.  `subject` and `can_debug` are as in a campaign. */
void remarks_put(const remark_list *list, uint64_t reviewed, const char *subject,
                 bool can_debug, sim_text *out);
/* Returns a new array.  Without a subject it is for a shard's record, and has the scenarios. */
struct json_t *remarks_as_json(const remark_list *list, const char *subject, bool can_debug);
/* Adds those of such a record. */
void remarks_merge(remark_list *list, const struct json_t *recorded);
void remarks_free(remark_list *list);

#endif
