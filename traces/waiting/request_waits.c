/* request_waits.c - finds the step at which an entry or a client's request is stuck.
 *
 * An entry is appended by the leader, copied, committed, announced and applied.  A request
 * needs a leader, and then a commit or the confirmation of a read.  The two are in one file
 * because each can wait for the other: a missing entry for the write that would add it, and a
 * read for the entry at its read index. */
#include "traces/model/elections/leases.h"
#include "traces/model/hindrances.h"
#include "traces/waiting/inquiry.h"

/* ---- entries ---- */

/* For an index beyond the leader's log. */
static void explain_missing_entry(inquiry *q, sim_id id, uint64_t index)
{
    const wait_request open = wait_find_write(q);
    wait_blame_paths(q, q->leader, sim_one(id), /*writes=*/false);
    /* A write that has failed, but was committed all the same, leaves no entry missing. */
    if (open.attempt && !(wait_has_ended(q, open) && wait_is_committed(q, open))) {
        wait_for_request(q, open);
        return;
    }
    const bool lacks_quorum = wait_explain_lost_quorum(q, q->leader);
    if (lacks_quorum && q->timers_run) {
        wait_explain_no_successor(q, q->leader);
    } else {
        wait_cite(q, q->servers[q->leader].latest[SIM_EVENT_APPEND]);
        wait_say(q, WAIT_DETAIL, "the leader %s has no entry %" PRIu64, wait_name(q, q->leader),
                 index);
    }
}

/* That no node leads now does not tell why this one has fallen behind before. */
static void say_earlier_lag(inquiry *q, sim_id id, uint64_t index)
{
    const sim_id informed = wait_best_informed(q);
    const uint64_t last = wait_node(q, informed)->last.index;
    if (q->t->foreign || !last || index > last)
        return;
    const sim_entry_id entry = trace_entry_at(q->model, informed, index ? index : last);
    if (!trace_log_is_ahead(entry, wait_node(q, id)->last))
        return;
    const char *restart = wait_shortening_restart(q, id, entry.index);
    if (*restart)
        wait_say(q, WAIT_SUBJECT, "%s lacks entry %s%s", wait_name(q, id), wait_entry(q, entry),
                 restart);
    else
        wait_say_missed_entry(q, id, entry, q->now);
}

void wait_for_entry(inquiry *q, sim_id id, uint32_t stage, uint64_t index)
{
    const trace_node *n = wait_node(q, id);
    if (!sim_has(q->running, id)) {
        /* Its link to the leader matters too, unless it has all that it needs from there. */
        const uint64_t has_up_to = stage == SIM_STATE_DURABLE ? n->last.index : n->commit;
        const bool needs_leader = !index || index > has_up_to;
        wait_blame_paths(q, needs_leader ? q->leader : 0, sim_one(id), /*writes=*/false);
        return;
    }
    if (stage == SIM_STATE_APPLIED && n->applied < n->commit) {
        wait_for_apply(q, id);
        return;
    }
    if (stage == SIM_STATE_DURABLE && n->last.index >= index) {
        wait_for_disk(q, id, index);
        return;
    }
    /* All other steps need a leader that counts the node as a member. */
    const bool needs_commit = stage & (SIM_STATE_COMMIT | SIM_STATE_APPLIED);
    if (!q->leader) {
        const uint64_t next = index ? index : n->commit + 1;
        const char *restart = needs_commit ? wait_forgetful_restart(q, id, next) : "";
        if (*restart)
            wait_say(q, WAIT_SUBJECT, "%s had committed more before%s", n->name, restart);
        else
            say_earlier_lag(q, id, index);
        wait_explain_no_leader(q);
        return;
    }
    if (wait_explain_outsider(q, id))
        return;
    const trace_node *leader = wait_node(q, q->leader);
    const sim_entry_id entry =
        trace_entry_at(q->model, q->leader, index ? index : leader->last.index);
    if (entry.index > leader->last.index)
        explain_missing_entry(q, id, index);
    else if (needs_commit && leader->commit < entry.index)
        wait_for_commit(q, q->leader, entry.index);
    else if (!trace_has_entry(q->model, id, entry))
        wait_for_copy(q, id, entry);
    else if (needs_commit && n->commit < entry.index)
        wait_for_news(q, id, entry);
    else
        return; /* the node has reached the stage */
    if (stage == SIM_STATE_APPLIED)
        wait_blame(q, sim_one(id), WAIT_FAULT(APP_FAILS));
    wait_say_instability(q);
    if (q->timers_run && wait_elector(q, id)->campaigns) /* it would take over if it could */
        wait_name_campaigns(q, sim_one(id));
}

/* ---- requests ---- */

static sim_set voters_that_replied(const inquiry *q, trace_need need)
{
    if (need.since >= q->seq)
        return 0;
    sim_set replied = 0;
    for (sim_id id = 0; (id = sim_next(wait_voters(q, need.caller), id));)
        if (!trace_last_leg(q->model, need, id, q->seq, NULL).began)
            replied |= sim_one(id);
    return replied;
}

