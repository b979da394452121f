/* screen.h - the debugger's screen: the script, the sequence diagram, the nodes and the reason.
 *
 *     screen *s = screen_new(d);
 *     screen_draw(s, rows, columns, &frame);
 *     d->seq = screen_event_at(s, row, column);
 *
 * It only reads the debugger, except that it scrolls a long answer. */
#ifndef TOOLS_REPLAY_SCREEN_SCREEN_H
#define TOOLS_REPLAY_SCREEN_SCREEN_H
#include "tools/wavetank/replay/debugger_view.h"

#define SCREEN_LEGEND                                                                          \
    "  ┃ leader  ┊ paused  no line: down  ░ cut  * acts  ~~~ folded rows\n"                    \
    "  ●──> message  <╌╌● reply  ●──× lost  ●──= held\n"                                       \
    "  > current  • connected with the failure  1 2 the facts of the violation\n"              \
    "  ! breaks a rule  … before the words of a row: earlier rows are left out\n"              \
    "  Nodes: * changed by the current row  2@1 committed  (3@2) not known to be\n"            \
    "    [4@2] not on disk  ≤9@2 snapshot  ? not recorded\n"                                   \
    "  The whole run: ╵ a fault or its end  ^ the current event  ! the failure\n"

typedef struct screen screen;

/* It reads the whole trace once, and again whenever the debugger has switched to another. */
screen *screen_new(debugger *d, bool ascii);
void screen_free(screen *s);
/* The event at which the run fails or is stuck, or 0. */
uint64_t screen_failure(const screen *s);
/* Shows the reason at this event too, such as the beginning of the outage that is too long. */
void screen_explain_at(screen *s, uint64_t seq);

/* Appends at most `rows` lines, none of them wider than `columns`. */
void screen_draw(screen *s, int rows, int columns, sim_text *out);
/* Where a click on the last frame goes, or 0.  Rows and columns count from 0. */
uint64_t screen_event_at(const screen *s, int row, int column);
/* The same for the first part of that frame that shows this text, in any case of letters. */
uint64_t screen_event_shown_with(const screen *s, const char *text);
/* If a row of the diagram ends with event `last` and shows this text, its first event; else 0.
 */
uint64_t screen_row_with(screen *s, uint64_t last, const char *text);
/* The last event of the next or of the previous row of the diagram, or 0 if there is none. */
uint64_t screen_next_row(const screen *s, bool forward);

#endif
