/* members.c - finds a broken member: one that has lost entries, was given a forced membership,
 * shares its address, or cannot be reached when the logs end. A cluster usually keeps its
 * leader through all of these, so none of them depends on a leadership. */
#include "traces/diagnosis/investigation.h"

#include <assert.h>

enum {
    ABSENT_US = 10 * 1000 * 1000, /* a planned restart can take this long */
    FIRST_TERM = 1,               /* some libraries enter it as they create a cluster */
    PAUSES_MIN = 2,               /* two reports may well be about two short absences */
};

/* Between two reports of one absence. */
#define PAUSE_US_MAX (UINT64_C(2) * 3600 * 1000 * 1000)

static const trace_diagnosis *diagnosis_at(const investigation *in, size_t place)
{
    assert(place <= in->found->n);
    return place ? &in->found->at[place - 1] : NULL;
}

/* Replaces the diagnosis at *place, or adds it and sets *place if that is 0. */
static void put_at(investigation *in, size_t *place, trace_diagnosis d)
{
    if (*place)
        diagnosis_replace(in, *place, d);
    else
        *place = diagnosis_add(in, d);
}

/* ---- lost entries ---- */

/* A server that stops over its loss is often restarted many times. That is one incident. */
static void report_loss(investigation *in, trace_diagnosis d)
{
    member_record *m = &in->servers[d.server].member;
    const trace_diagnosis *old = diagnosis_at(in, m->loss);
    if (old && old->proven)
        return;
    put_at(in, &m->loss, d);
}

static void read_complaint(investigation *in, const trace_event *e)
{
    const member_record *m = &in->servers[e->node_id].member;
    const trace_diagnosis *old = diagnosis_at(in, m->loss);
    /* A server without data may give itself its first entries before it notices the loss. */
    const bool started_empty =
        old && old->cause == TRACE_CAUSE_LOST_LOG && trace_last_evidence(old) >= m->start;
    const bool is_empty = started_empty || e->as->text.suggests == SIM_SIGN_LOST_LOG;
    report_loss(in,
                (trace_diagnosis){is_empty ? TRACE_CAUSE_LOST_LOG : TRACE_CAUSE_LOST_ENTRIES,
                                  .proven = true, .server = e->node_id,
                                  .reasoning = "{server} logged the loss itself",
                                  .evidence = {m->start, e}});
}

/* `e` is a start with a term, or gives the server's first term after a start. */
static void compare_terms(investigation *in, const trace_event *e)
{
    member_record *m = &in->servers[e->node_id].member;
    const uint64_t term = e->delta->term;
    /* A lower term is a loss only if the higher one was durable. Term 0 means that all data is
     * gone, so the higher term need not have been durable. */
    const trace_event *higher = term ? m->kept : m->entered;
    assert(m->start);
    if (!higher || higher->delta->term <= term || higher->delta->term <= FIRST_TERM)
        return;
    /* Only two starts prove it, because each has read its term from the disk. */
    const bool proven = e == m->start && higher->kind == SIM_EVENT_RESTART;
    report_loss(in, (trace_diagnosis){term ? TRACE_CAUSE_LOST_ENTRIES : TRACE_CAUSE_LOST_LOG,
                                      .proven = proven, .server = e->node_id,
                                      .reasoning =
                                          "{server} started in a lower term than it had before",
                                      .evidence = {higher, m->start, e}});
    m->kept = NULL;
}

/* A server may log a term just before it writes it to disk, and then be killed. The term is
 * durable if the server has started in it, has won it, or has gone on running for long. */
static void keep_durable_term(member_record *m, const trace_event *e)
{
    const bool wins = e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER;
    const bool is_higher = !m->kept || m->kept->delta->term < m->entered->delta->term;
    if (is_higher && (wins || diagnosis_is_after(e, m->entered, RELATED_US)))
        m->kept = m->entered;
}

/* Follows a server's terms, and compares the first one after each start with those before. */
static void read_term(investigation *in, const trace_event *e)
{
    member_record *m = &in->servers[e->node_id].member;
    if (e->kind == SIM_EVENT_RESTART) {
        m->start = e;
        if (e->delta->changed & SIM_STATE_TERM) {
            compare_terms(in, e);
            m->entered = m->kept = e;
        }
        return;
    }
    const bool has_term_since_start = m->entered && (!m->start || m->entered > m->start);
    if (has_term_since_start)
        keep_durable_term(m, e);
    if (e->kind != SIM_EVENT_TERM)
        return;
    if (m->start && !has_term_since_start)
        compare_terms(in, e);
    m->entered = e;
}

/* ---- a forced membership ---- */

/* A server may log it before its start, and more than once. So the first note makes the
 * diagnosis, and a start that soon follows is added as the second piece of evidence. */
