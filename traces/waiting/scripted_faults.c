/* scripted_faults.c - names the scenario's faults that no other sentence has cited.
 *
 *     `isolate e` (line 3) lasted 2s, and 76 messages were lost to it.
 *     `disk n3 fail` (line 3) acts at the next write, and n3 has written nothing since.
 *
 * The other parts follow a failure back through the last messages.  That chain can end before
 * it reaches a fault, and where it ends depends on the engine.  This part starts from the
 * faults instead.  It says what each one has done, and does not claim that it is the cause.  It
 * adds nothing when a leg explains the wait. */
#include "traces/model/message_fields.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

enum {
    NAMED_MAX = 2,
    EXAMINED_MAX = 32, /* of the latest faults; each takes a pass over the later events */
};

/* What one command has set, as far as it is known at the inquiry's moment. */
typedef struct scripted_fault {
    const trace_event *command;
    const trace_fault_span *span; /* NULL: it sets no lasting fault, like `drop` */
    trace_fault_kind kind;        /* TRACE_FAULT_COUNT without a span */
    const trace_event *ended;     /* the end of its last part; NULL: some part is in force */
    bool has_ended_part;
    sim_set nodes; /* of a link: the senders */
} scripted_fault;

/* ---- which commands are faults ---- */

static scripted_fault fault_of(const inquiry *q, const trace_event *command)
{
    const trace_fault_span *span = NULL;
    while ((span = trace_model_fault_during(q->model, command->seq, q->seq, span)))
        if (span->command == command && span->kind != TRACE_FAULT_THREAD_STOPPED &&
            span->kind != TRACE_FAULT_REFUSES_START) /* obstacles.c names these */
            break;
    if (!span)
        return (scripted_fault){command, .kind = TRACE_FAULT_COUNT, .ended = command};
    scripted_fault f = {command, span, span->kind, .nodes = span->nodes};
    f.ended = wait_seq(span->ended) <= q->seq ? span->ended : NULL;
    for (size_t i = 0; i < span->parts_n; i++)
        f.has_ended_part |= span->parts[i].ended && span->parts[i].ended->seq <= q->seq;
    return f;
}

/* `pause`, `disk` and `shutdown` have no verb of their own. */
static bool may_set_fault(const trace_event *e)
{
    static const bool verbs[SIM_VERB_COUNT] = {
        [SIM_VERB_OTHER] = true,     [SIM_VERB_CORRUPT] = true, [SIM_VERB_CRASH] = true,
        [SIM_VERB_CUT] = true,       [SIM_VERB_DRIFT] = true,   [SIM_VERB_FAIL] = true,
        [SIM_VERB_HOLD] = true,      [SIM_VERB_ISOLATE] = true, [SIM_VERB_LINK] = true,
        [SIM_VERB_PARTITION] = true, [SIM_VERB_SKEW] = true,
    };
    return verbs[trace_verb(e)];
}

/* ---- what a fault has done ---- */

typedef struct effects { /* while it was in force */
    uint64_t lost;
    bool has_write, has_campaign, has_stall;
} effects;

static bool is_lost_to(const scripted_fault *f, const trace_event *drop)
{
    const sim_message *m = &trace_envelope_of(drop)->head;
    const sim_drop reason = drop->as->message.drop;
    if (f->kind == TRACE_FAULT_DOWN)
        return reason == SIM_DROP_CRASHED && trace_fault_covers(f->span, m->to, 0, drop->seq);
    return trace_fault_covers(f->span, m->from, m->to, drop->seq) &&
           ((f->kind == TRACE_FAULT_CUT && reason == SIM_DROP_CUT) ||
            (f->kind == TRACE_FAULT_LOSSY && reason == SIM_DROP_LOSSY));
}

static bool is_stalled_by(const scripted_fault *f, const trace_event *e)
{
    const sim_id from = e->as->connection.from, to = e->as->connection.to;
    return (f->kind == TRACE_FAULT_CUT || f->kind == TRACE_FAULT_LOSSY) &&
           e->as->connection.op == SIM_CONNECTION_STALLED &&
           (trace_fault_covers(f->span, from, to, e->seq) ||
            trace_fault_covers(f->span, to, from, e->seq));
}

