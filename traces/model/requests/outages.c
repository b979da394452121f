/* outages.c - see outages.h.
 *
 * The account says which requests have failed.  What remains is whether a request has waited on
 * a fault.  That a fault is in force is not enough: one crashed follower of three delays
 * no request.  The faults must leave the server without a sound quorum, and the wait must be
 * unusually long. */
#include "traces/model/requests/outages.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/model/connections.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/model/kept.h"
#include "traces/model/majorities.h"
#include "traces/model/node_options.h"
#include "traces/model/node_states.h"
#include "traces/model/requests/service.h"
#include "traces/model/sites.h"
#include "traces/model/typed_fields.h"

#include <stdlib.h>

enum { UNUSUAL_FACTOR = 2 }; /* of the usual latency, or of the load's interval */
enum { TRAVEL_SHARE = 10 };  /* a request that arrives in this first part of a gap begins it */

const trace_event *trace_load_of(const trace *t, const trace_event *request)
{
    const trace_event *cause =
        request->kind == SIM_EVENT_REQUEST ? trace_event_numbered(t, request->cause) : NULL;
    return trace_verb(cause) == SIM_VERB_LOAD ? cause : NULL;
}

bool trace_is_request_of(const trace *t, const trace_event *e, const sim_service_client *client)
{
    const trace_event *load = trace_load_of(t, e);
    return load && strcmp(trace_or_empty(load->as->command.load), client->name) == 0;
}

bool trace_is_event_of(const trace *t, const trace_event *e, const sim_service_client *client)
{
    return e->kind == SIM_EVENT_CLIENT
               ? strcmp(trace_or_empty(e->as->client.name), client->name) == 0
               : trace_is_request_of(t, e, client);
}

/* An event of the client, or the delivery of a message that passes its request on. */
static bool brings_request_of(const trace *t, const trace_event *e,
                              const sim_service_client *client)
{
    if (e->kind == SIM_EVENT_DELIVER && trace_envelope_of(e)->rpc == TRACE_RPC_OTHER)
        e = trace_event_numbered(t, trace_send_of(t, e)->cause);
    return e && trace_is_request_of(t, e, client);
}

/* The first event in which the server of this request stops leading, or else `last`. */
static const trace_event *end_of_office(const trace_event *request, const trace_event *last)
{
    for (const trace_event *e = request; e && e < last; e++)
        if (e->node_id == request->node_id &&
            (e->kind == SIM_EVENT_CRASH ||
             (e->kind == SIM_EVENT_ROLE && e->as->role.from == SIM_LEADER)))
            return e;
    return last;
}

/* The last event until then, unless the client has one of its own in that instant. */
static const trace_event *event_at_beginning(const trace *t, const sim_service_client *client,
                                             const sim_gap *gap)
{
    const uint64_t last = trace_events_until(t, gap->began);
    for (uint64_t seq = last; seq && t->events[seq - 1].at_us == gap->began; seq--)
        if (trace_is_event_of(t, &t->events[seq - 1], client))
            return &t->events[seq - 1];
    return trace_event_numbered(t, last);
}

trace_outage trace_outage_of_gap(const trace *t, uint64_t seq, const sim_service_client *client,
                                 const sim_gap *gap)
{
    trace_outage o = {client, gap,
                      .last = &t->events[(gap->ended_by ? gap->ended_by : seq) - 1]};
    o.began =
        trace_event_numbered(t, gap->turns_n ? client->turns[gap->first_turn].request : 0);
    if (!o.began || o.began->at_us < gap->began ||
        o.began->at_us > gap->began + (sim_gap_length(gap) / TRAVEL_SHARE))
        o.began = event_at_beginning(t, client, gap);
    if (!o.began || o.began > o.last)
        o.began = o.last;
    const sim_turn *first = &client->turns[gap->first_turn];
    if (gap->first_turn && first->fate == SIM_TURN_NO_LEADER &&
        first[-1].fate == SIM_TURN_SERVED && first[-1].command == first->command)
        o.began = end_of_office(trace_event_numbered(t, first[-1].request), o.began);
    return o;
}

