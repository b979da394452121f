/* folder_image.c - see folder_image.h. */
#include "sim/engines/outside/folder_image.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- bytes ------------------------------------------------------------------------------- */

static size_t size_of(const file_bytes *bytes)
{
    return bytes ? bytes->n : 0;
}

/* The caller fills them in. */
static file_bytes *new_bytes(size_t n)
{
    file_bytes *bytes = malloc(sizeof *bytes + n + 1);
    if (!bytes)
        abort();
    *bytes = (file_bytes){.holders = 1, .n = n};
    bytes->at[n] = '\0';
    return bytes;
}

file_bytes *file_bytes_hold(file_bytes *bytes)
{
    if (bytes)
        bytes->holders++;
    return bytes;
}

void file_bytes_drop(file_bytes *bytes)
{
    if (bytes && --bytes->holders == 0)
        free(bytes);
}

bool file_bytes_equal(const file_bytes *a, const file_bytes *b)
{
    if (size_of(a) != size_of(b))
        return false;
    return a == b || !a || !b || memcmp(a->at, b->at, a->n) == 0;
}

/* ---- what a crash leaves ----------------------------------------------------------------- */

typedef enum survival { NOTHING_SURVIVES, PART_SURVIVES, ALL_SURVIVES } survival;

static survival choose_survival(const sim_folder_crash *crash)
{
    static const survival shares[] = {NOTHING_SURVIVES, NOTHING_SURVIVES, PART_SURVIVES,
                                      PART_SURVIVES, ALL_SURVIVES};
    const uint64_t last = sizeof shares / sizeof *shares - 1;
    return crash->choose ? shares[crash->choose(crash->self, last)] : ALL_SURVIVES;
}

/* So many of `whole` parts survive. */
static size_t surviving(const sim_folder_crash *crash, survival how, size_t whole)
{
    if (how == PART_SURVIVES)
        return (size_t)crash->choose(crash->self, whole);
    return how == ALL_SURVIVES ? whole : 0;
}

/* Appended bytes are cut anywhere, a truncation survives or not, and each overwritten sector is
 * old or new. */
file_bytes *file_bytes_after_crash(file_bytes *synced, file_bytes *written,
                                   const sim_folder_crash *crash, sim_unsynced_file *report)
{
    assert(!file_bytes_equal(synced, written));
    const survival how = choose_survival(crash);
    const size_t old_n = size_of(synced), new_n = size_of(written);
    const size_t common = old_n < new_n ? old_n : new_n;
    report->bytes = old_n + new_n - 2 * common;
    report->kept = 0;
    if (new_n > old_n)
        report->kept = surviving(crash, how, new_n - old_n);
    else if (new_n < old_n)
        report->kept = surviving(crash, how, 1) * (old_n - new_n);
    const size_t kept = (size_t)report->kept;
    file_bytes *left = new_bytes(new_n > old_n ? old_n + kept : old_n - kept);
    if (left->n > common)
        memcpy(left->at + common, (new_n > old_n ? written : synced)->at + common,
               left->n - common);
    for (size_t at = 0; at < common; at += SIM_SECTOR_BYTES) {
        const size_t n = common - at < SIM_SECTOR_BYTES ? common - at : SIM_SECTOR_BYTES;
        const size_t changed = memcmp(synced->at + at, written->at + at, n) == 0 ? 0 : n;
        const bool is_new = changed && surviving(crash, how, 1);
        memcpy(left->at + at, (is_new ? written : synced)->at + at, n);
        report->bytes += changed;
        report->kept += is_new ? changed : 0;
    }
    return left;
}

/* ---- known files ------------------------------------------------------------------------- */

static void note_error(known_files *files, const char *name)
{
    if (!files->trouble.len)
        sim_text_format(&files->trouble, "cannot be read: %s: %s", name, strerror(errno));
}

