/* examples.c - uses the guesses of the rows (guesses.h) to rewrite a draft, in two ways.
 *
 * draft_use_guess() puts the starred words of a guess in the place of a word that leads to it.
 * draft_fill() goes the other way, and puts the author's words into the line of a guess:
 *
 *     the author's line    flaky n1 n2 30%
 *     the guess's line     link {all} <-> {all} *loss* {20%}
 *     the result           link n1 <-> n2 loss 30%
 *
 * A part in braces is a gap, and the words in it are its example.  A gap takes the author's
 * unused words of its sort, or else keeps its example; fill_gap() has an exception for `{...}`.
 * A word that is left over is a doubt, unless it is a filler, `->`, `<->`, `all`, or a word
 * that leads to the guess. */
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <string.h>

/* How many words at this place lead to the guess: 0, 1 or 2.  Besides those that it lists, a
 * single word between its stars does so, also if it is split at the first `_`: `snapshot every`
 * leads to `snapshot_every`. */
static uint32_t count_leading(const draft *d, uint32_t at, const lang_guess *guess)
{
    size_t len;
    const char *own = lang_starred_words(guess, &len);
    const char *word = draft_text(d, at);
    const char *next = draft_text(d, at + 1);
    if (lang_lists_word(guess->words, word, next))
        return 2;
    if (own) {
        const size_t first_len = strcspn(own, "_*");
        if (first_len < len && lang_is_same_word(own, first_len, word) &&
            lang_is_same_word(own + first_len + 1, len - first_len - 1, next))
            return 2;
        if (lang_is_same_word(own, len, word))
            return 1;
    }
    return lang_lists_word(guess->words, word, NULL) ? 1 : 0;
}

/* Two words that begin before the mistake come first: `log length` is not about `log`. */
bool draft_use_guess(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    if (!v->command || !v->at || (v->wants_quotes && v->at == 1))
        return false;
    const struct {
        uint32_t at, n;
    } places[] = {{v->at - 1, 2}, {v->at, 2}, {v->at, 1}, {v->at - 1, 1}};
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        if (places[i].at == 0) /* the command stays */
            continue;
        for (lang_guess_cursor c = {0}; lang_next_guess(&c);) {
            size_t len;
            const char *own = lang_starred_words(c.guess, &len);
            if (!own || count_leading(d, places[i].at, c.guess) != places[i].n ||
                !draft_has_room_for(v, &c))
                continue;
            own = sim_arena_text(&m->arena, own, len);
            if (strcmp(own, draft_text(d, places[i].at)) == 0 && places[i].n == 1)
                continue;
            if (choice > 0) { /* an earlier call has had this result */
                choice--;
                continue;
            }
            *out = draft_replace(m, d, places[i].at, places[i].n, own);
            if (places[i].n == 2) /* the "1" of `1 leader` */
                draft_converts(m, draft_text(d, places[i].at), own);
            out->note = c.guess->note ? c.guess->note : d->note;
            return true;
        }
    }
    /* The last result is a type of message under another name. */
    const char *type = lang_message_called(draft_text(d, v->at));
    if (draft_is(d, v->at, "heartbeat heartbeats"))
        type = "AppendEntries entries 0";
    if (!type)
        return false;
    *out = draft_replace(m, d, v->at, 1, type);
    return !choice && strcmp(type, draft_text(d, v->at)) != 0;
}

/* ---- filling a line ---------------------------------------------------------------------- */

typedef struct filling {
    mender *mender;
    const draft *from; /* the author's words */
    const lang_guess *guess;
    bool is_used[DRAFT_WORDS_MAX];
    uint32_t node_gaps_left;
    draft *out;
} filling;

static void take(filling *f, uint32_t at)
{
    draft_add(f->out, f->from->words[at]);
    f->is_used[at] = true;
}

/* The example's n1 is the cluster's first node, whatever its name. */
static void add_example(filling *f, const char *text)
{
    const lang_parser *p = f->mender->parser;
    const uint32_t first = f->out->n;
    draft_add_text(f->mender, f->out, text, strlen(text));
    for (uint32_t i = first; i < f->out->n; i++) {
        lang_token *t = &f->out->words[i].token;
        /* `east <-> all` would include the links inside the site. */
        if (draft_is(f->out, i, "all") && draft_is(f->out, i - 1, "-> <->") &&
            !draft_is(f->out, i - 2, "all"))
            *t = (lang_token){.text = "others", .len = (uint32_t)strlen("others")};
        const uint32_t id = lang_looks_like_node(t) ? (uint32_t)(t->text[1] - '0') : 0;
        if (id && id <= p->s->config.nodes && p->cluster_set)
            *t = (lang_token){.text = p->names[id], .len = (uint32_t)strlen(p->names[id])};
    }
}

