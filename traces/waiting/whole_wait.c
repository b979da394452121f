/* whole_wait.c - names what a server did, again and again, that a working one would not.
 *
 * The last moment of a stuck run shows only its newest retry.  An engine's bug shows in the
 * counts of the whole wait.  Each sentence here names the event since which it counts. */
#include "traces/model/repeats/cycles.h"
#include "traces/waiting/inquiry.h"

enum {
    OFTEN = 4, /* occurrences, below which chance or a slow reply may explain it */
    HINDERED_PERCENT_MAX = 100 / OFTEN, /* of the wait, in one stretch */
    LONG_US = 500 * 1000,               /* for a timer that never fires */
};

static const char *since(inquiry *q)
{
    wait_cover(q, q->now_us - q->counts->lasted_us, q->now_us);
    return wait_format(q, "since %s", wait_event(q, q->counts->since));
}

/* The running servers that nothing has kept from acting for long. */
static sim_set able_servers(const inquiry *q)
{
    sim_set able = 0;
    for (sim_id id = 0; (id = sim_next(q->running, id));)
        able |= q->counts->of[id].hindered_percent <= HINDERED_PERCENT_MAX ? sim_one(id) : 0;
    return able;
}

static sim_set peers_of(const inquiry *q, sim_id id)
{
    return wait_voters(q, id) & q->all & ~sim_one(id);
}

/* ---- what is missing; each function returns whether it found something ---- */

static bool say_unanswered(inquiry *q, sim_id id, trace_rpc rpc)
{
    const wait_server_counts *s = &q->counts->of[id];
    sim_set callers = 0;
    uint64_t requests = 0, outdated = 0;
    for (sim_id from = 0; (from = sim_next(q->all, from));) {
        const wait_link_counts *link = &s->from[from][rpc];
        /* A library may ignore outdated requests.  That matters only while it keeps their
         * sender behind. */
        const bool is_excused =
            link->outdated == link->requests &&
            (wait_is_slowed(q, from, id) || wait_node(q, from)->term >= wait_node(q, id)->term);
        if (!link->answers && link->requests - link->ignored >= OFTEN && !is_excused) {
            callers |= sim_one(from);
            requests += link->requests;
            outdated += link->outdated;
        }
    }

    /* A server that has a leader may ignore candidates (thesis 4.2.3). */
    if (!callers || (rpc <= TRACE_RPC_VOTE && q->leader && *wait_node(q, id)->leader))
        return false;
    wait_say(q, WAIT_COUNTED,
             "%s received %s %s from %s %s and answered none with %s %sReply%s",
             wait_name(q, id), wait_number(q, requests), sim_rpc_name((sim_rpc)rpc),
             wait_names(q, callers), since(q), rpc > TRACE_RPC_VOTE ? "an" : "a",
             sim_rpc_name((sim_rpc)rpc),
             outdated == requests ? "; all had a term below its own" : "");
    return true;
}

static bool say_silent_candidate(inquiry *q, sim_id id)
{
    const wait_server_counts *s = &q->counts->of[id];
    const sim_set unasked = peers_of(q, id) & ~s->asked[TRACE_RPC_VOTE];
    if (s->elections < OFTEN || !unasked)
        return false;
    wait_say(q, WAIT_COUNTED, "%s started %s elections %s and sent no RequestVote to %s",
             wait_name(q, id), wait_number(q, s->elections), since(q), wait_names(q, unasked));
    return true;
}

/* Followers that pull their entries need no AppendEntries, but messages of other types. */
static bool replicates_otherwise(const inquiry *q)
{
    bool has_own_types = false;
    for (const trace_event *e = q->t->events; e < q->t->events + q->seq; e++) {
        const trace_envelope *m = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
        if (m && m->rpc == TRACE_RPC_APPEND && !m->reply)
            return false;
        has_own_types |= m && !m->rpc;
    }
    return has_own_types;
}