/* The built-in Raft uses its lease only for a read that asks for that. */
static const char *unused_lease_words(const inquiry *q, sim_id id, wait_request r)
{
    if (r.response || r.attempt->node_id != id || !trace_is_of_built_in_core(q->t))
        return "";
    const trace_lease lease = trace_model_lease(q->model, id);
    const bool has_lease = lease.kind == TRACE_LEASE_TIMED && lease.until_us > q->now_us;
    return has_lease ? ", because the read lacks the word `lease`" : "";
}

/* arrival: the event that brought the read to the leader (thesis 6.4). */
static void explain_read(inquiry *q, sim_id id, wait_request r, const trace_event *arrival)
{
    const trace_node *n = wait_node(q, id);
    const trace_need need = {TRACE_NEEDS_REPLY, id, .since = arrival->seq};
    const sim_set confirmers = voters_that_replied(q, need);
    if (n->last.term < n->term && !q->t->foreign) {
        wait_say(q, WAIT_DETAIL,
                 "a read needs a committed entry of term %" PRIu64 ", and %s has appended none",
                 n->term, n->name);
    } else if (r.response || wait_lacking_quorum(q, id, confirmers)) {
        q->short_of_voters = id;
        wait_say(q, WAIT_SUBJECT, "a quorum must confirm that %s still leads%s", n->name,
                 unused_lease_words(q, id, r));
        wait_for_replies(q, need, wait_awaited_voters(q, need));
    } else if (confirmers == sim_one(id)) {
        wait_say(q, WAIT_OMISSION, "%s is a quorum by itself", n->name);
    } else {
        wait_say(q, WAIT_OMISSION,
                 "since the read arrived, a quorum (%s) has accepted %s as leader",
                 wait_names(q, confirmers), n->name);
    }
}

/* The work that keeps a leader from answering, or from accepting more.  arrival: the event that
 * brought the request to this leader; NULL if it is not known to have it. */
static void explain_leader(inquiry *q, sim_id id, wait_request r, const trace_event *arrival)
{
    const trace_node *n = wait_node(q, id);
    /* The nodes that must catch up for a transfer or a change of members. */
    const sim_set targets =
        trace_request_targets(q->t, r.attempt, wait_voters(q, r.attempt->node_id));
    /* Once the leader has committed an entry of its term, a read waits for no later one. */
    const bool needs_no_commit = r.attempt->as->request.linearizable && !r.index &&
                                 trace_entry_at(q->model, id, n->commit).term == n->term;
    if (wait_say_no_voter_left(q, id))
        return;
    if (!r.index && wait_explain_administration(q, id))
        return;
    if (n->applied < n->commit && !(n->unknown & SIM_STATE_APPLIED)) {
        wait_for_apply(q, id);
        if (q->timers_run) /* another leader could answer */
            wait_blame_paths(q, id, wait_voters(q, id), /*writes=*/false);
    } else if (n->commit < n->last.index && !(targets && r.response) && !needs_no_commit) {
        const bool is_own_entry_open = r.index > n->commit && r.index <= n->last.index;
        wait_for_commit(q, id, is_own_entry_open ? r.index : n->commit + 1);
    } else if (targets) {
        wait_for_calls(q, id, targets);
    } else if (r.attempt->as->request.linearizable && arrival) {
        explain_read(q, id, r, arrival);
    } else if (wait_explain_lost_quorum(q, id)) {
        wait_explain_no_successor(q, id);
    }
}

/* A node that is in a higher term than the leader would not follow it, whatever their link
 * does. False: it is not, or no campaign explains its term. */
static bool say_higher_term(inquiry *q, sim_id id)
{
    const uint64_t term = wait_node(q, id)->term;
    const trace_campaign *c = trace_latest_campaign(q->account);
    while (c && c->term != term)
        c = c->previous;
    if (!c || !q->leader || term <= wait_node(q, q->leader)->term || q->t->foreign)
        return false;
    wait_say_campaign(q, WAIT_DETAIL, c);
    if (!c->won)
        wait_say_refused_vote(q, c, wait_voters(q, c->node));
    q->is_complete = true;
    return true;
}

/* Makes the request the subject of the inquiry, and says its answer, or that it has none. */
static void introduce_request(inquiry *q, wait_request r)
{
    const char *name = wait_request_name(q, r.attempt);
    q->named_request = r.attempt;
    wait_begin(q, request_record_of(q->model, r.attempt)->first_attempt);
    /* If nothing was said before, the end of this request is the whole reason. */
    if (wait_has_ended(q, r) && !q->sentences_n)
        q->has_failed = true;
    if (wait_has_ended(q, r) && q->sentences_n == q->earlier_sentences)
        q->ended_request = r.attempt;
    if (!r.response) {
        wait_cite(q, r.attempt);
        wait_say(q, WAIT_SUBJECT, "%s waits on %s", name, r.attempt->node);
        return;
    }
    wait_cite(q, r.response);
    wait_say(q, WAIT_SUBJECT, "%s to %s returned '%.*s'%s", name, r.attempt->node,
             SIM_SHORTENED(trace_answer_words(r.response), 60),
             request_is_retried(q->model, r.response) ? ", and is still being retried" : "");
    wait_say_hidden_commit(q, r);
    const char *answer = trace_or_empty(r.response->as->request.answer);
    const bool gives_reason = *answer && !sim_equals(answer, "timeout");
    if (gives_reason && (r.status == SIM_STATUS_FAILED || !q->timers_run))
        q->explained = true;
}

