/* entry_history.h - the contents of the entries that were written, committed, applied and
 * acknowledged before a violation, and the application's state that follows from them. */
#ifndef TRACES_MODEL_REQUESTS_ENTRY_HISTORY_H
#define TRACES_MODEL_REQUESTS_ENTRY_HISTORY_H
#include "sim/app.h"
#include "traces/model/requests/request_records.h"

typedef enum history_effect { /* of a session's request, which may be a repetition */
                              HISTORY_NOT_APPLIED,
                              HISTORY_TOOK_EFFECT,
                              HISTORY_SKIPPED,
} history_effect;

typedef struct history_entry {
    sim_entry_id id;           /* term 0 without content: unknown */
    const sim_entry *content;  /* NULL: the trace does not have it */
    const char *text;          /* as in the trace; equal contents share it */
    const trace_event *append; /* that has the content, or NULL */
    const trace_event *event;  /* that wrote, committed, applied or acknowledged it */
    history_effect effect;
} history_entry;

typedef struct history_list {
    history_entry *at;
    size_t n, capacity;
} history_list;

typedef struct entry_history {
    const trace *t;
    trace_model *model;
    const trace_event *facts[2]; /* the events of the violation's facts, or NULL */
    history_list acknowledged;   /* in the order of their responses */
    /* These have one entry for each index, in order, and may have gaps. */
    history_list committed;
    history_list applied[2];         /* by the node of each fact, up to that fact */
    const trace_event *installed[2]; /* the last snapshot that it got from a leader, or NULL */
} entry_history;

/* Reads the events before the violation.  The history points into the trace. */
void history_read(entry_history *h, const trace *t, const trace_event *violation);
void history_free(entry_history *h);

/* The entry in a node's log right after an event.  Its content is NULL if there is none. */
history_entry history_entry_of(entry_history *h, sim_id node, uint64_t index, uint64_t seq);
/* The entry with this index in `committed` or `applied`, or NULL. */
history_entry *history_find(const history_list *list, uint64_t index);
/* The response that acknowledged this entry, or NULL. */
const trace_event *history_acknowledgment(const entry_history *h, const history_entry *entry);

/* Applies the entries up to `last` to a new instance of the trace's application.  Entries come
 * from `applied` (or NULL) where it has them, else from the committed ones.  Returns NULL if
 * the application or one of the entries is unknown.  The instance belongs to the pool. */
void *history_replay(const entry_history *h, const history_list *applied, uint64_t last,
                     sim_pool *pool);
/* The trace's application, or NULL for a recording, which may have any other. */
const sim_app *history_app(const entry_history *h);

/* Whether a `preset log` has put this entry into some log. */
bool history_is_prepared(const trace *t, sim_entry_id entry);

#endif