static bool say_silent_leader(inquiry *q, sim_id id)
{
    const wait_server_counts *s = &q->counts->of[id];
    const uint64_t fired = s->timers[SIM_TIMER_HEARTBEAT];
    const sim_set members = peers_of(q, id) | q->servers[id].members.learners;
    const sim_set unasked = members & q->all & ~sim_one(id) & ~s->asked[TRACE_RPC_APPEND] &
                            ~s->asked[TRACE_RPC_SNAPSHOT] &
                            ~trace_model_stalled_peers(q->model, id, q->seq);
    if (!(members & ~sim_one(id)) ||
        s->longest_term_us < 2 * trace_model_options(q->model, id)->heartbeat)
        return false;
    if (replicates_otherwise(q))
        return false;
    if (s->timers[SIM_TIMER_WAKE] && !unasked) /* its own clock times its heartbeats */
        return false;
    /* A library may derive its interval from the election timeout, as hashicorp/raft does. */
    if (!fired && s->led_us < trace_model_options(q->model, id)->election_timeout.low)
        return false;
    if (!fired)
        wait_say(q, WAIT_COUNTED, "%s led for %s %s, and its heartbeat timer never fired%s",
                 wait_name(q, id), wait_time(q, s->led_us), since(q),
                 wait_option(q, TRACE_OPTION_heartbeat, sim_one(id)));
    else if (unasked)
        wait_say(q, WAIT_COUNTED,
                 "%s led for %s %s, its heartbeat timer fired %s, and it sent no "
                 "AppendEntries to %s",
                 wait_name(q, id), wait_time(q, s->led_us), since(q),
                 wait_counted(q, fired, "time"), wait_names(q, unasked));
    else if (!s->sends_at_heartbeats && fired > 1 &&
             s->requests[TRACE_RPC_APPEND] <= fired * sim_count(members))
        wait_say(
            q, WAIT_COUNTED,
            "the heartbeat timer of %s fired %s times %s, and it sent only %s AppendEntries",
            wait_name(q, id), wait_number(q, fired), since(q),
            wait_number(q, s->requests[TRACE_RPC_APPEND]));
    else
        return false;
    return true;
}

static bool say_unused_quorum(inquiry *q, sim_id id, trace_rpc rpc)
{
    const wait_server_counts *s = &q->counts->of[id];
    const uint64_t progress = rpc == TRACE_RPC_PRE_VOTE ? s->elections
                              : rpc == TRACE_RPC_VOTE   ? s->leaderships
                                                        : s->commits;
    if (progress || !s->had_quorum[rpc] || s->agreements[rpc] < OFTEN)
        return false;
    wait_say(q, WAIT_COUNTED,
             "%s received %s %sReply that %s %s, enough for a quorum, and never %s",
             wait_name(q, id), wait_number(q, s->agreements[rpc]), sim_rpc_name((sim_rpc)rpc),
             rpc == TRACE_RPC_APPEND ? "acknowledge an uncommitted entry" : "grant the vote",
             since(q),
             rpc == TRACE_RPC_PRE_VOTE ? "became a candidate"
             : rpc == TRACE_RPC_VOTE   ? "became leader"
                                       : "committed");
    return true;
}

static bool say_omissions(inquiry *q, sim_set able)
{
    bool found = false;
    for (sim_id id = 0; (id = sim_next(able, id));) {
        found |= say_silent_candidate(q, id);
        found |= say_silent_leader(q, id);
        for (trace_rpc rpc = TRACE_RPC_PRE_VOTE; rpc < TRACE_RPC_COUNT; rpc++) {
            found |= say_unanswered(q, id, rpc);
            found |= say_unused_quorum(q, id, rpc);
        }
    }
    return found;
}

/* ---- what repeats ---- */

static bool carries_data(const trace_envelope *m)
{
    return m->rpc == TRACE_RPC_SNAPSHOT || trace_fields_of(m).entries_n;
}

/* Two requests without that field count as the same. */
static bool have_same_prev(const trace_event *a, const trace_event *b)
{
    const trace_fields one = trace_event_fields(a);
    const trace_fields other = trace_event_fields(b);
    return one.has_prev == other.has_prev && one.prev.index == other.prev.index &&
           one.prev.term == other.prev.term;
}

/* The latest call of the series whose reply has arrived, or NULL.  An earlier one would not do:
 * a follower refuses a heartbeat once, catches up, and accepts the same one from then on. */
static const trace_call *answered_call(const inquiry *q, const trace_series *series)
{
    const trace_event *last = series->rhythm.last;
    const trace_envelope *m = trace_envelope_of(last);
    for (const trace_call *call = wait_latest_call(q, m->head.from, m->head.to, TRACE_CALL_LOG);
         call && call->request.send >= series->rhythm.first; call = call->previous) {
        const trace_event *send = call->request.send;
        if (send <= last && trace_same_type(trace_envelope_of(send), m) &&
            carries_data(trace_envelope_of(send)) == carries_data(m) &&
            have_same_prev(send, last) && !call->is_reply_unpaired && call->reply.end &&
            call->reply.end->kind == SIM_EVENT_DELIVER)
            return call;
    }
    return NULL;
}

