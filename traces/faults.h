/* faults.h - the faults in force at the model's moment, and what each server has last heard.
 *
 * Reports, annotations, pictures and the debugger all need to know what hinders a cluster at
 * some event, and which line of the scenario is to blame.  They ask the model:
 *
 *     trace_model_seek(m, 53);
 *     const trace_event *slow = trace_model_fault(m, TRACE_FAULT_DISK_SLOW, n2, 0);
 *     if (slow)
 *         printf("n2 has a slow disk (line %u)\n", slow->line);
 *
 * It is tempting to remember the latest fault of a server instead, but faults overlap, and they
 * end in different ways.  After `disk n2 slow 1s`, `hold disk n2` and `release disk n2`, the
 * disk is still slow.  `disk n2 full` ends the slowness.  A restart mends a failing
 * application, but not a failing disk.  `heal n1` leaves lossy links lossy, and a plain `heal`
 * does not.  A `hold` of several links can fail halfway.  model/faults.c has these rules once,
 * and scenarios/run/test/test_model_faults.c compares them with the simulator.
 *
 * model/fault_history.h lists the faults of a period.
 *
 * The model knows only the faults that events show.  Where a recording or a log shows none,
 * there may still be one. */
#ifndef TRACES_FAULTS_H
#define TRACES_FAULTS_H
#include "traces/trace.h"

typedef enum trace_fault_kind {
    /* Of a server. */
    TRACE_FAULT_DOWN,
    TRACE_FAULT_PAUSED,
    TRACE_FAULT_APP_FAILS,
    TRACE_FAULT_NOOP_HELD,
    TRACE_FAULT_CLOCK_SKEWED,   /* amount: the sum of its jumps, in microseconds */
    TRACE_FAULT_CLOCK_DRIFTS,   /* amount: parts per million */
    TRACE_FAULT_THREAD_STOPPED, /* one for each thread; number: the lowest that was free */
    /* Of its disk. */
    TRACE_FAULT_DISK_HELD,
    TRACE_FAULT_REPORTS_HELD,
    TRACE_FAULT_DISK_SLOW,
    TRACE_FAULT_DISK_FULL,
    TRACE_FAULT_DISK_FAILS,
    TRACE_FAULT_WRITE_ERRORS, /* the last of the errors ends it */
    TRACE_FAULT_READ_ERRORS,
    TRACE_FAULT_ENTRY_DAMAGED, /* one for each entry; number: its index */
    TRACE_FAULT_VOTE_DAMAGED,
    TRACE_FAULT_SNAPSHOT_DAMAGED,
    TRACE_FAULT_REFUSES_START, /* it has found one of the last two */
    /* Of the link from `node` to `peer`. */
    TRACE_FAULT_CUT,
    TRACE_FAULT_LOSSY,
    TRACE_FAULT_OWN_LATENCY,
    TRACE_FAULT_LINK_HELD,
    TRACE_FAULT_TYPE_HELD,    /* one for each type, and for each selection by content */
    TRACE_FAULT_MESSAGE_HELD, /* one for each message that is held by its number */
    TRACE_FAULT_COUNT
} trace_fault_kind;

typedef struct trace_fault {
    trace_fault_kind kind; /* this and the next four identify a fault */
    sim_id node, peer;     /* peer: 0 for a fault of a server */
    uint64_t number;
    const char *type; /* of messages, perhaps followed by fields; or NULL */
    /* The latest event that set it.  NULL only if a recording has just the end of a fault. */
    const trace_event *set;
    const trace_event *ended; /* NULL: it is in force */
    /* The event that set the fault of the disk or the application that stopped it, or NULL. */
    const trace_event *because;
    int64_t amount;
} trace_fault;

/* Whether it holds only some messages of this type, as `hold AppendEntries entries 1` does. */
static inline bool trace_holds_content_of(const trace_fault *f, const char *type)
{
    return sim_starts_with(f->type, type) && strchr(f->type, ' ') == f->type + strlen(type);
}

