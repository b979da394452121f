/* unfinished_state.c - hides the half-finished state of a node whose thread is stopped.
 *
 * A correct library may learn of term 5, save it, and only in its next statement give up its
 * role.  If that thread stops in between, the engine reports "leader, term 5", and the checkers
 * would see a second leader of term 5.  But the other nodes cannot see that role, as long as
 * this node sends nothing as the leader of term 5.
 *
 * So while a thread is stopped, all that leaves the node is judged as usual: its writes, its
 * messages, its replies and what it applies.  What the engine says about its memory is shown
 * only where it agrees with those:
 *
 *   the term     is the highest one that was saved or sent
 *   a leader     is one that has won its own election, or that sends entries in its term
 *   the commit   does not fall, and does not pass the end of the log
 *
 * step.c does the same for the members, which follow the log, and saves.c for a vote that is
 * half written.  When the last thread goes on, the engine's own report counts again, so a state
 * that stays wrong is judged then.
 *
 * A thread that waits for a slow disk (blocking_writes.c) counts as stopped.
 *
 * Freezing the whole view would be simpler.  But a race needs the node to change while the
 * thread waits, and the reader of a report needs to see that change. */
#include "sim/message_kind.h"
#include "sim/node/node.h"
#include "sim/outbox.h"

/* ---- the view ---------------------------------------------------------------------------- */

static uint64_t shown_term(const sim_view *before, const sim_view *now, const sim_actions *todo)
{
    uint64_t term = before->term;
    for (uint32_t i = 0; i < todo->n; i++) {
        const sim_action *a = &todo->at[i];
        if (a->kind == SIM_DO_HARD_STATE && a->term > term)
            term = a->term;
        else if (a->kind == SIM_DO_SEND && a->message->term == now->term && now->term > term)
            term = now->term;
    }
    return term;
}

static bool sends_as_leader(const sim *t, const sim_actions *todo, uint64_t term)
{
    for (uint32_t i = 0; i < todo->n; i++) {
        const sim_message *m = todo->at[i].kind == SIM_DO_SEND ? todo->at[i].message : NULL;
        if (m && m->term == term &&
            (sim_is_request(sim_message_kind_of(t->engine, m->type), SIM_RPC_APPEND) ||
             sim_is_request(sim_message_kind_of(t->engine, m->type), SIM_RPC_SNAPSHOT)))
            return true;
    }
    return false;
}

static bool is_shown_as_leader(const sim *t, const sim_node *n, const sim_view *before,
                               const sim_actions *todo)
{
    const sim_view *now = &n->view;
    const bool is_same_term = now->term == before->term;
    if (is_same_term && before->role == SIM_LEADER)
        return true;
    const bool has_campaigned = (is_same_term && before->role == SIM_CANDIDATE) ||
                                (now->voters | now->outgoing) == sim_one(n->id);
    return (has_campaigned && now->vote == n->id) || sends_as_leader(t, todo, now->term);
}

static void hide(const sim *t, sim_node *n, const sim_view *before, const sim_actions *todo)
{
    sim_view *now = &n->view;
    now->term = shown_term(before, now, todo);
    if (now->role == SIM_LEADER && !is_shown_as_leader(t, n, before, todo)) {
        now->role = before->role == SIM_LEADER ? SIM_FOLLOWER : before->role;
        now->leader = now->leader == n->id ? 0 : now->leader;
    }
    if (now->commit < before->commit || now->commit > now->last.index)
        now->commit = before->commit;
    if (now->commit < now->snapshot.index) /* it has installed that snapshot */
        now->commit = now->snapshot.index;
}

/* ---- the reports that lead there --------------------------------------------------------- */

static sim_action *add(sim_node *n, sim_action action)
{
    sim_action *added = &n->threads.actions[n->threads.shown.n++];
    *added = action;
    return added;
}

static sim_action *add_report(sim_node *n, sim_action_kind kind)
{
    return add(n, (sim_action){.kind = kind, .n = SIM_OUTBOX_UNPLACED});
}

static void add_role(sim_node *n, const sim_view *before, const char *why)
{
    sim_action *role = add_report(n, SIM_DO_ROLE);
    role->from = (uint8_t)before->role;
    role->to = (uint8_t)n->view.role;
    role->text = why;
    n->threads.shown.role = true;
}

static void add_members(const sim *t, sim_node *n)
{
    const sim_view *v = &n->view;
    const sim_membership *shown = &n->reported_config;
    if (v->voters == shown->voters && v->outgoing == shown->outgoing &&
        v->learners == shown->learners)
        return;
    sim_action *members = add_report(n, SIM_DO_MEMBERSHIP);
    members->membership = (sim_membership){v->voters, v->outgoing, v->learners,
                                           v->outgoing && shown->manual_leave};
    members->index = v->config_index;
    members->text = sim_members_count_names[t->engine->members_count];
}

/* The engine's reports say how its own view has changed, so they are made anew. */
static void replace_reports(sim *t, sim_node *n, const sim_view *before, sim_role reported_role,
                            const sim_actions *todo)
{
    enum { REPORTS_MAX = 3 };
    n->threads.actions =
        sim_pool_grow(t->pool, n->threads.actions, &n->threads.actions_capacity,
                      todo->n + REPORTS_MAX, sizeof *todo->at);
    sim_actions *shown = &n->threads.shown;
    *shown = (sim_actions){.at = n->threads.actions, .ignored = todo->ignored};
    const char *why =
        n->view.role == reported_role ? "reported while a thread was stopped" : "higher term";
    bool has_members = false;
    for (uint32_t i = 0; i < todo->n; i++) {
        const sim_action *a = &todo->at[i];
        if (a->kind == SIM_DO_ROLE && a->to == n->view.role)
            why = a->text;
        if (a->kind != SIM_DO_ROLE && a->kind != SIM_DO_COMMIT)
            add(n, *a);
        if (i < todo->writes)
            shown->writes = shown->n;
        has_members |= a->kind == SIM_DO_MEMBERSHIP;
    }
    if (n->view.role != before->role)
        add_role(n, before, why);
    if (!has_members && !n->threads.hides_state)
        add_members(t, n);
    if (n->view.commit > before->commit)
        add_report(n, SIM_DO_COMMIT)->index = n->view.commit;
}

static bool halts(const sim_actions *todo)
{
    for (uint32_t i = 0; i < todo->n; i++)
        if (todo->at[i].kind == SIM_DO_HALT)
            return true;
    return false;
}

const sim_actions *sim_hide_unfinished_state(sim *t, sim_node *n, const sim_view *before,
                                             const sim_actions *todo)
{
    const sim_role reported_role = n->view.role;
    /* The threads of a node that halts never finish. */
    n->threads.hides_state = sim_is_unfinished(n) || halts(todo);
    if (n->threads.hides_state)
        hide(t, n, before, todo);
    replace_reports(t, n, before, reported_role, todo);
    return &n->threads.shown;
}
