/* write_scenario.h - writes a scenario so that a later edit by the user can be noticed.
 *
 * The last line is a comment with a checksum of all before it, so no line number moves.  A file
 * is replaced only while that checksum holds.  A file that has the new text already, with or
 * without the checksum, is left as it is and counts as written. */
#ifndef TOOLS_IO_WRITE_SCENARIO_H
#define TOOLS_IO_WRITE_SCENARIO_H
#include "tools/wavetank/io/write.h"

/* Whether the file is a scenario whose checksum holds. */
bool files_is_unedited_scenario(const char *path);
/* Makes the file of a text: the text and its checksum.  Returns the length without that line.
 */
size_t files_add_checksum(const char *text, sim_text *file);
/* With `force`, it replaces any file. */
[[nodiscard]] bool files_write_scenario(const char *path, const char *text, bool force,
                                        files_error *error);

/* For searches.  Writes to `usual`, NAME.scenario, or else to the first of NAME.2.scenario,
 * NAME.3.scenario, … that may be written.  `written` is empty or has the result of the previous
 * call for this finding, whose file this one supersedes.  It gets the new path.
 *
 * The finding of an earlier command may be a regression test for another bug with the same
 * cause.  So it is replaced only if it has the new finding's commands.  The files of `kept`,
 * which may be NULL, are not replaced at all. */
[[nodiscard]] bool files_write_finding(const char *usual, const char *text,
                                       const files_list *kept, sim_text *written,
                                       files_error *error);
/* The same for a scenario that shows no failure, and so replaces any unedited one. */
[[nodiscard]] bool files_write_example(const char *usual, const char *text, sim_text *written,
                                       files_error *error);
/* Appends the path that files_write_finding() tries as the number-th, counted from 1. */
void files_finding_path(const char *usual, unsigned number, sim_text *out);
/* If the finding is not at its usual path, appends a line for standard error that says why. */
void files_explain_finding(const char *usual, const char *written, const files_list *kept,
                           sim_text *out);

/* Whether the list, which may be NULL, has this file under any name. */
bool files_list_has_same(const files_list *list, const char *path);
/* Whether a regular file has exactly these bytes. */
bool files_has_text(const char *path, const char *text, size_t len);

#endif
