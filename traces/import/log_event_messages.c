/* log_event_messages.c - writes the sends and arrivals that facts about messages imply.
 *
 * n1's line "received a vote from n2 in term 5" implies four such events: n1 sends a request,
 * it arrives at n2, n2 sends its reply, and that arrives. Other lines may have told some of
 * them already, so the state of each message is kept, and only the missing events are written.
 */
#include "traces/import/log_narrator.h"

#include "sim/base/memory.h"
#include "traces/import/log_notes.h"

#include <inttypes.h>
#include <stdio.h>

enum { OWN_WRITE_US = 100000 }; /* a healthy disk needs less */

typedef struct message {
    uint32_t from, to;
    const char *type;
    uint64_t term;
    bool term_known;
    const char *granted, *why; /* of a reply: "yes" or "no", and the reason; or NULL */
} message;

/* Valid until the next call. */
static message_state *state_of(narrator *n, message m)
{
    const char *type = log_text(n->w->import, m.type, strlen(m.type));
    const uint64_t key[] = {m.from << 16 | m.to << 8 | (m.granted && *m.granted == 'y'),
                            (uintptr_t)type, m.term};
    const uint32_t number = sim_key_number(&n->messages, key, sizeof key);
    if (number > n->states_n)
        SIM_APPEND(n->states, n->states_n, n->states_capacity, (message_state){0});
    return &n->states[number - 1];
}

static bool is_in_flight(narrator *n, message m)
{
    const message_state *state = state_of(n, m);
    return state->send && !state->has_arrived;
}

static void send(narrator *n, message m)
{
    narrator_begin_event(n, "send", m.from);
    event_number(n->w, "id", n->w->seq);
    event_node(n->w, "to", m.to);
    event_text(n->w, "type", m.type);
    if (m.term)
        event_number(n->w, "term", m.term);
    event_text(n->w, "term_known", m.term_known ? "" : "no");
    event_text(n->w, "granted", trace_or_empty(m.granted));
    event_text(n->w, "why", trace_or_empty(m.why));
    if (!n->w->muted)
        *state_of(n, m) = (message_state){.send = (uint32_t)n->w->seq};
}

static void arrive(narrator *n, message m)
{
    if (!is_in_flight(n, m))
        send(n, m);
    message_state *state = state_of(n, m);
    narrator_begin_input(n, "deliver", m.to, state->send);
    event_number(n->w, "id", state->send);
    if (!n->w->muted)
        state->has_arrived = true;
}

/* A line without a term refers to the candidate's latest campaign. */
static message request_of(const narrator *n, const log_fact *fact, uint32_t candidate,
                          uint32_t voter)
{
    return (message){candidate, voter, fact->pre ? "PreVote" : "RequestVote",
                     fact->has_term ? fact->term : n->servers[candidate].campaign,
                     .term_known = fact->has_term};
}

static message reply_to(message request, const log_fact *fact)
{
    const bool grants = fact->kind == FACT_GRANTS || fact->kind == FACT_GRANTED_BY;
    return (message){
        request.to,   request.from,       fact->pre ? "PreVoteReply" : "RequestVoteReply",
        request.term, request.term_known, grants ? "yes" : "no",
        fact->text};
}

/* The voter may have logged the arrival in a line of its own, without the term. Takes that
 * arrival for this request's, and returns whether there was one. */
static bool claim_bare_arrival(narrator *n, const log_fact *fact, message request)
{
    if (!n->has_bare_requests || !fact->has_term || fact->kind == FACT_IGNORES)
        return false;
    message_state *bare =
        state_of(n, (message){request.from, request.to, request.type, .term = 0});
    if (!bare->has_arrived)
        return false;
    *bare = (message_state){0};
    state_of(n, request)->has_arrived = true;
    return true;
}

/* Tells the voter's side: the request's arrival, the vote and the reply. A real vote is told
 * once, however many lines mention it with its term. */
static void answer(narrator *n, const log_fact *fact, message request)
{
    const message reply = reply_to(request, fact);
    const bool once = !fact->pre && fact->has_term;
    const bool was_bare = claim_bare_arrival(n, fact, request);
    const bool is_arrival_told = was_bare || (once && state_of(n, request)->has_arrived);
    if (!is_arrival_told) {
        arrive(n, request);
        if (fact->kind == FACT_IGNORES)
            event_text(n->w, "ignored", *fact->text ? fact->text : "no reason is logged");
    }
    if (once && *reply.granted == 'y' && narrator_can_be_in(n, request.to, fact->term)) {
        narrator_follow_in(n, request.to, fact->term);
        narrator_vote(n, request.to, request.from);
    }
    const bool is_reply_told = once && state_of(n, reply)->send;
    if (fact->kind != FACT_IGNORES && !is_reply_told)
        send(n, reply);
}

