/* annotated_text.h - a scenario's text with the effect of each line as a comment. */
#ifndef SCENARIOS_RUN_ANNOTATED_TEXT_H
#define SCENARIOS_RUN_ANNOTATED_TEXT_H
#include "scenarios/run/line_effects.h"

/* Appends the scenario of a trace.  Every line keeps its number, its words, its line end and
 * its author's comment.  Annotations of an earlier run are replaced or removed.  s may be NULL.
 */
void annotated_text(const trace *t, const scenario *s, const line_effects *effects,
                    sim_text *out);
/* Appends a report's paragraph about the last lines that acted up to event seq. */
void annotated_lines_before(const run *r, uint64_t seq, bool colour, sim_text *out);

#endif
