/* write.h - the only way in which Wavetank writes or removes a file.
 *
 * Wavetank replaces or removes only bytes that it has written, and knows them by a checksum
 * (owner.h), which these functions add.  If a regular file that is not empty is in the way:
 *
 *     its checksum holds                it is replaced
 *     it was edited                     the call fails with error->refused
 *     it has no checksum                it is moved to NAME.old; see files_say_moved()
 *
 *     if (!files_write(files_below("out"), "out/csv/x.csv", csv.at, csv.len, &error))
 *         return cmd_write_failed(&error);
 *
 * The exception is a file that the command line names, which is replaced, and gets a checksum
 * only if it had one.  The result is that of the shell's `>`, except that a read-only file is
 * refused to root too.
 *
 * - The bytes go to a hidden temporary file in the same folder, which is then renamed.  Readers
 *   see the old file or the new one, and of concurrent writers the last one wins.
 * - The owner and the mode of the old file stay.  A symbolic link stays, and its target is
 *   replaced.  A named file is written in place if a rename would differ, as for a hard link.
 * - Devices, pipes and /dev/stdout are written through.  Missing folders are made.
 *
 * A process writes one file at a time.  Nothing is synced: this protects against a failing
 * process, not against a power failure. */
#ifndef TOOLS_IO_WRITE_H
#define TOOLS_IO_WRITE_H
#include "tools/wavetank/io/owner.h"
#include <sys/select.h> /* for sigset_t; WebAssembly has no <signal.h> */

/* The default of --out.  It gets a .gitignore when it is made. */
#define FILES_OUT "out"

/* Why a file may be replaced. */
typedef struct files_origin {
    const char *folder; /* of the outputs, with which the path begins; or NULL */
    bool is_named;      /* by the command line */
} files_origin;

#define FILES_NAMED   ((files_origin){.is_named = true})
#define FILES_CHECKED ((files_origin){0}) /* by the caller; it gets no checksum */
files_origin files_below(const char *folder);
/* For the value of an option such as --html, or NULL if the file has its usual place. */
files_origin files_named_or_below(const char *named, const char *folder);

/* Whether a write would not be refused.  Call it before long work. */
[[nodiscard]] bool files_may_write(files_origin origin, const char *path, files_error *error);
[[nodiscard]] bool files_write(files_origin origin, const char *path, const char *bytes,
                               size_t len, files_error *error);
/* Whether the file is what writing this text would make, apart from what is no edit. */
bool files_is_current(const char *path, const sim_text *unstamped);
/* Gives such a file a new time, which takes a fraction of what replacing it takes.  False: it
 * must be written. */
bool files_renew_if_same(const char *path, const sim_text *unstamped);
/* For a file that belongs to the user at once, such as a template.  It replaces nothing. */
[[nodiscard]] bool files_create(const char *path, const char *bytes, size_t len,
                                files_error *error);
/* Appends a line for standard error that names the files which this process has moved aside
 * since the last call, if there are any. */
void files_say_moved(sim_text *out);

/* Removes a regular file if Wavetank wrote it under this name, and it is unchanged.  Returns
 * whether it did. */
bool files_remove(const char *folder, const char *path);
bool files_is_removable(const char *folder, const char *path);

/* Waits until no other process holds the run with this name, and holds it.  So two commands
 * cannot mix their files of one run.  Without a name, it holds all runs of the folder. */
void files_hold(const char *folder, const char *name);
void files_release(void);

/* Removes a file below a folder, and the folders between them that become empty.  Only for a
 * file whose whole text the caller has recognized or copied. */
[[nodiscard]] bool files_delete(const char *folder, const char *relative, files_error *error);

/* ---- for a caller that examines what is in the way --------------------------------------- */

/* False for an edited or unreadable file, with the reason. */
[[nodiscard]] bool files_can_give_way(const char *path, files_owner owner, files_error *error);
/* Renames the file to the first free one of PATH.old, PATH.old.2, …  See files_say_moved(). */
[[nodiscard]] bool files_move_aside(const char *path, files_error *error);

/* ---- a file that is written piece by piece ----------------------------------------------- */

typedef struct files_stream {
    FILE *file;
    sim_text path;      /* as it was given */
    sim_text target;    /* the same after symbolic links */
    sim_text temporary; /* empty: the target is written through */
    files_origin origin;
    sim_text end;     /* the last line, which may get a stamp */
    uint64_t end_at;  /* its place in the file */
    owner_hash hash;  /* of all before it */
    owner_answer old; /* about the file that it replaces */
    bool gets_checksum;
    bool replaces;      /* the target was a regular file */
    bool has_exchanged; /* the old file has the temporary name now */
    bool keep_if_cut;   /* a part is of use */
    bool is_unchanged;  /* after its close: it has replaced an output with the same text */
    bool failed;
    files_error error; /* why, when failed */
} files_stream;

/* For a trace, a table or JSON, as files_below(folder). */
[[nodiscard]] bool files_stream_open(files_stream *s, const char *folder, const char *path);
/* A part of a trace can be replayed.  So it is put in its place if the process ends early
 * (unfinished.h), and after a failed write unless that would cost the old file. */
[[nodiscard]] bool files_stream_open_trace(files_stream *s, const char *folder,
                                           const char *path);
trace_sink files_stream_sink(files_stream *s);
/* Puts the file in its place.  On failure the old file stays, and s->error says why. */
[[nodiscard]] bool files_stream_close(files_stream *s);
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

[[nodiscard]] bool files_new_folder_begin(files_new_folder *folder, const char *path,
                                          files_error *error);
/* Call it after every begin.  If `good`, it puts the folder in its place.  Otherwise, or if
 * that fails, it removes all that was made, including folders above, and returns false. */
[[nodiscard]] bool files_new_folder_end(files_new_folder *folder, bool good,
                                        files_error *error);

/* ---- files that another program writes --------------------------------------------------- */

/* Appends a path for the other program to use instead of `path`: the same, with
 * files_scratch_prefix() before its name.  A very long name is shortened.  The caller removes
 * that file. */
void files_scratch_path(const char *path, sim_text *out);
/* It begins with a dot, and is unique to this process. */
const char *files_scratch_prefix(void);
/* Makes an empty folder in $TMPDIR, and sets `path`.  The second function removes it with all
 * its files, and frees `path`. */
[[nodiscard]] bool files_make_temporary_folder(sim_text *path, files_error *error);
void files_remove_temporary_folder(sim_text *path);
/* Whether the path leads to a device, a pipe or an open descriptor, such as /dev/stdout. */
bool files_is_stream(const char *path);
/* Makes the folders above a path. */
[[nodiscard]] bool files_make_folder_of(const char *path, files_error *error);

#endif
