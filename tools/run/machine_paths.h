/* machine_paths.h - removes the folders of this machine from a text that is to be published. */
#ifndef TOOLS_RUN_MACHINE_PATHS_H
#define TOOLS_RUN_MACHINE_PATHS_H
#include "sim/base/text.h"

/* Appends `text`, with each path that begins with "/", "~/" or "../" cut to `mark` and its last
 * part.  A path that also occurs in `keep` is a user's data, such as a key, and stays. */
void machine_paths_remove(const char *text, const char *mark, const char *keep, sim_text *out);
/* Appends a command that is to be typed in a folder with the engine's files. */
void machine_paths_remove_from_command(const char *command, sim_text *out);

#endif
