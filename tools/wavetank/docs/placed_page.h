/* placed_page.h - the text of a page in the documentation of another project.
 *
 * Links between pages that are both there are kept, and others become text, so that Sphinx has
 * nothing to warn about.  A picture stands beside its page, by a name that no other one has. */
#ifndef TOOLS_DOCS_PLACED_PAGE_H
#define TOOLS_DOCS_PLACED_PAGE_H
#include "tools/wavetank/io/files.h"

typedef struct placed_page {
    sim_text text;
    files_list pictures; /* below OUT: "svg/elections/x_1.svg" */
    files_list names;    /* of each, beside the page: "elections-x_1.svg" */
    bool has_lost_links;
} placed_page;

/* Appends the new place of a linked page.  False: it is not there. */
typedef bool placed_page_finder(const void *self, const char *place, sim_text *to);

/* `source` is the page in OUT/rst, without its stamp, and `to` its new place. */
placed_page placed_page_make(const char *source, const char *to, placed_page_finder *find,
                             const void *self);
void placed_page_free(placed_page *page);

/* For a picture's path below OUT. */
sim_text placed_page_picture_name(const char *picture);
/* Appends the names of the pictures that a placed page shows. */
void placed_page_pictures(const char *text, files_list *names);

#endif
