/* awaited.c - finds out what a failed condition, or a cluster as a whole, waits for. */
#include "traces/model/rules.h"
#include "traces/model/server_logs/leader_history.h"
#include "traces/waiting/inquiry.h"
#include "traces/waiting/path_rows.h"

static bool has_findings(const inquiry *q)
{
    return q->sentences_n > q->earlier_sentences || q->explained;
}

/* ---- the cluster ---- */

static sim_set members_of_leader(const inquiry *q)
{
    return wait_voters(q, q->leader) | q->servers[q->leader].members.learners;
}

static sim_id furthest_behind(const inquiry *q, sim_set nodes, uint32_t stage)
{
    sim_id furthest = sim_next(nodes, 0);
    for (sim_id id = furthest; (id = sim_next(nodes, id));)
        if (wait_value_of(wait_node(q, id), stage) <
            wait_value_of(wait_node(q, furthest), stage))
            furthest = id;
    return furthest;
}

static void explain_laggard(inquiry *q, uint32_t stage)
{
    if (!q->leader) {
        wait_for_election(q, q->all);
        return;
    }
    if (wait_say_no_voter_left(q, q->leader))
        return;
    const sim_set members = members_of_leader(q);
    for (sim_set left = members & q->running; left && !has_findings(q);) {
        const sim_id id = furthest_behind(q, left, stage);
        left &= ~sim_one(id);
        if (!(wait_node(q, id)->unknown & (stage | SIM_STATE_LAST)))
            wait_for_entry(q, id, stage, 0);
    }
    if (has_findings(q))
        wait_blame_paths(q, q->leader, members, false);
}

static void explain_cluster(inquiry *q)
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
    sim_id id, named; /* the nodes that it is about and that it wants, or 0 */
    uint64_t number;  /* that it wants, or 0 */
    uint32_t stage;   /* of its row */
} goal;

/* A write or a transfer says nothing about the members. */
static wait_request latest_change(const inquiry *q)
{
    wait_request r = wait_request_before(q, q->seq + 1);
    while (r.attempt && request_record_of(q->model, r.attempt)->kind != TRACE_REQUEST_CHANGE)
        r = wait_request_before(q, r.attempt->seq);
    return wait_original_request(q, r);
}

/* The change that is still under way, or else an open request that may hold one up. */
static wait_request open_change(const inquiry *q, wait_request change)
{
    const wait_request r = wait_find_request(q, NULL);
    if (change.attempt && change.status != SIM_STATUS_OK && change.status != SIM_STATUS_FAILED)
        return change;
    if (!r.attempt || request_record_of(q->model, r.attempt)->kind == TRACE_REQUEST_CHANGE)
        return wait_original_request(q, r);
    return wait_has_ended(q, r) || change.has_failed ? (wait_request){0} : r;
}

static void explain_membership(inquiry *q, const goal *g)
{
    const sim_id id = g->id;
    wait_say_delayed_change(q, WAIT_SUBJECT, id, 0);
    const wait_server *leader = &q->servers[q->leader];
    const wait_request last = latest_change(q);
    const wait_request open = open_change(q, last);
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
    else if (!leads && !wait_role_is(q, g->id, SIM_CANDIDATE)) /* else it has gone further */
        wait_for_candidacy(q, g->id);
}

static void explain_leader(inquiry *q, const goal *g)
{
    const sim_site *site = g->named ? NULL : sim_site_named(&q->t->sites, g->part->wanted);
    if (q->leader && g->id == q->leader && g->part->wish == TRACE_WANTS_ANOTHER_NODE)
        wait_for_successor(q);
    else if (site && q->leader) /* one of its nodes stands for all */
        wait_for_leadership(
            q, sim_next(site->nodes & (site->nodes & q->running ? q->running : q->all), 0));
    else if (g->named && g->named != q->leader)
        wait_for_leadership(q, g->named);
    else if (!g->named && g->id)
        explain_role(q, g);
    else if (!q->leader)
        wait_for_election(q, q->all);
}

