/* habits.c - rewritings that undo the habits of other languages, and belong to no row. */
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

static const char digits[] = "0123456789";

/* ---- the first draft --------------------------------------------------------------------- */

/* Splits a word at its punctuation.  A "," stays only where it may part two groups, as in
 * `n1 n2, n3` and `[n1, n2] [n3]`. */
static void add_pieces(mender *m, const char *word, int *brackets, draft *out)
{
    for (const char *at = word + (strncmp(word, "--", 2) == 0 && word[2] ? 2 : 0); *at;) {
        size_t len = strspn(at, "<>=!");
        if (strchr("([{", *at)) {
            if (*brackets && draft_is_node(m, out, out->n - 1)) /* `[[n1], [n2]]` */
                draft_append(m, out, ",");
            ++*brackets;
        } else if (strchr(")]}", *at)) {
            --*brackets;
        } else if (strchr(",;", *at) || (*at == '/' && isalpha((unsigned char)at[1]))) {
            if (!*brackets && (!at[1] || *at != ','))
                draft_add_text(m, out, ",", 1);
        } else if (len) {
            draft_add_text(m, out, at, len == 2 && at[0] == '=' && at[1] == '=' ? 1 : len);
        } else if (!strchr(":.", *at)) {
            len = 1;
            while (at[len] && !strchr("([{}]),;:<>=!", at[len]) &&
                   !(strchr("./", at[len]) && isalpha((unsigned char)at[len + 1])))
                len++;
            draft_add_text(m, out, at, len);
        }
        at += len ? len : 1;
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
        {"s sec secs second seconds", "s"},   {"ms msec millis millisecond milliseconds", "ms"},
        {"m min mins minute minutes", "min"}, {"h hr hour hours", "h"},
        {"us micros microseconds", "us"},     {"% percent pct", "%"},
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
    const bool lists_values = draft_is(d, 0, "with vary sweep matrix");
    for (uint32_t i = 1; i + 1 < d->n && !lists_values; i++) {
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
    uint32_t name = 0, time = 0;
    while (name < d->n && !draft_is(d, name, "rtt round round-trip round-trip-time ping"))
        name++;
    uint32_t times = 0;
    for (uint32_t i = 0; i < d->n; i++) {
        time = draft_is_duration(d, i) ? i : time;
        times += draft_is_duration(d, i);
    }
    const bool is_two_words = draft_is(d, name, "round");
    if (name == d->n || times != 1 || is_two_words != draft_is(d, name + 1, "trip") ||
        draft_has(d, "every ->") ||
        (name && !draft_is(d, 0, "option set link with") && !draft_is_node(m, d, 0)))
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

static void use_own_signs(mender *m, draft *d)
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
    for (uint32_t i = 1; i < d->n; i++) {
        const uint32_t other = draft_is(d, i - 1, "-> <-> <- to")   ? i - 2
                               : draft_is(d, i + 1, "-> <-> <- to") ? i + 2
                                                                    : d->n;
        if (other < d->n && draft_is(d, i, "* any anyone everyone everybody everything"))
            *d = draft_replace(
                m, d, i, 1,
                draft_is_node(m, d, other) && !draft_is(d, other, "all") ? "others" : "all");
    }
    /* `all followers` would include the leader, and `as learner` would only name a request. */
    for (uint32_t i = 1; i < d->n && !draft_is(d, 0, "drop delay duplicate corrupt"); i++)
        if (lang_lists_word("all-followers all-others as-learner as-voter", draft_text(d, i),
                            draft_text(d, i + 1)))
            *d = draft_replace(m, d, i, 1, "");
    /* `at 5s crash n1` is `crash n1 at 5s`. */
    if (d->n > 2 && draft_is(d, 0, "at after") && draft_is_duration(d, 1)) {
        draft_add(d, d->words[0]);
        draft_add(d, d->words[1]);
        *d = draft_replace(m, d, 0, 2 + draft_is(d, 2, ","), "");
    }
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

draft draft_of_line(mender *m)
{
    const lang_parser *p = m->parser;
    draft d = {0};
    int brackets = 0;
    for (uint32_t i = 0; i < p->n; i++) {
        const lang_token *t = &p->tokens[i];
        const lang_token *source = &p->line->tokens[i];
        const char *before = i && !t[-1].quoted ? t[-1].text : "";
        const bool follows_group =
            *before && !brackets && !draft_is(&d, d.n - 1, ", |") &&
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
            add_pieces(m, without_number_commas(m, t->text), &brackets, &d);
        }
    }
    join_units(m, &d);
    use_own_signs(m, &d);
    halve_round_trip(m, &d);
    spell_out_assignment(m, &d);
    if (draft_is(&d, 0, "expect assert await wait never"))
        spell_out_condition(m, &d);
    /* The parser sees only the first value of a draft of `with`, so all are mended here. */
    for (uint32_t i = d.n; draft_is(&d, 0, "with vary sweep matrix") && i-- > 1;) {
        if (draft_is(&d, i, ", = | in over and or option"))
            d = draft_replace(m, &d, i, 1, "");
        else if (draft_is(&d, i, "true yes false no"))
            d = draft_replace(m, &d, i, 1, draft_is(&d, i, "true yes") ? "on" : "off");
    }
    return d;
}

/* ---- signs and fillers ------------------------------------------------------------------- */

/* The small words of the grammar, and what people write for them.  The parser decides which of
 * them can stand at a place. */
static const struct {
    const char *words, *sign;
} signs[] = {
    {", from / - -- vs versus against and", "|"},
    {"to => > towards", "->"},
    {"and from <> - -- , with", "<->"},
    {">= min minimum atleast", "at least"},
    {"<= max maximum atmost", "at most"},
    {"&& & , but", "and"},
    {"! no isn't isnt", "not"},
    {"!= not except excluding besides but different-from different-than", "other than"},
    {"in after timeout for during before max up-to", "within"},
    {"true yes enabled enable", "on"},
    {"false no disabled disable", "off"},
    {"none null nil no-one nothing", "nobody"},
    {"everyone everybody everything every each * all-nodes", "all"},
    {"rest remaining the-rest everyone-else", "others"},
    {"named name called id label -> =>", "as"},
    {"at on via through", "to"},
    {"on via through to", "at"},
};

static bool takes_groups(const draft_verdict *v)
{
    return v->command && strstr(v->command->forms, " | ");
}

bool draft_use_sign(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                    draft *out)
{
    const char *word = draft_text(d, v->at);
    if (draft_is(d, v->at, "|") && draft_is(d, v->at + 1, "|")) {
        *out = draft_replace(m, d, v->at, 2, "or");
        return !choice;
    }
    if (draft_is(d, v->at - 1, "not") && draft_is_node(m, d, v->at) && !choice--) {
        *out = draft_replace(m, d, v->at - 1, 1, "other than");
        return true;
    }
    for (size_t i = 0; v->at && i < sizeof signs / sizeof *signs; i++) {
        const bool is_two = lang_lists_word(signs[i].words, word, draft_text(d, v->at + 1));
        if (!is_two && !lang_lists_word(signs[i].words, word, NULL))
            continue;
        const bool parts_groups = *signs[i].sign == '|';
        if (parts_groups &&
            (!takes_groups(v) || (draft_is(d, v->at, ", and") && draft_has(d, "| from"))))
            continue;
        if (draft_is(d, v->at, "every each") &&
            isdigit((unsigned char)*draft_text(d, v->at + 1)))
            continue;
        if (*signs[i].sign == '<' && !draft_is_node(m, d, v->at - 1))
            continue;
        if (!choice--) {
            *out = draft_replace(m, d, v->at, 1 + is_two, signs[i].sign);
            out->sign_at = v->at;
            return true;
        }
    }
    return false;
}

bool draft_drop_filler(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                       draft *out)
{
    /* `restart n1 with` has a word of its command, and is only unfinished. */
    if (v->command && v->at >= d->n && d->n > 1 &&
        lang_has_word(v->command->forms, draft_text(d, d->n - 1)))
        return false;
    /* Between nodes, these have a meaning: `isolate n1 from n2` is not `isolate n1 n2`. */
    const bool places_leader = draft_is(d, v->at - 1, "leader") &&
                               draft_is(d, v->at, "in at on") && draft_is_site(m, d, v->at + 1);
    const bool parts_nodes = !places_leader &&
                             draft_is(d, v->at, "from to at on in with by for") &&
                             draft_is_node(m, d, v->at - 1) && draft_is_node(m, d, v->at + 1);
    const bool is_point_in_time =
        draft_is(d, v->at, "to until up-to") && draft_is_duration(d, v->at + 1);
    /* The command has that word, so something is missing before it. */
    const bool is_keyword = v->command &&
                            lang_has_word(v->command->forms, draft_text(d, v->at)) &&
                            !draft_is_node(m, d, v->at - 1);
    const bool is_twice =
        draft_is(d, v->at, "| all") && draft_is(d, v->at - 1, draft_text(d, v->at));
    /* Every word of a note or a title is meant. */
    const bool is_text = v->wants_quotes && (v->at == 1 || draft_is(d, 0, "note")) &&
                         !(d->n > 2 && d->words[2].token.quoted);
    const bool drops_own = v->at ? is_twice || (draft_is_filler(d, v->at) && !parts_nodes &&
                                                !is_keyword && !is_text && !is_point_in_time)
                                 : d->n > 1 && draft_is(d, 0,
                                                        "make set node server network net "
                                                        "client simulate trigger force do "
                                                        "then begin nemesis");
    if (drops_own && !choice--) {
        *out = draft_replace(m, d, v->at, 1, "");
        return true;
    }
    /* The parser has taken this word for something else: `expect n1 state leader`. */
    const uint32_t before = v->at - 1;
    const bool is_condition =
        lang_condition_named(draft_text(d, v->at), strlen(draft_text(d, v->at)));
    if (choice || v->at < 2 ||
        !(draft_is(d, before, "= has at of size nodes servers with") ||
          (draft_is(d, before, "state all") && is_condition) ||
          (draft_is(d, before, "leader") && draft_is_node(m, d, v->at))))
        return false;
    *out = draft_replace(m, d, before, 1, "");
    return true;
}

/* `start partition` is not about `restart`. */
bool draft_drop_verb(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    (void)v;
    const scenario_command_info *next =
        lang_command_named(draft_text(d, 1), strlen(draft_text(d, 1)));
    const bool is_action = next ? next->ops->phase == LANG_ACT : draft_is(d, 1, "latency loss");
    if (choice || !is_action ||
        !draft_is(d, 0, "start create add inject introduce cause take issue perform apply"))
        return false;
    *out = draft_replace(m, d, 0, 1, "");
    return true;
}

/* `w = propose …` and `old = leader` give names, and `option loss 10%` is no option. */
bool draft_change_command(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                          draft *out)
{
    const char *third = draft_text(d, 2);
    if (!v->at && draft_is(d, 1, "=") && lang_command_named(third, strlen(third))) {
        *out = draft_replace(m, d, 0, 2, "");
        draft_add_text(m, out, "as", strlen("as"));
        draft_add(out, d->words[0]);
    } else if (!v->at && draft_is(d, 1, "="))
        *out = draft_replace(m, d, 0, 0, "let");
    else if (v->at == 1 && d->n > 2 && v->command &&
             v->command->ops->role == SCENARIO_ROLE_OPTION && !draft_is_node(m, d, 1))
        *out = draft_replace(m, d, 0, 1, "");
    else
        return false;
    out->has_similar_name = true; /* so it is not respelled as well */
    return !choice;
}

/* `w not ok` and `n1 term != 2`: `not` stands before the whole condition. */
bool draft_put_not_first(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                         draft *out)
{
    if (choice || v->at < 2 || !draft_takes_condition(v) || !draft_is(d, v->at, "not != isn't"))
        return false;
    uint32_t first = v->at;
    while (first > 1 && !draft_is(d, first - 1, "and or until"))
        first--;
    const draft plain = draft_replace(m, d, v->at, 1, "");
    *out = draft_replace(m, &plain, first, 0, "not");
    /* Of several nodes or conditions, it would deny only that all of them hold. */
    uint32_t subjects = 0, conditions = 0;
    for (uint32_t i = first; i < d->n && !draft_is(d, i, "and or within"); i++) {
        subjects += draft_is_node(m, d, i) + draft_is(d, i, "all followers others");
        conditions += lang_condition_named(draft_text(d, i), strlen(draft_text(d, i))) != NULL;
    }
    return first < v->at && subjects <= 1 && conditions <= 1;
}

/* `term > 2` is `term at least 3`. */
bool draft_use_bound(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    const bool is_above = draft_is(d, v->at, "> greater more higher above over");
    const uint32_t at = v->at + 1 + draft_is(d, v->at + 1, "than");
    uint64_t n = 0;
    if (choice || !(is_above || draft_is(d, v->at, "< less fewer lower below under")) ||
        !sim_parse_u64(draft_text(d, at), strlen(draft_text(d, at)), &n) ||
        n == (is_above ? UINT64_MAX : 0))
        return false;
    const char *bound = draft_converts(
        m, draft_text(d, at), lang_format(&m->arena, "%" PRIu64, is_above ? n + 1 : n - 1));
    *out =
        draft_replace(m, d, v->at, at + 1 - v->at,
                      lang_format(&m->arena, "at %s %s", is_above ? "least" : "most", bound));
    return true;
}

/* ---- nodes ------------------------------------------------------------------------------- */

/* `2`, `N2`, `node2` and `s2` are n2.  A misspelled word before it would make that a guess. */
bool draft_name_node(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    if (choice || !v->command || v->command->ops->classes & SCENARIO_NAMES_NODES || !v->at ||
        v->at == d->n || d->has_similar_name || v->wants_quotes || d->words[v->at].token.quoted)
        return false;
    const draft_word word = d->words[v->at];
    const size_t len = strcspn(word.token.text, digits);
    const char *stem = sim_arena_text(&m->arena, word.token.text, len);
    const char *name = lang_format(&m->arena, "n%s", word.token.text + len);
    if (!len && (draft_is(d, v->at + 1,
                          "followers nodes servers replicas random times leaders "
                          "candidates voters learners members messages") ||
                 (d->n == 3 && draft_is(d, 0, "site"))))
        return false; /* that is a count */
    if (!len && v->at + 1 == d->n &&
        (v->command->ops->role == SCENARIO_ROLE_REQUEST ||
         v->command->ops->role == SCENARIO_ROLE_CHECKED_WAIT))
        return false; /* that is rather the value to write, or the time */
    if (len && (word.written || !lang_lists_word("n s r node server peer", stem, NULL)))
        return false;
    *out = draft_replace(m, d, v->at, 1, draft_converts(m, word.token.text, name));
    if (word.written)
        out->words[v->at].written =
            draft_converts(m, word.written, lang_format(&m->arena, "n%s", word.written));
    return strcmp(name, word.token.text) != 0 &&
           lang_node_of(m->parser, &out->words[v->at].token);
}

bool draft_use_variable(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                        draft *out)
{
    const char *name = draft_text(d, v->at);
    const lang_token *value = lang_variable(m->parser->frame, name, strlen(name));
    if (choice || !value)
        return false;
    *out = *d;
    out->words[v->at] =
        (draft_word){*value, draft_converts(m, name, lang_format(&m->arena, "$%s", name))};
    return true;
}

/* `expect term of n1 2`: the nodes stand before a condition. */
bool draft_put_nodes_first(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                           draft *out)
{
    const uint32_t word = v->at;
    const uint32_t first = word + 1 + draft_is(d, word + 1, "of on at for in");
    uint32_t end = first;
    while (draft_is_node(m, d, end) && (end == first || !draft_is(d, end, "leader")))
        end++;
    uint32_t request;
    end += end == first && lang_request_find(m->parser, draft_text(d, end), &request);
    if (choice || !word || end == first || !isalpha((unsigned char)*draft_text(d, word)) ||
        draft_is_filler(d, word) || draft_is_node(m, d, word) || draft_is_node(m, d, word - 1))
        return false;
    *out = *d;
    out->n = word;
    for (uint32_t i = first; i < end; i++)
        draft_add(out, d->words[i]);
    draft_add(out, d->words[word]);
    for (uint32_t i = end; i < d->n; i++)
        draft_add(out, d->words[i]);
    return true;
}

/* ---- what is missing --------------------------------------------------------------------- */

/* A client's command must suit the application, which examples.c sees to. */
bool draft_add_quotes(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                      draft *out)
{
    const bool is_number = draft_takes_condition(v) &&
                           isdigit((unsigned char)*draft_text(d, v->at)) &&
                           !draft_is_duration(d, v->at);
    if (choice || !v->command || v->command->ops->role == SCENARIO_ROLE_REQUEST ||
        d->has_similar_name || !(v->wants_quotes || is_number))
        return false;
    const bool is_title = v->at == 1 || draft_is(d, 0, "note");
    uint32_t end = v->at;
    while (end < d->n && !d->words[end].token.quoted &&
           (is_title || !draft_is(d, end, "and or within")))
        end++;
    *out = *d;
    out->n = v->at;
    draft_add(out, draft_quote(m, d, v->at, end));
    for (uint32_t i = end; i < d->n; i++)
        draft_add(out, d->words[i]);
    return end > v->at;
}

/* `config "n1 n2 n3"`: the quotes make one name of several. */
bool draft_drop_quotes(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                       draft *out)
{
    if (choice || v->at >= d->n || !d->words[v->at].token.quoted || v->wants_quotes)
        return false;
    draft inner = {0};
    int brackets = 0;
    const char *text = d->words[v->at].token.text;
    for (size_t len; *(text += strspn(text, " ,")); text += len) {
        len = strcspn(text, " ,");
        add_pieces(m, sim_arena_text(&m->arena, text, len), &brackets, &inner);
    }
    if (!draft_is_node(m, &inner, 0) || inner.is_too_long)
        return false;
    *out = draft_replace(m, d, v->at, 1, draft_line(m, &inner));
    out->note = "without quotes";
    return true;
}

/* `log n1 == log n2`, `n1.log = n2.log` and `n1 log equals n2`.  A log can only be compared
 * with a literal one, or with those of all members. */
bool draft_compare_logs(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                        draft *out)
{
    uint32_t end = 1;
    uint32_t nodes = 0;
    bool has_log = false;
    for (; end < d->n && !draft_is(d, end, "within"); end++) {
        if (draft_is_node(m, d, end))
            nodes++;
        else if (!draft_is(d, end,
                           "log logs = equal equals same identical matches match as to of "
                           "and is are has have the ,"))
            return false;
        has_log |= draft_is(d, end, "log logs");
    }
    if (choice || !draft_takes_condition(v) || !has_log || nodes < 2)
        return false;
    *out = draft_replace(m, d, 1, end - 1, "logs equal");
    out->note = "this compares all members";
    return true;
}

static bool is_used_later(const lang_parser *p, const char *name)
{
    const lang_lines *lines = &p->s->lines[p->line->file - p->s->files];
    for (const lang_line *line = p->line + 1; line < lines->at + lines->n; line++)
        for (uint32_t i = 1; i < line->n; i++)
            if (lang_is_word(&line->tokens[i], name))
                return true;
    return false;
}

bool draft_add_keyword(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                       draft *out)
{
    const bool is_last = v->at + 1 == d->n;
    const char *word = draft_text(d, v->at);
    const char *keyword = NULL;
    if (is_last && draft_is_duration(d, v->at))
        keyword = "within";
    else if (is_last && d->n > 2 && d->words[v->at - 1].token.quoted && !v->similar &&
             !draft_is_node(m, d, v->at) && is_used_later(m->parser, word))
        keyword = "as";
    else if (v->at == d->n && v->command &&
             v->command->ops->role == SCENARIO_ROLE_CHECKED_WAIT && !draft_has(d, "within"))
        keyword = "within 2s";
    else if (v->at == d->n && v->command && v->command->ops->role == SCENARIO_ROLE_OPTION)
        keyword = "on";
    if (choice || !keyword)
        return false;
    *out = draft_replace(m, d, v->at, 0, keyword);
    out->is_example |= v->at == d->n;
    return true;
}

/* `assert_is_leader` and `Crash`. */
bool draft_split_word(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                      draft *out)
{
    const char *word = draft_text(d, v->at);
    sim_text words = sim_text_of("");
    for (const char *at = word; *at; at++) {
        const bool is_hump =
            at > word && isupper((unsigned char)*at) && islower((unsigned char)at[-1]);
        sim_text_put(&words, is_hump ? " " : "");
        sim_text_char(&words,
                      (char)(*at == '_' || *at == '-' ? ' ' : tolower((unsigned char)*at)));
    }
    const bool differs =
        !v->wants_quotes && isalpha((unsigned char)*word) && strcmp(words.at, word) != 0;
    if (differs)
        *out = draft_replace(m, d, v->at, 1, words.at);
    sim_text_free(&words);
    return differs && !choice;
}

/* `crash n1 for 2s` and `crash n1 after 2s` take several lines. */
bool draft_end_fault(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    const uint32_t last = d->n - 1;
    const lang_ops *ops = v->command ? v->command->ops : NULL;
    if (choice || !ops || ops->phase != LANG_ACT || ops->role > SCENARIO_ROLE_ELECTION ||
        v->at + 2 < d->n || v->at > last || !draft_is_duration(d, last))
        return false;
    const char *time =
        d->words[last].written ? d->words[last].written : d->words[last].token.text;
    *out = draft_replace(m, d, v->at, d->n - v->at, "");
    if (draft_is(d, v->at, "at"))
        out->note = lang_format(&m->arena,
                                "before it, 'advance' by the time that is left until %s", time);
    else if (draft_is(d, v->at, "after in"))
        out->note = lang_format(&m->arena, "put 'advance %s' before it", time);
    else if (ops->undo && (v->at == last || draft_is(d, v->at, "for during")))
        out->note = lang_format(&m->arena, "then 'advance %s', and end the fault with '%.*s'",
                                time, (int)strcspn(ops->undo, " \n"), ops->undo);
    else
        return false;
    return true;
}
