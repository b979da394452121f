/* state.c - what applications have applied, and the snapshots that stand for it (thesis 5).
 *
 * A snapshot stands for committed entries, and what was committed at an index never changes: so
 * behind a snapshot every comparison goes on as before. */
#include "sim/checker/inner.h"

#include <inttypes.h>
#include <string.h>

/* ---- applying --------------------------------------------------------------------------- */

SIM_COLD static bool applied_wrongly(sim_check *c, sim_id node, uint64_t index, uint64_t seq)
{
    const check_node *n = &c->at[node];
    const char *name = check_name(c, node);
    if (index > n->commit)
        check_say_one(c, check_seq_of(n->commit_source), node, n->commit,
                      "%s has committed up to index %" PRIu64, name, n->commit);
    else
        check_say_one(c, check_seq_of(n->applied_source), node, n->applied,
                      "%s had applied up to index %" PRIu64, name, n->applied);
    check_say_other(c, seq, index, "%s applied %s index %" PRIu64, name,
                    index > n->commit ? "up to" : "its next entries from", index);
    return check_violated_by(c, node, index > n->commit ? RULE_applies_uncommitted
                                                        : RULE_applies_out_of_order);
}

SIM_COLD static bool states_differ(sim_check *c, sim_id node, uint64_t index,
                                   const check_index *at, uint64_t seq)
{
    check_say_one(c, check_seq_of(at->applied), 0, index,
                  "%s reached one state after index %" PRIu64,
                  check_name(c, check_node_of(at->applied)), index);
    check_say_other(c, seq, index, "%s reached another state after index %" PRIu64,
                    check_name(c, node), index);
    return check_violated(c, RULE_states_differ);
}

static inline bool has_state(sim_check *c, sim_id node, uint64_t index, uint64_t hash,
                             uint64_t seq)
{
    check_index *at = check_index_at(c, index);
    if (!at)
        return true;
    if (!at->applied) {
        at->hash = hash;
        at->applied = check_source_of(seq, node);
    }
    return at->hash == hash || states_differ(c, node, index, at, seq);
}

static inline void set_applied(check_node *n, sim_id node, uint64_t index, uint64_t seq)
{
    n->applied = index;
    n->applied_source = check_source_of(seq, node);
}

bool sim_check_apply(sim_check *c, uint64_t seq, sim_id node, uint64_t from, uint64_t to,
                     const uint64_t *hashes)
{
    check_node *n = &c->at[node];
    if (c->unusual && (c->violated || check_has_discarded(n, to)))
        return c->violated || check_serves_discarded(c, seq, node, "applied them");
    /* What is committed on a node agrees with all others, so the index is enough. */
    if ((from != n->applied + 1 || to > n->commit) &&
        !applied_wrongly(c, node, to > n->commit ? to : from, seq))
        return false;
    set_applied(n, node, to, seq);
    for (uint64_t i = from; hashes && i <= to; i++)
        if (!has_state(c, node, i, hashes[i - from], seq))
            return false;
    return true;
}

bool check_application(sim_check *c, uint64_t seq, sim_id node, const char *wrong)
{
    const check_node *n = &c->at[node];
    if (!wrong)
        return true;
    check_say_one(c, check_seq_of(n->applied_source), node, n->applied,
                  "%s has applied up to index %" PRIu64 ", which must leave a valid state",
                  check_name(c, node), n->applied);
    check_say_other(c, seq, 0, "%s", wrong);
    return check_violated(c, RULE_invalid_state);
}

/* ---- snapshots -------------------------------------------------------------------------- */

/* States what the node's log has at the index, as the first fact. */
static void say_log_at(sim_check *c, sim_id node, uint64_t index)
{
    const check_node *n = &c->at[node];
    if (n->last < index)
        check_say_one(c, n->log_seq, 0, n->last, "the log of %s ended at index %" PRIu64,
                      check_name(c, node), n->last);
    else
        check_say_one(c, n->log_seq, 0, index, "the log of %s has %s", check_name(c, node),
                      check_entry_name(c, index, check_term_at(n, index)));
}

