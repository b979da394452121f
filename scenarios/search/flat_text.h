/* flat_text.h - flat scenarios, and the round durations that they use.
 *
 * A flat scenario has its set-up first and one command per line.  Every line ends with a
 * newline.  It has no comments, and no blocks other than `repeat`.  It may begin with its
 * title, which counts as set-up, and may have sections.  Whoever needs the parts of its lines
 * uses scenarios/lang/editor.h. */
#ifndef SCENARIOS_SEARCH_FLAT_TEXT_H
#define SCENARIOS_SEARCH_FLAT_TEXT_H
#include "scenarios/lang/editor.h"
#include "scenarios/run/reruns/reruns.h"

/* Points into a text.  at[n] is the end of the text.  Zero is empty; the owner frees `at`. */
typedef struct search_lines {
    const char **at;
    size_t n, capacity;
} search_lines;

/* Replaces the content of `lines` with the lines of `text`. */
void search_lines_split(search_lines *lines, const char *text);
/* Appends the lines from `from` up to, but not including, `to`. */
void search_lines_copy(const search_lines *lines, size_t from, size_t to, sim_text *out);
/* Whether the line sets the cluster up, as opposed to moving it. */
bool search_line_is_setup(const char *line);
/* Removes the first line of each section that has no other. */
void search_drop_empty_sections(sim_text *text);
/* The duration of an `advance` line; 0 for any other line. */
sim_us search_advance_of(const scenario_parsed_line *line);
void search_write_advance(sim_us duration, sim_text *out);
/* Round durations are whole milliseconds with at most two significant digits.  They are ranked
 * from 0 for 1ms on.  The rank of a duration is that of the first which is not shorter. */
uint32_t search_duration_rank(sim_us duration);
sim_us search_round_duration(uint32_t rank);
/* Appends the text with the option `settle_limit`.  False: it has that already. */
bool search_add_settle_limit(const char *text, unsigned deliveries, sim_text *out);
/* Adds these rules to the option `waive` (sim/checker/waivers.h). */
void search_add_waivers(sim_text *text, uint64_t waived);
bool search_sets_seed(const scenario_parsed_line *line);
/* Appends the text with a `seed` line at the end of its set-up, in the place of any other. */
void search_write_with_seed(const char *text, uint64_t seed, sim_text *out);
/* The seeds from 1 on, without a text's own. */
static inline uint64_t search_other_seed(uint64_t own, uint32_t index)
{
    return rerun_seed_besides(own, index);
}
/* Counts the lines that are not set-up. */
uint32_t search_count_commands(const char *text);
/* Appends a text without blocks, with repeated stretches turned into `repeat` blocks. */
void search_fold_repeats(const char *text, sim_text *out);
/* Appends the word, a blank and the text in quotes, such that it has no variable. */
void search_write_quoted(const char *word, const char *text, sim_text *out);

bool search_uses_builds(const char *flat);

#endif
