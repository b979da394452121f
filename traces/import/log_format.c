/* log_format.c - reads a format file (see log_format.h). */
#include "traces/import/log_format.h"

#include "sim/base/memory.h"
#include "traces/import/keyword_filter.h"
#include "traces/import/utf16.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MISTAKES_MAX = 10, PATTERN_BYTES_MAX = 16 << 10, SHOWN_BYTES_MAX = 200 };
enum {
    FORMAT = FACT_COUNT,
    ABOUT,
    KEYWORDS,
    NONE,
    DEFINE,
    EACH,
    SUGGESTS,
    MATCH, /* from here on in the order of log_purpose */
    ALSO,
    RAFT_LINE,
    GROUP,
    TOPIC,
    WORD_COUNT
};

#define FACT_WORD(name, word, required, optional)   word,
#define FACT_FIELDS(name, word, required, optional) {required, optional},
#define FIELD_WORD(name, word)                      word,
static const char *const first_words[WORD_COUNT] = {LOG_FACTS(FACT_WORD) "format",
                                                    "about",
                                                    "keywords",
                                                    "none",
                                                    "define",
                                                    "each",
                                                    "suggests",
                                                    "match",
                                                    "also",
                                                    "raft-line",
                                                    "group",
                                                    "topic"};
static const char *const field_words[] = {LOG_FIELDS(FIELD_WORD)};
static const char *const sign_words[] = {SIM_SIGNS(FIELD_WORD)};
static const struct {
    const char *required, *optional;
} fact_fields[] = {LOG_FACTS(FACT_FIELDS)};

/* ccache does not see a change of an embedded file, unless the source mentions __TIME__. */
static const char *const built_in_texts[] = {
    (const char *)(const unsigned char[]){
#embed "formats/etcd.format" suffix(, 0)
    },
    (const char *)(const unsigned char[]){
#embed "formats/hashicorp.format" suffix(, 0)
    },
    (const char *)(const unsigned char[]){
#embed "formats/kraft.format" suffix(, 0)
    },
    (const char *)(const unsigned char[]){
#embed "formats/nuraft.format" suffix(, 0)
    },
    (const char *)(const unsigned char[]){
#embed "formats/raft_rs.format" suffix(, 0)
    },
    NULL,
};

typedef struct parser {
    log_format *format;
    sim_text *errors;
    const char *line, *at;
    uint32_t line_number, mistakes;
    log_words defined, definitions;
    log_step **next_step; /* NULL outside a `match` */
    const log_pattern *match, *each;
    bool bad_pattern; /* so the groups are unknown */
    sim_text scratch;
} parser;

__attribute__((format(printf, 4, 5))) static void
mistake(parser *p, const char *at, const char *hint, const char *format, ...)
{
    const size_t column = sim_text_columns(p->line, (size_t)(at - p->line));
    if (p->mistakes++ >= MISTAKES_MAX)
        return;
    sim_text_format(p->errors, "%s:%" PRIu32 ":%zu: error: ", p->format->path, p->line_number,
                    column + 1);
    SIM_TEXT_FORMAT_REST(p->errors, format);
    if (column < SHOWN_BYTES_MAX)
        sim_text_format(p->errors, "\n  %.*s\n  %*s^", SHOWN_BYTES_MAX, p->line,
                        (int)sim_text_cells(p->line, (size_t)(at - p->line)), "");
    sim_text_format(p->errors, "\n  hint: %s\n", hint);
}

static const char *keep(parser *p, const char *text, size_t len)
{
    return sim_arena_text(&p->format->arena, text, len);
}

/* Reads a word or a quoted text, and the blanks after it. */
static const char *read_word(parser *p)
{
    const bool quoted = *p->at == '"';
    const char *start = p->at + quoted;
    const size_t len = strcspn(start, quoted ? "\"" : " \t");
    if (quoted && !start[len])
        mistake(p, p->at, "end it with \"", "this text has no closing quote");
    if (sim_starts_with(start, "“"))
        mistake(p, start, "write \"", "this is a typographic quote");
    p->at = start + len + (quoted && start[len]);
    p->at += strspn(p->at, " \t");
    return keep(p, start, len);
}

static uint32_t position(const char *word, size_t len, const char *const *words, uint32_t n)
{
    uint32_t i = 0;
    while (i < n && (strncmp(words[i], word, len) != 0 || words[i][len]))
        i++;
    return i;
}

