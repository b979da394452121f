/* debugger_outages.h - leads from a failed bound or a slow request to the fault behind it.
 *
 * No event causes an outage: it is the absence of answers.  Nor does a lost message cause its
 * retry.  So the recorded causes do not lead there, and `c` takes the trail of the explanation
 * instead (traces/waiting/waiting.h). */
#ifndef TOOLS_REPLAY_DEBUGGER_OUTAGES_H
#define TOOLS_REPLAY_DEBUGGER_OUTAGES_H
#include "sim/service.h"
#include "traces/waiting/waiting.h"

typedef struct debugger_outages debugger_outages;

debugger_outages *debugger_outages_new(const trace *t);
void debugger_outages_free(debugger_outages *d); /* NULL is fine */

/* Where `c` leads from this event, or 0.  *words go before that event: "caused by", or
 * others if it is not the direct cause of this one.  With 0, they say why there is none. */
uint64_t debugger_cause(debugger_outages *d, uint64_t seq, const char **words);
/* "  votes received at E51 and E66", for a victory or a commit.  False: it has no such causes.
 */
bool debugger_put_quorum(const trace_event *e, sim_text *out);
/* Appends a line about the outages that go on at this event, if there are any. */
void debugger_put_outages(const debugger_outages *d, uint64_t seq, sim_text *out);
/* Appends their explanations. */
void debugger_explain_outages(const debugger_outages *d, uint64_t seq, bool colour,
                              sim_text *out);
/* NULL if the run has no load. */
const sim_service *debugger_outages_service(const debugger_outages *d);

#endif
