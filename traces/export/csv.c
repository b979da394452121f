/* csv.c - a trace as a table for spreadsheets and pandas: one row an event, and
 * then every node as it stands right after the event.
 *
 * Columns: seq, at_us, section, line, cause, kind, node; of an event about a message its
 * id, from, to, type and message_term; detail, which is the message's own fields or what
 * the event says in words; then for each node its role, term, commit, applied, last_index,
 * last_term, leader, vote, reachable and crashed, with its name before.
 *
 * reachable is yes when the node and a majority of the cluster, itself counted, have no cut
 * link between them in either direction.  It is about links: a node that is down says so
 * under crashed. */
#include "sim/base/escape.h"
#include "traces/model/data.h"
#include "traces/out.h"
#include "traces/shorthand.h"

static void put_text_cell(trace_out *o, const char *s)
{
    trace_out_char(o, ',');
    trace_out_csv(o, s, strlen(s));
}

static void put_number_cell(trace_out *o, uint64_t v)
{
    trace_out_char(o, ',');
    trace_out_u64(o, v);
}

/* ---- the header ------------------------------------------------------------------------ */

static void put_heads(trace_out *o, const trace *t, const char *first)
{
    static const char *const event[] = {"at_us", "section", "line",         "cause",
                                        "kind",  "node",    "id",           "from",
                                        "to",    "type",    "message_term", "detail"};
    static const char *const node[] = {"role",       "term",      "commit", "applied",
                                       "last_index", "last_term", "leader", "vote",
                                       "reachable",  "crashed"};
    sim_text head = {0};
    trace_out_put(o, first);
    for (size_t i = 0; i < sizeof event / sizeof *event; i++)
        put_text_cell(o, event[i]);
    for (uint32_t n = 0; n < t->header.nodes_n; n++) {
        for (size_t i = 0; i < sizeof node / sizeof *node; i++) {
            sim_text_clear(&head);
            sim_text_format(&head, "%s_%s", t->header.nodes[n], node[i]);
            put_text_cell(o, head.at);
        }
    }
    trace_out_char(o, '\n');
    sim_text_free(&head);
}

/* ---- one event -------------------------------------------------------------------------- */

static void detail_value(sim_text *out, const trace_value *v)
{
    if (out->len)
        sim_text_put(out, "; ");
    sim_text_put(out, v->name);
    sim_text_char(out, ' ');
    if (v->kind == TRACE_NUMBER)
        sim_text_u64(out, v->number);
    else if (v->kind == TRACE_TEXT)
        sim_text_put(out, v->text);
    for (uint32_t i = 0; v->kind == TRACE_TEXTS && i < v->n; i++) {
        sim_text_put(out, i ? ", " : "");
        sim_text_put(out, v->texts[i]);
    }
}

typedef struct detail {
    const trace *t;
    sim_text *out;
} detail;

static void detail_field(void *self, const sim_field *field)
{
    const detail *d = self;
    detail_value(d->out, &(trace_value){field->name, TRACE_TEXT, .text = ""});
    trace_field_print(d->t, field, 0, d->out);
}

/* The values that have no column go into out. */
static void put_message_cells(trace_out *o, const trace *t, const trace_event *e, sim_text *out)
{
    const trace_envelope *m = trace_envelope_of(e);
    const sim_event event = trace_sim_event(e);
    put_number_cell(o, e->as->message.id);
    put_text_cell(o, t->names[m->head.from]);
    put_text_cell(o, t->names[m->head.to]);
    put_text_cell(o, m->type);
    trace_out_char(o, ',');
    if (!m->term_unknown)
        trace_out_u64(o, m->head.term);
    for (uint32_t i = 0; e->kind == SIM_EVENT_SEND && i < m->own_n; i++)
        detail_value(out, &m->own[i]);
    for (const sim_event_value *row = sim_event_values(e->kind) + 1; row->name; row++)
        if (!row->in_message && (t->foreign || !(row->flags & SIM_VALUE_EXTRA)))
            trace_describe(&event, row, detail_field, &(detail){t, out});
}

