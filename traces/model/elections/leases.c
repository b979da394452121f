/* leases.c - follows a leader's events through its term (see traces/model/elections/leases.h).
 */
#include "traces/model/elections/leases.h"
#include "sim/quorum.h"
#include "traces/model/hindrances.h"
#include "traces/model/members.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_options.h"
#include "traces/model/replies.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"

#include <assert.h>

enum { PPM = 1000000 };
/* The built-in core numbers its rounds of heartbeats, and remembers when the latest ones began.
 * The answer to an older round renews no lease. */
enum { ROUNDS_KEPT = 16 };

/* A leader's requests have increasing marks: the number of the round with the built-in core,
 * and the seq of the send with other engines. */
typedef struct term_walk {
    const trace_model *model;
    const trace *t;
    sim_id leader;
    uint64_t term;
    bool by_rounds;
    sim_membership members;
    uint64_t answered[SIM_NODES_MAX + 1]; /* by id: the highest mark */
    uint64_t confirmed;                   /* the highest mark that a quorum has answered */
    uint64_t round;
    const trace_event *round_began[ROUNDS_KEPT]; /* NULL: unknown */
    bool was_alone;  /* it may have begun a round without any message */
    sim_set unclear; /* nodes that may have answered, although no reply shows which request */
    bool is_transferring;
    bool has_told_target;              /* then it gets no further lease in this term */
    const trace_event *transfer_ended; /* the latest that has left it the leader */
    trace_lease lease;
} term_walk;

static bool is_quorum(const term_walk *w, sim_set nodes)
{
    return sim_is_quorum(nodes | sim_one(w->leader), w->members.voters, w->members.outgoing,
                         false);
}

/* 0 if no quorum has answered. */
static uint64_t mark_of_quorum(const term_walk *w)
{
    const sim_set all = sim_first_nodes(w->t->header.nodes_n);
    uint64_t highest = 0;
    for (sim_id id = 0; (id = sim_next(all, id));) {
        if (w->answered[id] <= highest || w->answered[id] <= w->confirmed)
            continue;
        sim_set since = 0;
        for (sim_id other = 0; (other = sim_next(all, other));)
            since |= w->answered[other] >= w->answered[id] ? sim_one(other) : 0;
        highest = is_quorum(w, since) ? w->answered[id] : highest;
    }
    return highest;
}

/* The followers' clocks may run fast, and the leader's slow. */
static uint64_t duration_us(const sim_options *o)
{
    assert(o->clock_drift < PPM);
    const uint64_t fast = PPM + o->clock_drift;
    const uint64_t slow = PPM - o->clock_drift;
    return o->election_timeout.low / fast * slow + o->election_timeout.low % fast * slow / fast;
}

static void renew(term_walk *w, const trace_event *e)
{
    const uint64_t mark = mark_of_quorum(w);
    if (!mark)
        return;
    assert(mark > w->confirmed && mark <= (w->by_rounds ? w->round : w->t->events_n));
    w->confirmed = mark;
    if (w->is_transferring || w->has_told_target ||
        (w->by_rounds && w->round - mark >= ROUNDS_KEPT))
        return;
    const trace_event *sent =
        w->by_rounds ? w->round_began[mark % ROUNDS_KEPT] : &w->t->events[mark - 1];
    if (sent && sent->at_us + duration_us(trace_model_options(w->model, w->leader)) <= e->at_us)
        return; /* the lease of that round is over before it could begin */
    w->lease.kind = sent ? TRACE_LEASE_TIMED : TRACE_LEASE_UNKNOWN;
    w->lease.from_us = sent ? sent->at_us : 0;
}

static void read_send(term_walk *w, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (sim_is_request(m->kind, SIM_RPC_TIMEOUT_NOW)) {
        w->has_told_target = true;
        w->lease.kind = TRACE_LEASE_TRANSFER;
        w->lease.transfer = w->lease.transfer ? w->lease.transfer : e;
    }
    const uint64_t round = w->by_rounds && !m->reply ? trace_fields_of(m).round : 0;
    if (round <= w->round)
        return;
    if (round > w->round + 1)
        memset((void *)w->round_began, 0, sizeof w->round_began);
    w->round = round;
    w->round_began[round % ROUNDS_KEPT] = w->was_alone ? NULL : e;
    w->was_alone = is_quorum(w, 0);
    renew(w, e); /* after a change of members, earlier answers may now be a quorum */
}

static void read_delivery(term_walk *w, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const bool is_answer = m->reply && trace_is_replication(m);
    uint64_t mark = 0;
    if (w->by_rounds && is_answer) {
        const uint64_t round = trace_fields_of(m).round;
        /* A member's outdated reply is called ignored too, but its round counts. */
        const bool counts =
            !e->as->message.ignored || sim_has(trace_all_members(w->members), m->head.from);
        mark = counts && round <= w->round ? round : 0;
    } else if (is_answer) {
        const trace_event *request = trace_model_request(w->model, e);
        const trace_envelope *asked = request ? trace_envelope_of(request) : NULL;
        mark = asked && asked->head.term == m->head.term ? asked->send + 1 : 0;
        w->unclear |= asked ? 0 : sim_one(m->head.from);
    } else if (!w->by_rounds && !m->kind.rpc && m->kind.topic != SIM_RPC_VOTE) {
        w->unclear |= sim_one(m->head.from);
    }
    if (mark <= w->answered[m->head.from])
        return;
    w->answered[m->head.from] = mark;
    w->unclear &= ~sim_one(m->head.from);
    renew(w, e);
}

