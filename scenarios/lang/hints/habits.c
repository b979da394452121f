/* habits.c - rewritings that undo the habits of other languages, and belong to no row.
 *
 * Each is a draft_rule (mending.h).  Most change a few words near v->at, where the parser has
 * stopped.  A rule need not be sure: a result that does not lead to a valid line is dropped. */
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <string.h>

static const char digits[] = "0123456789";

/* ---- signs and fillers ------------------------------------------------------------------- */

/* The small words of the grammar, and what people write for them.  The parser decides which of
 * them can stand at a place. */
static const struct {
    const char *words, *sign;
} signs[] = {
    {", ; from / - -- vs versus against and", "|"},
    {"to => > towards", "->"},
    {"and from <> - -- with", "<->"},
    {"min minimum atleast", "at least"},
    {"max maximum atmost", "at most"},
    {"greater-than more-than higher-than greater more higher above over", ">"},
    {"less-than fewer-than lower-than less fewer lower below under", "<"},
    {"&& & , ; but", "and"},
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

/* A comma or an `and` parts groups only if the author's line has no other such word. */
static bool parts_groups(const mender *m, const char *word)
{
    if (!lang_lists_word(", and", word, NULL))
        return true;
    const char *other = *word == ',' ? "and" : ",";
    return !draft_has(m->written, other) &&
           !draft_has(m->written, "| ; from / - -- vs versus against");
}

/* Whether the sign could be meant where the parser has stopped. */
static bool may_mean_sign(mender *m, const draft *d, const draft_verdict *v, const char *sign)
{
    if (draft_is(d, v->at, "every each") && isdigit((unsigned char)*draft_text(d, v->at + 1)))
        return false; /* that is an interval */
    if (strcmp(sign, "<->") == 0)
        return draft_is_node(m, d, v->at - 1);
    if (strcmp(sign, "and") == 0 && draft_is_node(m, d, v->at - 1)) {
        /* In `config n1, n2 last 2`, the list goes on. */
        const draft list = draft_replace(m, d, v->at, 1, "");
        const draft_verdict further = draft_judge(m, &list);
        return !draft_is_node(m, &list, v->at) ||
               (!further.is_valid && further.at <= v->at + 1);
    }
    if (strcmp(sign, "|") == 0)
        return takes_groups(v) && parts_groups(m, draft_text(d, v->at));
    return true;
}

bool draft_use_sign(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                    draft *out)
{
    const char *word = draft_text(d, v->at);
    if (draft_is(d, v->at, "|") && draft_is(d, v->at + 1, "|")) {
        *out = draft_replace(m, d, v->at, 2, "or");
        return !choice;
    }
    if (!v->at)
        return false;
    uint32_t results = 0;
    if (draft_is(d, v->at - 1, "not") && draft_is_node(m, d, v->at) && results++ == choice) {
        *out = draft_replace(m, d, v->at - 1, 1, "other than");
        return true;
    }
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        const bool is_two = lang_lists_word(signs[i].words, word, draft_text(d, v->at + 1));
        if (!is_two && !lang_lists_word(signs[i].words, word, NULL))
            continue;
        if (may_mean_sign(m, d, v, signs[i].sign) && results++ == choice) {
            *out = draft_replace(m, d, v->at, is_two ? 2 : 1, signs[i].sign);
            out->sign_at = v->at;
            return true;
        }
    }
    return false;
}

/* Whether the word at the mistake, which is a filler elsewhere, has a meaning here. */
static bool is_meant_here(const mender *m, const draft *d, const draft_verdict *v)
{
    const uint32_t at = v->at;
    /* `isolate n1 from n2` is not `isolate n1 n2`.  But `leader in east` is `leader east`. */
    const bool places_leader = draft_is(d, at - 1, "leader") && draft_is(d, at, "in at on") &&
                               draft_is_site(m, d, at + 1);
    if (draft_is(d, at, "from to at on in with by for") && draft_is_node(m, d, at - 1) &&
        draft_is_node(m, d, at + 1) && !places_leader)
        return true;
    /* `to 5s` is a point in time, and `5s` a duration. */
    if (draft_is(d, at, "to until up-to") && draft_is_duration(d, at + 1))
        return true;
    /* The command has that word, so something is missing before it. */
    if (v->command && lang_has_word(v->command->forms, draft_text(d, at)) &&
        !draft_is_node(m, d, at - 1))
        return true;
    /* Where the text of a note or a title should begin, the word belongs to that text, unless
     * the line's third word is in quotes. */
    return v->wants_quotes && (at == 1 || draft_is(d, 0, "note")) &&
           !(d->n > 2 && d->words[2].token.quoted);
}

