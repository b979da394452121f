/* restart.c - nodes that crash, and what they come back with: term, vote and log are those of
 * their disk (thesis 3.8). */
#include "sim/checker/inner.h"
#include "sim/checker/midlife.h"

#include <inttypes.h>

void check_crash(sim_check *c, sim_id node)
{
    check_node *n = &c->at[node];
    check_leadership_ends(c, n);
    n->crashed = true;
    n->role = SIM_FOLLOWER;
}

/* The log as it was on disk: what it cut off before the disk did comes back, and what the disk
 * had not done is gone.  Each entry names the one before it. */
static void read_log(const sim_check *c, check_node *n, sim_entry_id snapshot,
                     sim_entry_id last)
{
    if (snapshot.index == n->base && last.index <= n->last &&
        last.term == check_term_at(n, last.index)) {
        check_log_truncate(n, last.index);
        return;
    }
    n->runs_n = 0;
    uint64_t term = last.term;
    for (uint64_t i = last.index; i > snapshot.index; i--) {
        const check_entry *e = check_entry_at(c, i, term);
        if (!e) { /* nobody knows it: as if all before it were of this term */
            check_log_add_run(c, n, snapshot.index + 1, term);
            break;
        }
        if (e->prev_term != term || i - 1 == snapshot.index)
            check_log_add_run(c, n, i, term);
        term = e->prev_term;
    }
    check_log_add_run(c, n, snapshot.index, snapshot.term);
    for (size_t low = 0, high = n->runs_n - 1; low < high; low++, high--) {
        const check_run first = n->runs[low];
        n->runs[low] = n->runs[high];
        n->runs[high] = first;
    }
    n->base = snapshot.index;
    n->last = last.index;
}

/* What a node has acknowledged counts for a majority, now or later: a crash must not take of it
 * what is committed (thesis 3.8). */
static bool holds_still(sim_check *c, const sim_event *restart)
{
    const sim_id node = restart->node;
    check_node *n = &c->at[node];
    /* A truncation that the library had no time to show would have released it. */
    if (restart->as.lifecycle.replacing && n->reported_last > n->last && n->commit <= n->last)
        n->reported_last = n->last;
    const uint64_t high = n->reported_last < c->committed ? n->reported_last : c->committed;
    if (high <= n->last)
        return true;
    check_say_one(c, n->reported_last_seq, node, n->reported_last,
                  "%s told %s that it holds the log up to index %" PRIu64
                  ", which is committed up to %" PRIu64,
                  check_name(c, node), check_name(c, n->reported_last_to), n->reported_last,
                  c->committed);
    check_say_other(c, restart->seq, n->last, "%s restarted with a log that %s %s",
                    check_name(c, node),
                    restart->as.lifecycle.loaded_last.index ? "has other entries after" : "ends at",
                    check_entry_name(c, n->last, check_last_term(n)));
    return check_violated_by(c, node, RULE_restart_loses_acknowledged);
}

static bool knows_its_term(sim_check *c, sim_id node, uint64_t term, uint64_t seq)
{
    const check_node *n = &c->at[node];
    if (term >= n->reported_term)
        return true;
    const uint64_t told = check_term_of_rank(c, n->reported_term);
    const sim_id vote = check_node_of_rank(c, term);
    if (told == check_term_of_rank(c, term)) {
        check_say_one(c, check_seq_of(n->reported_term_source), node, 0,
                      "%s told others that it supports %s in term %" PRIu64,
                      check_name(c, node),
                      check_name(c, check_node_of_rank(c, n->reported_term)), told);
        check_say_other(c, seq, 0, "%s restarted in that term with %s%s", check_name(c, node),
                        vote ? "its vote for the lower node " : "no vote",
                        vote ? check_name(c, vote) : "");
        return check_violated_by(c, node, RULE_restart_lowers_vote);
    }
    check_say_one(c, check_seq_of(n->reported_term_source), node, 0,
                  "%s told others of term %" PRIu64, check_name(c, node), told);
    check_say_other(c, seq, 0, "%s restarted in term %" PRIu64, check_name(c, node),
                    check_term_of_rank(c, term));
    return check_violated_by(c, node, RULE_restart_loses_term);
}

static bool starts_on_snapshot(sim_check *c, sim_id node, sim_entry_id p, uint64_t seq)
{
    if (check_has_discarded(&c->at[node], p.index))
        return check_serves_discarded(c, seq, node, "started with a state that includes them");
    return !p.index || check_is_committed(c, p) ||
           check_snapshot_is_wrong(c, node, p, CHECK_SNAPSHOT_STARTED_ON, seq);
}

