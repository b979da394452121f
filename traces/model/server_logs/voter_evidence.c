/* voter_evidence.c - see voter_evidence.h. */
#include "traces/model/server_logs/voter_evidence.h"

#include "sim/quorum.h"
#include "traces/model/server_logs/origin.h"

enum { START_US = 1000000 }; /* a list so soon after a restart comes from the server's disk */

static sim_set one_or_none(sim_id id)
{
    return id ? sim_one(id) : 0;
}

/* Only a voter campaigns, leads, or is asked for its vote. */
static sim_set voters_in(const trace_event *e)
{
    if (e->kind == SIM_EVENT_ROLE && e->as->role.to != SIM_FOLLOWER)
        return one_or_none(e->node_id);
    if (trace_observes(e, SIM_OBSERVED_LEADER) || trace_observes(e, SIM_OBSERVED_HAD_LEADER))
        return one_or_none(e->as->text.peer);
    if (e->kind != SIM_EVENT_SEND)
        return 0;
    const trace_envelope *m = trace_envelope_of(e);
    return m->rpc == TRACE_RPC_VOTE || m->rpc == TRACE_RPC_PRE_VOTE
               ? one_or_none(m->head.from) | one_or_none(m->head.to)
               : 0;
}

voter_evidence voters_begin(const trace *t, const trace_event *first, const trace_event *end)
{
    voter_evidence v = {.listed = t->header.members ? t->members.voters : 0};
    for (const trace_event *e = first; e < end; e++) {
        v.active |= voters_in(e);
        v.named |= one_or_none(e->node_id);
        if (e->kind == SIM_EVENT_NOTE)
            v.named |= one_or_none(e->as->text.peer);
        if (!v.listed && e->kind == SIM_EVENT_CONFIG)
            v.listed = e->as->config.now.voters;
        if (!v.quorum && trace_observes(e, SIM_OBSERVED_QUORUM))
            v.quorum = e->as->text.votes;
    }
    v.named |= v.active | v.listed;
    v.active = v.listed ? 0 : v.active;
    return v;
}

static void read_list(voter_evidence *v, const trace_event *e)
{
    const sim_set list = e->as->config.now.voters;
    const bool from_disk = v->restart && v->restart->node_id == e->node_id &&
                           e->at_us - v->restart->at_us <= START_US;
    if (from_disk && v->list_read) { /* the server may have missed a change */
        v->active |= list;
        v->disputed |= list != v->listed;
    } else {
        *v = (voter_evidence){list, .named = v->named | list, .list_read = true};
    }
}

void voters_read(voter_evidence *v, const trace_event *e)
{
    v->active |= voters_in(e);
    if (e->kind == SIM_EVENT_RESTART)
        v->restart = e;
    else if (e->kind == SIM_EVENT_CONFIG && e->as->config.now.voters)
        read_list(v, e);
    else if (trace_observes(e, SIM_OBSERVED_QUORUM))
        v->quorum = e->as->text.votes;
}

bool voters_have_majority(const voter_evidence *v, sim_set servers)
{
    const sim_set all = v->listed | v->active;
    return servers && voters_are_known(v) && sim_count(servers & all) >= v->quorum &&
           sim_is_quorum(servers, all, v->listed, false);
}

sim_set voters_all_candidates(const voter_evidence *v)
{
    if (v->list_read && v->quorum <= sim_quorum_size(v->listed, false))
        return v->listed | v->active;
    /* A quorum of q belongs to at most 2q - 1 voters. */
    return v->quorum && sim_count(v->named) + 1 >= 2 * (uint64_t)v->quorum ? v->named : 0;
}

sim_set voters_undisputed(const voter_evidence *v)
{
    const bool fits = !v->quorum || v->quorum == sim_quorum_size(v->listed, false);
    return fits && !v->disputed && !(v->active & ~v->listed) ? v->listed : 0;
}
