/* logged.c - explains why the servers of an imported recording have no leader. Unless the logs
 * prove that for the cluster, it is only the view of those servers.
 *
 * A log omits most messages, so a missing line proves nothing. Each cause here is one that a
 * server has logged. Anything else is stated as an absence. */
#include "sim/quorum.h"
#include "traces/diagnosis/diagnoses.h"
#include "traces/model/server_logs/logged_obstacles.h"
#include "traces/model/server_logs/origin.h"
#include "traces/waiting/inquiry.h"

enum { DIAGNOSES_MAX = 2 };

typedef struct logged_server {
    const trace_event *seen;
    /* The rest is since it last had a leader. */
    const trace_event *since; /* the first event that shows it without one, or NULL */
    const trace_event *campaign, *without_leader;
    const trace_event *own_vote_only;
    uint64_t elections;
    sim_set asked, answered, refused; /* refused: in its present term */
    const trace_event *refusal;
} logged_server;

typedef struct outage {
    inquiry *q;
    const trace_leader_history *history;
    const trace_period *period; /* in which the logs end */
    trace_leadership last;      /* zero if the logs show no leader */
    sim_id candidate;           /* the running server that campaigned last, or 0 */
    sim_set waiting;            /* the servers whose last lines show no leader */
    logged_server servers[SIM_NODES_MAX + 1];
} outage;

static void read_vote_message(logged_server *s, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (m->rpc != TRACE_RPC_VOTE && m->rpc != TRACE_RPC_PRE_VOTE)
        return;
    if (e->kind == SIM_EVENT_SEND && !m->reply) {
        s->asked |= sim_one(m->head.to);
    } else if (e->kind == SIM_EVENT_DELIVER && m->reply) {
        const sim_set voter = sim_one(m->head.from);
        s->answered |= voter;
        if (m->answer == TRACE_NO) {
            s->refused |= voter;
            s->refusal = e;
        } else {
            s->refused &= ~voter;
        }
    }
}

/* A candidate also becomes a follower when it is refused. Otherwise it may have found a leader,
 * which most libraries do not log. */
static bool may_have_found_leader(const logged_server *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_NOTE)
        return e->delta->changed & SIM_STATE_LEADER && e->delta->leader;
    return e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_FOLLOWER && s->campaign &&
           wait_seq(s->refusal) < s->campaign->seq &&
           !(s->without_leader && s->without_leader->as->text.lasts);
}

/* A server names the leader that it has lost just after it begins to campaign.  If only such a
 * line shows the last leader, the lines shortly before it count too. */
static bool is_before_last_leader(const outage *o, const trace_event *e)
{
    const trace_event *began = o->last.began;
    if (e->seq >= wait_seq(began))
        return false;
    return !trace_observes(began, SIM_OBSERVED_HAD_LEADER) ||
           e->at_us + TRACE_PROMPT_US < began->at_us;
}

/* When the server may have found a leader, or is elected, what came before is forgotten. */
static void read_event(outage *o, const trace_event *e)
{
    logged_server *s = &o->servers[e->node_id];
    if (trace_witness(e) || e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_VIOLATION)
        return;
    s->seen = e;
    if (is_before_last_leader(o, e))
        return;
    if (may_have_found_leader(s, e))
        *s = (logged_server){.seen = e};
    if (trace_observes(e, SIM_OBSERVED_LOG_GREW)) /* only its latest campaign stays */
        *s = (logged_server){.seen = e,
                             .since = s->campaign,
                             .campaign = s->campaign,
                             .elections = s->campaign ? 1 : 0};
    if (e->kind == SIM_EVENT_TERM)
        s->refused = 0;
    if (trace_observes(e, SIM_OBSERVED_OWN_VOTE_ONLY))
        s->own_vote_only = e;
    if (sim_event_is_message(e->kind))
        read_vote_message(s, e);
    /* A line that names the lost leader is not replaced by one that does not. */
    if (trace_observes(e, SIM_OBSERVED_NO_LEADER) &&
        !(s->without_leader && s->without_leader->as->text.peer && !e->as->text.peer))
        s->without_leader = e;
    if (trace_campaigns(e)) { /* a successful pre-vote continues the same election */
        s->elections += !s->elections || e->as->role.from != SIM_PRE_CANDIDATE ||
                        e->as->role.to != SIM_CANDIDATE;
        s->campaign = e;
    }
    if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
        *s = (logged_server){.seen = e};
    if (!s->since && (s->campaign || s->without_leader || e == o->last.resigned))
        s->since = e;
}

