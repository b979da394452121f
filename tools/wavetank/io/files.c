/* files.c - reading and walking files (see files.h). */
#include "tools/wavetank/io/files.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

bool files_fail(files_error *error, const char *what, const char *path)
{
    int reason = errno;
    snprintf(error->text, sizeof error->text, "cannot %s %s: %s", what, *path ? path : "''",
             strerror(reason));
    error->number = reason;
    error->too_large = error->refused = false;
    return false;
}

/* The same for a file that is to be read.  When it is not there, its folder may have one that
 * is called nearly so. */
static bool fail_to_read(files_error *error, const char *path)
{
    const bool missing = errno == ENOENT;
    files_fail(error, "read", path);
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    sim_text folder = {0};
    sim_text_add(&folder, path, (size_t)(name - path));
    sim_text_char(&folder, '.');
    files_list beside = {0};
    DIR *at = missing ? opendir(folder.at) : NULL;
    for (struct dirent *e; at && (e = readdir(at));)
        if (e->d_name[0] != '.')
            files_list_add(&beside, e->d_name);
    if (at)
        closedir(at);
    SIM_SORT(beside.at, beside.n, sim_order_of_strings);
    const char *near = sim_text_nearest(name, (const char *const *)beside.at, beside.n);
    const size_t len = strlen(error->text);
    if (near)
        snprintf(error->text + len, sizeof error->text - len, "; there is %.*s%s",
                 (int)(name - path), path, near);
    files_list_free(&beside);
    sim_text_free(&folder);
    return false;
}

/* ---- paths ------------------------------------------------------------------------ */

bool files_exists(const char *path)
{
    return access(path, F_OK) == 0;
}

bool files_are_same(const char *a, const char *b)
{
    struct stat one, other;
    return stat(a, &one) == 0 && stat(b, &other) == 0 && one.st_dev == other.st_dev &&
           one.st_ino == other.st_ino;
}

#ifdef __APPLE__
#define st_mtim st_mtimespec
#endif

bool files_is_older(const char *a, const char *b)
{
    struct stat one, other;
    if (stat(a, &one) != 0 || stat(b, &other) != 0)
        return false;
    return one.st_mtim.tv_sec != other.st_mtim.tv_sec
               ? one.st_mtim.tv_sec < other.st_mtim.tv_sec
               : one.st_mtim.tv_nsec < other.st_mtim.tv_nsec;
}

bool files_is_unchanged(const struct stat *before, const struct stat *now)
{
    return before->st_ino == now->st_ino && before->st_size == now->st_size &&
           before->st_mtim.tv_sec == now->st_mtim.tv_sec &&
           before->st_mtim.tv_nsec == now->st_mtim.tv_nsec;
}

bool files_write_at(int fd, const char *bytes, size_t len, uint64_t offset)
{
    while (len) {
        const ssize_t n = pwrite(fd, bytes, len, (off_t)offset);
        if (n < 0)
            return false;
        bytes += n;
        len -= (size_t)n;
        offset += (uint64_t)n;
    }
    return true;
}

