/* not_judged.h - what a clean result does not cover, because the engine leaves it out.
 *
 *     not judged: answers, timers, races. docs/reference/not_judged.md says how to add each.
 *
 * `fuzz`, `conformance` and `check --engine` print this, so that "0 new findings" claims no
 * more than was checked. */
#ifndef TOOLS_LOAD_NOT_JUDGED_H
#define TOOLS_LOAD_NOT_JUDGED_H
#include "scenarios/run/judgment.h"
#include "sim/base/text.h"
#include "sim/builds.h"

/* A bit for each part that is left out.  Files store the names, never the bits. */
typedef uint32_t not_judged_set;

not_judged_set not_judged_of(const sim_engine *engine);
/* What is not judged either until a run has exercised it, such as a read, a storage error or
 * the report of a success.  A library that always answers "unknown" breaks no promise. */
not_judged_set not_judged_until_success(const sim_engine *engine);
/* Those of them that this run has shown. */
not_judged_set not_judged_shown_by(const run_caveats *run);
/* What is not judged either if a run was not applicable for this reason, which may be "". */
not_judged_set not_judged_because(const char *unsupported);
/* What a mixed cluster leaves out besides. */
not_judged_set not_judged_when_mixed(const sim_builds *pair);
not_judged_set not_judged_races(void);
bool not_judged_has_apply_path(not_judged_set set);
/* Appends the paragraph, without a newline. */
void not_judged_put(not_judged_set set, sim_text *out);
/* Appends only " answers, timers, races", and returns whether there is any such part. */
bool not_judged_put_parts(not_judged_set set, sim_text *out);
/* A new JSON array of the names. */
struct json_t *not_judged_as_json(not_judged_set set);
/* The other way round.  A name of a later release is left out. */
not_judged_set not_judged_from_json(const struct json_t *names);

#endif
