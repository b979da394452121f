/* entry_members.h - the members of a configuration entry whose text is a library's own.
 *
 * Some libraries store a change, and not the membership that results from it.  Their adapters
 * cannot report the members, so a trace has `2@1 config "ARABGAMi…"`.  The events around the
 * entry still tell them: the server's `config` event when it adopts the entry, or else the
 * request that made the leader append it.  A library may refuse that request later, or reach it
 * through several entries, so the text says that these members were only requested. */
#ifndef TRACES_MODEL_ENTRY_MEMBERS_H
#define TRACES_MODEL_ENTRY_MEMBERS_H
#include "traces/trace.h"

#define ENTRY_MEMBERS_REQUESTED "(requested)"

/* Appends the members of entry `item` of an APPEND event of the trace: `n1 n2`, between two
 * `quote`s, and then ` (requested)` if no more is known.  False: it appended nothing, because
 * the entry is no configuration, or its own text is the best there is. */
bool entry_members_put(const trace *t, const trace_event *append, uint32_t item,
                       const char *quote, sim_text *out);
/* The same for the entry in a server's log at the model's moment, in double quotes. */
bool entry_members_put_stored(const trace_model *m, sim_id node, sim_entry_id id,
                              sim_text *out);
/* Whether the server that appends this configuration adopts it before it commits it. */
bool entry_members_hold_at_once(const trace *t, const trace_event *append, uint32_t item);

#endif
