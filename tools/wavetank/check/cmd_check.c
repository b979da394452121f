/* cmd_check.c - `wavetank check`: mistakes in scenarios, features and traces. */
#include "sim/sim.h"
#include "tools/wavetank/check/check_engine.h"
#include "tools/wavetank/check/check_trace.h"
#include "tools/wavetank/check/fix.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/load/given_engines.h"
#include "tools/wavetank/load/waivers.h"
#include <inttypes.h>
#include <string.h>

enum { FEATURES, FIX, QUIET, WAIVE, ENGINE };
enum { CHECK_FEATURE_BYTES_MAX = 1 << 20 };

static const cmd_option options[] = {
    [FEATURES] = {"features", 0, "DIR",
                  "the folder of features (default: located automatically)"},
    [FIX] = {"fix", 0, NULL, "correct the mistakes in scenarios that have only one meaning"},
    [QUIET] = {"quiet", 'q', NULL, "print only mistakes"},
    [WAIVE] = WAIVE_OPTION,
    OUTSIDE_OPTIONS_FOR_MANY(ENGINE),
    {0},
};

typedef struct checks {
    feature_registry *registry; /* NULL: none was found */
    sim_text features;          /* the folder that --features named, from the root */
    given_engines *engines;
    bool quiet, fixes;
    uint64_t files, bad, corrected;
} checks;

static int check_scenario(checks *c, const char *path)
{
    bool has_changed = false;
    const int fixed = c->fixes ? check_fix(path, c->registry, c->quiet, &has_changed) : CMD_OK;
    if (fixed != CMD_OK)
        return fixed;
    c->corrected += has_changed;
    load l;
    (void)load_scenario(&l, path, c->registry); /* its mistakes are printed below */
    if (l.scenario)
        given_engines_note_use(c->engines, scenario_config(l.scenario)->engine);
    const int code = load_print_mistakes(&l);
    load_free(&l);
    return code;
}

/* A feature is named by its path below the folder of features; NULL: this is none, but a page
 * about something. */
static const char *feature_name(const checks *c, const char *absolute)
{
    const char *below = NULL, *named = c->features.len ? c->features.at : NULL;
    for (const char *at = absolute; (at = strstr(at, "/features/")) != NULL; at++)
        below = at + strlen("/features/");
    if (named && strncmp(absolute, named, c->features.len) == 0 &&
        absolute[c->features.len] == '/')
        below = absolute + c->features.len + 1;
    return below && strchr(below, '/') ? below : NULL;
}

static int check_feature(const char *path, const char *name)
{
    sim_text text = {0};
    files_error error;
    if (!files_read(path, CHECK_FEATURE_BYTES_MAX, &text, &error)) {
        cmd_message("%s", error.text);
        sim_text_free(&text);
        return CMD_SYSTEM;
    }
    feature_registry *registry = feature_registry_new();
    bool good = load_add_feature(registry, name, &text);
    uint32_t n = 0;
    const feature_problem *problems = feature_problems(registry, &n);
    for (uint32_t i = 0; i < n; i++) {
        fprintf(stderr, "%s:%u: error: %s\n", path, problems[i].line ? problems[i].line : 1,
                problems[i].text);
        if (problems[i].hint)
            fprintf(stderr, "          = %s\n", problems[i].hint);
    }
    feature_registry_free(registry);
    sim_text_free(&text);
    return good && n == 0 ? CMD_OK : CMD_USAGE;
}

static const char kinds[] =
    "files end in .scenario or .trace.jsonl, or in .md in a folder of 'features'";

/* `import --out` accepts any name. */
static bool begins_like_trace(const char *path)
{
    static const char opening[] = "{\"format\":\"wavetank-";
    char start[sizeof opening] = "";
    FILE *file = files_irregular_kind(path) ? NULL : fopen(path, "rb");
    if (!file)
        return false;
    const size_t n = fread(start, 1, strlen(opening), file);
    fclose(file);
    return n && strcmp(start, opening) == 0;
}

/* The reader says best what is wrong with these, also with x.trace.jsonl.xz. */
static bool may_be_trace(const char *path)
{
    return strcmp(path, "-") == 0 || files_ends_in(path, ".gz") || strstr(path, ".jsonl.") ||
           files_ends_in(path, ".json") || files_ends_in(path, ".ndjson") ||
           begins_like_trace(path);
}

static int check_file(checks *c, const char *path, bool named)
{
    int code = CMD_OK;
    sim_text absolute = {0};
    files_error error;
    const char *name = files_ends_in(path, ".md") && files_absolute(path, &absolute, &error)
                           ? feature_name(c, absolute.at)
                           : NULL;
    bool known = true;
    if (load_is_scenario(path))
        code = check_scenario(c, path);
    else if (load_has_trace_ending(path) || (named && may_be_trace(path)))
        code = check_trace(path, c->quiet);
    else if (name)
        code = check_feature(path, name);
    else
        known = false;
    sim_text_free(&absolute);
    if (!known && named) {
        code = cmd_mistake(kinds, "check: %s is no scenario, trace or feature", path);
    }
    c->files += known || named;
    c->bad += code != CMD_OK;
    return code;
}

