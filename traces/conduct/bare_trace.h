/* bare_trace.h - a trace with only what the rules of this folder read, which is cheap enough to
 * be kept of every run of a search.
 *
 *     trace *t = bare_trace_new(&header);
 *     bare_trace_add(t, engine, event);        for each event of the run
 *     trace_breaches_find_in_passed(t, &found);
 *     trace_free(t);
 *
 * Most events are "routine": messages, timers, writes, commits and requests.  A bare trace
 * keeps their numbers and none of their texts, so nothing else can be made from it.
 *
 * A long one can be thinned, which numbers its events anew.  bare_trace_run_seq() then still
 * gives an event's number in the run. */
#ifndef TRACES_CONDUCT_BARE_TRACE_H
#define TRACES_CONDUCT_BARE_TRACE_H
#include "traces/trace.h"

trace *bare_trace_new(const trace_header *header);
/* The engine must outlive the trace. */
void bare_trace_add(trace *t, const sim_engine *engine, const sim_event *e);
/* Adds what a library has reported with the event of this number in the run. */
void bare_trace_add_reports(trace *t, uint64_t run_seq, const char *text, size_t len);
/* Appends a copy of an event of another bare trace, which has already given `t` its send if it
 * is about a message. */
void bare_trace_copy(trace *t, const trace *from, const trace_event *e);
bool bare_trace_is_routine(sim_event_kind kind, const sim_event_data *as);

static inline uint64_t bare_trace_run_seq(const trace_event *e)
{
    return e->file_line - 1U;
}

/* ---- thinning.c ---- */

/* Replaces the trace by one that has its last `whole_n` events, and of the earlier ones those
 * that the rules can still need.  With all of them, it only frees what a trace has left behind
 * when its events_n was lowered. */
trace *bare_trace_thin(trace *t, uint64_t whole_n);

#endif
