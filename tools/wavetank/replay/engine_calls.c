/* engine_calls.c - finds the call into the engine that made an event, for `replay --debug`.
 *
 * A trace does not record calls.  So the scenario runs again, and each call is noted with the
 * number of events before it.  Calls are numbered from 1, and 0 means none.  Most events follow
 * their call, as a new role follows "timer".  Some precede it, as a request does "propose". */
#include "tools/wavetank/replay/engine_calls.h"
#include "sim/base/memory.h"
#include "sim/call_watch.h"
#include "sim/event/kind_bit.h"
#include "tools/wavetank/replay/compare.h"
#include "traces/causes/dependencies.h"
#include "traces/faults.h"
#include "traces/model/typed_fields.h"

#include <assert.h>
#include <inttypes.h>

typedef struct call {
    uint64_t events_before;
    sim_id node;
    const char *name;
} call;

typedef struct made_message {
    const sim_message *message;
    size_t call;
    uint64_t send; /* its event, or 0 */
} made_message;

static struct {
    uint64_t events_n;
    call *calls; /* from 1 to calls_n */
    size_t calls_n, calls_capacity;
    made_message *messages;
    size_t messages_n, messages_capacity;
} seen;

/* ---- watching ---- */

static bool note_call(sim_id node, const char *name, uintptr_t function)
{
    (void)function;
    seen.calls = sim_grow(seen.calls, &seen.calls_capacity, seen.calls_n + 2, sizeof(call));
    seen.calls[++seen.calls_n] = (call){seen.events_n, node, name};
    return false;
}

static void note_messages(const sim_actions *todo)
{
    for (uint32_t i = 0; i < todo->n; i++)
        if (todo->at[i].kind == SIM_DO_SEND)
            SIM_APPEND(seen.messages, seen.messages_n, seen.messages_capacity,
                       (made_message){todo->at[i].message, seen.calls_n, 0});
}

/* A message's address is used again, so the newest one with it is meant. */
static void note_event(void *self, const sim_event *e)
{
    (void)self;
    seen.events_n = e->seq;
    if (e->kind != SIM_EVENT_SEND || e->as.message.forged)
        return;
    size_t i = seen.messages_n;
    while (i && seen.messages[i - 1].message != e->as.message.message)
        i--;
    if (i)
        seen.messages[i - 1].send = e->seq;
}

/* ---- from an event to its call; 0 is none ---- */

/* Whether the name of call i is a substring of `names`, so "receive_more" covers "receive". */
static bool is_named(size_t i, const char *names)
{
    return i && i <= seen.calls_n && strstr(names, seen.calls[i].name);
}

/* The node's latest call that began before this event.  node 0: of any node. */
static size_t call_before(uint64_t seq, sim_id node)
{
    size_t i = seen.calls_n;
    while (i && (seen.calls[i].events_before >= seq || (node && seen.calls[i].node != node)))
        i--;
    return i;
}

/* Whether a node's events after this one cannot be the work of its earlier call. */
static bool is_input(const trace_event *e, sim_id node)
{
    return e->kind == SIM_EVENT_COMMAND ||
           (e->node_id == node && (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_CRASH));
}

/* The node's next call, if it has one of these names and comes at once. */
static size_t call_after(const trace *t, const trace_event *e, const char *names)
{
    size_t i = call_before(e->seq, 0) + 1;
    while (i <= seen.calls_n && (seen.calls[i].node != e->node_id || is_named(i, "create")))
        i++;
    if (!is_named(i, names))
        return 0;
    for (const trace_event *next = e + 1; next < t->events + seen.calls[i].events_before;
         next++)
        if (next->at_us != e->at_us || is_input(next, e->node_id))
            return 0;
    return i;
}

/* The node's latest call.  0 if that is "create" or a "wake" without effect, or if time has
 * passed or another input has come since. */
