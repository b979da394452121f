/* mending.c - the search for a draft that parses, and the hint that follows from it.
 *
 * mend() asks the parser where a draft stops, lets rewrite() change it there, and repeats that
 * until it parses.  A rewriting that leads nowhere is dropped, and the next one is tried:
 *
 *     expect n1 still leader   the parser stops at `still`, which draft_drop_filler() drops
 *     expect n1 leader         parses, and keeps the meaning, so it is the hint
 *
 * `depth` grows with each rewriting, and limits the search.  If no draft parses,
 * show_examples() looks for a command that the words are about.  find_hint() chooses between
 * all that and the parser's own hint. */
#include "scenarios/lang/hints/mending.h"
#include "scenarios/lang/corrections.h"

#include <assert.h>
#include <string.h>

enum {
    TRIALS_MAX = 300, /* drafts that one search may parse */
    DEPTH_MAX = 8,
    GUESS_DEPTH_LIMIT = DEPTH_MAX / 2,
    SHOWN_MAX = 3, /* drafts in one hint */
    LINE_BYTES_MAX = 200,
};

/* ---- the search -------------------------------------------------------------------------- */

static bool mend(mender *m, draft *d, uint32_t depth);

/* After the first action, a line of the set-up needs a note. */
static bool is_late(const mender *m, const draft *d)
{
    const scenario_command_info *row =
        lang_command_named(d->words->token.text, d->words->token.len);
    return row && row->ops->phase == LANG_SETUP && m->parser->acted && m->parser->s->steps_n;
}

/* Lower is better.  Each flaw outweighs all later ones together. */
static uint32_t rank_of(const mender *m, const draft *d)
{
    enum { HAS_DOUBTS = 8, HAS_WEAK_LEAD = 4, IS_LATE = 2, IS_EXAMPLE = 1 };
    uint32_t rank =
        d->leading_n == 2 ? 0 : HAS_WEAK_LEAD; /* `wait for` says more than `wait` */
    if (d->doubts_n) /* none of these is known to be meant, so finer flaws do not count */
        return rank + HAS_DOUBTS;
    if (is_late(m, d))
        rank += IS_LATE;
    if (d->is_example)
        rank += IS_EXAMPLE;
    return rank;
}

typedef struct drafts {
    draft at[SHOWN_MAX]; /* of equal rank */
    uint32_t n;
} drafts;

static void keep_best(mender *m, const draft *d, drafts *best)
{
    if (!draft_keeps_subject(m, m->written, d) ||
        (best->n && rank_of(m, d) > rank_of(m, best->at)))
        return;
    if (best->n && rank_of(m, d) < rank_of(m, best->at))
        best->n = 0;
    for (uint32_t i = 0; i < best->n; i++)
        if (strcmp(draft_line(m, d), draft_line(m, &best->at[i])) == 0)
            return;
    if (best->n < SHOWN_MAX)
        best->at[best->n++] = *d;
}

/* Whether a filled guess may take the place of the draft. */
static bool may_replace(const mender *m, const draft *d, const draft_verdict *v,
                        draft_lead lead, const scenario_command_info *row, const draft *filled)
{
    /* If the first word is no command, any guess will do.  But a line that begins with a node
     * needs one without doubts: `leader removes n3` is not about the guess `leader`. */
    if (!v->command)
        return !filled->doubts_n || !draft_is_node(m, d, 0);
    /* A command that exists is replaced only by a line without doubts, and not if it stands
     * alone. */
    if (filled->doubts_n || d->n == 1)
        return false;
    /* It takes a pair of words to turn it into another command with invented values. */
    return lead == DRAFT_LEAD_PAIR || !filled->is_example || row == v->command;
}

