/* election_history.c - words the account of elections (traces/model/elections/elections.h).
 *
 *     n1 stepped down (at 541ms): n2 had a higher term, which n3 had begun.
 *     n3 campaigned in term 2 (at 469ms), 234ms after it had last heard n1: the link from n1 to
 *     n3 was cut (line 4).
 *
 * Each sentence is followed by that of its cause, until one names a line of the scenario. */
#include "traces/causes/dependencies.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

enum { OFFICES_MAX = 2 }; /* that one chain of causes goes through */

static void say_office_end(inquiry *q, wait_rank rank, const trace_office *o, int depth);

/* ---- silences ---- */

static const char *link_words(inquiry *q, sim_set from, sim_set to, const char *state)
{
    const bool is_one = sim_count(from) * sim_count(to) == 1;
    return wait_format(q, "the link%s from %s to %s %s %s", is_one ? "" : "s",
                       wait_names(q, from), wait_names(q, to), is_one ? "was" : "were", state);
}

/* nodes, peers: the union of these members of faults that one command has set. */
static const char *fault_words(inquiry *q, const trace_fault *f, sim_set nodes, sim_set peers)
{
    const trace_fault_phrases *words = &trace_fault_words[f->kind];
    assert(f->peer ? words->adjective : words->past);
    const char *what = f->peer ? link_words(q, nodes, peers, words->adjective)
                               : wait_phrase(q, words->past, nodes);
    return wait_format(q, "%s (%s)", what, wait_place(q, trace_fault_origin(f)));
}

/* The two options of which one must be far below the other (thesis 3.9). */
static const char *timing_options(inquiry *q, sim_id leader, sim_id waiting)
{
    return wait_format(q, "%s%s", wait_option(q, TRACE_OPTION_heartbeat, sim_one(leader)),
                       wait_option(q, TRACE_OPTION_election_timeout, sim_one(waiting)));
}

static const char *message_words(inquiry *q, const trace_silence *s, sim_id leader,
                                 sim_id waiting)
{
    const trace_envelope *m = trace_envelope_of(s->message.send);
    const trace_event *end = s->message.end;
    wait_cite(q, s->message.send);
    const char *fate = end && end->kind == SIM_EVENT_DROP
                           ? wait_loss(q, end)
                           : wait_kept_back(q, s->message.send, s->seq, /*is_past=*/true);
    if (!fate)
        fate = wait_format(q, " was still in flight%s%s",
                           wait_latency(q, m->head.from, m->head.to),
                           timing_options(q, leader, waiting));
    return wait_format(q, "the %s from %s to %s%s", m->type, wait_name(q, m->head.from),
                       wait_name(q, m->head.to), fate);
}

/* waiting: the node that has heard nothing, which may be the leader.  "": it is unexplained. */
static const char *silence_words(inquiry *q, const trace_silence *s, sim_id leader,
                                 sim_id waiting)
{
    const sim_id follower = waiting == leader ? s->peer : waiting;
    const trace_event *removal = NULL;
    switch (s->cause) {
    case TRACE_SILENCE_FAULT:
        return fault_words(q, &s->fault, sim_one(s->fault.node),
                           s->fault.peer ? sim_one(s->fault.peer) : 0);
    case TRACE_SILENCE_MESSAGE:
        return message_words(q, s, leader, waiting);
    case TRACE_SILENCE_NO_OFFICE:
        return wait_format(q, "%s had stopped leading",
                           leader == waiting ? "it" : wait_name(q, leader));
    case TRACE_SILENCE_NO_MEMBER:
        removal = trace_removal_of(q->model, q->seq, follower);
        return wait_format(q, "%s no longer counted it as a member%s", wait_name(q, leader),
                           removal ? wait_format(q, " (%s)", wait_place(q, removal)) : "");
    case TRACE_SILENCE_NO_REQUEST:
        return wait_format(q, "%s had sent %s no further heartbeat%s", wait_name(q, leader),
                           wait_name(q, follower), timing_options(q, leader, waiting));
    case TRACE_SILENCE_HIGHER_TERM:
        return wait_format(q, "%s ignored %s, because %s had raised the term",
                           wait_name(q, follower), wait_name(q, leader),
                           s->rival->node == follower ? "it" : wait_name(q, s->rival->node));
    case TRACE_SILENCE_UNEXPLAINED:
        break;
    }
    return "";
}

