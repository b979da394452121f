/* named_output.h - checks and writes an output that the command line names.  Each function
 * reports its mistakes itself, and returns an exit code.  A path that is NULL passes each
 * check. */
#ifndef TOOLS_CLI_NAMED_OUTPUT_H
#define TOOLS_CLI_NAMED_OUTPUT_H
#include "tools/wavetank/cli/cmd.h"

/* For an option that takes a file, before long work.  Such a file is replaced, but a trace or a
 * program is refused: in `page --out *.jsonl` the option has taken an input.  So is "-". */
int named_output_check_file(const char *path);
/* The part of that check which refuses "-". */
int named_output_refuse_stdout(const char *path);
/* For an option that takes a folder.  `hint` says what else to do, or is NULL. */
int named_output_check_folder(const char *option, const char *path, const char *hint);

/* Writes a picture or a page, or prints it for "-". */
[[nodiscard]] int named_output_write(const char *path, sim_text *bytes);

#endif
