/* folder_image.h - a copy of a folder in memory: how it is read and written, and what a crash
 * leaves of a file.
 *
 * A file is known by its inode, because what is synced of it follows a rename.  Each known file
 * is kept open, so that the system cannot give its inode's number to a new one.  No function
 * here follows a symbolic link: a link is copied as the text that it holds. */
#ifndef SIM_ENGINES_OUTSIDE_FOLDER_IMAGE_H
#define SIM_ENGINES_OUTSIDE_FOLDER_IMAGE_H
#include "sim/folders.h"

#include <sys/stat.h>

/* Bytes that never change, shared by all who hold them.  NULL stands for none. */
typedef struct file_bytes {
    uint32_t holders;
    size_t n;
    uint8_t at[];
} file_bytes;

file_bytes *file_bytes_hold(file_bytes *bytes);
void file_bytes_drop(file_bytes *bytes);
bool file_bytes_equal(const file_bytes *a, const file_bytes *b);
/* What a crash leaves of a file, held once.  Fills in `bytes` and `kept` of the report. */
file_bytes *file_bytes_after_crash(file_bytes *synced, file_bytes *written,
                                   const sim_folder_crash *crash, sim_unsynced_file *report);

typedef struct known_file {
    dev_t device;
    ino_t inode;
    int fd;
    uint32_t holders;       /* images and syncs; without any, it goes when it is removed */
    file_bytes *read;       /* when it was last read */
    file_bytes *synced;     /* by the newest complete sync */
    file_bytes *syncing;    /* by the newest sync, complete or not */
    uint64_t synced_ticket; /* of the former */
    uint64_t changed_in;    /* the first step in which it differed from `syncing`, or 0 */
    struct known_file *next;
} known_file;

/* The files of one open folder.  Zero means none. */
typedef struct known_files {
    known_file *first;
    sim_text trouble; /* the first, as sim_folders.trouble */
} known_files;

known_file *known_files_find(const known_files *files, const struct stat *info);
/* Its content now, held once. */
file_bytes *known_file_read(known_files *files, known_file *file);
/* No image may hold one of them any more.  The trouble stays. */
void known_files_forget(known_files *files);

typedef struct folder_item {
    char *name;        /* below the folder: "snapshots/3/meta" */
    mode_t mode;       /* with its kind: a folder, a regular file or a link */
    file_bytes *bytes; /* of a link: where it points */
    known_file *file;  /* or NULL */
} folder_item;

/* In the order of the names, so a folder stands before what it holds.  Zero means empty. */
typedef struct folder_image {
    folder_item *at;
    size_t n, capacity;
} folder_image;

/* Reads the folder `name` of `parent` into an empty image.  Without `with_bytes`, it only lists
 * the files. */
void folder_image_read(folder_image *out, int parent, const char *name, known_files *files,
                       bool with_bytes);
/* Makes the folder, which must not exist.  Returns false and sets errno on failure. */
bool folder_image_write(const folder_image *image, int parent, const char *name);
/* Adds a copy of the item, with these bytes, which it takes over, and without its file. */
void folder_image_add(folder_image *image, const folder_item *item, file_bytes *bytes);
void folder_image_free(folder_image *image);

#endif
