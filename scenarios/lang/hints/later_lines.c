/* later_lines.c - one mistake is reported once: later lines find what a wrong line was meant to
 * give, such as a name, a site or the beginning of a block. */
#include "scenarios/lang/commands/commands.h"
#include "scenarios/lang/hints/mending.h"
#include "scenarios/lang/parser.h"

#include <string.h>

static bool is_free_name(const lang_parser *p, const lang_token *t)
{
    return !t->quoted && lang_is_name(t->text, t->len) && !lang_is_nodes(p, t) &&
           !lang_is_reserved(t->text, /*for_node=*/false);
}

/* Later lines may use the names that this one was meant to give.  `as NAME` names a request or
 * a backup, and a wrong line may not tell which, so it becomes both. */
static void give_names(lang_parser *p, const draft *d)
{
    for (uint32_t i = 1; i + 1 < d->n; i++) {
        const lang_token *t = &d->words[i + 1].token;
        if (!draft_is(d, i, "as") || !is_free_name(p, t))
            continue;
        lang_backup *backup = sim_arena_take(p->arena, sizeof *backup);
        *backup = (lang_backup){sim_arena_text(p->arena, t->text, t->len), p->s->backups};
        p->s->backups = backup;
        lang_request_named(p, backup->name);
    }
    const lang_token *t = &d->words[1].token;
    /* After a wrong `with NAME …`, later lines report no unknown variable. */
    if (draft_is(d, 0, "with") && d->n > 1)
        p->has_broken_with = true;
    /* `let NAME …` gives a name for a node. */
    if (draft_is(d, 0, "let") && d->n > 2 && is_free_name(p, t))
        lang_let_add(p, sim_arena_text(p->arena, t->text, t->len), /*several=*/false);
}

void lang_keep_names(lang_parser *p)
{
    draft line = {0};
    for (uint32_t i = 0; i < p->n; i++)
        draft_add(&line, (draft_word){p->tokens[i], NULL});
    give_names(p, &line);
}

/* In a block without an `end`, `match` is the number of lines, and so is not 0 either. */
static bool opens_block(const lang_line *line)
{
    return line->match != 0;
}

static void withdraw_unmatched(lang_parser *p, lang_line *line)
{
    line->is_unmatched = false;
    lang_withdraw(p->diags, line);
}

/* The line at hand was meant to open a block, so the next `end` without one is no mistake. */
static void excuse_later_end(lang_parser *p)
{
    const lang_lines *lines = &p->s->lines[p->line->file - p->s->files];
    for (size_t i = (size_t)(p->line - lines->at); i < lines->n; i++) {
        if (lines->at[i].is_unmatched && !opens_block(&lines->at[i])) {
            withdraw_unmatched(p, &lines->at[i]);
            return;
        }
    }
}

/* The line at hand was meant as `end`, so the last block without one is no mistake. */
static void excuse_earlier_block(lang_parser *p)
{
    const lang_lines *lines = &p->s->lines[p->line->file - p->s->files];
    for (size_t i = (size_t)(p->line - lines->at) + 1; i--;) {
        if (lines->at[i].is_unmatched && opens_block(&lines->at[i])) {
            withdraw_unmatched(p, &lines->at[i]);
            return;
        }
    }
}

/* Parses the draft in the place of the line at hand, so that later lines find what it gives. */
static void adopt(mender *m, const draft *d)
{
    lang_parser *p = m->parser;
    lang_token *tokens = sim_arena_take(p->arena, d->n * sizeof *tokens);
    for (uint32_t i = 0; i < d->n; i++) {
        tokens[i] = d->words[i].token;
        tokens[i].text = sim_arena_text(p->arena, tokens[i].text, tokens[i].len);
    }
    const lang_token *own_tokens = p->tokens;
    const uint32_t own_n = p->n;
    const bool reports_parts = p->reports_parts;
    scenario_diagnostics *diags = p->diags, unheard = {0};
    p->diags = &unheard;
    p->reports_parts = false;
    p->tokens = tokens;
    p->n = d->n;
    p->at = 1;
    lang_parse_line(p);
    p->diags = diags;
    p->reports_parts = reports_parts;
    p->tokens = own_tokens;
    p->n = own_n;
    scenario_diagnostics_free(&unheard);
}

