/* markdown.c - see markdown.h. */
#include "tools/pages/markdown.h"
#include "tools/pages/rst.h"

#ifndef WAVETANK_CMARK

const bool markdown_is_available = false;

void markdown_to_rst(sim_text *out, const char *markdown)
{
    rst_text(out, markdown);
    sim_text_char(out, '\n');
}

const char *markdown_plain(const char *line, sim_text *out)
{
    sim_text_clear(out);
    sim_text_put(out, line);
    return out->at;
}

#else
#include <cmark.h>
#include <ctype.h>
#include <string.h>
#include <strings.h>

enum { DEPTH_MAX = 12 }; /* deeper lists and quotations become plain text */

const bool markdown_is_available = true;

static bool is_break(cmark_node *node)
{
    const cmark_node_type type = cmark_node_get_type(node);
    return type == CMARK_NODE_SOFTBREAK || type == CMARK_NODE_LINEBREAK;
}

/* All text below a node, with its line breaks. */
static void put_plain(cmark_node *root, sim_text *out)
{
    cmark_iter *walk = cmark_iter_new(root);
    sim_text_put(out, "");
    for (cmark_event_type event; (event = cmark_iter_next(walk)) != CMARK_EVENT_DONE;) {
        cmark_node *node = cmark_iter_get_node(walk);
        const char *literal = cmark_node_get_literal(node);
        if (literal)
            sim_text_put(out, literal);
        else if (is_break(node) || (event == CMARK_EVENT_EXIT && node != root &&
                                    cmark_node_get_type(node) == CMARK_NODE_PARAGRAPH))
            sim_text_char(out, '\n');
    }
    cmark_iter_free(walk);
}

/* ---- within a paragraph ---- */

/* reStructuredText cannot nest these, so the last one that applies wins. */
typedef enum style { PLAIN, EMPHASIS, STRONG, CODE, LINK } style;

typedef struct paragraph {
    sim_text lines;
    sim_text words; /* that share a style, and are not in `lines` yet */
    style style;
    const char *url;  /* of the link that is open, or NULL */
    cmark_node *link; /* that link; an image within it is only text */
    int emphases, strongs;
    bool after_markup; /* a blank must follow, or else one that vanishes */
    bool has_lines;    /* it has hard line breaks */
} paragraph;

static bool is_safe(const char *url)
{
    const size_t scheme = strcspn(url, ":/?#");
    return *url && (url[scheme] != ':' || strncasecmp(url, "http:", 5) == 0 ||
                    strncasecmp(url, "https:", 6) == 0 || strncasecmp(url, "mailto:", 7) == 0);
}

static void put_url(const char *url, sim_text *out)
{
    for (const char *c = url; *c; c++) {
        if (!isgraph((unsigned char)*c) || strchr("`<>\\", *c) || (*c == '_' && !c[1]))
            sim_text_format(out, "%%%02X", (unsigned char)*c);
        else
            sim_text_char(out, *c);
    }
}

/* Between the backquotes of a role or a link. */
static void put_quoted(const char *words, sim_text *out)
{
    for (const char *c = words; *c; c++) {
        sim_text_put(out, strchr("\\`<:", *c) ? "\\" : "");
        sim_text_char(out, iscntrl((unsigned char)*c) ? ' ' : *c);
    }
}

static void put_styled(const paragraph *p, const char *words, sim_text *out)
{
    if (p->style == LINK) {
        sim_text_char(out, '`');
        put_quoted(words, out);
        sim_text_put(out, " <");
        put_url(p->url, out);
        sim_text_put(out, ">`__");
    } else if (p->style == CODE && (strpbrk(words, "`\\") || strstr(words, "::"))) {
        sim_text_put(out, ":literal:`");
        put_quoted(words, out);
        sim_text_char(out, '`');
    } else if (p->style == CODE) {
        rst_literal(out, words);
    } else {
        sim_text_put(out, p->style == STRONG ? "**" : "*");
        rst_words(out, words);
        sim_text_put(out, p->style == STRONG ? "**" : "*");
    }
}

static char last_of(const sim_text *text)
{
    return text->len ? text->at[text->len - 1] : '\n';
}

