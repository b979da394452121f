/* server.c - the life of a server, and the one way to change each part of it. */
#include "raft/raft.h"

#include <string.h>

#include "raft/alloc.h"
#include "raft/server.h"

enum { EFFECTS_MIN = 8 };

/* Is a bug planted that changes the vote within a term? */
static inline bool may_change_vote(const raft_bugs *b)
{
    return RAFT_BUG_IS_IN(*b, VOTE_TWICE) || RAFT_BUG_IS_IN(*b, VOTE_CLEARED_ON_STEP_DOWN) ||
           RAFT_BUG_IS_IN(*b, PRE_VOTE_CLEARS_VOTE) ||
           RAFT_BUG_IS_IN(*b, SOLE_VOTER_KEEPS_TERM) ||
           RAFT_BUG_IS_IN(*b, SNAPSHOT_CLEARS_VOTE);
}

static void check_config(const raft_config *c)
{
    assert(c->id >= 1 && c->id <= RAFT_SERVERS_MAX);
    assert(c->election_min > 0 && c->election_max >= c->election_min);
    assert(c->heartbeat > 0);
    assert(c->batch_max >= 1 && c->batch_max <= RAFT_BATCH_MAX);
    assert(c->pipeline_max >= 1 && c->pipeline_max <= RAFT_PIPELINE_MAX);
    assert((c->first.voters & c->first.learners) == 0);
}

/* Each peer's ring is a slice of one block. */
static void hand_out_rings(raft *r)
{
    for (uint32_t i = 0; i < r->peers_n; i++) {
        r->peers[i].ring = r->rings + (size_t)i * r->config.pipeline_max;
        r->peers[i].ring_size = r->config.pipeline_max;
    }
}

void raft_make_room(raft *r, raft_id id)
{
    if (id <= r->peers_n)
        return;
    const size_t each = r->config.pipeline_max;
    const raft_memory *memory = &r->config.memory;
    r->peers = raft_alloc(memory, r->peers, r->peers_n, id, sizeof *r->peers);
    r->rings = raft_alloc(memory, r->rings, r->peers_n * each, id * each, sizeof *r->rings);
    memset(&r->peers[r->peers_n], 0, (id - r->peers_n) * sizeof *r->peers);
    r->peers_n = id;
    hand_out_rings(r);
}

raft *raft_new(const raft_config *config)
{
    check_config(config);
    raft *r = raft_alloc(&config->memory, NULL, 0, 1, sizeof *r);
    *r = (raft){.config = *config, .id = config->id, .conf = config->first};
    r->log.memory = r->configs.memory = &r->config.memory;
    if (!RAFT_PLANTED_BUGS)
        r->config.bugs = (raft_bugs){{0}};
    r->role = RAFT_FOLLOWER;
    r->log.limit = config->log_max;
    r->hard_at = RAFT_NO_EFFECT;
    raft_history_begin(&r->configs, 0, &r->conf);
    raft_make_room(r, raft_set_highest(raft_configuration_members(&r->conf)));
    raft_make_room(r, r->id);
    return r;
}

void raft_free(raft *r)
{
    if (!r)
        return;
    const raft_memory memory = r->config.memory;
    raft_log_free(&r->log);
    raft_history_free(&r->configs);
    for (raft_kept_bytes *k = r->kept, *next; k; k = next) {
        next = k->next;
        raft_alloc(&memory, k, 1, 0, sizeof *k);
    }
    raft_alloc(&memory, r->reads.at, r->reads.capacity, 0, sizeof *r->reads.at);
    raft_alloc(&memory, r->peers, r->peers_n, 0, sizeof *r->peers);
    raft_alloc(&memory, r->rings, (uint64_t)r->peers_n * r->config.pipeline_max, 0,
               sizeof *r->rings);
    raft_alloc(&memory, r->fx.at, r->fx.capacity, 0, sizeof *r->fx.at);
    raft_alloc(&memory, r, 1, 0, sizeof *r);
}

const uint8_t *raft_keep(raft *r, const uint8_t bytes[RAFT_CONFIGURATION_BYTES])
{
    if (r->config.keep)
        return r->config.keep(r->config.keep_self, bytes, RAFT_CONFIGURATION_BYTES);
    raft_kept_bytes *k = raft_alloc(&r->config.memory, NULL, 0, 1, sizeof *k);
    k->next = r->kept;
    memcpy(k->bytes, bytes, sizeof k->bytes);
    r->kept = k;
    return k->bytes;
}

void raft_more_effects(raft *r)
{
    const uint32_t before = r->fx.capacity;
    r->fx.capacity = before ? 2 * before : EFFECTS_MIN;
    r->fx.at =
        raft_alloc(&r->config.memory, r->fx.at, before, r->fx.capacity, sizeof *r->fx.at);
}

void raft_ignore(raft *r, const char *why)
{
    raft_emit(r, RAFT_FX_IGNORED)->as.ignored = why;
}

/* Practice: refusals by name, with the leader's (thesis 6.2), so that a client knows what to
 * do next.  Scenario: commands/redirect_at_a_follower. */
void raft_refuse(raft *r, uint64_t ticket, raft_refusal why)
{
    raft_effect *e = raft_emit(r, RAFT_FX_REFUSE);
    e->as.refuse.ticket = ticket;
    e->as.refuse.why = why;
    e->as.refuse.leader = r->leader;
}

raft_refusal raft_not_leading(const raft *r)
{
    return r->leader != 0 ? RAFT_REFUSED_NOT_LEADER : RAFT_REFUSED_NO_LEADER_YET;
}

