/* lexer.c - a file as lines of words.
 *
 * Words are separated by blanks; `->`, `<->` and `|` are words of their own even without
 * blanks around them.  In a condition, so are the signs of relations.h, and `n1.term` is the two
 * words `n1` and `term`.  Text stands in "double quotes"; a """long text""" may span lines.
 * Every mistake is reported at its place, and the rest of the file is still read. */
#include "scenarios/lang/parser.h"

#include "sim/base/escape.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { BAD_LINES_MAX = 10 }; /* with bytes that are no text, before it counts as no text */

typedef struct lexer {
    const scenario_file *file;
    sim_arena *arena;
    scenario_diagnostics *diags;
    lang_lines *out;
    size_t at;       /* of the next line */
    uint32_t number; /* of the line that was taken last */
    uint32_t bad_lines;
    bool is_query; /* a condition that was typed in the debugger */
    /* The line at hand */
    lang_line line;
    lang_token *tokens;
    size_t n, capacity;
    const char *s, *end; /* what is left of it */
    uint32_t column;     /* of s */
    const char *word;    /* where the word at hand begins */
    sim_text text;       /* a quoted text while it is read */
} lexer;

static void report(lexer *x, uint32_t column, uint32_t width, const char *hint,
                   const char *text)
{
    lang_report(x->diags, (lang_place){&x->line, column, width, NULL}, hint, text);
    x->line.bad = true;
}

/* ---- lines ------------------------------------------------------------------------- */

static size_t first_control(const char *s, size_t len)
{
    size_t i = 0;
    while (i < len && (s[i] == '\t' || !sim_control_bytes(s + i, len - i)))
        i++;
    return i;
}

static bool bytes_are_valid(lexer *x, const char *s, size_t len)
{
    size_t bad = len, control = first_control(s, len);
    bool utf8 = sim_text_utf8(s, len, &bad);
    if (utf8 && control == len)
        return true;
    if (control < bad || utf8)
        bad = control;
    /* The last byte of a control character is its code point. */
    unsigned byte = (unsigned char)s[bad + (sim_control_bytes(s + bad, len - bad) == 2)];
    const char *text = !byte ? "a NUL byte cannot stand in a scenario"
                       : bad == control
                           ? lang_format(x->arena, "control character 0x%02x in the text", byte)
                           : lang_format(x->arena, "the byte 0x%02x here is not UTF-8", byte);
    uint32_t column = (uint32_t)sim_text_columns(s, bad) + 1;
    report(x, column, 1, "a scenario is plain text in UTF-8", text);
    x->bad_lines++;
    return false;
}

/* Takes the next line of the file into s..end; false at the end of the file.  A line that
 * cannot be read is reported and comes out empty. */
static bool next_line(lexer *x)
{
    if (x->at >= x->file->len)
        return false;
    const char *start = x->file->text + x->at;
    const char *newline = memchr(start, '\n', x->file->len - x->at);
    size_t len = newline ? (size_t)(newline - start) : x->file->len - x->at;
    x->at += len + 1;
    x->number++;
    if (len && start[len - 1] == '\r')
        len--;
    x->line = (lang_line){.file = x->file, .number = x->number, .source = start};
    x->line.source_len = (uint32_t)(len > SCENARIO_LINE_MAX ? SCENARIO_LINE_MAX : len);
    x->s = start;
    x->end = start + len;
    x->column = 1;
    if (len > SCENARIO_LINE_MAX) {
        report(x, 1, 1, lang_format(x->arena, "a line has at most %d bytes", SCENARIO_LINE_MAX),
               lang_format(x->arena, "this line is too long: %zu bytes", len));
        x->s = x->end;
    } else if (!bytes_are_valid(x, start, len)) {
        x->s = x->end;
    }
    return true;
}

/* ---- words ------------------------------------------------------------------------- */

static void skip(lexer *x, size_t bytes)
{
    x->column += (uint32_t)sim_text_columns(x->s, bytes);
    x->s += bytes;
}

