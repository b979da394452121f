/* arguments.c - what one can ask of the words of a line: numbers, texts, names. */
#include "scenarios/lang/arguments.h"
#include "sim/base/memory.h"
#include "sim/builds.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- mistakes ---------------------------------------------------------------------- */

__attribute__((format(printf, 4, 0))) static void
report(lang_parser *p, lang_place place, const char *hint, const char *format, va_list args)
{
    sim_text t = {0};
    sim_text_vformat(&t, format, args);
    p->has_special_hint = hint && hint != p->general_hint;
    lang_report(p->diags, place, !hint && p->hints_forms ? lang_hint_forms(p) : hint, t.at);
    sim_text_free(&t);
}

bool lang_mistake(lang_parser *p, const lang_token *at, const char *hint, const char *format,
                  ...)
{
    lang_place place = {p->line, 1, 1, p->frame};
    if (at) {
        place.column = at->column;
        place.width = at->width;
    } else if (p->n) {
        const lang_token *last = &p->tokens[p->n - 1];
        place.column = last->column + last->width;
    }
    va_list args;
    va_start(args, format);
    report(p, place, hint, format, args);
    va_end(args);
    return false;
}

bool lang_mistake_line(lang_parser *p, const lang_line *line, const lang_frame *frame,
                       const char *hint, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    report(p, lang_place_of(line, frame), hint, format, args);
    va_end(args);
    return false;
}

bool lang_need_cluster(lang_parser *p)
{
    if (p->cluster_set)
        return true;
    if (p->cluster_missed)
        return false;
    p->cluster_missed = p->cluster_doubtful = true;
    return lang_mistake(p, &p->tokens[0], "write 'cluster 3' before it",
                        "there is no cluster yet");
}

bool lang_engine_can(lang_parser *p, const lang_token *at, sim_need need)
{
    const sim_engine *e = p->s->config.engine;
    const char *what = sim_engine_cannot(e, need);
    const char *ruled_out = sim_options_rule_out(&p->s->config.options, need);
    if (ruled_out)
        return lang_mistake(p, at, "remove that option, or this line", "%s", ruled_out);
    return !what || lang_mistake(p, at, NULL, "the engine '%s' cannot %s%s", e->name, what,
                                 sim_builds_lacking(e, need));
}

const char *lang_q(lang_parser *p, const lang_token *t)
{
    return lang_quote(p->arena, t->text, t->len);
}

/* `heartbeat_interval` for heartbeat, `quorum` for check_quorum. */
static const char *part_of_name(const char *word, const char *const *names, size_t n)
{
    enum { PART_MIN = 5 };
    for (size_t i = 0; i < n; i++)
        if ((strlen(names[i]) >= PART_MIN && strstr(word, names[i])) ||
            (strlen(word) >= PART_MIN && strstr(names[i], word)))
            return names[i];
    return NULL;
}

/* `uncrash` and `nonleader` are near the word that they deny. */
static bool says_opposite(const char *word, const char *name)
{
    return (sim_starts_with(word, "un") && *name != 'u') ||
           (sim_starts_with(word, "non") && *name != 'n');
}

const char *lang_hint_nearest(lang_parser *p, const lang_token *t, const char *const *names,
                              size_t n, const char *otherwise)
{
    const char *nearest = sim_text_nearest(t->text, names, n);
    if (!nearest)
        nearest = part_of_name(t->text, names, n);
    if (nearest && says_opposite(t->text, nearest))
        nearest = NULL;
    p->similar.name = nearest;
    p->similar.has_rival = false;
    for (size_t i = 0; nearest && i < n; i++)
        p->similar.has_rival |=
            strcmp(names[i], nearest) != 0 && sim_text_nearest(t->text, &names[i], 1) &&
            sim_text_nearest(t->text, (const char *[]){names[i], nearest}, 2) == names[i];
    p->similar.otherwise = otherwise ? otherwise : "";
    p->similar.column = t->column;
    p->general_hint =
        nearest ? lang_format(p->arena, "did you mean '%s'?", nearest) : otherwise;
    return p->general_hint;
}

const char *lang_hint_list(lang_parser *p, const char *lead, const char *const *names)
{
    sim_text t = sim_text_of(lead);
    for (; *names; names++) {
        sim_text_char(&t, ' ');
        sim_text_put(&t, *names);
    }
    return sim_arena_keep(p->arena, &t);
}

