/* promises.c - what a membership change, a snapshot and a learner promise
 * (docs/reference/promises.md).
 *
 * The checkers compare the nodes with each other, so they accept a cluster that agrees on the
 * wrong thing.  For example, "remove n3" succeeds, and every node has the members n1 n3.  Only
 * the request shows that this is wrong, and events do not carry its arguments.
 *
 * Libraries take up changes late, apply them late, and carry out changes whose clients have
 * given up.  So a result is compared with its request only for the nodes that no other change
 * can have touched.  Every doubt skips the check. */
#include "sim/checker/library.h"
#include "sim/membership.h"
#include "sim/node/node.h"
#include "sim/refusals.h"

#include <assert.h>

enum { NOT_JUDGED = 0 }; /* as the `term` of a change */

static sim_membership members_of(const sim_view *v)
{
    return (sim_membership){
        .voters = v->voters, .outgoing = v->outgoing, .learners = v->learners};
}

/* The nodes that have another role in the two. */
static sim_set difference(const sim_membership *a, const sim_membership *b)
{
    return (a->voters ^ b->voters) | (a->learners ^ b->learners) | (a->outgoing ^ b->outgoing);
}

/* ---- membership changes (thesis 4.1) ----------------------------------------------------- */

bool sim_change_is_met(const sim_membership *v, const sim_request_args *change)
{
    switch (change->what) {
    case SIM_CHANGE_ADD_VOTER:
    case SIM_CHANGE_PROMOTE:
        return sim_has(v->voters, change->who);
    case SIM_CHANGE_ADD_LEARNER:
    case SIM_CHANGE_DEMOTE:
        return sim_has(v->learners, change->who);
    case SIM_CHANGE_REMOVE:
        return !sim_has(v->voters | v->learners, change->who);
    case SIM_CHANGE_RECONFIGURE: /* an outgoing voter may become a learner only later */
        return v->voters == change->wanted.voters &&
               (v->outgoing || v->learners == change->wanted.learners);
    case SIM_CHANGE_LEAVE:
        break;
    }
    return !v->outgoing;
}

bool sim_change_is_in_force(const sim_node *n, const sim_request_args *change)
{
    const sim_membership members = members_of(&n->view);
    return sim_change_is_met(&members, change);
}

static sim_set named_nodes(const sim *t, const sim_request_args *change)
{
    const bool names_one = change->who && change->what != SIM_CHANGE_RECONFIGURE;
    return names_one ? sim_one(change->who) : sim_first_nodes(t->nodes);
}

/* Whether the node's members are the result of all changes in its log. */
static bool has_settled_members(const sim *t, const sim_node *n)
{
    for (uint64_t index = n->applied + 1; index <= n->view.last.index; index++) {
        const sim_entry *e = sim_disk_written(&n->disk, index);
        if (!e || e->kind == SIM_ENTRY_CONFIG)
            return false;
    }
    return !n->view.outgoing && !sim_is_unfinished(n) && !sim_has_late_members(t, n);
}

/* Notes what is needed to judge the change `id`, which is about to be given to the node.  It is
 * *open* until it is known to have no further effect: for the one node that it names, or else
 * for all nodes. */
void sim_promise_change(sim *t, const sim_node *n, uint64_t id)
{
    assert(sim_request_record(t, id)->kind == SIM_REQUEST_CHANGE);
    sim_request_args *change = sim_request_record(t, id)->args;
    const sim_membership *newest = t->last_result.voters ? &t->last_result : &t->first;
    change->before = members_of(&n->view);
    /* Only a leader with settled members shows what the change starts from. */
    const bool can_be_judged = n->view.role == SIM_LEADER && has_settled_members(t, n);
    change->term = can_be_judged ? n->view.term : NOT_JUDGED;
    change->last_index = n->view.last.index;
    change->asked_seq = t->seq;
    change->touched = difference(&change->before, newest);
    for (sim_id other = 1; other <= (sim_id)t->nodes; other++)
        if (t->node[other].changes.open)
            change->touched |= sim_one(other);
    const sim_set named = named_nodes(t, change);
    for (sim_id other = 0; (other = sim_next(named, other));) {
        t->node[other].changes.open++;
        t->node[other].changes.newest = id;
    }
    if (change->what == SIM_CHANGE_ADD_VOTER || change->what == SIM_CHANGE_PROMOTE)
        t->asked_voters |= named;
    t->asked_voters |= change->wanted.voters;
}

static void close_change(sim *t, const sim_request_args *change)
{
    const sim_set named = named_nodes(t, change);
    for (sim_id id = 0; (id = sim_next(named, id));) {
        assert(t->node[id].changes.open);
        t->node[id].changes.open--;
    }
}

/* Closes a change that the node has refused at once, without appending anything. */
void sim_change_given(sim *t, const sim_node *n, uint64_t id)
{
    const sim_record *r = sim_request_record(t, id);
    /* After an unknown answer, the change may still be on its way to the leader. */
    const bool is_refused = r->status != SIM_STATUS_PENDING && r->status != SIM_STATUS_OK &&
                            r->status != SIM_STATUS_TIMEOUT &&
                            !sim_outcome_is_unknown(r->answer);
    if (is_refused && n->view.last.index == r->args->last_index)
        close_change(t, r->args);
}