static int check_path(checks *c, const char *path)
{
    files_list found = {0};
    files_error error;
    if (strcmp(path, "-") == 0)
        return check_file(c, path, true);
    if (!files_walk(path, "", &found, &error)) {
        cmd_message("%s", error.text);
        files_list_free(&found);
        return CMD_SYSTEM;
    }
    int code = CMD_OK;
    bool named = !files_is_folder(path);
    const uint64_t before = c->files;
    for (size_t i = 0; i < found.n; i++)
        cmd_worsen(&code, check_file(c, found.at[i], named));
    if (c->files == before)
        code =
            cmd_mistake(kinds, "check: there is no scenario, trace or feature below %s", path);
    files_list_free(&found);
    return code;
}

static int check_paths(const cmd_args *args, given_engines *engines)
{
    files_error error;
    checks c = {.registry = load_registry_on_demand(args->value[FEATURES], NULL, &error),
                .engines = engines,
                .quiet = args->value[QUIET] != NULL,
                .fixes = args->value[FIX] != NULL};
    if (!c.registry) {
        cmd_message("%s", error.text);
        if (args->value[FEATURES])
            return CMD_SYSTEM;
    }
    if (args->value[FEATURES] && !files_absolute(args->value[FEATURES], &c.features, &error)) {
        cmd_message("%s", error.text);
        feature_registry_free(c.registry);
        return CMD_SYSTEM;
    }
    int code = CMD_OK;
    for (int i = 0; i < args->rest_n; i++) {
        sim_text path = load_locate(args->rest[i]);
        cmd_worsen(&code, check_path(&c, path.at));
        sim_text_free(&path);
    }
    cmd_worsen(&code, given_engines_refuse_unused(engines, "check"));
    if (!c.quiet) {
        printf("%" PRIu64 " file%s checked, ", c.files, sim_plural(c.files));
        if (c.fixes)
            printf("%" PRIu64 " corrected, ", c.corrected);
        printf("%" PRIu64 " with mistakes\n", c.bad);
    }
    if (c.registry)
        feature_registry_free(c.registry);
    sim_text_free(&c.features);
    return code;
}

static int action(const cmd_args *args)
{
    if (args->rest_n == 0 && (!args->value[ENGINE] || args->value[FIX]))
        return cmd_mistake("for example: wavetank check scenarios features",
                           "check: name files or folders");
    if (args->value[WAIVE] && args->rest_n)
        return cmd_mistake("a trace has the waivers of its run, and a scenario has 'option waive'",
                           "check: --waive needs --engine, and no path");
    const char *names[CMD_GIVEN_MAX];
    if (args->rest_n == 0 && cmd_values(args, ENGINE, names) > 1)
        return cmd_mistake("run the command once for each",
                           "check: --engine is given twice, as '%s' and as '%s'", names[0],
                           names[1]);
    check_waivers waived;
    if (!waivers_given("check", args, WAIVE, &waived))
        return CMD_USAGE;
    given_engines engines = {0};
    int code = given_engines_load(&engines, "check", args, ENGINE, NULL);
    if (code == CMD_OK && args->rest_n)
        code = check_paths(args, &engines);
    else if (code == CMD_OK)
        code = check_engine(given_engines_last(&engines), args->value[ENGINE], args->value[QUIET],
                            waived);
    given_engines_free(&engines);
    return code;
}

const cmd cmd_check = {
    .name = "check",
    .summary = "check scenarios, features and traces, or an adapter (--engine)",
    .usage = "[OPTIONS] [PATH…]",
    .text =
        "Finds the mistakes in scenarios without running them, and checks traces against "
        "Raft's safety properties. With --engine and no path, it checks that your own Raft is "
        "correctly connected to Wavetank.\n\n"
        "Parses .scenario files, checks .jsonl traces against every invariant, and reads .md "
        "files in a 'features' folder as features. Folders are searched for all three. Every "
        "mistake is reported. The exit code is 1 when an invariant is violated, and 2 when "
        "there are mistakes. Warnings, which mark what is probably unintended, leave it at 0. "
        "A trace that ends stuck gets the paragraph 'Why it waits'.\n\n"
        "--fix changes the scenarios, prints the difference, and reports what remains. It "
        "corrects spelling, other names of commands, conditions and options, units, quotes, arrows "
        "and commas in declarations, and inserts the 'spare' that an 'add' needs. While a "
        "declaration is wrong, it corrects no other line. Comments, indentation and line ends stay.\n\n"
        "With --engine and no path, it checks the engine: it exercises each declared "
        "capability, and explains what is wrong with the answers. Reports that contradict "
        "each other or the request are told apart from broken rules of Raft "
        "(docs/library/engines.md).",
    .examples =
        "wavetank check scenarios\tcheck all scenarios in that folder\n"
        "wavetank check --fix first.scenario\tcorrect a first draft\n"
        "wavetank check x.trace.jsonl\tcheck a trace, or a recording from another program\n"
        "wavetank check --engine \"python3 main.py\"\tcheck the adapter of your own Raft\n",
    .options = options,
    .main_options = "fix quiet engine",
    .action = action,
};
