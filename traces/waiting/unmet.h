/* unmet.h - a failed expectation in words that need no knowledge of the scenario language.
 *
 * Each function takes the event of the expectation, in a run of this version, and appends a
 * clause without a capital or a period.  One that returns false has appended nothing. */
#ifndef TRACES_WAITING_UNMET_H
#define TRACES_WAITING_UNMET_H
#include "traces/trace.h"

/* How long the command of the expectation has waited. */
uint64_t trace_unmet_waited_us(const trace *t, const trace_event *e);
/* "a read at the follower n1 gets no answer in 5s".  False: it is not about a request that is
 * pending or has failed. */
bool trace_unmet_request(const trace *t, const trace_event *e, sim_text *out);
/* "n4 is a follower of n2 in term 1".  False: there are no such words for its condition. */
bool trace_unmet_state(const trace *t, const trace_event *e, sim_text *out);
/* ", although during the wait all nodes run, no message is lost, and n2 leads", as far as
 * that held from its beginning to its end. */
bool trace_unmet_circumstances(const trace *t, const trace_event *e, sim_text *out);

#endif