/* Returns an example if the series is a request that is still repeated although it arrives and
 * is answered.  Heartbeats that are accepted are meant to repeat. */
static const trace_call *futile_call(const inquiry *q, const trace_series *series, sim_set able)
{
    const trace_event *last = series->rhythm.last;
    if (last->kind != SIM_EVENT_SEND || series->rhythm.count < OFTEN ||
        q->now_us - last->at_us > q->counts->lasted_us / 2)
        return NULL;
    const trace_envelope *m = trace_envelope_of(last);
    if (m->reply || m->rpc < TRACE_RPC_APPEND || !sim_has(able, m->head.from) ||
        wait_is_slowed(q, m->head.from, m->head.to) ||
        sim_has(trace_model_stalled_peers(q->model, m->head.from, q->seq), m->head.to) ||
        !wait_reachable(q, m->head.from, sim_one(m->head.to) & able, true))
        return NULL;
    const trace_call *call = answered_call(q, series);
    return call && (carries_data(m) || trace_envelope_of(call->reply.send)->answer == TRACE_NO)
               ? call
               : NULL;
}

typedef struct append_counts {
    uint64_t sent, accepted, refused;
} append_counts;

/* A client's retries add entries, so the same append comes in many series. */
static append_counts count_with_same_prev(const inquiry *q, const trace_event *example)
{
    const sim_message *m = &trace_envelope_of(example)->head;
    append_counts counts = {0};
    for (const trace_call *call = wait_latest_call(q, m->from, m->to, TRACE_CALL_LOG);
         trace_event_fields(example).has_prev && call &&
         call->request.send->seq > q->counts->since;
         call = call->previous) {
        if (trace_envelope_of(call->request.send)->rpc != TRACE_RPC_APPEND ||
            !have_same_prev(call->request.send, example))
            continue;
        const trace_event *reply = call->is_reply_unpaired ? NULL : call->reply.send;
        counts.sent++;
        counts.accepted += reply && trace_envelope_of(reply)->answer == TRACE_YES;
        counts.refused += reply && trace_envelope_of(reply)->answer == TRACE_NO;
    }
    return counts;
}

static const char *answer_words(inquiry *q, const trace_envelope *request,
                                const trace_envelope *reply)
{
    const trace_fields f = trace_fields_of(reply);
    /* The "ok" of another type need not mean that a snapshot was installed. */
    const char *verb = reply->rpc == request->rpc ? "accepted it" : "answered it";
    if (reply->answer == TRACE_YES)
        return f.has_match ? wait_format(q, "%s with match %" PRIu64, verb, f.match) : verb;
    return reply->answer == TRACE_NO && reply->rpc == TRACE_RPC_APPEND ? "refused it"
                                                                       : "answered it";
}

static void say_series(inquiry *q, const trace_series *series, const trace_event *answer)
{
    const trace_event *send = series->rhythm.last;
    const trace_envelope *m = trace_envelope_of(send), *reply = trace_envelope_of(answer);
    const append_counts similar = count_with_same_prev(q, send);
    const bool is_part = similar.sent > series->rhythm.count;
    const uint64_t count = is_part ? similar.sent : series->rhythm.count;
    /* A short streak among many other requests is not what the cluster waits for. */
    if (count * OFTEN < q->counts->of[m->head.to].from[m->head.from][m->rpc].requests)
        return;
    if (reply->answer != TRACE_NO || m->rpc != TRACE_RPC_APPEND) /* a refusal's reason stays */
        wait_forget_symptoms(q);
    const char *outcome = answer_words(q, m, reply);
    if (is_part && reply->answer == TRACE_NO && similar.accepted >= OFTEN)
        outcome = wait_format(q, "refused %s of them", wait_number(q, similar.refused));
    wait_cite(q, answer);
    wait_say(q, WAIT_COUNTED, "%s sent %s to %s %s times %s, although %s %s (%s, %s)",
             wait_name(q, m->head.from),
             is_part             ? wait_format(q, "%s with prev %s", m->type,
                                               wait_entry(q, trace_event_fields(send).prev))
             : series->identical ? wait_format(q, "the same %s", m->type)
                                 : wait_format(q, "%s with the same indexes", m->type),
             wait_name(q, m->head.to), wait_number(q, count), since(q),
             wait_name(q, m->head.to), outcome, reply->type, wait_event(q, answer->seq));
}