static void read_forcing(investigation *in, const trace_event *e)
{
    member_record *m = &in->servers[e->node_id].member;
    const trace_diagnosis *old = diagnosis_at(in, m->forced);
    const bool is_same =
        old && !old->evidence[1] && !diagnosis_is_after(e, old->evidence[0], RELATED_US);
    if (e->kind == SIM_EVENT_RESTART && is_same) {
        trace_diagnosis d = *old;
        d.evidence[1] = e;
        diagnosis_replace(in, m->forced, d);
    } else if (e->kind == SIM_EVENT_NOTE && !is_same) {
        m->forced = diagnosis_add(
            in, (trace_diagnosis){TRACE_CAUSE_FORCED, .proven = true, .server = e->node_id,
                                  .reasoning = "{server} logged it", .evidence = {e}});
    }
}

size_t diagnosis_of_forced_successor(const investigation *in)
{
    assert(in->led && in->led->ended);
    const size_t place = in->successor ? in->servers[in->successor->leader].member.forced : 0;
    const trace_diagnosis *d = diagnosis_at(in, place);
    return d && !d->ended && d->evidence[0] > in->led->began && d->evidence[0] < in->led->ended
               ? place
               : 0;
}

/* ---- a shared address ---- */

/* The note is about two members, its node and its peer, and every list with both repeats it.
 * The peer's record holds the diagnosis, which cites the first and the latest note about that
 * pair. */
static void read_shared_address(investigation *in, const trace_event *e)
{
    const sim_id peer = e->as->text.peer;
    if (!peer)
        return;
    size_t *place = &in->servers[peer].member.shared;
    const trace_diagnosis *old = diagnosis_at(in, *place);
    const bool is_same_pair = old && old->server == e->node_id;
    if (!is_same_pair)
        *place = 0; /* another pair gets a diagnosis of its own */
    put_at(in, place,
           (trace_diagnosis){TRACE_CAUSE_SHARED_ADDRESS, .proven = true, .server = e->node_id,
                             .peer = peer, .servers = sim_one(e->node_id) | sim_one(peer),
                             .reasoning = "one list of members has both IDs with that address",
                             .evidence = {is_same_pair ? old->evidence[0] : NULL, e}});
}

/* ---- a member that cannot be reached ---- */

/* How long the peer has been missed: from the first report to the latest, or longer if a report
 * gives the time without contact. */
static uint64_t silence_us(const silence *s)
{
    const uint64_t seen_us = s->latest->at_us - s->first->at_us;
    const uint64_t logged_us = s->timed ? s->timed->as->text.for_us : 0;
    const uint64_t told_us = s->timed ? logged_us + s->latest->at_us - s->timed->at_us : 0;
    return told_us > seen_us ? told_us : seen_us;
}

/* A log that is filtered, sampled or throttled has only a few reports of a long absence. */
static bool is_sparse(const silence *s)
{
    return silence_us(s) < ABSENT_US && s->pauses >= PAUSES_MIN;
}

/* A campaigning server may be the one that is cut off, so its reports do not count. */
static void read_unreachable(investigation *in, const trace_event *e)
{
    silence *s = &in->silences[e->node_id][e->as->text.peer];
    if (sim_has(in->campaigning, e->node_id) || e->as->text.peer == e->node_id)
        return;
    const uint64_t pause_us = s->first ? e->at_us - s->latest->at_us : UINT64_MAX;
    if (pause_us > PAUSE_US_MAX)
        *s = (silence){.first = e, .earliest = e};
    else if (pause_us > RELATED_US)
        *s = (silence){.first = e,
                       .earliest = s->earliest,
                       .pauses = s->pauses + 1,
                       .longest_pause_us =
                           pause_us > s->longest_pause_us ? pause_us : s->longest_pause_us};
    s->latest = e;
    if (e->as->text.for_us)
        s->timed = e;
}

static void forget_reports_by(investigation *in, sim_id id)
{
    for (sim_id other = 0; (other = sim_next(in->voters.named, other));)
        in->silences[id][other] = (silence){0};
}

static void forget_reports_by_and_about(investigation *in, sim_id id)
{
    forget_reports_by(in, id);
    for (sim_id other = 0; (other = sim_next(in->voters.named, other));)
        in->silences[other][id] = (silence){0};
}

/* A server that the list lacks has been removed, or else it is a nonvoter whose absence further
 * reports will show. */
static void read_voters(investigation *in, const trace_event *e)
{
    const sim_set voters = e->as->config.now.voters;
    in->removed = (in->removed | in->last_list) & ~voters;
    in->last_list = voters;
    for (sim_id id = 0; (id = sim_next(in->voters.named & ~voters, id));)
        forget_reports_by_and_about(in, id);
}

