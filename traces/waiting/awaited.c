/* awaited.c - translates a false condition into what Raft has yet to do for it.
 *
 *     expect n2 commit 5      n2 must learn that entry 5 is committed    wait_for_entry()
 *     await n3 leader         n3 must win an election                    wait_for_leadership()
 *     expect n1 follower      if n1 leads, it must step down             wait_for_step_down()
 *
 * The table `explanations` has a function for most subjects of a condition.  Such a function
 * mainly chooses which of the wait_for_ functions finds the reason and says it. */
#include "traces/model/rules.h"
#include "traces/waiting/inquiry.h"

/* ---- the cluster ---- */

static sim_id furthest_behind(const inquiry *q, sim_set nodes, uint32_t stage)
{
    sim_id furthest = sim_next(nodes, 0);
    for (sim_id id = furthest; (id = sim_next(nodes, id));)
        if (wait_value_of(wait_node(q, id), stage) <
            wait_value_of(wait_node(q, furthest), stage))
            furthest = id;
    return furthest;
}

/* Explains the first running member that has something to wait for, beginning with the one that
 * is furthest behind in this stage. */
static void explain_laggard(inquiry *q, uint32_t stage)
{
    if (!q->leader) {
        wait_for_election(q, q->all);
        return;
    }
    if (wait_say_no_voter_left(q, q->leader))
        return;
    const sim_set members = wait_members_of_leader(q);
    for (sim_set left = members & q->running; left && !wait_has_findings(q);) {
        const sim_id id = furthest_behind(q, left, stage);
        left &= ~sim_one(id);
        const bool is_recorded = !(wait_node(q, id)->unknown & (stage | SIM_STATE_LAST));
        if (is_recorded)
            wait_for_entry(q, id, stage, 0);
    }
    if (wait_has_findings(q))
        wait_blame_paths(q, q->leader, members, /*writes=*/false);
}

void wait_for_cluster(inquiry *q)
{
    const wait_request open = wait_find_request(q, NULL);
    if (open.attempt && !open.response && q->leader)
        wait_for_request(q, open);
    else
        explain_laggard(q, q->t->foreign ? SIM_STATE_COMMIT : SIM_STATE_APPLIED);
}

/* ---- conditions ---- */

/* A part of a condition that is false, with its names looked up. */
typedef struct goal {
    const trace_part *part;
    sim_id id;       /* the node that it is about, or 0: n1 in `n1 follows n2` */
    sim_id target;   /* the node that it asks for, or 0: n2 */
    uint64_t number; /* that it asks for, or 0 */
    uint32_t stage;  /* as in `explanations` */
} goal;

/* The latest request for a change of members, or the earlier one that it repeats (see
 * wait_original_request()).  Without one, its `attempt` is NULL. */
static wait_request latest_change(const inquiry *q)
{
    wait_request r = wait_request_before(q, q->seq + 1);
    while (r.attempt && request_record_of(q->model, r.attempt)->kind != TRACE_REQUEST_CHANGE)
        r = wait_request_before(q, r.attempt->seq);
    return wait_original_request(q, r);
}

/* The request that the members may be waiting for.  Without one, its `attempt` is NULL. */
static wait_request request_holding_up_members(const inquiry *q, wait_request change)
{
    if (change.attempt && change.status != SIM_STATUS_OK && change.status != SIM_STATUS_FAILED)
        return change; /* it has no final answer */
    const wait_request open = wait_find_request(q, NULL);
    if (!open.attempt ||
        request_record_of(q->model, open.attempt)->kind == TRACE_REQUEST_CHANGE)
        return wait_original_request(q, open);
    /* Any other request counts only while it lasts, and is a weaker reason than a failed
     * change. */
    if (wait_has_ended(q, open) || change.has_failed)
        return (wait_request){0};
    return open;
}

static void explain_membership(inquiry *q, const goal *g)
{
    const sim_id id = g->id;
    wait_say_delayed_change(q, WAIT_SUBJECT, id, 0);
    const wait_server *leader = &q->servers[q->leader];
    const wait_request last = latest_change(q);
    const wait_request open = request_holding_up_members(q, last);
    if (q->leader && leader->members.outgoing && !open.attempt &&
        leader->config_index <= wait_node(q, q->leader)->commit) {
        wait_cite(q, leader->latest[SIM_EVENT_COMMIT]);
        wait_say(q, WAIT_DETAIL, "the joint configuration is committed and waits for `leave`");
    } else if (open.attempt) {
        q->awaited = open.attempt;
        wait_for_request(q, open);
    } else if (q->leader && leader->config_index != q->servers[id].config_index) {
        wait_for_entry(q, id, SIM_STATE_APPLIED, 0);
    } else if (last.has_failed) {
        q->awaited = last.attempt;
        wait_for_request(q, last);
    }
}

