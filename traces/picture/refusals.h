/* refusals.h - why a server refused an append or denied a vote, in a few words.
 *
 * A refusal's own fields do not say why. `conflict 1@1` is a hint for the leader's next
 * attempt, whose meaning differs between libraries, and it is `0@0` when the term was stale. So
 * the reason for an append comes from the request and the follower's state when that arrived:
 * "stale term", "log ends at 1@1", or "has 2@1, not 2@2". Only the engine knows all its reasons
 * to deny a vote, so there its own words come first. */
#ifndef TRACES_PICTURE_REFUSALS_H
#define TRACES_PICTURE_REFUSALS_H
#include "traces/picture/excerpt.h"

/* What speaks against the request that is being delivered, or NULL. The excerpt's model must be
 * at the event before the delivery. The text lives as long as the excerpt. */
const char *refusal_objection(excerpt *s, const trace_event *delivery);
/* Adds a piece for each reason of the refusals that the moment received, if the trace gives
 * any. */
void refusal_words(excerpt *s, const moment *m, pieces *out);
void refusal_words_in_parentheses(excerpt *s, const moment *m, pieces *out);
/* Whether all that the moment receives are replies that turn down a snapshot of an old term.
 * Their fields look like those of a reply that asks for the first chunk. */
bool refusal_is_of_snapshot(const excerpt *s, const moment *m);
/* The engine's reason in this SEND, or NULL.  But a leader does not "hear a leader". */
const char *refusal_given(const excerpt *s, const trace_event *reply);

#endif
