/* diagnoses.h - why the cluster of an imported recording changed its leader, or had none
 * (docs/operating/logs.md), and which of its members are broken.
 *
 *     trace_diagnoses found = trace_diagnose(t, t->events_n, &history);
 *     trace_put_diagnosis(t, &found.at[0], &text);  // "n2 returned with a higher term and …"
 *     trace_diagnoses_free(&found);
 *
 * Different faults often leave the same lines. A leader that reads a request for a vote may
 * have been paused, or the candidate may have been cut off from it. A diagnosis is therefore
 * `proven` only if its lines exclude the other causes of this list. It is suggested if they
 * merely fit it best, and otherwise the cause is unknown.
 *
 * A cause is proven if its lines show this:
 *
 *   disruptive_follower  Its first request reached none of a majority that stayed with the
 *                        leader.
 *   no_majority          An election fails while those servers are down, or a running leader
 *                        fails to reach them.
 *   broken_link          A follower keeps timing out, although its requests arrive and the
 *                        leader is running.
 *   leader_stalled       The leader is silent while its followers leave, and then reads their
 *                        requests late or reports the delay.
 *   leader_stopped       It logs its shutdown, or it refuses connections and starts again.
 *   handover             A logged transfer takes effect.
 *   wrong_address        A server gets its own or another's requests.
 *   wrong_cluster_id     A server logs another cluster ID.
 *   nonvoter_leads       A server times out and wins, although it lists itself as a nonvoter.
 *   lost_log             A server logs the loss, or starts in a lower term than it started in
 *                        before.
 *   forced_membership    A server logs that its membership is forced.
 *   shared_address       One list of members has an address twice.
 *   unreachable_member   A server that does not campaign keeps failing to reach it, until the
 *                        logs end. Reports that are minutes apart only suggest this.
 *   endless_candidate    Four of its elections in a row are refused while another server leads.
 *                        A proof needs the candidate's or the leader's log.
 *
 * For example, a leader that loses its quorum only suggests no_majority, and a report of a slow
 * disk at about that time only suggests leader_stalled. */
#ifndef TRACES_DIAGNOSIS_DIAGNOSES_H
#define TRACES_DIAGNOSIS_DIAGNOSES_H
#include "traces/model/phrases.h"
#include "traces/model/server_logs/leader_history.h"

typedef enum trace_cause {                      /* the comments use the fields of a diagnosis */
                           TRACE_CAUSE_UNKNOWN, /* `server` left the leader first, or deposed
                                                   it; or it is 0 */
                           TRACE_CAUSE_DISRUPTION, /* `server` returned with a higher term and
                                                      deposed `peer` */
                           TRACE_CAUSE_MAJORITY_DOWN, /* `servers` were down or unreachable;
                                                         `server` is one of them */
                           TRACE_CAUSE_CUT_OFF,       /* `server` reached no majority */
                           TRACE_CAUSE_BROKEN_LINK,   /* messages from `peer` did not reach
                                                         `server` */
                           TRACE_CAUSE_STALL,         /* the leader `server` did not run */
                           TRACE_CAUSE_DISK, /* the leader `server` was held up by its disk */
                           TRACE_CAUSE_STOP, /* the leader `server` was stopped */
                           TRACE_CAUSE_HANDOVER, /* the leader `server` handed over, to `peer`
                                                    if that is known */
                           TRACE_CAUSE_ADDRESS, /* another server's address leads to `server` */
                           TRACE_CAUSE_CLUSTER_ID, /* `server` and a peer have different cluster
                                                      IDs */
                           TRACE_CAUSE_NONVOTER,   /* `server` leads, but is no voter */
                           TRACE_CAUSE_LOST_LOG,   /* `server` has lost all its entries */
                           TRACE_CAUSE_LOST_ENTRIES, /* `server` has lost its newest entries */
                           TRACE_CAUSE_FORCED, /* `server` was given a forced membership */
                           TRACE_CAUSE_SHARED_ADDRESS, /* `server` and `peer` have one address
                                                        */
                           TRACE_CAUSE_UNREACHABLE,    /* `peer` cannot reach `server` */
                           TRACE_CAUSE_ENDLESS_CANDIDATE, /* `server` stands in vain while
                                                             `peer` leads */
                           TRACE_CAUSE_COUNT
} trace_cause;

enum { TRACE_EVIDENCE_MAX = 5 };

typedef struct trace_diagnosis {
    trace_cause cause;
    bool proven;
    sim_id server, peer;
    sim_set servers;
    const trace_leadership *ended; /* whose end it explains, or NULL */
    const char *reasoning;         /* a static text for trace_put_reasoning() */
    /* At least one event, in the order of the recording. The rest is NULL. */
    const trace_event *evidence[TRACE_EVIDENCE_MAX];
    uint64_t lasted_us; /* of an unreachable member or an endless candidate: a lower bound */
    uint32_t elections, refusals; /* of that candidate, and how many of them met a refusal */
} trace_diagnosis;

typedef struct trace_diagnoses {
    /* Each change of leader has one, also if its cause is unknown, in the order of the
     * leaderships. The others are about a time without a leader, a link, the configuration or a
     * broken member. */
    trace_diagnosis *at;
    size_t n, capacity;
} trace_diagnoses;

/* `history` is that of the events up to seq. The result points into it and into the trace. */
trace_diagnoses trace_diagnose(const trace *t, uint64_t seq,
                               const trace_leader_history *history);
void trace_diagnoses_free(trace_diagnoses *diagnoses);

static inline bool trace_is_misconfiguration(trace_cause cause)
{
    return cause >= TRACE_CAUSE_ADDRESS && cause <= TRACE_CAUSE_NONVOTER;
}
static inline bool trace_is_broken_member(trace_cause cause)
{
    return cause >= TRACE_CAUSE_LOST_LOG;
}
static inline const trace_event *trace_last_evidence(const trace_diagnosis *d)
{
    size_t n = 1;
    while (n < TRACE_EVIDENCE_MAX && d->evidence[n])
        n++;
    return d->evidence[n - 1];
}
/* The name of a cause for programs. Related causes share one: "no_majority". */
const char *trace_cause_name(trace_cause cause);
/* Each of these appends a clause without a full stop: what happened, how the evidence shows
 * that, what to look at, and what one event of the evidence says. */
void trace_put_diagnosis(const trace *t, const trace_diagnosis *d, sim_text *out);
void trace_put_reasoning(const trace *t, const trace_diagnosis *d, sim_text *out);
void trace_put_advice(const trace *t, const trace_diagnosis *d, sim_text *out);
void trace_put_evidence(const trace *t, const trace_event *e, sim_text *out);
/* Appends "1h 59min", "2min 3s" or "1.203s". */
void trace_put_duration(uint64_t us, sim_text *out);

#endif
