/* certainty.c - whether a hint's line has only one reading, so that a tool may write it.
 *
 * Users read a hint before they follow it, but may not read a correction.  So each word of the
 * mended line must stand in the author's line, in the same order, and no other word may.  Only
 * these differences are allowed:
 *
 *     setle                    settle                 a slip in a word of the language
 *     kill n2                  crash n2               another name, from the table below
 *     drop PreVoteResponse     drop PreVoteReply      another ending of a message's type
 *     advance 2 seconds        advance 2s             a unit
 *     propose n1 add 5         propose n1 "add 5"     quotes
 *     cut n1 => n2             cut n1 -> n2           an arrow
 *     cluster a, b, c          cluster a b c          commas in a declaration
 *
 * The functions named after_…() get a place in the author's line.  They return the place behind
 * what stands there for a word of the mended line, or NULL if something else stands there. */
#include "scenarios/lang/corrections.h"
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <string.h>

/* The guesses (guesses.h) that have no second meaning.  `stop` is not among them, because it
 * may mean `crash`, `shutdown` or `pause`. */
static const struct {
    const char *name, *others;
} other_names[] = {
    /* Commands. */
    {"scenario", "title"},
    {"about", "description"},
    {"cluster", "nodes servers replicas"},
    {"app", "application"},
    {"option", "set config configure"},
    {"elect", "make-leader elect-leader become-leader force-leader set-leader"},
    {"step_down", "resign abdicate"},
    {"transfer", "transfer-leadership transfer-leader hand-over move-leader"},
    {"add", "add-node add-server add-member add-voter"},
    {"remove", "remove-node remove-server remove-member evict decommission"},
    {"snapshot", "compact take-snapshot"},
    {"propose", "write submit"},
    {"read", "query lookup"},
    {"partition", "split netsplit network-partition"},
    {"isolate", "disconnect disconnect-node unplug cut-off"},
    {"cut", "sever unlink disconnect"},
    {"heal", "reconnect-node unpartition unisolate"},
    {"crash", "kill sigkill kill-node power-off"},
    {"shutdown", "sigterm graceful-stop graceful-shutdown"},
    {"restart", "boot revive restart-node power-on"},
    {"pause", "freeze suspend sigstop pause-node"},
    {"resume", "unpause unfreeze thaw sigcont resume-node"},
    {"drop", "discard"},
    {"settle", "stabilize stabilise quiesce run-until-idle"},
    {"advance", "sleep wait tick elapse run run-for fast-forward"},
    {"await", "wait wait-for wait-until eventually"},
    {"expect", "assert verify ensure require check"},
    {"repeat", "loop"},
    /* Conditions. */
    {"leader", "is-leader leads"},
    {"follower", "is-follower"},
    {"up", "alive running"},
    {"crashed", "dead down"},
    {"paused", "frozen suspended"},
    {"term", "current-term"},
    {"vote", "voted-for"},
    {"commit", "commit-index committed-index"},
    {"applied", "last-applied applied-index"},
    {"last", "last-index last-log-index"},
    {"first", "first-index"},
    {"config", "configuration"},
    {"ok", "succeeds succeeded acked acknowledged"},
    /* Options. */
    {"heartbeat", "heartbeat-interval heartbeat-period"},
    {"latency", "network-latency network-delay"},
    {"check_quorum", "quorum-check"},
    {"snapshot_every", "snapshot-threshold snapshot-interval snapshot-count"},
    {"batch_max", "batch-size max-batch max-append-entries"},
    {"pipeline_max", "max-inflight"},
};

/* ---- words of the language --------------------------------------------------------------- */

/* A name that the scenario gives.  A wrong one may lack its definition instead. */
static bool is_declared_name(const lang_parser *p, const char *word)
{
    const lang_token t = {.text = word, .len = (uint32_t)strlen(word)};
    for (const lang_backup *backup = p->s->backups; backup; backup = backup->next)
        if (strcmp(backup->name, word) == 0)
            return true;
    uint32_t request;
    return lang_node_of(p, &t) || lang_request_find(p, word, &request) || lang_let_of(p, &t) ||
           lang_site_of(p, &t) || lang_load_named(p->s, word);
}

