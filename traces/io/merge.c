/* merge.c - recordings of several servers into one (see merge.h).
 *
 * Clocks differ, so an order by their times alone would let messages arrive before they are
 * sent.  How far two clocks are apart is known from the quickest message in each direction; of
 * the events that can come next, the earliest by the clocks set right does.  An arrival can
 * come when its send has. */
#include "traces/merge.h"

#include "sim/base/memory.h"
#include "traces/io/recording.h"
#include "traces/model/rules.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A thousand years; so differences of a few clocks never overflow. */
#define AT_US_MAX (INT64_C(1) << 55)

typedef struct message { /* or a client's request, which only needs a number */
    bool is_request;
    uint64_t id;         /* as its sender numbered it */
    int64_t sent_us;     /* by the sender's clock */
    uint32_t from, to;   /* by position in nodes */
    uint64_t seq;        /* of its send, or of its latest double; 0: not sent yet */
    uint64_t number;     /* in the whole recording */
    uint64_t deliveries; /* in the recordings */
    bool arrived;        /* in the order so far */
} message;

typedef struct line {
    const char *text; /* NULL: a crash, which nobody could write down */
    uint32_t len, file;
    uint64_t number; /* in its file */
    int64_t at_us;
    uint64_t id; /* of a message or request */
    sim_event_kind kind;
} line;

typedef struct server {
    line *lines;
    size_t n, capacity, next;
    int64_t ahead_us; /* of the first server's clock */
    uint64_t input;   /* the event that the following ones come from */
    bool known;       /* there is a recording of it */
} server;

typedef struct merge {
    trace_parser parser; /* judges each line of the result */
    const merge_file *files;
    merge_result *result;
    trace_sink out;
    json_t *header;
    server *at;
    uint32_t n;
    message *messages; /* messages by id, then requests, once all are read */
    size_t messages_n, messages_capacity;
    uint64_t sent, requests, seq, at_us;
    int64_t start_us;
} merge;

static bool refuse_line(merge *m, const line *l, const char *hint, const char *text)
{
    m->result->file = l->file;
    m->parser.line = l->number;
    return trace_refuse(&m->parser, hint, "%s", text);
}

/* ---- reading ----------------------------------------------------------------------------- */

static bool is_kind(const json_t *kind, sim_event_kind wanted)
{
    return strcmp(json_string_value(kind), sim_event_kind_name(wanted)) == 0;
}

/* What the order depends on; the rest is looked at when its turn comes. */
static sim_event_kind kind_of(const json_t *kind)
{
    static const sim_event_kind kinds[] = {
        SIM_EVENT_SEND,  SIM_EVENT_DELIVER, SIM_EVENT_REQUEST, SIM_EVENT_RESPONSE,
        SIM_EVENT_TIMER, SIM_EVENT_CRASH,   SIM_EVENT_RESTART};
    for (size_t i = 0; json_is_string(kind) && i < sizeof kinds / sizeof *kinds; i++)
        if (is_kind(kind, kinds[i]))
            return kinds[i];
    return SIM_EVENT_NOTE;
}

static bool has_id(sim_event_kind kind)
{
    return kind == SIM_EVENT_SEND || kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_REQUEST ||
           kind == SIM_EVENT_RESPONSE;
}

static int node_of(const merge *m, const json_t *name)
{
    const char *s = json_string_value(name);
    return s ? trace_node_of(m->parser.t, s) : -1;
}

static bool read_message(merge *m, uint32_t from, const json_t *event, const line *l)
{
    const bool is_request = l->kind == SIM_EVENT_REQUEST;
    const int to = is_request ? (int)from : node_of(m, json_object_get(event, "to"));
    if (to < 0)
        return refuse_line(m, l, "", "'to' is no node of the header");
    m->messages =
        sim_grow(m->messages, &m->messages_capacity, m->messages_n + 1, sizeof *m->messages);
    m->messages[m->messages_n++] = (message){.is_request = is_request,
                                             .id = l->id,
                                             .from = from,
                                             .to = (uint32_t)to,
                                             .sent_us = l->at_us};
    return true;
}

static void add_line(server *s, line l)
{
    s->lines = sim_grow(s->lines, &s->capacity, s->n + 1, sizeof *s->lines);
    s->lines[s->n++] = l;
}

