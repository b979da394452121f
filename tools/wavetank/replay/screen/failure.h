/* failure.h - what the screen says and marks about the failure of a run. */
#ifndef TOOLS_REPLAY_SCREEN_FAILURE_H
#define TOOLS_REPLAY_SCREEN_FAILURE_H
#include "tools/wavetank/replay/debugger_outages.h"
#include "traces/model/proof.h"

enum {
    FAILURE_FIRST_FACT = 1, /* of a violation */
    FAILURE_OTHER_FACT = 2,
    FAILURE_CAUSE = 4,     /* the event is connected with the failure */
    FAILURE_PINNED = 8,    /* its row stays in view while the reason is shown */
    FAILURE_GUILTY = 16,   /* it begins the step that the report marks with "!" */
    FAILURE_PINS_MAX = 48, /* about as many rows as a large window shows */
    FAILURE_LINES_MAX = 16,
};

typedef struct failure_view { /* all zero for a run without a failure */
    uint64_t seq;
    bool has_failed;          /* false for a run that is only stuck, or a recording that ends */
    const char *heading;      /* "Why it waits"; NULL if there is nothing to add to the event */
    sim_text reason;          /* lines */
    size_t essential_len;     /* its lines up to the last one with "!", which are never cut */
    const trace_proof *proof; /* of this failure, or NULL */
    uint8_t *marks;           /* FAILURE_ bits by seq, or NULL */
    uint64_t pins[FAILURE_PINS_MAX];   /* the most important one first */
    uint32_t lines[FAILURE_LINES_MAX]; /* of the script: the causes, or those of the reason */
    sim_id nodes[SIM_NODES_MAX];       /* that the failed line names, and then the reason */
    uint32_t pins_n, lines_n, nodes_n;
} failure_view;

void failure_view_find(const trace_model *m, debugger_outages *outages, failure_view *out);
void failure_view_free(failure_view *view);
bool failure_view_cites(const failure_view *view, uint32_t line);

#endif
