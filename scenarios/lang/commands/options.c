/* options.c - reads options: of the cluster, of some nodes, and after `restart NODES with`. */
#include "scenarios/lang/commands/commands.h"
#include "sim/builds.h"
#include "sim/library_fields.h"

#include <assert.h>
#include <string.h>

typedef struct setting {
    const lang_token *name, *value;
    uint32_t row; /* in sim_option_table */
} setting;

static bool means_build(const lang_token *t)
{
    static const char *const words[] = {"version", "release", "binary", "old", "new"};
    return lang_is_in(words, sizeof words / sizeof *words, t->text);
}

/* NULL unless the word is a field of a library, and no option. */
static const char *explain_field(lang_parser *p, const lang_token *t,
                                 const char *const *options)
{
    for (; *options; options++)
        if (lang_is_word(t, *options))
            return NULL;
    const sim_engine *engine = p->s->config.engine ? p->s->config.engine : sim_engine_used();
    sim_text text = {0};
    const char *hint =
        sim_explain_field(engine, t->text, &text) ? lang_format(p->arena, "%s", text.at) : NULL;
    sim_text_free(&text);
    return hint;
}

static bool parse_setting(lang_parser *p, setting *out)
{
    const char *names[LANG_OPTIONS_MAX + 1] = {0};
    for (uint32_t i = 0; sim_option_table[i].name; i++) {
        assert(i < LANG_OPTIONS_MAX);
        names[i] = sim_option_table[i].name;
    }
    out->name = lang_need(p, "the name of an option");
    if (out->name && means_build(out->name))
        return lang_mistake(p, out->name, "write 'build old' or 'build new'",
                            "there is no option %s", lang_q(p, out->name));
    const char *field = out->name ? explain_field(p, out->name, names) : NULL;
    if (field) {
        p->has_final_hint = true;
        return lang_mistake(p, out->name, field, "there is no option %s", lang_q(p, out->name));
    }
    if (!out->name ||
        !lang_choose(p, out->name, names, &out->row, "the options are", "there is no option"))
        return false;
    if (lang_is_word(out->name, "build") && !p->s->build_line)
        p->s->build_line = p->line;
    out->value = lang_need(p, lang_format(p->arena, "the value of '%s'", out->name->text));
    return out->value && lang_part(p, SCENARIO_PART_VALUE, p->at - 1, out->row);
}

static bool apply_setting(lang_parser *p, const setting *s, sim_options *options)
{
    const sim_option_info *info = &sim_option_table[s->row];
    sim_text text = {0};
    const char *mistake = sim_options_set(options, info->name, s->value->text, &text);
    if (mistake)
        lang_mistake(
            p, s->value,
            lang_format(p->arena, "%s: %s; default %s", info->name, info->help, info->standard),
            "%s", mistake);
    sim_text_free(&text);
    return !mistake;
}

static bool parse_node_setting(lang_parser *p, setting *out)
{
    if (!parse_setting(p, out) || !out->value)
        return false;
    const char *shared = sim_option_is_shared(out->name->text);
    if (shared)
        return lang_mistake(p, out->name, shared, "%s cannot be set for single nodes",
                            lang_q(p, out->name));
    sim_options options = p->s->config.options;
    return apply_setting(p, out, &options) &&
           lang_engine_can(p, p->tokens, sim_option_needs(&options, out->row));
}

static bool is_set_twice(lang_parser *p, const setting *s, uint32_t line)
{
    return lang_mistake(p, s->name, lang_format(p->arena, "it stands in line %u", line),
                        "the option %s is set twice", lang_q(p, s->name));
}

/* ---- option ---- */

/* A node may have the name of an option, but an option's value is the last word. */
bool lang_option_names_nodes(const lang_parser *p)
{
    const lang_token *first = lang_peek(p);
    return first && (lang_is_nodes(p, first) || lang_looks_like_node(first)) &&
           (p->n > 3 || !lang_is_option(first));
}

static bool parse_option_nodes(lang_parser *p, sim_set *out)
{
    const uint32_t all = p->n;
    const lang_token *first = lang_peek(p);
    lang_nodes nodes;
    if (!lang_need_cluster(p))
        return false;
    p->n -= p->n > 3 && lang_is_option(&p->tokens[p->n - 2]) ? 2 : 0;
    const bool valid = lang_parse_nodes(p, &nodes);
    p->n = all;
    *out = nodes.fixed;
    return valid && (!nodes.words ||
                     lang_mistake(p, first,
                                  "name the nodes, or leave them out to set it for all of them",
                                  "a selector cannot be used before the first action"));
}

