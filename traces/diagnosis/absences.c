/* absences.c - follows the servers that campaign while the present leader is in office, and who
 * receives their requests.
 *
 * A follower times out if it is cut off, if one link is broken, or if the leader has failed.
 * Its own log is the same in all three cases. Its requests tell them apart: nobody receives
 * them in the first case, servers that still hear the leader do in the second, and in the third
 * the receivers soon time out themselves.
 *
 * For example, n3 campaigns three times while n1 leads. n2 receives the first and the third
 * request, and still follows n1. So n1 runs, and n3 can send, but n1's messages do not reach
 * it. */
#include "traces/diagnosis/investigation.h"

enum {
    /* A follower's timeout can be almost three times that of another. One that has not left by
     * the other's third campaign has therefore heard from the leader in between. */
    OUTLASTING_CAMPAIGN = 3,
    /* A leader may wait for several timeouts before it retries a server that was down. */
    NEWCOMER_CAMPAIGNS = 4,
};

static bool has_left(const investigation *in, sim_id id)
{
    return in->servers[id].away.campaigns && sim_has(in->logged, id);
}

/* Whether the server may have followed the present leader: no line shows the opposite. */
static bool has_joined(const investigation *in, sim_id id)
{
    const uint64_t term = in->servers[id].term;
    return !sim_has(in->never_followed, id) && !(term && term < in->led->term);
}

/* Whether no other server with a log has left the leader or moved on, and at least one would
 * have logged that: it is between two lines of its log, and is not down. */
static bool is_only_one_away(const investigation *in, sim_id id)
{
    bool other_runs = false;
    for (sim_id other = 0; (other = sim_next(in->logged & ~sim_one(id), other));) {
        const watched_server *s = &in->servers[other];
        if (has_left(in, other) || s->moved_on)
            return false;
        if (s->last && s->next && !diagnosis_starts_next(s))
            other_runs = true;
    }
    return other_runs;
}

/* Whether is_only_one_away() has held at each campaign of the absence so far. */
static bool has_campaigned_alone(const absence *a)
{
    return a->before_others == a->campaigns;
}

static void count_campaign(investigation *in, sim_id id, const trace_event *e)
{
    absence *a = &in->servers[id].away;
    if (a->latest && e->at_us - a->latest->at_us > RELATED_US)
        *a = (absence){0};
    if (!a->first)
        a->first = e;
    a->latest = e;
    if (has_campaigned_alone(a) && is_only_one_away(in, id))
        a->before_others++;
    a->campaigns++;
}

static void read_campaign(investigation *in, const trace_event *e)
{
    watched_server *s = &in->servers[e->node_id];
    if (diagnosis_begins_election(e) || !s->away.campaigns)
        count_campaign(in, e->node_id, e);
    s->away.raises_term |= e->as->role.to == SIM_CANDIDATE;
    if (s->away.first != e)
        return;
    s->away.timed_out = diagnosis_has_timed_out(in, e);
    const bool has_just_started = s->unsettled && s->unsettled->kind == SIM_EVENT_RESTART &&
                                  s->unsettled > in->led->began &&
                                  e->at_us - s->unsettled->at_us <= RELATED_US;
    s->away.was_new = has_just_started || !has_joined(in, e->node_id);
}

/* Whether the server that receives a request is in the leader's term, or names it in that line.
 */
static bool names_leader(const investigation *in, const trace_event *arrival)
{
    for (const trace_event *e = arrival;
         e < in->end && e->at_us == arrival->at_us &&
         strcmp(e->origin->source, arrival->origin->source) == 0;
         e++)
        if (trace_observes(e, SIM_OBSERVED_LEADER))
            return e->as->text.peer == in->led->leader;
    return in->led->term && in->servers[arrival->node_id].term == in->led->term;
}

/* A slow link can deliver the request of an earlier campaign just after the latest one. */
static bool is_of_latest_campaign(const investigation *in, const trace_event *arrival,
                                  const absence *a)
{
    const trace_event *send = trace_send_of(in->t, arrival);
    return !trace_is_own(send) || send > a->latest;
}

/* The latest list of voters lacks it, or the leader was a quorum by itself. */
static bool is_no_member(const investigation *in, sim_id id)
{
    const voter_evidence *v = &in->voters;
    return in->is_alone || (v->list_read && !sim_has(v->listed, id));
}

/* Keeps the first arrival of each kind: one is enough to show that the leader was in reach. */
static void read_request_at_leader(absence *a, const trace_event *arrival)
{
    if (a->campaigns > 1) {
        if (!a->at_leader.later)
            a->at_leader.later = arrival;
        return;
    }
    if (!a->at_leader.first)
        a->at_leader.first = arrival;
    if (!trace_is_own(arrival)) /* only the answer in the candidate's log shows it */
        a->answered = true;
}

/* A follower that receives the first request and a later one, and has still not left, suggests
 * that the leader was heard in between. */
static void read_request_at_follower(const investigation *in, absence *a,
                                     const trace_event *arrival)
{
    const sim_id voter = arrival->node_id;
    a->reached_others = true;
    if (has_left(in, voter) || in->servers[voter].moved_on)
        return;
    if (a->campaigns == 1) {
        a->first_receivers |= sim_one(voter);
        if (!a->at_follower.first)
            a->at_follower.first = arrival;
    } else if (sim_has(a->first_receivers, voter) && trace_is_own(arrival) &&
               has_joined(in, voter)) {
        a->at_follower.later = arrival;
        a->follower_campaign = a->campaigns;
        a->follower_confirms = names_leader(in, arrival);
    }
}

static bool arrives_promptly(const absence *a, const trace_event *arrival)
{
    return a->latest && !diagnosis_is_well_after(arrival, a->latest);
}