/* Who lost its disk to an operator may have lost its term with it (wiped). */
static void forget_reported(check_node *n, uint64_t term)
{
    if (!term)
        n->reported_term = n->reported_vote = 0;
    if (n->reported_last > n->last)
        n->reported_last = n->last;
    n->disk_damaged = false;
}

static void start(check_node *n, const sim_state *s, uint64_t seq, sim_id node)
{
    n->crashed = false;
    n->role = SIM_FOLLOWER;
    n->start_seq = seq;
    n->start_term = n->term = s->term;
    n->term_is_unsaved = false;
    n->term_source = n->commit_source = n->applied_source = check_source_of(seq, node);
    n->commit = s->commit;
    n->fallen_commit.index = 0;
    n->applied = s->applied;
    n->voted = n->reported_vote_term == s->term ? n->reported_vote : 0;
    n->voted_source = n->reported_vote_source;
    n->truncations_n = 0;
    n->truncate_from = 0;
    if (s->config.voters) /* else a recording does not say it */
        n->active_members = s->config;
}

/* The event has its whole state. */
bool check_restart(sim_check *c, const sim_event *event)
{
    const sim_id node = event->node;
    check_node *n = &c->at[node];
    sim_state ranked = event->state;
    ranked.term = check_rank(c, ranked.term, ranked.vote);
    const sim_state *s = &ranked;
    const sim_entry_id snapshot = s->changed & SIM_STATE_SNAPSHOT
                                      ? check_rank_committed(c, n, s->snapshot)
                                      : (sim_entry_id){0};
    const sim_entry_id last =
        s->last.index > snapshot.index ? check_last_at_restart(c, event) : snapshot;
    check_recovery_begin(c, event);
    if (!starts_on_snapshot(c, node, snapshot, event->seq) ||
        !check_lower_synced(c, node, last.index, event->seq))
        return false;
    check_review_leaderships(c, event, s->term, last);
    read_log(c, n, snapshot, last);
    n->synced = n->last;
    if (n->disk_damaged)
        forget_reported(n, s->term);
    check_recovery_end(c, event, s->term);
    n->log_seq = event->seq;
    if (!knows_its_term(c, node, s->term, event->seq) || !holds_still(c, event))
        return false;
    start(n, s, event->seq, node);
    check_config_find(c, n);
    return check_uses_log_config(c, node, event->seq) &&
           check_vote(c, event->seq, node, s->vote);
}

/* ---- nodes that started before the recording did ------------------------------------------
 */

void sim_check_begin_after(sim_check *c, uint64_t older)
{
    assert(!c->history.n);
    c->history_begin = older + 1;
    c->configs_forgotten = older > 0;
}

void sim_check_assume_past(sim_check *c, sim_event *event, uint64_t older, uint32_t unknown)
{
    check_node *n = &c->at[event->node];
    sim_state *s = &event->state;
    if (event->kind == SIM_EVENT_RESTART && !(s->changed & SIM_STATE_TERM))
        s->term = check_term_of_rank(c, n->reported_term);
    if (event->kind == SIM_EVENT_APPLY && older && unknown & SIM_STATE_APPLIED)
        n->applied = event->as.apply.from - 1;
    if (event->kind == SIM_EVENT_SEND && event->as.message.claim.kind == SIM_CLAIM_HOLDS &&
        event->as.message.claim.last < older) /* the terms of these entries are only guessed */
        event->as.message.claim = (sim_claim){0};
    uint64_t committed = s->commit > s->snapshot.index ? s->commit : s->snapshot.index;
    if (event->kind == SIM_EVENT_APPLY && unknown & SIM_STATE_COMMIT &&
        event->as.apply.to <= older && event->as.apply.to <= n->last)
        committed = n->commit = event->as.apply.to;
    if (event->kind == SIM_EVENT_SNAPSHOT)
        committed = event->as.snapshot.last.index;
    committed = committed < older ? committed : older;
    if (committed <= c->committed)
        return;
    /* It was committed in the node's term at the latest, so only later leaders must have it. */
    const uint64_t shown = check_rank(c, s->term, (sim_id)c->nodes);
    const uint64_t term = shown > n->term ? shown : n->term;
    if (!c->commits_n || c->commits[c->commits_n - 1].term < term) {
        if (c->commits_n == c->commits_capacity)
            c->commits = sim_pool_grow(c->pool, c->commits, &c->commits_capacity,
                                       c->commits_n + 1, sizeof *c->commits);
        c->commits[c->commits_n++] = (check_run){c->committed + 1, term};
    }
    c->committed = committed;
}
