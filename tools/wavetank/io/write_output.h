/* write_output.h - writes and removes an output of any format, by the rules of write.h.
 *
 * A picture or a page gets a stamp (stamp.h) instead of a line in the record.  So it can be
 * committed, and two branches that change different files have no file in common.
 *
 *     its stamp holds                it is replaced
 *     its stamp is broken            the call fails with error->refused
 *     it has no stamp                the record decides, as for any other file
 *
 * A file that the command line names gets a stamp only if it takes the place of such an output.
 */
#ifndef TOOLS_IO_WRITE_OUTPUT_H
#define TOOLS_IO_WRITE_OUTPUT_H
#include "tools/wavetank/io/write.h"

/* `bytes` may get the stamp. */
[[nodiscard]] bool output_write(files_origin origin, const char *path, sim_text *bytes,
                                files_error *error);
/* Whether that would not be refused. */
[[nodiscard]] bool output_may_write(files_origin origin, const char *path, files_error *error);
/* Removes a regular file if Wavetank wrote it under this name, and it is unchanged.  Returns
 * whether it did. */
bool output_remove(const char *folder, const char *path);
bool output_is_removable(const char *folder, const char *path);

/* Whether the file has these bytes already, apart from CRLF for LF. */
bool output_is_current(const char *path, const sim_text *bytes);
bool output_has_stamp(const char *path);

#endif