static bool have_same_fault(const trace_silence *a, const trace_silence *b)
{
    return a->cause == TRACE_SILENCE_FAULT && b->cause == TRACE_SILENCE_FAULT &&
           a->fault.kind == b->fault.kind && a->fault.set->line == b->fault.set->line &&
           (!a->fault.peer || a->fault.node == b->fault.node || a->fault.peer == b->fault.peer);
}

/* Why the leader had not heard its voters, or "".  Those with the same fault share a clause. */
static const char *unheard_words(inquiry *q, const trace_office *o)
{
    enum { CLAUSES_MAX = 3 };
    const char *text = "";
    sim_set told = 0;
    for (uint32_t i = 0, clauses = 0; i < o->unheard_n && clauses < CLAUSES_MAX; i++) {
        const trace_silence *s = &o->unheard[i];
        if (sim_has(told, s->peer) || s->cause == TRACE_SILENCE_UNEXPLAINED)
            continue;
        sim_set nodes = 0;
        sim_set peers = 0;
        for (const trace_silence *other = s; other < o->unheard + o->unheard_n; other++)
            if (have_same_fault(s, other)) {
                told |= sim_one(other->peer);
                nodes |= sim_one(other->fault.node);
                peers |= sim_one(other->fault.peer);
            }
        text = wait_join(q, text, WAIT_AND,
                         nodes ? fault_words(q, &s->fault, nodes, peers)
                               : silence_words(q, s, o->leader, o->leader));
        clauses++;
    }
    return text;
}

/* ---- campaigns ---- */

/* A leader also hands over by itself, when it is removed or its application fails. */
static const char *transfer_words(inquiry *q, const trace_event *order)
{
    if (order->as->message.forged)
        return wait_format(q, "forged, %s", wait_place(q, order));
    const trace_event *cause = trace_transfer_behind(q->t, order);
    if (!cause)
        cause =
            trace_model_fault_at(q->model, TRACE_FAULT_APP_FAILS, order->node_id, 0, order).set;
    if (!cause)
        cause = trace_removal_of(q->model, order->seq, order->node_id);
    const trace_event *command = cause ? wait_command_at(q->t, cause) : NULL;
    if (!command)
        return wait_moment(q, order);
    return wait_format(q, "`%.*s`, %s", SIM_SHORTENED(command->as->text.text, 60),
                       wait_place(q, command));
}

static const char *timeout_words(inquiry *q, const trace_campaign *c)
{
    if (!c->began->line && q->command && q->command->line)
        return " because of `preset elected`";
    const char *moment = wait_moment(q, c->began);
    if (!c->missed)
        return wait_format(q, " (%s): no node had led yet, and its election timer expired%s",
                           moment,
                           wait_option(q, TRACE_OPTION_election_timeout, sim_one(c->node)));
    const sim_id leader = c->missed->leader;
    const char *contact = "";
    wait_cite(q, c->heard);
    if (c->heard)
        contact = wait_format(q, ", %s after it had last %s %s",
                              wait_time(q, c->began->at_us - c->heard->at_us),
                              c->has_rejected ? "followed" : "heard",
                              wait_name(q, trace_envelope_of(c->heard)->head.from));
    else if (leader != c->node && !c->has_rejected)
        contact = wait_format(q, " without hearing the leader %s", wait_name(q, leader));
    const char *why = silence_words(q, &c->silence, leader, c->node);
    if (*why && c->heard && leader != c->node &&
        leader != trace_envelope_of(c->heard)->head.from)
        why = wait_format(q, "%s had been elected since, but %s", wait_name(q, leader), why);
    return wait_format(q, " (%s)%s%s%s", moment, contact, *why ? ": " : "", why);
}

static const char *motive_words(inquiry *q, const trace_campaign *c)
{
    switch (c->motive) {
    case TRACE_MOTIVE_COMMAND:
        return wait_format(q, " because of %s", wait_command_words(q, c->trigger));
    case TRACE_MOTIVE_TRANSFER:
        return wait_format(q, " because %s handed over to it (%s)",
                           wait_name(q, trace_envelope_of(c->trigger)->head.from),
                           transfer_words(q, trace_send_of(q->t, c->trigger)));
    case TRACE_MOTIVE_TIMER:
        return timeout_words(q, c);
    case TRACE_MOTIVE_UNKNOWN:
        break;
    }
    return wait_format(q, " (%s)", wait_moment(q, c->began));
}

