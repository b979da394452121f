/* folder.c - lists the tests of a folder (see wavetank_test.h).  tests/bindings/test_runners.py
 * holds this and the runners of the other languages to one behavior. */
#include "sim/base/compare.h"
#include "sim/os/os.h"
#include "tools/c_tests/inner.h"
#include "tools/wavetank/io/files.h"

#include <dirent.h>
#include <string.h>

static const char suffix[] = ".scenario", search[] = "search";
static sim_arena names; /* until the program ends */

static bool add_top(files_list *out, files_error *error)
{
    DIR *folder = opendir(".");
    if (!folder)
        return files_fail(error, "read", "the current folder");
    for (const struct dirent *e; (e = readdir(folder));)
        if (e->d_name[0] != '.' && files_ends_in(e->d_name, suffix) &&
            !files_is_folder(e->d_name))
            files_list_add(out, e->d_name);
    closedir(folder);
    return true;
}

static bool add_below(const char *folder, files_list *out, files_error *error)
{
    return !files_is_folder(folder) || files_walk_all(folder, suffix, out, error);
}

/* A case has its file's name without the suffix, unless another case has that name. */
static wavetank_case case_of(const char *path, const wavetank_case *earlier, int earlier_n)
{
    const char *file = sim_arena_string(&names, path);
    const char *name = sim_arena_text(&names, path, strlen(path) - strlen(suffix));
    bool is_taken = strcmp(name, search) == 0;
    for (int i = 0; i < earlier_n; i++)
        is_taken |= strcmp(name, earlier[i].name) == 0;
    return (wavetank_case){.name = is_taken ? file : name, .file = file};
}

/* Reading a pipe or a device might never end.  A broken link counts, so that it is reported. */
static wavetank_case *cases_of(files_list *files, int *n, files_error *error)
{
    wavetank_case *cases = os_shared_memory((files->n + 1) * sizeof *cases);
    if (!cases) {
        files_fail(error, "allocate", "the list of tests");
        return NULL;
    }
    SIM_SORT(files->at, files->n, sim_order_of_strings);
    for (size_t i = 0; i < files->n; i++)
        if (!files_exists(files->at[i]) || !files_irregular_kind(files->at[i])) {
            cases[*n] = case_of(files->at[i], cases, *n);
            ++*n;
        }
    cases[(*n)++] = (wavetank_case){.name = search};
    return cases;
}

wavetank_case *wavetank_test_cases(int *n)
{
    files_list files = {0};
    files_error error;
    *n = 0;
    const bool is_read = add_top(&files, &error) && add_below("found", &files, &error) &&
                         add_below("scenarios", &files, &error);
    wavetank_case *cases = is_read ? cases_of(&files, n, &error) : NULL;
    if (!cases) {
        sim_text message = sim_text_formatted("wavetank: %s\n", error.text);
        c_test_print(message.at);
        sim_text_free(&message);
    }
    files_list_free(&files);
    return cases;
}
