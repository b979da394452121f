/* finding_harm.h - the harm of a run in one sentence, for a reader who does not know Wavetank.
 */
#ifndef TOOLS_RUN_FINDING_HARM_H
#define TOOLS_RUN_FINDING_HARM_H
#include "scenarios/run/run.h"

typedef struct finding_run {
    const scenario *scenario;
    const scenario_overrides *over;
    const run *ran;             /* recorded whole */
    const trace_event *failure; /* the violation or the failed expectation; or NULL */
    bool is_from_search;        /* then its title describes a failure of the run */
} finding_run;

/* Runs the scenario once more if it may be stuck. */
void finding_harm_put(const finding_run *f, sim_text *out);

#endif
