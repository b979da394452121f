/* replies.c - says what became of a server's recent calls. Peers with the same fate share a
 * clause. */
#include "traces/model/refusal.h"
#include "traces/model/rules.h"
#include "traces/waiting/inquiry.h"
#include <assert.h>

enum {
    CALLS_MAX = 32,    /* the latest calls to a peer that are examined */
    OVERDUE_CALLS = 2, /* later calls after which a recorded message counts as lost */
};

typedef enum fate { IN_FLIGHT, ACCEPTED, UNANSWERED, HELD, LOST, LATE, REFUSED, FATES } fate;

#define TRY_SETTLE "try `settle`"

typedef struct clause { /* before, the names of the peers, singular or plural */
    const char *before, *singular, *plural;
    bool needs_settle;
} clause;

static fate fate_of(const inquiry *q, const trace_call *call, uint32_t later_calls)
{
    const trace_leg *leg = trace_last_leg(call);
    const bool refused = call->reply.send && trace_envelope_of(leg->send)->answer == TRACE_NO;
    if (!leg->end && q->t->foreign && refused)
        return REFUSED;
    if (!leg->end)
        return q->t->foreign && q->t->has[SIM_EVENT_DELIVER] && later_calls >= OVERDUE_CALLS &&
                       q->now_us - leg->send->at_us >= 2 * q->longest_trip_us
                   ? LOST
                   : IN_FLIGHT;
    if (leg->end->kind == SIM_EVENT_HOLD)
        return leg->end->as->message.due && leg->end->as->message.due <= q->now_us ? IN_FLIGHT
                                                                                   : HELD;
    if (leg->end->kind == SIM_EVENT_DROP) /* a refused vote would not have helped */
        return refused && call->campaign ? REFUSED : LOST;
    if (call->is_late && q->timers_run)
        return LATE;
    if (!call->reply.send)
        return leg->end->as->message.ignored ? REFUSED : UNANSWERED;
    return refused ? REFUSED : ACCEPTED;
}

/* Of two calls in flight, the one to name.  If replies are slow, the latest request has often
 * just left, and hides the older reply that everything waits for. */
static const trace_call *slower_call(const inquiry *q, const trace_call *latest,
                                     const trace_call *oldest)
{
    if (!latest || latest->reply.send || !oldest->reply.send)
        return latest;
    const sim_message *m = &trace_envelope_of(oldest->reply.send)->head;
    return wait_link_latency(q, oldest->reply.send) ||
                   trace_model_setting(q->model, m->from, TRACE_OPTION_latency)->line
               ? oldest
               : latest;
}

/* The latest call with the most frequent fate. Calls from before the last fault or repair
 * count only if there is no later one. While timers stand still, the latest failure decides. */
static const trace_call *typical_call(const inquiry *q, const trace_call *call, uint64_t since,
                                      fate *typical)
{
    const trace_call *latest[FATES] = {0}, *oldest_in_flight = NULL;
    uint32_t counts[FATES] = {0};
    if (call && call->request.send->seq > q->changed && q->changed > since)
        since = q->changed;
    for (uint32_t i = 0; call && i < CALLS_MAX && call->request.send->seq > since; i++) {
        const fate f = *typical = fate_of(q, call, i);
        if (!q->timers_run && !q->endless && (f != ACCEPTED || call->campaign))
            return call;
        if (!counts[f]++)
            latest[f] = call;
        if (f == IN_FLIGHT)
            oldest_in_flight = call;
        call = call->previous;
    }
    *typical = IN_FLIGHT;
    counts[IN_FLIGHT] = 0;
    for (fate f = ACCEPTED; f < FATES; f++)
        if (counts[f] && counts[f] >= counts[*typical])
            *typical = f;
    if (*typical == ACCEPTED && counts[HELD])
        *typical = HELD;
    return *typical == IN_FLIGHT ? slower_call(q, latest[IN_FLIGHT], oldest_in_flight)
                                 : latest[*typical];
}

