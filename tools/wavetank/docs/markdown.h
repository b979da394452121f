/* markdown.h - the Markdown of a feature's file, as reStructuredText.
 *
 *     markdown_to_rst(&page, "TCP retransmits **late**.\n\n- the client waits\n", NULL);
 *
 * cmark parses it.  Only the elements of its tree become markup, so HTML and directives of
 * reStructuredText stay text. */
#ifndef TOOLS_DOCS_MARKDOWN_H
#define TOOLS_DOCS_MARKDOWN_H
#include "sim/base/text.h"

typedef struct markdown_links {
    const char *from; /* the place of the page (rst.h) */
    /* Sets `place` to the page of a file such as "../ops/stop.md".  False: it has none. */
    bool (*find)(const void *self, const char *file, sim_text *place);
    const void *self;
} markdown_links;

/* Appends whole blocks, each with an empty line after it.  A link to a heading is plain text,
 * and so is one to a Markdown file if `links` is NULL or does not find it. */
void markdown_to_rst(sim_text *out, const char *markdown, const markdown_links *links);
/* Sets `out` to the words of one line without their marks, and returns them. */
const char *markdown_plain(const char *line, sim_text *out);

#endif
