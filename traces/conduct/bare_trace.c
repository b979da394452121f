/* bare_trace.c - see bare_trace.h. */
#include "traces/conduct/bare_trace.h"
#include "sim/base/compare.h"
#include "sim/base/hints.h"
#include "sim/base/lower_bound.h"
#include "sim/message_values.h"
#include "traces/model/data.h"
#include "traces/model/message_claims.h"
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

/* ---- memory ------------------------------------------------------------------------------ */

SIM_NOINLINE static void make_room(bare_trace *b, size_t bytes)
{
    enum { ROOM_BYTES = 4000 }; /* it is used up while it is still in the processor's cache */
    b->room_bytes = (size_t)sim_max(bytes, ROOM_BYTES);
    b->room = sim_arena_take(&b->t->arena, b->room_bytes);
}

/* Cleared memory.  Most events need several small pieces, and this takes them without a call.
 */
static inline void *take(bare_trace *b, size_t bytes)
{
    const size_t unit = alignof(sim_event_data);
    const size_t padded = (bytes + unit - 1) / unit * unit;
    if (padded > b->room_bytes)
        make_room(b, padded);
    void *piece = b->room;
    b->room += padded;
    b->room_bytes -= padded;
    return piece;
}

static inline void *copy(bare_trace *b, const void *from, size_t bytes)
{
    return memcpy(take(b, bytes), from, bytes);
}

/* ---- messages ---------------------------------------------------------------------------- */

typedef struct bare_message {
    trace_envelope envelope;
    trace_fields fields;
} bare_message;

/* What the rules take from a value of a message. */
typedef enum meaning {
    MEANS_NOTHING,
    MEANS_COMMIT,
    MEANS_MATCH,
    MEANS_ROUND,
    MEANS_REFUSED_PREV,
    MEANS_PREV,
    MEANS_LAST,
    MEANS_ENTRIES,
    MEANS_ANSWER,
} meaning;

/* All that follows from the names in a type of message, so that these are read once in a run.
 */
typedef struct message_form {
    trace_envelope envelope; /* with its type and its kind */
    uint32_t n;
    struct meant_value {
        const sim_message_value *value;
        meaning meaning;
    } at[];
} message_form;

static meaning meaning_of(const sim_message_value *v, const trace_envelope *m)
{
    static const struct {
        const char *name;
        sim_value_kind kind;
        meaning meaning;
    } rows[] = {
        {"commit", SIM_VALUE_NUMBER, MEANS_COMMIT},
        {"match", SIM_VALUE_NUMBER, MEANS_MATCH},
        {"round", SIM_VALUE_NUMBER, MEANS_ROUND},
        {"prev", SIM_VALUE_NUMBER, MEANS_REFUSED_PREV},
        {"prev", SIM_VALUE_POINT, MEANS_PREV},
        {"last", SIM_VALUE_POINT, MEANS_LAST},
        {"entries", SIM_VALUE_ENTRIES, MEANS_ENTRIES},
    };
    const sim_value_kind kind = v->kind == SIM_VALUE_BYTES ? SIM_VALUE_NUMBER : v->kind;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (rows[i].kind == kind && strcmp(rows[i].name, v->name) == 0)
            return rows[i].meaning == MEANS_PREV && m->reply ? MEANS_NOTHING : rows[i].meaning;
    return MEANS_NOTHING;
}

/* Whether a trace takes this yes or no for the answer.  rival: one that it has taken, or NULL.
 */
static bool is_answer(const char *type, const sim_message_value *v,
                      const sim_message_value *rival)
{
    const trace_value own[] = {{v->name, TRACE_TEXT, .text = "yes"},
                               {rival ? rival->name : "", TRACE_TEXT, .text = "no"}};
    trace_envelope example = {.type = type, .own = own, .own_n = 2};
    (void)trace_classify(&example);
    return example.answer == TRACE_YES;
}

