/* library_fields.h - how a scenario sets a field of a library's own configuration.
 *
 *     sim_explain_field(engine, "CommitTimeout", &out);
 *     // CommitTimeout of hashicorp/raft is set by 'option heartbeat'. …
 *
 * The fields of hashicorp/raft and etcd raft are in a table, which docs/library/settings.md
 * repeats.  For any other engine, its `settings` (engine_settings.h) give the answer. */
#ifndef SIM_LIBRARY_FIELDS_H
#define SIM_LIBRARY_FIELDS_H
#include "sim/base/text.h"
#include "sim/engine.h"

/* Appends sentences about the field, without a newline.  False: no such field is known. */
bool sim_explain_field(const sim_engine *e, const char *field, sim_text *out);

#endif
