/* reason.h - why a line of a scenario fails, so that the shrinker can keep that reason.
 *
 * The cause of a verdict is only the symptom: "expected w ok, found w pending".  A partition
 * has this symptom, but so does a missing `settle`, and that scenario is shorter.  So the
 * reason is what makes the line hold (scenarios/run/reruns/reruns.h), together with what
 * "Why it waits" rests on.  If no change is known, the reason counts as not verified. */
#ifndef SCENARIOS_SEARCH_REASON_H
#define SCENARIOS_SEARCH_REASON_H
#include "scenarios/run/reruns/reruns.h"
#include "scenarios/search/verdict.h"
#include "traces/waiting/waiting.h"

/* A line of "Why it waits" without its nodes, numbers and words. */
typedef struct search_waiting_line {
    uint64_t kinds, verbs; /* a bit for each event that it rests on, and for each command */
} search_waiting_line;

typedef struct search_reason { /* plain data, so that processes can exchange it */
    rerun_result reruns;
    search_waiting_line waiting[TRACE_OUTAGE_LINES_MAX]; /* unless the engine is to blame */
    uint32_t waiting_n;
} search_reason;

/* Serves a trial that has `finds_reason` or `keeps_reason`.  Of the verdict, it sets only
 * `events`, and `reason` if the text has the reason that was found or given. */
void search_judge_reason(const search_trial *trial, search_verdict *out);

#endif
