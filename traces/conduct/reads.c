/* reads.c - finds the step that has allowed a stale read (thesis 6.4).
 *
 * Libraries confirm a leadership with all kinds of messages, so these rules ask only when a
 * message was sent.  A leader that has done its part is not accused: the read is then stale
 * because of a clock, a forced election, or another node's vote. */
#include "sim/message_kind.h"
#include "traces/conduct/review.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"

static const trace_event *cause_of(const review *r, const trace_event *e)
{
    return e->cause ? &r->t->events[e->cause - 1] : e;
}

/* The send of the message that the step of this event handles, or NULL. */
static const trace_event *handled_send(const review *r, const trace_event *e)
{
    const trace_event *input = e->kind == SIM_EVENT_DELIVER ? e : cause_of(r, e);
    return input->kind == SIM_EVENT_DELIVER ? trace_send_of(r->t, input) : NULL;
}

/* What a leader has learned in its term, up to the step in which it allows a read. */
typedef struct support {
    sim_set fresh;  /* the nodes whose message is newer than the read, and the leader */
    sim_set recent; /* the same for the last election timeout before the read */
    const trace_event *elected, *transfer; /* transfer: its TimeoutNow, or NULL */
} support;

static support support_of(const review *r, const trace_event *read, const trace_event *step)
{
    const sim_id id = step->node_id;
    const uint64_t term = review_node(r, id)->term;
    const sim_us lease_us = review_timeout(r, &r->servers[id]).low;
    support found = {.fresh = sim_one(id), .recent = sim_one(id), .elected = r->t->events};
    for (const trace_event *e = r->t->events; e <= step; e++) {
        if (e->kind == SIM_EVENT_ROLE && e->node_id == id && e->as->role.to == SIM_LEADER)
            found.elected = e;
        if (!trace_is_heard(e))
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        const trace_event *send = trace_send_of(r->t, e);
        if (m->head.from == id && m->head.term == term && !send->as->message.forged &&
            sim_is_request(m->kind, SIM_RPC_TIMEOUT_NOW))
            found.transfer = e;
        if (m->head.to != id || m->head.term > term)
            continue;
        found.fresh |= send > read ? sim_one(m->head.from) : 0;
        found.recent |= send->at_us + lease_us > read->at_us ? sim_one(m->head.from) : 0;
    }
    return found;
}

/* With the option, a library may also use its lease for a read that asks for none.  Test:
 * test_a_leader_with_a_valid_lease_is_not_marked. */
static bool may_use_lease(const review *r, const trace_event *read, sim_id id)
{
    size_t bytes;
    const char *query = trace_read_query(read->as->request.command, &bytes);
    const bool asks = strstr(query + bytes, "lease") != NULL;
    const bool is_on = trace_model_options(r->model, id)->lease_reads;
    return r->is_hosted ? asks || is_on : asks && is_on;
}

/* A leader may trust its lease for an election timeout after news from a quorum.  With a wrong
 * clock, it cannot know when that ends (test_a_leader_with_a_valid_lease_is_not_marked). */
static bool may_trust_lease(const review *r, const trace_event *read, const trace_event *step,
                            const support *has)
{
    return r->servers[step->node_id].has_wrong_clock ||
           members_allow(r, read, step, has->recent, true);
}

static void judge_lease(review *r, const trace_event *read, const trace_event *step,
                        const support *has)
{
    const server *s = &r->servers[step->node_id];
    if (has->transfer)
        review_accuse(r, s, THESIS_lease_ends_in_time, step,
                      "serves the read R%" PRIu64
                      " without a new confirmation, although it has told %s to take over",
                      read->as->request.id, has->transfer->node);
    else if (!may_trust_lease(r, read, step, has))
        review_accuse(r, s, THESIS_lease_ends_in_time, step,
                      "serves the read R%" PRIu64
                      ", although for at least %s it has no news from a quorum of %s",
                      read->as->request.id, review_duration(r, review_timeout(r, s).low),
                      review_members(r, &review_node(r, s->id)->members));
}

/* Whether the read misses an entry that the leader has inherited, and has not committed yet. */
static bool misses_inherited_entry(const review *r, sim_id leader)
{
    const trace_node *n = review_node(r, leader);
    const uint64_t missed = trace_violation_index(r->violation, 0);
    uint64_t term;
    return n->commit < missed && review_term_at(r, leader, missed, &term) && term < n->term;
}

/* A leader need not know what a successor has committed since its election.  Test:
 * test_rule_excuses.py. */
static bool may_be_successors_commit(const review *r, sim_id leader, const support *has)
{
    const trace_event *commit = review_fact(r, 0);
    if (!commit || !commit->node_id)
        return true;
    return commit >= has->elected &&
           review_final_node(r, commit->node_id)->term > review_node(r, leader)->term;
}

