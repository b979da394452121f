/* reached_copy.h - a scenario's own text with the lines that `run --reach` has added. */
#ifndef TOOLS_RUN_REACHED_COPY_H
#define TOOLS_RUN_REACHED_COPY_H
#include "scenarios/search/scripts/reach.h"

/* Appends the text for a file at `path`, from which its includes still lead to the same files.
 * It gets the waivers of `over`. */
void reached_copy_write(const reach_result *found, const scenario_overrides *over,
                        const char *path, sim_text *out);
/* Appends the added lines between their neighbours, with the numbers that they have there. */
void reached_copy_show(const reach_result *found, const scenario_overrides *over, bool colour,
                       sim_text *out);

#endif