static bool is_unused_node(const filling *f, uint32_t at)
{
    return draft_is_node(f->mender, f->from, at) && !f->is_used[at];
}

static void take_nodes(filling *f, uint32_t first, uint32_t end)
{
    for (uint32_t i = first; i < end; i++)
        if (is_unused_node(f, i))
            take(f, i);
}

/* Decides which nodes go to this gap, and which are left for a later one, as for the two sides
 * of a link.  False: it gets none. */
static bool fill_nodes(filling *f, const char *example)
{
    const bool is_last_gap = --f->node_gaps_left == 0;
    uint32_t nodes_n = 0;
    for (uint32_t i = 0; i < f->from->n; i++)
        nodes_n += is_unused_node(f, i);
    if (!nodes_n)
        return false;
    if (is_last_gap) {
        take_nodes(f, 0, f->from->n);
        return true;
    }
    /* The example is a side by itself, so a single node is meant as the other side. */
    if (nodes_n == 1 && lang_has_word("leader others", example))
        return false;
    uint32_t first = 0;
    while (!is_unused_node(f, first))
        first++;
    uint32_t end = first;
    while (is_unused_node(f, end))
        end++;
    /* In `n1 n2 and n3`, a word parts the sides. */
    if (end - first < nodes_n) {
        take_nodes(f, first, end);
        return true;
    }
    /* In `n1 n2`, each side has one node.  With more, it is unknown where the first side ends.
     */
    take(f, first);
    if (nodes_n > 2)
        f->out->doubts_n++;
    return true;
}

/* The scenario's own application if it has this command, or else the first that has. */
static const sim_app *app_with(const filling *f, const draft_word *text)
{
    const sim_app *app = f->mender->parser->s->config.app;
    for (const char *const *name = sim_app_names; app; name++) {
        if (lang_app_has_command(app, text->token.text))
            return app;
        app = *name ? sim_app_find(*name) : NULL;
    }
    return NULL;
}

/* Without quotes, a text is known as the command of an application, even in `put k v`. */
static bool fill_text(filling *f)
{
    enum { WORDS_BEFORE_MAX = 4 };
    const draft *d = f->from;
    for (uint32_t i = 0; i < d->n; i++) {
        if (d->words[i].token.quoted && !f->is_used[i]) {
            take(f, i);
            return true;
        }
    }
    /* It begins among the first words, as late as possible, and ends before a node or keyword.
     */
    for (uint32_t first = d->n < WORDS_BEFORE_MAX ? d->n : WORDS_BEFORE_MAX; first--;) {
        uint32_t end = first + 1;
        while (
            end < d->n && !draft_is_node(f->mender, d, end) &&
            !draft_is(d, end, "as to on at from via lease stale entries commands snapshot log"))
            end++;
        const draft_word text = draft_quote(f->mender, d, first, end);
        const sim_app *app = app_with(f, &text);
        if (!app)
            continue;
        if (app != f->mender->parser->s->config.app)
            f->out->note =
                lang_format(&f->mender->arena, "with 'app %s' in the set-up", app->name);
        draft_add(f->out, text);
        memset(f->is_used + first, true, end - first);
        return true;
    }
    return false;
}

typedef enum sort { NUMBER, DURATION, RATIO, SWITCH, OTHER } sort;

static sort sort_of(const draft *d, uint32_t at)
{
    const lang_token *t = &d->words[at].token;
    if (t->quoted)
        return OTHER;
    if (draft_is_duration(d, at))
        return DURATION;
    if (t->len > 1 && t->text[t->len - 1] == '%')
        return RATIO;
    if (draft_is(d, at, "on off true false yes no enabled disabled"))
        return SWITCH;
    return isdigit((unsigned char)*t->text) ? NUMBER : OTHER;
}

static bool fill_value(filling *f, sort wanted)
{
    for (uint32_t i = 0; i < f->from->n; i++) {
        if (!f->is_used[i] && sort_of(f->from, i) == wanted) {
            take(f, i);
            return true;
        }
    }
    return false;
}

/* `{...}` takes all unused words, but none that the guess lists, unless that is a node or the
 * gap stands for a text.  A duration belongs to a later gap, if there is one, and so does a
 * word like `within` before it. */
