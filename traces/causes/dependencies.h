/* dependencies.h - the events that a failure depends on (docs/tutorial/failures.md).
 *
 *     trace_dependencies d;
 *     trace_dependencies_find(t, &d);
 *     bool strong = trace_depends_on(&d, e->seq);
 *     trace_dependencies_free(&d);
 *
 * Reports, the debugger, pages and pictures all ask here.  The search follows messages and
 * quorums, and the steps that wrote or destroyed the state that those steps used.  It reads
 * only events, so it works for every engine and for stored traces.  It does not prove that an
 * event was necessary, and no chain of events leads to a cut or a pause.  So faults are added
 * and taken away as the trace's proof says (proven_faults.h).  Memory is linear in the events.
 *
 * A step is what one server did for one input. It is named by the seq of its first event.
 * The facts of a violation are the two events that contradict each other, such as two elections
 * in one term.  Its evidence is the log indexes that they name, without the second if that is
 * lower. */
#ifndef TRACES_CAUSES_DEPENDENCIES_H
#define TRACES_CAUSES_DEPENDENCIES_H
#include "sim/checker/waivers.h"
#include "traces/conduct/breaches.h"
#include "traces/waiting/waiting.h"

typedef enum trace_loss_cause {
    TRACE_LOSS_TRUNCATION,
    TRACE_LOSS_OVERWRITE, /* an append in the middle of the log */
    TRACE_LOSS_SNAPSHOT,
    TRACE_LOSS_CRASH, /* it was not on the disk */
    TRACE_LOSS_TORN_WRITE,
    TRACE_LOSS_WIPE,
    TRACE_LOSS_DAMAGE,
    TRACE_LOSS_OTHER, /* the running server dropped it, and no event says how */
    TRACE_LOSS_BACKUP,
    TRACE_LOSS_FORCING, /* the library's recovery tool has discarded it */
} trace_loss_cause;

/* A step that took entries, or a vote or a term, from a server. */
typedef struct trace_loss {
    uint64_t seq;             /* the event that destroyed it */
    uint64_t written;         /* the event that gave the vote or entered the term; else 0 */
    sim_entry_id first, last; /* the entries; index 0: none; term 0: the trace omits it */
    uint64_t term;            /* of the vote, or the term that was lost */
    trace_loss_cause cause;
    sim_id node;
    sim_id vote; /* 0: no vote was lost */
    bool loses_term;
    bool was_durable; /* a fault of the disk destroyed it, which Raft need not survive */
} trace_loss;

enum { TRACE_MARKS_MAX = 3, TRACE_BYSTANDERS_MAX = 6, TRACE_DEED_BYTES = 320 };

/* A step that reports always show: it is guilty, or it shows the failure.  They mark it
 * with `>` if trace_dependencies.blames is set. */
typedef struct trace_mark {
    uint64_t step;
    sim_id node;
    const trace_rule *rule;      /* NULL: it is not guilty */
    char deed[TRACE_DEED_BYTES]; /* how it breaks that rule; else "" */
    char row[TRACE_DEED_BYTES];  /* the same, in the words of a summary */
} trace_mark;

enum { TRACE_LOSSES_MAX = 4, TRACE_UNRELATED = UINT8_MAX };
enum { TRACE_VIOLATION_STEPS = 14, TRACE_EXPECTATION_STEPS = 6 }; /* that a report shows */
enum {
    TRACE_HANDLING_STEPS = 10,
    TRACE_REPORT_STEPS_MAX = TRACE_HANDLING_STEPS + TRACE_EXPECTATION_STEPS
};

typedef struct trace_dependencies {
    /* By seq: how far the event is from the failure, or TRACE_UNRELATED. NULL if nothing failed
     * or no cause is known; then the other arrays are NULL too. */
    uint8_t *distance;
    uint64_t *step; /* by seq: the event's step */
    uint64_t *next; /* by seq: the next event of the same step, or 0 */
    bool *idle;     /* by line: the events show that it cannot have mattered */
    uint32_t lines_n;
    uint64_t end;          /* the seq at which the run first failed or is stuck; else 0 */
    uint64_t failure;      /* that the rest is about: the first violation, else `end` */
    uint64_t facts[2];     /* the seq of the first violation's facts; 0: none */
    uint64_t evidence[2];  /* by fact: its log index (see above); 0: none */
    uint64_t compaction;   /* a snapshot by which a restart has lost entries or members, or 0 */
    uint64_t circle;       /* the first delivery of messages that circle without end, or 0 */
    trace_waiting waiting; /* at `end`; it has no lines unless the run is stuck */
    trace_loss losses[TRACE_LOSSES_MAX]; /* of what the failure is about, oldest first */
    uint32_t losses_n;
    /* These follow them in the array.  No step is to blame, and the failed line is not about
     * them, so only a full report has them. */
    uint32_t other_losses_n;
    /* For each other rule that another step breaks, the first such step.  These are valid even
     * without `distance`. */
    trace_mark bystanders[TRACE_BYSTANDERS_MAX];
    uint32_t bystanders_n, bystanders_left_out;
    /* If a request is awaited: its own step, then others that handled it, in any order. */
    uint64_t handling[TRACE_HANDLING_STEPS];
    uint32_t handling_n;
    trace_mark marks[TRACE_MARKS_MAX]; /* oldest first */
    uint32_t marks_n;
    uint64_t waived[CHECK_WAIVERS_MAX]; /* the step that first breaks each waived rule */
    uint32_t waived_n;
    /* An invariant is violated, the engine has failed, messages circle, or a step is guilty.
     * Otherwise the scenario may only expect the wrong thing, so no step is marked or pale. */
    bool blames;
    uint64_t reason; /* the event that gave a failed expectation its actual value, or 0 */
} trace_dependencies;

