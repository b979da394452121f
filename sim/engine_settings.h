/* engine_settings.h - the settings in which an adapter departs from its library's defaults.
 *
 * An engine declares each as a line of text, which may depend on the scenario's options:
 *
 *     TrailingLogs=0
 *     PreVote=true if pre_vote=on
 *     MaxAppendEntries={batch_max} if batch_max!=64
 *
 * Of several lines with one name, the first that applies counts. */
#ifndef SIM_ENGINE_SETTINGS_H
#define SIM_ENGINE_SETTINGS_H
#include "sim/engine.h"
#include "sim/options.h"

/* Returns false if one of the engine's settings is malformed, and then appends the reason. */
bool sim_engine_settings_check(const sim_engine *e, sim_text *mistake);

/* Appends "etcd 3.7.0 with PreVote=true, …".  If `options` is NULL, the settings that depend on
 * them are left out.  The settings must have passed the check. */
void sim_engine_describe(const sim_engine *e, const sim_options *options, sim_text *out);

/* Appends "; the mode 'x' needs Feature=true" for each setting that ends with "if modes=x",
 * where x is on in `options` and is none of the engine's modes. */
void sim_engine_explain_modes(const sim_engine *e, const sim_options *options, sim_text *out);

/* For the name of an assertion or a situation.  It is shown in reports, and is part of causes.
 */
bool sim_library_name_is_valid(const char *name);
#define SIM_LIBRARY_NAME_HINT "A name is one line of printable UTF-8, of 1 to 200 bytes."
/* False, with the reason, if sim_engine.sometimes is too long, or has an invalid or double
 * name. */
bool sim_engine_sometimes_check(const sim_engine *engine, sim_text *mistake);

#endif
