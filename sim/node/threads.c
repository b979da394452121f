/* threads.c - which threads of a node are stopped, and where.
 *
 * An engine runs a node's threads in one fixed order, and each until it blocks.  A race needs
 * another order.  After `preempt n1 at "raft.go:383"`, the next thread of n1 that gets there
 * stops, while the others go on handling messages and timers, until `proceed n1`.
 *
 * Only the engine knows threads and places.  The simulator keeps a record of each request, so
 * that a stop becomes an event, a place that was never reached gets a warning, and the shrinker
 * learns at which real place a pick has stopped.  The events alone would not do for the last
 * of these, because a violation can end the run within the call in which a thread stops. */
#include "sim/exercised.h"
#include "sim/node/node.h"

#include <assert.h>
#include <string.h>

void sim_threads_arm(sim *t, sim_node *n)
{
    t->preemptions = sim_pool_grow(t->pool, t->preemptions, &t->preemptions_capacity,
                                   t->preemptions_n + 1, sizeof *t->preemptions);
    if (!n->threads.armed_n && !n->threads.stopped_n)
        n->threads.first = t->preemptions_n;
    n->threads.armed_n++;
    t->preemptions[t->preemptions_n++] =
        (sim_preemption){.node = n->id,
                         .line = t->line,
                         .asked = t->command,
                         .stop.request = ++n->threads.requests};
}

static sim_preemption *find_request(const sim *t, const sim_node *n, uint64_t request)
{
    for (size_t i = t->preemptions_n; i-- > n->threads.first;)
        if (t->preemptions[i].node == n->id && t->preemptions[i].stop.request == request)
            return &t->preemptions[i];
    return NULL;
}

/* ---- what a call reports ----------------------------------------------------------------- */

/* One line of plain text that lives as long as the cluster.  An empty text becomes NULL. */
static const char *keep_line(sim *t, const char *text)
{
    sim_text plain = {0};
    if (text)
        sim_text_plain(&plain, text, strcspn(text, "\n"));
    const char *kept = plain.len ? sim_arena_text(&t->arena, plain.at, plain.len) : NULL;
    sim_text_free(&plain);
    return kept;
}

static sim_thread_stop keep_stop(sim *t, const sim_thread_stop *stop)
{
    enum { STACK_LINES_MAX = 64 };
    const char **stack = sim_arena_take(&t->arena, STACK_LINES_MAX * sizeof *stack);
    sim_thread_stop kept = {.request = stop->request,
                            .thread = keep_line(t, stop->thread),
                            .at.place = keep_line(t, stop->at.place),
                            .at.function = keep_line(t, stop->at.function),
                            .at.statement = keep_line(t, stop->at.statement),
                            .stack = stack};
    for (uint32_t i = 0; i < stop->stack_n && kept.stack_n < STACK_LINES_MAX; i++)
        if ((stack[kept.stack_n] = keep_line(t, stop->stack[i])))
            kept.stack_n++;
    return kept;
}

static void blame(sim *t, const sim_node *n, const char *mistake, uint64_t cause)
{
    sim_text text = sim_text_formatted("the engine '%s' %s (node %s)", t->engine->name, mistake,
                                       t->names[n->id]);
    sim_engine_failed(t, n->id, text.at, cause);
    sim_text_free(&text);
}

static void follow_stop(sim *t, sim_node *n, const sim_thread_stop *stop, uint64_t cause)
{
    sim_preemption *p = find_request(t, n, stop->request);
    const sim_thread_stop kept = keep_stop(t, stop);
    if (!p || p->state != SIM_PREEMPTION_ARMED) {
        blame(t, n, "stops a thread for a request that is not open", cause);
    } else if (!kept.thread || !kept.at.place) {
        blame(t, n, "stops a thread, but names no thread or no place", cause);
    } else {
        p->stop = kept;
        p->state = SIM_PREEMPTION_STOPPED;
        n->threads.armed_n--;
        n->threads.stopped_n++;
    }
}

static void follow_no_place(sim *t, sim_node *n, const char *why, uint64_t cause)
{
    sim_preemption *p = find_request(t, n, n->threads.requests);
    if (!p || p->state != SIM_PREEMPTION_ARMED) {
        blame(t, n, "finds no place for a request that is not open", cause);
        return;
    }
    p->why = keep_line(t, why);
    p->why = p->why ? p->why : "the engine knows no such place";
    p->state = SIM_PREEMPTION_NO_PLACE;
    n->threads.armed_n--;
}

