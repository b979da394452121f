/* check_fingerprint.c - hashes what the checker remembers, as a part of a state's fingerprint.
 *
 * States of a run whose fingerprints are equal count as the same.  Event numbers are left out,
 * because two ways to one state number their events differently.  Where a verdict depends on
 * which of two events came first, that order is hashed instead.  Some state is hashed only
 * while it can matter, such as that of a loss. */
#include "sim/base/fold.h"
#include "sim/checker/inner.h"

/* After data was lost, a log may hold an earlier entry with this index and term.  trace_log()
 * in losses.c tells them apart by whether the entry was written after the log's last change. */
static void fold_older_logs(uint64_t *hash, const sim_check *c, uint64_t index,
                            uint64_t written)
{
    for (sim_id id = 1; id <= c->nodes; id++)
        SIM_FOLD(hash, c->at[id].last >= index && c->at[id].log_seq < written);
    for (size_t i = 0; i < c->backups_n; i++)
        SIM_FOLD(hash, c->backups[i].end.index >= index && c->backups[i].seq < written);
}

static void fold_entry(uint64_t *hash, const sim_check *c, uint64_t index, const check_entry *e)
{
    /* A loss may have given up any entry that was written before it (losses.c).  All of those
     * are hashed as released. */
    const bool precedes_loss = check_seq_of(e->written) < c->loss.seq;
    const check_standing standing =
        precedes_loss ? CHECK_RELEASED : check_entry_standing(c, index, e, /*rival=*/0);
    SIM_FOLD(hash, e->term, e->checksum, e->prev_term, check_node_of(e->written), standing);
    if (c->design.leader_resumes) /* see died_in_crash() in log.c */
        SIM_FOLD(hash, check_seq_of(e->written) <= c->at[check_node_of(e->written)].start_seq);
    if (c->has_lost_data || c->loss.seq)
        fold_older_logs(hash, c, index, check_seq_of(e->written));
}

static void fold_index(uint64_t *hash, const sim_check *c, uint64_t index)
{
    const check_index *at = check_index_at(c, index);
    SIM_FOLD(hash, at->committed != 0, at->applied != 0, at->hash, at->effect);
    fold_entry(hash, c, index, &at->entry);
    for (uint32_t i = at->others; i; i = c->others[i].next)
        fold_entry(hash, c, index, &c->others[i].entry);
}

/* Hashes what decides whether the leader's term may be led again (reused_terms.c): by the same
 * node or by another, now or after a restart that is still to come. */
static uint64_t hash_leader(const sim_check *c, const check_leader *leader)
{
    const uint64_t elected = check_seq_of(leader->elected);
    const sim_id node = check_node_of(leader->elected);
    const check_node *n = &c->at[node];
    const bool has_sent_nothing = n->sent_seq < elected;
    const bool is_unheard_sole_voter = leader->needed_no_vote && n->heard_seq < elected;
    /* It may resume then, and a further restart no longer makes this leadership void. */
    const bool has_restarted =
        (c->design.leader_resumes || has_sent_nothing) && elected < n->start_seq;
    /* After a commit, an `ok` to a client shows that it has led; see sim_check_response(). */
    const bool may_be_heard_by_client = (is_unheard_sole_voter || c->releases_n) &&
                                        check_seq_of(n->commit_source) > n->role_seq;
    /* An operator's recovery excuses only what the leader did before it. */
    const uint64_t recovery = c->releases_n ? c->releases[c->releases_n - 1].seq : UINT64_MAX;
    const bool acted_after_recovery =
        n->heard_seq > recovery || check_seq_of(n->commit_source) > recovery;
    uint64_t hash = 0;
    SIM_FOLD(&hash, leader->term, node, check_leader_standing(c, leader, /*rival=*/node),
             check_leader_standing(c, leader, /*rival=*/0), has_sent_nothing,
             is_unheard_sole_voter, has_restarted, may_be_heard_by_client,
             acted_after_recovery);
    return hash;
}

