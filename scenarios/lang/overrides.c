/* overrides.c - options that a caller sets in place of the scenario's. */
#include "scenarios/lang/arguments.h"

#include <stdio.h>
#include <string.h>

const char *lang_overridden(const scenario_overrides *o, const char *name, size_t len)
{
    for (uint32_t i = o->options_n; i--;)
        if (strncmp(o->options[i], name, len) == 0 && o->options[i][len] == '=')
            return o->options[i] + len + 1;
    return NULL;
}

static void suggest_option(const char *name, sim_error *error)
{
    const char *names[LANG_OPTIONS_MAX];
    size_t n = 0;
    for (; sim_option_table[n].name; n++)
        names[n] = sim_option_table[n].name;
    const char *near = sim_text_nearest(name, names, n);
    if (lang_is_in(names, (uint32_t)n, name))
        snprintf(error->hint, sizeof error->hint, "see 'wavetank help %s'", name);
    else if (near)
        snprintf(error->hint, sizeof error->hint, "did you mean '%s'?", near);
    else
        snprintf(error->hint, sizeof error->hint, "'wavetank help option' lists the options");
}

bool scenario_override_options(const scenario_overrides *o, sim_options *options,
                               sim_error *error)
{
    const char *wrong = NULL;
    for (uint32_t i = 0; i < o->options_n && !wrong; i++) {
        const char *setting = o->options[i];
        const size_t len = strcspn(setting, "=");
        sim_text why = {0};
        sim_text name = sim_text_formatted("%.*s", (int)len, setting);
        wrong = setting[len] ? sim_options_set(options, name.at, setting + len + 1, &why)
                             : "write NAME=VALUE, such as pre_vote=on";
        if (wrong) {
            snprintf(error->text, sizeof error->text, "%.*s: %.*s", SIM_SHORTENED(setting, 100),
                     SIM_SHORTENED(wrong, 300));
            suggest_option(name.at, error);
        }
        sim_text_free(&name);
        sim_text_free(&why);
    }
    return !wrong;
}
