/* step_downs.c - finds why a leader's office ends (see elections.h).
 *
 * An office is one node's time as leader.  The "input" of an event is the timer, the delivery
 * or the command to which its node reacts in that step.
 *
 * The event of a step-down does not say why for every engine.  hashicorp/raft steps down for a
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
    if (!e || e->kind != SIM_EVENT_DELIVER)
        return false;
    const trace_envelope *message = trace_envelope_of(e);
    return !message->term_unknown && message->head.term > term &&
           sim_carries_begun_term(message->kind, message->answer == TRACE_NO);
}

/* The delivery of a term above `term` that has made the node change its role, or NULL.  A node
 * may ignore a candidate (thesis 4.2.3), so not every such delivery counts.  The first of these
 * wins:
 *   1. the input of the change itself;
 *   2. since its last change of role, one that has made the node enter a new term;
 *   3. since then, the oldest reply that it has not ignored, because a step-down may have to
 *      wait, as for a write.  This does not hold if a timer or `step_down` has caused the
 *      change. */
static const trace_event *deposing_delivery(const trace *t, const trace_event *role,
                                            uint64_t term)
{
    const trace_event *input = input_behind(t, role);
    if (brings_term_above(input, term))
        return input;
    const trace_event *oldest_reply = NULL;
    for (const trace_event *e = role; e-- > t->events;) {
        if (e->node_id != role->node_id)
            continue;
        if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_RESTART)
            break;
        if (e->kind == SIM_EVENT_TERM && brings_term_above(input_behind(t, e), term))
            return input_behind(t, e);
        if (brings_term_above(e, term) && trace_envelope_of(e)->kind.seems_reply &&
            !e->as->message.ignored)
            oldest_reply = e;
    }
    const bool has_other_cause =
        input && (input->kind == SIM_EVENT_TIMER || trace_verb(input) == SIM_VERB_STEP_DOWN);
    return has_other_cause ? NULL : oldest_reply;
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
    if (!input)
        return false;
    for (const trace_event *e = input; e < t->events + t->events_n; e++) {
        const bool is_own = e->node_id == role->node_id;
        if (e > role && !is_own) /* the step is over */
            break;
        if (is_own && trace_is_storage_error(e) && input_behind(t, e) == input)
            return true;
    }
    return false;
}

/* The caller may have a copy of an event.  Returns the one in the trace, or NULL. */
static const trace_event *original_of(const trace *t, const trace_event *copy)
{
    if (!copy->seq || copy->seq > t->events_n)
        return NULL;
    const trace_event *original = &t->events[copy->seq - 1];
    return original->seq == copy->seq ? original : NULL;
}

const char *trace_role_reason(const trace *t, const trace_event *role)
{
    assert(role->kind == SIM_EVENT_ROLE);
    const char *stated = trace_or_empty(role->as->role.why);
    if (role->as->role.to != SIM_FOLLOWER || t->foreign)
        return stated;
    role = original_of(t, role);
    if (!role)
        return stated;
    if (shutdown_behind(t, role))
        return "it shuts down";
    if (role->as->role.from != SIM_LEADER)
        return stated;
    if (deposing_delivery(t, role, term_before(t, role)))
        return "heard a higher term";
    return has_storage_error(t, role) ? "it had a storage error" : stated;
}

/* Whether the change takes the node's vote, removes it as a learner, or makes it one. */
static bool removes_or_demotes(sim_membership before, sim_membership after, sim_id node)
{
    if (sim_has(after.voters, node))
        return false;
    return sim_has(before.voters, node) ||
           sim_has(before.learners, node) != sim_has(after.learners, node);
}

