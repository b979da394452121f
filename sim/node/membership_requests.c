/* membership_requests.c - the answers to requests for a change of membership.
 *
 * Until the change has a place in the log, the engine says what becomes of it.  Then the log
 * does: the entry is committed, or replaced.  A node that the change leaves out may never learn
 * of it; when it leads no more it says so. */
#include "sim/base/ring.h"
#include "sim/node/node.h"

/* Thesis 4.3: joint consensus is over when the configuration behind it is committed, and only
 * that can come behind it, whoever leads by then.  Unless it is to be left by hand. */
static bool goes_on(const sim_membership *m)
{
    return m->outgoing && !m->manual_leave;
}

bool sim_config_of(const sim *t, const sim_node *n, const sim_entry *e, sim_membership *out)
{
    if (e->kind != SIM_ENTRY_CONFIG)
        return false;
    if (!sim_engine_membership(t->engine, e, out))
        *out = (sim_membership){.voters = n->view.voters,
                                .outgoing = n->view.outgoing,
                                .learners = n->view.learners};
    return true;
}

static bool is_member(const sim_node *n)
{
    return (n->view.voters | n->view.learners) & sim_one(n->id);
}

/* The place of a change that is not answered; 0: it has none, or it is no such request. */
static uint64_t place_of(const sim *t, uint64_t id)
{
    const bool open =
        sim_request_is_pending(t, id) && sim_request_record(t, id)->kind == SIM_REQUEST_CHANGE;
    return open ? sim_request_record(t, id)->point.index : 0;
}

static void refuse(sim *t, sim_node *n, uint64_t id, uint64_t cause)
{
    const sim_id leader = n->view.leader;
    if (place_of(t, id))
        sim_request_refused(t, n, id, leader ? "not_leader" : "no_leader_yet", leader, cause);
}

void sim_change_applied(sim *t, sim_node *n, uint64_t id, uint64_t cause)
{
    sim_membership m;
    const uint64_t index = sim_request_record(t, id)->point.index;
    const sim_entry *e = sim_disk_written(&n->disk, index);
    if (!e || !sim_config_of(t, n, e, &m) || !goes_on(&m)) {
        sim_request_acknowledge(t, id, &(sim_text){0}, cause);
        return;
    }
    SIM_RING_PUSH(t->pool, &n->in_progress, ((sim_in_progress){.id = id}));
    if (n->view.role != SIM_LEADER)
        sim_changes_deposed(t, n, cause);
}

void sim_changes_settled(sim *t, sim_node *n, uint64_t index, const sim_membership *m,
                         uint64_t cause)
{
    if (goes_on(m))
        return;
    for (uint64_t i = n->in_progress.first; i < n->in_progress.last; i++) {
        const uint64_t id = SIM_RING_AT(&n->in_progress, i)->id, at = place_of(t, id);
        if (!at || at >= index)
            continue;
        sim_in_progress_remove(&n->in_progress, id); /* those before it move up by one */
        sim_request_acknowledge(t, id, &(sim_text){0}, cause);
    }
}

void sim_changes_deposed(sim *t, sim_node *n, uint64_t cause)
{
    if (is_member(n))
        return;
    for (uint64_t i = n->in_progress.first; i < n->in_progress.last; i++)
        refuse(t, n, SIM_RING_AT(&n->in_progress, i)->id, cause);
    for (uint64_t i = n->pending.first; i < n->pending.last; i++)
        refuse(t, n, SIM_RING_AT(&n->pending, i)->id, cause);
}

bool sim_adds_stopped(const sim *t, sim_id node, sim_set servers)
{
    const sim_view *v = &t->node[node].view;
    return t->engine->stops_when_removed &&
           servers & t->removed & ~(v->voters | v->outgoing | v->learners);
}

bool sim_change_is_unsupported(sim *t, const sim_node *n, const sim_request_args *change,
                               uint64_t cause)
{
    const bool adds =
        change->what == SIM_CHANGE_ADD_VOTER || change->what == SIM_CHANGE_ADD_LEARNER;
    const sim_set servers =
        adds ? sim_one(change->who) : change->wanted.voters | change->wanted.learners;
    if (!sim_adds_stopped(t, n->id, servers))
        return false;
    sim_text text = {0};
    sim_text_format(
        &text, SIM_UNSUPPORTED "the engine '%s' cannot add a server again after its removal",
        t->engine->name);
    sim_engine_failed(t, n->id, text.at, cause);
    sim_text_free(&text);
    return true;
}
