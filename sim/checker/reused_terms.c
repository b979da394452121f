/* reused_terms.c - when a term may have a second leader, and an index and term a second entry.
 *
 * For example, n1 wins term 1 with the vote of n2, and is wiped.  It has forgotten that term,
 * but n2 has heard of it.  So if n3 now wins term 1, Election Safety is violated.
 *
 * A crash, a wipe or a restore erases a node's memory, but not what happened.  There are three
 * exceptions, each with a predicate below, and with its legal and its illegal case in
 * sim/test/check_excuses.c. */
#include "sim/base/compare.h"
#include "sim/checker/inner.h"
#include "sim/quorum.h"

static uint64_t elected_at(const check_leader *leader)
{
    return check_seq_of(leader->elected);
}

/* ---- the exceptions ---------------------------------------------------------------------- */

static bool another_log_has_term(const sim_check *c, sim_id node, uint64_t term)
{
    for (sim_id id = 1; id <= c->nodes; id++)
        for (size_t i = 0; i < c->at[id].runs_n; i++)
            if (id != node && c->at[id].runs[i].term == term)
                return true;
    return false;
}

/* A sole voter elects itself before its term is on its disk.  If it loses that term before any
 * node has got a message from it, or any client an `ok` after its first commit, it may lead the
 * term again.  A recording may lack the messages, so the logs count too. */
static bool was_never_heard(const sim_check *c, const check_leader *leader)
{
    const sim_id node = check_node_of(leader->elected);
    return leader->needed_no_vote && c->at[node].heard_seq < elected_at(leader) &&
           !another_log_has_term(c, node, leader->term);
}

/* A leader whose first write fails may crash before it has sent anything.  Nothing shows that
 * it was elected, so it can go on as a candidate of that term.  A recording without messages
 * has no sent_seq. */
static bool left_nothing_behind(const check_node *n, const check_leader *leader,
                                uint64_t saved_term, sim_entry_id on_disk)
{
    const uint64_t term = leader->term;
    const bool has_lost_a_write = saved_term < term || check_last_term(n) == term;
    const bool disk_has_no_entry = on_disk.term < term && !n->disk_damaged;
    const bool has_sent_nothing = n->sent_seq && n->sent_seq < elected_at(leader);
    const bool has_committed_nothing = check_term_at(n, sim_max(n->commit, n->base)) < term;
    return has_lost_a_write && disk_has_no_entry && has_sent_nothing && has_committed_nothing;
}

/* A node with forced members, or one whose loss is accepted, never hears of the later terms of
 * the old cluster.  So the operator's line releases what happened in them before that line. */
static bool is_released(const sim_check *c, uint64_t term, uint64_t seq)
{
    for (size_t i = c->releases_n; i-- && c->releases[i].seq > seq;)
        if (c->releases[i].term < term)
            return true;
    return false;
}

/* ---- what the events add ----------------------------------------------------------------- */

void check_release_terms(sim_check *c, uint64_t seq, uint64_t term)
{
    c->releases = sim_pool_grow(c->pool, c->releases, &c->releases_capacity, c->releases_n + 1,
                                sizeof *c->releases);
    c->releases[c->releases_n++] = (check_release){seq, term};
}

/* A leader's *deeds* are its election, its commits, its messages that have arrived, and its
 * `ok`s to clients after a commit. */
void check_note_last_deed(const sim_check *c, const check_node *n)
{
    check_leader *leader = n->role == SIM_LEADER ? check_leader_of(c, n->role_term) : NULL;
    if (leader && elected_at(leader) == n->role_seq)
        leader->last_deed_seq =
            sim_max(n->role_seq, sim_max(n->heard_seq, check_seq_of(n->commit_source)));
}

/* A library may take up a change and elect itself in one step, whose role is reported before
 * its members.  It has then sent nothing in that term, and its log had the change before. */
void check_note_late_members(const sim_check *c, sim_id node)
{
    const check_node *n = &c->at[node];
    check_leader *leader = n->role == SIM_LEADER ? check_leader_of(c, n->role_term) : NULL;
    if (!leader || elected_at(leader) != n->role_seq)
        return;
    const sim_membership *m = &n->active_members;
    if (n->reported_term < n->term && n->config.index <= leader->end.index)
        leader->needed_no_vote |= sim_is_quorum(sim_one(node), m->voters, m->outgoing, false);
}

