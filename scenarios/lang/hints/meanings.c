/* meanings.c - whether a mended line means what its author has written.
 *
 * Every node, site and amount of the written line must stand in the mended one, and so must its
 * direction and a word such as `any`.  It has no other node.  `cut n1 -> others` is no line for
 * `block * -> n1`.  A finer difference gets a note: `expect leader` is the nearest line to
 * `expect exactly one leader`, but it also holds with two leaders.  Several rewritings can lead
 * there, so this compares only the first and last drafts. */
#include "scenarios/lang/hints/guesses.h"
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <string.h>

static const struct {
    const char *written; /* the author's words, as in a guess */
    const char *mended;  /* a word of the hint */
    const char *note;
} differences[] = {
    {"one-leader 1-leader single-leader only-leader", "leader",
     "this also holds with a second leader in an older term; to exclude that, expect the role "
     "of each node"},
    {"for during", "await",
     "this ends as soon as the condition holds; 'never not' checks the whole time"},
    {"after", "await",
     "this ends as soon as the condition holds; 'advance' waits the whole time"},
    {"after", "never", "this checks until that time; to check after it, 'advance' first"},
    {"was-leader been-leader stable", "leader", "this is only about the present moment"},
    {"contains includes log-has config-has state-has learners-has", "log config state learners",
     "this compares the whole value, not a part of it"},
    {"uncommitted", "pending",
     "this means that it has no answer yet; 'not NAME committed' is about its entry"},
    {"elections", "role_changes", "this counts every change of role, not elections"},
    {"log-length log-len log-size length", "last",
     "this is the last index, which also counts the entries in a snapshot"},
    {"committed-on", "has", "this also holds before the entry is committed"},
    {"leader-steps leader-stepped leader-down leader-dead", "follower crashed",
     "'leader' is the one of that moment, so name it earlier: let old = leader"},
    {"no-elections no-election zero-elections", "elections",
     "an 'elect' counts too, unless it is in a 'prepare' section"},
    {"messages", "message", "this is about those now in flight; 'sent' counts earlier ones"},
    {"by extra additional", "latency", "this replaces the latency, and does not add to it"},
    {"entries commands writes values times", "propose",
     "for several, put it between 'repeat N' and 'end'"},
};

static bool has_phrase(const draft *d, const char *words)
{
    for (uint32_t i = 1; i < d->n; i++) {
        /* The "for" of `wait for leader` says nothing about time. */
        if (draft_is(d, i, "for during after") && !draft_is_duration(d, i + 1))
            continue;
        if (draft_is(d, i, words) ||
            lang_lists_word(words, draft_text(d, i), draft_text(d, i + 1)))
            return true;
    }
    return false;
}

const char *draft_converts(mender *m, const char *written, const char *mended)
{
    sim_text_format(&m->conversions, "%s %s\n", written, mended);
    return mended;
}

/* Whether the text has this word, and not only a longer one: "5s" is not in "1.5s". */
static bool has_word(const char *text, const char *word)
{
    const size_t len = strlen(word);
    for (const char *at = text; (at = strstr(at, word)); at++) {
        const bool begins = at == text || strchr(" \"'+=(", at[-1]) ||
                            (at > text + 1 && at[-1] == '.' && at[-2] == '.');
        if (begins && (strchr(" \"',:;)", at[len]) || sim_starts_with(at + len, "..")))
            return true;
    }
    return false;
}

/* Whether the text has the word, or its other side in a conversion. */
static bool has_same(mender *m, const char *text, const char *word)
{
    for (const char *at = m->conversions.at; at && *at; at = strchr(at, '\n') + 1) {
        const size_t n = strcspn(at, " ");
        const char *written = sim_arena_text(&m->arena, at, n);
        const char *mended = sim_arena_text(&m->arena, at + n + 1, strcspn(at + n + 1, "\n"));
        if ((strcmp(word, written) == 0 && has_word(text, mended)) ||
            (strcmp(word, mended) == 0 && has_word(text, written)))
            return true;
    }
    return has_word(text, word);
}

