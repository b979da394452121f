/* majorities.c - finds the elections that fail because their candidate reaches no majority.
 *
 * Such a candidate may be the only server that is cut off, and a healthy cluster logs nothing.
 * Its log alone therefore names no cause. That needs more: the missing servers stop or start
 * again, a majority fails in the same way, or the candidate had led until it lost its quorum.
 */
#include "traces/diagnosis/investigation.h"

#include <assert.h>

enum {
    ELECTIONS_AFTER_START = 3, /* the third begins when two have failed */
    LOOK_AHEAD_MAX = 256,      /* events of one server */
    OUTAGE_US = 1000000,       /* a shorter time between stops and a start is no outage */
    /* Servers never start at the same moment, so the first election needs longer to be overdue.
     */
    FIRST_ELECTION_US = 30 * 1000 * 1000,
};

static sim_set all_voters(const investigation *in)
{
    return in->voters.listed ? in->voters.listed | in->voters.active : in->voters.named;
}

static bool leaves_no_majority(const investigation *in, sim_set missing)
{
    return missing && !diagnosis_is_majority(in, all_voters(in) & ~missing);
}

static bool is_stuck(const investigation *in, sim_id id, const trace_event *now)
{
    const candidacy *c = &in->servers[id].elections;
    return c->failed && now->at_us - c->campaign->at_us <= RELATED_US;
}

static void offer(investigation *in, trace_diagnosis d, const trace_event *now)
{
    if (!in->led && now != in->end - 1 && now->at_us - in->first->at_us < FIRST_ELECTION_US)
        return;
    if (!in->gap.cause || d.proven > in->gap.proven)
        in->gap = d;
}

/* ---- servers that are down ---- */

static trace_diagnosis missing_servers(sim_set servers, bool proven, const char *reasoning)
{
    return (trace_diagnosis){TRACE_CAUSE_MAJORITY_DOWN, proven, sim_next(servers, 0),
                             .servers = servers, .reasoning = reasoning};
}

/* The servers that have stopped, or whose log is silent from this election until a start. */
static sim_set down_during(const investigation *in, const candidacy *c, const trace_event *now)
{
    sim_set down = 0;
    for (sim_id id = 0; (id = sim_next(all_voters(in) & in->logged, id));) {
        const watched_server *s = &in->servers[id];
        const bool restarts = s->next && s->next->kind == SIM_EVENT_RESTART;
        const trace_event *seen = s->missing && s->missing > s->last ? s->missing : s->last;
        const bool is_stopped =
            sim_has(in->stopped, id) && (restarts || now->at_us - seen->at_us <= RELATED_US) &&
            diagnosis_is_after(now, s->last, c ? TRACE_PROMPT_US : OUTAGE_US);
        const bool is_silent =
            c && restarts && sim_has(c->missed, id) && (!s->last || s->last < c->failed);
        down |= is_stopped || is_silent ? sim_one(id) : 0;
    }
    return down;
}

/* A healthy server may log nothing for days before it is restarted, while the candidate alone
 * is cut off. The candidate then goes on failing. Returns whether the start at `now` helps it,
 * and sets *is_unknown if its log ends or starts anew too early to tell. */
static bool is_helped_by_start(const investigation *in, const candidacy *c,
                               const trace_event *now, bool *is_unknown)
{
    int elections = 0;
    const trace_event *e = in->servers[c->campaign->node_id].next;
    for (int i = 0; e && e->kind != SIM_EVENT_RESTART && i < LOOK_AHEAD_MAX;
         i++, e = diagnosis_next_own(in, e)) {
        const bool is_reached =
            e->kind == SIM_EVENT_DELIVER
                ? trace_envelope_of(e)->head.from == now->node_id
                : trace_observes(e, SIM_OBSERVED_REACHABLE) && e->as->text.peer == now->node_id;
        if (is_reached || (e->kind == SIM_EVENT_ROLE && !trace_campaigns(e)))
            return true;
        if (diagnosis_begins_election(e) && ++elections == ELECTIONS_AFTER_START)
            return false;
    }
    *is_unknown = true;
    return true;
}

static const trace_event *first_election_without(const investigation *in, const candidacy *c,
                                                 sim_set down)
{
    for (sim_id id = 0; (id = sim_next(down, id));)
        if (in->servers[id].last > c->first_failed)
            return c->failed;
    return c->first_failed;
}

