/* cmd_features.c - `wavetank features`: the tree, one feature, the matrix, the untested ones.
 */
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/load/load.h"
#include <string.h>

enum { CHECK, MATRIX, CSV, FEATURES, SCENARIOS };

static const cmd_option options[] = {
    [CHECK] = {"check", 0, NULL,
               "print the matrix, errors, and features that no scenario tests"},
    [MATRIX] = {"matrix", 0, NULL, "print which scenario tests or uses which feature"},
    [CSV] = {"csv", 0, NULL, "the matrix as CSV: feature,scenario,relation"},
    [FEATURES] = {"features", 0, "DIR",
                  "the folder of features (default: located automatically)"},
    [SCENARIOS] = {"scenarios", 0, "DIR", "the scenarios (default: beside the features)",
                   .repeats = CMD_ONCE},
    {0},
};

static void add_use(feature_registry *registry, const load_name *scenario_name,
                    const char *name, bool tests)
{
    (void)load_feature(registry, name); /* a built-in one counts once it is named */
    feature_use(registry, scenario_name->short_name.at, name, tests);
}

static void add_scenario(feature_registry *registry, const load_name *name, scenario *s)
{
    feature_scenario(registry, name->short_name.at);
    uint32_t n = 0;
    const scenario_section *sections = scenario_sections(s, &n);
    for (uint32_t i = 0; i < n; i++) {
        for (uint32_t k = 0; k < sections[i].uses_n; k++)
            add_use(registry, name, sections[i].uses[k], false);
        for (uint32_t k = 0; k < sections[i].tests_n; k++)
            add_use(registry, name, sections[i].tests[k], true);
    }
}

/* Scenarios with mistakes are reported, and counted as far as they were understood. */
static int add_scenarios(feature_registry *registry, char *folder)
{
    load_list list = {0};
    int code = load_find(&folder, 1, &list);
    for (size_t i = 0; i < list.n; i++) {
        load l;
        if (load_scenario(&l, list.at[i].path.at, NULL)) {
            if (*scenario_combination(l.scenario)) /* all combinations count as their file */
                *strrchr(list.at[i].short_name.at, '@') = '\0';
            add_scenario(registry, &list.at[i], l.scenario);
        } else {
            cmd_worsen(&code, load_print_mistakes(&l));
        }
        load_free(&l);
    }
    load_list_free(&list);
    return code;
}

/* The folder of scenarios stands beside the folder of features. */
static int find_scenarios(feature_registry *registry, const char *given,
                          const sim_text *features)
{
    sim_text folder = {0};
    int code = CMD_OK;
    if (given) {
        sim_text_put(&folder, given);
    } else {
        const char *slash = strrchr(features->at, '/');
        sim_text_add(&folder, features->at, slash ? (size_t)(slash - features->at) + 1 : 0);
        sim_text_put(&folder, "scenarios");
    }
    if (given || files_is_folder(folder.at))
        code = add_scenarios(registry, folder.at);
    else
        cmd_message("features: no scenarios: there is no folder %s", folder.at);
    sim_text_free(&folder);
    return code;
}

/* Below a primary, or below a branch that is none itself. */
static bool is_below(const feature *f, const char *name)
{
    const size_t len = strlen(name);
    return strncmp(f->name, name, len) == 0 && f->name[len] == '.';
}

static bool speaks_of(const feature *f, const char *word)
{
    return strcasestr(f->name, word) || strcasestr(f->summary, word);
}

static bool show_those(const feature_registry *registry,
                       bool (*are)(const feature *f, const char *word), const char *word,
                       sim_text *out)
{
    bool any = false;
    uint32_t n;
    const feature *all = feature_list(registry, &n);
    for (uint32_t i = 0; i < n; i++) {
        if (!are(&all[i], word))
            continue;
        sim_text_format(out, "%s: %s\n", all[i].name, all[i].summary);
        any = true;
    }
    return any;
}

static int show(feature_registry *registry, const char *name, sim_text *out)
{
    const feature *f = feature_find(registry, name);
    const feature_problem *problem = f ? NULL : feature_problem_of(registry, name);
    if (problem)
        return cmd_mistake(problem->hint, "features: the feature '%s' cannot be used: %s", name,
                           feature_problem_text(registry, problem));
    f = f ? f : feature_find(load_built_in_features(), name);
    if (f) {
        feature_show(f, out);
        feature_show_scenarios(registry, f, out);
        return CMD_OK;
    }
    if (*name && (show_those(registry, is_below, name, out) ||
                  show_those(registry, speaks_of, name, out)))
        return CMD_OK;
    return cmd_mistake(cmd_hint_near(feature_nearest(registry, name), "see: wavetank features"),
                       "features: there is no feature '%s'", name);
}

static int check(feature_registry *registry, bool colour, sim_text *out)
{
    feature_audit audit = feature_check(registry, colour, out);
    return audit.errors > 0 ? CMD_USAGE : CMD_OK; /* an untested feature is no mistake */
}

static int show_all(feature_registry *registry, const cmd_args *args, sim_text *out)
{
    bool colour = cmd_colour(stdout);
    int code = CMD_OK;
    for (int i = 0; i < args->rest_n; i++) {
        if (i > 0)
            sim_text_char(out, '\n');
        cmd_worsen(&code, show(registry, args->rest[i], out));
    }
    if (args->value[CSV])
        feature_matrix_csv(registry, out);
    else if (args->value[MATRIX] || args->value[CHECK])
        feature_matrix(registry, colour, out);
    if (args->value[CHECK])
        cmd_worsen(&code, check(registry, colour, out));
    if (args->rest_n == 0 && !args->value[CSV] && !args->value[MATRIX] && !args->value[CHECK])
        feature_tree(registry, colour, out);
    return code;
}

static int action(const cmd_args *args)
{
    files_error error;
    sim_text found = {0}, out = {0};
    feature_registry *registry = load_registry(args->value[FEATURES], &found, &error);
    if (!registry) {
        cmd_message("%s", error.text);
        sim_text_free(&found);
        return CMD_SYSTEM;
    }
    int code = find_scenarios(registry, args->value[SCENARIOS], &found);
    const bool shows_one = args->rest_n == 1 && (feature_find(registry, args->rest[0]) ||
                                                 feature_problem_of(registry, args->rest[0]));
    if (!args->value[CHECK] && !shows_one)
        load_print_feature_problems(registry);
    cmd_worsen(&code, show_all(registry, args, &out));
    if (out.at)
        fputs(out.at, stdout);
    feature_registry_free(registry);
    sim_text_free(&found);
    sim_text_free(&out);
    return code;
}

const cmd cmd_features = {
    .name = "features",
    .summary = "list the features and the scenarios that test them",
    .usage = "[OPTIONS] [NAME…]",
    .text =
        "Lists the parts of Raft, such as leader election, which scenarios can name with "
        "'tests' and 'uses'. With a feature's NAME, it prints its description and the "
        "scenarios that test or use it. With any other word, it lists the features that "
        "mention it.",
    .examples =
        "wavetank features\tlist all features\n"
        "wavetank features log_replication.conflict_resolution\tdescribe one of them\n"
        "wavetank features conflict\tlist those that mention conflicts\n"
        "wavetank features --matrix\tsee which scenario tests what\n"
        "wavetank features --check\tthe matrix, errors (exit code 2), and features that no "
        "scenario tests\n",
    .options = options,
    .main_options = "check matrix csv",
    .action = action,
};