/* The word that began at the column and ends here. */
static void add_token(lexer *x, const char *text, size_t len, uint32_t column, bool quoted)
{
    x->line.end = x->s;
    SIM_APPEND(x->tokens, x->n, x->capacity,
               (lang_token){
                   .text = sim_arena_text(x->arena, text, len),
                   .len = (uint32_t)len,
                   .column = column,
                   .width = x->column - column,
                   .offset = (uint32_t)(x->word - x->line.source),
                   .end_offset = (uint32_t)(x->s - x->line.source),
                   .quoted = quoted,
                   .dollar = memchr(text, '$', len) || memchr(text, LANG_DOLLAR, len),
               });
}

static size_t left(const lexer *x)
{
    return (size_t)(x->end - x->s);
}

static bool starts(const lexer *x, const char *with)
{
    size_t n = strlen(with);
    return left(x) >= n && !memcmp(x->s, with, n);
}

/* The values after `event` can have any characters, as the place `raft.commit` has. */
static bool is_in_condition(const lexer *x)
{
    if (!x->n || !lang_has_word("expect await never settle", x->tokens[0].text))
        return false;
    size_t i = x->n - 1;
    while (i && !lang_has_word("event and or", x->tokens[i].text))
        i--;
    return !lang_is_word(&x->tokens[i], "event");
}

static bool is_part_of_sign(char c)
{
    return c == '<' || c == '>' || c == '=' || c == '!';
}

/* Only a whole run of such characters counts, so `<=>` and `<-` have no sign. */
static size_t sign_len(const lexer *x)
{
    size_t len = 0;
    lang_relation relation;
    while (len < left(x) && is_part_of_sign(x->s[len]))
        len++;
    const bool is_whole = (x->s == x->word || !is_part_of_sign(x->s[-1])) && !starts(x, "<-");
    return is_whole && lang_relation_of_sign(x->s, len, &relation) && is_in_condition(x) ? len : 0;
}

static size_t symbol_len(const lexer *x)
{
    if (!left(x) || (*x->s != '-' && *x->s != '|' && !is_part_of_sign(*x->s)))
        return 0;
    return starts(x, "<->") ? 3 : starts(x, "->") ? 2 : starts(x, "|") ? 1 : sign_len(x);
}

static bool is_at_field_dot(const lexer *x)
{
    return left(x) > 1 && *x->s == '.' && x->s > x->word && isalpha((unsigned char)x->s[1]) &&
           is_in_condition(x);
}

/* The bytes of the space at s; 0: there is none. */
static inline size_t space_len(const lexer *x, const char *s)
{
    if ((unsigned char)*s < 0x80)
        return *s == ' ' || *s == '\t';
    return sim_space_at(s, (size_t)(x->end - s)).bytes;
}

/* These never end a word, so a run of them is taken at once. */
static bool is_letter_or_digit(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
}

/* A bare word: up to a blank, a comment, a quote or a symbol. */
static void lex_word(lexer *x)
{
    const char *start = x->s;
    uint32_t column = x->column;
    size_t n = symbol_len(x);
    const bool is_symbol = n > 0;
    if (is_symbol) {
        skip(x, n);
    } else {
        sim_text_clear(&x->text);
        while (x->s < x->end && *x->s != '"' && *x->s != '#' && !space_len(x, x->s) &&
               !symbol_len(x) && !is_at_field_dot(x)) {
            if (starts(x, "\\$")) { /* a dollar that is no variable */
                sim_text_char(&x->text, LANG_DOLLAR);
                skip(x, 2);
                continue;
            }
            size_t bytes = 1;
            while (x->s + bytes < x->end && is_letter_or_digit(x->s[bytes]))
                bytes++;
            x->column += (uint32_t)bytes;
            bytes = sim_text_boundary(x->s, left(x), bytes);
            sim_text_add(&x->text, x->s, bytes);
            x->s += bytes;
        }
        n = x->text.len;
        start = x->text.at;
    }
    const bool has_field = !is_symbol && is_at_field_dot(x);
    add_token(x, start, n, column, false);
    if (has_field)
        skip(x, 1);
}

