/* scripted_faults.c - names up to two of the scenario's faults that no other sentence has
 * cited.
 *
 *     `isolate e` (line 3) lasted 2s, and 76 messages were lost to it.
 *     `disk n3 fail` (line 3) acts at the next write, and n3 has written nothing since.
 *
 * The other parts follow a failure back through the last messages.  That chain can end before
 * it reaches a fault, and where it ends depends on the engine.  This part starts from the
 * faults instead.  It says what each one has done, and does not claim that it is the cause.  If
 * a sentence already shows a fault that has delayed a leg, no further fault is examined, and
 * only wait_say_silence_after_heal() may add a sentence. */
#include "traces/waiting/inquiry.h"

#include <assert.h>

enum {
    NAMED_MAX = 2,
    EXAMINED_MAX = 32, /* of the latest faults; each takes a pass over the later events */
};

/* wait_say_scripted_faults() clears a span's `ended` if that comes after the inquiry's moment.
 * Its parts keep their later ends. */

static bool has_ended_in_part(const inquiry *q, const trace_fault_span *f)
{
    if (f->ended)
        return false;
    for (size_t i = 0; i < f->parts_n; i++)
        if (trace_fault_as_of(&f->parts[i], q->now).ended)
            return true;
    return false;
}

/* ---- what a fault has done ---- */

typedef struct effects { /* while it was in force */
    uint64_t lost;
    bool has_write; /* one of its nodes has written or crashed; see dormant_words() */
    bool has_campaign, has_stall;
} effects;

static bool is_stalled_by(const trace_fault_span *f, const trace_event *e)
{
    const sim_id from = e->as->connection.from, to = e->as->connection.to;
    return (f->kind == TRACE_FAULT_CUT || f->kind == TRACE_FAULT_LOSSY) &&
           e->as->connection.op == SIM_CONNECTION_STALLED &&
           (trace_fault_covers(f, from, to, e->seq) || trace_fault_covers(f, to, from, e->seq));
}

static effects effects_of(const inquiry *q, const trace_fault_span *f)
{
    /* `disk n1 error write 3` ends with the third failed write, which the loop below omits. */
    effects seen = {.has_write = f->ended && trace_disk_op(f->ended) == SIM_DISK_OP_FAILED};
    const trace_event *end = f->ended ? f->ended : q->t->events + q->seq;
    for (const trace_event *e = f->command; e < end; e++) {
        const sim_disk_op op = trace_disk_op(e);
        const trace_fault loss = e->kind == SIM_EVENT_DROP
                                     ? trace_model_loss(q->model, e, e->seq)
                                     : (trace_fault){0};
        seen.lost += loss.set && loss.kind == f->kind && loss.set->line == f->command->line;
        seen.has_stall |= e->kind == SIM_EVENT_CONNECTION && is_stalled_by(f, e);
        seen.has_write |= sim_has(f->nodes, e->node_id) &&
                          (op == SIM_DISK_OP_SUBMITTED || op == SIM_DISK_OP_DURABLE ||
                           op == SIM_DISK_OP_FAILED || e->kind == SIM_EVENT_CRASH);
    }
    for (const trace_campaign *c = trace_latest_campaign(q->account); c; c = c->previous)
        seen.has_campaign |= c->began > f->command && c->began < end;
    trace_model_seek(q->past, f->command->seq);
    for (sim_id id = 0; (id = sim_next(f->nodes, id));)
        seen.has_write |= trace_model_is_writing(q->past, id);
    return seen;
}

const char *wait_force_words(const inquiry *q, const trace_fault_span *f)
{
    for (size_t i = 0; i < f->parts_n; i++)
        if (trace_fault_as_of(&f->parts[i], q->now).ended)
            return "is still in force in part";
    return "is in force";
}

static const char *duration_words(inquiry *q, const trace_fault_span *f)
{
    if (!f->ended)
        return wait_force_words(q, f);
    const uint64_t us = f->ended->at_us - f->command->at_us;
    return us ? wait_format(q, "lasted %s", wait_time(q, us))
              : wait_format(q, "lasted until %s", wait_place(q, f->ended));
}

/* NULL: the fault does not wait for an occasion, or has had one. */
static const char *dormant_words(inquiry *q, const trace_fault_span *f, effects seen)
{
    const char *names = wait_names(q, f->nodes);
    const char *have = wait_verb(f->nodes, "has", "have");
    if (trace_fault_kinds[f->kind].waits_for_write && !seen.has_write)
        return f->ended
                   ? wait_format(q, "ended before %s wrote anything", names)
                   : wait_format(q, "acts at the next write, and %s %s written nothing since",
                                 names, have);
    if (trace_fault_kinds[f->kind].is_damage && !f->ended &&
        !trace_model_fault(q->model, TRACE_FAULT_REFUSES_START, sim_next(f->nodes, 0), 0))
        return wait_format(q, "acts at the next start, and %s %s not restarted since", names,
                           have);
    return NULL;
}

