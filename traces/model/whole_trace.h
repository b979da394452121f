/* whole_trace.h - the part of the model that does not depend on its moment.
 *
 * Each member is worked out at the first question that needs it.  Only traces/model/ may
 * include this file. */
#ifndef TRACES_MODEL_WHOLE_TRACE_H
#define TRACES_MODEL_WHOLE_TRACE_H
#include "traces/model/connections.h"
#include "traces/model/fault_table.h"
#include "traces/model/option_history.h"
#include "traces/model/pairing.h"

typedef struct event_lists event_lists;
typedef struct request_table request_table;

typedef struct whole_trace {
    option_history options;
    pairing replies;
    fault_history faults;
    trace_stalls stalls;
    bool has_stalls;
    event_lists *lists; /* or NULL; event_lists.c builds them on top of the model */
    void (*free_lists)(event_lists *lists);
    request_table *requests; /* or NULL; request_records.c builds it in the arena */
    sim_arena arena;
} whole_trace;

whole_trace *model_whole(const trace_model *m);
const fault_history *model_fault_history(const trace_model *m);

#endif