/* One letter is missing, added, wrong, or swapped with the next. */
static bool differs_by_one_letter(const char *a, const char *b)
{
    while (*a && *a == *b) {
        a++;
        b++;
    }
    if (strlen(a) != strlen(b))
        return strlen(a) > strlen(b) ? strcmp(a + 1, b) == 0 : strcmp(a, b + 1) == 0;
    return !*a || strcmp(a + 1, b + 1) == 0 ||
           (a[0] == b[1] && a[1] == b[0] && strcmp(a + 2, b + 2) == 0);
}

/* `RequestVoteResponse` for RequestVoteReply, and `RequestVoteArgs` for RequestVote. */
static bool is_name_of_message(const lang_parser *p, const char *written, const char *type)
{
    size_t stem = strlen(type);
    if (!lang_type_of(p, &(lang_token){.text = type, .len = (uint32_t)stem}))
        return false;
    const bool is_reply =
        stem > strlen("Reply") && !strcmp(type + stem - strlen("Reply"), "Reply");
    if (is_reply)
        stem -= strlen("Reply");
    return strncmp(written, type, stem) == 0 &&
           lang_lists_word(is_reply ? "response resp result" : "request req args",
                           written + stem, NULL);
}

/* `deliver2` and `heal,` are no slips, because what they add may mean something.  Words of two
 * letters are too much alike. */
static bool is_spelling_of(const lang_parser *p, const char *written, const char *word)
{
    if (!isalpha((unsigned char)*word) || is_declared_name(p, word) || strlen(written) < 3)
        return false;
    for (const char *at = written; *at; at++)
        if (!isalpha((unsigned char)*at) && !strchr("_-", *at) && !strchr(word, *at))
            return false;
    if (lang_is_same_word(word, strlen(word), written) || is_name_of_message(p, written, word))
        return true;
    for (lang_guess_cursor c = {0}; lang_next_guess(&c);)
        if (lang_lists_word(c.guess->words, written, NULL))
            return false; /* `lose` is a word of its own, and no slip for `loss` */
    return differs_by_one_letter(written, word);
}

static size_t length_of_name(const char *at)
{
    size_t len = 0;
    while (isalnum((unsigned char)at[len]) || at[len] == '_' ||
           (at[len] == '-' && isalpha((unsigned char)at[len + 1])))
        len++;
    return len;
}

static const char *after_blanks(const char *at)
{
    return at + strspn(at, " \t");
}

/* The author may have written it as two words, such as `step down`. */
static const char *after_name(mender *m, const char *at, const char *word)
{
    const char *others = "";
    for (size_t i = 0; i < sizeof other_names / sizeof *other_names; i++)
        if (strcmp(other_names[i].name, word) == 0)
            others = other_names[i].others;
    const char *first = sim_arena_text(&m->arena, at, length_of_name(at));
    const char *next = after_blanks(at + strlen(first));
    const char *second = sim_arena_text(&m->arena, next, length_of_name(next));
    const char *joined = lang_format(&m->arena, "%s%s", first, second);
    if (*second && lang_is_same_word(word, strlen(word), joined) &&
        !is_declared_name(m->parser, word))
        return next + strlen(second);
    if (lang_lists_word(others, first, NULL) || is_spelling_of(m->parser, first, word))
        return at + strlen(first);
    return NULL;
}

/* ---- all other words --------------------------------------------------------------------- */

static bool is_sign(char c)
{
    return c && strchr("<>=!-", c);
}

/* `n1` does not begin `n12`, nor `>` the sign `>=`. */
static const char *after_text(const char *at, const char *text)
{
    if (!*text || !sim_starts_with(at, text))
        return NULL;
    const char *end = at + strlen(text);
    const bool goes_on = is_sign(end[-1]) ? is_sign(*end) : length_of_name(end) > 0;
    return goes_on && end[-1] != '|' ? NULL : end;
}

static const char *after_amount(mender *m, const char *at, const char *word)
{
    const size_t number_len = strspn(at, "+-0123456789.");
    const char *unit = after_blanks(at + number_len);
    const size_t unit_len = *unit == '%' ? 1 : length_of_name(unit);
    const char *own = draft_unit_of(sim_arena_text(&m->arena, unit, unit_len));
    const bool is_same = own && strncmp(at, word, number_len) == 0 && number_len &&
                         strcmp(word + number_len, own) == 0;
    return is_same ? unit + unit_len : NULL;
}

/* In `note n1 is down`, the text may begin with the node, or after it. */
static const char *after_unquoted(mender *m, const char *at, const draft *mended, uint32_t i)
{
    if (draft_is(mended, 0, "note") && i > 1)
        return NULL;
    const char *text = mended->words[i].token.text;
    return after_text(at, *at == '\'' ? lang_format(&m->arena, "'%s'", text) : text);
}