static size_t call_of_effect(const trace *t, const trace_event *e)
{
    const size_t i = call_before(e->seq, e->node_id);
    if (!i || is_named(i, "create"))
        return 0;
    const trace_event *first = t->events + seen.calls[i].events_before;
    if (is_named(i, "wake") && first->kind != SIM_EVENT_TIMER) /* it had no effect */
        return 0;
    for (; first < e; first++)
        if (first->at_us != e->at_us || is_input(first, e->node_id))
            return 0;
    return i;
}

static size_t call_of_send(const trace_event *e)
{
    for (size_t i = 0; i < seen.messages_n; i++)
        if (seen.messages[i].send == e->seq)
            return seen.messages[i].call;
    return 0;
}

/* A paused node takes a request later, and then its effects show the call. */
static size_t call_of_request(const trace *t, const trace_event *e)
{
    static const char names[] = "propose read change transfer snapshot";
    size_t i = call_after(t, e, names);
    for (const trace_event *next = e; !i && next < t->events + t->events_n; next++)
        if (next->cause == e->seq && next->node_id == e->node_id)
            i = call_of_effect(t, next);
    return is_named(i, names) ? i : 0;
}

static bool changes_raft_state(sim_event_kind kind)
{
    const uint64_t kinds = SIM_KIND_BIT(ROLE) | SIM_KIND_BIT(TERM) | SIM_KIND_BIT(VOTE) |
                           SIM_KIND_BIT(APPEND) | SIM_KIND_BIT(TRUNCATE) |
                           SIM_KIND_BIT(COMMIT) | SIM_KIND_BIT(APPLY) | SIM_KIND_BIT(SNAPSHOT) |
                           SIM_KIND_BIT(CONFIG);
    return kinds >> kind & 1;
}

static size_t call_of(const trace *t, const trace_event *e)
{
    const sim_event_kind kind = e->kind;
    const sim_disk_op op = trace_disk_op(e);
    if (kind == SIM_EVENT_VIOLATION || e == trace_engine_failure(t))
        return call_before(e->seq, 0);
    if (!e->node_id)
        return 0;
    if (kind == SIM_EVENT_SEND)
        return call_of_send(e);
    if (kind == SIM_EVENT_REQUEST)
        return call_of_request(t, e);
    if (kind == SIM_EVENT_RESTART) /* a library with its own files has started already */
        return is_named(call_of_effect(t, e), "start") ? call_of_effect(t, e)
                                                       : call_after(t, e, "start");
    if (kind == SIM_EVENT_PROCEED)
        return call_after(t, e, "proceed");
    if (op == SIM_DISK_OP_DURABLE || op == SIM_DISK_OP_NOTIFIED)
        return call_after(t, e, "persisted written installed");
    const bool is_effect = kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_TIMER ||
                           changes_raft_state(kind) || kind == SIM_EVENT_RESPONSE ||
                           kind == SIM_EVENT_PREEMPT || op == SIM_DISK_OP_SUBMITTED ||
                           trace_is_storage_error(e);
    return is_effect ? call_of_effect(t, e) : 0;
}

/* ---- the whole ---- */

/* A step can have several calls, so this is the event that breaks the rule.  0: there is none.
 */
static uint64_t guilty_event(const trace *t)
{
    trace_dependencies d;
    trace_breaches all = {0};
    trace_dependencies_find(t, &d);
    const trace_mark *mark = trace_guilty_step(&d);
    if (mark)
        trace_breaches_find(t, d.failure, &all);
    uint64_t seq = 0;
    for (size_t i = 0; mark && i < all.n && !seq; i++)
        if (all.at[i].rule == mark->rule && d.step[all.at[i].seq] == mark->step)
            seq = all.at[i].seq;
    trace_breaches_free(&all);
    trace_dependencies_free(&d);
    return seq;
}

/* A build for debugging may word its crash differently, so that event is not compared. */
static bool agrees_up_to(const trace *t, const trace *again, uint64_t seq, sim_text *words)
{
    trace head = *t;
    head.events_n = seq;
    if (&t->events[seq - 1] == trace_engine_failure(t) && seq <= again->events_n)
        head.events_n--;
    head.complete = false;
    sim_text difference = {0};
    const bool agrees =
        compare_traces(&(compare_side){"the trace", &head}, &(compare_side){"this run", again},
                       true, false, &difference);
    if (!agrees) {
        sim_text_format(words, "the run does not reach E%" PRIu64 " as the trace does: %s", seq,
                        difference.at);
        branch_run_put_versions(t, words);
        sim_text_put(words,
                     "  = give the scenario instead, or the engine that made the trace\n");
    }
    sim_text_free(&difference);
    return agrees;
}

