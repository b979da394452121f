/* markdown.c - converts a user's Markdown to the reStructuredText of the generated pages.
 *
 * cmark parses it, and this file walks the tree: `_a_` becomes `*a*`, a heading a rubric, and a
 * table a list-table. */
#include "tools/wavetank/docs/markdown.h"
#include "tools/wavetank/docs/rst.h"

#include <cmark.h>
#include <ctype.h>
#include <string.h>
#include <strings.h>

enum { DEPTH_MAX = 12 }; /* deeper lists and quotations become plain text */

static bool is_break(cmark_node *node)
{
    const cmark_node_type type = cmark_node_get_type(node);
    return type == CMARK_NODE_SOFTBREAK || type == CMARK_NODE_LINEBREAK;
}

/* Removes the comments from a piece of HTML. */
static void drop_comments(cmark_node *node)
{
    sim_text kept = {0};
    const char *rest = cmark_node_get_literal(node);
    for (const char *open, *close;
         (open = strstr(rest, "<!--")) && (close = strstr(open, "-->"));
         rest = close + strlen("-->"))
        sim_text_add(&kept, rest, (size_t)(open - rest));
    sim_text_put(&kept, rest);
    cmark_node_set_literal(node, kept.at);
    sim_text_free(&kept);
}

static cmark_node *parse(const char *markdown)
{
    cmark_node *root = cmark_parse_document(markdown, strlen(markdown), CMARK_OPT_DEFAULT);
    cmark_iter *walk = cmark_iter_new(root);
    while (cmark_iter_next(walk) != CMARK_EVENT_DONE) {
        const cmark_node_type type = cmark_node_get_type(cmark_iter_get_node(walk));
        if (type == CMARK_NODE_HTML_BLOCK || type == CMARK_NODE_HTML_INLINE)
            drop_comments(cmark_iter_get_node(walk));
    }
    cmark_iter_free(walk);
    return root;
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
    const markdown_links *links;
    sim_text place; /* of the page that the open link leads to; else empty */
    sim_text lines;
    sim_text words; /* that share a style, and are not in `lines` yet */
    style style;
    const char *url;  /* of the link that is open, or NULL */
    cmark_node *link; /* that link; an image within it is only text */
    int emphases, strongs;
    bool after_markup; /* the latest words in `lines` were styled */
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
        if (strchr("\\`<:", *c) || (c > words && sim_starts_with(c - 1, "--")))
            sim_text_char(out, '\\');
        sim_text_char(out, iscntrl((unsigned char)*c) ? ' ' : *c);
    }
}