static bool fits(known_files *files, uint64_t bytes, size_t names)
{
    if (!files->trouble.len && bytes > SIM_FOLDER_BYTES_MAX)
        sim_text_format(&files->trouble, "holds more than %d MiB", SIM_FOLDER_BYTES_MAX >> 20);
    if (!files->trouble.len && names > SIM_FOLDER_NAMES_MAX)
        sim_text_format(&files->trouble, "holds more than %d files", SIM_FOLDER_NAMES_MAX);
    return !files->trouble.len;
}

known_file *known_files_find(const known_files *files, const struct stat *info)
{
    known_file *file = files->first;
    while (file && (file->inode != info->st_ino || file->device != info->st_dev))
        file = file->next;
    return file;
}

static void forget_file(known_file **link)
{
    known_file *file = *link;
    assert(!file->holders);
    *link = file->next;
    close(file->fd);
    file_bytes_drop(file->read);
    file_bytes_drop(file->synced);
    file_bytes_drop(file->syncing);
    free(file);
}

void known_files_forget(known_files *files)
{
    while (files->first)
        forget_file(&files->first);
}

static void forget_removed_files(known_files *files)
{
    struct stat info;
    for (known_file **link = &files->first; *link;) {
        if (!(*link)->holders && fstat((*link)->fd, &info) == 0 && !info.st_nlink)
            forget_file(link);
        else
            link = &(*link)->next;
    }
}

/* NULL if it cannot be opened. */
static known_file *get_to_know(known_files *files, int parent, const char *name,
                               const struct stat *info)
{
    known_file *file = known_files_find(files, info);
    if (file)
        return file;
    forget_removed_files(files);
    const int fd = openat(parent, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0)
        return NULL;
    file = sim_alloc(sizeof *file);
    *file = (known_file){
        .device = info->st_dev, .inode = info->st_ino, .fd = fd, .next = files->first};
    return files->first = file;
}

static file_bytes *read_bytes(known_files *files, known_file *file, size_t size)
{
    file_bytes *now = new_bytes(size);
    size_t done = 0;
    for (ssize_t n = 1; n && done<size; done += n> 0 ? (size_t)n : 0) {
        n = pread(file->fd, now->at + done, size - done, (off_t)done);
        if (n < 0 && errno != EINTR) {
            note_error(files, "a file");
            break;
        }
    }
    now->n = done;
    if (file_bytes_equal(now, file->read)) { /* pending syncs then share one copy */
        file_bytes_drop(now);
    } else {
        file_bytes_drop(file->read);
        file->read = now;
    }
    return file_bytes_hold(file->read);
}

file_bytes *known_file_read(known_files *files, known_file *file)
{
    struct stat info;
    if (fstat(file->fd, &info) != 0)
        note_error(files, "a file");
    else if (fits(files, (uint64_t)info.st_size, 0))
        return read_bytes(files, file, (size_t)info.st_size);
    return NULL;
}

/* ---- reading a folder -------------------------------------------------------------------- */

typedef struct reader {
    folder_image *image;
    known_files *files;
    bool with_bytes;
    uint64_t bytes; /* so far */
    sim_text name;  /* of the item that is being read */
} reader;

void folder_image_add(folder_image *image, const folder_item *item, file_bytes *bytes)
{
    image->at = sim_grow(image->at, &image->capacity, image->n + 1, sizeof *image->at);
    const size_t name_bytes = strlen(item->name) + 1;
    image->at[image->n++] =
        (folder_item){.name = memcpy(sim_alloc(name_bytes), item->name, name_bytes),
                      .mode = item->mode,
                      .bytes = bytes};
}

static file_bytes *read_link(int parent, const char *name)
{
    char target[PATH_MAX];
    const ssize_t n = readlinkat(parent, name, target, sizeof target);
    file_bytes *bytes = new_bytes(n > 0 ? (size_t)n : 0);
    memcpy(bytes->at, target, bytes->n);
    return bytes;
}

static void read_folder(reader *r, int parent, const char *name);

