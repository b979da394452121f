/* recoveries.c - restarts on a disk that an operator has wiped, replaced with a backup, or
 * given other members.
 *
 * None of these is a violation by itself, so the node is released from what it had promised.
 * What follows is judged as always: a leader that lacks a committed entry, two leaders of a
 * term, or two entries that are committed at one index. */
#include "sim/checker/inner.h"
#include "sim/checker/library.h"

#include <inttypes.h>
#include <string.h>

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

void check_recovery_end(sim_check *c, const sim_event *restart, uint64_t term)
{
    check_node *n = &c->at[restart->node];
    check_loss_restarts(c, restart, term);
    if (restart->as.lifecycle.forced) {
        c->forcings.left_out = sim_first_nodes(c->nodes) &
                               ~(restart->state.config.voters | restart->state.config.learners);
        n->forced.members = restart->state.config;
        n->forced.index = n->last;
        n->forced.committed = c->committed;
        c->forcings.has_members = true;
    } else if (!restart->as.lifecycle.accepts_loss) {
        return;
    }
    if (restart->as.lifecycle.forced && n->last > c->forcings.last)
        c->forcings.last = n->last;
    check_release_terms(c, restart->seq, term);
}

/* The last committed entry that the node had before its recovery, if it has not got it back. */
static uint64_t missing_index(const sim_check *c, const check_node *n)
{
    const uint64_t had =
        n->unrecovered_last < c->committed ? n->unrecovered_last : c->committed;
    return had > n->last ? had : 0;
}

bool sim_check_library_stops(sim_check *c, uint64_t seq, sim_id node)
{
    assert(!c->violated);
    /* At its start a library has heard from nobody, so it cannot know of the loss. */
    sim_id loser = seq > c->at[node].start_seq && missing_index(c, &c->at[node]) ? node : 0;
    for (sim_id id = 1; !loser && c->at[node].role == SIM_LEADER && id <= c->nodes; id++)
        if (missing_index(c, &c->at[id]) && c->at[id].sent_seq > c->at[id].recovery_seq)
            loser = id;
    if (!loser)
        return true;
    const check_node *n = &c->at[loser];
    check_say_one(c, n->recovery_seq, loser, missing_index(c, n),
                  "%s had the committed log up to index %" PRIu64
                  " on its disk, and restarted without all of it",
                  check_name(c, loser), missing_index(c, n));
    check_say_other(c, seq, 0, "the library of %s stopped while the log of %s ended at %s",
                    check_name(c, node), check_name(c, loser),
                    check_entry_name(c, n->last, check_last_term(n)));
    return check_violated(c, RULE_stops_over_lost_entries);
}
