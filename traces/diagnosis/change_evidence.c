/* change_evidence.c - collects what the logs show about the end of one leadership: which
 * followers left and which stayed, and what the leader itself logged around that time. */
#include "traces/diagnosis/change_evidence.h"

enum { MOMENT_US = 1000 };

/* A follower that has long been cut off is a bystander when the leader fails later, and others
 * leave too. This needs the leader's log. Long means more than two campaigns, of which none
 * promptly reached a follower, and the first did not reach the leader. */
static sim_set bystanders(const change *c)
{
    const investigation *in = c->in;
    sim_set cut_off = 0, others = 0;
    const bool has_failed = !c->resigned || c->resigned->kind == SIM_EVENT_RESTART ||
                            diagnosis_is_well_after(c->resigned, c->at);
    for (sim_id id = 0; (id = sim_next(in->logged & ~sim_one(c->leader), id));) {
        const absence *a = &in->servers[id].away;
        if (!a->first)
            continue;
        if (a->campaigns > 2 && !a->reached_others && !a->at_leader.first)
            cut_off |= sim_one(id);
        else
            others |= sim_one(id);
    }
    return has_failed && others && sim_has(in->logged, c->leader) ? cut_off : 0;
}

/* Whether a follower that does not campaign was running at the end, and stayed with the leader.
 * It may have entered the new term in the last moment. */
static bool is_loyal(const change *c, sim_id id)
{
    const watched_server *s = &c->in->servers[id];
    const trace_event *since = c->left ? c->left : c->at;
    if (!s->last || sim_has(c->in->stopped, id) || diagnosis_starts_next(s))
        return false;
    if (!s->next && diagnosis_is_well_after(c->at, s->last))
        return false; /* its log ends too early */
    return (!s->unsettled || s->unsettled < since) && !sim_has(c->in->never_followed, id) &&
           (!s->moved_on || !diagnosis_is_after(c->at, s->moved_on, ARRIVAL_US));
}

static void read_followers(change *c)
{
    const investigation *in = c->in;
    const sim_set followers = in->logged & ~sim_one(c->leader) & ~bystanders(c);
    for (sim_id id = 0; (id = sim_next(followers, id));) {
        const watched_server *s = &in->servers[id];
        const trace_event *left = s->away.first ? s->away.first : s->moved_on;
        if (left && (!c->left || left < c->left))
            c->left = left;
        if (!s->away.first)
            continue;
        c->absent |= sim_one(id);
        if (!c->first_absent || s->away.first < first_absence(c)->first)
            c->first_absent = id;
    }
    for (sim_id id = 0; (id = sim_next(followers & ~c->absent, id));)
        if (is_loyal(c, id))
            c->loyal |= sim_one(id);
}

static bool is_sign_of_stall(const trace_event *e)
{
    return trace_observes(e, SIM_OBSERVED_SLOW_DISK) ||
           (trace_observes(e, SIM_OBSERVED_PROBLEM) &&
            (e->as->text.suggests == SIM_SIGN_STALL || e->as->text.suggests == SIM_SIGN_DISK));
}

/* Whether a sign of a stall becomes the change's stall_note. The first case that applies wins.
 */
static bool is_better_stall_note(const change *c, const trace_event *e)
{
    const trace_event *known = c->stall_note;
    if (c->resigned && e >= c->resigned) {
        /* A slow write is logged when it is over, which may be long after the step-down. */
        if (!trace_observes(e, SIM_OBSERVED_SLOW_DISK) &&
            e->at_us - c->resigned->at_us > WAKING_US)
            return false;
        if (known && known > c->resigned)
            return false; /* that one is nearer to the step-down */
    }
    /* A recent line about the disk says more than a late heartbeat. */
    if (known && e->as->text.suggests == SIM_SIGN_STALL &&
        known->as->text.suggests != SIM_SIGN_STALL)
        return e->at_us - known->at_us > WAKING_US;
    return true;
}

static void read_leader_note(change *c, const trace_event *e)
{
    const bool leads = !c->resigned || e < c->resigned;
    if (is_sign_of_stall(e) && is_better_stall_note(c, e))
        c->stall_note = e;
    if (leads && trace_observes(e, SIM_OBSERVED_NO_QUORUM))
        c->no_quorum = e;
    if (leads && trace_observes(e, SIM_OBSERVED_TRANSFER))
        c->transfer = e;
    if (!c->resigned || !e->as->text.peer || !leads)
        return;
    if (trace_observes(e, SIM_OBSERVED_REACHABLE)) {
        c->missed &= ~sim_one(e->as->text.peer);
    } else if (trace_observes(e, SIM_OBSERVED_UNREACHABLE) &&
               diagnosis_is_after(c->resigned, e, ARRIVAL_US) &&
               c->resigned->at_us - e->at_us <= SIGN_US) {
        c->missed |= sim_one(e->as->text.peer);
        c->missing = e;
    }
}