/* At a restart, notes which of the node's leaderships it has forgotten, and which of them never
 * had an effect.  Its disk has the term `saved_term`, and its log there ends at `on_disk`. */
void check_review_leaderships(sim_check *c, const sim_event *restart, uint64_t saved_term,
                              sim_entry_id on_disk)
{
    const check_node *n = &c->at[restart->node];
    check_leader *latest = check_leader_of(c, n->led_term);
    const bool led_since_start = latest && check_node_of(latest->elected) == restart->node &&
                                 elected_at(latest) > n->start_seq;
    if (led_since_start && left_nothing_behind(n, latest, saved_term, on_disk)) {
        latest->void_before = restart->seq;
        latest->was_idle = true;
    }
    if (saved_term >= n->term || saved_term >= n->led_term)
        return; /* this restart loses no term that it has led */
    for (check_leader *leader = NULL; (leader = sim_map_next(&c->leaders, leader));) {
        if (check_node_of(leader->elected) != restart->node)
            continue;
        if (leader->term <= saved_term)
            continue; /* its disk remembers this term */
        if (leader->forgotten_at > elected_at(leader))
            continue; /* an earlier restart has dealt with it */
        leader->forgotten_at = restart->seq;
        if (was_never_heard(c, leader)) {
            leader->void_before = restart->seq;
            leader->was_idle = false;
        }
    }
}

/* ---- what counts ------------------------------------------------------------------------- */

check_standing check_leader_standing(const sim_check *c, const check_leader *leader,
                                     sim_id rival)
{
    const sim_id node = check_node_of(leader->elected);
    const check_node *n = &c->at[node];
    const uint64_t since = elected_at(leader);
    if (since < leader->void_before) {
        /* After left_nothing_behind(), only the same node may win the term again: it has had a
         * majority's votes.  After was_never_heard(), any node may. */
        const bool is_reserved = leader->was_idle && rival != node;
        return is_reserved ? CHECK_FORGOTTEN : CHECK_VOID;
    }
    if (n->role == SIM_LEADER && n->role_seq == since)
        return CHECK_COUNTS; /* it still leads */
    if (is_released(c, leader->term, leader->last_deed_seq))
        return CHECK_RELEASED; /* all that it did precedes a recovery */
    const bool has_outlived_recovery = is_released(c, leader->term, since);
    if (since < leader->forgotten_at || has_outlived_recovery)
        return CHECK_FORGOTTEN;
    return CHECK_COUNTS;
}

/* A library that loses a term by itself has a bug, which its harm shows best.  So that finding
 * waits for the end of the run. */
bool check_reuses_forgotten(sim_check *c, sim_id node, check_rule rule)
{
    return c->has_lost_data ? check_violated_early(c, node, rule) : check_defer(c, node, rule);
}

bool check_another_log_has(const sim_check *c, sim_id node, sim_entry_id entry)
{
    for (sim_id id = 1; id <= c->nodes; id++) {
        const check_node *other = &c->at[id];
        if (id != node && other->base < entry.index && entry.index <= other->last &&
            check_term_at(other, entry.index) == entry.term)
            return true;
    }
    return false;
}

check_standing check_entry_standing(const sim_check *c, uint64_t index, const check_entry *e,
                                    sim_id rival)
{
    const uint64_t seq = check_seq_of(e->written);
    const sim_id node = check_node_of(e->written);
    if (is_released(c, e->term, seq))
        return CHECK_RELEASED;
    /* A prepared entry has no leader, nor has one of a recording without roles. */
    const check_leader *leader = check_leader_of(c, e->term);
    const bool writer_forgot = c->at[node].start_term < e->term && seq < c->at[node].start_seq;
    const bool is_unheard = leader ? seq < leader->void_before : writer_forgot;
    if (is_unheard && !check_another_log_has(c, rival, (sim_entry_id){index, e->term}))
        return CHECK_VOID;
    if (is_unheard || writer_forgot || (leader && seq < leader->forgotten_at))
        return CHECK_FORGOTTEN;
    return CHECK_COUNTS;
}
