/* step_downs.c - finds why a leader's office ends (see elections.h).
 *
 * The event of a step-down does not say that for every engine.  hashicorp/raft steps down for a
 * reply with a higher term without adopting that term, and also as a part of shutting down. */
#include "sim/pre_vote.h"
#include "sim/quorum.h"
#include "traces/model/elections/election_reader.h"
#include "traces/model/event_lists.h"
#include "traces/model/members.h"
#include "traces/model/node_options.h"
#include "traces/model/node_states.h"
#include "traces/model/requests/request_records.h"

#include <assert.h>

/* ---- single events ---- */

static bool brings_term_above(const trace_event *e, uint64_t term)
{
    const trace_envelope *m = e && e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    return m && !m->term_unknown && m->head.term > term &&
           sim_carries_begun_term(m->kind, m->answer == TRACE_NO);
}

/* The delivery of a term above `term` that has made the node change its role, or NULL.  A node
 * may ignore a candidate (thesis 4.2.3), so a request counts only if the node reacts to it.  A
 * reply counts also if the step-down has had to wait, as for a write. */
static const trace_event *deposing_delivery(const trace *t, const trace_event *role,
                                            uint64_t term)
{
    const trace_event *input = input_behind(t, role);
    if (brings_term_above(input, term))
        return input;
    const trace_event *reply = NULL;
    for (const trace_event *e = role; e-- > t->events;) {
        if (e->node_id != role->node_id)
            continue;
        if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_RESTART)
            break;
        if (e->kind == SIM_EVENT_TERM && brings_term_above(input_behind(t, e), term))
            return input_behind(t, e);
        if (brings_term_above(e, term) && trace_envelope_of(e)->kind.seems_reply &&
            !e->as->message.ignored)
            reply = e;
    }
    const bool has_other_cause =
        input && (input->kind == SIM_EVENT_TIMER || trace_verb(input) == SIM_VERB_STEP_DOWN);
    return has_other_cause ? NULL : reply;
}

/* The crash with which the command that has caused the event shuts its node down, or NULL. */
static const trace_event *shutdown_behind(const trace *t, const trace_event *role)
{
    const trace_event *input = input_behind(t, role);
    if (!input || input->kind != SIM_EVENT_COMMAND)
        return NULL;
    for (const trace_event *e = role; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_COMMAND)
            break;
        if (e->kind == SIM_EVENT_CRASH && e->node_id == role->node_id)
            return e->as->lifecycle.how_id == SIM_HOW_SHUTDOWN ? e : NULL;
    }
    return NULL;
}

static uint64_t term_before(const trace *t, const trace_event *event)
{
    for (const trace_event *e = event; e-- > t->events;)
        if (e->node_id == event->node_id && e->delta->changed & SIM_STATE_TERM)
            return e->delta->term;
    return 0;
}

/* Whether the library has got a storage error in the step of this event. */
static bool has_storage_error(const trace *t, const trace_event *role)
{
    const trace_event *input = input_behind(t, role);
    for (const trace_event *e = input; e && e < t->events + t->events_n; e++) {
        if (e > role && e->node_id != role->node_id)
            break;
        if (e->node_id == role->node_id && trace_is_storage_error(e) &&
            input_behind(t, e) == input)
            return true;
    }
    return false;
}

const char *trace_role_reason(const trace *t, const trace_event *role)
{
    assert(role->kind == SIM_EVENT_ROLE);
    const char *why = trace_or_empty(role->as->role.why);
    if (role->as->role.to != SIM_FOLLOWER || t->foreign || !role->seq ||
        role->seq > t->events_n || t->events[role->seq - 1].seq != role->seq)
        return why;
    role = &t->events[role->seq - 1]; /* the caller may have a copy */
    if (shutdown_behind(t, role))
        return "it shuts down";
    if (role->as->role.from != SIM_LEADER)
        return why;
    if (deposing_delivery(t, role, term_before(t, role)))
        return "heard a higher term";
    return has_storage_error(t, role) ? "it had a storage error" : why;
}