/* Fills the line of each command's guess that the draft leads to, and keeps the best. */
static bool fill_lines(mender *m, const draft *d, const draft_verdict *v, draft_lead lead,
                       uint32_t depth, drafts *best)
{
    /* If the first word is a command already, it is a weak lead to a guess.  The filled line
     * then gets at most one more rewriting. */
    const bool is_weak = v->command && lead == DRAFT_LEAD_START;
    const uint32_t next_depth = is_weak ? DEPTH_MAX - 1 : depth + 1;
    best->n = 0;
    /* The guesses of all commands come before those of the conditions. */
    for (lang_guess_cursor c = {0}; lang_next_guess(&c) && !c.is_condition;) {
        draft filled;
        if (!draft_fill(m, d, c.guess, lead, &filled))
            continue;
        if (!may_replace(m, d, v, lead, c.row, &filled))
            continue;
        if (mend(m, &filled, next_depth)) {
            keep_best(m, &filled, best);
        } else if (!v->command) { /* the form of the guess is still worth showing */
            draft example = draft_of_example(m, c.guess);
            example.leading_n = filled.leading_n;
            /* Each word besides the leading ones is lost, and an example always has a doubt. */
            example.doubts_n = d->n > filled.leading_n ? d->n - filled.leading_n : 1;
            keep_best(m, &example, best);
        }
    }
    return best->n > 0;
}

static bool use_similar_name(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                             draft *out)
{
    if (choice || !v->similar || d->has_similar_name)
        return false;
    *out = draft_replace(m, d, v->at, 1, v->similar);
    out->has_similar_name = true;
    out->is_uncertain |= v->has_rival;
    const bool respells_command = v->at == 0;
    return !(respells_command && is_late(m, out));
}

/* Tries the rules in their order.  Each changes a few words, mostly at the mistake. */
static bool apply_rules(mender *m, const draft *d, const draft_verdict *v, uint32_t depth,
                        drafts *out)
{
    /* A rule that reads more into the words comes later. */
    static draft_rule *const rules[] = {
        draft_compare_logs,  draft_drop_quotes, draft_use_variable, draft_use_guess,
        draft_end_fault,     draft_use_sign,    draft_drop_filler,  draft_use_equals,
        use_similar_name,    draft_name_node,   draft_split_word,   draft_put_nodes_first,
        draft_put_not_first, draft_add_keyword, draft_add_quotes,   draft_change_command};
    out->n = 1;
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        for (uint32_t choice = 0; m->trials_left; choice++) {
            if (!rules[i](m, d, v, choice, out->at))
                break;
            if (!mend(m, out->at, depth + 1))
                continue;
            /* A line of a command that exists must not gain a doubt on the way. */
            if (!v->command || out->at->doubts_n == d->doubts_n)
                return true;
        }
    }
    return false;
}

static bool rewrite(mender *m, const draft *d, const draft_verdict *v, uint32_t depth,
                    drafts *out);

/* For a line that has its verb in the middle, such as `n2 crashes`. */
static bool rewrite_sentence(mender *m, const draft *d, uint32_t depth, drafts *out)
{
    draft command;
    if (depth >= DEPTH_MAX || !draft_make_command(m, d, &command))
        return false;
    const draft_verdict v = draft_judge(m, &command);
    *out = (drafts){{command}, 1};
    if (!v.is_valid && !rewrite(m, &command, &v, depth + 1, out))
        return false;
    /* A verb alone says too little if words are left over, as in `n2 stops responding`. */
    if (command.leading_n != 2 && out->at->doubts_n)
        return false;
    /* A sentence without a value sets no option, and writes nothing. */
    return !(out->at->is_example && draft_is(out->at, 0, "option propose"));
}

/* These rules each know one kind of line, and build it anew from the author's words. */
static bool apply_line_rules(mender *m, const draft *d, drafts *out)
{
    static draft_line_rule *const rules[] = {draft_make_note, draft_make_distance,
                                             draft_stop_load, draft_make_bound,
                                             draft_make_load};
    out->n = 1;
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++)
        if (rules[i](m, d, out->at) && draft_judge(m, out->at).is_valid)
            return true;
    return false;
}

/* The rewritings that may choose another command, because more than its first word says so. */
static bool reread_line(mender *m, const draft *d, const draft_verdict *v, uint32_t depth,
                        drafts *out)
{
    if (apply_line_rules(m, d, out))
        return true;
    if (!v->command && rewrite_sentence(m, d, depth, out))
        return true;
    if (fill_lines(m, d, v, DRAFT_LEAD_PAIR, depth, out))
        return true;
    out->n = 1;
    return draft_drop_verb(m, d, v, /*choice=*/0, out->at) && mend(m, out->at, depth + 1);
}

