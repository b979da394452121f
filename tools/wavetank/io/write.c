/* write.c - checks what is at a path, and replaces it atomically (see write.h). */
#include "tools/wavetank/io/write.h"
#include "sim/base/hash.h"
#include "sim/os/os.h"
#include "tools/wavetank/io/record.h"
#include "tools/wavetank/io/unfinished.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum {
    LINKS_MAX = 40,
    NAMES_MAX = 1000, /* temporary names to try */
    PERMISSIONS = 0777,
    MODE_BITS = 07777,
};

/* ---- paths ------------------------------------------------------------------------------- */

static size_t folder_len(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? (size_t)(slash - path) + 1 : 0;
}

/* The folder is new, so nothing is in the way.  It serves its purpose without this file too. */
static void ignore_in_git(void)
{
    FILE *file = fopen(FILES_OUT "/.gitignore", "wx");
    if (file) {
        (void)fputs("*\n", file);
        (void)fclose(file);
    }
}

bool files_make_folder_of(const char *path, files_error *error)
{
    sim_text folder = {0};
    bool good = true;
    for (const char *end = path; good && *end && (end = strchr(end + 1, '/'));) {
        sim_text_clear(&folder);
        sim_text_add(&folder, path, (size_t)(end - path));
        if (mkdir(folder.at, PERMISSIONS) == 0) {
            if (strcmp(folder.at, FILES_OUT) == 0)
                ignore_in_git();
        } else if (errno != EEXIST || !files_is_folder(folder.at)) {
            errno = errno == EEXIST ? ENOTDIR : errno;
            good = files_fail(error, "make the folder", folder.at);
        }
    }
    sim_text_free(&folder);
    return good;
}

/* Process IDs repeat on machines that share a folder, hence the attempt. */
static void name_temporary(const char *target, unsigned attempt, sim_text *out)
{
    sim_text_clear(out);
    sim_text_add(out, target, folder_len(target));
    sim_text_format(out, ".wavetank-%ld-%u.tmp", (long)getpid(), attempt);
}

const char *files_scratch_prefix(void)
{
    static char prefix[64];
    struct timespec now;
    if (!*prefix && clock_gettime(CLOCK_REALTIME, &now) == 0)
        (void)snprintf(prefix, sizeof prefix, ".wavetank-%ld-%lx-", (long)getpid(),
                       (unsigned long)now.tv_nsec);
    return prefix;
}

void files_scratch_path(const char *path, sim_text *out)
{
    enum { KEPT_BYTES_MAX = 160 }; /* with prefix and hash, well below a name's limit of 255 */
    const char *name = path + folder_len(path);
    const size_t len = strlen(name);
    sim_text_add(out, path, folder_len(path));
    sim_text_put(out, files_scratch_prefix());
    if (len >
        KEPT_BYTES_MAX) { /* its end stays, because the other program may need the ending */
        sim_text_hex16(out, sim_hash_bytes(0, name, len));
        name += sim_text_boundary(name, len, len - KEPT_BYTES_MAX);
    }
    sim_text_put(out, name);
}

/* ---- what is there ----------------------------------------------------------------------- */

typedef enum presence { ABSENT, REGULAR, SPECIAL } presence;

/* /dev/stdout leads here.  The file behind it is open already, so a rename would bypass it. */
static bool is_descriptor(const char *path)
{
    return sim_starts_with(path, "/dev/fd/") ||
           (sim_starts_with(path, "/proc/") && strstr(path, "/fd/"));
}

/* Follows symbolic links, also to a file that does not exist yet.  After too many of them the
 * target counts as special, so that opening it reports the loop. */
static presence find_target(const char *path, sim_text *target, struct stat *status)
{
    sim_text_put(target, path);
    for (int links = 0; links < LINKS_MAX && !is_descriptor(target->at); links++) {
        if (lstat(target->at, status) != 0)
            return ABSENT;
        if (!S_ISLNK(status->st_mode))
            return S_ISREG(status->st_mode) ? REGULAR : SPECIAL;
        char next[PATH_MAX];
        const ssize_t len = readlink(target->at, next, sizeof next);
        if (len <= 0)
            break;
        target->len = next[0] == '/' ? 0 : folder_len(target->at);
        sim_text_add(target, next, (size_t)len);
    }
    return SPECIAL;
}

