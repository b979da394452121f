/* list_files.c - replaces and removes the pages that list scenarios (see pages.h). */
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/io/write_scenario.h"

#include <string.h>
#include <unistd.h>

/* Sets `kept` to the first name that is free, or has these bytes already. */
static bool keep_bytes(const sim_text *bytes, sim_text *kept, files_error *error)
{
    const size_t len = kept->len;
    for (unsigned number = 2; files_exists(kept->at); number++) {
        if (files_has_text(kept->at, bytes->at, bytes->len))
            return true;
        kept->len = len;
        sim_text_format(kept, ".%u", number);
    }
    return files_create(kept->at, bytes->at, bytes->len, error);
}

static files_list kept_pages; /* that have not been named yet */

void pages_print_kept(void)
{
    sim_text line = sim_text_of("");
    outputs_say_paths(
        "replaced pages that list scenarios, and kept their old text as:", &kept_pages, &line);
    (void)fputs(line.at, stderr);
    sim_text_free(&line);
}

static bool keep_old_page(const char *out, const char *folder, const char *path,
                          files_error *error)
{
    const files_owner owner = files_recorded_owner(folder, path);
    if (owner == FILES_NO_BYTES || owner == FILES_OURS)
        return true;
    sim_text bytes = {0};
    sim_text kept = {0};
    const char *name = path + strlen(folder);
    outputs_path(out, "replaced", name + strspn(name, "/"), ".old", &kept);
    const bool good =
        files_read_output(path, INT32_MAX, &bytes, error) && keep_bytes(&bytes, &kept, error);
    if (good)
        files_list_add(&kept_pages, kept.at);
    sim_text_free(&bytes);
    sim_text_free(&kept);
    return good;
}

bool pages_write_list(const char *out, const char *folder, const char *path,
                      const sim_text *page, files_error *error)
{
    if (!keep_old_page(out, folder, path, error) ||
        !files_write(FILES_CHECKED, path, page->at, page->len, error))
        return false;
    if (strcmp(folder, out) == 0)
        files_record(out, path);
    return true;
}

bool pages_remove_list(const char *out, const char *folder, const char *path,
                       files_error *error)
{
    return keep_old_page(out, folder, path, error) &&
           (unlink(path) == 0 || files_fail(error, "remove", path));
}
