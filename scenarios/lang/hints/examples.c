/* examples.c - puts the words of a row's guess into a draft, or the author's into its line. */
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <string.h>

/* How many words at this place lead to the guess.  Its own words do so in any spelling. */
static uint32_t match(const draft *d, uint32_t at, const lang_guess *guess)
{
    size_t len;
    const char *own = lang_starred_words(guess, &len);
    const char *word = draft_text(d, at);
    const char *next = draft_text(d, at + 1);
    const size_t first = own ? strcspn(own, "_*") : 0;
    if (lang_lists_word(guess->words, word, next) ||
        (first < len && lang_is_same_word(own, first, word) && /* `snapshot every` */
         lang_is_same_word(own + first + 1, len - first - 1, next)))
        return 2;
    return lang_lists_word(guess->words, word, NULL) ||
           (own && lang_is_same_word(own, len, word));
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
        for (lang_guess_cursor c = {0}; places[i].at && lang_next_guess(&c);) {
            size_t len;
            const char *own = lang_starred_words(c.guess, &len);

            if (!own || match(d, places[i].at, c.guess) != places[i].n ||
                !draft_has_room_for(v, &c))
                continue;
            own = sim_arena_text(&m->arena, own, len);
            if (strcmp(own, draft_text(d, places[i].at)) == 0 && places[i].n == 1)
                continue;
            if (choice--)
                continue;
            *out = draft_replace(m, d, places[i].at, places[i].n, own);
            if (places[i].n == 2) /* the "1" of `1 leader` */
                draft_converts(m, draft_text(d, places[i].at), own);
            out->note = c.guess->note ? c.guess->note : d->note;
            return true;
        }
    }
    const char *type = lang_message_called(draft_text(d, v->at));
    if (draft_is(d, v->at, "heartbeat heartbeats"))
        type = "AppendEntries entries 0";
    if (type)
        *out = draft_replace(m, d, v->at, 1, type);
    return type && !choice && strcmp(type, draft_text(d, v->at)) != 0;
}

/* ---- filling a line ---------------------------------------------------------------------- */

typedef struct filler {
    mender *mender;
    const draft *from;
    const lang_guess *guess;
    bool is_used[DRAFT_WORDS_MAX];
    uint32_t nodes_left; /* the gaps for nodes that are still to come */
    draft *out;
} filler;

static void take(filler *f, uint32_t at)
{
    draft_add(f->out, f->from->words[at]);
    f->is_used[at] = true;
}

/* The example's n1 is the cluster's first node, whatever its name. */
static void add_example(filler *f, const char *text)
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

static bool is_node(const filler *f, uint32_t at)
{
    return draft_is_node(f->mender, f->from, at) && !f->is_used[at];
}

/* With two gaps, the first takes the nodes up to another word, or else one node.  A single node
 * goes to the second gap if the first has a selector that stands for one side. */
static bool fill_nodes(filler *f, const char *example)
{
    uint32_t first = 0, end, all = 0;
    while (first < f->from->n && !is_node(f, first))
        first++;
    for (end = first; is_node(f, end);)
        end++;
    for (uint32_t i = first; i < f->from->n; i++)
        all += is_node(f, i);
    if (--f->nodes_left == 0) {
        end = f->from->n;
    } else if (all == 1 && lang_has_word("leader others", example)) {
        return false;
    } else if (all == end - first) {
        end = first + (all > 0);
        f->out->ignored_n += all > 2; /* where the first side ends is unknown */
    }
    for (uint32_t i = first; i < end; i++)
        if (is_node(f, i))
            take(f, i);
    return all > 0;
}

/* The scenario's own application if it has this command, or else the first that has. */
static const sim_app *app_with(const filler *f, const draft_word *text)
{
    const sim_app *app = f->mender->parser->s->config.app;
    for (const char *const *name = sim_app_names;
         app && !lang_app_has_command(app, text->token.text); name++)
        app = *name ? sim_app_find(*name) : NULL;
    return app;
}