static bool may_drop_word_at_mistake(const mender *m, const draft *d, const draft_verdict *v)
{
    if (!v->at)
        return d->n > 1 &&
               draft_is(d, 0,
                        "make set node server network net client simulate trigger force do "
                        "then begin nemesis");
    const bool is_twice =
        draft_is(d, v->at, "| all") && draft_is(d, v->at - 1, draft_text(d, v->at));
    return is_twice || (draft_is_filler(d, v->at) && !is_meant_here(m, d, v));
}

/* The parser may have taken that word for something else, as in `expect n1 state leader`. */
static bool may_drop_word_before_mistake(const mender *m, const draft *d,
                                         const draft_verdict *v)
{
    if (v->at < 2)
        return false;
    const uint32_t before = v->at - 1;
    const char *word = draft_text(d, v->at);
    return draft_is(d, before, "= has at of size nodes servers with") ||
           (draft_is(d, before, "state all") && lang_condition_named(word, strlen(word))) ||
           (draft_is(d, before, "leader") && draft_is_node(m, d, v->at));
}

/* Drops the word at the mistake, or as the next choice the one before it. */
bool draft_drop_filler(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                       draft *out)
{
    /* `restart n1 with` has a word of its command, and is only unfinished. */
    if (v->command && v->at >= d->n && d->n > 1 &&
        lang_has_word(v->command->forms, draft_text(d, d->n - 1)))
        return false;
    uint32_t places[2], places_n = 0;
    if (may_drop_word_at_mistake(m, d, v))
        places[places_n++] = v->at;
    if (may_drop_word_before_mistake(m, d, v))
        places[places_n++] = v->at - 1;
    if (choice >= places_n)
        return false;
    *out = draft_replace(m, d, places[choice], 1, "");
    return true;
}

/* Drops a general verb before an action.  `start partition` is not about `restart`. */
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

/* Before a literal, `=` is dropped as a filler.  Between two nodes' values it is needed. */
bool draft_use_equals(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                      draft *out)
{
    if (choice || !draft_takes_condition(v) || !draft_is(d, v->at, "= equals is"))
        return false;
    *out = draft_replace(m, d, v->at, 1, "==");
    out->sign_at = v->at;
    return true;
}

/* ---- nodes ------------------------------------------------------------------------------- */

/* `2`, `N2`, `node2` and `s2` are n2.  A misspelled word before it would make that a guess. */
bool draft_name_node(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    if (choice || !v->command || d->has_similar_name || m->parser->cluster_doubtful)
        return false;
    if (v->command->ops->classes & SCENARIO_NAMES_NODES) /* it gives the names */
        return false;
    if (!v->at || v->at == d->n || v->wants_quotes || d->words[v->at].token.quoted)
        return false;
    const draft_word word = d->words[v->at];
    const size_t stem_len = strcspn(word.token.text, digits);
    const char *stem = sim_arena_text(&m->arena, word.token.text, stem_len);
    const char *name = lang_format(&m->arena, "n%s", word.token.text + stem_len);
    if (!stem_len && (draft_is(d, v->at + 1,
                               "followers nodes servers replicas random times leaders "
                               "candidates voters learners members messages") ||
                      (d->n == 3 && draft_is(d, 0, "site"))))
        return false; /* that is a count */
    if (!stem_len && v->at + 1 == d->n && v->command->ops->role == SCENARIO_ROLE_REQUEST)
        return false; /* that is rather the value to write */
    if (!stem_len && v->at > 1 && draft_takes_condition(v))
        return false; /* `config 3` may be a count, and `leader 5` a term or a time */
    if (stem_len && (word.written || !lang_lists_word("n s r node server peer", stem, NULL)))
        return false;
    *out = draft_replace(m, d, v->at, 1, draft_converts(m, word.token.text, name));
    if (word.written)
        out->words[v->at].written =
            draft_converts(m, word.written, lang_format(&m->arena, "n%s", word.written));
    return strcmp(name, word.token.text) != 0 &&
           lang_node_of(m->parser, &out->words[v->at].token);
}