bool files_is_stream(const char *path)
{
    sim_text target = {0};
    struct stat status;
    const bool is_special = find_target(path, &target, &status) == SPECIAL;
    sim_text_free(&target);
    return is_special && !files_is_folder(path);
}

static bool has_bytes(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0;
}

/* ---- whose it is ------------------------------------------------------------------------- */

files_origin files_below(const char *folder)
{
    return (files_origin){.folder = folder};
}

files_origin files_named_or_below(const char *named, const char *folder)
{
    return named ? FILES_NAMED : files_below(folder);
}

typedef struct occupant { /* of a path */
    files_owner owner;
    uint64_t checksum; /* 0 without bytes */
    record_line line;
} occupant;

/* It needs the record's lock.  `known` may be NULL. */
static occupant find_occupant(const char *path, const files_checksum *known)
{
    occupant found = {.owner = FILES_NO_BYTES, .line = record_find(path)};
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) || status.st_size == 0)
        return found;
    const bool is_known = known && known->value && files_is_unchanged(&known->status, &status);
    found.checksum = is_known ? known->value : record_checksum(path);
    if (!found.checksum)
        found.owner = FILES_UNREADABLE;
    else if (found.checksum == found.line.checksum || found.checksum == found.line.earlier)
        found.owner = FILES_OURS;
    else if (!found.line.checksum)
        found.owner = FILES_UNKNOWN;
    else
        found.owner =
            record_checksum_with_lf(path) == found.line.checksum ? FILES_OURS : FILES_EDITED;
    return found;
}

bool files_can_give_way(const char *path, files_owner owner, files_error *error)
{
    if (owner == FILES_UNREADABLE)
        return files_fail(error, "check the contents of", path);
    if (owner != FILES_EDITED)
        return true;
    *error = (files_error){.refused = true};
    (void)snprintf(error->text, sizeof error->text,
                   "the new file would overwrite %.900s, which was edited", path);
    return false;
}

static bool is_no_folder(const char *path, files_error *error)
{
    if (!files_is_folder(path) && !files_ends_in(path, "/"))
        return true;
    errno = EISDIR;
    return files_fail(error, "write", path);
}

files_owner files_recorded_owner(const char *folder, const char *path)
{
    if (!record_lock(folder, /*creates=*/false))
        return has_bytes(path) ? FILES_UNKNOWN : FILES_NO_BYTES;
    const files_owner owner = find_occupant(path, NULL).owner;
    record_unlock();
    return owner;
}

/* access() alone would let root write any file. */
static bool is_writable(const char *path, files_error *error)
{
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode))
        return true;
    if (status.st_mode & (S_IWUSR | S_IWGRP | S_IWOTH) && access(path, W_OK) == 0)
        return true;
    *error = (files_error){.refused = true};
    (void)snprintf(error->text, sizeof error->text,
                   "the new file would overwrite %.900s, which is read-only", path);
    return false;
}

bool files_may_write(files_origin origin, const char *path, files_error *error)
{
    if (!is_no_folder(path, error))
        return false;
    if (origin.is_named)
        return is_writable(path, error);
    return !origin.folder ||
           files_can_give_way(path, files_recorded_owner(origin.folder, path), error);
}

/* No program takes a file with this ending for a trace or a page.  An empty file reserves the
 * name, so that two commands cannot choose the same one. */
static bool move_aside(const char *path, sim_text *aside, files_error *error)
{
    sim_text_format(aside, "%s.old", path);
    int fd = -1;
    for (unsigned number = 2;
         (fd = open(aside->at, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666)) < 0 &&
         errno == EEXIST;
         number++) {
        sim_text_clear(aside);
        sim_text_format(aside, "%s.old.%u", path, number);
    }
    if (fd >= 0 && close(fd) == 0 && rename(path, aside->at) == 0)
        return true;
    files_fail(error, "move aside", path);
    if (fd >= 0)
        unlink(aside->at);
    sim_text_free(aside);
    return false;
}

