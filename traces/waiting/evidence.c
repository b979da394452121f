/* evidence.c - collects the elections and the calls of a trace. */
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "traces/waiting/inquiry.h"

#include <stdlib.h>

/* The calls or elections that a recorded server misses to count as silent. */
enum { MISSED_MIN = 3 };

/* Whether the event changes the conditions under which the servers call each other. */
static bool is_fault_or_repair(const trace_event *e)
{
    const sim_disk_op op = trace_disk_op(e);
    if (e->kind == SIM_EVENT_COMMAND)
        return e->as->command.loss || e->as->command.latency || e->as->text.links;
    return (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_HEAL) ||
           op == SIM_DISK_OP_HELD || op == SIM_DISK_OP_RELEASED || op == SIM_DISK_OP_SLOW ||
           op == SIM_DISK_OP_FULL || op == SIM_DISK_OP_FAIL || op == SIM_DISK_OP_OK ||
           (op == SIM_DISK_OP_CORRUPT && e->as->disk.what);
}

static void read_command(inquiry *q, const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    q->command = e;
    q->timers_run =
        verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER;
}

/* ---- elections ---- */

static void start_election(inquiry *q, const trace_event *e, bool pre_vote)
{
    wait_server *s = &q->servers[e->node_id];
    const uint64_t term = wait_node(q, e->node_id)->term;
    if (!pre_vote && term == s->election_term)
        return;
    const bool continues = !pre_vote && s->pre_vote_asked && s->elections;
    s->election_term = pre_vote ? s->election_term : term;
    s->pre_vote_asked = 0;
    s->election = e;
    if (continues)
        return;
    s->round++;
    if (!s->elections++)
        s->first_election = e;
    for (sim_id id = 0; (id = sim_next(q->all & ~sim_one(e->node_id), id));)
        q->servers[id].missed_elections++;
}

static void read_role(inquiry *q, wait_server *s, const trace_event *e)
{
    if (e->as->role.to == SIM_LEADER) {
        s->elected = s->backlog = e;
        s->elections = 0;
    } else if (e->as->role.from == SIM_LEADER) {
        q->step_down = s->deposed = e;
        q->step_downs++;
    }
    if (e->as->role.to == SIM_CANDIDATE)
        start_election(q, e, false);
    else if (e->as->role.to == SIM_PRE_CANDIDATE && q->t->foreign && !q->t->has[SIM_EVENT_SEND])
        start_election(q, e, true);
}

/* ---- calls ---- */

wait_leg wait_leg_of(const inquiry *q, const trace_event *send)
{
    wait_leg leg = {send, NULL};
    for (uint64_t i = send->seq; i < q->seq; i++) {
        const trace_event *e = &q->t->events[i];
        if (!sim_event_is_message(e->kind) || e->kind == SIM_EVENT_DUPLICATE ||
            trace_send_of(q->t, e) != send)
            continue;
        leg.end = e->kind == SIM_EVENT_HOLD && e->as->message.released ? NULL : e;
        if (e->kind == SIM_EVENT_DELIVER)
            break;
    }
    return leg;
}

/* WAIT_TOPICS for a reply. With an engine's own type names, the sender's role decides. */
static wait_topic topic_of(const inquiry *q, const trace_envelope *m)
{
    if (m->reply || (!m->rpc && m->answer != TRACE_UNSAID))
        return WAIT_TOPICS;
    if (m->rpc)
        return m->rpc <= TRACE_RPC_VOTE ? WAIT_VOTE : WAIT_LOG;
    if (wait_role_is(q, m->head.from, SIM_LEADER))
        return WAIT_LOG;
    return wait_campaigns(q, m->head.from) ? WAIT_VOTE : WAIT_TOPICS;
}

/* The call that this delivery has brought, or NULL. */
static wait_call *delivered_call(const inquiry *q, wait_call *const *calls,
                                 const trace_event *delivery)
{
    wait_call *call = delivery ? calls[trace_envelope_of(delivery)->send] : NULL;
    return call && call->request.send == trace_send_of(q->t, delivery) ? call : NULL;
}

/* A reply whose request is unknown still shows that its sender answers.  So it is kept with the
 * latest call that has arrived, and no sentence may compare the two. */
static void read_reply(inquiry *q, wait_call **calls, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const trace_event *request = trace_model_request(q->model, e);
    const trace_event *latest =
        trace_model_heard(q->model, m->head.from, m->head.to, TRACE_REQUESTS(m->rpc));
    wait_call *call = calls[m->send] = delivered_call(q, calls, request ? request : latest);
    if (call) {
        call->reply = (wait_leg){e, NULL};
        call->is_reply_unpaired = !request;
    }
}

