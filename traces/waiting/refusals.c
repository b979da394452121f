/* refusals.c - compares the reason that an engine gave for a refusal with the trace.
 *
 * The reason is only a word that the engine or its adapter chose, so it is no evidence.
 * After 'not_leader', for example, the trace may confirm it ("n2 was the leader then, in term
 * 3"), or contradict it ("That is the engine's reason, but n1 was the leader of term 2"). */
#include "traces/model/elections/leases.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

typedef struct refusal {
    inquiry *q;          /* owns the texts */
    const inquiry *then; /* the moment of the answer */
    const trace_event *attempt;
    const trace_node *node; /* that refused, at that moment */
    sim_id id;
} refusal;

/* Each doubt_ function returns what speaks against its reason; NULL if the trace confirms it.
 */

static const char *doubt_log_full(const refusal *r)
{
    const uint64_t limit = trace_model_options(r->then->model, r->id)->log_max;
    const uint64_t entries = r->node->last.index - r->node->snapshot.index;
    if (limit && entries >= limit)
        return NULL;
    const char *setting = limit ? wait_format(r->q, ", and log_max is %" PRIu64, limit)
                                : ", and no log_max is set";
    return wait_format(r->q, "the log of %s had %s entr%s%s%s", r->node->name,
                       wait_number(r->q, entries), entries == 1 ? "y" : "ies",
                       r->node->snapshot.index ? " after its snapshot" : "", setting);
}

static const char *doubt_not_leader(const refusal *r)
{
    return wait_role_is(r->then, r->id, SIM_LEADER)
               ? wait_format(r->q, "%s was the leader of term %" PRIu64, r->node->name,
                             r->node->term)
               : NULL;
}

static const char *doubt_no_leader(const refusal *r)
{
    if (wait_role_is(r->then, r->id, SIM_LEADER) || !*r->node->leader)
        return doubt_not_leader(r);
    return wait_format(r->q, "%s knew %s as its leader", r->node->name, r->node->leader);
}

static const char *doubt_transfer(const refusal *r)
{
    return r->then->servers[r->id].transfer
               ? NULL
               : wait_format(r->q, "%s had reported no transfer in progress", r->node->name);
}

/* An earlier request for a change that the node has not answered, or NULL.  If a change takes
 * several entries, the log does not show that it is still open. */
static const trace_event *open_change(const refusal *r)
{
    const inquiry *then = r->then;
    for (const trace_event *e = r->attempt; e-- > then->t->events;)
        if (e->kind == SIM_EVENT_REQUEST && e->node_id == r->id &&
            request_record_of(then->model, e)->kind == TRACE_REQUEST_CHANGE &&
            !wait_request_of(then, e).response)
            return e;
    return NULL;
}

/* What keeps the node from taking a change of members, apart from a catch-up; or NULL. */
static const char *evidence_change(const refusal *r)
{
    const trace_event *open = open_change(r);
    uint64_t committed_term = r->node->snapshot.term;
    trace_model_entry(r->then->model, r->id - 1U, r->node->commit, &committed_term, NULL);
    if (open)
        return wait_format(r->q, "the change of %s was still open then",
                           wait_place(r->q, open));
    if (r->then->servers[r->id].members.outgoing)
        return wait_format(r->q, "%s still had a joint configuration then", r->node->name);
    /* Some engines adopt a membership only when they apply its entry. */
    if (trace_change_after(r->then->model, r->id, r->node->applied))
        return wait_format(r->q, "%s had not yet applied the previous change", r->node->name);
    /* A new leader cannot know whether its predecessor has begun a change (thesis 4.1). */
    if (committed_term < r->node->term)
        return wait_format(r->q, "%s had not yet committed an entry of its term",
                           r->node->name);
    return NULL;
}

static const char *doubt_change(const refusal *r)
{
    if (r->then->servers[r->id].catch_up || evidence_change(r))
        return NULL;
    return wait_format(r->q, "%s had applied every membership change in its log",
                       r->node->name);
}

