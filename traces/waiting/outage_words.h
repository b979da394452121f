/* outage_words.h - what became of the requests of an outage, for reports and summaries.
 *
 *     n1 refused 18 writes with 'transferring'; 2 writes found no leader */
#ifndef TRACES_WAITING_OUTAGE_WORDS_H
#define TRACES_WAITING_OUTAGE_WORDS_H
#include "traces/model/outages.h"

static inline const char *trace_request_noun(const sim_service_client *client)
{
    return client->reads ? "read" : "write";
}

/* Appends a clause for each fate, in the order in which they first occur.  If there are more
 * than `clauses_max`, it takes the most frequent. */
void trace_outage_fates(const trace *t, const trace_outage *o, uint32_t clauses_max,
                        sim_text *out);
/* The server's response with which a request has failed, or NULL. */
const trace_event *trace_turn_refusal(const trace *t, const sim_turn *turn);

#endif
