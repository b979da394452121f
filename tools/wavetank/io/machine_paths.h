/* machine_paths.h - removes the folders of this machine from a text that is to be published.
 *
 * A stack has "/srv/anna/raft/log.go", which must become "…/log.go".  But a scenario may store
 * the key "/config/a", and the report is useless if that changes.  The two look alike, so the
 * scenario's commands decide: a folder that they name is published with them anyway.
 *
 * A trace is evidence, and "PUT /v1/kv/a" must stay in it.  So a trace loses only the folders
 * that are known to be this machine's. */
#ifndef TOOLS_IO_MACHINE_PATHS_H
#define TOOLS_IO_MACHINE_PATHS_H
#include "sim/base/text.h"

/* The folders that are a user's data.  Zero-initialized, it is empty. */
typedef struct data_folders {
    uint64_t *hashes; /* ascending */
    size_t n, capacity;
} data_folders;

/* Adds the folders of all paths in the text. */
void data_folders_add(data_folders *folders, const char *text);
/* The same for the commands of a scenario.  Its titles may quote a library. */
void data_folders_add_scenario(data_folders *folders, const char *text);
void data_folders_free(data_folders *folders);

/* Appends `text`, with each path that begins with "/", "~/" or "../" cut to "…/" and its last
 * part.  Paths in the data's folders stay.  It takes O(n log n) for a text of n bytes. */
void machine_paths_remove(const char *text, const data_folders *data, sim_text *out);
/* The same for a trace_text_filter, whose `self` is the data_folders. */
void machine_paths_filter(const void *data, const char *text, sim_text *out);
/* Another trace_text_filter.  It cuts only paths below the current folder, $HOME, $TMPDIR and
 * the folders of machine_paths_know(). */
void machine_paths_filter_known(const void *data, const char *text, sim_text *out);
/* Adds a folder of this machine, such as an engine's, for the rest of the process. */
void machine_paths_know(const char *folder);
/* Appends a command that is to be typed in a folder with the engine's files. */
void machine_paths_remove_from_command(const char *command, sim_text *out);

#endif
