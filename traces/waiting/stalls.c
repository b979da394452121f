/* stalls.c - follows a wait to the servers whose replies it needs.
 *
 *     a leader                               each candidate calls the voters
 *     a commit, a read, a membership change  the leader calls the voters, old and new
 *     a follower, a newcomer, a transfer     the leader calls that server
 *
 * Without a leader, each of these waits for an election. */
#include "sim/quorum.h"
#include "traces/causes/dependencies.h"
#include "traces/model/typed_fields.h"
#include "traces/waiting/inquiry.h"

enum { REPEATS_MIN = 4 }; /* accepted calls that bring no progress */

/* ---- quorums ---- */

/* Some engines commit with fewer servers than they need for an election. */
static bool half_suffices(const inquiry *q, bool to_commit)
{
    return to_commit && q->t->header.commits_with_half;
}

/* The voters, new or outgoing, of which the set is no quorum; 0: it is one of both. */
static sim_set lacking_quorum(const inquiry *q, sim_id id, sim_set set, bool to_commit)
{
    const sim_membership *m = &q->servers[id].members;
    const bool half = half_suffices(q, to_commit);
    if (!sim_has_quorum_of(set, m->voters, half))
        return m->voters;
    return sim_has_quorum_of(set, m->outgoing, half) ? 0 : m->outgoing;
}

static const char *quorum_of(inquiry *q, sim_set voters, bool to_commit)
{
    return wait_format(
        q, "a quorum is %u of %s", sim_quorum_size(voters, half_suffices(q, to_commit)),
        voters == q->all ? wait_format(q, "%u", sim_count(voters))
                         : wait_format(q, "the voters %s", wait_names(q, voters)));
}

bool wait_reaches_quorum(const inquiry *q, sim_id id)
{
    return !lacking_quorum(q, id, wait_reachable(q, id, q->all, true),
                           wait_role_is(q, id, SIM_LEADER));
}

static void say_no_timer(inquiry *q, const char *command, sim_id id)
{
    if (q->endless || wait_is_useless(q)) /* a timer would not end endless messages */
        return;
    wait_say(q, WAIT_DETAIL, "no timer fires while time stands still; try `%s %s` or `advance`",
             command, wait_name(q, id));
}

static void say_unasked(inquiry *q, sim_id leader, sim_set peers, uint64_t since)
{
    bool replied = false;
    for (sim_id id = 0; (id = sim_next(peers, id));)
        replied |= wait_seq(q->servers[leader].to[id].sent) > since;
    wait_say(q, WAIT_SYMPTOM, "%s has sent %s to %s since %s%s", wait_name(q, leader),
             replied ? "only replies" : "nothing", wait_names(q, peers),
             q->timers_run ? wait_format(q, "event %" PRIu64, since) : "then",
             q->timers_run ? wait_option(q, TRACE_OPTION_heartbeat, sim_one(leader)) : "");
}

/* Explains the leader's calls to the peers after event `since`. False: all were accepted. */
static bool explain_calls(inquiry *q, sim_id leader, sim_set peers, bool writes, uint64_t since)
{
    sim_set unasked;
    const sim_set reachable = wait_blame_paths(q, leader, peers, writes);
    const char *replies = wait_replies(q, leader, reachable, WAIT_LOG, since, &unasked);
    if (*replies)
        wait_say(q, WAIT_SYMPTOM, "%s", replies);
    if (q->t->foreign) /* it may omit messages */
        unasked = 0;
    if (unasked)
        say_unasked(q, leader, unasked, since);
    if (unasked && q->timers_run)
        wait_blame(q, sim_one(leader), WAIT_DISK_HELD, WAIT_DISK_SLOW);
    uint32_t in_flight;
    trace_model_queue(q->model, &in_flight);
    if (!q->timers_run && (unasked || (*replies && !in_flight)))
        say_no_timer(q, "heartbeat", leader);
    return reachable != peers || *replies || unasked;
}

/* ---- elections ---- */

/* The server whose higher term ended a leadership, or 0.  A message can also end it by
 * committing the leader's removal, or an entry on which its application fails. */
static sim_id rival_of(inquiry *q, const trace_event *step_down)
{
    const trace_event *e = trace_delivery_behind(q->t, step_down);
    if (!e)
        return 0;
    const trace_envelope *m = trace_envelope_of(e);
    while (!m->term_unknown && e > q->t->events)
        if ((--e)->node_id == step_down->node_id && e->delta->changed & SIM_STATE_TERM)
            return m->head.term > e->delta->term ? m->head.from : 0;
    return m->head.from;
}

