/* membership.c - who is a member (thesis 4): a leader changes that one committed step at a
 * time, and a node uses the newest configuration in its log.  Where an engine does not
 * promise the second, what it says is taken for true. */
#include "sim/membership.h"
#include "sim/checker/inner.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static check_config *find(const sim_check *c, uint64_t index, uint64_t term)
{
    size_t i = c->configs_n;
    while (i && c->configs[i - 1].index > index)
        i--;
    for (; i && c->configs[i - 1].index == index; i--)
        if (c->configs[i - 1].term == term)
            return &c->configs[i - 1];
    return NULL;
}

static void add(sim_check *c, const check_config *config)
{
    if (c->configs_n == c->configs_capacity)
        c->configs = sim_pool_grow(c->pool, c->configs, &c->configs_capacity, c->configs_n + 1,
                                   sizeof *c->configs);
    size_t i = c->configs_n++;
    for (; i && c->configs[i - 1].index > config->index; i--)
        c->configs[i] = c->configs[i - 1];
    c->configs[i] = *config;
}

static void set(const sim_check *c, check_node *n, const check_config *newest)
{
    n->config = *newest;
    n->config_changed = true;
    if (c->without_configs && !newest->forgotten)
        n->active_members = newest->members;
}

static void find_logged(const sim_check *c, check_node *n)
{
    /* A lagging node's log can reach below the known history.  The terms there are only
     * guessed, and a newer configuration there may be forgotten. */
    const bool lags = n->base + 1 < c->history_begin;
    for (size_t i = c->configs_n; i--;) {
        const check_config *it = &c->configs[i];
        if (it->index <= n->base
                ? it->committed
                : it->index <= n->last && check_term_at(n, it->index) == it->term) {
            set(c, n, it);
            n->config.forgotten |= lags && it->index < c->history_begin;
            return;
        }
    }
    const bool forgotten = c->configs_forgotten || (lags && c->configs_n);
    set(c, n, &(check_config){.members = n->first, .forgotten = forgotten});
}

/* Forced members are in no entry.  They replace those of the forced node's log, and reach other
 * nodes in a snapshot or a copied disk, which then cannot be told from the old cluster's. */
void check_config_find(const sim_check *c, check_node *n)
{
    find_logged(c, n);
    if (!c->releases_n)
        return;
    if (n->forced.index > n->last) /* its library has discarded entries */
        n->forced.index = n->last;
    if (n->forced.members.voters && n->config.index <= n->forced.index)
        set(c, n, &(check_config){.index = n->forced.index, .members = n->forced.members});
    else if ((c->forcings.has_members && n->config.index <= n->base &&
              n->config.index <= c->forcings.last) ||
             (c->loss.forgotten && n->config.index <= c->loss.forgotten) || n->discarded.first)
        n->config.forgotten = true;
}

/* The newest uncommitted entry of the node's log below index that changes the voters. */
static const check_config *pending_voter_change(const sim_check *c, const check_node *n,
                                                uint64_t index)
{
    for (size_t i = c->configs_n; i-- && c->configs[i].index > n->base;) {
        const check_config *it = &c->configs[i];
        if (it->index >= index || check_term_at(n, it->index) != it->term)
            continue;
        if (it->index <= c->committed && check_agrees(c, n, it->index))
            break;
        if (it->changes_voters)
            return it;
    }
    return NULL;
}

/* With two changes of the voters open, two majorities need not overlap, and each could elect a
 * leader of the same term (thesis 4.1): so this speaks of Election Safety.  A change of
 * learners alone changes no majority. */
static bool is_one_change(sim_check *c, sim_id node, const check_config *now)
{
    const check_node *n = &c->at[node];
    if (n->role != SIM_LEADER || now->term != n->term || !now->changes_voters)
        return true; /* or it was written for another leader */
    const check_config *before = pending_voter_change(c, n, now->index);
    if (!before)
        return true;
    /* A library may report a commit late, so the disks decide. */
    const bool counts_by_log = !c->members_from_events && !before->forgotten;
    if (check_could_be_committed(c, n, before->index,
                                 counts_by_log ? &before->members : &n->active_members))
        return true;
    const uint64_t seq = before->index == n->config.index ? n->config.seq : before->seq;
    if (before->index > c->committed)
        check_say_one(c, seq, node, before->index,
                      "%s has a membership change at index %" PRIu64 ", and %" PRIu64
                      " is the highest index that was committed",
                      check_name(c, node), before->index, c->committed);
    else
        check_say_one(c, seq, node, before->index,
                      "%s has a membership change, %s, which is not committed",
                      check_name(c, node), check_entry_name(c, before->index, before->term));
    check_say_other(c, now->seq, now->index,
                    "%s, leading term %" PRIu64 ", began another change at index %" PRIu64,
                    check_name(c, node), check_term_of_rank(c, n->term), now->index);
    return check_violated_by(c, node, before->index > c->committed ? RULE_change_before_commit
                                                                   : RULE_change_after_stale_change);
}

