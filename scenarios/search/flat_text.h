/* flat_text.h - a scenario as a list of lines.
 *
 * A flat scenario has its set-up first and one command per line.  Every line ends with a
 * newline.  It has no comments, and no blocks other than `repeat`. */
#ifndef SCENARIOS_SEARCH_FLAT_TEXT_H
#define SCENARIOS_SEARCH_FLAT_TEXT_H
#include "sim/base/text.h"

/* Points into a text.  at[n] is the end of the text.  Zero is empty; the owner frees `at`. */
typedef struct search_lines {
    const char **at;
    size_t n, capacity;
} search_lines;

/* Replaces the content of `lines` with the lines of `text`. */
void search_lines_split(search_lines *lines, const char *text);
/* Appends the lines from `from` up to, but not including, `to`. */
void search_lines_copy(const search_lines *lines, size_t from, size_t to, sim_text *out);
/* Whether the line's first word is one of the space-separated `words`. */
bool search_line_is(const char *line, const char *words);
/* Whether the line sets the cluster up, as opposed to moving it. */
bool search_line_is_setup(const char *line);
/* Counts the lines that are not set-up. */
uint32_t search_count_commands(const char *text);
/* Appends a text without blocks, with repeated stretches turned into `repeat` blocks. */
void search_fold_repeats(const char *text, sim_text *out);

#endif
