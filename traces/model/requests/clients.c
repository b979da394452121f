/* clients.c - says what each client of a run is doing at any event (see clients.h).
 *
 * One pass over the trace gives each client a list of *steps*, one for each of its events.  A
 * step names the event that describes the client from then on: its newest open request, or else
 * its last answer.  A load is described by its present turn (attempts.h) instead. */
#include "traces/model/requests/clients.h"

#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/requests/attempts.h"
#include "traces/model/requests/outages.h"
#include "traces/model/typed_fields.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

typedef struct trace_client_request {
    uint64_t id;
    uint64_t first, latest; /* the seqs of its REQUEST events */
    /* The `first` of its client's newest open request when it last went on top (see
     * take_request_event()); 0: there was none. */
    uint64_t below;
    uint8_t client; /* its position in trace_clients.at */
    bool is_open;
} request;

size_t trace_session_name_bytes(const trace *t, const trace_event *first_attempt)
{
    const trace_event *cause = trace_event_numbered(t, first_attempt->cause);
    const char *command = trace_or_empty(first_attempt->as->request.command);
    const size_t bytes = strcspn(command, ": ");
    /* Its cause is no command if it had to wait for the answer to an earlier one. */
    const bool has_session =
        cause && (cause->kind != SIM_EVENT_COMMAND || trace_verb(cause) == SIM_VERB_REQUEST);
    return has_session && sim_starts_with(command + bytes, ": ") ? bytes : 0;
}

/* ---- one pass over the trace ---- */

static request *request_of(const trace_clients *all, const trace_event *e)
{
    size_t at = 0;
    if (e->kind != SIM_EVENT_REQUEST && e->kind != SIM_EVENT_RESPONSE)
        return NULL;
    SIM_LOWER_BOUND(at, all->requests_n, all->requests[at].id < e->as->request.id);
    return at < all->requests_n && all->requests[at].id == e->as->request.id
               ? &all->requests[at]
               : NULL;
}

/* The loads come first among the clients. */
static trace_client *client_of_load(const trace_clients *all, const char *name)
{
    for (trace_client *c = all->at; c < all->at + all->n && c->load; c++)
        if (strcmp(c->load->name, trace_or_empty(name)) == 0)
            return c;
    return NULL;
}

/* The position of the client with this name, which is no load. */
static size_t find_or_add_client(trace_clients *all, const char *name, size_t bytes)
{
    for (size_t i = 0; i < all->n; i++)
        if (!all->at[i].load && strncmp(all->at[i].name, name, bytes) == 0 &&
            !all->at[i].name[bytes])
            return i;
    SIM_LIST_ADD(all, (trace_client){.name = sim_arena_text(&all->arena, name, bytes)});
    return all->n - 1;
}

/* The position of a request's client: its load, or else its session, or else the script. */
static size_t find_or_add_owner(trace_clients *all, const trace_event *first_attempt)
{
    const trace_event *load = trace_load_of(all->t, first_attempt);
    const trace_client *own = load ? client_of_load(all, load->as->command.load) : NULL;
    if (own)
        return (size_t)(own - all->at);
    const size_t name_bytes = trace_session_name_bytes(all->t, first_attempt);
    if (name_bytes && all->n < TRACE_CLIENTS_MAX)
        return find_or_add_client(all, first_attempt->as->request.command, name_bytes);
    return find_or_add_client(all, TRACE_SCRIPT_CLIENT, strlen(TRACE_SCRIPT_CLIENT));
}

/* Keeps the list sorted by id.  A request that waits for an earlier one of its session can have
 * its first attempt after requests with higher ids. */
static void add_request_if_new(trace_clients *all, const trace_event *attempt)
{
    if (request_of(all, attempt))
        return;
    const request added = {.id = attempt->as->request.id,
                           .first = attempt->seq,
                           .client = (uint8_t)find_or_add_owner(all, attempt)};
    SIM_APPEND(all->requests, all->requests_n, all->requests_capacity, added);
    size_t at = all->requests_n - 1;
    for (; at && all->requests[at - 1].id > added.id; at--)
        all->requests[at] = all->requests[at - 1];
    all->requests[at] = added;
}

/* Adds the client's step for a REQUEST or a RESPONSE.  Its open requests form a stack, linked
 * by `below`, with the newest on top.  An answered one stays in it until it reaches the top. */
