/* request_records.h - one record for each request, with its attempts, entries and answer.
 *
 *     const request_entry *entry = request_entry_of(m, attempt, seq);
 *     if (entry)
 *         printf("%s has appended it at %" PRIu64 "\n", entry->append->node, entry->id.index);
 *
 * An append does not name its request.  Its cause usually does, and otherwise the oldest
 * waiting attempt with the same command is taken.
 *
 * The records cover the whole trace, wherever the model is, and live as long as the model. */
#ifndef TRACES_MODEL_REQUEST_RECORDS_H
#define TRACES_MODEL_REQUEST_RECORDS_H
#include "traces/trace.h"

typedef enum trace_request_kind {
    TRACE_REQUEST_WRITE,
    TRACE_REQUEST_READ,
    TRACE_REQUEST_CHANGE, /* of the members */
    TRACE_REQUEST_TRANSFER,
    TRACE_REQUEST_SNAPSHOT,
} trace_request_kind;

typedef enum trace_miss { /* why a node's answer has not reached its client */
                          TRACE_MISS_NONE,
                          TRACE_MISS_CUT,
                          TRACE_MISS_LATE,      /* the client had timed out */
                          TRACE_MISS_UNDER_WAY, /* when the run ends */
} trace_miss;

typedef struct request_entry {
    const trace_event *attempt; /* the latest before its append */
    const trace_event *append;  /* by a leader */
    sim_entry_id id;
    const struct request_entry *earlier;  /* of the same request, which was retried; or NULL */
    const struct request_entry *in_batch; /* the next of the same append, or NULL */
} request_entry;

typedef struct request_record {
    size_t number; /* from 0, in the order of the ids */
    trace_request_kind kind;
    const trace_event *first_attempt, *last_attempt; /* event_sequel() gives those between */
    const trace_event *outcome; /* after the last: its first success, or else its last answer */
    trace_miss miss;            /* of `outcome` */
    const request_entry *entry; /* its newest, or NULL */
} request_record;

/* The bytes that the application gets: a request's entry without its session and serial. */
const uint8_t *request_command_in(const sim_entry *content, uint32_t *bytes);
size_t request_records_n(const trace_model *m);
/* Of a request or a response; NULL if a recording has only the response. */
const request_record *request_record_of(const trace_model *m, const trace_event *e);
/* Whether a client with a session makes another attempt after this response. */
bool request_is_retried(const trace_model *m, const trace_event *response);
/* The entry that some leader has appended for this attempt up to event seq, or NULL. */
const request_entry *request_entry_of(const trace_model *m, const trace_event *attempt,
                                      uint64_t seq);
/* The note with which `drop` has lost the answer to this attempt up to event seq, or NULL. */
const trace_event *request_lost_answer(const trace_model *m, const trace_event *attempt,
                                       uint64_t seq);
/* The attempt for which a leader has appended this entry, or NULL. */
const trace_event *request_attempt_for(const trace_model *m, sim_entry_id id);
/* The first entry of this append that serves a request, or NULL. */
const request_entry *request_entries_in(const trace_model *m, const trace_event *append);

#endif
