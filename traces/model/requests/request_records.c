/* request_records.c - collects each request's attempts, entries and answer in one pass over the
 * trace (see request_records.h).
 *
 * The hard part is to tell which request an entry serves.  A write or a change *waits* from its
 * attempt until it gets an entry or an answer.  It does so in the queue of the node that has
 * it. For example, "add 1" arrives at the follower n2 and waits there.  n2 forwards it, so it
 * moves to the queue IN_FLIGHT, and then to that of the leader n1.  When n1 appends "add 1",
 * owner_of() finds it there, unless the trace has better evidence. */
#include "traces/model/requests/request_records.h"
#include "traces/model/event_lists.h"
#include "traces/model/event_times.h"
#include "traces/model/requests/outages.h"
#include "traces/model/typed_fields.h"
#include "traces/model/whole_trace.h"

#include <assert.h>
#include <stdlib.h>

enum { IN_FLIGHT = 0 }; /* the queue of forwarded attempts that have reached no leader yet */

typedef struct table_row {
    request_record record; /* its `last_attempt` is the latest that has been read */
    uint64_t id;
    struct table_row *older, *newer;  /* in its queue, while it waits; else NULL */
    struct table_row *retried_before; /* the next in the list request_table.retried */
} table_row;

struct request_table {
    table_row *requests; /* by id */
    size_t requests_n;
    const request_entry **entries; /* by the seq of their append */
    /* By node, or IN_FLIGHT.  Each is the head of a ring, so its `newer` is the oldest row. */
    table_row queues[SIM_NODES_MAX + 1];
    const trace_event **answers; /* responses, by their entry's index modulo events_n */
    table_row *retried;          /* the latest that has got a second attempt, or NULL */
};

static bool is_waiting(const table_row *r)
{
    return r->newer != NULL;
}

static void stop_waiting(table_row *r)
{
    if (!is_waiting(r))
        return;
    r->older->newer = r->newer;
    r->newer->older = r->older;
    r->older = r->newer = NULL;
}

static void start_waiting(table_row *head, table_row *r)
{
    assert(!is_waiting(r));
    r->older = head->older;
    r->newer = head;
    r->older->newer = head->older = r;
}

static int by_id(const void *a, const void *b)
{
    const table_row *one = a;
    const table_row *other = b;
    return (one->id > other->id) - (one->id < other->id);
}

static table_row *find_id(const request_table *table, uint64_t id)
{
    const table_row key = {.id = id};
    return bsearch(&key, table->requests, table->requests_n, sizeof key, by_id);
}

static trace_request_kind kind_of(const trace *t, const trace_event *e)
{
    const sim_verb verb = trace_verb(e->cause ? &t->events[e->cause - 1] : NULL);
    const char *command = e->as->request.command;
    sim_membership members = {0};
    size_t bytes;
    if (verb == SIM_VERB_LOAD && t->events[e->cause - 1].as->command.reads)
        return TRACE_REQUEST_READ;
    if (verb == SIM_VERB_PROPOSE || verb == SIM_VERB_LOAD)
        return TRACE_REQUEST_WRITE;
    if (verb == SIM_VERB_SNAPSHOT)
        return TRACE_REQUEST_SNAPSHOT;
    if (verb == SIM_VERB_TRANSFER)
        return TRACE_REQUEST_TRANSFER;
    if (verb == SIM_VERB_READ || trace_read_query(command, &bytes) != command)
        return TRACE_REQUEST_READ;
    return trace_request_change(t, e, &members) ? TRACE_REQUEST_CHANGE : TRACE_REQUEST_WRITE;
}

static void read_attempt(const trace *t, request_table *table, const trace_event *e)
{
    table_row *r = find_id(table, e->as->request.id);
    stop_waiting(r);
    if (!r->record.last_attempt) {
        r->record.first_attempt = e;
        r->record.kind = kind_of(t, e);
    } else if (r->record.last_attempt == r->record.first_attempt) {
        r->retried_before = table->retried;
        table->retried = r;
    }
    r->record.last_attempt = e;
    r->record.outcome = NULL;
    if (r->record.kind == TRACE_REQUEST_WRITE || r->record.kind == TRACE_REQUEST_CHANGE)
        start_waiting(&table->queues[e->node_id], r);
}