static void lex_escape(lexer *x)
{
    static const char from[] = "\"\\n$", to[] = {'"', '\\', '\n', LANG_DOLLAR};
    const char *known = left(x) > 1 ? strchr(from, x->s[1]) : NULL;
    if (known && *known) {
        sim_text_char(&x->text, to[known - from]);
        skip(x, 2);
        return;
    }
    const size_t bytes = sim_text_boundary(x->s, left(x), 2);
    report(x, x->column, bytes > 1 ? 2 : 1, "the escapes are \\\" \\\\ \\n and \\$",
           lang_format(x->arena, "there is no escape '%.*s'", (int)bytes, x->s));
    skip(x, bytes);
}

static void lex_quoted(lexer *x)
{
    uint32_t column = x->column;
    sim_text_clear(&x->text);
    skip(x, 1);
    while (x->s < x->end && *x->s != '"') {
        const char *run = x->s;
        while (run < x->end && *run != '"' && *run != '\\')
            run++;
        sim_text_add(&x->text, x->s, (size_t)(run - x->s));
        skip(x, (size_t)(run - x->s));
        if (x->s < x->end && *x->s == '\\')
            lex_escape(x);
    }
    if (x->s == x->end)
        report(x, column, x->column - column,
               "end it with \"; a \\\" inside stands for a quote",
               "this text has no closing quote");
    else
        skip(x, 1);
    add_token(x, x->text.at ? x->text.at : "", x->text.len, column, true);
}

static bool is_blank_line(const char *s, size_t len)
{
    for (size_t i = 0; i < len; i++)
        if (s[i] != ' ' && s[i] != '\t')
            return false;
    return true;
}

/* How many blanks all lines of the text but the first begin with. */
static size_t common_indent(const char *s, size_t len)
{
    size_t common = SIZE_MAX;
    const char *line = memchr(s, '\n', len);
    while (line && ++line <= s + len) {
        const char *newline = memchr(line, '\n', len - (size_t)(line - s));
        size_t n = newline ? (size_t)(newline - line) : len - (size_t)(line - s), indent = 0;
        while (indent < n && (line[indent] == ' ' || line[indent] == '\t'))
            indent++;
        if (!is_blank_line(line, n) && indent < common)
            common = indent;
        line = newline;
    }
    return common == SIZE_MAX ? 0 : common;
}

/* A long text without the line of its opening quotes when that is empty, without what all
 * its lines are indented by, and without blanks at its end. */
static const char *strip_indent(lexer *x, size_t *out_len)
{
    const char *s = x->text.at ? x->text.at : "";
    size_t len = x->text.len, indent = common_indent(s, len);
    sim_text t = {0};
    for (size_t i = 0, first = 1; i <= len; first = 0) {
        const char *newline = i < len ? memchr(s + i, '\n', len - i) : NULL;
        size_t n = newline ? (size_t)(newline - s) - i : len - i;
        size_t cut = first ? 0 : n < indent ? n : indent;
        while (n > cut && (s[i + n - 1] == ' ' || s[i + n - 1] == '\t'))
            n--;
        sim_text_add(&t, s + i + cut, n - cut);
        if (newline && !(first && !n))
            sim_text_char(&t, '\n');
        i = newline ? (size_t)(newline - s) + 1 : len + 1;
    }
    while (t.len && t.at[t.len - 1] == '\n')
        t.len--;
    *out_len = t.len;
    return sim_arena_keep(x->arena, &t);
}

/* Reads on over lines until the closing quotes.  Escapes mean nothing inside. */
static void lex_long(lexer *x)
{
    const uint32_t column = x->column;
    lang_line line = x->line;
    sim_text_clear(&x->text);
    skip(x, 3);
    bool closed = false;
    for (;;) {
        const char *close = left(x) >= 3 ? memmem(x->s, left(x), "\"\"\"", 3) : NULL;
        size_t n = close ? (size_t)(close - x->s) : left(x);
        sim_text_add(&x->text, x->s, n);
        skip(x, n);
        closed = close;
        if (closed || x->bad_lines > BAD_LINES_MAX || !next_line(x))
            break;
        line.bad |= x->line.bad;
        sim_text_char(&x->text, '\n');
    }
    x->line = line;
    if (closed)
        skip(x, 3);
    else
        report(x, column, 3, "end it with \"\"\"", "this long text has no end");
    size_t len;
    const char *text = strip_indent(x, &len);
    add_token(x, text, len, column, true);
    x->tokens[x->n - 1].width = 3; /* its opening quotes */
}

