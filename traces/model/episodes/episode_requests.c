/* episode_requests.c - see episode_requests.h. */
#include "traces/model/episodes/episode_requests.h"
#include "sim/base/memory.h"
#include "traces/model/entry_history.h"
#include "traces/model/outages.h"

#include <assert.h>
#include <stdlib.h>

void request_stop_waiting(followed_request *r)
{
    if (!r->newer)
        return;
    r->older->newer = r->newer;
    r->newer->older = r->older;
    r->older = r->newer = NULL;
}

static void start_waiting(followed_request *head, followed_request *r)
{
    assert(!r->newer);
    r->older = head->older;
    r->newer = head;
    r->older->newer = head->older = r;
}

static int by_id(const void *a, const void *b)
{
    const followed_request *one = a;
    const followed_request *other = b;
    return (one->id > other->id) - (one->id < other->id);
}

static int by_id_and_attempt(const void *a, const void *b)
{
    const trace_event *one = ((const followed_request *)a)->last_attempt;
    const trace_event *other = ((const followed_request *)b)->last_attempt;
    return by_id(a, b) ? by_id(a, b) : (one > other) - (one < other);
}

static followed_request *find_id(const request_table *table, uint64_t id)
{
    const followed_request key = {.id = id};
    return bsearch(&key, table->requests, table->requests_n, sizeof key, by_id);
}

followed_request *request_table_find(const request_table *table, const trace_event *e)
{
    return find_id(table, e->as->request.id);
}

void request_note_attempt(request_table *table, followed_request *r, const trace_event *e)
{
    request_stop_waiting(r);
    if (r->attempt && !r->is_retried) {
        r->is_retried = true;
        r->retried_before = table->retried;
        table->retried = r;
    }
    r->attempt = e;
    if (r->kind == TRACE_REQUEST_WRITE || r->kind == TRACE_REQUEST_CHANGE)
        start_waiting(&table->unplaced[e->node_id], r);
}

/* A request with a session begins with its client's name. */
static bool asks_for(const followed_request *r, const sim_entry *entry)
{
    if (r->kind == TRACE_REQUEST_CHANGE || entry->kind == SIM_ENTRY_CONFIG)
        return r->kind == TRACE_REQUEST_CHANGE && entry->kind == SIM_ENTRY_CONFIG;
    uint32_t bytes;
    const uint8_t *command = history_command(entry, &bytes);
    const char *asked = r->attempt->as->request.command;
    const size_t len = strlen(asked);
    return (len == bytes || (len > bytes && entry->kind == SIM_ENTRY_REQUEST)) &&
           (!bytes || memcmp(asked + len - bytes, command, bytes) == 0);
}

/* The request of which the event is the direct result, also if a follower has forwarded it. */
static const trace_event *request_behind(const trace *t, const trace_event *e)
{
    enum { STEPS_MAX = 8 };
    for (int step = 0; step < STEPS_MAX && e->cause; step++) {
        e = e->kind == SIM_EVENT_DELIVER ? trace_send_of(t, e) : &t->events[e->cause - 1];
        if (e->kind == SIM_EVENT_REQUEST)
            return e;
        if (!sim_event_is_message(e->kind) || trace_envelope_of(e)->rpc != TRACE_RPC_OTHER)
            break;
    }
    return NULL;
}

static followed_request *oldest_asking(followed_request *head, const sim_entry *entry)
{
    for (followed_request *r = head->newer; r != head; r = r->newer)
        if (asks_for(r, entry))
            return r;
    return NULL;
}

/* A node that was paused may serve an attempt that its client has given up.  All entries of a
 * request have the same text, which includes its session and its number. */
static followed_request *retried_request(const request_table *table, const trace_event *append,
                                         uint32_t item, bool has_entry)
{
    enum { SOUGHT_MAX = 256 };
    const sim_entry *entry = &append->as->append.entries[item];
    followed_request *r = entry->kind == SIM_ENTRY_REQUEST ? table->retried : NULL;
    for (int i = 0; r && i < SOUGHT_MAX; i++, r = r->retried_before)
        if (has_entry ? r->entry &&
                            strcmp(followed_text(r->entry), append->as->append.texts[item]) == 0
                      : !r->entry && asks_for(r, entry))
            return r;
    return NULL;
}

