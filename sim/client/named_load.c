/* named_load.c - a load that knows only what a client can know (thesis 6.2).
 *
 * Its request travels to a server, waits there, and travels home with the answer.  Each attempt
 * that reaches a server is an ordinary request without a session, so the checker judges it like
 * any other.  Only a redirect leads to another attempt, because it proves that the server has
 * done nothing.  A `client` event says how the request has ended for the client. */
#include "sim/choose.h"
#include "sim/client/steady_client.h"
#include "sim/node/node.h"

#include <assert.h>

static sim_id server_after(const sim *t, const sim_load *load, sim_id id)
{
    const sim_set servers = load->nodes ? load->nodes : sim_first_nodes(t->nodes);
    return sim_next(servers, id) ? sim_next(servers, id) : sim_next(servers, 0);
}

static bool may_try(const sim_load *load, sim_id id)
{
    return id && (!load->nodes || sim_has(load->nodes, id));
}

static sim_id first_server(const sim *t, const sim_load *load)
{
    for (const sim_id *id = load->stands_at ? load->stands_at->order : NULL; id && *id; id++)
        if (may_try(load, *id))
            return *id;
    return may_try(load, load->site) ? load->site : server_after(t, load, 0);
}

static void emit_outcome(sim *t, const sim_trip *trip, sim_client_outcome outcome)
{
    sim_event e = {.kind = SIM_EVENT_CLIENT,
                   .cause = trip->response ? trip->response : trip->cause,
                   .as.client = {.name = trip->load.name,
                                 .outcome = outcome,
                                 .server = trip->server,
                                 .id = trip->request,
                                 .began_us = trip->began}};
    sim_emit(t, &e);
}

/* After a failure it goes on from the server at which the request began.  If it went on from
 * the last one, a follower that redirects to a stale leader would set it back each time. */
static void finish(sim *t, sim_steady_client *c, sim_client_outcome outcome)
{
    sim_trip *trip = &c->trip;
    emit_outcome(t, trip, outcome);
    trip->stage = SIM_TRIP_OVER;
    if (trip->cause == c->cause) /* else another load of this name starts afresh */
        c->server = outcome == SIM_CLIENT_SERVED ? trip->server
                                                 : server_after(t, &c->load, trip->first);
}

/* ---- between the client's site and a server ---------------------------------------------- */

/* False: there is no link in between.  At a site, the client borrows the link of the first node
 * that is not cut from the server, so only a cut of the whole site stops it. */
static bool find_link(const sim *t, const sim_trip *trip, sim_id *from, sim_id *to)
{
    sim_id *own = trip->stage == SIM_TRIP_OUTWARD ? from : to;
    const sim_site *site = trip->load.stands_at;
    *from = *to = trip->server;
    for (const sim_id *id = site ? site->order : NULL; id && *id; id++) {
        *own = *id;
        if (!sim_network_is_cut(&t->network, *from, *to))
            return *from != *to;
    }
    *own = trip->load.site;
    return *own && *from != *to;
}

static void begin_waiting(sim_trip *trip)
{
    trip->stage = SIM_TRIP_WAITING;
    trip->arrives = SIM_US_MAX;
}

static bool lose_at_cut(sim *t, sim_trip *trip)
{
    sim_id from;
    sim_id to;
    if (!find_link(t, trip, &from, &to) || !sim_network_is_cut(&t->network, from, to))
        return false;
    emit_outcome(t, trip,
                 trip->stage == SIM_TRIP_OUTWARD ? SIM_CLIENT_REQUEST_CUT
                                                 : SIM_CLIENT_ANSWER_CUT);
    begin_waiting(trip);
    return true;
}

static bool lose_by_chance(sim *t, sim_trip *trip, sim_id from, sim_id to)
{
    const uint32_t ppm = t->network.qualities ? sim_link_quality_at(t, from, to)->loss_ppm : 0;
    if (!ppm || sim_choose(t, SIM_CHOOSE_LOSS, 0, 0, SIM_LOSS_ALL - 1) >= ppm)
        return false;
    emit_outcome(t, trip,
                 trip->stage == SIM_TRIP_OUTWARD ? SIM_CLIENT_REQUEST_LOST
                                                 : SIM_CLIENT_ANSWER_LOST);
    begin_waiting(trip);
    return true;
}

static bool is_traveling(const sim_trip *trip)
{
    return trip->stage == SIM_TRIP_OUTWARD || trip->stage == SIM_TRIP_HOMEWARD;
}

/* Only the hold of a whole link stops a client, whose requests are of no message type. */
static bool is_held(const sim *t, const sim_trip *trip)
{
    sim_id from;
    sim_id to;
    return find_link(t, trip, &from, &to) && sim_network_is_held(&t->network, from, to);
}

static void travel(sim *t, sim_trip *trip, sim_trip_stage stage)
{
    sim_id from;
    sim_id to;
    trip->stage = stage;
    trip->arrives = t->now;
    if (!find_link(t, trip, &from, &to) || lose_at_cut(t, trip))
        return;
    if (lose_by_chance(t, trip, from, to))
        return;
    const sim_range *latency = sim_link_latency(t, from, to);
    trip->arrives += sim_choose(t, SIM_CHOOSE_LATENCY, 0, latency->low, latency->high);
}

static void attempt(sim *t, sim_trip *trip, sim_id server)
{
    trip->server = server;
    trip->request = trip->response = 0;
    trip->leader = 0;
    travel(t, trip, SIM_TRIP_OUTWARD);
}

