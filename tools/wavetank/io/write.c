/* write.c - checks what is at a path, and replaces it atomically (see write.h). */
#include "tools/wavetank/io/write.h"
#include "sim/base/hash.h"
#include "sim/os/os.h"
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
    NAMES_MAX = 1000,          /* temporary names to try */
    HEAD_BYTES = 4096,         /* enough to recognize almost every file */
    HEAD_BYTES_MAX = 64 << 20, /* read only if that was not enough */
    PERMISSIONS = 0777,
};

/* ---- paths ------------------------------------------------------------------------------- */

static size_t folder_len(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? (size_t)(slash - path) + 1 : 0;
}

bool files_make_folder_of(const char *path, files_error *error)
{
    sim_text folder = {0};
    bool good = true;
    for (const char *end = path; good && *end && (end = strchr(end + 1, '/'));) {
        sim_text_clear(&folder);
        sim_text_add(&folder, path, (size_t)(end - path));
        if (mkdir(folder.at, PERMISSIONS) != 0 &&
            !(errno == EEXIST && files_is_folder(folder.at))) {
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

/* Reads until `bytes` has that many.  Returns 0 at the end of the file, and -1 on failure. */
static ssize_t read_up_to(int fd, size_t limit, sim_text *bytes)
{
    char piece[HEAD_BYTES];
    ssize_t n = 1;
    while (n > 0 && bytes->len < limit) {
        do
            n = read(fd, piece, sizeof piece);
        while (n < 0 && errno == EINTR);
        sim_text_add(bytes, piece, n > 0 ? (size_t)n : 0);
    }
    return n;
}

static bool refuse(const char *path, file_kind kind, files_error *error)
{
    *error = (files_error){.refused = true};
    (void)snprintf(error->text, sizeof error->text,
                   kind == FILE_SCENARIO || kind == FILE_SVG
                       ? "the %s would overwrite %.900s, which was edited or not written by "
                         "wavetank"
                       : "the %s would overwrite %.900s, which is not wavetank's own output of "
                         "that kind",
                   file_kind_name(kind), path);
    return false;
}

/* Whether a regular file is empty or of that kind. */
static bool is_replaceable(const char *path, file_kind kind, files_error *error)
{
    static const size_t limits[] = {HEAD_BYTES, HEAD_BYTES_MAX};
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) /* a concurrent run may have removed it */
        return errno == ENOENT || files_fail(error, "check the contents of", path);
    sim_text bytes = {0};
    bool own = false;
    ssize_t more = 1;
    for (size_t i = 0; i < sizeof limits / sizeof *limits && !own && more > 0; i++) {
        more = read_up_to(fd, limits[i], &bytes);
        own = more >= 0 &&
              (!bytes.len || file_kind_matches(kind, (file_head){bytes.at, bytes.len, !more}));
    }
    if (more < 0)
        files_fail(error, "check the contents of", path);
    else if (!own)
        refuse(path, kind, error);
    close(fd);
    sim_text_free(&bytes);
    return own;
}

bool files_may_write(const char *path, file_kind kind, files_error *error)
{
    sim_text target = {0};
    struct stat status;
    const presence found = find_target(path, &target, &status);
    sim_text_free(&target);
    if ((found == SPECIAL && files_is_folder(path)) || files_ends_in(path, "/")) {
        errno = EISDIR;
        return files_fail(error, "write", path);
    }
    return found != REGULAR || !status.st_size || is_replaceable(path, kind, error);
}

bool files_remove(const char *path, file_kind kind)
{
    struct stat status;
    files_error error;
    return lstat(path, &status) == 0 && S_ISREG(status.st_mode) && status.st_size &&
           is_replaceable(path, kind, &error) && unlink(path) == 0;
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
        unfinished_begin(s->temporary.at, s->keep_if_cut ? s->target.at : NULL);
    sigprocmask(SIG_SETMASK, &before, NULL);
    return fd;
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
    if (fd >= 0 && old)
        (void)fchmod(fd, mode); /* undoes the umask; some file systems have no permissions */
    FILE *file = fd < 0 ? NULL : fdopen(fd, "wb");
    if (fd >= 0 && !file)
        close(fd);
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

static bool open_unchecked(files_stream *s, const char *path)
{
    struct stat status;
    sim_text_put(&s->path, path);
    const presence found = find_target(path, &s->target, &status);
    s->replaces = found == REGULAR;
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

bool files_stream_open(files_stream *s, const char *path, file_kind kind)
{
    *s = (files_stream){.keep_if_cut = kind == FILE_TRACE, .is_picture = kind == FILE_SVG};
    s->failed = !files_may_write(path, kind, &s->error);
    return !s->failed && open_unchecked(s, path);
}

static bool stream_write(void *self, const char *bytes, size_t len)
{
    files_stream *s = self;
    if (s->is_picture) {
        sim_text_add(&s->picture, bytes, len);
        return !s->failed;
    }
    return !s->failed && (!len || fwrite(bytes, 1, len, s->file) == len || stream_fail(s));
}

/* A copy of another picture has a checksum already, which gives way to its own. */
static void add_checksum(sim_text *picture)
{
    if (!picture->len || !files_ends_in(picture->at, FILE_SVG_END))
        return;
    picture->len -= strlen(FILE_SVG_END);
    const char *earlier = strstr(picture->at, FILE_CHECKSUM_COMMENT);
    const char *end = earlier ? strchr(earlier, '\n') : NULL;
    if (end && end + 1 == picture->at + picture->len)
        picture->len = (size_t)(earlier - picture->at);
    const uint64_t checksum = sim_hash_bytes(0, picture->at, picture->len);
    sim_text_put(picture, FILE_CHECKSUM_COMMENT);
    sim_text_hex16(picture, checksum);
    sim_text_put(picture, " -->\n" FILE_SVG_END);
}

trace_sink files_stream_sink(files_stream *s)
{
    return (trace_sink){stream_write, s};
}

/* ext4 starts to write a file to the disk when it is renamed over another, which makes a run of
 * many scenarios several times slower.  Exchanging the two names is as atomic, and does not. */
static bool put_in_place(const files_stream *s, bool quickly)
{
#ifdef RENAME_EXCHANGE
    if (quickly && s->replaces &&
        renameat2(AT_FDCWD, s->temporary.at, AT_FDCWD, s->target.at, RENAME_EXCHANGE) == 0) {
        unlink(s->temporary.at);
        return true;
    }
#else
    (void)quickly;
#endif
    return rename(s->temporary.at, s->target.at) == 0;
}

static bool streams_are_equal(FILE *one, FILE *other)
{
    char pieces[2][HEAD_BYTES];
    size_t n;
    do {
        n = fread(pieces[0], 1, HEAD_BYTES, one);
        if (fread(pieces[1], 1, HEAD_BYTES, other) != n || memcmp(pieces[0], pieces[1], n) != 0)
            return false;
    } while (n);
    return !ferror(one) && !ferror(other);
}

static bool have_same_bytes(const char *path, const char *other_path)
{
    FILE *one = fopen(path, "rb");
    FILE *other = fopen(other_path, "rb");
    const bool are_equal = one && other && streams_are_equal(one, other);
    if (one)
        (void)fclose(one);
    if (other)
        (void)fclose(other);
    return are_equal;
}

typedef enum ending { DISCARD, REPLACE, REPLACE_QUICKLY } ending;

static bool finish(files_stream *s, ending how)
{
    if (s->is_picture && how != DISCARD) {
        s->is_picture = false;
        add_checksum(&s->picture);
        stream_write(s, s->picture.at, s->picture.len);
    }
    sim_text_free(&s->picture);
    if (s->file && fclose(s->file) != 0)
        stream_fail(s);
    s->file = NULL;
    if (s->temporary.len) {
        if (how != DISCARD && s->keep_if_cut && s->replaces)
            s->is_unchanged = have_same_bytes(s->temporary.at, s->target.at);
        sigset_t before;
        unfinished_block_signals(&before);
        const bool keep = how != DISCARD && (!s->failed || (s->keep_if_cut && !s->replaces));
        if (!keep || !(put_in_place(s, how == REPLACE_QUICKLY) || stream_fail(s)))
            unlink(s->temporary.at);
        unfinished_end();
        sigprocmask(SIG_SETMASK, &before, NULL);
    }
    sim_text_free(&s->path);
    sim_text_free(&s->target);
    sim_text_free(&s->temporary);
    return !s->failed;
}

bool files_stream_close(files_stream *s)
{
    return finish(s, REPLACE_QUICKLY);
}

void files_stream_discard(files_stream *s)
{
    finish(s, DISCARD);
}

/* ---- whole files ------------------------------------------------------------------------- */

static bool write_whole(files_stream *s, const char *path, const char *bytes, size_t len,
                        files_error *error)
{
    if (open_unchecked(s, path)) {
        stream_write(s, bytes, len);
        finish(s, REPLACE);
    }
    if (s->failed)
        *error = s->error;
    return !s->failed;
}

bool files_overwrite(const char *path, const char *bytes, size_t len, files_error *error)
{
    return write_whole(&(files_stream){0}, path, bytes, len, error);
}

bool files_write(const char *path, file_kind kind, const char *bytes, size_t len,
                 files_error *error)
{
    files_stream s = {.is_picture = kind == FILE_SVG};
    return files_may_write(path, kind, error) && write_whole(&s, path, bytes, len, error);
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
    enum { OPEN_FOLDERS_MAX = 8 };
    good = good && (rename(folder->temporary.at, folder->path.at) == 0 ||
                    files_fail(error, "make the folder", folder->path.at));
    if (!good && folder->temporary.len) {
        (void)nftw(folder->temporary.at, remove_entry, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_PHYS);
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