/* Whether the named node, whose role has changed, has one that the change can give it. */
static bool has_requested_role(const sim *t, const sim_request_args *change,
                               const sim_membership *after, bool is_confirmed)
{
    const sim_id who = change->who;
    const bool was_voter = sim_has(change->before.voters, who);
    const bool is_voter = sim_has(after->voters, who),
               is_learner = sim_has(after->learners, who);
    switch (change->what) {
    case SIM_CHANGE_ADD_VOTER: /* it may catch up as a learner first (thesis 4.2.1) */
        return is_voter || (is_learner && !was_voter && !is_confirmed);
    case SIM_CHANGE_PROMOTE: /* many libraries have one call to add a voter and to promote */
        return is_voter;
    case SIM_CHANGE_ADD_LEARNER: /* an entry that is judged when applied only names the role */
        return is_learner && (!was_voter || t->engine->members_count == SIM_MEMBERS_FROM_APPLY);
    case SIM_CHANGE_DEMOTE:
        return is_learner && was_voter;
    case SIM_CHANGE_REMOVE:
        return !is_voter && !is_learner && after->voters;
    case SIM_CHANGE_RECONFIGURE:
    case SIM_CHANGE_LEAVE:
        break;
    }
    assert(false && "the change names no single node");
    return true;
}

/* False only if the members `after` are certainly not what the change `id` asked for.
 * is_confirmed: the engine itself has reported the success. */
static bool is_requested_result(const sim *t, uint64_t id, const sim_membership *after,
                                bool is_confirmed)
{
    const sim_request_args *change = sim_request_record(t, id)->args;
    /* Leave out the nodes that an earlier or a later change may have altered. */
    sim_set judged = sim_first_nodes(t->nodes) & ~change->touched;
    for (sim_id other = 1; other <= (sim_id)t->nodes; other++)
        if (t->node[other].changes.newest > id)
            judged &= ~sim_one(other);
    const sim_set changed = difference(&change->before, after) & judged;
    if (!changed)
        return true; /* that is left to the search, which waits for late results */
    if (change->what == SIM_CHANGE_LEAVE)
        return true; /* it names no members */
    if (change->what == SIM_CHANGE_RECONFIGURE) {
        /* Only the voters are compared, because libraries differ in the learners that stay. */
        const bool has_wanted_voters = !((after->voters ^ change->wanted.voters) & judged);
        const bool may_be_under_way = !is_confirmed && after->voters == change->before.voters;
        return has_wanted_voters || may_be_under_way;
    }
    if (after->outgoing)
        return true; /* a joint configuration is not the result yet */
    return changed == sim_one(change->who) &&
           has_requested_role(t, change, after, is_confirmed);
}

void sim_change_succeeded(sim *t, const sim_node *n, uint64_t id, bool is_confirmed)
{
    const sim_record *r = sim_request_record(t, id);
    if (r->kind != SIM_REQUEST_CHANGE || !r->args->asked_seq || t->violation.invariant)
        return;
    const sim_request_args *change = r->args;
    const sim_membership after = members_of(&n->view);
    t->last_result = after;
    /* Unless its effect shows, it may still come, and look like that of a later change. */
    if (sim_change_is_in_force(n, change) && !after.outgoing)
        close_change(t, change);
    const bool has_same_leader = change->term == n->view.term && r->node == n->id;
    if (change->term == NOT_JUDGED || !has_same_leader)
        return;
    if (sim_is_unfinished(n) || t->reuses_entry_ids)
        return; /* a thread is stopped or writes, or there was a forgery, wipe or recovery */
    if (is_requested_result(t, id, &after, is_confirmed))
        return;
    const sim_check_answer success = {.node = n->id, .request = id, .seq = t->seq};
    if (!sim_check_other_change(t->check, &success, (const char *)r->command, change->asked_seq,
                                &change->before, &after))
        sim_violated(t, n->id, success.seq);
}

/* ---- snapshots (thesis 5.1) -------------------------------------------------------------- */

/* The members at this index, by the node's log and its earlier snapshot.  False: they do not
 * say. */
static bool logged_members(const sim *t, const sim_node *n, uint64_t index, sim_membership *out)
{
    const sim_snapshot_data *earlier = n->snapshot_data;
    const uint64_t base = earlier ? earlier->last.index : 0;
    for (; index > base; index--) {
        const sim_entry *e = sim_disk_written(&n->disk, index);
        if (!e || e->kind == SIM_ENTRY_CONFIG)
            return e && sim_engine_membership(t->engine, e, out);
    }
    *out = earlier ? earlier->membership : t->first;
    return index == base;
}

/* A snapshot must state the members that the log has at its index. */
void sim_promise_snapshot(sim *t, const sim_node *n, const sim_action *compact, uint64_t cause)
{
    assert(compact->kind == SIM_DO_COMPACT);
    const sim_membership *stated = &compact->membership;
    const sim_set named = stated->voters | stated->outgoing | stated->learners;
    /* A plug-in whose members never change need not state them. */
    if (!named || named & ~sim_first_nodes(t->nodes))
        return;
    sim_membership logged;
    /* A change that counts when it is applied may be rejected, although its entry has members.
     */
    if (t->engine->members_count == SIM_MEMBERS_FROM_APPLY || n->installing ||
        t->reuses_entry_ids || !logged_members(t, n, compact->point.index, &logged) ||
        !difference(&logged, &compact->membership))
        return;
    if (!sim_check_snapshot_members(t->check, cause, n->id, compact->point.index, &logged,
                                    &compact->membership))
        sim_violated(t, n->id, cause);
}

/* ---- learners (thesis 4.2.1) ------------------------------------------------------------- */

/* A voter that is demoted or removed may have to campaign until that is committed (4.2.2), and
 * a learner may act on a promotion that it has only heard of. */
void sim_promise_learner(sim *t, const sim_node *n, sim_role role, uint64_t seq)
{
    assert(sim_has(n->view.learners, n->id));
    if ((role != SIM_CANDIDATE && role != SIM_LEADER) || t->violation.invariant ||
        sim_has(t->first.voters | t->asked_voters, n->id) || t->reuses_entry_ids)
        return;
    if (!sim_check_learner_campaigns(t->check, seq, n->id))
        sim_violated(t, n->id, seq);
}
