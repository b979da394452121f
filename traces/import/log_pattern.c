/* log_pattern.c - wraps PCRE2 for the patterns of log formats: a limit on steps, compilation on
 * demand, named groups, and the literal text by which most lines can skip a pattern. */
#include "traces/import/log_pattern.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

enum { HEAP_KIB_MAX = 32 << 10, USES_BEFORE_JIT = 20, NAME_HASH_BITS = 5 };

/* Searching PCRE2's table for the same names in every line would take a tenth of the time. */
typedef struct known_name {
    uint64_t letters;       /* of a name of up to eight; 0: the slot is free */
    PCRE2_SPTR first, last; /* its rows in that table */
    int step;               /* between them; not positive if there are none */
} known_name;

struct log_pattern {
    const char *source; /* of a deferred pattern */
    pcre2_code *code;   /* NULL until that is used */
    pcre2_match_data *match;
    pcre2_match_context *limits;
    const char *subject;
    uint64_t uses;
    known_name *names; /* by hash */
};

static bool compile(log_pattern *pattern, const char *source, log_pattern_error *error)
{
    int problem;
    size_t offset;
    pattern->code = pcre2_compile((PCRE2_SPTR)source, PCRE2_ZERO_TERMINATED,
                                  PCRE2_DUPNAMES | PCRE2_NEVER_UTF, &problem, &offset, NULL);
    if (!pattern->code) {
        assert(error);
        error->offset = offset;
        pcre2_get_error_message(problem, (PCRE2_UCHAR *)error->text, sizeof error->text);
        return false;
    }
    pattern->match = pcre2_match_data_create_from_pattern(pattern->code, NULL);
    pattern->limits = pcre2_match_context_create(NULL);
    pattern->names = sim_alloc(sizeof *pattern->names << NAME_HASH_BITS);
    assert(pattern->match && pattern->limits);
    pcre2_set_match_limit(pattern->limits, LOG_PATTERN_STEPS_MAX);
    pcre2_set_heap_limit(pattern->limits, HEAP_KIB_MAX);
    return true;
}

log_pattern *log_pattern_new(const char *source, log_pattern_error *error)
{
    log_pattern *pattern = sim_alloc(sizeof *pattern);
    if (compile(pattern, source, error))
        return pattern;
    free(pattern);
    return NULL;
}

log_pattern *log_pattern_deferred(const char *source)
{
    log_pattern *pattern = sim_alloc(sizeof *pattern);
    pattern->source = source;
    return pattern;
}

void log_pattern_free(log_pattern *pattern)
{
    if (!pattern)
        return;
    pcre2_match_context_free(pattern->limits);
    pcre2_match_data_free(pattern->match);
    pcre2_code_free(pattern->code);
    free(pattern->names);
    free(pattern);
}

log_outcome log_pattern_match(log_pattern *pattern, log_span text, size_t from)
{
    if (!pattern->code)
        compile(pattern, pattern->source, NULL);
    pattern->uses++;
    if (pattern->uses == USES_BEFORE_JIT) /* if this fails, PCRE2 keeps interpreting */
        pcre2_jit_compile(pattern->code, PCRE2_JIT_COMPLETE);
    pattern->subject = text.at;
    assert(text.at && from <= text.len);
    int result = pattern->uses < USES_BEFORE_JIT
                     ? PCRE2_ERROR_JIT_BADOPTION /* also the answer where there is no JIT */
                     : pcre2_jit_match(pattern->code, (PCRE2_SPTR)text.at, text.len, from, 0,
                                       pattern->match, pattern->limits);
    if (result == PCRE2_ERROR_JIT_STACKLIMIT || result == PCRE2_ERROR_JIT_BADOPTION)
        result = pcre2_match(pattern->code, (PCRE2_SPTR)text.at, text.len, from, PCRE2_NO_JIT,
                             pattern->match, pattern->limits);
    if (result == PCRE2_ERROR_NOMATCH)
        return LOG_NO_MATCH;
    return result > 0 ? LOG_MATCH : LOG_TOO_EXPENSIVE;
}

static log_span numbered_group(const log_pattern *pattern, size_t number)
{
    const size_t *ends = pcre2_get_ovector_pointer(pattern->match) + 2 * number;
    if (ends[0] == PCRE2_UNSET || ends[1] < ends[0])
        return (log_span){pattern->subject, 0};
    return (log_span){pattern->subject + ends[0], ends[1] - ends[0]};
}

log_span log_pattern_matched(const log_pattern *pattern)
{
    return numbered_group(pattern, 0);
}

