/* logged.c - explains why the servers of an imported recording have no leader.
 *
 * A log omits most messages, so a missing line proves nothing. Each cause here is one that a
 * server has logged. Anything else is stated as an absence. */
#include "sim/quorum.h"
#include "traces/leaderships.h"
#include "traces/origin.h"
#include "traces/typed_fields.h"
#include "traces/waiting/inquiry.h"

#include <stdlib.h>

enum {
    LEAD_UP_US = 60 * 1000 * 1000, /* an older complaint did not cause the leader's loss */
    COMPLAINTS_MAX = 5,
};

typedef struct logged_server {
    const trace_event *seen, *started, *campaign, *without_leader;
    uint64_t elections;
    sim_set asked, granted, refused; /* since the leader was lost */
    const trace_event *refusal;
    sim_set heard;                    /* on the way back: peers that it has reached since */
    sim_set told[SIM_OBSERVED_COUNT]; /* on the way back: peers already complained about */
} logged_server;

typedef struct outage {
    inquiry *q;
    trace_leadership last; /* zero if the logs show no leader */
    uint32_t section;      /* earlier sections are other clusters */
    sim_id candidate;      /* the running server that campaigned last, or 0 */
    sim_set voters;        /* 0: unknown */
    logged_server servers[SIM_NODES_MAX + 1];
} outage;

static void read_vote_message(logged_server *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (m->rpc != TRACE_RPC_VOTE && m->rpc != TRACE_RPC_PRE_VOTE)
        return;
    if (e->kind == SIM_EVENT_SEND && !m->reply) {
        s->asked |= sim_one(m->head.to);
    } else if (e->kind == SIM_EVENT_DELIVER && m->reply && m->answer) {
        const sim_set voter = sim_one(m->head.from);
        s->granted = m->answer == TRACE_YES ? s->granted | voter : s->granted & ~voter;
        s->refused = m->answer == TRACE_NO ? s->refused | voter : s->refused & ~voter;
        s->refusal = m->answer == TRACE_NO ? e : s->refusal;
    }
}

static void read_event(outage *o, const trace_event *e)
{
    logged_server *s = &o->servers[e->node_id];
    if (!trace_witness(e) && e->kind != SIM_EVENT_DROP)
        s->seen = e;
    if (e->kind == SIM_EVENT_RESTART)
        s->started = e;
    if (e->kind == SIM_EVENT_CONFIG)
        o->voters = e->as->config.now.voters;
    if (e->seq < wait_seq(o->last.ended) || trace_witness(e))
        return;
    if (sim_event_is_message(e->kind))
        read_vote_message(s, e);
    if (trace_observes(e, SIM_OBSERVED_NO_LEADER))
        s->without_leader = e;
    const bool campaigns = e->kind == SIM_EVENT_ROLE && (e->as->role.to == SIM_CANDIDATE ||
                                                         e->as->role.to == SIM_PRE_CANDIDATE);
    if (campaigns) { /* a successful pre-vote continues the same election */
        s->elections += !s->elections || e->as->role.from != SIM_PRE_CANDIDATE ||
                        e->as->role.to != SIM_CANDIDATE;
        s->campaign = e;
        o->candidate = wait_node(o->q, e->node_id)->crashed ? o->candidate : e->node_id;
    }
}

static void say_campaign(const outage *o)
{
    inquiry *q = o->q;
    const logged_server *s = &o->servers[o->candidate];
    const uint32_t voters = sim_count(o->voters);
    wait_say(q, WAIT_SUBJECT, "%s started %" PRIu64 " election%s without winning (%s%s)%s",
             wait_name(q, o->candidate), s->elections, sim_plural(s->elections),
             s->elections > 1 ? "the last at " : "", wait_place(q, s->campaign),
             voters ? wait_format(q, "; a quorum is %u of %u",
                                  sim_quorum_size(o->voters, false), voters)
                    : "");
}

static void say_answers(const outage *o)
{
    inquiry *q = o->q;
    const logged_server *s = &o->servers[o->candidate];
    const sim_set silent = s->asked & ~s->granted & ~s->refused;
    if (s->refused)
        wait_say(q, WAIT_OBSTACLE, "%s refused to vote for %s (%s)", wait_names(q, s->refused),
                 wait_name(q, o->candidate), wait_place(q, s->refusal));
    /* After a single election, the log may have ended before the answers were due. */
    const bool explained = q->explained || (silent && s->elections > 1);
    if (silent)
        wait_say(q, WAIT_OBSTACLE, "%s logged no answer from %s up to its last Raft line (%s)",
                 wait_name(q, o->candidate), wait_names(q, silent), wait_place(q, s->seen));
    q->explained = explained;
}

static void say_stopped_servers(const outage *o)
{
    inquiry *q = o->q;
    const logged_server *candidate = &o->servers[o->candidate];
    for (sim_id id = 0; (id = sim_next(o->voters ? o->voters : q->all, id));) {
        const logged_server *s = &o->servers[id];
        if (s->seen && s->seen->kind == SIM_EVENT_CRASH)
            wait_say(q, WAIT_OBSTACLE, "%s is down (%s)", wait_name(q, id),
                     wait_place(q, s->seen));
        else if (s->seen && candidate->elections > 1 && !s->campaign &&
                 s->seen->at_us + TRACE_STUCK_US < candidate->campaign->at_us &&
                 !sim_has(candidate->granted | candidate->refused, id))
            wait_say(q, WAIT_DETAIL,
                     "%s logged none of the later elections; its Raft lines end earlier (%s)",
                     wait_name(q, id), wait_place(q, s->seen));
    }
}

