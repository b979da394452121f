/* merge.c - recordings of several servers into one (see merge.h).
 *
 * Clocks differ, so an order by their times alone would let messages arrive before they are
 * sent.  How far two clocks are apart is known from the quickest message in each direction; of
 * the events that can come next, the earliest by the clocks set right does.  An arrival can
 * come when its send has. */
#include "traces/merge.h"
#include "sim/base/compare.h"

#include "sim/base/memory.h"
#include "traces/io/record.h"
#include "traces/out.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A thousand years; so differences of a few clocks never overflow. */
#define AT_US_MAX (INT64_C(1) << 55)

typedef struct message { /* or a client's request, which only needs a number */
    uint64_t id;         /* as its sender numbered it */
    int64_t sent_us;     /* by the sender's clock */
    uint32_t seq;        /* of its send, or of its latest double; 0: not sent yet */
    uint32_t number;     /* in the whole recording */
    uint8_t from, to;    /* by position in nodes */
    bool is_request;
    bool delivered; /* somewhere in the recordings */
    bool arrived;   /* in the order so far */
} message;

typedef struct line { /* kept small: there is one for each event */
    const char *text; /* NULL: a crash, which the server could not record */
    int64_t at_us;
    uint64_t id;     /* of a message or request */
    uint32_t number; /* in its file */
    uint32_t file : 24, kind : 8;
} line;

typedef struct server {
    line *lines;
    size_t n, capacity, next;
    int64_t ahead_us; /* of the first server's clock */
    uint64_t input;   /* the event that the following ones come from */
    bool known;       /* there is a recording of it */
} server;

typedef struct merge {
    trace_reader *reader; /* checks each line of the result */
    const merge_file *files;
    merge_result *result;
    trace_sink out;
    trace_out *o; /* writes the current line into text */
    sim_text text;
    uint64_t bytes, bytes_done; /* of all files; each is read twice */
    server *at;
    uint32_t n;
    message *messages; /* messages by id, then requests, once all are read */
    size_t messages_n, messages_capacity;
    uint32_t sent, requests, seq;
    uint64_t at_us;
    int64_t start_us;
} merge;

static void go_to(merge *m, const line *l)
{
    m->result->file = l->file;
    m->reader->line = l->number;
}

static bool refuse(merge *m, const char *hint, const char *text)
{
    return trace_refuse(m->reader, hint, "%s", text);
}

static bool refuse_line(merge *m, const line *l, const char *hint, const char *text)
{
    go_to(m, l);
    return refuse(m, hint, text);
}

static size_t length_of(const merge *m, const line *l)
{
    const size_t rest = m->files[l->file].len - (size_t)(l->text - m->files[l->file].bytes);
    const char *newline = memchr(l->text, '\n', rest);
    return newline ? (size_t)(newline - l->text) : rest;
}

static bool parse(merge *m, const line *l, sim_json **object)
{
    const size_t len = length_of(m, l);
    m->bytes_done += len;
    m->result->percent = (int)(m->bytes_done * 50 / m->bytes);
    go_to(m, l);
    return trace_parse_line(m->reader, l->text, len, object);
}

/* Only an unknown field can hold a boolean or a fraction. The fraction becomes null. */
static void put_json(trace_out *o, const sim_json *v)
{
    if (v->name) {
        trace_out_json_text(o, v->name);
        trace_out_char(o, ':');
    }
    if (v->kind == SIM_JSON_TEXT) {
        trace_out_json(o, v->text, v->n);
    } else if (v->kind == SIM_JSON_NUMBER) {
        trace_out_u64(o, v->number);
    } else if (v->kind == SIM_JSON_LIST || v->kind == SIM_JSON_OBJECT) {
        trace_out_char(o, v->kind == SIM_JSON_LIST ? '[' : '{');
        for (const sim_json *item = v->first; item; item = item->next) {
            put_json(o, item);
            trace_out_put(o, item->next ? "," : "");
        }
        trace_out_char(o, v->kind == SIM_JSON_LIST ? ']' : '}');
    } else {
        trace_out_put(o, v->kind == SIM_JSON_OTHER ? "null" : sim_json_kind_name(v));
    }
}

/* Ends the current line, has the reader check it, and writes it. */
static bool end_line(merge *m, const char *end)
{
    const trace_error *warning = &m->reader->t->warning;
    trace_out_put(m->o, end);
    m->reader->line--;
    if (!trace_out_flush(m->o) || !trace_reader_feed(m->reader, m->text.at, m->text.len))
        return false;
    if (strcmp(warning->text, m->result->warning.text) != 0) {
        m->result->warning = *warning;
        m->result->warning_file = m->result->file;
    }
    m->out.write(m->out.self, m->text.at, m->text.len); /* the sink remembers a failure */
    sim_text_clear(&m->text);
    return true;
}

/* ---- reading ----------------------------------------------------------------------------- */