static void explain_term(inquiry *q, const goal *g)
{
    const trace_campaign *ahead = trace_latest_campaign(q->account);
    while (ahead && ahead->term < g->number)
        ahead = ahead->previous;
    sim_set asking = 0; /* for pre-votes, which raise no term */
    for (sim_id id = 0; (id = sim_next(q->running, id));)
        if (wait_elector(q, id)->campaigns && !wait_elector(q, id)->campaign->term)
            asking |= sim_one(id);
    if (wait_node(q, g->id)->term < g->number)
        wait_say_forgotten_term(q, g->id);
    if (wait_node(q, g->id)->term >= g->number) {
        wait_say_overshoot(q, g->id, g->part->name, SIM_STATE_TERM, g->number);
        if (has_findings(q))
            wait_say_term(q, g->id);
    } else if (q->leader && wait_node(q, q->leader)->term >= g->number) {
        wait_for_contact(q, g->id);
    } else if (ahead && ahead->node != g->id) {
        wait_say_unheard_term(q, g->id, ahead);
    } else if (asking) {
        wait_say(q, WAIT_SUBJECT, "a pre-vote raises no term unless a majority grants it");
        wait_for_election(q, asking);
    } else if (q->leader && q->timers_run) {
        wait_for_successor(q);
    } else if (!q->leader && !wait_elector(q, g->id)->campaigns) {
        wait_for_candidacy(q, g->id);
    }
}

static void explain_follows(inquiry *q, const goal *g)
{
    /* `follows leader` names no server while there is no leader. */
    if (!g->named && !q->leader)
        wait_for_election(q, q->all);
    if (!g->named || g->named == wait_id(q, wait_node(q, g->id)->leader))
        return;
    if (g->named == q->leader)
        wait_for_contact(q, g->id);
    else
        wait_for_leadership(q, g->named);
}

static void explain_vote(inquiry *q, const goal *g)
{
    if (!g->named)
        return;
    const trace_campaign *c = wait_elector(q, g->named)->campaign;
    const trace_node *voter = wait_node(q, g->id);
    wait_say_forgotten_term(q, g->id);
    if (has_findings(q))
        return;
    if (c && c->term && c->term >= voter->term + (*voter->vote != '\0') && g->named != g->id)
        wait_say_unheard_term(q, g->id, c);
    else if (!*voter->vote && !(c && c->term))
        wait_for_candidacy(q, g->named);
}

static void explain_index(inquiry *q, const goal *g)
{
    const uint64_t reached = wait_value_of(wait_node(q, g->id), g->stage);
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

static void explain_application(inquiry *q, const goal *g)
{
    wait_for_entry(q, g->id, SIM_STATE_APPLIED, 0);
    const wait_request open = wait_find_write(q);
    if (!has_findings(q) && open.attempt && !wait_has_applied(q, g->id, open))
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
    if (!g->named && q->servers[g->id].transfer)
        wait_for_step_down(q, g->id);
}

static void explain_has(inquiry *q, const goal *g)
{
    const wait_request request = wait_find_request(q, g->part->wanted);
    if (request.index)
        wait_for_entry(q, g->id, SIM_STATE_LAST, request.index);
    else if (request.attempt)
        wait_for_request(q, request);
}

static void explain_match(inquiry *q, const goal *g)
{
    if (!g->named || g->id != q->leader)
        return;
    wait_say_passed(q, "match index", g->named,
                    wait_format(q, "sees %s match", wait_name(q, g->named)));
    if (has_findings(q))
        return;
    wait_for_entry(q, g->named, SIM_STATE_LAST, 0);
    if (has_findings(q))
        return;
    wait_begin_with_contact(q, g->named);
    wait_for_calls(q, g->id, sim_one(g->named));
}

/* Whether a sentence shows the line, or will when the obstacles are said. */
static bool is_named(const inquiry *q, uint32_t line)
{
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++)
        if (trace_fault_origin(&d->leg.fault)->line == line)
            return true;
    return wait_has_cited_line(q, line);
}

/* The first fault that kept the request waiting until it had to fail, or "". */
static const char *past_obstacle(inquiry *q, wait_request r)
{
    trace_path path;
    trace_path_of_request(q->model, r.attempt, r.response->seq, &path);
    /* A leader that has been replaced may learn it much later, and the faults of that time are
     * not the reason. */
    const trace_event *replaced = r.response;
    const trace_office *before = trace_latest_office(q->account);
    for (; before && before->began > r.attempt; before = before->previous)
        replaced = before->began < replaced ? before->began : replaced;
    if (before && before->leader != r.attempt->node_id && wait_elected(q, r.attempt->node_id))
        for (replaced = r.attempt; replaced < r.response &&
                                   replaced->kind != SIM_EVENT_COMMAND &&
                                   replaced->at_us == r.attempt->at_us;)
            replaced++;
    wait_row row;
    const char *text = "";
    wait_row_of_obstacle(&path, replaced, &row);
    for (uint32_t i = 0; i < row.clauses_n; i++)
        if (row.clauses[i].leg->fault.set &&
            !is_named(q, trace_fault_origin(&row.clauses[i].leg->fault)->line))
            text = wait_join(q, text, "; ", wait_clause_words(q, &row.clauses[i]));
    trace_path_free(&path);
    return *text ? wait_in_past(q, text) : "";
}

