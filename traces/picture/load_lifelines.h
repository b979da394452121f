/* load_lifelines.h - the lifelines of named loads, and of the clients of a figure.
 *
 *     alice          n1
 *       |---add 1--->|
 *       |<--ok: 7----|
 *
 * Folding knows only the moments of nodes, in which a request and its answer are effects, and
 * an empty moment for each event of a client.  Afterwards, those that are drawn become arrows.
 */
#ifndef TRACES_PICTURE_LOAD_LIFELINES_H
#define TRACES_PICTURE_LOAD_LIFELINES_H
#include "traces/picture/excerpt.h"

enum { LOAD_LIFELINES_MAX = 4 };

/* Appends the columns of the loads.  More than four share a column for each site. */
void load_lifelines_add_columns(excerpt *s);
/* The column of a load; EVERYWHERE for NULL, for the load without a name, and in a summary. */
int32_t load_lifelines_column(const excerpt *s, const sim_service_client *client);
/* The column of a client of the script, which only a figure has. */
int32_t load_lifelines_script_column(const excerpt *s, const char *client);
/* "alice", or "5 loads" */
const char *load_lifelines_name(excerpt *s, int32_t column);
/* What stands in the place of a role: "client", "client at n1", "client at east", or "". */
const char *load_lifelines_role(excerpt *s, int32_t column);

/* Turns the drawn requests into arrows. */
void load_lifelines_add_arrows(excerpt *s);

/* The column of the named load that has made this request and still waits for it at the end of
 * the section, or EVERYWHERE. */
int32_t load_lifelines_waiting_column(excerpt *s, const trace_event *request);

#endif
