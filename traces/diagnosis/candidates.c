/* candidates.c - finds a server that keeps standing for election and is refused, while the
 * others have a leader.
 *
 * Such a server disturbs nobody, so there is no change of leader to explain.  It may have been
 * removed, or may not hear the leader.  The other rules name that reason if the logs show it.
 */
#include "traces/diagnosis/investigation.h"

enum {
    /* A leader may wait for several timeouts before it retries a server that was down. */
    REFUSED_ELECTIONS_MIN = 4,
};

/* Whether another rule has named a cause for this server since the first election. */
static bool is_explained(const investigation *in, sim_id id, const trace_event *first)
{
    for (size_t i = in->found->n; i--;) {
        const trace_diagnosis *d = &in->found->at[i];
        if (d->cause && d->server == id && trace_last_evidence(d) >= first)
            return true;
    }
    return false;
}

static void end_series(investigation *in, sim_id id)
{
    const vain_elections v = in->servers[id].vain;
    in->servers[id].vain = (vain_elections){0};
    if (v.refused_under_leader < REFUSED_ELECTIONS_MIN || is_explained(in, id, v.first))
        return;
    diagnosis_add(
        in, (trace_diagnosis){
                TRACE_CAUSE_ENDLESS_CANDIDATE, .proven = v.is_proven, .server = id,
                .peer = v.led->leader,
                .reasoning = "{server} kept asking for votes in vain, and {peer} still led",
                .evidence = {v.first, v.latest, v.refusal, v.confirmation},
                .lasted_us = v.latest->at_us - v.first->at_us, .elections = v.elections,
                .refusals = v.refused});
}

static void count_election(investigation *in, sim_id id, const trace_event *e)
{
    vain_elections *v = &in->servers[id].vain;
    if (v->latest && e->at_us - v->latest->at_us > RELATED_US)
        end_series(in, id);
    if (!v->first)
        v->first = e;
    v->latest = e;
    v->elections++;
}

/* The candidate to whom this event denies a vote, or 0. */
static sim_id refused_candidate(const trace_event *e)
{
    if (trace_observes(e, SIM_OBSERVED_REFUSED))
        return e->as->text.peer;
    const trace_envelope *m = sim_event_is_message(e->kind) ? trace_envelope_of(e) : NULL;
    if (!m || !m->reply || m->answer != TRACE_NO)
        return 0;
    return m->rpc == TRACE_RPC_VOTE || m->rpc == TRACE_RPC_PRE_VOTE ? m->head.to : 0;
}

/* Without the candidate's log, the refusals that are apart in time stand for its elections. */
static void read_refusal(investigation *in, sim_id id, const trace_event *e)
{
    vain_elections *v = &in->servers[id].vain;
    if (!sim_has(in->logged, id) && (!v->latest || diagnosis_is_well_after(e, v->latest)))
        count_election(in, id, e);
    if (!v->latest)
        return;
    if (!v->refusal || v->refusal < v->latest) /* the first refusal in this election */
        v->refused++;
    v->refusal = e;
}

static bool shows_leader(const investigation *in, const trace_event *e)
{
    return in->in_office && trace_is_own(e) &&
           (e->node_id == in->led->leader ||
            (trace_observes(e, SIM_OBSERVED_LEADER) && e->as->text.peer == in->led->leader));
}

/* Whether this is the note of a refusal by a server that still follows. Without a leader, that
 * server would have timed out too. So the refusal suggests a leader, but does not prove it. */
static bool is_refusal_by_follower(const investigation *in, const trace_event *e)
{
    const watched_server *s = &in->servers[e->node_id];
    return in->in_office && trace_observes(e, SIM_OBSERVED_REFUSED) && !s->away.campaigns &&
           !s->moved_on && !sim_has(in->never_followed, e->node_id);
}

/* The event shows or suggests that the leader is still in office, so all refusals until now
 * count as under that leader. Only an event that shows it can make a proof. */
static void confirm_leader(investigation *in, const trace_event *e)
{
    for (sim_id id = 0; (id = sim_next(in->voters.named & ~sim_one(in->led->leader), id));) {
        vain_elections *v = &in->servers[id].vain;
        v->is_proven |= v->refused >= REFUSED_ELECTIONS_MIN && shows_leader(in, e) &&
                        (sim_has(in->logged, id) || sim_has(in->logged, in->led->leader));
        if (v->refused > v->refused_under_leader) {
            v->refused_under_leader = v->refused;
            v->confirmation = e;
            v->led = in->led;
        }
    }
}

static bool has_found_leader(const investigation *in, const trace_event *e)
{
    return trace_is_own(e) &&
           ((e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER) ||
            (trace_observes(e, SIM_OBSERVED_LEADER) && !sim_has(in->campaigning, e->node_id)));
}

/* A series belongs to one leadership, so all end when a leadership begins or ends. But the logs
 * may first name a leader during the very election that it makes fail. After a time without a
 * known leader, a series of a single election therefore goes on. */
static void follow_leadership(investigation *in)
{
    const trace_leadership *led = in->in_office ? in->led : NULL;
    if (led == in->candidates_led)
        return;
    for (sim_id id = 0; (id = sim_next(in->voters.named, id));) {
        const bool goes_on = !in->candidates_led && in->servers[id].vain.elections <= 1;
        if (!goes_on)
            end_series(in, id);
    }
    in->candidates_led = led;
}

void diagnosis_read_candidates(investigation *in, const trace_event *e)
{
    follow_leadership(in);
    if (has_found_leader(in, e))
        end_series(in, e->node_id);
    if (diagnosis_begins_election(e))
        count_election(in, e->node_id, e);
    if (refused_candidate(e))
        read_refusal(in, refused_candidate(e), e);
    if (shows_leader(in, e) || is_refusal_by_follower(in, e))
        confirm_leader(in, e);
}

void diagnosis_end_candidates(investigation *in)
{
    for (sim_id id = 0; (id = sim_next(in->voters.named, id));)
        end_series(in, id);
}