static void say_campaign(const outage *o, sim_id id)
{
    inquiry *q = o->q;
    const logged_server *s = &o->servers[id];
    const uint32_t voters = id == o->candidate ? sim_count(o->history->voters) : 0;
    wait_say(q, WAIT_SUBJECT, "%s started %" PRIu64 " election%s without winning (%s%s)%s",
             wait_name(q, id), s->elections, sim_plural(s->elections),
             s->elections > 1 ? "the last at " : "", wait_place(q, s->campaign),
             voters ? wait_format(q, "; a quorum is %u of %u",
                                  sim_quorum_size(o->history->voters, /*half=*/false), voters)
                    : "");
}

static void say_answers(const outage *o)
{
    inquiry *q = o->q;
    const logged_server *s = &o->servers[o->candidate];
    const sim_set silent = s->asked & ~s->answered;
    if (s->own_vote_only)
        wait_say(q, WAIT_SUBJECT, "%s got only its own vote (%s)", wait_name(q, o->candidate),
                 wait_place(q, s->own_vote_only));
    if (s->refused)
        wait_say(q, WAIT_OBSTACLE, "%s refused to vote for %s (%s)", wait_names(q, s->refused),
                 wait_name(q, o->candidate), wait_place(q, s->refusal));
    if (!silent)
        return;
    const bool was_explained = q->explained;
    wait_say(q, WAIT_OBSTACLE, "%s logged no answer from %s up to its last Raft line (%s)",
             wait_name(q, o->candidate), wait_names(q, silent), wait_place(q, s->seen));
    /* After a single election that is no cause: the log may have ended before the answers. */
    if (s->elections <= 1)
        q->explained = was_explained;
}

static void say_stopped_servers(const outage *o)
{
    inquiry *q = o->q;
    const logged_server *candidate = &o->servers[o->candidate];
    for (sim_id id = 0;
         (id = sim_next(o->history->voters ? o->history->voters : q->all, id));) {
        const logged_server *s = &o->servers[id];
        const bool stopped = s->seen && s->seen->kind == SIM_EVENT_CRASH;
        if (stopped && sim_has(o->history->down, id))
            wait_say(q, WAIT_OBSTACLE, "%s is down (%s)", wait_name(q, id),
                     wait_place(q, s->seen));
        else if (stopped)
            wait_say(q, WAIT_DETAIL,
                     "the log of %s ends with a stop, but it may run again (%s)",
                     wait_name(q, id), wait_place(q, s->seen));
        else if (s->seen && candidate->elections > 1 && !s->campaign &&
                 s->seen->at_us + TRACE_STUCK_US < candidate->campaign->at_us &&
                 !sim_has(candidate->answered, id))
            wait_say(q, WAIT_DETAIL,
                     "%s logged none of the later elections; its Raft lines end earlier (%s)",
                     wait_name(q, id), wait_place(q, s->seen));
    }
}

static void say_obstacles(const outage *o)
{
    inquiry *q = o->q;
    uint64_t lost_us = o->period->from->at_us;
    for (sim_id id = 0; (id = sim_next(o->waiting, id));)
        lost_us = sim_min(lost_us, o->servers[id].since->at_us);
    const bool has_election = o->last.began && trace_was_elected(&o->last);
    const trace_obstacles obstacles = trace_present_obstacles(
        q->t, has_election ? o->last.began->seq : 0,
        lost_us > TRACE_LEAD_UP_US ? lost_us - TRACE_LEAD_UP_US : 0, q->seq);
    for (uint32_t i = 0; i < obstacles.n; i++) {
        const trace_event *e = obstacles.at[i];
        const bool is_about_stopped = trace_observes(e, SIM_OBSERVED_UNREACHABLE) &&
                                      e->as->text.peer &&
                                      wait_node(q, e->as->text.peer)->crashed;
        if (!is_about_stopped)
            wait_say(q, WAIT_DETAIL, "%s: %.*s (%s)", e->node,
                     SIM_SHORTENED(e->as->text.text, 300), wait_place(q, e));
    }
}

static void say_state(const outage *o)
{
    inquiry *q = o->q;
    const trace_event *note = NULL;
    const char *group = "";
    for (uint64_t seq = q->seq; q->t->header.groups && seq && !*group; seq--)
        if (q->t->events[seq - 1].kind == SIM_EVENT_SECTION)
            group = wait_format(q, "[%s] ", q->t->events[seq - 1].as->section.title);
    if (o->period->proven)
        wait_say(q, WAIT_SUBJECT, "%sA majority of the voters follows no leader (since %s)",
                 group, wait_place(q, o->period->from));
    else
        wait_say(
            q, WAIT_SUBJECT,
            "%sThis is only the view of %s: the logs do not show whether the cluster has a "
            "leader",
            group, wait_names(q, o->waiting));
    for (sim_id id = 0; (id = sim_next(o->waiting, id));)
        if (wait_seq(o->servers[id].without_leader) > wait_seq(note))
            note = o->servers[id].without_leader;
    if (note && note->as->text.peer && note->as->text.peer != note->node_id &&
        !o->period->proven)
        wait_say(q, WAIT_SUBJECT, "%s has no leader since it lost %s (%s)", note->node,
                 wait_name(q, note->as->text.peer), wait_place(q, note));
    else if (o->last.ended)
        wait_say(q, WAIT_SUBJECT, "the logs show no leader after %s (%s)",
                 wait_name(q, o->last.leader), wait_place(q, o->last.ended));
    else if (note)
        wait_say(q, WAIT_SUBJECT, "%s has no leader (%s)", note->node, wait_place(q, note));
}

