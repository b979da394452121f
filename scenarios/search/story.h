/* story.h - writes a failing scenario with a title and sections that say what happens.
 *
 *     scenario "After a restart, n2 votes for two candidates in one term"
 *     cluster 2
 *
 *     section "Set-up: n1 campaigns, n2 campaigns"
 *     …
 *     section "Fault: n2 crashes and restarts"
 *     …
 *     section "Failure: n2 votes for two candidates in one term"
 *
 * A title or sections that the text has already are kept. */
#ifndef SCENARIOS_SEARCH_STORY_H
#define SCENARIOS_SEARCH_STORY_H
#include "scenarios/lang/scenario.h"
#include "scenarios/search/outline.h"

/* Appends the story of a flat text.  The outline is that of the text's run, and must name a
 * failure.  Here the text may also have comments, blank lines and indented commands. */
void search_write_story(const char *text, const search_outline *outline, sim_text *out);
/* Appends the `scenario` line that a story with this outline gets. */
void search_write_title(const search_outline *outline, sim_text *out);

/* Like scenario_flatten(), with the title and the sections of the scenario's author.  If it is
 * a finding, those that search_write_story() has made are left out. */
void search_flatten_with_titles(const scenario *s, bool is_finding, sim_text *out);

#endif