void wait_say_step_down(inquiry *q, const trace_event *e)
{
    const sim_id rival = rival_of(q, e);
    const char *why = *e->as->role.why ? wait_format(q, ": %s", e->as->role.why) : "";
    if (rival) {
        why = wait_format(q, ": %s had a higher term", wait_name(q, rival));
        wait_blame_paths(q, e->node_id, sim_one(rival), false);
    }
    if (!wait_reaches_quorum(q, e->node_id))
        wait_blame_paths(q, e->node_id, wait_voters(q, e->node_id), true);
    wait_blame(q, sim_one(e->node_id), WAIT_APP_FAILS, WAIT_APP_FAILS);
    wait_cite(q, e);
    if (q->step_downs < WAIT_UNSTABLE_STEP_DOWNS) {
        wait_say(q, WAIT_DETAIL, "%s stepped down (%s)%s", e->node,
                 q->timers_run ? wait_format(q, "at %s", wait_time(q, e->at_us))
                               : wait_place(q, e),
                 why);
        return;
    }
    wait_say(q, WAIT_DETAIL, "leaders stepped down %s times, for example %s%s%s",
             wait_number(q, q->step_downs), e->node, why,
             wait_option(q, TRACE_OPTION_heartbeat, sim_one(e->node_id)));
    const sim_set voters = wait_voters(q, e->node_id);
    wait_blame(q, voters & q->running, WAIT_DISK_SLOW, WAIT_APP_FAILS);
    for (sim_id id = 0; (id = sim_next(voters & q->running, id));)
        wait_blame_paths(q, id, voters, true);
}

static void explain_instability(inquiry *q)
{
    if (q->step_downs >= WAIT_UNSTABLE_STEP_DOWNS)
        wait_say_step_down(q, q->step_down);
}

static const char *election_result(inquiry *q, sim_id id)
{
    const wait_server *s = &q->servers[id];
    sim_set unasked;
    const sim_set peers = wait_reachable(q, id, wait_voters(q, id), true);
    const char *text =
        wait_replies(q, id, peers, WAIT_VOTE, s->first_election->seq - 1, &unasked);
    wait_cite(q, s->election);
    if (unasked || s->elections > 1)
        wait_blame(q, unasked ? sim_one(id) : peers, WAIT_REPORTS_HELD, WAIT_DISK_SLOW);
    if (*text || !unasked)
        return text;
    bool asked = false;
    for (sim_id peer = 0; (peer = sim_next(q->all, peer));) {
        const wait_call *call = s->to[peer].latest[WAIT_VOTE];
        asked |= call && call->request.send >= s->first_election;
    }
    if (!q->t->foreign)
        return wait_format(q, "no vote request has been sent%s%s yet%s", asked ? " to " : "",
                           asked ? wait_names(q, unasked) : "",
                           wait_option(q, TRACE_OPTION_disk_latency, sim_one(id)));
    for (sim_id peer = 0; (peer = sim_next(peers, peer));) /* a recording without messages */
        if (!wait_role_is(q, peer, SIM_CANDIDATE) ||
            wait_node(q, peer)->term != wait_node(q, id)->term)
            return "";
    q->blocked = true;
    return "the others had voted for themselves";
}

static void say_sole_candidate(inquiry *q, sim_id id)
{
    if (q->servers[id].elections < 2 || lacking_quorum(q, id, sim_one(id), false))
        return;
    wait_cite(q, q->servers[id].first_election);
    wait_say(q, WAIT_OMISSION, "%s is a quorum by itself, but has not become leader%s",
             wait_name(q, id), wait_option(q, TRACE_OPTION_disk_latency, sim_one(id)));
    wait_blame(q, sim_one(id), WAIT_REPORTS_HELD, WAIT_DISK_SLOW);
}

/* Candidates with the same result share a sentence. */
static void explain_candidates(inquiry *q, sim_set candidates)
{
    const char *results[SIM_NODES_MAX + 1] = {0};
    for (sim_id id = 0; (id = sim_next(candidates, id));)
        results[id] = election_result(q, id);
    q->draft.events_n = 0;
    for (sim_id first; (first = sim_next(candidates, 0));) {
        sim_set alike = 0;
        uint64_t elections = 0;
        for (sim_id id = 0; (id = sim_next(candidates, id));)
            if (strcmp(trace_or_empty(results[id]), trace_or_empty(results[first])) == 0) {
                alike |= sim_one(id);
                elections += q->servers[id].elections;
                wait_cite(q, q->servers[id].election);
            }
        const char *result = election_result(q, first); /* again, for its events */
        wait_say(q, *result ? WAIT_SYMPTOM : WAIT_SUBJECT, "%s started %s election%s%s%s",
                 wait_names(q, alike), wait_number(q, elections), sim_plural(elections),
                 *result ? ": " : "", result);
        for (sim_id id = 0; (id = sim_next(alike, id));)
            say_sole_candidate(q, id);
        candidates &= ~alike;
    }
}

