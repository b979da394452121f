/* changes.h - what a range of events has changed, in a few words.
 *
 *     n1 leader T1 last 1@1 commit 1
 *     n1 last 2@1; 1 lost, 1 in flight
 *
 * A value is the one after the range's last event, and a count is about the range.  The text is
 * one printable line.  docs/writing/editors.md has an example, and annotation_syntax.c in
 * scenarios/lang/ lists the words, so that it recognizes them in a comment.
 *
 * `durable` and `applied` appear only where they do not simply follow `last` and `commit`.
 * `cut n3 | n1 n2` lists all cuts that exist now, and `cut n1 <-> n2` only the new ones.
 *
 * Two usual changes are left out: followers that reach the term and last entry of a leader that
 * the range has elected, and a follower's commit index while it trails the entries that have
 * just arrived. */
#ifndef TRACES_TEXT_CHANGES_H
#define TRACES_TEXT_CHANGES_H
#include "traces/trace.h"

typedef enum trace_change_kind {
    TRACE_CHANGED,
    TRACE_UNCHANGED, /* "nothing changes" */
    TRACE_OBSERVED,  /* only expectations and notes */
} trace_change_kind;

typedef struct trace_changes {
    trace_change_kind kind;
    sim_text text;    /* empty if the events show no effect, but there may be one */
    sim_text failure; /* "FAILED: found n3 commit 0", or empty */
} trace_changes;

typedef struct trace_change_reader trace_change_reader;

/* The trace must have all events of a scenario's run, and must outlive the reader. */
trace_change_reader *trace_change_reader_new(const trace *t);
void trace_change_reader_free(trace_change_reader *reader);
/* Describes the events first to last, which belong to this line of the scenario.  Ranges come
 * in order and do not overlap.  The texts are valid until the next call, and never NULL. */
const trace_changes *trace_changes_read(trace_change_reader *reader, uint32_t line,
                                        uint64_t first, uint64_t last);

#endif