static effects effects_of(const inquiry *q, const scripted_fault *f)
{
    /* Ordered errors end with the write that gets the last of them. */
    effects seen = {.has_write = f->ended && trace_disk_op(f->ended) == SIM_DISK_OP_FAILED};
    const trace_event *end = f->ended ? f->ended : q->t->events + q->seq;
    for (const trace_event *e = f->command; e < end; e++) {
        const sim_disk_op op = trace_disk_op(e);
        seen.lost += e->kind == SIM_EVENT_DROP && is_lost_to(f, e);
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

static const char *duration_words(inquiry *q, const scripted_fault *f)
{
    const uint64_t us = (f->ended ? f->ended->at_us : q->now_us) - f->command->at_us;
    if (!f->ended && f->has_ended_part)
        return "is still in force in part";
    if (!f->ended)
        return us ? wait_format(q, "has been in force for %s", wait_time(q, us))
                  : "is in force";
    return us ? wait_format(q, "lasted %s", wait_time(q, us))
              : wait_format(q, "lasted until %s", wait_place(q, f->ended));
}

/* NULL: the fault does not wait for an occasion, or has had one. */
static const char *dormant_words(inquiry *q, const scripted_fault *f, effects seen)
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

static const char *clock_words(inquiry *q, const scripted_fault *f)
{
    int64_t amount = 0;
    trace_clock_change(f->command, &amount);
    return wait_format(q, "%s the timers of %s %s",
                       f->kind == TRACE_FAULT_CLOCK_SKEWED ? "moved" : "made",
                       wait_names(q, f->nodes),
                       f->kind == TRACE_FAULT_CLOCK_SKEWED
                           ? (amount > 0 ? "to an earlier time" : "to a later time")
                           : (amount > 0 ? "run fast" : "run slow"));
}

static const char *effect_words(inquiry *q, const scripted_fault *f)
{
    assert(f->nodes);
    if (f->kind == TRACE_FAULT_CLOCK_SKEWED || f->kind == TRACE_FAULT_CLOCK_DRIFTS)
        return clock_words(q, f);
    /* differences.c explains an answer at its own moment, and the fault may have ended since.
     */
    if (!f->ended && q->now->kind == SIM_EVENT_RESPONSE)
        return "was in force at the time of the answer";
    const effects seen = effects_of(q, f);
    const char *dormant = dormant_words(q, f, seen);
    if (dormant)
        return dormant;
    const char *duration = duration_words(q, f);
    const bool took_time = (f->ended ? f->ended->at_us : q->now_us) > f->command->at_us;
    if (q->is_about_election && !seen.has_campaign)
        return wait_format(q, "%s, and no %s", duration,
                           took_time ? "election began in that time" : "time passed meanwhile");
    if (seen.has_stall)
        return wait_format(q, "%s, and stalled TCP connections", duration);
    if (!seen.lost && (trace_model_options(q->model, 1)->network == SIM_NETWORK_TCP ||
                       (f->kind != TRACE_FAULT_CUT && f->kind != TRACE_FAULT_LOSSY)))
        return duration;
    return wait_format(q, "%s, and %s %s lost to it", duration,
                       seen.lost ? wait_number(q, seen.lost) : "no",
                       seen.lost > 1 ? "messages were" : "message was");
}

/* ---- which faults are named ---- */

/* A sentence about a restart also tells of the crash. */
static bool is_cited(const inquiry *q, const scripted_fault *f)
{
    return wait_has_cited_line(q, f->command->line) ||
           (f->kind == TRACE_FAULT_DOWN && f->ended && wait_has_cited_line(q, f->ended->line));
}

/* Whether the fault has done less than an author may expect of it. */
static bool falls_short(inquiry *q, const scripted_fault *f)
{
    const effects seen = effects_of(q, f);
    if (!q->sentences_n || dormant_words(q, f, seen))
        return true;
    if (q->is_about_election)
        return !seen.has_campaign && (f->kind != TRACE_FAULT_DOWN ||
                                      (f->ended && f->ended->at_us > f->command->at_us));
    return f->kind != TRACE_FAULT_DOWN && !seen.lost;
}

static bool would_be_on_leg(trace_fault_kind kind)
{
    const trace_fault_traits *is = &trace_fault_kinds[kind];
    return is->is_of_link || is->blocks || is->waits_for_write;
}

static bool is_worth_naming(inquiry *q, const scripted_fault *f, bool expects_effect,
                            bool has_fault)
{
    if (f->kind == TRACE_FAULT_DOWN && f->has_ended_part && !f->ended)
        return false; /* obstacles.c names those of its nodes that are still in the way */
    if (!f->nodes || (q->has_path && !(f->nodes & q->counted) && would_be_on_leg(f->kind)))
        return false;
    /* A count must not accuse a node of what its fault may explain. */
    if (!f->ended && !q->is_settled && f->kind != TRACE_FAULT_DOWN &&
        (!has_fault || f->nodes & q->counted))
        return true;
    return expects_effect &&
           (has_fault ? dormant_words(q, f, effects_of(q, f)) != NULL : falls_short(q, f));
}

void wait_say_scripted_faults(inquiry *q, bool expects_effect)
{
    if (q->t->foreign || q->has_overshot)
        return;
    wait_drop_citations(q);
    wait_say_silence_after_heal(q);
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++)
        if (wait_has_cited_line(q, trace_fault_origin(&d->leg.fault)->line))
            return;
    bool has_fault = false; /* some sentence cites one */
    scripted_fault faults[EXAMINED_MAX];
    uint32_t n = 0;
    for (const trace_event *e = q->t->events + q->seq;
         e-- > q->t->events && n < EXAMINED_MAX;) {
        if (e->kind != SIM_EVENT_COMMAND || !e->line || !may_set_fault(e))
            continue;
        scripted_fault *f = &faults[n++];
        *f = fault_of(q, e);
        has_fault |= f->nodes && is_cited(q, f);
    }
    wait_drop_citations(q);
    for (uint32_t i = 0, named = 0; i < n && named < NAMED_MAX; i++) {
        if (!is_cited(q, &faults[i]) &&
            is_worth_naming(q, &faults[i], expects_effect, has_fault)) {
            const char *command = wait_command_words(q, faults[i].command);
            wait_say(q, WAIT_SCRIPTED, "%s %s", command, effect_words(q, &faults[i]));
            named++;
        }
    }
}
