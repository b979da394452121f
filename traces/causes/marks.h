/* marks.h - chooses the steps that a report always shows, and may mark with `>`.
 *
 * A reader looks at very few steps, so there are at most three marks.  One of them may be the
 * guilty step (see relevance.h).  The others show the failure itself: the facts of a violation,
 * a loss, the value that an expectation found, or the call in which the engine failed. */
#ifndef TRACES_CAUSES_MARKS_H
#define TRACES_CAUSES_MARKS_H
#include "traces/causes/dependencies.h"

/* Marks the guilty step, makes the failure depend on it, and lists the other broken rules.  It
 * needs the steps and the distances of `d`. */
void marks_add_breaches(const trace *t, trace_dependencies *d);
/* Marks the first round of the messages that a run or a wait has ended in, if they circle.
 * Returns whether they do.  why: NULL if the run has stopped without a failed expectation. */
bool marks_add_circle(const trace *t, const trace_waiting *why, trace_dependencies *d);
/* Uses the remaining marks, if any, and sorts all.  It needs the losses of `d`, too. */
void marks_add_symptoms(const trace *t, trace_dependencies *d);

#endif