void narrator_tell_answer(narrator *n, const log_fact *fact)
{
    answer(n, fact, request_of(n, fact, fact->peer, fact->server));
    if (fact->kind != FACT_GRANTS)
        log_note(n->w, fact, "refused", "refuses to vote for \1");
}

void narrator_hear_answer(narrator *n, const log_fact *fact)
{
    const message request = request_of(n, fact, fact->server, fact->peer);
    const message reply = reply_to(request, fact);
    if (fact->kind == FACT_REFUSED_BY &&
        sim_has(n->servers[fact->server].unanswered, (sim_id)fact->peer))
        return; /* the request has failed, and the candidate only counts that as a refusal */
    if (!fact->pre && request.term && state_of(n, reply)->has_arrived)
        return; /* another line has told this vote */
    if (!is_in_flight(n, reply))
        answer(n, fact, request);
    arrive(n, reply);
}

void narrator_tell_message(narrator *n, const log_fact *fact)
{
    const server *s = &n->servers[fact->server];
    const bool hands_over =
        sim_is_request(sim_message_classify(fact->text), SIM_RPC_TIMEOUT_NOW);
    if (fact->kind == FACT_RECEIVES) {
        n->has_bare_requests |= !fact->has_term;
        arrive(n, (message){fact->peer, fact->server, fact->text, fact->term,
                            .term_known = fact->has_term});
        if (hands_over)
            n->servers[fact->server].urged = fact;
        return;
    }
    message m = {fact->server, fact->peer, fact->text, fact->term,
                 .term_known = fact->has_term};
    if (hands_over && !fact->has_term) { /* a leader hands over in its own term */
        m.term = s->term;
        m.term_known = s->has_term;
    }
    send(n, m);
    if (hands_over && !n->servers[fact->peer].previous) /* its log may lack the arrival */
        n->servers[fact->peer].urged = fact;
}

/* Many libraries log their own vote like any other, so most messages to oneself are dropped.
 * Three say something. A candidate may get no other vote. A request for a vote goes only to the
 * addresses of the others, so it should not come back. And a leader acknowledges its own
 * entries when they are durable, so a late acknowledgment shows a slow disk. */
void narrator_tell_own_message(narrator *n, const log_fact *fact)
{
    const server *s = &n->servers[fact->server];
    const log_fact plain = {.server = fact->server, .text = ""};
    if (fact->is_only_vote) {
        log_note(n->w, &plain, "own_vote_only", "gets only its own vote");
    } else if (fact->kind == FACT_REFUSES ||
               (fact->kind == FACT_RECEIVES &&
                sim_is_request(sim_message_classify(fact->text), SIM_RPC_VOTE))) {
        log_note(n->w, &plain, "problem", "receives its own request for a vote");
        event_text(n->w, "topic", "a wrong address");
        event_text(n->w, "suggests", log_sign_name(SIM_SIGN_ADDRESS));
    } else if (fact->kind == FACT_RECEIVES && s->retired_us &&
               fact->at_us - s->retired_us > OWN_WRITE_US &&
               sim_is_reply(sim_message_classify(fact->text), SIM_RPC_APPEND)) {
        log_note(n->w, &plain, "slow_disk", "finishes a write long after it has stepped down");
    }
}

/* Tells the size of the quorum, unless the latest note, or else the list of voters, gives it.
 */
void narrator_tell_quorum(narrator *n, const log_fact *fact, uint64_t votes)
{
    const sim_set voters = n->servers[fact->server].voters;
    char text[LOG_SENTENCE_BYTES];
    uint64_t known = n->quorum;
    if (!known && voters)
        known = sim_count(voters) / 2 + 1;
    if (n->w->muted || votes == known)
        return;
    n->quorum = votes;
    (void)snprintf(text, sizeof text, "needs %" PRIu64 " vote%s", votes, sim_plural(votes));
    log_note(n->w, &(log_fact){.server = fact->server, .text = ""}, "quorum", text);
    event_number(n->w, "votes", votes);
}

void narrator_tell_request(narrator *n, const log_fact *fact)
{
    server *s = &n->servers[fact->server];
    if (fact->has_term)
        s->campaign = fact->term;
    send(n, request_of(n, fact, fact->server, fact->peer));
    if (fact->log_grew) {
        char text[LOG_SENTENCE_BYTES];
        (void)snprintf(text, sizeof text,
                       "its log has grown from index %" PRIu64 " to %" PRIu64
                       ", so it has had a leader",
                       s->log_end, fact->number);
        log_note(n->w, &(log_fact){.server = fact->server, .text = ""}, "log_grew", text);
    }
    if (fact->number)
        s->log_end = fact->number;
    if (fact->quorum)
        narrator_tell_quorum(n, fact, fact->quorum);
    if (fact->then_followed) {
        s->has_term = false;
        narrator_take_role(n, fact->server, FOLLOWER, "its log grows after this line");
    }
}