static clause verbs(inquiry *q, const char *singular, const char *plural, const char *rest)
{
    return (clause){"", wait_format(q, " %s%s", singular, rest),
                    wait_format(q, " %s%s", plural, rest), false};
}

/* "; the reply has conflict 4@1", or "". */
static const char *reply_fields(inquiry *q, const trace_call *call)
{
    sim_text fields = {0};
    if (call->reply.send)
        trace_refusal_fields(call->reply.send, &fields);
    const char *text = fields.len ? wait_format(q, "; the reply has %s", fields.at) : "";
    sim_text_free(&fields);
    return text;
}

/* "; prev 5@2 against 5@1 in its log", or "".  Sets *rule if they demand a refusal. */
static const char *compared_values(inquiry *q, const trace_call *call, const char **rule)
{
    sim_text values = {0};
    if (!call->is_reply_unpaired && call->request.end &&
        call->request.end->kind == SIM_EVENT_DELIVER)
        *rule = trace_refusal_compared(q->t, call->request.end, &values);
    const char *text = values.len ? wait_format(q, "; %s", values.at) : "";
    sim_text_free(&values);
    return text;
}

static clause has_leader(inquiry *q, const trace_call *call)
{
    const trace_envelope *m = trace_envelope_of(call->request.send);
    const char *one = call->reply.send ? "refuses" : wait_format(q, "ignores %s", m->type);
    const char *more = call->reply.send ? "refuse" : wait_format(q, "ignore %s", m->type);
    if (call->voter.leader == m->head.to)
        return verbs(q, wait_format(q, "%s, because it leads", one),
                     wait_format(q, "%s, because they lead", more), "");
    return verbs(q, wait_format(q, "%s, because it still follows ", one),
                 wait_format(q, "%s, because they still follow ", more),
                 wait_name(q, call->voter.leader));
}

static clause has_newer_log(inquiry *q, const trace_call *call)
{
    const trace_envelope *m = trace_envelope_of(call->request.send);
    const sim_entry_id last = trace_fields_of(m).last;
    return verbs(
        q,
        call->reply.send ? "refuses, because its log is"
                         : wait_format(q, "has not answered %s, and its log is", m->type),
        call->reply.send ? "refuse, because their logs are"
                         : wait_format(q, "have not answered %s, and their logs are", m->type),
        wait_format(q, " ahead (%s against %" PRIu64 "@%" PRIu64 "%s)",
                    wait_entry(q, call->voter.last), last.index, last.term,
                    reply_fields(q, call)));
}

static clause has_higher_term(inquiry *q, const trace_call *call)
{
    const trace_envelope *m = trace_envelope_of(call->request.send);
    const trace_node *caller = wait_node(q, m->head.from);
    /* Thesis 9.6: it must adopt that term. */
    const bool stays = m->rpc == TRACE_RPC_PRE_VOTE && caller->term < call->voter.term &&
                       trace_leg_arrived(call->reply);
    return verbs(q, "is", "are",
                 wait_format(q, " already in term %" PRIu64 "%s", call->voter.term,
                             stays ? wait_format(q,
                                                 ", but %s stays in term %" PRIu64
                                                 " after the PreVoteReply",
                                                 caller->name, caller->term)
                                   : ""));
}

static clause has_voted(inquiry *q, const trace_call *call)
{
    if (call->voter.vote == trace_envelope_of(call->request.send)->head.to)
        return verbs(q, "had voted for itself", "had voted for themselves", "");
    const char *had =
        q->t->header.stores_leader_as_vote ? "had voted for or followed " : "had voted for ";
    return verbs(q, had, had, wait_name(q, call->voter.vote));
}

