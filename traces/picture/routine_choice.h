/* routine_choice.h - what the files share that choose the drawn moments under load (routine.h).
 *
 *     routine.c            makes the moments routine, and then shows the notable ones
 *     routine_campaigns.c  finds the failed campaigns that only repeat an earlier one
 *     routine_requests.c   shows chosen requests, with the messages for which they have waited
 *     routine_exchanges.c  shows one moment, with the messages that explain it
 *
 * To *show* a moment is to raise its `load.part` above LOAD_ROUTINE, so that no band of routine
 * takes it.  A parameter `part` says how far: LOAD_DRAWN may still be folded as the repeat of a
 * cycle, and LOAD_KEPT may not.  An *exchange* is a message between nodes with its answer. */
#ifndef TRACES_PICTURE_ROUTINE_CHOICE_H
#define TRACES_PICTURE_ROUTINE_CHOICE_H
#include "traces/picture/routine.h"

/* ---- routine_exchanges.c.  Where they take a moment, it may be NULL. ---- */

/* It never lowers the part, and leaves a moment with LOAD_NONE alone. */
void routine_show(moment *m, load_part part);
/* Shows the moment, and the exchange that it ends if it receives an answer.  Its own answer is
 * shown only if that leaves in the same stage, and passes is_worth_showing(). */
void routine_show_exchange(const excerpt *s, moment *m, load_part part);
/* The same, and the first exchange that the moment begins with each node. */
void routine_show_with_sends(const excerpt *s, moment *m, load_part part);
/* The sending of this request, or of the one that this reply answers; NULL if unknown. */
const trace_event *routine_request_of(const excerpt *s, const trace_event *send);
/* The moment in which the request has arrived that this reply answers; NULL if that is unknown,
 * or not on this picture. */
moment *routine_request_arrival(const excerpt *s, const trace_event *reply);

/* ---- routine_campaigns.c.  The moments must have their stages. ---- */

/* Sets `load.campaign`, and `load.is_idle` for the votes that decide nothing. */
void routine_find_failed_campaigns(excerpt *s);
/* Whether the counted campaigns keep getting votes, as in a minority of several nodes. */
bool routine_has_voting_minority(const excerpt *s);
/* Makes the counted campaigns routine even where no load runs. */
void routine_fold_minority(const excerpt *s);

/* ---- routine_requests.c ---- */

/* Shows the request to which this REQUEST or RESPONSE belongs. */
void routine_show_request(const excerpt *s, const trace_event *e, load_part part);
/* Shows an example of the steady service, and the outages; or what the options ask for. */
void routine_show_loads(const excerpt *s);

#endif