typedef struct survey { /* of one client's gaps, in their order */
    const trace *t;
    trace_model *model;
    const trace_node *nodes;
    sim_set all;
    const trace_fault_span *taken; /* the last fault that has been put into `faults` */
    trace_fault_span *faults;      /* those of the present gap */
    size_t faults_n, faults_capacity;
    size_t turn;             /* the first one that has not been looked at */
    uint64_t served_request; /* the event of the latest request that has succeeded, or 0 */
    sim_us usual;            /* the latest latency outside an outage, or 0 */
    sim_us recovered;        /* the end of the latest outage */
    size_t stall;            /* the first that is not in the next member */
    /* By the two ends of a TCP connection: the latest end of a stall that has begun so far. */
    uint64_t stalled_until[SIM_NODES_MAX][SIM_NODES_MAX];
} survey;

static bool can_commit(const survey *s, sim_id leader, sim_set sound)
{
    return sim_has(sound, leader) && !trace_lacking_quorum(&s->nodes[leader - 1].members, sound,
                                                           s->t->header.commits_with_half)
                                          .voters;
}

/* ---- waiting on a fault ---- */

static void read_successes(survey *s, const trace_outage *o)
{
    for (; s->turn < o->gap->first_turn; s->turn++) {
        const sim_turn *turn = &o->client->turns[s->turn];
        if (turn->fate != SIM_TURN_SERVED)
            continue;
        if (turn->ended > o->gap->began)
            break;
        s->served_request = turn->request;
        s->usual = turn->due >= s->recovered ? turn->ended - turn->due : s->usual;
    }
}

static void read_faults(survey *s, const trace_outage *o)
{
    for (const trace_fault_span *f;
         (f = trace_model_fault_during(s->model, 0, o->last->seq, s->taken)); s->taken = f) {
        SIM_APPEND(s->faults, s->faults_n, s->faults_capacity, *f);
    }
    size_t kept = 0;
    for (size_t i = 0; i < s->faults_n; i++)
        if (!s->faults[i].ended || s->faults[i].ended > o->began)
            s->faults[kept++] = s->faults[i];
    s->faults_n = kept;
}

static void read_stalls(survey *s, const trace_outage *o)
{
    const trace_stalls *all = trace_model_stalls(s->model);
    for (; s->stall < all->n && all->at[s->stall].began < o->last; s->stall++) {
        const trace_stall *x = &all->at[s->stall];
        const uint64_t end = x->ended ? x->ended->seq : UINT64_MAX;
        uint64_t *until = &s->stalled_until[x->from - 1][x->to - 1];
        s->stalled_until[x->to - 1][x->from - 1] = *until = end > *until ? end : *until;
    }
}

/* A latency with which the client has been served, or has begun, is just its network. */
static bool delays(const survey *s, const trace_outage *o, const trace_fault_span *f)
{
    const trace_fault_traits *is = &trace_fault_kinds[f->kind];
    if (!is->only_slows)
        return is->can_delay;
    const bool is_new = f->began->seq > s->served_request;
    if (is->is_of_link)
        return is_new && s->served_request;
    uint64_t intervals = 0;
    for (size_t i = 0; i < o->gap->turns_n; i++)
        intervals += o->client->turns[o->gap->first_turn + i].intervals;
    return is_new || intervals > UNUSUAL_FACTOR;
}

/* The other end of a link of the leader; 0 for any other link. */
static sim_set peer_on_link(sim_id leader, sim_id from, sim_id to)
{
    return from == leader ? sim_one(to) : to == leader ? sim_one(from) : 0;
}

static sim_set nodes_hit_by(const trace_fault *f, sim_id leader)
{
    return f->peer ? peer_on_link(leader, f->node, f->peer) : sim_one(f->node);
}

/* The nodes that a fault has kept from working with the leader at some time of the gap.  The
 * leader's next heartbeat repairs a small loss or delay, so those count only in a longer gap.
 */
static sim_set hindered_nodes(const survey *s, const trace_outage *o, sim_id leader)
{
    const bool is_long =
        sim_gap_length(o->gap) > trace_model_options(s->model, leader)->heartbeat;
    sim_set hindered = 0;
    for (size_t i = 0; i < s->faults_n; i++) {
        const trace_fault_span *f = &s->faults[i];
        if (f->began->at_us >= o->gap->ended ||
            !(trace_fault_kinds[f->kind].blocks || (is_long && delays(s, o, f))))
            continue;
        for (const trace_fault *p = f->parts; p < f->parts + f->parts_n; p++)
            if (!p->ended || p->ended > o->began)
                hindered |= nodes_hit_by(p, leader);
    }
    for (const trace_event *e = o->began; is_long && e < o->last; e++)
        if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD)
            hindered |= peer_on_link(leader, trace_envelope_of(e)->head.from,
                                     trace_envelope_of(e)->head.to);
    for (sim_id id = 0; (id = sim_next(s->all, id));)
        hindered |= s->stalled_until[leader - 1][id - 1] > o->began->seq ? sim_one(id) : 0;
    /* A follower that has to stand in for another may have to catch up first. */
    for (sim_id id = 0; is_long && hindered && s->usual && (id = sim_next(s->all, id));)
        hindered |= s->nodes[id - 1].last.index < s->nodes[leader - 1].commit ? sim_one(id) : 0;
    return hindered;
}