/* A snapshot of an entry that is not committed, or that the node's own log lacks. */
bool check_snapshot_is_wrong(sim_check *c, sim_id node, sim_entry_id p, check_snapshot_use use,
                             uint64_t seq)
{
    static const struct {
        const char *did;
        check_rule empty, conflicting, uncommitted;
    } uses[] = {
        [CHECK_SNAPSHOT_TAKEN] = {"took a snapshot of its own up to", RULE_takes_empty_snapshot,
                                  RULE_takes_conflicting_snapshot,
                                  RULE_takes_uncommitted_snapshot},
        [CHECK_SNAPSHOT_INSTALLED] = {"installed a snapshot up to",
                                      RULE_installs_empty_snapshot,
                                      RULE_installs_conflicting_snapshot,
                                      RULE_installs_uncommitted_snapshot},
        [CHECK_SNAPSHOT_STARTED_ON] = {"started on a snapshot up to", RULE_COUNT,
                                       RULE_starts_on_conflicting_snapshot,
                                       RULE_starts_on_uncommitted_snapshot},
    };
    const check_index *at = check_index_at(c, c->committed);
    check_rule rule = uses[use].uncommitted;
    if (check_is_committed(c, p)) {
        assert(use == CHECK_SNAPSHOT_TAKEN);
        rule = c->at[node].last < p.index ? RULE_takes_snapshot_beyond_log
                                          : RULE_takes_snapshot_unlike_log;
        say_log_at(c, node, p.index);
    } else if (!p.index) {
        rule = uses[use].empty;
        check_say_one(c, 0, 0, 0, "a snapshot stands for at least one entry");
    } else if (p.index <= c->committed) {
        rule = uses[use].conflicting;
        check_say_committed(c, p.index);
    } else {
        check_say_one(c, at ? check_seq_of(at->committed) : 0, 0, c->committed,
                      "no node has committed more than index %" PRIu64, c->committed);
    }
    check_say_other(c, seq, p.index, "%s %s %s", check_name(c, node), uses[use].did,
                    check_entry_name(c, p.index, p.term));
    return check_violated(c, rule);
}

/* The state in it is the one that the node has applied so far, or had at the index `earlier`.
 */
static bool taken(sim_check *c, sim_id node, sim_entry_id p, uint64_t earlier, uint64_t seq)
{
    check_node *n = &c->at[node];
    if (check_has_discarded(n, p.index))
        return check_serves_discarded(c, seq, node, "took a snapshot of them");
    if (!check_is_committed(c, p) || !check_agrees(c, n, p.index))
        return check_snapshot_is_wrong(c, node, p, CHECK_SNAPSHOT_TAKEN, seq);
    if (p.index != n->applied && (p.index != earlier || earlier > n->applied)) {
        check_say_one(c, check_seq_of(n->applied_source), node, n->applied,
                      "%s has applied up to index %" PRIu64, check_name(c, node), n->applied);
        check_say_other(c, seq, p.index, "%s took a snapshot of this state but labeled it %s",
                        check_name(c, node), check_entry_name(c, p.index, p.term));
        return check_violated(c, RULE_snapshot_mislabeled);
    }
    if (p.index > n->base)
        check_log_rebase(n, p, false);
    check_pack_history(c);
    return true;
}

/* An older state takes the place of a newer one. */
static bool rolls_back(sim_check *c, sim_id node, sim_entry_id p, bool keeps_log, uint64_t seq)
{
    const check_node *n = &c->at[node];
    check_say_one(c, check_seq_of(n->commit_source), node, n->commit,
                  "%s had committed up to index %" PRIu64, check_name(c, node), n->commit);
    check_say_other(c, seq, p.index, "%s installed a snapshot up to %s in its place%s",
                    check_name(c, node), check_entry_name(c, p.index, p.term),
                    keeps_log ? ", and only its log keeps the later entries" : "");
    return check_violated(c, RULE_snapshot_rolls_back);
}

/* It keeps entries that stood after a different entry than the snapshot's last. */
static bool keeps_others(sim_check *c, sim_id node, sim_entry_id p, uint64_t seq)
{
    say_log_at(c, node, p.index);
    check_say_other(c, seq, p.index, "%s kept its entries after a snapshot up to %s",
                    check_name(c, node), check_entry_name(c, p.index, p.term));
    return check_violated(c, c->at[node].last < p.index ? RULE_keeps_missing_tail
                                                        : RULE_keeps_conflicting_tail);
}

static bool still_leads(sim_check *c, sim_id node, sim_entry_id p, uint64_t seq)
{
    const check_node *n = &c->at[node];
    check_say_one(c, n->role_seq, node, 0, "%s leads term %" PRIu64, check_name(c, node),
                  check_term_of_rank(c, n->term));
    check_say_other(c, seq, p.index,
                    "%s installed a snapshot up to %s, of a later term, and still leads",
                    check_name(c, node), check_entry_name(c, p.index, p.term));
    return check_violated_by(c, node, RULE_leads_after_later_snapshot);
}

/* A library whose own state machine lags may install a snapshot below its commit index.  It
 * loses nothing if it has applied no later entry, and keeps those that are committed. */