static bool has_room(parser *p, uint32_t n)
{
    if (n == LOG_FORMAT_ITEMS_MAX)
        mistake(p, p->line, "remove or combine some", "a format has at most %d of these",
                LOG_FORMAT_ITEMS_MAX);
    return n < LOG_FORMAT_ITEMS_MAX;
}

static void read_words(parser *p, log_words *words, size_t bytes_min)
{
    while (*p->at && has_room(p, words->n)) {
        const char *at = p->at;
        words->at[words->n] = read_word(p);
        if (strlen(words->at[words->n++]) < bytes_min)
            mistake(p, at, "add the text next to it, in quotes",
                    "a keyword needs at least %zu bytes", bytes_min);
    }
}

static size_t definition_name_length(const char *text)
{
    return isupper((uint8_t)*text) ? strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") : 0;
}

/* Copies the rest of the line to scratch and replaces each {NAME}, until scratch is longer than
 * `limit`. Returns the place in the line at which that happened, or else its end. */
static const char *expand(parser *p, size_t limit)
{
    sim_text_set(&p->scratch, "");
    const char *s = p->at;
    for (size_t len; *s; s += len) {
        len = *s == '{' ? definition_name_length(s + 1) : 0;
        if (len && s[len + 1] == '}') {
            const uint32_t i = position(s + 1, len, p->defined.at, p->defined.n);
            if (i < p->defined.n)
                sim_text_format(&p->scratch, "(?:%s)", p->definitions.at[i]);
            else
                mistake(p, s, "add `define NAME PATTERN` above", "%.*s is not defined",
                        (int)len + 2, s);
            len += 2;
        } else {
            len = *s == '\\' && s[1] ? 2 : 1;
            len += len == 2 && strchr("pPxkg", s[1]) && s[2] == '{'; /* PCRE2's own \p{L} */
            sim_text_add(&p->scratch, s, len);
        }
        if (p->scratch.len > limit)
            break;
    }
    return s;
}

/* Compiles the rest of the line, and leaves its expanded text in scratch. */
static log_pattern *read_pattern(parser *p)
{
    const uint32_t before = p->mistakes;
    log_pattern_error error;
    if (!*p->at)
        mistake(p, p->at, "for example: match became leader in term (?<term>\\d+)",
                "a pattern is missing");
    if (*expand(p, PATTERN_BYTES_MAX))
        mistake(p, p->at, "split it", "the pattern is longer than %d bytes", PATTERN_BYTES_MAX);
    if (p->format->built_in)
        return log_pattern_deferred(keep(p, p->scratch.at, p->scratch.len));
    log_pattern *pattern =
        p->mistakes == before ? log_pattern_new(p->scratch.at, &error) : NULL;
    if (!pattern && p->mistakes == before)
        mistake(p, expand(p, error.offset),
                "patterns are PCRE2; write \\( and \\[ for literal brackets", "%s", error.text);
    p->bad_pattern |= !pattern;
    return pattern;
}

static void read_definition(parser *p)
{
    const char *at = p->at, *name = read_word(p);
    if (name[definition_name_length(name)])
        mistake(p, at, "for example: define ID [0-9a-f]+", "the name must be in capitals");
    log_pattern *pattern = read_pattern(p);
    if (has_room(p, p->defined.n)) {
        p->definitions.at[p->defined.n] = pattern ? keep(p, p->scratch.at, p->scratch.len) : "";
        p->defined.at[p->defined.n++] = name;
    }
    log_pattern_free(pattern);
}

static void read_rule(parser *p, log_purpose purpose)
{
    if (!has_room(p, p->format->rules_n))
        return;
    log_rule *rule = &p->format->rules[p->format->rules_n++];
    sim_text literal = {0};
    p->bad_pattern = false;
    const bool has_facts = purpose == PURPOSE_MATCH || purpose == PURPOSE_ALSO;
    const char *topic = purpose == PURPOSE_TOPIC ? read_word(p) : NULL, *at = p->at;
    *rule = (log_rule){read_pattern(p), .line = p->line_number, purpose, topic};
    if (purpose == PURPOSE_GROUP && p->format->group)
        mistake(p, p->line, "join the patterns with |", "a format has only one `group`");
    else if (purpose == PURPOSE_GROUP && rule->pattern &&
             !log_pattern_has_group(rule->pattern, "group"))
        mistake(p, at, "for example: group shard=(?<group>\\d+)",
                "the pattern has no group 'group'");
    p->format->group = purpose == PURPOSE_GROUP ? rule : p->format->group;
    if (rule->pattern && (has_facts || purpose == PURPOSE_RAFT_LINE))
        log_pattern_literal(p->scratch.at, &literal);
    if (literal.len >= KEYWORD_BYTES_MIN)
        rule->literal = keep(p, literal.at, literal.len);
    sim_text_free(&literal);
    p->format->raft_lines_n += purpose == PURPOSE_RAFT_LINE;
    p->next_step = has_facts ? &rule->steps : NULL;
    p->match = rule->pattern;
    p->each = NULL;
}

