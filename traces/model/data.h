/* data.h - a trace in memory while it grows: the reader fills it from a file, the recorder from
 * the events of a run.  No JSON here.
 *
 * What is added must fit what is there (reader.c says how); the simulator's events do. */
#ifndef TRACES_DATA_H
#define TRACES_DATA_H
#include "traces/trace.h"

trace *trace_new(void); /* empty, of a run that was cut short so far */
void trace_add(trace *t, const trace_event *e);
/* It becomes events[at]; those behind it are numbered anew. */
void trace_insert(trace *t, uint64_t at, const trace_event *e);
/* Its send is, or will be, events[event].  False: there is a message with this id. */
bool trace_add_message(trace *t, uint64_t id, uint64_t event);
/* A copy that ends with a NUL and lives as long as the trace.  Short texts that came lately are
 * kept once, so that names and types are. */
const char *trace_keep(trace *t, const char *s, size_t len);
/* There will be no footer. */
void trace_cut_short(trace *t);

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
/* A trace knows four results; what a runner has beyond them is one of these. */
const char *trace_result_word(const char *result);

#endif