static bool has_id(sim_event_kind kind)
{
    return kind == SIM_EVENT_SEND || kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_REQUEST ||
           kind == SIM_EVENT_RESPONSE;
}

/* Reads what the order depends on. The rest is checked when the line is written. */
static bool read_event(merge *m, server *s, sim_json *event, line l)
{
    const sim_json *at = trace_take(event, "at_us"), *id = sim_json_get(event, "id");
    const sim_json *node = trace_take(event, "node");
    const line *before = s->n ? &s->lines[s->n - 1] : NULL;
    const int from = (int)(s - m->at);
    sim_event_kind kind;
    if (!trace_record_kind(m->reader, event, &kind))
        return false;
    at = at ? at : trace_take(event, "wall_us");
    l.kind = (uint8_t)kind;
    l.at_us = at ? (int64_t)at->number : before ? before->at_us : 0;
    if (node && trace_node_of(m->reader->t, node->text) != from)
        return refuse(m, "'node' may be left out", "this event is another node's");
    if (at && (at->kind != SIM_JSON_NUMBER || l.at_us > AT_US_MAX))
        return refuse(m, "microseconds since 1970, say", "'at_us' is no time");
    if (has_id(kind) && !trace_json_u64(id, &l.id) && !(l.id = id->number)) /* or negative */
        return refuse(m, "", "'id' is missing, or no integer");
    if (kind == SIM_EVENT_SEND || kind == SIM_EVENT_REQUEST) {
        const bool is_request = kind == SIM_EVENT_REQUEST;
        const int to =
            is_request ? from : trace_node_of(m->reader->t, sim_json_get(event, "to")->text);
        if (to < 0)
            return refuse(m, "", "'to' is no node of the header");
        SIM_APPEND(m->messages, m->messages_n, m->messages_capacity,
                   (message){l.id, l.at_us, .from = (uint8_t)from, .to = (uint8_t)to,
                             .is_request = is_request});
    }
    /* A killed server records no crash, so it is taken to have stopped after its last line. */
    if (kind == SIM_EVENT_RESTART && before && before->kind != SIM_EVENT_CRASH)
        SIM_APPEND(
            s->lines, s->n, s->capacity,
            (line){NULL, before->at_us, 0, before->number, before->file, SIM_EVENT_CRASH});
    SIM_APPEND(s->lines, s->n, s->capacity, l);
    return true;
}

/* Each start of a server writes one. */
static bool read_header(merge *m, sim_json *header, const line *l, server **s)
{
    const trace *t = m->reader->t;
    const sim_json *name = trace_take(header, "node"), *nodes = sim_json_get(header, "nodes");
    if (!name)
        return refuse(m,
                      "for example: {\"format\":\"" TRACE_FORMAT
                      "\",\"node\":\"a\",\"nodes\":[\"a\",\"b\",\"c\"]}",
                      "the header does not say whose recording this is: 'node' is missing");
    if (!m->n) { /* the first one begins the result */
        put_json(m->o, header);
        if (!end_line(m, "\n"))
            return false;
        m->n = t->header.nodes_n;
        m->at = sim_alloc(m->n * sizeof *m->at);
        return parse(m, l, &header) && read_header(m, header, l, s);
    }
    uint32_t same = 0;
    for (const sim_json *v = nodes->first; v; v = v->next)
        same += trace_node_of(t, v->text) == (int)same;
    if (same != m->n || nodes->n != m->n)
        return refuse(m, "they are no parts of one run",
                      "the nodes are not those of the first recording");
    const int node = trace_node_of(t, name->text);
    if (node < 0)
        return refuse(m, "", "'node' is none of 'nodes'");
    *s = &m->at[node];
    return (*s)->known = true;
}

/* A line that a crash left half written stands at the end, or before the next header. */
static bool read_file(merge *m, uint32_t file)
{
    server *s = NULL;
    line l = {.file = file & 0xFFFFFF}, broken = {0};
    for (size_t at = 0; at < m->files[file].len; at += length_of(m, &l) + 1) {
        sim_json *object;
        l.text = m->files[file].bytes + at;
        l.number++;
        const bool parsed = parse(m, &l, &object);
        if (parsed && !object)
            continue;
        const bool is_header = parsed && sim_json_get(object, "format")->name &&
                               !sim_json_get(object, "kind")->name;
        if (broken.text && !is_header)
            return parse(m, &broken, &object); /* fails again, with its diagnostic */
        broken = parsed ? (line){0} : l;
        m->result->cut += !parsed;
        if (parsed && !is_header && !s)
            return refuse(m, "", "a recording begins with its header");
        if (!(!parsed     ? m->reader->incomplete
              : is_header ? read_header(m, object, &l, &s)
                          : read_event(m, s, object, l)))
            return false;
    }
    return true;
}