static bool read_event(merge *m, server *s, const json_t *event, line l)
{
    const json_t *at = json_object_get(event, "at_us"), *id = json_object_get(event, "id");
    const line *before = s->n ? &s->lines[s->n - 1] : NULL;
    l.kind = kind_of(json_object_get(event, "kind"));
    l.at_us = at ? json_integer_value(at) : before ? before->at_us : 0;
    l.id = (uint64_t)json_integer_value(id);
    if (json_object_get(event, "node") &&
        node_of(m, json_object_get(event, "node")) != s - m->at)
        return refuse_line(m, &l, "'node' may be left out", "this event is another node's");
    if (l.at_us < 0 || l.at_us > AT_US_MAX || (at && !json_is_integer(at)))
        return refuse_line(m, &l, "microseconds since 1970, say", "'at_us' is no time");
    if (has_id(l.kind) && !json_is_integer(id))
        return refuse_line(m, &l, "", "'id' is missing, or no integer");
    if ((l.kind == SIM_EVENT_SEND || l.kind == SIM_EVENT_REQUEST) &&
        !read_message(m, (uint32_t)(s - m->at), event, &l))
        return false;
    /* Who is killed cannot say so: its last sign of life is all that is known. */
    if (l.kind == SIM_EVENT_RESTART && before && before->kind != SIM_EVENT_CRASH)
        add_line(s, (line){.kind = SIM_EVENT_CRASH,
                           .at_us = before->at_us,
                           .file = before->file,
                           .number = before->number});
    add_line(s, l);
    return true;
}

/* Each start of a server writes one. */
static bool read_header(merge *m, json_t *header, const line *l, server **s)
{
    const json_t *name = json_object_get(header, "node");
    if (!name)
        return refuse_line(
            m, l,
            "for example: {\"format\":\"" TRACE_FORMAT
            "\",\"node\":\"a\",\"nodes\":[\"a\",\"b\",\"c\"]}",
            "the header does not say whose recording this is: 'node' is missing");
    if (!m->header) {
        m->header = json_copy(header);
        json_object_del(m->header, "node");
        m->parser.line = l->number;
        if (!trace_read_line(&m->parser, m->header))
            return false;
        m->n = m->parser.t->header.nodes_n;
        m->at = sim_alloc(m->n * sizeof *m->at);
    }
    if (!json_equal(json_object_get(header, "nodes"), json_object_get(m->header, "nodes")))
        return refuse_line(m, l, "they are no parts of one run",
                           "the nodes are not those of the first recording");
    const int node = node_of(m, name);
    if (node < 0)
        return refuse_line(m, l, "", "'node' is none of 'nodes'");
    *s = &m->at[node];
    (*s)->known = true;
    return true;
}

/* A line that a crash left half written stands at the end, or before the header of the next
 * start. */
static bool read_line(merge *m, const line *l, line *broken, server **s)
{
    json_error_t why;
    json_t *j = json_loadb(l->text, l->len, JSON_REJECT_DUPLICATES, &why);
    const bool is_header = json_object_get(j, "format");
    bool good = true;
    if (broken->text && !is_header)
        good = refuse_line(m, broken, "", "the line is no JSON object");
    else if (!json_is_object(j))
        *broken = *l;
    else if (is_header)
        good = read_header(m, j, l, s);
    else if (!*s)
        good = refuse_line(m, l, "", "a recording begins with its header");
    else
        good = read_event(m, *s, j, *l);
    if (broken->text && is_header) {
        *broken = (line){0};
        m->result->cut++;
    }
    json_decref(j);
    return good;
}

static bool read_file(merge *m, uint32_t file)
{
    const char *at = m->files[file].bytes, *end = at + m->files[file].len;
    server *s = NULL;
    line broken = {0};
    m->result->file = file;
    for (uint64_t number = 1; at < end; number++) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        const char *after = newline ? newline : end;
        const line l = {
            .text = at, .len = (uint32_t)(after - at), .file = file, .number = number};
        if (after - at > UINT32_MAX / 2)
            return refuse_line(m, &l, "is this a recording?", "the line is too long");
        if (l.len && !read_line(m, &l, &broken, &s))
            return false;
        at = after + 1;
    }
    m->result->cut += broken.text != NULL;
    return true;
}

static bool all_are_here(merge *m)
{
    const trace_header *h = &m->parser.t->header;
    m->parser.line = 0;
    if (!m->header)
        return trace_refuse(&m->parser, "", "the file is empty");
    for (uint32_t i = 0; i < m->n; i++)
        if (!m->at[i].known)
            return trace_refuse(
                &m->parser, "what is in its log counts for majorities, and cannot be guessed",
                "the recording of %s is missing", h->nodes[i]);
    return true;
}

/* ---- messages ---------------------------------------------------------------------------- */

static int by_id(const void *a, const void *b)
{
    const message *one = a, *other = b;
    if (one->is_request != other->is_request)
        return one->is_request ? 1 : -1;
    return (one->id > other->id) - (one->id < other->id);
}

