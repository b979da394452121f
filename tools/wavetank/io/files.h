/* files.h - reads files, walks folders and joins paths.  write.h writes files.
 *
 * Every function that can fail returns false and leaves one line in *error ("cannot read
 * out/x: No such file or directory"), which the caller prints or passes on.
 *
 * Ownership: what a function gives back in a sim_text or a list is the caller's, to be
 * freed by sim_text_free() or files_list_free(). */
#ifndef TOOLS_IO_FILES_H
#define TOOLS_IO_FILES_H
#include "sim/base/text.h"
#include "traces/trace.h"
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/stat.h>

typedef struct files_error {
    char text[1024];
    int number;     /* errno, after files_fail() */
    bool too_large; /* of files_read() */
    bool refused;   /* of a write: it would have destroyed the user's bytes */
} files_error;

/* Sets "cannot WHAT PATH: " and the text of errno.  Returns false. */
bool files_fail(files_error *error, const char *what, const char *path);

/* Reads a whole file ("-" is standard input) of at most max bytes into out; a file that is
 * larger is not read at all.  The path is appended to $WAVETANK_INPUT_LOG, if that is set. */
[[nodiscard]] bool files_read(const char *path, size_t max, sim_text *out, files_error *error);
/* The same for a file that is no input of the command, and so is not logged. */
[[nodiscard]] bool files_read_output(const char *path, size_t max, sim_text *out,
                                     files_error *error);

/* Files below a folder whose names end in suffix (or a file itself, whatever its name),
 * sorted by the bytes of their paths, so that the order is the same on every machine.
 * Names that begin with a dot are left out; links are followed.  A pipe, socket or device in
 * a folder is left out with a warning, because reading it might never end.  The bindings'
 * test runners walk in the same way, and tests/bindings/test_runners.py compares them with this. */
typedef struct files_list {
    char **at;
    size_t n, capacity;
} files_list;
[[nodiscard]] bool files_walk(const char *path, const char *suffix, files_list *out,
                              files_error *error);
/* The same with pipes, sockets and devices, for a caller that reports them itself. */
[[nodiscard]] bool files_walk_all(const char *path, const char *suffix, files_list *out,
                                  files_error *error);
/* "a named pipe", "a socket", "a device" or "a broken link"; NULL for anything else. */
const char *files_irregular_kind(const char *path);
void files_list_add(files_list *list, const char *path);
bool files_list_has(const files_list *list, const char *path);
void files_list_free(files_list *list);

/* pwrite() until all is written.  False: errno says why.  Safe in a signal handler. */
[[nodiscard]] bool files_write_at(int fd, const char *bytes, size_t len, uint64_t offset);

bool files_is_folder(const char *path);
bool files_exists(const char *path);
bool files_are_same(const char *a, const char *b);        /* both exist, and are one file */
bool files_is_older(const char *a, const char *b); /* both exist, and a was changed before b */
bool files_is_unchanged(const struct stat *before, const struct stat *now);
bool files_ends_in(const char *path, const char *suffix); /* in upper or lower case */
/* Whether there is hardly any room left on the disk of a file or folder. */
bool files_disk_is_full(const char *path);

/* A/B with one slash between them. */
void files_join(sim_text *out, const char *a, const char *b);
/* "a/./b/../c" is "a/c"; leading ".." stay. */
void files_tidy(sim_text *path);
/* The path from the root, without "." and "..", as text only (links are not followed). */
[[nodiscard]] bool files_absolute(const char *path, sim_text *out, files_error *error);

#endif
