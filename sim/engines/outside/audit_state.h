/* audit_state.h - what the audit remembers of a run.  audit.c follows the calls and the writes,
 * and audit_checks.c compares. */
#ifndef SIM_ENGINES_OUTSIDE_AUDIT_STATE_H
#define SIM_ENGINES_OUTSIDE_AUDIT_STATE_H
#include "sim/engines/outside/audit.h"

enum { AUDIT_INDEX_MAX = 1 << 20 }; /* a node with a longer log is no longer audited */

typedef struct audit_entry {
    uint64_t term, checksum;
    uint64_t digest; /* of the node's state machine after this entry */
    bool is_known;   /* false: it has come inside a snapshot */
    bool is_command; /* of a client */
    bool has_digest;
    bool is_applied; /* by a report with its index and its command */
} audit_entry;

/* One node, from its start to its stop. */
typedef struct audit_node {
    void *self; /* the engine's; NULL: it does not run */
    sim_id id;
    const char *name;
    sim_view view; /* after its last call */
    /* The log by its disk and its writes.  Compacted entries stay. */
    audit_entry *log; /* by index */
    size_t log_capacity;
    uint64_t last, snapshot_index;
    bool has_lost_entries; /* by a truncation or a snapshot, so a late report may be of those */
    bool has_loaded_entries; /* from its disk, at its start */
    bool is_given_up;        /* a write was impossible, so its log is unknown */
    bool owes_restored; /* it has a snapshot from its disk or its leader, and has not reported
                           `restored` */
    uint64_t durable;   /* as persisted() last said */
    uint64_t odd_index; /* of an entry that it has appended, as leader, with another term */
    uint64_t saved_term;
    sim_id saved_vote;
    uint32_t empty_saves;  /* of term 0, in answer to persisted() */
    uint64_t acknowledged; /* the highest `match` in the descriptions that it has got */
    bool runs[SIM_TIMER_COUNT];
    sim_text arriving; /* the chunks of a snapshot */
} audit_node;

/* What Wavetank gave in a call of snapshot(). */
typedef struct audit_snapshot {
    sim_entry_id last; /* the term is 0 if it is unknown */
    uint64_t checksum, digest;
    bool has_digest;
} audit_snapshot;

/* A message whose description disagrees with its sender's state.  The library may really have
 * sent it so.  The description is wrong only if the receiver acts as that state says. */
typedef struct audit_suspect {
    uint64_t hash;
    sim_id from, to;
    uint64_t term;     /* the sender's, if the message has another; else 0 */
    sim_entry_id last; /* where the sender has the message's last entry, if elsewhere; or 0@0 */
    uint64_t match;    /* the end of its log, if it acknowledges less than it appends; else 0 */
    audit_entry entry; /* the sender's at that place, if it has the described one nowhere */
    uint64_t said_index; /* what the description has in place of these two indexes */
} audit_suspect;

/* The input of one call, as far as it is compared, and what the call has left. */
typedef struct audit_call {
    audit_node *node;
    const sim_message *message; /* of receive() */
    const sim_entry *proposal;  /* of propose(), with the ticket */
    uint64_t ticket;
    const audit_snapshot *snapshot; /* of snapshot() */
    bool starts;                    /* it is start() */
    bool confirms_write;            /* it is persisted() */
    sim_view before;
    uint64_t last_before;
    const sim_action *actions, *actions_end;
} audit_call;

typedef struct audit {
    sim_engine *table; /* whose functions are replaced; NULL: no audit runs */
    sim_engine real;
    audit_node nodes[SIM_NODES_MAX + 1];
    audit_snapshot *snapshots;
    size_t snapshots_n, snapshots_capacity;
    uint64_t *snapshot_messages; /* the hashes of those that were sent */
    size_t snapshot_messages_n, snapshot_messages_capacity;
    bool has_forged_snapshot;
    bool has_whole_noop;    /* the engine has reported a no-op with the right checksum */
    bool has_damaged_input; /* it was given a no-op with a wrong checksum */
    bool has_booted;        /* some node has answered a call */
    bool has_applied;       /* some node has reported an `applied` with a command */
    uint64_t restored_index, restored_digest; /* of the latest `restored` before that */
    audit_suspect *suspects;
    size_t suspects_n, suspects_capacity;
    /* An adapter makes its mistake every time.  So what has been right once in a run is a
     * matter of the library if it goes wrong later. */
    bool has_saved_vote, has_accepted, has_started[SIM_TIMER_COUNT];
    sim_timer missing_timer; /* of CONTRADICTS_TIMER */
    struct {
        uint64_t order; /* 0: there is none of this kind */
        sim_id node;
        sim_text facts;
    } found[CONTRADICTS_COUNT];
    uint64_t found_n;
    /* The checks compare each call's input with its answer and with the state at its end.  A
     * stopped thread answers in a later call, and leaves a half-finished state meanwhile, which
     * also misleads the checks of its messages on other nodes.  So they end at the first stop.
     */
    bool has_stopped_thread;
    /* For the checks that a default has turned on: */
    char failed_follower[64];   /* the name of one that has crashed on a command */
    bool has_reported_outcome;  /* of a command that a node has appended */
    bool has_committed_command; /* as the leader, in an earlier call */
    bool has_gone_on_unanswered;
} audit;

/* Records a contradiction, unless there is one of its kind. */
void audit_note(audit *a, const audit_node *n, outside_contradiction kind, const char *format,
                ...) __attribute__((format(printf, 4, 5)));
/* The node's entry, or NULL if it has none or that is unknown. */
audit_entry *audit_entry_at(const audit_node *n, uint64_t index);

/* Compares the reports of a call.  The node's log and view are those after it, because the
 * reports of one call may come in any order. */
void audit_check_call(audit *a, const audit_call *call);
/* Call this first for a message that arrives: a script may have made it. */
void audit_check_forgery(audit *a, const sim_message *m);
/* Call this first for the entries that a node loads or receives. */
void audit_check_input(audit *a, const sim_entry *entries, uint64_t count);
/* Call this before an append at that index is followed. */
void audit_check_append(audit *a, const audit_call *call, const sim_action *append);
/* Call this when the node's chunks are complete. */
void audit_check_install(audit *a, const audit_node *n, const sim_action *install);

#endif