static void take_request_event(trace_clients *all, const trace_event *e)
{
    if (e->kind == SIM_EVENT_REQUEST)
        add_request_if_new(all, e);
    request *r = request_of(all, e);
    if (!r)
        return;
    trace_client *client = &all->at[r->client];
    const trace_client_step before =
        client->n ? client->at[client->n - 1] : (trace_client_step){0};
    const request *top =
        before.open ? request_of(all, &all->t->events[before.shown - 1]) : NULL;
    uint64_t open_n = before.open;
    if (e->kind == SIM_EVENT_REQUEST) {
        if (!r->is_open)
            open_n++;
        r->is_open = true;
        r->latest = e->seq;
        if (!top || top->id < r->id) { /* the retry of an older request does not go on top */
            r->below = top ? top->first : 0;
            top = r;
        }
    } else if (r->is_open) {
        r->is_open = false;
        open_n--;
    }
    while (top && !top->is_open)
        top = top->below ? request_of(all, &all->t->events[top->below - 1]) : NULL;
    if (top)
        SIM_LIST_ADD(client,
                     (trace_client_step){.seq = e->seq, .shown = top->latest, .open = open_n});
    else
        SIM_LIST_ADD(client, (trace_client_step){.seq = e->seq, .shown = e->seq});
}

void trace_clients_find(const trace *t, const sim_service *service, trace_clients *out)
{
    *out = (trace_clients){.t = t};
    for (size_t i = 0; service && i < service->clients_n; i++) {
        const sim_service_client *load = &service->clients[i];
        SIM_LIST_ADD(out,
                     (trace_client){.name = *load->name ? load->name : "load", .load = load});
    }
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        trace_client *c =
            e->kind == SIM_EVENT_CLIENT ? client_of_load(out, e->as->client.name) : NULL;
        if (c)
            SIM_LIST_ADD(c, (trace_client_step){.seq = e->seq, .shown = e->seq});
        else if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
            take_request_event(out, e);
    }
}

void trace_clients_free(trace_clients *all)
{
    for (size_t i = 0; i < all->n; i++)
        free(all->at[i].at);
    free(all->at);
    free(all->requests);
    sim_arena_free(&all->arena);
    *all = (trace_clients){0};
}

const trace_client *trace_client_named(const trace_clients *all, const char *name)
{
    for (size_t i = 0; i < all->n; i++)
        if (strcmp(all->at[i].name, name) == 0)
            return &all->at[i];
    return NULL;
}

const trace_client *trace_client_behind(const trace_clients *all, const trace_event *e)
{
    const request *r = request_of(all, e);
    return r ? &all->at[r->client] : NULL;
}

/* ---- words ---- */

static const char *command_of(const trace_clients *all, const trace_event *e)
{
    const trace_event *first = &all->t->events[request_of(all, e)->first - 1];
    const size_t bytes = trace_session_name_bytes(all->t, first);
    return trace_or_empty(first->as->request.command) + (bytes ? bytes + strlen(": ") : 0);
}

/* Microseconds would only make the line longer. */
static void put_time(const char *words, sim_us at, sim_text *out)
{
    sim_text_put(out, words);
    sim_text_us(out, at - (at % 1000));
}

/* "asked add 1; n2 answered at 1.2s: ok, 7" */
static void put_answer(const trace_clients *all, const trace_event *e, sim_us at, sim_text *out)
{
    sim_text_format(out, "asked%s%s; ", request_of(all, e) ? " " : "",
                    request_of(all, e) ? command_of(all, e) : "");
    if (e->as->request.status == SIM_STATUS_TIMEOUT) { /* the node may have crashed */
        const char *why = trace_or_empty(e->as->request.answer);
        sim_text_format(out, "the request to %s", e->node);
        put_time(" ended at ", at, out);
        sim_text_format(out, ": %s", *why ? why : sim_status_name(SIM_STATUS_TIMEOUT));
        return;
    }
    sim_text_put(out, e->node);
    put_time(" answered at ", at, out);
    sim_text_format(out, ": %s", sim_status_name(e->as->request.status));
    if (e->as->request.status == SIM_STATUS_REDIRECT && e->as->request.leader)
        sim_text_format(out, " to %s", all->t->names[e->as->request.leader]);
    else if (*trace_or_empty(e->as->request.answer))
        sim_text_format(out, ", %s", e->as->request.answer);
}