/* `to`, or nothing at all, says which arrow is meant only if the command has no other. */
static const char *after_arrow(mender *m, const char *at, const draft *mended, uint32_t i)
{
    static const char *const arrows[][2] = {
        {"→", "->"},  {"=>", "->"},   {"-->", "->"},   {"->>", "->"},
        {"↔", "<->"}, {"<=>", "<->"}, {"<-->", "<->"}, {"<>", "<->"},
    };
    for (size_t k = 0; k < sizeof arrows / sizeof *arrows; k++)
        if (draft_is(mended, i, arrows[k][1]) && sim_starts_with(at, arrows[k][0]))
            return at + strlen(arrows[k][0]);
    const draft both_ways = draft_replace(m, mended, i, 1, "<->");
    if (draft_judge(m, &both_ways).is_valid)
        return NULL;
    return after_text(at, "to") ? at + strlen("to") : at;
}

static const char *after_word(mender *m, const char *at, const draft *mended, uint32_t i)
{
    const char *word = draft_line(m, &(draft){.words = {mended->words[i]}, .n = 1});
    if (after_text(at, word))
        return at + strlen(word);
    if (mended->words[i].token.quoted)
        return after_unquoted(m, at, mended, i);
    if (draft_is(mended, i, "-> <->"))
        return after_arrow(m, at, mended, i);
    if (draft_is(mended, i, "=="))
        return after_text(at, "=");
    return length_of_name(at) && !isdigit((unsigned char)*at) ? after_name(m, at, word)
                                                              : after_amount(m, at, word);
}

/* The language reads `n2.vote == n1` as `n2 vote n1`, which is what the drafts have. */
static const char *after_gap(const char *at, const draft *mended, uint32_t i)
{
    if (*at == '.' && isalpha((unsigned char)at[1]))
        return at + 1;
    at = after_blanks(at);
    if (*at == ',' && !isdigit((unsigned char)at[1]) &&
        scenario_declares(draft_text(mended, 0)))
        return after_blanks(at + 1);
    const char *before = draft_text(mended, i - 1);
    if (after_text(at, "==") && !draft_is(mended, i, "==") &&
        lang_condition_named(before, strlen(before)))
        return after_blanks(at + strlen("=="));
    return at;
}

static bool has_one_reading(mender *m, const draft *mended)
{
    const lang_line *line = m->parser->line;
    const char *start = line->source + line->tokens->offset;
    const char *at = sim_arena_text(&m->arena, start, (size_t)(line->end - start));
    for (uint32_t i = 0; at && i < mended->n; i++)
        at = after_word(m, i ? after_gap(at, mended, i) : at, mended, i);
    return at && !*at && !mended->is_uncertain;
}

/* ---- corrections ------------------------------------------------------------------------- */

static void correct(mender *m, scenario_diagnostic *mistake, uint32_t first, uint32_t end,
                    const char *text)
{
    const lang_line *line = m->parser->line;
    const lang_token *from = &line->tokens[first], *last = &line->tokens[end - 1];
    const bool has_long_text = memchr(line->source, '\n', (size_t)(line->end - line->source)) ||
                               sim_starts_with(line->source + last->offset, "\"\"\"");
    if (!has_long_text && !mistake->correction.text)
        mistake->correction = (scenario_correction){
            line->number, from->column, last->column + last->width - from->column,
            sim_arena_string(&m->parser->diags->arena, text)};
}

void draft_correct_line(mender *m, const draft *mended, scenario_diagnostic *mistake)
{
    m->trials_left++; /* for after_arrow() */
    if (has_one_reading(m, mended))
        correct(m, mistake, 0, m->parser->n, draft_line(m, mended));
}

void draft_correct_word(mender *m, const draft_verdict *v, scenario_diagnostic *mistake)
{
    const lang_token *written = &m->parser->line->tokens[v->at];
    const char *name = m->parser->similar.name;
    if (written->dollar || written->quoted)
        return;
    if (name && is_name_of_message(m->parser, written->text, name))
        correct(m, mistake, v->at, v->at + 1, name);
    else if (v->similar && !v->has_rival &&
             is_spelling_of(m->parser, written->text, v->similar))
        correct(m, mistake, v->at, v->at + 1, v->similar);
}
