/* overshoot.c - explains a wait for an exact number that the server has already passed.
 *
 *     settle until n3 commit 2
 *     The commit index of n3 went from 1 to 3 (…); try `commit at least 2`.
 *
 * One message can commit several entries, and one election can skip several terms.  Nothing
 * hinders the cluster then, so the search for an obstacle would find none. */
#include "traces/waiting/inquiry.h"

#include <assert.h>

uint64_t wait_value_of(const trace_node *n, uint32_t value)
{
    assert(value == SIM_STATE_TERM || value == SIM_STATE_LAST || value == SIM_STATE_DURABLE ||
           value == SIM_STATE_COMMIT || value == SIM_STATE_APPLIED);
    return value == SIM_STATE_TERM      ? n->term
           : value == SIM_STATE_LAST    ? n->last.index
           : value == SIM_STATE_DURABLE ? n->durable
           : value == SIM_STATE_COMMIT  ? n->commit
                                        : n->applied;
}

static bool is_waiting_command(const inquiry *q)
{
    const sim_verb verb = trace_verb(q->command);
    return (verb == SIM_VERB_AWAIT || verb == SIM_VERB_SETTLE) &&
           q->command->line == q->now->line;
}

typedef struct jump {
    const trace_event *first; /* that changed the value */
    uint64_t from, to;
} jump;

static bool is_input(const trace_event *e)
{
    return e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER ||
           e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_COMMAND;
}

/* A condition is checked between inputs, so a value that lasts only within one is skipped too.
 */
static jump find_jump(inquiry *q, sim_id id, uint32_t value, uint64_t wanted)
{
    trace_model_seek(q->past, q->command->seq);
    const trace_node *n = trace_model_node(q->past, id);
    jump step = {.from = wait_value_of(n, value)};
    for (uint64_t seq = q->command->seq + 1; seq <= q->seq; seq++) {
        const trace_event *e = &q->t->events[seq - 1];
        if (is_input(e) || seq == q->seq) {
            step.to = wait_value_of(n, value);
            if (step.from < wanted && step.to > wanted)
                return step;
            step = (jump){.from = step.to};
        }
        trace_model_step(q->past);
        if (!step.first && wait_value_of(n, value) != step.from)
            step.first = e;
    }
    return (jump){0};
}

void wait_say_overshoot(inquiry *q, sim_id id, const char *subject, uint32_t value,
                        uint64_t wanted)
{
    if (!wanted || wait_value_of(wait_node(q, id), value) <= wanted || !is_waiting_command(q))
        return;
    q->has_overshot = value != SIM_STATE_TERM; /* a fault may have driven a term up */
    const jump over = find_jump(q, id, value, wanted);
    const char *hint = wait_format(q, "try `%s at least %" PRIu64 "`", subject, wanted);
    wait_cite(q, over.first);
    const char *entries = value == SIM_STATE_TERM
                              ? ""
                              : wait_format(q, "entries %" PRIu64 " to %" PRIu64 " at once, ",
                                            over.from + 1, over.to);
    if (over.first)
        wait_say(q, WAIT_DETAIL,
                 "the %s%s of %s went from %" PRIu64 " to %" PRIu64 " (%s%s); %s", subject,
                 value == SIM_STATE_TERM ? "" : " index", wait_name(q, id), over.from, over.to,
                 entries, wait_event(q, over.first->seq), hint);
    else
        wait_say(q, WAIT_DETAIL, "%s has passed %s %" PRIu64 "; %s", wait_name(q, id), subject,
                 wanted, hint);
}

void wait_say_passed(inquiry *q, const char *what, sim_id id, const char *words)
{
    uint64_t wanted, found;
    if (!trace_compared_numbers(q->now, words, &wanted, &found) || found <= wanted ||
        !is_waiting_command(q))
        return;
    wait_say(q, WAIT_DETAIL,
             "the %s of %s is already %" PRIu64 "; try `%s at least %" PRIu64 "`", what,
             wait_name(q, id), found, words, wanted);
}