static void put_event_cells(trace_out *o, const trace *t, const trace_event *e,
                            sim_text *scratch)
{
    trace_out_u64(o, e->seq);
    put_number_cell(o, e->at_us);
    put_number_cell(o, e->section);
    put_number_cell(o, e->line);
    put_number_cell(o, e->cause);
    put_text_cell(o, sim_event_kind_name(e->kind));
    put_text_cell(o, e->node);
    sim_text_clear(scratch);
    if (sim_event_is_message(e->kind)) {
        put_message_cells(o, t, e, scratch);
    } else {
        trace_out_put(o, ",,,,,");
        trace_event_words(t, e, scratch);
    }
    trace_out_char(o, ',');
    trace_out_csv(o, scratch->len ? scratch->at : "", scratch->len);
}

/* ---- the nodes --------------------------------------------------------------------------- */

static bool is_reachable(const trace_node *nodes, uint32_t n, uint32_t i)
{
    uint32_t with = 1;
    for (uint32_t k = 0; k < n; k++) {
        with += k != i && !sim_has(nodes[i].cut_to, (sim_id)(k + 1)) &&
                !sim_has(nodes[k].cut_to, (sim_id)(i + 1));
    }
    return with > n / 2;
}

static void add_word(sim_text *out, const char *s)
{
    sim_text_char(out, ',');
    sim_escape_csv(out, s, strlen(s));
}

static void add_number(sim_text *out, uint64_t v, bool unknown)
{
    sim_text_char(out, ',');
    if (!unknown)
        sim_text_u64(out, v);
}

static void node_cells(const trace_node *nodes, uint32_t count, uint32_t i, sim_text *out)
{
    const trace_node *n = &nodes[i];
    sim_text_clear(out);
    add_word(out, n->role);
    add_number(out, n->term, n->unknown & SIM_STATE_TERM);
    add_number(out, n->commit, n->unknown & SIM_STATE_COMMIT);
    add_number(out, n->applied, n->unknown & SIM_STATE_APPLIED);
    add_number(out, n->last.index, n->unknown & SIM_STATE_LAST);
    add_number(out, n->last.term, n->unknown & SIM_STATE_LAST);
    add_word(out, n->leader);
    add_word(out, n->vote);
    add_word(out, is_reachable(nodes, count, i) ? "yes" : "no");
    add_word(out, n->crashed ? "yes" : "no");
}

/* The digest leaves out what happens to messages on their way. */
static bool write_table(const trace *t, trace_sink sink, bool digest)
{
    trace_out *o = trace_out_new(sink);
    trace_model *m = trace_model_new(t);
    sim_text scratch = {0};
    sim_text cells[SIM_NODES_MAX] = {{0}}; /* of each node, kept from row to row */
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    put_heads(o, t, digest ? "original_seq" : "seq");
    for (uint64_t i = 0; i < t->events_n && !o->failed; i++) {
        const trace_event *e = &t->events[i];
        (void)trace_model_step(m);
        const bool links = e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL;
        for (uint32_t k = 0; k < n; k++)
            if (!i || links ||
                (k + 1 == e->node_id && (e->delta->changed || !sim_event_is_message(e->kind))))
                node_cells(nodes, n, k, &cells[k]);
        if (digest && e->kind >= SIM_EVENT_DROP && e->kind <= SIM_EVENT_HOLD)
            continue;
        put_event_cells(o, t, e, &scratch);
        for (uint32_t k = 0; k < n; k++)
            trace_out_bytes(o, cells[k].at, cells[k].len);
        trace_out_char(o, '\n');
    }
    bool fine = trace_out_flush(o);
    sim_text_free(&scratch);
    while (n)
        sim_text_free(&cells[--n]);
    trace_model_free(m);
    trace_out_free(o);
    return fine;
}

bool trace_export_csv(const trace *t, trace_sink sink)
{
    return write_table(t, sink, false);
}

bool trace_export_digest_csv(const trace *t, trace_sink sink)
{
    return write_table(t, sink, true);
}