static void put_styled(const paragraph *p, const char *words, sim_text *out)
{
    if (p->style == LINK && p->place.len) {
        rst_link(out, p->links->from, p->place.at, words);
    } else if (p->style == LINK) {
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
    if (!text->len)
        return '\n';
    return text->at[text->len - 1];
}

static bool ends_in_word(const sim_text *text)
{
    return !strchr(" \n", last_of(text));
}

/* In reStructuredText, markup must not touch a word.  So `a**b**c` needs escaped blanks, which
 * vanish: `a\ **b**\ c`.  Closing punctuation may follow markup directly. */
static void separate(paragraph *p, const char *words, bool has_blank_before)
{
    if (!ends_in_word(&p->lines))
        return;
    const bool touches_markup = p->style != PLAIN || p->after_markup;
    const bool is_punctuation = p->style == PLAIN && strchr(".,;!?)", *words);
    if (has_blank_before)
        sim_text_char(&p->lines, ' ');
    else if (touches_markup && !is_punctuation)
        sim_text_put(&p->lines, "\\ ");
}

/* Moves the waiting words to `lines`.  Markup may neither begin nor end with a blank, so those
 * of the words go around it. */
static void flush(paragraph *p)
{
    const bool has_blank_after = last_of(&p->words) == ' ';
    while (last_of(&p->words) == ' ')
        p->words.at[--p->words.len] = '\0';
    const char *words = p->words.len ? p->words.at + strspn(p->words.at, " ") : "";
    if (*words) {
        const bool has_blank_before = words != p->words.at;
        separate(p, words, has_blank_before);
        p->after_markup = p->style != PLAIN;
    }
    if (*words && p->style != PLAIN)
        put_styled(p, words, &p->lines);
    else if (last_of(&p->lines) == '\n')
        rst_line(&p->lines, words);
    else
        rst_words(&p->lines, words);
    if (has_blank_after && ends_in_word(&p->lines))
        sim_text_char(&p->lines, ' ');
    sim_text_clear(&p->words);
}

static style style_of(const paragraph *p, bool is_code)
{
    if (p->url)
        return LINK;
    if (is_code)
        return CODE;
    if (p->strongs)
        return STRONG;
    return p->emphases ? EMPHASIS : PLAIN;
}

static void add_words(paragraph *p, const char *words, bool is_code)
{
    const style now = style_of(p, is_code);
    if (now != p->style)
        flush(p);
    p->style = now;
    sim_text_put(&p->words, words);
}

static void add_break(paragraph *p, bool is_hard)
{
    if (!is_hard && (p->has_lines || p->url || p->strongs || p->emphases)) {
        add_words(p, " ", /*is_code=*/false);
        return;
    }
    flush(p);
    if (last_of(&p->lines) != '\n')
        sim_text_char(&p->lines, '\n');
}

/* The site has neither the Markdown files nor their anchors, so for such a file this sets
 * p->place to the page that was made of it.  False: there is none, or the URL names no file. */
static bool find_target(paragraph *p, const char *url)
{
    sim_text file = sim_text_formatted("%.*s", (int)strcspn(url, "#?"), url);
    const char *ending = strrchr(file.at, '.');
    const bool is_markdown = ending && strcmp(ending, ".md") == 0 && !strchr(file.at, ':');
    sim_text_clear(&p->place);
    const bool found = is_markdown
                           ? p->links && p->links->find(p->links->self, file.at, &p->place)
                           : file.len > 0;
    sim_text_free(&file);
    return found;
}

/* An image becomes a link, because its file is not among the pages. */
static void add_link(paragraph *p, cmark_node *node, bool enters)
{
    const char *url = cmark_node_get_url(node);
    if (enters && !p->link && is_safe(url) && find_target(p, url)) {
        p->link = node;
        p->url = url;
        add_words(p, cmark_node_first_child(node) ? "" : url, /*is_code=*/false);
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

typedef struct document {
    const markdown_links *links;
    const char *line; /* of the source; blocks are visited in its order */
    int line_number;
    sim_text definitions; /* its lines such as "[name]: address" */
} document;

/* Puts `first` before the first line, and `others` before each further one. */
static void put_indented(const sim_text *text, const char *first, const char *others,
                         sim_text *out)
{
    size_t end = text->len;
    while (end && text->at[end - 1] == '\n')
        end--;
    sim_text_put(out, first);
    for (size_t i = 0; i < end; i++) {
        if (i && text->at[i - 1] == '\n' && text->at[i] != '\n')
            sim_text_put(out, others);
        sim_text_char(out, text->at[i]);
    }
    sim_text_put(out, "\n\n");
}

static void put_paragraph(document *d, cmark_node *root, const char *first, const char *others,
                          sim_text *out)
{
    paragraph p = {.links = d->links, .has_lines = has_hard_break(root)};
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
    sim_text_free(&p.place);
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

/* ---- tables, which cmark takes for paragraphs ---- */

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

/* Skips the indentation and the marks of quotations. */
static const char *content_of(const char *line)
{
    return line + strspn(line, " \t>");
}

/* Of a line such as "|---|:-:|"; 0 for any other line. */
static int count_columns(const char *line)
{
    const size_t len = strcspn(line, "\n");
    int n = 0;
    for (size_t i = 0; i < len; i++)
        n += line[i] == '-' && line[i + 1] != '-';
    return strspn(line, "|-: \t\r") == len && memchr(line, '|', len) ? n : 0;
}

/* Parses a part of a paragraph by itself, and frees `source`. */
static void put_part(document *d, sim_text *source, sim_text *out)
{
    if (d->definitions.len && strchr(source->at, '['))
        sim_text_put(source, d->definitions.at);
    cmark_node *root = parse(source->at);
    if (cmark_node_first_child(root))
        put_paragraph(d, cmark_node_first_child(root), "", "", out);
    cmark_node_free(root);
    sim_text_free(source);
}

/* Each cell is parsed as the heading "# text #", so that its text cannot begin a list or
 * another block.  The last cell keeps what a row has too many. */
static void put_row(document *d, const char *c, int columns, sim_text *out)
{
    c += *c == '|';
    for (int i = 0; i < columns; i++) {
        sim_text source = {0}, cell = {0};
        sim_text_put(&source, "# ");
        for (; !strchr("\r\n", *c); c++) {
            if (*c == '|' && (i + 1 < columns || strchr("\r\n", c[strspn(c, "| \t")])))
                break;
            if (sim_starts_with(c, "\\|")) /* an escaped bar is text */
                c++;
            sim_text_char(&source, *c);
        }
        c += *c == '|';
        sim_text_put(&source, " #");
        put_part(d, &source, &cell);
        put_indented(&cell, i ? "     - " : "   * - ", "       ", out);
        sim_text_free(&cell);
    }
}

/* The table may follow some lines of text.  False: the paragraph has none. */
static bool put_table(document *d, cmark_node *block, sim_text *out)
{
    for (; d->line_number < cmark_node_get_start_line(block); d->line_number++)
        d->line = next_line(d->line);
    const char *line =
        d->line + strnlen(d->line, (size_t)cmark_node_get_start_column(block) - 1);
    const int last_number = cmark_node_get_end_line(block);

    /* The head is the line above the one with the dashes. */
    int number = d->line_number; /* of `line` */
    int columns = 0;
    sim_text before = {0};
    for (; number < last_number; number++) {
        const char *next = content_of(next_line(line));
        columns = count_columns(next);
        if (columns)
            break;
        sim_text_add(&before, line, (size_t)(next_line(line) - line));
        line = next;
    }
    if (columns && before.len)
        put_part(d, &before, out);
    sim_text_free(&before);
    if (!columns)
        return false;

    const int dashes_number = number + 1;
    const bool has_body = dashes_number < last_number;
    sim_text_format(out, ".. list-table::\n   :header-rows: %d\n\n", has_body);
    for (; number <= last_number; number++) {
        if (number != dashes_number)
            put_row(d, line, columns, out);
        line = content_of(next_line(line));
    }
    return true;
}

/* ---- nested blocks ---- */

static void put_blocks(document *d, cmark_node *parent, int depth, sim_text *out);

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void put_nested(document *d, cmark_node *parent, const char *first, int indent,
                       int depth, sim_text *out)
{
    sim_text inner = {0};
    put_blocks(d, parent, depth + 1, &inner);
    sim_text blanks = sim_text_formatted("%*s", indent, "");
    put_indented(&inner, first, blanks.at, out);
    sim_text_free(&inner);
    sim_text_free(&blanks);
}

/* NOLINTNEXTLINE(misc-no-recursion) */
static void put_list(document *d, cmark_node *list, int depth, sim_text *out)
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
        put_nested(d, item, mark.at, (int)mark.len, depth, out);
    }
    sim_text_free(&mark);
}

/* A heading is a rubric, because a section cannot stand in a list or a fold.  A rule is left
 * out for the same reason.  NOLINTNEXTLINE(misc-no-recursion) */
static void put_blocks(document *d, cmark_node *parent, int depth, sim_text *out)
{
    for (cmark_node *b = cmark_node_first_child(parent); b; b = cmark_node_next(b)) {
        const cmark_node_type type = cmark_node_get_type(b);
        if (type == CMARK_NODE_PARAGRAPH && put_table(d, b, out))
            continue;
        if (type == CMARK_NODE_HEADING)
            put_paragraph(d, b, ".. rubric:: ", "   ", out);
        else if (type == CMARK_NODE_PARAGRAPH)
            put_paragraph(d, b, "", "", out);
        else if (type == CMARK_NODE_LIST && depth < DEPTH_MAX)
            put_list(d, b, depth, out);
        else if (type == CMARK_NODE_BLOCK_QUOTE && depth < DEPTH_MAX)
            put_nested(d, b, "..\n\n   ", 3, depth, out);
        else
            put_verbatim(b, out);
    }
}

void markdown_to_rst(sim_text *out, const char *markdown, const markdown_links *links)
{
    document d = {.links = links, .line = markdown, .line_number = 1};
    for (const char *line = markdown; *line; line = next_line(line))
        if (*content_of(line) == '[' && sim_starts_with(line + strcspn(line, "]\n"), "]:"))
            sim_text_format(&d.definitions, "\n\n%.*s", (int)strcspn(line, "\n"), line);
    cmark_node *root = parse(markdown);
    put_blocks(&d, root, 0, out);
    cmark_node_free(root);
    sim_text_free(&d.definitions);
}

/* As a heading, the line cannot begin a list. */
const char *markdown_plain(const char *line, sim_text *out)
{
    sim_text_clear(out);
    sim_text_format(out, "# %s #", line);
    cmark_node *root = parse(out->at);
    sim_text_clear(out);
    put_plain(root, out);
    cmark_node_free(root);
    return out->at;
}
