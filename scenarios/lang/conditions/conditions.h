/* conditions.h - what `expect`, `await` and `settle until` understand.
 *
 * A condition is parsed once, asked often (after every event of an `await`), and shows what is
 * so in the words in which it is written. */
#ifndef SCENARIOS_LANG_CONDITIONS_CONDITIONS_H
#define SCENARIOS_LANG_CONDITIONS_CONDITIONS_H
#include "scenarios/lang/arguments.h"
#include "scenarios/lang/run.h"

/* The groups, each a file: rows up to one without a name. */
extern const scenario_command_info lang_node_conditions[], lang_cluster_conditions[],
    lang_history_conditions[], lang_request_conditions[], lang_replication_conditions[],
    lang_measure_conditions[];

/* comparisons.c */
[[nodiscard]] bool lang_parse_bound(lang_parser *p,
                                    lang_predicate *out); /* [at least|most], or a sign */
[[nodiscard]] bool lang_parse_value(lang_parser *p,
                                    lang_predicate *out); /* the same, and a number */
bool lang_number_is(const lang_predicate *t, uint64_t actual);
/* As these two, but a number of a node may stand for the literal one. */
[[nodiscard]] bool lang_parse_operand(lang_parser *p, lang_predicate *out);
bool lang_operand_is(const lang_run *r, const lang_predicate *t, uint64_t actual);
/* What follows the name of a condition on a node, and whether it holds. */
[[nodiscard]] bool lang_parse_predicate(lang_parser *p, lang_predicate *out);
bool lang_predicate_holds(lang_run *r, const lang_predicate *t, sim_id node);
/* Whether it asks for a value that a crash has taken from this node, or from the other one. */
bool lang_lacks_value(const lang_run *r, const lang_predicate *t, sim_id node);
/* Appends the node's value, or "crashed" if it has none. */
void lang_show_value(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out);
sim_id lang_other_node(const lang_run *r, const lang_predicate *t); /* 0: none, or not now */
/* The least number or index that fulfills it.  0: there is none to wait for. */
uint64_t lang_number_to_reach(const lang_run *r, const lang_predicate *t);
/* Appends " and n2 commit 2", if the predicate compares with another node. */
void lang_show_other_value(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out);

/* Whether the source has what the condition reads; else that is reported at the last word. */
bool lang_is_available(lang_parser *p, const scenario_command_info *what);
/* After what a node is instead of what was expected: whom it follows, when that says more. */
void lang_add_follows(lang_run *r, const lang_atom *a, sim_id node, sim_text *out);

/* Where the logs of two nodes differ; 0: nowhere.  What a snapshot stands for is committed, and
 * so the same in all. */
uint64_t lang_log_difference(const lang_run *r, sim_id a, sim_id b);
void lang_put_log(const lang_run *r, sim_id node, sim_text *out); /* log "1@1 2@1" */
/* These compare the text of an application's state (states.c). */
bool lang_state_is(lang_run *r, sim_id node, const char *text);
bool lang_states_are_equal(lang_run *r, sim_id a, sim_id b);

/* The newest request of the name at this place.  False: there is none yet. */
bool lang_request_of(const lang_run *r, uint32_t name, sim_request *out);
bool lang_has_requests(const scenario_source *source);
bool lang_no_request(lang_parser *p, const lang_token *t); /* reports the name; false */
/* Records which followed requests are in the node's log up to a committed index. */
void lang_record_commits(lang_run *r, sim_id node, uint64_t commit);
void lang_record_time(lang_run *r, const sim_event *e);
/* False, with the run's error, if it names a latency of which a line has skipped a part.  Neither
 * a bound on that nor its denial says anything.  c may be NULL. */
bool lang_check_latencies(lang_run *r, const lang_condition *c);
void lang_record_loss(lang_run *r, const sim_event *loss);

bool lang_is_measure(const scenario_command_info *condition);
/* Before a wait for this condition; sim_measure_unwatch() follows it. */
void lang_watch_bounds(lang_run *r, const lang_condition *c);

/* Reports counts that are always 0, when the whole file was read. */
void lang_check_counts(lang_parser *p);
/* The same for a wait for a violation that no line expects, which fails whether or not it comes. */
void lang_check_awaited_violations(lang_parser *p);

/* Up to the end or `within`. */
const lang_condition *lang_parse_condition(lang_parser *p);
bool lang_holds(lang_run *r, const lang_condition *c);
/* For a debugger, which stops at every event that a condition such as `event drop` names.
 * Whether such an atom of an alternative that holds has a new match since the last call.  `seen`
 * has a number for each atom, and begins with zeros. */
bool lang_has_new_match(lang_run *r, const lang_condition *c, uint64_t *seen);
/* As lang_holds(), but a value that is missing or not measured to its end counts as met. */
bool lang_may_hold(lang_run *r, const lang_condition *c);
/* The parts of a node's state that it depends on, as bits such as SIM_STATE_ROLE. */
uint32_t lang_condition_reads(const lang_condition *c);
bool lang_is_met(void *run); /* what the step waits for: a sim_until_fn */
/* What is so, in the words of the condition; and what was expected of the first atom that
 * does not hold, in each alternative (the whole alternative when one holds). */
void lang_describe(lang_run *r, const lang_condition *c, sim_text *expected, sim_text *actual);
/* The parts that decide the result: in each alternative those of the first atom that does not
 * hold, or the first atom of an alternative that holds.  Returns out. */
const lang_parts *lang_deciding_parts(lang_run *r, const lang_condition *c, lang_parts *out);
/* Adds a part, unless there is no room.  A number other than 0 stands for `wanted`. */
void lang_add_part(lang_parts *parts, sim_condition_part part, uint64_t number);

/* For `FIELD VALUE` of `expect event`.  Reports a mistake if the field cannot have the value.
 */
void lang_check_event_field(lang_parser *p, sim_event_kind kind, const char *field,
                            const lang_token *value);

#endif