bool lang_choose(lang_parser *p, const lang_token *t, const char *const *names, uint32_t *at,
                 const char *lead, const char *complaint, ...)
{
    for (*at = 0; names[*at]; ++*at)
        if (lang_is_word(t, names[*at]))
            return true;
    const char *all = lead ? lang_hint_list(p, lead, names) : lang_hint_forms(p);
    sim_text text = {0};
    SIM_TEXT_FORMAT_REST(&text, complaint);
    lang_mistake(p, t, lang_hint_nearest(p, t, names, *at, all), "%s %s", text.at,
                 lang_q(p, t));
    sim_text_free(&text);
    return false;
}

/* "write: cut A -> B, or cut A <-> B"; the lines inside a block are no forms. */
const char *lang_app_example(lang_parser *p, bool is_query)
{
    const sim_app_command *c = p->s->config.app->commands;
    while (c->query != is_query && c[1].usage)
        c++;
    const char *optional = strstr(c->usage, " [");
    char *text = sim_arena_text(p->arena, c->usage,
                                optional ? (size_t)(optional - c->usage) : strlen(c->usage));
    for (char *at = text + 1; *at; at++)
        if (*at == 'N' && at[-1] == ' ' && strchr(" ", at[1]))
            *at = '1';
        else if (*at >= 'A' && *at <= 'Z')
            *at = (char)(*at - 'A' + 'a');
    return text;
}

const char *lang_hint_forms(lang_parser *p)
{
    const scenario_command_info *of = p->condition ? p->condition : p->command;
    if (!of)
        return NULL;
    sim_text t = {0};
    for (const char *line = of->forms; *line;) {
        size_t n = strcspn(line, "\n");
        if (p->condition || !strncmp(line, of->name, strlen(of->name))) {
            sim_text_put(&t, t.len ? ", or " : "write: ");
            sim_text_put(&t, p->condition ? "expect " : "");
            sim_text_add(&t, line, n);
        }
        line += n + (line[n] == '\n');
    }
    p->general_hint = sim_arena_keep(p->arena, &t);
    return p->general_hint;
}

/* ---- words ------------------------------------------------------------------------- */

bool lang_is_word(const lang_token *t, const char *word)
{
    return t && !t->quoted && t->text[0] == word[0] && !strcmp(t->text, word);
}

const lang_token *lang_peek(const lang_parser *p)
{
    return p->at < p->n ? &p->tokens[p->at] : NULL;
}

bool lang_next_is(const lang_parser *p, const char *word)
{
    return lang_is_word(lang_peek(p), word);
}

bool lang_next_is_number(const lang_parser *p)
{
    const lang_token *t = lang_peek(p);
    return t && !t->quoted && t->text[0] >= '0' && t->text[0] <= '9';
}

uint32_t lang_relation_at(const lang_parser *p, uint32_t at, lang_relation *out)
{
    const lang_token *t = p->tokens + at;
    if (at >= p->n || t->quoted)
        return 0;
    if (lang_relation_of_sign(t->text, t->len, out))
        return 1;
    if (at + 1 == p->n || !lang_is_word(t, "at") ||
        !(lang_is_word(t + 1, "least") || lang_is_word(t + 1, "most")))
        return 0;
    *out = lang_is_word(t + 1, "least") ? LANG_AT_LEAST : LANG_AT_MOST;
    return 2;
}

bool lang_next_is_count(const lang_parser *p)
{
    lang_relation relation;
    return lang_next_is_number(p) || lang_relation_at(p, p->at, &relation);
}

/* A node may be called `or`.  Such a scenario has no alternatives. */
bool lang_ends_atom(const lang_parser *p, const lang_token *t)
{
    return !t || lang_is_word(t, "and") || lang_is_word(t, "within") ||
           (lang_is_word(t, "or") && !lang_is_in(p->names + 1, p->s->config.nodes, "or"));
}

bool lang_at_end(const lang_parser *p)
{
    return lang_ends_atom(p, lang_peek(p));
}

const lang_token *lang_take(lang_parser *p)
{
    return p->at < p->n ? &p->tokens[p->at++] : NULL;
}

