/* log_files.h - finds log files and streams them, plain or gzipped, into an import. */
#ifndef TOOLS_IMPORT_LOG_FILES_H
#define TOOLS_IMPORT_LOG_FILES_H
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/files.h"
#include "traces/import/log_import.h"

/* Lists the logs of the command line, each once. Refuses an `out` that would replace an input.
 * Returns an exit code. */
int log_files_find(const cmd_args *args, const char *format, const char *out, files_list *logs);
/* Updates *percent as it reads. False: the import is refused, see its result. */
[[nodiscard]] bool log_files_read(const cmd_args *args, const files_list *logs,
                                  log_import *import, volatile int *percent);

#endif
