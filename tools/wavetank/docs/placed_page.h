/* placed_page.h - the text of a page in the documentation of another project.
 *
 * Links between pages that are both there are kept, and others become text, so that Sphinx has
 * nothing to warn about.  A picture stands beside its page, by a name that no other one has. */
#ifndef TOOLS_DOCS_PLACED_PAGE_H
#define TOOLS_DOCS_PLACED_PAGE_H
#include "tools/wavetank/docs/page_map.h"

typedef struct placed_page {
    sim_text text;
    files_list pictures; /* below OUT: "svg/elections/x_1.svg" */
    files_list names;    /* of each, beside the page: "elections-x_1.svg" */
} placed_page;

/* `source` is the page in OUT/rst, without its stamp, and `to` its new place.  `places` are
 * those of all pages. */
placed_page placed_page_make(const char *source, const char *to, const page_map *map,
                             const files_list *places);
void placed_page_free(placed_page *page);

/* Appends a comment with the place that the page had in OUT/rst. */
void placed_page_mark(const char *place, sim_text *text);
/* Reads that comment.  False: the text has none. */
bool placed_page_place(const char *text, sim_text *place);
/* Appends the names of the pictures that a placed page shows. */
void placed_page_pictures(const char *text, files_list *names);

#endif