static bool fill_rest(filling *f, const char *gap, const char *example)
{
    const draft *d = f->from;
    const bool is_text = *example == '"';
    const bool has_later_gap = strchr(gap, '{') != NULL;
    const uint32_t before = f->out->n;
    for (uint32_t i = 0; i < d->n; i++) {
        const bool announces_duration =
            draft_is(d, i, "within in after for timeout during max") &&
            draft_is_duration(d, i + 1);
        const bool leads_to_guess =
            draft_is(d, i, f->guess->words) && !draft_is_node(f->mender, d, i);
        if ((has_later_gap && announces_duration) || (!is_text && leads_to_guess))
            f->is_used[i] = true;
        if (!f->is_used[i] && !(has_later_gap && draft_is_duration(d, i)))
            take(f, i);
    }
    return f->out->n > before;
}

/* `gap` points behind the opening brace.  `{}` and a name are for nodes, but `{on}` is a
 * switch. */
static bool is_gap_for_nodes(const char *gap)
{
    return *gap == '}' || (isalpha((unsigned char)*gap) && strncmp(gap, "on}", 3) != 0);
}

/* For any gap but `{...}`.  False: it gets none of the author's words. */
static bool fill_with_sort(filling *f, const char *gap, const char *example)
{
    if (is_gap_for_nodes(gap))
        return fill_nodes(f, example);
    if (*gap == '"')
        return fill_text(f);
    draft value = {0};
    draft_add_text(f->mender, &value, example, strlen(example));
    return fill_value(f, sort_of(&value, 0));
}

/* The counter has no other query than "get". */
static bool is_only_query(const filling *f, const char *example)
{
    uint32_t queries_n = 0;
    bool is_query = false;
    for (const sim_app_command *c = f->mender->parser->s->config.app->commands; c->usage; c++) {
        queries_n += c->query;
        is_query |= c->query &&
                    strcmp(example, lang_format(&f->mender->arena, "\"%s\"", c->usage)) == 0;
    }
    return is_query && queries_n == 1;
}

static void fill_gap(filling *f, const char *gap)
{
    const bool is_rest = strncmp(gap, "...", 3) == 0;
    const char *start = is_rest ? gap + 3 : gap;
    const char *example = sim_arena_text(&f->mender->arena, start, strcspn(start, "}"));
    const bool is_filled =
        is_rest ? fill_rest(f, gap, example) : fill_with_sort(f, gap, example);
    if (is_filled || !*example)
        return;
    if (is_rest && f->from->n > f->out->leading_n) {
        f->out->doubts_n++; /* `run until 5s` is not about the example's `leader` */
        return;
    }
    add_example(f, example);
    /* A selector in a gap for nodes is a default, and no invented value. */
    if (is_rest || !(lang_has_word("leader all others", example) || is_only_query(f, example)))
        f->out->is_example = true;
}

/* The example's backup gives way to one that the author names, or else to the newest one. */
static bool fill_backup(filling *f)
{
    const lang_backup *newest = f->mender->parser->s->backups;
    if (!newest || !f->out->n || !draft_is(f->out, f->out->n - 1, "from"))
        return false;
    f->out->note = "after 'crash'";
    for (const lang_backup *known = newest; known; known = known->next) {
        for (uint32_t i = 0; i < f->from->n; i++) {
            if (!f->is_used[i] && strcmp(draft_text(f->from, i), known->name) == 0) {
                take(f, i);
                return true;
            }
        }
    }
    add_example(f, newest->name);
    f->out->is_example |= newest->next != NULL;
    return true;
}

/* After `forcing config`, the voters are the nodes that the line restarts. */
static bool fill_voter(filling *f)
{
    const draft *out = f->out;
    if (out->n < 4 || !draft_is(out, out->n - 2, "forcing"))
        return false;
    for (uint32_t i = 1; !draft_is(out, i, "forcing"); i++)
        draft_add(f->out, out->words[i]);
    return true;
}

/* The `not` of `never not` covers one condition, and cancels the author's own.  This uses up
 * the author's, and returns whether there was one. */
static bool cancel_not(filling *f)
{
    const draft *d = f->from;
    uint32_t nodes = 0, nots = 0;
    for (uint32_t i = 0; i < d->n; i++) {
        nodes += is_unused_node(f, i) && !draft_is(d, i, "leader");
        nodes += draft_is(d, i, "all followers others"); /* so that it counts as several */
        if (draft_is(d, i, "not")) {
            nots++;
            f->is_used[i] = true;
        }
    }
    if (draft_has(d, "and or , ;") || nots > 1 || (nots && nodes > 1))
        f->out->doubts_n++;
    return nots > 0;
}