/* A sum, because the order of a map's items depends on its past. */
static uint64_t hash_maps(const sim_check *c)
{
    uint64_t sum = 0;
    for (const check_leader *leader = NULL; (leader = sim_map_next(&c->leaders, leader));)
        sum += hash_leader(c, leader);
    for (const check_newest_request *it = NULL; (it = sim_map_next(&c->sessions, it));) {
        uint64_t hash = 0;
        SIM_FOLD(&hash, it->session, it->serial);
        if (c->loss.seq)
            SIM_FOLD(&hash, it->highest_serial);
        sum += hash;
    }
    for (const check_uncompared_request *it = NULL;
         (it = sim_map_next(&c->loss.requests, it));) {
        uint64_t hash = 0;
        SIM_FOLD(&hash, it->index, it->known.effect);
        sum += hash;
    }
    for (const check_open_read *read = NULL; (read = sim_map_next(&c->reads, read));) {
        uint64_t hash = 0;
        SIM_FOLD(&hash, read->request, read->committed, read->answered);
        sum += hash;
    }
    return sum;
}

static void fold_node(uint64_t *hash, const check_node *n)
{
    SIM_FOLD(hash, n->base, n->last, n->synced, n->truncate_from, n->lost.index, n->lost.term,
             n->disk_damaged, n->voted, n->config.index, n->config_changed,
             n->previous_members.voters, n->previous_members.outgoing, n->term_is_unsaved);
    SIM_FOLD(hash, n->reported_term, n->reported_vote_term, n->reported_vote, n->reported_last,
             n->truncate_term, n->forged_term, n->forged_up_to, n->commit, n->applied);
    if (n->fallen_commit.index > n->commit)
        SIM_FOLD(hash, n->fallen_commit.index);
    if (n->recovery_seq)
        SIM_FOLD(hash, n->forced.members.voters, n->forced.index, n->forced.committed,
                 n->unrecovered_last, n->sent_seq > n->recovery_seq);
    if (n->discarded.first)
        SIM_FOLD(hash, n->discarded.first, n->discarded.last, n->discarded.is_inherited);
    for (size_t i = 0; i < n->runs_n; i++)
        SIM_FOLD(hash, n->runs[i].first, n->runs[i].term);
    for (size_t i = 0; i < n->truncations_n; i++)
        SIM_FOLD(hash, n->truncations[i].write, n->truncations[i].from,
                 n->truncations[i].end.term);
}

uint64_t sim_check_fingerprint(const sim_check *c)
{
    uint64_t hash = 0;
    SIM_FOLD(&hash, c->committed, c->history_begin, c->members.voters, c->members.outgoing,
             c->members.learners, c->deferred != NULL, c->answered);
    for (uint32_t id = 1; id <= c->nodes; id++) {
        fold_node(&hash, &c->at[id]);
        if (c->loss.seq)
            SIM_FOLD(&hash, c->at[id].dropped);
        if (c->at[id].heard.index > c->committed)
            SIM_FOLD(&hash, c->at[id].heard.index, c->at[id].heard.term);
    }
    for (size_t i = 0; i < c->releases_n; i++)
        SIM_FOLD(&hash, c->releases[i].term, c->forcings.last);
    if (c->loss.seq) {
        for (size_t i = 0; i < c->backups_n; i++)
            SIM_FOLD(&hash, c->backups[i].discarded.first, c->backups[i].discarded.last);
        SIM_FOLD(&hash, c->loss.forgotten, c->loss.regained.index, c->loss.regained.term,
                 c->forcings.has_members, c->loss.committed_then);
    }
    for (size_t i = 0; i < c->early_answers_n; i++)
        SIM_FOLD(&hash, c->early_answers[i].entry.index, c->early_answers[i].entry.term,
                 c->loss.seq > c->early_answers[i].seq);
    if (c->decided.index > c->committed)
        SIM_FOLD(&hash, c->decided.index, c->decided.term);
    for (uint64_t i = c->history_begin; i < check_history_end(c); i++)
        fold_index(&hash, c, i);
    for (size_t i = 0; i < c->commits_n; i++)
        SIM_FOLD(&hash, c->commits[i].first, c->commits[i].term);
    for (size_t i = 0; i < c->past_n; i++)
        if (c->past[i].last > c->committed)
            SIM_FOLD(&hash, c->past[i].term, c->past[i].last, c->past[i].members.voters,
                     c->past[i].members.outgoing);
    SIM_FOLD(&hash, hash_maps(c));
    if (c->library)
        SIM_FOLD(&hash, check_library_fingerprint(c));
    return hash;
}
