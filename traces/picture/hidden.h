/* hidden.h - leaves out the messages that `hide` has marked, and counts them.
 *
 *     Not drawn: 2 AppendEntriesReply, 1 RequestVote (1 lost)
 *
 * Folding needs every message to see what repeats, so a hidden one stays among the moments
 * until then, and no band counts it.  Afterwards it is removed, together with each moment that
 * has nothing else to say. */
#ifndef TRACES_PICTURE_HIDDEN_H
#define TRACES_PICTURE_HIDDEN_H
#include "traces/picture/excerpt.h"

typedef struct hidden_message {
    const message *x;
    uint64_t seq; /* the first event that the picture would show of it */
} hidden_message;

/* Sets s->is_evidence: the messages that a violation or a guilty step depends on. */
void hidden_find_evidence(excerpt *s);
/* e: the send of a message, its delivery or its loss. */
bool hidden_is(const excerpt *s, const trace_event *e);
/* Counts a message at the event that was just read, if it is hidden and not counted yet. */
void hidden_count(excerpt *s, message *x);

/* Before folding: finds the exchanges of which nothing is drawn. */
void hidden_find_exchanges(excerpt *s);
bool hidden_is_whole_exchange(const excerpt *s, const trace_event *e);
/* After folding.  It also removes the appends and commits that `hide` has marked. */
void hidden_remove(excerpt *s);

/* Whether a diagram draws these logs, which are by column.  Those with the evidence of a
 * failure are drawn even with `hide logs`, below the section in which the run fails. */
bool hidden_shows_logs(const excerpt *s, const node_state *logs, bool is_end);

/* The count for a page with the events from `first` up to `end`.  NULL if the section hides
 * nothing.  Its lines have so many columns, and end where no number is parted from its type. */
const char *hidden_words(excerpt *s, uint64_t first, uint64_t end, size_t columns);

#endif
