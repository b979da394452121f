/* counts.c - counts what each server did during the whole wait. */
#include "traces/model/hindrances.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

/* ---- where the wait begins ---- */

static uint64_t earlier(uint64_t seq, const trace_event *e)
{
    return e && e->seq < seq ? e->seq : seq;
}

/* Counts cover the inquiry's period, and the whole of the waiting command.  But what happened
 * before the last fault or repair may have had another cause. */
static uint64_t first_event_of_wait(const inquiry *q)
{
    const bool is_heading = q->began && q->began->kind == SIM_EVENT_SECTION;
    const uint64_t seq = earlier(earlier(q->seq, q->command), is_heading ? NULL : q->began);
    return seq > q->calm_since ? seq : q->calm_since;
}

/* ---- counting ---- */

typedef struct counter {
    const inquiry *q;
    trace_model *model;
    const trace_node *nodes;
    wait_counts *out;
    sim_set agreed[SIM_NODES_MAX + 1][TRACE_RPC_COUNT]; /* in the server's current round */
    const trace_event *timeout[SIM_NODES_MAX + 1];      /* that began its round of pre-votes */
} counter;

/* Whether a correct receiver must count this reply toward its election or its next commit. */
static bool counts_toward_quorum(const counter *c, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const trace_node *n = &c->nodes[m->head.to - 1];
    if (!m->reply || m->answer != TRACE_YES || m->rpc == TRACE_RPC_SNAPSHOT)
        return false;
    if (m->rpc == TRACE_RPC_PRE_VOTE) { /* all rounds have the same term */
        const trace_event *asked = trace_model_request(c->model, trace_send_of(c->q->t, e));
        return n->role_id == SIM_PRE_CANDIDATE && asked && c->timeout[m->head.to] &&
               trace_send_of(c->q->t, asked) > c->timeout[m->head.to];
    }
    if (m->head.term != n->term)
        return false;
    if (m->rpc == TRACE_RPC_VOTE)
        return n->role_id == SIM_CANDIDATE;
    const uint64_t match = trace_fields_of(m).match;
    return trace_node_leads(n) && match > n->commit &&
           trace_entry_at(c->model, m->head.to, match).term == n->term; /* thesis 3.6.2 */
}

static void count_delivery(counter *c, const trace_event *e, const trace_envelope *m)
{
    const sim_id id = m->head.to;
    wait_server_counts *to = &c->out->of[id];
    if (!m->reply) {
        to->from[m->head.from][m->rpc].requests++;
        to->from[m->head.from][m->rpc].outdated += m->head.term < c->nodes[id - 1].term;
        to->from[m->head.from][m->rpc].ignored += e->as->message.ignored != NULL;
        return;
    }
    to->replies[m->rpc] += sim_has(wait_voters(c->q, id), m->head.from);
    if (!counts_toward_quorum(c, e))
        return;
    sim_set *agreed = &c->agreed[id][m->rpc];
    *agreed |= sim_one(m->head.from);
    to->agreements[m->rpc]++;
    to->had_quorum[m->rpc] |= !wait_lacking_quorum(c->q, id, *agreed | sim_one(id));
}

static void count_send(counter *c, const trace_event *e, const trace_envelope *m)
{
    wait_server_counts *from = &c->out->of[m->head.from];
    if (m->reply) {
        from->from[m->head.to][m->rpc].answers++;
        /* Many engines answer a snapshot with an AppendEntriesReply. */
        const trace_event *request = trace_model_request(c->model, e);
        if (request && trace_envelope_of(request)->rpc != m->rpc)
            from->from[m->head.to][trace_envelope_of(request)->rpc].answers++;
        return;
    }
    from->requests[m->rpc]++;
    from->asked[m->rpc] |= sim_one(m->head.to);
    if (m->rpc <= TRACE_RPC_VOTE) /* a new election */
        c->agreed[m->head.from][m->rpc] = 0;
}

