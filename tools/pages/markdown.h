/* markdown.h - the Markdown of a feature's file, as reStructuredText.
 *
 *     markdown_to_rst(&page, "TCP retransmits **late**.\n\n- the client waits\n");
 *
 * cmark parses it.  Only the elements of its tree become markup, so HTML and directives of
 * reStructuredText stay text.  In a program that was built without cmark, everything does. */
#ifndef TOOLS_PAGES_MARKDOWN_H
#define TOOLS_PAGES_MARKDOWN_H
#include "sim/base/text.h"

extern const bool markdown_is_available;

/* Appends whole blocks, each with an empty line after it. */
void markdown_to_rst(sim_text *out, const char *markdown);
/* Sets `out` to the words of one line without their marks, and returns them. */
const char *markdown_plain(const char *line, sim_text *out);

#endif
