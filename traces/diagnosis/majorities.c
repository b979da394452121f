/* majorities.c - finds the elections that fail because their candidate reaches no majority.
 *
 * Such a candidate may be the only server that is cut off, and a healthy cluster logs nothing.
 * Its failed elections alone therefore prove no cause. That needs more: the missing servers
 * stop or start again, so many fail in the same way that the rest is no majority, or the
 * candidate had led until it lost its quorum.
 *
 * For example, n1 asks n2 and n3 for their votes, gets no answer, and campaigns again. If n2
 * and n3 have logged their stops, a majority is down. Such a finding is offered as the
 * investigation's `gap`: the reason why no leader follows the last one. */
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

/* Whether the server's last completed election reached no majority, and its latest campaign is
 * recent. */
static bool is_stuck(const investigation *in, sim_id id, const trace_event *now)
{
    const candidacy *c = &in->servers[id].elections;
    return c->failed && now->at_us - c->campaign->at_us <= RELATED_US;
}

/* The first diagnosis of a gap stays, unless a proof follows a mere suggestion. */
static void offer(investigation *in, trace_diagnosis d, const trace_event *now)
{
    const bool is_starting_up =
        !in->led && now != in->end - 1 && now->at_us - in->first->at_us < FIRST_ELECTION_US;
    if (is_starting_up)
        return;
    if (!in->gap.cause || (d.proven && !in->gap.proven))
        in->gap = d;
}

/* ---- servers that are down ---- */

/* The voters that logged their stop more than `at_least_us` ago. The restart may be in a file
 * that was not given. So a stop counts only if the log goes on with a start, or if the stop or
 * a report of the missing server is recent. */
static sim_set stopped_voters(const investigation *in, const trace_event *now,
                              uint64_t at_least_us)
{
    sim_set stopped = 0;
    for (sim_id id = 0; (id = sim_next(all_voters(in) & in->stopped, id));) {
        const watched_server *s = &in->servers[id];
        const trace_event *seen = s->missing && s->missing > s->last ? s->missing : s->last;
        if ((diagnosis_starts_next(s) || now->at_us - seen->at_us <= RELATED_US) &&
            diagnosis_is_after(now, s->last, at_least_us))
            stopped |= sim_one(id);
    }
    return stopped;
}

/* The voters that the failed election missed, and whose log is silent from then until a start.
 */
static sim_set silent_voters(const investigation *in, const candidacy *c)
{
    sim_set silent = 0;
    for (sim_id id = 0; (id = sim_next(all_voters(in) & in->logged & c->missed, id));) {
        const watched_server *s = &in->servers[id];
        if (diagnosis_starts_next(s) && (!s->last || s->last < c->failed))
            silent |= sim_one(id);
    }
    return silent;
}

typedef enum were_down { WERE_DOWN, MAY_HAVE_BEEN_DOWN, DID_NOT_MATTER } were_down;

/* Judges servers that logged no stop, but whose next line is a start. A healthy server may log
 * nothing for days before it is restarted, while the candidate alone is cut off. The candidate
 * then goes on failing after that start. */
static were_down judge_silence(const investigation *in, const candidacy *c, sim_set silent,
                               const trace_event *now)
{
    const watched_server *candidate = &in->servers[c->campaign->node_id];
    if (!(silent & ~candidate->refusing))
        return WERE_DOWN; /* each has refused the candidate's connection */
    if (now->kind != SIM_EVENT_RESTART)
        return MAY_HAVE_BEEN_DOWN; /* there is no start whose effect could tell */
    int elections = 0;
    const trace_event *e = candidate->next;
    for (int i = 0; e && e->kind != SIM_EVENT_RESTART && i < LOOK_AHEAD_MAX; i++) {
        const bool is_reached =
            e->kind == SIM_EVENT_DELIVER
                ? trace_envelope_of(e)->head.from == now->node_id
                : trace_observes(e, SIM_OBSERVED_REACHABLE) && e->as->text.peer == now->node_id;
        if (is_reached || (e->kind == SIM_EVENT_ROLE && !trace_campaigns(e)))
            return WERE_DOWN; /* the start has helped */
        if (diagnosis_begins_election(e))
            elections++;
        if (elections == ELECTIONS_AFTER_START)
            return DID_NOT_MATTER;
        e = diagnosis_next_own(in, e);
    }
    return MAY_HAVE_BEEN_DOWN; /* the lines that were read do not tell */
}

/* The first failed election of the series, unless one of the servers still logged after it.
 * Then the result is the latest failed election. */
static const trace_event *first_election_without(const investigation *in, const candidacy *c,
                                                 sim_set down)
{
    for (sim_id id = 0; (id = sim_next(down, id));)
        if (in->servers[id].last > c->first_failed)
            return c->failed;
    return c->first_failed;
}

/* Cites each server's stop, or else its next start, and the election, which may be NULL. */
static trace_diagnosis down_servers(const investigation *in, sim_set down,
                                    const trace_event *election)
{
    trace_diagnosis d = {TRACE_CAUSE_MAJORITY_DOWN, .proven = voters_are_known(&in->voters),
                         .server = sim_next(down, 0), .servers = down,
                         .reasoning = "{servers} had stopped"};
    if (down & ~in->stopped)
        d.reasoning =
            "an election got no answer from {servers}, and the next line of each is a start";
    size_t n = 0;
    for (sim_id id = 0; n < TRACE_EVIDENCE_MAX - 1 && (id = sim_next(down, id));)
        d.evidence[n++] =
            sim_has(in->stopped, id) ? in->servers[id].last : in->servers[id].next;
    d.evidence[n] = election;
    return d;
}

