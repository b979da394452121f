/* first_draft.c - turns the line at hand into the draft with which the search for a hint
 * begins.
 *
 * It needs no verdict of the parser.  It splits words at punctuation, and respells signs and
 * units: `term(n1)>=2` becomes `term n1 >= 2`, and `5 seconds` becomes `5s`. */
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <string.h>

static const char digits[] = "0123456789";

/* A piece of a word ends before the next punctuation.  A "." or "/" counts only before a
 * letter, and so not in `1.5s`. */
static size_t length_of_piece(const char *at)
{
    size_t len = 1;
    while (at[len] && !strchr("([{}]),;:<>=!", at[len]) &&
           !(strchr("./", at[len]) && isalpha((unsigned char)at[len + 1])))
        len++;
    return len;
}

/* Brackets and colons vanish, and so does a dot at the start of a piece.  A "," or ";" is added
 * where two groups may part. */
void draft_add_pieces(mender *m, const char *word, int *brackets, draft *out)
{
    const bool is_flag = strncmp(word, "--", 2) == 0 && word[2];
    for (const char *at = is_flag ? word + 2 : word; *at;) {
        size_t len = 1;
        if (strchr("([{", *at)) {
            if (*brackets && draft_is_node(m, out, out->n - 1)) /* `[[n1], [n2]]` */
                draft_append(m, out, ",");
            ++*brackets;
        } else if (strchr(")]}", *at)) {
            --*brackets;
        } else if (strchr(",;", *at) || (*at == '/' && isalpha((unsigned char)at[1]))) {
            /* `n1,n2` and `[n1, n2]` are one group, but `n1 n2, n3` and `n1;n2` may be two. */
            const bool is_inner_comma = *at == ',' && at[1];
            if (!*brackets && !is_inner_comma)
                draft_append(m, out, *at == ',' ? "," : ";");
        } else if (strchr("<>=!", *at)) {
            len = strspn(at, "<>=!");
            const bool is_double_equals = len == 2 && at[0] == '=' && at[1] == '=';
            draft_add_text(m, out, at, is_double_equals ? 1 : len);
        } else if (!strchr(":.", *at)) {
            len = length_of_piece(at);
            draft_add_text(m, out, at, len);
        }
        at += len;
    }
}

/* Numbers with commas before one unit are no list of plain words.  `1,5s` means 1.5s, `1,500ms`
 * means 1500ms, and `10,20ms` means 10ms and 20ms. */
static const char *without_number_commas(mender *m, const char *word)
{
    const size_t whole = strspn(word, digits);
    const char *unit = word + strspn(word, "0123456789,");
    const int unit_len = (int)strcspn(unit, ",;)]}");
    const bool has_unit = isalpha((unsigned char)*unit) || *unit == '%';
    if (!whole || word[whole] != ',' || !has_unit || unit[-1] == ',')
        return word;
    const char *rest = word + whole + 1;
    const size_t fraction = strspn(rest, digits);
    if (rest + fraction == unit && (whole == 1 || fraction == 1)) {
        const bool is_thousands = fraction == strlen("000") && *word != '0';
        return lang_format(&m->arena, "%.*s%s%s", (int)whole, word, is_thousands ? "" : ".",
                           rest);
    }
    sim_text list = {0};
    for (const char *at = word; *at; at++) {
        if (*at == ',' && at < unit)
            sim_text_add(&list, unit, (size_t)unit_len);
        sim_text_char(&list, *at);
    }
    return sim_arena_keep(&m->arena, &list);
}

const char *draft_unit_of(const char *word)
{
    static const struct {
        const char *words, *unit;
    } units[] = {
        {"s sec secs second seconds", "s"}, {"ms msec millis millisecond milliseconds", "ms"},
        {"min mins minute minutes", "min"}, {"h hr hour hours", "h"},
        {"us micros microseconds", "us"},   {"% percent pct", "%"},
    };
    for (size_t i = 0; i < sizeof units / sizeof *units; i++)
        if (lang_lists_word(units[i].words, word, NULL))
            return units[i].unit;
    return NULL;
}

