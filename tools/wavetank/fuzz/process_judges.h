/* process_judges.h - judges a scenario on one build, also if the engine ends its process. */
#ifndef TOOLS_FUZZ_PROCESS_JUDGES_H
#define TOOLS_FUZZ_PROCESS_JUDGES_H
#include "scenarios/search/verdict.h"
#include "tools/wavetank/io/worker_pool.h"

/* A plug-in prints its assertion on the worker's own standard error.  This adds it to a crash.
 */
void worker_add_crash_output(search_verdict *verdict);
/* Like search_judge(), in a process of the pool.  A crash gets what the engine has printed. */
search_judge_fn worker_judge_here;
/* Like search_judge() in a new process.  If the engine ends that process, the verdict is a
 * crash or a hang.  Any other loss of it ends the caller, too. */
search_judge_fn worker_judge_isolated;
/* Makes the verdict for a process that the engine has ended, or that was killed.  Only the
 * script, which may be empty, still tells of the run's recoveries and storage errors. */
void worker_describe_loss(const pool_loss *loss, const char *script, search_verdict *out);

#endif
