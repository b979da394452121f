/* outages.c - decides which gaps in a load's service are outages (see outages.h).
 *
 * The service record (sim/service.h) lists each load's turns (attempts.h), and its *gaps*, the
 * times without a success.  A gap with a failed or skipped request is an outage.  What remains
 * is whether a request has waited on a fault.  That a fault is in force is not enough: one
 * crashed follower of three delays no request.  The wait must be unusually long, and as a rule
 * the nodes that no fault hinders, the *sound* ones, must be no quorum.
 *
 * For each outage, except one of stale reads, it also looks for a working leader that the
 * client has not reached. */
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
#include "traces/model/scripted_steps.h"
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

/* The request of the gap's first turn, if it arrives in the first part of the gap; else NULL.
 */
static const trace_event *opening_request(const trace *t, const sim_service_client *client,
                                          const sim_gap *gap)
{
    const trace_event *request =
        trace_event_numbered(t, client->turns[gap->first_turn].request);
    const sim_us latest_us = gap->began + (sim_gap_length(gap) / TRAVEL_SHARE);
    return request && request->at_us >= gap->began && request->at_us <= latest_us ? request
                                                                                  : NULL;
}

trace_outage trace_outage_of_gap(const trace *t, uint64_t seq, const sim_service_client *client,
                                 const sim_gap *gap)
{
    const trace_event *last = &t->events[(gap->ended_by ? gap->ended_by : seq) - 1];
    /* A gap begins at a time, and this is the event that stands for it. */
    const trace_event *began = opening_request(t, client, gap);
    if (!began)
        began = event_at_beginning(t, client, gap);
    if (!began || began > last) /* the ends must be in order, even within one instant */
        began = last;
    /* If the load was served and then finds no leader, the trouble has begun earlier: when the
     * node that served it lost its office. */
    const sim_turn *first = &client->turns[gap->first_turn];
    if (gap->first_turn && first->fate == SIM_TURN_NO_LEADER &&
        first[-1].fate == SIM_TURN_SERVED && first[-1].command == first->command)
        began = end_of_office(trace_event_numbered(t, first[-1].request), began);
    return (trace_outage){.client = client, .gap = gap, .began = began, .last = last};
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
    size_t stall;            /* the first TCP stall that `stalled_until` lacks */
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

/* These three functions bring the survey up to this gap: its successes, faults and stalls. */
static void read_successes(survey *s, const trace_outage *o)
{
    for (; s->turn < o->gap->first_turn; s->turn++) {
        const sim_turn *turn = &o->client->turns[s->turn];
        if (turn->fate != SIM_TURN_SERVED)
            continue;
        if (turn->ended > o->gap->began)
            break;
        s->served_request = turn->request;
        if (turn->due >= s->recovered)
            s->usual = turn->ended - turn->due;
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
        const trace_stall *stall = &all->at[s->stall];
        const uint64_t end = stall->ended ? stall->ended->seq : UINT64_MAX;
        const uint64_t until = sim_max(s->stalled_until[stall->from - 1][stall->to - 1], end);
        s->stalled_until[stall->from - 1][stall->to - 1] = until;
        s->stalled_until[stall->to - 1][stall->from - 1] = until;
    }
}

/* Whether a fault that blocks nothing may explain the gap.  These are heuristics. */
static bool delays(const survey *s, const trace_outage *o, const trace_fault_span *f)
{
    const trace_fault_traits *is = &trace_fault_kinds[f->kind];
    if (!is->only_slows)
        return is->can_delay;
    /* A latency with which the client has been served, or has begun, is just its network. */
    const bool has_been_served = s->served_request != 0;
    const bool is_new = f->began->seq > s->served_request;
    if (is->is_of_link)
        return is_new && has_been_served;
    /* A node that was slow before counts only if the load has missed several intervals. */
    uint64_t intervals = 0;
    for (size_t i = 0; i < o->gap->turns_n; i++)
        intervals += o->client->turns[o->gap->first_turn + i].intervals;
    return is_new || intervals > UNUSUAL_FACTOR;
}

/* The other end of a link of the leader; 0 for any other link. */
static sim_set peer_on_link(sim_id leader, sim_id from, sim_id to)
{
    if (from == leader)
        return sim_one(to);
    return to == leader ? sim_one(from) : 0;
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
    for (sim_id id = 0; (id = sim_next(s->all, id));)
        if (s->stalled_until[leader - 1][id - 1] > o->began->seq)
            hindered |= sim_one(id);
    if (!is_long)
        return hindered;
    for (const trace_event *e = o->began; e < o->last; e++)
        if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD || trace_is_caught(e))
            hindered |= peer_on_link(leader, trace_envelope_of(e)->head.from,
                                     trace_envelope_of(e)->head.to);
    if (!hindered || !s->usual)
        return hindered;
    /* A follower that has to stand in for another may have to catch up first. */
    for (sim_id id = 0; (id = sim_next(s->all, id));)
        if (s->nodes[id - 1].last.index < s->nodes[leader - 1].commit)
            hindered |= sim_one(id);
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

/* Whether a gap without a failed request is an outage.  It moves the survey on, so the gaps
 * must come in order. */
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
            return true; /* it has waited for an election, or lost a message at a cut */
        if (trace_is_request_of(s->t, e, o->client))
            asked |= sim_one(e->node_id);
        changes_members |= e->kind == SIM_EVENT_CONFIG;
    }
    read_faults(s, o);
    read_stalls(s, o);
    trace_model_seek(s->model, o->began->seq);
    if (!asked)
        return false;
    /* A leader that the client has asked is the one that counts, even if it has a successor. */
    sim_id leader = trace_model_leader(s->model, asked);
    if (!leader)
        leader = trace_model_leader(s->model, s->all);
    if (!leader) /* and none is elected during the gap */
        return !o->gap->is_served;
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
           (sim_client_lost_request(e->as->client.outcome) ||
            sim_client_lost_answer(e->as->client.outcome));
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