/* `5 seconds` and `5sec` become `5s`, and `150-300ms` becomes `150ms..300ms`. */
static void join_units(mender *m, draft *d)
{
    for (uint32_t i = 1; i < d->n; i++) {
        const char *word = draft_text(d, i);
        const int len = (int)strspn(word, "0123456789.");
        const char *dash = strchr(word, '-');
        const char *unit = draft_unit_of(word[len] ? word + len : draft_text(d, i + 1));
        if (!isdigit((unsigned char)*word))
            continue;
        if (unit) {
            *d = draft_replace(m, d, i, word[len] ? 1 : 2,
                               lang_format(&m->arena, "%.*s%s", len, word, unit));
        } else if (dash && isdigit((unsigned char)dash[1])) {
            unit = dash == word + len ? dash + 1 + strspn(dash + 1, "0123456789.") : "";
            *d = draft_replace(
                m, d, i, 1,
                lang_format(&m->arena, "%.*s%s..%s", (int)(dash - word), word, unit, dash + 1));
        }
    }
}

static bool lists_values(const draft *d)
{
    return draft_is(d, 0, "with vary sweep matrix");
}

/* `150ms to 300ms` and `150ms 300ms` become `150ms..300ms`. */
static void join_ranges(mender *m, draft *d)
{
    for (uint32_t i = 1; i + 1 < d->n; i++) {
        const uint32_t last = i + 1 + draft_is(d, i + 1, "to - .. and");
        if (draft_is_duration(d, i) && draft_is_duration(d, last) && *draft_text(d, i) &&
            *draft_text(d, last))
            *d = draft_replace(
                m, d, i, last + 1 - i,
                lang_format(&m->arena, "%s..%s", draft_text(d, i), draft_text(d, last)));
    }
}

static bool add_half(const char *duration, size_t len, sim_text *out)
{
    sim_us us = 0;
    const bool is_valid = sim_parse_us(duration, len, &us);
    sim_text_us(out, us / 2);
    return is_valid;
}

/* `rtt 70ms` is a latency of 35ms. */
static void halve_round_trip(mender *m, draft *d)
{
    uint32_t name = 0;
    while (name < d->n && !draft_is(d, name, "rtt round round-trip round-trip-time ping"))
        name++;
    uint32_t time = 0, times_n = 0;
    for (uint32_t i = 0; i < d->n; i++) {
        if (draft_is_duration(d, i)) {
            time = i;
            times_n++;
        }
    }
    const bool is_two_words = draft_is(d, name, "round");
    if (name == d->n || times_n != 1 || is_two_words != draft_is(d, name + 1, "trip"))
        return;
    const bool may_set_latency =
        name == 0 || draft_is(d, 0, "option set link with") || draft_is_node(m, d, 0);
    if (!may_set_latency || draft_has(d, "every ->")) /* `ping every 1s`, or one direction */
        return;
    const char *range = draft_text(d, time), *dots = strstr(range, "..");
    sim_text half = {0};
    bool is_valid = add_half(range, dots ? (size_t)(dots - range) : strlen(range), &half);
    if (dots) {
        sim_text_put(&half, "..");
        is_valid &= add_half(dots + 2, strlen(dots + 2), &half);
    }
    range = sim_arena_keep(&m->arena, &half);
    if (!is_valid)
        return;
    *d = draft_replace(m, d, time, 1, range);
    *d = draft_replace(m, d, name, 1 + is_two_words, "latency");
    d->note = "a latency is one way, so it is half of the round trip";
}

const char *draft_in_ascii(mender *m, const char *word)
{
    static const char *const pasted[][2] = {
        {"↔", " <-> "}, {"→", " -> "}, {"←", " <- "}, {"±", " +- "}, {"µ", "u"}};
    for (size_t i = 0; i < sizeof pasted / sizeof *pasted; i++)
        for (const char *at; (at = strstr(word, pasted[i][0]));)
            word = lang_format(&m->arena, "%.*s%s%s", (int)(at - word), word, pasted[i][1],
                               at + strlen(pasted[i][0]));
    return word;
}

