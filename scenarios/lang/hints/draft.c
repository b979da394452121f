/* draft.c - a line that is being mended, and its trial by the parser. */
#include "scenarios/lang/hints/mending.h"
#include "scenarios/lang/parser.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

const char *draft_text(const draft *d, uint32_t at)
{
    const bool is_plain = at < d->n && !d->words[at].token.quoted && !d->words[at].written;
    return is_plain ? d->words[at].token.text : "";
}

bool draft_is(const draft *d, uint32_t at, const char *words)
{
    return lang_lists_word(words, draft_text(d, at), NULL);
}

bool draft_has(const draft *d, const char *words)
{
    for (uint32_t i = 0; i < d->n; i++)
        if (draft_is(d, i, words))
            return true;
    return false;
}

bool draft_is_filler(const draft *d, uint32_t at)
{
    return draft_is(
        d, at,
        "= , ; a an the is are was be been becomes become became to-be should must will "
        "has have gets get equals equal-to exactly of in on at by with for that then do "
        "now currently again still also it its exists elected node nodes server servers "
        "member peer replica cluster size network net link links partition partitions site "
        "between message messages msg packet packets traffic request client "
        "leadership time clock index value entry entries up-to and from to until role status");
}

bool draft_is_node(const mender *m, const draft *d, uint32_t at)
{
    return at < d->n && (lang_is_nodes(m->parser, &d->words[at].token) ||
                         lang_looks_like_node(&d->words[at].token));
}

bool draft_is_duration(const draft *d, uint32_t at)
{
    const char *text = at < d->n && !d->words[at].token.quoted ? d->words[at].token.text : "";
    text += *text == '+' || *text == '-';
    const char *dots = strstr(text, "..");
    sim_us us;
    return sim_parse_us(text, dots ? (size_t)(dots - text) : strlen(text), &us) &&
           !lang_all_digits(&d->words[at].token);
}

void draft_add(draft *d, draft_word word)
{
    d->is_too_long |= d->n == DRAFT_WORDS_MAX;
    if (!d->is_too_long)
        d->words[d->n++] = word;
}

void draft_add_text(mender *m, draft *d, const char *text, size_t len)
{
    const char *copy = sim_arena_text(&m->arena, text, len);
    for (const char *at = copy; *(at += strspn(at, " "));) {
        const bool quoted = *at == '"';
        const size_t n = strcspn(at + quoted, quoted ? "\"" : " ");
        const lang_token token = {.text = sim_arena_text(&m->arena, at + quoted, n),
                                  .len = (uint32_t)n,
                                  .quoted = quoted};
        draft_add(d, (draft_word){token, NULL});
        at += quoted + n;
        at += *at == '"';
    }
}

void draft_append(mender *m, draft *d, const char *text)
{
    draft_add_text(m, d, text, strlen(text));
}

draft draft_replace(mender *m, const draft *d, uint32_t at, uint32_t n, const char *text)
{
    draft out = *d;
    out.n = at;
    draft_add_text(m, &out, text, strlen(text));
    for (uint32_t i = at + n; i < d->n; i++)
        draft_add(&out, d->words[i]);
    return out;
}

draft_word draft_quote(mender *m, const draft *d, uint32_t first, uint32_t end)
{
    sim_text text = sim_text_of("");
    for (const draft_word *word = d->words + first; word < d->words + end; word++)
        sim_text_format(&text, "%s%s", text.len && !lang_is_word(&word->token, ",") ? " " : "",
                        word->written ? word->written : word->token.text);
    const bool has_apostrophes =
        text.len > 2 && text.at[0] == '\'' && text.at[text.len - 1] == '\'';
    const size_t len = text.len - (has_apostrophes ? 2 : 0);
    const lang_token token = {.text = sim_arena_text(&m->arena, text.at + has_apostrophes, len),
                              .len = (uint32_t)len,
                              .quoted = true};
    sim_text_free(&text);
    return (draft_word){token, NULL};
}

draft_word draft_quote_rest(mender *m)
{
    const lang_line *line = m->parser->line;
    const char *start = line->source + line->tokens[line->n > 1].offset;
    const draft_word rest = {.token.text =
                                 sim_arena_text(&m->arena, start, (size_t)(line->end - start))};
    return draft_quote(m, &(draft){.words = {rest}, .n = 1}, 0, 1);
}

const char *draft_line(mender *m, const draft *d)
{
    lang_token tokens[DRAFT_WORDS_MAX];
    for (uint32_t i = 0; i < d->n; i++) {
        const char *written = d->words[i].written;
        tokens[i] = written ? (lang_token){.text = written, .len = (uint32_t)strlen(written)}
                            : d->words[i].token;
    }
    return lang_join(&m->arena, tokens, d->n);
}