static const char *doubt_lag(const refusal *r)
{
    const sim_set targets =
        trace_request_targets(r->q->t, r->attempt, wait_voters(r->then, r->id));
    for (sim_id id = 0; (id = sim_next(targets, id));)
        if (trace_log_is_ahead(r->node->last, wait_node(r->then, id)->last))
            return NULL;
    return targets ? wait_format(r->q, "%s had the whole log of %s", wait_names(r->q, targets),
                                 r->node->name)
                   : "the request names no node that must catch up";
}

/* The remaining reasons are neither confirmed nor contradicted. */

static const char *state_members(const refusal *r)
{
    const sim_set learners = r->then->servers[r->id].members.learners;
    const sim_set voters = wait_voters(r->then, r->id);
    return wait_format(r->q, "%s had the voter%s %s%s", r->node->name,
                       sim_plural(sim_count(voters)), wait_names(r->q, voters),
                       learners ? wait_format(r->q, ", and the learner%s %s",
                                              sim_plural(sim_count(learners)),
                                              wait_names(r->q, learners))
                                : "");
}

/* The `skew` of the leader's clock since its lease began, or NULL.  After that, the simulator's
 * time does not tell when the lease ends. */
static const trace_event *skew_during(const trace_model *m, sim_id id, trace_lease lease)
{
    const trace_fault *skew = trace_model_latest_fault(m, TRACE_FAULT_CLOCK_SKEWED, id, 0);
    const bool is_later = skew && skew->set && skew->set->at_us >= lease.from_us;
    return lease.kind == TRACE_LEASE_TIMED && is_later ? skew->set : NULL;
}

/* NULL: the trace does not show why there was no lease. */
static const char *state_lease(const refusal *r)
{
    const trace_model *m = r->then->model;
    const char *name = r->node->name;
    if (!wait_role_is(r->then, r->id, SIM_LEADER))
        return wait_format(r->q, "%s was not the leader", name);
    const trace_lease lease = trace_model_lease(m, r->id);
    if (lease.kind == TRACE_LEASE_OFF)
        return "the option lease_reads was off";
    if (lease.kind == TRACE_LEASE_NONE && lease.lacks_round)
        return wait_format(r->q,
                           "%s never had a lease in this term: only a round of heartbeats "
                           "begins one; add `heartbeat %s` and `settle`",
                           name, name);
    if (lease.kind == TRACE_LEASE_NONE)
        return wait_format(
            r->q, "no quorum had answered a round of heartbeats of %s in time for a lease",
            name);
    if (lease.kind == TRACE_LEASE_UNCOMMITTED)
        return wait_format(r->q, "%s had committed no entry of its term", name);
    if (lease.kind == TRACE_LEASE_TRANSFER)
        return wait_format(r->q, "the lease of %s had ended with the transfer (%s)", name,
                           wait_place(r->q, lease.transfer));
    const trace_event *skew = skew_during(m, r->id, lease);
    if (skew)
        return wait_format(r->q, "the clock of %s had jumped (%s) since its lease began", name,
                           wait_place(r->q, skew));
    if (lease.kind == TRACE_LEASE_TIMED && lease.until_us <= r->then->now_us)
        return wait_format(
            r->q,
            "the lease of %s had ended at %s; no quorum had answered a later round "
            "of heartbeats in time to renew it",
            name, wait_time(r->q, lease.until_us));
    return NULL;
}

/* Each evidence_ function is for a reason that the trace confirms.  NULL: it has no details. */

static const char *evidence_transfer(const refusal *r)
{
    const trace_event *begun = r->then->servers[r->id].transfer;
    return begun ? wait_format(r->q, "the transfer to %s (%s) was still open then",
                               wait_name(r->q, begun->delta->transferring),
                               wait_place(r->q, begun))
                 : NULL;
}