const trace_event *trace_removal_of(const trace_model *m, uint64_t seq, sim_id node)
{
    const trace *t = trace_model_trace(m);
    const event_list *requests = events_of(m, 0, LIST_REQUESTS);
    for (size_t i = requests->n; i--;) {
        const trace_event *e = requests->at[i];
        if (e->seq > seq || request_record_of(m, e)->kind != TRACE_REQUEST_CHANGE)
            continue;
        const trace_event *answer = request_record_of(m, e)->outcome;
        const bool is_refused =
            answer && answer->cause == e->seq && answer->as->request.status != SIM_STATUS_OK;
        const sim_membership before = trace_members_at(m, e->node_id, e);
        sim_membership after = before;
        trace_request_change(t, e, &after);
        if (!is_refused &&
            sim_has((before.voters | (before.learners ^ after.learners)) & ~after.voters, node))
            return e;
    }
    return NULL;
}

const trace_event *trace_transfer_behind(const trace *t, const trace_event *event)
{
    for (const trace_event *e = event; e > t->events; e--) {
        if (e->node_id != event->node_id)
            continue;
        if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
            break;
        const sim_verb verb = trace_verb(input_behind(t, e));
        if (e->kind == SIM_EVENT_REQUEST &&
            (verb == SIM_VERB_TRANSFER || verb == SIM_VERB_ELECT))
            return e;
    }
    return NULL;
}

/* ---- the end of an office ---- */

static bool ends(trace_office *o, trace_office_end end, const trace_event *because)
{
    if (because) {
        o->end = end;
        o->because = because;
    }
    return because != NULL;
}

static bool ends_by_term(const trace_elections *a, trace_office *o)
{
    const trace_event *delivery = deposing_delivery(a->t, o->ended, o->term);
    if (!ends(o, TRACE_OFFICE_HIGHER_TERM, delivery))
        return false;
    const sim_message *m = &trace_envelope_of(delivery)->head;
    if (!trace_send_of(a->t, delivery)->as->message.forged)
        o->rival = trace_term_origin(a, m->term, m->from);
    const trace_event *order = o->rival && o->rival->motive == TRACE_MOTIVE_TRANSFER
                                   ? trace_send_of(a->t, o->rival->trigger)
                                   : NULL;
    if (order && order->node_id == o->leader && order > o->began)
        ends(o, TRACE_OFFICE_TRANSFER, order);
    return true;
}

/* Some libraries step down in the same step in which they hand over, or fail to write. */
static const trace_event *in_step(const trace *t, const trace_event *role,
                                  bool (*matches)(const trace_event *))
{
    for (const trace_event *e = t->events + role->cause;
         role->cause && e < t->events + t->events_n && e->node_id == role->node_id; e++)
        if (matches(e) && input_behind(t, e) == input_behind(t, role))
            return e;
    return NULL;
}

static bool is_handover(const trace_event *e)
{
    return is_timeout_now(e, SIM_EVENT_SEND);
}

static bool ends_by_removal(const trace_elections *a, trace_office *o)
{
    if (a->t->foreign || sim_has(a->nodes[o->leader - 1].members.voters, o->leader) ||
        in_step(a->t, o->ended, trace_is_storage_error))
        return false;
    o->end = TRACE_OFFICE_REMOVED;
    o->because = trace_removal_of(a->model, o->ended->seq, o->leader);
    return true;
}

/* Its latest reply from the voter in this office, or else its election. */
static const trace_event *last_contact(const trace_elections *a, const trace_office *o,
                                       sim_id voter)
{
    const uint32_t replies = TRACE_REPLIES(TRACE_RPC_APPEND) |
                             TRACE_REPLIES(TRACE_RPC_SNAPSHOT) |
                             TRACE_REPLIES(TRACE_RPC_OTHER) | TRACE_REQUESTS(TRACE_RPC_OTHER);
    const trace_event *heard = trace_model_heard(a->model, o->leader, voter, replies);
    return heard && heard > o->began ? heard : o->began;
}

/* The latest event from which on it has heard a quorum. */
static const trace_event *last_quorum(const trace_elections *a, const trace_office *o)
{
    const sim_membership *members = &a->nodes[o->leader - 1].members;
    const sim_set peers = (members->voters | members->outgoing) & ~sim_one(o->leader);
    const trace_event *latest = o->began;
    if (sim_is_quorum(sim_one(o->leader), members->voters, members->outgoing, false))
        return o->ended;
    for (sim_id id = 0; (id = sim_next(peers, id));) {
        const trace_event *from = last_contact(a, o, id);
        sim_set since = sim_one(o->leader);
        for (sim_id other = 0; from > latest && (other = sim_next(peers, other));)
            since |= last_contact(a, o, other) >= from ? sim_one(other) : 0;
        if (sim_is_quorum(since, members->voters, members->outgoing, false))
            latest = from;
    }
    return latest;
}