/* The first word is no command, so a guess for it is likelier than a small slip. */
static bool rewrite_unknown_command(mender *m, const draft *d, const draft_verdict *v,
                                    uint32_t depth, drafts *out)
{
    if (!fill_lines(m, d, v, DRAFT_LEAD_START, depth, out))
        return apply_rules(m, d, v, depth, out);
    if (!out->at->doubts_n)
        return true;
    /* The guess has doubts, but a rule may find a line without any. */
    drafts *other = sim_arena_take(&m->arena, sizeof *other);
    if (apply_rules(m, d, v, depth, other) && !other->at->doubts_n)
        *out = *other;
    return true;
}

/* Finds the best lines for a draft that does not parse.  The order is a heuristic: the way that
 * has more words as evidence comes first. */
static bool rewrite(mender *m, const draft *d, const draft_verdict *v, uint32_t depth,
                    drafts *out)
{
    /* A line that earlier rewritings have brought to a command is not read anew. */
    const bool may_reread = depth == 0 || !v->command;
    if (may_reread && reread_line(m, d, v, depth, out))
        return true;
    if (!v->command)
        return rewrite_unknown_command(m, d, v, depth, out);
    if (apply_rules(m, d, v, depth, out))
        return true;
    /* The command's name may be a guess too.  That is not tried far from the author's line. */
    return depth < GUESS_DEPTH_LIMIT && fill_lines(m, d, v, DRAFT_LEAD_START, depth, out);
}

/* Rewrites the draft until it parses.  False: it never does. */
static bool mend(mender *m, draft *d, uint32_t depth)
{
    const draft_verdict v = draft_judge(m, d);
    if (v.is_valid)
        return true;
    if (depth >= DEPTH_MAX || !m->trials_left || !d->n || d->is_too_long)
        return false;
    if (d->sign_at && v.at <= d->sign_at) /* the parser has not got past the new sign */
        return false;
    d->sign_at = 0;
    drafts *found = sim_arena_take(&m->arena, sizeof *found);
    if (!rewrite(m, d, &v, depth, found))
        return false;
    /* The result may be a whole new line, which must inherit what is known of the old one. */
    const draft before = *d;
    *d = found->at[0];
    if (before.doubts_n > d->doubts_n)
        d->doubts_n = before.doubts_n;
    if (!d->note)
        d->note = before.note;
    d->leading_n = before.leading_n;
    d->is_uncertain |= before.is_uncertain || found->n > 1;
    return true;
}

/* ---- examples, if no draft parses -------------------------------------------------------- */

static void keep_example(mender *m, const lang_guess *guess, drafts *out)
{
    const draft example = draft_of_example(m, guess);
    keep_best(m, &example, out);
}

/* Looks for examples among the guesses that the n words at this place lead to.  n is 1 or 2. */
static void keep_examples(mender *m, const draft *d, const draft_verdict *v, uint32_t at,
                          uint32_t n, drafts *out)
{
    const char *word = draft_text(d, at);
    const scenario_command_info *named =
        n == 1 ? lang_condition_named(word, strlen(word)) : NULL;
    for (lang_guess_cursor c = {0}; lang_next_guess(&c);) {
        assert(c.row);
        /* A keyword of the line's own command is no sign that another line was meant. */
        const bool is_own_word = c.row == v->command && lang_has_word(c.row->forms, word);
        bool is_meant;
        /* A condition's own name leads to its first guess.  But if the parser has stopped at
         * it, the parser's hint is about that condition already. */
        if (named && c.is_condition)
            is_meant = c.guess == named->guesses && at != v->at;
        else
            is_meant =
                lang_lists_word(c.guess->words, word, n == 2 ? draft_text(d, at + 1) : NULL);
        if (draft_has_room_for(v, &c) && is_meant && !is_own_word)
            keep_example(m, c.guess, out);
    }
}

/* The author's words fit no line, but those at the mistake may be a guess: a pair of words
 * around it, or its word, or the first after its fillers. */
static bool show_examples(mender *m, const draft *d, const draft_verdict *v, drafts *out)
{
    uint32_t at = v->at; /* the mistake, or the first word after its fillers */
    while (at && at + 1 < d->n && draft_is_filler(d, at))
        at++;
    out->n = 0;
    if (m->parser->has_special_hint && at == v->at)
        return false;
    if (v->at > 1)
        keep_examples(m, d, v, v->at - 1, 2, out);
    if (!out->n)
        keep_examples(m, d, v, v->at, 2, out);
    const bool is_subject = !at && draft_is_node(m, d, 0); /* of a sentence */
    if (!out->n && !is_subject)
        keep_examples(m, d, v, at, 2, out);
    if (!out->n && !is_subject)
        keep_examples(m, d, v, at, 1, out);
    return out->n > 0;
}

