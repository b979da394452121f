/* with.c - `with`: one scenario in several settings.
 *
 * Each combination is parsed separately.  There, `with pre_vote on off` turns into the one
 * set-up line that the combination's name selects, such as `option pre_vote off`. */
#include "scenarios/lang/commands/commands.h"
#include "sim/base/memory.h"

#include <string.h>

enum {
    OWN_COMMANDS = 3,     /* settings that are commands; the others are options */
    NAME_BYTES_MAX = 160, /* a combination's name becomes part of file names */
};

/* Whether the label is one of the comma-separated parts of a name. */
static bool has_label(const char *name, const char *label)
{
    const size_t len = strlen(label);
    for (const char *at = name; (at = strstr(at, label)); at++)
        if ((at == name || at[-1] == ',') && (at[len] == ',' || !at[len]))
            return true;
    return false;
}

/* The characters of ratios are awkward in paths and URLs. */
static const char *label_of(lang_parser *p, const char *setting, const char *value)
{
    sim_text label = {0};
    sim_text_format(&label, "%s=", setting);
    for (; *value; value++) {
        if (*value == '%' || *value == '/')
            sim_text_put(&label, *value == '%' ? "pct" : "in");
        else
            sim_text_char(&label, (char)(*value == ' ' ? '+' : *value));
    }
    return lang_keep(p->arena, &label);
}

static bool parse_values(lang_parser *p, lang_axis *axis)
{
    const char **labels = sim_arena_take(p->arena, axis->n * sizeof *labels);
    axis->labels = labels;
    for (uint32_t i = 0; i < axis->n; i++) {
        const lang_token *value = lang_take(p);
        labels[i] = label_of(p, axis->name, value->text);
        if (strchr(value->text, ','))
            return lang_mistake(p, value, "write blanks between the values", "%s has a comma",
                                lang_q(p, value));
        if (strcmp(axis->name, "cluster") == 0 && !lang_all_digits(value))
            return lang_mistake(p, value, "write: with cluster 3 5",
                                "%s is not a number of nodes", lang_q(p, value));
        if (lang_is_in(labels, i, labels[i]))
            return lang_mistake(p, value, "list each value once", "%s is listed twice",
                                lang_q(p, value));
        if (has_label(p->s->combination, labels[i]))
            axis->chosen = i;
    }
    return true;
}

static bool add_axis(lang_parser *p, lang_axis *axis)
{
    scenario *s = p->s;
    const uint32_t combinations = axis->n * (s->axes_n ? s->combinations_n : 1);
    if (combinations > SCENARIO_COMBINATIONS_MAX)
        return lang_mistake(p, p->tokens, "list fewer values; for many seeds, use run --seeds",
                            "this makes %u combinations, and the limit is %d", combinations,
                            SCENARIO_COMBINATIONS_MAX);
    if (!parse_values(p, axis))
        return false;
    s->axes = sim_grow(s->axes, &s->axes_capacity, s->axes_n + 1, sizeof *s->axes);
    s->axes[s->axes_n++] = *axis;
    s->combinations_n = combinations;
    size_t name_bytes = s->axes_n - 1;
    for (size_t i = 0; i < s->axes_n; i++)
        name_bytes += strlen(s->axes[i].labels[s->axes[i].chosen]);
    return name_bytes <= NAME_BYTES_MAX ||
           lang_mistake(p, p->tokens, "use 'option' for settings that do not vary",
                        "the name of a combination is limited to %d bytes", NAME_BYTES_MAX);
}

/* Replaces the line by the set-up command for one value, and parses that. */
static bool parse_chosen(lang_parser *p, bool is_option, uint32_t chosen, lang_args *out)
{
    lang_token *line = sim_arena_take(p->arena, 3 * sizeof *line);
    line[0] = p->tokens[0];
    line[0].text = "option";
    line[0].len = (uint32_t)strlen("option");
    line[1] = p->tokens[1];
    line[2] = p->tokens[2 + chosen];
    p->tokens = is_option ? line : line + 1;
    p->n = is_option ? 3 : 2;
    p->at = 1;
    for (p->command = lang_setup_commands; !lang_is_word(p->tokens, p->command->name);)
        p->command++;
    return p->command->ops->parse(p, out);
}