const char *wait_past_obstacle(inquiry *q, wait_request r)
{
    const char *text = past_obstacle(q, r);
    return *text ? wait_format(q, "; while it was open, %s", text) : "";
}

/* The faults that have kept a request from its success may have ended before its answer. */
static void explain_outcome(inquiry *q, wait_request request)
{
    wait_for_request(q, request);
    const bool has_waited =
        request.response && (request.index || request.attempt->as->request.linearizable);
    const char *then = has_waited && !q->blocked ? past_obstacle(q, request) : "";
    if (*then)
        wait_say(q, WAIT_DETAIL, "%s could not %s, because %s", request.attempt->node,
                 request.index ? "commit its entry" : "confirm the read", then);
}

static void explain_request(inquiry *q, const goal *g)
{
    const bool pending = g->part->found == TRACE_FOUND_PENDING;
    wait_request request = wait_find_request(q, g->part->about);
    if (!pending &&
        (request.status == SIM_STATUS_OK ||
         !(wait_wants(g->part, SIM_STATUS_OK) || g->part->subject == TRACE_SUBJECT_COMMITTED)))
        return;
    if (!request.attempt && pending) {
        wait_say(q, WAIT_SUBJECT, "request '%s' is queued behind another of its client",
                 g->part->about);
        request = wait_find_request(q, NULL);
    }
    q->is_settled |= !request.attempt && !pending; /* it was never made */
    if (!request.attempt)
        return;
    if (!q->awaited)
        q->awaited = pending ? wait_first_stuck_attempt(q, request.attempt) : request.attempt;
    q->has_failed |= !pending && request.response;
    explain_outcome(q, request);
    if (g->part->subject == TRACE_SUBJECT_COMMITTED && request.index)
        q->ended_request = NULL; /* its entry goes on waiting */
}

/* No fault keeps an invariant from being broken, so nothing waits.  See differences.c. */
static void explain_violation(inquiry *q, const goal *g)
{
    (void)g;
    q->is_settled = true;
}