size_t log_group_name(const char *text, char name[LOG_GROUP_NAME_BYTES])
{
    size_t len = 0;
    for (; len < LOG_GROUP_NAME_BYTES - 1 && (isalnum((uint8_t)text[len]) || text[len] == '_');
         len++)
        name[len] = text[len];
    name[len] = '\0';
    return len;
}

static bool has_group(const parser *p, const char *name)
{
    return p->bad_pattern || log_pattern_has_group(p->match, name) ||
           (p->each && log_pattern_has_group(p->each, name));
}

static void require_group(parser *p, const char *at, const char *name)
{
    if (!has_group(p, name))
        mistake(p, at, "a group is written (?<name>…)", "the pattern has no group '%.*s'",
                SIM_SHORTENED(name, 40));
}

static uint32_t field_bits(const char *names)
{
    uint32_t bits = 0;
    for (size_t len; (len = strcspn(names, " ")); names += len + (names[len] == ' '))
        bits |= 1U << position(names, len, field_words, FIELD_COUNT);
    return bits;
}

static void read_fields(parser *p, log_step *step, const char *start)
{
    const char *required = fact_fields[step->kind].required;
    const char *optional = fact_fields[step->kind].optional;
    char hint[160], name[LOG_GROUP_NAME_BYTES];
    step->required = field_bits(required);
    const uint32_t allowed =
        step->required | field_bits(optional) | field_bits("server if unless");
    while (*p->at) {
        const char *at = p->at;
        const size_t len = strcspn(at, "= \t");
        const uint32_t field = position(at, len, field_words, FIELD_COUNT);
        if (!(allowed >> field & 1) || at[len] != '=') {
            (void)snprintf(hint, sizeof hint, "its fields are: %s%s%s%sserver if unless",
                           required, *required ? " " : "", optional, *optional ? " " : "");
            mistake(p, at, hint, "expected FIELD=VALUE with a field of '%s'",
                    first_words[step->kind]);
            return;
        }
        p->at += len + 1;
        step->fields[field] = read_word(p);
        for (; at < p->at; at++)
            if (*at == '$' && log_group_name(at + 1, name))
                require_group(p, at, name);
    }
    for (uint32_t field = 0; field < FIELD_COUNT; field++) {
        const char *word = field_words[field];
        if (step->fields[field] || !(allowed >> field & 1) || field >= FIELD_FIRST_EXPLICIT)
            continue;
        if (has_group(p, word)) {
            step->fields[field] =
                keep(p, name, (size_t)snprintf(name, sizeof name, "$%s", word));
        } else if (step->required >> field & 1) {
            (void)snprintf(hint, sizeof hint, "add (?<%s>…) to the pattern, or %s=VALUE here",
                           word, word);
            mistake(p, start, hint, "'%s' needs the field '%s'", first_words[step->kind], word);
        }
    }
}

static void read_step(parser *p, uint32_t kind, const char *start)
{
    if (!p->next_step) {
        mistake(p, start, "put `match PATTERN` above it", "'%s' belongs to no pattern",
                first_words[kind]);
        return;
    }
    log_step *step = *p->next_step = sim_arena_take(&p->format->arena, sizeof *step);
    p->next_step = &step->next;
    step->kind = (uint8_t)kind;
    if (kind != EACH) {
        read_fields(p, step, start);
        return;
    }
    const char *at = p->at;
    p->each = NULL;
    step->group = read_word(p);
    require_group(p, at, step->group);
    p->each = step->each = read_pattern(p);
}

const char *log_sign_name(sim_sign sign)
{
    assert(sign < SIM_SIGN_COUNT);
    return sign_words[sign];
}

static void read_sign(parser *p, const char *start)
{
    log_format *format = p->format;
    log_rule *rule = format->rules_n ? &format->rules[format->rules_n - 1] : NULL;
    const char *at = p->at, *word = read_word(p);
    const uint32_t sign = position(word, strlen(word), sign_words, SIM_SIGN_COUNT);
    if (!rule || rule->purpose != PURPOSE_TOPIC)
        mistake(p, start, "put `topic NAME PATTERN` above it",
                "'suggests' belongs to no topic");
    else if (sign >= SIM_SIGN_SHARED_ADDRESS || *p->at) /* only a list of members shows that */
        mistake(p, *p->at ? p->at : at,
                "write one of: down stall disk address cluster_id lost_log lost_entries forced",
                "expected the one fault that this topic suggests");
    else
        rule->suggests = (sim_sign)sign;
}