static void explain_role(inquiry *q, const goal *g)
{
    const sim_role wanted = g->part->role;
    const bool leads = wait_role_is(q, g->id, SIM_LEADER);
    if (wait_role_is(q, g->id, wanted))
        return;
    if (wanted == SIM_LEADER)
        wait_for_leadership(q, g->id);
    else if (wanted == SIM_FOLLOWER && leads)
        wait_for_step_down(q, g->id);
    else if (wanted == SIM_FOLLOWER)
        wait_for_contact(q, g->id);
    else if (!leads && !wait_role_is(q, g->id, SIM_CANDIDATE)) /* else it is past that role */
        wait_for_candidacy(q, g->id);
}

static sim_id representative_of(const inquiry *q, const sim_site *site)
{
    const sim_set running = site->nodes & q->running;
    return sim_next(running ? running : site->nodes & q->all, 0);
}

/* Whether the node that an expectation asks for leads, but is paused, cut off or challenged.
 * Its role alone does not tell: a part that was recovered from text may have held. */
static bool has_leader_without_quorum(const inquiry *q, const goal *g)
{
    const bool is_asked_for = g->id && (g->target == g->id || !*g->part->wanted);
    if (!is_asked_for || q->now->kind != SIM_EVENT_EXPECT ||
        !wait_role_is(q, g->id, SIM_LEADER))
        return false;
    for (sim_id id = 0; (id = sim_next(wait_voters(q, g->id) & q->all, id));)
        if (wait_campaigns(q, id) || wait_node(q, id)->term > wait_node(q, g->id)->term)
            return true;
    return !sim_has(q->running, g->id) || !wait_reaches_quorum(q, g->id);
}

/* The condition asks for a leader: another than the present one, one at a site, a certain node,
 * or any. */
static void explain_leader(inquiry *q, const goal *g)
{
    const sim_site *site = g->target ? NULL : sim_site_named(&q->t->sites, g->part->wanted);
    if (q->leader && g->id == q->leader && g->part->wish == TRACE_WANTS_ANOTHER_NODE)
        wait_for_successor(q);
    else if (site && q->leader)
        wait_for_leadership(q, representative_of(q, site));
    else if (g->target && g->target != q->leader)
        wait_for_leadership(q, g->target);
    else if (has_leader_without_quorum(q, g))
        wait_for_leader_with_quorum(q, g->id);
    else if (!g->target && g->id)
        explain_role(q, g);
    else if (!q->leader)
        wait_for_election(q, q->all);
}

/* The running nodes that have campaigned since they last had a leader, and whose latest
 * campaign has not got beyond its pre-vote. */
static sim_set nodes_in_pre_vote(const inquiry *q)
{
    sim_set nodes = 0;
    for (sim_id id = 0; (id = sim_next(q->running, id));)
        if (wait_elector(q, id)->campaigns && !wait_elector(q, id)->campaign->term)
            nodes |= sim_one(id);
    return nodes;
}

/* A term that the node lacks has yet to reach it, or needs a new election. */
static void explain_term(inquiry *q, const goal *g)
{
    if (wait_node(q, g->id)->term >= g->number) {
        wait_say_overshoot(q, g->id, g->part->name, SIM_STATE_TERM, g->number);
        if (wait_has_findings(q))
            wait_say_term(q, g->id);
        return;
    }
    wait_say_forgotten_term(q, g->id);
    /* The latest campaign with a sufficient term. */
    const trace_campaign *ahead = trace_latest_campaign(q->account);
    while (ahead && ahead->term < g->number)
        ahead = ahead->previous;
    const sim_set in_pre_vote = nodes_in_pre_vote(q);
    if (q->leader && wait_node(q, q->leader)->term >= g->number) {
        wait_for_contact(q, g->id);
    } else if (ahead && ahead->node != g->id) {
        wait_say_unheard_term(q, g->id, ahead);
    } else if (in_pre_vote) {
        wait_say(q, WAIT_SUBJECT, "a pre-vote raises no term unless a majority grants it");
        wait_for_election(q, in_pre_vote);
    } else if (q->leader && q->timers_run) {
        wait_for_successor(q);
    } else if (!q->leader && !wait_elector(q, g->id)->campaigns) {
        wait_for_candidacy(q, g->id);
    }
}