bool lang_take_if(lang_parser *p, const char *word)
{
    bool is = lang_next_is(p, word);
    p->at += is;
    return is;
}

const lang_token *lang_need(lang_parser *p, const char *what)
{
    const lang_token *t = lang_take(p);
    if (!t)
        lang_mistake(p, NULL, lang_hint_forms(p), "%s is missing here", what);
    return t;
}

bool lang_need_word(lang_parser *p, const char *word)
{
    if (lang_take_if(p, word))
        return true;
    const lang_token *t = lang_peek(p);
    if (!t)
        return lang_mistake(p, NULL, lang_hint_forms(p), "'%s' is missing here", word);
    return lang_mistake(p, t, lang_hint_forms(p), "'%s' must stand here, not %s", word,
                        lang_q(p, t));
}

bool lang_parse_done(lang_parser *p)
{
    const lang_token *t = lang_peek(p);
    if (!t)
        return true;
    return lang_mistake(p, t, lang_hint_forms(p), "%s does not belong here", lang_q(p, t));
}

bool lang_is_name(const char *s, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        bool letter =
            (s[i] >= 'a' && s[i] <= 'z') || (s[i] >= 'A' && s[i] <= 'Z') || s[i] == '_';
        bool later = (s[i] >= '0' && s[i] <= '9') || s[i] == '-';
        if (!letter && !(later && i))
            return false;
    }
    return len > 0 && len <= 64;
}

static void put_token(sim_text *out, const lang_token *t)
{
    if (!t->quoted) {
        sim_text_add(out, t->text, t->len);
        return;
    }
    sim_text_char(out, '"');
    for (uint32_t i = 0; i < t->len; i++) {
        char c = t->text[i];
        if (c == '"' || c == '\\')
            sim_text_char(out, '\\');
        if (c == '\n')
            sim_text_put(out, "\\n");
        else
            sim_text_char(out, c);
    }
    sim_text_char(out, '"');
}

const char *lang_join(sim_arena *a, const lang_token *tokens, uint32_t n)
{
    sim_text t = {0};
    for (uint32_t i = 0; i < n; i++) {
        if (i)
            sim_text_char(&t, ' ');
        put_token(&t, &tokens[i]);
    }
    return sim_arena_keep(a, &t);
}

/* ---- texts, numbers, durations ----------------------------------------------------- */

bool lang_parse_text(lang_parser *p, const char *what, const char **text, size_t *len)
{
    const lang_token *t = lang_need(p, what);
    if (!t)
        return false;
    p->wants_quotes = !t->quoted;
    if (!t->quoted)
        return lang_mistake(p, t, lang_hint_forms(p), "%s must stand in \"quotes\"", what);
    *text = t->text;
    if (len)
        *len = t->len;
    return true;
}

bool lang_all_digits(const lang_token *t)
{
    for (uint32_t i = 0; i < t->len; i++)
        if (t->text[i] < '0' || t->text[i] > '9')
            return false;
    return t->len > 0;
}

bool lang_parse_number(lang_parser *p, const char *what, uint64_t low, uint64_t high,
                       uint64_t *out)
{
    const lang_token *t = lang_need(p, what);
    if (!t)
        return false;
    const size_t len = t->len > 2 && !strcmp(t->text + t->len - 2, ".0") ? t->len - 2 : t->len;
    bool valid = !t->quoted && sim_parse_u64(t->text, len, out);
    if (!valid && (t->quoted || !lang_all_digits(t)))
        return lang_mistake(p, t, lang_hint_forms(p), "%s must be a number, not %s", what,
                            lang_q(p, t));
    if (valid && *out >= low && *out <= high)
        return true;
    sim_text range = sim_text_formatted("at least %" PRIu64, low);
    if (high != UINT64_MAX)
        sim_text_format(&range, " and at most %" PRIu64, high);
    else if (!valid)
        sim_text_format(&range, " and at most %" PRIu64, UINT64_MAX);
    return lang_mistake(p, t, NULL, "%s must be %s, not %s", what,
                        sim_arena_keep(p->arena, &range), lang_q(p, t));
}