/* No rule of elections explains it, so the engine's reason is quoted, if it gives one. */
static clause other_refusal(inquiry *q, const trace_call *call)
{
    const trace_envelope *m = trace_envelope_of(call->request.send);
    const char *why = trace_call_reason(call);
    const char *rule = NULL;
    const char *values = compared_values(q, call, &rule);
    const bool is_stale = !m->term_unknown && m->head.term < call->voter.term;
    if (!call->reply.send && why)
        return verbs(q, "ignores", "ignore",
                     wait_format(q, " %s (%s%s)", m->type, why,
                                 is_stale || !call->campaign ? values : ""));
    /* A known leader may be the reason, but only the engine can say so. */
    const char *leader =
        call->voter.leader && !why
            ? wait_format(q, "%s was the known leader", wait_name(q, call->voter.leader))
            : NULL;
    if (!call->reply.send)
        return verbs(q, "has", "have",
                     wait_format(q, " not answered %s%s", m->type,
                                 leader ? wait_format(q, " (%s)", leader) : ""));
    const char *rest = wait_format(q, " %s (%s%s%s%s)", m->type,
                                   why    ? why
                                   : rule ? rule
                                          : "reason unknown",
                                   leader ? wait_format(q, "; %s", leader) : "", values,
                                   reply_fields(q, call));
    return verbs(q, "refuses", "refuse", rest);
}

static clause refusal(inquiry *q, const trace_call *call)
{
    static clause (*const words[])(inquiry *, const trace_call *) = {
        [TRACE_OBJECTION_UNKNOWN] = other_refusal, [TRACE_OBJECTION_LOG] = has_newer_log,
        [TRACE_OBJECTION_TERM] = has_higher_term,  [TRACE_OBJECTION_VOTE] = has_voted,
        [TRACE_OBJECTION_LEADER] = has_leader,
    };
    assert(call->reply.send || call->request.end);
    return words[trace_call_objection(q->t, call)](q, call);
}

/* The cut that a message was lost to, or zero. */
static trace_fault cut_behind(const inquiry *q, sim_id from, sim_id to, const trace_event *drop)
{
    const trace_fault *cut = trace_model_latest_fault(q->model, TRACE_FAULT_CUT, from, to);
    if (cut && cut->set->seq > drop->seq) { /* the link has been cut again */
        trace_model_seek(q->past, drop->seq);
        while (trace_model_seq(q->past) < q->seq &&
               trace_model_fault(q->past, TRACE_FAULT_CUT, from, to))
            trace_model_step(q->past);
        cut = trace_model_latest_fault(q->past, TRACE_FAULT_CUT, from, to);
    }
    return cut ? *cut : (trace_fault){0};
}

/* The drop of a corrupt message has the line that delivered it.  Returns the command that has
 * corrupted it instead, if only one can have. */
static const trace_event *corruption_behind(const inquiry *q, const trace_event *drop)
{
    const trace_event *found = NULL;
    for (const trace_event *e = trace_send_of(q->t, drop); e < drop; e++) {
        if (trace_verb(e) != SIM_VERB_CORRUPT)
            continue;
        if (found)
            return drop;
        found = e;
    }
    return found ? found : drop;
}