static bool parse_with(lang_parser *p, lang_args *out)
{
    const char *settings[OWN_COMMANDS + LANG_OPTIONS_MAX + 1] = {"cluster", "seed", "app"};
    for (size_t i = 0; sim_option_table[i].name; i++)
        settings[OWN_COMMANDS + i] = sim_option_table[i].name;
    if (lang_next_is(p, "cluster") && !p->cluster_set) /* one mistake here is enough */
        p->cluster_missed = p->cluster_doubtful = true;
    if (p->frame)
        return lang_mistake(p, p->tokens, "move it to the top of the file",
                            "'with' cannot be inside 'for' or 'define'");
    uint32_t row = 0;
    const lang_token *name = lang_need(p, "a setting");
    if (!name || !lang_choose(p, name, settings, &row, NULL, "'with' cannot vary"))
        return false;
    if (!lang_peek(p))
        return lang_need(p, "a value") != NULL;
    p->hints_forms = true;
    lang_axis axis = {.name = settings[row], .n = p->n - p->at};
    if (!add_axis(p, &axis))
        return false;
    if (row >= OWN_COMMANDS) {
        out->role = SCENARIO_ROLE_OPTION;
        lang_part(p, SCENARIO_PART_VALUE, 2, row - OWN_COMMANDS);
    }
    lang_reading *reading = p->reading;
    p->reading = NULL; /* the chosen line has other words */
    const bool valid = parse_chosen(p, row >= OWN_COMMANDS, axis.chosen, out);
    p->reading = reading;
    return valid;
}

void lang_combination_finish(lang_parser *p)
{
    scenario *s = p->s;
    if (!*s->combination || !s->axes_n || p->diags->errors)
        return;
    size_t matched_bytes = 0;
    for (const lang_axis *axis = s->axes; axis < s->axes + s->axes_n; axis++)
        if (has_label(s->combination, axis->labels[axis->chosen]))
            matched_bytes += strlen(axis->labels[axis->chosen]) + 1;
    if (matched_bytes != strlen(s->combination) + 1 && !p->is_edited)
        lang_mistake_line(p, s->setup_last, NULL, "use values from the 'with' lines",
                          "there is no combination %s",
                          lang_quote(p->arena, s->combination, strlen(s->combination)));
    s->title = lang_format(p->arena, "%s (%s)", s->title, s->combination);
}

uint32_t scenario_combinations_n(const scenario *s)
{
    return s->combinations_n;
}

const char *scenario_combination(const scenario *s)
{
    return s->combination;
}

void scenario_combination_name(const scenario *s, uint32_t index,
                               const scenario_overrides *over, sim_text *out)
{
    const size_t start = out->len;
    uint32_t stride = s->combinations_n;
    sim_text_put(out, "");
    for (size_t i = 0; i < s->axes_n; i++) {
        const lang_axis *axis = &s->axes[i];
        stride /= axis->n;
        if (over && (lang_overridden(over, axis->name, strlen(axis->name)) ||
                     (over->seed && strcmp(axis->name, "seed") == 0)))
            continue;
        sim_text_format(out, "%s%s", out->len > start ? "," : "",
                        axis->labels[index / stride % axis->n]);
    }
}

const scenario_command_info lang_with_commands[] = {
    {.name = "with",
     .forms = "with cluster N…\nwith OPTION VALUE…\nwith seed N…\nwith app NAME…",
     .summary = "Runs the scenario once for each combination of these values.",
     .text = "It takes the place of the `cluster`, `option`, `seed` or `app` line. Each "
             "combination has its own name, trace and result. To select one combination of "
             "`x.scenario`, give the path `x@cluster=5,pre_vote=on.scenario` to any "
             "subcommand. `shrink` otherwise takes the first that fails, and `replay` the "
             "first. `run --option` replaces the `with` line of that option.",
     .example = "with cluster 3 5\nwith pre_vote on off\nelect n1\nexpect all follows n1\n",
     .guesses = LANG_GUESSES(
         {"matrix sweep vary parametrize combinations", "with {...cluster 3 5}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_SETUP,
                              .markers = LANG_MARKERS({"modes", SCENARIO_SETS_MODES, false}),
                              .phase = LANG_SETUP,
                              .parse = parse_with}},
    {0},
};
