/* with.c - `with`: one scenario in several settings.
 *
 * Each combination is parsed separately.  There, `with pre_vote on off` turns into the one
 * set-up line that the combination's name selects, such as `option pre_vote off`.  `with length
 * 3s 6s` only defines a variable, which blocks.c puts in. */
#include "scenarios/lang/commands/commands.h"

#include <ctype.h>
#include <string.h>

enum { OWN_COMMANDS = 3 }; /* settings that are commands; the others are options */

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

/* ---- variables ---- */

static bool has_variable(const lang_token *t, const lang_token *name)
{
    for (const char *at = t->text; t->dollar && (at = strchr(at, '$')); at++)
        if (sim_starts_with(at + 1, name->text) && at[1 + name->len] != '_' &&
            !isalnum((unsigned char)at[1 + name->len]))
            return true;
    return false;
}

/* A name that no line has with a dollar is more likely a misspelled option. */
static bool is_variable(const lang_parser *p, const lang_token *name)
{
    const scenario *s = p->written ? p->written : p->s;
    if (name->quoted || !lang_is_name(name->text, name->len))
        return false;
    for (const lang_lines *lines = s->lines; lines < s->lines + s->files_n; lines++)
        for (size_t i = 0; i < lines->n; i++)
            for (uint32_t k = 0; k < lines->at[i].n; k++)
                if (has_variable(&lines->at[i].tokens[k], name))
                    return true;
    return lang_may_be_unused(p, name->text);
}

static bool has_one_of(const lang_parser *p, uint32_t from, uint32_t end, const char *words)
{
    for (uint32_t i = from; i < end && i < p->n; i++)
        if (!p->tokens[i].quoted && lang_has_word(words, p->tokens[i].text))
            return true;
    return false;
}

/* `every partition`, and the guesses at it, such as `all splits`. */
static bool means_shapes(const lang_parser *p)
{
    return has_one_of(p, 1, 3, "every each") ||
           (has_one_of(p, 1, 4, "all any every") &&
            has_one_of(p, 1, p->n, "partition partitions cuts split splits shape shapes"));
}

static const char *hint_shapes(lang_parser *p, const char *name)
{
    p->has_final_hint = true;
    return lang_format(
        p->arena, "write: with %s every %s%s%s, and later: cut $%s", name,
        has_one_of(p, 2, p->n, "cut cuts asymmetric") ? "cut" : "partition",
        has_one_of(p, 2, p->n, "site sites region regions zone zones") ? " between sites" : "",
        has_one_of(p, 2, p->n, "leaving majority quorum") ? " leaving a majority" : "", name);
}

static bool parse_shapes(lang_parser *p, lang_axis *axis)
{
    sim_shape_family *family = &axis->family;
    bool is_valid = lang_take_if(p, "every");
    family->has_one_way_cuts = is_valid && lang_take_if(p, "cut");
    is_valid = is_valid && (family->has_one_way_cuts || lang_take_if(p, "partition"));
    family->is_of_sites = is_valid && lang_take_if(p, "between");
    if (family->is_of_sites)
        is_valid = lang_take_if(p, "sites");
    family->leaves_majority = is_valid && lang_take_if(p, "leaving");
    if (family->leaves_majority)
        is_valid = lang_take_if(p, "a") && lang_take_if(p, "majority");
    if (!is_valid || lang_peek(p))
        return lang_mistake(p, lang_peek(p), hint_shapes(p, axis->name),
                            "this is neither 'every partition' nor 'every cut'");
    for (size_t i = 0; i < p->s->axes_n; i++)
        if (p->s->axes[i].is_every_shape)
            return lang_mistake(p, p->tokens, "list the shapes of this line, such as: L-a L-ab",
                                "only one 'with' line can have every shape");
    axis->is_every_shape = true;
    return true;
}

/* Words such as those of `in 3s 6s` or `from 1s to 9s` must not be taken for values. */
static bool has_only_values(lang_parser *p, const char *name)
{
    if (!lang_peek(p))
        return lang_need(p, "a value") != NULL;
    for (uint32_t i = p->at; i < p->n; i++) {
        const lang_token *t = &p->tokens[i];
        const bool is_lone_range = p->n == 3 && !t->quoted && strstr(t->text, "..");
        const bool is_grammar = !t->quoted && !isdigit((unsigned char)*t->text) &&
                                (lang_has_word("in from between to step and or", t->text) ||
                                 strchr("=|[({", *t->text));
        if (!is_lone_range && !is_grammar)
            continue;
        p->has_final_hint = is_lone_range || has_one_of(p, 2, p->n, "from between to step");
        return lang_mistake(
            p, t, lang_format(p->arena, "list each value, as in: with %s 1s 2s 3s", name),
            "'with' takes a list of values, and not %s", lang_q(p, t));
    }
    return true;
}

static bool parse_variable(lang_parser *p, const lang_token *name)
{
    const lang_axis *earlier = lang_axis_named(p->s, name->text, name->len);
    if (earlier)
        return lang_mistake(
            p, name, lang_format(p->arena, "it stands in line %u", earlier->line->number),
            "%s is varied twice", lang_q(p, name));
    lang_axis axis = {.name = name->text, .is_variable = true};
    if (!(means_shapes(p) ? parse_shapes(p, &axis) : has_only_values(p, name->text)))
        p->at = p->n;
    return lang_add_axis(p, axis) != NULL;
}

