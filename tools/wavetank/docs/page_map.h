/* page_map.h - the file wavetank.map, which assigns pages to folders of another project.
 *
 *     # page or pattern   folder
 *     elections/?*        raft/elections
 *     legend              "my docs"
 */
#ifndef TOOLS_DOCS_PAGE_MAP_H
#define TOOLS_DOCS_PAGE_MAP_H
#include "tools/wavetank/io/files.h"

typedef struct page_map {
    files_list patterns, folders; /* one of each for every rule */
} page_map;

/* Reads the rules. Prints an error for each malformed line, and a warning for each line that
 * fits none of the pages. False after an error. Call page_map_free() in either case. */
[[nodiscard]] bool page_map_read(const char *path, const files_list *pages, page_map *out);

/* Appends the path that the first fitting rule gives the page. False if no rule fits. */
bool page_map_find(const page_map *map, const char *page, sim_text *out);

void page_map_free(page_map *map);

#endif