static bool all_are_here(merge *m)
{
    const trace_header *h = &m->reader->t->header;
    m->reader->line = 0;
    if (!m->n)
        return trace_refuse(m->reader, "", "the file is empty");
    for (uint32_t i = 0; i < m->n; i++)
        if (!m->at[i].known)
            return trace_refuse(
                m->reader, "what is in its log counts for majorities, and cannot be guessed",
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
    return has_id(l->kind) && m->messages_n
               ? bsearch(&wanted, m->messages, m->messages_n, sizeof wanted, by_id)
               : NULL;
}

static bool sort_messages(merge *m)
{
    SIM_SORT(m->messages, m->messages_n, by_id);
    for (size_t i = 1; i < m->messages_n; i++)
        if (!m->messages[i].is_request && m->messages[i].id == m->messages[i - 1].id)
            return trace_refuse(m->reader, "begin with a random number, and count from there",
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
        x->delivered = true;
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

static void put_number(merge *m, const char *before, uint64_t number)
{
    trace_out_put(m->o, before);
    trace_out_u64(m->o, number);
}

static void put_text(merge *m, const char *before, const char *text)
{
    trace_out_put(m->o, before);
    trace_out_json_text(m->o, text);
}

/* x: the event's message or request, or NULL. */
static void begin_event(merge *m, uint32_t node, sim_event_kind kind, uint64_t cause,
                        const message *x)
{
    put_number(m, "{\"seq\":", ++m->seq);
    put_number(m, ",\"at_us\":", m->at_us);
    put_number(m, ",\"cause\":", cause);
    put_text(m, ",\"kind\":", sim_event_kind_name(kind));
    put_text(m, ",\"node\":", m->reader->t->header.nodes[node]);
    if (x)
        put_number(m, ",\"id\":", x->number);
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
    begin_event(m, x->to, SIM_EVENT_DROP, x->seq, x);
    put_text(m, ",\"reason\":", down ? "crashed" : "lossy");
    return end_line(m, "}\n");
}

/* It arrives once more. */
static bool write_duplicate(merge *m, message *x)
{
    m->result->doubled++;
    begin_event(m, x->from, SIM_EVENT_DUPLICATE, x->seq, x);
    put_number(m, ",\"copy\":", x->number = ++m->sent);
    x->seq = m->seq;
    return end_line(m, "}\n");
}

static bool is_input(sim_event_kind kind)
{
    return kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_TIMER || kind == SIM_EVENT_REQUEST ||
           kind == SIM_EVENT_RESTART || kind == SIM_EVENT_CRASH;
}

/* The server's own fields, but for the numbers that only the whole recording can give. Unless
 * the line names its origin, that is the server's clock and the line itself. */
static void put_own(merge *m, const line *l, bool renumbered)
{
    static const char *const replaced[] = {"id", "seq", "cause", "causes", "kind", "node"};
    sim_json *event;
    parse(m, l, &event);
    const sim_json *at = trace_take(event, "at_us");
    for (size_t i = !renumbered; i < sizeof replaced / sizeof *replaced; i++)
        trace_take(event, replaced[i]);
    for (const sim_json *v = event->first; v; v = v->next) {
        trace_out_char(m->o, ',');
        put_json(m->o, v);
    }
    if (at && !trace_take(event, "wall_us"))
        put_number(m, ",\"wall_us\":", at->number);
    if (trace_take(event, "source"))
        return;
    const char *path = sim_file_name(trace_or_empty(m->files[l->file].path));
    trace_out_put(m->o, ",\"source\":\"");
    trace_out_json_inside(m->o, path, strlen(path));
    put_number(m, ":", l->number);
    trace_out_char(m->o, '"');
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
    if (l->kind == SIM_EVENT_SEND) {
        x->seq = m->seq + 1;
        x->number = ++m->sent;
    } else if (l->kind == SIM_EVENT_REQUEST && !x->number) { /* else it is sent once more */
        x->number = ++m->requests;
    }
    begin_event(m, (uint32_t)(s - m->at), l->kind, cause, x);
    if (l->text)
        put_own(m, l, x != NULL);
    if (is_input(l->kind))
        s->input = m->seq;
    return end_line(m, "}\n") &&
           (l->kind != SIM_EVENT_SEND || x->delivered || write_drop(m, x));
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

static void keep_nothing(void *self, const trace *t, const trace_record *record)
{
    (void)self, (void)t, (void)record;
}

bool trace_merge(const merge_file *files, uint32_t n, trace_sink out, merge_result *result)
{
    *result = (merge_result){0};
    merge m = {trace_reader_new(keep_nothing, NULL, &result->error), files, result, .out = out};
    m.o = trace_out_new(trace_text_sink(&m.text));
    bool good = true;
    for (uint32_t i = 0; i < n; i++)
        m.bytes += files[i].len;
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
    trace_out_free(m.o);
    sim_text_free(&m.text);
    m.reader->failed = !good;
    trace_free(trace_reader_finish(m.reader));
    return good;
}