static bool matters_more(const inquiry *q, const trace_series *a, const trace_series *b)
{
    const bool a_is_awaited = trace_envelope_of(a->rhythm.last)->head.to == q->lagging;
    const bool b_is_awaited = trace_envelope_of(b->rhythm.last)->head.to == q->lagging;
    return a_is_awaited != b_is_awaited ? a_is_awaited : a->rhythm.count > b->rhythm.count;
}

/* One of each type.  A refused append and a snapshot can take turns. */
static void say_repeated_requests(inquiry *q, sim_set able)
{
    trace_cycles cycles;
    const trace_series *most[TRACE_RPC_COUNT] = {0};
    trace_cycles_find(
        q->t,
        &(trace_cycle_range){.first = q->counts->since + 1, .last = q->seq, .model = q->past},
        &cycles);
    for (const trace_series *s = cycles.series; s && s < cycles.series + cycles.series_n; s++) {
        if (!futile_call(q, s, able))
            continue;
        const trace_series **best = &most[trace_envelope_of(s->rhythm.last)->rpc];
        *best = !*best || matters_more(q, s, *best) ? s : *best;
    }
    for (trace_rpc rpc = TRACE_RPC_SNAPSHOT; rpc >= TRACE_RPC_APPEND; rpc--)
        if (most[rpc])
            say_series(q, most[rpc], answered_call(q, most[rpc])->reply.send);
    trace_cycles_free(&cycles);
}

void wait_say_whole_wait(inquiry *q)
{
    if (!wait_count(q))
        return;
    const sim_set able = able_servers(q);
    if (!q->endless && say_omissions(q, able))
        wait_forget_symptoms(q);
    else
        say_repeated_requests(q, able);
}

/* ---- for needed_replies.c and elections.c ---- */

sim_set wait_say_faulty_timers(inquiry *q, sim_set idle)
{
    const wait_counts *counts = wait_count(q);
    sim_set told = 0, silent = 0;
    if (!counts)
        return 0;
    for (sim_id id = 0; (id = sim_next(idle, id));) {
        const wait_server_counts *s = &counts->of[id];
        const uint64_t fired = s->timers[SIM_TIMER_ELECTION];
        if (s->campaigned || s->elections || s->requests[TRACE_RPC_PRE_VOTE] || s->led_us)
            continue;
        silent |= !fired && counts->lasted_us >= LONG_US ? sim_one(id) : 0;
        if (fired < OFTEN)
            continue;
        wait_say(q, WAIT_COUNTED,
                 "the election timer of %s fired %s times %s, and it sent no RequestVote%s",
                 wait_name(q, id), wait_number(q, fired), since(q),
                 s->ignored_timer ? wait_format(q, " (%s)", s->ignored_timer->as->timer.ignored)
                                  : "");
        told |= sim_one(id);
    }
    if (silent)
        wait_say(
            q, WAIT_COUNTED,
            "the election timer of %s never fired in the %s %s%s, so %s sent no RequestVote",
            wait_names(q, silent), wait_time(q, counts->lasted_us), since(q),
            wait_option(q, TRACE_OPTION_election_timeout, silent),
            wait_verb(silent, "it", "they"));
    return told | silent;
}

void wait_say_unheard_leader(inquiry *q, sim_id leader)
{
    const wait_server_counts *s = wait_count(q) ? &q->counts->of[leader] : NULL;
    if (s && s->requests[TRACE_RPC_APPEND] >= OFTEN && !s->replies[TRACE_RPC_APPEND] &&
        s->term_us == q->counts->lasted_us && s->term_us >= LONG_US)
        wait_say(
            q, WAIT_CONTEXT,
            "%s received no AppendEntriesReply from the voter%s %s in the %s %s, and has not "
            "stepped down",
            wait_name(q, leader), sim_count(peers_of(q, leader)) == 1 ? "" : "s",
            wait_names(q, peers_of(q, leader)), wait_time(q, q->counts->lasted_us), since(q));
}
