/* marks.h - what stands at the lifelines that it is about, although no node does it: an
 * expectation, and a request that has no answer at the end.
 *
 *     n2: ✓ n2 leader
 *     n3: not true: n3 commit 2
 *     client: unanswered: add 1 */
#ifndef TRACES_PICTURE_MARKS_H
#define TRACES_PICTURE_MARKS_H
#include "traces/picture/excerpt.h"

/* Makes the moment stand at the nodes that this expectation names, if it names any. */
void marks_place_expectation(excerpt *s, moment *m, const trace_event *expectation);
/* Adds those of failed expectations and of unanswered requests to the folded moments. */
void marks_add(excerpt *s);

#endif
