/* annotation_syntax.c - tells a comment that `run --annotate` wrote from one of the author.
 *
 * Annotations carry no mark.  So a comment counts as one only if it stands behind the full gap
 * and consists entirely of the phrases below.  These are the phrases of traces/text/changes.h;
 * a property test checks that all their output is recognized. */
#include "scenarios/lang/commands/commands.h"
#include "scenarios/lang/outline.h"
#include "sim/message.h"

#include <ctype.h>
#include <string.h>

/* In a phrase, @ is a name of the scenario, N a number, P an entry, T a term, + a duration, V a
 * ratio or a range, W what happens to a disk, O an option, Q a text in quotes or parentheses, *
 * all the rest, and a/b either word. Phrases with a name come first, because a name can also be
 * one of the words. */
static const char *const phrases[] = {
    "@ no-op held/released",
    "@ app fails/works",
    "@ clock set",
    "@ = @",
    "@ clock rate set",
    "@ option O on/off",
    "@ option O V",
    "@ redirect @",
    "@ preempted/proceeds Q",
    "@ pending/ok/failed/redirect/retry/timeout Q",
    "@ pending/ok/failed/redirect/retry/timeout",
    "nothing changes",
    "only time passes",
    "same values after N event/events",
    "holds",
    "healed",
    "cut @",
    "holding/released/reordered/corrupted",
    "crashed/restarted/backup/synced Q",
    "crashed/restarted/paused/resumed",
    "disk W Q",
    "disk/persisted W",
    "disk error write/read",
    "write/read failed",
    "refuses to start Q",
    "loss/latency V",
    "latency default",
    "still T",
    "follower/pre_candidate/candidate/leader/learner T",
    "T",
    "vote @",
    "follows/config @",
    "follows/config nobody/learners",
    "learners @",
    "last/snapshot P",
    "loses P P P P",
    "loses P P P",
    "loses P to P",
    "loses P P",
    "loses P",
    "durable/commit/applied N",
    "N answers/refusals/delivered/lost/duplicated/delayed/held/skipped",
    "N more named",
    "N write/writes given up",
    "N in flight",
    "timer/message ignored: Q",
    "+",
    "FAILED/FAILED: *",
    "VIOLATION of *",
    "STOPPED here",
};

typedef struct reader {
    const scenario *s; /* or NULL */
    const char *at, *end;
    sim_text word;
} reader;

/* Moves behind the next word and its separator.  False: there is none. */
static bool next_word(reader *r)
{
    const char *start = r->at;
    if (start == r->end)
        return false;
    if (*start == '"' || *start == '(')
        for (r->at++; r->at < r->end && *r->at != (*start == '"' ? '"' : ')'); r->at++)
            r->at += *r->at == '\\' && r->at + 1 < r->end;
    while (r->at < r->end && *r->at != ' ')
        r->at++;
    const bool separated = r->at > start && r->at < r->end && strchr(";,", r->at[-1]);
    sim_text_clear(&r->word);
    sim_text_add(&r->word, start, (size_t)(r->at - start) - separated);
    r->at += r->at < r->end;
    return true;
}

typedef struct name_search {
    const char *word;
    bool found;
} name_search;

static void compare_name(void *self, const char *kind, const char *name)
{
    name_search *search = self;
    search->found |=
        !lang_has_word("definition backup client", kind) && strcmp(name, search->word) == 0;
}

static bool is_name(const reader *r)
{
    const lang_token token = {.text = r->word.at, .len = (uint32_t)r->word.len};
    name_search search = {token.text, lang_looks_like_node(&token)};
    if (r->s && !search.found)
        scenario_own_names(r->s, compare_name, &search);
    return search.found || strcmp(token.text, "request") == 0;
}

static bool consists_of(const char *word, const char *characters)
{
    return isdigit((unsigned char)*word) && !word[strspn(word, characters)];
}

