/* unmet.c - see traces/waiting/unmet.h. */
#include "traces/waiting/unmet.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

/* False: several parts decide the expectation. */
static bool only_part(const trace_event *e, trace_part *out)
{
    assert(e->kind == SIM_EVENT_EXPECT);
    if (e->as->expect.subjects_n != 1)
        return false;
    *out = trace_part_of((sim_condition_part){*e->as->expect.subjects, *e->as->expect.about,
                                              *e->as->expect.wanted, *e->as->expect.found});
    return true;
}

/* The command that waited for the expectation, or else the expectation itself. */
static const trace_event *start_of_wait(const trace *t, const trace_event *e)
{
    for (const trace_event *before = e; before-- > t->events;)
        if (before->kind == SIM_EVENT_COMMAND || before->kind == SIM_EVENT_EXPECT)
            return before->kind == SIM_EVENT_COMMAND && before->line == e->line ? before : e;
    return e;
}

/* The command that made the request of the expectation, or NULL. */
static const trace_event *request_command(const trace *t, const trace_event *e)
{
    trace_part part;
    if (!only_part(e, &part) || part.subject != TRACE_SUBJECT_PENDING || !*part.about)
        return NULL;
    while (e-- > t->events)
        if (e->kind == SIM_EVENT_COMMAND && sim_equals(trace_command_request(e), part.about))
            return e;
    return NULL;
}

uint64_t trace_unmet_waited_us(const trace *t, const trace_event *e)
{
    return e->at_us - start_of_wait(t, e)->at_us;
}

/* ---- requests ---- */

/* "the follower n1", as the server was when it got the request. */
static const char *receiver_of(inquiry *q, const trace_event *attempt)
{
    trace_model_seek(q->past, attempt->seq - 1);
    const trace_node *n = trace_model_node(q->past, attempt->node_id);
    const char *role = n->crashed                        ? "crashed node"
                       : n->role_id == SIM_PRE_CANDIDATE ? "pre-candidate"
                                                         : n->role;
    return wait_format(q, "the %s %s", role, n->name);
}

static const char *request_words(inquiry *q, const trace_event *command,
                                 const trace_event *attempt)
{
    if (trace_verb(command) == SIM_VERB_REQUEST) /* its client tries one server after another */
        return "a client's request";
    const char *receiver = receiver_of(q, attempt);
    if (trace_verb(command) == SIM_VERB_READ)
        return wait_format(q, "a read at %s", receiver);
    if (trace_verb(command) == SIM_VERB_PROPOSE)
        return wait_format(q, "a write at %s", receiver);
    if (trace_verb(command) == SIM_VERB_SNAPSHOT)
        return wait_format(q, "a request for a snapshot at %s", receiver);
    if (trace_verb(command) != SIM_VERB_TRANSFER)
        return wait_format(q, "the membership change \"%s\" at %s",
                           attempt->as->request.command, receiver);
    const sim_set target = trace_request_targets(q->t, attempt, 0);
    return wait_format(q, "a leadership transfer from %s%s%s", receiver, target ? " to " : "",
                       wait_names(q, target));
}

bool trace_unmet_request(const trace *t, const trace_event *e, sim_text *out)
{
    const trace_event *command = request_command(t, e);
    if (!command)
        return false;
    inquiry *q = wait_open(t, e->seq);
    const wait_request r = wait_find_request(q, trace_command_request(command));
    trace_part part;
    const bool is_pending = only_part(e, &part) && part.found == TRACE_FOUND_PENDING;
    const bool is_known = wait_seq(r.attempt) > command->seq && (is_pending || r.has_failed);
    if (is_known) {
        const uint64_t waited_us = e->at_us - command->at_us;
        const bool retries = trace_verb(command) == SIM_VERB_REQUEST;
        sim_text_put(out, request_words(q, command, r.attempt));
        if (!is_pending)
            sim_text_format(out, " fails with \"%.*s\"",
                            SIM_SHORTENED(trace_answer_words(r.response), 60));
        else if (waited_us)
            sim_text_format(out, " gets no %s in %s", retries ? "result" : "answer",
                            wait_time(q, waited_us));
        else
            sim_text_format(out, " has no %s yet", retries ? "result" : "answer");
    }
    wait_close(q);
    return is_known;
}

