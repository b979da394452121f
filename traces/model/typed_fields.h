/* typed_fields.h - what a command, an expectation or a violation means, in any trace.
 *
 * Traces of 0.2.0 and earlier have little more than the texts of these events, and so do runs
 * that are driven from C.  A few other facts are text in every trace.  These functions then
 * recover the fields from the text.  New code should ask them.  They are in the files
 * typed_*.c. */
#ifndef TRACES_MODEL_TYPED_FIELDS_H
#define TRACES_MODEL_TYPED_FIELDS_H
#include "traces/trace.h"

const trace_event *trace_last_command(const trace *t); /* or NULL */
/* The members of sim_event_data.command with the same names, or "". */
const char *trace_command_on(const trace_event *command);
const char *trace_command_request(const trace_event *command);
const char *trace_command_messages(const trace *t, const trace_event *command);
/* The nodes that it names.  An older trace has a selector such as `leader` only as text, so its
 * node is missing. */
sim_set trace_command_nodes(const trace *t, const trace_event *command);
/* Its `op_id`, which a trace of 0.1.0 has only as text. */
sim_command_op trace_command_op(const trace_event *command);
/* False if the trace does not say which nodes or links it means, as for `hold leader -> n2` in
 * a trace of 0.1.0. */
bool trace_command_is_resolved(const trace *t, const trace_event *command);
/* Whether it was skipped, or has ended the run.  It may still have done a part of its work. */
bool trace_command_failed(const trace *t, const trace_event *command);
/* Adds `every_us` or `ends_load` to a copy of a command's values, for a `load` of 0.7.0.
 */
void trace_complete_load(const trace *t, const trace_event *command, sim_event_data *as);
static inline bool trace_is_replication(const trace_envelope *m)
{
    return m->rpc == TRACE_RPC_APPEND || m->rpc == TRACE_RPC_SNAPSHOT;
}
/* The answer of a response, or else the name of its status. */
const char *trace_answer_words(const trace_event *response);
/* Whether timers fire by themselves during this command.  NULL is fine. */
static inline bool trace_lets_time_flow(const trace_event *command)
{
    const sim_verb verb = trace_verb(command);
    return verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER;
}
/* When the run ended.  After a final `advance`, that is later than its last event. */
sim_us trace_end_us(const trace *t);
/* The line that sets this option for the cluster, or 0, if the header has no `option_lines`. */
uint32_t trace_option_line_in_source(const trace *t, const char *name);
/* Whether the engine reports what its library's state machine gets.  Before 0.5.0, the header
 * does not say so, and a trace shows it only by such a report. */
bool trace_shows_state_machine(const trace *t);
/* The nodes that a `let` has chosen, or "" for any other event. */
const char *trace_let_choice(const trace_event *e);

/* The conditions that explanations tell apart. */
typedef enum trace_subject {
    TRACE_SUBJECT_OTHER,
    TRACE_SUBJECT_FOLLOWER,
    TRACE_SUBJECT_PRE_CANDIDATE,
    TRACE_SUBJECT_CANDIDATE,
    TRACE_SUBJECT_LEADER,
    TRACE_SUBJECT_LEARNER,
    TRACE_SUBJECT_ROLE_CHANGES,
    TRACE_SUBJECT_TERM,
    TRACE_SUBJECT_VOTE,
    TRACE_SUBJECT_FOLLOWS,
    TRACE_SUBJECT_LAST,
    TRACE_SUBJECT_DURABLE,
    TRACE_SUBJECT_COMMIT,
    TRACE_SUBJECT_APPLIED,
    TRACE_SUBJECT_FIRST,
    TRACE_SUBJECT_LOG,
    TRACE_SUBJECT_LOGS,
    TRACE_SUBJECT_HAS,
    TRACE_SUBJECT_SEES,
    TRACE_SUBJECT_STATE,
    TRACE_SUBJECT_SESSIONS,
    TRACE_SUBJECT_SNAPSHOT,
    TRACE_SUBJECT_CONFIG,
    TRACE_SUBJECT_LEARNERS,
    TRACE_SUBJECT_TRANSFERRING,
    TRACE_SUBJECT_UP,
    TRACE_SUBJECT_PENDING,
    TRACE_SUBJECT_COMMITTED,
    TRACE_SUBJECT_QUEUE,
    TRACE_SUBJECT_MESSAGE,
    TRACE_SUBJECT_VIOLATION,
    TRACE_SUBJECT_OUTAGE,
    TRACE_SUBJECT_ELECTIONS,
    TRACE_SUBJECT_READ_LATENCY,
    TRACE_SUBJECT_OUTAGE_BEGAN, /* this and the next follow the part of a measure */
    TRACE_SUBJECT_LATENCY,
    TRACE_SUBJECT_COUNT
} trace_subject;

typedef enum trace_found { /* without any `not` */
                           TRACE_FOUND_DIFFERS,
                           TRACE_FOUND_HOLDS,
                           TRACE_FOUND_PENDING,
} trace_found;

typedef enum trace_wish {
    TRACE_WANTS_VALUE,        /* `wanted` is a number, a node, a request, a status, or "" */
    TRACE_WANTS_EQUAL,        /* on all nodes */
    TRACE_WANTS_LEADER,       /* that selector, in a trace without typed fields */
    TRACE_WANTS_ANOTHER_NODE, /* `leader other than` */
} trace_wish;

/* A sim_condition_part, with its words as enums. */
typedef struct trace_part {
    trace_subject subject;
    sim_role role; /* that the subject names, or SIM_ROLE_COUNT */
    trace_found found;
    trace_wish wish;
    const char *name; /* of the subject */
    const char *about, *wanted;
} trace_part;
trace_part trace_part_of(sim_condition_part part);