static void add_node_options(lang_parser *p, sim_set nodes, const setting *s)
{
    sim_config *config = &p->s->config;
    sim_node_option *all =
        sim_arena_take(p->arena, (config->node_options_n + sim_count(nodes)) * sizeof *all);
    for (uint32_t i = 0; i < config->node_options_n; i++)
        all[i] = config->node_options[i];
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        all[config->node_options_n++] = (sim_node_option){id, s->name->text, s->value->text};
    config->node_options = all;
}

static bool parse_node_option(lang_parser *p)
{
    sim_set nodes = 0;
    setting s = {0};
    if (!parse_option_nodes(p, &nodes) || !parse_node_setting(p, &s) || !lang_parse_done(p))
        return false;
    lang_option_line **end = &p->s->option_lines;
    for (; *end; end = &(*end)->next)
        if ((*end)->nodes & nodes && strcmp((*end)->name, s.name->text) == 0)
            return is_set_twice(p, &s, (*end)->trace_line);
    *end = sim_arena_take(p->arena, sizeof **end);
    **end = (lang_option_line){.nodes = nodes,
                               .name = s.name->text,
                               .text = lang_join(p->arena, p->tokens, p->n),
                               .setting =
                                   lang_format(p->arena, "%s %s", s.name->text, s.value->text),
                               .trace_line = lang_trace_line(p)};
    add_node_options(p, nodes, &s);
    return true;
}

bool lang_parse_option(lang_parser *p, lang_args *out)
{
    (void)out;
    if (lang_has_arrow(p))
        return lang_parse_distance(p);
    if (lang_option_names_nodes(p))
        return parse_node_option(p);
    setting s;
    if (!parse_setting(p, &s) || !lang_parse_done(p))
        return false;
    if (p->options_at[s.row])
        return is_set_twice(p, &s, p->options_at[s.row]->number);
    p->options_at[s.row] = p->line;
    p->s->option_at[s.row] = lang_trace_line(p);
    return apply_setting(p, &s, &p->s->config.options);
}

/* Only now, because a later option may give what an earlier one asks for. */
void lang_options_finish(lang_parser *p)
{
    const sim_engine *e = p->s->config.engine;
    for (size_t row = 0; sim_option_table[row].name; row++) {
        const sim_need need = sim_option_needs(&p->s->config.options, row);
        if (p->options_at[row] && sim_engine_cannot(e, need))
            lang_mistake_line(p, p->options_at[row], NULL, NULL, "the engine '%s' cannot %s%s",
                              e->name, sim_engine_cannot(e, need), sim_builds_lacking(e, need));
    }
}

bool scenario_uses_builds(const scenario *s)
{
    return s->build_line != NULL;
}

/* ---- options without an effect ---- */

void lang_check_overridden_axes(lang_parser *p)
{
    const scenario *s = p->s;
    for (size_t i = 0; lang_is_strict(s) && i < s->axes_n; i++) {
        sim_set overridden = 0;
        uint32_t last = 0;
        for (const lang_option_line *line = s->option_lines; line; line = line->next) {
            if (strcmp(line->name, s->axes[i].name) == 0) {
                overridden |= line->nodes;
                last = line->trace_line;
            }
        }
        if (s->axes[i].is_variable || overridden != sim_first_nodes(s->config.nodes))
            continue;
        lang_report_misleading(
            p->diags, lang_place_of(s->axes[i].line, NULL),
            lang_format(p->arena, "remove this line, or take a node out of line %u", last),
            lang_format(p->arena, "this varies nothing, because each node has its own '%s'",
                        s->axes[i].name));
    }
}

/* ---- restart NODES with ---- */

bool lang_parse_restart_options(lang_parser *p, lang_args *out)
{
    sim_forged_field *options = sim_arena_take(p->arena, (p->n - p->at + 1) * sizeof *options);
    uint64_t seen = 0;
    out->fields = options;
    out->text = "";
    do {
        setting s = {0};
        if (lang_next_is(p, "wiped"))
            return lang_mistake(p, lang_peek(p), "write: restart NODES wiped with OPTION VALUE",
                                "'wiped' must come before 'with'");
        if (lang_next_is(p, "as"))
            return lang_mistake(p, lang_peek(p), NULL, "'as spare' must come before 'with'");
        if (lang_next_is(p, "accepting"))
            return lang_mistake(p, lang_peek(p), NULL,
                                "'accepting loss' must come before 'with'");
        if (!parse_node_setting(p, &s))
            return false;
        if (seen >> s.row & 1)
            return is_set_twice(p, &s, p->line->number);
        if (seen || lang_peek(p)) /* it is one of several */
            lang_optional(p, p->at - 2);
        seen |= UINT64_C(1) << s.row;
        out->text = lang_format(p->arena, "%s%s%s %s", out->text, out->fields_n ? ", " : "",
                                s.name->text, s.value->text);
        options[out->fields_n++] = (sim_forged_field){s.name->text, s.value->text};
    } while (lang_peek(p));
    return true;
}