/* The nodes that a fault has kept from the leader from the beginning to the end of the gap. */
static sim_set blocked_throughout(const survey *s, const trace_outage *o, sim_id leader)
{
    sim_set blocked = 0;
    for (const trace_fault_span *f = s->faults; f < s->faults + s->faults_n; f++) {
        if (!trace_fault_kinds[f->kind].blocks)
            continue;
        for (const trace_fault *p = f->parts; p < f->parts + f->parts_n; p++)
            if (p->set <= o->began && (!p->ended || p->ended > o->last))
                blocked |= nodes_hit_by(p, leader);
    }
    return blocked;
}

static bool waits_on_fault(survey *s, const trace_outage *o)
{
    read_successes(s, o);
    if (sim_gap_length(o->gap) <= UNUSUAL_FACTOR * s->usual)
        return false;
    sim_set asked = 0;
    bool changes_members = false;
    for (const trace_event *e = o->began; e <= o->last; e++) {
        if ((e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER) ||
            trace_is_cut_of(e, o->client))
            return true;
        asked |= trace_is_request_of(s->t, e, o->client) ? sim_one(e->node_id) : 0;
        changes_members |= e->kind == SIM_EVENT_CONFIG;
    }
    read_faults(s, o);
    read_stalls(s, o);
    trace_model_seek(s->model, o->began->seq);
    const sim_id leader =
        trace_model_leader(s->model, trace_model_leader(s->model, asked) ? asked : s->all);
    if (!asked || !leader)
        return asked && !o->gap->is_served;
    const sim_set hindered = hindered_nodes(s, o, leader);
    /* A request that succeeds while all these nodes are still blocked has not waited for them.
     * It may need no quorum, like a read with a lease, or its leader may be broken. */
    if (o->gap->is_served && !changes_members && hindered == blocked_throughout(s, o, leader))
        return false;
    const sim_set sound = s->all & ~hindered;
    return !(asked & sound) || !can_commit(s, leader, sound);
}

/* ---- a leader elsewhere ---- */

bool trace_is_cut_of(const trace_event *e, const sim_service_client *client)
{
    return e->kind == SIM_EVENT_CLIENT && strcmp(e->as->client.name, client->name) == 0 &&
           (e->as->client.outcome == SIM_CLIENT_REQUEST_CUT ||
            e->as->client.outcome == SIM_CLIENT_ANSWER_CUT);
}

/* The load without a name finds every leader by itself, unless `to` excludes that. */
static bool can_miss(const trace *t, const sim_turn *turn, sim_id leader)
{
    const trace_event *load = &t->events[turn->command - 1];
    const sim_set nodes = trace_command_nodes(t, load);
    return load->as->command.load || (nodes && !sim_has(nodes, leader));
}

/* Any node serves a stale read.  The first request of the same load tells the kind. */
static bool reads_stale(const trace *t, const trace_outage *o)
{
    if (!o->client->reads || !o->gap->turns_n)
        return false;
    const trace_event *load = &t->events[o->client->turns[o->gap->first_turn].command - 1];
    for (const trace_event *e = load; e < t->events + t->events_n; e++)
        if (trace_load_of(t, e) == load)
            return !e->as->request.linearizable;
    return false;
}

static void note_unreached(const trace *t, trace_outage *o, sim_id leader, const trace_event *e)
{
    o->unreached = leader;
    o->unreached_at = e;
    const trace_event *since = e; /* it has led from here on, within the outage */
    while (since > o->began && !(since->kind == SIM_EVENT_ROLE && since->node_id == leader))
        since--;
    while (e < o->last && !(e->node_id == leader && brings_request_of(t, e, o->client)))
        e++;
    o->unreached_until = e;
    const sim_us from_us = since > o->began ? since->at_us : o->gap->began;
    const sim_us to_us = e == o->last ? o->gap->ended : e->at_us;
    o->is_mostly_unreached = to_us >= from_us + (sim_gap_length(o->gap) / 2);
}

