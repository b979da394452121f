/* given_engines.c - see given_engines.h. */
#include "tools/wavetank/load/given_engines.h"
#include "sim/os/os.h"
#include "tools/wavetank/load/mixed_builds.h"

#include <string.h>

int given_engines_add(given_engines *engines, const char *command, const char *what)
{
    outside_switch(&sim_engine_native);
    const int code = outside_use_option(command, "engine", what);
    if (code != CMD_OK)
        return code;
    const sim_engine *engine = sim_engine_used();
    sim_text words = sim_text_of(" --engine ");
    cmd_shell_word(what, &words);
    engines->at[engines->n++] = (given_engine){
        .engine = engine,
        .what = what,
        .label = engine->name,
        .options = sim_arena_keep(&engines->arena, &words),
    };
    return CMD_OK;
}

static int add_given(given_engines *engines, const char *command, const char *what)
{
    const int code = given_engines_add(engines, command, what);
    if (code != CMD_OK)
        return code;
    given_engine *added = &engines->at[engines->given_n++];
    for (given_engine *earlier = engines->at; earlier < added; earlier++) {
        if (strcmp(earlier->what, what) == 0)
            return cmd_mistake(NULL, "%s: --engine %s is given twice", command, what);
        if (strcmp(earlier->engine->name, added->engine->name) == 0) {
            earlier->label = earlier->what;
            added->label = what;
        }
    }
    sim_text_put(&engines->options, added->options);
    return CMD_OK;
}

static int mix(given_engines *engines, const char *command)
{
    const int code = mixed_builds_use(command, engines->old);
    if (code != CMD_OK)
        return code;
    mixed_builds_put_option(engines->old, &engines->options);
    engines->at->engine = sim_engine_used();
    engines->at->options = engines->options.at;
    return CMD_OK;
}

/* Of two engines with one name, the later one gets it. */
static void register_names(const given_engines *engines)
{
    for (uint32_t i = engines->n; i-- > 0;)
        (void)sim_engine_use(engines->at[i].engine);
    (void)sim_engine_use(given_engines_last(engines));
}

int given_engines_load(given_engines *engines, const char *command, const cmd_args *args,
                       int option, const char *old)
{
    const char *given[CMD_GIVEN_MAX];
    const uint32_t n = cmd_values(args, option, given);
    if (old && n > 1)
        return cmd_mistake("give one pair of builds at a time",
                           "%s: --against takes one --engine", command);
    uint32_t plugins = 0;
    for (uint32_t i = 0; i < n; i++)
        plugins += outside_names_plugin(given[i]);
    if (old || plugins > 1)
        os_separate_libraries();
    engines->old = old;
    int code = outside_read_settings(command, args, option);
    for (uint32_t i = 0; i < n && code == CMD_OK; i++)
        code = add_given(engines, command, given[i]);
    if (code == CMD_OK && old)
        return mix(engines, command);
    register_names(engines);
    return code;
}

void given_engines_free(given_engines *engines)
{
    sim_text_free(&engines->options);
    sim_arena_free(&engines->arena);
}

const sim_engine *given_engines_last(const given_engines *engines)
{
    return engines->given_n ? engines->at[engines->given_n - 1].engine : &sim_engine_native;
}

void given_engines_note_use(given_engines *engines, const sim_engine *used)
{
    for (uint32_t i = 0; i < engines->n; i++)
        engines->at[i].is_used |= engines->at[i].engine == used;
}

void given_engines_note_uses(given_engines *engines, const load_list *scenarios)
{
    for (size_t i = 0; engines->given_n > 1 && i < scenarios->n; i++) {
        load file;
        (void)load_scenario(&file, scenarios->at[i].path.at, NULL);
        if (file.scenario)
            given_engines_note_use(engines, scenario_config(file.scenario)->engine);
        load_free(&file);
    }
}

int given_engines_refuse_unused(const given_engines *engines, const char *command)
{
    for (uint32_t i = 0; engines->given_n > 1 && i < engines->given_n; i++)
        if (!engines->at[i].is_used)
            return cmd_mistake(
                "give one --engine at a time; a scenario without an `engine` line "
                "uses only the last",
                "%s: no scenario would run on --engine %s", command, engines->at[i].what);
    return CMD_OK;
}