static void explain_follows(inquiry *q, const goal *g)
{
    /* `follows leader` names no server while there is no leader. */
    if (!g->target && !q->leader)
        wait_for_election(q, q->all);
    if (!g->target || g->target == wait_id(q, wait_node(q, g->id)->leader))
        return;
    if (g->target == q->leader)
        wait_for_contact(q, g->id);
    else
        wait_for_leadership(q, g->target);
}

static void explain_vote(inquiry *q, const goal *g)
{
    if (!g->target)
        return;
    const trace_campaign *c = wait_elector(q, g->target)->campaign;
    const trace_node *voter = wait_node(q, g->id);
    wait_say_forgotten_term(q, g->id);
    if (wait_has_findings(q))
        return;
    const bool has_voted = *voter->vote != '\0';
    const uint64_t first_term_with_free_vote = has_voted ? voter->term + 1 : voter->term;
    const bool has_stood = c && c->term;
    if (has_stood && c->term >= first_term_with_free_vote && g->target != g->id)
        wait_say_unheard_term(q, g->id, c);
    else if (!has_voted && !has_stood)
        wait_for_candidacy(q, g->target);
}

static void explain_index(inquiry *q, const goal *g)
{
    const uint64_t reached = wait_value_of(wait_node(q, g->id), g->stage);
    /* The log has that index, so the condition may fail for the term of the entry. */
    const bool may_be_other_term =
        g->stage == SIM_STATE_LAST && reached == g->number && q->leader;
    if (reached < g->number || may_be_other_term)
        wait_for_entry(q, g->id, g->stage, g->number);
    else
        wait_say_overshoot(q, g->id, g->part->name, g->stage, g->number);
}

static void explain_log(inquiry *q, const goal *g)
{
    if (q->leader || g->number > wait_node(q, g->id)->last.index)
        wait_for_entry(q, g->id, SIM_STATE_LAST, 0);
}

/* Whether no log has an entry that the server could still apply. */
static bool has_applied_all(const inquiry *q, sim_id id)
{
    for (sim_id other = 0; (other = sim_next(q->all, other));)
        if (wait_node(q, other)->last.index > wait_node(q, id)->applied)
            return false;
    return sim_has(q->running, id) && wait_node(q, id)->applied;
}

/* For a value that changes when the node applies entries. */
static void explain_application(inquiry *q, const goal *g)
{
    wait_for_entry(q, g->id, SIM_STATE_APPLIED, 0);
    const wait_request open = wait_find_write(q);
    if (!wait_has_findings(q) && open.attempt && !wait_has_applied(q, g->id, open))
        wait_for_request(q, open);
}

/* If all writes are applied, the state does not even wait for a leader. */
static void explain_state(inquiry *q, const goal *g)
{
    const wait_request open = wait_find_write(q);
    if (has_applied_all(q, g->id) && (!open.attempt || wait_has_applied(q, g->id, open)))
        q->is_settled = true;
    else
        explain_application(q, g);
}

static void explain_snapshot(inquiry *q, const goal *g)
{
    if (!wait_node(q, g->id)->crashed || !wait_node(q, g->id)->snapshot.index)
        explain_application(q, g);
}

static void explain_transfer(inquiry *q, const goal *g)
{
    if (!g->target && q->servers[g->id].transfer)
        wait_for_step_down(q, g->id);
}

/* The condition asks whether the log has the entry of a request. */
static void explain_has(inquiry *q, const goal *g)
{
    const wait_request request = wait_find_request(q, g->part->wanted);
    if (!request.attempt || wait_say_replaced(q, g->id, request))
        return;
    if (!request.index) {
        wait_for_request(q, request);
        return;
    }
    /* Another entry at that index is not what the node waits for. */
    const uint64_t term =
        q->leader ? trace_entry_at(q->model, q->leader, request.index).term : 0;
    if (term && term != request.term)
        wait_say_replaced(q, request.attempt->node_id, request);
    else
        wait_for_entry(q, g->id, SIM_STATE_LAST, request.index);
}