static sim_text moved; /* "a to a.old, b to b.old" */

static void note_move(const char *path, const char *aside)
{
    sim_text_format(&moved, "%s%s to %s", moved.len ? ", " : "", path, aside);
}

bool files_move_aside(const char *path, files_error *error)
{
    sim_text aside = {0};
    const bool good = move_aside(path, &aside, error);
    if (good)
        note_move(path, aside.at);
    sim_text_free(&aside);
    return good;
}

void files_say_moved(sim_text *out)
{
    if (moved.len)
        sim_text_format(out, "wavetank: moved aside what it has no record of writing: %s\n",
                        moved.at);
    sim_text_free(&moved);
}

/* ---- removing ---------------------------------------------------------------------------- */

void files_remove_needless_record(const char *folder, files_needs_record *needs,
                                  const void *self)
{
    if (!record_lock(folder, /*creates=*/false))
        return;
    files_list paths = {0};
    record_list(&paths);
    bool is_needed = false;
    for (size_t i = 0; i < paths.n && !is_needed; i++)
        is_needed = has_bytes(paths.at[i]) && needs(self, paths.at[i]);
    if (!is_needed)
        (void)files_delete(folder, RECORD_NAME, &(files_error){0}); /* it does no harm either */
    record_unlock();
    files_list_free(&paths);
}

bool files_remove(const char *folder, const char *path)
{
    struct stat status;
    if (lstat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
        !record_lock(folder, /*creates=*/false))
        return false;
    const occupant old = find_occupant(path, NULL);
    const bool is_gone = old.owner == FILES_OURS && unlink(path) == 0;
    if (is_gone) /* a line that stays does no harm while its file is missing */
        (void)record_store(path, &(record_line){.offset = old.line.offset});
    record_unlock();
    return is_gone;
}

bool files_delete(const char *folder, const char *relative, files_error *error)
{
    sim_text path = {0};
    files_join(&path, folder, relative);
    const bool good = unlink(path.at) == 0 || files_fail(error, "remove", path.at);
    char *below = path.at + path.len - strlen(relative);
    for (char *slash = strrchr(below, '/'); good && slash; slash = strrchr(below, '/')) {
        *slash = '\0';
        if (rmdir(path.at) != 0)
            break;
    }
    sim_text_free(&path);
    return good;
}

/* ---- parallel commands ------------------------------------------------------------------- */

void files_hold(const char *folder, const char *name)
{
    if (record_open(folder, /*creates=*/false))
        record_hold_run(name ? sim_hash_string(name) | 1 : 0);
}

void files_release(void)
{
    record_release_runs();
}

/* ---- streams ----------------------------------------------------------------------------- */

static bool stream_fail(files_stream *s)
{
    if (!s->failed)
        files_fail(&s->error, "write", s->path.at);
    s->failed = true;
    return false;
}