/* Whether the `#7` before `after` belongs to a condition on messages, and is no remark on it. */
static bool ends_message_condition(const lexer *x, const char *after)
{
    if (!is_in_condition(x))
        return false;
    size_t i = x->n - 1;
    while (i && !lang_has_word("message sent and or within", x->tokens[i].text))
        i--;
    if (!lang_has_word("message sent", x->tokens[i].text))
        return false;
    while (after < x->end && space_len(x, after))
        after += space_len(x, after);
    return i == x->n - 1 || after == x->end || *after == '#' || sim_starts_with(after, "within ");
}

/* `#7` names a message, after a command that takes one, or that one could think takes one;
 * elsewhere # starts a comment. */
static bool starts_id(const lexer *x)
{
    static const char *const takers[] = {"deliver", "drop", "duplicate", "delay",
                                         "corrupt", "hold", "release",   "reorder",
                                         "ignore",  "refuse"};
    const char *s = x->s + 1;
    while (s < x->end && *s >= '0' && *s <= '9')
        s++;
    if (s == x->s + 1 || (s < x->end && !space_len(x, s)) || !x->n)
        return false;
    for (size_t i = 0; i < sizeof takers / sizeof *takers; i++)
        if (!strcmp(x->tokens[0].text, takers[i]))
            return true;
    return x->is_query || ends_message_condition(x, s);
}

static void lex_id(lexer *x)
{
    const char *start = x->s;
    uint32_t column = x->column;
    while (x->s < x->end && !space_len(x, x->s))
        skip(x, 1);
    add_token(x, start, (size_t)(x->s - start), column, false);
}

/* An invisible space between two letters could mean one word or two, so it is refused. */
static void lex_space(lexer *x)
{
    const sim_space space = sim_space_at(x->s, left(x));
    if (space.zero_width && x->column > 1 && left(x) > space.bytes &&
        isalnum((unsigned char)x->s[-1]) && isalnum((unsigned char)x->s[space.bytes]))
        report(x, x->column, 1, "delete it, or write a blank",
               lang_format(x->arena, "%s (U+%04X) stands here", space.name, space.code_point));
    skip(x, space.bytes);
}

static void lex_line(lexer *x)
{
    x->n = 0;
    while (x->s < x->end) {
        x->word = x->s;
        if (space_len(x, x->s))
            lex_space(x);
        else if (*x->s == '#' && !starts_id(x))
            break;
        else if (*x->s == '#')
            lex_id(x);
        else if (starts(x, "\"\"\""))
            lex_long(x);
        else if (*x->s == '"')
            lex_quoted(x);
        else
            lex_word(x);
    }
}

static void add_line(lexer *x)
{
    lang_lines *out = x->out;
    if (!x->n)
        return;
    lang_token *tokens = sim_arena_take(x->arena, x->n * sizeof *tokens);
    memcpy(tokens, x->tokens, x->n * sizeof *tokens);
    x->line.tokens = tokens;
    x->line.n = (uint32_t)x->n;
    SIM_LIST_ADD(out, x->line);
}

static void lex_file(lexer x)
{
    x.at = sim_byte_order_mark_len(x.file->text);
    while (next_line(&x)) {
        lex_line(&x);
        add_line(&x);
        if (x.bad_lines > BAD_LINES_MAX) {
            report(&x, 1, 1, "is this a scenario?",
                   "too many bytes that are not text; reading stops here");
            break;
        }
    }
    sim_text_free(&x.text);
    free(x.tokens);
}

/* ---- texts ------------------------------------------------------------------------- */