static const char *attempt_words(inquiry *q, const trace_campaign *c)
{
    const char *name = wait_name(q, c->node);
    wait_cite(q, c->stood);
    if (!c->term)
        return wait_format(q, "%s started a pre-vote", name);
    if (c->count > 1 && c->motive == TRACE_MOTIVE_TIMER)
        return wait_format(q, "%s campaigned %s times in a row, last in term %" PRIu64, name,
                           wait_number(q, c->count), c->term);
    return wait_format(q, "%s campaigned in term %" PRIu64, name, c->term);
}

static bool has_missed_removal(const trace_model *m, sim_id id)
{
    const trace_view view = trace_model_view(m, id);
    return sim_has(trace_voters(view.own) & ~trace_voters(view.newest), id);
}

/* A node that has missed its removal keeps campaigning, even after the fault has ended (thesis
 * 4.2.3).  "": that is not the case, or it has been said. */
static const char *unaware_words(inquiry *q, const trace_campaign *c)
{
    const trace_event *removal = trace_removal_of(q->model, c->began->seq, c->node);
    if (!removal || c->motive != TRACE_MOTIVE_TIMER ||
        wait_shows_line(&q->draft, 1, removal->line))
        return "";
    trace_model_seek(q->past, c->began->seq);
    if (!has_missed_removal(q->past, c->node))
        return "";
    trace_model_seek(q->past,
                     trace_failing_seq(q->t) > q->seq ? trace_failing_seq(q->t) : q->seq);
    /* The voters may have told it since, although its log lacks the entry. */
    const trace_node *n = trace_model_node(q->past, c->node);
    const bool goes_on =
        has_missed_removal(q->past, c->node) && !n->crashed && !sim_is_passive(n->role_id);
    return wait_format(q, WAIT_AND "%s still %s itself for a voter, despite %s",
                       wait_name(q, c->node), goes_on ? "takes" : "took",
                       wait_command_words(q, wait_command_at(q->t, removal)));
}

/* A voter that has just heard its leader should refuse a pre-vote (thesis 9.6).  Some libraries
 * do so only with check-quorum, and then one cut link deposes the leader. */
static void say_needless_pre_vote(inquiry *q, wait_rank rank, const trace_campaign *c)
{
    for (const trace_call *call = c->calls; call; call = call->of_campaign) {
        const trace_event *reply = call->reply.send;
        const sim_id leader = call->voter.leader;
        if (!reply || trace_envelope_of(reply)->rpc != TRACE_RPC_PRE_VOTE ||
            trace_envelope_of(reply)->answer != TRACE_YES || !leader || leader == c->node)
            continue;
        trace_model_seek(q->past, call->request.end->seq);
        const trace_event *heard = trace_model_heard(q->past, reply->node_id, leader,
                                                     TRACE_REQUESTS(TRACE_RPC_APPEND));
        const sim_us heartbeat = trace_model_options(q->past, leader)->heartbeat;
        if (!heard || reply->at_us - heard->at_us > 2 * heartbeat ||
            trace_leader_at(q->model, reply) != leader)
            continue;
        wait_cite(q, reply);
        wait_say(q, rank, "%s granted the pre-vote, although it had heard %s %s before",
                 reply->node, wait_name(q, leader), wait_time(q, reply->at_us - heard->at_us));
        return;
    }
}

static void say_campaign(inquiry *q, wait_rank rank, const trace_campaign *c, int depth)
{
    if (!c || q->t->foreign) /* a recording omits the causes */
        return;
    const char *attempt = attempt_words(q, c);
    const char *motive = motive_words(q, c);
    wait_say(q, rank, "%s%s%s", attempt, motive, unaware_words(q, c));
    if (c->term && c->motive == TRACE_MOTIVE_TIMER)
        say_needless_pre_vote(q, rank, c);
    if (c->silence.cause == TRACE_SILENCE_NO_OFFICE && depth < OFFICES_MAX)
        say_office_end(q, rank, c->missed, depth);
    else if (c->silence.rival)
        say_campaign(q, rank, c->root, OFFICES_MAX);
}

