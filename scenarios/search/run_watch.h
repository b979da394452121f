/* run_watch.h - what the judge keeps of a run's events, so that it can name the cause of a
 * failure without a trace.
 *
 *     run_watch.c       follows the events
 *     failure_cause.c   words the cause of a violation, a stall or a failed line
 *     verdict.c         runs a scenario under a watch, and chooses among those
 *     witness.c         does the same with less work, while a random run is played */
#ifndef SCENARIOS_SEARCH_RUN_WATCH_H
#define SCENARIOS_SEARCH_RUN_WATCH_H
#include "scenarios/search/activity.h"
#include "scenarios/search/blockers.h"
#include "scenarios/search/drill_rules.h"
#include "scenarios/search/probe_matcher.h"
#include "scenarios/search/verdict.h"

enum { SEARCH_READS_KEPT = 64 };

typedef struct search_node_history {
    uint64_t restart_seq;     /* of its latest restart */
    uint64_t leader_seq;      /* of the latest delivery from a node that led at that time */
    sim_us leader_at;         /* the time of that */
    sim_id heard_leader;      /* its sender */
    sim_set heard_since_read; /* the senders of its messages since its latest read */
} search_node_history;

typedef struct search_watch {
    const search_trial *trial; /* NULL for a witness */
    search_verdict *verdict;
    sim *cluster;
    bool stop;            /* the run has passed its limit of events */
    bool has_failed_line; /* an expectation has failed */
    bool is_over;         /* further events only serve to find the grade */
    uint64_t inputs;      /* see search_crash_site */
    sim_set has_run_new;  /* the nodes that have crashed or restarted with the new build */
    search_activity activity;

    /* For a stall: */
    search_probe_matcher probes;
    drill_watch drill;
    search_traffic traffic;
    search_wait missed; /* has a probe if the verdict is a missed goal */

    /* For a violation: */
    sim_id culprit;    /* its node */
    uint64_t answered; /* the latest request that was answered before it */
    uint64_t written;  /* the highest index of a write that has succeeded */
    uint64_t
        written_before[SEARCH_READS_KEPT]; /* the same when a recent request began, by ID */
    search_node_history nodes[SIM_NODES_MAX + 1];

    /* For a stale read under a lease: */
    search_excuse lease_excuse; /* the latest fault that excuses only that */
    sim_us now;                 /* of the previous event */
    sim_set timer_skipped; /* the clock has passed a timer of theirs since they were elected */
    bool forgot_lease;     /* a node heard a leader, restarted, and voted too soon */
    bool unequal_timing;   /* search_timing_is_equal() was false at some time */
} search_watch;

/* ---- run_watch.c ---- */

/* Makes the watch follow all events of its cluster. */
void search_watch_all(search_watch *watch);
/* Makes it follow only what a cause depends on, apart from the probe that has failed.  That
 * needs fewer kinds of event, unless it is also to see skipped timers. */
void search_watch_causes(search_watch *watch, bool with_timers);
/* Call this when a line has failed.  Only the first one counts. */
void search_watch_failed_line(search_watch *watch);

/* ---- failure_cause.c; each fills the watch's verdict ---- */

void search_describe_violation(search_watch *watch, const sim_violation_info *violation);
/* For the probe in `probes.wait`.  waits_on: if the wait was shorter than a minute and the
 * symptom has a `late` form, the cluster runs on, to see whether it is only slow. */
void search_describe_stuck(search_watch *watch, const search_symptom *symptom, bool waits_on);
void search_describe_unmet(search_watch *watch, const scenario_outcome *outcome);
/* Whether it is a stale read that a lease may have answered. */
bool search_is_about_leases(const search_watch *watch, const sim_violation_info *violation);

#endif
