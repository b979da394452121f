/* outstanding.h - what a cluster has begun and not finished.  The search asks this before it
 * demands progress. */
#ifndef SIM_OUTSTANDING_H
#define SIM_OUTSTANDING_H
#include "sim/sim.h"

/* When the node last changed its role; 0: never. */
sim_us sim_role_since(const sim *t, sim_id node);
/* No further write is durable before this in timed mode, even if `settle` has completed the
 * earlier ones. */
sim_us sim_disk_idle_at(const sim *t, sim_id node);
/* How many syncs of its own files the node has begun that are not done. */
uint64_t sim_pending_syncs(const sim *t, sim_id node);
/* Whether a thread waits for one of them.  It may begin another when that is done. */
bool sim_thread_awaits_sync(const sim *t, sim_id node);
/* When those of them are done that have returned at once; 0: there are none. */
sim_us sim_returned_syncs_end_at(const sim *t, sim_id node);
/* The most syncs that have returned at once in one step of any node so far, and at least 1. */
uint32_t sim_syncs_in_a_row(const sim *t);
/* Whether the node's log is longer than the one on its disk. */
bool sim_log_outgrows_disk(const sim *t, sim_id node);
/* Whether the node has a membership change that is neither answered nor in its log. */
bool sim_change_is_open(const sim *t, sim_id node);
/* Whether the node has committed a change that its library may still apply. */
bool sim_members_are_late(const sim *t, sim_id node);
/* Where changes count when they are applied: the result of the newest that any node has
 * applied, also one that has crashed since.  Else NULL. */
const sim_membership *sim_newest_applied_members(const sim *t);
/* Whether the node was asked to transfer leadership, and has not reported the result. */
bool sim_transfer_is_open(const sim *t, sim_id node);
/* Whether a client with a session has an unanswered request, which it will send again. */
bool sim_client_is_waiting(const sim *t);
/* Whether any node was ever asked for a joint configuration that is left by hand. */
bool sim_asked_to_leave_by_hand(const sim *t);
/* The line of the first `disk n1 error` of which no error has arrived, or 0. */
uint32_t sim_missed_error_line(const sim *t);
/* The line of the first `drop n1 -> c1` that has lost no answer, or 0. */
uint32_t sim_missed_drop_line(const sim *t);
/* A running node whose library's state machine lacks a command that only its snapshot has, or
 * 0. */
sim_id sim_library_lacks_snapshot(const sim *t);
/* Whether a library has not answered a write, although its node has applied that index. */
bool sim_answer_is_owed(const sim *t);

#endif