/* Adds a word of the guess's line that is no gap. */
static void add_literal(filling *f, const char *word)
{
    if (fill_backup(f) || fill_voter(f))
        return;
    if (strcmp(word, "not") == 0 && cancel_not(f))
        return;
    if (strcmp(word, "<->") == 0 && draft_has(f->from, "->")) /* the author's direction stays */
        word = "->";
    add_example(f, word);
    if (f->out->n <= 1) /* that was the command */
        return;
    /* If the author has written the same word, it now has its place. */
    for (uint32_t i = 0; i < f->from->n; i++)
        if (draft_is(f->from, i, word) &&
            !lang_node_of(f->mender->parser, &f->from->words[i].token))
            f->is_used[i] = true;
}

/* The length of the gap, the text in quotes or the word that begins here. */
static size_t length_of_part(const char *at)
{
    if (*at == '{')
        return strcspn(at, "}") + 1;
    if (*at == '"')
        return strcspn(at + 1, "\"") + 2;
    return strcspn(at, " *");
}

static void fill_line(filling *f, const lang_guess *guess)
{
    f->guess = guess;
    f->out->note = guess->note;
    for (const char *at = guess->line; *at; at++)
        if (*at == '{' && is_gap_for_nodes(at + 1))
            f->node_gaps_left++;
    for (const char *at = guess->line + strspn(guess->line, " *"); *at;
         at += strspn(at, " *")) {
        const size_t len = length_of_part(at);
        if (*at == '{')
            fill_gap(f, at + 1);
        else
            add_literal(f, sim_arena_text(&f->mender->arena, at, len));
        at += len;
    }
}

/* The position of the second word of a pair such as `expect+within`, or 0. */
static uint32_t find_partner(const draft *d, const lang_guess *guess)
{
    for (uint32_t i = 1; i < d->n; i++) {
        const bool lacks_duration =
            draft_is(d, i, "for in after") && !draft_is_duration(d, i + 1);
        if (lang_lists_pair(guess->words, draft_text(d, 0), draft_text(d, i)) &&
            !lacks_duration)
            return i;
    }
    return 0;
}

/* Uses up the words that lead to the guess.  False: there are none. */
static bool use_lead(filling *f, const lang_guess *guess, draft_lead lead)
{
    const draft *d = f->from;
    uint32_t leading_n = count_leading(d, 0, guess);
    if (lead == DRAFT_LEAD_PAIR && leading_n < 2) {
        const uint32_t partner = find_partner(d, guess);
        if (!partner)
            return false;
        leading_n = 1;
        if (!draft_is_duration(d, partner + 1)) /* else the two belong together */
            f->is_used[partner] = true;
    }
    for (uint32_t i = 0; i < leading_n; i++)
        f->is_used[i] = true;
    f->out->leading_n = leading_n;
    return leading_n > 0;
}

/* `… as w`, or after a text also `"add 1" -> w` and `"add 1" = w`. */
static bool ends_with_name(const draft *d)
{
    return d->n > 2 &&
           draft_is(d, d->n - 2, d->words[d->n - 3].token.quoted ? "as -> =" : "as");
}

bool draft_fill(mender *m, const draft *d, const lang_guess *guess, draft_lead lead, draft *out)
{
    *out = (draft){.has_similar_name = d->has_similar_name, .is_uncertain = d->is_uncertain};
    filling f = {.mender = m, .from = d, .out = out};
    if (!use_lead(&f, guess, lead))
        return false;
    /* The author's name goes to the end, unless a gap for the rest takes it along. */
    const bool keeps_name = ends_with_name(d) && !strstr(guess->line, "{...");
    if (keeps_name)
        f.is_used[d->n - 2] = f.is_used[d->n - 1] = true;
    fill_line(&f, guess);
    if (keeps_name) {
        if (out->n > 2 && draft_is(out, out->n - 2, "as"))
            out->n -= 2; /* the example's own name */
        add_example(&f, "as");
        take(&f, d->n - 1);
    }
    for (uint32_t i = 0; i < d->n; i++) {
        const bool may_go = draft_is_filler(d, i) || draft_is(d, i, "-> <-> all") ||
                            draft_is(d, i, guess->words);
        if (!f.is_used[i] && !may_go)
            out->doubts_n++;
    }
    if (d->n <= 1) /* for a single word, each line is as good as another */
        out->is_example = false;
    return true;
}

draft draft_of_example(mender *m, const lang_guess *guess)
{
    draft out = {0};
    fill_line(&(filling){.mender = m, .from = &(draft){0}, .out = &out}, guess);
    if (strstr(guess->line, "{...")) /* anything may follow, so only the command is known */
        out.n = 1;
    out.doubts_n = 1;
    return out;
}