/* Called with the latest event first. */
static bool is_open_complaint(outage *o, const trace_event *e)
{
    logged_server *s = &o->servers[e->node_id];
    if (e->kind == SIM_EVENT_DELIVER && trace_envelope_of(e)->reply)
        s->heard |= sim_one(trace_envelope_of(e)->head.from);
    if (trace_observes(e, SIM_OBSERVED_REACHABLE))
        s->heard |= sim_one(e->as->text.peer);
    if (e->kind != SIM_EVENT_NOTE || e->as->text.observed < SIM_OBSERVED_UNREACHABLE ||
        !e->node_id || e->seq < wait_seq(s->started))
        return false;
    const sim_observation what = e->as->text.observed;
    const sim_id peer = e->as->text.peer ? e->as->text.peer : e->node_id;
    if (sim_has(s->told[what], peer))
        return false;
    s->told[what] |= sim_one(peer);
    if (what == SIM_OBSERVED_UNREACHABLE)
        return !sim_has(s->heard, peer) && e->seq > wait_seq(o->servers[peer].started) &&
               !wait_node(o->q, peer)->crashed && !wait_node(o->q, e->node_id)->crashed;
    return what != SIM_OBSERVED_REFUSED || e->seq >= wait_seq(o->last.ended);
}

static void say_complaints(outage *o)
{
    inquiry *q = o->q;
    const uint64_t lost_us = o->last.ended ? o->last.ended->at_us : 0;
    const trace_event *found[COMPLAINTS_MAX];
    uint32_t n = 0;
    sim_set unreachable = 0;
    for (uint64_t seq = q->seq; seq > wait_seq(o->last.began) && n < COMPLAINTS_MAX; seq--) {
        const trace_event *e = &q->t->events[seq - 1];
        if (e->at_us + LEAD_UP_US < lost_us || e->section != o->section)
            break;
        /* "cannot reach s1: connection refused" says more than a later "cannot reach s1". */
        for (uint32_t i = 0; i < n; i++)
            found[i] = trace_note_adds_error(e, found[i]) ? e : found[i];
        if (!is_open_complaint(o, e))
            continue;
        const sim_set peer =
            trace_observes(e, SIM_OBSERVED_UNREACHABLE) ? sim_one(e->as->text.peer) : 0;
        if (!(unreachable & peer))
            found[n++] = e;
        unreachable |= peer;
    }
    while (n--) {
        const trace_event *e = found[n];
        wait_say(q, WAIT_DETAIL, "%s: %.300s (%s)", e->node, e->as->text.text,
                 wait_place(q, e));
    }
}

/* False: the logs do not show that a leader is missing. */
static bool explain(outage *o)
{
    inquiry *q = o->q;
    const trace_event *without_leader = NULL;
    for (uint64_t i = 0; i < q->seq; i++)
        if (q->t->events[i].node_id && q->t->events[i].section == o->section)
            read_event(o, &q->t->events[i]);
    for (sim_id id = 0; (id = sim_next(q->all, id));)
        if (wait_seq(o->servers[id].without_leader) > wait_seq(without_leader))
            without_leader = o->servers[id].without_leader;
    if (o->last.ended)
        wait_say(q, WAIT_SUBJECT, "the logs show no leader after %s (%s)",
                 wait_name(q, o->last.leader), wait_place(q, o->last.ended));
    else if (without_leader && without_leader->as->text.peer &&
             without_leader->as->text.peer != without_leader->node_id)
        wait_say(q, WAIT_SUBJECT, "%s has no leader since it lost %s (%s)",
                 without_leader->node, wait_name(q, without_leader->as->text.peer),
                 wait_place(q, without_leader));
    else if (without_leader)
        wait_say(q, WAIT_SUBJECT, "%s has no leader (%s)", without_leader->node,
                 wait_place(q, without_leader));
    if (o->candidate) {
        say_campaign(o);
        say_answers(o);
    }
    say_complaints(o);
    say_stopped_servers(o);
    if (!q->sentences_n)
        return false;
    const sim_set missing = (o->voters ? o->voters : q->all) & ~q->t->logged;
    const bool explained = q->explained;
    if (missing)
        wait_say(q, WAIT_DETAIL, "the %s of %s would show more",
                 wait_verb(missing, "log", "logs"), wait_names(q, missing));
    q->explained = explained;
    return true;
}

bool wait_for_logged_leader(inquiry *q)
{
    outage o = {q, .voters = q->t->header.members ? q->t->members.voters : 0};
    o.section = q->seq ? q->t->events[q->seq - 1].section : 0;
    size_t n;
    trace_leadership *all = trace_leaderships_until(q->t, q->seq, &n);
    bool leads = false;
    for (size_t i = 0; i < n; i++) {
        leads |= !all[i].ended;
        if (all[i].began->section == o.section &&
            wait_seq(all[i].ended) > wait_seq(o.last.ended))
            o.last = all[i];
    }
    free(all);
    return !leads && explain(&o);
}
