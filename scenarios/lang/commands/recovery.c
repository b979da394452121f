/* recovery.c - the command `backup`, and the parts `as spare`, `from`, `forcing config` and
 * `accepting loss` of `restart`. */
#include "scenarios/lang/commands/commands.h"
#include "sim/accepted_loss.h"

#include <assert.h>
#include <string.h>

/* ---- the names of backups ---------------------------------------------------------------- */

static bool is_backup(const scenario *s, const char *name)
{
    const lang_backup *known = s->backups;
    while (known && strcmp(known->name, name) != 0)
        known = known->next;
    return known != NULL;
}

static const lang_token *need_name(lang_parser *p)
{
    const lang_token *t = lang_need(p, "the name of a backup");
    if (!t || !lang_is_free_name(p, t, "backup"))
        return NULL;
    if (!lang_has_word("as forcing from wiped with", t->text))
        return t;
    lang_mistake(p, t, NULL, "a backup cannot be called %s: the word has a meaning",
                 lang_q(p, t));
    return NULL;
}

/* A hint if the token `at` or the next one names a backup; otherwise NULL. */
static const char *hint_at_backup(lang_parser *p, uint32_t at)
{
    for (uint32_t i = at; i < p->n && i <= at + 1; i++)
        if (is_backup(p->s, p->tokens[i].text))
            return lang_format(p->arena, "did you mean 'from %s'?", p->tokens[i].text);
    return NULL;
}

static bool refuse_unknown(lang_parser *p, const lang_token *t)
{
    const char *meant = hint_at_backup(p, p->at - 1);
    if (meant)
        return lang_mistake(p, t, meant, "there is no backup %s", lang_q(p, t));
    enum { COMPARED_MAX = 64 };
    const char *names[COMPARED_MAX];
    size_t n = 0;
    for (const lang_backup *known = p->s->backups; known && n < COMPARED_MAX;
         known = known->next)
        names[n++] = known->name;
    const char *hint =
        lang_is_nodes(p, t)
            ? lang_format(p->arena, "to copy that node's disk, first write: backup %s as NAME",
                          t->text)
            : lang_format(p->arena, "an earlier line must make it: backup NODE as %s", t->text);
    return lang_mistake(p, t, lang_hint_nearest(p, t, names, n, hint), "there is no backup %s",
                        lang_q(p, t));
}

/* ---- backup ------------------------------------------------------------------------------ */

static bool parse_backup(lang_parser *p, lang_args *out)
{
    p->hints_forms = true;
    const bool has_node = lang_parse_node(p, &out->nodes);
    if (has_node && lang_peek(p) && lang_is_nodes(p, lang_peek(p)))
        return lang_mistake(p, lang_peek(p), "give each node a line and a name of its own",
                            "a backup is the copy of one disk");
    const lang_token *name = has_node && lang_need_word(p, "as") ? need_name(p) : NULL;
    if (!name)
        return false;
    out->text = name->text;
    if (!p->dry && !is_backup(p->s, name->text)) {
        lang_backup *added = sim_arena_take(p->arena, sizeof *added);
        *added = (lang_backup){name->text, p->s->backups};
        p->s->backups = added;
    }
    return lang_parse_done(p);
}

static bool run_backup(lang_run *r, const lang_args *a)
{
    return sim_backup(r->t, r->node, a->text, &r->error);
}

/* ---- restart ----------------------------------------------------------------------------- */

typedef struct recovery {
    const char *backup; /* or NULL */
    bool is_wiped, as_spare, forces, accepts_loss;
    lang_nodes voters;
} recovery;

bool scenario_accepts_loss(const scenario *s)
{
    return s->accepts_loss;
}

/* Also the words that are probably meant as `accepting loss`. */
static bool is_acceptance(const lang_parser *p, uint32_t at)
{
    if (at >= p->n || p->tokens[at].quoted)
        return false;
    const lang_token *t = &p->tokens[at];
    return lang_has_word("accepting accept accepts accepted loss", t->text) ||
           (at + 1 < p->n && lang_is_word(t + 1, "loss"));
}

/* Also the words that are probably meant as `as spare`. */
static bool is_spare(const lang_parser *p, uint32_t at)
{
    return at < p->n &&
           (lang_is_word(&p->tokens[at], "as") || lang_is_word(&p->tokens[at], "spare"));
}