/* ---- the hint ---------------------------------------------------------------------------- */

static void add_notes(mender *m, const draft *written, const draft *d, sim_text *hint)
{
    const char *const notes[] = {d->note, written->note, draft_difference(m, written, d)};
    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++)
        if (notes[i] && !strstr(hint->at, notes[i]))
            sim_text_format(hint, " (%s)", notes[i]);
    if (is_late(m, d))
        sim_text_put(hint, " (before the first action)");
}

static const char *keep_hint(mender *m, const char *lead, sim_text *hint)
{
    sim_text plain = sim_text_of(lead);
    sim_text_plain(&plain, hint->at, hint->len);
    if (plain.at[plain.len - 1] == '\n')
        plain.len--;
    sim_text_free(hint);
    return sim_arena_keep(&m->arena, &plain);
}

/* The only place that offers a line.  NULL: none of the drafts keeps the meaning. */
static const char *offer_lines(mender *m, const draft *written, const drafts *found)
{
    sim_text hint = {0};
    bool is_example = false;
    for (const draft *d = found->at; d < found->at + found->n; d++) {
        if (!draft_keeps_meaning(m, written, d))
            continue;
        sim_text_format(&hint, "%s%s", hint.len ? ", or " : "", draft_line(m, d));
        add_notes(m, written, d, &hint);
        is_example |= d->is_example;
        if (d == found->at)
            m->has_offered = true;
    }
    if (!hint.len)
        return NULL;
    return keep_hint(m, is_example ? "write, for instance: " : "write: ", &hint);
}

static const char *offer_forms(mender *m, const draft *written, const drafts *found)
{
    sim_text hint = sim_text_of("");
    for (const draft *d = found->at; d < found->at + found->n; d++) {
        const size_t before = hint.len;
        draft_add_forms(m, d, &hint);
        if (hint.len > before)
            add_notes(m, written, d, &hint);
    }
    draft_say_what_is_lost(m, written, &hint);
    draft_explain_forms(&hint);
    return keep_hint(m, "the form is: ", &hint);
}

static bool find_drafts(mender *m, const draft *d, drafts *out)
{
    const draft_verdict v = draft_judge(m, d);
    if (v.is_valid) {
        *out = (drafts){{*d}, 1};
        return true;
    }
    if (rewrite(m, d, &v, /*depth=*/0, out) || show_examples(m, d, &v, out))
        return true;
    out->n = 0;
    return false;
}

static draft draft_of_tokens(const lang_parser *p)
{
    draft d = {0};
    for (uint32_t i = 0; i < p->n; i++)
        draft_add(&d, (draft_word){p->tokens[i], NULL});
    return d;
}

/* The mended line may have a second mistake, as a `partition` that leaves out a node.  That one
 * gets its own hint once the first is corrected.  NULL if it is the line's only mistake. */
static const char *offer_misleading_lines(mender *m, const draft *written, drafts *out)
{
    m->trials_left = TRIALS_MAX;
    m->is_lenient = true;
    const draft as_written = draft_of_tokens(m->parser);
    const char *lines = NULL;
    if (!draft_judge(m, &as_written).is_valid && find_drafts(m, written, out))
        lines = offer_lines(m, written, out);
    m->is_lenient = lines != NULL;
    return lines;
}

/* The hint from the search, or NULL.  *out gets the drafts that it is about. */
static const char *offer(mender *m, const draft *written, drafts *out)
{
    const char *lines = find_drafts(m, written, out) ? offer_lines(m, written, out) : NULL;
    if (lines)
        return lines;
    /* A second search begins with an arrow for the direction that the line has in words. */
    m->trials_left = TRIALS_MAX;
    drafts *other = sim_arena_take(&m->arena, sizeof *other);
    draft with_arrow;
    if (draft_with_arrow(m, written, &with_arrow) && find_drafts(m, &with_arrow, other)) {
        lines = offer_lines(m, written, other);
        if (lines || !out->n)
            *out = *other;
        if (lines)
            return lines;
    }
    lines = offer_misleading_lines(m, written, other);
    if (lines) {
        *out = *other;
        return lines;
    }
    /* No draft keeps the meaning, but the form of its command may help. */
    if (out->n && !draft_keeps_subject(m, written, out->at))
        out->n = 0;
    return out->n ? offer_forms(m, written, out) : NULL;
}

