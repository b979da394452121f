/* mending.c - the search for a draft that parses, and the hint that follows from it. */
#include "scenarios/lang/hints/mending.h"

#include <assert.h>
#include <string.h>

enum { TRIALS_MAX = 300, DEPTH_MAX = 8, SHOWN_MAX = 3, LINE_BYTES_MAX = 200 };

/* ---- the search -------------------------------------------------------------------------- */

static bool mend(mender *m, draft *d, uint32_t depth);

/* After the first action, a line of the set-up needs a note. */
static bool is_late(const mender *m, const draft *d)
{
    const scenario_command_info *row =
        lang_command_named(d->words->token.text, d->words->token.len);
    return row && row->ops->phase == LANG_SETUP && m->parser->acted && m->parser->s->steps_n;
}

/* Lower is better.  What counts most is that all words have a place, and then that two of them
 * have led to the guess: `wait for` says more than `wait`.  Among lines that leave words out,
 * none is known to be the one that was meant. */
static uint32_t rank_of(const mender *m, const draft *d)
{
    const uint32_t lead = d->leading_n == 2 ? 0 : 4;
    return d->ignored_n ? 8 + lead : lead + (is_late(m, d) ? 2U : 0U) + d->is_example;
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

/* A command that exists is replaced only by a line with a place for all of the author's words.
 */
static bool fill_lines(mender *m, const draft *d, const draft_verdict *v, bool pairs,
                       uint32_t depth, drafts *best)
{
    const bool is_command = v->command != NULL;
    best->n = 0;
    for (lang_guess_cursor c = {0}; lang_next_guess(&c) && !c.is_condition;) {
        draft filled;
        if (!draft_fill(m, d, c.guess, pairs, &filled) ||
            (is_command && (filled.ignored_n || d->n == 1)) ||
            (filled.ignored_n && draft_is_node(m, d, 0)) || /* `leader removes n3` */
            (is_command && !pairs && filled.is_example && c.row != v->command))
            continue;
        if (mend(m, &filled, is_command && !pairs ? DEPTH_MAX - 1 : depth + 1)) {
            keep_best(m, &filled, best);
        } else if (!is_command) {
            draft example = draft_of_example(m, c.guess);
            example.leading_n = filled.leading_n;
            example.ignored_n = d->n > filled.leading_n ? d->n - filled.leading_n : 1;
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
    return v->at || !is_late(m, out);
}

static bool apply_rules(mender *m, const draft *d, const draft_verdict *v, uint32_t depth,
                        drafts *out)
{
    /* A rule that reads more into the words comes later. */
    static draft_rule *const rules[] = {
        draft_compare_logs,  draft_drop_quotes, draft_use_variable, draft_use_guess,
        draft_end_fault,     draft_use_bound,   draft_use_sign,     draft_drop_filler,
        use_similar_name,    draft_name_node,   draft_split_word,   draft_put_nodes_first,
        draft_put_not_first, draft_add_keyword, draft_add_quotes,   draft_change_command};
    out->n = 1;
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++)
        for (uint32_t choice = 0; m->trials_left && rules[i](m, d, v, choice, out->at);
             choice++)
            if (mend(m, out->at, depth + 1) &&
                (!v->command || out->at->ignored_n == d->ignored_n))
                return true;
    return false;
}

static bool rewrite(mender *m, const draft *d, const draft_verdict *v, uint32_t depth,
                    drafts *out);

/* A verb alone says too little if words are left over, as in `n2 stops responding`.  A sentence
 * without a value sets no option, and writes nothing. */
static bool rewrite_sentence(mender *m, const draft *d, uint32_t depth, drafts *out)
{
    draft command;
    if (depth >= DEPTH_MAX || !draft_make_command(m, d, &command))
        return false;
    const draft_verdict v = draft_judge(m, &command);
    *out = (drafts){{command}, 1};
    return (v.is_valid || rewrite(m, &command, &v, depth + 1, out)) &&
           (command.leading_n == 2 || !out->at->ignored_n) &&
           !(out->at->is_example && draft_is(out->at, 0, "option propose"));
}

static bool rewrite(mender *m, const draft *d, const draft_verdict *v, uint32_t depth,
                    drafts *out)
{
    const bool is_command = v->command != NULL;
    const bool is_authors = depth == 0 || !is_command;
    out->n = 1;
    static draft_line_rule *const line_rules[] = {draft_make_note, draft_make_distance,
                                                  draft_stop_load, draft_make_bound,
                                                  draft_make_load};
    for (size_t i = 0; is_authors && i < sizeof line_rules / sizeof *line_rules; i++)
        if (line_rules[i](m, d, out->at) && draft_judge(m, out->at).is_valid)
            return true;
    if (!is_command && rewrite_sentence(m, d, depth, out))
        return true;
    if (is_authors && fill_lines(m, d, v, true, depth, out))
        return true;
    out->n = 1;
    if (is_authors && draft_drop_verb(m, d, v, 0, out->at) && mend(m, out->at, depth + 1))
        return true;
    if (!is_command && fill_lines(m, d, v, false, depth, out)) {
        /* `set latency 50ms` is about its second word. */
        drafts *other = sim_arena_take(&m->arena, sizeof *other);
        if (out->at->ignored_n && apply_rules(m, d, v, depth, other) && !other->at->ignored_n)
            *out = *other;
        return true;
    }
    return apply_rules(m, d, v, depth, out) ||
           (is_command && depth < DEPTH_MAX / 2 && fill_lines(m, d, v, false, depth, out));
}

/* Rewrites the draft until it parses.  False: it never does. */
static bool mend(mender *m, draft *d, uint32_t depth)
{
    const draft_verdict v = draft_judge(m, d);
    if (v.is_valid || depth >= DEPTH_MAX || !m->trials_left || !d->n || d->is_too_long)
        return v.is_valid;
    if (d->sign_at && v.at <= d->sign_at)
        return false;
    d->sign_at = 0;
    drafts *found = sim_arena_take(&m->arena, sizeof *found);
    if (!rewrite(m, d, &v, depth, found))
        return false;
    const draft before = *d;
    *d = found->at[0];
    d->ignored_n = d->ignored_n > before.ignored_n ? d->ignored_n : before.ignored_n;
    d->note = d->note ? d->note : before.note;
    d->leading_n = before.leading_n;
    return true;
}

static void keep_example(mender *m, const lang_guess *guess, drafts *out)
{
    const draft example = draft_of_example(m, guess);
    keep_best(m, &example, out);
}

static void keep_examples(mender *m, const draft *d, const draft_verdict *v, uint32_t at,
                          uint32_t n, drafts *out)
{
    const char *word = draft_text(d, at);
    const scenario_command_info *named =
        n == 1 ? lang_condition_named(word, strlen(word)) : NULL;
    for (lang_guess_cursor c = {0}; lang_next_guess(&c);) {
        assert(c.row);
        const bool is_own_word = c.row == v->command && lang_has_word(c.row->forms, word);
        /* If the parser has stopped at a condition, its own hint is about that. */
        const bool is_meant =
            named && c.is_condition
                ? c.guess == named->guesses && at != v->at
                : lang_lists_word(c.guess->words, word, n == 2 ? draft_text(d, at + 1) : NULL);
        if (draft_has_room_for(v, &c) && is_meant && !is_own_word)
            keep_example(m, c.guess, out);
    }
}

/* The command or condition is unknown, but a later word or a part of one says what it is about.
 */
static void keep_examples_of_any_word(mender *m, const draft *line, const draft_verdict *v,
                                      drafts *out)
{
    draft d = *line;
    bool is_in_phrase = false; /* as `up` is in `speed up` */
    for (uint32_t i = v->at; !out->n && i < d.n; i++) {
        draft split;
        keep_examples(m, &d, v, i, 2, out);
        if (out->n || draft_is_node(m, &d, i) || lang_type_of(m->parser, &d.words[i].token))
            continue;
        if (draft_split_word(m, &d, &(draft_verdict){.at = i}, 0, &split))
            d = split;
        const char *word = draft_text(&d, i);
        const scenario_command_info *row = lang_command_named(word, strlen(word));
        const bool is_filler = draft_is_filler(&d, i) && !draft_is(&d, i, "link partition");
        if (row && !v->command && row->ops->phase != LANG_BLOCK && !is_filler) {
            draft named = draft_replace(m, &d, 0, i, "");
            named.ignored_n = 1;
            keep_best(m, &named, out);
        } else if (draft_is(&d, i, "clock client latency") ||
                   (!is_filler && (v->command || !is_in_phrase))) {
            keep_examples(m, &d, v, i, 1, out);
        }
        is_in_phrase |= !is_filler;
    }
}

/* The author's words fit no line, but one of them is a guess at this place. */
static bool show_examples(mender *m, const draft *d, const draft_verdict *v, drafts *out)
{
    uint32_t at = v->at;
    while (at && at + 1 < d->n && draft_is_filler(d, at))
        at++;
    out->n = 0;
    if (m->parser->has_special_hint && at == v->at)
        return false;
    if (v->at > 1)
        keep_examples(m, d, v, v->at - 1, 2, out);
    if (!out->n)
        keep_examples(m, d, v, v->at, 2, out);
    const bool is_subject = !at && draft_is_node(m, d, 0);
    for (uint32_t n = 2; n && !out->n && !is_subject; n--)
        keep_examples(m, d, v, at, n, out);
    draft split;
    if (!out->n && v->command && draft_split_word(m, d, v, 0, &split)) /* `leader_count` */
        for (uint32_t i = v->at; !out->n && i <= v->at + split.n - d->n; i++)
            keep_examples(m, &split, &(draft_verdict){.command = v->command}, i, 1, out);
    const bool is_unknown_condition =
        draft_takes_condition(v) && v->at == 1 && !v->similar && !m->parser->unknown_request;
    if (!out->n && (!v->command || is_unknown_condition))
        keep_examples_of_any_word(m, d, v, out);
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
    plain.len -= plain.at[plain.len - 1] == '\n';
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
        m->has_offered |= d == found->at;
    }
    return hint.len ? keep_hint(m, is_example ? "write, for instance: " : "write: ", &hint)
                    : NULL;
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
    *out = (drafts){{*d}, v.is_valid};
    if (v.is_valid || rewrite(m, d, &v, 0, out) || show_examples(m, d, &v, out))
        return true;
    out->n = 0;
    return false;
}

/* Tries the line as it is, and then with an arrow for the direction that it has in words. */
static const char *offer(mender *m, const draft *written, drafts *out)
{
    const char *lines = find_drafts(m, written, out) ? offer_lines(m, written, out) : NULL;
    drafts *other = sim_arena_take(&m->arena, sizeof *other);
    draft with_arrow;
    m->trials_left = TRIALS_MAX;
    if (!lines && draft_with_arrow(m, written, &with_arrow) &&
        find_drafts(m, &with_arrow, other)) {
        lines = offer_lines(m, written, other);
        *out = lines || !out->n ? *other : *out;
    }
    if (!lines && out->n && !draft_keeps_subject(m, written, out->at))
        out->n = 0;
    return lines || !out->n ? lines : offer_forms(m, written, out);
}

/* Whether the word is no slip of the pen, but a guess.  `prevote` is a slip for pre_vote. */
static bool is_guess(const draft_verdict *v, const char *word, const char *name)
{
    for (lang_guess_cursor c = {0}; lang_next_guess(&c);)
        if (draft_has_room_for(v, &c) && lang_lists_word(c.guess->words, word, NULL) &&
            !lang_is_same_word(name, strlen(name), word))
            return true;
    return false;
}

/* Returns the hint, or NULL if the parser's own is the best.  *out gets the lines. */
static const char *find_hint(mender *m, const char *own_hint, drafts *out)
{
    const lang_parser *p = m->parser;
    draft as_written = {0};
    for (uint32_t i = 0; i < p->n; i++)
        draft_add(&as_written, (draft_word){p->tokens[i], NULL});
    const draft_verdict own = draft_judge(m, &as_written);
    if (p->has_final_hint || own.is_valid ||
        (own.command && !own.at)) /* its place or its engine is at fault */
        return NULL;
    const bool has_similar =
        p->similar.name && own.at < p->n && p->similar.column == p->tokens[own.at].column;
    const draft respelled =
        has_similar ? draft_replace(m, &as_written, own.at, 1, p->similar.name) : as_written;
    const draft_verdict again = has_similar ? draft_judge(m, &respelled) : own;
    const bool stands = has_similar &&
                        (again.is_valid || again.at > own.at + 1 || again.at == p->n) &&
                        (own.at || !is_late(m, &respelled));
    /* `outage:bob` is two words, and no slip for `outage`. */
    const char *colon = stands ? strchr(p->tokens[own.at].text, ':') : NULL;
    if (stands && again.is_valid && !(colon && colon[1]) &&
        !is_guess(&own, p->tokens[own.at].text, p->similar.name)) {
        *out = (drafts){{respelled}, 1};
        return NULL;
    }
    const draft written = draft_of_line(m);
    m->written = memcpy(sim_arena_take(&m->arena, sizeof written), &written, sizeof written);
    const char *hint = draft_takes_condition(&own) || draft_is(&written, 0, "assert check wait")
                           ? draft_explain_comparison(m, &written)
                           : NULL;
    hint = hint || !written.n ? hint : offer(m, &written, out);
    if (hint)
        return hint;
    *out = (drafts){{respelled}, stands};
    /* In `read x from n2`, a list of the nodes alone does not help. */
    const lang_token *word = p->unknown_node;
    if (!stands && word && !draft_takes_condition(&own) &&
        (lang_is_name(word->text, word->len) ? p->n > 2 && !sim_starts_with(own_hint, "did you")
                                             : *word->text != '$')) {
        const char *nodes = strstr(own_hint, "the cluster is");
        return lang_format(&m->arena, "%s; %s",
                           offer_forms(m, &written, &(drafts){{as_written}, 1}),
                           nodes ? nodes : own_hint);
    }
    return has_similar && !stands ? p->similar.otherwise : NULL;
}

/* Odd quotes have a hint of their own. */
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
    const char *hint =
        is_plain(&m) ? find_hint(&m, mistake->hint ? mistake->hint : "", found) : NULL;
    if (hint) {
        mistake->hint = *hint ? sim_arena_string(&p->diags->arena, hint) : NULL;
    }
    if (hint && found->n) {
        p->diags->n = p->diags->errors = first + 1;
        lang_line_at_hand(p)->bad = true; /* its other rounds would say the same */
    }
    draft *meant = found->at;
    if (!found->n)
        *meant = (draft){0};
    for (uint32_t i = 0; !found->n && i < p->n; i++)
        draft_add(meant, (draft_word){p->tokens[i], NULL});
    if (m.written && mistake->hint)
        mistake->hint =
            sim_arena_string(&p->diags->arena, draft_with_advice(&m, meant, mistake->hint));
    m.trials_left = TRIALS_MAX;
    const char *better = draft_prepare_later_lines(&m, meant, is_plain(&m));
    if (better)
        mistake->hint = sim_arena_string(&p->diags->arena, better);
    sim_text_free(&m.conversions);
    sim_arena_free(&m.arena);
}