/* The condition is about the match index that the leader keeps for `target`. */
static void explain_match(inquiry *q, const goal *g)
{
    if (!g->target || g->id != q->leader)
        return;
    wait_say_passed(q, "match index", g->target,
                    wait_format(q, "sees %s match", wait_name(q, g->target)));
    if (wait_has_findings(q))
        return;
    wait_for_entry(q, g->target, SIM_STATE_LAST, 0);
    if (wait_has_findings(q))
        return;
    wait_begin_with_contact(q, g->target);
    wait_for_calls(q, g->id, sim_one(g->target));
}

void wait_for_outcome(inquiry *q, wait_request request)
{
    wait_for_request(q, request);
    const bool has_needed_quorum = request.index || request.attempt->as->request.linearizable;
    if (!request.response || !has_needed_quorum || q->blocked)
        return;
    const char *obstacle = wait_past_obstacle_words(q, request);
    if (*obstacle)
        wait_say(q, WAIT_DETAIL, "%s could not %s, because %s", request.attempt->node,
                 request.index ? "commit its entry" : "confirm the read", obstacle);
}

/* Explains a request that is pending, or that should have succeeded and has not.  Any other
 * answer is left to differences.c. */
static void explain_request(inquiry *q, const goal *g)
{
    const bool is_pending = g->part->found == TRACE_FOUND_PENDING;
    const bool wants_commit = g->part->subject == TRACE_SUBJECT_COMMITTED;
    const bool wants_success = wait_wants(g->part, SIM_STATUS_OK) || wants_commit;
    wait_request request = wait_find_request(q, g->part->about);
    if (!is_pending && (request.status == SIM_STATUS_OK || !wants_success))
        return;
    if (!request.attempt && !is_pending) { /* it was never made */
        q->is_settled = true;
        return;
    }
    if (!request.attempt) {
        wait_say(q, WAIT_SUBJECT, "request '%s' is queued behind another of its client",
                 g->part->about);
        request = wait_find_request(q, NULL);
        if (!request.attempt)
            return;
    }
    if (wants_commit && wait_say_replaced(q, request.attempt->node_id, request))
        return;
    if (!q->awaited)
        q->awaited =
            is_pending ? wait_first_stuck_attempt(q, request.attempt) : request.attempt;
    if (!is_pending && request.response)
        q->has_failed = true;
    wait_for_outcome(q, request);
    if (wants_commit && request.index)
        q->ended_request = NULL; /* its entry goes on waiting */
}

/* No fault keeps an invariant from being broken, so nothing waits.  See differences.c. */
static void explain_violation(inquiry *q, const goal *g)
{
    (void)g;
    q->is_settled = true;
}

/* How each subject of a condition is explained.  A subject without a row gets no sentence
 * from this table; wait_for_part() handles negations and equalities before it. */
static const struct explanation {
    void (*explain)(inquiry *q, const goal *g);
    const char *count; /* for a counter that may have passed the awaited number: its name */
    uint32_t stage;    /* for an index: which one, such as SIM_STATE_COMMIT */
    bool needs_no_node, is_about_election;
    bool needs_to_run; /* nothing else matters while its node is down or paused */
} explanations[TRACE_SUBJECT_COUNT] = {
    [TRACE_SUBJECT_LEADER] = {.explain = explain_leader,
                              .needs_no_node = true,
                              .is_about_election = true},
    [TRACE_SUBJECT_FOLLOWER] = {.explain = explain_role,
                                .is_about_election = true,
                                .needs_to_run = true},
    [TRACE_SUBJECT_CANDIDATE] = {.explain = explain_role, .is_about_election = true},
    [TRACE_SUBJECT_PRE_CANDIDATE] = {.explain = explain_role, .is_about_election = true},
    [TRACE_SUBJECT_TERM] = {.explain = explain_term, .is_about_election = true},
    [TRACE_SUBJECT_FOLLOWS] = {.explain = explain_follows,
                               .is_about_election = true,
                               .needs_to_run = true},
    [TRACE_SUBJECT_VOTE] = {.explain = explain_vote,
                            .is_about_election = true,
                            .needs_to_run = true},
    [TRACE_SUBJECT_LAST] = {.explain = explain_index, .stage = SIM_STATE_LAST},
    [TRACE_SUBJECT_DURABLE] = {.explain = explain_index, .stage = SIM_STATE_DURABLE},
    [TRACE_SUBJECT_COMMIT] = {.explain = explain_index, .stage = SIM_STATE_COMMIT},
    [TRACE_SUBJECT_APPLIED] = {.explain = explain_index, .stage = SIM_STATE_APPLIED},
    [TRACE_SUBJECT_LOG] = {.explain = explain_log},
    [TRACE_SUBJECT_STATE] = {.explain = explain_state},
    [TRACE_SUBJECT_SESSIONS] = {.explain = explain_application, .count = "number of sessions"},
    [TRACE_SUBJECT_ROLE_CHANGES] = {.count = "number of role changes",
                                    .is_about_election = true},
    [TRACE_SUBJECT_SNAPSHOT] = {.explain = explain_snapshot},
    [TRACE_SUBJECT_FIRST] = {.explain = explain_application, .count = "first index"},
    [TRACE_SUBJECT_CONFIG] = {.explain = explain_membership},
    [TRACE_SUBJECT_LEARNERS] = {.explain = explain_membership},
    [TRACE_SUBJECT_LEARNER] = {.explain = explain_membership, .is_about_election = true},
    [TRACE_SUBJECT_TRANSFERRING] = {.explain = explain_transfer},
    [TRACE_SUBJECT_HAS] = {.explain = explain_has},
    [TRACE_SUBJECT_SEES] = {.explain = explain_match},
    [TRACE_SUBJECT_VIOLATION] = {.explain = explain_violation, .needs_no_node = true},
    [TRACE_SUBJECT_UP] = {.needs_to_run = true},
    [TRACE_SUBJECT_PENDING] = {.explain = explain_request, .needs_no_node = true},
    [TRACE_SUBJECT_COMMITTED] = {.explain = explain_request, .needs_no_node = true},
};