/* A library may append later, in a batch, or on the leader to which it has forwarded a request.
 */
followed_request *request_table_owner(request_table *table, const trace_event *append,
                                      uint32_t item)
{
    const sim_entry *entry = &append->as->append.entries[item];
    const trace_event *cause =
        append->as->append.n == 1 ? request_behind(table->t, append) : NULL;
    followed_request *best = cause ? request_table_find(table, cause) : NULL;
    if (best && best->attempt &&
        (asks_for(best, entry) || (best->newer && append->cause == cause->seq)))
        return best;
    best = retried_request(table, append, item, true);
    best = best ? best : oldest_asking(&table->unplaced[append->node_id], entry);
    if (best)
        return best;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(table->t->header.nodes_n), id));) {
        followed_request *r = oldest_asking(&table->unplaced[id], entry);
        best = r && (!best || r->attempt < best->attempt) ? r : best;
    }
    return best ? best : retried_request(table, append, item, false);
}

/* A client also times out after a cut has taken its answer. */
static void note_miss(const request_table *table, const trace_event *client)
{
    const sim_client_outcome outcome = client->as->client.outcome;
    followed_request *r = client->as->client.id ? find_id(table, client->as->client.id) : NULL;
    if (r && !r->miss)
        r->miss = outcome == SIM_CLIENT_ANSWER_CUT ? TRACE_MISS_CUT
                  : outcome == SIM_CLIENT_TIMEOUT  ? TRACE_MISS_LATE
                                                   : TRACE_MISS_NONE;
}

/* Whether the response goes to another site, and the run ends before its client acts again. */
static bool ends_under_way(const trace *t, const followed_request *r,
                           const trace_event *response)
{
    const trace_event *load = trace_load_of(t, r->last_attempt);
    if (!load || !load->as->command.site || load->as->command.site == response->node_id)
        return false;
    for (const trace_event *e = response; e < t->events + t->events_n; e++)
        if (trace_load_of(t, e) == load ||
            (e->kind == SIM_EVENT_CLIENT &&
             strcmp(trace_or_empty(e->as->client.name),
                    trace_or_empty(load->as->command.load)) == 0))
            return false;
    return true;
}

static void find_outcomes(const trace *t, const request_table *table)
{
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        followed_request *r =
            e->kind == SIM_EVENT_RESPONSE ? request_table_find(table, e) : NULL;
        if (r && !r->outcome && !r->miss && ends_under_way(t, r, e))
            r->miss = TRACE_MISS_UNDER_WAY;
        if (r && e > r->last_attempt &&
            (!r->outcome || r->outcome->as->request.status != SIM_STATUS_OK))
            r->outcome = e;
        if (e->kind == SIM_EVENT_CLIENT)
            note_miss(table, e);
    }
}

void request_table_fill(request_table *table, const trace *t)
{
    table->t = t;
    size_t n = 0;
    for (uint64_t i = 0; i < t->events_n; i++)
        n += t->events[i].kind == SIM_EVENT_REQUEST;
    table->requests = sim_alloc((n + 1) * sizeof *table->requests);
    n = 0;
    for (uint64_t i = 0; i < t->events_n; i++)
        if (t->events[i].kind == SIM_EVENT_REQUEST)
            table->requests[n++] = (followed_request){.id = t->events[i].as->request.id,
                                                      .last_attempt = &t->events[i]};
    qsort(table->requests, n, sizeof *table->requests, by_id_and_attempt);
    for (size_t i = 0; i < n; i++)
        if (i + 1 == n || table->requests[i].id != table->requests[i + 1].id)
            table->requests[table->requests_n++] = table->requests[i];
    for (followed_request *head = table->unplaced; head <= table->unplaced + SIM_NODES_MAX;
         head++)
        head->older = head->newer = head;
    find_outcomes(t, table);
}

void request_table_free(request_table *table)
{
    free(table->requests);
}
