/* absences.c - follows the servers that campaign while the present leader is in office, and who
 * receives their requests.
 *
 * A follower times out if it is cut off, if one link is broken, or if the leader has failed.
 * Its own log is the same in all three cases. Its requests tell them apart: nobody receives
 * them in the first case, servers that still hear the leader do in the second, and in the third
 * the receivers soon time out themselves. */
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

static bool has_joined(const investigation *in, sim_id id)
{
    const uint64_t term = in->servers[id].term;
    return !sim_has(in->never_followed, id) && !(term && term < in->led->term);
}

static void count_campaign(investigation *in, sim_id id, const trace_event *e)
{
    absence *a = &in->servers[id].away;
    if (a->latest && e->at_us - a->latest->at_us > RELATED_US)
        *a = (absence){0};
    a->first = a->first ? a->first : e;
    a->latest = e;
    a->campaigns++;
    bool is_alone = true, is_watched = false;
    for (sim_id other = 0; (other = sim_next(in->logged & ~sim_one(id), other));) {
        const watched_server *s = &in->servers[other];
        is_alone &= !has_left(in, other) && !s->moved_on;
        is_watched |= s->last && s->next && s->next->kind != SIM_EVENT_RESTART;
    }
    a->before_others += is_alone && is_watched && a->before_others + 1 == a->campaigns;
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
    s->away.was_new =
        !has_joined(in, e->node_id) ||
        (s->unsettled && s->unsettled->kind == SIM_EVENT_RESTART &&
         s->unsettled > in->led->began && e->at_us - s->unsettled->at_us <= RELATED_US);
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

static void read_request(investigation *in, const trace_event *e)
{
    const sim_id candidate = trace_envelope_of(e)->head.from, voter = e->node_id;
    absence *a = &in->servers[candidate].away;
    if (candidate == in->led->leader)
        return;
    if (!sim_has(in->logged, candidate) &&
        (!a->latest || diagnosis_is_after(e, a->latest, TRACE_PROMPT_US)))
        count_campaign(in, candidate, e);
    if (!a->latest || diagnosis_is_after(e, a->latest, TRACE_PROMPT_US) ||
        !is_of_latest_campaign(in, e, a))
        return;
    const bool is_later = a->campaigns > 1;
    a->reached_others |= voter != in->led->leader;
    a->is_stranger |= !a->at_leader[1] && !a->at_follower[1] && is_no_member(in, candidate);
    if (voter == in->led->leader) {
        if (!a->at_leader[is_later])
            a->at_leader[is_later] = e;
        a->answered |= !is_later && !trace_is_own(e); /* only the answer shows this arrival */
    } else if (has_left(in, voter) || in->servers[voter].moved_on) {
        return;
    } else if (!is_later) {
        a->first_receivers |= sim_one(voter);
        a->at_follower[0] = a->at_follower[0] ? a->at_follower[0] : e;
    } else if (sim_has(a->first_receivers, voter) && trace_is_own(e) && has_joined(in, voter)) {
        a->at_follower[1] = e;
        a->follower_campaign = a->campaigns;
        a->follower_confirms = names_leader(in, e);
    }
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

static bool returns_to_leader(const investigation *in, const trace_event *e)
{
    if (e->kind == SIM_EVENT_ROLE)
        return e->as->role.from == SIM_PRE_CANDIDATE && e->as->role.to == SIM_FOLLOWER &&
               !in->servers[e->node_id].moved_on;
    return trace_observes(e, SIM_OBSERVED_LEADER) && e->as->text.peer == in->led->leader &&
           !sim_has(in->campaigning, e->node_id) && !in->servers[e->node_id].moved_on;
}

void diagnosis_read_absences(investigation *in, const trace_event *e)
{
    const trace_leadership *l = in->led;
    watched_server *s = &in->servers[e->node_id];
    if (e->kind == SIM_EVENT_DELIVER)
        read_arrival(in, e);
    if (e->node_id == l->leader) {
        in->refused_connection = trace_is_own(e) ? NULL : in->refused_connection;
        in->is_alone &= e->kind != SIM_EVENT_CONFIG; /* that list decides */
        return;
    }
    in->is_alone &= !(trace_observes(e, SIM_OBSERVED_LEADER) && e->as->text.peer == l->leader);
    if (e->kind == SIM_EVENT_TERM && !s->moved_on &&
        (l->term ? e->delta->term > l->term
                 : e->as->term.from && e->delta->term > e->as->term.from))
        s->moved_on = e;
    if (!trace_is_own(e))
        return;
    if (s->away.first && !s->away.complaint && trace_observes_obstacle(e) &&
        !trace_observes(e, SIM_OBSERVED_REFUSED))
        s->away.complaint = e;
    if (trace_campaigns(e)) {
        read_campaign(in, e);
    } else if (e->kind == SIM_EVENT_RESTART || returns_to_leader(in, e)) {
        const trace_diagnosis link = diagnosis_of_link(in, e->node_id);
        if (link.proven || (link.cause && s->away.before_others == s->away.campaigns))
            diagnosis_add(in, link);
        s->away = (absence){0};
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
    if (a->is_stranger || (a->was_new && a->campaigns < NEWCOMER_CAMPAIGNS))
        return (trace_diagnosis){0};
    if (a->at_leader[0] && a->at_leader[1] && trace_is_own(a->at_leader[1]) && !a->answered) {
        d.proven = is_certain;
        d.reasoning = "{server} kept timing out, although {peer} was running and received its "
                      "requests";
        d.evidence[1] = a->at_leader[0];
        d.evidence[2] = a->at_leader[1];
    } else if (a->at_follower[0] && a->at_follower[1]) {
        d.proven =
            is_certain && a->follower_confirms && a->follower_campaign >= OUTLASTING_CAMPAIGN;
        d.reasoning =
            "{server} kept timing out, although it reached a server that still followed "
            "{peer}";
        d.evidence[1] = a->at_follower[0];
        d.evidence[2] = a->at_follower[1];
    } else {
        return (trace_diagnosis){0};
    }
    d.evidence[0] = a->first;
    return d;
}