typedef struct trace_fault_traits {
    bool is_of_link, is_of_disk;
    bool waits_for_write;  /* it does nothing until its node writes */
    bool meets_each_write; /* and then acts on all writes, so no event shows which it has hit */
    bool is_damage;        /* it does nothing until its node starts */
    bool holds_messages;
    /* How a request can wait on it.  With none of these, it acts only through other events,
     * such as a lost message, a crash or an election. */
    bool blocks;     /* its node or its link does nothing */
    bool can_delay;  /* it stops some work, which a request may or may not need */
    bool only_slows; /* all work still gets done, without a retry or a repair */
    bool has_value;  /* such as a latency, so a second one in its place replaces it */
    /* While it is in force, a reason names it in a sentence about its node or its link. */
    bool is_obstacle;
    /* A mode of a disk has the op of the event that sets it.  Another mode or `ok` ends it. */
    sim_disk_op disk_mode;
} trace_fault_traits;
/* Ask this table, and do not rely on the order of the kinds.  The last row is empty, and stands
 * for TRACE_FAULT_OF_MESSAGE (model/transit.h). */
extern const trace_fault_traits trace_fault_kinds[TRACE_FAULT_COUNT + 1];

/* The mode of a disk that an event with this op sets, or TRACE_FAULT_COUNT. */
trace_fault_kind trace_fault_of_disk_mode(sim_disk_op op);

static inline bool trace_fault_slows_writes(trace_fault_kind kind)
{
    return trace_fault_kinds[kind].meets_each_write && trace_fault_kinds[kind].only_slows;
}

/* Whether a write or a read of the node fails in this event, because the scenario has ordered
 * storage errors. */
static inline bool trace_is_storage_error(const trace_event *e)
{
    return trace_disk_op(e) == SIM_DISK_OP_FAILED &&
           (e->as->disk.what_id == SIM_DISK_WHAT_WRITE ||
            e->as->disk.what_id == SIM_DISK_WHAT_READ);
}

/* The fault that such an error belongs to, or that an event with the op "error" sets. */
static inline trace_fault_kind trace_fault_of_error(const trace_event *e)
{
    return e->as->disk.what_id == SIM_DISK_WHAT_READ ? TRACE_FAULT_READ_ERRORS
                                                     : TRACE_FAULT_WRITE_ERRORS;
}

/* The event that set a fault that is in force, or NULL.  Of several damaged entries, it is that
 * of the lowest, before which a restart cuts the log. */
const trace_event *trace_model_fault(const trace_model *m, trace_fault_kind kind, sim_id node,
                                     sim_id peer);
/* The latest occurrence of each fault of this kind and place, in force or not, ordered by
 * number and type.  They are valid until the model moves. */
const trace_fault *trace_model_faults(const trace_model *m, trace_fault_kind kind, sim_id node,
                                      sim_id peer, size_t *n);
/* The same for a kind that occurs at most once in a place.  NULL: it has not occurred. */
const trace_fault *trace_model_latest_fault(const trace_model *m, trace_fault_kind kind,
                                            sim_id node, sim_id peer);
/* Whether the server has submitted a write that has not ended.  A disk that is held or slow
 * hinders nothing else. */
bool trace_model_is_writing(const trace_model *m, sim_id node);

/* Sets of messages, which can be joined with |. */
#define TRACE_REQUESTS(rpc) (1U << 2 * (rpc))
#define TRACE_REPLIES(rpc)  (2U << 2 * (rpc))
#define TRACE_ANY_MESSAGE   (TRACE_REQUESTS(TRACE_RPC_COUNT) - 1)

/* The latest delivery of one of these messages from the speaker (0: anyone) to the listener, or
 * NULL if the trace shows none.  It counts even if the listener has ignored it, or crashed
 * since. */
const trace_event *trace_model_heard(const trace_model *m, sim_id listener, sim_id speaker,
                                     uint32_t messages);

#endif