static sim_id most_up_to_date(const inquiry *q, sim_set set)
{
    sim_id best = sim_next(set, 0);
    for (sim_id id = best; (id = sim_next(set, id));)
        if (wait_log_is_ahead(wait_node(q, id)->last, wait_node(q, best)->last))
            best = id;
    return best;
}

/* Whether too few of the voters that it reaches would accept its log. */
static bool is_too_far_behind(inquiry *q, sim_id id)
{
    sim_set willing = wait_reachable(q, id, q->all, true);
    for (sim_id peer = 0; (peer = sim_next(willing, peer));)
        if (wait_log_is_ahead(wait_node(q, peer)->last, wait_node(q, id)->last))
            willing &= ~sim_one(peer);
    return lacking_quorum(q, id, willing, false);
}

/* Another timeout is no remedy for a candidate that has lost because of its log. */
static void suggest_timeout(inquiry *q, sim_id id)
{
    if (q->servers[id].elections && is_too_far_behind(q, id))
        wait_say(q, WAIT_DETAIL, "%s cannot win these votes until a leader has updated its log",
                 wait_name(q, id));
    else if (!q->suggests_timeout) { /* one is enough for all alternatives of an `or` */
        say_no_timer(q, "timeout", id);
        q->suggests_timeout = true;
    }
}

void wait_for_election(inquiry *q, sim_set candidates)
{
    const sim_id newest = most_up_to_date(q, wait_informed(q));
    const sim_set voters = wait_voters(q, newest),
                  lacking = lacking_quorum(q, newest, q->running, false);
    wait_blame(q, voters, WAIT_DOWN, WAIT_SILENT);
    if (lacking) {
        const sim_set left = lacking & q->running;
        wait_say(q, WAIT_DETAIL, "%s %s left to vote; %s",
                 left ? wait_format(q, "only %s", wait_names(q, left)) : "no node",
                 sim_count(left) > 1 ? "are" : "is", quorum_of(q, lacking, false));
        return;
    }
    sim_set able = 0, started = 0;
    candidates &= voters & q->running;
    for (sim_id id = 0; (id = sim_next(candidates, id));) {
        able |= wait_reaches_quorum(q, id) ? wait_reachable(q, id, sim_one(id), true) : 0;
        started |= q->servers[id].elections ? sim_one(id) : 0;
    }
    for (sim_id id = 0;
         (id = sim_next(able ? started | (q->timers_run ? candidates & ~able : 0) : candidates,
                        id));)
        if (!wait_blame(q, sim_one(id), WAIT_DISK_HELD, WAIT_DISK_HELD))
            wait_blame_paths(q, id, wait_voters(q, id), true);
    explain_instability(q);
    explain_candidates(q, able & started);
    uint32_t in_flight;
    trace_model_queue(q->model, &in_flight);
    if (q->leader && q->timers_run && !wait_reaches_quorum(q, q->leader))
        wait_say_content_followers(q, able & ~started & ~sim_one(q->leader));
    sim_set idle = able & ~(q->leader ? able : wait_say_idle_voters(q, able & ~started));
    if (idle && !(able & started) && !q->leader && q->step_downs < WAIT_UNSTABLE_STEP_DOWNS) {
        const uint64_t since = q->step_downs ? q->step_down->seq : q->changed;
        if (q->step_downs)
            wait_say_step_down(q, q->step_down);
        idle &= ~wait_say_busy_voters(q, idle, since);
        if (idle)
            wait_say_no_election(q, idle, since);
    }
    if (able && !q->timers_run && (!in_flight || !(able & started))) {
        suggest_timeout(q, most_up_to_date(q, able));
        q->explained |= !q->endless;
    }
}

static void explain_no_leader(inquiry *q)
{
    wait_say(q, WAIT_SUBJECT, "no running node leads");
    wait_for_election(q, q->all);
}

/* A leader without a quorum blocks the cluster only if no other server replaces it. */
static void explain_no_successor(inquiry *q, sim_id leader)
{
    if (q->timers_run && leader == q->leader && !wait_reaches_quorum(q, leader) &&
        !lacking_quorum(q, leader, q->running & ~sim_one(leader), false))
        wait_for_election(q, q->all & ~sim_one(leader));
}

static void say_leader(inquiry *q, wait_rank rank)
{
    wait_cite(q, q->servers[q->leader].elected);
    wait_say(q, rank, "%s leads term %" PRIu64, wait_name(q, q->leader),
             wait_node(q, q->leader)->term);
}

/* The latest request up to e that made its server work toward the target, or NULL. */
static const trace_event *request_for(const inquiry *q, const trace_event *e, sim_id target,
                                      bool transfer)
{
    const sim_id id = e->node_id;
    for (uint64_t seq = e->seq; seq > wait_seq(q->servers[id].elected); seq--) {
        const trace_event *r = &q->t->events[seq - 1];
        if (r->kind == SIM_EVENT_REQUEST && r->node_id == id &&
            (trace_verb(wait_command_of(q, r)) == SIM_VERB_TRANSFER) == transfer &&
            sim_has(trace_request_targets(q->t, r, wait_voters(q, id)), target))
            return r;
    }
    return NULL;
}