static const char *word_at(const draft *d, uint32_t at)
{
    return d->words[at].written ? d->words[at].written : d->words[at].token.text;
}

/* `leader` and `all` are also plain words, as in `make n1 leader`. */
static bool names_nodes(const mender *m, const draft *d, uint32_t at)
{
    return draft_is_node(m, d, at) && !draft_is(d, at, "leader all others followers");
}

static bool is_amount(const draft *d, uint32_t at)
{
    const char *word = draft_text(d, at);
    return isdigit((unsigned char)word[*word == '+' || *word == '-']);
}

/* Whether the text has each node and amount of the draft.  A range may have become two bounds.
 */
static bool has_all(mender *m, const char *text, const draft *d)
{
    for (uint32_t i = 0; i < d->n; i++) {
        const char *word = word_at(d, i);
        const char *dots = strstr(word, "..");
        if ((!names_nodes(m, d, i) && !is_amount(d, i)) || has_same(m, text, word))
            continue;
        if (!dots || !has_word(text, dots + 2) ||
            !has_word(text, sim_arena_text(&m->arena, word, (size_t)(dots - word))))
            return false;
    }
    return true;
}

static bool adds_node(mender *m, const draft *written, const draft *mended)
{
    const char *line = draft_line(m, written);
    for (uint32_t i = 0; i < mended->n; i++)
        if (names_nodes(m, mended, i) && !has_same(m, line, word_at(mended, i)))
            return true;
    return false;
}

/* A side that the author has left open may have any nodes. */
static bool is_same_side(const mender *m, const draft *written, draft_span side,
                         const draft *mended, draft_span other)
{
    if (!side.n)
        return true;
    uint32_t matched = 0;
    for (uint32_t i = side.first; i < side.first + side.n; i++) {
        if (!draft_is_node(m, written, i)) /* an `and` or a comma */
            continue;
        if (matched == other.n ||
            strcmp(word_at(written, i), word_at(mended, other.first + matched)) != 0)
            return false;
        matched++;
    }
    return matched == other.n;
}

/* Whether a mended line without an arrow can still say the direction that was written. */
static bool needs_no_arrow(const draft_direction *meant, const draft *mended)
{
    const lang_token *name = &mended->words->token;
    const scenario_command_info *row = lang_command_named(name->text, name->len);
    if (!row)
        return false;
    if (strstr(row->forms, " | ")) /* it parts nodes in both directions */
        return !meant->is_one_way;
    if (strstr(row->forms, "->") || draft_is(mended, 0, "isolate")) /* it is about links */
        return false;
    /* Without a link, `from` or `to` is about one node, as in `read x from n2`.  If the author
     * has named both sides, the mended line must still tell them apart. */
    return !meant->from.n || !meant->to.n || draft_has(mended, "to from");
}

static bool keeps_direction(const mender *m, const draft *written, const draft *mended)
{
    const draft_direction meant = draft_direction_of(m, written);
    if (!meant.from.n && !meant.to.n)
        return true;
    if (!draft_has(mended, "-> <->"))
        return needs_no_arrow(&meant, mended);
    const draft_direction actual = draft_direction_of(m, mended);
    return meant.is_one_way == actual.is_one_way &&
           is_same_side(m, written, meant.from, mended, actual.from) &&
           is_same_side(m, written, meant.to, mended, actual.to);
}

/* In `crash leader in west`, the site is no second victim.  `split n1 n2` does not say who
 * stays together. */
