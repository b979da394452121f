/* folder_image.h - a copy of a folder in memory, and how it is read and written.
 *
 * A file is known by its inode, because what is synced of it follows a rename.  Each known file
 * is kept open, so that the system cannot give its inode's number to a new one.  No function
 * here follows a symbolic link: a link is copied as the text that it holds. */
#ifndef SIM_ENGINES_OUTSIDE_FOLDER_IMAGE_H
#define SIM_ENGINES_OUTSIDE_FOLDER_IMAGE_H
#include "sim/engines/outside/file_bytes.h"
#include "sim/engines/outside/file_marks.h"

typedef struct known_file {
    dev_t device;
    ino_t inode;
    int fd;                 /* -1: it was removed, and only its holders know it */
    uint32_t holders;       /* images and syncs; without any, it goes when it is removed */
    file_bytes *read;       /* when it was last read */
    file_bytes *synced;     /* by the newest complete sync */
    file_bytes *syncing;    /* by the newest sync, complete or not */
    uint64_t synced_ticket; /* of the former */
    uint64_t changed_in;    /* the first step in which it differed from `syncing`, or 0 */
    truncation_mark mark;   /* set when the newest sync began */
    /* A file's generation rises when it is emptied.  These belong to `syncing` and `synced`. */
    uint64_t syncing_generation, synced_generation;
    bool has_void_sync; /* its newest sync followed a failed one, and has saved nothing */
    struct known_file *next;
} known_file;

/* The files of one open folder.  Zero means none. */
typedef struct known_files {
    known_file *first;
    sim_text trouble; /* the first, as sim_folders.trouble */
} known_files;

known_file *known_files_find(const known_files *files, const struct stat *info);
/* One of its holders lets it go, which may free it. */
void known_file_release(known_file *file);
/* Its content now, held once. */
file_bytes *known_file_read(known_files *files, known_file *file, const struct stat *info);
/* Its generation, right after it was read. */
uint64_t known_file_generation(const known_file *file);
/* No image may hold one of them any more.  The trouble stays. */
void known_files_forget(known_files *files);

typedef struct folder_item {
    char *name;          /* below the folder: "snapshots/3/meta" */
    mode_t mode;         /* with its kind: a folder, a regular file or a link */
    char *target;        /* of a symbolic link; or the earlier name of a hard link; or NULL */
    file_bytes *bytes;   /* of a regular file without a target */
    known_file *file;    /* likewise, or NULL */
    uint64_t generation; /* of `file` */
} folder_item;

/* In the order of the names, so a folder stands before what it holds.  Zero means empty. */
typedef struct folder_image {
    folder_item *at;
    size_t n, capacity;
} folder_image;

/* Reads the folder `name` of `parent` into an empty image.  Without `with_bytes`, it only lists
 * the files, and does not measure them. */
void folder_image_read(folder_image *out, int parent, const char *name, known_files *files,
                       bool with_bytes);
/* Makes the folder, which must not exist.  Returns false and sets errno on failure. */
[[nodiscard]] bool folder_image_write(const folder_image *image, int parent, const char *name);
/* Adds a copy of the item, with these bytes, which it takes over, and without its file. */
void folder_image_add(folder_image *image, const folder_item *item, file_bytes *bytes);
void folder_image_free(folder_image *image);

#endif