/* Fills the members of the outage that describe a leader which the client has missed at event
 * e. */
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

/* The nodes that the client has reached, as its events are read. */
typedef struct reach {
    const trace_event *at; /* the next event to read */
    sim_set nodes;         /* that have had one of its requests in their present role */
} reach;

/* Reads on to the end of this turn, or of the outage. */
static void read_turn(const trace *t, const trace_outage *o, const sim_turn *turn,
                      reach *reached)
{
    const trace_event *unanswered = NULL; /* the latest request, while it has no response */
    const trace_event *e = reached->at;
    for (; e < o->last && (!turn->answer || e->seq < turn->answer); e++) {
        if (unanswered && e->kind == SIM_EVENT_RESPONSE &&
            e->as->request.id == unanswered->as->request.id)
            unanswered = NULL;
        if (trace_is_request_of(t, e, o->client))
            unanswered = e;
        if (e->kind == SIM_EVENT_ROLE)
            reached->nodes &= ~sim_one(e->node_id);
        if (brings_request_of(t, e, o->client))
            reached->nodes |= sim_one(e->node_id);
    }
    reached->at = e;
    if (unanswered) /* its node still has it, even in a new role */
        reached->nodes |= sim_one(unanswered->node_id);
}

/* Looks for the first turn that fails or is still under way, although there is a leader with a
 * quorum that the client has not reached. */
static void find_unreached_leader(const survey *s, trace_outage *o)
{
    reach reached = {.at = o->began};
    for (size_t i = 0; i < o->gap->turns_n; i++) {
        const sim_turn *turn = &o->client->turns[o->gap->first_turn + i];
        if (turn->fate != SIM_TURN_FAILED && turn->fate != SIM_TURN_UNDER_WAY)
            continue;
        read_turn(s->t, o, turn, &reached);
        trace_model_seek(s->model, reached.at->seq);
        const sim_id leader = trace_model_leader(s->model, s->all);
        if (!leader || sim_has(reached.nodes, leader) || !can_miss(s->t, turn, leader) ||
            !can_commit(s, leader, trace_model_reachable(s->model, leader, s->all)))
            continue;
        const trace_event *load = &s->t->events[turn->command - 1];
        const sim_id site =
            trace_client_node(s->model, load, leader, /*is_request=*/true, reached.at);
        o->is_cut_off = site && trace_model_fault(s->model, TRACE_FAULT_CUT, site, leader);
        note_unreached(s->t, o, leader, reached.at);
        return;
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
        survey s = {.t = t, .model = model, .nodes = nodes, .all = sim_first_nodes(nodes_n)};
        for (size_t k = 0; k < client->gaps_n; k++) {
            const sim_gap *gap = &client->gaps[k];
            trace_outage o = trace_outage_of_gap(t, seq, client, gap);
            if (!sim_gap_length(gap))
                continue;
            const bool is_outage = gap->failed || gap->skipped || waits_on_fault(&s, &o);
            if (!is_outage)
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
    if (!o->gap->is_served)
        return NULL;
    const sim_turn *turns = o->client->turns;
    for (size_t i = o->gap->first_turn + o->gap->turns_n; i--;)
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