/* Libraries wait between half of the shortest election timeout and the longest (thesis 6.2). */
static bool ends_without_quorum(trace_elections *a, trace_office *o)
{
    const trace_event *input = input_behind(a->t, o->ended);
    const trace_event *quorum = last_quorum(a, o);
    if (!input || input->kind != SIM_EVENT_TIMER || a->t->foreign ||
        2 * (o->ended->at_us - quorum->at_us) <
            trace_model_options(a->model, o->leader)->election_timeout.low)
        return false;
    const sim_membership *members = &a->nodes[o->leader - 1].members;
    const sim_set peers = (members->voters | members->outgoing) & ~sim_one(o->leader);
    trace_silence *unheard =
        sim_arena_take(&a->arena, (sim_count(peers) + 1) * sizeof *unheard);
    for (sim_id id = 0; (id = sim_next(peers, id));)
        if (last_contact(a, o, id) <= quorum)
            unheard[o->unheard_n++] = silence_of_voter(a, o, id, quorum);
    o->unheard = unheard;
    return ends(o, TRACE_OFFICE_LOST_QUORUM, quorum);
}

static void explain_step_down(trace_elections *a, trace_office *o)
{
    const trace_event *input = input_behind(a->t, o->ended);
    const trace_event *failing =
        trace_model_fault(a->model, TRACE_FAULT_APP_FAILS, o->leader, 0);
    /* A leader that has committed its own removal gets no more replies, which is no fault. */
    const trace_node *n = &a->nodes[o->leader - 1];
    const bool has_committed_members = !a->t->foreign && !n->members.outgoing &&
                                       !trace_change_after(a->model, o->leader, n->commit);
    if (ends(o, TRACE_OFFICE_SHUTDOWN, shutdown_behind(a->t, o->ended)) ||
        ends(o, TRACE_OFFICE_STEP_DOWN,
             trace_verb(input) == SIM_VERB_STEP_DOWN ? input : NULL) ||
        ends_by_term(a, o) || (has_committed_members && ends_by_removal(a, o)) ||
        ends_without_quorum(a, o) || ends_by_removal(a, o) ||
        ends(o, TRACE_OFFICE_APP_FAILED, failing) ||
        ends(o, TRACE_OFFICE_TRANSFER, in_step(a->t, o->ended, is_handover)))
        return;
    o->end = TRACE_OFFICE_UNEXPLAINED;
}

static void explain_stop(const trace_elections *a, trace_office *o)
{
    const trace_event *e = o->ended;
    const trace_fault *down =
        trace_model_latest_fault(a->model, TRACE_FAULT_DOWN, o->leader, 0);
    if (e->kind == SIM_EVENT_CRASH && e->as->lifecycle.how_id == SIM_HOW_SHUTDOWN)
        ends(o, TRACE_OFFICE_SHUTDOWN, e);
    else
        ends(o, TRACE_OFFICE_CRASH,
             down && down->set == e && down->because ? down->because : e);
}

static void begin_office(trace_elections *a, elector *s, const trace_event *e)
{
    trace_office *o = sim_arena_take(&a->arena, sizeof *o);
    *o = (trace_office){.leader = e->node_id,
                        .term = a->nodes[e->node_id - 1].term,
                        .campaign = s->campaign && s->campaign->ended == e ? s->campaign : NULL,
                        .began = e,
                        .previous = a->office};
    a->office = s->shown.office = s->office = o;
}

void offices_read(trace_elections *a, const trace_event *e)
{
    elector *s = &a->electors[e->node_id];
    const bool is_stop = e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART;
    if (!is_stop && e->kind != SIM_EVENT_ROLE)
        return;
    if (s->office && !s->office->ended) {
        s->office->ended = e;
        if (is_stop)
            explain_stop(a, s->office);
        else
            explain_step_down(a, s->office);
    }
    if (!is_stop && e->as->role.to == SIM_LEADER)
        begin_office(a, s, e);
}