enum { TRACE_PARTS_MAX = 32 };
typedef struct trace_parts {
    trace_part at[TRACE_PARTS_MAX];
    uint32_t n;
} trace_parts;
/* The parts that decide an expectation, or that an `elect` or a `never` waits for.  They live
 * as long as both the trace and the arena. */
void trace_parts_of(const trace *t, const trace_event *e, sim_arena *arena, trace_parts *out);
/* The nodes with which the condition of an expectation begins, as in `all commit 5` or
 * `n2 n3 commit 5`.  Its parts have only the first that fails. */
sim_set trace_condition_nodes(const trace *t, const trace_event *e, sim_id leader);
/* All nodes that it names, also by a selector such as `leader`, but not by `all`. */
sim_set trace_expectation_nodes(const trace *t, const trace_event *e);
/* Whether the event is the failure of a `converge`.  Its condition is only that word. */
bool trace_is_failed_converge(const trace_event *e);
/* The numbers that follow this phrase in an expectation and in its actual value, which no typed
 * field has.  False if either lacks one, as in `at most 3`, or if several parts decide. */
bool trace_compared_numbers(const trace_event *e, const char *phrase, uint64_t *wanted,
                            uint64_t *found);

/* fact: 0 or 1.  The log index that it is about, or 0. */
uint64_t trace_violation_index(const trace_event *violation, int fact);
bool trace_violation_is_indirect(const trace_event *violation);
/* The sentence of a fact, without the number of its event. */
const char *trace_without_event(const char *text, sim_arena *arena);

/* ---- what every trace has only as text ---- */

/* The `loss` and the `latency` of a link that has neither fault. */
#define TRACE_NO_LOSS       "0%"
#define TRACE_USUAL_LATENCY "default"
/* Whether the event is that of a plain `heal`, which also resets loss and latency. */
bool trace_heals_all(const trace_event *e);
/* Whether the command checks a condition: `await`, `never` or `settle until`. */
bool trace_command_checks(const trace_event *e);
/* Whether it is a `hold noop` or a `release noop`. */
bool trace_command_is_about_noop(const trace_event *e);
/* "80ms" of the command `disk n2 slow 80ms`, or NULL. */
const char *trace_slow_disk_time(const trace_event *command);
/* The microseconds of a `skew`, or the parts per million of a `drift`.  False: it has none. */
bool trace_clock_change(const trace_event *command, int64_t *amount);
/* The name of the library's assertion that is violated, in double quotes. */
const char *trace_violation_assertion(const trace_event *violation);
/* Of two commands, two notes, two expectations or two violations. */
bool trace_texts_are_equal(const trace_event *a, const trace_event *b);
/* Whether a note of a log is the other note, followed by the library's error. */
bool trace_note_adds_error(const trace_event *note, const trace_event *other);
/* What speaks against a vote, by the rules of thesis 3.4, 3.6.1 and 4.2.3. */
typedef enum trace_objection {
    TRACE_OBJECTION_UNKNOWN,
    TRACE_OBJECTION_LOG,    /* the voter's log is ahead of the candidate's */
    TRACE_OBJECTION_TERM,   /* the request's term is too low */
    TRACE_OBJECTION_VOTE,   /* it has voted for another candidate of that term */
    TRACE_OBJECTION_LEADER, /* it still hears a leader, and says so */
    TRACE_OBJECTION_COUNT
} trace_objection;
/* The one that a node states with exactly these words. */
trace_objection trace_reason_objection(const char *why);
/* Whether a node says with these words that the candidate is not a member. */
bool trace_reason_is_membership(const char *why);
/* The same for a binding that ignores a reply because its call has ended.  NULL is fine. */
bool trace_reason_is_ended_call(const char *why);
/* The other servers that a transfer or a membership change waits for; 0 for other requests. */
sim_set trace_request_targets(const trace *t, const trace_event *request, sim_set voters);
/* Changes the members as the request asks.  False: it is no change of members. */
bool trace_request_change(const trace *t, const trace_event *request, sim_membership *members);
/* The query in the command of a read: *bytes of them.  Any other command is returned whole. */
const char *trace_read_query(const char *command, size_t *bytes);
/* Why the run did not pass, if the footer blames this line of the scenario; else NULL. */
const char *trace_failure_at_line(const trace *t, uint32_t line);
/* The note with which the engine's failure ended the run, or NULL. */
const trace_event *trace_engine_failure(const trace *t);
/* The `drop NODE -> CLIENT` behind this note about a lost answer, or NULL. */
const trace_event *trace_drop_of_answer(const trace *t, const trace_event *loss,
                                        const char *client);
/* Whether an entry's `kind_and_text` is that of a client's command. */
bool trace_entry_is_command(const char *kind_and_text);
/* SIM_ENTRY_KIND_COUNT if the text is NULL or names no kind. */
sim_entry_kind trace_entry_kind(const char *kind_and_text);
/* Sets *index if the event reports that this node's library has applied or restored up to it.
 */
void trace_read_applied(const trace *t, const trace_event *e, sim_id node, uint64_t *index);
/* Where a handler of the node waits from this event on, up to a newline.  "": none waits any
 * more.  NULL: the event does not say. */
const char *trace_blocked_handler(const trace *t, const trace_event *e, sim_id node);
/* The event up to seq at which a library has confirmed this read at an *index that its node had
 * not applied then, or NULL. */
const trace_event *trace_read_ready(const trace *t, const trace_event *request, uint64_t seq,
                                    uint64_t *index);
/* For a diagram: "1.5s" becomes "1500 ms", except in quotations and in an imported recording.
 */
const char *trace_times_in_ms(const trace *t, sim_arena *arena, const char *sentence);

#endif
