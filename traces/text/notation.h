/* notation.h - the signs before the numbers in all text for people.
 *
 *     E63  n2  disk submitted W3, entry 2
 *     E65  n1  deliver #11 AppendEntriesReply T1 ok prev 1 match 2 from n2
 *
 * Events, messages, disk writes and requests are each counted from 1.  With one sign for all of
 * them, "#3" could mean four things in one report.  Messages have the `#`, because a scenario
 * says `drop #11`.  The others have a capital letter, as a term does: a shell leaves it alone,
 * and it differs from the usual names of requests, such as `w1`. */
#ifndef TRACES_TEXT_NOTATION_H
#define TRACES_TEXT_NOTATION_H
#include "sim/base/text.h"

#include <inttypes.h>

#define TRACE_EVENT_SIGN   "E"
#define TRACE_WRITE_SIGN   "W"
#define TRACE_REQUEST_SIGN "R"
/* The format of an event's seq: sim_text_format(out, "since " TRACE_PRI_EVENT, e->seq) */
#define TRACE_PRI_EVENT TRACE_EVENT_SIGN "%" PRIu64

/* The digits of an event's number, which a person may type as "E66", "e66" or "66".  Any other
 * text is returned as it is. */
const char *trace_event_digits(const char *typed);
/* Appends the legend that `wavetank help notation` prints. */
void trace_notation_legend(sim_text *out);

#endif
