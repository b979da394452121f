/* marks.h - chooses the steps that a report always shows, and may mark with `>`.
 *
 * A reader looks at very few steps, so there are at most three marks.  The best one is the
 * first step that breaks a rule of Figure 2 and led to the failure.  The others show the
 * failure itself: the facts of a violation, a loss, the value that an expectation found, or the
 * call in which the engine failed.
 *
 * It is not enough to look for breaches among the steps that the failure depends on.  A vote
 * that is not counted causes nothing, so no chain of causes leads back to it.  Such a breach
 * has led to a violation if its server could still influence that, and to any wait that never
 * ends. */
#ifndef TRACES_CAUSES_MARKS_H
#define TRACES_CAUSES_MARKS_H
#include "traces/causes/dependencies.h"

/* Marks the steps that break a rule, and makes the failure depend on them.  It needs the steps
 * and the distances of `d`.  ends_at_once: the failure is one event, not the end of a wait. */
void marks_add_breaches(const trace *t, bool ends_at_once, trace_dependencies *d);
/* Marks the first round of the messages that a run or a wait has ended in, if they circle.
 * Returns whether they do.  why: NULL if the run has stopped without a failed expectation. */
bool marks_add_circle(const trace *t, const trace_waiting *why, trace_dependencies *d);
/* Uses the remaining marks, if any, and sorts all.  It needs the losses of `d`, too. */
void marks_add_symptoms(const trace *t, trace_dependencies *d);

#endif
