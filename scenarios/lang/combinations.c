/* combinations.c - the values of the `with` lines, and the names of their combinations.
 *
 * An axis is one such line, and a label is one of its values with its name.  A combination
 * takes one value of each axis, and its name joins their labels: `cluster=5,pre_vote=on`.  The
 * text is parsed anew for each; the requested combination is the one at hand.
 *
 * Combinations are numbered like the digits of a number, in which the last line varies fastest.
 * A line with every shape is no such digit, because its values depend on the size of the
 * cluster or on its sites, which may vary too.  Among the combinations with the same family of
 * shapes, it varies slowest, so the first of these that fails has the fewest cuts. */
#include "scenarios/lang/arguments.h"
#include "sim/base/memory.h"

#include <ctype.h>
#include <stdio.h>

enum { NAME_BYTES_MAX = 160 }; /* a combination's name becomes part of file names */

typedef struct lang_shaped {
    const char *label;
    uint32_t others; /* the number of the combination of all other lines */
} lang_shaped;

/* Whether the label is one of the comma-separated parts of a name. */
static bool has_label(const char *name, const char *label)
{
    const size_t len = strlen(label);
    for (const char *at = name; (at = strstr(at, label)); at++)
        if ((at == name || at[-1] == ',') && (at[len] == ',' || !at[len]))
            return true;
    return false;
}

/* What the requested combination has behind "name=", or NULL. */
static const char *requested_value(const lang_parser *p, const char *name)
{
    const char *start = lang_format(p->arena, ",%s=", name);
    const char *at = strstr(lang_format(p->arena, ",%s", p->s->combination), start);
    return at ? sim_arena_text(p->arena, at + strlen(start), strcspn(at + strlen(start), ","))
              : NULL;
}

/* Some characters are awkward in paths and URLs, or separate the parts of a name. */
static const char *label_of(lang_parser *p, const char *setting, const char *value)
{
    char *label = sim_arena_take(p->arena, strlen(setting) + (3 * strlen(value)) + 2);
    char *end = stpcpy(stpcpy(label, setting), "=");
    for (; *value; value++) {
        if (isalnum((unsigned char)*value))
            *end++ = *value;
        else if (*value == '%' || *value == '/')
            end = stpcpy(end, *value == '%' ? "pct" : "in");
        else if (iscntrl((unsigned char)*value) || strchr("@,\\\"<>|*?#", *value))
            end += snprintf(end, sizeof "_00", "_%02x", (unsigned char)*value);
        else
            *end++ = (char)(*value == ' ' ? '+' : *value);
    }
    *end = '\0';
    return label;
}

/* Every combination is parsed separately.  So one that names its value compares only that value
 * with the others. */
static bool parse_values(lang_parser *p, lang_axis *axis)
{
    const char **labels = sim_arena_take(p->arena, axis->n * sizeof *labels);
    const char *requested = requested_value(p, axis->name);
    const size_t value_at = strlen(axis->name) + 1;
    axis->labels = labels;
    axis->values = lang_peek(p);
    for (uint32_t i = 0; i < axis->n; i++) {
        const lang_token *value = lang_take(p);
        labels[i] = label_of(p, axis->name, value->text);
        if (strchr(value->text, ',') && !(axis->is_variable && value->quoted))
            return lang_mistake(p, value, "write blanks between the values", "%s has a comma",
                                lang_q(p, value));
        if (strcmp(axis->name, "cluster") == 0 && !lang_all_digits(value))
            return lang_mistake(p, value, "write: with cluster 3 5",
                                "%s is not a number of nodes", lang_q(p, value));
        const bool is_requested = requested && strcmp(labels[i] + value_at, requested) == 0;
        if ((is_requested || !requested) && lang_is_in(labels, i, labels[i]))
            return lang_mistake(p, value, "list each value once", "%s is listed twice",
                                lang_q(p, value));
        if (is_requested)
            axis->chosen = i;
    }
    return true;
}

static bool is_within_limit(lang_parser *p, const lang_axis *axis, uint32_t combinations)
{
    if (combinations <= SCENARIO_COMBINATIONS_MAX)
        return true;
    lang_report(
        p->diags,
        (lang_place){axis->line, axis->line->tokens->column, axis->line->tokens->width, NULL},
        "list fewer values; for many seeds, use run --seeds",
        lang_format(p->arena, "this makes %u combinations, and the limit is %d", combinations,
                    SCENARIO_COMBINATIONS_MAX));
    return false;
}