/* Adds the missing `$` to a variable of a `for` or a definition: `crash n` becomes
 * `crash $n`. */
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
    if (end == first && lang_request_find(m->parser, draft_text(d, end), &request))
        end++; /* the name of a request stands there too */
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

/* Whether the word can be part of the text that a condition compares with.  In
 * `n1.state == n2` and `n1.state != follower`, the author has not meant a text. */
static bool may_be_literal(const mender *m, const draft *d, uint32_t at)
{
    const char *word = draft_text(d, at);
    uint32_t request;
    bool is_written = false;
    for (uint32_t i = 0; i < m->written->n; i++)
        is_written |= strcmp(draft_text(m->written, i), word) == 0;
    return is_written && !draft_is_node(m, d, at) &&
           !lang_condition_named(word, strlen(word)) &&
           !lang_request_find(m->parser, word, &request);
}

/* A word may describe the value instead, as in `state empty` and `state above 4`. */
static bool is_surely_literal(const draft *d, uint32_t at)
{
    const char *word = d->words[at].token.text;
    return isdigit((unsigned char)word[*word == '-']) || *word == '\'' || d->words[at].written;
}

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
           (is_title || !draft_is(d, end, "and or within && |")))
        end++;
    *out = *d;
    for (uint32_t i = v->at; draft_takes_condition(v) && i < end; i++) {
        if (!may_be_literal(m, d, i))
            return false;
        out->is_uncertain |= !is_surely_literal(d, i);
    }
    out->n = v->at;
    draft_add(out,
              v->at == 1 && end == d->n ? draft_quote_rest(m) : draft_quote(m, d, v->at, end));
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
        draft_add_pieces(m, sim_arena_text(&m->arena, text, len), &brackets, &inner);
    }
    if (!draft_is_node(m, &inner, 0) || inner.is_too_long)
        return false;
    *out = draft_replace(m, d, v->at, 1, draft_line(m, &inner));
    out->note = "without quotes";
    return true;
}

/* `log n1 == log n2`, `n1.log = n2.log` and `n1 log equals n2`. */
bool draft_compare_logs(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                        draft *out)
{
    uint32_t end = 1;
    draft nodes = {0};
    bool has_log = false;
    for (; end < d->n && !draft_is(d, end, "within"); end++) {
        if (draft_is_node(m, d, end))
            draft_add(&nodes, d->words[end]);
        else if (!draft_is(d, end,
                           "log logs = equal equals same identical matches match as to of "
                           "and is are has have the ,"))
            return false;
        has_log |= draft_is(d, end, "log logs");
    }
    if (choice || !draft_takes_condition(v) || !has_log || nodes.n < 2)
        return false;
    *out = *d;
    out->n = 1;
    for (uint32_t i = 0; i + 1 < nodes.n; i++)
        draft_add(out, nodes.words[i]);
    draft_append(m, out, "log ==");
    draft_add(out, nodes.words[nodes.n - 1]);
    draft_append(m, out, "log");
    for (uint32_t i = end; i < d->n; i++)
        draft_add(out, d->words[i]);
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

/* Adds `within` before a last duration, or `as` between a text and a last name that later lines
 * use.  An `await` or a `never` that ends too early gets `within 2s`, and an option `on`. */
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

/* Whether the command is a fault, a repair, an operator's or a client's request, or starts an
 * election. */
static bool is_intervention(const lang_ops *ops)
{
    return ops->phase == LANG_ACT &&
           (ops->role == SCENARIO_ROLE_FAULT || ops->role == SCENARIO_ROLE_REPAIR ||
            ops->role == SCENARIO_ROLE_ADMIN || ops->role == SCENARIO_ROLE_REQUEST ||
            ops->role == SCENARIO_ROLE_ELECTION);
}

/* `crash n1 for 2s` and `crash n1 after 2s` take several lines. */
bool draft_end_fault(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    const uint32_t last = d->n - 1;
    const lang_ops *ops = v->command ? v->command->ops : NULL;
    const bool stops_at_last_two = v->at == last || v->at + 1 == last;
    if (choice || !ops || !is_intervention(ops) || !stops_at_last_two ||
        !draft_is_duration(d, last))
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
