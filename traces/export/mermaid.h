/* mermaid.h - one section of a trace as Mermaid text, for a report that embeds it. */
#ifndef TRACES_EXPORT_MERMAID_H
#define TRACES_EXPORT_MERMAID_H
#include "traces/io/text_filter.h"
#include "traces/trace.h"

/* Appends what trace_export_mermaid() writes for the section. Section 0 is the one with the
 * first failure, or else the last one. Beyond about 12,000 characters, it loses its middle,
 * except for the crashes, cuts and other faults that led to the failure.
 * The text ends with a newline and contains no backtick, so it can stand in a Markdown code
 * block. False: there is no such section.  filter: or NULL. */
bool trace_mermaid_section(const trace *t, uint32_t section, const trace_text_filter *filter,
                           sim_text *out);
/* The same with only those faults, in at most about 3,500 characters. */
bool trace_mermaid_outline(const trace *t, uint32_t section, const trace_text_filter *filter,
                           sim_text *out);

#endif