static bool keeps_groups(const mender *m, const draft *written, const draft *mended)
{
    if (draft_is(mended, 0, "expect await never"))
        return true;
    const bool is_one_list = draft_is(mended, 0, "partition") && !draft_has(mended, "|");
    for (uint32_t i = 1; i + 1 < mended->n; i++) {
        if (!draft_is_node(m, mended, i) || !draft_is_node(m, mended, i + 1))
            continue;
        const char *first = word_at(mended, i), *second = word_at(mended, i + 1);
        for (uint32_t k = 1; k + 1 < written->n; k++)
            if (draft_is(written, k, "in of at on") && draft_is(written, k - 1, first) &&
                draft_is(written, k + 1, second))
                return false;
        if (is_one_list)
            return false;
    }
    return true;
}

/* Where the first list of several nodes begins, or d->n. */
static uint32_t first_group(const mender *m, const draft *d)
{
    uint32_t at = 1;
    while (at < d->n && !draft_is(d, at, "all others followers") &&
           !(names_nodes(m, d, at) && names_nodes(m, d, at + 1)) &&
           !(draft_is_site(m, d, at) && !draft_is(d, at - 1, "leader")))
        at++;
    return at;
}

/* d->n if the draft lacks the word. */
static uint32_t place_of(const draft *d, const char *word)
{
    uint32_t at = 0;
    while (at < d->n && strcmp(draft_text(d, at), word) != 0)
        at++;
    return at;
}

/* A condition on several nodes is about all of them, and `not` denies only that.  So neither
 * `any of n2 n3 leader` nor `no n2 n3 leader` has a line with the same list of nodes. */
static bool keeps_quantifiers(const mender *m, const draft *written, const draft *mended)
{
    if (draft_is(mended, 0, "deliver") && draft_has(written, "all"))
        return false; /* it delivers one message */
    const uint32_t group = first_group(m, mended);
    if (group == mended->n || !draft_is(mended, 0, "expect await never settle") ||
        draft_has(mended, "-> <->")) /* one message on any of these links is enough */
        return true;
    /* A word that says how many of them are meant must not get lost. */
    for (uint32_t i = 0; i < written->n; i++)
        if (draft_is(written, i, "any one some either neither no none only a an") &&
            !draft_has(mended, draft_text(written, i)))
            return false;
    /* A `not` before the list must have stood before it already: behind it, the writer may
     * have meant that not all of them are so. */
    const uint32_t written_group = place_of(written, word_at(mended, group));
    for (uint32_t i = 0; i < group; i++)
        if (draft_is(mended, i, "not never") &&
            place_of(written, draft_text(mended, i)) >= written_group)
            return false;
    for (uint32_t i = 0; i < m->parser->n; i++) /* `n2/n3` may mean either */
        if (!m->parser->tokens[i].quoted && strchr(m->parser->tokens[i].text, '/'))
            return false;
    return true;
}

/* A draft has no brackets, but `(A or B) and C` is not `A or B and C`. */
static bool keeps_brackets(const mender *m, const draft *mended)
{
    if (!draft_has(mended, "and or"))
        return true;
    int depth = 0;
    for (const lang_token *t = m->parser->tokens; t < m->parser->tokens + m->parser->n; t++) {
        if (depth > 0 && !t->quoted && lang_lists_word("and or but", t->text, NULL))
            return false;
        for (const char *at = t->text; !t->quoted && *at; at++) {
            if (strchr("([{", *at))
                depth++;
            else if (strchr(")]}", *at))
                depth--;
            else if (depth > 0 && strchr("&|,", *at))
                return false;
        }
    }
    return true;
}

/* `r.value != 4` asks for an answer, and `not r ok "4"` does not. */
static bool denies_only_answer(const draft *written, const draft *mended)
{
    if (!draft_has(mended, "not") || !draft_has(mended, "ok failed"))
        return false;
    for (uint32_t i = 1; i < written->n; i++)
        if (draft_is(written, i - 1, "!= not isn't") &&
            (written->words[i].token.quoted || is_amount(written, i)))
            return true;
    return false;
}