/* Each function says nothing if its server has reached or passed the goal. */
static const struct explanation {
    void (*explain)(inquiry *q, const goal *g);
    const char *count; /* the name of a value whose history the model lacks, or NULL */
    uint32_t stage;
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

/* For a condition that several nodes must meet, and that this one is behind in. */
static sim_id furthest_from_goal(const inquiry *q, const goal *g, sim_set nodes)
{
    const uint32_t stage =
        g->part->subject == TRACE_SUBJECT_STATE ? SIM_STATE_APPLIED : g->stage;
    nodes &= q->running & (q->leader ? members_of_leader(q) : q->all);
    if (!stage || !sim_has(nodes, g->id) ||
        (g->stage && wait_value_of(wait_node(q, g->id), stage) >= g->number))
        return g->id;
    const sim_id id = furthest_behind(q, nodes, stage);
    return wait_value_of(wait_node(q, id), stage) < wait_value_of(wait_node(q, g->id), stage)
               ? id
               : g->id;
}

/* nodes: all that the part's condition is about, or 0. */
static void explain_part(inquiry *q, const trace_part *part, sim_set nodes)
{
    goal g = {part, .id = wait_id(q, part->about), .named = wait_id(q, part->wanted)};
    trace_parse_u64(part->wanted, &g.number);
    if (part->wish == TRACE_WANTS_LEADER)
        g.named = q->leader;
    if (part->found == TRACE_FOUND_HOLDS) { /* it is negated */
        if (part->role == SIM_LEADER && g.id && wait_role_is(q, g.id, SIM_LEADER)) {
            q->is_about_election = true;
            wait_for_step_down(q, g.id);
        }
        return;
    }
    if (part->wish == TRACE_WANTS_EQUAL) {
        explain_laggard(q, part->subject == TRACE_SUBJECT_LOGS ? SIM_STATE_LAST
                                                               : SIM_STATE_APPLIED);
        wait_blame(q, members_of_leader(q), WAIT_STOPS);
        wait_say_running_load(q);
        return;
    }
    const struct explanation *x = &explanations[part->subject];
    if (!g.id && !x->needs_no_node)
        return;
    g.stage = x->stage;
    q->is_about_election |= x->is_about_election;
    g.id = g.id ? furthest_from_goal(q, &g, nodes) : 0;
    if (x->needs_to_run)
        wait_blame_paths(q, x->is_about_election ? q->leader : 0, sim_one(g.id) & ~q->running,
                         false);
    if (x->count)
        wait_say_passed(q, x->count, g.id, part->name);
    if (x->explain && !has_findings(q))
        x->explain(q, &g);
}

typedef struct ended_requests { /* one for each alternative of a condition, or none at all */
    const trace_event **attempts;
    uint32_t n;
} ended_requests;

/* e: as for trace_parts_of().  Returns whether the explanation is known to be about it. */
static bool explain_condition(inquiry *q, const trace_event *e, bool *waits,
                              ended_requests *ended)
{
    const bool in_command = q->command && q->command->line == e->line;
    if (in_command && e->kind == SIM_EVENT_EXPECT && trace_verb(q->command) == SIM_VERB_NEVER)
        return true; /* it fails because something has happened */
    trace_parts parts;
    trace_parts_of(q->t, e, &q->arena, &parts);
    bool explained = false;
    bool still_waits = false;
    ended->attempts =
        (const trace_event **)sim_arena_take(&q->arena, parts.n * sizeof(trace_event *));
    for (uint32_t i = 0; i < parts.n; i++) {
        if (i &&
            !sim_equals(parts.at[i].about, parts.at[i - 1].about)) { /* one cause for each */
            q->earlier_sentences = q->sentences_n;
            q->explained = false;
        }
        if (has_findings(q))
            continue;
        q->began = NULL;
        q->ended_request = NULL;
        explain_part(q, &parts.at[i],
                     e->kind == SIM_EVENT_EXPECT ? trace_condition_nodes(q->t, e, q->leader)
                                                 : 0);
        explained |= q->explained;
        still_waits |= has_findings(q) && !q->ended_request;
        if (q->ended_request)
            ended->attempts[ended->n++] = q->ended_request;
    }
    ended->n = still_waits ? 0 : ended->n;
    q->earlier_sentences = 0;
    q->explained = explained;
    if (has_findings(q) || q->is_about_election || q->is_settled) /* see "Why it differs" */
        return true;
    *waits = in_command ||
             (parts.n && !*parts.at[0].about && parts.at[0].found == TRACE_FOUND_PENDING);
    if (*waits)
        explain_cluster(q);
    return false;
}

/* A failed transfer or change of members can decide a role, but a write or a read cannot.  That
 * of a load is the last resort, as it shows what has ended the last leader's work. */
static wait_request failure_behind_role(const inquiry *q)
{
    const wait_request transfer = wait_failed_operation(q, TRACE_REQUEST_TRANSFER, 0);
    const wait_request change = wait_failed_operation(q, TRACE_REQUEST_CHANGE, 0);
    const wait_request any = wait_failed_request(q);
    if (q->awaited && wait_request_of(q, q->awaited).has_failed)
        return wait_request_of(q, q->awaited);
    if (transfer.attempt || change.attempt)
        return wait_seq(transfer.attempt) > wait_seq(change.attempt) ? transfer : change;
    return any.attempt && trace_load_of(q->t, any.attempt) ? any : (wait_request){0};
}

static void say_failed_request(inquiry *q)
{
    const wait_request r = q->is_about_election && !q->named_request ? failure_behind_role(q)
                                                                     : wait_failed_request(q);
    if (!r.attempt || wait_is_committed(q, r) || !wait_has_ended(q, r))
        return;
    /* A lost write changes what the logs hold, but does not hold a later request up. */
    if (q->awaited && r.response->seq < wait_seq(q->began) &&
        request_record_of(q->model, r.attempt)->kind <= TRACE_REQUEST_READ)
        return;
    wait_cite(q, r.response);
    wait_say(q, WAIT_CONTEXT, "earlier, %s to %s (%s) failed with '%.*s'%s",
             wait_request_name(q, r.attempt), r.attempt->node, wait_place(q, r.attempt),
             SIM_SHORTENED(trace_answer_words(r.response), 60), wait_past_obstacle(q, r));
}

/* Whether the inquiry is about a failed line that has only looked at the cluster. */
static bool is_plain_expect(const inquiry *q)
{
    const trace_event *e = q->now;
    if (!e || e->kind != SIM_EVENT_EXPECT || e->as->expect.passed ||
        trace_is_failed_converge(e))
        return false;
    /* All lines of an included definition have the number of its call. */
    return !q->command || q->command->line != e->line || !trace_command_checks(q->command);
}

static bool conclude(inquiry *q, bool waits, bool certain, trace_waiting *out)
{
    if (waits && !q->t->imported) {
        wait_say_misunderstandings(q);
        wait_say_whole_wait(q);
    }
    const bool has_cause = q->explained || q->named;
    if (waits) {
        wait_say_obstacles(q);
        wait_say_non_voters(q);
        if (!q->t->imported)
            say_failed_request(q);
        /* Without any other sentence, differences.c takes over. */
        if (q->sentences_n)
            wait_say_scripted_faults(q, q->is_about_election || !certain);
    }
    /* A stopped thread is named, but explains nothing. */
    const bool found = has_cause || (q->delays.n && !q->has_stopped_thread);
    *out = (trace_waiting){.unknown = waits && !(found && certain),
                           .has_failed = q->has_failed || is_plain_expect(q),
                           .request = wait_seq(q->awaited),
                           .append = wait_seq(q->stuck_append)};
    const char *doubt = found || q->has_stopped_thread
                            ? "The condition may wait for something else."
                            : "The cause is unknown.";
    if (waits)
        wait_pack(q, out->unknown ? doubt : NULL, out);
    wait_close(q);
    return waits;
}

/* What has happened after the last of the answers is no reason for them.  So this replaces the
 * inquiry by one at that moment. */
static inquiry *return_to_answer(inquiry *q, ended_requests ended)
{
    const trace_event *last = NULL;
    for (uint32_t i = 0; i < ended.n; i++) {
        const trace_event *response = wait_request_of(q, ended.attempts[i]).response;
        last = wait_seq(response) > wait_seq(last) ? response : last;
    }
    inquiry *then = last ? wait_open_at_answer(q, last) : NULL;
    if (!then)
        return q;
    then->awaited = q->awaited;
    for (uint32_t i = 0; i < ended.n; i++)
        explain_outcome(then, wait_request_of(then, ended.attempts[i]));
    wait_close(q);
    return then;
}

/* awaiting: as for trace_parts_of(), or NULL. */
static bool explain_moment(const trace *t, uint64_t seq, const trace_event *awaiting,
                           trace_waiting *out)
{
    inquiry *q = wait_open(t, seq);
    bool waits = false, certain = true;
    ended_requests ended = {0};
    if (t->imported)
        waits = wait_for_logged_leader(q);
    else if (awaiting)
        certain = explain_condition(q, awaiting, &waits, &ended);
    else
        explain_cluster(q);
    q = return_to_answer(q, ended);
    return conclude(q, waits || has_findings(q), certain, out);
}

bool trace_why_waiting(const trace *t, uint64_t seq, trace_waiting *out)
{
    seq = seq < t->events_n ? seq : t->events_n;
    const trace_event *e = seq ? &t->events[seq - 1] : NULL;
    const bool failed = e && e->kind == SIM_EVENT_EXPECT && !e->as->expect.passed;
    return (failed && wait_explain_measure(t, e, out)) ||
           explain_moment(t, seq, failed ? e : NULL, out);
}

bool trace_why_command_waits(const trace *t, sim_verb verb, trace_waiting *out)
{
    const trace_event *command = trace_last_command(t);
    return trace_verb(command) == verb && explain_moment(t, t->events_n, command, out);
}

static bool explain_missing_leader(const trace *t, trace_waiting *out)
{
    inquiry *q = wait_open(t, t->events_n);
    if (!q->leader)
        wait_for_election(q, q->all);
    return conclude(q, has_findings(q), true, out) && !out->unknown;
}

bool trace_why_command_fails(const trace *t, trace_waiting *out)
{
    const trace_event *command = trace_last_command(t);
    if (!command || trace_engine_failure(t))
        return false;
    if (trace_verb(command) == SIM_VERB_ELECT)
        return trace_why_command_waits(t, SIM_VERB_ELECT, out) && !out->unknown;
    if (sim_equals(trace_failure_at_line(t, command->line), "there is no leader"))
        return explain_missing_leader(t, out);
    const trace_event *drop = trace_loss_before_command(t, command);
    if (!drop)
        return false;
    inquiry *q = wait_open(t, t->events_n);
    const trace_envelope *m = trace_envelope_of(drop);
    wait_say(q, WAIT_DETAIL, "the last %s from %s to %s%s", m->type, wait_name(q, m->head.from),
             wait_name(q, m->head.to), wait_loss(q, drop));
    *out = (trace_waiting){.has_failed = true};
    wait_pack(q, NULL, out);
    wait_close(q);
    return true;
}

/* ---- recordings ---- */

static bool is_old(const inquiry *q, const trace_event *e)
{
    return e && q->now_us - e->at_us >= TRACE_STUCK_US;
}

static bool election_is_stuck(inquiry *q)
{
    uint64_t elections = 0;
    bool old = false;
    for (sim_id id = 0; (id = sim_next(q->running, id));) {
        const trace_elector *s = wait_elector(q, id);
        elections = s->campaigns > elections ? s->campaigns : elections;
        old |= s->campaigns && is_old(q, s->campaign->first->began);
    }
    if (elections)
        wait_for_election(q, q->all);
    return elections > 2 || old || q->blocked;
}

static bool leader_is_stuck(inquiry *q)
{
    const wait_server *s = &q->servers[q->leader];
    const trace_node *leader = wait_node(q, q->leader);
    const wait_request open = wait_find_request(q, NULL);
    const bool has_logs = q->t->has[SIM_EVENT_APPEND] && q->t->has[SIM_EVENT_COMMIT] &&
                          !(leader->unknown & (SIM_STATE_LAST | SIM_STATE_COMMIT));
    if (has_logs && leader->commit < leader->last.index) {
        wait_for_entry(q, q->leader, SIM_STATE_COMMIT, leader->commit + 1);
        return is_old(q, s->backlog) || !wait_reaches_quorum(q, q->leader);
    }
    if (!open.response && is_old(q, open.attempt) &&
        open.attempt->seq > wait_seq(s->latest[SIM_EVENT_COMMIT])) {
        wait_for_request(q, open);
        return q->blocked || q->t->has[SIM_EVENT_RESPONSE];
    }
    sim_set loyal = q->all;
    for (sim_id id = 0; (id = sim_next(members_of_leader(q) & q->running, id));) {
        const trace_node *n = wait_node(q, id);
        const trace_event *appended = q->servers[id].latest[SIM_EVENT_APPEND];
        if (has_logs && !(n->unknown & SIM_STATE_LAST) && n->last.index < leader->commit &&
            is_old(q, s->latest[SIM_EVENT_COMMIT]) && (!appended || is_old(q, appended))) {
            wait_for_entry(q, id, SIM_STATE_LAST, 0);
            return true;
        }
        loyal &=
            wait_elector(q, id)->campaigns > 2 && wait_campaigns(q, id) ? ~sim_one(id) : q->all;
    }
    const sim_set voters = wait_voters(q, q->leader);
    return 2 * sim_count(loyal & voters) <= sim_count(voters) && election_is_stuck(q);
}

trace_log_end trace_why_logs_end(const trace *t, const trace_leader_history *known,
                                 trace_waiting *out)
{
    trace_leader_history own = known ? *known : trace_leader_history_of(t, t->events_n);
    const uint32_t last_section = t->events_n ? t->events[t->events_n - 1].section : 0;
    const trace_period *chosen = NULL;
    for (size_t i = 0; i < own.periods_n; i++) {
        const trace_period *p = &own.periods[i];
        if (p->open && (t->header.groups || p->from->section == last_section) &&
            (!chosen || (!chosen->proven && (p->proven || p->without))))
            chosen = p;
    }
    uint64_t seq = chosen ? chosen->until->seq : 0;
    while (chosen && seq < t->events_n && t->events[seq].kind != SIM_EVENT_SECTION)
        seq++;
    const trace_log_end end = chosen && chosen->proven ? TRACE_LOGS_STUCK : TRACE_LOGS_UNCLEAR;
    if (!known)
        trace_leader_history_free(&own);
    *out = (trace_waiting){0};
    return seq && trace_why_waiting(t, seq, out) ? end : TRACE_LOGS_QUIET;
}

bool trace_ends_stuck(const trace *t, trace_waiting *out)
{
    *out = (trace_waiting){0};
    if (t->imported)
        return trace_why_logs_end(t, NULL, out) == TRACE_LOGS_STUCK;
    if (t->first_failure)
        return t->events[t->first_failure - 1].kind == SIM_EVENT_EXPECT &&
               trace_why_waiting(t, t->first_failure, out);
    if (!trace_is_recording(t) || !t->has[SIM_EVENT_ROLE])
        return false;
    inquiry *q = wait_open(t, t->events_n);
    return conclude(q, q->leader ? leader_is_stuck(q) : election_is_stuck(q), true, out);
}
