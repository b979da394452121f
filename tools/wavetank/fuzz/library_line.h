/* library_line.h - names the library of a list of findings once.
 *
 *     found  Log Matching: …
 *            found/log_matching-04300e.scenario, 9 commands, seen 3 times
 *            with MaxAppendEntries=1
 *     found  engine failure: …
 *     found  no progress: …
 *     library, unless a finding says otherwise: mine 1.0 with MaxAppendEntries=64
 *
 * A setting is common if most new findings have it, and the others have another value for it.
 * The settings of a known finding are those of some random run, so they count only if there is
 * no new one, and are never shown under it. */
#ifndef TOOLS_FUZZ_LIBRARY_LINE_H
#define TOOLS_FUZZ_LIBRARY_LINE_H
#include "sim/base/text.h"

typedef struct library_use { /* by one finding */
    const char *description; /* from sim_engine_describe(), or "" */
    bool known;
} library_use;

/* The findings of a search, or the causes of `conformance`. */
typedef struct library_list {
    const void *findings;
    size_t n;
    library_use (*use_of)(const void *findings, size_t i);
} library_list;

/* Appends the line for the whole list with its newline, or nothing for the built-in core. */
void library_line_put_common(const library_list *list, sim_text *out);
/* Appends the line with which a finding of the list departs from that, or nothing. */
void library_line_put_own(const library_list *list, size_t i, sim_text *out);

#endif
