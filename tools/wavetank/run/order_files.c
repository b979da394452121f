/* order_files.c - see order_files.h. */
#include "tools/wavetank/run/order_files.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/write_scenario.h"

#include <string.h>

void run_order_file(const char *found, const load_name *name, sim_text *out)
{
    files_join(out, found, name->short_name.at);
    sim_text_put(out, ".scenario");
}

void run_order_files_list(const char *found, const load_list *list, files_list *usual)
{
    sim_text path = {0};
    for (size_t i = 0; i < list->n; i++) {
        sim_text_clear(&path);
        run_order_file(found, &list->at[i], &path);
        if (!files_are_same(path.at, list->at[i].path.at))
            files_list_add(usual, path.at);
    }
    sim_text_free(&path);
}

void run_order_files_existing(const files_list *usual, files_list *existing)
{
    sim_text path = {0};
    for (size_t i = 0; i < usual->n; i++) {
        for (unsigned number = 1;; number++) {
            sim_text_clear(&path);
            files_finding_path(usual->at[i], number, &path);
            if (files_exists(path.at))
                files_list_add(existing, path.at);
            else if (number > 1) /* the first may have been moved to the user's tests */
                break;
        }
    }
    sim_text_free(&path);
}

bool run_order_files_include(const files_list *existing, const char *path)
{
    for (size_t i = 0; i < existing->n; i++)
        if (strcmp(sim_file_name(existing->at[i]), sim_file_name(path)) == 0 &&
            files_are_same(existing->at[i], path))
            return true;
    return false;
}

void run_order_files_skip(const char *found, char *const *given, int given_n, load_list *list)
{
    const files_list named = {.at = (char **)given, .n = (size_t)given_n};
    files_list usual = {0}, existing = {0};
    run_order_files_list(found, list, &usual);
    run_order_files_existing(&usual, &existing);
    size_t kept = 0;
    for (size_t i = 0; i < list->n; i++) {
        const char *path = list->at[i].path.at;
        if (run_order_files_include(&existing, path) && !files_list_has(&named, path))
            load_name_free(&list->at[i]);
        else
            list->at[kept++] = list->at[i];
    }
    if (kept < list->n)
        cmd_message("run: left out %zu scenario%s below %s, where this search writes its "
                    "failing orders",
                    list->n - kept, sim_plural(list->n - kept), found);
    list->n = kept;
    files_list_free(&usual);
    files_list_free(&existing);
}
