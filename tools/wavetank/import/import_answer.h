/* import_answer.h - the parts of the report that say why: its first lines, the cause below each
 * ended leadership, and the diagnoses with their evidence. */
#ifndef TOOLS_IMPORT_IMPORT_ANSWER_H
#define TOOLS_IMPORT_IMPORT_ANSWER_H
#include "tools/wavetank/import/import_gaps.h"

/* What happened and how often, the main cause, the line with which it began, what coincided
 * with it, the other causes, the gravest unexplained lines, and what to look at. */
void import_put_answer(const import_summary *s, import_gaps gaps, sim_text *out);
/* One line, or nothing if the cause of that leadership's end is unknown. */
void import_put_cause(const import_summary *s, const trace_leadership *l, sim_text *out);
/* Without `all`, it shows one example of each cause and server. */
void import_put_diagnoses(const import_summary *s, bool all, bool colour, sim_text *out);

#endif