/* A number with a unit that is too large to be held. */
static bool is_huge_us(const lang_token *t)
{
    uint32_t i = 0;
    while (i < t->len && ((t->text[i] >= '0' && t->text[i] <= '9') || t->text[i] == '.'))
        i++;
    static const char *const units[] = {"us", "ms", "s", "min", "h"};
    for (size_t u = 0; i && u < sizeof units / sizeof *units; u++)
        if (!strcmp(t->text + i, units[u]) && t->text[0] != '.')
            return true;
    return false;
}

bool lang_parse_us(lang_parser *p, const char *what, sim_us *out)
{
    const lang_token *t = lang_need(p, what);
    if (!t)
        return false;
    if (!t->quoted && sim_parse_us(t->text, t->len, out)) {
        if (*out <= SIM_OPTION_US_MAX)
            return lang_part(p, SCENARIO_PART_DURATION, p->at - 1, 0);
        return lang_mistake(p, t, "a year is the most: 8760h", "%s is too long", lang_q(p, t));
    }
    if (!t->quoted && is_huge_us(t) && t->len > 12)
        return lang_mistake(p, t, "a year is the most: 8760h", "%s is too long", lang_q(p, t));
    return lang_mistake(p, t, "durations are written 150us, 20ms, 2s, 5min, 1h",
                        "%s must be a duration, not %s", what, lang_q(p, t));
}

/* ---- parts ------------------------------------------------------------------------- */

lang_line *lang_line_at_hand(lang_parser *p)
{
    lang_lines *lines = &p->s->lines[p->line->file - p->s->files];
    return &lines->at[p->line - lines->at];
}

void lang_add_line_part(lang_parser *p, scenario_part part)
{
    lang_reading *r = p->reading;
    assert(part.first <= part.end && part.end <= p->line->n);
    if (r->parts_n == r->parts_capacity) {
        r->parts_capacity = 2 * r->parts_capacity + 4;
        scenario_part *more = sim_arena_take(p->arena, r->parts_capacity * sizeof *more);
        if (r->parts_n)
            memcpy(more, r->parts, r->parts_n * sizeof *more);
        r->parts = more;
    }
    r->parts[r->parts_n++] = part;
}

/* ---- what was said before ---------------------------------------------------------- */

/* A thing that may be said once.  *at remembers where. */
bool lang_once(lang_parser *p, const lang_line **at)
{
    if (*at)
        return lang_mistake(p, &p->tokens[0],
                            lang_format(p->arena, "it stands in line %u", (*at)->number),
                            "there is a second '%s'", p->command->name);
    *at = p->line;
    return true;
}

bool lang_is_in(const char *const *list, uint32_t n, const char *name)
{
    for (uint32_t i = 0; i < n; i++)
        if (!strcmp(list[i], name))
            return true;
    return false;
}

const lang_token *lang_variable(const lang_frame *f, const char *name, size_t len)
{
    for (; f; f = f->up) {
        for (uint32_t i = 0; i < f->n; i++)
            if (f->names[i].len == len && !memcmp(f->names[i].text, name, len))
                return &f->values[i];
        if (f->kind == LANG_IN_DEFINE) /* a definition does not see its caller's */
            return NULL;
    }
    return NULL;
}

uint32_t lang_trace_line(const lang_parser *p)
{
    const lang_line *line = p->line;
    for (const lang_frame *f = p->frame; f && line->file != &p->s->files[0]; f = f->up)
        line = f->line;
    return line->number;
}

scenario_section *lang_section_now(lang_parser *p)
{
    scenario *s = p->s;
    if (!s->sections_n) {
        s->sections = sim_grow(s->sections, &s->sections_capacity, 1, sizeof *s->sections);
        s->sections[s->sections_n++] =
            (scenario_section){.title = NULL, .line = lang_trace_line(p)};
    }
    return &s->sections[s->sections_n - 1];
}

/* ---- names of requests ------------------------------------------------------------- */

bool lang_request_find(const lang_parser *p, const char *name, uint32_t *out)
{
    const uint32_t number = sim_key_find(&p->s->name_numbers, name, strlen(name));
    *out = number ? number - 1 : 0;
    return number != 0;
}

uint32_t lang_request_named(lang_parser *p, const char *name)
{
    scenario *s = p->s;
    const uint32_t number = sim_key_number(&s->name_numbers, name, strlen(name));
    if (number > s->names_n)
        SIM_APPEND(s->names, s->names_n, s->names_capacity, name);
    return number - 1;
}