/* Whether the word is no slip of the pen, but leads to a guess.  name: the parser's respelling.
 * `prevote` is only a slip for pre_vote, although a guess may list it. */
static bool is_guess(const draft_verdict *v, const char *word, const char *name)
{
    for (lang_guess_cursor c = {0}; lang_next_guess(&c);)
        if (draft_has_room_for(v, &c) && lang_lists_word(c.guess->words, word, NULL) &&
            !lang_is_same_word(name, strlen(name), word))
            return true;
    return false;
}

/* What the parser's "did you mean …?" is worth. */
typedef struct respelling {
    bool exists;
    /* The line parses with it, or is unfinished, or has a second slip.  A respelled command is
     * not plausible if it is set-up that comes too late, or an action before the cluster. */
    bool is_plausible;
    bool is_enough; /* the line parses with it, and the word was just a slip of the pen */
    draft line;
} respelling;

static respelling try_respelling(mender *m, const draft *as_written, const draft_verdict *own)
{
    const lang_parser *p = m->parser;
    if (!p->similar.name || own->at >= p->n || p->similar.column != p->tokens[own->at].column)
        return (respelling){0};
    respelling r = {.exists = true,
                    .line = draft_replace(m, as_written, own->at, 1, p->similar.name)};
    const draft_verdict again = draft_judge(m, &r.line);
    const bool gets_further = again.is_valid || (again.at == p->n && !own->has_rival) ||
                              (again.at > own->at + 1 && again.similar);
    const bool is_late_command = own->at == 0 && is_late(m, &r.line);
    const bool is_early_action = own->at == 0 && again.command && !p->cluster_set &&
                                 !p->cluster_doubtful && !p->dry &&
                                 again.command->ops->phase == LANG_ACT;
    r.is_plausible = gets_further && !is_late_command && !is_early_action;
    /* `outage:bob` is two words, and no slip for `outage`. */
    const char *word = p->tokens[own->at].text;
    const char *colon = strchr(word, ':');
    r.is_enough = r.is_plausible && again.is_valid && !(colon && colon[1]) &&
                  !is_guess(own, word, p->similar.name);
    return r;
}

/* In `read x from n2`, the parser takes `x` for an unknown node.  Its list of the nodes alone
 * does not help there. */
static bool may_be_no_node(const lang_parser *p, const draft_verdict *own, const char *own_hint)
{
    const lang_token *word = p->unknown_node;
    if (!word || draft_takes_condition(own))
        return false;
    if (!lang_is_name(word->text, word->len))
        return *word->text != '$'; /* a variable may well stand for a node */
    /* A name is taken for a wrong node if it is the only argument, or is close to a known
     * one. */
    const bool has_respelling = sim_starts_with(own_hint, "did you");
    return p->n > 2 && !has_respelling;
}

/* The rest of "did you mean 'n1'? the cluster is …", if another node is as near, or the line
 * does not parse with that one.  NULL for any other hint. */
static const char *without_unfit_node(mender *m, const draft *as_written,
                                      const draft_verdict *own, const char *own_hint)
{
    const char *nodes = strstr(own_hint, "the cluster is"), *name = strchr(own_hint, '\'');
    if (!nodes || !name || name > nodes)
        return NULL;
    name = sim_arena_text(&m->arena, name + 1, strcspn(name + 1, "'"));
    const lang_parser *p = m->parser;
    for (uint32_t id = 1; id <= p->s->config.nodes; id++) {
        const char *const rivals[] = {p->names[id], name};
        if (strcmp(p->names[id], name) != 0 &&
            sim_text_nearest(draft_text(as_written, own->at), rivals, 2) == p->names[id])
            return nodes;
    }
    const draft respelled = draft_replace(m, as_written, own->at, 1, name);
    m->trials_left++;
    return draft_judge(m, &respelled).is_valid ? NULL : nodes;
}