/* The position after the digits at `from` and one space, or 0 if there are none. */
static uint32_t skip_number(const sim_entry *content, uint32_t from)
{
    uint32_t end = from;
    while (end < content->bytes && content->data[end] >= '0' && content->data[end] <= '9')
        end++;
    return end > from && end < content->bytes && content->data[end] == ' ' ? end + 1 : 0;
}

const uint8_t *request_command_in(const sim_entry *content, uint32_t *bytes)
{
    const uint32_t serial_at = content->kind == SIM_ENTRY_REQUEST ? skip_number(content, 0) : 0;
    const uint32_t command_at = serial_at ? skip_number(content, serial_at) : 0;
    *bytes = content->bytes - command_at;
    return *bytes ? content->data + command_at : (const uint8_t *)"";
}

/* Whether the entry has the request's command.  A request with a session begins with its
 * client's name, so only its end is compared.  Any change fits any configuration entry. */
static bool asks_for(const table_row *r, const sim_entry *entry)
{
    if (r->record.kind == TRACE_REQUEST_CHANGE || entry->kind == SIM_ENTRY_CONFIG)
        return r->record.kind == TRACE_REQUEST_CHANGE && entry->kind == SIM_ENTRY_CONFIG;
    uint32_t bytes;
    const uint8_t *command = request_command_in(entry, &bytes);
    const char *asked = r->record.last_attempt->as->request.command;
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

static table_row *oldest_asking(table_row *head, const sim_entry *entry)
{
    for (table_row *r = head->newer; r != head; r = r->newer)
        if (asks_for(r, entry))
            return r;
    return NULL;
}

static const char *text_of(const request_entry *x)
{
    return x->append->as->append.texts[x->id.index - x->append->as->append.index];
}

enum { RETRIED_SOUGHT_MAX = 256 }; /* of the latest requests that were retried */

/* A retried request whose newest entry has this text, or NULL.  The text includes the session
 * and the request's number. */
static table_row *retried_with_text(const request_table *table, const char *text)
{
    table_row *r = table->retried;
    for (int i = 0; r && i < RETRIED_SOUGHT_MAX; i++, r = r->retried_before)
        if (r->record.entry && strcmp(text_of(r->record.entry), text) == 0)
            return r;
    return NULL;
}

/* A retried request that asks for this entry and has none yet, or NULL. */
static table_row *retried_without_entry(const request_table *table, const sim_entry *entry)
{
    table_row *r = table->retried;
    for (int i = 0; r && i < RETRIED_SOUGHT_MAX; i++, r = r->retried_before)
        if (!r->record.entry && asks_for(r, entry))
            return r;
    return NULL;
}

/* The request that has caused the append, or else whose answer names the entry; or NULL. */
static table_row *named_owner(const trace *t, const request_table *table,
                              const trace_event *append, uint32_t item)
{
    const sim_entry *entry = &append->as->append.entries[item];
    const uint64_t index = append->as->append.index + item;
    /* The cause of a batch does not tell whose entry is which. */
    const trace_event *evidence = append->as->append.n == 1 ? request_behind(t, append) : NULL;
    const trace_event *answer = table->answers[index % t->events_n];
    if (!evidence && answer && answer->as->request.point.index == index &&
        answer->as->request.point.term == entry->term)
        evidence = answer;
    table_row *r = evidence ? find_id(table, evidence->as->request.id) : NULL;
    if (!r || !r->record.last_attempt)
        return NULL;
    /* The command must fit, unless a waiting request is the append's direct cause. */
    return asks_for(r, entry) || (is_waiting(r) && append->cause == evidence->seq) ? r : NULL;
}

static table_row *oldest_at_any_node(const trace *t, request_table *table,
                                     const sim_entry *entry)
{
    table_row *oldest = NULL;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->header.nodes_n), id));) {
        table_row *r = oldest_asking(&table->queues[id], entry);
        if (r && (!oldest || r->record.last_attempt < oldest->record.last_attempt))
            oldest = r;
    }
    return oldest;
}

/* The request that an entry serves, or NULL.  The surest evidence comes first, and the later
 * cases are guesses by the command. */