/* Without a `cluster` line, the `site` lines are meant to name the nodes.  Adopts a `cluster`
 * line with those nodes, and returns its text.  NULL: a later line is one already, or the nodes
 * are fewer than two or make no valid one. */
static const char *adopt_nodes_of_sites(mender *m)
{
    const lang_parser *p = m->parser;
    const lang_lines *lines = &p->s->lines[p->line->file - p->s->files];
    draft cluster = draft_replace(m, &(draft){0}, 0, 0, "cluster");
    for (const lang_line *line = p->line; line < lines->at + lines->n; line++) {
        if (line->n && lang_is_word(line->tokens, "cluster"))
            return NULL;
        /* The lines that begin like the one at hand, each as `site NAME NODE…`. */
        if (!line->n || !lang_is_word(line->tokens, p->tokens->text))
            continue;
        for (uint32_t i = 2; i < line->n; i++) {
            const char *word = line->tokens[i].text + strspn(line->tokens[i].text, "=:[({");
            draft_add_text(m, &cluster, word, strcspn(word, ",])}"));
        }
    }
    const uint32_t nodes_n = cluster.n - 1;
    if (nodes_n < 2 || !draft_judge(m, &cluster).is_valid)
        return NULL;
    adopt(m, &cluster);
    return draft_line(m, &cluster);
}

/* Later lines know the sites that a wrong `site` line names, with its nodes if it has any. */
static void keep_sites(mender *m)
{
    lang_parser *p = m->parser;
    const draft d = draft_of_line(m);
    sim_set nodes = 0;
    for (uint32_t i = 1; i < d.n; i++)
        if (lang_node_of(p, &d.words[i].token))
            nodes |= sim_one(lang_node_of(p, &d.words[i].token));
    for (uint32_t i = 1; i < d.n; i++) {
        lang_token name = d.words[i].token;
        name.quoted = false;
        name.text = sim_arena_text(p->arena, name.text, name.len);
        if (lang_site_of(p, &name))
            return; /* the line is about a known site, so its other words name no new one */
        if (!is_free_name(p, &name) || lang_looks_like_node(&name) || draft_is_filler(&d, i))
            continue;
        lang_assume_site(p, &name, nodes);
        /* Only a line such as `sites east west` names several. */
        if (nodes || !draft_is(&d, 0, "sites regions zones"))
            return;
    }
}

static void excuse_later_lines(lang_parser *p, const draft *meant)
{
    const scenario_command_info *row =
        lang_command_named(meant->words->token.text, meant->words->token.len);
    give_names(p, meant);
    if (!row)
        return;
    const scenario_role role = row->ops->role;
    /* While there is no cluster, later lines report neither that nor unknown nodes. */
    if (row->ops->classes & SCENARIO_NAMES_NODES)
        p->cluster_missed = p->cluster_doubtful = true;
    if (row->ops->phase != LANG_ACT && !p->s->steps_n)
        p->acted = false; /* the wrong line was no action, so the set-up goes on */
    if (role == SCENARIO_ROLE_END)
        excuse_earlier_block(p);
    if (role == SCENARIO_ROLE_LOOP || role == SCENARIO_ROLE_DEFINITION) {
        excuse_later_end(p);
        p->misspelled_block = p->line;
    }
}

const char *draft_prepare_later_lines(mender *m, const draft *meant, bool is_plain)
{
    lang_parser *p = m->parser;
    excuse_later_lines(p, meant);
    /* If the hint offers no corrected line, an unknown name of a request is taken to lack its
     * `as NAME`.  It becomes known, so that only its first use is reported. */
    if (!m->has_offered && p->unknown_request && is_free_name(p, p->unknown_request))
        lang_request_named(p, p->unknown_request->text);
    /* Nodes and loads are needed by name.  p->frame is set in a `for`, a call or an included
     * file. */
    if (m->has_offered && !p->frame && draft_is(meant, 0, "cluster load"))
        adopt(m, meant);
    if (!draft_is(meant, 0, "site") || p->acted || !is_plain)
        return NULL;
    const char *cluster = p->cluster_set ? NULL : adopt_nodes_of_sites(m);
    keep_sites(m);
    if (!cluster)
        return NULL;
    return lang_format(&m->arena, "write '%s' before it%s", cluster,
                       lang_is_word(p->tokens, "site") ? "" : ", and then: site NAME NODE…");
}
