/* recoveries.c - restarts on a disk that an operator has wiped, replaced with a backup, or
 * given other members.
 *
 * None of these is a violation by itself, so the node is released from what it had promised.
 * What follows is judged as always: a leader that lacks a committed entry, two leaders of a
 * term, or two entries that are committed at one index. */
#include "sim/base/compare.h"
#include "sim/checker/inner.h"
#include "sim/checker/library.h"

#include <inttypes.h>
#include <string.h>

/* Before the node's log is read.  A *recovery* is a restart from a backup or with forced
 * members; a wipe is none. */
void check_recovery_begin(sim_check *c, const sim_event *restart)
{
    assert(restart->kind == SIM_EVENT_RESTART);
    check_node *n = &c->at[restart->node];
    const char *how = restart->as.lifecycle.how;
    const bool is_wiped = how && strcmp(how, "wiped") == 0;
    const bool is_recovered = restart->as.lifecycle.backup || restart->as.lifecycle.forced;
    if (is_wiped || is_recovered)
        check_disk_damaged(c, n);
    check_loss_replaces_disk(c, restart);
    if (!is_wiped && !is_recovered)
        return;
    if (restart->as.lifecycle.as_spare)
        check_config_start_as_spare(c, n, &restart->state.config);
    else if (is_wiped)
        n->first = c->first;
    n->forced.members = (sim_membership){0};
    n->forced.index = 0;
    n->unrecovered_last = is_recovered ? n->synced : 0;
    n->recovery_seq = is_recovered ? restart->seq : 0;
    if (restart->as.lifecycle.backup) {
        n->reported_term = n->reported_vote_term = 0;
        n->reported_vote = 0;
    }
}

/* After the node's log is read.  It starts in `term`. */
void check_recovery_end(sim_check *c, const sim_event *restart, uint64_t term)
{
    check_node *n = &c->at[restart->node];
    check_loss_restarts(c, restart, term);
    if (restart->as.lifecycle.forced) {
        const sim_membership *members = &restart->state.config;
        n->forced.members = *members;
        n->forced.index = n->last;
        n->forced.committed = c->committed;
        c->forcings.left_out =
            sim_first_nodes(c->nodes) & ~(members->voters | members->learners);
        c->forcings.has_members = true;
        c->forcings.last = sim_max(c->forcings.last, n->last);
    }
    /* Either starts a new cluster, which may use the later terms again (reused_terms.c). */
    if (restart->as.lifecycle.forced || restart->as.lifecycle.accepts_loss)
        check_release_terms(c, restart->seq, term);
}

/* The last committed entry that the node had before its recovery, if it has not got it back. */
static uint64_t missing_index(const sim_check *c, const check_node *n)
{
    const uint64_t had = sim_min(n->unrecovered_last, c->committed);
    return had > n->last ? had : 0;
}

/* The recovered node whose missing entries the library of `node` can have noticed, or 0. */
static sim_id find_shortened_log(const sim_check *c, uint64_t seq, sim_id node)
{
    /* Its own.  But at its start a library has heard from nobody, so it cannot know of the
     * loss. */
    if (seq > c->at[node].start_seq && missing_index(c, &c->at[node]))
        return node;
    if (c->at[node].role != SIM_LEADER)
        return 0;
    /* A leader can learn of a follower's from any message since that one's recovery. */
    for (sim_id id = 1; id <= c->nodes; id++)
        if (missing_index(c, &c->at[id]) && c->at[id].sent_seq > c->at[id].recovery_seq)
            return id;
    return 0;
}

/* A library may stop on purpose when it finds that a recovery has taken committed entries from
 * a log.  Such a stop is reported as a result of the recovery, not as the library's crash. */
bool sim_check_library_stops(sim_check *c, uint64_t seq, sim_id node)
{
    assert(!c->violated);
    const sim_id shortened = find_shortened_log(c, seq, node);
    if (!shortened)
        return true;
    const check_node *n = &c->at[shortened];
    check_say_one(c, n->recovery_seq, shortened, missing_index(c, n),
                  "%s had the committed log up to index %" PRIu64
                  " on its disk, and restarted without all of it",
                  check_name(c, shortened), missing_index(c, n));
    check_say_other(c, seq, 0, "the library of %s stopped while the log of %s ended at %s",
                    check_name(c, node), check_name(c, shortened),
                    check_entry_name(c, n->last, check_last_term(n)));
    return check_violated(c, RULE_stops_over_lost_entries);
}
