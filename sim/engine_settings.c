/* engine_settings.c - see engine_settings.h. */
#include "sim/engine_settings.h"
#include "sim/engine_modes.h"

#include <stdio.h>
#include <string.h>

enum { WORD_BYTES = 64 };

static const char separator[] = " if ";

static bool is_option(const char *name)
{
    const sim_option_info *row = sim_option_table;
    while (row->name && strcmp(row->name, name) != 0)
        row++;
    return row->name != NULL;
}

/* Appends the setting without its condition.  False: braces hold no option's name. */
static bool expand(const char *setting, const sim_options *options, sim_text *out)
{
    const char *condition = strstr(setting, separator);
    const char *end = condition ? condition : setting + strlen(setting);
    for (const char *at = setting; at < end; at++) {
        if (*at != '{') {
            sim_text_char(out, *at);
            continue;
        }
        char name[WORD_BYTES];
        const size_t len = strcspn(++at, "}");
        snprintf(name, sizeof name, "%.*s", (int)len, at);
        at += len;
        if (at >= end || !is_option(name))
            return false;
        sim_options_get(options, name, out);
    }
    return true;
}

/* Sets *applies by the setting's condition.  False: that is malformed. */
static bool test_condition(const char *setting, const sim_options *options, bool *applies)
{
    const char *condition = strstr(setting, separator);
    *applies = true;
    if (!condition)
        return true;
    condition += strlen(separator);
    char name[WORD_BYTES];
    const size_t len = strcspn(condition, "!=");
    snprintf(name, sizeof name, "%.*s", (int)len, condition);
    const bool negated = condition[len] == '!';
    const char *equals = condition + len + negated;
    /* Values are compared as the options print them, so 1024 equals 1KiB. */
    sim_options other = *options;
    sim_text actual = {0}, wanted = {0};
    const bool valid = *equals == '=' && !sim_options_set(&other, name, equals + 1, &wanted);
    if (valid) {
        sim_options_get(options, name, &actual);
        sim_options_get(&other, name, &wanted);
        const bool equal = strcmp(name, "modes") == 0 ? sim_modes_include(actual.at, wanted.at)
                                                      : strcmp(actual.at, wanted.at) == 0;
        *applies = equal != negated;
    }
    sim_text_free(&actual);
    sim_text_free(&wanted);
    return valid;
}

static const char *mistake_in(const char *setting)
{
    sim_options options;
    sim_options_default(&options);
    const size_t name_len = strcspn(setting, "=");
    const char *condition = strstr(setting, separator);
    if (!name_len || !setting[name_len] || (condition && condition < setting + name_len))
        return "it does not begin with NAME=";
    bool applies;
    if (!test_condition(setting, &options, &applies))
        return "its condition is not OPTION=VALUE or OPTION!=VALUE with a scenario's option";
    sim_text text = {0};
    const bool expands = expand(setting, &options, &text);
    sim_text_free(&text);
    return expands ? NULL : "its braces do not hold the name of a scenario's option";
}

bool sim_engine_settings_check(const sim_engine *e, sim_text *mistake)
{
    for (const char *const *setting = e->settings; setting && *setting; setting++) {
        const char *why = mistake_in(*setting);
        if (why) {
            sim_text_format(mistake, "the setting '%s' is wrong: %s", *setting, why);
            return false;
        }
    }
    return true;
}

static bool applies(const char *setting, const sim_options *options)
{
    bool result = !strstr(setting, separator) && !strchr(setting, '{');
    if (options)
        test_condition(setting, options, &result);
    return result;
}

static bool is_overridden(const sim_engine *e, size_t i, const sim_options *options)
{
    const size_t name_len = strcspn(e->settings[i], "=") + 1;
    for (size_t earlier = 0; earlier < i; earlier++)
        if (strncmp(e->settings[earlier], e->settings[i], name_len) == 0 &&
            (!options || applies(e->settings[earlier], options)))
            return true;
    return false;
}

void sim_engine_describe(const sim_engine *e, const sim_options *options, sim_text *out)
{
    sim_text_put(out, e->name);
    if (e->version && *e->version)
        sim_text_format(out, " %s", e->version);
    const char *before = " with ";
    for (size_t i = 0; e->settings && e->settings[i]; i++) {
        if (applies(e->settings[i], options) && !is_overridden(e, i, options)) {
            sim_text_put(out, before);
            expand(e->settings[i], options, out);
            before = ", ";
        }
    }
}

void sim_engine_explain_modes(const sim_engine *e, const sim_options *options, sim_text *out)
{
    static const char on_mode[] = " if modes=";
    for (const char *const *setting = e->settings; setting && *setting; setting++) {
        const char *condition = strstr(*setting, on_mode);
        const char *mode = condition ? condition + strlen(on_mode) : NULL;
        if (mode && applies(*setting, options) && !sim_modes_on(e, mode)) {
            sim_text_format(out, "; the mode '%s' needs ", mode);
            expand(*setting, options, out);
        }
    }
}

bool sim_library_name_is_valid(const char *name)
{
    const size_t len = strlen(name);
    bool printable = len > 0 && len <= SIM_LIBRARY_NAME_BYTES;
    for (size_t at = 0; at < len && printable;)
        at += sim_text_next(name + at, len - at, &printable);
    return printable;
}

bool sim_engine_sometimes_check(const sim_engine *engine, sim_text *mistake)
{
    const char *const *names = engine->sometimes;
    for (size_t i = 0; names && names[i]; i++) {
        size_t first = 0;
        while (strcmp(names[first], names[i]) != 0)
            first++;
        if (i == SIM_SOMETIMES_MAX)
            sim_text_format(mistake, "'sometimes' has more than %d names", SIM_SOMETIMES_MAX);
        else if (!sim_library_name_is_valid(names[i]))
            sim_text_format(mistake, "name %zu of 'sometimes' is invalid. %s", i + 1,
                            SIM_LIBRARY_NAME_HINT);
        else if (first < i)
            sim_text_format(mistake, "'sometimes' has '%s' twice", names[i]);
        else
            continue;
        return false;
    }
    return true;
}