/* Markup may neither begin nor end with a blank, so those of the words go around it. */
static void flush(paragraph *p)
{
    const bool has_blank_after = last_of(&p->words) == ' ';
    while (last_of(&p->words) == ' ')
        p->words.at[--p->words.len] = '\0';
    const char *words = p->words.len ? p->words.at + strspn(p->words.at, " ") : "";
    const bool is_joined = !strchr(" \n", last_of(&p->lines));
    const bool is_ended = *words && strchr(".,;!?)", *words) && p->style == PLAIN;
    if (*words && is_joined && words != p->words.at)
        sim_text_char(&p->lines, ' ');
    else if (*words && is_joined && (p->style != PLAIN || p->after_markup) && !is_ended)
        sim_text_put(&p->lines, "\\ ");
    if (*words && p->style != PLAIN)
        put_styled(p, words, &p->lines);
    else if (last_of(&p->lines) == '\n')
        rst_line(&p->lines, words);
    else
        rst_words(&p->lines, words);
    p->after_markup = *words ? p->style != PLAIN : p->after_markup;
    if (has_blank_after && !strchr(" \n", last_of(&p->lines)))
        sim_text_char(&p->lines, ' ');
    sim_text_clear(&p->words);
}

static void add_words(paragraph *p, const char *words, bool is_code)
{
    const style now = p->url        ? LINK
                      : is_code     ? CODE
                      : p->strongs  ? STRONG
                      : p->emphases ? EMPHASIS
                                    : PLAIN;
    if (now != p->style)
        flush(p);
    p->style = now;
    sim_text_put(&p->words, words);
}

static void add_break(paragraph *p, bool is_hard)
{
    if (!is_hard && (p->has_lines || p->url || p->strongs || p->emphases)) {
        add_words(p, " ", false);
        return;
    }
    flush(p);
    sim_text_put(&p->lines, last_of(&p->lines) == '\n' ? "" : "\n");
}

/* An image becomes a link, because its file is not among the pages. */
static void add_link(paragraph *p, cmark_node *node, bool enters)
{
    const char *url = cmark_node_get_url(node);
    if (enters && !p->link && is_safe(url)) {
        p->link = node;
        p->url = url;
        add_words(p, cmark_node_first_child(node) ? "" : url, false);
    } else if (!enters && p->link == node) {
        flush(p);
        p->link = NULL;
        p->url = NULL;
    }
}

static void add_inline(paragraph *p, cmark_node *node, bool enters)
{
    const cmark_node_type type = cmark_node_get_type(node);
    if (type == CMARK_NODE_EMPH)
        p->emphases += enters ? 1 : -1;
    else if (type == CMARK_NODE_STRONG)
        p->strongs += enters ? 1 : -1;
    else if (type == CMARK_NODE_LINK || type == CMARK_NODE_IMAGE)
        add_link(p, node, enters);
    else if (is_break(node))
        add_break(p, type == CMARK_NODE_LINEBREAK);
    else if (cmark_node_get_literal(node))
        add_words(p, cmark_node_get_literal(node), type == CMARK_NODE_CODE);
}

static bool has_hard_break(cmark_node *root)
{
    bool found = false;
    cmark_iter *walk = cmark_iter_new(root);
    while (cmark_iter_next(walk) != CMARK_EVENT_DONE)
        found |= cmark_node_get_type(cmark_iter_get_node(walk)) == CMARK_NODE_LINEBREAK;
    cmark_iter_free(walk);
    return found;
}

/* ---- blocks ---- */

/* Puts `first` before the first line, and `others` before each further one. */
static void put_indented(const sim_text *text, const char *first, const char *others,
                         sim_text *out)
{
    size_t end = text->len;
    while (end && text->at[end - 1] == '\n')
        end--;
    sim_text_put(out, first);
    for (size_t i = 0; i < end; i++) {
        sim_text_put(out, i && text->at[i - 1] == '\n' && text->at[i] != '\n' ? others : "");
        sim_text_char(out, text->at[i]);
    }
    sim_text_put(out, "\n\n");
}

static void put_paragraph(cmark_node *root, const char *first, const char *others,
                          sim_text *out)
{
    paragraph p = {.has_lines = has_hard_break(root)};
    cmark_iter *walk = cmark_iter_new(root);
    for (cmark_event_type event; (event = cmark_iter_next(walk)) != CMARK_EVENT_DONE;)
        add_inline(&p, cmark_iter_get_node(walk), event == CMARK_EVENT_ENTER);
    cmark_iter_free(walk);
    flush(&p);
    const bool is_line_block = p.has_lines && !*first;
    if (p.lines.len)
        put_indented(&p.lines, is_line_block ? "| " : first, is_line_block ? "| " : others,
                     out);
    sim_text_free(&p.lines);
    sim_text_free(&p.words);
}

