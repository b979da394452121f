/* pages.h - runs as pages: reStructuredText that any Sphinx builds, below OUT/rst.
 *
 *     pages p = {.out = "out", .features = registry};
 *     pages_use(&p);                     // before scenarios run
 *     outputs_want(&made, &pages_rst);   // then each trace leaves its page
 *     pages_list all = ...;
 *     pages_shared(&p, &all, write, self);
 *
 *     rst.c      markup                    page.c    the page of one run
 *     shared.c   features, matrix, legend  place.c   into the documentation of others
 *     markdown.c the texts of features     results.c what a run has shown
 *
 * A run's page is made of its trace, the shared ones of the metadata of all: nothing runs for
 * them, so pages that did not change cost nothing. */
#ifndef TOOLS_PAGES_PAGES_H
#define TOOLS_PAGES_PAGES_H
#include "features/feature.h"
#include "tools/wavetank/docs/page_map.h"
#include "tools/wavetank/run/outputs.h"

#include <jansson.h>

typedef struct pages {
    const char *out;                  /* pictures stand in OUT/svg */
    const feature_registry *features; /* or NULL */
    const char *playground;           /* the address of a playground; or NULL */
    const char *place;                /* of the page that is next; NULL: as its trace says */
    const page_map *map;              /* of the manual for which lists are made; or NULL */
} pages;

/* OUT/rst/NAME.rst.  What it needs besides the trace is what pages_use() was given. */
extern const outputs_export pages_rst;
void pages_use(const pages *p);
/* Whether the page of a run is there, with its metadata and every picture that it shows. */
bool pages_is_whole(const pages *p, const char *place);

/* ---- shared pages (shared.c) ------------------------------------------------------------ */

/* With this comment, the page of a run under load keeps its outage for the index.  The metadata
 * cannot have it, because `wavetank run` writes those without reading the events. */
#define PAGES_OUTAGE "\n.. outage: "
/* It begins the last part of the index, which a copy in another manual leaves out. */
#define PAGES_NAVIGATION "\n.. toctree::\n"

typedef struct pages_run { /* what the metadata of one run say */
    const char *name;      /* also its place */
    json_t *metadata;
    const char *scenario;  /* its path; NULL for a stored trace */
    bool has_picture;      /* logs/NAME.svg */
} pages_run;

typedef struct pages_list {
    pages_run *at;
    size_t n, capacity;
} pages_list;

/* Adds a run by OUT/metadata/NAME.json, and the file of its scenario.  False when that is not there. */
bool pages_add(const pages *p, const char *name, const char *file, pages_list *list);
void pages_list_free(pages_list *list);
/* All that the lists need of a run's metadata, with the summaries of its features. */
json_t *pages_entry(const pages *p, const pages_run *run);
/* Append lines that lists have: one that describes a run, and the title of FOLDER/index. */
void pages_put_description(const json_t *metadata, sim_text *out);
void pages_put_folder_heading(const char *place, sim_text *out);

/* Calls write with each shared page: index, an overview for each folder, features, matrix,
 * legend.  Stops when it returns false. */
typedef bool pages_write(void *self, const char *place, const sim_text *page);
bool pages_shared(const pages *p, const pages_list *list, pages_write *write, void *self);

/* Whether a shared page has this place, so that the page of a run cannot have it. */
bool pages_is_shared(const pages *p, const char *place);
/* Whether it is a shared page that lists scenarios. */
bool pages_is_list(const pages *p, const char *place);

/* ---- elsewhere (place.c) ---------------------------------------------------------------- */

typedef struct pages_placement {
    const pages *pages;
    const char *into, *map;     /* map: NULL for wavetank.map there */
    const files_list *places;   /* of all pages */
    const pages_list *runs;
    const files_list *folders;  /* of scenarios, that the command was given */
    bool only_compares, quiet;
} pages_placement;

/* Copies pages and their pictures into another documentation tree, as the map says, and removes
 * the pages that are gone.  It prints what it has changed, or would change.  Returns the exit
 * code. */
int pages_place(const pages_placement *placement);

#endif
