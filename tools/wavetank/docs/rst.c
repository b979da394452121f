/* rst.c - see rst.h. */
#include "tools/wavetank/docs/rst.h"
#include "scenarios/lang/scenario.h"
#include <ctype.h>
#include <string.h>
#include <strings.h>

/* Whether a letter could begin or end markup there. */
static bool is_mark(char before, char c, char after)
{
    return strchr("\\*`|@", c) || (c == '_' && !isalnum((unsigned char)after)) ||
           (c == '-' && before == '-') || /* Sphinx would make one dash of them */
           (c == ':' && (before == ':' || after == '`'));
}

/* Whether a line that begins so could be a list, a table, a ruler or a directive. */
static bool begins_markup(const char *s)
{
    if (ispunct((unsigned char)*s) && !strchr("\\*`|\"", *s))
        return true;
    if (sim_starts_with(s, "•") || sim_starts_with(s, "‣") || sim_starts_with(s, "⁃"))
        return true;
    const size_t word = strspn(s, "0123456789#ivxlcdmIVXLCDM");
    return (word && strchr(".)", s[word]) && s[word] && !isdigit((unsigned char)s[word + 1])) ||
           (isalpha((unsigned char)*s) && s[1] && strchr(".)", s[1]));
}

static void put_escaped(sim_text *out, const char *s, size_t len, bool at_start)
{
    if (at_start && len && begins_markup(s))
        sim_text_put(out, "\\ ");
    for (size_t i = 0; i < len; i++) {
        /* Docutils would make a link of "javascript:…". */
        const bool is_script =
            s[i] == ':' && i >= 6 && strncasecmp(s + i - 6, "script", 6) == 0;
        if (is_script || is_mark(i ? s[i - 1] : ' ', s[i], i + 1 < len ? s[i + 1] : '\0'))
            sim_text_char(out, '\\');
        sim_text_char(out, iscntrl((unsigned char)s[i]) ? ' ' : s[i]);
    }
}

void rst_text(sim_text *out, const char *s)
{
    for (; *s; s += *s == '\n') {
        const char *line = s + strspn(s, " \t");
        const size_t len = strcspn(line, "\n");
        put_escaped(out, line, len, true);
        sim_text_char(out, '\n');
        s = line + len;
    }
}

/* Control characters count, because they are written as blanks. */
static const char *after_blanks(const char *s)
{
    while (*s && (*s == ' ' || iscntrl((unsigned char)*s)))
        s++;
    return s;
}

void rst_line(sim_text *out, const char *s)
{
    s = after_blanks(s); /* they would indent the line, which is markup */
    put_escaped(out, s, strlen(s), true);
}

void rst_words(sim_text *out, const char *s)
{
    put_escaped(out, s, strlen(s), false);
}

void rst_option_value(sim_text *out, const char *s)
{
    for (; *s; s++)
        sim_text_char(out, iscntrl((unsigned char)*s) ? ' ' : *s);
}

void rst_heading(sim_text *out, const char *s, char underline)
{
    const size_t before = out->len;
    rst_line(out, *after_blanks(s) ? s : "Untitled");
    size_t wide = out->len - before; /* in bytes: enough for letters of any width */
    sim_text_char(out, '\n');
    while (wide--)
        sim_text_char(out, underline);
    sim_text_put(out, "\n\n");
}

void rst_literal(sim_text *out, const char *s)
{
    const size_t len = strlen(s);
    const bool plain = len && !isspace((unsigned char)s[0]) && !strchr(s, '`') &&
                       !isspace((unsigned char)s[len - 1]) && s[len - 1] != '\\' &&
                       !strchr(s, '\n');
    if (plain)
        sim_text_format(out, "``%s``", s);
    else
        rst_line(out, s);
}

static void put_path(sim_text *out, const char *from, const char *to, const char *escaped)
{
    for (const char *c = from; *c; c++)
        sim_text_put(out, *c == '/' ? "../" : "");
    for (const char *c = to; *c; c++) {
        sim_text_put(out, strchr(escaped, *c) ? "\\" : "");
        sim_text_char(out, *c);
    }
}

/* Docutils drops a plain blank from the path of an image, and an escaped one from a link. */
void rst_path(sim_text *out, const char *from, const char *to)
{
    put_path(out, from, to, "\\ ");
}

void rst_path_read(sim_text *out, const char *markup, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        i += markup[i] == '\\' && i + 1 < len;
        sim_text_char(out, markup[i]);
    }
}

/* No escape keeps two hyphens apart in a link's text, so a second link begins between them. */
void rst_link(sim_text *out, const char *from, const char *to, const char *text)
{
    do {
        const char *hyphens = strstr(text, "--");
        sim_text_put(out, ":doc:`");
        for (; *text && (!hyphens || text <= hyphens); text++) {
            if (strchr("\\`<", *text))
                sim_text_char(out, '\\');
            sim_text_char(out, *text == '\n' ? ' ' : *text);
        }
        sim_text_put(out, " <");
        put_path(out, from, to, "\\`<");
        sim_text_put(out, *text ? ">`\\ " : ">`");
    } while (*text);
}

void rst_cell(sim_text *out, const char *markup, bool first)
{
    sim_text_put(out, first ? "   \"" : ",\"");
    for (const char *c = markup; *c; c++) {
        sim_text_put(out, *c == '"' ? "\"" : "");
        sim_text_char(out, *c);
        sim_text_put(out, *c == '\n' ? "   " : "");
    }
    sim_text_char(out, '"');
}