static void offer_down_servers(investigation *in, const candidacy *c, const trace_event *now)
{
    const sim_set down = down_during(in, c, now);
    const sim_set silent = down & ~in->stopped;
    assert(c || !silent);
    const bool were_refused = c && !(silent & ~in->servers[c->campaign->node_id].refusing);
    bool is_unknown = silent && !were_refused && now->kind != SIM_EVENT_RESTART;
    if (!leaves_no_majority(in, down) || (silent && !were_refused && !is_unknown &&
                                          !is_helped_by_start(in, c, now, &is_unknown)))
        return;
    trace_diagnosis d = missing_servers(
        down, voters_are_known(&in->voters) && !is_unknown,
        silent
            ? "an election got no answer from {servers}, and the next line of each is a start"
            : "{servers} had stopped");
    size_t n = 0;
    for (sim_id id = 0; n < TRACE_EVIDENCE_MAX - 1 && (id = sim_next(down, id));)
        d.evidence[n++] =
            sim_has(in->stopped, id) ? in->servers[id].last : in->servers[id].next;
    d.evidence[n] = c ? first_election_without(in, c, down) : NULL;
    offer(in, d, now);
}

static void look_for_down_servers(investigation *in, const trace_event *now)
{
    for (sim_id id = 0; (id = sim_next(in->campaigning, id));)
        if (is_stuck(in, id, now))
            offer_down_servers(in, &in->servers[id].elections, now);
    offer_down_servers(in, NULL, now);
}

/* ---- elections ---- */

static void cite_reports(const investigation *in, sim_set servers, trace_diagnosis *d)
{
    size_t n = 1;
    for (sim_id id = 0; n < TRACE_EVIDENCE_MAX && (id = sim_next(servers, id));)
        d->evidence[n++] = in->servers[id].missing;
}

/* The former leader is certainly running now, so a stall did not cost it its quorum. */
static void confirm_lost_quorum(investigation *in, sim_id id, const trace_event *now)
{
    watched_server *s = &in->servers[id];
    candidacy *c = &s->elections;
    const trace_diagnosis *old = &in->found->at[c->lost_quorum - 1];
    sim_set certain = s->unreachable;
    for (sim_id other = 0; (other = sim_next(c->missed, other));)
        certain |= in->servers[other].last && in->servers[other].next ? sim_one(other) : 0;
    if (old->proven || old->cause == TRACE_CAUSE_MAJORITY_DOWN ||
        !voters_are_known(&in->voters) || !leaves_no_majority(in, certain & c->missed))
        return;
    diagnosis_replace(
        in, c->lost_quorum,
        (trace_diagnosis){TRACE_CAUSE_CUT_OFF, true, id, .servers = c->missed,
                          .reasoning =
                              "{server} lost its quorum, and its next election did not "
                              "reach {servers} either",
                          .evidence = {old->ended->resigned, c->failed, now}});
}

/* The former leader's requests arrive, but it gets neither an answer nor a new leader's
 * entries. */
static void find_deaf_leader(investigation *in, sim_id id)
{
    const candidacy *c = &in->servers[id].elections;
    const trace_diagnosis *old = &in->found->at[c->lost_quorum - 1];
    if (old->proven || !c->unanswered || !c->heard || c->answered_by)
        return;
    diagnosis_replace(
        in, c->lost_quorum,
        (trace_diagnosis){TRACE_CAUSE_BROKEN_LINK, false, id, c->heard->node_id,
                          .reasoning =
                              "{server} lost its quorum and heard from nobody, although "
                              "{peer} received its requests",
                          .evidence = {old->ended->resigned, c->unanswered, c->heard}});
}

static void offer_failed_election(investigation *in, sim_id id, const trace_event *now)
{
    const watched_server *s = &in->servers[id];
    const candidacy *c = &s->elections;
    sim_set stuck = 0;
    bool all_complain = voters_are_known(&in->voters);
    for (sim_id other = 0; (other = sim_next(in->campaigning, other));) {
        const watched_server *o = &in->servers[other];
        stuck |= is_stuck(in, other, now) ? sim_one(other) : 0;
        all_complain &= !sim_has(stuck, other) ||
                        leaves_no_majority(in, o->unreachable & o->elections.missed);
    }
    trace_diagnosis d = {0};
    if (leaves_no_majority(in, s->refusing & c->missed)) {
        d = missing_servers(s->refusing & c->missed, false,
                            "an election failed, and connections to {servers} were refused");
        cite_reports(in, d.servers, &d);
    } else if (leaves_no_majority(in, stuck) && sim_count(stuck) > 1) {
        d = (trace_diagnosis){TRACE_CAUSE_CUT_OFF, all_complain, id, .servers = stuck,
                              .reasoning = "{servers} had lost the leader, and none of them "
                                           "reached a majority"};
        size_t n = 1;
        for (sim_id other = 0; n < TRACE_EVIDENCE_MAX && (other = sim_next(stuck, other));)
            d.evidence[n++] = in->servers[other].elections.failed;
    } else {
        return;
    }
    d.evidence[0] = c->failed;
    offer(in, d, now);
}

