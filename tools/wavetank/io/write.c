/* write.c - checks what is at a path, and replaces it atomically (see write.h). */
#include "tools/wavetank/io/write.h"
#include "sim/os/os.h"
#include "tools/wavetank/io/last_byte.h"
#include "tools/wavetank/io/unfinished.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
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
    return (size_t)(sim_file_name(path) - path);
}

/* Process IDs repeat on machines that share a folder, hence the attempt. */
static void name_temporary(const char *target, unsigned attempt, sim_text *out)
{
    sim_text_clear(out);
    sim_text_add(out, target, folder_len(target));
    sim_text_format(out, ".wavetank-%ld-%u.tmp", (long)getpid(), attempt);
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

/* ---- making room ------------------------------------------------------------------------- */

files_origin files_below(const char *folder)
{
    return (files_origin){.folder = folder};
}

files_origin files_named_or_below(const char *named, const char *folder)
{
    return named ? FILES_NAMED : files_below(folder);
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
           files_can_give_way(path, owner_ask(origin.folder, path).owner, error);
}

static sim_text moved; /* "a to a.old, b to b.old" */

/* No program takes a file with this ending for a trace or a page.  An empty file reserves the
 * name, so that two commands cannot choose the same one. */
bool files_move_aside(const char *path, files_error *error)
{
    sim_text aside = sim_text_formatted("%s.old", path);
    int fd = -1;
    for (unsigned number = 2;
         (fd = open(aside.at, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666)) < 0 &&
         errno == EEXIST;
         number++) {
        sim_text_clear(&aside);
        sim_text_format(&aside, "%s.old.%u", path, number);
    }
    const bool is_moved = fd >= 0 && close(fd) == 0 && rename(path, aside.at) == 0;
    if (is_moved)
        sim_text_format(&moved, "%s%s to %s", moved.len ? ", " : "", path, aside.at);
    else
        files_fail(error, "move aside", path);
    if (!is_moved && fd >= 0)
        unlink(aside.at);
    sim_text_free(&aside);
    return is_moved;
}

void files_say_moved(sim_text *out)
{
    if (moved.len)
        sim_text_format(out, "wavetank: moved aside what it has no record of writing: %s\n",
                        moved.at);
    sim_text_free(&moved);
}

/* ---- removing ---------------------------------------------------------------------------- */

static void remove_note(const char *path)
{
    sim_text note = owner_note_path(path);
    (void)unlink(note.at); /* most files have none */
    sim_text_free(&note);
}

bool files_is_removable(const char *folder, const char *path)
{
    struct stat status;
    if (lstat(path, &status) != 0 || !S_ISREG(status.st_mode))
        return false;
    const owner_answer answer = owner_ask(folder, path);
    return answer.owner == FILES_OURS && !answer.is_copy;
}

bool files_remove(const char *folder, const char *path)
{
    const bool is_gone = files_is_removable(folder, path) && unlink(path) == 0;
    if (is_gone)
        remove_note(path);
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

static int held = -1; /* the empty file in which each run has a byte to lock */

/* These locks end with their process, and a forked worker does not inherit them.  Without
 * locks, commands that write different runs still work. */
void files_hold(const char *folder, const char *name)
{
    enum { RUN_LOCKS = 1 << 30 };
    sim_text path = {0};
    files_join(&path, folder, ".wavetank-lock");
    files_release();
    held = open(path.at, O_RDWR | O_CLOEXEC | (name ? O_CREAT : 0), 0666);
    struct flock lock = {.l_type = F_WRLCK,
                         .l_start = name ? (off_t)(sim_hash_string(name) % RUN_LOCKS) : 0,
                         .l_len = name ? 1 : RUN_LOCKS};
    while (held >= 0 && fcntl(held, F_SETLKW, &lock) != 0 && errno == EINTR)
        continue;
    sim_text_free(&path);
}

void files_release(void)
{
    if (held >= 0)
        close(held);
    held = -1;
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
    *s = (files_stream){.origin = origin, .gets_checksum = origin.folder != NULL};
    s->failed = !is_no_folder(path, &s->error);
    if (s->failed)
        return false;
    struct stat status;
    sim_text_put(&s->path, path);
    const presence found = find_target(path, &s->target, &status);
    s->replaces = found == REGULAR;
    if (origin.is_named && s->replaces) /* or the next run would take it for the user's */
        s->gets_checksum = owner_has_checksum(path);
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

/* Frees the stream's path.  Nothing is lost with a file that has the new content, which is 0
 * while it is not known. */
static bool make_room(files_stream *s, uint64_t content, files_error *error)
{
    const char *path = s->path.at;
    struct stat now;
    if (stat(path, &now) != 0 || !files_is_unchanged(&s->old.status, &now))
        s->old = owner_ask(s->origin.folder, path);
    if (content && s->old.content == content && s->old.owner != FILES_UNREADABLE)
        return true;
    if (s->old.owner != FILES_UNKNOWN)
        return files_can_give_way(path, s->old.owner, error);
    if (!files_move_aside(path, error))
        return false;
    sim_text_set(&s->target, path); /* if it was a link, the link has moved */
    s->replaces = false;
    return true;
}

/* A signal handler cannot move a file aside, so that is done now. */
bool files_stream_open_trace(files_stream *s, const char *folder, const char *path)
{
    if (!files_stream_open(s, folder, path) || !s->temporary.len)
        return !s->failed;
    s->failed = !make_room(s, 0, &s->error);
    s->keep_if_cut = !s->failed;
    if (s->keep_if_cut)
        unfinished_keep(s->target.at, path);
    else
        files_stream_discard(s);
    return !s->failed;
}

static bool stream_write(void *self, const char *bytes, size_t len)
{
    files_stream *s = self;
    if (s->failed || !len)
        return !s->failed;
    const char *newline = find_last_byte(bytes, '\n', len - 1);
    const size_t last_line_at = newline ? (size_t)(newline - bytes) + 1 : 0;
    if (newline || (s->end.len && s->end.at[s->end.len - 1] == '\n')) {
        owner_hash_add(&s->hash, s->end.at, s->end.len);
        owner_hash_add(&s->hash, bytes, last_line_at);
        s->end_at += s->end.len + last_line_at;
        sim_text_clear(&s->end);
    }
    sim_text_add(&s->end, bytes + last_line_at, len - last_line_at);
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

static bool note_and_put_in_place(files_stream *s, uint64_t content, files_error *error)
{
    sim_text note = owner_note_path(s->path.at);
    const int fd = owner_note_begin(note.at, content);
    const bool good = fd >= 0 ? put_in_place(s, error) : files_fail(error, "write", note.at);
    if (fd >= 0)
        owner_note_end(fd, content, good);
    sim_text_free(&note);
    return good;
}

/* What a file's text was, before and after its stamp. */
typedef struct written {
    uint64_t unstamped, content;
    bool has_stamp;
} written;

/* Writes the end of the temporary file once more, now with its stamp. */
static written write_end(files_stream *s)
{
    written text = {0};
    if (!s->failed) {
        owner_hash unstamped = s->hash;
        owner_hash_add(&unstamped, s->end.at, s->end.len);
        text.unstamped = owner_content(&unstamped);
        text.has_stamp = s->gets_checksum && owner_stamp(s->path.at, &s->hash, &s->end);
        text.content = owner_content(&s->hash);
        if (!files_write_at(fileno(s->file), s->end.at, s->end.len, s->end_at))
            stream_fail(s);
    }
    if (s->failed && s->keep_if_cut) /* only the file tells how much has arrived */
        text = (written){.content = owner_content_of_file(s->temporary.at)};
    return text;
}

static bool place(files_stream *s, written text, files_error *error)
{
    if (s->origin.folder && !make_room(s, text.unstamped, error))
        return false;
    s->is_unchanged = s->old.owner == FILES_OURS && s->old.content == text.content;
    if (s->gets_checksum && !text.has_stamp)
        return note_and_put_in_place(s, text.content, error);
    if (!put_in_place(s, error))
        return false;
    if (text.has_stamp)
        remove_note(s->path.at);
    return true;
}

/* Returns whether the temporary file is gone.  An earlier error of the stream stays. */
static bool keep(files_stream *s, written text)
{
    if (s->failed && (!s->keep_if_cut || s->replaces))
        return false;
    files_error error;
    const bool is_placed = place(s, text, &error);
    if (!is_placed && !s->failed)
        s->error = error;
    s->failed |= !is_placed;
    return is_placed && !s->has_exchanged;
}

static bool finish(files_stream *s, bool keeps)
{
    const written text = keeps && s->temporary.len ? write_end(s) : (written){0};
    if (s->file && fclose(s->file) != 0)
        stream_fail(s);
    s->file = NULL;
    if (s->temporary.len) {
        sigset_t before;
        unfinished_block_signals(&before);
        if (!keeps || !keep(s, text))
            unlink(s->temporary.at);
        unfinished_end();
        sigprocmask(SIG_SETMASK, &before, NULL);
    }
    sim_text_free(&s->end);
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

bool files_is_current(const char *path, const sim_text *unstamped)
{
    sim_text text = {0};
    sim_text_add(&text, unstamped->at, unstamped->len);
    (void)owner_stamp(path, &(owner_hash){0}, &text);
    const bool is_current = owner_has_text(path, &text);
    sim_text_free(&text);
    return is_current;
}

bool files_renew_if_same(const char *path, const sim_text *unstamped)
{
    return files_is_current(path, unstamped) && utimensat(AT_FDCWD, path, NULL, 0) == 0;
}

static bool replace(files_origin origin, const char *path, const char *bytes, size_t len,
                    files_error *error)
{
    files_stream s;
    if (open_stream(&s, origin, path)) {
        if (s.temporary.len)
            sim_text_add(&s.end, bytes, len); /* a picture's stamp may be above its last line */
        else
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

bool files_write(files_origin origin, const char *path, const char *bytes, size_t len,
                 files_error *error)
{
    if (!origin.is_named)
        return replace(origin, path, bytes, len, error);
    return files_may_write(origin, path, error) &&
           replace_or_overwrite(path, bytes, len, error);
}

bool files_create(const char *path, const char *bytes, size_t len, files_error *error)
{
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) || !status.st_size)
        return files_write(FILES_NAMED, path, bytes, len, error);
    errno = EEXIST;
    files_fail(error, "write", path);
    error->refused = true;
    return false;
}