SIM_NOINLINE static const message_form *read_form(bare_trace *b, const sim_message_type *type)
{
    size_t values_n = 0;
    while (type->values[values_n].name && type->values[values_n].kind != SIM_VALUE_RAW)
        values_n++;
    message_form *form = take(b, sizeof *form + (values_n * sizeof *form->at));
    form->envelope.type = type->name;
    (void)trace_classify(&form->envelope);
    const sim_message_value *answer = NULL;
    for (const sim_message_value *v = type->values; v < type->values + values_n; v++) {
        const meaning meant = meaning_of(v, &form->envelope);
        if (meant)
            form->at[form->n++] = (struct meant_value){v, meant};
        else if (v->kind == SIM_VALUE_YESNO && is_answer(type->name, v, answer))
            answer = v;
    }
    if (answer)
        form->at[form->n++] = (struct meant_value){answer, MEANS_ANSWER};
    return form;
}

/* A trace has no number from 2^63 on. */
static void take_number(const sim_field *field, uint64_t *number, bool *has_number)
{
    if (field->number > INT64_MAX)
        return;
    *number = field->number;
    *has_number = true;
}

static void take_terms(bare_trace *b, const sim_field *field, trace_fields *f)
{
    uint64_t *terms = take(b, field->n * sizeof *terms);
    for (uint32_t i = 0; i < field->n; i++)
        terms[i] = field->entries[i].term;
    f->terms = terms;
    f->entries_n = field->n;
    f->has_entries = true;
}

static void take_field(bare_trace *b, meaning meant, const sim_field *field, bare_message *out)
{
    trace_fields *f = &out->fields;
    switch (meant) {
    case MEANS_COMMIT:
        take_number(field, &f->commit, &f->has_commit);
        break;
    case MEANS_MATCH:
        take_number(field, &f->match, &f->has_match);
        break;
    case MEANS_ROUND:
        take_number(field, &f->round, &f->has_round);
        break;
    case MEANS_REFUSED_PREV:
        take_number(field, &f->refused_prev, &f->has_refused_prev);
        break;
    case MEANS_PREV:
        f->prev = field->point;
        f->has_prev = true;
        break;
    case MEANS_LAST:
        f->last = field->point;
        f->has_last = true;
        break;
    case MEANS_ENTRIES:
        take_terms(b, field, f);
        break;
    case MEANS_ANSWER:
        out->envelope.answer = field->number ? TRACE_YES : TRACE_NO;
        break;
    case MEANS_NOTHING:
        break;
    }
}

static bare_message *add_message(bare_trace *b, uint64_t id, const trace_envelope *envelope)
{
    bare_message *added = take(b, sizeof *added);
    added->envelope = *envelope;
    added->envelope.fields = &added->fields;
    added->envelope.send = b->t->events_n;
    trace_add_envelope(b->t, id, &added->envelope);
    return added;
}

static const trace_envelope *add_sent_message(bare_trace *b, const sim_event *send)
{
    const sim_message *message = send->as.message.message;
    const sim_message_type *type = &b->engine->types[message->type];
    if (!b->forms[message->type])
        b->forms[message->type] = read_form(b, type);
    const message_form *form = b->forms[message->type];
    bare_message *added = add_message(b, send->as.message.id, &form->envelope);
    for (uint32_t i = 0; i < form->n; i++) {
        sim_field field = {0};
        if (sim_message_read(type, message, form->at[i].value, &field))
            take_field(b, form->at[i].meaning, &field, added);
    }
    trace_envelope *m = &added->envelope;
    m->head = *message;
    m->claim = trace_claim_of(m);
    trace_fields_complete(m, &added->fields);
    return m;
}

static const trace_envelope *copy_message(bare_trace *b, const trace_event *send)
{
    bare_message *added = add_message(b, send->as->message.id, trace_envelope_of(send));
    trace_fields *f = &added->fields;
    *f = trace_event_fields(send);
    if (f->terms)
        f->terms = copy(b, f->terms, f->entries_n * sizeof *f->terms);
    return &added->envelope;
}

/* ---- events ------------------------------------------------------------------------------ */

/* The rules ask of some texts only whether there is one. */
static const char *blank(const char *text)
{
    return text ? "" : NULL;
}