/* Its text is escaped, so that place.c finds no link or picture in it. */
static void put_verbatim(cmark_node *node, sim_text *out)
{
    sim_text text = {0};
    sim_text plain = {0};
    put_plain(node, &text);
    sim_text_plain(&plain, text.at, text.len);
    sim_text_clear(&text);
    char *rest = plain.len && plain.at[strspn(plain.at, " \n")] ? plain.at : NULL;
    for (const char *line; (line = strsep(&rest, "\n"));) {
        sim_text_put(&text, text.len ? "" : "\\ "); /* it keeps a common indentation */
        rst_words(&text, line);
        sim_text_char(&text, '\n');
    }
    if (text.len)
        put_indented(&text, ".. parsed-literal::\n\n   ", "   ", out);
    sim_text_free(&text);
    sim_text_free(&plain);
}

/* CommonMark has no tables, so their lines are kept as they are. */
static bool is_table(cmark_node *block)
{
    cmark_node *first = cmark_node_first_child(block);
    return cmark_node_get_type(first) == CMARK_NODE_TEXT &&
           *cmark_node_get_literal(first) == '|';
}

static void put_blocks(cmark_node *parent, int depth, sim_text *out);

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void put_nested(cmark_node *parent, const char *first, int indent, int depth,
                       sim_text *out)
{
    sim_text inner = {0};
    sim_text blanks = {0};
    put_blocks(parent, depth + 1, &inner);
    sim_text_format(&blanks, "%*s", indent, "");
    put_indented(&inner, first, blanks.at, out);
    sim_text_free(&inner);
    sim_text_free(&blanks);
}

/* NOLINTNEXTLINE(misc-no-recursion) */
static void put_list(cmark_node *list, int depth, sim_text *out)
{
    sim_text mark = {0};
    long number = cmark_node_get_list_start(list);
    if (cmark_node_get_type(cmark_node_previous(list)) == CMARK_NODE_LIST)
        sim_text_put(out, "..\n\n"); /* an empty comment ends the list before it */
    for (cmark_node *item = cmark_node_first_child(list); item; item = cmark_node_next(item)) {
        sim_text_clear(&mark);
        if (cmark_node_get_list_type(list) == CMARK_ORDERED_LIST)
            sim_text_format(&mark, "%ld. ", number++);
        else
            sim_text_put(&mark, "- ");
        put_nested(item, mark.at, (int)mark.len, depth, out);
    }
    sim_text_free(&mark);
}

/* A heading is a rubric, because a section cannot stand in a list or a fold.  A rule is left
 * out for the same reason.  NOLINTNEXTLINE(misc-no-recursion) */
static void put_blocks(cmark_node *parent, int depth, sim_text *out)
{
    for (cmark_node *b = cmark_node_first_child(parent); b; b = cmark_node_next(b)) {
        const cmark_node_type type = cmark_node_get_type(b);
        if (type == CMARK_NODE_HEADING)
            put_paragraph(b, ".. rubric:: ", "   ", out);
        else if (type == CMARK_NODE_PARAGRAPH && !is_table(b))
            put_paragraph(b, "", "", out);
        else if (type == CMARK_NODE_LIST && depth < DEPTH_MAX)
            put_list(b, depth, out);
        else if (type == CMARK_NODE_BLOCK_QUOTE && depth < DEPTH_MAX)
            put_nested(b, "..\n\n   ", 3, depth, out);
        else
            put_verbatim(b, out);
    }
}

void markdown_to_rst(sim_text *out, const char *markdown)
{
    cmark_node *document = cmark_parse_document(markdown, strlen(markdown), CMARK_OPT_DEFAULT);
    put_blocks(document, 0, out);
    cmark_node_free(document);
}

/* As a heading, the line cannot begin a list. */
const char *markdown_plain(const char *line, sim_text *out)
{
    sim_text_clear(out);
    sim_text_format(out, "# %s #", line);
    cmark_node *document = cmark_parse_document(out->at, out->len, CMARK_OPT_DEFAULT);
    sim_text_clear(out);
    put_plain(document, out);
    cmark_node_free(document);
    return out->at;
}

#endif