/* The first line that is too long, or else the first; its number in *number. */
static const char *line_at_fault(const char *text, size_t len, uint32_t *number, size_t *bytes)
{
    size_t first = 0;
    *number = 1;
    for (size_t at = 0; at < len; ++*number) {
        const char *newline = memchr(text + at, '\n', len - at);
        size_t n = newline ? (size_t)(newline - text) - at : len - at;
        first = at ? first : n;
        *bytes = n;
        if (n > SCENARIO_LINE_MAX)
            return text + at;
        at += n + 1;
    }
    *number = 1;
    *bytes = first;
    return text;
}

/* Of a text that is too long only a piece of a line is kept, for the report. */
static void report_length(lang_parser *p, const scenario_file *f, const char *text, size_t len)
{
    lang_line line = {.file = f};
    size_t bytes = 0;
    const char *start = line_at_fault(text, len, &line.number, &bytes);
    const char *what = bytes > SCENARIO_LINE_MAX ? "this line is too long, and so is the file"
                                                 : "this file is too long";
    line.source_len = (uint32_t)(bytes < 512 ? bytes : 512);
    line.source = sim_arena_text(p->arena, start, line.source_len);
    lang_report(p->diags, (lang_place){&line, 1, 1, p->frame},
                lang_format(p->arena, "a scenario has at most %d MiB, and a line %d KiB",
                            SCENARIO_TEXT_MAX >> 20, SCENARIO_LINE_MAX >> 10),
                lang_format(p->arena, "%s: %zu bytes", what, len));
}

static bool has_lone_cr(const char *text, size_t len)
{
    for (const char *cr = text; (cr = memchr(cr, '\r', len - (size_t)(cr - text))); cr++)
        if (cr + 1 < text + len && cr[1] != '\n')
            return true;
    return false;
}

/* A trace stores the text, and golden traces compare it.  So the text is converted only if
 * next_line() could not read it as it is. */
static void decode(lang_parser *p, scenario_file *f)
{
    sim_decode_error error;
    if (sim_text_is_foreign(f->text, f->len, &error)) {
        const lang_line line = {.file = f, .number = 1};
        lang_report(p->diags, (lang_place){&line, 1, 1, p->frame}, error.hint, error.text);
        f->text = "";
        f->len = 0;
    } else if (has_lone_cr(f->text, f->len)) {
        sim_text text = {0};
        sim_text_add(&text, f->text, f->len);
        const bool is_decoded = sim_text_decode(&text, &error);
        assert(is_decoded && "only a foreign text fails");
        f->len = text.len;
        f->text = sim_arena_keep(p->arena, &text);
    }
}

const scenario_file *lang_add_file(lang_parser *p, const char *path, const char *text,
                                   size_t len)
{
    scenario *s = p->s;
    if (s->files_n == LANG_FILES_MAX)
        return NULL;
    scenario_file *f = &s->files[s->files_n++];
    f->path = sim_arena_text(p->arena, path, strlen(path));
    f->len = len > SCENARIO_TEXT_MAX ? 0 : len;
    f->text = sim_arena_text(p->arena, text ? text : "", f->len);
    if (len > SCENARIO_TEXT_MAX)
        report_length(p, f, text, len);
    decode(p, f);
    return f;
}

void lang_lex(const scenario_file *file, sim_arena *a, scenario_diagnostics *d, lang_lines *out)
{
    lex_file((lexer){.file = file, .arena = a, .diags = d, .out = out});
}

void lang_lex_query(const scenario_file *file, sim_arena *a, scenario_diagnostics *d,
                    lang_lines *out)
{
    lex_file((lexer){.file = file, .arena = a, .diags = d, .out = out, .is_query = true});
}

lang_token lang_literal(sim_arena *arena, lang_token t)
{
    if (!t.dollar)
        return t;
    sim_text text = {0};
    for (uint32_t i = 0; i < t.len; i++)
        sim_text_char(&text, t.text[i] == LANG_DOLLAR ? '$' : t.text[i]);
    t.text = sim_arena_keep(arena, &text);
    return t;
}
