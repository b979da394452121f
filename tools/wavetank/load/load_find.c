/* load_find.c - finds and loads the scenarios of a command line (see load.h). */
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/cli/guess.h"
#include "tools/wavetank/load/load.h"

#include <stdlib.h>
#include <string.h>

bool load_name_of(load_name *n, const char *path, const char *given, files_error *error)
{
    if (strchr(path, '\033'))
        cmd_print_plain();
    return load_name_find(n, path, given, error);
}

bool load_scenario(load *l, const char *path, feature_registry *registry)
{
    return load_text(l, path, NULL, load_features(registry));
}

int load_print_mistakes(const load *l)
{
    sim_text out = {0};
    const int code = load_add_mistakes(l, cmd_colour(stderr), &out);
    (void)fputs(out.at ? out.at : "", stderr);
    sim_text_free(&out);
    return code;
}

/* ---- finding ---------------------------------------------------------------------- */

int load_refuse(load_list *list, int code, const char *path, const char *hint,
                const char *format, ...)
{
    load_refusal refusal = {.path = sim_text_of(path), .code = code};
    SIM_TEXT_FORMAT_REST(&refusal.why, format);
    cmd_mistake(hint, "%s", refusal.why.at);
    SIM_LIST_ADD(&list->refused, refusal);
    return code;
}

void load_add_refusal(load_list *list, int code, const char *path, const char *why)
{
    const load_refusal refusal = {sim_text_of(path), sim_text_of(why), code};
    SIM_LIST_ADD(&list->refused, refusal);
}

static bool are_equal(const sim_text *a, const sim_text *b)
{
    return a->len == b->len && strcmp(a->at, b->at) == 0;
}

static bool list_has(const load_list *list, const load_name *name)
{
    for (size_t i = 0; i < list->n; i++)
        if (are_equal(&list->at[i].file, &name->file) &&
            are_equal(&list->at[i].root, &name->root) &&
            (!name->is_trace || are_equal(&list->at[i].path, &name->path)))
            return true;
    return false;
}

static const load_name *find_short_name(const load_list *list, const load_name *name)
{
    for (size_t i = 0; i < list->n; i++)
        if (are_equal(&list->at[i].short_name, &name->short_name))
            return &list->at[i];
    return NULL;
}

int load_list_add(load_list *list, load_name *name)
{
    if (list_has(list, name)) { /* named twice: run once */
        load_name_free(name);
        return CMD_OK;
    }
    const load_name *other = find_short_name(list, name);
    if (other) {
        load_refuse(list, CMD_USAGE, name->path.at,
                    name->is_trace || other->is_trace
                        ? "run them apart"
                        : "put them below one folder called 'scenarios', or run them apart",
                    "%s and %s would both write the trace %s", other->path.at, name->path.at,
                    name->short_name.at);
        load_name_free(name);
        return CMD_USAGE;
    }
    SIM_LIST_ADD(list, *name);
    return CMD_OK;
}

static int add_found(load_list *out, const char *path, const char *given, bool is_sweep)
{
    load_name name;
    files_error error;
    if (!load_name_of(&name, path, given, &error))
        return load_refuse(out, CMD_SYSTEM, path, NULL, "%s", error.text);
    name.is_in_sweep = is_sweep;
    return load_list_add(out, &name);
}

static int add_combinations(load_list *out, const char *path, const char *given,
                            const scenario_overrides *over)
{
    files_list paths = {0};
    int code = CMD_OK;
    const bool is_sweep = load_combinations(path, over, &paths);
    for (size_t i = 0; i < paths.n; i++)
        cmd_worsen(&code, add_found(out, paths.at[i], given, is_sweep));
    files_list_free(&paths);
    return code;
}

static bool refuse_trace(const char *path, load_list *list)
{
    if (!load_has_trace_ending(path) || !files_exists(path) || files_is_folder(path))
        return false;
    load_refuse(list, CMD_USAGE, path,
                "wavetank replay, run, shrink, render and docs --from take traces",
                "%s is a trace, not a scenario", path);
    return true;
}

static int find_under(const char *path, const scenario_overrides *over, load_list *out)
{
    files_list found = {0};
    files_error error;
    int code = CMD_OK;
    if (refuse_trace(path, out)) {
        code = CMD_USAGE;
    } else if (strcmp(path, "-") == 0 || load_combination_mark(path)) {
        files_list_add(&found, path);
    } else if (!files_walk(path, ".scenario", &found, &error)) {
        const char *corrected = guess_path(path);
        code = load_refuse(out, corrected ? CMD_USAGE : CMD_SYSTEM, path, corrected, "%s",
                           error.text);
    } else if (found.n == 0) {
        code = load_refuse(out, CMD_USAGE, path, "scenarios are files that end in .scenario",
                           "no scenario under %s", path);
    }
    for (size_t i = 0; i < found.n; i++)
        cmd_worsen(&code, add_combinations(out, found.at[i], path, over));
    files_list_free(&found);
    return code;
}

/* The catalogue is at hand in every folder: what begins with `scenarios` and is not here stands
 * beside the program. */
static bool is_of_catalogue(const char *path, sim_text *out)
{
    static const char catalogue[] = "scenarios";
    if (!sim_starts_with(path, catalogue) || files_exists(path))
        return false;
    sim_text installed = sim_text_formatted("share/wavetank/%s", path);
    const bool found = load_beside_program(
        path, installed.at, files_ends_in(path, ".scenario") ? NULL : ".scenario", out);
    sim_text_free(&installed);
    return found;
}

sim_text load_locate(const char *path)
{
    sim_text file = {0}, located = {0};
    const char *mark = load_combination_mark(path);
    load_source_path(path, &file);
    if (!is_of_catalogue(file.at, &located)) {
        sim_text_clear(&located);
        sim_text_put(&located, path);
    } else if (mark) {
        located.len = (size_t)(load_ending_of(located.at) - located.at);
        sim_text_put(&located, mark);
    }
    sim_text_free(&file);
    return located;
}

int load_find_overridden(char **paths, int n, const scenario_overrides *over, load_list *out)
{
    int code = CMD_OK;
    for (int i = 0; i < n; i++) {
        sim_text path = load_locate(paths[i]);
        cmd_worsen(&code, find_under(path.at, over, out));
        sim_text_free(&path);
    }
    return code;
}

int load_find(char **paths, int n, load_list *out)
{
    return load_find_overridden(paths, n, NULL, out);
}

void load_list_free(load_list *list)
{
    for (size_t i = 0; i < list->n; i++)
        load_name_free(&list->at[i]);
    for (size_t i = 0; i < list->refused.n; i++) {
        sim_text_free(&list->refused.at[i].path);
        sim_text_free(&list->refused.at[i].why);
    }
    free(list->refused.at);
    free(list->at);
    *list = (load_list){0};
}