/* The member of the event's kind, which is all that a trace has of its values. */
#define TAKE_VALUES(b, member)    ((sim_event_data *)take(b, sizeof(sim_event_data){0}.member))
#define COPY_VALUES(b, e, member) ((sim_event_data *)copy(b, &(e)->as, sizeof(e)->as.member))

static const sim_event_data *bare_append(bare_trace *b, const sim_event *e)
{
    const uint32_t n = e->as.append.n;
    sim_entry *entries = take(b, n * sizeof *entries);
    const char **texts = take(b, n * sizeof *texts);
    for (uint32_t i = 0; i < n; i++) {
        entries[i].term = e->as.append.entries[i].term;
        entries[i].kind = e->as.append.entries[i].kind;
        texts[i] = sim_entry_kind_name((sim_entry_kind)entries[i].kind);
    }
    sim_event_data *as = TAKE_VALUES(b, append);
    as->append.index = e->as.append.index;
    as->append.entries = entries;
    as->append.texts = texts;
    as->append.n = n;
    return as;
}

/* sent: the message, if the event is its send. */
static const sim_event_data *bare_message_values(bare_trace *b, const sim_event *e,
                                                 const trace_envelope *sent)
{
    const trace_envelope *m = sent ? sent : trace_find_envelope(b->t, e->as.message.id);
    assert(m);
    sim_event_data *as = COPY_VALUES(b, e, message);
    as->message.message = &m->head;
    as->message.ignored = e->kind == SIM_EVENT_DELIVER ? blank(e->as.message.ignored) : NULL;
    as->message.why = e->kind == SIM_EVENT_SEND ? blank(e->as.message.why) : NULL;
    as->message.rule = 0; /* thinning renumbers the events */
    if (e->kind == SIM_EVENT_DUPLICATE)
        trace_add_envelope(b->t, as->message.copy, m);
    return as;
}

/* Such as `crash n2` or `add n4 as c`: the trace has only its text, verb, nodes and request. */
static bool is_plain_command(const sim_event_data *as)
{
    return !as->command.head.op && !as->command.head.links && !as->command.head.nodes &&
           !as->command.messages && !as->command.awaited.subject && !as->command.name &&
           !as->command.loss && !as->command.latency && !as->command.options &&
           !as->command.load && !as->command.every_us && !as->command.ends_load;
}

static const char *copy_text(bare_trace *b, const char *text)
{
    return text ? copy(b, text, strlen(text) + 1) : NULL;
}

static const sim_event_data *bare_command(bare_trace *b, const sim_event *e)
{
    if (is_routine_verb(e->as.command.verb_id))
        return routine_commands[e->as.command.verb_id];
    if (!is_plain_command(&e->as))
        return NULL;
    sim_event_data *as = TAKE_VALUES(b, command);
    as->command.verb_id = e->as.command.verb_id;
    as->command.head.text = copy_text(b, e->as.command.head.text);
    as->command.verb = copy_text(b, e->as.command.verb);
    as->command.on = copy_text(b, e->as.command.on);
    as->command.request = copy_text(b, e->as.command.request);
    return as;
}

/* A change of role, term, vote or log that is no preset, and brings no members. */
static bool is_plain_change(const sim_event *e)
{
    return (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_TERM ||
            e->kind == SIM_EVENT_VOTE || e->kind == SIM_EVENT_TRUNCATE) &&
           e->cause && !(e->state.changed & SIM_STATE_CONFIG);
}

/* The event's values, with no pointer that leads out of the trace.  NULL if they are of a rare
 * sort, which is left to the much slower trace_add(). */
