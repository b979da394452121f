/* native_fingerprint.c - hashes all state of our own core that outlives a step.
 *
 * A field that is missing here makes the search through every order merge different states. */
#include "raft/server.h"
#include "sim/base/fold.h"
#include "sim/fingerprint.h"

static void fold_configuration(uint64_t *hash, const raft_configuration *c)
{
    SIM_FOLD(hash, c->voters, c->outgoing, c->learners, c->manual_leave);
}

static void fold_log(uint64_t *hash, const raft *r)
{
    SIM_FOLD(hash, r->log.base.index, r->log.base.term, r->snapshot.last.index, r->snapshot.n,
             r->snapshot_held, r->arriving.last.index, r->arriving.last.term, r->arriving.term,
             r->arriving.total, r->arriving.next);
    for (uint64_t i = 0; i < r->log.n; i++)
        SIM_FOLD(hash, r->log.at[i].term, r->log.at[i].checksum);
    fold_configuration(hash, &r->snapshot.configuration);
}

static void fold_membership(uint64_t *hash, const raft *r)
{
    for (uint32_t i = 0; i < r->configs.n; i++) {
        SIM_FOLD(hash, r->configs.at[i].index);
        fold_configuration(hash, &r->configs.at[i].c);
    }
    fold_configuration(hash, &r->conf);
    fold_configuration(hash, &r->change.wanted);
    SIM_FOLD(hash, r->conf_at, r->targets, r->left_out.index, r->left_out.term,
             r->change.joining, r->change.ticket, r->change.round, r->change.until,
             r->change.began, r->change.asked, r->change.at, r->change.has_ticket);
}

static void fold_reads(uint64_t *hash, const raft_reads *reads)
{
    SIM_FOLD(hash, reads->round, reads->confirmed, reads->timed, reads->lease_at, reads->lease,
             reads->lease_over, reads->asked_at);
    for (uint32_t i = 0; i < reads->n; i++)
        SIM_FOLD(hash, reads->at[i].ticket, reads->at[i].round, reads->at[i].index,
                 reads->at[i].from);
    if (reads->round)
        sim_fold(hash, reads->sent_at, RAFT_ROUNDS_KEPT);
}

static void fold_progress(uint64_t *hash, const raft_progress *p)
{
    SIM_FOLD(hash, p->match, p->next, p->round, p->snapshot, p->offset, p->refusals, p->state,
             p->probing, p->denied);
    for (uint32_t i = 0; i < p->ring_n; i++) {
        const raft_in_flight *sent = &p->ring[(p->ring_head + i) % p->ring_size];
        SIM_FOLD(hash, sent->last, sent->bytes);
    }
}

uint64_t sim_native_fingerprint(const void *server)
{
    const raft *r = *(raft *const *)server; /* the first member of native.c's server */
    uint64_t hash = 0;
    const bool leads = r->role == RAFT_LEADER;
    SIM_FOLD(&hash, r->term, r->vote, r->leader, r->role, r->commit, r->term_start, r->stable,
             r->now, r->promised_until, r->app_failed, r->term_not_durable);
    SIM_FOLD(&hash, r->yes, r->no, r->question, r->boot_term, r->led, r->armed, r->transfer.to,
             r->transfer.handed_to, r->transfer.told,
             leads && r->config.check_quorum ? r->active : 0);
    fold_log(&hash, r);
    fold_membership(&hash, r);
    fold_reads(&hash, &r->reads);
    /* A new leader resets what it knows of its peers, except when it heard their votes.  Only
     * the disruption guard and the wait for a joining server read these times. */
    const raft_set timed =
        r->config.disruption_guard ? (leads ? r->targets : r->yes) : r->change.joining;
    for (raft_id id = 1; id <= r->peers_n; id++) {
        if (raft_set_has(timed, id))
            SIM_FOLD(&hash, r->peers[id - 1].heard_at);
        if (leads)
            fold_progress(&hash, &r->peers[id - 1]);
    }
    return hash;
}
