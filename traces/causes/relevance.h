/* relevance.h - finds the guilty step among those that break a rule.
 *
 * A real library has several bugs and harmless oddities at once.  If n1 asks only some voters
 * in term 1, and n3 later wins term 2 with an outdated log, the first is no explanation of the
 * second.  So a step is guilty only if it has produced or left out exactly what the failure is
 * about.  A breach says what it has produced (conduct/breaches.h), concerns.h says what a
 * failure is about, and this file only compares the two. */
#ifndef TRACES_CAUSES_RELEVANCE_H
#define TRACES_CAUSES_RELEVANCE_H
#include "traces/causes/dependencies.h"

/* One of `all`, or NULL.  It needs the failure, the facts, the steps and the distances of `d`.
 */
const trace_breach *relevance_find_guilty(const trace *t, const trace_dependencies *d,
                                          const trace_breaches *all);

#endif