bool lang_starts_recovery(const lang_parser *p)
{
    const uint32_t after_wiped = p->at + lang_next_is(p, "wiped");
    return lang_next_is(p, "from") || lang_next_is(p, "forcing") || is_spare(p, after_wiped) ||
           is_acceptance(p, after_wiped);
}

bool lang_refuse_misspelled_recovery(lang_parser *p)
{
    const lang_token *t = lang_peek(p);
    if (!t || t->quoted || lang_starts_recovery(p))
        return true;
    const bool means_forcing = (p->at + 1 < p->n && lang_is_word(t + 1, "config")) ||
                               lang_has_word("force forced force_config config", t->text);
    const char *hint =
        means_forcing ? "did you mean 'forcing config'?" : hint_at_backup(p, p->at);
    return !hint || lang_mistake(p, t, hint, "%s does not belong here", lang_q(p, t));
}

/* Whether the next word begins a part that the restart lacks, and that must come earlier. */
static bool comes_too_late(const lang_parser *p, const recovery *parts)
{
    return !parts->is_wiped && ((lang_next_is(p, "from") && !parts->backup) ||
                                (lang_next_is(p, "forcing") && !parts->forces));
}

static bool parse_source(lang_parser *p, recovery *out)
{
    const lang_token *name = need_name(p);
    if (!name)
        return false;
    out->backup = name->text;
    return p->dry || is_backup(p->s, name->text) || refuse_unknown(p, name);
}

static bool parse_spare(lang_parser *p, recovery *out)
{
    const lang_token *t = lang_peek(p);
    static const char form[] = "write: restart NODES wiped as spare";
    if (!out->is_wiped)
        return lang_mistake(p, t, form, "only a wiped node can start as a spare");
    out->as_spare = lang_take_if(p, "as") && lang_take_if(p, "spare");
    return out->as_spare || lang_mistake(p, t, form, "only 'as spare' can follow 'wiped' here");
}

static bool need_config(lang_parser *p)
{
    const lang_token *t = lang_peek(p);
    if (t && !lang_is_word(t, "config"))
        return lang_mistake(p, t, "write: forcing config NODES",
                            "'config' must follow 'forcing'");
    return lang_need_word(p, "config");
}

static bool parse_acceptance(lang_parser *p, recovery *out)
{
    const lang_token *t = lang_peek(p);
    if (lang_is_word(t, "loss") && lang_is_nodes(p, t - 1) && lang_is_word(t - 1, "accepting"))
        return lang_mistake(p, t, "to accept a loss here, give that node another name",
                            "'accepting' is the name of a node");
    if (!lang_take_if(p, "accepting"))
        return lang_mistake(p, t, "did you mean 'accepting loss'?", "%s does not belong here",
                            lang_q(p, t));
    if (!lang_take_if(p, "loss"))
        return lang_mistake(p, t, "the words are 'accepting loss'",
                            "'loss' must follow 'accepting'");
    if (lang_next_is(p, "wiped") && !out->backup && !out->forces && !out->is_wiped)
        return lang_mistake(p, t, "the words are 'wiped accepting loss'",
                            "'wiped' must come first");
    if (!out->backup && !out->forces && !out->is_wiped && !comes_too_late(p, out))
        return lang_mistake(p, t,
                            "'accepting loss' follows 'wiped', 'from' or 'forcing config'",
                            "a plain restart loses nothing that could be accepted");
    out->accepts_loss = true;
    p->s->accepts_loss |= !p->dry;
    return true;
}

/* `accepting loss` is no optional part of its own.  Without it, the recovery itself violates an
 * invariant, and the shrinker could take that for the failure which it has to keep. */
static void report_parts(lang_parser *p, uint32_t first, uint32_t forcing, uint32_t acceptance)
{
    const uint32_t end = p->at;
    if (first < forcing && forcing < acceptance) {
        p->at = forcing;
        lang_optional(p, first);
        p->at = acceptance;
        lang_optional(p, forcing);
        p->at = end;
    } else {
        lang_optional(p, first);
    }
}