/* A variable is added even after a mistake, so that its uses report no more. */
const lang_axis *lang_add_axis(lang_parser *p, lang_axis axis)
{
    scenario *s = p->s;
    axis.line = p->line;
    axis.n = axis.is_every_shape ? 1 : p->n - p->at;
    const uint32_t combinations = axis.n * (s->axes_n ? s->combinations_n : 1);
    const bool is_valid = axis.n && is_within_limit(p, &axis, combinations) &&
                          (axis.is_every_shape || parse_values(p, &axis));
    if (!is_valid && !axis.is_variable)
        return NULL;
    if (!is_valid)
        axis = (lang_axis){.name = axis.name, .n = 1, .line = p->line, .is_variable = true};
    s->combinations_n = axis.n * (s->axes_n ? s->combinations_n : 1);
    SIM_APPEND(s->axes, s->axes_n, s->axes_capacity, axis);
    size_t name_bytes = s->axes_n - 1;
    for (size_t i = 0; i < s->axes_n; i++)
        name_bytes += s->axes[i].labels ? strlen(s->axes[i].labels[s->axes[i].chosen]) : 0;
    if (name_bytes > NAME_BYTES_MAX)
        lang_mistake(p, p->tokens,
                     axis.is_variable ? "use shorter values"
                                      : "use 'option' for settings that do not vary",
                     "the name of a combination is limited to %d bytes", NAME_BYTES_MAX);
    return is_valid && name_bytes <= NAME_BYTES_MAX ? &s->axes[s->axes_n - 1] : NULL;
}

lang_axis *lang_axis_named(const scenario *s, const char *name, size_t len)
{
    for (size_t i = 0; i < s->axes_n; i++)
        if (strlen(s->axes[i].name) == len && memcmp(s->axes[i].name, name, len) == 0)
            return &s->axes[i];
    return NULL;
}

/* The position of the line's value in a combination. */
static uint32_t digit_of(const scenario *s, const lang_axis *axis, uint32_t index)
{
    for (const lang_axis *later = axis + 1; later < s->axes + s->axes_n; later++)
        index /= later->n;
    return index % axis->n;
}

/* ---- every shape ---- */

/* The family of the line's shapes in a cluster with this set-up.  A family is all that decides
 * which shapes there are (sim/shapes.h).  Between sites, its `nodes` counts the sites. */
static sim_shape_family family_in(const lang_axis *axis, const sim_config *c)
{
    sim_shape_family family = axis->family;
    family.nodes = family.is_of_sites ? c->sites.n : c->nodes;
    for (uint32_t i = 0; family.is_of_sites && i < c->sites.n && i < SIM_SHAPE_NODES_MAX; i++)
        family.voters[i] =
            (uint8_t)sim_count(c->sites.at[i].nodes & ~(c->learners | c->spares));
    return family;
}

static uint32_t size_limit_of(sim_shape_family family)
{
    if (family.is_of_sites)
        return family.has_one_way_cuts ? SIM_SHAPE_SITES_MAX - 1 : SIM_SHAPE_SITES_MAX;
    return family.has_one_way_cuts ? SIM_ONE_WAY_NODES_MAX : SIM_SHAPE_NODES_MAX;
}

/* Returns 0 after a mistake. */
static uint32_t list_shapes(lang_parser *p, const lang_axis *axis, sim_shape_family family,
                            sim_shape *out)
{
    const bool of_sites = family.is_of_sites;
    const uint32_t limit = size_limit_of(family);
    const uint32_t n = family.nodes <= limit ? sim_shapes_list(family, out) : 0;
    if (family.nodes > limit)
        lang_mistake_line(
            p, axis->line, NULL,
            of_sites ? "'every partition' works up to four sites, and 'every cut' up to three"
                     : "'every partition' works up to six nodes, and 'every cut' up to four",
            "%u %s have too many shapes%s", family.nodes, of_sites ? "sites" : "nodes",
            of_sites ? ""
                     : lang_format(p->arena, ": the limit is %d combinations",
                                   SCENARIO_COMBINATIONS_MAX));
    else if (!n && !of_sites)
        lang_mistake_line(p, axis->line, NULL, "use at least three nodes",
                          "a cluster of %u has no such shape", family.nodes);
    else if (!n && family.nodes < 2)
        lang_mistake_line(p, axis->line, NULL, "place the nodes, as in: site east n1 n2",
                          "'between sites' needs at least two sites");
    else if (!n)
        lang_mistake_line(p, axis->line, NULL,
                          "add a third site, or remove 'leaving a majority'",
                          "no cut between these sites leaves a majority");
    return n;
}