void wait_say_campaign(inquiry *q, wait_rank rank, const trace_campaign *c)
{
    say_campaign(q, rank, c, 0);
}

/* ---- offices ---- */

static const char *higher_term_words(inquiry *q, const trace_office *o)
{
    const trace_event *send = trace_send_of(q->t, o->because);
    const sim_id messenger = trace_envelope_of(send)->head.from;
    if (send->as->message.forged)
        return wait_format(q, "a forged message had a higher term (%s)", wait_place(q, send));
    return wait_format(
        q, "%s had a higher term%s", wait_name(q, messenger),
        o->rival && o->rival->node != messenger
            ? wait_format(q, ", which %s had begun", wait_name(q, o->rival->node))
            : "");
}

/* For an office that has ended while its leader ran.  "": the reason is unknown. */
static const char *step_down_reason(inquiry *q, const trace_office *o)
{
    switch (o->end) {
    case TRACE_OFFICE_HIGHER_TERM:
        return higher_term_words(q, o);
    case TRACE_OFFICE_LOST_QUORUM:
        return wait_join(q,
                         wait_format(q, "it had heard no quorum for %s",
                                     wait_time(q, o->ended->at_us - o->because->at_us)),
                         WAIT_AND, unheard_words(q, o));
    case TRACE_OFFICE_TRANSFER:
        return wait_format(q,
                           o->rival && o->rival->ended && !o->rival->won
                               ? "it had told %s to take over (%s)"
                               : "it had handed over to %s (%s)",
                           wait_name(q, trace_envelope_of(o->because)->head.to),
                           transfer_words(q, o->because));
    case TRACE_OFFICE_STEP_DOWN:
        return "the scenario told it to";
    case TRACE_OFFICE_REMOVED:
        return wait_format(q, "it is no voter any more%s",
                           o->because ? wait_format(q, " (%s)", wait_place(q, o->because))
                                      : "");
    case TRACE_OFFICE_APP_FAILED:
        return wait_format(q, "its application fails (%s)", wait_place(q, o->because));
    case TRACE_OFFICE_LASTS:
    case TRACE_OFFICE_SHUTDOWN:
    case TRACE_OFFICE_CRASH:
    case TRACE_OFFICE_UNEXPLAINED:
        break;
    }
    const trace_event *input = trace_event_numbered(q->t, o->ended->cause);
    const trace_event *last =
        trace_event_numbered(q->t, trace_events_until(q->t, o->ended->at_us));
    const trace_event *errors =
        input ? wait_storage_error(q, o->leader, input, last < q->now ? last : q->now) : NULL;
    return wait_format(
        q, "%s%s", o->ended->kind == SIM_EVENT_ROLE ? trace_role_reason(q->t, o->ended) : "",
        errors ? wait_format(q, " (%s)", wait_place(q, errors)) : "");
}

static void say_office_end(inquiry *q, wait_rank rank, const trace_office *o, int depth)
{
    assert(o->ended);
    const char *name = wait_name(q, o->leader);
    wait_cite(q, o->ended);
    if (o->end == TRACE_OFFICE_SHUTDOWN || o->end == TRACE_OFFICE_CRASH) {
        const char *how = o->because->kind == SIM_EVENT_DISK ? "its disk failed" : "it crashed";
        if (o->end == TRACE_OFFICE_SHUTDOWN)
            how = "the scenario shut it down";
        wait_say(q, rank, "%s led term %" PRIu64 " until %s (%s)", name, o->term, how,
                 wait_place(q, o->because));
        return;
    }
    const char *why = step_down_reason(q, o);
    wait_say(q, rank, "%s stepped down (%s)%s%s", name, wait_moment(q, o->ended),
             *why ? ": " : "", why);
    if (o->end == TRACE_OFFICE_HIGHER_TERM)
        say_campaign(q, rank, o->rival, depth + 1);
}

void wait_say_office_end(inquiry *q, const trace_office *office)
{
    say_office_end(q, WAIT_DETAIL, office, 0);
}