static void read_members(term_walk *w, const sim_membership *members)
{
    const sim_set gone = trace_all_members(w->members) & ~trace_all_members(*members);
    for (sim_id id = 0; (id = sim_next(gone, id));)
        w->answered[id] = 0;
    w->members = *members;
}

static void read_event(term_walk *w, const trace_event *e)
{
    if (e->kind == SIM_EVENT_SEND || trace_is_heard(e)) {
        const trace_envelope *m = trace_envelope_of(e);
        const bool counts =
            m->head.from && m->head.to && (m->head.term == w->term || m->term_unknown);
        if (counts && e->kind == SIM_EVENT_DELIVER)
            read_delivery(w, e);
        else if (counts && !e->as->message.forged)
            read_send(w, e);
    }
    if (e->delta->changed & SIM_STATE_CONFIG)
        read_members(w, &e->delta->config);
    if (e->delta->changed & SIM_STATE_TRANSFERRING) {
        w->is_transferring = e->delta->transferring != 0;
        w->transfer_ended = w->is_transferring ? w->transfer_ended : e;
        w->lease.transfer = w->is_transferring ? e : w->lease.transfer;
        w->lease.kind = w->is_transferring ? TRACE_LEASE_TRANSFER : w->lease.kind;
    }
    if (is_quorum(w, 0)) {
        w->was_alone = true;
        if (!w->is_transferring && !w->has_told_target)
            w->lease.kind = TRACE_LEASE_UNKNOWN;
    }
}

static void walk_term(term_walk *w)
{
    const trace_event *end = w->t->events + trace_model_seq(w->model);
    const trace_event *first = end;
    while (first > w->t->events &&
           (first[-1].node_id != w->leader ||
            (first[-1].kind != SIM_EVENT_TERM && first[-1].kind != SIM_EVENT_RESTART)))
        first--;
    for (const trace_event *e = w->t->events; e < end; e++) {
        if (e->node_id == w->leader && e >= first)
            read_event(w, e);
        else if (e->node_id == w->leader && e->delta->changed & SIM_STATE_CONFIG)
            w->members = e->delta->config;
    }
}

/* A TimeoutNow waits for the leader's writes, so one may be under way without any event. */
static bool may_have_told_target(const term_walk *w)
{
    const trace_event *write = trace_model_unconfirmed(w->model, w->leader).oldest;
    return write && w->transfer_ended && write < w->transfer_ended;
}

/* Only the built-in core shows all its messages, and is known to give up its lease. */
static bool is_unclear(const term_walk *w)
{
    if (w->by_rounds)
        return w->lease.kind == TRACE_LEASE_TIMED && may_have_told_target(w);
    return w->unclear || w->lease.transfer || w->t->imported ||
           (w->t->foreign && !w->t->has[SIM_EVENT_DELIVER]);
}

static bool has_committed_own_entry(const term_walk *w, const trace_node *n)
{
    uint64_t term = n->snapshot.term;
    if (n->commit != n->snapshot.index)
        trace_model_entry(w->model, w->leader - 1U, n->commit, &term, NULL);
    return term == n->term;
}

bool trace_model_guards(const trace_model *m, sim_id node)
{
    const sim_options *o = trace_model_options(m, node);
    if (o->disruption_guard != SIM_AUTO)
        return o->disruption_guard == SIM_ON;
    return o->lease_reads == SIM_ON || o->pre_vote == SIM_ON || o->check_quorum == SIM_ON;
}

trace_lease trace_model_lease(const trace_model *m, sim_id leader)
{
    uint32_t nodes_n;
    const trace_node *nodes = trace_model_nodes(m, &nodes_n);
    assert(leader >= 1 && leader <= nodes_n);
    const trace_node *n = &nodes[leader - 1];
    assert(!n->crashed && n->role_id == SIM_LEADER);
    const sim_options *options = trace_model_options(m, leader);
    if (!trace_model_setting(m, leader, TRACE_OPTION_election_timeout)->value)
        return (trace_lease){.kind = TRACE_LEASE_UNKNOWN};
    if (options->lease_reads != SIM_ON || !trace_model_guards(m, leader))
        return (trace_lease){.kind = TRACE_LEASE_OFF};

    const trace *t = trace_model_trace(m);
    term_walk w = {m,
                   t,
                   leader,
                   n->term,
                   .by_rounds = trace_is_of_built_in_core(t),
                   .members = t->members,
                   .lease.kind = TRACE_LEASE_NONE};
    walk_term(&w);
    if (is_quorum(&w, 0) && w.lease.kind != TRACE_LEASE_TRANSFER)
        w.lease.kind = TRACE_LEASE_ALONE;
    else if (is_unclear(&w))
        w.lease.kind = TRACE_LEASE_UNKNOWN;
    else if (w.lease.kind == TRACE_LEASE_TIMED && w.by_rounds &&
             !has_committed_own_entry(&w, n))
        w.lease.kind = TRACE_LEASE_UNCOMMITTED;
    w.lease.lacks_round = w.by_rounds && !w.round;
    w.lease.until_us = w.lease.from_us + duration_us(options);
    return w.lease;
}