static const char *evidence_not_leader(const refusal *r)
{
    const sim_id leader = r->then->leader;
    if (!leader || leader == r->id)
        return NULL;
    wait_cite(r->q, wait_elected(r->then, leader));
    return wait_format(r->q, "%s was the leader then, in term %" PRIu64,
                       wait_name(r->q, leader), wait_node(r->then, leader)->term);
}

typedef enum reason_topic { /* of the reasons that get a treatment of their own */
                            ABOUT_OTHER,
                            ABOUT_LEADER,
                            ABOUT_LAG,
                            ABOUT_FULL_LOG,
                            ABOUT_LEASE
} reason_topic;

typedef struct reason { /* it has either `doubt` or `state` */
    const char *name;
    reason_topic topic;
    const char *(*doubt)(const refusal *r);
    const char *(*state)(const refusal *r);
    const char *(*evidence)(const refusal *r);
    bool is_final; /* waiting does not remove it, so the cluster's work is no explanation */
} reason;

static const reason reasons[] = {
    {"log_full", ABOUT_FULL_LOG, .doubt = doubt_log_full, .is_final = true},
    {"not_leader", ABOUT_LEADER, .doubt = doubt_not_leader, .evidence = evidence_not_leader},
    {"no_leader_yet", ABOUT_LEADER, .doubt = doubt_no_leader},
    {"transferring", .doubt = doubt_transfer, .evidence = evidence_transfer},
    {"change_in_progress", .doubt = doubt_change, .evidence = evidence_change},
    {"not_caught_up", ABOUT_LAG, .doubt = doubt_lag},
    {"unknown_node", .state = state_members, .is_final = true},
    {"already_member", .state = state_members, .is_final = true},
    {"last_voter", .state = state_members, .is_final = true},
    {"no_lease", ABOUT_LEASE, .state = state_lease},
};

static const reason *reason_named(const char *name)
{
    for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
        if (strcmp(reasons[i].name, name) == 0)
            return &reasons[i];
    return NULL;
}

/* Asks the question about the state after event seq. */
static const char *ask_at(inquiry *q, wait_request request, uint64_t seq,
                          const char *(*question)(const refusal *r))
{
    inquiry *then = wait_open(q->t, seq);
    const sim_id id = request.attempt->node_id;
    const char *text = question(&(refusal){q, then, request.attempt, wait_node(then, id), id});
    wait_close(then);
    return text;
}

/* A node ends its open requests while it changes its term or its role.  At that point it knows
 * no leader, although the states before and after the step may both have one. */
static bool loses_leader_in_step(const inquiry *q, const trace_event *response)
{
    for (uint64_t seq = wait_end_of_step(q, response); seq; seq--) {
        const trace_event *e = &q->t->events[seq - 1];
        if (wait_is_other_step(response, e))
            break;
        if (e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_ROLE)
            return true;
    }
    return false;
}

/* A leader knows of a log only what the acknowledgments have told it.  So its refusal is right
 * although the target has the whole log, if that acknowledgment is missing. */
static bool say_missing_acknowledgments(inquiry *q, wait_request r)
{
    inquiry *then = wait_open(q->t, r.response->seq - 1);
    const sim_id leader = r.attempt->node_id;
    const sim_set targets = trace_request_targets(q->t, r.attempt, wait_voters(then, leader));
    bool said = false;
    for (sim_id id = 0; (id = sim_next(targets, id));) {
        const char *missing = wait_missing_acknowledgment(q, then, leader, id);
        if (missing)
            wait_say(q, WAIT_DETAIL, "%s", missing);
        said |= missing != NULL;
    }
    wait_close(then);
    return said;
}

/* A lease lasts as long as a quorum answers the leader's heartbeats. */
static void name_faults_of_lease(inquiry *q, sim_id id)
{
    if (!wait_role_is(q, id, SIM_LEADER))
        return;
    const trace_lease lease = trace_model_lease(q->model, id);
    if (lease.kind != TRACE_LEASE_TIMED || lease.until_us > q->now_us ||
        skew_during(q->model, id, lease))
        return;
    const trace_need renewal = {TRACE_NEEDS_REPLY, id,
                                .since = trace_events_until(q->t, lease.from_us)};
    wait_name_past_faults_of_quorum(q, renewal);
}

