/* bare_trace.h - a trace with only what the rules of this folder read, which is cheap enough to
 * be kept of every run of a search.
 *
 *     bare_trace b = bare_trace_new(engine, &header, NULL);
 *     bare_trace_add(&b, event);        for each event of the run
 *     trace_breaches_find_in_passed(b.t, &found);
 *     trace_free(b.t);
 *
 * Most events are "routine": messages, timers, writes, commits and requests.  A bare trace
 * keeps their numbers and none of their texts, so nothing else can be made from it.
 *
 * A long one can be thinned, which numbers its events anew.  bare_trace_run_seq() then still
 * gives an event's number in the run. */
#ifndef TRACES_CONDUCT_BARE_TRACE_H
#define TRACES_CONDUCT_BARE_TRACE_H
#include "traces/trace.h"

typedef struct bare_trace { /* all its memory goes with `t` */
    trace *t;
    const sim_engine *engine;
    const struct message_form **forms; /* by type of message; NULL until one is sent */
    char *room;                        /* cleared memory for the next values */
    size_t room_bytes;
} bare_trace;

/* The engine must outlive the trace.  used: a trace whose memory it takes over, or NULL. */
bare_trace bare_trace_new(const sim_engine *engine, const trace_header *header, trace *used);
void bare_trace_add(bare_trace *b, const sim_event *e);
/* Adds what a library has reported with the event of this number in the run. */
void bare_trace_add_reports(bare_trace *b, uint64_t run_seq, const char *text, size_t len);
/* Appends a copy of an event of another bare trace, which has already given `t` its send if it
 * is about a message. */
void bare_trace_copy(bare_trace *b, const trace *from, const trace_event *e);
bool bare_trace_is_routine(sim_event_kind kind, const sim_event_data *as);

static inline uint64_t bare_trace_run_seq(const trace_event *e)
{
    return e->file_line - 1U;
}

/* ---- thinning.c ---- */

/* Replaces the trace by one that has its last `whole_n` events, and of the earlier ones those
 * that the rules can still need.  With all of them, it only frees what a trace has left behind
 * when its events_n was lowered. */
void bare_trace_thin(bare_trace *b, uint64_t whole_n);

#endif
