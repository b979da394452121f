/* rst.h - reStructuredText that any Sphinx reads: texts of others are never markup in it.
 *
 * A place is where a page stands below the folder of pages, without its ending:
 * "elections/split".  Links go from place to place and are relative, so that the folder can
 * stand anywhere. */
#ifndef TOOLS_PAGES_RST_H
#define TOOLS_PAGES_RST_H
#include "sim/base/text.h"

/* One paragraph or several, with their lines as they are. */
void rst_text(sim_text *out, const char *s);
/* On one line: what it has of newlines becomes blanks. */
void rst_line(sim_text *out, const char *s);
/* The same in the middle of a line. */
void rst_words(sim_text *out, const char *s);
/* The value of a directive's option, such as `:alt:`, is not parsed, so it gets no escapes. */
void rst_option_value(sim_text *out, const char *s);
/* Writes the first sentence, at most one paragraph, on one line. Returns the rest of s. */
const char *rst_first_sentence(sim_text *out, const char *s);
void rst_heading(sim_text *out, const char *s, char underline);
void rst_literal(sim_text *out, const char *s); /* ``as it is`` */
/* A link to the page at another place. */
void rst_link(sim_text *out, const char *from, const char *to, const char *text);
/* From a place to a path that is seen from the folder of pages: "../svg/x.svg". */
void rst_path(sim_text *out, const char *from, const char *to);
/* Appends a path of an image or a link without its escapes. */
void rst_path_read(sim_text *out, const char *markup, size_t len);
/* A cell of a csv-table, which holds reStructuredText; first: without a comma before. */
void rst_cell(sim_text *out, const char *markup, bool first);
/* What is between is shown by a click, and always in formats that know no clicks. */
void rst_fold_begin(sim_text *out, const char *summary);
void rst_fold_end(sim_text *out);
/* A scenario in colours, which are those that the site has for code. */
void rst_scenario(sim_text *out, const char *text, size_t len);
/* What rst_scenario() needs, once a page. */
void rst_roles(sim_text *out);

/* Removes the blanks at the ends of lines, and empty lines at the end, as a commit hook would. */
void rst_tidy(sim_text *page);

#endif
