/* bare_trace.c - see bare_trace.h. */
#include "traces/conduct/bare_trace.h"
#include "sim/base/lower_bound.h"
#include "traces/model/data.h"
#include "traces/model/message_fields.h"

#include <assert.h>

bool bare_trace_is_routine_verb(sim_verb verb)
{
    static const bool is_routine[SIM_VERB_COUNT] = {
        [SIM_VERB_ADVANCE] = true,  [SIM_VERB_AWAIT] = true,     [SIM_VERB_DELIVER] = true,
        [SIM_VERB_DROP] = true,     [SIM_VERB_DUPLICATE] = true, [SIM_VERB_HEARTBEAT] = true,
        [SIM_VERB_NEVER] = true,    [SIM_VERB_PROPOSE] = true,   [SIM_VERB_READ] = true,
        [SIM_VERB_REQUEST] = true,  [SIM_VERB_RETRY] = true,     [SIM_VERB_SETTLE] = true,
        [SIM_VERB_SNAPSHOT] = true, [SIM_VERB_TIMEOUT] = true,
    };
    return is_routine[verb];
}

bool bare_trace_is_routine(sim_event_kind kind, const sim_event_data *as)
{
    if (kind == SIM_EVENT_COMMAND)
        return bare_trace_is_routine_verb(as->command.verb_id);
    if (kind == SIM_EVENT_DISK)
        return as->disk.op_id == SIM_DISK_OP_SUBMITTED ||
               as->disk.op_id == SIM_DISK_OP_DURABLE || as->disk.op_id == SIM_DISK_OP_NOTIFIED;
    if (kind == SIM_EVENT_SNAPSHOT)
        return as->snapshot.op_id == SIM_SNAPSHOT_OP_TAKEN;
    return sim_event_is_message(kind) || kind == SIM_EVENT_TIMER || kind == SIM_EVENT_APPEND ||
           kind == SIM_EVENT_COMMIT || kind == SIM_EVENT_APPLY || kind == SIM_EVENT_REQUEST ||
           kind == SIM_EVENT_RESPONSE || kind == SIM_EVENT_CLIENT || kind == SIM_EVENT_EXPECT;
}

static void *copy(trace *t, const void *from, size_t bytes)
{
    return sim_arena_text(&t->arena, from, bytes);
}

/* ---- messages ---------------------------------------------------------------------------- */

enum { ANSWERS_MAX = 4 };

/* A message while its engine describes it.  Its only own fields are those with yes or no. */
typedef struct description {
    trace *t;
    trace_fields fields;
    trace_value answers[ANSWERS_MAX];
    uint32_t answers_n;
} description;

static bool is_named(const sim_field *field, const char *name)
{
    return *field->name == *name && strcmp(field->name, name) == 0;
}

static void take_number(trace_fields *f, const sim_field *field)
{
    if (is_named(field, "commit")) {
        f->commit = field->number;
        f->has_commit = true;
    } else if (is_named(field, "match")) {
        f->match = field->number;
        f->has_match = true;
    } else if (is_named(field, "round")) {
        f->round = field->number;
        f->has_round = true;
    } else if (is_named(field, "prev")) {
        f->refused_prev = field->number;
        f->has_refused_prev = true;
    }
}

static void take_field(void *self, const sim_field *field)
{
    description *d = self;
    trace_fields *f = &d->fields;
    if (field->kind == SIM_FIELD_NUMBER && field->number <= INT64_MAX) {
        take_number(f, field);
    } else if (field->kind == SIM_FIELD_POINT && is_named(field, "prev")) {
        f->prev = field->point;
        f->has_prev = true;
    } else if (field->kind == SIM_FIELD_POINT && is_named(field, "last")) {
        f->last = field->point;
        f->has_last = true;
    } else if (field->kind == SIM_FIELD_ENTRIES && is_named(field, "entries")) {
        uint64_t *terms =
            field->n ? sim_arena_take(&d->t->arena, field->n * sizeof *terms) : NULL;
        for (uint32_t i = 0; i < field->n; i++)
            terms[i] = field->entries[i].term;
        f->terms = terms;
        f->entries_n = field->n;
        f->has_entries = true;
    } else if (field->kind == SIM_FIELD_YESNO && d->answers_n < ANSWERS_MAX) {
        d->answers[d->answers_n++] =
            (trace_value){field->name, TRACE_TEXT, .text = field->number ? "yes" : "no"};
    }
}

