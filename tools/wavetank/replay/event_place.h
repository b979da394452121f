/* event_place.h - an event as a person names it: "66", "E66", or a time such as "2.2s". */
#ifndef TOOLS_REPLAY_EVENT_PLACE_H
#define TOOLS_REPLAY_EVENT_PLACE_H
#include "traces/trace.h"

typedef struct event_place {
    uint64_t number; /* of the event, or of microseconds */
    bool is_time;
} event_place;

[[nodiscard]] bool event_place_parse(const char *text, event_place *out);
/* For a time, the last event until then, and the first one from then on.  The result may be 0,
 * or lie beyond the trace. */
uint64_t event_place_last(const trace *t, event_place place);
uint64_t event_place_first(const trace *t, event_place place);
/* False: it lies after the last event. */
bool event_place_exists(const trace *t, event_place place);
/* Appends "a time up to 2.5s". */
void event_place_put_times(const trace *t, sim_text *out);

#endif
