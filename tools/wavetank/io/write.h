/* write.h - the only way in which Wavetank writes or removes a file.
 *
 * - A regular file that is not empty is replaced only if it is recognized as Wavetank's own
 *   output of the same kind (file_kind.h).  Otherwise the call fails with error->refused.
 * - The bytes go to a hidden temporary file in the same folder, which is then renamed.  Readers
 *   see the old file or the new one, and of concurrent writers the last one wins.
 * - The permissions of the old file stay.  A symbolic link stays, and its target is replaced.
 * - A picture in SVG gets a checksum, so that it is not replaced after an edit.
 * - Devices, pipes and /dev/stdout are written through.  Missing folders are made.
 *
 *     if (!files_write(path, FILE_JUNIT, xml.at, xml.len, &error))
 *         return cmd_write_failed(&error);
 *
 * A process writes one file at a time.  Nothing is synced: this protects against a failing
 * process, not against a power failure. */
#ifndef TOOLS_IO_WRITE_H
#define TOOLS_IO_WRITE_H
#include "tools/wavetank/io/file_kind.h"
#include "tools/wavetank/io/files.h"
#include <sys/select.h> /* for sigset_t; WebAssembly has no <signal.h> */

/* Whether the path may be written as that kind.  Call it before long work. */
bool files_may_write(const char *path, file_kind kind, files_error *error);
bool files_write(const char *path, file_kind kind, const char *bytes, size_t len,
                 files_error *error);
/* Replaces whatever is there.  Only for a file that the user has named with that intent. */
bool files_overwrite(const char *path, const char *bytes, size_t len, files_error *error);
/* Removes a regular file if it is recognized as that kind.  Returns whether it did. */
bool files_remove(const char *path, file_kind kind);
/* Removes a file below a folder, and the folders between them that become empty.  Only for a
 * file whose whole text the caller has recognized or copied. */
bool files_delete(const char *folder, const char *relative, files_error *error);

/* ---- a file that is written piece by piece ----------------------------------------------- */

typedef struct files_stream {
    FILE *file;
    sim_text path;      /* as it was given */
    sim_text target;    /* the same after symbolic links */
    sim_text temporary; /* empty: the target is written through */
    bool replaces;      /* the target was a regular file */
    bool keep_if_cut;   /* a part is of use */
    bool is_picture;    /* its bytes wait in `picture` for their checksum */
    sim_text picture;
    bool is_unchanged; /* after its close: a trace has replaced one with the same bytes */
    bool failed;
    files_error error; /* why, when failed */
} files_stream;

/* A part of a trace can be replayed.  So it is put in its place if the process ends early
 * (unfinished.h), and after a failed write unless that would cost the old file. */
bool files_stream_open(files_stream *s, const char *path, file_kind kind);
trace_sink files_stream_sink(files_stream *s);
/* Puts the file in its place.  On failure the old file stays, and s->error says why. */
bool files_stream_close(files_stream *s);
/* Closes the stream and leaves the old file. */
void files_stream_discard(files_stream *s);

/* ---- a new folder, which appears whole or not at all ------------------------------------- */

/* `new` refuses a folder that exists.  If it wrote in place, a full disk would leave half a
 * folder, and the repetition would be refused.  So the files go into a hidden folder beside it,
 * which is then renamed.  SIGHUP, SIGINT and SIGTERM wait until that is over.
 *
 *     files_new_folder folder;
 *     bool good = files_new_folder_begin(&folder, "mine", &error) &&
 *                 write_below(folder.temporary.at, &error);
 *     good = files_new_folder_end(&folder, good, &error);
 */
typedef struct files_new_folder {
    sim_text path, temporary;
    size_t existing_len; /* so much of the path existed before */
    sigset_t signals;    /* that were blocked before */
} files_new_folder;

bool files_new_folder_begin(files_new_folder *folder, const char *path, files_error *error);
/* Call it after every begin.  If `good`, it puts the folder in its place.  Otherwise, or if
 * that fails, it removes all that was made, including folders above, and returns false. */
bool files_new_folder_end(files_new_folder *folder, bool good, files_error *error);

/* ---- files that another program writes --------------------------------------------------- */

/* Appends a path for the other program to use instead of `path`: the same, with
 * files_scratch_prefix() before its name.  A very long name is shortened.  The caller removes
 * that file. */
void files_scratch_path(const char *path, sim_text *out);
/* It begins with a dot, and is unique to this process. */
const char *files_scratch_prefix(void);
/* Makes the folders above a path. */
bool files_make_folder_of(const char *path, files_error *error);

#endif