const char *wait_loss(inquiry *q, sim_id from, sim_id to, const trace_event *drop)
{
    const trace_fault cut = drop ? cut_behind(q, from, to, drop) : (trace_fault){0};
    if (!drop || (q->t->foreign && !cut.ended)) /* `merge` infers drops */
        return " never arrived";
    const sim_drop reason = drop->as->message.drop;
    if (reason == SIM_DROP_CUT && cut.ended)
        return wait_format(q, " was lost (cut, %s; healed, %s)", wait_place(q, cut.set),
                           wait_place(q, cut.ended));
    if (reason == SIM_DROP_CUT && cut.set)
        return wait_format(q, " was lost (cut, %s)", wait_place(q, cut.set));
    if (reason == SIM_DROP_LOSSY && !q->t->foreign && drop->cause) {
        const trace_event *heard =
            trace_model_heard(q->model, to, from, TRACE_REQUESTS(trace_envelope_of(drop)->rpc));
        const bool some_arrive = heard && trace_send_of(q->t, heard)->seq > drop->cause;
        return wait_format(q, " was %slost (lossy link, %s)",
                           q->timers_run && some_arrive ? "often " : "",
                           wait_place(q, &q->t->events[drop->cause - 1]));
    }
    if (reason == SIM_DROP_CRASHED) {
        trace_model_seek(q->past, drop->seq);
        const trace_event *down = trace_model_fault(q->past, TRACE_FAULT_DOWN, to, 0);
        return wait_format(q, " was lost while the receiver was down%s",
                           down ? wait_format(q, " (%s)", wait_place(q, down)) : "");
    }
    if (reason == SIM_DROP_RESET || reason == SIM_DROP_OVERFLOW)
        return wait_loss_with_connection(q, drop);
    if (reason == SIM_DROP_CORRUPT)
        return wait_format(q, " was corrupt (%s)", wait_place(q, corruption_behind(q, drop)));
    return wait_format(q, " was dropped (%s)", wait_place(q, drop));
}

static const char *latency_of(inquiry *q, const trace_event *send)
{
    const char *own = wait_slow_link(q, send);
    return *own ? own : wait_option(q, TRACE_OPTION_latency, q->all);
}

/* A message that is in flight, held or lost. */
static clause undelivered(inquiry *q, const trace_call *call, fate f)
{
    const trace_leg *leg = trace_last_leg(call);
    const trace_envelope *m = trace_envelope_of(leg->send);
    const trace_event *holder = f == HELD ? trace_model_holder(q->model, leg->send) : NULL;
    const bool is_useless = wait_is_useless(q) || (call->campaign && call->campaign->ended);
    const char *stall = f == IN_FLIGHT ? wait_stall(q, leg->send, q->seq) : NULL;
    const char *rest = " is in flight";
    bool needs_settle = false;
    assert(f != HELD || leg->end);
    if (f == LOST)
        rest = wait_loss(q, m->head.from, m->head.to, leg->end);
    else if (f == HELD && leg->end->as->message.due)
        rest = wait_format(q, " is delayed until %s (%s)",
                           wait_instant(q, leg->end->as->message.due), wait_place(q, leg->end));
    else if (f == HELD)
        rest = wait_format(q, " is held (%s)", wait_place(q, holder ? holder : leg->end));
    else if (stall)
        rest = wait_format(q, " waits %s", stall);
    else if (q->t->foreign)
        rest = " has no recorded delivery";
    else if (q->endless)
        rest = " is still in flight";
    else if (q->timers_run)
        rest = wait_format(q, " is still in flight%s", latency_of(q, leg->send));
    else
        needs_settle = !is_useless;
    return (clause){wait_format(q, "the %s %s ", m->type, call->reply.send ? "from" : "to"),
                    rest, rest, needs_settle};
}

const char *wait_undelivered(inquiry *q, trace_leg leg)
{
    const trace_call call = {.request = leg};
    wait_cite(q, leg.end ? leg.end : leg.send);
    const clause c = undelivered(q, &call, fate_of(q, &call, 0));
    return wait_format(q, "%s%s%s%s", c.before,
                       wait_name(q, trace_envelope_of(leg.send)->head.to), c.singular,
                       c.needs_settle ? "; " TRY_SETTLE : "");
}

