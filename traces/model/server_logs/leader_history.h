/* leader_history.h - when an imported cluster had a leader (docs/operating/logs.md).
 *
 * At each time it has a known leader, provably has none, or the logs do not show it. The
 * periods are the times of the last two kinds. They are in order and do not overlap.
 *
 *     trace_leader_history history = trace_leader_history_of(t, t->events_n);
 *     trace_leader_history_free(&history); */
#ifndef TRACES_MODEL_LEADER_HISTORY_H
#define TRACES_MODEL_LEADER_HISTORY_H
#include "traces/model/elections/leaderships.h"

typedef struct trace_period {
    const trace_event *from, *until; /* each is the last event of its line */
    bool proven;     /* a majority of the voters follows no leader; otherwise it is unknown */
    bool open;       /* the cluster's logs end in it. If it is also proven, they end stuck. */
    sim_set without; /* if unknown: the servers that follow no leader throughout */
    const trace_event *growth; /* a later note that a log has grown in this time, or NULL */
    /* These two ignore the order of lines with equal stamps, so they can have more servers. */
    sim_set always_without, sometimes_without;
} trace_period;

typedef struct trace_leader_history {
    trace_leadership *leaderships;
    trace_period *periods;
    size_t leaderships_n, periods_n;
    bool voters_assumed; /* a proof takes the named servers as the voters, for want of a list */
    /* The rest describes the end of the last cluster. */
    sim_set voters;       /* as listed; 0 if they are unknown or the list seems outdated */
    sim_set lacking_logs; /* possible voters without a log */
    sim_set ended_logs;   /* possible voters whose log ends before the last period does */
    sim_set down;         /* have stopped, and nothing suggests a restart */
} trace_leader_history;

/* Reads the events up to seq, as if the logs ended there. */
trace_leader_history trace_leader_history_of(const trace *t, uint64_t seq);
void trace_leader_history_free(trace_leader_history *history);

static inline uint64_t trace_period_us(const trace_period *period)
{
    return period->until->at_us - period->from->at_us;
}
/* The period in which a section's logs end, or NULL if they end with a leader. It is the proven
 * one if they end stuck. */
const trace_period *trace_final_period(const trace_leader_history *history, uint32_t section);

#endif
