/* regular_files.c - files_walk(), which prints, and so is no part of the C library. */
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/files.h"

bool files_walk(const char *path, const char *suffix, files_list *out, files_error *error)
{
    static files_list reported; /* --watch walks a folder again and again */
    files_list found = {0};
    const bool good = files_walk_all(path, suffix, &found, error);
    const bool is_folder = files_is_folder(path);
    for (size_t i = 0; i < found.n; i++) {
        const char *file = found.at[i];
        const char *kind = is_folder && files_exists(file) ? files_irregular_kind(file) : NULL;
        if (!kind) {
            files_list_add(out, file);
        } else if (!files_list_has(&reported, file)) {
            cmd_message("warning: %s is %s, and is left out", file, kind);
            files_list_add(&reported, file);
        }
    }
    files_list_free(&found);
    return good;
}