static const char *clock_words(inquiry *q, const trace_fault_span *f)
{
    int64_t amount = 0;
    trace_clock_change(f->command, &amount);
    const char *names = wait_names(q, f->nodes);
    if (f->kind == TRACE_FAULT_CLOCK_SKEWED)
        return wait_format(q, "moved the timers of %s to %s time", names,
                           amount > 0 ? "an earlier" : "a later");
    return wait_format(q, "made the timers of %s run %s", names, amount > 0 ? "fast" : "slow");
}

/* Whether a delay from `start` to `end` took time, and lasted into the wait.  end: NULL if
 * none. */
static bool delays_wait(const inquiry *q, const trace_event *start, const trace_event *end)
{
    return !end || (end->at_us != start->at_us && end->seq >= wait_seq(q->began));
}

/* The leg of this message, with the fault that it has met when it was sent.  The leg has no
 * fault if the harm was over before the wait began, or if a delay took no time.
 * reached: the nodes that got a message from the same sender after this one was sent, and
 * before the wait began. */
static trace_path_leg leg_of_message(const inquiry *q, const trace_fault_span *f,
                                     const trace_event *send, sim_set reached)
{
    const trace_transit at_first = trace_model_transit(q->model, send, send->seq + 1);
    const trace_path_leg leg = {
        .send = send, .fault = at_first.fault, .transit = at_first.state};
    const trace_path_leg none = {0};
    if (at_first.state == TRACE_TRANSIT_STALLED && at_first.because < f->command)
        return none;                          /* an earlier fault has done that */
    if (at_first.state == TRACE_TRANSIT_LOST) /* it is missed until another one arrives */
        return sim_has(reached, trace_envelope_of(send)->head.to) ? none : leg;
    const trace_event *last = trace_model_transit(q->model, send, q->seq).because;
    const bool has_ended =
        last && (last->kind == SIM_EVENT_DELIVER || last->kind == SIM_EVENT_DROP);
    return delays_wait(q, send, has_ended ? last : NULL) ? leg : none;
}

/* What the fault has done to the latest message or write of the wait that it has met, or NULL.
 */
static const char *delay_words(inquiry *q, const trace_fault_span *f)
{
    const bool delays_writes =
        trace_fault_slows_writes(f->kind) || f->kind == TRACE_FAULT_DISK_HELD;
    sim_set reached[SIM_NODES_MAX + 1] = {0}; /* by each sender */
    for (const trace_event *e = q->now - 1; e > f->command; e--) {
        trace_path_leg leg = {0};
        if (e->kind == SIM_EVENT_DELIVER && e->seq < wait_seq(q->began))
            reached[trace_envelope_of(e)->head.from] |= sim_one(e->node_id);
        else if (e->kind == SIM_EVENT_SEND)
            leg = leg_of_message(q, f, e, reached[e->node_id]);
        else if (delays_writes && trace_disk_op(e) == SIM_DISK_OP_SUBMITTED &&
                 delays_wait(q, e, event_sequel(q->model, e)))
            leg.fault = trace_model_fault_at(q->model, f->kind, e->node_id, 0, e);
        if (leg.fault.set && leg.fault.set->line == f->command->line) {
            wait_cite(q, e);
            return wait_effect_words(q, &leg, sim_one(leg.fault.node));
        }
    }
    return NULL;
}

/* NULL: the trace shows nothing to say about it. */
static const char *effect_words(inquiry *q, const trace_fault_span *f)
{
    assert(f->nodes);
    if (f->kind == TRACE_FAULT_CLOCK_SKEWED || f->kind == TRACE_FAULT_CLOCK_DRIFTS)
        return clock_words(q, f);
    const bool is_at_answer = q->later_seq || q->now->kind == SIM_EVENT_RESPONSE;
    if (!f->ended && is_at_answer) /* it may last longer, so only its effect so far is told */
        return delay_words(q, f);
    const effects seen = effects_of(q, f);
    const char *dormant = dormant_words(q, f, seen);
    if (dormant)
        return dormant;
    const char *duration = duration_words(q, f);
    const bool took_time = (f->ended ? f->ended->at_us : q->now_us) > f->command->at_us;
    if (q->is_about_election && !seen.has_campaign) {
        if (!took_time)
            return wait_format(q, "%s, and no time passed meanwhile", duration);
        return wait_format(q, "%s, and no election %s", duration,
                           f->ended ? "began in that time" : "has begun since");
    }
    if (seen.has_stall)
        return wait_format(q, "%s, and %sstalled TCP connections", duration,
                           f->ended ? "" : "has ");
    const bool can_lose = (f->kind == TRACE_FAULT_CUT || f->kind == TRACE_FAULT_LOSSY) &&
                          trace_model_options(q->model, 1)->network != SIM_NETWORK_TCP;
    if (seen.lost || can_lose)
        return wait_format(q, "%s, and %s %s lost to it", duration,
                           seen.lost ? wait_number(q, seen.lost) : "no",
                           seen.lost > 1 ? "messages were" : "message was");
    if (f->ended)
        return NULL;
    const char *delay = delay_words(q, f);
    if (delay)
        return delay;
    /* That a fault is in force is worth saying only next to a count about its nodes. */
    return f->nodes & q->counted ? duration : NULL;
}

