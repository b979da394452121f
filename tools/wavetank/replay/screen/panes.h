/* panes.h - the parts of the debugger's screen.  Each fits the lines that it is given, and says
 * so if it has left something out.  The debugger's model stands at the current event. */
#ifndef TOOLS_REPLAY_SCREEN_PANES_H
#define TOOLS_REPLAY_SCREEN_PANES_H
#include "tools/wavetank/replay/debugger_view.h"
#include "tools/wavetank/replay/screen/pane.h"
#include "tools/wavetank/replay/screen/row_words.h"

typedef struct view { /* all that a frame is made from */
    debugger *d;
    const run_index *index;
    const failure_view *failure;
    row_teller *teller;
    run_row row;       /* of the current event */
    bool shows_reason; /* the failure is explained at this event */
    frame f;
} view;

static inline const trace_event *view_event(const view *v)
{
    return &v->d->trace->events[v->d->seq - 1];
}

/* diagram_pane.c */
pane diagram_pane(view *v, int width, int lines);
/* For its names and the current row, and beside a reason also for the evidence and the faults.
 */
int diagram_essential_lines(const view *v);
/* "235ms", "9.551s", or the time of day in a log. */
const char *diagram_clock(view *v, const trace_event *e);

/* script_pane.c: nothing for a recording. */
pane script_pane(view *v, int width, int lines, bool has_heading);

/* nodes_pane.c */
typedef struct nodes_table {
    pane nodes; /* its first line names the columns */
    sim_set left_out;
    sim_id ids[SIM_NODES_MAX]; /* of the further lines; 0 unless a line has exactly one node */
} nodes_table;
nodes_table nodes_pane(view *v, int width, int lines);
pane clients_pane(view *v, int width, int lines);

/* strip_pane.c: the whole run.  Its first line has the faults and the current event. */
pane strip_of_nodes(view *v, int width, const sim_id *ids, int n); /* no id may be 0 */
pane strip_of_leaders(view *v, int width);

/* text_panes.c */
/* The reason of the failure, or else all about the current event.  It takes more lines if the
 * sentence with "!" needs them. */
pane story_pane(view *v, int width, int lines);
/* With one line, it has no heading of its own.  An empty queue has no pane. */
pane queue_pane(view *v, int width, int lines);
pane events_pane(view *v, int width, int lines);

#endif
