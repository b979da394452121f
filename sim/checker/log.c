/* log.c - what nodes write to their logs and take back: Log Matching and Leader Append-Only. */
#include "sim/base/compare.h"
#include "sim/checker/inner.h"

#include <inttypes.h>

/* ---- Log Matching ----------------------------------------------------------------------- */

/* Another log has this index and term already, with something else. */
SIM_COLD static bool logs_differ(sim_check *c, sim_id node, uint64_t index,
                                 const check_entry *first, const check_entry *mine,
                                 bool is_forgotten)
{
    const sim_id other = check_node_of(first->written);
    check_say_one(c, check_seq_of(first->written), other, index, "%s wrote %s to its log",
                  check_name(c, other), check_entry_name(c, index, first->term));
    check_say_other(c, check_seq_of(mine->written), index, "%s wrote %s %s",
                    check_name(c, node), check_entry_name(c, index, mine->term),
                    first->checksum != mine->checksum ? "with different content"
                                                      : "after a different entry");
    const check_rule rule = first->checksum != mine->checksum ? RULE_entry_content_differs
                                                              : RULE_entry_prefix_differs;
    return is_forgotten ? check_reuses_forgotten(c, node, rule) : check_violated(c, rule);
}

/* A leader that resumes writes again where a crash took an entry that no other log has.  If a
 * message still carries the old one, that is reported when a follower appends it. */
static bool died_in_crash(const sim_check *c, sim_id node, uint64_t index, const check_entry *e)
{
    const sim_entry_id entry = {index, e->term};
    return c->design.leader_resumes && check_node_of(e->written) == node &&
           check_seq_of(e->written) <= c->at[node].start_seq && !check_is_committed(c, entry) &&
           !check_another_log_has(c, node, entry);
}

/* After a loss, only the committed entries keep their indexes and terms to themselves. */
static bool is_given_up(const sim_check *c, const check_index *at, const check_entry *e)
{
    return check_seq_of(e->written) < c->loss.seq && !(at->committed && e == &at->entry);
}

SIM_COLD static bool is_same_entry(sim_check *c, check_index *at, sim_id node, uint64_t index,
                                   const check_entry *mine)
{
    check_entry *first = check_entry_at(c, index, mine->term);
    if (!first)
        first = check_entry_add(c, at, mine->term);
    /* Among forgotten entries, the terms of a restored log are only guessed. */
    const bool is_prev_unknown = c->loss.forgotten && index - 1 <= c->loss.forgotten;
    const bool same = first->checksum == mine->checksum &&
                      (first->prev_term == mine->prev_term || is_prev_unknown);
    if (first->written && !same && !is_given_up(c, at, first) &&
        !died_in_crash(c, node, index, first)) {
        const check_standing standing =
            at->committed ? CHECK_COUNTS : check_entry_standing(c, index, first, node);
        if (standing == CHECK_COUNTS)
            return logs_differ(c, node, index, first, mine, false);
        if (standing == CHECK_FORGOTTEN && !logs_differ(c, node, index, first, mine, true))
            return false;
    }
    if (first->written && !same)
        check_config_remove(c, index, mine->term);
    if (!first->written || !same)
        *first = *mine;
    return true;
}

static inline bool add_entry(sim_check *c, sim_id node, uint64_t index, const check_entry *mine)
{
    check_index *at = check_index_need(c, index);
    if (!at)
        return true; /* it lies before history_begin */
    if (!at->entry.written) {
        at->entry = *mine;
        return true;
    }
    return (at->entry.term == mine->term && at->entry.checksum == mine->checksum &&
            at->entry.prev_term == mine->prev_term) ||
           is_same_entry(c, at, node, index, mine);
}

SIM_COLD static bool leaves_gap(sim_check *c, sim_id node, uint64_t first, uint64_t seq)
{
    check_say_one(c, c->at[node].log_seq, 0, c->at[node].last,
                  "the log of %s ended at index %" PRIu64, check_name(c, node),
                  c->at[node].last);
    check_say_other(c, seq, first, "%s wrote its next entry at index %" PRIu64,
                    check_name(c, node), first);
    return check_violated(c, RULE_gap_in_log);
}

SIM_INLINE bool append(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                       const sim_entry *entries, uint32_t n, bool ranked)
{
    check_node *me = &c->at[node];
    if (index > me->last + 1)
        return leaves_gap(c, node, index, seq);
    /* Writing over entries is cutting them off first. */
    if (index <= me->last && !check_truncate(c, seq, node, index))
        return false;
    check_entry mine = {.prev_term = check_last_term(me),
                        .written = check_source_of(seq, node)};
    me->log_seq = seq;
    for (uint32_t i = 0; i < n; i++) {
        mine.term = ranked ? check_rank_of_appended(c, node, &entries[i]) : entries[i].term;
        mine.checksum = entries[i].checksum;
        if (mine.term != mine.prev_term)
            check_log_add_run(c, me, me->last + 1, mine.term);
        me->last++;
        if (!add_entry(c, node, me->last, &mine))
            return false;
        if (entries[i].kind == SIM_ENTRY_CONFIG &&
            !check_config_append(c, node, me->last, &entries[i], seq))
            return false;
        mine.prev_term = mine.term;
    }
    if (c->without_disks)
        me->synced = me->last;
    return true;
}