static bool is_each_node_placed(lang_parser *p, const lang_axis *axis)
{
    const sim_config *c = &p->s->config;
    for (sim_id id = 1; c->sites.n && id <= c->nodes; id++)
        if (!sim_site_of(&c->sites, id))
            return lang_mistake_line(
                p, axis->line, NULL,
                lang_format(p->arena, "add a line such as: site %s %s", c->sites.at->name,
                            p->names[id]),
                "'between sites' needs a site for each node, and %s has none", p->names[id]);
    return true;
}

static const char *name_of(lang_parser *p, sim_shape shape)
{
    sim_text name = {0};
    sim_shape_put(shape, &name);
    return sim_arena_keep(p->arena, &name);
}

/* A requested shape needs no list, which would cost more than its run. */
static void choose_shape(lang_parser *p, lang_axis *axis)
{
    const char *name = requested_value(p, axis->name);
    const sim_shape_family family = family_in(axis, &p->s->config);
    if (family.is_of_sites && !is_each_node_placed(p, axis))
        return;
    if (!name || !sim_shape_is_of(family, sim_shape_named(name))) {
        sim_shape shapes[SIM_SHAPES_MAX];
        if (!list_shapes(p, axis, family, shapes))
            return;
        name = name_of(p, shapes[0]);
    }
    lang_token *value = sim_arena_take(p->arena, sizeof *value);
    const char **label = sim_arena_take(p->arena, sizeof *label);
    *value = (lang_token){.text = name, .len = (uint32_t)strlen(name)};
    *label = label_of(p, axis->name, name);
    axis->values = value;
    axis->labels = label;
}

/* The family in one combination of the other lines, which has the number `others`.  Any line
 * may add a node or move it to another site, so that combination is parsed. */
static sim_shape_family family_of(lang_parser *p, const lang_axis *axis, uint32_t others)
{
    const scenario *s = p->s;
    if (s->combinations_n == 1)
        return family_in(axis, &s->config);
    sim_text name = {0};
    for (const lang_axis *other = s->axes; other < s->axes + s->axes_n; other++)
        if (other != axis)
            sim_text_format(&name, "%s%s", name.len ? "," : "",
                            other->labels[digit_of(s, other, others)]);
    scenario *parsed = p->parse_setup(p, name.at);
    const sim_shape_family family = family_in(axis, &parsed->config);
    scenario_free(parsed);
    sim_text_free(&name);
    return family;
}

static bool is_same_family(const sim_shape_family *a, const sim_shape_family *b)
{
    return a->nodes == b->nodes && memcmp(a->voters, b->voters, sizeof a->voters) == 0;
}

/* Lists all combinations: each shape with each combination of the other lines whose family has
 * it.  Those with equal families are listed together, shape by shape. */
static void combine_shapes(lang_parser *p, const lang_axis *axis)
{
    scenario *s = p->s;
    sim_shape_family *families = sim_arena_take(p->arena, s->combinations_n * sizeof *families);
    bool *is_listed = sim_arena_take(p->arena, s->combinations_n * sizeof *is_listed);
    lang_shaped *all = sim_arena_take(p->arena, SCENARIO_COMBINATIONS_MAX * sizeof *all);
    uint32_t n = 0;
    for (uint32_t others = 0; others < s->combinations_n; others++)
        families[others] = family_of(p, axis, others);
    for (uint32_t first = 0; first < s->combinations_n; first++) {
        if (is_listed[first])
            continue;
        sim_shape shapes[SIM_SHAPES_MAX];
        const uint32_t shapes_n = list_shapes(p, axis, families[first], shapes);
        if (!shapes_n)
            return;
        for (uint32_t i = 0; i < shapes_n; i++) {
            const char *label = label_of(p, axis->name, name_of(p, shapes[i]));
            for (uint32_t others = first; others < s->combinations_n; others++) {
                if (!is_same_family(&families[first], &families[others]))
                    continue;
                is_listed[others] = true;
                if (n < SCENARIO_COMBINATIONS_MAX)
                    all[n] = (lang_shaped){label, others};
                n++; /* also beyond the limit, for the report */
            }
        }
    }
    if (is_within_limit(p, axis, n)) {
        s->shaped = all;
        s->combinations_n = n;
    }
}