static int create_temporary(files_stream *s, mode_t mode)
{
    sigset_t before;
    unfinished_block_signals(&before);
    int fd = -1;
    errno = EEXIST;
    for (unsigned attempt = 0; fd < 0 && errno == EEXIST && attempt < NAMES_MAX; attempt++) {
        name_temporary(s->target.at, attempt, &s->temporary);
        fd = open(s->temporary.at, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    }
    if (fd < 0)
        sim_text_clear(&s->temporary);
    else
        unfinished_begin(s->temporary.at);
    sigprocmask(SIG_SETMASK, &before, NULL);
    return fd;
}

/* False: the owner differs.  Some file systems have neither owners nor permissions. */
static bool take_owner_and_mode(int fd, const struct stat *old)
{
    const bool has_owner = fchown(fd, old->st_uid, old->st_gid) == 0;
    (void)fchmod(fd, old->st_mode & (has_owner ? MODE_BITS : PERMISSIONS));
    return has_owner;
}

/* Folders are made when they turn out to be missing, which is seldom. */
static FILE *open_temporary(files_stream *s, const struct stat *old)
{
    const mode_t mode = old ? old->st_mode & PERMISSIONS : 0666;
    int fd = create_temporary(s, mode);
    if (fd < 0 && (errno == ENOENT || errno == ENOTDIR)) {
        s->failed = !files_make_folder_of(s->target.at, &s->error);
        fd = s->failed ? -1 : create_temporary(s, mode);
    }
    if (fd >= 0 && old && !take_owner_and_mode(fd, old) && s->origin.is_named) {
        close(fd);
        errno = EPERM;
        return NULL;
    }
    FILE *file = fd < 0 ? NULL : fdopen(fd, "wb");
    if (fd >= 0 && !file)
        close(fd);
    if (file) /* the sinks' callers have a larger buffer */
        (void)setvbuf(file, NULL, _IONBF, 0);
    return file;
}

/* Our own descriptor is shared, so that its other output and this file do not overwrite each
 * other.  Otherwise, appending keeps what `>> log` has collected. */
static FILE *open_descriptor(const char *path, const char *target)
{
    const char *number = strrchr(target, '/') + 1;
    const bool is_ours =
        sim_starts_with(target, "/proc/self/") || sim_starts_with(target, "/dev/");
    char *end;
    const unsigned long fd = strtoul(number, &end, 10);
    if (!is_ours || end == number || *end || fd > INT_MAX)
        return fopen(path, "ab");
    (void)fflush(stdout);
    const int copy = fcntl((int)fd, F_DUPFD_CLOEXEC, 0);
    FILE *file = copy < 0 ? NULL : fdopen(copy, "wb");
    if (copy >= 0 && !file)
        close(copy);
    return file;
}

static bool open_stream(files_stream *s, files_origin origin, const char *path)
{
    *s = (files_stream){.origin = origin};
    s->failed = !is_no_folder(path, &s->error);
    if (s->failed)
        return false;
    struct stat status;
    sim_text_put(&s->path, path);
    const presence found = find_target(path, &s->target, &status);
    s->replaces = found == REGULAR;
    /* This is read before the record is locked, so that parallel jobs do not wait for it. */
    if (s->replaces && origin.folder)
        s->old = (files_checksum){record_checksum(path), status};
    if (found == SPECIAL)
        s->file = is_descriptor(s->target.at) ? open_descriptor(path, s->target.at)
                                              : fopen(path, "wb");
    else
        s->file = open_temporary(s, s->replaces ? &status : NULL);
    if (!s->file) {
        stream_fail(s);
        files_stream_discard(s);
    }
    return !s->failed;
}

bool files_stream_open(files_stream *s, const char *folder, const char *path)
{
    return open_stream(s, files_below(folder), path);
}

/* Frees the stream's path for a file with this checksum, or 0 if that is not known yet, and
 * records it.  Nothing is lost with an equal file, so that never stops it.  It needs the
 * record's lock. */
static bool claim(files_stream *s, uint64_t checksum, record_line *line, files_error *error)
{
    const char *path = s->path.at;
    occupant old = find_occupant(path, &s->old);
    s->is_unchanged = old.owner == FILES_OURS && old.checksum == checksum;
    if (checksum && old.checksum == checksum)
        old.owner = FILES_OURS;
    if (!files_can_give_way(path, old.owner, error))
        return false;
    if (old.owner == FILES_UNKNOWN) {
        if (!move_aside(path, &s->aside, error))
            return false;
        sim_text_set(&s->target, path); /* if it was a link, the link has moved */
        s->replaces = false;
    }
    *line = old.line;
    if (line->offset && old.checksum == line->checksum && (!checksum || s->is_unchanged))
        return true; /* the line is right as it is */
    const uint64_t earlier = old.owner == FILES_OURS ? old.checksum : 0;
    *line = (record_line){checksum ? checksum : earlier, earlier, old.line.offset};
    return record_store(path, line) || files_fail(error, "write", path);
}

static bool lock_record_of(const files_stream *s, files_error *error)
{
    return record_lock(s->origin.folder, /*creates=*/true) ||
           files_fail(error, "keep a record of the files in", s->origin.folder);
}

/* A signal handler cannot move a file aside or add a line to the record, so that is done now.
 */
bool files_stream_open_trace(files_stream *s, const char *folder, const char *path)
{
    if (!files_stream_open(s, folder, path) || !s->temporary.len)
        return !s->failed;
    record_line line = {0};
    sigset_t before;
    unfinished_block_signals(&before);
    s->failed = !lock_record_of(s, &s->error);
    if (!s->failed) {
        s->failed = !claim(s, 0, &line, &s->error);
        record_unlock();
    }
    s->keep_if_cut = !s->failed;
    if (s->keep_if_cut)
        unfinished_keep(s->target.at, folder, line.offset);
    sigprocmask(SIG_SETMASK, &before, NULL);
    if (s->failed)
        files_stream_discard(s);
    return !s->failed;
}

static bool stream_write(void *self, const char *bytes, size_t len)
{
    files_stream *s = self;
    if (s->failed || !len)
        return !s->failed;
    sim_hash_stream_add(&s->written, bytes, len);
    return fwrite(bytes, 1, len, s->file) == len || stream_fail(s);
}

trace_sink files_stream_sink(files_stream *s)
{
    return (trace_sink){stream_write, s};
}

/* ext4 starts to write a file to the disk when it is renamed over another, which makes a run of
 * many scenarios several times slower.  Exchanging the two names is as atomic, and does not. */
static bool put_in_place(files_stream *s, files_error *error)
{
#ifdef RENAME_EXCHANGE
    s->has_exchanged =
        !s->origin.is_named && s->replaces &&
        renameat2(AT_FDCWD, s->temporary.at, AT_FDCWD, s->target.at, RENAME_EXCHANGE) == 0;
#endif
    return s->has_exchanged || rename(s->temporary.at, s->target.at) == 0 ||
           files_fail(error, "write", s->path.at);
}

/* Then the line depends only on the file, and a repeated run does not change it. */
static void forget_earlier(const char *path, record_line line)
{
    if (!line.earlier)
        return;
    line.earlier = 0;
    (void)record_store(path, &line); /* the line is true without this too */
}

/* A trace's old file is moved aside before the new bytes are known.  They may be the same. */
static void drop_equal_aside(files_stream *s, uint64_t checksum)
{
    struct stat status;
    if (!s->aside.len || s->old.value != checksum || lstat(s->aside.at, &status) != 0 ||
        !S_ISREG(status.st_mode) || unlink(s->aside.at) != 0)
        return;
    sim_text_free(&s->aside);
    s->is_unchanged = true;
}

static bool record_and_put_in_place(files_stream *s, files_error *error)
{
    /* After a failed write, only the file tells how much has arrived. */
    const uint64_t checksum =
        s->failed ? record_checksum(s->temporary.at) : record_checksum_of(&s->written);
    if (!checksum)
        return files_fail(error, "write", s->path.at);
    if (!lock_record_of(s, error))
        return false;
    record_line line;
    const bool good = claim(s, checksum, &line, error) && put_in_place(s, error);
    if (good) {
        forget_earlier(s->path.at, line);
        drop_equal_aside(s, checksum);
    }
    record_unlock();
    return good;
}

/* Locks the record, in any folder above the file, that has a checksum for it.  `path` has no
 * symbolic links.  False: there is none. */
static bool lock_record_above(const char *path)
{
    sim_text folder = {0};
    bool is_locked = false;
    for (const char *slash = path; !is_locked && slash; slash = strchr(slash + 1, '/')) {
        const size_t len = (size_t)(slash - path) + 1;
        sim_text_clear(&folder);
        sim_text_add(&folder, path, len);
        sim_text_put(&folder, RECORD_NAME);
        if (!has_bytes(folder.at))
            continue; /* an attempt would close the open record, and release its runs */
        folder.at[len] = '\0';
        is_locked = record_lock(folder.at, /*creates=*/false);
        if (is_locked && !record_find(path).checksum) {
            record_unlock();
            is_locked = false;
        }
    }
    sim_text_free(&folder);
    return is_locked;
}

bool files_is_recorded_above(const char *path)
{
    char real[PATH_MAX];
    const bool is_recorded = realpath(path, real) && lock_record_above(real);
    if (is_recorded)
        record_unlock();
    return is_recorded;
}

/* Returns whether the temporary file is gone.  An earlier error of the stream stays. */
static bool keep(files_stream *s)
{
    if (s->failed && (!s->keep_if_cut || s->replaces))
        return false;
    files_error error;
    const bool is_placed =
        s->origin.folder ? record_and_put_in_place(s, &error) : put_in_place(s, &error);
    if (!is_placed && !s->failed)
        s->error = error;
    s->failed |= !is_placed;
    return is_placed && !s->has_exchanged;
}

static bool finish(files_stream *s, bool keeps)
{
    if (s->file && fclose(s->file) != 0)
        stream_fail(s);
    s->file = NULL;
    if (s->temporary.len) {
        sigset_t before;
        unfinished_block_signals(&before);
        if (!keeps || !keep(s))
            unlink(s->temporary.at);
        unfinished_end();
        sigprocmask(SIG_SETMASK, &before, NULL);
    }
    if (s->aside.len)
        note_move(s->path.at, s->aside.at);
    sim_text_free(&s->aside);
    sim_text_free(&s->path);
    sim_text_free(&s->target);
    sim_text_free(&s->temporary);
    return !s->failed;
}

bool files_stream_close(files_stream *s)
{
    return finish(s, /*keeps=*/true);
}

void files_stream_discard(files_stream *s)
{
    finish(s, /*keeps=*/false);
}

/* ---- whole files ------------------------------------------------------------------------- */

bool files_renew_if_same(const char *folder, const char *path, const char *bytes, size_t len)
{
    if (!has_bytes(path) || !record_lock(folder, /*creates=*/false))
        return false;
    const occupant old = find_occupant(path, NULL);
    record_unlock();
    sim_hash_stream new_bytes = {0};
    sim_hash_stream_add(&new_bytes, bytes, len);
    return old.owner == FILES_OURS && old.checksum == record_checksum_of(&new_bytes) &&
           utimensat(AT_FDCWD, path, NULL, 0) == 0;
}

static bool replace(files_origin origin, const char *path, const char *bytes, size_t len,
                    files_error *error)
{
    files_stream s;
    if (open_stream(&s, origin, path)) {
        stream_write(&s, bytes, len);
        if (files_stream_close(&s))
            return true;
    }
    *error = s.error;
    return false;
}

/* The file grows first, so a full disk leaves the old bytes. */
static bool write_in_place(const char *path, const char *bytes, size_t len, size_t old_len,
                           files_error *error)
{
    const size_t head = len < old_len ? len : old_len;
    const int fd = open(path, O_WRONLY | O_CLOEXEC);
    const bool is_written = fd >= 0 && files_write_at(fd, bytes + head, len - head, head) &&
                            files_write_at(fd, bytes, head, 0);
    if (!is_written)
        files_fail(error, "write", path);
    if (fd < 0)
        return false;
    const bool is_cut = ftruncate(fd, (off_t)(is_written ? len : old_len)) == 0;
    const bool is_closed = close(fd) == 0;
    return is_written && ((is_cut && is_closed) || files_fail(error, "write", path));
}

/* The folder is closed, the file is a mount or another user's, or it has another name too. */
static bool replace_or_overwrite(const char *path, const char *bytes, size_t len,
                                 files_error *error)
{
    struct stat old;
    if (files_is_stream(path) || stat(path, &old) != 0)
        return replace(FILES_NAMED, path, bytes, len, error);
    if (old.st_nlink == 1) {
        if (replace(FILES_NAMED, path, bytes, len, error))
            return true;
        const int why = error->number;
        if (why != EACCES && why != EPERM && why != EROFS && why != EBUSY && why != EXDEV)
            return false;
    }
    return write_in_place(path, bytes, len, (size_t)old.st_size, error);
}

/* It needs the record's lock, and gives that up. */
static void store_checksum(const char *path)
{
    (void)record_store(path, &(record_line){.checksum = record_checksum(path),
                                            .offset = record_find(path).offset});
    record_unlock();
}

void files_record(const char *folder, const char *path)
{
    if (!files_is_stream(path) && record_lock(folder, /*creates=*/true))
        store_checksum(path);
}

/* If a named file takes the place of a recorded one, the record follows.  Otherwise the next
 * run would take it for the user's edit. */
static void let_record_follow(const char *path)
{
    char real[PATH_MAX];
    if (!files_is_stream(path) && realpath(path, real) && lock_record_above(real))
        store_checksum(real);
}

bool files_write(files_origin origin, const char *path, const char *bytes, size_t len,
                 files_error *error)
{
    if (!origin.is_named)
        return replace(origin, path, bytes, len, error);
    if (!files_may_write(origin, path, error) || !replace_or_overwrite(path, bytes, len, error))
        return false;
    let_record_follow(path);
    return true;
}

bool files_create(const char *path, const char *bytes, size_t len, files_error *error)
{
    if (!has_bytes(path))
        return files_write(FILES_NAMED, path, bytes, len, error);
    errno = EEXIST;
    files_fail(error, "write", path);
    error->refused = true;
    return false;
}

/* ---- new folders ------------------------------------------------------------------------- */

/* Cuts "a/b" to "a", and "a" to "". */
static void cut_last_name(sim_text *path)
{
    path->len = folder_len(path->at);
    path->len -= path->len > 0;
    path->at[path->len] = '\0';
}

bool files_new_folder_begin(files_new_folder *folder, const char *path, files_error *error)
{
    assert(*path && !files_ends_in(path, "/"));
    *folder = (files_new_folder){0};
    unfinished_block_signals(&folder->signals);
    sim_text existing = sim_text_of(path);
    do
        cut_last_name(&existing);
    while (existing.len && !files_exists(existing.at));
    folder->existing_len = existing.len;
    sim_text_free(&existing);
    sim_text_put(&folder->path, path);
    files_scratch_path(path, &folder->temporary);
    const bool good =
        files_make_folder_of(path, error) && (mkdir(folder->temporary.at, PERMISSIONS) == 0 ||
                                              files_fail(error, "make the folder", path));
    if (!good)
        sim_text_clear(&folder->temporary);
    return good;
}

static int remove_entry(const char *path, const struct stat *status, int type,
                        struct FTW *place)
{
    (void)status, (void)type, (void)place;
    return remove(path);
}

static void remove_tree(const char *folder)
{
    enum { OPEN_FOLDERS_MAX = 8 };
    (void)nftw(folder, remove_entry, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_PHYS);
}

bool files_make_temporary_folder(sim_text *path, files_error *error)
{
    const char *place = getenv("TMPDIR");
    files_join(path, place && *place ? place : "/tmp", "wavetank-XXXXXX");
    if (mkdtemp(path->at))
        return true;
    files_fail(error, "make the folder", path->at);
    sim_text_free(path);
    return false;
}

void files_remove_temporary_folder(sim_text *path)
{
    remove_tree(path->at);
    sim_text_free(path);
}

/* The user has never heard of the hidden folder, so an error names the real one. */
static void name_real_folder(const files_new_folder *folder, files_error *error)
{
    const files_error before = *error;
    const char *hidden = strstr(before.text, folder->temporary.at);
    if (hidden)
        (void)snprintf(error->text, sizeof error->text, "%.*s%s%s", (int)(hidden - before.text),
                       before.text, folder->path.at, hidden + folder->temporary.len);
}

bool files_new_folder_end(files_new_folder *folder, bool good, files_error *error)
{
    good = good && (rename(folder->temporary.at, folder->path.at) == 0 ||
                    files_fail(error, "make the folder", folder->path.at));
    if (!good && folder->temporary.len) {
        remove_tree(folder->temporary.at);
        name_real_folder(folder, error);
    }
    sim_text *above = &folder->path;
    for (cut_last_name(above); !good && above->len > folder->existing_len; cut_last_name(above))
        (void)rmdir(above->at);
    sigprocmask(SIG_SETMASK, &folder->signals, NULL);
    sim_text_free(&folder->path);
    sim_text_free(&folder->temporary);
    return good;
}