static void read_line(parser *p)
{
    const char *start = p->at, *word = read_word(p);
    const uint32_t kind = position(word, strlen(word), first_words, WORD_COUNT);
    if (kind == FORMAT) {
        p->format->name = read_word(p);
    } else if (kind == ABOUT) {
        p->format->about = keep(p, p->at, strlen(p->at));
    } else if (kind == KEYWORDS) {
        read_words(p, &p->format->keywords, KEYWORD_BYTES_MIN);
    } else if (kind == NONE) {
        read_words(p, &p->format->none, 0);
    } else if (kind == DEFINE) {
        read_definition(p);
    } else if (kind == SUGGESTS) {
        read_sign(p, start);
    } else if (kind >= MATCH && kind < WORD_COUNT) {
        read_rule(p, (log_purpose)(kind - MATCH));
    } else if (kind < WORD_COUNT) {
        read_step(p, kind, start);
    } else {
        const char *near = sim_text_nearest(word, first_words, WORD_COUNT);
        char hint[96] = "write `match PATTERN`, and below it facts such as `leader`";
        if (near)
            (void)snprintf(hint, sizeof hint, "did you mean '%s'?", near);
        mistake(p, start, hint, "'%.*s' is not a word of a format file",
                SIM_SHORTENED(word, 40));
    }
}

static log_format *read_format(const char *path, bool built_in, log_span bytes,
                               sim_text *errors)
{
    parser p = {sim_alloc(sizeof *p.format), errors, .line = ""};
    sim_text text = {0};
    sim_decode_error error;
    p.format->path = p.format->name = keep(&p, path, strlen(path));
    p.format->about = "";
    p.format->built_in = built_in;
    sim_text_add(&text, bytes.at, bytes.len);
    if (!utf16_decode(&text, &error)) {
        p.line_number = (uint32_t)error.line;
        mistake(&p, p.line, error.hint, "%s", error.text);
        sim_text_clear(&text);
    }
    sim_text_char(&text, '\n');
    const char *const stop = text.at + sim_spaces_normalize(text.at, text.len);
    for (char *line = text.at, *end; line < stop && p.mistakes < MISTAKES_MAX; line = end + 1) {
        end = memchr(line, '\n', (size_t)(stop - line));
        for (size_t n = (size_t)(end - line) + 1; n && isspace((uint8_t)line[n - 1]); n--)
            line[n - 1] = '\0';
        p.line_number++;
        p.line = line;
        p.at = line + strspn(line, " \t");
        if (*p.at && *p.at != '#')
            read_line(&p);
    }
    if (!p.mistakes && !p.format->rules_n)
        mistake(&p, p.line, "add `match PATTERN` and a fact below it",
                "the format has no pattern");
    sim_text_free(&text);
    sim_text_free(&p.scratch);
    if (!p.mistakes)
        return p.format;
    log_format_free(p.format);
    return NULL;
}

log_format *log_format_read(const char *path, const char *bytes, size_t len, sim_text *errors)
{
    return read_format(path, false, (log_span){bytes, len}, errors);
}

log_format *log_format_built_in(uint32_t index)
{
    const char *text = built_in_texts[index];
    sim_text errors = {0};
    if (!text)
        return NULL;
    log_format *format = read_format("", true, (log_span){text, strlen(text)}, &errors);
    assert(format && "see the mistake with: wavetank import --format FILE");
    format->path = format->name;
    return format;
}

void log_format_free(log_format *format)
{
    if (!format)
        return;
    for (uint32_t i = 0; i < format->rules_n; i++) {
        log_pattern_free(format->rules[i].pattern);
        for (const log_step *step = format->rules[i].steps; step; step = step->next)
            log_pattern_free(step->each);
    }
    sim_arena_free(&format->arena);
    free(format);
}

const log_rule *log_format_topic(const log_format *format, const char *text, const char *line)
{
    const log_span first = {text, strlen(text)};
    const log_span second = {line, strlen(line)};
    for (const log_rule *rule = format->rules; rule < format->rules + format->rules_n; rule++)
        if (rule->topic && (log_pattern_match(rule->pattern, first, 0) == LOG_MATCH ||
                            log_pattern_match(rule->pattern, second, 0) == LOG_MATCH))
            return rule;
    return NULL;
}