bool lang_parse_recovery(lang_parser *p, lang_args *out)
{
    assert(lang_starts_recovery(p));
    recovery *parts = sim_arena_take(p->arena, sizeof *parts);
    out->own = parts;
    out->each = NULL;
    p->hints_forms = true;
    const uint32_t first = p->at;
    parts->is_wiped = lang_take_if(p, "wiped");
    if (is_spare(p, p->at) && !parse_spare(p, parts))
        return false;
    if (parts->as_spare) /* an engine with fixed members would ignore it, and campaign */
        out->needs = SIM_NEEDS_CHANGE;
    if (parts->as_spare && (lang_next_is(p, "from") || lang_next_is(p, "forcing")))
        return lang_mistake(p, lang_peek(p), NULL, "a wiped disk has nothing to recover");
    if (lang_take_if(p, "from") &&
        !(parse_source(p, parts) && lang_refuse_misspelled_recovery(p)))
        return false;
    const uint32_t forcing = p->at;
    parts->forces = lang_take_if(p, "forcing");
    if (parts->forces) {
        out->needs = SIM_NEEDS_FORCE_CONFIG;
        if (!need_config(p) || !lang_parse_nodes(p, &parts->voters))
            return false;
    }
    const uint32_t acceptance = p->at;
    if (is_acceptance(p, p->at) && !parse_acceptance(p, parts))
        return false;
    if (comes_too_late(p, parts))
        return lang_mistake(p, lang_peek(p),
                            "the order is: from NAME, forcing config NODES, accepting loss",
                            "%s does not belong here", lang_q(p, lang_peek(p)));
    report_parts(p, first, forcing, acceptance);
    if (is_spare(p, p->at) && !parts->as_spare)
        return lang_mistake(p, lang_peek(p),
                            "write: restart NODES wiped as spare accepting loss",
                            "'as spare' must follow 'wiped'");
    if (lang_starts_recovery(p) || lang_next_is(p, "wiped") || lang_next_is(p, "learners"))
        return lang_mistake(p, lang_peek(p), NULL, "%s does not belong here",
                            lang_q(p, lang_peek(p)));
    return parts->forces && !parts->accepts_loss ? lang_done_with_nodes(p) : lang_parse_done(p);
}

void lang_announce_recovery(lang_run *r, const lang_args *a, sim_set nodes)
{
    const recovery *parts = a->own;
    sim_accept_loss(r->t, parts && parts->accepts_loss ? nodes : 0);
}

bool lang_find_forced_voters(lang_run *r, const lang_args *a, sim_set *out)
{
    const recovery *parts = a->own;
    *out = 0;
    if (!parts || !parts->forces)
        return true;
    if (!lang_find_nodes(r, parts->voters, r->nodes, out))
        return false;
    if (!*out)
        lang_refuse(r, "a forced membership needs at least one voter");
    return *out != 0;
}

bool lang_recover(lang_run *r, const lang_args *a, sim_id node, sim_set voters)
{
    const recovery *parts = a->own;
    assert(parts && parts->forces == (voters != 0));
    if (parts->as_spare)
        return sim_restart_as_spare(r->t, node, &r->error);
    return parts->is_wiped ? sim_restart(r->t, node, true, &r->error)
                           : sim_recover(r->t, node, parts->backup, voters, &r->error);
}

/* ---- the table --------------------------------------------------------------------------- */

const scenario_command_info lang_recovery_commands[] = {
    {.name = "backup",
     .forms = "backup NODE as NAME",
     .summary = "Copies what is durable on a node's disk, for `restart NODES from NAME`.",
     .text = "The copy has the term, the vote, the snapshot and the log, without pending "
             "writes. The node may be running or down. Any node can start from the copy, any "
             "number of times. A later backup of the same name replaces it.",
     .example = "cluster 3\n"
                "preset elected n1\n"
                "backup n3 as monday\n"
                "propose n1 \"add 1\"\n"
                "settle\n"
                "crash n3\n"
                "restart n3 from monday\n"
                "expect n3 term 1 last 1\n",
     .guesses = LANG_GUESSES(
         {"back-up copy-disk save-disk checkpoint clone", "backup {n1} as monday", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_NAMING,
                              .parse = parse_backup,
                              .run = run_backup}},
    {0},
};
