/* core.h - Wavetank's Raft, changed so that a configuration may count later than its append.
 *
 * raft/ uses the newest configuration in its log.  An engine that only claimed to use an older
 * one would be lying, and could rightly be accused.  So core.c compiles the same sources with a
 * limit: the configuration in force is the newest one up to core_members_limit().
 *
 * That is safe under the rules that server.c keeps: a server campaigns and votes only with all
 * changes that it can know of, a leader begins a change only when the last one is in force, and
 * the commit of a change is saved no later than the entry of the next. */
#ifndef STYLES_CORE_H
#define STYLES_CORE_H
#include "raft/server.h"

/* Defined by the caller. */
raft_index core_members_limit(const raft *r);

/* Whether the newest configuration of the log is in force. */
bool core_uses_newest_members(const raft *r);
/* Whether core_update_members() has something to do. */
bool core_members_are_outdated(const raft *r);

/* Each of these is a step, like raft_step(). */
const raft_effects *core_update_members(raft *r);
const raft_effects *core_learn_commit(raft *r, raft_index commit);
/* A leader appends a configuration that changes nothing.  DONE follows for the ticket. */
const raft_effects *core_append_void_change(raft *r, uint64_t ticket);

#endif