/* Why the node has campaigned, without the times. */
static const char *brief_motive(inquiry *q, const trace_campaign *c, int depth);

static const char *brief_end(inquiry *q, const trace_office *o, int depth)
{
    const char *name = wait_name(q, o->leader);
    wait_cite(q, o->ended);
    if (o->end == TRACE_OFFICE_SHUTDOWN)
        return wait_format(q, "%s was shut down (%s)", name, wait_place(q, o->because));
    if (o->end == TRACE_OFFICE_CRASH)
        return wait_format(q, "%s %s (%s)", name,
                           o->because->kind == SIM_EVENT_DISK ? "stopped when its disk failed"
                                                              : "crashed",
                           wait_place(q, o->because));
    if (o->end == TRACE_OFFICE_HIGHER_TERM && o->rival && !q->t->foreign) {
        const char *motive = brief_motive(q, o->rival, depth + 1);
        return wait_format(q, "%s deposed %s%s%s", wait_name(q, o->rival->node), name, motive,
                           unaware_words(q, o->rival));
    }
    if (o->end == TRACE_OFFICE_STEP_DOWN)
        return wait_format(q, "%s stepped down (%s)", name, wait_place(q, o->because));
    if (o->end == TRACE_OFFICE_LOST_QUORUM) {
        const char *unheard = unheard_words(q, o);
        return wait_format(q, "%s heard no quorum and stepped down%s%s", name,
                           *unheard ? ", as " : "", unheard);
    }
    const char *why = step_down_reason(q, o);
    const char *link = o->end == TRACE_OFFICE_UNEXPLAINED ? ": " : ", as ";
    return wait_format(q, "%s stepped down%s%s", name, *why ? link : "", why);
}

static const char *brief_motive(inquiry *q, const trace_campaign *c, int depth)
{
    if (c->motive != TRACE_MOTIVE_TIMER)
        return motive_words(q, c);
    /* A node that campaigns again and again has lost its leader before the first time. */
    const bool has_direct_cause =
        c->silence.cause == TRACE_SILENCE_FAULT || c->silence.cause == TRACE_SILENCE_MESSAGE;
    if (!has_direct_cause && c->first->missed &&
        c->first->silence.cause != TRACE_SILENCE_UNEXPLAINED)
        c = c->first;
    if (c->silence.rival) /* another campaign has caused this one */
        c = c->root;
    if (!c->missed)
        return "";
    if (c->silence.cause == TRACE_SILENCE_NO_OFFICE && c->missed->ended && depth < OFFICES_MAX)
        return wait_format(q, ", after %s", brief_end(q, c->missed, depth));
    const char *why = silence_words(q, &c->silence, c->missed->leader, c->node);
    return *why ? wait_format(q, ", after %s", why) : "";
}

const char *wait_office_end_briefly(inquiry *q, const trace_office *office)
{
    assert(office->ended);
    return brief_end(q, office, 0);
}

void wait_say_instability(inquiry *q)
{
    if (q->step_downs < WAIT_UNSTABLE_STEP_DOWNS)
        return;
    const trace_office *o = q->step_down;
    const char *why = step_down_reason(q, o);
    wait_cite(q, o->ended);
    wait_say(q, WAIT_DETAIL, "leaders stepped down %s times, for example %s%s%s%s",
             wait_number(q, q->step_downs), wait_name(q, o->leader), *why ? ": " : "", why,
             wait_option(q, TRACE_OPTION_heartbeat, sim_one(o->leader)));
    if (o->end == TRACE_OFFICE_HIGHER_TERM)
        say_campaign(q, WAIT_DETAIL, o->rival, OFFICES_MAX);
    trace_election_sum sum;
    const trace_event *calm = &q->t->events[q->calm_since];
    trace_sum_elections(q->account, wait_seq(q->began) > calm->seq ? q->began : calm, q->now,
                        &sum);
    trace_delays_add(&q->delays, &sum.delays, /*side_by_side=*/true);
    wait_blame(q, wait_voters(q, o->leader) & q->running, WAIT_FAULT(APP_FAILS));
}

/* ---- one server ---- */

static const char *votes_words(inquiry *q, const trace_campaign *c)
{
    const sim_set others = c->votes & ~sim_one(c->node);
    return others ? wait_format(q, "only its own vote and %s of %s",
                                wait_verb(others, "that", "those"), wait_names(q, others))
                  : "only its own vote";
}