/* The figures are means over all servers, so that candidates can share the sentence. */
static const char *lateness(inquiry *q, const trace_call *example)
{
    uint64_t reply_us = 0, replies = 0, election_us = 0, elections = 0;
    for (sim_id id = 0; (id = sim_next(q->running, id));) {
        const trace_elector *s = wait_elector(q, id);
        if (s->campaigns > 1) {
            election_us += s->campaign->began->at_us - s->campaign->first->began->at_us;
            elections += s->campaigns - 1;
        }
        for (sim_id peer = 0; (peer = sim_next(q->running, peer));) {
            const trace_call *call = wait_latest_call(q, id, peer, TRACE_CALL_VOTE);
            for (int i = 0; call && i < CALLS_MAX; i++, call = call->previous)
                if (call->is_late && call->reply.end) {
                    reply_us += call->reply.end->at_us - call->campaign->stood->at_us;
                    replies++;
                }
        }
    }
    const sim_message *asked = &trace_envelope_of(example->request.send)->head;
    const char *slow = wait_slow_link(q, example->request.send);
    const char *network = wait_format(
        q, "%s%s", *slow ? slow : latency_of(q, trace_last_leg(example)->send),
        wait_option(q, TRACE_OPTION_disk_latency, sim_one(asked->from) | sim_one(asked->to)));
    const char *timeout = wait_option(q, TRACE_OPTION_election_timeout, sim_one(asked->from));
    if (!replies || !elections || reply_us / replies <= election_us / elections)
        return wait_format(q, "replies%s are slower than the election timeout%s", network,
                           timeout);
    return wait_format(q, "replies take %s%s, but the election timeout fires every %s%s",
                       wait_time(q, reply_us / replies), network,
                       wait_time(q, election_us / elections), timeout);
}

static const char *join(inquiry *q, const char *text, const char *more)
{
    return *text ? wait_format(q, "%s; %s", text, more) : more;
}

const char *wait_replies(inquiry *q, sim_id caller, sim_set peers, trace_call_topic topic,
                         uint64_t since, sim_set *unasked)
{
    clause clauses[SIM_NODES_MAX];
    sim_set groups[SIM_NODES_MAX] = {0}, late = 0;
    const trace_call *late_call = NULL;
    uint32_t groups_n = 0;
    *unasked = 0;
    for (sim_id id = 0; (id = sim_next(peers & ~sim_one(caller), id));) {
        fate f;
        const trace_call *call =
            typical_call(q, wait_latest_call(q, caller, id, topic), since, &f);
        *unasked |= call ? 0 : sim_one(id);
        if (!call || f == ACCEPTED ||
            (f == UNANSWERED && wait_blame(q, sim_one(id), WAIT_DISK_HELD, WAIT_DISK_SLOW)))
            continue;
        wait_cite(q, trace_last_leg(call)->end ? trace_last_leg(call)->end
                                               : trace_last_leg(call)->send);
        q->blocked |= f > UNANSWERED;
        if (f == LATE) {
            late |= sim_one(id);
            late_call = call;
            continue;
        }
        const clause c =
            f == REFUSED || f == UNANSWERED ? refusal(q, call) : undelivered(q, call, f);
        uint32_t i = 0;
        while (i < groups_n && (strcmp(clauses[i].before, c.before) != 0 ||
                                strcmp(clauses[i].singular, c.singular) != 0))
            i++;
        groups_n += i == groups_n;
        clauses[i] = c;
        groups[i] |= sim_one(id);
    }
    if (late)
        wait_blame(q, late | sim_one(caller), WAIT_DISK_SLOW, WAIT_DISK_SLOW);
    const char *text = late_call ? lateness(q, late_call) : "";
    const sim_set others = wait_voters(q, caller) & q->running & ~sim_one(caller);
    uint32_t to_settle = 0;
    for (uint32_t i = 0; i < groups_n; i++)
        to_settle += clauses[i].needs_settle;
    for (uint32_t i = 0; i < groups_n; i++) {
        const bool all =
            topic == TRACE_CALL_VOTE && groups[i] == others && sim_count(others) > 1;
        text = join(q, text,
                    wait_format(q, "%s%s%s", clauses[i].before,
                                all ? "the others" : wait_names(q, groups[i]),
                                wait_verb(groups[i], clauses[i].singular, clauses[i].plural)));
        if (clauses[i].needs_settle && --to_settle == 0)
            text = join(q, text, TRY_SETTLE);
    }
    return text;
}
