/* stuck_recordings.c - decides whether a recording ends stuck, and explains that.
 *
 * A recording has no failed line, and may simply stop in the middle of its work.  So heuristics
 * decide, mostly by how long nothing has happened. */
#include "traces/model/server_logs/leader_history.h"
#include "traces/waiting/inquiry.h"

enum { ORDINARY_CAMPAIGNS_MAX = 2 }; /* of one node in a row */

static bool is_old(const inquiry *q, const trace_event *e)
{
    return e && q->now_us - e->at_us >= TRACE_STUCK_US;
}

/* Explains the election, if a node campaigns.  Returns whether it is stuck. */
static bool explain_election(inquiry *q)
{
    uint64_t most_campaigns = 0;
    bool has_lasted_long = false;
    for (sim_id id = 0; (id = sim_next(q->running, id));) {
        const trace_elector *node = wait_elector(q, id);
        most_campaigns = sim_max(most_campaigns, node->campaigns);
        has_lasted_long |= node->campaigns && is_old(q, node->campaign->first->began);
    }
    if (most_campaigns)
        wait_for_election(q, q->all);
    return most_campaigns > ORDINARY_CAMPAIGNS_MAX || has_lasted_long || q->blocked;
}

/* If the leader's latest commit is old: the first running member that lacks a committed entry,
 * and has long appended nothing.  Else 0. */
static sim_id stuck_follower(const inquiry *q)
{
    if (!is_old(q, q->servers[q->leader].latest[SIM_EVENT_COMMIT]))
        return 0;
    for (sim_id id = 0; (id = sim_next(wait_members_of_leader(q) & q->running, id));) {
        const trace_node *n = wait_node(q, id);
        const trace_event *appended = q->servers[id].latest[SIM_EVENT_APPEND];
        if (!(n->unknown & SIM_STATE_LAST) && n->last.index < wait_node(q, q->leader)->commit &&
            (!appended || is_old(q, appended)))
            return id;
    }
    return 0;
}

/* Whether at least half of the leader's voters campaign again and again. */
static bool is_leader_abandoned(const inquiry *q)
{
    const sim_set voters = wait_voters(q, q->leader);
    sim_set followers = voters & q->all;
    for (sim_id id = 0; (id = sim_next(voters & q->running, id));)
        if (wait_elector(q, id)->campaigns > ORDINARY_CAMPAIGNS_MAX && wait_campaigns(q, id))
            followers &= ~sim_one(id);
    return 2 * sim_count(followers) <= sim_count(voters);
}

/* Explains the first of these: an entry that is not committed, an old request, a follower that
 * is behind, an election in spite of the leader.  Returns whether that is stuck. */
static bool explain_work_of_leader(inquiry *q)
{
    const wait_server *server = &q->servers[q->leader];
    const trace_node *leader = wait_node(q, q->leader);
    const bool has_logs = q->t->has[SIM_EVENT_APPEND] && q->t->has[SIM_EVENT_COMMIT] &&
                          !(leader->unknown & (SIM_STATE_LAST | SIM_STATE_COMMIT));
    if (has_logs && leader->commit < leader->last.index) {
        wait_for_entry(q, q->leader, SIM_STATE_COMMIT, leader->commit + 1);
        return is_old(q, server->backlog) || !wait_reaches_quorum(q, q->leader);
    }
    const wait_request open = wait_find_request(q, NULL);
    if (!open.response && is_old(q, open.attempt) &&
        open.attempt->seq > wait_seq(server->latest[SIM_EVENT_COMMIT])) {
        wait_for_request(q, open);
        /* A missing response proves nothing in a recording that has none at all. */
        return q->blocked || q->t->has[SIM_EVENT_RESPONSE];
    }
    const sim_id follower = has_logs ? stuck_follower(q) : 0;
    if (follower) {
        wait_for_entry(q, follower, SIM_STATE_LAST, 0);
        return true;
    }
    if (!is_leader_abandoned(q))
        return false;
    return explain_election(q);
}

/* Of the periods without a known leader in which the logs end, the one to explain; or NULL.
 * The first proven one wins, then the last with a server that lacks a leader, then the
 * first. */
static const trace_period *worst_open_period(const trace *t,
                                             const trace_leader_history *history)
{
    const uint32_t last_section = t->events_n ? t->events[t->events_n - 1].section : 0;
    const trace_period *worst = NULL;
    for (size_t i = 0; i < history->periods_n; i++) {
        const trace_period *p = &history->periods[i];
        if (!p->open || (!t->header.groups && p->from->section != last_section))
            continue;
        if (p->proven)
            return p;
        if (!worst || p->without)
            worst = p;
    }
    return worst;
}

trace_log_end trace_why_logs_end(const trace *t, const trace_leader_history *known,
                                 trace_waiting *out)
{
    trace_leader_history history = known ? *known : trace_leader_history_of(t, t->events_n);
    const trace_period *period = worst_open_period(t, &history);
    trace_log_end end = TRACE_LOGS_QUIET;
    *out = (trace_waiting){0};
    if (period) {
        uint64_t section_end = period->until->seq;
        while (section_end < t->events_n && t->events[section_end].kind != SIM_EVENT_SECTION)
            section_end++;
        if (trace_why_waiting(t, section_end, out))
            end = period->proven ? TRACE_LOGS_STUCK : TRACE_LOGS_UNCLEAR;
    }
    if (!known)
        trace_leader_history_free(&history);
    return end;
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
    const bool is_stuck = q->leader ? explain_work_of_leader(q) : explain_election(q);
    return wait_conclude(q, is_stuck ? WAIT_WAITS : WAIT_NOTHING_WAITS, out);
}