static const sim_event_data *bare_values(bare_trace *b, const sim_event *e,
                                         const trace_envelope *sent)
{
    static const sim_event_data unread = {0}, passed = {.expect.passed = true},
                                skipped = {.text = {.text = "", .skipped = true}};
    if (sim_event_is_message(e->kind))
        return bare_message_values(b, e, sent);
    if (e->kind == SIM_EVENT_COMMAND)
        return bare_command(b, e);
    if (e->kind == SIM_EVENT_NOTE)
        return !e->node && e->as.text.skipped ? &skipped : NULL;
    if (!bare_trace_is_routine(e->kind, &e->as) && !is_plain_change(e))
        return NULL;
    if (e->kind == SIM_EVENT_DISK) {
        sim_event_data *as = COPY_VALUES(b, e, disk);
        as->disk.file = blank(e->as.disk.file);
        return as;
    }
    if (e->kind == SIM_EVENT_APPEND)
        return bare_append(b, e);
    if (e->kind == SIM_EVENT_APPLY || e->kind == SIM_EVENT_CLIENT)
        return &unread;
    if (e->kind == SIM_EVENT_EXPECT)
        return &passed;
    sim_event_data *as = copy(b, &e->as, sim_event_table[e->kind].bytes);
    if (e->kind == SIM_EVENT_TIMER) {
        as->timer.ignored = blank(as->timer.ignored);
    } else if (e->kind == SIM_EVENT_COMMIT) {
        as->range.causes = NULL;
        as->range.causes_n = 0;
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

SIM_NOINLINE static void add_rare_event(trace *t, const sim_event *e, uint64_t cause)
{
    trace_record record = {.is = *e, .file_line = (uint32_t)(e->seq + 1)};
    record.is.seq = t->events_n + 1;
    record.is.cause = cause;
    trace_add(t, &record, /*keep=*/true);
}

/* `e` has the numbers of the run.  sent: its message, if it is a send. */
static void add_event(bare_trace *b, const sim_event *e, const trace_envelope *sent)
{
    static const sim_state unchanged;
    trace *t = b->t;
    const uint64_t seq = t->events_n + 1;
    const uint64_t cause = seq == e->seq ? e->cause : seq_of(t, e->cause);
    const sim_event_data *as = bare_values(b, e, sent);
    if (!as) {
        add_rare_event(t, e, cause);
        return;
    }
    sim_state *delta = e->state.changed ? copy(b, &e->state, sizeof *delta) : NULL;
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
                                        .file_line = (uint32_t)(e->seq + 1),
                                        .node_id = e->node,
                                        .unknown = 0,
                                        .as = as,
                                        .delta = delta ? delta : &unchanged,
                                        .origin = NULL,
                                        .library = NULL};
}

bare_trace bare_trace_new(const sim_engine *engine, const trace_header *header, trace *used)
{
    enum { USUAL_EVENTS = 4000 };
    bare_trace b = {.t = used ? trace_renew(used) : trace_new(), .engine = engine};
    trace_reserve_events(b.t, USUAL_EVENTS);
    trace_set_header(b.t, header);
    make_room(&b, 0);
    b.forms = take(&b, engine->type_count * sizeof(message_form *));
    return b;
}

void bare_trace_add(bare_trace *b, const sim_event *e)
{
    const trace_envelope *sent = NULL;
    if (e->kind == SIM_EVENT_SEND)
        sent = add_sent_message(b, e);
    add_event(b, e, sent);
}

void bare_trace_add_reports(bare_trace *b, uint64_t run_seq, const char *text, size_t len)
{
    trace *t = b->t;
    assert(run_seq && t->events_n);
    trace_event *e = &t->events[seq_of(t, run_seq) - 1];
    sim_text all = sim_text_of(e->library ? e->library->reports : "");
    sim_text_add(&all, text, len);
    const trace_library_text kept = {.reports = sim_arena_keep(&t->arena, &all)};
    e->library = copy(b, &kept, sizeof kept);
}

void bare_trace_copy(bare_trace *b, const trace *from, const trace_event *e)
{
    const trace_envelope *sent = NULL;
    if (e->kind == SIM_EVENT_SEND)
        sent = copy_message(b, e);
    sim_event event = trace_sim_event(e);
    event.seq = bare_trace_run_seq(e);
    event.cause = e->cause ? bare_trace_run_seq(&from->events[e->cause - 1]) : 0;
    add_event(b, &event, sent);
    if (e->library)
        bare_trace_add_reports(b, event.seq, e->library->reports, strlen(e->library->reports));
}