bool wait_is_about_election(trace_subject subject)
{
    return explanations[subject].is_about_election;
}

/* Of several nodes that must reach an index or a state, the one that is furthest from it.  It
 * is the goal's own node, unless that is a running member and another is further behind. */
static sim_id furthest_from_goal(const inquiry *q, const goal *g, sim_set nodes)
{
    const uint32_t stage =
        g->part->subject == TRACE_SUBJECT_STATE ? SIM_STATE_APPLIED : g->stage;
    nodes &= q->running & (q->leader ? wait_members_of_leader(q) : q->all);
    if (!stage || !sim_has(nodes, g->id))
        return g->id;
    const uint64_t reached = wait_value_of(wait_node(q, g->id), stage);
    if (g->stage && reached >= g->number) /* it is not behind */
        return g->id;
    const sim_id furthest = furthest_behind(q, nodes, stage);
    return wait_value_of(wait_node(q, furthest), stage) < reached ? furthest : g->id;
}

/* The part holds, but stands under a `not`.  Only a leader has something to wait for then. */
static void explain_negation(inquiry *q, const goal *g)
{
    if (g->part->role == SIM_LEADER && g->id && wait_role_is(q, g->id, SIM_LEADER)) {
        q->is_about_election = true;
        wait_for_step_down(q, g->id);
    }
}

/* The nodes should have equal logs, states or applied indexes. */
static void explain_inequality(inquiry *q, const trace_part *part)
{
    explain_laggard(q,
                    part->subject == TRACE_SUBJECT_LOGS ? SIM_STATE_LAST : SIM_STATE_APPLIED);
    wait_blame(q, wait_members_of_leader(q), WAIT_STOPS);
    wait_say_running_load(q);
}

void wait_for_part(inquiry *q, const trace_part *part, sim_set nodes)
{
    const struct explanation *how = &explanations[part->subject];
    goal g = {.part = part, .id = wait_id(q, part->about), .stage = how->stage};
    g.target = part->wish == TRACE_WANTS_LEADER ? q->leader : wait_id(q, part->wanted);
    trace_parse_u64(part->wanted, &g.number);
    if (part->found == TRACE_FOUND_HOLDS) {
        explain_negation(q, &g);
        return;
    }
    if (part->wish == TRACE_WANTS_EQUAL) {
        explain_inequality(q, part);
        return;
    }
    if (!g.id && !how->needs_no_node)
        return;
    q->is_about_election |= how->is_about_election;
    if (g.id)
        g.id = furthest_from_goal(q, &g, nodes);
    if (how->needs_to_run) {
        const sim_id caller = how->is_about_election ? q->leader : 0;
        wait_blame_paths(q, caller, sim_one(g.id) & ~q->running, /*writes=*/false);
    }
    if (how->count)
        wait_say_passed(q, how->count, g.id, part->name);
    if (how->explain && !wait_has_findings(q))
        how->explain(q, &g);
}