/* A transfer or catch-up in progress. False: the leader reports none. */
static bool explain_administration(inquiry *q, sim_id leader)
{
    const wait_server *s = &q->servers[leader];
    const trace_event *e = s->transfer ? s->transfer : s->catch_up;
    if (!e)
        return false;
    const sim_id target = s->transfer ? e->delta->transferring : e->delta->catching_up;
    const trace_event *request = request_for(q, e, target, s->transfer != NULL);
    q->awaited = q->awaited ? q->awaited : request;
    wait_cite(q, e);
    const uint64_t lasted = q->now_us - e->at_us;
    const char *overdue =
        lasted < TRACE_STUCK_US
            ? ""
            : wait_format(q, "; %s has not given this up in %s", e->node, wait_time(q, lasted));
    if (s->transfer)
        wait_say(q, WAIT_SUBJECT, "%s is transferring leadership to %s%s", e->node,
                 wait_name(q, target), overdue);
    else
        wait_say(q, WAIT_SUBJECT, "%s must catch up first (round %u of %u)%s",
                 wait_name(q, target), e->delta->round, e->delta->rounds, overdue);
    if (q->servers[target].elections && wait_reachable(q, leader, sim_one(target), true))
        wait_for_election(q, sim_one(target));
    else if (!explain_calls(q, leader, sim_one(target), true, wait_seq(s->elected)) &&
             s->transfer && request && !q->t->foreign)
        wait_say_transfer_progress(q, request, target);
    return true;
}

void wait_for_leadership(inquiry *q, sim_id id)
{
    const wait_server *s = &q->servers[id];
    if (wait_blame(q, sim_one(id), WAIT_DOWN, WAIT_SILENT) ||
        (q->leader && q->servers[q->leader].transfer && explain_administration(q, q->leader)))
        return;
    if (!sim_has(wait_voters(q, most_up_to_date(q, wait_informed(q))), id)) {
        wait_say(q, WAIT_DETAIL, "%s is not a voter", wait_name(q, id));
        return;
    }
    if (q->leader)
        say_leader(q, WAIT_SUBJECT);
    if (s->deposed && !s->elections && q->step_downs < WAIT_UNSTABLE_STEP_DOWNS)
        wait_say_step_down(q, s->deposed);
    wait_for_election(q, sim_one(id));
    const wait_request failed = wait_failed_request(q);
    const bool was_tried =
        failed.attempt && trace_verb(wait_command_of(q, failed.attempt)) == SIM_VERB_TRANSFER &&
        trace_request_targets(q->t, failed.attempt, 0) == sim_one(id);
    if (was_tried && !q->awaited)
        q->awaited = failed.attempt;
    if (!q->leader || !q->timers_run || q->explained ||
        wait_id(q, wait_node(q, id)->leader) != q->leader)
        return;
    if (was_tried) {
        wait_say(q, WAIT_SUBJECT, "%s follows it and starts no election", wait_name(q, id));
        wait_say_failed_transfer(q, failed);
        if (!q->explained && !q->t->foreign && !wait_is_answered_at_once(failed))
            wait_say_transfer_progress(q, failed.attempt, id);
    } else {
        wait_say(q, WAIT_DETAIL, "%s follows it and starts no election", wait_name(q, id));
    }
}

/* False: the leader reaches a quorum. */
static bool explain_lost_quorum(inquiry *q, sim_id leader)
{
    if (wait_reaches_quorum(q, leader))
        return false;
    wait_blame_paths(q, leader, wait_voters(q, leader), true);
    const char *value = trace_model_setting(q->model, leader, TRACE_OPTION_check_quorum)->value;
    const char *setting = value ? wait_format(q, " (check_quorum is %s)", value) : "";
    wait_cite(q, q->servers[leader].elected);
    wait_say(q, WAIT_SUBJECT, "%s still leads, but reaches no quorum%s", wait_name(q, leader),
             setting);
    return true;
}

void wait_for_successor(inquiry *q)
{
    wait_for_election(q, q->all & ~sim_one(q->leader));
    if (q->has_content_followers) /* then only the leader can end the wait */
        explain_lost_quorum(q, q->leader);
}

void wait_for_step_down(inquiry *q, sim_id id)
{
    if (wait_blame(q, sim_one(id), WAIT_DOWN, WAIT_SILENT) || explain_administration(q, id))
        return;
    const bool alone = explain_lost_quorum(q, id);
    q->named |= alone; /* that it stays is the reason, whatever has cut it off */
    if (alone)
        wait_say_unheard_leader(q, id);
    if (id != q->leader)
        wait_for_contact(q, id);
    else if (!alone && q->timers_run)
        wait_say(q, WAIT_DETAIL, "%s has entered no higher term, and is connected to a quorum",
                 wait_name(q, id));
    else if (alone && !q->timers_run)
        say_no_timer(q, "heartbeat", id);
}