/* For its latest campaign, which has ended without an office. */
static void say_lost_campaign(inquiry *q, const trace_campaign *c)
{
    sim_set unasked;
    const char *attempt = attempt_words(q, c);
    const char *moment = wait_moment(q, c->began);
    const char *why = wait_replies(q, c->node, wait_voters(q, c->node) & ~c->votes,
                                   TRACE_CALL_VOTE, c->stood->seq - 1, NULL, &unasked);
    const trace_event *end = c->ended;
    if (end->kind == SIM_EVENT_CRASH)
        why = wait_format(q, "it stopped (%s)", wait_place(q, end));
    else if (!*why && end->kind == SIM_EVENT_ROLE)
        why = wait_format(q, "it became %s first (%s; %s)", sim_role_name(end->as->role.to),
                          trace_role_reason(q->t, end), wait_moment(q, end));
    wait_say(q, WAIT_DETAIL, "%s (%s) and got %s%s%s", attempt, moment, votes_words(q, c),
             *why ? ": " : "", why);
}

void wait_say_past_attempts(inquiry *q, sim_id id)
{
    const trace_elector *s = wait_elector(q, id);
    const trace_office *latest = wait_latest_office(q);
    if (s->office && s->office->ended && q->step_downs < WAIT_UNSTABLE_STEP_DOWNS)
        wait_say_office_end(q, s->office);
    const trace_campaign *c = s->campaign;
    if (!c || !c->ended || c->won || q->t->foreign)
        return;
    /* A present series of campaigns is left to elections.c, and a campaign that ended before
     * the last leader began to campaign is too old. */
    const bool is_in_series = s->campaigns != 0;
    const bool is_recent =
        !latest || !latest->campaign || c->ended > latest->campaign->first->began;
    if (!is_in_series && is_recent)
        say_lost_campaign(q, c);
}

/* A voter that still hears a leader would refuse an outdated log later, so that counts too. */
static bool has_objection(const inquiry *q, const trace_call *call, trace_objection wanted)
{
    const trace_objection given = trace_call_objection(q->t, call);
    return given == wanted ||
           (wanted == TRACE_OBJECTION_LOG && given == TRACE_OBJECTION_LEADER &&
            trace_log_is_ahead(call->voter.last, trace_event_fields(call->request.send).last));
}

/* A request of its latest series of campaigns that a voter has refused for this reason, or
 * NULL.  Of each voter, it examines the latest request, or the one before if that has no reply.
 * The first such voter counts. */
static const trace_call *refused_call(const inquiry *q, sim_id id, trace_objection objection)
{
    for (sim_id voter = 0; (voter = sim_next(q->all, voter));) {
        const trace_call *call = wait_latest_call(q, id, voter, TRACE_CALL_VOTE);
        if (call && call->previous && !call->reply.send)
            call = call->previous; /* the latest has just left */
        if (call && wait_is_refused(call) && has_objection(q, call, objection) &&
            call->campaign->first == wait_elector(q, id)->campaign->first)
            return call;
    }
    return NULL;
}

void wait_say_missed_entry(inquiry *q, sim_id id, sim_entry_id entry, const trace_event *until)
{
    const trace_office *o = trace_latest_office(q->account);
    while (o && o->term != entry.term)
        o = o->previous;
    const trace_call *call = o ? wait_latest_call(q, o->leader, id, TRACE_CALL_LOG) : NULL;
    while (call && call->request.send > until)
        call = call->previous;
    /* The first call that could have brought the entry counts.  A later one may have met
     * another fault. */
    const trace_event *appended =
        call ? event_append_of(q->model, o->leader, entry.index, until) : NULL;
    const trace_call *missed = NULL;
    for (; call && !trace_message_arrived(call->request); call = call->previous) {
        /* A call from before the append counts only as long as no other was found. */
        const trace_event *limit = missed && appended ? appended : o->began;
        if (call->request.send <= limit)
            break;
        if (call->request.end)
            missed = call;
    }
    if (missed)
        wait_say(q, WAIT_DETAIL, "%s %s entry %s: %s", wait_name(q, id),
                 trace_log_is_ahead(entry, wait_node(q, id)->last) ? "lacks" : "lacked",
                 wait_entry(q, entry), wait_undelivered(q, missed->request));
}

