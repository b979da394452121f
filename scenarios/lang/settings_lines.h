/* settings_lines.h - writes the settings of a run into its scenario, which then repeats the run
 * by itself.  Every scenario that Wavetank writes gets them here.
 *
 * After `run --engine ./mine.so --seed 4 --option pre_vote=on`:
 *
 *     cluster 3                   cluster 3
 *     seed 7          becomes     engine mine
 *     elect n1                    option pre_vote on
 *                                 seed 4
 *                                 elect n1
 *
 * The `engine` line has a name, and no command: only --engine starts a program. */
#ifndef SCENARIOS_LANG_SETTINGS_LINES_H
#define SCENARIOS_LANG_SETTINGS_LINES_H
#include "scenarios/lang/outline.h"

typedef struct scenario_settings {
    const char *engine; /* a name, which a blank and a version may follow; or NULL */
    scenario_overrides over;
    /* Knows the bugs and waivers of included files.  Without options, it may be NULL. */
    const scenario *parsed;
} scenario_settings;

/* Those of a run of this scenario. */
scenario_settings scenario_settings_of(const scenario *s, const scenario_overrides *over);
/* Appends the text with the settings.  A text that has them already does not change. */
void scenario_write_with_settings(const char *text, const scenario_settings *settings,
                                  sim_text *out);
/* Appends the set-up commands, with the seed, bugs and options of the overrides. */
void scenario_write_setup(const scenario *s, const scenario_overrides *over, sim_text *out);

/* The parts of scenario_write_with_settings(), for a caller that tracks line numbers. */
bool scenario_settings_replace(const scenario_settings *settings, const scenario_line *line);
/* Appends the new lines, and returns the number of the line that they follow; 0: none. */
uint32_t scenario_settings_lines(const scenario_settings *settings,
                                 const scenario_outline *outline, sim_text *out);

#endif
