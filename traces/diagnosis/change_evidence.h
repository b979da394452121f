/* change_evidence.h - what the logs show about the end of one leadership. The rules of
 * leader_changes.c name a cause from it. */
#ifndef TRACES_DIAGNOSIS_CHANGE_EVIDENCE_H
#define TRACES_DIAGNOSIS_CHANGE_EVIDENCE_H
#include "traces/diagnosis/investigation.h"

enum {
    WAKING_US = 1000000, /* a server logs its stall this near to its step-down */
    SIGN_US = 10000000,  /* an older complaint does not suggest a stall */
    BURST_US = 20000,    /* a server that wakes up reads its queue within this time */
    LOOK_AHEAD_MAX = 64, /* events of one server */
};

typedef struct change {
    const investigation *in;
    const trace_leadership *led;
    const trace_event *at; /* the leader's own end, the next leadership, or the last event */
    sim_id leader;
    /* From the followers' own logs, apart from the bystanders() of change_evidence.c. */
    sim_set absent;          /* they have campaigned, and not returned or restarted */
    sim_set loyal;           /* they ran, and followed the leader until `at` */
    sim_id first_absent;     /* the one that campaigned first, or 0 */
    const trace_event *left; /* the first sign that a follower has left, or NULL */
    /* From the leader's own log. Each event may be NULL. */
    const trace_event *resigned;             /* its step-down, stop or next start */
    const trace_event *deposed_by;           /* the message with a higher term */
    const trace_event *no_quorum, *transfer; /* its notes, while it led */
    const trace_event *stall_note;           /* its report of a delay or of its disk */
    const trace_event *active;               /* its first line after `left` */
    const trace_event *request; /* the first for a vote that it read after `left` */
    const trace_event *burst; /* one that it read together with the candidate's previous one */
    bool has_read_several;    /* requests within one moment */
    sim_set missed;           /* it failed to reach them well before it resigned */
    const trace_event *missing; /* the latest such report */
} change;

static inline const absence *first_absence(const change *c)
{
    return &c->in->servers[c->first_absent].away;
}

/* Pre-votes repeat within a term, so only a real request is identified by its term. */
static inline bool has_exact_term(const trace_event *request)
{
    return trace_envelope_of(request)->rpc == TRACE_RPC_VOTE &&
           !trace_envelope_of(request)->term_unknown;
}

/* For the investigation's present leadership, which is over at `at`. */
change diagnosis_collect_change(const investigation *in, const trace_event *at);

#endif
