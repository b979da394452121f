/* request_history.c - tells what became of a request before the end of the run. */
#include "traces/causes/dependencies.h"
#include "traces/model/commits.h"
#include "traces/waiting/inquiry.h"

const char *wait_request_name(inquiry *q, const trace_event *attempt)
{
    const char *name =
        *attempt->as->request.name ? attempt->as->request.name : attempt->as->request.command;
    return *name ? wait_format(q, "request '%.*s'", SIM_SHORTENED(name, 60))
                 : wait_format(q, "request %" PRIu64, attempt->as->request.id);
}

/* A client's first attempts may meet an ordinary election, or a fault that is over by now. */
const trace_event *wait_first_stuck_attempt(const inquiry *q, const trace_event *latest)
{
    const bool has_lasting_leader = q->leader && q->step_downs < WAIT_UNSTABLE_STEP_DOWNS;
    const trace_event *since_change = NULL;
    for (const trace_event *e = request_record_of(q->model, latest)->first_attempt;
         e && e <= latest; e = event_sequel(q->model, e)) {
        if (e->kind != SIM_EVENT_REQUEST || !e->node_id)
            continue;
        if (has_lasting_leader && e->node_id == q->leader &&
            e->seq > wait_seq(wait_elected(q, q->leader)))
            return e;
        if (!since_change && e->seq > q->calm_since)
            since_change = e;
    }
    return since_change ? since_change : latest;
}

bool wait_has_ended(const inquiry *q, wait_request r)
{
    return r.response && !request_is_retried(q->model, r.response);
}

wait_request wait_find_write(const inquiry *q)
{
    const wait_request r = wait_find_request(q, NULL);
    const trace_request_kind kind =
        r.response ? request_record_of(q->model, r.attempt)->kind : TRACE_REQUEST_WRITE;
    return kind == TRACE_REQUEST_WRITE || kind == TRACE_REQUEST_CHANGE ? r : (wait_request){0};
}

wait_request wait_original_request(const inquiry *q, wait_request r)
{
    if (!r.has_failed || request_record_of(q->model, r.attempt)->kind != TRACE_REQUEST_CHANGE)
        return r;
    for (wait_request old = r; old.attempt; old = wait_request_before(q, old.attempt->seq))
        if (sim_equals(old.attempt->as->request.command, r.attempt->as->request.command) &&
            !(old.has_failed && wait_is_answered_at_once(old)))
            return old.status == SIM_STATUS_OK ? r : old;
    return r;
}

wait_request wait_failed_operation(const inquiry *q, trace_request_kind kind, sim_set targets)
{
    wait_request refused = {0};
    for (wait_request r = wait_request_before(q, q->seq + 1); r.attempt;
         r = wait_request_before(q, r.attempt->seq)) {
        if (request_record_of(q->model, r.attempt)->kind != kind || !r.has_failed ||
            (targets && trace_request_targets(q->t, r.attempt, 0) != targets))
            continue;
        /* Only the one that was open then can be the reason for that refusal. */
        if (refused.attempt && r.response < refused.attempt)
            break;
        if (!wait_is_answered_at_once(r))
            return r;
        refused = refused.attempt ? refused : r;
    }
    return refused;
}

wait_request wait_failed_request(const inquiry *q)
{
    wait_request r =
        wait_request_before(q, q->named_request ? q->named_request->seq : q->seq + 1);
    while (r.attempt && !r.has_failed)
        r = wait_request_before(q, r.attempt->seq);
    const wait_request original = wait_original_request(q, r);
    return original.has_failed ? original : r;
}

/* The event that has first committed its entry, before or after its answer; or NULL. */
static const trace_event *commit_of(const inquiry *q, wait_request r)
{
    if (!r.index)
        return NULL;
    trace_commits commits;
    trace_commits_find(q->t, &commits);
    const uint64_t seq = trace_commits_first(&commits, (sim_entry_id){r.index, r.term},
                                             q->later_seq ? q->later_seq : q->seq);
    trace_commits_free(&commits);
    return trace_event_numbered(q->t, seq);
}

bool wait_is_committed(const inquiry *q, wait_request r)
{
    return commit_of(q, r) != NULL;
}

/* A snapshot has no entries, so its receiver cannot tell whose entry had this index. */
void wait_say_hidden_commit(inquiry *q, wait_request r)
{
    const trace_event *commit = r.has_failed && wait_has_ended(q, r) ? commit_of(q, r) : NULL;
    const trace_event *cause = trace_event_numbered(q->t, r.response->cause);
    if (!commit)
        return;
    const char *moment = wait_moment(q, commit);
    wait_say(
        q, WAIT_SUBJECT, "%s committed the request's entry %s all the same (%s)%s",
        commit->node, wait_entry(q, (sim_entry_id){r.index, r.term}), moment,
        cause && trace_snapshot_op(cause) == SIM_SNAPSHOT_OP_INSTALLED
            ? wait_format(
                  q, "; %s cannot know that, because it installed a snapshot in its place (%s)",
                  cause->node, wait_moment(q, cause))
            : "");
}

