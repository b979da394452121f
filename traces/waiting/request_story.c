/* request_story.c - tells the path of one request, for a report and for the debugger. */
#include "traces/model/requests/service.h"
#include "traces/waiting/inquiry.h"
#include "traces/waiting/request_path.h"

/* ---- which request ---- */

static bool is_named_load(const trace_event *load)
{
    return load && load->as->command.load;
}

/* The last event about the request up to `until`. */
static const trace_event *latest_of(const trace_model *m, const trace_event *e,
                                    const trace_event *until)
{
    while (event_sequel(m, e) && event_sequel(m, e) <= until)
        e = event_sequel(m, e);
    return e;
}

/* The turn of a named load to which the request belongs, or NULL. */
static const sim_turn *turn_of(const trace *t, const sim_service *service,
                               const trace_event *request, const sim_service_client **client)
{
    const trace_event *load = trace_load_of(t, request);
    *client =
        is_named_load(load) ? sim_service_client_named(service, load->as->command.load) : NULL;
    for (size_t i = *client ? (*client)->turns_n : 0; i--;)
        if ((*client)->turns[i].request && (*client)->turns[i].request <= request->seq)
            return &(*client)->turns[i];
    return NULL;
}

/* A named load has given up all but its latest request, although a node may still have them. */
static const trace_event *oldest_open_request(const trace_model *m, const sim_service *service,
                                              const trace_event *now)
{
    const trace *t = trace_model_trace(m);
    const trace_event *oldest = NULL;
    for (size_t i = 0; i < service->clients_n; i++) {
        const sim_service_client *c = &service->clients[i];
        const sim_turn *turn = *c->name && c->turns_n ? &c->turns[c->turns_n - 1] : NULL;
        if (turn && turn->fate == SIM_TURN_UNDER_WAY && turn->request &&
            (!oldest || turn->request < oldest->seq))
            oldest = trace_event_numbered(t, turn->request);
    }
    for (const trace_event *e = t->events; e && e < (oldest ? oldest : now); e++) {
        if (e->kind != SIM_EVENT_REQUEST || !e->node_id || is_named_load(trace_load_of(t, e)))
            continue;
        const trace_event *latest = latest_of(m, e, now);
        if (latest->kind == SIM_EVENT_REQUEST || event_sequel(m, latest) ||
            (latest->kind == SIM_EVENT_RESPONSE && request_is_retried(m, latest)))
            return e;
    }
    return oldest;
}

/* ---- its path ---- */

typedef struct told_request {
    wait_subject subject;
    trace_path path;
    const trace_event *end; /* its answer, or else the last event that was read */
    bool has_ended;
} told_request;

static told_request path_of(const trace_model *m, const trace_event *request,
                            const trace_event *until)
{
    const trace *t = trace_model_trace(m);
    const trace_event *load = trace_load_of(t, request);
    told_request r = {.subject = {request->as->request.linearizable ? "read"
                                  : load                            ? "write"
                                                                    : "request",
                                  load ? "the load" : "the client", load}};
    sim_service *service = is_named_load(load) ? trace_service_new(t, until->seq) : NULL;
    const sim_service_client *client;
    const sim_turn *turn = service ? turn_of(t, service, request, &client) : NULL;
    if (turn) {
        r.subject = wait_subject_of(client, load);
        r.subject.client = load->as->command.load; /* it outlives the account */
        r.has_ended = turn->answer != 0;
        r.end = r.has_ended ? trace_event_numbered(t, turn->answer) : until;
        trace_path_of_turn(m, client, turn, r.end->seq, &r.path);
    } else {
        const trace_event *latest = latest_of(m, request, until);
        r.has_ended = latest->kind == SIM_EVENT_RESPONSE && !event_sequel(m, latest) &&
                      !request_is_retried(m, latest);
        r.end = r.has_ended ? latest : until;
        trace_path_of_request(m, request, r.end->seq, &r.path);
    }
    if (service)
        trace_service_free(service);
    return r;
}

static sim_us length_of(const trace_path *path)
{
    return path->legs_n ? path->legs[path->legs_n - 1].to_us - path->legs->from_us : 0;
}

/* reason: what has been said already, or NULL.  False: the request has taken no time and waits
 * for nothing that the trace shows, or the reason has said it all. */