/* The message or request that a line speaks of; NULL: none, or nobody has recorded it. */
static message *find(const merge *m, const line *l)
{
    const message wanted = {.id = l->id,
                            .is_request =
                                l->kind == SIM_EVENT_REQUEST || l->kind == SIM_EVENT_RESPONSE};
    return has_id(l->kind) ? bsearch(&wanted, m->messages, m->messages_n, sizeof wanted, by_id)
                           : NULL;
}

static bool sort_messages(merge *m)
{
    if (m->messages_n)
        qsort(m->messages, m->messages_n, sizeof *m->messages, by_id);
    for (size_t i = 1; i < m->messages_n; i++)
        if (!m->messages[i].is_request && m->messages[i].id == m->messages[i - 1].id)
            return trace_refuse(&m->parser, "begin with a random number, and count from there",
                                "two messages have the id %" PRIu64, m->messages[i].id);
    return true;
}

/* The quickest message from each to each, by the clocks of both; INT64_MAX: there is none. */
typedef struct delays {
    int64_t us[SIM_NODES_MAX][SIM_NODES_MAX];
} delays;

static bool read_arrivals(merge *m, uint32_t node, delays *d)
{
    for (size_t i = 0; i < m->at[node].n; i++) {
        const line *l = &m->at[node].lines[i];
        message *x = l->kind == SIM_EVENT_DELIVER ? find(m, l) : NULL;
        if (!x)
            continue;
        if (x->to != node)
            return refuse_line(m, l, "", "this message was sent to somebody else");
        x->deliveries++;
        if (l->at_us - x->sent_us < d->us[x->from][node])
            d->us[x->from][node] = l->at_us - x->sent_us;
    }
    return true;
}

/* From server to server, each that talks with one whose clock is known. */
static void compare_clocks(merge *m, const delays *d)
{
    sim_set known = 1, before = 0;
    while (known != before) {
        before = known;
        for (uint32_t a = 0; a < m->n; a++)
            for (uint32_t b = 0; b < m->n; b++) {
                const int64_t there = d->us[a][b], back = d->us[b][a];
                if (!(known >> a & 1) || known >> b & 1 || there == INT64_MAX ||
                    back == INT64_MAX)
                    continue;
                m->at[b].ahead_us = m->at[a].ahead_us + (there - back) / 2;
                known |= (sim_set)1 << b;
            }
    }
}

static bool set_clocks_right(merge *m)
{
    delays *d = sim_alloc(sizeof *d);
    bool good = true;
    for (uint32_t a = 0; a < m->n; a++)
        for (uint32_t b = 0; b < m->n; b++)
            d->us[a][b] = INT64_MAX;
    for (uint32_t i = 0; i < m->n && good; i++)
        good = read_arrivals(m, i, d);
    compare_clocks(m, d);
    free(d);
    return good;
}

/* ---- writing ----------------------------------------------------------------------------- */

static void print_line(const merge *m, const json_t *event)
{
    char *text = json_dumps(event, JSON_COMPACT);
    m->out.write(m->out.self, text, strlen(text)); /* it remembers when it failed */
    m->out.write(m->out.self, "\n", 1);
    free(text);
}

static bool write_event(merge *m, json_t *event)
{
    const bool good = trace_read_line(&m->parser, event);
    if (good)
        print_line(m, event);
    json_decref(event);
    return good;
}

/* What every event has. */
static json_t *new_event(merge *m, const server *s, sim_event_kind kind, uint64_t cause)
{
    return json_pack("{sI sI sI ss ss}", "seq", (json_int_t)++m->seq, "at_us",
                     (json_int_t)m->at_us, "cause", (json_int_t)cause, "kind",
                     sim_event_kind_name(kind), "node", m->parser.t->header.nodes[s - m->at]);
}

static bool write_about(merge *m, const message *x, sim_event_kind kind, const char *key,
                        json_t *value)
{
    json_t *e = new_event(m, &m->at[kind == SIM_EVENT_DROP ? x->to : x->from], kind, x->seq);
    json_object_set_new(e, "id", json_integer((json_int_t)x->number));
    json_object_set_new(e, key, value);
    return write_event(m, e);
}

/* A message that its receiver has not recorded: it was down, or the message was lost.  Where
 * the receiver's recording ends nobody knows. */
static bool write_drop(merge *m, const message *x)
{
    const server *to = &m->at[x->to];
    if (to->next == to->n)
        return true;
    const sim_event_kind next = to->lines[to->next].kind;
    const bool down = next == SIM_EVENT_CRASH || next == SIM_EVENT_RESTART;
    m->result->lost++;
    return write_about(m, x, SIM_EVENT_DROP, "reason", json_string(down ? "crashed" : "lossy"));
}

