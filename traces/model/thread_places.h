/* thread_places.h - where in its source a library's thread was stopped. */
#ifndef TRACES_MODEL_THREAD_PLACES_H
#define TRACES_MODEL_THREAD_PLACES_H
#include "traces/trace.h"

/* "raft.go:383 in Raft.runCandidate", of either event. */
void trace_put_thread_place(const trace_event *e, sim_text *out);
/* The lines of a stop's stack, each after `indent` blanks. */
void trace_put_thread_stack(const trace_event *stop, size_t indent, sim_text *out);

#endif
