/* disk.c - what is on disks, and whose disks make a majority: Committed stays. */
#include "sim/base/compare.h"
#include "sim/checker/inner.h"
#include "sim/quorum.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* ---- majorities ------------------------------------------------------------------------- */

bool check_is_quorum(const sim_check *c, sim_set set)
{
    return sim_is_quorum(set, c->members.voters, c->members.outgoing, c->commits_with_half);
}

/* Whether a log that ended there had the committed entry at index. */
static bool had(const sim_check *c, sim_entry_id end, uint64_t index)
{
    while (end.index > index) {
        const check_entry *e = check_entry_at(c, end.index--, end.term);
        if (!e)
            return true; /* it lies before history_begin */
        end.term = e->prev_term;
    }
    return end.index == index && check_is_committed(c, end);
}

static inline bool holds(const sim_check *c, const check_node *n, uint64_t index)
{
    return (n->synced >= index && check_agrees(c, n, index)) ||
           (n->lost.index >= index && had(c, n->lost, index));
}

bool check_quorum_holds(const sim_check *c, uint64_t index, sim_set *holders)
{
    const uint32_t quorum = sim_quorum_size(c->members.voters, false);
    uint32_t found = 0;
    *holders = 0;
    for (sim_id id = 0;
         (id = sim_next(c->members.voters | c->members.outgoing, id)) && id <= c->nodes;) {
        if (!holds(c, &c->at[id], index))
            continue;
        *holders |= sim_one(id);
        if (++found >= quorum && (!c->members.outgoing || check_is_quorum(c, *holders)))
            return true;
    }
    return c->commits_with_half && check_is_quorum(c, *holders);
}

bool check_is_held_by(sim_check *c, const sim_membership *members, uint64_t index)
{
    const sim_membership in_force = c->members;
    sim_set holders;
    c->members = *members;
    const bool holds = check_quorum_holds(c, index, &holders);
    c->members = in_force;
    return holds;
}

sim_set check_voters_lacking(const sim_check *c, uint64_t index)
{
    sim_set lacking = 0;
    for (sim_id id = 0;
         (id = sim_next(c->members.voters | c->members.outgoing, id)) && id <= c->nodes;)
        if (!holds(c, &c->at[id], index))
            lacking |= sim_one(id);
    return lacking;
}

void check_say_holders(sim_check *c, sim_set holders, uint64_t index, uint64_t seq,
                       sim_id gave_up)
{
    char names[120] = "", why[100] = "";
    size_t len = 0;
    for (sim_id id = 0, shown = 0; (id = sim_next(holders, id)); shown++) {
        const char *separator = sim_next(holders, id) ? ", " : " and ";
        if (len + strlen(check_name(c, id)) + sizeof ",  and 64 more" > sizeof names) {
            snprintf(names + len, sizeof names - len, " and %u more",
                     sim_count(holders) - shown);
            break;
        }
        len += (size_t)snprintf(names + len, sizeof names - len, "%s%s", len ? separator : "",
                                check_name(c, id));
    }
    if (gave_up)
        snprintf(why, sizeof why, "after %s discarded it, ", check_name(c, gave_up));
    /* Of the two majorities of joint consensus, one that it lacks. */
    const sim_membership *m = &c->members;
    const bool old = m->outgoing && sim_has_quorum_of(holders, m->voters, c->commits_with_half);
    const sim_set of = old ? m->outgoing : m->voters;
    const char *which = old ? " outgoing voters" : " incoming voters";
    if (!m->outgoing)
        which = holders & ~of ? " voters" : "";
    bool others_hold_it = false;
    for (sim_id id = 1; id <= c->nodes; id++)
        others_hold_it |= !sim_has(holders | m->voters | m->outgoing, id) &&
                          holds(c, &c->at[id], index);
    const check_index *at = check_index_at(c, index);
    check_say_other(c, seq, index, "%s%sentry %s is %s %s%s; a quorum is %u of %u%s", why,
                    others_hold_it ? "among the voters, " : "",
                    check_entry_name(c, index, at ? at->entry.term : 0),
                    c->design.mirrors_memory ? "in the log" : "durable",
                    holders ? "only on " : "on no node", names,
                    sim_quorum_size(of, c->commits_with_half), sim_count(of), which);
}

/* ---- what a disk gives up --------------------------------------------------------------- */

