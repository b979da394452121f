/* diagnoses.c - finds out why the cluster of an imported recording changed its leader, or had
 * none. This file reads each cluster's events once, in order. It tracks the present leadership
 * and each server's own log, and passes the servers' events to the rules (see
 * investigation.h). */
#include "sim/base/memory.h"
#include "traces/diagnosis/investigation.h"

#include <assert.h>
#include <stdlib.h>

/* ---- leaderships ---- */

static void explain_end(investigation *in, const trace_event *at)
{
    const trace_diagnosis d = diagnosis_of_change(in, at);
    /* A forced server elects itself, whatever has become of the leader. */
    const size_t place_of_forcing = d.proven ? 0 : diagnosis_of_forced_successor(in);
    if (place_of_forcing)
        in->change = place_of_forcing;
    else
        in->change = diagnosis_add(in, d);
    in->found->at[in->change - 1].ended = in->led;
    /* The former leader's next elections may still prove why it lost its quorum. */
    watched_server *leader = &in->servers[in->led->leader];
    const bool logged_no_quorum =
        leader->last && trace_observes(leader->last, SIM_OBSERVED_NO_QUORUM);
    const bool awaits_proof = logged_no_quorum && !d.proven && !place_of_forcing;
    leader->elections.lost_quorum = awaits_proof ? in->change : 0; /* a place */
}

/* Closes the present leadership, once. If it lasts as long as the logs, there is no end to
 * explain, but a follower may still be cut off from it. */
static void judge_end(investigation *in, const trace_event *at)
{
    if (!in->in_office)
        return;
    assert(in->led);
    in->in_office = false;
    if (in->led->ended && in->led->reason != TRACE_CLUSTER_ENDED) {
        explain_end(in, at);
        return;
    }
    for (sim_id id = 0; (id = sim_next(in->logged, id));) {
        const trace_diagnosis link = diagnosis_of_link(in, id);
        if (link.proven)
            diagnosis_add(in, link);
    }
}

/* Whether the end of the leadership is a part of the gap: its cause is unknown, or the leader
 * only seems to have stopped, and is among the missing servers. */
static bool is_part_of_gap(const trace_diagnosis *change, const trace_diagnosis *gap)
{
    if (change->proven)
        return false;
    return !change->cause ||
           (change->cause == TRACE_CAUSE_STOP && sim_has(gap->servers, change->server));
}

/* Reports why no leader followed the last one. That may replace the diagnosis of the leader's
 * end, but a proven stop of the leader stays an incident of its own. */
static void add_gap(investigation *in)
{
    const trace_diagnosis *change = in->change ? &in->found->at[in->change - 1] : NULL;
    const trace_diagnosis gap = in->gap;
    in->gap = (trace_diagnosis){0};
    if (!gap.cause)
        return;
    if (change && is_part_of_gap(change, &gap)) {
        diagnosis_replace(in, in->change, gap);
    } else if (change && (change->cause == TRACE_CAUSE_CUT_OFF ||
                          change->cause == TRACE_CAUSE_MAJORITY_DOWN)) {
        /* Both say that a majority is missing, so only one is reported. The gap replaces the
         * change if it names servers that are down, unless only the change is proven. Otherwise
         * the gap is dropped. */
        if (gap.cause == TRACE_CAUSE_MAJORITY_DOWN && (gap.proven || !change->proven))
            diagnosis_replace(in, in->change, gap);
    } else {
        diagnosis_add(in, gap);
    }
}

/* The first leadership of this cluster from `l` on, or NULL. An excerpt can name an older
 * leader after a newer one. Such a leadership is skipped. */
static const trace_leadership *next_in_office(const investigation *in,
                                              const trace_leadership *l)
{
    const trace_leadership *end = in->history->leaderships + in->history->leaderships_n;
    while (l < end && l->is_late)
        l++;
    return l < end && l->began < in->end ? l : NULL;
}

/* Whether the leader seems to have needed no other vote: the logged quorum is 1, or no list of
 * voters has been read yet, and its win directly follows its own campaign. */
static bool won_alone(const investigation *in)
{
    const trace_event *won = in->led->began;
    if (in->voters.quorum == 1)
        return true;
    if (in->voters.list_read || won <= in->first)
        return false;
    const trace_event *before = won - 1;
    return before->node_id == in->led->leader && trace_campaigns(before);
}

static void begin_leadership(investigation *in, const trace_event *at)
{
    judge_end(in, at);
    add_gap(in);
    in->led = in->successor;
    in->successor = next_in_office(in, in->led + 1);
    in->in_office = true;
    in->change = 0;
    in->is_alone = won_alone(in);
    in->never_followed = in->campaigning | in->leading;
    in->refused_connection = in->timeout_now = NULL;
    for (sim_id id = 0; (id = sim_next(in->voters.named, id));) {
        in->servers[id].away = (absence){0};
        in->servers[id].moved_on = NULL;
    }
}

/* ---- events ---- */

/* For a role, a stop or a start. */
static void read_new_state(investigation *in, const trace_event *e)
{
    const sim_set own = sim_one(e->node_id);
    in->campaigning &= ~own;
    in->leading &= ~own;
    in->stopped &= ~own;
    if (trace_campaigns(e))
        in->campaigning |= own;
    else if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
        in->leading |= own;
    else if (e->kind == SIM_EVENT_CRASH)
        in->stopped |= own;
    in->never_followed &= in->campaigning | in->leading;
}

