/* page_mark.h - the comment at the end of a list, and of each page in another manual.
 *
 *     .. wavetank's page: elections/split
 *        scenario: "../scenarios/elections/split.scenario"
 *        entry: {"title":"A split vote","result":"passed",…}
 *
 * The first line has the page's place in OUT/rst.  The page of a run also says which scenario
 * it shows, seen from the manual, and what the lists say about it.  So a command can tell
 * whether the scenario is gone, and can list the pages of scenarios that it was not given. */
#ifndef TOOLS_DOCS_PAGE_MARK_H
#define TOOLS_DOCS_PAGE_MARK_H
#include "sim/base/text.h"

#include <jansson.h>

#define PAGE_MARK "\n.. wavetank's page: "

typedef struct page_mark {
    sim_text place;    /* empty: the text has no mark */
    sim_text scenario; /* empty for a stored trace, and in a page of 0.16.0 */
    json_t *entry;     /* a part of the run's metadata; NULL in a page of 0.16.0 */
} page_mark;

/* `scenario` and `entry` may be NULL. */
void page_mark_put(const char *place, const char *scenario, const json_t *entry,
                   sim_text *text);
page_mark page_mark_read(const char *text);
void page_mark_free(page_mark *mark);

#endif
