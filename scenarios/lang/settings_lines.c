/* settings_lines.c - see settings_lines.h. */
#include "scenarios/lang/settings_lines.h"
#include "scenarios/lang/commands/commands.h"
#include "scenarios/lang/editor.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/input.h"
#include "sim/checker/waivers.h"

#include <inttypes.h>
#include <string.h>

scenario_settings scenario_settings_of(const scenario *s, const scenario_overrides *over)
{
    return (scenario_settings){.engine = s->config.engine->name, .over = *over, .parsed = s};
}

static bool has_word(const scenario_line *line, uint32_t at, const char *word)
{
    return at < line->words_n && strcmp(line->words[at].text, word) == 0;
}

/* second: NULL for any. */
static bool has_line(const scenario_outline *outline, const char *first, const char *second)
{
    for (size_t i = 0; i < outline->lines_n; i++)
        if (has_word(&outline->lines[i], 0, first) &&
            (!second || has_word(&outline->lines[i], 1, second)))
            return true;
    return false;
}

bool scenario_settings_replace(const scenario_settings *settings, const scenario_line *line)
{
    if (line->words_n < 2)
        return false;
    const bool is_with = has_word(line, 0, "with");
    if (has_word(line, is_with ? 1 : 0, "seed"))
        return settings->over.seed != NULL;
    const char *name = line->words[1].text;
    return (is_with || has_word(line, 0, "option")) &&
           lang_overridden(&settings->over, name, strlen(name));
}

/* The built-in Raft is the default, so its scenarios can still run on any engine. */
static void put_engine(const char *engine, sim_text *out)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./+";
    sim_text name = sim_text_formatted("%.*s", (int)strcspn(engine, " "), engine);
    sim_text quoted = {0};
    if (name.at[strspn(name.at, plain)])
        scenario_write_quoted("engine", name.at, &quoted);
    else if (name.len && strcmp(name.at, sim_engine_native.name) != 0)
        sim_text_format(out, "engine %s\n", name.at);
    for (size_t i = 0; i < quoted.len; i++) {
        if (quoted.at[i] == '$')
            sim_text_char(out, '\\');
        sim_text_char(out, quoted.at[i]);
    }
    sim_text_free(&name);
    sim_text_free(&quoted);
}

static void put_options(const scenario_settings *settings, sim_text *out)
{
    for (const sim_option_info *option = sim_option_table; option->name; option++) {
        const char *value =
            lang_overridden(&settings->over, option->name, strlen(option->name));
        const char *quote = strcmp(option->kind, "words") == 0 ? "\"" : "";
        if (value && strcmp(option->name, "waive") == 0) { /* it adds to the scenario's own */
            sim_options all = settings->parsed->config.options;
            scenario_override_options(&settings->over, &all, &(sim_error){0});
            check_waivers_put_line(all.waive, out);
        } else if (value) {
            sim_text_format(out, "option %s %s%s%s\n", option->name, quote, value, quote);
        }
    }
}

static void put_bugs(const scenario_settings *settings, const scenario_outline *outline,
                     sim_text *out)
{
    const scenario *s = settings->parsed;
    const char *const *bugs = settings->over.bugs;
    for (uint32_t i = 0; i < settings->over.bugs_n; i++) {
        const bool is_own = s ? lang_is_in(s->bugs, (uint32_t)s->bugs_n, bugs[i])
                              : has_line(outline, "bug", bugs[i]);
        if (!is_own && !lang_is_in(bugs, i, bugs[i]))
            sim_text_format(out, "bug %s\n", bugs[i]);
    }
}

/* The last of the set-up lines that begin with `cluster`.  If a definition makes the cluster,
 * those at the beginning of the text count. */
static uint32_t end_of_setup(const scenario_outline *outline)
{
    const scenario_line *line = outline->lines;
    const scenario_line *const end = line + outline->lines_n;
    for (const scenario_line *it = line; it < end; it++)
        if (it->top == it->number && has_word(it, has_word(it, 0, "with") ? 1 : 0, "cluster"))
            line = it;
    uint32_t last = 0;
    for (; line < end && scenario_is_setup(scenario_head_of(line->start)); line++)
        last = line->last_number;
    return last;
}

uint32_t scenario_settings_lines(const scenario_settings *settings,
                                 const scenario_outline *outline, sim_text *out)
{
    sim_text_put(out, "");
    if (settings->engine && !has_line(outline, "engine", NULL))
        put_engine(settings->engine, out);
    put_options(settings, out);
    if (settings->over.seed)
        sim_text_format(out, "seed %" PRIu64 "\n", *settings->over.seed);
    put_bugs(settings, outline, out);
    return end_of_setup(outline);
}

void scenario_write_with_settings(const char *text, const scenario_settings *settings,
                                  sim_text *out)
{
    scenario_outline outline;
    sim_text added = {0};
    scenario_outline_read(text, strlen(text), &outline);
    const uint32_t after = scenario_settings_lines(settings, &outline, &added);
    const size_t mark_len = sim_byte_order_mark_len(text);
    sim_text_add(out, text, mark_len);
    text += mark_len;
    sim_text_put(out, after ? "" : added.at);
    for (uint32_t number = 1; *text; number++) {
        const size_t len = strcspn(text, "\n");
        const bool has_newline = text[len] == '\n';
        const scenario_line *line = scenario_line_at(&outline, number);
        if (!line || !scenario_settings_replace(settings, line))
            sim_text_add(out, text, len + has_newline);
        if (number == after && added.len)
            sim_text_format(out, "%s%s", has_newline ? "" : "\n", added.at);
        text += len + has_newline;
    }
    sim_text_free(&added);
    scenario_outline_free(&outline);
}

void scenario_write_setup(const scenario *s, const scenario_overrides *over, sim_text *out)
{
    const scenario_settings settings = {.over = *over, .parsed = s};
    scenario_write_with_settings(s->setup.len ? s->setup.at : "", &settings, out);
}