/* What follows a discarded entry is no part of the history, and is not compared with it. */
static void append_after_discarded(sim_check *c, uint64_t seq, sim_id node,
                                   const sim_entry *entries, uint32_t n)
{
    check_node *me = &c->at[node];
    me->log_seq = seq;
    for (uint32_t i = 0; i < n; i++) {
        if (entries[i].term != check_term_of_rank(c, check_last_term(me)))
            check_log_add_run(c, me, me->last + 1, check_rank(c, entries[i].term, 0));
        me->last++;
    }
    me->config.forgotten = true;
}

SIM_COLD static bool append_unusual(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                                    const sim_entry *entries, uint32_t n)
{
    if (c->violated)
        return true;
    if (check_has_discarded(&c->at[node], index - 1) && index <= c->at[node].last + 1) {
        if (!check_truncate(c, seq, node, index))
            return false;
        append_after_discarded(c, seq, node, entries, n);
        return true;
    }
    const bool well = append(c, seq, node, index, entries, n, c->design.leaders_ordered_by_node);
    if (c->loss.seq)
        check_inherit_discarded(c, node, index, entries, n);
    return well;
}

bool sim_check_append(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                      const sim_entry *entries, uint32_t n)
{
    return c->unusual ? append_unusual(c, seq, node, index, entries, n)
                      : append(c, seq, node, index, entries, n, false);
}

/* The log that a node shows ends where its writes ended. */
bool check_log_end(sim_check *c, const sim_event *event)
{
    const check_node *n = &c->at[event->node];
    if (!(event->state.changed & SIM_STATE_LAST))
        return true;
    const sim_entry_id shown = check_rank_logged(c, n, event->state.last);
    if (shown.index == n->last && shown.term == check_last_term(n))
        return true;
    const char *name = check_name(c, event->node);
    check_say_one(c, n->log_seq, 0, n->last, "what %s wrote to its log ends at %s", name,
                  check_entry_name(c, n->last, check_last_term(n)));
    check_say_other(c, event->seq, shown.index, "the log of %s ends at %s", name,
                    check_entry_name(c, shown.index, shown.term));
    return check_violated(c, RULE_log_differs_from_writes);
}

/* ---- truncations ------------------------------------------------------------------------ */

/* A node that knows an entry to be committed must never cut it off. */
static bool truncates_committed(sim_check *c, sim_id node, uint64_t from, uint64_t seq)
{
    const check_node *n = &c->at[node];
    const check_commit had =
        from <= n->commit ? (check_commit){n->commit, n->commit_source} : n->fallen_commit;
    check_say_one(
        c, check_seq_of(had.source), node, had.index, "%s had committed up to %s",
        check_name(c, node),
        check_entry_name(c, had.index,
                         check_term_at(n, had.index > n->base ? had.index : n->base)));
    check_say_other(c, seq, from, "%s truncated its log from index %" PRIu64 " on",
                    check_name(c, node), from);
    return check_violated_by(c, node, RULE_truncates_committed);
}

static bool leader_truncates(sim_check *c, sim_id node, uint64_t from, uint64_t seq)
{
    const check_node *n = &c->at[node];
    check_say_one(c, n->role_seq, node, 0, "%s leads term %" PRIu64, check_name(c, node),
                  check_term_of_rank(c, n->term));
    check_say_other(c, seq, from, "%s truncated its own log from index %" PRIu64 " on",
                    check_name(c, node), from);
    return check_violated_by(c, node, RULE_leader_truncates);
}

bool check_truncate(sim_check *c, uint64_t seq, sim_id node, uint64_t from)
{
    check_node *n = &c->at[node];
    if (from > n->last)
        return true;
    if (from <= n->discarded.first && from > n->commit)
        n->discarded = (check_discarded){0};
    if (from <= sim_max(n->commit, n->fallen_commit.index) &&
        !truncates_committed(c, node, from, seq))
        return false;
    if (n->role == SIM_LEADER && n->role_term == n->term &&
        !leader_truncates(c, node, from, seq))
        return false;
    if (from <= n->base)
        from = n->base + 1; /* what a snapshot stands for cannot be cut off */
    check_note_truncation(n, from);
    n->truncate_term = n->term;
    /* What is gone from the log may stay on disk for a while; it is not counted on any more.  A
     * node that made up a quorum never truncates, so that costs nothing. */
    const bool well = check_lower_synced(c, node, from - 1, seq);
    check_log_truncate(n, from - 1);
    n->log_seq = seq;
    if (n->reported_last > n->last)
        n->reported_last = n->last;
    check_config_find(c, n);
    return well;
}