bool draft_takes_condition(const draft_verdict *v)
{
    return v->command && strstr(v->command->forms, "CONDITION");
}

bool draft_has_room_for(const draft_verdict *v, const lang_guess_cursor *c)
{
    if (c->is_condition)
        return draft_takes_condition(v);
    return !v->command || c->row == v->command ||
           (c->row->ops->role == SCENARIO_ROLE_OPTION && strstr(v->command->forms, "OPTION"));
}

/* The line at hand may have been noted before its mistake was found. */
static const lang_line *other_line(const lang_parser *real, const lang_line *line)
{
    return line == real->line ? NULL : line;
}

/* A parser that knows the cluster, the names, and what must not be set twice. */
static lang_parser *new_scratch(const lang_parser *real, const draft *d,
                                scenario_diagnostics *mistakes)
{
    lang_parser *p = lang_parser_new("", "", 0, mistakes);
    scenario *s = p->s;
    s->combination = "";
    s->config.engine = real->s->config.engine;
    s->config.app = real->s->config.app;
    s->config.nodes = real->s->config.nodes;
    memcpy(p->names, real->names, (s->config.nodes + 1) * sizeof *p->names);
    memcpy(s->lets, real->s->lets, sizeof s->lets);
    s->lets_n = real->s->lets_n;
    s->site_names = real->s->site_names;
    s->config.sites.n = real->s->config.sites.n;
    if (real->sites) {
        p->sites = sim_arena_take(p->arena, (SIM_NODES_MAX + 1) * sizeof *p->sites);
        s->config.sites.at =
            memcpy(p->sites, real->sites, s->config.sites.n * sizeof *p->sites);
    }
    s->backups = real->s->backups;
    s->loads = real->s->loads;
    s->has_writer = real->s->has_writer;
    s->has_reader = real->s->has_reader;
    s->missing_engine = real->s->missing_engine;
    p->title_at = other_line(real, real->title_at);
    p->about_at = other_line(real, real->about_at);
    p->seed_at = other_line(real, real->seed_at);
    p->app_at = other_line(real, real->app_at);
    p->engine_at = other_line(real, real->engine_at);
    p->written = real->s;
    p->source = real->source;
    p->features = real->features;
    p->any_fields = real->any_fields;
    p->cluster_set = real->cluster_set;
    p->cluster_missed = p->cluster_doubtful = !real->cluster_set;
    for (uint32_t i = 0, unused; i < d->n; i++)
        if (lang_request_find(real, d->words[i].token.text, &unused))
            lang_request_named(p, d->words[i].token.text);
    return p;
}

draft_verdict draft_judge(mender *m, const draft *d)
{
    draft_verdict v = {0};
    if (!d->n || d->is_too_long || !m->trials_left)
        return v;
    m->trials_left--;
    lang_token tokens[DRAFT_WORDS_MAX];
    for (uint32_t i = 0; i < d->n; i++) { /* so the column of a mistake tells its word */
        tokens[i] = d->words[i].token;
        tokens[i].column = i + 1;
        tokens[i].width = 1;
    }
    v.command = tokens->quoted ? NULL : lang_command_named(tokens->text, tokens->len);
    if (v.command && v.command->ops->phase == LANG_BLOCK) { /* only its example is tried */
        v.is_valid = v.command->ops->role != SCENARIO_ROLE_END || d->n == 1;
        return v;
    }
    scenario_diagnostics mistakes = {.is_lenient = m->is_lenient};
    lang_parser *p = new_scratch(m->parser, d, &mistakes);
    const lang_line line = {.file = p->s->files, .number = 1, .tokens = tokens, .n = d->n};
    p->line = &line;
    p->tokens = tokens;
    p->n = d->n;
    p->at = 1;
    lang_parse_line(p);
    /* Without a cluster, a line can fail in silence. */
    v.is_valid =
        !mistakes.errors && (p->s->steps_n || (v.command && v.command->ops->phase != LANG_ACT));
    v.at = mistakes.errors ? mistakes.at->column - 1 : d->n;
    v.wants_quotes = p->wants_quotes;
    v.has_rival = p->similar.has_rival;
    /* A word that only contains the name, or begins otherwise, can mean something else, as
     * `no_pre_vote` does. */
    if (p->similar.name && p->similar.column == v.at + 1 && v.at < d->n &&
        tolower((unsigned char)*tokens[v.at].text) ==
            tolower((unsigned char)*p->similar.name) &&
        sim_text_nearest(tokens[v.at].text, &p->similar.name, 1))
        v.similar = sim_arena_string(&m->arena, p->similar.name);
    scenario_free(p->s);
    free(p);
    scenario_diagnostics_free(&mistakes);
    return v;
}
