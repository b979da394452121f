/* debugger_causes.h - what debugger_outages.c and debugger_causes.c share. */
#ifndef TOOLS_REPLAY_DEBUGGER_CAUSES_H
#define TOOLS_REPLAY_DEBUGGER_CAUSES_H
#include "tools/wavetank/replay/debugger_outages.h"
#include "traces/model/requests/outages.h"

struct debugger_outages {
    const trace *t;
    trace_model *model; /* for paths, so it never moves */
    trace_outages all;

    trace_trail trail;  /* that `c` follows at present */
    uint64_t start;     /* the event from which it leads back, such as a failure */
    bool is_only_cited; /* the trail has events that a reason mentions, and no causes */
};

/* Remembers the trail that leads back from this event.  If none does, the old one stays. */
void debugger_begin_trail(debugger_outages *d, uint64_t seq);

#endif