/* Returns the hint: NULL if the parser's own is the best, and "" for none at all.  *out gets
 * the lines that were probably meant.  The first case that applies wins. */
static const char *find_hint(mender *m, scenario_diagnostic *mistake, drafts *out)
{
    const char *own_hint = mistake->hint ? mistake->hint : "";
    const lang_parser *p = m->parser;
    const draft as_written = draft_of_tokens(p);
    const draft_verdict own = draft_judge(m, &as_written);

    /* 1. No other words can help.  The parser has said so, or the line is valid by itself, or
     * the parser stops at the name of a command that exists, as when the engine lacks it. */
    if (p->has_final_hint || own.is_valid || (own.command && !own.at))
        return NULL;

    /* 2. A slip of the pen, which the parser has named. */
    const respelling respelled = try_respelling(m, &as_written, &own);
    if (respelled.is_enough) {
        draft_correct_word(m, &own, mistake);
        *out = (drafts){{respelled.line}, 1};
        return NULL;
    }

    /* 3. What the search finds. */
    const draft written = draft_of_line(m);
    m->written = memcpy(sim_arena_take(&m->arena, sizeof written), &written, sizeof written);
    const char *hint = written.n ? offer(m, &written, out) : NULL;
    if (m->has_offered && out->n == 1 && !is_late(m, out->at))
        draft_correct_line(m, out->at, mistake);
    if (hint)
        return hint;

    /* 4. The parser's respelling, for want of something better. */
    if (respelled.is_plausible) {
        *out = (drafts){{respelled.line}, 1};
        return NULL;
    }
    out->n = 0;

    /* 5. The command's form, before the parser's list of the nodes. */
    if (may_be_no_node(p, &own, own_hint)) {
        const char *forms = offer_forms(m, &written, &(drafts){{as_written}, 1});
        const char *nodes = strstr(own_hint, "the cluster is");
        return lang_format(&m->arena, "%s; %s", forms, nodes ? nodes : own_hint);
    }

    /* 6. A respelling that does not fit is withdrawn. */
    return respelled.exists ? p->similar.otherwise
                            : without_unfit_node(m, &as_written, &own, own_hint);
}

/* Whether the line is worth a search: it is not too long, and has no odd characters outside
 * texts.  Odd quotes have a hint of their own. */
static bool is_plain(mender *m)
{
    const lang_parser *p = m->parser;
    for (uint32_t i = 0; i < p->n; i++) {
        const char *word = draft_in_ascii(m, p->tokens[i].text);
        if (!p->tokens[i].quoted && sim_text_columns(word, strlen(word)) != strlen(word))
            return false;
    }
    return p->n < DRAFT_WORDS_MAX && p->line->end - p->line->source < LINE_BYTES_MAX;
}

void lang_mend(lang_parser *p, uint32_t first)
{
    assert(first < p->diags->n && p->diags->n == p->diags->errors);
    scenario_diagnostic *mistake = &p->diags->at[first];
    mender m = {.parser = p, .trials_left = TRIALS_MAX};
    drafts *found = sim_arena_take(&m.arena, sizeof *found);
    *found = (drafts){0};
    const char *hint = NULL;
    if (is_plain(&m))
        hint = find_hint(&m, mistake, found);
    if (hint)
        mistake->hint = *hint ? sim_arena_string(&p->diags->arena, hint) : NULL;
    if (hint && found->n) {
        p->diags->n = p->diags->errors =
            first + 1;                    /* the hint covers the line's other mistakes */
        lang_line_at_hand(p)->bad = true; /* its other rounds would say the same */
    }
    const draft meant = found->n ? found->at[0] : draft_of_tokens(p);
    /* Before the first action, a word that resembles nothing may stand for any declaration. */
    mistake->may_be_declaration = scenario_declares(draft_text(&meant, 0)) ||
                                  (!p->command && !found->n && !p->s->steps_n);
    if (m.written && mistake->hint)
        mistake->hint =
            sim_arena_string(&p->diags->arena, draft_with_advice(&m, &meant, mistake->hint));
    m.trials_left = TRIALS_MAX;
    const char *better = draft_prepare_later_lines(&m, &meant, is_plain(&m));
    if (better)
        mistake->hint = sim_arena_string(&p->diags->arena, better);
    sim_text_free(&m.conversions);
    sim_arena_free(&m.arena);
}
