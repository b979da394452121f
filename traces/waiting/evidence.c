/* evidence.c - collects what each server has last done. */
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "traces/model/written.h"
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
           op == SIM_DISK_OP_HELD || op == SIM_DISK_OP_RELEASED || op == SIM_DISK_OP_OK ||
           trace_fault_of_disk_mode(op) != TRACE_FAULT_COUNT || op == SIM_DISK_OP_ERROR ||
           (op == SIM_DISK_OP_CORRUPT && e->as->disk.what);
}

const trace_event *wait_command_at(const trace *t, const trace_event *e)
{
    while (e > t->events && e->kind != SIM_EVENT_COMMAND)
        e--;
    return e->kind == SIM_EVENT_COMMAND ? e : NULL;
}

bool wait_took_no_time(const inquiry *q)
{
    return trace_verb(q->command) == SIM_VERB_AWAIT && q->command->at_us == q->now_us;
}

trace_call_message wait_message_of(const inquiry *q, const trace_event *send)
{
    return (trace_call_message){send,
                                trace_transit_end(trace_model_transit(q->model, send, q->seq))};
}

/* The account has taken the event. */
static void read_message(inquiry *q, const trace_event *e)
{
    const sim_message *m = &trace_envelope_of(e)->head;
    const trace_event *send = trace_send_of(q->t, e);
    if (!send->node_id || !m->from || !m->to || send->as->message.forged)
        return;
    if (e->kind == SIM_EVENT_DELIVER && e->at_us - send->at_us > q->longest_trip_us)
        q->longest_trip_us = e->at_us - send->at_us;
    if (e != send)
        return;
    q->servers[m->from].sent[m->to] = e;
    for (trace_call_topic topic = 0; topic < TRACE_CALL_TOPICS; topic++) {
        const trace_call *call = wait_latest_call(q, m->from, m->to, topic);
        q->servers[m->to].missed_calls += call && call->request.send == e;
    }
}

static void count_missed_election(inquiry *q, const trace_event *e)
{
    const trace_campaign *c = trace_latest_campaign(q->account);
    for (sim_id id = 0; c && c->began == e && (id = sim_next(q->all & ~sim_one(c->node), id));)
        q->servers[id].missed_elections++;
}

static void read_role(inquiry *q, wait_server *s, const trace_event *e)
{
    if (e->as->role.to == SIM_LEADER) {
        s->backlog = e;
    } else if (wait_deposed(q, e->node_id) == e) {
        q->step_down = wait_elector(q, e->node_id)->office;
        q->step_downs++;
    }
}