static bool tell(const trace_model *m, const trace_event *request, const trace_event *until,
                 const trace_waiting *reason, trace_waiting *out)
{
    told_request r = path_of(m, request, until);
    bool is_told =
        length_of(&r.path) || (!r.has_ended && r.path.legs_n &&
                               r.path.legs[r.path.legs_n - 1].kind != TRACE_LEG_NODE);
    *out = (trace_waiting){.is_path = true};
    if (is_told) {
        inquiry *q = wait_open(trace_model_trace(m), r.end->seq);
        q->reason = reason;
        const bool is_named = is_named_load(r.subject.load);
        wait_cite(q, request);
        wait_cover(q, r.path.legs->from_us, r.path.legs->from_us + length_of(&r.path));
        wait_say(q, WAIT_DETAIL, "%s%s%s %s %s, from %s", wait_request_name(q, request),
                 is_named ? " of " : "", is_named ? r.subject.client : "",
                 r.has_ended ? "took" : "has waited", wait_time(q, length_of(&r.path)),
                 wait_instant(q, r.path.legs->from_us));
        /* To a reason, the path adds another place, or a further line of the scenario. */
        is_told = wait_tell_path(q, &r.subject, &r.path) || !reason;
        wait_say_reactions_on_path(q, &r.path);
        for (uint32_t i = 0; i < q->sentences_n; i++)
            is_told |= wait_shows_new_line(q, &q->sentences[i]);
        wait_pack(q, NULL, out);
        wait_close(q);
    }
    trace_path_free(&r.path);
    return is_told;
}

bool trace_why_request(const trace *t, uint64_t seq, trace_waiting *out)
{
    const trace_event *now = trace_event_numbered(t, seq);
    if (!now || t->foreign)
        return false;
    trace_model *m = trace_model_new(t);
    const trace_event *request = trace_request_at(t, now);
    const trace_event *until = request ? &t->events[t->events_n - 1] : now;
    if (!request) {
        sim_service *service = trace_service_new(t, seq);
        request = oldest_open_request(m, service, now);
        trace_service_free(service);
    }
    const bool is_told = request && tell(m, request, until, NULL, out);
    trace_model_free(m);
    return is_told;
}

/* A timer that is fired by hand moves the clock too, but nobody waits for that. */
static bool has_time_flowed(const trace *t, const trace_event *request, const trace_event *now)
{
    return request->at_us < now->at_us && trace_lets_time_flow(wait_command_at(t, now));
}

bool trace_why_awaited(const trace *t, uint64_t seq, const trace_waiting *why,
                       trace_waiting *out)
{
    const trace_event *now = &t->events[seq - 1];
    const trace_event *request =
        why->request && !t->foreign ? trace_request_at(t, &t->events[why->request - 1]) : NULL;
    if (!request || !has_time_flowed(t, request, now))
        return false;
    trace_model *m = trace_model_new(t);
    const bool is_told = tell(m, request, now, why->lines_n ? why : NULL, out);
    trace_model_free(m);
    return is_told;
}

/* ---- the way back ---- */

static void add_legs(const trace_path *path, const trace_path_leg *obstacle, trace_trail *trail)
{
    enum {
        SHARE = 10,
        KEPT = 4
    }; /* a shorter part of the path is passed by; room for the rest */
    for (size_t i = path->legs_n; i-- && trail->n + KEPT < TRACE_TRAIL_MAX;) {
        const trace_path_leg *leg = &path->legs[i];
        if (leg->began < obstacle->ended)
            break;
        if (leg->fault.set || trace_leg_us(leg) * SHARE >= length_of(path) ||
            i + KEPT >= path->legs_n)
            wait_add_to_trail(trail, leg->send ? leg->send : leg->evidence);
    }
}

trace_trail trace_trail_of_request(const trace_model *m, uint64_t seq)
{
    const trace *t = trace_model_trace(m);
    const trace_event *e = trace_event_numbered(t, seq);
    trace_trail trail = {0};
    trace_waiting why;
    /* The recorded causes of a refusal say why it was given. */
    if (!e || t->foreign || e->kind == SIM_EVENT_REQUEST ||
        (e->kind == SIM_EVENT_RESPONSE && e->as->request.status != SIM_STATUS_OK))
        return trail;
    const bool waits = e->kind == SIM_EVENT_EXPECT && !e->as->expect.passed &&
                       trace_why_waiting(t, seq, &why) && why.request && !why.has_failed;
    const trace_event *request = trace_request_at(t, waits ? &t->events[why.request - 1] : e);
    if (!request || !has_time_flowed(t, request, e))
        return trail;
    told_request r = path_of(m, request, e);
    trace_delays delays;
    trace_delays_of_path(&r.path, 0, &delays);
    const trace_path_leg *obstacle = &delays.at->leg;
    if (delays.n && trace_leg_us(obstacle)) {
        const trace_event *fault = wait_command_at(t, trace_fault_origin(&obstacle->fault));
        add_legs(&r.path, obstacle, &trail);
        wait_add_leg_to_trail(&trail, obstacle, fault);
        wait_add_to_trail(&trail, fault);
    }
    trace_path_free(&r.path);
    return trail;
}

bool trace_path_of_request_at(const trace_model *m, uint64_t seq, trace_path *out)
{
    const trace *t = trace_model_trace(m);
    const trace_event *request = trace_request_at(t, &t->events[seq - 1]);
    if (request)
        *out = path_of(m, request, &t->events[t->events_n - 1]).path;
    return request != NULL;
}