void sim_load_ask(sim *t, sim_steady_client *c, uint64_t request, sim_id node, uint64_t cause)
{
    sim_input_request(t, request, node, cause);
    if (c->was_accepted)
        return;
    const sim_status status = (sim_status)sim_request_record(t, request)->status;
    c->was_accepted = status == SIM_STATUS_PENDING || status == SIM_STATUS_OK;
}

static void reach_server(sim *t, sim_steady_client *c)
{
    sim_trip *trip = &c->trip;
    const sim_load *load = &trip->load;
    if (sim_node_at(t, trip->server)->lifecycle == SIM_CRASHED) {
        trip->outcome = SIM_CLIENT_DOWN;
        travel(t, trip, SIM_TRIP_HOMEWARD);
        return;
    }
    begin_waiting(trip);
    if (load->reads) {
        const sim_request_args args = {
            .mode = load->mode, .query = load->text, .query_len = load->len};
        sim_text_clear(&t->entry);
        sim_read_put(&args, &t->entry);
        trip->request =
            sim_request_new(t, SIM_REQUEST_READ, &args, t->entry.at, t->entry.len, NULL);
    } else {
        trip->request =
            sim_request_new(t, SIM_REQUEST_COMMAND, NULL, load->text, load->len, NULL);
    }
    sim_load_ask(t, c, trip->request, trip->server, trip->cause);
}

/* ---- time -------------------------------------------------------------------------------- */

static sim_us next_moment(const sim_trip *trip)
{
    const sim_us deadline = trip->began + trip->load.timeout;
    return trip->arrives < deadline ? trip->arrives : deadline;
}

static void plan(sim *t, sim_steady_client *c)
{
    c->trip.queued_seq = t->timed && c->trip.stage != SIM_TRIP_OVER ? ++t->sequence : 0;
    if (c->trip.queued_seq)
        sim_schedule_push(&t->schedule, next_moment(&c->trip), c->trip.queued_seq,
                          SIM_SCHEDULED_LOAD, (uint32_t)(c - t->loads));
}

/* Does all that is due by now. */
static void go_on(sim *t, sim_steady_client *c)
{
    sim_trip *trip = &c->trip;
    while (trip->stage != SIM_TRIP_OVER && next_moment(trip) <= t->now &&
           !t->violation.invariant) {
        if (t->now >= trip->began + trip->load.timeout)
            finish(t, c, SIM_CLIENT_TIMEOUT);
        else if (is_held(t, trip))
            trip->arrives = SIM_US_MAX;
        else if (trip->stage == SIM_TRIP_OUTWARD)
            reach_server(t, c);
        else if (sim_follows_redirect(t, trip->server, trip->leader, &trip->hops))
            attempt(t, trip, trip->leader);
        else
            finish(t, c, trip->outcome);
    }
    plan(t, c);
}

void sim_named_load_ask(sim *t, sim_steady_client *c)
{
    if (c->trip.stage != SIM_TRIP_OVER)
        return;
    c->trip = (sim_trip){.load = c->load,
                         .cause = c->cause,
                         .began = t->now,
                         .first = c->server ? c->server : first_server(t, &c->load)};
    attempt(t, &c->trip, c->trip.first);
    go_on(t, c);
}

bool sim_named_load_awaits(const sim *t, uint64_t request)
{
    for (size_t i = 0; i < t->loads_n; i++)
        if (t->loads[i].trip.stage == SIM_TRIP_WAITING && t->loads[i].trip.request == request)
            return true;
    return false;
}

void sim_named_loads_read(sim *t, const sim_report *r)
{
    for (size_t i = 0; i < t->loads_n; i++) {
        sim_trip *trip = &t->loads[i].trip;
        if (trip->stage != SIM_TRIP_WAITING || trip->request != r->request)
            continue;
        /* A server answers once.  If a cut has taken its "unknown", the client does not hear
         * the outcome that the simulator learns later. */
        if (trip->response)
            continue;
        trip->response = r->cause;
        trip->leader = r->leader;
        trip->outcome = r->status == SIM_STATUS_OK        ? SIM_CLIENT_SERVED
                        : r->status == SIM_STATUS_TIMEOUT ? SIM_CLIENT_UNKNOWN
                                                          : SIM_CLIENT_REFUSED;
        assert(!r->leader || r->status == SIM_STATUS_REDIRECT);
        travel(t, trip, SIM_TRIP_HOMEWARD);
        go_on(t, &t->loads[i]);
    }
}

void sim_named_loads_meet_cut(sim *t)
{
    for (size_t i = 0; i < t->loads_n; i++) {
        sim_steady_client *c = &t->loads[i];
        if (is_traveling(&c->trip) && lose_at_cut(t, &c->trip))
            plan(t, c);
    }
}

void sim_named_loads_meet_release(sim *t)
{
    for (size_t i = 0; i < t->loads_n; i++) {
        sim_trip *trip = &t->loads[i].trip;
        if (is_traveling(trip) && trip->arrives == SIM_US_MAX && !is_held(t, trip)) {
            trip->arrives = t->now;
            plan(t, &t->loads[i]);
        }
    }
}

void sim_named_loads_schedule(sim *t)
{
    for (size_t i = 0; i < t->loads_n; i++)
        if (!t->loads[i].trip.queued_seq)
            plan(t, &t->loads[i]);
}

bool sim_named_load_due(sim *t, const sim_scheduled *e)
{
    sim_steady_client *c = &t->loads[e->who];
    if (c->trip.queued_seq != e->seq)
        return false;
    if (t->now < e->at)
        t->now = e->at;
    go_on(t, c);
    return true;
}
