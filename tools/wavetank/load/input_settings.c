/* input_settings.c - see input_settings.h. */
#include "tools/wavetank/load/input_settings.h"
#include "sim/builds.h"

/* Whether the options exist, and the engine can have them. */
static int check_options(const input_settings *s, const sim_engine *engine)
{
    sim_options values;
    sim_error error = {0};
    sim_options_default(&values);
    if (!scenario_override_options(&s->over, &values, &error))
        return cmd_mistake(error.hint, "%s: --option %s", s->command, error.text);
    const sim_need need = sim_options_beyond(&values, engine);
    const char *lack = sim_engine_cannot(engine, need);
    if (!lack)
        return CMD_OK;
    return cmd_mistake("leave that option out", "%s: --option: the engine '%s' cannot %s%s",
                       s->command, engine->name, lack, sim_builds_lacking(engine, need));
}

static int read_overrides(input_settings *s, const cmd_args *args, int first)
{
    const char *seed = args->value[first + INPUT_SEED];
    if ((seed && !cmd_number("seed", seed, 0, UINT64_MAX, &s->seed)) ||
        !bugs_given(s->command, args, first + INPUT_BUG, &s->bugs) ||
        !waivers_given(s->command, args, first + INPUT_WAIVE, &s->waived))
        return CMD_USAGE;
    s->over = (scenario_overrides){
        .seed = seed ? &s->seed : NULL,
        .bugs = s->bugs.names,
        .bugs_n = s->bugs.n,
        .options = s->options,
        .options_n = cmd_values(args, first + INPUT_OPTION, s->options),
        .keep_going = args->value[first + INPUT_KEEP_GOING] != NULL,
    };
    if (s->waived) { /* --waive has taken one of the CMD_GIVEN_MAX places, so there is room */
        waivers_put_override(s->waived, &s->waiver);
        s->options[s->over.options_n++] = s->waiver.at;
    }
    return CMD_OK;
}

int input_settings_read(input_settings *s, const cmd_args *args, int first)
{
    int code = given_engines_load(&s->engines, s->command, args, first + INPUT_ENGINE,
                                  args->value[first + INPUT_AGAINST]);
    if (code == CMD_OK)
        code = read_overrides(s, args, first);
    if (code != CMD_OK || !s->over.options_n)
        return code;
    if (!s->engines.n)
        return check_options(s, &sim_engine_native);
    for (uint32_t i = 0; i < s->engines.n && code == CMD_OK; i++)
        code = check_options(s, s->engines.at[i].engine);
    return code;
}

void input_settings_free(input_settings *s)
{
    given_engines_free(&s->engines);
    sim_text_free(&s->waiver);
}

const char *input_settings_change(const input_settings *s)
{
    if (s->over.seed)
        return "seed";
    if (s->over.bugs_n)
        return "bug";
    if (s->waived)
        return "waive";
    if (s->over.options_n)
        return "option";
    return s->over.keep_going ? "keep-going" : NULL;
}
