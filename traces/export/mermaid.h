/* mermaid.h - a run as Mermaid text, for a report that embeds it. */
#ifndef TRACES_EXPORT_MERMAID_H
#define TRACES_EXPORT_MERMAID_H
#include "traces/io/text_filter.h"
#include "traces/trace.h"

/* Appends what `render -o x.mmd` writes: every message, or the story of a longer run.  Beyond
 * about 12,000 characters, it loses its middle, except for the crashes, cuts and other faults.
 * The text ends with a newline and contains no backtick, so it can stand in a Markdown code
 * block.  False: there is nothing to draw.  filter: or NULL. */
bool trace_mermaid_of_report(const trace *t, const trace_text_filter *filter, sim_text *out);

#endif