const char *rst_first_sentence(sim_text *out, const char *s)
{
    sim_text first = {0};
    const char *end = strstr(s, ". "), *line = strstr(s, ".\n"), *paragraph = strstr(s, "\n\n");
    end = line && (!end || line < end) ? line : end;
    end = end ? end + 1 : s + strlen(s);
    end = paragraph && paragraph < end ? paragraph : end;
    sim_text_add(&first, s, (size_t)(end - s));
    rst_line(out, first.at);
    sim_text_free(&first);
    return end + strspn(end, " \n");
}

void rst_tidy(sim_text *page)
{
    size_t len = 0;
    for (size_t i = 0; i < page->len; i++) {
        while (page->at[i] == '\n' && len && strchr(" \t", page->at[len - 1]))
            len--;
        page->at[len++] = page->at[i];
    }
    while (len && strchr(" \t\n", page->at[len - 1]))
        len--;
    page->len = len;
    sim_text_char(page, '\n');
}

void rst_fold_begin(sim_text *out, const char *summary)
{
    sim_text_format(out, ".. raw:: html\n\n   <details><summary>%s</summary>\n\n", summary);
}

void rst_fold_end(sim_text *out)
{
    sim_text_put(out, "\n.. raw:: html\n\n   </details>\n\n");
}

/* ---- scenarios in colours --------------------------------------------------------------- */

/* The classes are those that Pygments gives code, so every theme of Sphinx has colours for
 * them, light and dark; formats without classes show plain text. */
#define COMMAND "k"
#define TEXT    "s"
#define COMMENT "c1"
#define NUMBER  "mi"

void rst_roles(sim_text *out)
{
    sim_text_put(out, ".. role:: " COMMAND "\n.. role:: " TEXT "\n.. role:: " COMMENT
                      "\n.. role:: " NUMBER "\n\n");
}

static bool is_command(const char *s, size_t len)
{
    const scenario_command_info *row;
    for (uint32_t i = 0; (row = scenario_row(scenario_commands, i, NULL)); i++) {
        if (strlen(row->name) == len && strncmp(row->name, s, len) == 0)
            return true;
    }
    return false;
}

/* A role needs blanks around it; where there are none, such that vanish. */
static void put_coloured(sim_text *out, const char *role, const char *s, size_t len, char after)
{
    while (len && s[len - 1] == ' ')
        len--;
    if (!len)
        return;
    sim_text_format(out, "%s:%s:`", out->at[out->len - 1] == ' ' ? "" : "\\ ", role);
    for (size_t i = 0; i < len; i++) {
        if (strchr("\\`", s[i]))
            sim_text_char(out, '\\');
        sim_text_char(out, s[i]);
    }
    sim_text_put(out, strchr(" \n", after) ? "`" : "`\\ ");
}

/* One line; *inside: it begins within a text of several lines.  Such a text is coloured line by
 * line, since a role ends with its line. */
static void put_line(sim_text *out, const char *s, size_t len, bool *inside)
{
    size_t at = strspn(s, " ");
    at = at < len ? at : len;
    sim_text_add(out, s, at);
    size_t word = 0;
    while (at + word < len && (isalpha((unsigned char)s[at + word]) || s[at + word] == '_'))
        word++;
    if (!*inside && word && is_command(s + at, word)) {
        put_coloured(out, COMMAND, s + at, word, at + word < len ? s[at + word] : '\n');
        at += word;
    }
    while (at < len) {
        size_t n = 1;
        if (*inside || strncmp(s + at, "\"\"\"", 3) == 0) {
            const size_t from = *inside ? 0 : 3;
            for (n = from; at + n < len && strncmp(s + at + n, "\"\"\"", 3) != 0;)
                n++;
            *inside = at + n >= len;
            n = *inside ? len - at : n + 3;
            put_coloured(out, TEXT, s + at, n, at + n < len ? s[at + n] : '\n');
        } else if (s[at] == '#') {
            n = len - at;
            put_coloured(out, COMMENT, s + at, n, at + n < len ? s[at + n] : '\n');
        } else if (s[at] == '"') {
            while (at + n < len && s[at + n] != '"')
                n += s[at + n] == '\\' && at + n + 1 < len ? 2 : 1;
            n += at + n < len;
            put_coloured(out, TEXT, s + at, n, at + n < len ? s[at + n] : '\n');
        } else if (isdigit((unsigned char)s[at])) {
            while (at + n < len &&
                   (isalnum((unsigned char)s[at + n]) || strchr(".%/@", s[at + n])))
                n++;
            put_coloured(out, NUMBER, s + at, n, at + n < len ? s[at + n] : '\n');
        } else if (isalpha((unsigned char)s[at])) {
            while (at + n < len && (isalnum((unsigned char)s[at + n]) || s[at + n] == '_'))
                n++;
            put_escaped(out, s + at, n, false);
        } else {
            put_escaped(out, s + at, 1, false);
        }
        at += n;
    }
}

void rst_scenario(sim_text *out, const char *text, size_t len)
{
    bool inside = false;
    sim_text_put(out, ".. container:: highlight\n\n   .. parsed-literal::\n\n");
    for (size_t at = 0; at < len;) {
        const char *end = memchr(text + at, '\n', len - at);
        const size_t line = end ? (size_t)(end - text) - at : len - at;
        if (line) {
            sim_text_put(out, "      ");
            put_line(out, text + at, line - (text[at + line - 1] == '\r'), &inside);
        }
        sim_text_char(out, '\n');
        at += line + 1;
    }
    sim_text_char(out, '\n');
}