bool files_is_folder(const char *path)
{
    struct stat st;
    return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

bool files_disk_is_full(const char *path)
{
    enum { HARDLY = 64 * 1024 }; /* bytes */
    struct statvfs disk;
    return statvfs(path, &disk) == 0 &&
           (uint64_t)disk.f_bavail * disk.f_frsize < (uint64_t)HARDLY;
}

bool files_ends_in(const char *path, const char *suffix)
{
    size_t n = strlen(path), m = strlen(suffix);
    return n >= m && strcasecmp(path + n - m, suffix) == 0;
}

void files_join(sim_text *out, const char *a, const char *b)
{
    size_t n = strlen(a);
    sim_text_add(out, a, n);
    if (n > 0 && a[n - 1] != '/')
        sim_text_char(out, '/');
    sim_text_put(out, b);
}

void files_tidy(sim_text *path)
{
    const size_t root = path->at[0] == '/';
    sim_text out = sim_text_of(root ? "/" : "");
    size_t floor = root; /* nothing before this can be taken back */
    for (const char *at = path->at; *at;) {
        const size_t len = strcspn(at, "/");
        const bool up = len == 2 && at[0] == '.' && at[1] == '.';
        if (up && out.len > floor) {
            while (out.len > floor && out.at[out.len - 1] != '/')
                out.len--;
            out.len -= out.len > floor;
            out.at[out.len] = '\0';
        } else if (len > 0 && !(len == 1 && at[0] == '.') && !(up && root)) {
            if (out.len > root)
                sim_text_char(&out, '/');
            sim_text_add(&out, at, len);
            floor = up ? out.len : floor;
        }
        at += len + (at[len] == '/');
    }
    sim_text_free(path);
    *path = out;
}

bool files_absolute(const char *path, sim_text *out, files_error *error)
{
    char *cwd = path[0] == '/' ? NULL : getcwd(NULL, 0);
    if (path[0] != '/' && !cwd)
        return files_fail(error, "find", "the current folder");
    files_join(out, cwd ? cwd : "", path);
    free(cwd);
    files_tidy(out);
    return true;
}

/* ---- reading ---------------------------------------------------------------------- */

static bool too_large(files_error *error, const char *path, size_t max)
{
    const size_t mib = (size_t)1 << 20;
    if (max % mib == 0)
        snprintf(error->text, sizeof error->text, "%s is too large: more than %zu MiB", path,
                 max / mib);
    else
        snprintf(error->text, sizeof error->text, "%s is too large: more than %zu bytes", path,
                 max);
    error->too_large = true;
    error->refused = false;
    return false;
}

static bool read_all(FILE *f, const char *path, size_t max, sim_text *out, files_error *error)
{
    char piece[1 << 14];
    bool good = true;
    size_t n = 0, total = 0;
    while (good && (n = fread(piece, 1, sizeof piece, f)) > 0) {
        total += n;
        good = total <= max ? true : too_large(error, path, max);
        if (good)
            sim_text_add(out, piece, n);
    }
    if (good && ferror(f))
        good = files_fail(error, "read", path);
    if (good && !out->at)
        sim_text_put(out, "");
    return good;
}

/* `go test` reuses a result until a file changes that the test's own process has opened.  It
 * does not see that this process reads "../lib/steps.inc" for an `include`, and the runner
 * cannot know that without a second parser of the language.  So the runner creates a file and
 * names it in $WAVETANK_INPUT_LOG.  Each path is appended to it with its NUL, in one write,
 * because workers append at the same time.  A missing input counts too: it may appear later. */
static bool log_input(const char *path, files_error *error)
{
    const char *log = getenv("WAVETANK_INPUT_LOG");
    if (!log || !*log)
        return true;
    const size_t bytes = strlen(path) + 1;
    const int fd = open(log, O_WRONLY | O_APPEND | O_CLOEXEC);
    const bool good = (fd >= 0 && write(fd, path, bytes) == (ssize_t)bytes) ||
                      files_fail(error, "append to", log);
    if (fd >= 0)
        close(fd);
    return good;
}

bool files_read_output(const char *path, size_t max, sim_text *out, files_error *error)
{
    if (files_is_folder(path)) {
        errno = EISDIR;
        return files_fail(error, "read", path);
    }
    FILE *f = fopen(path, "rb");
    if (!f)
        return fail_to_read(error, path);
    struct stat st;
    const bool large =
        fstat(fileno(f), &st) == 0 && S_ISREG(st.st_mode) && (uintmax_t)st.st_size > max;
    bool good = large ? too_large(error, path, max) : read_all(f, path, max, out, error);
    fclose(f);
    return good;
}

bool files_read(const char *path, size_t max, sim_text *out, files_error *error)
{
    if (strcmp(path, "-") == 0)
        return read_all(stdin, "standard input", max, out, error);
    return log_input(path, error) && files_read_output(path, max, out, error);
}

/* ---- walking ---------------------------------------------------------------------- */

void files_list_add(files_list *list, const char *path)
{
    const size_t bytes = strlen(path) + 1;
    SIM_LIST_ADD(list, memcpy(sim_alloc(bytes), path, bytes));
}

bool files_list_has(const files_list *list, const char *path)
{
    size_t i = 0;
    while (i < list->n && strcmp(list->at[i], path) != 0)
        i++;
    return i < list->n;
}

void files_list_free(files_list *list)
{
    for (size_t i = 0; i < list->n; i++)
        free(list->at[i]);
    free(list->at);
    *list = (files_list){0};
}

/* The folders that a walk is inside of.  A link to one of them would never end. */
typedef struct ancestor {
    struct stat status;
    const struct ancestor *parent;
} ancestor;

static bool is_cycle(const ancestor *folder)
{
    for (const ancestor *above = folder->parent; above; above = above->parent)
        if (above->status.st_dev == folder->status.st_dev &&
            above->status.st_ino == folder->status.st_ino)
            return true;
    return false;
}

static bool walk(const char *path, const char *suffix, const ancestor *parent, files_list *out,
                 files_error *error)
{
    ancestor here = {.parent = parent};
    const bool exists = stat(path, &here.status) == 0 || lstat(path, &here.status) == 0;
    if (!exists && !parent)
        return fail_to_read(error, path);
    if (!exists || !S_ISDIR(here.status.st_mode)) {
        if (!parent || files_ends_in(path, suffix))
            files_list_add(out, path); /* also a broken link, which its reader reports */
        return true;
    }
    if (is_cycle(&here))
        return true;
    struct dirent **entries;
    const int count = scandir(path, &entries, NULL, NULL);
    if (count < 0)
        return fail_to_read(error, path);
    bool good = true;
    sim_text child = {0};
    for (int i = 0; i < count; i++) {
        sim_text_clear(&child);
        files_join(&child, path, entries[i]->d_name);
        if (good && entries[i]->d_name[0] != '.')
            good = walk(child.at, suffix, &here, out, error);
        free(entries[i]);
    }
    free(entries);
    sim_text_free(&child);
    return good;
}

bool files_walk_all(const char *path, const char *suffix, files_list *out, files_error *error)
{
    const size_t before = out->n;
    const bool good = walk(path, suffix, NULL, out, error);
    if (out->n > before)
        qsort(out->at + before, out->n - before, sizeof *out->at, sim_order_of_strings);
    return good;
}

const char *files_irregular_kind(const char *path)
{
    struct stat st;
    if (stat(path, &st) != 0)
        return errno != EACCES && lstat(path, &st) == 0 ? "a broken link" : NULL;
    return S_ISFIFO(st.st_mode)                         ? "a named pipe"
           : S_ISSOCK(st.st_mode)                       ? "a socket"
           : S_ISCHR(st.st_mode) || S_ISBLK(st.st_mode) ? "a device"
                                                        : NULL;
}