void sim_threads_follow(sim *t, sim_node *n, const sim_actions *todo, uint64_t cause)
{
    for (uint32_t i = 0; i < todo->n; i++) {
        if (todo->at[i].kind == SIM_DO_PREEMPTED)
            follow_stop(t, n, todo->at[i].stop, cause);
        else if (todo->at[i].kind == SIM_DO_NO_PLACE)
            follow_no_place(t, n, todo->at[i].text, cause);
    }
}

/* ---- events ------------------------------------------------------------------------------ */

static uint64_t emit_thread(sim *t, sim_event_kind kind, const sim_preemption *p,
                            uint64_t cause)
{
    sim_event event = {.kind = kind, .node = p->node, .cause = cause};
    event.as.thread.thread = p->stop.thread;
    event.as.thread.place = p->stop.at.place;
    event.as.thread.function = p->stop.at.function;
    event.as.thread.statement = p->stop.at.statement;
    if (kind == SIM_EVENT_PREEMPT) {
        event.as.thread.stack = p->stop.stack;
        event.as.thread.stack_n = p->stop.stack_n;
        event.as.thread.asked = p->asked;
    } else {
        event.as.thread.stopped = p->stopped;
    }
    return sim_emit(t, &event);
}

static void emit_report(sim *t, const sim_node *n, const sim_action *a, uint64_t cause)
{
    const bool stops = a->kind == SIM_DO_PREEMPTED;
    sim_preemption *p = find_request(t, n, stops ? a->stop->request : n->threads.requests);
    assert(p && p->state == (stops ? SIM_PREEMPTION_STOPPED : SIM_PREEMPTION_NO_PLACE));
    t->exercised |= stops ? SIM_EXERCISED_PREEMPTION : 0U;
    if (stops)
        p->stopped = emit_thread(t, SIM_EVENT_PREEMPT, p, cause);
    else
        sim_remark_on(t, n->id, p->why, cause);
}

void sim_threads_emit(sim *t, sim_node *n, const sim_actions *todo, uint32_t *next,
                      uint32_t end, uint64_t cause)
{
    for (; *next < end && !t->violation.invariant; ++*next)
        if (todo->at[*next].kind == SIM_DO_PREEMPTED || todo->at[*next].kind == SIM_DO_NO_PLACE)
            emit_report(t, n, &todo->at[*next], cause);
}

/* ---- the end of a stop ------------------------------------------------------------------- */

static void close_requests(sim *t, sim_node *n)
{
    for (size_t i = n->threads.first; i < t->preemptions_n; i++) {
        sim_preemption *p = &t->preemptions[i];
        if (p->node == n->id && p->state == SIM_PREEMPTION_ARMED)
            p->state = SIM_PREEMPTION_MISSED;
        else if (p->node == n->id && p->state == SIM_PREEMPTION_STOPPED)
            p->state = SIM_PREEMPTION_ENDED;
    }
    n->threads.first = t->preemptions_n;
    n->threads.armed_n = n->threads.stopped_n = 0;
}

/* The thread that stopped first after the event `after`, or NULL. */
static const sim_preemption *next_stopped(const sim *t, const sim_node *n, uint64_t after)
{
    const sim_preemption *oldest = NULL;
    for (size_t i = n->threads.first; i < t->preemptions_n; i++) {
        const sim_preemption *p = &t->preemptions[i];
        if (p->node == n->id && p->state == SIM_PREEMPTION_STOPPED && p->stopped > after &&
            (!oldest || p->stopped < oldest->stopped))
            oldest = p;
    }
    return oldest;
}

uint64_t sim_threads_proceed(sim *t, sim_node *n, uint64_t cause)
{
    uint64_t last = cause;
    for (const sim_preemption *p = next_stopped(t, n, 0); p; p = next_stopped(t, n, p->stopped))
        last = emit_thread(t, SIM_EVENT_PROCEED, p, cause);
    close_requests(t, n);
    return last;
}

void sim_threads_end(sim *t, sim_node *n)
{
    close_requests(t, n);
    n->threads.requests = 0;
    n->threads.hides_state = n->threads.is_writing = n->has_slow_disk = false;
    n->threads.hidden_vote = 0;
}
