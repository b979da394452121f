/* data.h - builds a trace in memory, for the reader and the recorder. No JSON here.
 *
 * An added event must fit those before it; io/reader.c checks that for files. */
#ifndef TRACES_DATA_H
#define TRACES_DATA_H
#include "traces/trace.h"

trace *trace_new(void);
/* Makes it as new, but with the memory that it has, unless that is much. */
trace *trace_renew(trace *t);
/* Copies the header with all its texts. */
void trace_set_header(trace *t, const trace_header *header);
/* Registers the event's message and derives the typed form of its links and members.
 * With keep, a deep copy is appended to the events. */
void trace_add(trace *t, trace_record *record, bool keep);
/* For a caller that makes its own copies: appends an event, which the caller must fill in. */
trace_event *trace_new_event(trace *t);
void trace_reserve_events(trace *t, size_t n);
void trace_add_envelope(trace *t, uint64_t id, const trace_envelope *message);
/* Copies the text into the trace. */
void trace_set_library_text(trace *t, trace_event *e, trace_library_text text);
/* Inserts an event at its seq and renumbers those after it. */
void trace_insert(trace *t, trace_record *record);
const trace_envelope *trace_find_envelope(const trace *t, uint64_t id); /* NULL: never sent */
/* A copy that lives as long as the trace. NUL and broken UTF-8 become U+FFFD, as in a file. */
const char *trace_keep(trace *t, const char *s, size_t len);
/* Prints a field's value, or one item of a list, as it stands in a trace, without JSON. */
void trace_field_print(const trace *t, const sim_field *field, uint32_t item, sim_text *out);
/* Calls fn for one row of the event's kind, unless the event omits it. */
void trace_describe(const sim_event *event, const sim_event_value *row, sim_field_fn *fn,
                    void *to);
/* Converts a field. Its texts are in the arena. */
trace_value trace_field_value(const trace *t, const sim_field *field, sim_arena *arena);
const char *trace_clean_copy(sim_arena *arena, const char *s, size_t len);

/* What the footer counts. */
static inline void trace_footer_count(trace_footer *f, const sim_event *n)
{
    f->events++;
    f->sends += n->kind == SIM_EVENT_SEND;
    f->delivers += n->kind == SIM_EVENT_DELIVER;
    f->drops += n->kind == SIM_EVENT_DROP;
    f->expects += n->kind == SIM_EVENT_EXPECT;
    f->violations += n->kind == SIM_EVENT_VIOLATION;
    f->at_us = n->at;
}

#endif