/* Whether the leader reads two requests of one candidate together, although they may be from
 * different elections. Stamps of whole seconds cannot show that. */
static bool is_burst(const trace_event *previous, const trace_event *e)
{
    const bool has_fraction = e->origin->wall_us % 1000000 != 0;
    if (!previous || !has_fraction || e->at_us - previous->at_us > BURST_US)
        return false;
    const trace_envelope *old = trace_envelope_of(previous), *m = trace_envelope_of(e);
    if (m->term_unknown || old->term_unknown)
        return m->term_unknown && old->term_unknown;
    return m->head.term != old->head.term;
}

typedef struct latest_requests { /* of one candidate, at the leader */
    const trace_event *vote, *pre_vote;
} latest_requests;

static void read_leader_request(change *c, const trace_event *e, latest_requests *by_candidate)
{
    if (c->request && e->at_us - c->request->at_us <= MOMENT_US)
        c->has_read_several = true;
    /* Of those that it reads at once, one with an exact term shows best when it was sent. */
    if (!c->request || (!has_exact_term(c->request) && has_exact_term(e) &&
                        e->at_us - c->request->at_us <= BURST_US))
        c->request = e;
    const trace_envelope *m = trace_envelope_of(e);
    latest_requests *latest = &by_candidate[m->head.from];
    const trace_event **previous =
        m->rpc == TRACE_RPC_PRE_VOTE ? &latest->pre_vote : &latest->vote;
    if (is_burst(*previous, e))
        c->burst = e;
    *previous = e;
}

/* Where to begin in the leader's log, or NULL. */
static const trace_event *first_leader_event(const change *c)
{
    if (c->led->began->node_id == c->leader)
        return c->led->began;
    /* Another server's line shows the leadership first. */
    const trace_event *last = c->in->servers[c->leader].last;
    return last ? last : c->resigned;
}

/* Reads the leader's log to the end of its leadership, and a little further: a stalled server
 * logs the cause only when it wakes up. A start or a campaign begins another story. */
static void read_leader(change *c)
{
    latest_requests requests[SIM_NODES_MAX + 1] = {{0}};
    const trace_event *end = c->resigned ? c->resigned : c->at;
    int events_after_end = 0;
    for (const trace_event *e = first_leader_event(c); e; e = diagnosis_next_own(c->in, e)) {
        if (e > end) {
            events_after_end++;
            if (e->at_us - end->at_us > SIGN_US || events_after_end > LOOK_AHEAD_MAX ||
                e->kind == SIM_EVENT_RESTART || trace_campaigns(e))
                break;
        }
        if (!trace_is_own(e) || e < c->led->began)
            continue;
        if (c->left && e > c->left && !c->active)
            c->active = e;
        if (e->kind == SIM_EVENT_NOTE)
            read_leader_note(c, e);
        const bool is_during_change =
            (!c->left || e >= c->left) && !diagnosis_is_after(e, end, BURST_US);
        if (e->kind == SIM_EVENT_DELIVER && diagnosis_is_vote_request(e) && is_during_change)
            read_leader_request(c, e, requests);
    }
}

/* The arrival that caused the leader's step-down, or NULL. */
static const trace_event *deposing_message(const change *c)
{
    if (!c->resigned || !c->resigned->cause)
        return NULL;
    const trace_event *cause = &c->in->t->events[c->resigned->cause - 1];
    if (cause->kind != SIM_EVENT_DELIVER || !trace_sender(cause))
        return NULL;
    if (diagnosis_is_vote_request(cause) && trace_envelope_of(cause)->term_unknown)
        return NULL; /* it may merely have come in the same moment */
    return cause;
}

change diagnosis_collect_change(const investigation *in, const trace_event *at)
{
    const trace_leadership *l = in->led;
    change c = {.in = in,
                .led = l,
                .at = at,
                .leader = l->leader,
                .resigned = l->resigned && trace_is_own(l->resigned) ? l->resigned : NULL};
    read_followers(&c);
    read_leader(&c);
    c.deposed_by = deposing_message(&c);
    return c;
}
