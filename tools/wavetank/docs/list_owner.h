/* list_owner.h - tells whether a page that lists scenarios is Wavetank's, and unchanged.
 *
 * Two branches would conflict in the line of a stamp (io/owner.h), so a list has none.  It has
 * a fixed mark (page_mark.h) instead, and counts as edited if it has a line that Wavetank would
 * not write.  The markers of a conflict in git are no edit.
 *
 * The page of a feature begins with any text.  So its mark has a checksum of that part, which
 * no scenario changes. */
#ifndef TOOLS_DOCS_LIST_OWNER_H
#define TOOLS_DOCS_LIST_OWNER_H
#include "tools/wavetank/docs/page_map.h"
#include "tools/wavetank/io/owner.h"

/* What is known about the lines of an old list. */
typedef struct list_lines {
    const char *fresh; /* the new list, or NULL if there is none */
    /* A line for the description of each page that it may list.  NULL: they may be any text. */
    const char *descriptions;
    bool has_plain_entries; /* some have no link, because the map leaves their pages out */
    /* Both are NULL for a list in OUT. */
    const page_map *map;
    const char *source; /* the new list before the map has changed its links, or NULL */
} list_lines;

void list_put_mark(const char *place, sim_text *text);
/* `path` begins with `folder`. */
files_owner list_owner(const char *folder, const char *path, list_lines lines);

#endif