/* A server's next election ends its previous one. */
static void read_election(investigation *in, const trace_event *e)
{
    watched_server *s = &in->servers[e->node_id];
    candidacy *c = &s->elections;
    const sim_set missed = (c->asked | s->unreachable) & ~c->heard_by & ~c->answered_by;
    if (c->campaign) {
        c->failed = leaves_no_majority(in, missed) ? c->campaign : NULL;
        c->missed = missed & all_voters(in);
        c->failures = c->failed ? c->failures + 1 : 0;
        c->first_failed = c->failures > 1 ? c->first_failed : c->failed;
    }
    if (c->lost_quorum && c->failed)
        confirm_lost_quorum(in, e->node_id, e);
    else if (c->lost_quorum)
        find_deaf_leader(in, e->node_id);
    c->unanswered = c->answered_by ? NULL : c->heard;
    c->campaign = e;
    c->heard = NULL;
    c->asked = c->heard_by = c->answered_by = 0;
    if (c->failed)
        offer_failed_election(in, e->node_id, e);
}

static void read_contact(investigation *in, sim_id id, sim_id peer)
{
    in->servers[id].unreachable &= ~sim_one(peer);
    in->servers[id].refusing &= ~sim_one(peer);
}

static void read_message(investigation *in, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (!m->head.from || !m->head.to)
        return;
    candidacy *from = &in->servers[m->head.from].elections;
    if (e->kind == SIM_EVENT_SEND && trace_is_own(e) && diagnosis_is_vote_request(e))
        from->asked |= sim_one(m->head.to);
    if (e->kind != SIM_EVENT_DELIVER)
        return;
    read_contact(in, m->head.to, m->head.from);
    in->servers[m->head.to].elections.answered_by |= sim_one(m->head.from);
    if (diagnosis_is_vote_request(e)) {
        from->heard_by |= sim_one(m->head.to);
        from->heard = e;
    }
}

static void read_note(investigation *in, const trace_event *e)
{
    watched_server *s = &in->servers[e->node_id];
    const sim_id peer = e->as->text.peer;
    if (peer && trace_observes(e, SIM_OBSERVED_UNREACHABLE)) {
        s->unreachable |= sim_one(peer);
        s->refusing |= e->as->text.suggests == SIM_SIGN_DOWN ? sim_one(peer) : 0;
        if (e->as->text.suggests == SIM_SIGN_DOWN || !sim_has(s->refusing, peer))
            in->servers[peer].missing = e;
    } else if (peer && trace_observes(e, SIM_OBSERVED_REACHABLE)) {
        read_contact(in, e->node_id, peer);
    } else if (trace_observes(e, SIM_OBSERVED_LEADER) ||
               trace_observes(e, SIM_OBSERVED_LOG_GREW)) {
        s->elections = (candidacy){0};
        s->unreachable = s->refusing = 0;
    }
}

void diagnosis_read_majorities(investigation *in, const trace_event *e)
{
    watched_server *s = &in->servers[e->node_id];
    if (sim_event_is_message(e->kind))
        read_message(in, e);
    if (!trace_is_own(e))
        return;
    if (e->kind == SIM_EVENT_RESTART)
        look_for_down_servers(in, e);
    if (e->kind == SIM_EVENT_NOTE) {
        read_note(in, e);
    } else if (diagnosis_begins_election(e)) {
        read_election(in, e);
    } else if (e->kind == SIM_EVENT_RESTART ||
               (e->kind == SIM_EVENT_ROLE && !trace_campaigns(e) &&
                e->as->role.from != SIM_LEADER)) {
        /* Many libraries do not log that a peer answers again. */
        s->unreachable = s->refusing = 0;
        s->elections = (candidacy){0};
    }
}

void diagnosis_end_majorities(investigation *in)
{
    const trace_event *last = in->end - 1;
    if (!trace_final_period(in->history, last->section))
        return;
    if (in->campaigning)
        look_for_down_servers(in, last);
    for (sim_id id = 0; (id = sim_next(in->campaigning, id));) {
        const candidacy *c = &in->servers[id].elections;
        if (!is_stuck(in, id, last) || c->failures < 2 ||
            (in->led && in->led->began > c->first_failed))
            continue;
        trace_diagnosis d = {TRACE_CAUSE_CUT_OFF,
                             false,
                             id,
                             .servers = c->missed,
                             .reasoning = "its last elections got no answer from {servers}",
                             .evidence = {c->first_failed}};
        cite_reports(in, c->missed & in->servers[id].unreachable, &d);
        offer(in, d, last);
    }
}