static bool word_fits(const reader *r, const char *pattern, size_t len)
{
    const char *word = r->word.at;
    switch (len == 1 ? *pattern : '\0') {
    case '@':
        return is_name(r);
    case 'N':
        return consists_of(word, "0123456789");
    case 'P':
        return consists_of(word, "0123456789@") && strchr(word, '@');
    case 'T':
        return *word == 'T' && consists_of(word + 1, "0123456789");
    case '+':
        return *word == '+' && consists_of(word + 1, "0123456789.himnsu");
    case 'V':
        return isdigit((unsigned char)*word);
    case 'Q':
        return *word == '"' || *word == '(';
    case 'O':
        return lang_is_option(&(lang_token){.text = word, .len = (uint32_t)r->word.len});
    case 'W':
        return lang_has_word("corrupt damaged discarded fail full held ok released slow", word);
    default:
        break;
    }
    for (size_t at = 0, n; at < len; at += n + 1) {
        n = strcspn(pattern + at, "/ ");
        if (n == r->word.len && memcmp(pattern + at, word, n) == 0)
            return true;
    }
    return false;
}

/* Moves behind the phrase if it comes next. */
static bool take_phrase(reader *r, const char *phrase)
{
    const char *start = r->at;
    for (size_t len; *phrase; phrase += len + (phrase[len] == ' ')) {
        len = strcspn(phrase, " ");
        if (*phrase == '*') {
            r->at = r->end;
        } else if (!next_word(r) || !word_fits(r, phrase, len)) {
            r->at = start;
            return false;
        }
    }
    return true;
}

/* The values that follow a field's name in `hold`, `release` or `corrupt`. */
static bool take_field_value(reader *r)
{
    static const char *const values[] = {"at least/most N",         "!=/</> N", "V", "Q", "@",
                                         "yes/no/true/false/on/off"};
    for (size_t i = 0; i < sizeof values / sizeof *values; i++)
        if (take_phrase(r, values[i]))
            return true;
    return false;
}

/* In "entries 2@1 add 1", the commands are free text, up to the end of the clause. */
static bool take_entries(reader *r)
{
    if (!take_phrase(r, "entries P"))
        return false;
    while (r->at < r->end && r->at[-2] != ';')
        next_word(r);
    return true;
}

/* Moves behind a field of this type of message, with its value, if it comes next. */
static bool take_field(reader *r, const sim_engine *engine, uint32_t type)
{
    const char *start = r->at;
    const char *name;
    for (uint32_t i = 0; (name = sim_message_field(engine, type, i)); i++) {
        if (take_phrase(r, name) && take_field_value(r))
            return true;
        r->at = start;
    }
    return false;
}

/* A word that may stand between phrases, but says nothing by itself. */
static bool take_filler(reader *r)
{
    if (take_phrase(r, "@") || take_phrase(r, "|/->/<->/…"))
        return true;
    const sim_engine *engine = r->s ? r->s->config.engine : &sim_engine_native;
    for (uint32_t i = 0; i < engine->type_count; i++) {
        if (!take_phrase(r, engine->types[i].name))
            continue;
        while (take_entries(r) || take_field(r, engine, i))
            continue;
        return true;
    }
    return next_word(r) && *r->word.at == '#' && consists_of(r->word.at + 1, "0123456789");
}

static bool is_annotation(const scenario *s, const char *start, const char *end)
{
    reader r = {.s = s, .at = start, .end = end};
    bool has_phrase = false, fits = true;
    while (fits && r.at < r.end) {
        size_t i = 0;
        while (i < sizeof phrases / sizeof *phrases && !take_phrase(&r, phrases[i]))
            i++;
        has_phrase |= i < sizeof phrases / sizeof *phrases;
        fits = i < sizeof phrases / sizeof *phrases || take_filler(&r);
    }
    sim_text_free(&r.word);
    return fits && has_phrase;
}

const char *scenario_own_comment(const scenario *s, const scenario_line *line)
{
    const size_t len = (size_t)(line->end - line->comment);
    if (line->comment - line->words_end < SCENARIO_ANNOTATION_GAP || len < 3 ||
        line->comment[1] != ' ')
        return line->comment;
    const char *next = memmem(line->comment, len, "  #", 3);
    const char *start = line->comment + 2, *end = next ? next : line->end;
    if (start >= end || !is_annotation(s, start, end))
        return line->comment;
    return next ? next + 2 : line->end;
}
