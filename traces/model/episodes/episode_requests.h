/* episode_requests.h - the requests of a run, and which of them a new entry serves.
 *
 * An append does not name its request.  Its cause usually does, and otherwise the oldest
 * waiting attempt with the same command is taken. */
#ifndef TRACES_MODEL_EPISODE_REQUESTS_H
#define TRACES_MODEL_EPISODE_REQUESTS_H
#include "traces/model/episodes/episodes.h"

typedef struct followed_request {
    uint64_t id;
    const trace_event *last_attempt; /* of the whole run */
    const trace_event *outcome; /* after that: its first success, or else its last answer */
    const trace_event *attempt; /* the latest so far, or NULL */
    trace_miss miss;            /* of `outcome` */
    trace_request_kind kind;
    size_t place;                 /* of the episode that has last told of it */
    struct followed_entry *entry; /* its newest, or NULL */
    uint32_t entries_left;        /* that are not lost; a retry may add one */
    bool is_acknowledged;
    struct followed_request *older,
        *newer; /* while its attempt waits for an entry; else NULL */
    bool is_retried;
    struct followed_request *retried_before;
} followed_request;

typedef struct followed_entry {
    trace_episode_request is;
    followed_request *request; /* or NULL */
    trace_request_kind kind;
    trace_fate fate;             /* never DISCARDED, which depends on its request */
    size_t written, told;        /* the places of its first and of its latest episode */
    size_t lost;                 /* the place of its loss */
    sim_set copies;              /* the followers that have appended it */
    struct followed_entry *next; /* at the same index, and older */
} followed_entry;

static inline const char *followed_text(const followed_entry *x)
{
    return x->is.append->as->append.texts[x->is.item];
}

typedef struct request_table {
    const trace *t;
    followed_request *requests; /* by id */
    size_t requests_n;
    /* The head of each node's ring of attempts that wait for an entry. */
    followed_request unplaced[SIM_NODES_MAX + 1];
    followed_request *retried; /* the latest that has got a second attempt, or NULL */
} request_table;

/* The table must be zero, and must not move afterwards. */
void request_table_fill(request_table *table, const trace *t);
void request_table_free(request_table *table);
/* Of a request or a response; NULL if a recording has only the response. */
followed_request *request_table_find(const request_table *table, const trace_event *e);
/* The request for which a leader has appended this item, or NULL. */
followed_request *request_table_owner(request_table *table, const trace_event *append,
                                      uint32_t item);

/* The attempt of a write or a change waits for an entry from now on.  r->kind must be set. */
void request_note_attempt(request_table *table, followed_request *r, const trace_event *e);
void request_stop_waiting(followed_request *r);

#endif
