/* member_views.c - says how the nodes' views of the members differ while none of them leads.
 *
 *     n4 has the longest log, but still takes itself for a learner, because it has not learned
 *     that its promotion is committed.  n2 and n3 count it as a voter. */
#include "traces/model/commits.h"
#include "traces/model/members.h"
#include "traces/waiting/inquiry.h"

const char *wait_no_vote_since(inquiry *q, sim_id id)
{
    const trace_event *request = trace_removal_of(q->model, q->seq, id);
    return request ? wait_format(q, ", since `%.*s` (%s)",
                                 SIM_SHORTENED(request->as->request.command, 60),
                                 wait_place(q, request))
                   : "";
}

const char *wait_no_voter_left(inquiry *q, sim_id id)
{
    /* A spare node knows no voter either, but it has no entry that says so. */
    const uint64_t index = q->servers[id].config_index;
    if (wait_voters(q, id) || !index || q->t->foreign)
        return NULL;
    const trace_event *request =
        request_attempt_for(q->model, trace_entry_at(q->model, id, index));
    if (!request)
        return "a change of members has left no voter";
    return wait_format(q, "`%.*s` (%s) has left no voter",
                       SIM_SHORTENED(request->as->request.command, 60), wait_place(q, request));
}

bool wait_say_no_voter_left(inquiry *q, sim_id id)
{
    if (q->has_no_voter) /* it has been said */
        return true;
    const char *words = wait_no_voter_left(q, id);
    if (!words)
        return false;
    wait_say(q, WAIT_DETAIL, "%s", words);
    q->has_no_voter = q->is_complete = q->blocked = true;
    return true;
}

/* nodes: 0 for the subject of the sentence. */
static const char *lag_words(inquiry *q, trace_view view, sim_set nodes, const char *change)
{
    const char *has = !nodes ? "it has" : wait_phrase(q, "% has|they have", nodes);
    if (view.lag == TRACE_VIEW_LACKS_COMMIT)
        return wait_format(q, "because %s not learned that %s is committed", has, change);
    const char *done =
        q->t->header.members_count == SIM_MEMBERS_FROM_APPLY ? "applied" : "stored";
    if (view.lag == TRACE_VIEW_IGNORES_ENTRY)
        return wait_format(q, "although %s %s the entry of %s", has, done, change);
    return wait_format(q, "because %s not %s the entry of %s", has,
                       view.lag == TRACE_VIEW_LACKS_ENTRY ? "received" : done, change);
}

/* The other running voters that count this node as one. */
static sim_set counted_by(const inquiry *q, sim_id id)
{
    sim_set nodes = 0;
    for (sim_id other = 0; (other = sim_next(q->running & ~sim_one(id), other));)
        nodes |=
            sim_has(wait_voters(q, other), id) ? wait_voters(q, other) & sim_one(other) : 0;
    return nodes;
}

static void say_unaware_voter(inquiry *q, sim_id id, trace_view view)
{
    bool is_longest = wait_node(q, id)->last.index > 0;
    for (sim_id other = 0; (other = sim_next(q->running & ~sim_one(id), other));)
        is_longest &= trace_log_is_ahead(wait_node(q, id)->last, wait_node(q, other)->last);
    const bool learns = sim_has(view.own.learners, id);
    wait_say(q, WAIT_DETAIL, "%s %s%s, %s", wait_name(q, id),
             is_longest ? "has the longest log, but " : "",
             learns ? "still takes itself for a learner" : "does not know that it is a voter",
             lag_words(q, view, 0, learns ? "its promotion" : "its addition"));
    if (counted_by(q, id))
        wait_say(q, WAIT_DETAIL, "%s %s as a voter",
                 wait_phrase(q, "% counts|% count", counted_by(q, id)), wait_name(q, id));
}

static void say_outdated_view(inquiry *q, sim_set nodes, trace_view view)
{
    const sim_set added = trace_voters(view.newest) & ~trace_voters(view.own);
    const sim_set removed = trace_voters(view.own) & ~trace_voters(view.newest);
    const char *why = lag_words(q, view, nodes, "the change");
    if (added)
        wait_say(q, WAIT_DETAIL, "%s not among the %s that %s, %s",
                 wait_phrase(q, "% is|% are", added),
                 added & view.own.learners ? "voters" : "members",
                 wait_phrase(q, "% knows|% know", nodes), why);
    else
        wait_say(q, WAIT_DETAIL, "%s %s, %s",
                 wait_phrase(q, "% still counts|% still count", nodes),
                 removed == nodes && sim_count(nodes) == 1
                     ? "itself as a voter"
                     : wait_phrase(q, "% as a voter|% as voters", removed),
                 lag_words(q, view, nodes,
                           removed & view.newest.learners ? "the demotion" : "the removal"));
}

