/* waiting.h - explains why something has not happened (docs/tutorial/failures.md).
 *
 *     trace_waiting why;
 *     if (trace_why_waiting(t, trace_failing_seq(t), &why))
 *         trace_waiting_print(&why, false, &report);
 *
 * It reads only the events, so it works for every engine and for recordings.  Reruns can only
 * take away the sentence of a fault that changes nothing (traces/model/proof.h).
 *
 * The reader must be able to check each time and count against the trace.  So a number belongs
 * to one event, lies between two events that the reason identifies, or counts what its verb
 * names.  If several nodes lead, "the leader" is the one with the highest term. */
#ifndef TRACES_WAITING_WAITING_H
#define TRACES_WAITING_WAITING_H
#include "traces/trace.h"

enum {
    TRACE_WAITING_LINES_MAX = 4,
    TRACE_OUTAGE_LINES_MAX = 20,
    TRACE_TRAIL_MAX = 12,
    TRACE_TRAIL_STOPS = 6,         /* from a failed wait to its fault */
    TRACE_WAITING_LOGGED_MAX = 12, /* lines about logs, where each has a long citation */
    TRACE_WAITING_TEXT_BYTES = 640,
    TRACE_WAITING_EVENTS_MAX = 32,
    TRACE_STUCK_US = 1000000, /* without progress, after which a recording counts as stuck */
};

typedef struct trace_waiting_line {
    char text[TRACE_WAITING_TEXT_BYTES];       /* printable UTF-8: "n2 is down (line 6)." */
    char in_ms[TRACE_WAITING_TEXT_BYTES];      /* the same, with points in time as "2030 ms" */
    uint64_t events[TRACE_WAITING_EVENTS_MAX]; /* the seq of each event that it rests on */
    uint32_t events_n;                         /* 0 if the line states an absence */
    /* The lines of the scenario that its text shows.  It rests on more events than it shows,
     * and an option has no event. */
    uint64_t shown[TRACE_WAITING_EVENTS_MAX];
    uint32_t shown_n;
    uint32_t first_shown;                        /* the one that its text shows first, or 0 */
    uint64_t numbered[TRACE_WAITING_EVENTS_MAX]; /* the events whose numbers its text shows */
    uint32_t numbered_n;
    bool is_row; /* of a path: its text is indented; a further clause has no duration */
    /* What it claims is about this time, and about no event after `as_of`.  The two ends are
     * equal for a sentence about one moment.  tests/claims/ finds the end of a reason by
     * itself, and learns from these only which part of a wait a row is about.
     */
    sim_us from_us, to_us;
    uint64_t as_of;
} trace_waiting_line;

/* The way from the beginning of an outage back to its fault, as events with falling numbers. */
typedef struct trace_trail {
    uint64_t at[TRACE_TRAIL_MAX];
    uint32_t n;
} trace_trail;

/* The seq with which each term that `elections` counts has begun, as far as there is room. */
typedef struct trace_counted_terms {
    uint64_t at[TRACE_WAITING_EVENTS_MAX];
    uint32_t n;
} trace_counted_terms;

typedef struct trace_waiting { /* plain data; nothing needs to be freed */
    trace_waiting_line lines[TRACE_OUTAGE_LINES_MAX];
    uint32_t lines_n;
    bool unknown;   /* no cause was found */
    bool has_doubt; /* the last line says only that */
    bool differs;   /* nothing waits, and the lines tell where the actual value comes from */
    bool
        has_failed; /* nothing waits: the line is a plain `expect`, or its request has failed */
    /* The seq of the pending or failed request that is awaited, or 0.  If it is being retried,
     * this is the attempt with which the wait began. */
    uint64_t request;
    uint64_t
        append; /* the seq at which a leader appended the entry that it cannot commit, or 0 */
    sim_set counted;           /* the servers of which a line counts messages or timers */
    uint64_t counted_since;    /* the seq from which it counts */
    uint64_t replacement;      /* the event that has overwritten the awaited entry, or 0 */
    trace_trail trail;         /* empty unless it is about an outage or a bound */
    trace_counted_terms terms; /* empty unless it is about a bound on elections */
    bool awaits_reruns;        /* they may refute that, so a NUL ends the report before it */
    bool is_path;              /* of one request, which need not have failed */
    /* The lines only list the faults in force. */
    bool is_after_violation;
} trace_waiting;

