/* read_scenarios.c - reads the scenarios that every engine is given. */
#include "scenarios/lang/stepper.h"
#include "scenarios/search/flat_text.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "tools/wavetank/conformance/conformance.h"
#include "tools/wavetank/load/load.h"

#include <stdlib.h>
#include <string.h>

static void add_features(const scenario *s, files_list *features)
{
    uint32_t sections_n;
    const scenario_section *sections = scenario_sections(s, &sections_n);
    for (uint32_t i = 0; i < sections_n; i++) {
        for (uint32_t k = 0; k < sections[i].tests_n; k++) {
            sim_text primary = {0};
            sim_text_add(&primary, sections[i].tests[k], strcspn(sections[i].tests[k], "."));
            if (!files_list_has(features, primary.at))
                files_list_add(features, primary.at);
            sim_text_free(&primary);
        }
    }
}

/* `wavetank run` finds "scenarios/…" from every folder, unless another file has that path. */
static void name_scenario(const load_name *name, const char *catalogue, sim_text *out)
{
    sim_text here = {0}, source = {0};
    files_join(out, "scenarios", name->file.at);
    load_source_path(out->at, &source);
    const bool has_folder = files_absolute("scenarios", &here, &(files_error){0});
    const bool shadowed =
        has_folder && files_exists(source.at) && strcmp(here.at, catalogue) != 0;
    if (shadowed || strcmp(name->root.at, catalogue) != 0)
        sim_text_set(out, name->path.at);
    sim_text_free(&here);
    sim_text_free(&source);
}

/* Only the process of that engine can parse such a scenario. */
static bool names_engine(const load *file)
{
    for (uint32_t i = 0; i < file->diags.n; i++)
        if (file->diags.at[i].source &&
            scenario_find_line(file->diags.at[i].source, SCENARIO_NAMES_ENGINE))
            return true;
    return false;
}

static int add_scenario(conformance *c, const load_name *name, const char *catalogue)
{
    load file;
    const bool valid = load_scenario(&file, name->path.at, NULL);
    const int code = valid || names_engine(&file) ? CMD_OK : load_print_mistakes(&file);
    if (code == CMD_OK) {
        conformance_scenario *s = &c->scenarios[c->scenarios_n++];
        sim_text_put(&s->path, name->path.at);
        name_scenario(name, catalogue, &s->name);
        s->commands = valid ? (uint32_t)scenario_steps_n(file.scenario)
                            : search_count_commands(file.text.at);
        if (valid) {
            add_features(file.scenario, &s->features);
            add_features(file.scenario, &c->features);
        }
    }
    load_free(&file);
    return code;
}

/* The commands that expose a planted bug also expose the same bug in another engine.  A few
 * hundred random runs seldom reach these situations. */
static void add_trap(conformance *c, const char *path)
{
    load file;
    sim_text trap = {0}, flat = {0};
    search_lines lines = {0};
    if (load_scenario(&file, path, NULL)) { /* not in a build without planted bugs */
        scenario_flatten(file.scenario, &flat);
        search_lines_split(&lines, flat.at);
        for (size_t i = 0; i < lines.n; i++) {
            if (!(scenario_line_classes(lines.at[i]) & SCENARIO_NOT_REUSED))
                search_lines_copy(&lines, i, i + 1, &trap);
            if (scenario_line_classes(lines.at[i]) & SCENARIO_NAMES_NODES)
                sim_text_put(&trap, "tolerant\n");
        }
        search_add_waivers(&trap, c->waived);
        files_list_add(&c->traps, trap.at);
    }
    free(lines.at);
    sim_text_free(&flat);
    sim_text_free(&trap);
    load_free(&file);
}

int conformance_read_known(conformance *c, const char *const *folders, uint32_t folders_n)
{
    int code = known_find_files(folders, folders_n, &c->known_files);
    for (size_t i = 0; i < c->known_files.n && code == CMD_OK; i++) {
        files_list combinations = {0};
        load file;
        load_combinations(c->known_files.at[i], NULL, &combinations);
        if (!load_scenario(&file, combinations.at[0], NULL) && !names_engine(&file))
            code = load_print_mistakes(&file);
        load_free(&file);
        files_list_free(&combinations);
    }
    return code;
}

int conformance_read_scenarios(conformance *c, const char **paths, int paths_n)
{
    load_list list = {0};
    sim_text catalogue = sim_text_of("");
    const bool found =
        load_beside_program("scenarios", "share/wavetank/scenarios", ".scenario", &catalogue);
    int code;
    if (paths_n)
        code = load_find((char **)paths, paths_n, &list);
    else if (found)
        code = load_find(&catalogue.at, 1, &list);
    else
        code = cmd_system_failed(
            "the bundled scenarios are not beside the program; give --scenarios");
    c->scenarios = sim_alloc((list.n + 1) * sizeof *c->scenarios);
    for (size_t i = 0; i < list.n; i++)
        if (paths_n || !sim_starts_with(list.at[i].file.at, "bugs/"))
            cmd_worsen(&code, add_scenario(c, &list.at[i], catalogue.at));
        else
            add_trap(c, list.at[i].path.at);
    c->seeds_from = c->scenarios_n + c->traps.n;
    c->runs_n = c->seeds_from + c->seeds_n;
    SIM_SORT(c->features.at, c->features.n, sim_order_of_strings);
    load_list_free(&list);
    sim_text_free(&catalogue);
    return code;
}
