/* library_line.h - names the library of a list of findings once.
 *
 *     found  Log Matching: …
 *            found/log_matching-04300e.scenario, 9 commands, seen 3 times
 *            with MaxAppendEntries=1
 *     found  no progress: …
 *     library, unless a finding says otherwise: mine 1.0 with TrailingLogs=0,
 * MaxAppendEntries=64
 *
 * A setting is common if most new findings have it, and the others have another value for it.
 * The settings of a known finding are those of some random run, so they count only if there is
 * no new one, and are never shown under it. */
#ifndef TOOLS_SEARCH_LIBRARY_LINE_H
#define TOOLS_SEARCH_LIBRARY_LINE_H
#include "tools/search/findings.h"

/* Appends the line for the whole list with its newline, or nothing for the built-in core. */
void library_line_put_common(const finding_list *list, sim_text *out);
/* Appends the line with which a finding of the list departs from that, or nothing. */
void library_line_put_own(const finding_list *list, const finding *f, sim_text *out);

#endif