/* False: the server is a member, and the leader sends it entries. */
static bool explain_outsider(inquiry *q, sim_id id)
{
    const wait_server *leader = &q->servers[q->leader];
    if (id == q->leader || sim_has(wait_voters(q, q->leader) | leader->members.learners, id))
        return false;
    if (!leader->catch_up || !explain_administration(q, q->leader))
        wait_say(q, WAIT_DETAIL, "%s is not a member; the voters are %s", wait_name(q, id),
                 wait_names(q, wait_voters(q, q->leader)));
    return true;
}

void wait_for_contact(inquiry *q, sim_id id)
{
    if (wait_blame(q, sim_one(id), WAIT_DOWN, WAIT_SILENT))
        return;
    if (!q->leader) {
        explain_no_leader(q);
        return;
    }
    say_leader(q, WAIT_SUBJECT);
    if (!explain_outsider(q, id) &&
        !explain_calls(q, q->leader, sim_one(id), false,
                       wait_seq(q->servers[q->leader].elected)) &&
        !q->timers_run && wait_id(q, wait_node(q, id)->leader) != q->leader)
        say_no_timer(q, "heartbeat", q->leader);
}

/* ---- entries ---- */

static sim_entry_id entry_at(const inquiry *q, sim_id id, uint64_t index)
{
    sim_entry_id entry = {index, 0};
    trace_model_entry(q->model, id - 1U, index, &entry.term, NULL);
    return index == wait_node(q, id)->last.index ? wait_node(q, id)->last : entry;
}

static bool has_entry(const inquiry *q, sim_id id, sim_entry_id entry)
{
    const uint64_t term = entry_at(q, id, entry.index).term;
    return wait_node(q, id)->last.index >= entry.index &&
           (!term || !entry.term || term == entry.term);
}

/* The seq before the server's append of that index; 0: the trace has none. */
static uint64_t appended_at(inquiry *q, sim_id id, uint64_t index)
{
    for (uint64_t seq = wait_seq(q->servers[id].appended); seq > 0; seq--) {
        const trace_event *e = &q->t->events[seq - 1];
        if (e->kind == SIM_EVENT_APPEND && e->node_id == id && e->as->append.index <= index) {
            wait_cite(q, e);
            return seq - 1;
        }
    }
    return 0;
}

static void explain_writes(inquiry *q, sim_set writers)
{
    if (writers && !wait_blame(q, writers, WAIT_DISK_HELD, WAIT_DISK_SLOW))
        wait_say(q, WAIT_DETAIL, "%s %s still writing it%s", wait_names(q, writers),
                 wait_verb(writers, "is", "are"),
                 wait_option(q, TRACE_OPTION_disk_latency, writers));
}

/* A new voter should have caught up before it counts (thesis 4.2.1). */
static void say_empty_voters(inquiry *q, sim_id leader, sim_set voters)
{
    sim_set empty = 0;
    for (sim_id id = 0; !q->t->foreign && (id = sim_next(voters & q->running, id));)
        empty |= wait_node(q, id)->last.index ? 0 : sim_one(id);
    if (empty)
        wait_say(
            q, WAIT_SUBJECT, "%s already counts %s as %s", wait_name(q, leader),
            wait_names(q, empty),
            wait_verb(empty, "a voter, whose log is empty", "voters, whose logs are empty"));
}

/* The voters that a quorum needs and that could store the entry, but lack it. */
static sim_set missing_copies(const inquiry *q, sim_id leader, sim_set durable, sim_set writing)
{
    const sim_set heard = wait_reachable(q, leader, durable, false);
    const sim_set needed = lacking_quorum(q, leader, heard, true) & ~durable & ~writing;
    return wait_reaches_quorum(q, leader) ? wait_reachable(q, leader, needed, true) : 0;
}