/* Thesis 3.8: what a message says must survive a crash, so it waits for the writes before it.
 * Scenarios: elections/vote_waits_for_the_disk, log/crash_between_append_and_sync. */
raft_msg *raft_send(raft *r, raft_msg_kind kind, raft_id to, bool after_writes)
{
    assert(to != r->id && to != 0);
    r->hard_at = RAFT_NO_EFFECT; /* this message depends on what was written before it */
    raft_effect *e = raft_emit(r, RAFT_FX_SEND);
    e->as.send.after_writes =
        (after_writes || r->term_not_durable) && !RAFT_BUG(r, REPLY_BEFORE_DURABLE);
    e->as.send.why = NULL;
    raft_msg *m = &e->as.send.msg;
    /* Nearly all traffic is appends and their answers: who sends one sets every member. */
    if (kind != RAFT_MSG_APPEND_ENTRIES && kind != RAFT_MSG_APPEND_ENTRIES_REPLY)
        *m = (raft_msg){0};
    m->kind = (uint8_t)kind;
    m->from = r->id;
    m->to = to;
    m->term = r->term;
    return m;
}

/* Thesis 3.9: the core counts no ticks, it asks for timers, and who has a clock sets them.
 * Scenario: elections/fast_clock_stands_first. */
void raft_arm(raft *r, raft_timer timer)
{
    r->arm |= (uint8_t)(1U << timer);
    r->disarm &= (uint8_t) ~(1U << timer);
}

void raft_disarm(raft *r, raft_timer timer)
{
    r->disarm |= (uint8_t)(1U << timer);
    r->arm &= (uint8_t) ~(1U << timer);
}

/* A change is told once, before all that depends on it (thesis 3.8).  A vote that follows
 * a new term within the step, before anything was sent, is the same write.
 * Scenario: elections/vote_survives_a_crash. */
void raft_set_hard_state(raft *r, raft_term term, raft_id vote)
{
    assert(term > r->term || (term == r->term && (r->vote == 0 || r->vote == vote)) ||
           may_change_vote(&r->config.bugs));
    if (term == r->term && vote == r->vote)
        return;
    r->term = term;
    r->vote = vote;
    r->voted = vote != 0;
    if (r->hard_at == RAFT_NO_EFFECT) {
        raft_emit(r, RAFT_FX_HARD_STATE);
        r->hard_at = r->fx.n - 1;
    }
    raft_effect *e = &r->fx.at[r->hard_at];
    e->as.hard_state.term = RAFT_BUG(r, TERM_NOT_DURABLE) ? r->boot_term : term;
    e->as.hard_state.vote = RAFT_BUG(r, VOTE_NOT_DURABLE) ? 0 : vote;
}

/* A leader can send entries and then append one in the same step, as when a new server has
 * caught up.  If the log has moved for that entry, those messages point to freed memory. */
static void follow_moved_log(raft *r)
{
    for (uint32_t i = 0; i < r->fx.n; i++) {
        raft_msg *m = &r->fx.at[i].as.send.msg;
        if (r->fx.at[i].kind == RAFT_FX_SEND && m->kind == RAFT_MSG_APPEND_ENTRIES &&
            m->as.append.n > 0)
            m->as.append.entries = raft_log_entry(&r->log, m->as.append.prev.index + 1);
    }
}

void raft_log_grow(raft *r, const raft_entry *entries, uint32_t n)
{
    assert(!r->grew); /* effects of this step point into the log, it must not move */
    assert(n > 0 && entries[n - 1].term <= r->term);
    r->grew = true;
    r->hard_at = RAFT_NO_EFFECT;
    const raft_index first = raft_log_last_index(&r->log) + 1;
    const uint64_t capacity = r->log.capacity;
    raft_log_append(&r->log, entries, n);
    if (r->log.capacity != capacity)
        follow_moved_log(r);
    raft_effect *e = raft_emit(r, RAFT_FX_APPEND);
    e->as.append.first = first;
    e->as.append.at = raft_log_entry(&r->log, first);
    e->as.append.n = n;
    raft_configs_grow(r, first, n);
}

void raft_log_cut(raft *r, raft_index from)
{
    assert(from > r->commit || RAFT_BUG(r, ROLLS_BACK_COMMITTED)); /* thesis 3.6.3 */
    /* Leader Append-Only (thesis 3.5, fig. 3.2) */
    assert(r->role != RAFT_LEADER || RAFT_BUG(r, LEADER_DROPS));
    assert(!r->grew);
    r->hard_at = RAFT_NO_EFFECT;
    raft_log_truncate(&r->log, from);
    if (r->stable >= from)
        r->stable = from - 1;
    raft_emit(r, RAFT_FX_TRUNCATE)->as.truncate = from;
    raft_configs_cut(r, from);
}

void raft_log_reset_to_snapshot(raft *r, raft_entry_id last, const raft_configuration *c,
                                bool keeps_log)
{
    if (keeps_log) {
        raft_log_compact(&r->log, last.index);
        raft_history_compact(&r->configs, last.index);
        return;
    }
    raft_log_rebase(&r->log, last);
    raft_history_begin(&r->configs, last.index, c);
    if (r->stable > last.index)
        r->stable = last.index;
}

void raft_set_commit(raft *r, raft_index commit)
{
    assert(commit > r->commit && commit <= raft_log_last_index(&r->log));
    r->commit = commit;
    raft_emit(r, RAFT_FX_COMMIT)->as.commit = commit;
    if (RAFT_BUG(r, CONFIG_AT_COMMIT_ONLY))
        raft_configure(r, "committed");
}