static bool still_held(sim_check *c, sim_id node, uint64_t index, uint64_t seq)
{
    sim_set holders;
    const check_index *at = check_index_at(c, index);
    /* Forced members may never have had a quorum for the entries before them. */
    if (!at || !at->committed || index <= c->forcings.last ||
        check_quorum_holds(c, index, &holders))
        return true;
    /* A sole voter may commit the addition of a second one alone.  The two then have no quorum
     * for the earlier entries yet, so the members that decided the last commit count too. */
    if (c->deciders_index == c->committed && check_is_held_by(c, &c->deciders, index))
        return true;
    check_say_committed(c, index);
    check_say_holders(c, holders, index, seq, node);
    return check_violated_by(c, node, RULE_quorum_discards_entry);
}

bool check_lower_synced(sim_check *c, sim_id node, uint64_t synced, uint64_t seq)
{
    check_node *n = &c->at[node];
    if (synced >= n->synced)
        return true;
    /* The highest committed entry that goes with it. */
    uint64_t high = n->synced < c->committed ? n->synced : c->committed;
    if (high > synced)
        high = check_agrees_up_to(c, n, synced, high);
    n->synced = synced;
    if (high <= synced)
        return true;
    if (!n->crashed || !c->design.mirrors_memory) /* else it may never have been durable */
        n->dropped = sim_max(n->dropped, high);
    return still_held(c, node, high, seq);
}

void check_note_truncation(check_node *n, uint64_t from)
{
    if (!n->truncate_from)
        n->truncated_end = (sim_entry_id){n->last, check_last_term(n)};
    if (!n->truncate_from || from < n->truncate_from)
        n->truncate_from = from;
}

void check_disk_damaged(sim_check *c, check_node *n)
{
    n->disk_damaged = c->has_lost_data = true;
    /* What it lost before may be longer, and still lack a committed entry that it has now. */
    const uint64_t high = sim_min(n->synced, c->committed);
    const uint64_t held = check_agrees_up_to(c, n, sim_min(n->base, high), high);
    if (n->synced <= n->lost.index && (!held || had(c, n->lost, held)))
        return;
    const check_index *in_snapshot = n->synced < n->base ? check_index_at(c, n->synced) : NULL;
    n->lost = (sim_entry_id){n->synced, in_snapshot ? in_snapshot->entry.term
                                                    : check_term_at(n, n->synced)};
}

void check_limit_lost(const sim_check *c, check_node *n, uint64_t kept)
{
    for (; n->lost.index > kept; n->lost.index--) {
        const check_entry *e = check_entry_at(c, n->lost.index, n->lost.term);
        n->lost.term = e ? e->prev_term : n->lost.term;
    }
}

/* ---- writes ------------------------------------------------------------------------------ */

/* With a step's last write, all changes of its log and its membership have their events. */
bool sim_check_submitted(sim_check *c, uint64_t seq, sim_id node, uint64_t write,
                         bool continued)
{
    check_node *n = &c->at[node];
    if (c->violated)
        return true;
    if (n->truncate_from) {
        if (n->truncations_n == n->truncations_capacity)
            n->truncations = sim_pool_grow(c->pool, n->truncations, &n->truncations_capacity,
                                           n->truncations_n + 1, sizeof *n->truncations);
        n->truncations[n->truncations_n++] =
            (check_truncation){write, n->truncate_from, n->truncated_end};
        n->truncate_from = 0;
    }
    return !n->config_changed || continued || check_uses_log_config(c, node, seq);
}

/* log: the disk's log has changed, and ends at last. */
bool sim_check_durable(sim_check *c, sim_id node, uint64_t write, bool log, uint64_t last)
{
    check_node *n = &c->at[node];
    size_t done = 0;
    if (!log)
        return true;
    while (done < n->truncations_n && n->truncations[done].write <= write)
        done++;
    n->truncations_n -= done;
    if (done)
        memmove(n->truncations, n->truncations + done,
                n->truncations_n * sizeof *n->truncations);
    /* Behind a truncation that is still to come the disk holds what the log has no more. */
    uint64_t same = last < n->last ? last : n->last;
    for (size_t i = 0; i < n->truncations_n; i++)
        if (n->truncations[i].from - 1 < same)
            same = n->truncations[i].from - 1;
    if (same > n->synced)
        n->synced = same;
    return true;
}