static void put_end_of_turn(const trace_clients *all, const sim_turn *turn, sim_text *out)
{
    const trace_event *end = &all->t->events[turn->answer - 1];
    const trace_event *response = trace_turn_response(all->t, turn);
    const char *server = all->t->names[trace_turn_server(all->t, turn)];
    if (response && response->kind == SIM_EVENT_RESPONSE) {
        put_answer(all, response, end->at_us, out);
        return;
    }
    put_time("gave up at ", end->at_us, out);
    if (trace_turn_timeout(all->t, turn))
        sim_text_format(out, ": no answer from %s", server);
    else if (end->kind == SIM_EVENT_CLIENT && end->as->client.outcome == SIM_CLIENT_DOWN)
        sim_text_format(out, ": %s is down", server);
    else
        sim_text_format(out, ": %s does not know the outcome", server);
}

static bool is_cut_in(const trace_event *e, const sim_turn *turn)
{
    return e && e->kind == SIM_EVENT_CLIENT &&
           (sim_client_lost_request(e->as->client.outcome) ||
            sim_client_lost_answer(e->as->client.outcome)) &&
           e->as->client.began_us >= turn->due;
}

/* `latest` is the client's newest event, or NULL. */
static void put_open_turn(const trace_clients *all, const sim_turn *turn,
                          const trace_event *latest, sim_text *out)
{
    put_time("waits since ", turn->due, out);
    if (!latest || latest->at_us < turn->due)
        return;
    if (latest->kind == SIM_EVENT_REQUEST)
        sim_text_format(out, ": %s at %s", command_of(all, latest), latest->node);
    else if (is_cut_in(latest, turn))
        sim_text_format(out, ": %s %s is lost %s",
                        sim_client_lost_request(latest->as->client.outcome) ? "its request to"
                                                                            : "the answer from",
                        all->t->names[latest->as->client.server],
                        latest->as->client.outcome >= SIM_CLIENT_REQUEST_LOST
                            ? "on a lossy link"
                            : "at a cut");
}

/* Describes the latest turn that has begun by `now` and was not skipped.  Returns what
 * trace_client_state() does. */
static uint64_t put_load_state(const trace_clients *all, const sim_service_client *load,
                               const trace_event *now, const trace_event *latest, sim_text *out)
{
    size_t n = 0;
    SIM_LOWER_BOUND(n, load->turns_n, load->turns[n].due <= now->at_us);
    for (; n; n--) {
        const sim_turn *turn = &load->turns[n - 1];
        /* A turn that is due in the instant of the event may begin after it. */
        const bool has_begun =
            turn->due < now->at_us || (turn->request && turn->request <= now->seq) ||
            (turn->answer && turn->answer <= now->seq) || is_cut_in(latest, turn);
        if (!has_begun || trace_turn_is_skipped(turn))
            continue;
        if (turn->fate == SIM_TURN_NO_LEADER)
            put_time("found no leader at ", turn->due, out);
        else if (turn->answer && turn->answer <= now->seq)
            put_end_of_turn(all, turn, out);
        else
            put_open_turn(all, turn, latest, out);
        return latest ? latest->seq : turn->command;
    }
    return 0;
}

uint64_t trace_client_state(const trace_clients *all, const trace_client *client, uint64_t seq,
                            sim_text *out)
{
    size_t n = 0;
    SIM_LOWER_BOUND(n, client->n, client->at[n].seq <= seq);
    const trace_client_step *step = n ? &client->at[n - 1] : NULL;
    if (client->load) {
        const trace_event *latest = step ? &all->t->events[step->seq - 1] : NULL;
        return put_load_state(all, client->load, &all->t->events[seq - 1], latest, out);
    }
    if (!step)
        return 0;
    const trace_event *e = &all->t->events[step->shown - 1];
    if (e->kind == SIM_EVENT_RESPONSE) {
        put_answer(all, e, e->at_us, out);
        return e->seq;
    }
    put_time("waits since ", all->t->events[request_of(all, e)->first - 1].at_us, out);
    sim_text_format(out, ": %s at %s", command_of(all, e), e->node);
    if (step->open > 1)
        sim_text_format(out, ", and %" PRIu64 " more", step->open - 1);
    return e->seq;
}