const char *draft_difference(const mender *m, const draft *written, const draft *mended)
{
    if (!keeps_brackets(m, mended))
        return "conditions have no brackets: 'not' denies one condition, and 'and' binds more "
               "tightly than 'or'";
    if (denies_only_answer(written, mended))
        return "this also holds if the request is pending, or has another result";
    if (!keeps_quantifiers(m, written, mended) && !draft_is(mended, 0, "deliver"))
        return "a list of nodes means all of them, and 'not' denies only that; otherwise give "
               "each "
               "node its own condition, with 'and' or 'or' between them";
    for (size_t i = 0; i < sizeof differences / sizeof *differences; i++)
        if (has_phrase(written, differences[i].written) &&
            draft_has(mended, differences[i].mended))
            return differences[i].note;
    return NULL;
}

#define OF_NODES "crash shutdown restart pause resume add remove"

/* `kill link n1 n2` is about the network, although `link` says nothing in most lines. */
static const struct {
    const char *words, *wrong_commands;
} subjects[] = {
    {"link links network net traffic message messages packet packets partition partitions "
     "latency client timer timers heartbeat heartbeats election elections transfer reads "
     "writes replication voting term queue",
     OF_NODES},
    {"clock clocks", OF_NODES " link cut isolate hold heal propose"},
    {"snapshot snapshots disk", "propose heal link crash"},
};

bool draft_keeps_subject(mender *m, const draft *written, const draft *mended)
{
    const char *line = draft_line(m, mended);
    if (draft_is(mended, 0, "expect await never settle"))
        return true;
    /* Only a word that the mended line has lost can change the subject. */
    for (uint32_t i = 0; i < written->n; i++) {
        if (strstr(line, draft_text(written, i)))
            continue;
        if (draft_is(written, i, "not don't doesn't never"))
            return false;
        for (size_t k = 0; k < sizeof subjects / sizeof *subjects; k++)
            if (draft_is(written, i, subjects[k].words) &&
                draft_is(mended, 0, subjects[k].wrong_commands))
                return false;
    }
    return true;
}

bool draft_keeps_meaning(mender *m, const draft *written, const draft *mended)
{
    const char *text = lang_format(&m->arena, "%s %s", draft_line(m, mended),
                                   mended->note ? mended->note : "");
    return !mended->doubts_n && has_all(m, text, written) && !adds_node(m, written, mended) &&
           keeps_direction(m, written, mended) && keeps_groups(m, written, mended) &&
           keeps_quantifiers(m, written, mended) && keeps_brackets(m, mended) &&
           draft_keeps_subject(m, written, mended);
}

static bool has_any(const char *text, const char *const *words)
{
    while (*words && !strstr(text, *words))
        words++;
    return *words != NULL;
}

static bool has_place_for_amount(const char *forms)
{
    static const char *const placeholders[] = {
        "N]", "DURATION", "RANGE", "PERCENT", "VALUE", "INDEX", "CONDITION", "\"", NULL};
    for (const char *at = forms; (at = strstr(at, " N")); at++)
        if (!isupper((unsigned char)at[2])) /* NODE and NAME are no numbers */
            return true;
    return has_any(forms, placeholders);
}

void draft_say_what_is_lost(const mender *m, const draft *written, sim_text *forms)
{
    static const char *const of_nodes[] = {"NODE", "A -", "A <", "CONDITION", "SITE", NULL};
    if (forms->len && forms->at[forms->len - 1] == ')') /* it has a note of its own */
        return;
    bool has_node = false;
    bool has_amount = false;
    for (uint32_t i = 1; i < written->n; i++) {
        /* Directly after the command, as in `elect 4`, a number is meant as a node. */
        if (i > 1 && is_amount(written, i) && !written->words[i].token.quoted &&
            !draft_is(written, i - 1, "="))
            has_amount = true;
        if (names_nodes(m, written, i))
            has_node = true;
    }
    if (has_node && !has_any(forms->at, of_nodes))
        sim_text_put(forms, " (unlike your line, this is not about particular nodes)");
    else if (has_amount && !has_place_for_amount(forms->at))
        sim_text_put(forms, " (unlike your line, this has no number)");
}