/* calls: by the position of the send of a request or reply. */
static void read_send(inquiry *q, wait_call **calls, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    wait_server *s = &q->servers[m->head.from];
    const wait_topic topic = topic_of(q, m);
    s->to[m->head.to].sent = e;
    if (topic == WAIT_TOPICS) {
        read_reply(q, calls, e);
        return;
    }
    if (m->rpc == TRACE_RPC_PRE_VOTE) {
        if (!s->elections || !s->pre_vote_asked || sim_has(s->pre_vote_asked, m->head.to))
            start_election(q, e, true);
        s->pre_vote_asked |= sim_one(m->head.to);
    }
    wait_call *call = calls[m->send] = sim_arena_take(&q->arena, sizeof *call);
    *call = (wait_call){.request = {e, NULL},
                        .previous = s->to[m->head.to].latest[topic],
                        .began_us = s->election ? s->election->at_us : e->at_us,
                        .round = topic == WAIT_VOTE ? s->round : 0,
                        .late = m->rpc == TRACE_RPC_VOTE && m->head.term < s->election_term};
    s->to[m->head.to].latest[topic] = call;
    q->servers[m->head.to].missed_calls++;
}

/* A delivery, drop or hold. The model has not taken the event yet. */
static void read_arrival(inquiry *q, wait_call *call, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const trace_event *send = trace_send_of(q->t, e);
    wait_leg *leg = send == call->request.send ? &call->request : &call->reply;
    if (leg->send != send || (leg->end && leg->end->kind == SIM_EVENT_DELIVER))
        return; /* a copy */
    leg->end = e->kind == SIM_EVENT_HOLD && e->as->message.released ? NULL : e;
    if (e->kind != SIM_EVENT_DELIVER)
        return;
    if (e->at_us - send->at_us > q->longest_trip_us)
        q->longest_trip_us = e->at_us - send->at_us;
    call->late |= call->round && call->round != q->servers[call->request.send->node_id].round;
    if (leg == &call->reply)
        return;
    const trace_node *n = wait_node(q, m->head.to);
    if (call->round) {
        call->voter.term = n->term;
        call->voter.last = n->last;
        call->voter.vote = wait_id(q, n->vote);
        call->voter.leader = wait_id(q, n->leader);
    } else if (m->rpc == TRACE_RPC_APPEND && m->head.term >= n->term) {
        q->servers[m->head.to].elections = 0;
    }
}

/* ---- the pass ---- */

static void read_append(inquiry *q, wait_server *s, const trace_event *e)
{
    s->appended = e;
    if (e->as->append.index <= wait_node(q, e->node_id)->commit + 1)
        s->backlog = e;
    /* A recording need not have `config` events. */
    for (uint32_t i = 0; q->t->foreign && !q->t->has[SIM_EVENT_CONFIG] && i < e->as->append.n;
         i++) {
        const char *text = e->as->append.texts[i];
        sim_membership members;
        if (!wait_starts_with(text, "config \""))
            continue;
        text += strlen("config \"");
        if (sim_membership_parse(text, strcspn(text, "\""), q->t->names, &members)) {
            s->members = members;
            s->config_index = e->as->append.index + i;
        }
    }
}

static void read_server_event(inquiry *q, const trace_event *e)
{
    wait_server *s = &q->servers[e->node_id];
    if (e->kind != SIM_EVENT_DROP) {
        if (s->seen && e->at_us - s->seen->at_us > s->longest_silence_us)
            s->longest_silence_us = e->at_us - s->seen->at_us;
        s->seen = e;
        s->missed_calls = s->missed_elections = 0;
    }
    if (e->delta->changed & SIM_STATE_CONFIG)
        s->members = e->delta->config;
    if (e->delta->changed & SIM_STATE_TRANSFERRING)
        s->transfer = e->delta->transferring ? e : NULL;
    if (e->delta->changed & SIM_STATE_CATCHING_UP)
        s->catch_up = e->delta->catching_up ? e : NULL;
    if (e->kind == SIM_EVENT_RESTART) {
        s->elections = 0;
    } else if (e->kind == SIM_EVENT_ROLE) {
        read_role(q, s, e);
    } else if (e->kind == SIM_EVENT_APPEND) {
        read_append(q, s, e);
    } else if (e->kind == SIM_EVENT_REQUEST) {
        q->request = e;
    } else if (e->kind == SIM_EVENT_COMMIT) {
        s->committed = s->backlog = e;
    } else if (e->kind == SIM_EVENT_CONFIG) {
        s->members = e->as->config.now;
        s->config_index = e->as->config.index;
    } else if ((e->kind == SIM_EVENT_VOTE && e->as->vote.candidate == e->node_id &&
                (e->cause || q->t->foreign)) ||
               (e->kind == SIM_EVENT_TERM && q->t->foreign && !q->t->has[SIM_EVENT_VOTE] &&
                wait_role_is(q, e->node_id, SIM_CANDIDATE))) {
        start_election(q, e, false);
    }
}

/* A recording rarely says that a server is down. Its events just end. */
static void find_running(inquiry *q)
{
    for (sim_id id = 0; (id = sim_next(q->all, id));) {
        wait_server *s = &q->servers[id];
        const trace_node *n = wait_node(q, id);
        const trace_event *seen = s->seen ? s->seen : q->t->events;
        if (n->crashed || n->paused)
            continue;
        if (q->t->foreign && q->seq &&
            ((s->missed_elections >= MISSED_MIN && !wait_campaigns(q, id)) ||
             (s->missed_calls >= MISSED_MIN &&
              q->now_us - seen->at_us > 2 * s->longest_silence_us))) {
            s->silent_since = seen;
            continue;
        }
        q->running |= sim_one(id);
        if (wait_role_is(q, id, SIM_LEADER) &&
            (!q->leader || n->term > wait_node(q, q->leader)->term))
            q->leader = id;
    }
}

