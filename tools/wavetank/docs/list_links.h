/* list_links.h - tells the links that Wavetank has put into a list from those of its user.
 *
 * Wavetank links only to its own pages, from the top of the manual.  Such a page may be gone,
 * so a target that is missing counts as one if the map could have sent a page there. */
#ifndef TOOLS_DOCS_LIST_LINKS_H
#define TOOLS_DOCS_LIST_LINKS_H
#include "tools/wavetank/docs/list_owner.h"

typedef struct list_links {
    const char *folder; /* the manual, or OUT */
    const char *place;  /* of the list */
    list_lines given;
} list_links;

/* For a line of the old list, which may be an entry of the navigation.  `is_renewed`: the new
 * list has that line too, apart from its links. */
bool list_links_are_ours(const list_links *list, const char *line, bool is_renewed);
/* Whether the line begins an entry whose page is missing. */
bool list_links_lead_nowhere(const list_links *list, const char *line);

#endif
