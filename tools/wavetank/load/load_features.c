/* load_features.c - finds and reads the folder of features (see load.h). */
#include "sim/base/memory.h"
#include "sim/os/os.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/load/front_matter.h"
#include "tools/wavetank/load/load.h"
#include "traces/import/utf16.h"
#include <dirent.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum { FEATURE_BYTES_MAX = 1 << 20, FOLDER_DEPTH_MAX = 8 };

/* A build folder has folders of the same names, but not what is looked for in them. */
static bool has_files(const char *folder, const char *suffix, int depth)
{
    DIR *entries = depth < FOLDER_DEPTH_MAX ? opendir(folder) : NULL;
    sim_text path = {0};
    bool found = false;
    for (const struct dirent *e; entries && !found && (e = readdir(entries));) {
        sim_text_clear(&path);
        files_join(&path, folder, e->d_name);
        found = e->d_name[0] != '.' &&
                (files_ends_in(e->d_name, suffix) || has_files(path.at, suffix, depth + 1));
    }
    if (entries)
        closedir(entries);
    sim_text_free(&path);
    return found;
}

bool load_features_above(const char *file, sim_text *out)
{
    for (size_t len = strlen(file); len--;) {
        if (file[len] != '/')
            continue;
        sim_text_clear(out);
        sim_text_format(out, "%.*s/features", (int)len, file);
        if (has_files(out->at, ".md", 0))
            return true;
    }
    return false;
}

/* "features" in the current folder or one above it. */
static bool find_upward(sim_text *out)
{
    files_error error;
    sim_text file = {0};
    const bool found =
        files_absolute("any", &file, &error) && load_features_above(file.at, out);
    sim_text_free(&file);
    return found;
}

/* Replaces the program's folder by the checkout that the build has named there, if any. */
static bool go_to_checkout(char folder[PATH_MAX])
{
    sim_text note = {0}, relative = {0}, path = {0};
    files_error error;
    char checkout[PATH_MAX];
    files_join(&note, folder, "wavetank.checkout");
    bool found = !files_irregular_kind(note.at) &&
                 files_read(note.at, PATH_MAX, &relative, &error) && relative.len;
    if (found) {
        files_join(&path, folder, relative.at);
        found = realpath(path.at, checkout) != NULL;
    }
    if (found)
        strcpy(folder, checkout);
    sim_text_free(&note);
    sim_text_free(&relative);
    sim_text_free(&path);
    return found;
}

static bool go_up(char *path)
{
    char *slash = strrchr(path, '/');
    if (slash)
        *slash = '\0';
    return slash != NULL;
}

static bool is_below(const char *folder, const char *place, const char *suffix, sim_text *out)
{
    sim_text_clear(out);
    files_join(out, folder, place);
    return suffix ? has_files(out->at, suffix, 0) : files_exists(out->at);
}

bool load_beside_program(const char *built, const char *installed, const char *suffix,
                         sim_text *out)
{
    char folder[PATH_MAX];
    snprintf(folder, sizeof folder, "%s", os_program_path());
    if (!go_up(folder))
        return false;
    if (is_below(folder, built, suffix, out) || is_below(folder, installed, suffix, out))
        return true;
    if (!go_to_checkout(folder) && !go_up(folder))
        return false;
    return is_below(folder, built, suffix, out) || is_below(folder, installed, suffix, out);
}

static bool find_built_in(sim_text *out)
{
    return load_beside_program("features", "share/wavetank/features", ".md", out);
}

static bool find_folder(const char *folder, sim_text *out, files_error *error)
{
    const char *given = folder ? folder : getenv("WAVETANK_FEATURES");
    if (given && *given) {
        sim_text_put(out, given);
        if (files_is_folder(given))
            return true;
        snprintf(error->text, sizeof error->text, "there is no folder of features %s", given);
        return false;
    }
    if (find_upward(out) || find_built_in(out))
        return true;
    snprintf(error->text, sizeof error->text,
             "found no folder of features here or above; name it with --features DIR or "
             "WAVETANK_FEATURES");
    return false;
}

bool load_add_feature(feature_registry *registry, const char *path, sim_text *bytes)
{
    sim_decode_error error;
    if (!utf16_decode(bytes, &error))
        return feature_registry_add_problem(
            registry, (feature_problem){path, (uint32_t)error.line, error.text, error.hint});
    feature_registry_set_title_reader(registry, front_matter_title);
    return feature_registry_add(registry, path, bytes->at, bytes->len);
}

