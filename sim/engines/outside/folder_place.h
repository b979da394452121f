/* folder_place.h - the one temporary place in which the nodes' folders lie, and its removal.
 *
 *     /dev/shm/wavetank-Ab12Cd/Xy34Zw/n1/wal
 *     |        the place       |run   |node
 *
 * The process that loads an engine makes the place, and its jobs inherit it.  Each run has a
 * folder of its own there.  A second process waits for the end of all of them, and removes what
 * is left, so that nothing stays behind after an interrupt, a crash or SIGKILL. */
#ifndef SIM_ENGINES_OUTSIDE_FOLDER_PLACE_H
#define SIM_ENGINES_OUTSIDE_FOLDER_PLACE_H
#include "sim/base/text.h"

/* Makes the place unless it exists.  Returns false and sets errno on failure. */
bool folder_place_prepare(void);
/* Makes the folder of a run, and appends its path.  Returns a descriptor of it, or -1 with
 * errno. */
[[nodiscard]] int folder_place_make_run(sim_text *path);
/* Removes a file, or a folder with all in it, and follows no link.  It need not exist. */
bool folder_place_remove(int parent, const char *name);
/* A full file system is a failure of the system, in whichever job it shows.  The main process
 * calls folder_place_watch() before it starts any job, and asks at its end. */
void folder_place_watch(void);
void folder_place_note_full(void);
bool folder_place_was_full(void);
/* As sim_folders.hide_paths. */
size_t folder_place_hide(char *text, size_t len);

#endif
