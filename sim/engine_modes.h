/* engine_modes.h - modes: other legal ways to use one library (docs/library/engines.md).
 *
 * A list of modes is a text with one blank between its words, as in sim_options.modes. */
#ifndef SIM_ENGINE_MODES_H
#define SIM_ENGINE_MODES_H
#include "sim/base/text.h"
#include "sim/engine.h"

/* Writes the words of the text as a list, and zeros behind it.  Returns what is wrong with the
 * text, or NULL; then out is unchanged. */
const char *sim_modes_parse(const char *text, char out[SIM_MODES_BYTES]);
/* What is wrong with the modes that an engine declares, or NULL. */
const char *sim_modes_check(const sim_engine *e);
/* The mode in which the library runs its own timers: "own_timers", "ticks", or NULL. */
const char *sim_modes_of_own_timers(const sim_engine *e);
/* So that one scenario can compare engines, "own_timers" in the list becomes that mode.  On the
 * built-in core, whose own timers are the simulator's, it is removed. */
void sim_modes_resolve(const sim_engine *e, char list[SIM_MODES_BYTES]);
/* Whether the list has every mode of wanted.  An empty wanted asks for an empty list. */
bool sim_modes_include(const char *list, const char *wanted);
/* Bit i is set if the list has e->modes[i]. */
uint32_t sim_modes_on(const sim_engine *e, const char *list);
/* True if the engine lacks a mode of the list; then why completes "the engine cannot". */
bool sim_modes_lacking(const sim_engine *e, const char *list, sim_text *why);
/* If the list has a word that is no mode of the engine, but a typing slip away from one:
 * appends the word to `slip`, and returns that mode.  Otherwise NULL. */
const char *sim_modes_find_slip(const sim_engine *e, const char *list, sim_text *slip);

#endif