/* ---- servers ---- */

static const char *role_words(inquiry *q, sim_id id)
{
    const trace_node *n = wait_node(q, id);
    if (n->crashed)
        return wait_format(q, "%s is down", n->name);
    if (wait_role_is(q, id, SIM_LEADER))
        return wait_format(q, "%s is the leader of term %" PRIu64, n->name, n->term);
    const char *role = n->role_id == SIM_PRE_CANDIDATE ? "pre-candidate" : n->role;
    const char *leader = *n->leader              ? wait_format(q, " of %s", n->leader)
                         : wait_campaigns(q, id) ? ""
                                                 : " without a leader";
    return wait_format(q, "%s is a %s%s in term %" PRIu64, n->name, role, leader, n->term);
}

static const char *state_words(inquiry *q, trace_part part)
{
    const sim_role role = part.role;
    const sim_id id = wait_id(q, part.about);
    if (!id)
        return role == SIM_LEADER && !q->leader && q->running == q->all ? "no node leads"
                                                                        : NULL;
    const trace_node *n = wait_node(q, id);
    if ((role != SIM_ROLE_COUNT && role != SIM_LEARNER) ||
        part.subject == TRACE_SUBJECT_FOLLOWS || part.subject == TRACE_SUBJECT_TERM)
        return role_words(q, id);
    if (n->crashed)
        return NULL;
    if (part.subject == TRACE_SUBJECT_COMMIT)
        return wait_format(q, "the commit index of %s is %" PRIu64, n->name, n->commit);
    if (part.subject == TRACE_SUBJECT_APPLIED)
        return wait_format(q, "%s has applied up to index %" PRIu64, n->name, n->applied);
    if (part.subject == TRACE_SUBJECT_DURABLE)
        return wait_format(q, "the log of %s is on disk up to index %" PRIu64, n->name,
                           n->durable);
    if (part.subject == TRACE_SUBJECT_LAST)
        return wait_format(q, "the log of %s ends at index %" PRIu64 " with term %" PRIu64,
                           n->name, n->last.index, n->last.term);
    return NULL;
}

bool trace_unmet_state(const trace *t, const trace_event *e, sim_text *out)
{
    trace_part part;
    if (!only_part(e, &part) || part.wish == TRACE_WANTS_EQUAL)
        return false;
    inquiry *q = wait_open(t, e->seq);
    const char *words = state_words(q, part);
    const bool is_known = words != NULL;
    if (is_known)
        sim_text_put(out, words);
    wait_close(q);
    return is_known;
}

/* ---- circumstances ---- */

static bool is_undisturbed_since(const inquiry *q, const trace_event *start)
{
    for (sim_id id = 0; (id = sim_next(q->all, id));)
        if (wait_reachable(q, id, q->all, true) != q->all)
            return false;
    for (const trace_event *e = start; e < q->t->events + q->seq; e++)
        if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD)
            return false;
    return q->calm_since < start->seq;
}

bool trace_unmet_circumstances(const trace *t, const trace_event *e, sim_text *out)
{
    const trace_event *command = request_command(t, e);
    const trace_event *start = command ? command : start_of_wait(t, e);
    inquiry *q = wait_open(t, e->seq);
    const bool leader_stays = q->leader && wait_seq(wait_elected(q, q->leader)) < start->seq;
    const size_t before = out->len;
    const bool is_undisturbed = is_undisturbed_since(q, start);
    if (is_undisturbed && leader_stays)
        sim_text_format(
            out, ", although during the wait all nodes run, no message is lost, and %s leads",
            wait_name(q, q->leader));
    else if (is_undisturbed)
        sim_text_put(out, ", although during the wait all nodes run and no message is lost");
    else if (leader_stays && q->calm_since < start->seq && wait_reaches_quorum(q, q->leader))
        sim_text_format(out, ", although %s leads and is connected to a quorum",
                        wait_name(q, q->leader));
    wait_close(q);
    return out->len > before;
}