/* ---- which faults are named ---- */

/* A sentence about a restart also tells of the crash. */
static bool is_cited(const inquiry *q, const trace_fault_span *f)
{
    return wait_has_cited_line(q, f->command->line) ||
           (f->kind == TRACE_FAULT_DOWN && f->ended && wait_has_cited_line(q, f->ended->line));
}

/* Whether the fault has done less than an author may expect of it. */
static bool falls_short(inquiry *q, const trace_fault_span *f, effects seen)
{
    if (dormant_words(q, f, seen))
        return true;
    const bool is_crash = f->kind == TRACE_FAULT_DOWN;
    if (!q->is_about_election)
        return !is_crash && !seen.lost;
    /* A crash may be meant to cause an election only if the node was down for a while. */
    const bool was_down_for_a_while = f->ended && f->ended->at_us > f->command->at_us;
    return !seen.has_campaign && (!is_crash || was_down_for_a_while);
}

static bool would_be_on_leg(trace_fault_kind kind)
{
    const trace_fault_traits *is = &trace_fault_kinds[kind];
    return is->is_of_link || is->blocks || is->waits_for_write;
}

/* The first three cases rule a fault out.  Any other is named if it may be the cause.  With
 * `expects_effect`, it can also be named for doing less than its author expected. */
static bool is_worth_naming(inquiry *q, const trace_fault_span *f, bool expects_effect,
                            bool cites_other_fault)
{
    if (f->ended && f->ended->seq < wait_seq(q->began))
        return false; /* it was over before the wait */
    if (f->kind == TRACE_FAULT_DOWN && has_ended_in_part(q, f))
        return false; /* obstacles.c names those of its nodes that are still in the way */
    const bool is_counted = f->nodes & q->counted;
    if (q->has_path && !is_counted && would_be_on_leg(f->kind))
        return false; /* the legs would have shown it, if it mattered */
    const bool may_still_hinder = !f->ended && !q->is_settled && f->kind != TRACE_FAULT_DOWN;
    const bool lacks_cause = !cites_other_fault && !q->is_complete;
    /* A count must not accuse a node of what its fault may explain. */
    if (may_still_hinder && (lacks_cause || is_counted))
        return true;
    if (!expects_effect)
        return false;
    const effects seen = effects_of(q, f);
    if (cites_other_fault) /* then only one that has not acted at all */
        return dormant_words(q, f, seen) != NULL;
    return falls_short(q, f, seen);
}

void wait_say_scripted_faults(inquiry *q, bool expects_effect)
{
    if (q->t->foreign || q->has_overshot)
        return;
    wait_drop_citations(q); /* of earlier words that became no sentence */
    wait_say_scripted_reactions(q);
    wait_say_silence_after_heal(q);
    /* If a sentence shows a fault that has delayed a leg, the wait is explained. */
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++)
        if (wait_has_cited_line(q, trace_fault_origin(&d->leg.fault)->line))
            return;
    bool cites_other_fault = false;
    trace_fault_span latest[EXAMINED_MAX]; /* a ring */
    size_t n = 0;
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(q->model, 0, q->seq, f));) {
        if (f->command->kind != SIM_EVENT_COMMAND || !f->command->line ||
            f->kind == TRACE_FAULT_THREAD_STOPPED ||
            f->kind == TRACE_FAULT_REFUSES_START) /* obstacles.c names the last two */
            continue;
        trace_fault_span *known = &latest[n++ % EXAMINED_MAX];
        *known = *f;
        known->ended = wait_seq(f->ended) <= q->seq ? f->ended : NULL;
        cites_other_fault |= is_cited(q, known);
    }
    size_t named = 0;
    for (size_t age = 0; age < sim_min(n, EXAMINED_MAX) && named < NAMED_MAX; age++) {
        const trace_fault_span *f = &latest[(n - 1 - age) % EXAMINED_MAX];
        if (is_cited(q, f) || !is_worth_naming(q, f, expects_effect, cites_other_fault))
            continue;
        const char *effect = effect_words(q, f);
        if (effect) {
            wait_say(q, WAIT_SCRIPTED, "%s %s", wait_command_words(q, f->command), effect);
            named++;
        }
        wait_drop_citations(q); /* so that the next fault does not inherit them */
    }
}