/* Why the last leadership ended, why none has followed, and what is configured wrongly. */
static void say_diagnoses(const outage *o)
{
    inquiry *q = o->q;
    trace_diagnoses found = trace_diagnose(q->t, q->seq, o->history);
    uint32_t said = 0;
    for (size_t i = found.n; i && said < DIAGNOSES_MAX; i--) {
        const trace_diagnosis *d = &found.at[i - 1];
        const trace_event *e = trace_last_evidence(d);
        const bool applies = d->ended
                                 ? d->ended->began == o->last.began
                                 : e->seq >= wait_seq(o->last.began) ||
                                       e->at_us + TRACE_LEAD_UP_US >= o->period->from->at_us;
        if (!d->cause || !applies || e->section != o->period->from->section)
            continue;
        sim_text text = {0};
        trace_put_diagnosis(q->t, d, &text);
        wait_say(q, WAIT_OBSTACLE, "the logs %s that %s (%s)", d->proven ? "prove" : "suggest",
                 text.at, wait_place(q, e));
        sim_text_free(&text);
        said++;
    }
    trace_diagnoses_free(&found);
}

static void say_advice(const outage *o)
{
    inquiry *q = o->q;
    const sim_set lacking = o->history->lacking_logs, ended = o->history->ended_logs;
    const char *gain = o->period->proven ? "more" : "whether there is a leader";
    const bool explained = q->explained;
    if (lacking)
        wait_say(q, WAIT_DETAIL, "the %s of %s%s would show %s",
                 wait_verb(lacking, "log", "logs"), wait_names(q, lacking),
                 o->history->voters ? "" : ", and of any other voter,", gain);
    else if (ended && !o->period->proven)
        wait_say(q, WAIT_DETAIL, "later Raft lines of %s%s would show %s", wait_names(q, ended),
                 o->history->voters ? "" : ", and the logs of any other voter,", gain);
    else if (!o->period->proven)
        wait_say(q, WAIT_DETAIL, "%s would show %s",
                 o->history->voters ? "later lines" : "the logs of the other servers", gain);
    q->explained = explained; /* wait_say() has taken the advice for a cause */
}

/* False: no server's last lines show that it lacks a leader. */
static bool explain(outage *o)
{
    inquiry *q = o->q;
    for (uint64_t i = 0; i < q->seq; i++)
        if (q->t->events[i].node_id && q->t->events[i].section == o->period->from->section)
            read_event(o, &q->t->events[i]);
    for (sim_id id = 0; (id = sim_next(q->all, id));) {
        const logged_server *s = &o->servers[id];
        if (s->since)
            o->waiting |= sim_one(id);
        if (!wait_node(q, id)->crashed &&
            wait_seq(s->campaign) > wait_seq(o->servers[o->candidate].campaign))
            o->candidate = id;
    }
    if (!o->waiting && !o->period->proven)
        return false;
    say_state(o);
    for (sim_id id = 0; (id = sim_next(o->waiting, id));)
        if (id != o->candidate && o->servers[id].campaign && !wait_node(q, id)->crashed)
            say_campaign(o, id);
    if (o->candidate) {
        say_campaign(o, o->candidate);
        say_answers(o);
    }
    say_diagnoses(o);
    say_obstacles(o);
    say_stopped_servers(o);
    say_advice(o);
    return true;
}

/* The latest leadership of the section that lasts, or else the one that has ended last.  One
 * that a line shows only late does not count. */
static trace_leadership last_leadership(const trace_leader_history *history, uint32_t section)
{
    trace_leadership last = {0};
    for (size_t i = 0; i < history->leaderships_n; i++) {
        const trace_leadership *next = &history->leaderships[i];
        if (next->began->section != section || next->is_late)
            continue;
        if (!last.began || !next->ended || (last.ended && next->ended >= last.ended))
            last = *next;
    }
    return last;
}

bool wait_for_logged_leader(inquiry *q)
{
    const uint32_t section = q->seq ? q->now->section : 0;
    trace_leader_history history = trace_leader_history_of(q->t, q->seq);
    outage o = {q, &history, .period = trace_final_period(&history, section),
                .last = last_leadership(&history, section)};
    const bool waits = o.period && explain(&o);
    trace_leader_history_free(&history);
    return waits;
}
