/* outline.h - what happened on which line of a run, in a few words, for the titles of a story.
 *
 * It is derived from typed events, so each phrase is true of that run.  search_judge() fills it
 * if the trial asks for it. */
#ifndef SCENARIOS_SEARCH_OUTLINE_H
#define SCENARIOS_SEARCH_OUTLINE_H
#include "scenarios/search/line_facts.h"
#include "scenarios/search/verdict.h"

enum { OUTLINE_PHRASES_MAX = 48, OUTLINE_STEPS_MAX = 32, OUTLINE_STOPS_MAX = 4 };

typedef struct search_phrase {
    uint32_t line;       /* 0: a preset */
    bool is_fault;       /* or its repair */
    uint8_t subject_len; /* of the node's name and the blank at the start of the text, or 0 */
    char text[90];       /* "n2 crashes" */
} search_phrase;

/* A command that does by hand what happened by itself while time flowed. */
typedef struct search_manual_step {
    uint32_t line;
    char text[60]; /* "timeout n2" */
} search_manual_step;

/* Where the `preempt` of a line has really stopped a thread. */
typedef struct search_stop {
    uint32_t line;
    char command[500]; /* that stops it there: preempt n1 at "raft.go:383" in … before … */
} search_stop;

/* Plain data, so that processes can exchange it.  Lines count from 1. */
typedef struct search_outline {
    char failure[200]; /* "n2 votes for two candidates in one term"; empty: it is unknown */
    char context[100]; /* "a restart and a snapshot", or empty */
    char deed[320];    /* of the guilty step, if the failure is that of another server */
    bool begins_with_name;
    bool is_difference;    /* of two builds, which is no failure */
    bool counts_events;    /* a condition counts within its section */
    uint32_t fault_line;   /* of the first fault, or 0 */
    uint32_t failure_line; /* where the last part begins; 0: no command has run */
    uint32_t last_line;    /* of the last command that ran */
    sim_us last_us;        /* the time that had passed in that command at the failure */
    uint32_t phrases_n, steps_n, stops_n;
    uint32_t omitted_line; /* the first that had no room for a phrase, or 0 */
    search_phrase phrases[OUTLINE_PHRASES_MAX];
    search_manual_step steps[OUTLINE_STEPS_MAX];
    search_stop stops[OUTLINE_STOPS_MAX]; /* the first ones */
    search_line_facts lines;
} search_outline;

/* What a title mentions before the failure.  Faults come first. */
typedef enum search_context {
    CONTEXT_NONE,
    CONTEXT_CRASH,
    CONTEXT_RESTART,
    CONTEXT_CUT,
    CONTEXT_PAUSE,
    CONTEXT_DISK_STALL,
    CONTEXT_DISK_FAULT,
    CONTEXT_STORAGE_ERROR,
    CONTEXT_APPLICATION,
    CONTEXT_CLOCK,
    CONTEXT_LOSS,
    CONTEXT_DUPLICATE,
    CONTEXT_DELAY,
    CONTEXT_INJECTION,
    CONTEXT_RIVAL,
    CONTEXT_THREAD,
    CONTEXT_MEMBERSHIP, /* the first that is no fault */
    CONTEXT_SNAPSHOT,
    CONTEXT_TRANSFER,
    CONTEXT_NEW_LEADER,
    CONTEXT_COUNT
} search_context;

/* The state of one run.  Only outline.c reads its members. */
typedef struct search_outliner {
    search_outline *out;
    const sim *cluster;
    bool has_failed;
    /* The current command. */
    bool in_command;
    sim_verb verb;
    uint64_t command_seq;
    sim_us began;
    sim_id isolated; /* its only node, if it is an `isolate` */
    bool flows, has_delivered, has_events;
    char text[sizeof(search_phrase){0}.text];
    /* The run so far. */
    uint32_t last_fault, last_start, probe_line;
    uint64_t seen[CONTEXT_COUNT]; /* the first event of each, or 0 */
    uint64_t newest_request, overtaken;
    sim_id leader;
    bool has_admin_request;
    struct {
        uint64_t seq;
        sim_event_kind kind;
        sim_id from;
        const char *name; /* of the message's type or the timer */
    } input;
    struct {
        sim_id node;
        uint64_t cause, index[2];
    } end; /* of the violation, or of the engine's last remark */
} search_outliner;

/* Makes the outline that of a run without events. */
void search_outline_clear(search_outline *outline);
/* Starts to observe the cluster.  The outliner must stay in place while that moves. */
void search_outline_begin(search_outliner *outliner, sim *cluster, search_outline *out);
void search_outline_end(search_outliner *outliner, const search_verdict *verdict);

/* ---- failure_words.c --------------------------------------------------------------------- */

/* Sets out->failure for a violation of `node`.  index: that of each fact. */
void search_name_violation(search_outline *out, const sim *cluster, sim_id node,
                           const uint64_t index[2]);
/* Sets out->deed, unless the failure names that server or none.  A title would else blame a
 * server that has done nothing wrong. */
void search_name_guilty_step(search_outline *out, const search_guilty_step *guilty);
/* Sets out->failure to a text, or to its beginning if it is long. */
void search_name_failure(search_outline *out, const char *text);
/* The same for a failure of which only the verdict is known. */
void search_name_verdict(search_outline *out, const search_verdict *verdict);

#endif
