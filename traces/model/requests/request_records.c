/* request_records.c - see request_records.h. */
#include "traces/model/requests/request_records.h"
#include "traces/model/event_lists.h"
#include "traces/model/event_times.h"
#include "traces/model/requests/outages.h"
#include "traces/model/typed_fields.h"
#include "traces/model/whole_trace.h"

#include <assert.h>
#include <stdlib.h>

typedef struct table_row {
    request_record record; /* its `last_attempt` is the latest that has been read */
    uint64_t id;
    struct table_row *older, *newer; /* while it waits for an entry; else NULL */
    struct table_row *retried_before;
} table_row;

struct request_table {
    table_row *requests; /* by id */
    size_t requests_n;
    const request_entry **entries; /* by the seq of their append */
    /* The head of each node's ring of attempts that wait for an entry.  Ring 0 has the
     * forwarded attempts that have reached no leader yet. */
    table_row unplaced[SIM_NODES_MAX + 1];
    const trace_event **answers; /* responses, by their entry's index modulo events_n */
    table_row *retried;          /* the latest that has got a second attempt, or NULL */
};

static void stop_waiting(table_row *r)
{
    if (!r->newer)
        return;
    r->older->newer = r->newer;
    r->newer->older = r->older;
    r->older = r->newer = NULL;
}

static void start_waiting(table_row *head, table_row *r)
{
    assert(!r->newer);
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
        start_waiting(&table->unplaced[e->node_id], r);
}

const uint8_t *request_command_in(const sim_entry *content, uint32_t *bytes)
{
    uint32_t skipped = 0;
    for (int numbers = 0; content->kind == SIM_ENTRY_REQUEST && numbers < 2; numbers++) {
        uint32_t end = skipped;
        while (end < content->bytes && content->data[end] >= '0' && content->data[end] <= '9')
            end++;
        const bool is_number =
            end > skipped && end < content->bytes && content->data[end] == ' ';
        skipped = is_number ? end + 1 : 0;
        if (!is_number)
            break;
    }
    *bytes = content->bytes - skipped;
    return *bytes ? content->data + skipped : (const uint8_t *)"";
}

/* A request with a session begins with its client's name. */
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

/* A node that was paused may serve an attempt that its client has given up.  All entries of a
 * request have the same text, which includes its session and its number. */
static table_row *retried_request(const request_table *table, const trace_event *append,
                                  uint32_t item, bool has_entry)
{
    enum { SOUGHT_MAX = 256 };
    const sim_entry *entry = &append->as->append.entries[item];
    table_row *r = entry->kind == SIM_ENTRY_REQUEST ? table->retried : NULL;
    for (int i = 0; r && i < SOUGHT_MAX; i++, r = r->retried_before)
        if (has_entry ? r->record.entry && strcmp(text_of(r->record.entry),
                                                  append->as->append.texts[item]) == 0
                      : !r->record.entry && asks_for(r, entry))
            return r;
    return NULL;
}

/* A library may append later, in a batch, or on the leader to which it has forwarded a request.
 */
static table_row *owner_of(const trace *t, request_table *table, const trace_event *append,
                           uint32_t item)
{
    const sim_entry *entry = &append->as->append.entries[item];
    const trace_event *cause = append->as->append.n == 1 ? request_behind(t, append) : NULL;
    const uint64_t index = append->as->append.index + item;
    const trace_event *answer = table->answers[index % t->events_n];
    if (!cause && answer && answer->as->request.point.index == index &&
        answer->as->request.point.term == entry->term)
        cause = answer;
    table_row *best = cause ? find_id(table, cause->as->request.id) : NULL;
    if (best && best->record.last_attempt &&
        (asks_for(best, entry) || (best->newer && append->cause == cause->seq)))
        return best;
    best = retried_request(table, append, item, true);
    best = best ? best : oldest_asking(&table->unplaced[append->node_id], entry);
    if (best)
        return best;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->header.nodes_n), id));) {
        table_row *r = oldest_asking(&table->unplaced[id], entry);
        best = r && (!best || r->record.last_attempt < best->record.last_attempt) ? r : best;
    }
    best = best ? best : oldest_asking(&table->unplaced[0], entry);
    return best ? best : retried_request(table, append, item, false);
}

/* A request that a follower forwards waits where its message is. */
static void follow_forward(const trace *t, request_table *table, const trace_event *e)
{
    const trace_event *request = trace_envelope_of(e)->rpc ? NULL : request_behind(t, e);
    table_row *r = request ? find_id(table, request->as->request.id) : NULL;
    if (!r || !r->newer)
        return;
    stop_waiting(r);
    start_waiting(&table->unplaced[e->kind == SIM_EVENT_SEND ? 0 : e->node_id], r);
}

/* A client also times out after a cut has taken its answer. */
static void note_miss(const request_table *table, const trace_event *client)
{
    const sim_client_outcome outcome = client->as->client.outcome;
    table_row *r = client->as->client.id ? find_id(table, client->as->client.id) : NULL;
    if (r && !r->record.miss)
        r->record.miss = outcome == SIM_CLIENT_ANSWER_CUT ? TRACE_MISS_CUT
                         : outcome == SIM_CLIENT_TIMEOUT  ? TRACE_MISS_LATE
                                                          : TRACE_MISS_NONE;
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
        request_entry *x = sim_arena_take(arena, sizeof *x);
        *x = (request_entry){r->record.last_attempt,
                             e,
                             {e->as->append.index + i, entry->term},
                             r->record.entry,
                             NULL};
        r->record.entry = *link = x;
        link = &x->in_batch;
        stop_waiting(r);
    }
}

static request_table *empty_table(const trace *t, sim_arena *arena)
{
    request_table *table = sim_arena_take(arena, sizeof *table);
    size_t n = 0;
    table->answers =
        (const trace_event **)sim_arena_take(arena, (size_t)t->events_n * sizeof(void *));
    for (const trace_event *e = t->events + t->events_n; e > t->events;) {
        n += (--e)->kind == SIM_EVENT_REQUEST;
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
        if (i + 1 == n || all[i].id != all[i + 1].id)
            all[table->requests_n++].id = all[i].id;
    }
    for (table_row *head = table->unplaced; head <= table->unplaced + SIM_NODES_MAX; head++)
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
        else if (e->kind == (leads[e->node_id] ? SIM_EVENT_DELIVER : SIM_EVENT_SEND))
            follow_forward(t, table, e);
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