/* A command that delivers messages stops with some of its own in flight only at its limit. */
static bool stopped_delivering(const inquiry *q)
{
    const trace *t = q->t;
    if (q->timers_run || !q->command || q->seq < t->events_n || !t->complete ||
        strcmp(t->footer.result, "error") != 0)
        return false;
    int64_t in_flight = 0;
    bool delivered = false;
    for (const trace_event *e = q->command; e < t->events + q->seq; e++) {
        delivered |= e->kind == SIM_EVENT_DELIVER;
        in_flight += e->kind == SIM_EVENT_SEND && !trace_envelope_of(e)->ends;
        in_flight -= e->kind == SIM_EVENT_HOLD;
    }
    return trace_verb(q->command) == SIM_VERB_SETTLE || (delivered && in_flight > 0);
}

inquiry *wait_open(const trace *t, uint64_t seq)
{
    inquiry *q = sim_alloc(sizeof *q);
    uint32_t nodes_n;
    q->t = t;
    q->seq = seq;
    q->model = trace_model_new(t);
    q->past = trace_model_new(t);
    q->nodes = trace_model_nodes(q->model, &nodes_n);
    q->all = sim_first_nodes(nodes_n);
    q->servers = sim_alloc((nodes_n + 1) * sizeof *q->servers);
    for (uint32_t id = 0; id <= nodes_n; id++)
        q->servers[id].members = t->members;
    wait_call **calls = (wait_call **)sim_alloc(((size_t)seq + 1) * sizeof(wait_call *));
    for (uint64_t i = 0; i < seq; i++) {
        const trace_event *e = &t->events[i];
        const trace_envelope *m = sim_event_is_message(e->kind) ? trace_envelope_of(e) : NULL;
        if (m && e->kind == SIM_EVENT_SEND) {
            if (e->node_id && m->head.from && m->head.to && !e->as->message.forged)
                read_send(q, calls, e);
        } else if (m && e->kind != SIM_EVENT_DUPLICATE && calls[m->send]) {
            read_arrival(q, calls[m->send], e);
        } else if (e->kind == SIM_EVENT_COMMAND) {
            read_command(q, e);
        }
        if (is_fault_or_repair(e)) {
            q->changed = e->seq;
            q->step_downs = 0;
        }
        trace_model_step(q->model);
        if (e->node_id)
            read_server_event(q, e);
    }
    free((void *)calls);
    q->now_us = trace_model_at_us(q->model);
    q->timers_run |= trace_is_recording(t);
    q->endless = stopped_delivering(q);
    find_running(q);
    return q;
}

void wait_close(inquiry *q)
{
    trace_model_free(q->model);
    trace_model_free(q->past);
    sim_arena_free(&q->arena);
    free(q->servers);
    free(q);
}

/* ---- requests ---- */

static bool is_final(const trace_event *e)
{
    return e->kind == SIM_EVENT_RESPONSE && (e->as->request.status == SIM_STATUS_OK ||
                                             e->as->request.status == SIM_STATUS_FAILED);
}

/* Looks back over a bounded number of finished requests. */
static const trace_event *latest_attempt(const inquiry *q, const char *name)
{
    enum { FINISHED_MAX = 256 };
    uint64_t finished[FINISHED_MAX];
    uint32_t finished_n = 0;
    for (uint64_t seq = q->seq; seq > 0 && finished_n < FINISHED_MAX; seq--) {
        const trace_event *e = &q->t->events[seq - 1];
        if (!name && is_final(e))
            finished[finished_n++] = e->as->request.id;
        if (e->kind != SIM_EVENT_REQUEST || !e->node_id)
            continue;
        uint32_t i = 0;
        while (i < finished_n && finished[i] != e->as->request.id)
            i++;
        if (name ? strcmp(e->as->request.name, name) == 0 : i == finished_n)
            return e;
    }
    return NULL;
}

wait_request wait_find_request(const inquiry *q, const char *name)
{
    return wait_request_of(q, latest_attempt(q, name));
}

wait_request wait_request_of(const inquiry *q, const trace_event *attempt)
{
    wait_request r = {.attempt = attempt};
    for (uint64_t i = wait_seq(r.attempt); r.attempt && i < q->seq; i++) {
        const trace_event *e = &q->t->events[i];
        if (e->kind == SIM_EVENT_RESPONSE && e->as->request.id == r.attempt->as->request.id)
            r.response = e;
        else if (e->kind == SIM_EVENT_APPEND && e->cause == r.attempt->seq)
            r.append = e;
    }
    r.index = r.append ? r.append->as->append.index + r.append->as->append.n - 1 : 0;
    return r;
}