static void blame_election_on_down_servers(investigation *in, const candidacy *c,
                                           const trace_event *now)
{
    const sim_set down = stopped_voters(in, now, TRACE_PROMPT_US) | silent_voters(in, c);
    if (!leaves_no_majority(in, down))
        return;
    const sim_set without_stop = down & ~in->stopped;
    const were_down verdict =
        without_stop ? judge_silence(in, c, without_stop, now) : WERE_DOWN;
    if (verdict == DID_NOT_MATTER)
        return;
    trace_diagnosis d = down_servers(in, down, first_election_without(in, c, down));
    if (verdict == MAY_HAVE_BEEN_DOWN)
        d.proven = false;
    offer(in, d, now);
}

/* Called before a start, and when the logs end during a campaign. */
static void look_for_down_servers(investigation *in, const trace_event *now)
{
    for (sim_id id = 0; (id = sim_next(in->campaigning, id));)
        if (is_stuck(in, id, now))
            blame_election_on_down_servers(in, &in->servers[id].elections, now);
    /* Logged stops are an outage also if nobody is left to campaign. */
    const sim_set stopped = stopped_voters(in, now, OUTAGE_US);
    if (leaves_no_majority(in, stopped))
        offer(in, down_servers(in, stopped, /*election=*/NULL), now);
}

/* ---- elections ---- */

/* Cites a report that each server is missing. evidence[0] is left for the election. */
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
    /* The request certainly did not arrive if the candidate says so, or if the other server's
     * log covers this time. */
    sim_set certain = s->unreachable;
    for (sim_id other = 0; (other = sim_next(c->missed, other));)
        if (in->servers[other].last && in->servers[other].next)
            certain |= sim_one(other);
    if (old->proven || old->cause == TRACE_CAUSE_MAJORITY_DOWN ||
        !voters_are_known(&in->voters) || !leaves_no_majority(in, certain & c->missed))
        return;
    diagnosis_replace(
        in, c->lost_quorum,
        (trace_diagnosis){
            TRACE_CAUSE_CUT_OFF, .proven = true, .server = id, .servers = c->missed,
            .reasoning = "{server} lost its quorum, and its next election did not "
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
        (trace_diagnosis){
            TRACE_CAUSE_BROKEN_LINK, .proven = false, .server = id, .peer = c->heard->node_id,
            .reasoning = "{server} lost its quorum and heard from nobody, although "
                         "{peer} received its requests",
            .evidence = {old->ended->resigned, c->unanswered, c->heard}});
}

/* Offers a failed election as the gap in two cases. Refused connections suggest that a majority
 * is down. Or several servers are stuck, and the rest is no majority. That is proven if the
 * voters are known, and each stuck server has reported its failed connections. */
static void offer_failed_election(investigation *in, sim_id id, const trace_event *now)
{
    const watched_server *s = &in->servers[id];
    const candidacy *c = &s->elections;
    sim_set stuck = 0;
    bool all_complain = voters_are_known(&in->voters);
    for (sim_id other = 0; (other = sim_next(in->campaigning, other));) {
        const watched_server *o = &in->servers[other];
        if (!is_stuck(in, other, now))
            continue;
        stuck |= sim_one(other);
        if (!leaves_no_majority(in, o->unreachable & o->elections.missed))
            all_complain = false;
    }
    trace_diagnosis d = {0};
    const sim_set refusing = s->refusing & c->missed;
    if (leaves_no_majority(in, refusing)) {
        d = (trace_diagnosis){
            TRACE_CAUSE_MAJORITY_DOWN, .proven = false, .server = sim_next(refusing, 0),
            .servers = refusing,
            .reasoning = "an election failed, and connections to {servers} were refused"};
        cite_reports(in, d.servers, &d);
    } else if (leaves_no_majority(in, stuck) && sim_count(stuck) > 1) {
        d = (trace_diagnosis){TRACE_CAUSE_CUT_OFF, .proven = all_complain, .server = id,
                              .servers = stuck,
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
        if (c->failures <= 1)
            c->first_failed = c->failed;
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
        if (e->as->text.suggests == SIM_SIGN_DOWN)
            s->refusing |= sim_one(peer);
        /* A vaguer report does not replace this server's report of a refused connection. */
        if (e->as->text.suggests == SIM_SIGN_DOWN || !sim_has(s->refusing, peer))
            in->servers[peer].missing = e;
    } else if (peer && trace_observes(e, SIM_OBSERVED_REACHABLE)) {
        read_contact(in, e->node_id, peer);
    } else if (trace_observes(e, SIM_OBSERVED_LEADER) ||
               trace_observes(e, SIM_OBSERVED_LOG_GREW)) {
        /* It has had a leader, which ends its series of elections. */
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
    /* The weakest sign: a server's last two elections have failed, under no new leader. */
    for (sim_id id = 0; (id = sim_next(in->campaigning, id));) {
        const candidacy *c = &in->servers[id].elections;
        if (!is_stuck(in, id, last) || c->failures < 2 ||
            (in->led && in->led->began > c->first_failed))
            continue;
        trace_diagnosis d = {TRACE_CAUSE_CUT_OFF,
                             .proven = false,
                             .server = id,
                             .servers = c->missed,
                             .reasoning = "its last elections got no answer from {servers}",
                             .evidence = {c->first_failed}};
        cite_reports(in, c->missed & in->servers[id].unreachable, &d);
        offer(in, d, last);
    }
}