/* Follows a pending read to another node, or to its read index.  True: that explains it. */
static bool explain_way_of_read(inquiry *q, wait_request r, wait_read *read)
{
    const bool is_explained = wait_follow_read(q, r, read);
    /* For a missing entry, wait_for_entry() would come back to the open read. */
    if (q->leader && wait_node(q, q->leader)->last.index < read->index)
        wait_say(q, WAIT_DETAIL, "the leader %s has no entry %" PRIu64, wait_name(q, q->leader),
                 read->index);
    else if (read->index)
        wait_for_entry(q, r.attempt->node_id, SIM_STATE_APPLIED, read->index);
    return is_explained;
}

/* Tells why the asked node has stepped down since the request, unless leaders are unstable.
 * True: it has lost its office, the answer is in the past, and another node led by then, so
 * what that one had under way could not change it. */
static bool explain_lost_office(inquiry *q, wait_request r, bool leads)
{
    const sim_id asked = r.attempt->node_id;
    const trace_event *deposed = wait_deposed(q, asked);
    if (wait_seq(deposed) <= r.attempt->seq)
        return false;
    if (deposed->kind == SIM_EVENT_ROLE && q->step_downs < WAIT_UNSTABLE_STEP_DOWNS)
        wait_say_office_end(q, wait_elector(q, asked)->office);
    if (!q->later_seq || !q->leader || leads)
        return false;
    wait_say_leader(q, WAIT_SUBJECT);
    return true;
}

/* For a request whose own way explains nothing: what the asked node and the leader wait for.
 * forwarded: the arrival of a forwarded read at another node, or NULL. */
static void explain_nodes(inquiry *q, wait_request r, bool is_stopped,
                          const trace_event *forwarded)
{
    const sim_id asked = r.attempt->node_id;
    const bool leads = !is_stopped && wait_role_is(q, asked, SIM_LEADER);
    if (explain_lost_office(q, r, leads))
        return;
    const bool is_turned_down = wait_has_ended(q, r) && !is_stopped;
    if (is_turned_down && say_higher_term(q, asked))
        return;

    if (leads)
        explain_leader(q, asked, r, wait_is_answered_at_once(r) ? NULL : r.attempt);
    else if (!is_stopped)
        wait_for_contact(q, asked);
    else if (q->timers_run) /* says who leads instead, or why no node does */
        wait_for_contact(q, q->leader ? q->leader : asked);

    /* The leader's work does not matter if another node has refused the request with
     * 'no_leader_yet', and has appended no entry for it. */
    if (is_turned_down && !leads && !r.index &&
        sim_equals(trace_answer_words(r.response), "no_leader_yet"))
        return;
    /* A client may retry a write elsewhere, but a read stays with a server that leads. */
    const bool may_move = !leads || (q->timers_run && !r.attempt->as->request.linearizable);
    if (q->leader && q->leader != asked && may_move) {
        const bool is_at_leader = forwarded && forwarded->node_id == q->leader;
        explain_leader(q, q->leader, r, is_at_leader ? forwarded : NULL);
    }
    wait_say_instability(q);
    if (leads && !r.response && !q->t->foreign && !q->explained && !q->servers[asked].catch_up)
        wait_say_progress(q, r);
}

/* It goes from the request outward, and stops at the first step that explains all: its answer,
 * the node that was asked, its own messages, and at last the work of the cluster. */
void wait_for_request(inquiry *q, wait_request r)
{
    introduce_request(q, r);
    if (wait_say_lost_answer(q, r))
        return;
    if (r.response && wait_explain_refusal(q, r))
        return;

    const sim_id asked = r.attempt->node_id;
    const bool has_ended = wait_has_ended(q, r);
    const bool is_stopped = wait_blame(q, sim_one(asked), WAIT_STOPS);
    if (has_ended && is_stopped && r.index && !wait_is_committed(q, r))
        wait_name_past_faults_of_quorum(
            q, (trace_need){TRACE_NEEDS_ENTRY, asked, r.attempt->seq, .index = r.index});
    if (has_ended && !is_stopped && wait_say_failed_write(q, r.response))
        return;

    wait_read read = {0};
    if (!q->t->foreign) {
        trace_path path = {0};
        trace_path_of_request(q->model, r.attempt, q->seq, &path);
        wait_name_path(q, &path);
        if (!r.response && !is_stopped && explain_way_of_read(q, r, &read))
            return;
    }
    if (!read.arrival && !is_stopped && wait_say_lost_message(q, r))
        return;
    wait_say_failed_transfer(q, r);
    explain_nodes(q, r, is_stopped, read.arrival);
}
