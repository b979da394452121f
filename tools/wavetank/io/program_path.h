/* program_path.h - finds the file that a command would start. */
#ifndef TOOLS_IO_PROGRAM_PATH_H
#define TOOLS_IO_PROGRAM_PATH_H
#include "sim/base/text.h"

/* Searches as execvp() does.  If it returns true, `path` has the file. */
bool files_find_program(const char *name, sim_text *path);

#endif