static void say_lag_of_targets(inquiry *q, wait_request r)
{
    const sim_set targets =
        trace_request_targets(q->t, r.attempt, wait_voters(q, r.attempt->node_id));
    for (sim_id id = 0; (id = sim_next(targets, id));)
        if (!wait_node(q, id)->crashed) /* then it has no applied index */
            wait_say_lag(q, id, wait_name(q, id));
}

/* say_state(), say_consequences() and explain_doubt() return what wait_explain_refusal()
 * does. */

/* Whether the request was answered at once, and the answer names no session.  A client with a
 * session would try again. */
static bool is_last_word(wait_request r)
{
    return wait_is_answered_at_once(r) && !r.response->as->request.session;
}

/* For a reason that can be neither confirmed nor contradicted. */
static bool say_state(inquiry *q, wait_request r, const reason *given)
{
    const char *state = ask_at(q, r, r.response->seq - 1, given->state);
    if (state)
        wait_say(q, WAIT_SUBJECT, "when it answered, %s", state);
    if (given->topic == ABOUT_LEASE)
        name_faults_of_lease(q, r.attempt->node_id);
    q->is_complete = given->is_final;
    return given->is_final;
}

/* For a reason that the trace does not contradict. */
static bool say_consequences(inquiry *q, wait_request r, const reason *given)
{
    if (given->topic == ABOUT_LAG)
        say_lag_of_targets(q, r);
    if (given->topic == ABOUT_FULL_LOG)
        wait_say(q, WAIT_DETAIL, "the log of %s is full%s; a snapshot makes room",
                 r.attempt->node,
                 wait_option(q, TRACE_OPTION_log_max, sim_one(r.attempt->node_id)));
    return given->is_final;
}

/* doubt: what speaks against the reason just before the answer. */
static bool explain_doubt(inquiry *q, wait_request r, const reason *given, const char *doubt)
{
    if (given->topic == ABOUT_LAG && say_missing_acknowledgments(q, r))
        return true;
    /* An engine may report its answer and its new state in either order.  So the doubt must
     * still hold at the end of the step. */
    if (!ask_at(q, r, wait_end_of_step(q, r.response), given->doubt))
        return say_consequences(q, r, given);
    wait_say(q, WAIT_OMISSION, "that is the engine's reason, but %s", doubt);
    q->explained = false; /* its answer had counted as the cause */
    return given->is_final || is_last_word(r);
}

bool wait_explain_refusal(inquiry *q, wait_request r)
{
    assert(r.response);
    const reason *given = reason_named(trace_answer_words(r.response));
    if (!given)
        return false;
    if (q->t->foreign) /* a recording may omit what would confirm it */
        return given->is_final;
    /* A write was refused.  The model knows only the lease for reads, and cannot explain that.
     */
    if (given->topic == ABOUT_LEASE && r.response->as->request.status == SIM_STATUS_RETRY)
        return q->is_complete = is_last_word(r);
    if (given->state)
        return say_state(q, r, given);
    if (given->topic == ABOUT_LEADER && loses_leader_in_step(q, r.response))
        return false;
    const uint64_t before = r.response->seq - 1;
    const char *doubt = ask_at(q, r, before, given->doubt);
    if (doubt)
        return explain_doubt(q, r, given, doubt);
    const char *evidence =
        given->evidence && is_last_word(r) ? ask_at(q, r, before, given->evidence) : NULL;
    if (!evidence)
        return say_consequences(q, r, given);
    wait_say(q, WAIT_DETAIL, "%s", evidence);
    q->is_complete = given->topic == ABOUT_LEADER; /* the client has asked the wrong node */
    return true;
}