static bool add_all(feature_registry *registry, const char *folder, files_error *error)
{
    files_list found = {0};
    bool good = files_walk(folder, ".md", &found, error);
    size_t skip = strlen(folder);
    for (size_t i = 0; good && i < found.n; i++) {
        sim_text text = {0};
        const char *below = found.at[i] + skip;
        while (*below == '/')
            below++;
        if (!strchr(below, '/')) /* files beside the primaries are no features */
            continue;
        files_error unreadable;
        if (files_read(found.at[i], FEATURE_BYTES_MAX, &text, &unreadable))
            (void)load_add_feature(registry, below, &text); /* it keeps the problem */
        else
            feature_registry_add_unreadable(registry, below, unreadable.text);
        sim_text_free(&text);
    }
    files_list_free(&found);
    return good;
}

feature_registry *load_registry_on_demand(const char *folder, sim_text *found,
                                          files_error *error)
{
    sim_text path = {0};
    feature_registry *registry = NULL;
    if (find_folder(folder, &path, error)) {
        registry = feature_registry_new();
        feature_registry_set_unread(registry, path.at);
        feature_registry_seal(registry);
    }
    if (found && path.at)
        sim_text_put(found, path.at);
    sim_text_free(&path);
    return registry;
}

static bool add_unread(feature_registry *registry, files_error *error)
{
    const bool good = add_all(registry, feature_registry_unread(registry), error);
    feature_registry_set_unread(registry, NULL);
    feature_registry_seal(registry);
    return good;
}

feature_registry *load_registry(const char *folder, sim_text *found, files_error *error)
{
    feature_registry *registry = load_registry_on_demand(folder, found, error);
    if (!registry || add_unread(registry, error))
        return registry;
    feature_registry_free(registry);
    return NULL;
}

/* Reads the file of one feature. If that fails, reads all, which a hint needs anyway. */
static void add_named(feature_registry *registry, const char *name)
{
    sim_text below = {0}, path = {0}, text = {0};
    files_error error;
    for (; *name; name++)
        sim_text_char(&below, *name == '.' ? '/' : *name);
    sim_text_put(&below, ".md");
    files_join(&path, feature_registry_unread(registry), below.at);
    if (files_read(path.at, FEATURE_BYTES_MAX, &text, &error) &&
        load_add_feature(registry, below.at, &text))
        feature_registry_seal(registry);
    else if (!add_unread(registry, &error))
        cmd_message("%s", error.text);
    sim_text_free(&below);
    sim_text_free(&path);
    sim_text_free(&text);
}

const feature_registry *load_built_in_features(void)
{
    static feature_registry *built_in;
    if (built_in)
        return built_in;
    sim_text folder = {0};
    built_in = feature_registry_new();
    if (find_built_in(&folder))
        (void)add_all(built_in, folder.at, &(files_error){0});
    feature_registry_seal(built_in);
    sim_text_free(&folder);
    return built_in;
}

/* The folder's own file wins even if it has a mistake, which must not go unnoticed. */
const feature *load_feature(feature_registry *registry, const char *name)
{
    if (feature_registry_unread(registry) && !feature_find(registry, name))
        add_named(registry, name);
    if (feature_find(registry, name) || feature_problem_of(registry, name))
        return feature_find(registry, name);
    const feature *built_in = feature_find(load_built_in_features(), name);
    if (!built_in)
        return NULL;
    feature_registry_borrow(registry, built_in);
    feature_registry_seal(registry);
    return feature_find(registry, name);
}

void load_print_feature_problems(feature_registry *registry)
{
    uint32_t n;
    const feature_problem *all = feature_problems(registry, &n);
    for (uint32_t i = 0; i < n; i++)
        cmd_message("warning: %s; this file is left out",
                    feature_problem_text(registry, &all[i]));
}

static bool has_feature(void *self, const char *name)
{
    return load_feature(self, name) != NULL;
}

static const char *nearest_feature(void *self, const char *name)
{
    const char *own = feature_nearest(self, name);
    return own ? own : feature_nearest(load_built_in_features(), name);
}

static const char *mistake_of_feature(void *self, const char *name, const char **hint)
{
    const feature_problem *problem = feature_problem_of(self, name);
    *hint = problem ? problem->hint : NULL;
    return problem ? feature_problem_text(self, problem) : NULL;
}

scenario_features load_features(feature_registry *registry)
{
    if (!registry)
        return (scenario_features){0};
    return (scenario_features){has_feature, nearest_feature, registry, mistake_of_feature};
}