/* For all failures of the run. One with a planted bug that ends in `never` counts as stuck. */
void trace_dependencies_find(const trace *t, trace_dependencies *out);
/* For one violation or failed expectation. `waiting` stays empty. */
void trace_dependencies_of(const trace *t, const trace_event *failure, trace_dependencies *out);
void trace_dependencies_free(trace_dependencies *d);

/* True for every event of a run that did not fail. */
static inline bool trace_depends_on(const trace_dependencies *d, uint64_t seq)
{
    return !d->distance || d->distance[seq] != TRACE_UNRELATED;
}
static inline bool trace_line_is_idle(const trace_dependencies *d, uint32_t line)
{
    return line < d->lines_n && d->idle[line];
}
/* NULL if the step is not marked. */
static inline const trace_mark *trace_mark_of(const trace_dependencies *d, uint64_t step)
{
    for (uint32_t i = 0; i < d->marks_n; i++)
        if (d->marks[i].step == step)
            return &d->marks[i];
    return NULL;
}
/* The step that breaks a rule and is connected with the failure (relevance.h), or NULL. */
static inline const trace_mark *trace_guilty_step(const trace_dependencies *d)
{
    for (uint32_t i = 0; i < d->marks_n; i++)
        if (d->marks[i].rule)
            return &d->marks[i];
    return NULL;
}
/* Whether any step before the failure breaks a rule, be it guilty or not. */
static inline bool trace_has_broken_rule(const trace_dependencies *d)
{
    return trace_guilty_step(d) || d->bystanders_n;
}
static inline bool trace_handles_request(const trace_dependencies *d, uint64_t step)
{
    for (uint32_t i = 0; i < d->handling_n; i++)
        if (d->handling[i] == step)
            return true;
    return false;
}
static inline bool trace_breaks_waived_rule(const trace_dependencies *d, uint64_t step)
{
    for (uint32_t i = 0; i < d->waived_n; i++)
        if (d->waived[i] == step)
            return true;
    return false;
}
/* How many of the nearest steps a report shows; at most TRACE_REPORT_STEPS_MAX. */
uint32_t trace_report_steps(const trace *t, const trace_dependencies *d);
/* Fills `steps` with at most `max` steps that are nearest to the failure, oldest first, and
 * returns their number. *further is the number of other steps that it depends on. */
uint32_t trace_nearest_steps(const trace *t, const trace_dependencies *d, uint64_t *steps,
                             uint32_t max, uint64_t *further);

/* ---- single events (direct_causes.c) ---- */

enum { TRACE_DIRECT_CAUSES_MAX = (2 * SIM_NODES_MAX) + 1 }; /* a joint quorum and the trigger */
/* The quorum and the trigger of an event, or the reasons of a failure. Returns their number. */
uint32_t trace_direct_causes(const trace *t, const trace_event *e, uint64_t *out);
/* The delivery that led to an event on the same node, or NULL.  For a reply, that need not be
 * its request: see traces/model/replies.h. */
const trace_event *trace_delivery_behind(const trace *t, const trace_event *e);
/* Whether a chain of causes ends here. A timer's cause is the event that set it, and each
 * heartbeat sets the next, so that chain would reach back through the whole term. */
bool trace_ends_chain(const trace *t, const trace_event *e);
/* The servers that supported an election or a leader's commit; 0 if the trace omits them. */
sim_set trace_quorum(const trace *t, const trace_event *e);

/* ---- text (text/loss_words.c and text/causes.c) ---- */

/* "n1 loses 4@1 here" */
void trace_loss_label(const trace *t, const trace_loss *loss, sim_text *out);
/* "n1 loses 4@1 here: it installs a snapshot up to 3@1" */
void trace_loss_sentence(const trace *t, const trace_loss *loss, sim_text *out);
/* The same for a summary, whose words stay because users keep it as a golden file.  They differ
 * only for a crash: "n1 loses 4@1 here: it crashes, …" for "the crash loses n1's unsynced …".
 */
void trace_loss_row(const trace *t, const trace_loss *loss, sim_text *out);
/* The sentence for a place away from the event: "n1 loses 4@1 at event 125: it installs …" */
void trace_loss_account(const trace *t, const trace_loss *loss, sim_text *out);
/* Appends each loss with its event, and for a failed line the writes that were given up. */
void trace_losses_print(const trace *t, const trace_dependencies *d, bool colour,
                        sim_text *out);
/* The same without the events, and without what the failed line is not about. */
void trace_losses_print_short(const trace *t, const trace_dependencies *d, bool colour,
                              sim_text *out);
/* "Raft's rule (Figure 2, Candidates): A candidate with …" */
void trace_rule_sentence(const trace_rule *rule, sim_text *out);
/* Appends a heading and the bystanders, if there are any.  A short list omits the rules' words.
 */
void trace_bystanders_print(const trace_dependencies *d, bool is_short, bool colour,
                            sim_text *out);
/* Appends the given steps, which must ascend.  It moves the model. */
void trace_these_steps_print(trace_model *model, const trace_dependencies *d,
                             const uint64_t *steps, uint32_t n, bool colour, sim_text *out);
/* Appends the nearest steps, each with its server's state and what it did. */
void trace_steps_print(const trace *t, const trace_dependencies *d, uint32_t steps_max,
                       bool colour, sim_text *out);

#endif
