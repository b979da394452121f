/* folders.c - makes folders, and finds places for temporary files (see write.h). */
#include "tools/wavetank/io/unfinished.h"
#include "tools/wavetank/io/write.h"

#include <assert.h>
#include <errno.h>
#include <ftw.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { PERMISSIONS = 0777 };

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
    const char *name = sim_file_name(path);
    const size_t len = strlen(name);
    sim_text_add(out, path, (size_t)(name - path));
    sim_text_put(out, files_scratch_prefix());
    if (len >
        KEPT_BYTES_MAX) { /* its end stays, because the other program may need the ending */
        sim_text_hex16(out, sim_hash_bytes(0, name, len));
        name += sim_text_boundary(name, len, len - KEPT_BYTES_MAX);
    }
    sim_text_put(out, name);
}

/* ---- new folders ------------------------------------------------------------------------- */

/* Cuts "a/b" to "a", and "a" to "". */
static void cut_last_name(sim_text *path)
{
    path->len = (size_t)(sim_file_name(path->at) - path->at);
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