static void find_unreached_leader(const survey *s, trace_outage *o)
{
    sim_set asked = 0; /* since they last changed their roles */
    const trace_event *e = o->began;
    for (size_t i = 0; i < o->gap->turns_n && !o->unreached; i++) {
        const sim_turn *turn = &o->client->turns[o->gap->first_turn + i];
        if (turn->fate != SIM_TURN_FAILED && turn->fate != SIM_TURN_UNDER_WAY)
            continue;
        const trace_event *open = NULL; /* the request for whose response the client waits */
        for (; e < o->last && (!turn->answer || e->seq < turn->answer); e++) {
            if (open && e->kind == SIM_EVENT_RESPONSE &&
                e->as->request.id == open->as->request.id)
                open = NULL;
            open = trace_is_request_of(s->t, e, o->client) ? e : open;
            asked &= e->kind == SIM_EVENT_ROLE ? ~sim_one(e->node_id) : s->all;
            asked |= brings_request_of(s->t, e, o->client) ? sim_one(e->node_id) : 0;
        }
        trace_model_seek(s->model, e->seq);
        const sim_id leader = trace_model_leader(s->model, s->all);
        asked |= open ? sim_one(open->node_id) : 0;
        if (leader && !sim_has(asked, leader) && can_miss(s->t, turn, leader) &&
            can_commit(s, leader, trace_model_reachable(s->model, leader, s->all))) {
            const sim_id site =
                trace_client_node(s->model, &s->t->events[turn->command - 1], leader, true, e);
            o->is_cut_off = site && trace_model_fault(s->model, TRACE_FAULT_CUT, site, leader);
            note_unreached(s->t, o, leader, e);
        }
    }
}

/* ---- the list ---- */

static int by_beginning(const void *one, const void *other)
{
    const trace_outage *a = one;
    const trace_outage *b = other;
    if (a->began != b->began)
        return a->began < b->began ? -1 : 1;
    if (a->client != b->client)
        return a->client < b->client ? -1 : 1;
    return (a->gap > b->gap) - (a->gap < b->gap);
}

bool trace_has_load(const trace *t)
{
    for (size_t i = 0; i < t->events_n; i++)
        if (trace_verb(&t->events[i]) == SIM_VERB_LOAD)
            return true;
    return false;
}

static void find_outages(const trace *t, uint64_t seq, trace_outages *out)
{
    *out = (trace_outages){0};
    if (!trace_has_load(t))
        return;
    out->service = trace_service_new(t, seq);
    trace_model *model = trace_model_new(t);
    uint32_t nodes_n;
    const trace_node *nodes = trace_model_nodes(model, &nodes_n);
    size_t capacity = 0;
    for (size_t i = 0; i < out->service->clients_n; i++) {
        const sim_service_client *client = &out->service->clients[i];
        survey s = {t, model, nodes, .all = sim_first_nodes(nodes_n)};
        for (size_t k = 0; k < client->gaps_n; k++) {
            const sim_gap *gap = &client->gaps[k];
            trace_outage o = trace_outage_of_gap(t, seq, client, gap);
            if (!sim_gap_length(gap) ||
                !(gap->failed || gap->skipped || waits_on_fault(&s, &o)))
                continue;
            if (!reads_stale(t, &o))
                find_unreached_leader(&s, &o);
            s.recovered = gap->ended;
            SIM_APPEND(out->at, out->n, capacity, o);
        }
        free(s.faults);
    }
    trace_model_free(model);
    SIM_SORT(out->at, out->n, by_beginning);
}

static void release(void *result)
{
    trace_outages *outages = result;
    trace_service_free(outages->service);
    free(outages->at);
}

void trace_outages_find(const trace *t, uint64_t seq, trace_outages *out)
{
    static const trace_pass pass = {sizeof *out, release};
    const trace_outages *kept = trace_recall(t, &pass, seq);
    if (kept)
        *out = *kept;
    else
        find_outages(t, seq, out);
    out->is_kept = kept || trace_remember(t, &pass, seq, out);
}

const sim_turn *trace_ending_turn(const trace_outage *o)
{
    const sim_turn *turns = o->client->turns;
    for (size_t i = o->gap->first_turn + o->gap->turns_n; o->gap->is_served && i--;)
        if (turns[i].answer == o->gap->ended_by)
            return &turns[i];
    return NULL;
}

void trace_outages_free(trace_outages *outages)
{
    if (!outages->is_kept)
        release(outages);
    *outages = (trace_outages){0};
}