/* `<=>`, `-->`, `east-west` and `connect n1 to n2` get the arrows of the language. */
static void use_own_arrows(mender *m, draft *d)
{
    static const char *const arrows[][2] = {
        {"<=> <-->", "<->"}, {"--> ->>", "->"}, {"<--", "<-"}};
    const bool is_repair = draft_is(d, 0, "connect reconnect");
    for (uint32_t i = 1; i < d->n; i++) {
        for (size_t k = 0; k < sizeof arrows / sizeof *arrows; k++)
            if (draft_is(d, i, arrows[k][0]))
                *d = draft_replace(m, d, i, 1, arrows[k][1]);
        const char *word = draft_text(d, i), *dash = strchr(word, '-');
        if (dash && !draft_is_node(m, d, i)) { /* `east-west` */
            const draft link = draft_replace(
                m, d, i, 1,
                lang_format(&m->arena, "%.*s <-> %s", (int)(dash - word), word, dash + 1));
            if (draft_is_site(m, &link, i) && draft_is_site(m, &link, i + 2))
                *d = link;
        }
        if (is_repair && draft_is(d, i, "to") && draft_is_node(m, d, i - 1))
            *d = draft_replace(m, d, i, 1, "<->");
    }
}

/* Beside an arrow or `to`, `*` or `anyone` is `others` if the other side names nodes, and else
 * `all`. */
static void replace_wildcards(mender *m, draft *d)
{
    for (uint32_t i = 1; i < d->n; i++) {
        if (!draft_is(d, i, "* any anyone everyone everybody everything"))
            continue;
        const bool follows_arrow = draft_is(d, i - 1, "-> <-> <- to");
        if (!follows_arrow && !draft_is(d, i + 1, "-> <-> <- to"))
            continue;
        const uint32_t other = follows_arrow ? i - 2 : i + 2;
        if (other >= d->n)
            continue;
        const bool names_nodes = draft_is_node(m, d, other) && !draft_is(d, other, "all");
        *d = draft_replace(m, d, i, 1, names_nodes ? "others" : "all");
    }
}

/* `all followers` would include the leader, and `as learner` would only name a request. */
static void drop_misleading_words(mender *m, draft *d)
{
    if (draft_is(d, 0, "drop delay duplicate corrupt")) /* their `all` means all messages */
        return;
    for (uint32_t i = 1; i < d->n; i++)
        if (lang_lists_word("all-followers all-others as-learner as-voter", draft_text(d, i),
                            draft_text(d, i + 1)))
            *d = draft_replace(m, d, i, 1, "");
}

static void replace_idioms(mender *m, draft *d)
{
    /* `at 5s crash n1` is `crash n1 at 5s`. */
    if (d->n > 2 && draft_is(d, 0, "at after") && draft_is_duration(d, 1)) {
        draft_add(d, d->words[0]);
        draft_add(d, d->words[1]);
        *d = draft_replace(m, d, 0, 2 + draft_is(d, 2, ","), "");
    }
    /* `expect nobody is leader` is `expect no leader`. */
    if (draft_is(d, 1, "nobody noone no-one") &&
        draft_is(d, 2 + draft_is(d, 2, "is"), "leader"))
        *d = draft_replace(m, d, 1, 1 + draft_is(d, 2, "is"), "no");
    if (draft_is(d, 0, "kill") && draft_is(d, 1, "-9"))
        *d = draft_replace(m, d, 1, 1, "");
}

/* `leader in east or west` asks twice for the leader, and `no longer` is `not`. */
static void spell_out_condition(mender *m, draft *d)
{
    for (uint32_t i = 1; i < d->n; i++) {
        if (lang_lists_word("no-longer does-not", draft_text(d, i), draft_text(d, i + 1)))
            *d = draft_replace(m, d, i, 2, "not");
        if (draft_is(d, 1, "leader") && !draft_has(d, "not other !=") &&
            draft_is(d, i - 1, "or") && draft_is_node(m, d, i) &&
            (i + 1 == d->n || draft_is(d, i + 1, "or within")))
            *d = draft_replace(m, d, i, 0, "leader");
    }
}

