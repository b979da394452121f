/* contacts.c - reads a server's events backward from the model's moment (see contacts.h). */
#include "traces/model/elections/contacts.h"
#include "traces/model/node_options.h"
#include "traces/model/replies.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"

#include <assert.h>

/* ---- a follower -------------------------------------------------------------------------- */

/* An engine may have its own type for heartbeats.  Only the sender tells it from others. */
static void find_leader(const trace *t, uint64_t seq, sim_id node, const trace_node *now,
                        trace_contacts *out)
{
    const int leader = *now->leader ? trace_node_of(t, now->leader) + 1 : 0;
    uint64_t term = now->term;
    for (const trace_event *e = t->events + seq;
         e > t->events && !out->leader && !out->restart;) {
        if ((--e)->node_id != node)
            continue;
        if (e->kind == SIM_EVENT_RESTART)
            out->restart = e;
        if (e->kind == SIM_EVENT_TERM)
            term = e->as->term.from;
        const trace_envelope *m = trace_is_heard(e) ? trace_envelope_of(e) : NULL;
        if (!m || m->kind.seems_reply || !m->head.from ||
            (m->head.term < term && !m->term_unknown))
            continue;
        if (trace_is_replication(m) || (!m->kind.topic && m->head.from == leader))
            out->leader = e;
        else if (!m->kind.rpc && m->kind.topic != SIM_RPC_VOTE &&
                 m->kind.topic != SIM_RPC_PRE_VOTE)
            out->incomplete = true;
    }
}

/* ---- a leader ---------------------------------------------------------------------------- */

typedef struct peer_search {
    bool has_index, may_have_acknowledged;
} peer_search;

static void read_delivery(const trace_model *model, const trace_event *e, peer_search *search,
                          trace_peer_contact *peer)
{
    const trace_envelope *m = trace_envelope_of(e);
    const trace *t = trace_model_trace(model);
    const bool is_built_in = trace_is_of_built_in_core(t);
    peer->heard = peer->heard ? peer->heard : e;
    search->may_have_acknowledged |=
        !is_built_in && !m->kind.rpc && m->kind.topic != SIM_RPC_VOTE;
    if (!m->reply || !trace_is_replication(m))
        return;
    uint64_t index;
    search->may_have_acknowledged |= m->answer != TRACE_NO;
    if (m->answer == TRACE_YES && trace_model_acknowledged(model, e, &index)) {
        search->has_index = true;
        peer->match = index > peer->match ? index : peer->match;
    }
}

static void find_peers(const trace_model *model, sim_id node, uint64_t term,
                       trace_contacts *out)
{
    const trace *t = trace_model_trace(model);
    const bool omits_messages = out->incomplete;
    peer_search searches[SIM_NODES_MAX + 1] = {0};
    for (const trace_event *e = t->events + trace_model_seq(model); e > t->events;) {
        if ((--e)->node_id != node)
            continue;
        if (e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_RESTART)
            break;
        const trace_envelope *m = trace_is_heard(e) ? trace_envelope_of(e) : NULL;
        if (m && (m->head.term == term || m->term_unknown))
            read_delivery(model, e, &searches[m->head.from], &out->peers[m->head.from]);
    }
    for (uint32_t id = 1; id <= t->header.nodes_n; id++) {
        const peer_search *s = &searches[id];
        out->peers[id].match_unknown =
            omits_messages || (s->may_have_acknowledged && !s->has_index);
    }
}

/* ---- the whole --------------------------------------------------------------------------- */

static trace_lease promise_of(const trace_model *m, sim_id node, const trace_node *now,
                              const trace_contacts *c)
{
    assert(now->role_id != SIM_LEADER);
    if (!trace_model_setting(m, node, TRACE_OPTION_election_timeout)->value ||
        now->role_id == TRACE_ROLE_UNKNOWN)
        return (trace_lease){.kind = TRACE_LEASE_UNKNOWN};
    if (!trace_model_guards(m, node))
        return (trace_lease){.kind = TRACE_LEASE_OFF};
    /* Before a crash, it may have heard a leader that counts on it. */
    const trace_event *from =
        !c->leader && c->lease_reads && now->term ? c->restart : c->leader;
    if (c->incomplete || !from)
        return (trace_lease){.kind = c->incomplete ? TRACE_LEASE_UNKNOWN : TRACE_LEASE_NONE};
    return (trace_lease){TRACE_LEASE_TIMED, from->at_us,
                         .until_us =
                             from->at_us + trace_model_options(m, node)->election_timeout.low};
}

void trace_model_contacts(const trace_model *m, sim_id node, trace_contacts *out)
{
    const trace *t = trace_model_trace(m);
    const trace_node *now = trace_model_node(m, node);
    assert(!now->crashed);
    *out = (trace_contacts){.incomplete =
                                t->imported || (t->foreign && !t->has[SIM_EVENT_DELIVER])};
    out->lease_reads = trace_model_options(m, node)->lease_reads == SIM_ON;
    if (now->role_id == SIM_LEADER) {
        find_peers(m, node, now->term, out);
        out->lease = trace_model_lease(m, node);
    } else {
        find_leader(t, trace_model_seq(m), node, now, out);
        out->lease = promise_of(m, node, now, out);
    }
}

const trace_event *trace_model_firing(const trace_model *m, sim_id node, sim_timer timer,
                                      bool is_future)
{
    const trace *t = trace_model_trace(m);
    for (uint64_t seq = trace_model_seq(m) + is_future; seq >= 1 && seq <= t->events_n;
         is_future ? seq++ : seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->kind == SIM_EVENT_TIMER && e->node_id == node && e->as->timer.timer == timer)
            return e;
    }
    return NULL;
}