static void add_envelope(trace *t, uint64_t id, trace_envelope m, const trace_fields *fields)
{
    m.fields = copy(t, fields, sizeof *fields);
    m.own = NULL;
    m.own_n = 0;
    m.send = t->events_n;
    trace_add_envelope(t, id, copy(t, &m, sizeof m));
}

static void add_sent_message(trace *t, const sim_engine *engine, const sim_event *send)
{
    const sim_message *message = send->as.message.message;
    description d = {.t = t};
    sim_message_describe(engine, message, take_field, &d);
    trace_envelope m = {*message, engine->types[message->type].name, .own = d.answers,
                        .own_n = d.answers_n, .fields = &d.fields};
    m.claim = trace_classify(&m);
    if (m.reply) {
        d.fields.prev = (sim_entry_id){0};
        d.fields.has_prev = false;
    }
    trace_fields_complete(&m, &d.fields);
    add_envelope(t, send->as.message.id, m, &d.fields);
}

/* ---- events ------------------------------------------------------------------------------ */

/* The rules ask of some texts only whether there is one. */
static const char *blank(const char *text)
{
    return text ? "" : NULL;
}

static void strip_entries(trace *t, sim_event_data *as)
{
    const uint32_t n = as->append.n;
    sim_entry *entries = sim_arena_take(&t->arena, n * sizeof *entries);
    const char **texts = sim_arena_take(&t->arena, n * sizeof *texts);
    for (uint32_t i = 0; i < n; i++) {
        entries[i].term = as->append.entries[i].term;
        entries[i].kind = as->append.entries[i].kind;
        texts[i] = sim_entry_kind_name((sim_entry_kind)entries[i].kind);
    }
    as->append.entries = entries;
    as->append.texts = texts;
    as->append.members = NULL;
    as->append.members_n = 0;
}

/* The values of a routine event, with no pointer that leads out of the trace. */
static const sim_event_data *routine_values(trace *t, const sim_event *e)
{
    static const sim_event_data unread = {0}, passed = {.expect.passed = true};
    if (e->kind == SIM_EVENT_APPLY || e->kind == SIM_EVENT_CLIENT)
        return &unread;
    if (e->kind == SIM_EVENT_EXPECT)
        return &passed;
    const size_t bytes = sim_event_table[e->kind].bytes;
    if (e->kind == SIM_EVENT_COMMAND) {
        sim_event_data *as = sim_arena_take(&t->arena, bytes);
        as->command.head.text = as->command.verb = "";
        as->command.verb_id = e->as.command.verb_id;
        return as;
    }
    sim_event_data *as = copy(t, &e->as, bytes);
    if (sim_event_is_message(e->kind)) {
        const trace_envelope *m = trace_find_envelope(t, as->message.id);
        assert(m);
        as->message.message = &m->head;
        as->message.ignored = blank(as->message.ignored);
        as->message.why = blank(as->message.why);
        as->message.rule = 0; /* thinning renumbers the events */
        if (e->kind == SIM_EVENT_DUPLICATE)
            trace_add_envelope(t, as->message.copy, m);
    } else if (e->kind == SIM_EVENT_TIMER) {
        as->timer.ignored = blank(as->timer.ignored);
    } else if (e->kind == SIM_EVENT_APPEND) {
        strip_entries(t, as);
    } else if (e->kind == SIM_EVENT_COMMIT) {
        as->range.causes = NULL;
        as->range.causes_n = 0;
    } else if (e->kind == SIM_EVENT_DISK) {
        as->disk.file = blank(as->disk.file);
    } else if (e->kind == SIM_EVENT_SNAPSHOT) {
        as->snapshot.wrong = NULL;
    } else {
        as->request.name = as->request.command = as->request.answer = "";
        as->request.command_len = as->request.answer_len = 0;
    }
    return as;
}