static void explain_commit(inquiry *q, sim_id leader, uint64_t index)
{
    const trace_node *n = wait_node(q, leader);
    if (q->timers_run && n->commit < index) /* the later entries may be retries */
        index = n->commit + 1;
    while (index < n->last.index && entry_at(q, leader, index).term < n->term)
        index++; /* an older entry commits with the first of this term (thesis 3.6.2) */
    const sim_entry_id entry = entry_at(q, leader, index);
    const sim_set voters = wait_voters(q, leader);
    sim_set durable = 0, writing = 0;
    for (sim_id id = 0; (id = sim_next(voters, id));)
        if (has_entry(q, id, entry))
            *(q->t->without_disks || wait_node(q, id)->durable >= index ? &durable
                                                                        : &writing) |=
                sim_one(id);
    const sim_set lacking = lacking_quorum(q, leader, durable, true);
    const uint64_t since = appended_at(q, leader, index);
    if (!q->stuck_append && q->t->events[since].kind == SIM_EVENT_APPEND)
        q->stuck_append = &q->t->events[since];
    const char *stored = q->t->without_disks ? "stored" : "durable";
    bool others_have_it = false;
    for (sim_id id = 0; (id = sim_next(q->all & ~voters, id));)
        others_have_it |= has_entry(q, id, entry);
    if (lacking)
        wait_say(q, WAIT_SUBJECT, "%sentry %s is %s %s%s; %s",
                 others_have_it ? "among the voters, " : "", wait_entry(q, entry), stored,
                 durable ? "only on " : "on no node", wait_names(q, durable),
                 quorum_of(q, lacking, true));
    else
        wait_say(q, WAIT_SUBJECT, "entry %s is %s on %s, but %s has not committed it",
                 wait_entry(q, entry), stored, wait_names(q, durable), n->name);
    if (!lacking && entry.term && entry.term < n->term) {
        wait_say(q, WAIT_DETAIL,
                 "it can commit only with an entry of term %" PRIu64
                 ", and %s has appended none",
                 n->term, n->name);
        return;
    }
    if (index == q->servers[leader].config_index)
        say_empty_voters(q, leader, lacking);
    bool hindered = explain_calls(q, leader, lacking ? lacking : durable, true, since);
    const sim_set missing = missing_copies(q, leader, durable, writing);
    /* These could replace a holder that the leader does not hear. */
    const sim_set others =
        missing | (hindered ? wait_poorly_linked(q, leader, voters & ~durable) : 0);
    if (!lacking && others)
        explain_calls(q, leader, others, true, since);
    for (sim_id id = 0; (id = sim_next(missing, id));)
        wait_say_only_heartbeats(q, leader, id);
    /* Some engines commit nothing before the leader's own write is done. */
    hindered |= wait_blame(q, sim_one(leader), WAIT_DISK_HELD,
                           sim_has(writing, leader) ? WAIT_DISK_SLOW : WAIT_REPORTS_HELD);
    if (!lacking && !hindered)
        wait_say_acknowledgments(q, leader, durable, index, since);
    if (lacking || hindered) {
        wait_blame_paths(q, leader, voters, true);
        explain_writes(q, wait_reaches_quorum(q, leader) ? writing & q->running : 0);
    }
    if (leader != q->leader)
        say_leader(q, WAIT_DETAIL);
    if (!wait_reaches_quorum(q, leader))
        wait_say_unheard_leader(q, leader);
    explain_no_successor(q, leader);
}

static void explain_apply(inquiry *q, sim_id id)
{
    wait_cite(q, q->servers[id].committed);
    wait_say(q, WAIT_OMISSION, "entry %s is committed, but %s has not applied it",
             wait_entry(q, entry_at(q, id, wait_node(q, id)->applied + 1)), wait_name(q, id));
    if (!wait_blame(q, sim_one(id), WAIT_APP_FAILS, WAIT_APP_FAILS))
        wait_blame(q, sim_one(id), WAIT_DISK_HELD, WAIT_DISK_SLOW);
}

static void explain_catch_up(inquiry *q, sim_id id, sim_entry_id entry)
{
    const wait_server *s = &q->servers[id];
    const uint64_t since = appended_at(q, q->leader, entry.index);
    wait_say(q, WAIT_SUBJECT, "%s lacks entry %s of the leader %s", wait_name(q, id),
             wait_entry(q, entry), wait_name(q, q->leader));
    wait_blame(q, sim_one(id), WAIT_DISK_SLOW, WAIT_DISK_SLOW);
    q->lagging = id;
    if (explain_calls(q, q->leader, sim_one(id), true, since) ||
        wait_say_only_heartbeats(q, q->leader, id))
        return;
    const wait_call *latest = q->servers[q->leader].to[id].latest[WAIT_LOG];
    uint64_t repeats = 0;
    for (const wait_call *call = latest;
         call && call->request.send->seq > wait_seq(s->appended) &&
         call->request.send->seq > since;
         call = call->previous)
        repeats += call->reply.send != NULL;
    if (repeats >= REPEATS_MIN) {
        wait_cite(q, latest->request.send);
        wait_say(q, WAIT_SYMPTOM,
                 "%s has answered %s messages without getting it; the last was %s",
                 wait_name(q, id), wait_number(q, repeats),
                 trace_envelope_of(latest->request.send)->type);
    } else if (!q->timers_run) {
        say_no_timer(q, "heartbeat", q->leader);
    } else if (wait_seq(s->appended) > q->changed) {
        wait_cite(q, s->appended);
        wait_say(q, WAIT_SYMPTOM, "%s is still catching up: it appended %s in the last %s",
                 wait_name(q, id), wait_entry(q, wait_node(q, id)->last),
                 wait_time(q, q->now_us - s->appended->at_us));
    }
}