void wait_say_objections(inquiry *q, sim_id id)
{
    if (q->t->foreign)
        return;
    const trace_call *log = refused_call(q, id, TRACE_OBJECTION_LOG);
    const trace_call *term = refused_call(q, id, TRACE_OBJECTION_TERM);
    const trace_call *vote = refused_call(q, id, TRACE_OBJECTION_VOTE);
    const trace_campaign *rival =
        vote ? trace_term_origin(q->account, vote->voter.term, vote->voter.vote) : NULL;
    if (log)
        wait_say_missed_entry(q, id, log->voter.last, log->request.send);
    else if (term)
        wait_say_campaign(
            q, WAIT_DETAIL,
            trace_term_origin(q->account, term->voter.term, term->reply.send->node_id));
    else if (rival && rival->node == vote->voter.vote && wait_elector(q, id)->campaigns)
        wait_say_campaign(q, WAIT_DETAIL, rival);
}

/* The voter's latest refusal in the node's present series of campaigns, if that was for a log
 * that is still ahead; or NULL. */
static const trace_call *standing_refusal(const inquiry *q, sim_id id, sim_id voter)
{
    const trace_campaign *c =
        wait_elector(q, id)->campaigns ? wait_elector(q, id)->campaign : NULL;
    const trace_call *call = wait_latest_call(q, id, voter, TRACE_CALL_VOTE);
    while (call && !call->reply.send)
        call = call->previous;
    return c && call && call->campaign && call->campaign->first == c->first &&
                   trace_envelope_of(call->reply.send)->answer == TRACE_NO &&
                   trace_log_is_ahead(call->voter.last, wait_node(q, id)->last) &&
                   trace_log_is_ahead(wait_node(q, voter)->last, wait_node(q, id)->last)
               ? call
               : NULL;
}

static bool is_told(const inquiry *q, const trace_call *call)
{
    const uint64_t seq = wait_seq(call->reply.end ? call->reply.end : call->reply.send);
    for (const trace_waiting_line *x = q->sentences; x < q->sentences + q->sentences_n; x++)
        for (uint32_t i = 0; i < x->events_n; i++)
            if (x->events[i] == seq)
                return true;
    return false;
}

void wait_say_earlier_refusal(inquiry *q, sim_id id)
{
    const trace_call *call = NULL;
    if (q->t->foreign)
        return;
    for (sim_id voter = 0; !call && (voter = sim_next(wait_voters(q, id), voter));)
        call = standing_refusal(q, id, voter);
    if (!call)
        return;
    if (!is_told(q, call)) {
        wait_cite(q, call->reply.send);
        wait_say(q, WAIT_DETAIL, "%s", wait_refusal_words(q, call));
    }
    wait_say_missed_entry(q, id, call->voter.last, call->request.send);
}

/* A vote that was refused in an earlier life tells nothing about this one. */
static bool has_stopped_since(const inquiry *q, sim_id id, const trace_campaign *c)
{
    const trace_event *e = event_after(events_of(q->model, id, LIST_LIFECYCLE), c->began);
    return e && e->seq <= q->seq;
}

bool wait_say_refused_vote(inquiry *q, const trace_campaign *c, sim_set voters)
{
    if (q->t->foreign || has_stopped_since(q, c->node, c))
        return false;
    for (sim_id id = 0; (id = sim_next(voters, id));) {
        const trace_call *call = wait_latest_call(q, c->node, id, TRACE_CALL_VOTE);
        if (!call || call->campaign != c || has_stopped_since(q, id, c) ||
            !wait_is_turned_down(call))
            continue;
        wait_cite(q, call->reply.send ? call->reply.send : call->request.end);
        wait_say(q, WAIT_DETAIL, "%s", wait_refusal_words(q, call));
        if (trace_call_objection(q->t, call) == TRACE_OBJECTION_LOG)
            wait_say_missed_entry(q, c->node, call->voter.last, call->request.send);
        q->is_complete = q->blocked = true;
        return true;
    }
    return false;
}