/* It arrives once more. */
static bool write_duplicate(merge *m, message *x)
{
    const uint64_t copy = ++m->sent;
    m->result->doubled++;
    if (!write_about(m, x, SIM_EVENT_DUPLICATE, "copy", json_integer((json_int_t)copy)))
        return false;
    x->number = copy;
    x->seq = m->seq;
    return true;
}

static bool is_input(sim_event_kind kind)
{
    return kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_TIMER || kind == SIM_EVENT_REQUEST ||
           kind == SIM_EVENT_RESTART || kind == SIM_EVENT_CRASH;
}

/* The event as its server wrote it, but for what only the whole recording knows. */
static json_t *complete_event(merge *m, const server *s, const line *l, uint64_t cause,
                              message *x)
{
    json_t *event = new_event(m, s, l->kind, cause);
    if (l->kind == SIM_EVENT_SEND) {
        x->seq = m->seq;
        x->number = ++m->sent;
    } else if (l->kind == SIM_EVENT_REQUEST && !x->number) { /* else it is sent once more */
        x->number = ++m->requests;
    }
    if (x)
        json_object_set_new(event, "id", json_integer((json_int_t)x->number));
    if (l->text) {
        json_t *own = json_loadb(l->text, l->len, 0, NULL);
        json_object_del(event, "kind"); /* as it is written, right or wrong */
        json_object_update_missing(event, own);
        json_decref(own);
    }
    return event;
}

static bool write_line(merge *m, server *s, const line *l)
{
    message *x = find(m, l);
    const bool arrives = l->kind == SIM_EVENT_DELIVER;
    if (arrives && x->arrived && !write_duplicate(m, x))
        return false;
    if (arrives)
        x->arrived = true;
    const uint64_t cause = arrives ? x->seq : is_input(l->kind) ? 0 : s->input;
    json_t *event = complete_event(m, s, l, cause, x);
    if (is_input(l->kind))
        s->input = m->seq;
    m->result->file = l->file;
    m->parser.line = l->number;
    return write_event(m, event) &&
           (l->kind != SIM_EVENT_SEND || x->deliveries || write_drop(m, x));
}

/* ---- the order --------------------------------------------------------------------------- */

static int64_t time_of(const server *s)
{
    return s->lines[s->next].at_us - s->ahead_us;
}

/* What nobody has recorded as sent cannot be shown as a message. */
static void skip_unsent(merge *m, server *s)
{
    while (s->next < s->n && s->lines[s->next].kind == SIM_EVENT_DELIVER &&
           !find(m, &s->lines[s->next])) {
        s->next++;
        s->input = 0; /* what comes of it has no cause here */
        m->result->unsent++;
    }
}

static bool can_come(const merge *m, const server *s)
{
    const line *l = &s->lines[s->next];
    return l->kind != SIM_EVENT_DELIVER || find(m, l)->seq;
}

/* NULL: all are through, or each waits for another; then *waits is one of them. */
static server *next_server(merge *m, server **waits)
{
    server *first = NULL;
    *waits = NULL;
    for (server *s = m->at; s < m->at + m->n; s++) {
        skip_unsent(m, s);
        if (s->next == s->n)
            continue;
        if (!can_come(m, s))
            *waits = s;
        else if (!first || time_of(s) < time_of(first))
            first = s;
    }
    return first;
}

static bool write_all(merge *m)
{
    server *s, *waits;
    print_line(m, m->header);
    while ((s = next_server(m, &waits))) {
        if (!m->seq)
            m->start_us = time_of(s);
        const int64_t at = time_of(s) - m->start_us;
        if (at > (int64_t)m->at_us)
            m->at_us = (uint64_t)at;
        if (!write_line(m, s, &s->lines[s->next++]))
            return false;
    }
    return !waits || refuse_line(m, &waits->lines[waits->next], "",
                                 "this message arrives before it can have been sent");
}

/* ---- the whole --------------------------------------------------------------------------- */

bool trace_merge(const merge_file *files, uint32_t n, trace_sink out, merge_result *result)
{
    *result = (merge_result){0};
    merge m = {.parser = {.t = trace_new(), .error = &result->error},
               .files = files,
               .result = result,
               .out = out};
    bool good = true;
    json_object_seed(1); /* as in trace_read() */
    for (uint32_t i = 0; i < n && good; i++)
        good = read_file(&m, i);
    good =
        good && all_are_here(&m) && sort_messages(&m) && set_clocks_right(&m) && write_all(&m);
    result->servers = m.n;
    result->events = m.seq;
    for (uint32_t i = 0; i < m.n; i++)
        free(m.at[i].lines);
    free(m.at);
    free(m.messages);
    json_decref(m.header);
    recording_free(m.parser.recording);
    trace_free(m.parser.t);
    return good;
}
