/* violations.h - what a trace shows about its violation and its waivers (sim/going_on.h). */
#ifndef TRACES_MODEL_VIOLATIONS_H
#define TRACES_MODEL_VIOLATIONS_H
#include "sim/checker/waivers.h"
#include "traces/trace.h"

/* The violation, if a command or a step of a node follows it; else NULL.  A recording always
 * gives NULL: it is checked afterwards, so it has not chosen to go on.  This reads all events
 * after the violation. */
const trace_event *trace_passed_violation(const trace *t);

/* If a leader is accused of a truncation, and its own campaign for that term has named a log
 * that ends before the entry: that RequestVote.  Else NULL. */
const trace_event *trace_disowning_request(const trace *t, const trace_event *violation);

/* The option `waive` of the header.  An ID that this release cannot waive is left out. */
check_waivers trace_waivers(const trace *t);

/* Whether it is the note of a waived rule's first breach. */
static inline bool trace_is_waived_breach(const trace_event *e)
{
    return e->kind == SIM_EVENT_NOTE && e->as->text.waived;
}

/* Whether it is the violation of a rule of sim/checker/step_rules.h. */
static inline bool trace_is_unsafe_step(const trace_event *e)
{
    return e->kind == SIM_EVENT_VIOLATION &&
           check_rule_is_about_a_step(check_rule_named(e->as->violation.rule));
}

/* How many facts of a violation are shown.  An unsafe step has one, which is its deed. */
static inline int trace_facts_shown(const trace_event *violation)
{
    return trace_is_unsafe_step(violation) ? 1 : 2;
}

#endif