/* The model has not taken the event yet. */
static void count_event(counter *c, const trace_event *e)
{
    wait_server_counts *s = &c->out->of[e->node_id];
    if (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_DELIVER) {
        const trace_envelope *m = trace_envelope_of(e);
        if (!m->rpc || !m->head.from || !m->head.to)
            return;
        const trace_event *cause = e->cause ? &c->q->t->events[e->cause - 1] : e;
        s->sends_at_heartbeats |=
            cause->kind == SIM_EVENT_TIMER && cause->as->timer.timer == SIM_TIMER_HEARTBEAT;
        if (e->kind == SIM_EVENT_SEND)
            count_send(c, e, m);
        else
            count_delivery(c, e, m);
    } else if (e->kind == SIM_EVENT_TIMER) {
        s->timers[e->as->timer.timer]++;
        if (e->as->timer.timer == SIM_TIMER_ELECTION)
            c->timeout[e->node_id] = e;
        s->ignored_timer = e->as->timer.ignored ? e : s->ignored_timer;
    } else if (e->kind == SIM_EVENT_VOTE) {
        s->elections += e->as->vote.candidate == e->node_id;
    } else if (e->kind == SIM_EVENT_COMMIT) {
        s->commits++;
    } else if (e->kind == SIM_EVENT_ROLE) {
        s->leaderships += e->as->role.to == SIM_LEADER;
        s->campaigned |= e->as->role.to == SIM_CANDIDATE || e->as->role.to == SIM_PRE_CANDIDATE;
        c->agreed[e->node_id][TRACE_RPC_APPEND] = s->term_us = 0;
    }
}

static void count_time_as_leader(wait_server_counts *s, uint64_t us)
{
    s->led_us += us;
    s->term_us += us;
    s->longest_term_us = s->term_us > s->longest_term_us ? s->term_us : s->longest_term_us;
}

/* While time stands still, a wait is as long as its events. */
static uint64_t position_in_wait(const inquiry *q, const trace_event *e)
{
    return q->endless ? e->seq : e->at_us;
}

/* The model has not taken the event yet. */
static void count_hindrance(const counter *c, sim_id id, const trace_event *e)
{
    const inquiry *q = c->q;
    const trace_event *first = &q->t->events[c->out->since - 1];
    const trace_event *hindrance = trace_model_hindrance(c->model, id);
    assert(e >= first);
    const uint64_t whole = position_in_wait(q, q->now) - position_in_wait(q, first);
    if (!hindrance)
        return;
    const uint64_t stretch =
        position_in_wait(q, e) - position_in_wait(q, hindrance > first ? hindrance : first);
    const uint64_t percent = whole ? (stretch * 100 + whole - 1) / whole : 100;
    if (percent > c->out->of[id].hindered_percent)
        c->out->of[id].hindered_percent = percent;
}

const wait_counts *wait_count(inquiry *q)
{
    /* A recording may omit events, so it never shows that something did not happen. */
    if (q->counts || !(q->timers_run || q->endless) || q->t->foreign || !q->seq)
        return q->counts;
    counter c = {q, q->past, .out = sim_arena_take(&q->arena, sizeof *c.out)};
    uint32_t nodes_n;
    c.nodes = trace_model_nodes(c.model, &nodes_n);
    *c.out = (wait_counts){.since = first_event_of_wait(q),
                           .of = sim_arena_take(&q->arena, (nodes_n + 1) * sizeof *c.out->of)};
    memset(c.out->of, 0, (nodes_n + 1) * sizeof *c.out->of);
    assert(c.out->since >= 1);
    trace_model_seek(c.model, c.out->since);
    for (const trace_event *e = q->t->events + c.out->since; e <= q->now; e++) {
        for (sim_id id = 0; e->at_us > e[-1].at_us && (id = sim_next(q->all, id));)
            if (trace_node_leads(&c.nodes[id - 1]))
                count_time_as_leader(&c.out->of[id], e->at_us - e[-1].at_us);
        if (e->node_id)
            count_hindrance(&c, e->node_id, e);
        count_event(&c, e);
        trace_model_step(c.model);
    }
    for (sim_id id = 0; (id = sim_next(q->all, id));)
        count_hindrance(&c, id, q->now);
    c.out->lasted_us = q->now_us - q->t->events[c.out->since - 1].at_us;
    return q->counts = c.out;
}