void wait_say_unheard_term(inquiry *q, sim_id id, const trace_campaign *c)
{
    sim_set unasked;
    wait_say_campaign(q, WAIT_SUBJECT, c);
    if (wait_say_refused_vote(q, c, sim_one(id)))
        return;
    const trace_need need = {TRACE_NEEDS_VOTE, c->node, c->began->seq, .campaign = c};
    const trace_path_leg leg = trace_last_leg(q->model, need, id, q->seq, NULL);
    const bool is_hindered = wait_name_leg(q, &leg);
    const sim_set reachable = is_hindered && leg.send ? 0 : sim_one(id);
    const char *replies =
        wait_replies(q, c->node, reachable, TRACE_CALL_VOTE, c->stood->seq - 1, NULL, &unasked);
    if (*replies)
        wait_say(q, WAIT_DETAIL, "%s", replies);
    if (unasked)
        wait_say(q, WAIT_DETAIL, "%s has not asked %s for its vote", wait_name(q, c->node),
                 wait_name(q, id));
}

void wait_say_forgotten_term(inquiry *q, sim_id id)
{
    const trace_event *entered = wait_elector(q, id)->new_term;
    if (!entered || entered->as->term.to <= wait_node(q, id)->term)
        return;
    const trace_event *e = wait_lowering_restart(q, id, SIM_STATE_TERM, entered->as->term.to);
    if (e)
        wait_say(q, WAIT_DETAIL, "%s had term %" PRIu64 ", but restarted without it (%s)",
                 e->node, entered->as->term.to, wait_place(q, e));
}

void wait_say_term(inquiry *q, sim_id id)
{
    const trace_event *e = wait_elector(q, id)->new_term;
    const uint64_t term = wait_node(q, id)->term;
    if (!e || e->as->term.to != term)
        return;
    const trace_event *delivery = trace_delivery_behind(q->t, e);
    const trace_event *send = delivery ? trace_send_of(q->t, delivery) : NULL;
    const trace_campaign *own = wait_elector(q, id)->campaign;
    if (own && own->term == term) {
        wait_say_campaign(q, WAIT_DETAIL, own);
    } else if (send && trace_envelope_of(send)->head.term == term) {
        const sim_id messenger = trace_envelope_of(send)->head.from;
        const trace_campaign *c = trace_term_origin(q->account, term, messenger);
        if (send->as->message.forged)
            wait_say(q, WAIT_DETAIL, "%s has term %" PRIu64 " from a forged message (%s)",
                     e->node, term, wait_place(q, send));
        else if (!c || c->node != messenger)
            wait_say(q, WAIT_DETAIL, "%s has term %" PRIu64 " from %s (%s)", e->node, term,
                     wait_name(q, messenger), wait_moment(q, e));
        if (!send->as->message.forged)
            wait_say_campaign(q, WAIT_DETAIL, c);
    } else if (!e->cause) {
        wait_say(q, WAIT_DETAIL, "%s has term %" PRIu64 " from a `preset`", e->node, term);
    }
}

static void say_victory(inquiry *q, const trace_office *o)
{
    /* A library may count a vote of which the account does not know that it is one. */
    const sim_set votes = trace_quorum(q->t, o->began);
    wait_say(q, WAIT_DETAIL, "%s won term %" PRIu64 " (%s)%s", wait_name(q, o->leader), o->term,
             wait_moment(q, o->began),
             votes ? wait_phrase(q, " with the vote of %| with the votes of %", votes) : "");
    wait_say_campaign(q, WAIT_DETAIL, o->campaign);
}

void wait_say_role(inquiry *q, sim_id id)
{
    const trace_elector *s = wait_elector(q, id);
    const trace_campaign *c = s->campaign;
    if (s->office && !s->office->ended) {
        say_victory(q, s->office);
    } else if (c && !c->ended) {
        wait_say_campaign(q, WAIT_DETAIL, c);
    } else if (s->office && (!c || c->began < s->office->ended)) {
        wait_say_office_end(q, s->office);
    } else if (c && !c->won && !q->t->foreign) {
        wait_say_campaign(q, WAIT_DETAIL, c);
        say_lost_campaign(q, c);
    } else if (!c) {
        wait_say(q, WAIT_DETAIL, "%s has not campaigned in this run", wait_name(q, id));
    }
}