static void explain_missing_entry(inquiry *q, sim_id id, uint64_t index)
{
    const wait_request open = wait_find_request(q, NULL);
    wait_blame_paths(q, q->leader, sim_one(id), false);
    if (open.attempt) {
        wait_for_request(q, open);
    } else if (explain_lost_quorum(q, q->leader) && q->timers_run) {
        explain_no_successor(q, q->leader);
    } else {
        wait_cite(q, q->servers[q->leader].appended);
        wait_say(q, WAIT_DETAIL,
                 "the leader %s has no entry %" PRIu64 ", and no request is open",
                 wait_name(q, q->leader), index);
    }
}

void wait_for_entry(inquiry *q, sim_id id, uint32_t stage, uint64_t index)
{
    const trace_node *n = wait_node(q, id);
    if (wait_blame(q, sim_one(id), WAIT_DOWN, WAIT_SILENT))
        return;
    if (stage == SIM_STATE_APPLIED && n->applied < n->commit) {
        explain_apply(q, id);
        return;
    }
    if (stage == SIM_STATE_DURABLE && n->last.index >= index) {
        wait_say(q, WAIT_SUBJECT, "entry %s is not durable on %s",
                 wait_entry(q, entry_at(q, id, index)), n->name);
        explain_writes(q, sim_one(id));
        return;
    }
    if (!q->leader) {
        explain_no_leader(q);
        return;
    }
    if (explain_outsider(q, id))
        return;
    const trace_node *leader = wait_node(q, q->leader);
    const sim_entry_id entry = entry_at(q, q->leader, index ? index : leader->last.index);
    const bool needs_commit = stage & (SIM_STATE_COMMIT | SIM_STATE_APPLIED);
    if (entry.index > leader->last.index) {
        explain_missing_entry(q, id, index);
    } else if (needs_commit && leader->commit < entry.index) {
        explain_commit(q, q->leader, entry.index);
    } else if (!has_entry(q, id, entry)) {
        explain_catch_up(q, id, entry);
    } else if (needs_commit && n->commit < entry.index) {
        const trace_event *commit = q->servers[q->leader].committed;
        const char *restart = wait_forgetful_restart(q, id, entry.index);
        wait_cite(q, commit);
        wait_say(q, WAIT_SUBJECT, "%s has not learned%s that %s committed entry %s%s", n->name,
                 *restart ? " again" : "", leader->name, wait_entry(q, entry), restart);
        if (!explain_calls(q, q->leader, sim_one(id), true, wait_seq(commit)) && !q->timers_run)
            say_no_timer(q, "heartbeat", q->leader);
    } else {
        return;
    }
    if (stage == SIM_STATE_APPLIED)
        wait_blame(q, sim_one(id), WAIT_APP_FAILS, WAIT_APP_FAILS);
    explain_instability(q);
    if (!q->timers_run || wait_reachable(q, q->leader, sim_one(id), false))
        return;
    /* The server would take over if it could, or hear another leader. */
    wait_blame_paths(q, id, wait_voters(q, id), true);
}

/* ---- requests ---- */

static void explain_moving_target(inquiry *q, wait_request r, sim_set targets)
{
    uint64_t appended = 0;
    for (const trace_event *e = r.attempt; e < r.response; e++)
        if (e->kind == SIM_EVENT_APPEND && e->node_id == r.attempt->node_id)
            appended += e->as->append.n;
    if (appended >= REPEATS_MIN)
        wait_say(q, WAIT_DETAIL,
                 "%s appended %" PRIu64 " more entries while %s had to catch up",
                 r.attempt->node, appended, wait_names(q, targets));
}

/* arrival: the event that brought the read to the leader (thesis 6.4). */
static void explain_read(inquiry *q, sim_id id, wait_request r, const trace_event *arrival)
{
    const trace_node *n = wait_node(q, id);
    const sim_set confirmers = wait_confirmers(q, id, arrival->seq);
    if (n->last.term < n->term && !q->t->foreign) {
        wait_say(q, WAIT_DETAIL,
                 "a read needs a committed entry of term %" PRIu64 ", and %s has appended none",
                 n->term, n->name);
    } else if (r.response || lacking_quorum(q, id, confirmers, true)) {
        wait_say(q, WAIT_SUBJECT, "a quorum must confirm that %s still leads", n->name);
        explain_calls(q, id, wait_voters(q, id), false, r.response ? 0 : arrival->seq);
    } else if (confirmers == sim_one(id)) {
        wait_say(q, WAIT_OMISSION, "%s is a quorum by itself", n->name);
    } else {
        wait_say(q, WAIT_OMISSION,
                 "since the read arrived, a quorum (%s) has accepted %s as leader",
                 wait_names(q, confirmers), n->name);
    }
}