/* Updates what the server's own log has shown. The rules see the state before the event. */
static void read_own_event(investigation *in, const trace_event *e)
{
    watched_server *s = &in->servers[e->node_id];
    s->last = e;
    s->next = diagnosis_next_own(in, e);
    if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART)
        read_new_state(in, e);
    if (e->kind == SIM_EVENT_TIMER)
        s->timeout = e;
    if (e->delta->changed & SIM_STATE_TERM) {
        if (e->delta->term != s->term)
            s->raised = NULL;
        s->term = e->delta->term;
    }
    /* A pre-vote leaves the server in the term of its earlier campaign. */
    if (e->kind == SIM_EVENT_ROLE && e->as->role.to != SIM_PRE_CANDIDATE)
        s->raised = e->as->role.to == SIM_CANDIDATE ? e : NULL;
    /* After either line, the server may be in a term that it has not logged. 0 is unknown. */
    if (e->origin->term_unknown ||
        (trace_observes(e, SIM_OBSERVED_LEADER) && !e->as->text.term))
        s->term = 0;
    if (trace_campaigns(e) || e->kind == SIM_EVENT_RESTART)
        s->unsettled = e;
    if (e->kind == SIM_EVENT_DELIVER && diagnosis_is_vote_request(e)) {
        const trace_envelope *m = trace_envelope_of(e);
        if (m->rpc == TRACE_RPC_VOTE && !m->term_unknown &&
            trace_is_own(trace_send_of(in->t, e)))
            in->compared_clocks |= sim_one(m->head.from);
    }
}

static void survey_cluster(investigation *in)
{
    for (const trace_event *e = in->first; e < in->end; e++) {
        if (!trace_is_own(e))
            continue;
        if (!sim_has(in->logged, e->node_id))
            in->servers[e->node_id].next = e;
        in->logged |= sim_one(e->node_id);
        in->reports_losses |= trace_observes(e, SIM_OBSERVED_UNREACHABLE) ||
                              trace_observes(e, SIM_OBSERVED_REACHABLE) ||
                              trace_observes(e, SIM_OBSERVED_NO_QUORUM);
    }
}

/* The event at which the next leadership takes over, or NULL. */
static const trace_event *next_takeover(const investigation *in)
{
    return in->successor ? trace_leadership_place(in->t, in->successor) : NULL;
}

static void read_cluster(investigation *in)
{
    const trace_event *takeover = next_takeover(in);
    in->voters = voters_begin(in->t, in->first, in->end);
    survey_cluster(in);
    for (const trace_event *e = in->first; e < in->end; e++) {
        while (takeover && takeover <= e) {
            begin_leadership(in, e);
            takeover = next_takeover(in);
        }
        if (in->led && e == in->led->resigned)
            judge_end(in, e);
        if (!e->node_id || e->kind == SIM_EVENT_VIOLATION)
            continue;
        voters_read(&in->voters, e);
        if (in->in_office)
            diagnosis_read_absences(in, e);
        diagnosis_read_majorities(in, e);
        diagnosis_read_configuration(in, e);
        diagnosis_read_members(in, e);
        diagnosis_read_candidates(in, e);
        if (trace_is_own(e))
            read_own_event(in, e);
    }
    judge_end(in, in->end - 1);
    diagnosis_end_majorities(in);
    add_gap(in);
    diagnosis_end_candidates(in);
    diagnosis_end_members(in);
}

/* The rules ask what a server logs next, which may be thousands of events later. */
static uint32_t *link_own_events(const trace *t, uint64_t n)
{
    uint32_t *next_own = sim_alloc((size_t)(n + 1) * sizeof *next_own);
    uint32_t later[SIM_NODES_MAX + 1] = {0};
    assert(n < UINT32_MAX);
    for (uint32_t i = (uint32_t)n; i; i--) {
        const trace_event *e = &t->events[i - 1];
        next_own[i - 1] = later[e->node_id];
        if (e->kind == SIM_EVENT_SECTION)
            memset(later, 0, sizeof later);
        else if (trace_is_own(e))
            later[e->node_id] = i;
    }
    return next_own;
}

trace_diagnoses trace_diagnose(const trace *t, uint64_t seq,
                               const trace_leader_history *history)
{
    assert(t->imported && seq <= t->events_n);
    trace_diagnoses found = {0};
    uint32_t *next_own = link_own_events(t, seq);
    investigation *in = sim_alloc(sizeof *in);
    silence(*silences)[SIM_NODES_MAX + 1] =
        sim_alloc((t->header.nodes_n + 1) * sizeof *silences);
    size_t passed = 0; /* leaderships */
    for (uint64_t first = 0, end; first < seq; first = end) {
        end = first + 1; /* each cluster is one section of the recording */
        while (end < seq && t->events[end].kind != SIM_EVENT_SECTION)
            end++;
        *in = (investigation){
            t, history, &found, next_own, .first = t->events + first, .end = t->events + end};
        in->silences = silences;
        while (passed < history->leaderships_n &&
               history->leaderships[passed].began < in->first)
            passed++;
        if (passed < history->leaderships_n)
            in->successor = next_in_office(in, &history->leaderships[passed]);
        const size_t earlier = found.n;
        read_cluster(in);
        diagnosis_cite_first_failures(in, earlier);
    }
    free(silences);
    free(in);
    free(next_own);
    return found;
}

void trace_diagnoses_free(trace_diagnoses *diagnoses)
{
    free(diagnoses->at);
}