static void read_append(inquiry *q, wait_server *s, const trace_event *e)
{
    if (e->as->append.index <= wait_node(q, e->node_id)->commit + 1)
        s->backlog = e;
    /* A recording need not have `config` events. */
    for (uint32_t i = 0; q->t->foreign && !q->t->has[SIM_EVENT_CONFIG] && i < e->as->append.n;
         i++) {
        const char *text = e->as->append.texts[i];
        sim_membership members;
        if (!sim_starts_with(text, "config \""))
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
    if (trace_replaces_disk(e)) {
        memset((void *)s->latest, 0, sizeof s->latest);
        s->config_index = 0;
        s->new_disk = e;
    }
    if (e->kind == SIM_EVENT_RESTART)
        s->transfer = s->catch_up = NULL;
    s->latest[e->kind] = e;
    if (e->kind != SIM_EVENT_DROP) {
        if (s->seen && e->at_us - s->seen->at_us > s->longest_silence_us)
            s->longest_silence_us = e->at_us - s->seen->at_us;
        s->seen = e;
        s->missed_calls = s->missed_elections = 0;
    }
    q->forced |= trace_is_recovery(e) && e->as->lifecycle.forced ? sim_one(e->node_id) : 0;
    if (e->delta->changed & SIM_STATE_CONFIG)
        s->members = e->delta->config;
    if (e->delta->changed & SIM_STATE_TRANSFERRING)
        s->transfer = e->delta->transferring ? e : NULL;
    if (e->delta->changed & SIM_STATE_CATCHING_UP)
        s->catch_up = e->delta->catching_up ? e : NULL;
    if (e->kind == SIM_EVENT_ROLE) {
        read_role(q, s, e);
    } else if (e->kind == SIM_EVENT_APPEND) {
        read_append(q, s, e);
    } else if (e->kind == SIM_EVENT_COMMIT) {
        s->backlog = e;
    } else if (e->kind == SIM_EVENT_CONFIG) {
        s->members = e->as->config.now;
        s->config_index = e->as->config.index;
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
    }
    q->leader = trace_model_leader(q->model, q->running);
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
    q->now = trace_event_numbered(t, seq);
    q->account = trace_elections_until(t, 0);
    q->model = trace_elections_model(q->account);
    q->past = trace_model_new(t);
    q->nodes = trace_model_nodes(q->model, &nodes_n);
    q->all = sim_first_nodes(nodes_n);
    q->servers = sim_alloc((nodes_n + 1) * sizeof *q->servers);
    for (uint32_t id = 0; id <= nodes_n; id++)
        q->servers[id].members = t->members;
    for (const trace_event *e = t->events; e < t->events + seq; e++) {
        trace_elections_step(q->account);
        count_missed_election(q, e);
        if (sim_event_is_message(e->kind))
            read_message(q, e);
        else if (e->kind == SIM_EVENT_COMMAND)
            q->command = e;
        if (is_fault_or_repair(e)) {
            q->calm_since = e->seq;
            q->step_downs = 0;
        }
        if (e->node_id)
            read_server_event(q, e);
    }
    q->now_us = trace_model_at_us(q->model);
    q->timers_run = trace_lets_time_flow(q->command) || trace_is_recording(t);
    q->endless = stopped_delivering(q);
    find_running(q);
    return q;
}

void wait_close(inquiry *q)
{
    trace_elections_free(q->account);
    trace_model_free(q->past);
    sim_arena_free(&q->arena);
    free(q->servers);
    free(q);
}

const trace_office *wait_latest_office(const inquiry *q)
{
    const trace_office *latest = trace_latest_office(q->account);
    const sim_id leader =
        latest && !q->t->foreign ? trace_leader_at(q->model, latest->began) : 0;
    return leader && wait_elector(q, leader)->office ? wait_elector(q, leader)->office : latest;
}

/* ---- steps ---- */

bool wait_is_other_step(const trace_event *e, const trace_event *other)
{
    return other->node_id != e->node_id || other->at_us != e->at_us ||
           other->kind == SIM_EVENT_DELIVER || other->kind == SIM_EVENT_TIMER ||
           other->kind == SIM_EVENT_REQUEST;
}

uint64_t wait_end_of_step(const inquiry *q, const trace_event *e)
{
    uint64_t seq = e->seq;
    while (seq < q->seq && !wait_is_other_step(e, &q->t->events[seq]))
        seq++;
    return seq;
}

inquiry *wait_open_at_answer(const inquiry *q, const trace_event *response)
{
    const uint64_t end = wait_end_of_step(q, response);
    const trace_event *e = q->t->events + end;
    while (e < q->now && e->kind == SIM_EVENT_EXPECT)
        e++;
    if (e >= q->now && response->at_us == q->now_us)
        return NULL;
    inquiry *then = wait_open(q->t, end);
    then->later_seq = q->seq;
    return then;
}

/* ---- requests ---- */

static bool is_retried(const inquiry *q, const trace_event *e)
{
    while ((e = event_sequel(q->model, e)) && e <= q->now)
        if (e->kind == SIM_EVENT_REQUEST && e->node_id)
            return true;
    return false;
}

wait_request wait_request_before(const inquiry *q, uint64_t seq)
{
    for (const trace_event *e; (e = trace_event_numbered(q->t, --seq));)
        if (e->kind == SIM_EVENT_REQUEST && e->node_id && !is_retried(q, e))
            return wait_request_of(q, e);
    return (wait_request){0};
}

wait_request wait_find_request(const inquiry *q, const char *name)
{
    wait_request r = wait_request_before(q, q->seq + 1);
    while (r.attempt &&
           (name ? !sim_equals(r.attempt->as->request.name, name)
                 : r.status == SIM_STATUS_OK || (r.status == SIM_STATUS_FAILED &&
                                                 !request_is_retried(q->model, r.response))))
        r = wait_request_before(q, r.attempt->seq);
    return r;
}

wait_request wait_request_of(const inquiry *q, const trace_event *attempt)
{
    const request_entry *entry = request_entry_of(q->model, attempt, q->seq);
    wait_request r = {attempt, .index = entry ? entry->id.index : 0,
                      entry ? entry->id.term : 0};
    for (const trace_event *e = attempt; e && e->seq <= q->seq; e = event_sequel(q->model, e))
        r.response = e->kind == SIM_EVENT_RESPONSE ? e : r.response;
    r.status = r.response ? r.response->as->request.status : SIM_STATUS_PENDING;
    r.has_failed = r.response && r.status != SIM_STATUS_OK;
    return r;
}
