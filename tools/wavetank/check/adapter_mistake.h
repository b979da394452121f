/* adapter_mistake.h - tells of a contradiction in an engine's reports before the findings that
 * it may have caused.
 *
 * A search with a wrong adapter accuses the library.  So when there are new findings, a worker
 * makes the short trials of `check --engine`, and repeats the findings' scenarios under the
 * audit (sim/engines/outside/audit.h).  Whatever else these trials find is not mentioned,
 * because the findings say it better.  A search without findings pays nothing. */
#ifndef TOOLS_CHECK_ADAPTER_MISTAKE_H
#define TOOLS_CHECK_ADAPTER_MISTAKE_H
#include "sim/base/text.h"
#include "sim/engine.h"

enum { ADAPTER_SCRIPTS_MAX = 8 };

/* The findings of one engine. */
typedef struct adapter_findings {
    const char *command; /* of the engine; NULL: it is that of sim_engine_used() */
    size_t n, scripts_n;
    const char *scripts[ADAPTER_SCRIPTS_MAX];
    bool hangs;
    uint64_t limit_s; /* for each of the two steps; 0: none */
} adapter_findings;

/* `script` is the finding's scenario, which is not copied, or NULL. */
void adapter_findings_add(adapter_findings *findings, const char *script, bool is_hang);
/* Appends a paragraph and an empty line, or nothing. */
void adapter_mistake_find(const adapter_findings *findings, sim_text *out);

/* Call these two around the repetition of one failed run.  The second appends that paragraph,
 * or nothing. */
void adapter_mistake_watch(const sim_engine *engine);
void adapter_mistake_tell(bool is_finding, sim_text *out);

#endif
