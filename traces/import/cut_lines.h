/* cut_lines.h - notices text whose lines were cut at one width, as by `cut -c` or a terminal.
 *
 * The last word of such a line may be incomplete: "127.0.0.1:" names no server, and "term 1"
 * may have been "term 12". */
#ifndef TRACES_IMPORT_CUT_LINES_H
#define TRACES_IMPORT_CUT_LINES_H
#include "traces/import/log_pattern.h"

/* The width at which the lines of this sample seem to be cut, or 0. */
size_t cut_lines_width(log_span sample, char line_end);
/* Whether the line fills that width. A wider line disproves the cut, and sets *width to 0. */
bool cut_lines_is_cut(log_span line, size_t *width);
/* Whether the line begins with JSON or has a time of day early on.  After a cut line, any other
 * may be its rest, which a terminal has wrapped. */
bool cut_lines_begins_record(log_span line);
/* Returns the line without its last word. A JSON record stays whole, because it shows by itself
 * whether it is cut. */
log_span cut_lines_whole_words(log_span line);

#endif