/* Any message that a node has sent after the read may confirm the leader.  Test:
 * test_rule_excuses.py. */
static bool may_be_confirmed(const review *r, const trace_event *read, const trace_event *step,
                             const support *has)
{
    return members_allow(r, read, step, has->fresh, true);
}

static void judge_leader(review *r, const trace_event *read, const trace_event *step)
{
    const server *s = &r->servers[step->node_id];
    const trace_node *n = review_node(r, s->id);
    assert(n->role_id == SIM_LEADER && read <= step);
    const uint64_t id = read->as->request.id;
    const support has = support_of(r, read, step);
    const trace_event *reply = handled_send(r, step);
    if (misses_inherited_entry(r, s->id) && !may_be_successors_commit(r, s->id, &has))
        review_accuse(r, s, THESIS_read_needs_own_term, step,
                      "serves the read R%" PRIu64 " at commit index %" PRIu64
                      ", before it has committed an entry of its term %" PRIu64,
                      id, n->commit, n->term);
    else if (may_be_confirmed(r, read, step, &has))
        return;
    else if (may_use_lease(r, read, s->id))
        judge_lease(r, read, step, &has);
    else if (reply && reply < read)
        review_accuse(r, s, THESIS_read_is_confirmed, step,
                      "serves the read R%" PRIu64
                      " on a reply of %s that is older than the read",
                      id, reply->node);
    else
        review_accuse(r, s, THESIS_read_is_confirmed, step,
                      "serves the read R%" PRIu64
                      ", confirmed only by %s, which is no quorum of %s",
                      id, review_names(r, has.fresh), review_members(r, &n->members));
}

/* Whether the leader's message can only be about this read of a follower.  It may rightly
 * answer an earlier one.  Test: test_rule_excuses.py. */
static bool answers_read(const review *r, const trace_event *send, const trace_event *read)
{
    const trace_event *asked = handled_send(r, send);
    if (asked && asked->cause == read->seq)
        return true;
    for (const trace_event *e = r->t->events; e < read; e++)
        if (e->kind == SIM_EVENT_REQUEST && e->node_id == read->node_id &&
            e->as->request.linearizable)
            return false;
    return true;
}

/* A follower may believe an answer that was sent after the read.  Its leader's step is then
 * judged in its place (test_a_follower_is_not_marked_for_believing_its_leader). */
static bool may_believe(const trace_event *send, const trace_event *read)
{
    return send > read;
}

static void judge_follower(review *r, const trace_event *read, const trace_event *step)
{
    assert(read->kind == SIM_EVENT_REQUEST);
    const server *s = &r->servers[step->node_id];
    const trace_event *send = handled_send(r, step);
    if ((step == read || step->cause == read->seq) && !may_use_lease(r, read, s->id))
        review_accuse(r, s, THESIS_read_is_confirmed, step,
                      "does not lead, and serves the read R%" PRIu64 " without asking a leader",
                      read->as->request.id);
    if (!send || send->as->message.forged || trace_envelope_of(send)->rpc != TRACE_RPC_OTHER)
        return;
    trace_model_seek(r->model, send->seq);
    if (!may_believe(send, read))
        review_accuse(r, s, THESIS_read_is_confirmed, step,
                      "serves the read R%" PRIu64
                      " on a reply of %s that is older than the read",
                      read->as->request.id, send->node);
    else if (review_node(r, send->node_id)->role_id == SIM_LEADER &&
             answers_read(r, send, read))
        judge_leader(r, read, send);
}

/* A read that waits for an entry was allowed in an earlier step, which only a report shows. */
static const trace_event *allowing_step(const review *r, const trace_event *read,
                                        const trace_event *answer)
{
    uint64_t index;
    const trace_event *ready = trace_read_ready(r->t, read, answer->seq, &index);
    if (ready)
        return ready->node_id ? ready : NULL;
    const trace_event *before = answer;
    while (before->kind == SIM_EVENT_RESPONSE)
        before--;
    return before->kind == SIM_EVENT_APPLY && !r->reports_applies ? NULL : answer;
}

void reads_explain_stale_read(review *r)
{
    const trace_event *answer = review_fact(r, 1), *read = r->t->events;
    if (r->verdict != RULE_stale_read || !answer || answer->kind != SIM_EVENT_RESPONSE ||
        !answer->node_id)
        return;
    while (read < answer &&
           !(read->kind == SIM_EVENT_REQUEST && read->node_id == answer->node_id &&
             read->as->request.id == answer->as->request.id))
        read++;
    const trace_event *step = read < answer ? allowing_step(r, read, answer) : NULL;
    if (!step)
        return;
    trace_model_seek(r->model, step->seq);
    (review_node(r, step->node_id)->role_id == SIM_LEADER ? judge_leader
                                                          : judge_follower)(r, read, step);
}
