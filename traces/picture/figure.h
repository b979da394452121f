/* figure.h - what only a figure has: a lifeline for each client of the script, and texts
 * without numbers of events and lines.  A section in which an answer is lost has those
 * lifelines too.  load_lifelines.h draws the clients' arrows. */
#ifndef TRACES_PICTURE_FIGURE_H
#define TRACES_PICTURE_FIGURE_H
#include "traces/picture/excerpt.h"

/* Whose request or response this is: "alice", or "client" if it has no session.  NULL for any
 * other event, for those of a load, and if the view shows no such clients. */
const char *figure_client_of(excerpt *s, const trace_event *e);
/* Whether an answer to a client is lost in this view, which needs that client's lifeline. */
bool figure_loses_answer(const excerpt *s);
/* Whether the event is a request that such a client sends.  A node that has opened a session
 * has another `request` event for the same attempt. */
bool figure_is_attempt(excerpt *s, const trace_event *e);
/* The command of a request, or of the request that is answered, without its client's name. */
const char *figure_command_of(const excerpt *s, const trace_event *e);
/* Whether the view has no arrow for the request of this answer, or its client also waits for
 * another request. */
bool figure_answer_is_in_doubt(excerpt *s, const trace_event *answer);

/* Appends a column for each client of the section.  More than four share one. */
void figure_add_columns(excerpt *s);

/* "n2 is down (line 6)." becomes "n2 is down."  The text speaks at the time now_us. */
const char *figure_without_numbers(excerpt *s, const char *text, sim_us now_us);
/* The reader of a picture is not its author, and can try nothing.  So "No timer fires; try
 * `advance`." becomes "No timer fires." */
const char *figure_without_advice(excerpt *s, const char *text);

#endif