static bool only_catches_up(const check_node *n, const sim_event *arrival)
{
    return arrival->as.snapshot.applied == arrival->as.snapshot.last.index &&
           arrival->state.last.index >= n->commit;
}

/* It came from another node, and the log ends at last now. */
static bool arrived(sim_check *c, sim_id node, sim_entry_id p, sim_entry_id last,
                    const sim_event *event)
{
    check_node *n = &c->at[node];
    const uint64_t seq = event->seq;
    const bool keeps_log = last.index > p.index;
    if (c->loss.seq && !check_is_committed(c, p)) {
        check_inherit_discarded(c, node, p.index,
                                &(sim_entry){.term = check_term_of_rank(c, p.term)}, 1);
        if (check_has_discarded(n, p.index))
            return check_serves_discarded(c, seq, node, "installed them with a snapshot");
    }
    if (!check_is_committed(c, p))
        return check_snapshot_is_wrong(c, node, p, CHECK_SNAPSHOT_INSTALLED, seq);
    if (n->role == SIM_LEADER && n->role_term == n->term &&
        check_term_of_rank(c, p.term) > check_term_of_rank(c, n->term) &&
        !still_leads(c, node, p, seq))
        return false;
    if (p.index < n->commit && !only_catches_up(n, event))
        return rolls_back(c, node, p, keeps_log, seq);
    n->older_snapshot = p.index < n->commit ? p.index : 0;
    if (keeps_log && !check_agrees(c, n, p.index))
        return keeps_others(c, node, p, seq);
    /* What the disk holds is right only up to where the old log was, until it is done; and
     * entries behind the snapshot that agree, but are not kept, are given up (thesis 5.1). */
    uint64_t same = n->last;
    if (!keeps_log) {
        same = n->last < p.index ? n->last : p.index;
        same = check_agrees_up_to(c, n, same < n->base ? same : n->base, same);
    }
    check_note_truncation(n, same + 1);
    if (!check_lower_synced(c, node, same, seq))
        return false;
    if (!keeps_log && n->reported_last > p.index)
        n->reported_last = p.index;
    if (p.index > n->commit)
        n->commit = p.index;
    n->commit_source = check_source_of(seq, node);
    check_log_rebase(n, p, !keeps_log);
    n->log_seq = seq;
    if (!keeps_log)
        n->discarded = (check_discarded){0};
    n->forced.members = (sim_membership){0};
    check_config_find(c, n);
    check_pack_history(c);
    return true;
}

/* A recording may leave a snapshot's hash out, and then it reads as 0. */
static bool lacks_hash(const sim_check *c, const sim_event *snapshot)
{
    return c->without_hashes && !snapshot->as.snapshot.hash;
}

/* One that the application has in its place now: the same once more says nothing new. */
static bool restored(sim_check *c, const sim_event *event)
{
    check_node *n = &c->at[event->node];
    const uint64_t index = event->as.snapshot.last.index, hash = event->as.snapshot.hash;
    const bool goes_back = index < n->applied && index != n->older_snapshot;
    n->older_snapshot = 0;
    if ((goes_back || index > n->commit) && !applied_wrongly(c, event->node, index, event->seq))
        return false;
    set_applied(n, event->node, index, event->seq);
    return (lacks_hash(c, event) || has_state(c, event->node, index, hash, event->seq)) &&
           check_application(c, event->seq, event->node, event->as.snapshot.wrong);
}

static bool unreadable(sim_check *c, const sim_event *event)
{
    check_say_committed(c, event->as.snapshot.last.index);
    check_say_other(c, event->seq, 0,
                    "the application of %s cannot read the snapshot of what is committed up to "
                    "there: %" PRIu64 " bytes",
                    check_name(c, event->node), event->as.snapshot.bytes);
    return check_violated(c, RULE_unreadable_snapshot);
}

bool check_snapshot(sim_check *c, const sim_event *event)
{
    const sim_snapshot_op op = event->as.snapshot.op_id;
    const sim_entry_id p =
        check_rank_committed(c, &c->at[event->node], event->as.snapshot.last);
    if (op == SIM_SNAPSHOT_OP_TAKEN)
        return taken(c, event->node, p, event->as.snapshot.applied, event->seq);
    if (op == SIM_SNAPSHOT_OP_ARRIVED)
        return arrived(c, event->node, p, event->state.last, event) &&
               (!event->as.snapshot.wrong || unreadable(c, event));
    if (op == SIM_SNAPSHOT_OP_INSTALLED || op == SIM_SNAPSHOT_OP_RESTORED)
        return restored(c, event);
    return true; /* a part of one */
}
