/* message_fields.h - the fields of Raft's messages, as numbers and entries.
 *
 *     const trace_fields f = trace_fields_of(trace_envelope_of(send));
 *     if (f.has_range)
 *         printf("it covers the log up to %" PRIu64 "\n", f.end);
 *
 * An engine declares its own fields, and may leave out any of these.  A recording may give one
 * in another form.  In both cases the field counts as absent, and its value is zero. */
#ifndef TRACES_MODEL_MESSAGE_FIELDS_H
#define TRACES_MODEL_MESSAGE_FIELDS_H
#include "traces/trace.h"

typedef struct trace_fields {
    sim_entry_id prev; /* of a request: the entry before those that it carries */
    sim_entry_id last; /* a candidate's last entry, or the end of a snapshot */
    uint64_t commit, match;
    uint64_t taken; /* the bytes of a snapshot that a reply confirms, even with `done no` */
    uint64_t refused_prev; /* of a reply: the index of `prev` in the request that it refuses */
    uint64_t round;        /* of heartbeats; a reply repeats that of its request (thesis 6.4) */
    uint64_t end;          /* the index of the last entry, or of `prev` without entries */
    const char *const *entries; /* each like `2@1 command "add 1"` */
    const uint64_t *terms;      /* of the entries, in place of `entries` in a bare trace */
    uint32_t entries_n;
    bool has_prev, has_last, has_commit, has_match, has_refused_prev, has_round;
    bool has_entries; /* the message lists its entries, even if there are none */
    bool has_range;   /* it has both `prev` and such a list, so `end` is exact */
    bool is_bare;     /* a heartbeat that says nothing about the log */
} trace_fields;

trace_fields trace_fields_read(const trace_envelope *m); /* from its own fields */
static inline trace_fields trace_fields_of(const trace_envelope *m)
{
    return m->fields ? *m->fields : trace_fields_read(m);
}
/* Sets has_range, end and is_bare, which follow from the other members. */
void trace_fields_complete(const trace_envelope *m, trace_fields *f);
static inline trace_fields trace_event_fields(const trace_event *e)
{
    return trace_fields_of(trace_envelope_of(e));
}
/* Whether it is an append that is known to have no entries. */
static inline bool trace_is_empty_append(const trace_envelope *m)
{
    if (m->rpc != TRACE_RPC_APPEND || m->reply)
        return false;
    const trace_fields fields = trace_fields_of(m);
    return fields.has_entries && !fields.entries_n;
}
/* The term of the request's entry at this index, which is after `prev` and at most `end`. */
uint64_t trace_fields_entry_term(const trace_fields *f, uint64_t index);

typedef enum trace_field_name {
    TRACE_FIELD_PREV,
    TRACE_FIELD_LAST,
    TRACE_FIELD_COMMIT,
    TRACE_FIELD_MATCH,
    TRACE_FIELD_NEXT, /* this and the next are bytes of a snapshot */
    TRACE_FIELD_TOTAL,
    TRACE_FIELD_COUNT
} trace_field_name;

/* For display: the number or text as the trace has it, or NULL. */
const trace_value *trace_field_as_given(const trace_envelope *m, trace_field_name name);

/* Sets kind, rpc, reply and answer from the type and the own fields.  Returns the sender's
 * promise. */
sim_claim trace_classify(trace_envelope *message);

#endif