/* Without quotes, a text is known as the command of an application, even in `put k v`. */
static bool fill_text(filler *f)
{
    enum { WORDS_BEFORE_MAX = 4 };
    const draft *d = f->from;
    for (uint32_t i = 0; i < d->n; i++) {
        if (d->words[i].token.quoted && !f->is_used[i]) {
            take(f, i);
            return true;
        }
    }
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

static bool fill_value(filler *f, sort wanted)
{
    for (uint32_t i = 0; i < f->from->n; i++) {
        if (!f->is_used[i] && sort_of(f->from, i) == wanted) {
            take(f, i);
            return true;
        }
    }
    return false;
}

/* A duration belongs to a later gap, if there is one, and so does the word before it. */
static bool fill_rest(filler *f, bool is_text, bool leaves_duration)
{
    const draft *d = f->from;
    const uint32_t before = f->out->n;
    for (uint32_t i = 0; i < d->n; i++) {
        const bool leads = draft_is(d, i, "within in after for timeout during max") &&
                           draft_is_duration(d, i + 1);
        f->is_used[i] |=
            (leaves_duration && leads) ||
            (!is_text && draft_is(d, i, f->guess->words) && !draft_is_node(f->mender, d, i));
        if (!f->is_used[i] && !(leaves_duration && draft_is_duration(d, i)))
            take(f, i);
    }
    return f->out->n > before;
}

static bool is_gap_for_nodes(const char *gap)
{
    return *gap == '}' || (isalpha((unsigned char)*gap) && strncmp(gap, "on}", 3) != 0);
}

static void fill_gap(filler *f, const char *gap)
{
    const bool is_rest = strncmp(gap, "...", 3) == 0;
    const char *start = is_rest ? gap + 3 : gap;
    const char *example = sim_arena_text(&f->mender->arena, start, strcspn(start, "}"));
    draft value = {0};
    draft_add_text(f->mender, &value, example, strlen(example));
    const bool is_filled = is_rest ? fill_rest(f, *example == '"', strchr(gap, '{') != NULL)
                           : is_gap_for_nodes(gap) ? fill_nodes(f, example)
                           : *gap == '"'           ? fill_text(f)
                                                   : fill_value(f, sort_of(&value, 0));
    if (is_filled)
        return;
    if (is_rest && *example && f->from->n > f->out->leading_n) {
        f->out->ignored_n++; /* `run until 5s` is not about the example's `leader` */
        return;
    }
    add_example(f, example);
    f->out->is_example |= *example && (is_rest || !lang_has_word("leader all others", example));
}

/* The example's backup gives way to one that the author names, or else to the newest one. */
static bool fill_backup(filler *f)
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

/* The example's only voter is the node that it restarts. */
static bool fill_voter(filler *f)
{
    const draft *out = f->out;
    if (out->n < 4 || !draft_is(out, out->n - 2, "forcing"))
        return false;
    for (uint32_t i = 1; !draft_is(out, i, "forcing"); i++)
        draft_add(f->out, out->words[i]);
    return true;
}

/* The `not` of `never not` covers one condition, and cancels the author's own. */
static bool cancels_not(filler *f)
{
    const draft *d = f->from;
    uint32_t nodes = 0, nots = 0;
    for (uint32_t i = 0; i < d->n; i++) {
        nodes += is_node(f, i) && !draft_is(d, i, "leader");
        nodes += draft_is(d, i, "all followers others");
        nots += draft_is(d, i, "not");
        f->is_used[i] |= draft_is(d, i, "not");
    }
    f->out->ignored_n += draft_has(d, "and or ,") || nots > 1 || (nots && nodes > 1);
    return nots > 0;
}

/* The line keeps the direction that the author has written. */
static void add_literal(filler *f, const char *word)
{
    if (fill_backup(f) || fill_voter(f) || (strcmp(word, "not") == 0 && cancels_not(f)))
        return;
    const bool is_one_way = strcmp(word, "<->") == 0 && draft_has(f->from, "->");
    add_example(f, is_one_way ? "->" : word);
    for (uint32_t i = 0; i < f->from->n; i++)
        f->is_used[i] |= draft_is(f->from, i, is_one_way ? "->" : word) && f->out->n > 1 &&
                         !lang_node_of(f->mender->parser, &f->from->words[i].token);
}

static void fill_line(filler *f, const lang_guess *guess)
{
    f->guess = guess;
    f->out->note = guess->note;
    for (const char *gap = guess->line; (gap = strchr(gap, '{'));)
        f->nodes_left += is_gap_for_nodes(++gap);
    for (const char *at = guess->line; *(at += strspn(at, " *"));) {
        const size_t len = *at == '{'   ? strcspn(at, "}") + 1
                           : *at == '"' ? strcspn(at + 1, "\"") + 2
                                        : strcspn(at, " *");
        if (*at == '{')
            fill_gap(f, at + 1);
        else
            add_literal(f, sim_arena_text(&f->mender->arena, at, len));
        at += len;
    }
}

/* Marks the words that lead to the guess. */
static bool is_led_to(filler *f, const lang_guess *guess, bool pairs)
{
    const draft *d = f->from;
    uint32_t n = match(d, 0, guess);
    if (pairs && n < 2)
        n = 0;
    for (uint32_t i = 1; pairs && !n && i < d->n; i++) {
        n = lang_lists_pair(guess->words, draft_text(d, 0), draft_text(d, i)) &&
            (!draft_is(d, i, "for in after") || draft_is_duration(d, i + 1));
        f->is_used[i] = n && !draft_is_duration(d, i + 1);
    }
    memset(f->is_used, true, n);
    f->out->leading_n = n;
    return n > 0;
}

bool draft_fill(mender *m, const draft *d, const lang_guess *guess, bool pairs, draft *out)
{
    *out = (draft){.has_similar_name = d->has_similar_name};
    filler f = {.mender = m, .from = d, .out = out};
    if (!is_led_to(&f, guess, pairs))
        return false;
    const bool has_name =
        d->n > 2 && draft_is(d, d->n - 2, d->words[d->n - 3].token.quoted ? "as -> =" : "as") &&
        !strstr(guess->line, "{...");
    if (has_name)
        f.is_used[d->n - 2] = f.is_used[d->n - 1] = true;
    fill_line(&f, guess);
    if (has_name) {
        out->n -= out->n > 2 && draft_is(out, out->n - 2, "as") ? 2 : 0;
        add_example(&f, "as");
        take(&f, d->n - 1);
    }
    for (uint32_t i = 0; i < d->n; i++)
        out->ignored_n += !f.is_used[i] && !draft_is_filler(d, i) &&
                          !draft_is(d, i, "-> <-> all") && !draft_is(d, i, guess->words);
    out->is_example &= d->n > 1; /* for a single word, each line is as good as another */
    return true;
}

draft draft_of_example(mender *m, const lang_guess *guess)
{
    draft out = {0};
    fill_line(&(filler){.mender = m, .from = &(draft){0}, .out = &out}, guess);
    out.n = strstr(guess->line, "{...") ? 1 : out.n;
    out.ignored_n = 1;
    return out;
}
