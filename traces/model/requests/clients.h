/* clients.h - the clients of a run, each with its open request or last answer at any event.
 *
 *     trace_clients all;
 *     trace_clients_find(t, service, &all);
 *     if (trace_client_state(&all, &all.at[0], seq, &words))
 *         printf("%s %s\n", all.at[0].name, words.at);   // alice waits since 5s: add 1 at n2
 *
 * A client is a load, the owner of a session, or the script itself. */
#ifndef TRACES_MODEL_CLIENTS_H
#define TRACES_MODEL_CLIENTS_H
#include "sim/base/arena.h"
#include "sim/service.h"
#include "traces/trace.h"

#define TRACE_SCRIPT_CLIENT "client" /* of the requests without a session */
enum { TRACE_CLIENTS_MAX = 255 };    /* further sessions count as the script's */

typedef struct trace_client_step {
    uint64_t seq;   /* a request, a response or a `client` event */
    uint64_t shown; /* after it, the newest open request; without one, `seq` */
    uint64_t open;  /* the number of open requests after it */
} trace_client_step;

typedef struct trace_client {
    const char *name;
    const sim_service_client *load; /* or NULL */
    trace_client_step *at;
    size_t n, capacity;
} trace_client;

typedef struct trace_clients {
    const trace *t;
    trace_client *at; /* the loads, and then the others in the order of their first requests */
    size_t n, capacity;
    struct trace_client_request *requests; /* by id */
    size_t requests_n, requests_capacity;
    sim_arena arena;
} trace_clients;

/* `service` is the account of the whole trace, or NULL if that has no load. */
void trace_clients_find(const trace *t, const sim_service *service, trace_clients *out);
void trace_clients_free(trace_clients *all);

const trace_client *trace_client_named(const trace_clients *all, const char *name);
/* Whose request or response this is; NULL for any other event. */
const trace_client *trace_client_behind(const trace_clients *all, const trace_event *e);
/* Appends what follows the client's name, and returns the event that this is about.  Before the
 * client's first request, it appends nothing and returns 0. */
uint64_t trace_client_state(const trace_clients *all, const trace_client *client, uint64_t seq,
                            sim_text *out);

/* A request with a session reads "alice: add 1".  Returns the bytes of that name, or 0. */
size_t trace_session_name_bytes(const trace *t, const trace_event *first_attempt);

#endif
