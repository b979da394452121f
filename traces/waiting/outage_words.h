/* outage_words.h - an outage in a few words: its cause, and what became of its requests.
 *
 *     the crash of n1 (line 7)
 *     n1 refused 18 writes with 'transferring'; 2 writes found no leader */
#ifndef TRACES_WAITING_OUTAGE_WORDS_H
#define TRACES_WAITING_OUTAGE_WORDS_H
#include "traces/model/elections/elections.h"
#include "traces/model/requests/outages.h"

static inline const char *trace_request_noun(const sim_service_client *client)
{
    return client->reads ? "read" : "write";
}

/* Appends what its path has waited for longest, or nothing if the trace does not show that.
 * The account must have read the whole outage.  Without `cites_lines`, two cuts are "the cut".
 */
void trace_outage_cause(const trace_elections *account, const trace_outage *o, bool cites_lines,
                        sim_text *out);
/* Appends a clause for each fate, in the order in which they first occur.  If there are more
 * than `clauses_max`, it takes the most frequent, and counts the other failures together.
 * `committed` says of each request whether it has taken effect although it failed. */
void trace_outage_fates(const trace *t, const trace_outage *o, uint32_t clauses_max,
                        const bool *committed, sim_text *out);
/* For an outage with `unreached`, appends "was still trying n1 and n2" and returns true, unless
 * the client is cut off from that leader or has tried it too. */
bool trace_outage_tried_others(const trace *t, const trace_outage *o, sim_text *out);

#endif
