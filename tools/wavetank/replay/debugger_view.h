/* debugger_view.h - the place where `replay --step` stands, and what a piped session prints of it. */
#ifndef TOOLS_REPLAY_DEBUGGER_VIEW_H
#define TOOLS_REPLAY_DEBUGGER_VIEW_H
#include "scenarios/run/line_effects.h"
#include "tools/wavetank/replay/debugger_outages.h"
#include "tools/wavetank/replay/debugger_stops.h"
#include "tools/wavetank/replay/library_status.h"
#include "tools/wavetank/replay/sampled_state.h"
#include "traces/export/summary_text.h"
#include "traces/model/requests/clients.h"

enum { DEBUGGER_CLIMBS_MAX = 64, DEBUGGER_DISPLAYS_MAX = 16, DEBUGGER_HIDINGS_MAX = 16 };

typedef struct debugger {
    const char *path;   /* of the file being replayed */
    const trace *trace; /* the current one of the branches */
    trace_model *model;
    uint64_t seq; /* 1..events_n: the moment right after this event */
    bool colour, done, hide_bug;
    sim_text message; /* for the reader, until the next key */
    sim_text wanted;  /* what was searched for */
    uint32_t mistakes;
    sim_text answer;   /* lines from a command or the help, until the next key */
    bool only_answers; /* piped output omits the unchanged state */
    bool help;         /* the answer is the help */
    bool paging;       /* the answer fills the screen; set by screen_draw() */
    int scrolled;      /* lines of the answer above the screen */
    branches branches;
    debugger_stop *stops;
    size_t stops_n, stops_capacity;
    uint64_t *jumps; /* where each jump in this trace began */
    size_t jumps_n, jumps_capacity;
    struct {
        uint64_t *at;
        size_t n, capacity;
    } landmarks; /* its sections, expectations and violations, which keys look for */
    uint32_t switches; /* so often have `trace` or `hidings` changed */
    trace_clients clients; /* see debugger_clients() */
    sim_arena arena; /* the texts of the stops */
    uint32_t stops_numbered;
    line_effects effects; /* of the trace; both are made when they are first needed */
    sim_text annotated;
    int columns; /* of the last screen; 0: there is none */
    int focus;   /* the line of a long answer, from 1, that must be in view at first; or 0 */
    sampled_state *samples[SAMPLE_KINDS]; /* of the trace; NULL: not tried, or not possible */
    bool was_sampled[SAMPLE_KINDS];
    library_statuses statuses;                              /* of the trace */
    uint64_t climbed_from[DEBUGGER_CLIMBS_MAX], climbed_to; /* the way of :up, for :down */
    uint32_t climbed_n;
    const char
        *displays[DEBUGGER_DISPLAYS_MAX]; /* what :print shows after each move; or NULL */
    const char *hidings[DEBUGGER_HIDINGS_MAX]; /* the filters of :hide */
    uint32_t hidings_n;
    const char *repeated;                 /* the last command that moved, or NULL */
    trace_summary summary; /* of the trace; made when it is first needed */
    size_t row;            /* that a key has gone to, from 1; or 0 */
    debugger_outages *outages; /* of the trace */
    struct screen *screen; /* NULL until it is drawn or searched; debugger.c owns it */
    bool (*open_source)(struct debugger *s); /* for :debug, which needs the terminal */
} debugger;

/* Goes to an event of the branches' current trace, after that has changed. */
void debugger_switch_trace(debugger *s, uint64_t seq);
/* Frees all that the debugger has allocated. */
void debugger_free(debugger *s);
/* They are found when they are first needed. */
const trace_clients *debugger_clients(debugger *s);
/* Without a screen: the event, its cause, the nodes, the queue. */
void debugger_print(debugger *s, sim_text *out);

/* Answers with the rows of these nodes, in several tables if one is too wide for the screen. */
void debugger_answer_nodes(debugger *s, sim_set nodes);

bool debugger_has_failure(const trace *t);

#endif
