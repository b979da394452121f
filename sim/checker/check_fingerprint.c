/* check_fingerprint.c - hashes all that decides the checker's future verdicts.
 *
 * Event numbers are left out, because they only appear in the text of a violation. */
#include "sim/base/fold.h"
#include "sim/checker/inner.h"

static void fold_entry(uint64_t *hash, const sim_check *c, const check_entry *e)
{
    SIM_FOLD(hash, e->term, e->checksum, e->prev_term, check_node_of(e->written),
             check_is_void(c, e->written, e->term) || check_seq_of(e->written) < c->loss.seq);
}

static void fold_index(uint64_t *hash, const sim_check *c, const check_index *at)
{
    SIM_FOLD(hash, at->committed != 0, at->applied != 0, at->hash, at->effect);
    fold_entry(hash, c, &at->entry);
    for (uint32_t i = at->others; i; i = c->others[i].next)
        fold_entry(hash, c, &c->others[i].entry);
}

static void fold_facts(uint64_t *hash, const sim_check *c, const check_facts *facts)
{
    for (size_t i = 0; i < facts->n; i++) {
        const check_fact *f = &facts->at[i];
        if (f->source && facts == &c->leaders)
            SIM_FOLD(hash, f->number, check_node_of(f->source),
                     check_is_void(c, f->source, f->number),
                     c->at[check_node_of(f->source)].sent_seq < check_seq_of(f->source),
                     c->design.leader_resumes &&
                         check_seq_of(f->source) < c->at[check_node_of(f->source)].start_seq);
        else if (f->source)
            SIM_FOLD(hash, f->number, f->a, facts == &c->reads ? f->b + 1 : 0);
    }
}

static void fold_node(uint64_t *hash, const check_node *n)
{
    SIM_FOLD(hash, n->base, n->last, n->synced, n->truncate_from, n->lost.index, n->lost.term,
             n->disk_damaged, n->voted, n->config.index, n->config_changed,
             n->previous_members.voters, n->previous_members.outgoing, n->term_is_unsaved);
    SIM_FOLD(hash, n->reported_term, n->reported_vote_term, n->reported_vote, n->reported_last,
             n->truncate_term, n->forged_term, n->forged_up_to, n->commit, n->applied);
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
        if (c->at[id].heard.index > c->committed)
            SIM_FOLD(&hash, c->at[id].heard.index, c->at[id].heard.term);
    }
    if (c->forcings.seq)
        SIM_FOLD(&hash, c->forcings.term, c->forcings.last);
    for (size_t i = 0; c->loss.seq && i < c->backups_n; i++)
        SIM_FOLD(&hash, c->backups[i].discarded.first, c->backups[i].discarded.last);
    if (c->loss.seq)
        SIM_FOLD(&hash, c->loss.forgotten, c->forcings.has_members);
    if (c->decided.index > c->committed)
        SIM_FOLD(&hash, c->decided.index, c->decided.term);
    for (uint64_t i = 1; i < c->history_begin && i < CHECK_BEGINNING && c->beginning; i++)
        fold_index(&hash, c, &c->beginning[i]);
    for (uint64_t i = c->history_begin; i < c->history_end; i++)
        fold_index(&hash, c, check_index_at(c, i));
    for (size_t i = 0; i < c->commits_n; i++)
        SIM_FOLD(&hash, c->commits[i].first, c->commits[i].term);
    for (size_t i = 0; i < c->past_n; i++)
        if (c->past[i].last > c->committed)
            SIM_FOLD(&hash, c->past[i].term, c->past[i].last, c->past[i].members.voters,
                     c->past[i].members.outgoing);
    fold_facts(&hash, c, &c->leaders);
    fold_facts(&hash, c, &c->sessions);
    fold_facts(&hash, c, &c->reads);
    if (c->library)
        SIM_FOLD(&hash, check_library_fingerprint(c));
    return hash;
}