/* A node that its own log has removed starts no election, although the others may still need it
 * and refuse to do without its entries (thesis 4.2.2). */
static void say_leaving_voter(inquiry *q, sim_id id)
{
    trace_commits commits;
    trace_commits_find(q->t, &commits);
    if (!sim_has(trace_commits_removed(&commits, q->seq), id) &&
        !sim_has(wait_node(q, id)->members.learners, id))
        wait_say(q, WAIT_DETAIL,
                 "%s does not stand: it is no voter in its own, uncommitted configuration%s",
                 wait_name(q, id), wait_no_vote_since(q, id));
    trace_commits_free(&commits);
}

/* The thesis and the help promise a membership from its append on, which some engines delay. */
uint64_t wait_delayed_change(const inquiry *q, sim_id id)
{
    const sim_members_count from = q->t->header.members_count;
    const trace_node *n = wait_node(q, id);
    if (from == SIM_MEMBERS_FROM_APPEND || n->crashed)
        return 0;
    const uint64_t index = trace_change_after(
        q->model, id, from == SIM_MEMBERS_FROM_APPLY ? n->applied : n->durable);
    return index > q->servers[id].config_index ? index : 0;
}

/* The node's members once that change counts.  If its request is unknown, they stay. */
static sim_membership members_after(const inquiry *q, sim_id id, uint64_t index)
{
    const trace_event *request =
        request_attempt_for(q->model, trace_entry_at(q->model, id, index));
    sim_membership members = q->servers[id].members;
    return request && trace_request_change(q->t, request, &members) ? members
                                                                    : q->servers[id].members;
}

sim_set wait_removed_by(const inquiry *q, sim_id id, uint64_t index)
{
    return wait_voters(q, id) & ~trace_all_members(members_after(q, id, index));
}

sim_set wait_made_voters_by(const inquiry *q, sim_id id, uint64_t index)
{
    return members_after(q, id, index).voters & ~wait_voters(q, id);
}

void wait_say_delayed_change(inquiry *q, wait_rank rank, sim_id id, sim_set others)
{
    const uint64_t index = wait_delayed_change(q, id);
    if (!index)
        return;
    const sim_entry_id entry = trace_entry_at(q->model, id, index);
    const sim_set removed = wait_removed_by(q, id, index);
    sim_set nodes = sim_one(id);
    for (sim_id other = 0; (other = sim_next(others, other));)
        if (wait_delayed_change(q, other) == index && trace_has_entry(q->model, other, entry))
            nodes |= sim_one(other);
    wait_say(q, rank, "%s the %s in %s, but in this engine it counts only when it is %s%s",
             wait_phrase(q, "% has|% have", nodes),
             removed ? wait_format(q, "removal of %s (%s)", wait_names(q, removed),
                                   wait_entry(q, entry))
                     : wait_format(q, "change %s", wait_entry(q, entry)),
             wait_verb(nodes, "its log", "their logs"),
             q->t->header.members_count == SIM_MEMBERS_FROM_APPLY ? "applied" : "durable",
             " (`help config`)");
    q->has_delayed_change = true;
}

void wait_say_member_views(inquiry *q)
{
    trace_view views[SIM_NODES_MAX + 1];
    sim_set outdated = 0;
    wait_drop_citations(q);
    for (sim_id id = 0; !q->t->foreign && (id = sim_next(q->running, id));) {
        views[id] = trace_model_view(q->model, id);
        if (sim_has(trace_voters(views[id].own), id))
            outdated |= views[id].lag ? sim_one(id) : 0;
        else if (sim_has(trace_voters(views[id].newest), id))
            say_unaware_voter(q, id, views[id]);
        else if (counted_by(q, id) && !wait_elector(q, id)->campaigns && id != q->leader &&
                 q->servers[id].config_index && trace_removal_of(q->model, q->seq, id))
            say_leaving_voter(q, id);
    }
    for (sim_id first; (first = sim_next(outdated, 0));) {
        sim_set alike = 0;
        for (sim_id id = 0; (id = sim_next(outdated, id));)
            if (views[id].lag == views[first].lag &&
                wait_voters(q, id) == wait_voters(q, first))
                alike |= sim_one(id);
        say_outdated_view(q, alike, views[first]);
        outdated &= ~alike;
    }
}
