/* flat_text.h - a scenario as a list of lines.
 *
 * A flat scenario has its set-up first and one command per line.  Every line ends with a
 * newline.  It has no comments, and no blocks other than `repeat`.  It may begin with its
 * title, which counts as set-up, and may have sections. */
#ifndef SCENARIOS_SEARCH_FLAT_TEXT_H
#define SCENARIOS_SEARCH_FLAT_TEXT_H
#include "sim/base/text.h"
#include "sim/types.h"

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
bool search_line_is_section(const char *line);
bool search_has_sections(const char *text);
/* Removes the first line of each section that has no other. */
void search_drop_empty_sections(sim_text *text);
/* The duration of an `advance` line; 0 for any other line. */
sim_us search_advance_of(const char *line);
void search_write_advance(sim_us duration, sim_text *out);
/* Round durations are whole milliseconds with at most two significant digits.  They are ranked
 * from 0 for 1ms on.  The rank of a duration is that of the first which is not shorter. */
uint32_t search_duration_rank(sim_us duration);
sim_us search_round_duration(uint32_t rank);
/* Appends the text with the option `settle_limit`.  False: it has that already. */
bool search_add_settle_limit(const char *text, unsigned deliveries, sim_text *out);
/* Counts the lines that are not set-up. */
uint32_t search_count_commands(const char *text);
/* Appends a text without blocks, with repeated stretches turned into `repeat` blocks. */
void search_fold_repeats(const char *text, sim_text *out);
/* The N of `cluster N`, or 0 if the nodes have names. */
unsigned search_count_nodes(const char *text);
bool search_line_has_title(const char *line);
/* The highest node that a title names.  The title would be false if that got another name. */
unsigned long search_last_node_in_titles(const search_lines *lines);
/* Appends the line for a cluster without node `gone`, in which the later nodes move down.  A
 * list of nodes loses the name, and any other line that has it is dropped. */
void search_renumber_line(const char *line, unsigned gone, sim_text *out);
/* A stop in a client's call may only delay that call.  If line `at` is a request between a
 * `preempt` and a `proceed`, this replaces `out` by the text that has neither of the two, and
 * the request in the place of the `proceed`. */
bool search_delay_request(const search_lines *lines, size_t at, sim_text *out);
/* Appends the word, a blank and the text in quotes, such that it has no variable. */
void search_write_quoted(const char *word, const char *text, sim_text *out);

#endif
