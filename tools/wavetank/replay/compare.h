/* compare.h - where two traces of the same scenario part, and what that means. */
#ifndef TOOLS_REPLAY_COMPARE_H
#define TOOLS_REPLAY_COMPARE_H
#include "traces/trace.h"

typedef struct compare_side {
    const char *name; /* "the trace", "this run" */
    const trace *trace;
} compare_side;

/* Compares the fields that the first trace has, as far as it goes if it was cut short. Between
 * versions, the digest and explanatory wording do not count. False: out explains the first
 * difference. */
bool compare_traces(const compare_side *a, const compare_side *b, bool skip_header, bool colour,
                    sim_text *out);

typedef struct compare_position { /* where two traces part */
    uint64_t common;              /* the number of compared events that agree */
    uint64_t seq[2]; /* the first differing event of each trace; 0: it has no more events */
} compare_position;

/* Compares the events of two traces of equal rank; out explains the first difference. With
 * ignore_script it compares only cluster events, without line and event numbers. */
compare_position compare_both_ways(const compare_side sides[2], bool ignore_script, bool colour,
                                   sim_text *out);
/* The same with ignore_script and without the explanation. */
compare_position compare_cluster_events(const trace *a, const trace *b);

/* The same without the wording that explains an event to people, such as the text of a crash.
 * `values` gets a line for each value in which the first differing events differ; or NULL. */
compare_position compare_behavior(const trace *a, const trace *b, sim_text *values);

/* False for the script's own events: sections, commands, notes and expectations. */
bool compare_is_of_cluster(const trace_event *e);
/* The number of cluster events up to event seq. */
uint64_t compare_cluster_count(const trace *t, uint64_t seq);
/* The inverse: the seq at which that count is reached. */
uint64_t compare_cluster_seq(const trace *t, uint64_t count);

#endif