/* The rows of PCRE2's name table for this name, from the pattern's cache if they are there. */
static const known_name *look_up(const log_pattern *pattern, const char *name)
{
    uint64_t letters = 0;
    size_t len = 0;
    for (; name[len]; len++)
        letters = letters << 8 | (uint8_t)name[len];
    known_name *known =
        &pattern->names[letters * UINT64_C(0x9FB21C651E98DF25) >> (64 - NAME_HASH_BITS)];
    if (len > sizeof letters)
        letters = 0; /* too long to be recognized again */
    if (!letters || known->letters != letters) {
        known->letters = letters;
        known->step = pcre2_substring_nametable_scan(pattern->code, (PCRE2_SPTR)name,
                                                     &known->first, &known->last);
    }
    return known;
}

log_span log_pattern_group(const log_pattern *pattern, const char *name)
{
    const known_name *known = look_up(pattern, name);
    if (known->step <= 0)
        return (log_span){"", 0};
    for (PCRE2_SPTR row = known->first; row <= known->last; row += known->step) {
        /* A row begins with the group's number, in two bytes. */
        const log_span group = numbered_group(pattern, (size_t)row[0] << 8 | row[1]);
        if (group.len)
            return group;
    }
    return (log_span){"", 0};
}

bool log_pattern_has_group(const log_pattern *pattern, const char *name)
{
    if (!pattern->code) { /* looks for "(?<name>", so that the pattern stays deferred */
        const size_t len = strlen(name);
        for (const char *s = strstr(pattern->source, "(?<"); s; s = strstr(s + 1, "(?<"))
            if (strncmp(s + 3, name, len) == 0 && s[3 + len] == '>')
                return true;
        return false;
    }
    return pcre2_substring_number_from_name(pattern->code, (PCRE2_SPTR)name) !=
           PCRE2_ERROR_NOSUBSTRING;
}

/* Returns the closing bracket of the character class that opens at s. */
static const char *class_end(const char *s)
{
    s++;
    if (*s == '^')
        s++;
    if (*s == ']') /* as in []a], where the first bracket is a member */
        s++;
    for (; *s != ']'; s++)
        if (*s == '\\')
            s++;
    return s;
}

/* Whether the pattern may have syntax that changes how the rest of it is read: the flag x as in
 * (?ix), a comment (?#…), a callout (?C…), quoting with \Q…\E, a control character \cX, a verb
 * (*…), or a POSIX class [:alpha:]. */
static bool is_unusual(const char *source)
{
    for (const char *s = strstr(source, "(?"); s; s = strstr(s + 1, "(?")) {
        const char *flags = s + strlen("(?");
        const char after_other_flags = flags[strspn(flags, "imnsJU^-")];
        if (strchr("x#C", after_other_flags))
            return true;
    }
    return strstr(source, "\\Q") || strstr(source, "\\E") || strstr(source, "\\c") ||
           strstr(source, "(*") || (strstr(source, "[:") && strstr(source, ":]"));
}

/* Whether a backslash and this letter are known to be a complete escape, such as \d or \b.
 * Others may take the following characters as their argument, as \x41 does. */
static bool is_short_escape(char letter)
{
    return strchr("bBdDsSwWAzZhKt", letter) != NULL;
}

/* Takes the longest series of plain characters outside all parentheses. For the pattern
 * `(?<id>\w+) became leaders? at \d+` that is " became leader". */
void log_pattern_literal(const char *source, sim_text *out)
{
    sim_text series = {0};
    int depth = 0;
    sim_text_clear(out);
    if (is_unusual(source))
        return;
    for (const char *s = source; *s; s++) {
        const bool escaped = *s == '\\';
        if (escaped)
            s++;
        const bool special = escaped ? isalnum((uint8_t)*s) : strchr("()[{|.^$?*+", *s) != NULL;
        const bool is_alternative = !escaped && *s == '|';
        const bool is_unknown_escape = escaped && special && !is_short_escape(*s);
        if (!depth && (is_alternative || is_unknown_escape)) {
            sim_text_clear(out); /* no text is certain to be in every match */
            break;
        }
        const bool may_be_absent = s[1] && strchr("?*{", s[1]);
        if (special || depth || may_be_absent)
            sim_text_clear(&series);
        else
            sim_text_char(&series, *s);
        if (series.len > out->len)
            sim_text_set(out, series.at);
        if (escaped)
            continue;
        if (*s == '(')
            depth++;
        else if (*s == ')')
            depth--;
        else if (*s == '[')
            s = class_end(s);
        else if (*s == '{')
            s += strspn(s + 1, "0123456789, }");
    }
    sim_text_free(&series);
}
