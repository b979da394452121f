/* import_unexplained.h - the warnings, errors and fatal lines for which the answer has no
 * explanation.
 *
 * A line is unexplained unless one of these accounts for it:
 *
 * - A timeout or a refused vote: an election or a diagnosis at that time.
 * - A refused or lost connection: a diagnosis about one of the two servers, the peer's restart
 *   or removal, or the writer's own start if the peer answers later.
 * - A stall or lost entries: the diagnosis that rests on such lines.
 * - "I am no voter": a later leader or campaign of that server.
 * - Any other known line: a restart or removal, or for a warning also a diagnosis.
 *
 * So a line that no pattern knows is always unexplained, and the formats need not foresee it.
 */
#ifndef TOOLS_IMPORT_IMPORT_UNEXPLAINED_H
#define TOOLS_IMPORT_IMPORT_UNEXPLAINED_H
#include "tools/wavetank/import/import_summary.h"

enum { IMPORT_QUOTED_MAX = 3 }; /* in the answer */

/* Sets the summary's `unexplained`. Its history and diagnoses are complete. */
void import_find_unexplained(import_summary *s);
/* Whether the event's line is the first or last of a kind that the answer quotes. */
bool import_is_quoted(const import_summary *s, const trace_event *e);
/* "warning", "error" or "fatal". */
const char *import_level_name(log_level level);
/* Appends " But 1 error and 3 warnings about Raft are unexplained.", or nothing. */
void import_put_unexplained_total(const import_summary *s, sim_text *out);
/* Appends one line with the level, the server, the count, the times and the quotation. */
void import_put_unexplained(const import_summary *s, const log_remark *remark, sim_text *out);

#endif