/* Explains the moment after event seq, in time linear in seq. False: nothing waits there.
 *
 * If that event is a failed expectation, its condition is explained. Otherwise the cluster is
 * examined for a missing leader, an open request or a server that is behind.  If the condition
 * fails because of a request's answer, the reason ends with that answer. */
bool trace_why_waiting(const trace *t, uint64_t seq, trace_waiting *out);
/* For the report of the failed expectation at seq: what it waits for, or else where its actual
 * value comes from.  False: neither is known. */
bool trace_why_it_fails(const trace *t, uint64_t seq, trace_waiting *out);
/* The paragraph of a run's report: that of its first failed expectation or its failed command,
 * or of the end of a recording that is stuck.  False: it has none. */
bool trace_why_run_fails(const trace *t, trace_waiting *out);
/* For a run that has ended at an impossible command: a failed `elect`, or one that selects a
 * message that is lost or a leader that is missing.  False: no cause is known. */
bool trace_why_command_fails(const trace *t, trace_waiting *out);
/* Explains what the last command waits for at the end of the trace, if it has this verb:
 * `elect` or `never`. Neither leaves a failed expectation when its goal is not reached. */
bool trace_why_command_waits(const trace *t, sim_verb verb, trace_waiting *out);
/* Explains the end of a trace that ends stuck: a run at its failed expectation, a recording at
 * its last event. A recording that merely stops in the middle of its work is not stuck. */
bool trace_ends_stuck(const trace *t, trace_waiting *out);
struct trace_outage;
/* Tells what began an outage, what became of its requests, and what ended it. */
void trace_why_outage(const trace *t, const struct trace_outage *outage, trace_waiting *out);
/* Tells the path of the request that event seq is about, to its end.  At any other event, it
 * tells the path so far of the oldest request that is open.  False: there is none. */
bool trace_why_request(const trace *t, uint64_t seq, trace_waiting *out);
/* Tells the path of `why->request` up to event seq, without the faults that `why` names. False:
 * time has not flowed for one, or the path adds nothing to `why`. */
bool trace_why_awaited(const trace *t, uint64_t seq, const trace_waiting *why,
                       trace_waiting *out);
/* From a success, a timeout or a failed expectation back along its request's legs, to the fault
 * that has delayed it.  It is empty if no fault has. */
trace_trail trace_trail_of_request(const trace_model *m, uint64_t seq);
/* From any failed expectation through the events that its reason cites, to the faults that it
 * names.  It is empty if it names none. */
trace_trail trace_trail_of_reason(const trace_model *m, uint64_t seq, const trace_waiting *why);
/* Whether the event is an expectation about a measure, such as `outage at most 1s`. */
bool trace_is_bound(const trace_event *e);
/* Where a replay of the failure at seq should begin: at its outage, or else at seq. */
uint64_t trace_replay_seq(const trace *t, uint64_t seq);
typedef enum trace_log_end {
    TRACE_LOGS_QUIET,   /* no server's last lines show that it lacks a leader */
    TRACE_LOGS_UNCLEAR, /* some do, but the cluster may have one */
    TRACE_LOGS_STUCK,   /* the cluster provably has none */
} trace_log_end;
struct trace_leader_history;
/* Explains the end of an imported recording, or of the worst of its Raft groups. known: the
 * history of all its events, or NULL. */
trace_log_end trace_why_logs_end(const trace *t, const struct trace_leader_history *known,
                                 trace_waiting *out);
/* For a line that fails at event seq, after the run has gone on from a violation. */
void trace_faults_after_violation(const trace *t, uint64_t seq, trace_waiting *out);
/* Removes the line that says that the cause is unknown, for a caller that knows it. */
static inline void trace_waiting_drop_doubt(trace_waiting *why)
{
    if (why->has_doubt)
        why->lines_n--;
    why->unknown = why->has_doubt = false;
}
/* "Why it waits", "Why it failed", "Why it differs", "The outage", "The request" or
 * "Faults in force". */
const char *trace_waiting_heading(const trace_waiting *why);
/* Appends an empty line, the heading and the indented lines, if there are any. */
void trace_waiting_print(const trace_waiting *why, bool colour, sim_text *out);
/* Whether one of its sentences shows this line of the scenario. */
bool trace_waiting_shows_line(const trace_waiting *why, uint32_t line);

#endif
