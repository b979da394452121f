/* folder_image.c - see folder_image.h. */
#include "sim/engines/outside/folder_image.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#ifndef O_NOATIME
#define O_NOATIME 0
#endif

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

static void free_if_unused(known_file *file)
{
    if (file->holders || file->fd >= 0)
        return;
    file_bytes_drop(file->read);
    file_bytes_drop(file->synced);
    file_bytes_drop(file->syncing);
    free(file);
}

void known_file_release(known_file *file)
{
    assert(file->holders);
    file->holders--;
    free_if_unused(file);
}

/* Its holders need only its bytes.  On a slow disk, thousands of pending syncs can each hold a
 * file that has since been replaced, so those must not stay open. */
static void forget_file(known_file **link)
{
    known_file *file = *link;
    *link = file->next;
    truncation_mark_remove(&file->mark);
    close(file->fd);
    file->fd = -1;
    free_if_unused(file);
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
        if (fstat((*link)->fd, &info) == 0 && !info.st_nlink)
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
    const int flags = O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC;
    int fd = openat(parent, name, flags | O_NOATIME); /* keeps the mark of a failed sync */
    if (fd < 0 && errno == EPERM)                     /* another user owns it */
        fd = openat(parent, name, flags);
    if (fd < 0)
        return NULL;
    file = sim_alloc(sizeof *file);
    *file = (known_file){
        .device = info->st_dev, .inode = info->st_ino, .fd = fd, .next = files->first};
    return files->first = file;
}

file_bytes *known_file_read(known_files *files, known_file *file, const struct stat *info)
{
    assert(info->st_ino == file->inode);
    file_bytes *now = file_bytes_read(file->fd, (uint64_t)info->st_size, file->read);
    if (!now)
        note_error(files, "a file");
    fits(files, file_bytes_used(now), 0);
    file_bytes_drop(file->read);
    file->read = now;
    return file_bytes_hold(now);
}

uint64_t known_file_generation(const known_file *file)
{
    return file->syncing_generation +
           truncation_mark_is_lost(&file->mark, file_bytes_has_first_block(file->read));
}

/* ---- reading a folder -------------------------------------------------------------------- */

typedef struct reader {
    folder_image *image;
    known_files *files;
    bool with_bytes, has_hard_links;
    uint64_t bytes; /* so far */
    sim_text name;  /* of the item that is being read */
} reader;

static char *copy_of(const char *text)
{
    return text ? memcpy(sim_alloc(strlen(text) + 1), text, strlen(text) + 1) : NULL;
}

void folder_image_add(folder_image *image, const folder_item *item, file_bytes *bytes)
{
    SIM_LIST_ADD(image, (folder_item){.name = copy_of(item->name),
                                      .mode = item->mode,
                                      .target = copy_of(item->target),
                                      .bytes = bytes});
}

static void read_link(reader *r, folder_item item, int parent, const char *name)
{
    char target[PATH_MAX];
    const ssize_t n = readlinkat(parent, name, target, sizeof target - 1);
    target[n > 0 ? n : 0] = '\0';
    item.target = target;
    folder_image_add(r->image, &item, NULL);
}

static void read_file(reader *r, folder_item *item, known_file *file, const struct stat *info)
{
    item->file = file;
    file->holders++;
    r->has_hard_links |= info->st_nlink > 1;
    if (!r->with_bytes)
        return;
    item->bytes = known_file_read(r->files, file, info);
    item->generation = known_file_generation(file);
    r->bytes += file_bytes_used(item->bytes);
    fits(r->files, r->bytes, 0);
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
    if (!fits(r->files, r->bytes, r->image->n + 1))
        return;
    if (S_ISLNK(info.st_mode)) {
        read_link(r, item, parent, name);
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
        folder_image_add(r->image, &item, NULL);
        read_file(r, &r->image->at[r->image->n - 1], file, &info);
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

/* Only the first name of a file keeps its bytes. */
static void join_hard_links(folder_image *image)
{
    for (folder_item *item = image->at; item < image->at + image->n; item++) {
        const folder_item *first = image->at;
        while (first->file != item->file)
            first++;
        if (!item->file || first == item)
            continue;
        item->file->holders--;
        file_bytes_drop(item->bytes);
        *item = (folder_item){
            .name = item->name, .mode = item->mode, .target = copy_of(first->name)};
    }
}

void folder_image_read(folder_image *out, int parent, const char *name, known_files *files,
                       bool with_bytes)
{
    assert(!out->n);
    reader r = {.image = out, .files = files, .with_bytes = with_bytes};
    read_folder(&r, parent, name);
    sim_text_free(&r.name);
    SIM_SORT(out->at, out->n, compare_items);
    if (r.has_hard_links)
        join_hard_links(out);
}

/* ---- writing it -------------------------------------------------------------------------- */

static bool write_file(int folder, const folder_item *item)
{
    const int fd = openat(folder, item->name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
                          item->mode & (S_IRWXU | S_IRWXG | S_IRWXO));
    if (fd < 0)
        return false;
    const bool is_written = file_bytes_write(item->bytes, fd);
    const int reason = errno;
    close(fd);
    errno = reason;
    return is_written;
}

/* Each name leads only through folders that were made here, and so through no link. */
static bool write_item(int folder, const folder_item *item)
{
    if (S_ISDIR(item->mode))
        return mkdirat(folder, item->name, S_IRWXU) == 0;
    if (S_ISLNK(item->mode))
        return symlinkat(item->target, folder, item->name) == 0;
    if (item->target)
        return linkat(folder, item->target, folder, item->name, 0) == 0;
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
        free(image->at[i].target);
        file_bytes_drop(image->at[i].bytes);
        if (image->at[i].file)
            known_file_release(image->at[i].file);
    }
    free(image->at);
    *image = (folder_image){0};
}
