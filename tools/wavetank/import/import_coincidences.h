/* import_coincidences.h - the changes of members, restarts and disk errors in the minute before
 * a leadership ended. They are often the cause, but no line proves that, so they never change a
 * diagnosis. */
#ifndef TOOLS_IMPORT_IMPORT_COINCIDENCES_H
#define TOOLS_IMPORT_IMPORT_COINCIDENCES_H
#include "tools/wavetank/import/import_summary.h"

enum { IMPORT_COINCIDENCES_MAX = 3 };

typedef struct import_coincidences {
    import_incident at[IMPORT_COINCIDENCES_MAX]; /* the oldest first */
    uint32_t n;
} import_coincidences;

/* Sets the summary's `incidents`. */
void import_find_incidents(import_summary *s);
/* The latest incidents before the end of this leadership. Each kind precedes a repeated one. */
import_coincidences import_coincidences_of(const import_summary *s, const trace_leadership *l);
/* The same for logs that name no leader, before the first sign that a server lacks one. */
import_coincidences import_coincidences_without_leader(const import_summary *s,
                                                       const trace_event **sign);
/* "members", "restart" or "disk". */
const char *import_incident_name(const import_incident *incident);
/* Appends "a1 added the member b2". */
void import_put_incident(const import_summary *s, const import_incident *incident,
                         sim_text *out);
/* Appends "a1 added the member b2 1.8s earlier (x.log:1, …)". */
void import_put_coincidence(const import_summary *s, const trace_event *end,
                            const import_incident *incident, sim_text *out);

#endif
