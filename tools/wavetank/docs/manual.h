/* manual.h - the pages that are in another project's manual before a command changes it.
 *
 * Several trees of scenarios may share a manual, and a command may be given only one file.  So
 * the page of a run that is not among the command's own is either gone with its scenario, or
 * kept. */
#ifndef TOOLS_DOCS_MANUAL_H
#define TOOLS_DOCS_MANUAL_H
#include "tools/wavetank/docs/page_mark.h"
#include "tools/wavetank/docs/pages.h"

typedef enum manual_role {
    MANUAL_OTHER, /* a user's page or copy, or the legend */
    MANUAL_LIST,
    MANUAL_RENEWED, /* the page of a run that this command has too */
    MANUAL_GONE,
    MANUAL_KEPT,
} manual_role;

typedef struct manual_page {
    const char *path;
    sim_text to; /* the same below the manual, without its ending */
    sim_text text;
    page_mark mark;
    manual_role role;
} manual_page;

typedef struct manual {
    files_list paths;
    manual_page *at;
    size_t n, capacity;
} manual;

/* Reads all pages below the folders of the map. */
manual manual_read(const pages_placement *job, const page_map *map);
void manual_free(manual *m);
/* A file that cannot be read is empty.  Writing it reports the reason. */
sim_text manual_read_text(const char *path);

/* NULL: there is no such page. */
const manual_page *manual_find_kept(const manual *m, const char *place);
/* Whether a list has a link to a page in that role. */
bool manual_lists(const manual *m, const manual_page *list, manual_role role);

/* The path that leads from the manual to a file, such as "../scenarios/a.scenario". */
sim_text manual_path_to(const char *into, const char *file);
/* The reverse, as a path from the root. */
sim_text manual_follow(const char *into, const char *path);

#endif