static table_row *owner_of(const trace *t, request_table *table, const trace_event *append,
                           uint32_t item)
{
    const sim_entry *entry = &append->as->append.entries[item];
    const bool has_session = entry->kind == SIM_ENTRY_REQUEST;
    table_row *owner = named_owner(t, table, append, item);
    if (!owner && has_session)
        owner = retried_with_text(table, append->as->append.texts[item]);
    /* A library may append later, or in a batch. */
    if (!owner)
        owner = oldest_asking(&table->queues[append->node_id], entry);
    /* It may have forwarded the request in a message that follow_forward() could not attribute.
     */
    if (!owner)
        owner = oldest_at_any_node(t, table, entry);
    if (!owner)
        owner = oldest_asking(&table->queues[IN_FLIGHT], entry);
    /* A node that was paused may serve an attempt that its client has given up. */
    if (!owner && has_session)
        owner = retried_without_entry(table, entry);
    return owner;
}

/* If this message forwards a waiting request, moves that to another queue. */
static void follow_forward(const trace *t, request_table *table, const trace_event *e,
                           sim_id queue)
{
    if (trace_envelope_of(e)->rpc != TRACE_RPC_OTHER)
        return;
    const trace_event *request = request_behind(t, e);
    table_row *r = request ? find_id(table, request->as->request.id) : NULL;
    if (!r || !is_waiting(r))
        return;
    stop_waiting(r);
    start_waiting(&table->queues[queue], r);
}

/* Only the first reason counts, because a client also times out after a cut has taken its
 * answer. */
static void note_miss(const request_table *table, const trace_event *client)
{
    table_row *r = client->as->client.id ? find_id(table, client->as->client.id) : NULL;
    if (!r || r->record.miss != TRACE_MISS_NONE)
        return;
    if (sim_client_lost_answer(client->as->client.outcome))
        r->record.miss = TRACE_MISS_CUT;
    else if (client->as->client.outcome == SIM_CLIENT_TIMEOUT)
        r->record.miss = TRACE_MISS_LATE;
}

/* Whether the response goes to another site, and the run ends before its client acts again. */
static bool ends_under_way(const trace *t, const table_row *r, const trace_event *response)
{
    const trace_event *load = trace_load_of(t, r->record.last_attempt);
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

static void read_response(const trace *t, const request_table *table, const trace_event *e)
{
    table_row *r = find_id(table, e->as->request.id);
    if (!r || !r->record.last_attempt)
        return;
    if (e->node_id == r->record.last_attempt->node_id)
        stop_waiting(r);
    if (!r->record.outcome && !r->record.miss && ends_under_way(t, r, e))
        r->record.miss = TRACE_MISS_UNDER_WAY;
    if (!r->record.outcome || r->record.outcome->as->request.status != SIM_STATUS_OK)
        r->record.outcome = e;
}

static void read_append(const trace *t, request_table *table, const trace_event *e,
                        sim_arena *arena)
{
    const request_entry **link = &table->entries[e->seq];
    for (uint32_t i = 0; i < e->as->append.n; i++) {
        const sim_entry *entry = &e->as->append.entries[i];
        const bool is_own = entry->kind == SIM_ENTRY_NOOP || entry->kind == SIM_ENTRY_SESSION;
        table_row *r = is_own ? NULL : owner_of(t, table, e, i);
        /* A sole voter appends both entries of a joint change in one step. */
        if (!r || (entry->kind == SIM_ENTRY_CONFIG && r->record.entry))
            continue;
        request_entry *added = sim_arena_take(arena, sizeof *added);
        *added = (request_entry){.attempt = r->record.last_attempt,
                                 .append = e,
                                 .id = {e->as->append.index + i, entry->term},
                                 .earlier = r->record.entry};
        r->record.entry = *link = added;
        link = &added->in_batch;
        stop_waiting(r);
    }
}

/* Has a row for each id, and the answers by their entries, but has read no attempt yet. */
static request_table *empty_table(const trace *t, sim_arena *arena)
{
    request_table *table = sim_arena_take(arena, sizeof *table);
    size_t n = 0;
    table->answers =
        (const trace_event **)sim_arena_take(arena, (size_t)t->events_n * sizeof(void *));
    for (uint64_t i = t->events_n; i--;) { /* backward, so that the earliest answer stays */
        const trace_event *e = &t->events[i];
        if (e->kind == SIM_EVENT_REQUEST)
            n++;
        if (e->kind == SIM_EVENT_RESPONSE && e->as->request.point.term)
            table->answers[e->as->request.point.index % t->events_n] = e;
    }
    table->entries = (const request_entry **)sim_arena_take(arena, ((size_t)t->events_n + 1) *
                                                                       sizeof(request_entry *));
    table_row *all = table->requests = sim_arena_take(arena, (n + 1) * sizeof *all);
    n = 0;
    for (uint64_t i = 0; i < t->events_n; i++)
        if (t->events[i].kind == SIM_EVENT_REQUEST)
            all[n++].id = t->events[i].as->request.id;
    qsort(all, n, sizeof *all, by_id);
    for (size_t i = 0; i < n; i++) {
        all[i].record.number = i;
        if (i + 1 == n ||
            all[i].id != all[i + 1].id) /* the attempts of a request share one row */
            all[table->requests_n++].id = all[i].id;
    }
    for (table_row *head = table->queues; head <= table->queues + SIM_NODES_MAX; head++)
        head->older = head->newer = head;
    return table;
}

static const request_table *table_of(const trace_model *m)
{
    whole_trace *whole = model_whole(m);
    if (whole->requests)
        return whole->requests;
    const trace *t = trace_model_trace(m);
    request_table *table = whole->requests = empty_table(t, &whole->arena);
    bool leads[SIM_NODES_MAX + 1] = {false};
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = trace_event_after(t, i);
        if (e->delta->changed & SIM_STATE_ROLE)
            leads[e->node_id] = e->delta->role == SIM_LEADER;
        if (e->kind == SIM_EVENT_REQUEST)
            read_attempt(t, table, e);
        else if (e->kind == SIM_EVENT_RESPONSE)
            read_response(t, table, e);
        else if (e->kind == SIM_EVENT_CLIENT)
            note_miss(table, e);
        else if (e->kind == SIM_EVENT_SEND && !leads[e->node_id]) /* a follower passes it on */
            follow_forward(t, table, e, IN_FLIGHT);
        else if (e->kind == SIM_EVENT_DELIVER && leads[e->node_id]) /* a leader gets it */
            follow_forward(t, table, e, e->node_id);
        else if (e->kind == SIM_EVENT_APPEND && leads[e->node_id] &&
                 (e->cause || trace_is_recording(t)))
            read_append(t, table, e, &whole->arena);
    }
    return table;
}