/* The number in this trace of an event of the run.  The first event of a thinned trace stands
 * for all that it has dropped. */
static uint64_t seq_of(const trace *t, uint64_t run_seq)
{
    if (!run_seq || !t->events_n)
        return 0;
    const uint64_t age = bare_trace_run_seq(&t->events[t->events_n - 1]) - run_seq;
    if (age < t->events_n && bare_trace_run_seq(&t->events[t->events_n - 1 - age]) == run_seq)
        return t->events_n - age;
    size_t i = 0;
    SIM_LOWER_BOUND(i, (size_t)t->events_n, bare_trace_run_seq(&t->events[i]) < run_seq);
    return i < t->events_n && bare_trace_run_seq(&t->events[i]) == run_seq ? i + 1 : 1;
}

/* `e` has the numbers of the run. */
static void add_event(trace *t, const sim_event *e)
{
    static const sim_state unchanged;
    const uint64_t seq = t->events_n + 1;
    const uint64_t cause = seq == e->seq ? e->cause : seq_of(t, e->cause);
    const uint32_t file_line = (uint32_t)(e->seq + 1);
    if (!bare_trace_is_routine(e->kind, &e->as)) {
        trace_record record = {.is = *e, .file_line = file_line};
        record.is.seq = seq;
        record.is.cause = cause;
        trace_add(t, &record, /*keep=*/true);
        return;
    }
    const sim_event_data *as = routine_values(t, e);
    sim_state *delta = e->state.changed ? copy(t, &e->state, sizeof *delta) : NULL;
    if (delta) {
        if (!(delta->changed & SIM_STATE_TERM)) /* the rules read it without asking */
            delta->term = 0;
        delta->config_text = "";
    }
    *trace_new_event(t) = (trace_event){seq,
                                        e->at,
                                        cause,
                                        e->section,
                                        e->line,
                                        e->kind,
                                        t->names[e->node],
                                        .file_line = file_line,
                                        .node_id = e->node,
                                        .as = as,
                                        .delta = delta ? delta : &unchanged};
}

trace *bare_trace_new(const trace_header *header)
{
    enum { USUAL_EVENTS = 1000 };
    trace *t = trace_new();
    trace_reserve_events(t, USUAL_EVENTS);
    trace_set_header(t, header);
    return t;
}

void bare_trace_add(trace *t, const sim_engine *engine, const sim_event *e)
{
    if (e->kind == SIM_EVENT_SEND)
        add_sent_message(t, engine, e);
    add_event(t, e);
}

void bare_trace_add_reports(trace *t, uint64_t run_seq, const char *text, size_t len)
{
    assert(run_seq && t->events_n);
    trace_event *e = &t->events[seq_of(t, run_seq) - 1];
    sim_text all = sim_text_of(e->library ? e->library->reports : "");
    sim_text_add(&all, text, len);
    const trace_library_text kept = {.reports = sim_arena_keep(&t->arena, &all)};
    e->library = copy(t, &kept, sizeof kept);
}

void bare_trace_copy(trace *t, const trace *from, const trace_event *e)
{
    if (e->kind == SIM_EVENT_SEND) {
        trace_fields fields = trace_event_fields(e);
        fields.terms = copy(t, fields.terms, fields.entries_n * sizeof *fields.terms);
        add_envelope(t, e->as->message.id, *trace_envelope_of(e), &fields);
    }
    sim_event event = trace_sim_event(e);
    event.seq = bare_trace_run_seq(e);
    event.cause = e->cause ? bare_trace_run_seq(&from->events[e->cause - 1]) : 0;
    add_event(t, &event);
    if (e->library)
        bare_trace_add_reports(t, event.seq, e->library->reports, strlen(e->library->reports));
}