const trace_event *trace_removal_of(const trace_model *m, uint64_t seq, sim_id node)
{
    const trace *t = trace_model_trace(m);
    const event_list *requests = events_of(m, 0, LIST_REQUESTS);
    for (size_t i = requests->n; i--;) {
        const trace_event *request = requests->at[i];
        if (request->seq > seq || request_record_of(m, request)->kind != TRACE_REQUEST_CHANGE)
            continue;
        const trace_event *answer = request_record_of(m, request)->outcome;
        const bool is_refused_at_once = answer && answer->cause == request->seq &&
                                        answer->as->request.status != SIM_STATUS_OK;
        const sim_membership before = trace_members_at(m, request->node_id, request);
        sim_membership after = before;
        trace_request_change(t, request, &after);
        if (!is_refused_at_once && removes_or_demotes(before, after, node))
            return request;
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

static void set_end(trace_office *office, trace_office_end end, const trace_event *because)
{
    office->end = end;
    office->because = because;
}

/* If the leader itself has ordered the campaign for that term, the office ends by a transfer.
 */
static void end_by_term(const trace_elections *a, trace_office *office,
                        const trace_event *delivery)
{
    set_end(office, TRACE_OFFICE_HIGHER_TERM, delivery);
    const sim_message *message = &trace_envelope_of(delivery)->head;
    if (!trace_send_of(a->t, delivery)->as->message.forged)
        office->rival = trace_term_origin(a, message->term, message->from);
    if (!office->rival || office->rival->motive != TRACE_MOTIVE_TRANSFER)
        return;
    const trace_event *order = trace_send_of(a->t, office->rival->trigger);
    if (order->node_id == office->leader && order > office->began)
        set_end(office, TRACE_OFFICE_TRANSFER, order);
}

/* The first matching event in the step of this change of role, or NULL.  The search runs from
 * its cause to the first event of another node.  Some libraries step down in the same step in
 * which they hand over, or fail to write. */
static const trace_event *find_in_step(const trace *t, const trace_event *role,
                                       bool (*matches)(const trace_event *))
{
    if (!role->cause)
        return NULL;
    const trace_event *after_cause = &t->events[role->cause];
    for (const trace_event *e = after_cause; e < t->events + t->events_n; e++) {
        if (e->node_id != role->node_id)
            break;
        if (matches(e) && input_behind(t, e) == input_behind(t, role))
            return e;
    }
    return NULL;
}

static bool is_handover(const trace_event *e)
{
    return is_timeout_now(e, SIM_EVENT_SEND);
}

/* Whether the newest voters lack the leader, and no storage error is the nearer reason.  False
 * in a recording. */
static bool is_removed(const trace_elections *a, const trace_office *office)
{
    const sim_id leader = office->leader;
    return !a->t->foreign && !sim_has(a->nodes[leader - 1].members.voters, leader) &&
           !find_in_step(a->t, office->ended, trace_is_storage_error);
}

static bool has_committed_members(const trace_elections *a, sim_id leader)
{
    const trace_node *node = &a->nodes[leader - 1];
    return !node->members.outgoing && !trace_change_after(a->model, leader, node->commit);
}

static void end_by_removal(const trace_elections *a, trace_office *office)
{
    set_end(office, TRACE_OFFICE_REMOVED,
            trace_removal_of(a->model, office->ended->seq, office->leader));
}

static sim_set other_voters(const trace_elections *a, sim_id leader)
{
    const sim_membership *members = &a->nodes[leader - 1].members;
    return (members->voters | members->outgoing) & ~sim_one(leader);
}

static bool is_quorum_with_leader(const trace_elections *a, sim_id leader, sim_set voters)
{
    const sim_membership *members = &a->nodes[leader - 1].members;
    return sim_is_quorum(voters | sim_one(leader), members->voters, members->outgoing,
                         /*half=*/false);
}

/* The voter's latest reply to an append or a snapshot that has reached the leader in this
 * office, or else the election.  A message of an unknown type may be a reply too. */
static const trace_event *last_contact(const trace_elections *a, const trace_office *office,
                                       sim_id voter)
{
    const uint32_t replies = TRACE_REPLIES(TRACE_RPC_APPEND) |
                             TRACE_REPLIES(TRACE_RPC_SNAPSHOT) |
                             TRACE_REPLIES(TRACE_RPC_OTHER) | TRACE_REQUESTS(TRACE_RPC_OTHER);
    const trace_event *heard = trace_model_heard(a->model, office->leader, voter, replies);
    return heard && heard > office->began ? heard : office->began;
}

/* The voters that the leader has heard in this event or later. */
static sim_set heard_since(const trace_elections *a, const trace_office *office,
                           const trace_event *since)
{
    const sim_set voters = other_voters(a, office->leader);
    sim_set heard = 0;
    for (sim_id id = 0; (id = sim_next(voters, id));)
        if (last_contact(a, office, id) >= since)
            heard |= sim_one(id);
    return heard;
}

/* The latest event from which on the leader has heard a quorum. */
static const trace_event *last_quorum(const trace_elections *a, const trace_office *office)
{
    const sim_id leader = office->leader;
    if (is_quorum_with_leader(a, leader, 0)) /* it needs no other voter */
        return office->ended;
    const sim_set voters = other_voters(a, leader);
    const trace_event *latest = office->began;
    for (sim_id id = 0; (id = sim_next(voters, id));) {
        const trace_event *contact = last_contact(a, office, id);
        if (contact > latest &&
            is_quorum_with_leader(a, leader, heard_since(a, office, contact)))
            latest = contact;
    }
    return latest;
}

/* Whether a timer has ended the office, long enough after the last contact with a quorum.
 * Libraries wait between half of the shortest election timeout and the longest (thesis 6.2).
 * False in a recording. */
static bool has_lost_quorum(const trace_elections *a, const trace_office *office)
{
    const trace_event *input = input_behind(a->t, office->ended);
    if (!input || input->kind != SIM_EVENT_TIMER || a->t->foreign)
        return false;
    const sim_us silent_us = office->ended->at_us - last_quorum(a, office)->at_us;
    return 2 * silent_us >= trace_model_options(a->model, office->leader)->election_timeout.low;
}

static void end_without_quorum(trace_elections *a, trace_office *office)
{
    const trace_event *quorum = last_quorum(a, office);
    const sim_set voters = other_voters(a, office->leader);
    trace_silence *unheard =
        sim_arena_take(&a->arena, (sim_count(voters) + 1) * sizeof *unheard);
    for (sim_id id = 0; (id = sim_next(voters, id));)
        if (last_contact(a, office, id) <= quorum)
            unheard[office->unheard_n++] = silence_of_voter(a, office, id, quorum);
    office->unheard = unheard;
    set_end(office, TRACE_OFFICE_LOST_QUORUM, quorum);
}

/* A shutdown and `step_down` come first, because they are certain.  A lost quorum comes before
 * a removal, unless the leader has committed that removal: it then gets no more replies, which
 * is no fault. */
static void explain_step_down(trace_elections *a, trace_office *office)
{
    const trace *t = a->t;
    const trace_event *input = input_behind(t, office->ended);
    const trace_event *shutdown = shutdown_behind(t, office->ended);
    const trace_event *higher_term = deposing_delivery(t, office->ended, office->term);
    const trace_event *failing_app =
        trace_model_fault(a->model, TRACE_FAULT_APP_FAILS, office->leader, 0);
    const trace_event *handover = find_in_step(t, office->ended, is_handover);
    const bool is_out = is_removed(a, office);
    const bool is_out_for_good = is_out && has_committed_members(a, office->leader);
    if (shutdown)
        set_end(office, TRACE_OFFICE_SHUTDOWN, shutdown);
    else if (trace_verb(input) == SIM_VERB_STEP_DOWN)
        set_end(office, TRACE_OFFICE_STEP_DOWN, input);
    else if (higher_term)
        end_by_term(a, office, higher_term);
    else if (!is_out_for_good && has_lost_quorum(a, office))
        end_without_quorum(a, office);
    else if (is_out)
        end_by_removal(a, office);
    else if (failing_app)
        set_end(office, TRACE_OFFICE_APP_FAILED, failing_app);
    else if (handover)
        set_end(office, TRACE_OFFICE_TRANSFER, handover);
    else
        set_end(office, TRACE_OFFICE_UNEXPLAINED, NULL);
}

/* If a fault, such as a full disk, has stopped the leader, that fault is the reason. */
static void explain_stop(const trace_elections *a, trace_office *office)
{
    const trace_event *stop = office->ended;
    const trace_fault *down =
        trace_model_latest_fault(a->model, TRACE_FAULT_DOWN, office->leader, 0);
    if (stop->kind == SIM_EVENT_CRASH && stop->as->lifecycle.how_id == SIM_HOW_SHUTDOWN)
        set_end(office, TRACE_OFFICE_SHUTDOWN, stop);
    else if (down && down->set == stop && down->because)
        set_end(office, TRACE_OFFICE_CRASH, down->because);
    else
        set_end(office, TRACE_OFFICE_CRASH, stop);
}

static void begin_office(trace_elections *a, elector *node, const trace_event *e)
{
    const bool has_won_campaign = node->campaign && node->campaign->ended == e;
    trace_office *office = sim_arena_take(&a->arena, sizeof *office);
    *office = (trace_office){.leader = e->node_id,
                             .term = a->nodes[e->node_id - 1].term,
                             .campaign = has_won_campaign ? node->campaign : NULL,
                             .began = e,
                             .previous = a->office};
    a->office = node->shown.office = node->office = office;
}

void offices_read(trace_elections *a, const trace_event *e)
{
    elector *node = &a->electors[e->node_id];
    const bool is_stop = e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART;
    if (!is_stop && e->kind != SIM_EVENT_ROLE)
        return;
    if (node->office && !node->office->ended) {
        node->office->ended = e;
        if (is_stop)
            explain_stop(a, node->office);
        else
            explain_step_down(a, node->office);
    }
    if (!is_stop && e->as->role.to == SIM_LEADER)
        begin_office(a, node, e);
}
