/* breaches.h - the steps of a run that break a rule of Figure 2 of the Raft paper.
 *
 *     trace_breaches found;
 *     trace_breaches_find(t, t->events_n, &found);
 *     for (size_t i = 0; i < found.n; i++)
 *         printf("%s\n", found.at[i].deed);   // "n1 has the votes of n1 and n2 in term 1, …"
 *     trace_breaches_free(&found);
 *
 * The invariants say that a run has gone wrong, often long after the mistake, and in a stuck
 * run the mistake is usually a step in which nothing happens.  These rules say where it went
 * wrong. They explain a failure and are never a verdict: a library may break one without harm.
 * traces/causes/dependencies.h chooses the breaches that led to a failure, and everything that
 * shows them asks there.
 *
 * A rule is called broken only if no legal design explains the step.  Whatever the trace leaves
 * open counts in the server's favor.  Recordings omit events, so they have no breaches. */
#ifndef TRACES_CONDUCT_BREACHES_H
#define TRACES_CONDUCT_BREACHES_H
#include "traces/trace.h"

/* What a broken rule can lead to. */
typedef enum trace_topic {
    TRACE_TOPIC_TERM,   /* a node acts in the wrong term */
    TRACE_TOPIC_VOTE,   /* a node has two votes in a term */
    TRACE_TOPIC_WINNER, /* the wrong candidate wins */
    TRACE_TOPIC_ENTRY,  /* the wrong entries are stored, acknowledged or committed */
    /* The others can only keep a cluster from making progress. */
    TRACE_TOPIC_ELECTING,
    TRACE_TOPIC_REPLICATING,
    TRACE_TOPIC_CONTACT, /* either of these two */
} trace_topic;

typedef struct trace_rule {
    const char *name;      /* for programs: "quorum_elects" */
    const char *part;      /* the heading in Figure 2: "Candidates" */
    const char *statement; /* one sentence */
    /* It is broken by what a server does not do, or does not do in time.  No later event has
     * such a step among its causes. */
    bool is_omission;
    trace_topic topic;
} trace_rule;
extern const trace_rule trace_rules[]; /* ends with a NULL name */
/* NULL if there is none. */
const trace_rule *trace_rule_named(const char *name);

typedef struct trace_breach {
    const trace_rule *rule;
    uint64_t seq; /* an event of the step */
    sim_id node;
    const char *deed; /* what the server did, as one sentence */
    /* An event of the first step that left out the same, if a later step made up for that; else
     * 0. This breaks no rule, but it may be where the mistake shows first. */
    uint64_t precedent;
    /* What the step is about: the terms of its node and its messages, and the indexes that it
     * can have changed, sent, acknowledged or committed. */
    uint64_t term_min, term_max, index_min, index_max;
} trace_breach;

typedef struct trace_breaches { /* zero-initialised: none */
    trace_breach *at;           /* by seq, and then in the order of trace_rules */
    size_t n, capacity;
    sim_arena arena;
} trace_breaches;

/* Judges the events up to seq `last`, in time linear in their number. */
void trace_breaches_find(const trace *t, uint64_t last, trace_breaches *out);
void trace_breaches_free(trace_breaches *b);

#endif
