/* program_path.c - see program_path.h. */
#include "tools/wavetank/io/program_path.h"

#include "tools/wavetank/io/files.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool files_find_program(const char *name, sim_text *path)
{
    const char *folders = strchr(name, '/') ? "" : getenv("PATH");
    while (folders) {
        const int len = (int)strcspn(folders, ":");
        sim_text_clear(path);
        sim_text_format(path, "%.*s%s%s", len, folders, len ? "/" : "", name);
        if (access(path->at, X_OK) == 0 && !files_is_folder(path->at))
            return true;
        folders = folders[len] ? folders + len + 1 : NULL;
    }
    return false;
}
