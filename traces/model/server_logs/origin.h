/* origin.h - where a recorded event comes from: its line, its wall-clock time, its witness. */
#ifndef TRACES_MODEL_ORIGIN_H
#define TRACES_MODEL_ORIGIN_H
#include "traces/trace.h"

#define TRACE_INDIRECT "indirect: reported by" /* marks a fact of a violation */

/* The server whose log is the only evidence of another server's event, or 0. */
static inline sim_id trace_witness(const trace_event *e)
{
    return e->origin && e->origin->witness != e->node_id ? e->origin->witness : 0;
}

/* Whether the event is from its server's own log. */
static inline bool trace_is_own(const trace_event *e)
{
    return e->node_id && !trace_witness(e) && e->kind != SIM_EVENT_DROP &&
           e->kind != SIM_EVENT_VIOLATION;
}

static inline bool trace_observes(const trace_event *e, sim_observation what)
{
    return e->kind == SIM_EVENT_NOTE && e->as->text.observed == what;
}

static inline bool trace_campaigns(const trace_event *e)
{
    return e->kind == SIM_EVENT_ROLE &&
           (e->as->role.to == SIM_CANDIDATE || e->as->role.to == SIM_PRE_CANDIDATE);
}

/* A note of an imported recording about something that can cost a leader or prevent one. */
static inline bool trace_observes_obstacle(const trace_event *e)
{
    return e->kind == SIM_EVENT_NOTE && e->as->text.observed >= SIM_OBSERVED_UNREACHABLE &&
           e->as->text.observed <= SIM_OBSERVED_TRANSFER;
}

/* No log says what became of this event's message, so it does not count as in flight. */
static inline bool trace_fate_unknown(const trace *t, const trace_event *e)
{
    return t->imported && !trace_envelope_of(e)->ends;
}

/* The same moment on a clock in the header's time zone. */
uint64_t trace_local_us(const trace *t, uint64_t wall_us);
typedef enum trace_clock_part {
    TRACE_YEAR_AND_DAY, /* 2025-12-24 */
    TRACE_DAY,          /* Dec 24 */
    TRACE_MINUTES,      /* 09:53 */
    TRACE_SECONDS,      /* 09:53:20 */
} trace_clock_part;
void trace_local_text(uint64_t local_us, trace_clock_part part, sim_text *out);
/* Appends "09:53:20.125". */
void trace_time_text(const trace *t, uint64_t wall_us, sim_text *out);
/* Appends "2025-12-24 09:53:20.125 UTC", without the parts that the logs did not give. */
void trace_wall_text(const trace *t, uint64_t wall_us, sim_text *out);
/* Appends the name of a log file, without t->source_folder. t may be NULL. */
void trace_put_source(const trace *t, const char *source, sim_text *out);
/* Appends "n1.log:17, 2025-12-24 09:53:20.125 UTC", as far as it is known. NULL is fine. */
void trace_origin_text(const trace *t, const trace_origin *origin, sim_text *out);
/* The same, followed by the text of the log line. */
void trace_origin_quote(const trace *t, const trace_origin *origin, sim_text *out);
/* Appends a log's text as one line, with "?" for each control character. */
void trace_put_printable(const char *text, sim_text *out);

#endif