static bool is_last_leader(const investigation *in, sim_id id)
{
    return in->led && in->led->leader == id &&
           (!in->led->ended || in->led->reason == TRACE_CLUSTER_ENDED);
}

/* Some libraries never log that a peer answers again. Their reports merely cease. The log of a
 * leader that nobody has replaced may have been fetched before the others. */
static sim_set missed_at_the_end(const investigation *in, sim_id reporter)
{
    const bool leads = is_last_leader(in, reporter);
    const trace_event *end = leads ? in->servers[reporter].last : in->end - 1;
    sim_set missed = 0;
    for (sim_id id = 0; (id = sim_next(in->voters.named & ~in->removed, id));) {
        const silence *s = &in->silences[reporter][id];
        if (!s->first || (silence_us(s) < ABSENT_US && !is_sparse(s)))
            continue;
        const uint64_t next_report_due_us =
            s->latest->at_us + (is_sparse(s) ? s->longest_pause_us : RELATED_US);
        if (end->at_us <= next_report_due_us)
            missed |= sim_one(id);
    }
    /* A nonvoter does not campaign when it is cut off. */
    const bool may_be_cut_off = !leads && sim_count(missed) > 1 &&
                                !diagnosis_is_majority(in, in->voters.named & ~missed);
    return may_be_cut_off ? 0 : missed;
}

void diagnosis_end_members(investigation *in)
{
    const silence *best[SIM_NODES_MAX + 1] = {0}; /* the leader's, or else the longest */
    for (sim_id reporter = 0; (reporter = sim_next(in->logged, reporter));) {
        const sim_set missed = missed_at_the_end(in, reporter);
        for (sim_id id = 0; (id = sim_next(missed, id));) {
            const silence *s = &in->silences[reporter][id];
            if (!best[id] || is_last_leader(in, reporter) ||
                (!is_last_leader(in, best[id]->first->node_id) &&
                 silence_us(s) > silence_us(best[id])))
                best[id] = s;
        }
    }
    for (sim_id id = 0; (id = sim_next(in->voters.named, id));) {
        const silence *s = best[id];
        if (s && is_sparse(s))
            diagnosis_add(
                in, (trace_diagnosis){TRACE_CAUSE_UNREACHABLE, .proven = false, .server = id,
                                      .peer = s->first->node_id,
                                      .reasoning = "{peer} failed to reach {server} again and "
                                                   "again, and logged no contact in between",
                                      .evidence = {s->earliest, s->latest},
                                      .lasted_us = s->latest->at_us - s->earliest->at_us});
        else if (s)
            diagnosis_add(
                in, (trace_diagnosis){TRACE_CAUSE_UNREACHABLE, .proven = true, .server = id,
                                      .peer = s->first->node_id,
                                      .reasoning = "{peer} kept failing to reach {server}",
                                      .evidence = {s->first, s->timed, s->latest},
                                      .lasted_us = silence_us(s)});
    }
    for (sim_id id = 0; (id = sim_next(in->voters.named, id));)
        forget_reports_by(in, id); /* the next cluster uses the same table */
}

/* ---- events ---- */

static void read_note(investigation *in, const trace_event *e)
{
    const sim_sign sign = (sim_sign)e->as->text.suggests;
    if (sign == SIM_SIGN_SHARED_ADDRESS)
        read_shared_address(in, e);
    else if (sign == SIM_SIGN_LOST_LOG || sign == SIM_SIGN_LOST_ENTRIES)
        read_complaint(in, e);
    else if (sign == SIM_SIGN_FORCED)
        read_forcing(in, e);
    else if (trace_observes(e, SIM_OBSERVED_UNREACHABLE) && e->as->text.peer)
        read_unreachable(in, e);
    else if (trace_observes(e, SIM_OBSERVED_REACHABLE) ||
             trace_observes(e, SIM_OBSERVED_LEADER))
        in->silences[e->node_id][e->as->text.peer] = (silence){0};
}

void diagnosis_read_members(investigation *in, const trace_event *e)
{
    assert(e->node_id);
    if (e->kind == SIM_EVENT_NOTE) {
        read_note(in, e);
    } else if (e->kind == SIM_EVENT_DELIVER) {
        in->silences[e->node_id][trace_envelope_of(e)->head.from] = (silence){0};
    } else if (e->kind == SIM_EVENT_CONFIG && e->as->config.now.voters) {
        read_voters(in, e);
    } else if (e->kind == SIM_EVENT_RESTART) {
        forget_reports_by_and_about(in, e->node_id);
        read_forcing(in, e);
    } else if (trace_campaigns(e)) {
        forget_reports_by(in, e->node_id);
    }
    if (trace_is_own(e))
        read_term(in, e);
}