/* Pipes and sockets hold nothing that could outlast a process. */
static void read_item(reader *r, int parent, const char *name)
{
    struct stat info;
    if (fstatat(parent, name, &info, AT_SYMLINK_NOFOLLOW) != 0) {
        if (errno != ENOENT)
            note_error(r->files, r->name.at);
        return;
    }
    const folder_item item = {.name = r->name.at, .mode = info.st_mode};
    r->bytes += S_ISREG(info.st_mode) ? (uint64_t)info.st_size : 0;
    if (!fits(r->files, r->bytes, r->image->n + 1))
        return;
    if (S_ISLNK(info.st_mode)) {
        folder_image_add(r->image, &item, read_link(parent, name));
    } else if (S_ISDIR(info.st_mode)) {
        folder_image_add(r->image, &item, NULL);
        sim_text_char(&r->name, '/');
        read_folder(r, parent, name);
    } else if (S_ISREG(info.st_mode)) {
        known_file *file = get_to_know(r->files, parent, name, &info);
        if (!file) {
            note_error(r->files, r->name.at);
            return;
        }
        folder_image_add(r->image, &item,
                         r->with_bytes ? read_bytes(r->files, file, (size_t)info.st_size)
                                       : NULL);
        r->image->at[r->image->n - 1].file = file;
        file->holders++;
    }
}

/* A library may remove even its own folder, which is then empty. */
static void read_folder(reader *r, int parent, const char *name)
{
    const int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    DIR *folder = fd < 0 ? NULL : fdopendir(fd);
    if (!folder) {
        if (errno != ENOENT)
            note_error(r->files, name);
        if (fd >= 0)
            close(fd);
        return;
    }
    const size_t start = r->name.len;
    for (const struct dirent *e; !r->files->trouble.len && (e = readdir(folder));) {
        if (strcmp(e->d_name, ".") == 0 || strcmp(e->d_name, "..") == 0)
            continue;
        r->name.len = start;
        sim_text_put(&r->name, e->d_name);
        read_item(r, fd, e->d_name);
    }
    closedir(folder);
}

static int compare_items(const void *a, const void *b)
{
    return strcmp(((const folder_item *)a)->name, ((const folder_item *)b)->name);
}

void folder_image_read(folder_image *out, int parent, const char *name, known_files *files,
                       bool with_bytes)
{
    assert(!out->n);
    reader r = {.image = out, .files = files, .with_bytes = with_bytes};
    read_folder(&r, parent, name);
    sim_text_free(&r.name);
    if (out->n)
        qsort(out->at, out->n, sizeof *out->at, compare_items);
}

/* ---- writing it -------------------------------------------------------------------------- */

static bool write_file(int folder, const folder_item *item)
{
    const int fd = openat(folder, item->name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
                          item->mode & (S_IRWXU | S_IRWXG | S_IRWXO));
    if (fd < 0)
        return false;
    size_t done = 0;
    while (done < size_of(item->bytes)) {
        const ssize_t n = write(fd, item->bytes->at + done, item->bytes->n - done);
        if (n < 0 && errno != EINTR)
            break;
        done += n > 0 ? (size_t)n : 0;
    }
    const int reason = errno;
    close(fd);
    errno = reason;
    return done == size_of(item->bytes);
}

/* Each name leads only through folders that were made here, and so through no link. */
static bool write_item(int folder, const folder_item *item)
{
    if (S_ISDIR(item->mode))
        return mkdirat(folder, item->name, S_IRWXU) == 0;
    if (S_ISLNK(item->mode))
        return symlinkat((const char *)item->bytes->at, folder, item->name) == 0;
    return write_file(folder, item);
}

bool folder_image_write(const folder_image *image, int parent, const char *name)
{
    if (mkdirat(parent, name, S_IRWXU) != 0)
        return false;
    if (!image->n)
        return true;
    const int folder = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (folder < 0)
        return false;
    size_t done = 0;
    while (done < image->n && write_item(folder, &image->at[done]))
        done++;
    const int reason = errno;
    close(folder);
    errno = reason;
    return done == image->n;
}

void folder_image_free(folder_image *image)
{
    for (size_t i = 0; i < image->n; i++) {
        free(image->at[i].name);
        file_bytes_drop(image->at[i].bytes);
        if (image->at[i].file)
            image->at[i].file->holders--;
    }
    free(image->at);
    *image = (folder_image){0};
}