/* The event that best shows what call i is about, or NULL.  A delivery or a timer is the first
 * event after its call has begun.  Other inputs precede their call, so they are sought back to
 * the previous call.  In both cases, a command of the script will do, too. */
static const trace_event *input_of(const trace *t, size_t i)
{
    const uint64_t before = seen.calls[i].events_before;
    if (is_named(i, "receive_more timer wake call_failed") && before < t->events_n) {
        const trace_event *next = &t->events[before];
        return next->kind == SIM_EVENT_COMMAND || call_of(t, next) == i ? next : NULL;
    }
    const uint64_t before_previous = i > 1 ? seen.calls[i - 1].events_before : 0;
    for (uint64_t seq = before; seq > before_previous; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->kind == SIM_EVENT_COMMAND || call_of(t, e) == i)
            return e;
    }
    return NULL;
}

/* wanted: the event to stop at, if this call has made it; else NULL. */
static void describe(const trace *t, size_t i, const trace_event *wanted, sim_text *out)
{
    const call *c = &seen.calls[i];
    const trace_event *input = input_of(t, i);
    const trace_event *shown = input ? input : wanted;
    sim_text_format(out, "%s handles the call '%s'", t->names[c->node], c->name);
    if (wanted && shown != wanted)
        sim_text_format(out, ", which makes E%" PRIu64, wanted->seq);
    if (shown) {
        sim_text_put(out, ": ");
        trace_event_line(t, shown, false, out);
    }
    sim_text_char(out, '\n');
}

static void explain_missing_call(const trace *t, const trace_event *e, sim_text *out)
{
    sim_text_format(out, "no call of the engine made E%" PRIu64 "\n  ", e->seq);
    trace_event_line(t, e, false, out);
    sim_text_put(out, "\n  = choose an event in which a node acts");
    const trace_event *other = e;
    while (other < t->events + t->events_n && !call_of(t, other))
        other++;
    if (other < t->events + t->events_n)
        sim_text_format(out, ", such as E%" PRIu64, other->seq);
    sim_text_char(out, '\n');
}

uint64_t engine_calls_find(const trace *t, branch_run *prepared, uint64_t seq, sim_text *words)
{
    static const sim_call_watcher watcher = {note_call, note_messages};
    assert(!seen.calls_n && t->events_n && seq <= t->events_n);
    run_options options = prepared->options;
    options.record = TRACE_TYPED;
    options.over.observers = &(sim_observer){.event = note_event};
    options.over.observers_n = 1;
    sim_call_watch = &watcher;
    const bool has_run = run_up_to(prepared->last_seq, prepared->scenario, &options,
                                   &(scenario_diagnostics){0}, &prepared->result);
    sim_call_watch = NULL;
    if (!has_run) {
        sim_text_put(words, "the trace's scenario does not run with this engine\n  = `wavetank "
                            "replay` says why\n");
        return 0;
    }
    const trace *again = prepared->result.trace;
    /* Stop at the chosen event, or else at the one that breaks a rule, or else at the failure.
     */
    const uint64_t wanted = seq ? seq : guilty_event(t);
    const uint64_t failure = trace_failing_seq(t);
    const uint64_t stop = wanted ? wanted : failure;
    if (!agrees_up_to(t, again, stop, words))
        return 0;
    const trace_event *e = &again->events[stop - 1];
    size_t i = wanted ? call_of(again, e) : call_before(failure, 0);
    if (!i && !seq) /* a node can be guilty of a step that Wavetank completes for it */
        i = call_before(e->seq, e->node_id);
    if (i)
        describe(again, i, call_of(again, e) == i ? e : NULL, words);
    else
        explain_missing_call(again, e, words);
    return i;
}
