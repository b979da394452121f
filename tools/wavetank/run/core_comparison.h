/* core_comparison.h - says above a library's failure that the scenario passes on the
 * built-in Raft, and where the two runs part (traces/parting/parting.h). */
#ifndef TOOLS_RUN_CORE_COMPARISON_H
#define TOOLS_RUN_CORE_COMPARISON_H
#include "tools/wavetank/run/jobs.h"
#include "traces/model/reruns.h"

/* Appends a paragraph, and returns true, if the scenario passes there.  It calls no library, so
 * it does not depend on the budget of the reruns.  `ran` is recorded whole. */
bool run_put_comparison(const run_settings *s, const scenario *failed, const run *ran,
                        sim_text *out);
/* Takes out the suggestion of the built-in Raft, which would repeat that paragraph. */
void run_omit_core_remedy(trace_reruns *reruns);

#endif
