/* bare_trace.c - see bare_trace.h. */
#include "traces/conduct/bare_trace.h"
#include "sim/base/lower_bound.h"
#include "traces/model/data.h"
#include "traces/model/message_fields.h"

#include <assert.h>

#define ROUTINE(NAME)                                                                          \
    [SIM_VERB_##NAME] = &(const sim_event_data)                                                \
    {                                                                                          \
        .command = {.head.text = "", .verb = "", .verb_id = SIM_VERB_##NAME }                  \
    }
/* The values of each routine command, which all its events share. */
static const sim_event_data *const routine_commands[SIM_VERB_COUNT] = {
    ROUTINE(ADVANCE),   ROUTINE(AWAIT),     ROUTINE(DELIVER), ROUTINE(DROP),
    ROUTINE(DUPLICATE), ROUTINE(HEARTBEAT), ROUTINE(NEVER),   ROUTINE(PROPOSE),
    ROUTINE(READ),      ROUTINE(REQUEST),   ROUTINE(RETRY),   ROUTINE(SETTLE),
    ROUTINE(SNAPSHOT),  ROUTINE(TIMEOUT),
};

/* Whether the command only moves the cluster, so that the rules read just its verb. */
static bool is_routine_verb(sim_verb verb)
{
    return routine_commands[verb] != NULL;
}

bool bare_trace_is_routine(sim_event_kind kind, const sim_event_data *as)
{
    if (kind == SIM_EVENT_COMMAND)
        return is_routine_verb(as->command.verb_id);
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

typedef struct bare_message {
    trace_envelope envelope;
    trace_fields fields;
} bare_message;

/* A message while its engine describes it.  Its only own fields are those with yes or no. */
typedef struct description {
    trace *t;
    trace_fields *fields;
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
    trace_fields *f = d->fields;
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

static bare_message *add_message(trace *t, uint64_t id)
{
    static const bare_message empty; /* copying it is faster than clearing one */
    bare_message *added = copy(t, &empty, sizeof empty);
    added->envelope.fields = &added->fields;
    added->envelope.send = t->events_n;
    trace_add_envelope(t, id, &added->envelope);
    return added;
}

static void add_sent_message(trace *t, const sim_engine *engine, const sim_event *send)
{
    const sim_message *message = send->as.message.message;
    bare_message *added = add_message(t, send->as.message.id);
    description d = {.t = t, .fields = &added->fields};
    sim_message_describe(engine, message, take_field, &d);
    trace_envelope *m = &added->envelope;
    m->head = *message;
    m->type = engine->types[message->type].name;
    m->own = d.answers;
    m->own_n = d.answers_n;
    m->claim = trace_classify(m);
    m->own = NULL;
    m->own_n = 0;
    if (m->reply) {
        added->fields.prev = (sim_entry_id){0};
        added->fields.has_prev = false;
    }
    trace_fields_complete(m, &added->fields);
}

static void copy_message(trace *t, const trace_event *send)
{
    bare_message *added = add_message(t, send->as->message.id);
    trace_fields *f = &added->fields;
    *f = trace_event_fields(send);
    f->terms = copy(t, f->terms, f->entries_n * sizeof *f->terms);
    added->envelope = *trace_envelope_of(send);
    added->envelope.fields = f;
    added->envelope.send = t->events_n;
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

/* Such as `crash n2` or `add n4 as c`: the trace has only its text, verb, nodes and request. */
static bool is_plain_command(const sim_event_data *as)
{
    return !as->command.head.op && !as->command.head.links && !as->command.head.nodes &&
           !as->command.messages && !as->command.awaited.subject && !as->command.name &&
           !as->command.loss && !as->command.latency && !as->command.options &&
           !as->command.load && !as->command.every_us && !as->command.ends_load;
}

static const char *copy_text(trace *t, const char *text)
{
    return text ? sim_arena_string(&t->arena, text) : NULL;
}

/* Whether bare_values() can copy it, which is much faster than trace_add(). */
static bool is_simple(const sim_event *e)
{
    if (e->kind == SIM_EVENT_NOTE)
        return !e->node && e->as.text.skipped;
    if (e->kind == SIM_EVENT_COMMAND && is_plain_command(&e->as))
        return true;
    if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_VOTE ||
        e->kind == SIM_EVENT_TRUNCATE)
        return e->cause && !(e->state.changed & SIM_STATE_CONFIG);
    return bare_trace_is_routine(e->kind, &e->as);
}

/* The values of such an event, with no pointer that leads out of the trace. */
static const sim_event_data *bare_values(trace *t, const sim_event *e)
{
    static const sim_event_data unread = {0}, passed = {.expect.passed = true},
                                skipped = {.text = {.text = "", .skipped = true}};
    if (e->kind == SIM_EVENT_NOTE)
        return &skipped;
    if (e->kind == SIM_EVENT_APPLY || e->kind == SIM_EVENT_CLIENT)
        return &unread;
    if (e->kind == SIM_EVENT_EXPECT)
        return &passed;
    if (e->kind == SIM_EVENT_COMMAND && routine_commands[e->as.command.verb_id])
        return routine_commands[e->as.command.verb_id];
    const size_t bytes = sim_event_table[e->kind].bytes;
    if (e->kind == SIM_EVENT_COMMAND) {
        sim_event_data *as = sim_arena_take(&t->arena, bytes);
        as->command.verb_id = e->as.command.verb_id;
        as->command.head.text = copy_text(t, e->as.command.head.text);
        as->command.verb = copy_text(t, e->as.command.verb);
        as->command.on = copy_text(t, e->as.command.on);
        as->command.request = copy_text(t, e->as.command.request);
        return as;
    }
    sim_event_data *as = copy(t, &e->as, bytes);
    if (sim_event_is_message(e->kind)) {
        const trace_envelope *m = trace_find_envelope(t, as->message.id);
        assert(m);
        as->message.message = &m->head;
        as->message.ignored = e->kind == SIM_EVENT_DELIVER ? blank(as->message.ignored) : NULL;
        as->message.why = e->kind == SIM_EVENT_SEND ? blank(as->message.why) : NULL;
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
    } else if (e->kind == SIM_EVENT_ROLE) {
        as->role.why = blank(as->role.why);
        as->role.causes = NULL;
        as->role.causes_n = 0;
    } else if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE) {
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
    if (!is_simple(e)) {
        trace_record record = {.is = *e, .file_line = file_line};
        record.is.seq = seq;
        record.is.cause = cause;
        trace_add(t, &record, /*keep=*/true);
        return;
    }
    const sim_event_data *as = bare_values(t, e);
    sim_state *delta = e->state.changed ? copy(t, &e->state, sizeof *delta) : NULL;
    if (delta) {
        if (!(delta->changed & SIM_STATE_TERM)) /* the rules read it without asking */
            delta->term = 0;
        delta->config_text = "";
    }
    /* With every member named, the compiler need not clear the event first. */
    *trace_new_event(t) = (trace_event){.seq = seq,
                                        .at_us = e->at,
                                        .cause = cause,
                                        .section = e->section,
                                        .line = e->line,
                                        .kind = e->kind,
                                        .node = t->names[e->node],
                                        .values = NULL,
                                        .values_n = 0,
                                        .state = NULL,
                                        .state_n = 0,
                                        .file_line = file_line,
                                        .node_id = e->node,
                                        .unknown = 0,
                                        .as = as,
                                        .delta = delta ? delta : &unchanged,
                                        .origin = NULL,
                                        .library = NULL};
}

trace *bare_trace_new(const trace_header *header)
{
    enum { USUAL_EVENTS = 4000 };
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
    if (e->kind == SIM_EVENT_SEND)
        copy_message(t, e);
    sim_event event = trace_sim_event(e);
    event.seq = bare_trace_run_seq(e);
    event.cause = e->cause ? bare_trace_run_seq(&from->events[e->cause - 1]) : 0;
    add_event(t, &event);
    if (e->library)
        bare_trace_add_reports(t, event.seq, e->library->reports, strlen(e->library->reports));
}