/* For a missing entry, wait_for_entry() would come back to the open read. */
static void explain_read_index(inquiry *q, sim_id id, uint64_t index)
{
    if (q->leader && wait_node(q, q->leader)->last.index < index)
        wait_say(q, WAIT_DETAIL, "the leader %s has no entry %" PRIu64, wait_name(q, q->leader),
                 index);
    else
        wait_for_entry(q, id, SIM_STATE_APPLIED, index);
}

/* The work that keeps a leader from answering, or from accepting more.  arrival: the event that
 * brought the request to this leader; NULL if it is not known to have it. */
static void explain_leader(inquiry *q, sim_id id, wait_request r, const trace_event *arrival)
{
    const trace_node *n = wait_node(q, id);
    const sim_set targets =
        trace_request_targets(q->t, r.attempt, wait_voters(q, r.attempt->node_id));
    if (!r.index && explain_administration(q, id))
        return;
    if (n->applied < n->commit && !(n->unknown & SIM_STATE_APPLIED)) {
        explain_apply(q, id);
        if (q->timers_run) /* another leader could answer */
            wait_blame_paths(q, id, wait_voters(q, id), true);
    } else if (n->commit < n->last.index && !(targets && r.response)) {
        explain_commit(
            q, id, r.index > n->commit && r.index <= n->last.index ? r.index : n->commit + 1);
    } else if (targets) {
        const bool hindered =
            explain_calls(q, id, targets, true, wait_seq(q->servers[id].elected));
        if (!hindered && !wait_blame(q, targets, WAIT_DISK_SLOW, WAIT_DISK_SLOW) && r.response)
            explain_moving_target(q, r, targets);
    } else if (r.attempt->as->request.linearizable && arrival) {
        explain_read(q, id, r, arrival);
    } else if (explain_lost_quorum(q, id)) {
        explain_no_successor(q, id);
    }
}

void wait_for_request(inquiry *q, wait_request r)
{
    const sim_id id = r.attempt->node_id;
    const char *name = wait_request_name(q, r.attempt);
    q->named_request = r.attempt;
    const char *answer = r.response ? trace_or_empty(r.response->as->request.answer) : "";
    wait_cite(q, r.response ? r.response : r.attempt);
    if (r.response) {
        const sim_status status = r.response->as->request.status;
        wait_say(q, WAIT_SUBJECT, "%s to %s returned '%.60s'", name, r.attempt->node,
                 wait_answer(r.response));
        q->explained |= *answer && strcmp(answer, "timeout") != 0 &&
                        (status == SIM_STATUS_FAILED || !q->timers_run);
    } else {
        wait_say(q, WAIT_SUBJECT, "%s waits on %s", name, r.attempt->node);
    }
    if (r.response && wait_explain_refusal(q, r))
        return;
    const bool stopped = wait_blame(q, sim_one(id), WAIT_DOWN, WAIT_SILENT);
    const bool leads = !stopped && wait_role_is(q, id, SIM_LEADER);
    const bool is_open = !r.response && !stopped && !q->t->foreign;
    const wait_read read = is_open && !leads && r.attempt->as->request.linearizable
                               ? wait_follow_read(q, r)
                               : (wait_read){.stage = WAIT_READ_UNKNOWN};
    if (read.stage == WAIT_READ_UNAPPLIED)
        explain_read_index(q, id, read.index);
    if (read.stage >= WAIT_READ_UNAPPLIED ||
        (read.stage == WAIT_READ_UNKNOWN && !stopped && wait_say_lost_message(q, r)))
        return;
    wait_say_failed_transfer(q, r);
    if (wait_seq(q->servers[id].deposed) > r.attempt->seq &&
        q->step_downs < WAIT_UNSTABLE_STEP_DOWNS)
        wait_say_step_down(q, q->servers[id].deposed);
    if (leads)
        explain_leader(q, id, r, wait_is_answered_at_once(r) ? NULL : r.attempt);
    else if (!stopped || q->timers_run)
        wait_for_contact(q, stopped && q->leader ? q->leader : id);
    if (!q->leader && stopped && q->timers_run)
        explain_no_leader(q);
    /* A client may retry a write elsewhere, but a read stays with a server that leads. */
    if (q->leader && q->leader != id &&
        (!leads || (q->timers_run && !r.attempt->as->request.linearizable)))
        explain_leader(q, q->leader, r,
                       read.arrival && read.arrival->node_id == q->leader ? read.arrival
                                                                          : NULL);
    explain_instability(q);
    if (is_open && leads && !q->explained && !q->servers[id].catch_up)
        wait_say_progress(q, r);
}
