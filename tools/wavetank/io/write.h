/* write.h - the only way in which Wavetank writes or removes a file.
 *
 * Wavetank replaces or removes only bytes that it has written.  It knows them by the record in
 * the folder of its outputs (record.h).  If a regular file that is not empty is in the way:
 *
 *     it is recorded, and unchanged     it is replaced
 *     it is recorded, and was edited    the call fails with error->refused
 *     it is not recorded                it is moved to NAME.old; see files_say_moved()
 *
 *     if (!files_write(files_of_run("out", "x"), "out/csv/x.csv", csv.at, csv.len, &error))
 *         return cmd_write_failed(&error);
 *
 * The exception is a file that the command line names, which is replaced and not recorded.
 * If it was recorded before, it stays so, with its new checksum.
 * Scenarios leave their folders, so they carry a checksum of their own (write_scenario.h).
 *
 * - The bytes go to a hidden temporary file in the same folder, which is then renamed.  Readers
 *   see the old file or the new one, and of concurrent writers the last one wins.
 * - The permissions of the old file stay.  A symbolic link stays, and its target is replaced.
 * - Devices, pipes and /dev/stdout are written through.  Missing folders are made.
 *
 * A process writes one file at a time.  Nothing is synced: this protects against a failing
 * process, not against a power failure. */
#ifndef TOOLS_IO_WRITE_H
#define TOOLS_IO_WRITE_H
#include "sim/base/hash.h"
#include "tools/wavetank/io/files.h"
#include <sys/select.h> /* for sigset_t; WebAssembly has no <signal.h> */

/* The default of --out.  It gets a .gitignore when it is made. */
#define FILES_OUT "out"

/* Where a file is recorded. */
typedef struct files_origin {
    const char *folder; /* with which the file's path begins; NULL: the command line names it */
    uint64_t run;       /* that the file shows, or 0 */
} files_origin;

#define FILES_NAMED ((files_origin){0})
/* For a file that shows no single run. */
files_origin files_below(const char *folder);
files_origin files_of_run(const char *folder, const char *name);
/* For a file that is made of a recorded one. */
files_origin files_made_of(const char *folder, const char *source);
/* For the value of an option such as --html, or NULL if the file has its usual place. */
files_origin files_named_or_below(const char *named, const char *folder);

/* Whether a write would not be refused.  Call it before long work. */
bool files_may_write(files_origin origin, const char *path, files_error *error);
bool files_write(files_origin origin, const char *path, const char *bytes, size_t len,
                 files_error *error);
/* Gives a recorded file a new time if it has these bytes, which takes a fraction of what
 * replacing it takes.  False: it must be written. */
bool files_renew_if_same(const char *folder, const char *path, const char *bytes, size_t len);
/* For a file that belongs to the user at once, such as a template.  It replaces nothing. */
bool files_create(const char *path, const char *bytes, size_t len, files_error *error);
/* Appends a line for standard error that names the files which this process has moved aside
 * since the last call, if there are any. */
void files_say_moved(sim_text *out);

/* Appends the paths that were ever written for a run.  Some may be gone, or edited. */
void files_list_of_run(files_origin origin, files_list *paths);
/* Removes a regular file if it is recorded and unchanged.  Returns whether it did. */
bool files_remove(const char *folder, const char *path);

/* Waits until no other process holds the run, and holds it.  So two commands cannot mix their
 * files of one run.  An origin without a run holds all runs of its folder. */
void files_hold(files_origin origin);
void files_release(void);

/* Removes a file below a folder, and the folders between them that become empty.  Only for a
 * file whose whole text the caller has recognized or copied. */
bool files_delete(const char *folder, const char *relative, files_error *error);

/* ---- a file that is written piece by piece ----------------------------------------------- */

/* A file's checksum, which holds as long as the file has this status. */
typedef struct files_checksum {
    uint64_t value; /* 0: none */
    struct stat status;
} files_checksum;

typedef struct files_stream {
    FILE *file;
    sim_text path;      /* as it was given */
    sim_text target;    /* the same after symbolic links */
    sim_text temporary; /* empty: the target is written through */
    files_origin origin;
    sim_hash_stream written;
    files_checksum old; /* of the file that it replaces */
    bool replaces;      /* the target was a regular file */
    bool has_exchanged; /* the old file has the temporary name now */
    bool keep_if_cut;   /* a part is of use */
    bool
        is_unchanged; /* after its close: it has replaced a recorded file with the same bytes */
    bool failed;
    files_error error; /* why, when failed */
} files_stream;

bool files_stream_open(files_stream *s, files_origin origin, const char *path);
/* A part of a trace can be replayed.  So it is put in its place if the process ends early
 * (unfinished.h), and after a failed write unless that would cost the old file. */
bool files_stream_open_trace(files_stream *s, files_origin origin, const char *path);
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
/* Makes an empty folder in $TMPDIR, and sets `path`.  The second function removes it with all
 * its files, and frees `path`. */
bool files_make_temporary_folder(sim_text *path, files_error *error);
void files_remove_temporary_folder(sim_text *path);
/* Makes the folders above a path. */
bool files_make_folder_of(const char *path, files_error *error);

#endif