/* ---- one combination ---- */

const lang_token *lang_use_axis(lang_parser *p, lang_axis *axis)
{
    if (axis->is_every_shape && !axis->is_used && p->cluster_set)
        choose_shape(p, axis);
    else if (axis->is_every_shape && !axis->is_used && !p->cluster_missed)
        lang_mistake(p, p->tokens, "write 'cluster 3' before this line",
                     "'$%s' has no value before the cluster is known", axis->name);
    axis->is_used = true;
    return axis->values ? &axis->values[axis->chosen] : NULL;
}

/* An unused variable is no mistake in an edited scenario, or if the requested combination gives
 * it a value. */
bool lang_may_be_unused(const lang_parser *p, const char *name)
{
    return p->is_edited || requested_value(p, name);
}

void lang_combination_finish(lang_parser *p)
{
    scenario *s = p->s;
    for (size_t i = 0; i < s->axes_n && !p->diags->errors; i++) {
        lang_axis *axis = &s->axes[i];
        if (axis->is_variable && !axis->is_used && !lang_may_be_unused(p, axis->name)) {
            lang_mistake_line(p, axis->line, NULL,
                              "use it in a line that runs, or remove this line",
                              "'$%s' of this line is never used", axis->name);
            continue;
        }
        const lang_token *value =
            lang_use_axis(p, axis); /* a shape is chosen at its first use */
        /* The list of all combinations is needed only if no shape is requested. */
        if (value && axis->is_every_shape && p->parse_setup && !requested_value(p, axis->name))
            combine_shapes(p, axis);
    }
    if (!*s->combination || !s->axes_n || p->diags->errors)
        return;
    /* The chosen labels, each with a comma, must make up the whole requested name. */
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

/* A caller's waivers add to those of the line.  Any other value of the caller replaces it. */
static bool is_replaced(const lang_axis *axis, const scenario_overrides *over)
{
    if (!over || strcmp(axis->name, "waive") == 0)
        return false;
    if (strcmp(axis->name, "seed") == 0)
        return over->seed != NULL;
    return lang_overridden(over, axis->name, strlen(axis->name)) != NULL;
}

void scenario_combination_name(const scenario *s, uint32_t index,
                               const scenario_overrides *over, sim_text *out)
{
    const size_t start = out->len;
    const lang_shaped *shaped = s->shaped ? &s->shaped[index] : NULL;
    sim_text_put(out, "");
    for (size_t i = 0; i < s->axes_n; i++) {
        const lang_axis *axis = &s->axes[i];
        if (is_replaced(axis, over))
            continue;
        if (!axis->labels) /* only after a mistake */
            continue;
        const uint32_t number = shaped ? shaped->others : index;
        const char *label = shaped && axis->is_every_shape
                                ? shaped->label
                                : axis->labels[digit_of(s, axis, number)];
        sim_text_format(out, "%s%s", out->len > start ? "," : "", label);
    }
}

scenario_variable scenario_main_variable(const scenario *s)
{
    enum { NONE, WORD, NUMBER, SHAPE }; /* the first variable of the highest rank wins */
    scenario_variable best = {0};
    int best_rank = NONE;
    for (size_t i = 0; i < s->axes_n; i++) {
        const lang_axis *axis = &s->axes[i];
        if (!axis->is_variable || !axis->values)
            continue;
        const char *first = axis->values->text;
        const sim_shape shape = sim_shape_named(first);
        const bool is_shape = shape && (s->config.sites.n || !(shape & SIM_SHAPE_OF_SITES));
        int rank = WORD;
        if (is_shape)
            rank = SHAPE;
        else if (isdigit((unsigned char)*first))
            rank = NUMBER;
        if (rank > best_rank) {
            best =
                (scenario_variable){axis->labels[axis->chosen], axis->values[axis->chosen].text,
                                    shape & SIM_SHAPE_OF_SITES ? s->site_names : NULL};
            best_rank = rank;
        }
    }
    return best;
}