bool check_config_append(sim_check *c, sim_id node, uint64_t index, const sim_entry *e,
                         uint64_t seq)
{
    check_node *n = &c->at[node];
    check_config now = {.index = index, .term = check_last_term(n), .seq = seq};
    const bool is_readable =
        c->config_reader
            ? c->config_reader(c->config_reader_self, e, &now.members)
            : sim_membership_parse((const char *)e->data, e->bytes, c->names, &now.members);
    now.forgotten = !is_readable;
    const sim_membership *before =
        n->config.forgotten ? &n->active_members : &n->config.members;
    now.changes_voters = is_readable ? now.members.voters != before->voters ||
                                           now.members.outgoing != before->outgoing
                                     : c->members_from_events;
    if (!is_one_change(c, node, &now))
        return false;
    if (n->role == SIM_LEADER && !sim_has(c->forcings.left_out, node)) /* it adds them again */
        c->forcings.left_out &=
            ~((now.members.voters | now.members.learners) & ~(before->voters | before->learners));
    check_config *known = find(c, index, now.term);
    if (known)
        now.committed = known->committed;
    else
        add(c, &now);
    if (c->without_configs)
        check_membership_ends(c, n, index);
    set(c, n, &now);
    return true;
}

void check_config_remove(sim_check *c, uint64_t index, uint64_t term)
{
    check_config *gone = find(c, index, term);
    if (gone)
        memmove(gone, gone + 1, (size_t)(c->configs + --c->configs_n - gone) * sizeof *gone);
}

void check_config_commit(sim_check *c, const check_node *n, uint64_t before)
{
    for (size_t i = c->configs_n; i-- && c->configs[i].index > before;)
        if (c->configs[i].index <= c->committed)
            c->configs[i].committed =
                check_term_at(n, c->configs[i].index) == c->configs[i].term;
}

void check_config_start_as_spare(sim_check *c, check_node *n, const sim_membership *first)
{
    c->spare_firsts = sim_pool_grow(c->pool, c->spare_firsts, &c->spare_firsts_capacity,
                                    c->spare_firsts_n + 1, sizeof *c->spare_firsts);
    n->first = c->spare_firsts[c->spare_firsts_n++] = *first;
}

/* A snapshot from before the first change has the first members of the node that took it. Those
 * of a node that has restarted as a spare differ from the others'. */
static bool has_first_members_of_a_snapshot(const sim_check *c, const check_node *n)
{
    if (n->config.index || !n->base || n->forced.members.voters)
        return false;
    bool is_known = sim_membership_equal(&n->active_members, &c->first);
    for (size_t i = 0; i < c->spare_firsts_n; i++)
        is_known |= sim_membership_equal(&n->active_members, &c->spare_firsts[i]);
    return is_known;
}

/* Writes the membership for a fact.  A long list would be cut off, perhaps before the
 * difference, so it is reduced to the first server in which the two memberships differ. */
static void put_for_contrast(const sim_check *c, const sim_membership *m,
                             const sim_membership *other, sim_text *out)
{
    enum { LIST_BYTES_MAX = 120 };
    sim_membership_put(m, c->names, out);
    if (out->len <= LIST_BYTES_MAX)
        return;
    const sim_id id = sim_next((m->voters ^ other->voters) | (m->outgoing ^ other->outgoing) |
                                   (m->learners ^ other->learners),
                               0);
    sim_text_clear(out);
    sim_text_format(out, "a membership in which %s is %s voter%s%s", check_name(c, id),
                    sim_has(m->voters, id) ? "a" : "no",
                    sim_has(m->outgoing, id) ? ", an outgoing voter" : "",
                    sim_has(m->learners, id) ? ", a learner" : "");
}

bool sim_check_logged_members(const sim_check *c, sim_id node, sim_membership *out,
                              uint64_t *index)
{
    const check_node *n = &c->at[node];
    *out = n->config.members;
    *index = n->config.index > n->base ? n->config.index : 0;
    return !c->members_from_events && !n->config.forgotten;
}

bool check_uses_log_config(sim_check *c, sim_id node, uint64_t seq)
{
    check_node *n = &c->at[node];
    const sim_membership *log = &n->config.members, *says = &n->active_members;
    n->config_changed = false;
    if (c->members_from_events)
        return true;
    if (n->config.forgotten || (c->spare_firsts_n && has_first_members_of_a_snapshot(c, n)))
        n->config.members = n->active_members;
    const bool same_voters = log->voters == says->voters && log->outgoing == says->outgoing;
    if (same_voters && log->learners == says->learners)
        return true;
    sim_text text[2] = {{0}, {0}};
    put_for_contrast(c, log, says, &text[0]);
    put_for_contrast(c, says, log, &text[1]);
    if (n->forced.members.voters && n->config.index == n->forced.index)
        check_say_one(c, n->recovery_seq, 0, 0, "the configuration of %s was forced to be %s",
                      check_name(c, node), text[0].at);
    else if (n->config.index)
        check_say_one(c, n->config.seq, 0, n->config.index,
                      "the newest configuration in the log of %s, at index %" PRIu64 ", is %s",
                      check_name(c, node), n->config.index, text[0].at);
    else
        check_say_one(c, n->log_seq, 0, 0,
                      "no configuration is in the log of %s: it began with %s",
                      check_name(c, node), text[0].at);
    check_say_other(c, seq, 0, "%s %s %s", check_name(c, node),
                    same_voters ? "uses" : "counts quorums with", text[1].at);
    sim_text_free(&text[0]);
    sim_text_free(&text[1]);
    if (same_voters)
        return check_violated_by(c, node, RULE_other_learners);
    return check_violated_by(c, node, n->config.index ? RULE_ignores_logged_members
                                                      : RULE_ignores_first_members);
}