/* Only a prompt arrival counts, because only that shows a working link. */
static void read_request(investigation *in, const trace_event *arrival)
{
    const sim_id candidate = trace_envelope_of(arrival)->head.from;
    absence *a = &in->servers[candidate].away;
    if (candidate == in->led->leader)
        return;
    /* Without the candidate's log, arrivals that are apart in time stand for its campaigns. */
    if (!sim_has(in->logged, candidate) && !arrives_promptly(a, arrival))
        count_campaign(in, candidate, arrival);
    if (!arrives_promptly(a, arrival) || !is_of_latest_campaign(in, arrival, a))
        return;
    /* A later request that has arrived shows a broken link. A removal after that changes
     * nothing. */
    const bool link_is_shown = a->at_leader.later || a->at_follower.later;
    if (!link_is_shown && is_no_member(in, candidate))
        a->was_no_member = true;
    if (arrival->node_id == in->led->leader)
        read_request_at_leader(a, arrival);
    else
        read_request_at_follower(in, a, arrival);
}

static void read_arrival(investigation *in, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    absence *a = &in->servers[e->node_id].away;
    if (diagnosis_is_vote_request(e))
        read_request(in, e);
    else if (m->head.from == in->led->leader && m->reply)
        a->answered |= a->campaigns == 1;
    else if (m->head.from == in->led->leader && sim_is_request(m->kind, SIM_RPC_TIMEOUT_NOW))
        in->timeout_now = e;
}

/* Whether a server that has not moved on gives up its pre-vote, or names the leader while it
 * does not campaign. */
static bool returns_to_leader(const investigation *in, const trace_event *e)
{
    if (e->kind == SIM_EVENT_ROLE)
        return e->as->role.from == SIM_PRE_CANDIDATE && e->as->role.to == SIM_FOLLOWER &&
               !in->servers[e->node_id].moved_on;
    return trace_observes(e, SIM_OBSERVED_LEADER) && e->as->text.peer == in->led->leader &&
           !sim_has(in->campaigning, e->node_id) && !in->servers[e->node_id].moved_on;
}

/* The server has returned or restarted. Its broken link is reported if it is proven, or if this
 * server was the only one away at each of its campaigns. */
static void end_absence(investigation *in, sim_id id)
{
    absence *a = &in->servers[id].away;
    const trace_diagnosis link = diagnosis_of_link(in, id);
    if (link.proven || (link.cause && has_campaigned_alone(a)))
        diagnosis_add(in, link);
    *a = (absence){0};
}

/* Whether the server enters a term above the leader's. If that is unknown, any rise from a
 * known term counts. */
static bool moves_on(const trace_leadership *l, const trace_event *e)
{
    if (e->kind != SIM_EVENT_TERM)
        return false;
    const uint64_t old_term = l->term ? l->term : e->as->term.from;
    return old_term && e->delta->term > old_term;
}

void diagnosis_read_absences(investigation *in, const trace_event *e)
{
    const trace_leadership *l = in->led;
    watched_server *s = &in->servers[e->node_id];
    if (e->kind == SIM_EVENT_DELIVER)
        read_arrival(in, e);
    if (e->node_id == l->leader) {
        if (trace_is_own(e)) /* it runs after all */
            in->refused_connection = NULL;
        if (e->kind == SIM_EVENT_CONFIG) /* from now on, that list says who is a member */
            in->is_alone = false;
        return;
    }
    if (trace_observes(e, SIM_OBSERVED_LEADER) && e->as->text.peer == l->leader)
        in->is_alone = false;
    if (!s->moved_on && moves_on(l, e))
        s->moved_on = e;
    if (!trace_is_own(e))
        return;
    if (s->away.first && !s->away.complaint && trace_observes_obstacle(e) &&
        !trace_observes(e, SIM_OBSERVED_REFUSED))
        s->away.complaint = e;
    if (trace_campaigns(e)) {
        read_campaign(in, e);
    } else if (e->kind == SIM_EVENT_RESTART || returns_to_leader(in, e)) {
        end_absence(in, e->node_id);
    } else if (trace_observes(e, SIM_OBSERVED_UNREACHABLE) && e->as->text.peer == l->leader &&
               e->as->text.suggests == SIM_SIGN_DOWN) {
        in->refused_connection = e;
    }
}

trace_diagnosis diagnosis_of_link(const investigation *in, sim_id id)
{
    const absence *a = &in->servers[id].away;
    /* Without its log, the first request that arrives need not be its first one. */
    const bool is_certain = sim_has(in->logged, id) && !a->was_new;
    trace_diagnosis d = {TRACE_CAUSE_BROKEN_LINK, .server = id, .peer = in->led->leader};
    if (a->was_no_member || (a->was_new && a->campaigns < NEWCOMER_CAMPAIGNS))
        return (trace_diagnosis){0}; /* the leader had no duty, or no time yet, to contact it */
    if (a->at_leader.first && a->at_leader.later && trace_is_own(a->at_leader.later) &&
        !a->answered) {
        d.proven = is_certain;
        d.reasoning = "{server} kept timing out, although {peer} was running and received its "
                      "requests";
        d.evidence[1] = a->at_leader.first;
        d.evidence[2] = a->at_leader.later;
    } else if (a->at_follower.first && a->at_follower.later) {
        d.proven =
            is_certain && a->follower_confirms && a->follower_campaign >= OUTLASTING_CAMPAIGN;
        d.reasoning =
            "{server} kept timing out, although it reached a server that still followed "
            "{peer}";
        d.evidence[1] = a->at_follower.first;
        d.evidence[2] = a->at_follower.later;
    } else {
        return (trace_diagnosis){0};
    }
    d.evidence[0] = a->first;
    return d;
}
