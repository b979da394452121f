/* file_set.c - see file_set.h. */
#include "tools/wavetank/new/file_set.h"
#include "sim/base/memory.h"
#include "tools/wavetank/io/write.h"
#include <stdlib.h>
#include <string.h>

enum { SOURCE_BYTES_MAX = 1 << 20 };

static void put_replaced(sim_text *out, const char *text, const file_set_replacement *all)
{
    while (*text) {
        const file_set_replacement *r = all;
        while (r && r->old_text && !sim_starts_with(text, r->old_text))
            r++;
        if (r && r->old_text) {
            sim_text_put(out, r->new_text);
            text += strlen(r->old_text);
        } else {
            sim_text_char(out, *text++);
        }
    }
}

/* The path is empty or begins with a slash. */
static bool is_build_output(const char *path)
{
    static const char *const folders[] = {"/__pycache__/", "/build/",    "/classes/",
                                          "/dist/",        ".egg-info/", "/htmlcov/",
                                          "/out/",         "/target/"};
    for (size_t i = 0; i < sizeof folders / sizeof *folders; i++)
        if (strstr(path, folders[i]))
            return true;
    return files_ends_in(path, "/Cargo.lock"); /* an older Cargo may not read it */
}

file_set_file *file_set_create(file_set *set, const char *path)
{
    SIM_LIST_ADD(set, (file_set_file){0});
    file_set_file *file = &set->at[set->n - 1];
    sim_text_put(&file->path, path);
    sim_text_put(&file->text, "");
    return file;
}

/* A file that is large or no text is a program that was built there. */
static bool add_file(file_set *set, const char *from, const char *path,
                     const file_set_replacement *replacements, files_error *error)
{
    sim_text text = {0};
    size_t bad;
    const bool is_read = files_read(from, SOURCE_BYTES_MAX, &text, error);
    if (is_read && sim_text_utf8(text.at, text.len, &bad))
        put_replaced(&file_set_create(set, path)->text, text.len ? text.at : "", replacements);
    sim_text_free(&text);
    return is_read || error->too_large;
}

bool file_set_add(file_set *set, const char *from, const char *to, const file_set_options *how,
                  files_error *error)
{
    files_list found = {0};
    sim_text path = {0};
    bool good = files_walk(from, "", &found, error);
    for (size_t i = 0; good && i < found.n; i++) {
        const char *below = found.at[i] + strlen(from);
        const char *relative = below + (*below == '/');
        if (is_build_output(below) || (how->leaves_out && how->leaves_out(relative)))
            continue;
        sim_text_set(&path, to);
        put_replaced(&path, *to ? below : relative, how->replacements);
        good = add_file(set, found.at[i], path.at, how->replacements, error);
    }
    files_list_free(&found);
    sim_text_free(&path);
    return good;
}

const file_set_file *file_set_find(const file_set *set, const char *path)
{
    for (size_t i = 0; i < set->n; i++)
        if (strcmp(set->at[i].path.at, path) == 0)
            return &set->at[i];
    return NULL;
}

void file_set_replace(file_set_file *file, const file_set_replacement *replacements)
{
    sim_text text = sim_text_of("");
    put_replaced(&text, file->text.at, replacements);
    sim_text_free(&file->text);
    file->text = text;
}

void file_set_remove(file_set *set, const char *path)
{
    const file_set_file *found = file_set_find(set, path);
    if (!found)
        return;
    const size_t i = (size_t)(found - set->at);
    sim_text_free(&set->at[i].path);
    sim_text_free(&set->at[i].text);
    set->n--;
    memmove(&set->at[i], &set->at[i + 1], (set->n - i) * sizeof *set->at);
}

bool file_set_write(const file_set *set, const char *folder, files_error *error)
{
    sim_text path = {0};
    files_new_folder made;
    bool good = files_new_folder_begin(&made, folder, error);
    for (size_t i = 0; good && i < set->n; i++) {
        const file_set_file *file = &set->at[i];
        sim_text_clear(&path);
        files_join(&path, made.temporary.at, file->path.at);
        good = files_create(path.at, file->text.at, file->text.len, error);
    }
    sim_text_free(&path);
    return files_new_folder_end(&made, good, error);
}

void file_set_free(file_set *set)
{
    for (size_t i = 0; i < set->n; i++) {
        sim_text_free(&set->at[i].path);
        sim_text_free(&set->at[i].text);
    }
    free(set->at);
    *set = (file_set){0};
}