static bool refuse_dash(lang_parser *p, const lang_token *name)
{
    char *allowed = sim_arena_text(p->arena, name->text, name->len);
    for (char *dash = allowed; (dash = strchr(dash, '-'));)
        *dash = '_';
    p->has_final_hint = true;
    return lang_mistake(p, name,
                        lang_format(p->arena, "write %s here, and $%s later", allowed, allowed),
                        "the name of a variable cannot have a '-'");
}

static bool parse_with(lang_parser *p, lang_args *out)
{
    const char *settings[OWN_COMMANDS + LANG_OPTIONS_MAX + 1] = {"cluster", "seed", "app"};
    uint32_t settings_n = OWN_COMMANDS;
    for (size_t i = 0; sim_option_table[i].name; i++)
        settings[settings_n++] = sim_option_table[i].name;
    if (lang_next_is(p, "cluster") && !p->cluster_set) /* one mistake here is enough */
        p->cluster_missed = p->cluster_doubtful = true;
    if (p->frame)
        return lang_mistake(p, p->tokens, "move it to the top of the file",
                            "'with' cannot be inside 'for' or 'define'");
    uint32_t row = 0;
    const lang_token *name = lang_need(p, "a setting");
    if (!name)
        return false;
    for (uint32_t i = 1; i < p->line->n; i++)
        if (p->s->axes_n && strchr(p->line->tokens[i].text, '$') && !p->line->tokens[i].quoted)
            return lang_mistake(p, &p->tokens[i], "write the value itself",
                                "'with' cannot use a variable");
    if (!lang_is_in(settings, settings_n, name->text)) {
        if (is_variable(p, name))
            return strchr(name->text, '-') ? refuse_dash(p, name) : parse_variable(p, name);
        const char *hint =
            lang_format(p->arena, "it is no option, and no line uses $%s", name->text);
        return lang_mistake(p, name,
                            means_shapes(p)
                                ? hint_shapes(p, "shape")
                                : lang_hint_nearest(p, name, settings, settings_n, hint),
                            "'with' cannot vary %s", lang_q(p, name));
    }
    if (!lang_choose(p, name, settings, &row, NULL, "'with' cannot vary"))
        return false;
    if (!lang_peek(p))
        return lang_need(p, "a value") != NULL;
    p->hints_forms = true;
    const lang_axis *axis = lang_add_axis(p, (lang_axis){.name = settings[row]});
    if (!axis)
        return false;
    if (row >= OWN_COMMANDS) {
        out->role = SCENARIO_ROLE_OPTION;
        lang_part(p, SCENARIO_PART_VALUE, 2, row - OWN_COMMANDS);
    }
    lang_reading *reading = p->reading;
    p->reading = NULL; /* the chosen line has other words */
    const bool valid = parse_chosen(p, row >= OWN_COMMANDS, axis->chosen, out);
    p->reading = reading;
    return valid;
}

const scenario_command_info lang_with_commands[] = {
    {.name = "with",
     .forms = "with cluster N…\nwith OPTION VALUE…\nwith seed N…\nwith app NAME…\n"
              "with VARIABLE VALUE…\nwith VARIABLE every partition|cut [between sites] "
              "[leaving a majority]",
     .summary = "Runs the scenario once for each combination of these values.",
     .text =
         "`with cluster 3 5` runs the scenario with three nodes and with five. Such a line "
         "replaces the `cluster`, `option`, `seed` or `app` line. Any other name is a "
         "variable: after `with length 3s 6s`, write `advance $length`. Each combination has "
         "its own name, trace and result, and a scenario can have at most 1,024 of them.\n\n"
         "To select one combination of `x.scenario`, give the path "
         "`x@cluster=5,pre_vote=on.scenario` to any subcommand. If that path leaves out a "
         "`with` line, `run` runs every combination that matches. Of several combinations, "
         "`shrink` takes the first that fails, and `replay` takes the first. `run --option` "
         "replaces the `with` line of that option, and the scenario's own `option` or `with` "
         "overrides the line of an included definition.\n\n"
         "A shape is a partition pattern. After `with shape every partition`, `cut $shape` "
         "tries each set of two-way cuts, for up to six nodes. `every cut` includes one-way "
         "cuts, for up to four. With `leaving a majority`, some node keeps links in both "
         "directions to a majority of all nodes, among which learners and spares count too. "
         "In a shape, L means the current leader, and the seed decides which of the other "
         "nodes is a, b and so on. `between sites` cuts whole sites apart instead, for up to "
         "four sites, or three with `every cut`. Each node must then have a site, and only "
         "the first voters count for a majority.",
     .example = "with cluster 3 4\n"
                "with pre_vote on off\n"
                "with length 100ms 1s\n"
                "with shape every partition leaving a majority\n"
                "option check_quorum on\n"
                "elect n1\n"
                "cut $shape\n"
                "advance $length\n"
                "heal\n"
                "await leader within 5s\n",
     .guesses = LANG_GUESSES(
         {"matrix sweep vary parametrize combinations", "with {...cluster 3 5}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_SETUP,
                              .markers = LANG_MARKERS({"modes", SCENARIO_SETS_MODES, false}),
                              .phase = LANG_SETUP,
                              .parse = parse_with}},
    {0},
};