size_t request_records_n(const trace_model *m)
{
    return table_of(m)->requests_n;
}

const request_record *request_record_of(const trace_model *m, const trace_event *e)
{
    const table_row *r = find_id(
        table_of(m), e->kind == SIM_EVENT_NOTE ? e->as->text.lost_answer : e->as->request.id);
    return r ? &r->record : NULL;
}

bool request_is_retried(const trace_model *m, const trace_event *response)
{
    const request_record *r = request_record_of(m, response);
    return r && response->as->request.status != SIM_STATUS_OK &&
           !sim_equals(response->as->request.answer, "session_expired") &&
           trace_verb(trace_event_numbered(trace_model_trace(m), r->first_attempt->cause)) ==
               SIM_VERB_REQUEST;
}

const request_entry *request_entry_of(const trace_model *m, const trace_event *attempt,
                                      uint64_t seq)
{
    const request_entry *x = request_record_of(m, attempt)->entry;
    while (x && (x->attempt > attempt || x->append->seq > seq))
        x = x->earlier;
    return x && x->attempt == attempt ? x : NULL;
}

const trace_event *request_lost_answer(const trace_model *m, const trace_event *attempt,
                                       uint64_t seq)
{
    const trace *t = trace_model_trace(m);
    const trace_event *next = event_sequel(m, attempt);
    const trace_event *end = next && next->seq <= seq ? next : t->events + seq;
    const request_entry *entry = request_entry_of(m, attempt, seq);
    for (const trace_event *e = attempt; e < end; e++)
        if (e->kind == SIM_EVENT_NOTE && e->as->text.lost_answer &&
            e->as->text.lost_answer == attempt->as->request.id &&
            e->node_id == attempt->node_id &&
            (!entry || /* else it is the answer to an earlier attempt */
             event_state_at(m, e->node_id, LIST_COMMITS, e)->commit >= entry->id.index))
            return e;
    return NULL;
}

const request_entry *request_entries_in(const trace_model *m, const trace_event *append)
{
    return table_of(m)->entries[append->seq];
}

const trace_event *request_attempt_for(const trace_model *m, sim_entry_id id)
{
    const request_table *table = table_of(m);
    for (size_t i = 0; i < table->requests_n; i++)
        for (const request_entry *x = table->requests[i].record.entry; x; x = x->earlier)
            if (x->id.index == id.index && x->id.term == id.term)
                return x->attempt;
    return NULL;
}