bool wait_say_given_up(inquiry *q, wait_request r)
{
    if (!r.index || wait_is_committed(q, r))
        return false;
    const sim_entry_id entry = {r.index, r.term};
    const trace_event *loss = NULL;
    trace_commits commits;
    trace_commits_find(q->t, &commits);
    for (size_t i = 0; i < commits.given_up_n; i++) {
        const trace_given_up *gone = &commits.given_up[i];
        if (gone->until <= q->seq && gone->entries.term == entry.term &&
            gone->entries.first <= entry.index && entry.index <= gone->entries.last)
            loss = &q->t->events[gone->until - 1];
    }
    trace_commits_free(&commits);
    if (loss)
        wait_say(q, WAIT_DETAIL, "entry %s of %s was committed, but a recovery gave it up (%s)",
                 wait_entry(q, entry), wait_request_name(q, r.attempt), wait_place(q, loss));
    return loss != NULL;
}

/* The latest event in which a leader's message has removed the entry from this log, or NULL. */
static const trace_event *removal_of(const inquiry *q, sim_id id, sim_entry_id entry)
{
    const event_list *changes = events_of(q->model, id, LIST_LAST);
    for (size_t i = events_up_to(changes, q->now); i--;) {
        const trace_event *e = changes->at[i];
        if (e->kind != SIM_EVENT_TRUNCATE || e->as->truncate.index > entry.index)
            continue;
        trace_model_seek(q->past, e->seq - 1);
        if (trace_has_entry(q->past, id, entry))
            return trace_delivery_behind(q->t, e) ? e : NULL;
    }
    return NULL;
}

bool wait_say_replaced(inquiry *q, sim_id id, wait_request r)
{
    if (!r.index || q->t->foreign || wait_is_committed(q, r))
        return false;
    const sim_entry_id entry = {r.index, r.term};
    const trace_event *removal = removal_of(q, id, entry);
    if (!removal || trace_has_entry(q->model, id, entry))
        return false;
    const trace_event *delivery = trace_delivery_behind(q->t, removal);
    const trace_event *append = event_after(events_of(q->model, id, LIST_APPENDS), removal);
    if (!append || append > q->now || trace_delivery_behind(q->t, append) != delivery)
        return false;
    trace_model_seek(q->past, append->seq);
    const uint64_t index = sim_min(entry.index, trace_model_node(q->past, id)->last.index);
    wait_say(q, WAIT_SUBJECT, "%s replaced %s on %s with %s (%s)",
             wait_name(q, trace_sender(delivery)), wait_entry(q, entry), wait_name(q, id),
             wait_entry(q, trace_entry_at(q->past, id, index)), wait_moment(q, removal));
    q->explained = q->is_complete = q->has_failed = true;
    q->replacement = removal;
    return true;
}

bool wait_has_applied(const inquiry *q, sim_id id, wait_request r)
{
    if (!r.index || wait_node(q, id)->applied < r.index)
        return false;
    const uint64_t term = trace_entry_at(q->model, id, r.index).term;
    return term ? term == r.term : wait_is_committed(q, r); /* it is in a snapshot */
}

/* The node may have stored something since, or have been restarted. */
bool wait_say_failed_write(inquiry *q, const trace_event *response)
{
    const request_record *r = request_record_of(q->model, response);
    const trace_event *order =
        r && sim_equals(trace_answer_words(response), "disk_failed")
            ? wait_storage_error(q, response->node_id, r->first_attempt, response)
            : NULL;
    if (order)
        wait_say(q, WAIT_OBSTACLE, "%s had a storage error (%s)", response->node,
                 wait_place(q, order));
    return order != NULL;
}

/* A target wins only if its log is as complete as the leader's (thesis 3.10). */
void wait_say_failed_transfer(inquiry *q, wait_request r)
{
    uint64_t appended = 0;
    bool transfers = false, has_ordered = false;
    for (const trace_event *e = r.attempt; r.response && e < r.response; e++) {
        if (e->node_id != r.attempt->node_id)
            continue;
        if (e->delta->changed & SIM_STATE_TRANSFERRING)
            transfers = e->delta->transferring != 0;
        if (e->kind == SIM_EVENT_ROLE)
            break;
        if (e->kind == SIM_EVENT_APPEND && transfers)
            appended += e->as->append.n;
        has_ordered |= e->kind == SIM_EVENT_SEND &&
                       sim_is_request(trace_envelope_of(e)->kind, SIM_RPC_TIMEOUT_NOW);
    }
    if (has_ordered && appended)
        wait_say(q, WAIT_DETAIL, "%s appended %s more entr%s during the transfer",
                 r.attempt->node, wait_number(q, appended), appended == 1 ? "y" : "ies");
}