/* `r == 5` is about the answer of the request, and `A == B == C` is `A == B and B == C`. */
static void spell_out_comparisons(mender *m, draft *d)
{
    static const char signs[] = "= < <= > >=";
    for (uint32_t i = 2; i + 1 < d->n; i++) {
        uint32_t request;
        const char *value = d->words[i + 1].token.text;
        if (draft_is(d, i, "=") &&
            lang_request_find(m->parser, draft_text(d, i - 1), &request) &&
            isdigit((unsigned char)*value))
            *d = draft_replace(m, d, i, 1, "ok");
        const char *node = draft_text(d, i + 1), *field = draft_text(d, i + 2);
        if (draft_is(d, i, signs) && *node && draft_is_node(m, d, i + 1) && *field &&
            draft_is(d, i + 3, signs))
            *d =
                draft_replace(m, d, i + 3, 0, lang_format(&m->arena, "and %s %s", node, field));
    }
}

/* `write x = 1` is `put x 1`. */
static void spell_out_assignment(mender *m, draft *d)
{
    const uint32_t verb = draft_is(d, 0, "client") || draft_is_node(m, d, 0);
    if (draft_is(d, verb, "write writes put puts") && draft_is(d, verb + 2, "=") &&
        !draft_has(d, "every per rate interval timeout latency")) {
        *d = draft_replace(m, d, verb + 2, 1, "");
        *d = draft_replace(m, d, verb, 1, "put");
    }
}

/* The parser sees only the first value of a draft of `with`, so all are mended here. */
static void mend_values(mender *m, draft *d)
{
    for (uint32_t i = d->n; i-- > 1;) {
        if (draft_is(d, i, ", ; = | in over and or option"))
            *d = draft_replace(m, d, i, 1, "");
        else if (draft_is(d, i, "true yes false no"))
            *d = draft_replace(m, d, i, 1, draft_is(d, i, "true yes") ? "on" : "off");
    }
}

/* Variables, texts in quotes and words with `->` are not split at their punctuation. */
static draft split_line(mender *m)
{
    const lang_parser *p = m->parser;
    draft d = {0};
    int brackets = 0;
    for (uint32_t i = 0; i < p->n; i++) {
        const lang_token *t = &p->tokens[i];
        const lang_token *source = &p->line->tokens[i];
        const char *before = i && !t[-1].quoted ? t[-1].text : "";
        /* After `[n1 n2]` or `n1,n2`, a blank parts two groups. */
        const bool follows_group =
            *before && !brackets && !draft_is(&d, d.n - 1, ", ; |") &&
            (strchr(")]}", before[strlen(before) - 1]) || strchr(before, ','));
        if (source->dollar) {
            draft_add(
                &d, (draft_word){*t, sim_arena_text(&m->arena, p->line->source + source->offset,
                                                    source->end_offset - source->offset)});
        } else if (!t->quoted && draft_in_ascii(m, t->text) != t->text) {
            draft_append(m, &d, draft_in_ascii(m, t->text));
        } else if (t->quoted || strstr(t->text, "->") || sim_starts_with(t->text, "<-") ||
                   (!i && !isalpha((unsigned char)*t->text))) {
            draft_add(&d, (draft_word){*t, NULL});
        } else {
            if (follows_group && strcmp(t->text, "|") != 0)
                draft_add_text(m, &d, ",", 1);
            draft_add_pieces(m, without_number_commas(m, t->text), &brackets, &d);
        }
    }
    return d;
}

draft draft_of_line(mender *m)
{
    draft d = split_line(m);
    join_units(m, &d);
    if (!lists_values(&d))
        join_ranges(m, &d);
    use_own_arrows(m, &d);
    replace_wildcards(m, &d);
    drop_misleading_words(m, &d);
    replace_idioms(m, &d);
    halve_round_trip(m, &d);
    spell_out_assignment(m, &d);
    if (draft_is(&d, 0, "expect assert await wait never")) {
        spell_out_condition(m, &d);
        spell_out_comparisons(m, &d);
    }
    if (lists_values(&d))
        mend_values(m, &d);
    return d;
}
