/* file_set.h - text files in memory, read from templates and bindings for an engine's folder.
 *
 *     file_set files = {0};
 *     file_set_add(&files, "share/wavetank/engines/new/go", "", &how, &error);
 *     file_set_write(&files, "mine", &error);
 *     file_set_free(&files);
 *
 * The set owns its paths and texts. */
#ifndef TOOLS_NEW_FILE_SET_H
#define TOOLS_NEW_FILE_SET_H
#include "tools/wavetank/io/files.h"

typedef struct file_set_file {
    sim_text path; /* below the engine's folder */
    sim_text text;
} file_set_file;

typedef struct file_set {
    file_set_file *at;
    size_t n, capacity;
} file_set;

typedef struct file_set_replacement {
    const char *old_text, *new_text;
} file_set_replacement;

typedef struct file_set_options {
    const file_set_replacement *replacements; /* in paths and texts; ends with {0}; or NULL */
    bool (*leaves_out)(const char *path);     /* gets the path below `from`; or NULL */
} file_set_options;

/* Adds the file `from` as `to`, or the files below the folder `from` below `to`, which may be
 * "".  Hidden files and the output of builds and runs are left out. */
[[nodiscard]] bool file_set_add(file_set *set, const char *from, const char *to,
                                const file_set_options *how, files_error *error);
/* Returns a new empty file.  The pointer is valid until the next addition. */
file_set_file *file_set_create(file_set *set, const char *path);
/* Applies replacements, which end with {0}, to a file's text. */
void file_set_replace(file_set_file *file, const file_set_replacement *replacements);
/* Removes the file with this path, if there is one.  The others keep their order. */
void file_set_remove(file_set *set, const char *path);
/* NULL if there is none. */
const file_set_file *file_set_find(const file_set *set, const char *path);
/* Writes all into a new folder.  After a failure nothing of it remains. */
[[nodiscard]] bool file_set_write(const file_set *set, const char *folder, files_error *error);
void file_set_free(file_set *set);

#endif
