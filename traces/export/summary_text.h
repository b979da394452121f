/* summary_text.h - the rows of a summary (picture/summary.h) as lines of plain text.
 *
 *     235.4ms  E31   n1 leads term 1, elected by n1 n2
 *     235.4ms  E66   n1 writes "add 1" to n2 n3: ok, returns 1
 *     412ms    E124  all logs: 1–2@1
 *
 * `--text`, `diff`, golden files, the debugger and the web page all take them from here. */
#ifndef TRACES_EXPORT_SUMMARY_TEXT_H
#define TRACES_EXPORT_SUMMARY_TEXT_H
#include "traces/picture/picture.h"

typedef struct trace_summary_row {
    uint64_t seq;          /* the event at which it begins; rows may share one */
    const char *text;      /* one printable line */
    bool explains;         /* the failure above it, with times and events in its text */
    bool is_outage;        /* its text has times too */
    sim_us from_us, to_us; /* of the outage of a client; else 0 */
} trace_summary_row;

typedef struct trace_summary { /* zero-initialized, it is empty */
    trace_summary_row *at;
    size_t n;
    sim_arena arena;
} trace_summary;

/* Of the options, which may be NULL, those that select sections, events and nodes apply.  The
 * result does not point into the trace. */
void trace_summary_find(const trace *t, const trace_picture_options *options,
                        trace_summary *out);
void trace_summary_free(trace_summary *summary);

/* Appends a line for each row, with its time and its event.  A row that is wider than `columns`
 * continues on further lines, unless that is 0. */
void trace_summary_print(const trace *t, const trace_summary *summary, size_t columns,
                         sim_text *out);
/* The same for a story, with the run's title above the rows and its legend below. */
void trace_story_print(const trace *t, const trace_summary *story, size_t columns,
                       sim_text *out);
/* Appends what two runs are compared by: the rows without times, events, outages and
 * explanations. */
void trace_summary_story(const trace *t, sim_text *out);

#endif
