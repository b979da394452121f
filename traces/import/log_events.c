/* log_events.c - turns the ordered facts into events.
 *
 * A message that arrived was sent, whether or not the sender's log shows it. Such events have a
 * witness. They change a server's state only where its own log does not say otherwise. */
#include "traces/import/log_events.h"

#include "traces/import/log_notes.h"

#include <inttypes.h>
#include <stdio.h>

enum { UNTIMED_LINE_US = 1000, REACTION_US = 5000 };
enum { OWN_WRITE_US = 100000 }; /* a healthy disk needs less */
typedef enum role { UNKNOWN, FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER } role;
static const char *const role_names[] = {"", "follower", "pre_candidate", "candidate",
                                         "leader"};

static const char already_leader[] = "was already leader";

typedef struct server {
    role role;
    uint64_t term;       /* its latest known term, which is current if has_term */
    uint64_t first_term; /* that its own log states, also later; 0: none */
    uint64_t campaign;   /* the term that it last campaigned for, or 0 */
    uint64_t log_end;    /* in its latest request for a vote, or 0 */
    int64_t retired_us;  /* when it last stopped leading, or 0 */
    uint32_t vote, seen_leader;
    sim_set voters, unanswered; /* unanswered: peers that its campaign could not reach */
    const log_fact *role_source, *term_source, *stop;
    const log_fact *urged; /* its latest TimeoutNow, which starts an election without a timer */
    const log_fact *previous, *next; /* in its own log */
    uint64_t input, input_us;        /* its latest deliver or timer */
    bool follows;                    /* it has not lost seen_leader */
    bool stopping;                   /* it has announced its stop */
    bool wins;                       /* its own log has a won election */
    bool has_own_term;               /* its own log has shown a term */
    bool has_term, campaign_open;    /* open: it has not yet entered the campaign's term */
} server;

typedef struct message {
    uint32_t from, to;
    const char *type;
    uint64_t term;
    bool term_known;
    const char *granted, *why; /* or NULL */
} message;

typedef struct narrator {
    event_writer *w;
    const log_setting *setting;
    server servers[LOG_SERVER_SLOTS];
    key_table
        messages; /* the latest of each kind: 2 * the seq of its send + 1 once it arrived */
    key_table winners; /* by server and term: its leadership is in its own log, or was told */
    uint32_t leader, former_leader; /* the latest, and the one before it */
    uint32_t retired;               /* the latest leader, if it resigned before the period */
    uint64_t leader_term;           /* 0: unknown */
    uint64_t quorum;                /* the latest that was told since a list of voters, or 0 */
    bool has_bare_requests;         /* a line has shown an arrival without its term */
    const log_fact *listing;        /* the latest list of voters */
} narrator;

/* ---- state ---- */

static void begin(narrator *n, const char *kind, uint32_t id)
{
    const server *s = &n->servers[id];
    n->w->cause = n->w->at_us - s->input_us <= REACTION_US ? s->input : 0;
    event_begin(n->w, kind, id);
}

static void begin_input(narrator *n, const char *kind, uint32_t id, uint64_t cause)
{
    n->w->cause = cause;
    event_begin(n->w, kind, id);
    n->servers[id].input = n->w->muted ? 0 : n->w->seq;
    n->servers[id].input_us = n->w->at_us;
}

/* False: it was in that term already. */
static bool enter_term(narrator *n, uint32_t id, uint64_t term)
{
    server *s = &n->servers[id];
    s->has_own_term |= n->w->fact->server == id;
    if (s->has_term && s->term == term)
        return false;
    begin(n, "term", id);
    event_number(n->w, "to", term);
    s->term = term;
    s->has_term = true;
    s->vote = 0;
    s->term_source = n->w->fact;
    return true;
}

static void change_leader(narrator *n, uint32_t id, uint64_t term)
{
    n->leader_term = term;
    n->retired = 0;
    n->former_leader = id == n->leader ? n->former_leader : n->leader;
    n->leader = n->servers[id].seen_leader = id;
}

static void take_role(narrator *n, uint32_t id, role to, const char *why)
{
    server *s = &n->servers[id];
    begin(n, "role", id);
    event_text(n->w, "to", role_names[to]);
    event_text(n->w, "why", why);
    event_text(n->w, "term_known", s->has_term ? "" : "no");
    if (to != LEADER && (to != FOLLOWER || s->role == LEADER))
        event_state_leader(n->w, 0);
    s->retired_us = s->role == LEADER && to != LEADER ? n->w->fact->at_us : s->retired_us;
    s->role = to;
    s->role_source = n->w->fact;
    s->follows &= to == FOLLOWER;
    s->campaign_open = false;
    if (to == LEADER)
        change_leader(n, id, s->has_term ? s->term : 0);
}

/* Whether the server can be in this term now, judging by its own log. */
static bool can_be_in(const narrator *n, uint32_t id, uint64_t term)
{
    const server *s = &n->servers[id];
    if (id != n->w->fact->server && s->role == LEADER && s->next &&
        s->next->at_us - n->w->fact->at_us < LOG_SECOND)
        return false; /* it is about to log the end of its leadership itself */
    return !s->stop && term >= s->term &&
           (!s->next || term <= s->next->next_term || (s->has_term && term == s->term) ||
            s->next->kind == FACT_START);
}

/* If only other logs have shown a leader's term, its own log may begin long after it has left
 * that term. So the first term that it mentions is not caused by the input before that line. */
static void follow_in(narrator *n, uint32_t id, uint64_t term)
{
    server *s = &n->servers[id];
    const uint64_t input = s->input;
    s->input = s->role == LEADER && n->w->fact->server == id && !s->has_own_term ? 0 : input;
    if (enter_term(n, id, term) && s->role != FOLLOWER)
        take_role(n, id, FOLLOWER, "");
    s->input = input;
}

static void vote(narrator *n, uint32_t id, uint32_t candidate)
{
    server *s = &n->servers[id];
    if (s->vote == candidate)
        return;
    s->vote = candidate;
    begin(n, "vote", id);
    event_node(n->w, "candidate", candidate);
    event_number(n->w, "term", s->term);
}

static void tell_role(narrator *n, const log_fact *fact, role to)
{
    server *s = &n->servers[fact->server];
    const bool announced = s->campaign_open && to == CANDIDATE;
    const bool changed = fact->has_term ? enter_term(n, fact->server, fact->term) : s->has_term;
    if (to == LEADER && s->role == LEADER && !fact->has_term &&
        s->role_source->server == fact->server)
        return;
    s->has_term = fact->has_term;
    if (to == CANDIDATE || to == PRE_CANDIDATE) {
        s->campaign = fact->has_term ? fact->term + (to == PRE_CANDIDATE) : 0;
        s->unanswered = 0;
        s->campaign_open = false;
    }
    if (to == CANDIDATE && fact->has_term)
        vote(n, fact->server, fact->server);
    const bool is_news = to == FOLLOWER ? changed && !fact->has_term
                                        : changed || (to != LEADER && !fact->has_term);
    if (s->role != to || to == PRE_CANDIDATE || (is_news && !announced))
        take_role(n, fact->server, to, fact->text);
}

/* The log begins after the election, with a line that only a leader writes. */
static void find_leading(narrator *n, const log_fact *fact, bool has_term)
{
    server *s = &n->servers[fact->server];
    if (s->role != UNKNOWN || (has_term && !can_be_in(n, fact->server, fact->term)))
        return;
    if (n->leader && n->leader != fact->server &&
        !(n->w->import->distinct[n->leader] & sim_one((sim_id)fact->server)))
        return; /* the known leader may be this server under another name */
    s->has_term = false;
    if (has_term)
        enter_term(n, fact->server, fact->term);
    take_role(n, fact->server, LEADER, already_leader);
}

static void start(narrator *n, const log_fact *fact, bool has_term)
{
    server *s = &n->servers[fact->server];
    begin_input(n, "restart", fact->server, 0);
    event_text(n->w, "how", has_term && !fact->term && s->term ? "wiped" : "");
    if (has_term)
        event_state_term(n->w, fact->term);
    *s = (server){FOLLOWER,
                  has_term ? fact->term : 0,
                  .first_term = s->first_term,
                  .log_end = s->log_end,
                  .voters = s->voters,
                  .role_source = fact,
                  .term_source = fact,
                  .previous = fact,
                  .next = s->next,
                  .has_own_term = has_term,
                  .has_term = has_term};
}

static void stop(narrator *n, const log_fact *fact)
{
    begin_input(n, "crash", fact->server, 0);
    event_text(n->w, "how", *fact->text ? fact->text : "shutdown");
    n->servers[fact->server].stop = fact;
}

/* ---- messages ---- */

static uint32_t *latest(narrator *n, message m)
{
    const char *type = log_text(n->w->import, m.type, strlen(m.type));
    const uint64_t route = m.from << 16 | m.to << 8 | (m.granted && *m.granted == 'y');
    return key_value(&n->messages, route, (uintptr_t)type, m.term);
}

static bool is_in_flight(narrator *n, message m)
{
    const uint32_t state = *latest(n, m);
    return state && state % 2 == 0;
}

static void send(narrator *n, message m)
{
    begin(n, "send", m.from);
    event_number(n->w, "id", n->w->seq);
    event_node(n->w, "to", m.to);
    event_text(n->w, "type", m.type);
    if (m.term)
        event_number(n->w, "term", m.term);
    event_text(n->w, "term_known", m.term_known ? "" : "no");
    event_text(n->w, "granted", trace_or_empty(m.granted));
    event_text(n->w, "why", trace_or_empty(m.why));
    if (!n->w->muted)
        *latest(n, m) = 2 * (uint32_t)n->w->seq;
}

static void arrive(narrator *n, message m)
{
    if (!is_in_flight(n, m))
        send(n, m);
    uint32_t *state = latest(n, m);
    begin_input(n, "deliver", m.to, *state / 2);
    event_number(n->w, "id", *state / 2);
    *state |= !n->w->muted;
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

/* Tells the voter's side. A real vote happens once in a term, however many lines mention it. */
static void answer(narrator *n, const log_fact *fact, message request)
{
    const message reply = reply_to(request, fact);
    const bool once = !fact->pre && fact->has_term;
    /* The voter may have logged the arrival in a line of its own, without the term. */
    uint32_t *bare =
        n->has_bare_requests
            ? latest(n, (message){request.from, request.to, request.type, .term = 0})
            : NULL;
    const bool has_arrived = bare && fact->has_term && fact->kind != FACT_IGNORES && *bare % 2;
    if (has_arrived) {
        *bare = 0;
        *latest(n, request) |= 1;
    } else if (!once || *latest(n, request) % 2 == 0) {
        arrive(n, request);
        if (fact->kind == FACT_IGNORES)
            event_text(n->w, "ignored", *fact->text ? fact->text : "no reason is logged");
    }
    if (once && *reply.granted == 'y' && can_be_in(n, request.to, fact->term)) {
        follow_in(n, request.to, fact->term);
        vote(n, request.to, request.from);
    }
    if (fact->kind != FACT_IGNORES && !(once && *latest(n, reply)))
        send(n, reply);
}

static void hear_answer(narrator *n, const log_fact *fact)
{
    const message request = request_of(n, fact, fact->server, fact->peer);
    const message reply = reply_to(request, fact);
    if ((fact->kind == FACT_REFUSED_BY &&
         n->servers[fact->server].unanswered & sim_one((sim_id)fact->peer)) ||
        (!fact->pre && request.term && *latest(n, reply) % 2))
        return;
    if (!is_in_flight(n, reply))
        answer(n, fact, request);
    arrive(n, reply);
}

static void tell_message(narrator *n, const log_fact *fact)
{
    const server *s = &n->servers[fact->server];
    const bool hands_over =
        sim_is_request(sim_message_classify(fact->text), SIM_RPC_TIMEOUT_NOW);
    n->has_bare_requests |= fact->kind == FACT_RECEIVES && !fact->has_term;
    if (fact->kind == FACT_RECEIVES)
        arrive(n, (message){fact->peer, fact->server, fact->text, fact->term,
                            .term_known = fact->has_term});
    else
        send(n, (message){fact->server, fact->peer, fact->text,
                          !fact->has_term && hands_over ? s->term : fact->term,
                          .term_known = fact->has_term || (hands_over && s->has_term)});
    if (fact->kind == FACT_RECEIVES && hands_over)
        n->servers[fact->server].urged = fact;
    else if (hands_over && !n->servers[fact->peer].previous) /* its log may lack the arrival */
        n->servers[fact->peer].urged = fact;
}

/* ---- observations ---- */

/* Tells a message whose sender is the server itself. Many libraries log their own vote like any
 * other, but a request for a vote goes only to the addresses of the other servers. A leader
 * acknowledges its own entries when they are durable. */
static void tell_own_message(narrator *n, const log_fact *fact)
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

static void tell_quorum(narrator *n, const log_fact *fact, uint64_t votes)
{
    const sim_set voters = n->servers[fact->server].voters;
    char text[LOG_SENTENCE_BYTES];
    if (n->w->muted || votes == (n->quorum || !voters ? n->quorum : sim_count(voters) / 2 + 1))
        return;
    n->quorum = votes;
    (void)snprintf(text, sizeof text, "needs %" PRIu64 " vote%s", votes, sim_plural(votes));
    log_note(n->w, &(log_fact){.server = fact->server, .text = ""}, "quorum", text);
    event_number(n->w, "votes", votes);
}

static void tell_request(narrator *n, const log_fact *fact)
{
    server *s = &n->servers[fact->server];
    s->campaign = fact->has_term ? fact->term : s->campaign;
    send(n, request_of(n, fact, fact->server, fact->peer));
    if (fact->log_grew) {
        char text[LOG_SENTENCE_BYTES];
        (void)snprintf(text, sizeof text,
                       "its log has grown from index %" PRIu64 " to %" PRIu64
                       ", so it has had a leader",
                       s->log_end, fact->number);
        log_note(n->w, &(log_fact){.server = fact->server, .text = ""}, "log_grew", text);
    }
    s->log_end = fact->number ? fact->number : s->log_end;
    if (fact->quorum)
        tell_quorum(n, fact, fact->quorum);
    if (fact->then_followed) {
        s->has_term = false;
        take_role(n, fact->server, FOLLOWER, "its log grows after this line");
    }
}

/* The first list is told also if the header has it, because it holds only from its line on. */
static void tell_voters(narrator *n, const log_fact *fact)
{
    server *s = &n->servers[fact->server];
    if (fact->voters == s->voters && n->listing && n->listing->voters == fact->voters)
        return;
    begin(n, "config", fact->server);
    event_nodes(n->w, "members", s->voters = fact->voters);
    n->listing = fact;
    n->quorum = 0;
}

/* A server that is not certainly another may be the latest leader under a second name. That
 * no longer matters once its own log has shown the end of its leadership. */
static bool differs_from_leader(const narrator *n, const log_fact *fact)
{
    const server *leader = &n->servers[n->leader];
    return !n->leader || n->w->import->distinct[n->leader] & sim_one((sim_id)fact->peer) ||
           (leader->role != LEADER && leader->role != UNKNOWN && leader->previous &&
            fact->at_us - leader->role_source->at_us >= LOG_SECOND);
}

/* A report without a term may be stale, or may use another word for the known leader. */
static bool is_credible(const narrator *n, const log_fact *fact)
{
    const server *named = &n->servers[fact->peer];
    if (fact->peer == n->retired && fact->term <= named->term)
        return false;
    if (fact->has_term || fact->peer == n->leader)
        return true;
    const bool logs_before =
        named->previous && fact->at_us - named->previous->at_us < n->setting->skew_us;
    const bool logs_after =
        named->next && named->next->at_us - fact->at_us < n->setting->skew_us;
    if (named->role == UNKNOWN ? logs_after && (n->leader || named->wins)
                               : named->next || logs_before)
        return false; /* its own log would show the election */
    const server *s = &n->servers[fact->server];
    /* It may not have heard of the latest leader yet, unless that one has retired by now. */
    const server *latest = &n->servers[n->leader];
    const bool has_retired = latest->role != LEADER && latest->role != UNKNOWN &&
                             latest->role_source->server == n->leader;
    if (fact->peer == n->former_leader && s->seen_leader != n->leader && !has_retired)
        return false;
    /* After it has lost a leader without a log, any leader is news, under whatever name. */
    return differs_from_leader(n, fact) ||
           (s->seen_leader == n->leader && !s->follows && !n->servers[n->leader].previous);
}

static void see_leader(narrator *n, const log_fact *fact)
{
    server *s = &n->servers[fact->server];
    const bool other = fact->peer != fact->server;
    if (!is_credible(n, fact)) {
        log_discount_lines(n->w->import, fact->is_alone);
        return;
    }
    const bool is_new = fact->peer != n->leader;
    s->seen_leader = fact->peer;
    s->follows = other;
    if (!fact->has_term)
        change_leader(n, fact->peer, is_new ? 0 : n->leader_term);
    if (!other)
        find_leading(n, fact, fact->has_term);
    if (fact->has_term && !(*key_value(&n->winners, fact->peer, fact->term, 0))++ &&
        can_be_in(n, fact->peer, fact->term) &&
        (enter_term(n, fact->peer, fact->term) || n->servers[fact->peer].role != LEADER))
        take_role(n, fact->peer, LEADER, "");
    const bool announces =
        s->next && s->next->kind == FACT_FOLLOWER && s->next->term == fact->term;
    if (other && fact->has_term && !announces && can_be_in(n, fact->server, fact->term))
        follow_in(n, fact->server, fact->term);
    if (!other && (!fact->has_term || (s->role == LEADER && fact->term == s->term)))
        return;
    const bool is_late = fact->already && is_new && !fact->has_term;
    log_note(n->w, fact, is_late ? "had_leader" : "leader", "sees \1 as leader");
    if (fact->has_term)
        event_number(n->w, "term", fact->term);
    if (other && s->role != LEADER && (!fact->has_term || fact->term >= s->term))
        event_state_leader(n->w, fact->peer);
}

/* Whether the leader that a server has lost adds to what the other lines show. */
static bool is_news_of_leader(narrator *n, const log_fact *fact)
{
    const server *s = &n->servers[fact->server], *named = &n->servers[fact->peer];
    const bool precedes_log = fact->has_term && fact->term < named->first_term;
    if (named->previous && named->role != UNKNOWN && !precedes_log &&
        (named->next || fact->term <= named->term))
        return false; /* its own log shows its leaderships */
    if (fact->peer == n->retired)
        return false;
    if (fact->peer == n->leader)
        return !s->follows || (fact->has_term && fact->term != n->leader_term);
    if (fact->has_term &&
        (fact->term == n->leader_term || *key_value(&n->winners, fact->peer, fact->term, 0)))
        return false;
    if (fact->has_term && n->leader_term)
        return differs_from_leader(n, fact);
    return (s->seen_leader == n->leader ||
            (n->leader != fact->server && fact->peer != n->former_leader &&
             !n->servers[n->leader].next)) &&
           differs_from_leader(n, fact);
}

static void lose_leader(narrator *n, const log_fact *fact)
{
    server *s = &n->servers[fact->server];
    const bool other = fact->peer && fact->peer != fact->server;
    if (fact->peer && is_news_of_leader(n, fact)) {
        log_note(n->w, fact, "had_leader", other ? "had \1 as leader" : "was the leader");
        if (fact->has_term) {
            event_number(n->w, "term", fact->term);
            *key_value(&n->winners, fact->peer, fact->term, 0) = 1;
        }
        if (!fact->has_term || fact->term >= n->leader_term)
            change_leader(n, fact->peer, fact->term);
        s->seen_leader = fact->peer;
    }
    /* If the line may have another word for the leader that it followed, it has lost that. */
    log_fact loss = *fact;
    if (other && fact->peer != n->leader && s->follows && s->seen_leader == n->leader &&
        !differs_from_leader(n, fact))
        loss.peer = 0;
    s->follows = false;
    const char *own_loss = fact->peer ? "is no longer the leader" : "has no leader";
    log_note(n->w, &loss, "no_leader", other ? "has lost its leader \1" : own_loss);
    event_flag(n->w, "lasts", fact->lasts);
    if (s->role != LEADER)
        event_state_leader(n->w, 0);
}

static void tell(narrator *n, const log_fact *fact)
{
    const uint32_t id = fact->server;
    server *s = &n->servers[id];
    if (s->stop && fact->kind < FACT_START)
        start(n, fact, false);
    if (s->stop && fact->kind != FACT_START && fact->kind != FACT_PROBLEM &&
        fact->kind != FACT_TROUBLE)
        return;
    if (fact->peer == id && fact->kind >= FACT_ASKS && fact->kind <= FACT_RECEIVES) {
        tell_own_message(n, fact);
        return;
    }
    if (fact->was_leading)
        find_leading(n, fact, fact->kind == FACT_TERM);
    switch (fact->kind) {
    case FACT_FOLLOWER:
    case FACT_PRE_CANDIDATE:
    case FACT_CANDIDATE:
    case FACT_LEADER:
        tell_role(n, fact, (role)(FOLLOWER + fact->kind - FACT_FOLLOWER));
        break;
    case FACT_TERM:
        if (s->role == LEADER && s->has_term)
            follow_in(n, id, fact->term);
        enter_term(n, id, fact->term);
        break;
    case FACT_CAMPAIGN:
        s->has_term = false;
        take_role(n, id, CANDIDATE, "");
        s->campaign = fact->term;
        s->campaign_open = true;
        s->unanswered = 0;
        break;
    case FACT_LEADING:
        find_leading(n, fact, fact->has_term);
        break;
    case FACT_LOST_QUORUM:
        find_leading(n, fact, false);
        log_note(n->w, fact, "no_quorum", "has no quorum");
        if (s->role == LEADER)
            take_role(n, id, FOLLOWER, "lost its quorum");
        break;
    case FACT_STEPS_DOWN:
        s->input = fact->already ? 0 : s->input;
        if (s->role == LEADER)
            take_role(n, id, FOLLOWER, fact->text);
        break;
    case FACT_HAS_LED: /* the line may come late, so it does not end a logged election */
        find_leading(n, fact, false);
        if (s->role == LEADER && s->role_source->kind != FACT_LEADER)
            take_role(n, id, FOLLOWER, fact->text);
        break;
    case FACT_TRANSFERS:
        log_note(n->w, fact, "transfer",
                 fact->peer ? "begins to hand over its leadership to \1"
                            : "begins to hand over its leadership");
        break;
    case FACT_SEES_LEADER:
        see_leader(n, fact);
        break;
    case FACT_LOST_LEADER:
        lose_leader(n, fact);
        break;
    case FACT_TIMEOUT:
        if (s->urged && fact->at_us - s->urged->at_us <= REACTION_US)
            break;
        begin_input(n, "timer", id, 0);
        event_text(n->w, "timer", "election");
        break;
    case FACT_ASKS:
        tell_request(n, fact);
        break;
    case FACT_GRANTS:
    case FACT_REFUSES:
    case FACT_IGNORES:
        answer(n, fact, request_of(n, fact, fact->peer, id));
        if (fact->kind != FACT_GRANTS)
            log_note(n->w, fact, "refused", "refuses to vote for \1");
        break;
    case FACT_GRANTED_BY:
    case FACT_REFUSED_BY:
        hear_answer(n, fact);
        break;
    case FACT_SENDS:
    case FACT_RECEIVES:
        tell_message(n, fact);
        break;
    case FACT_START:
        start(n, fact, fact->has_term);
        break;
    case FACT_STOP:
        stop(n, fact);
        break;
    case FACT_UNREACHABLE:
        s->unanswered |= fact->has_term ? sim_one((sim_id)fact->peer) : 0;
        log_note_obstacle(n->w, fact, "unreachable", "cannot reach \1");
        break;
    case FACT_REACHABLE:
        log_note(n->w, fact, "reachable", "reaches \1");
        break;
    case FACT_SLOW_DISK:
        log_note_obstacle(n->w, fact, "slow_disk", "has a slow disk");
        break;
    case FACT_NOT_MEMBER:
        log_note(n->w, fact, "not_member",
                 fact->peer ? "does not count \1 as a voter" : "is not a voter");
        break;
    case FACT_PROBLEM:
    case FACT_TROUBLE:
        log_note_problem(n->w, fact);
        break;
    case FACT_CANNOT_CAMPAIGN:
        log_note(n->w, fact, "cannot_campaign", "cannot campaign");
        break;
    case FACT_QUORUM:
        tell_quorum(n, fact, fact->number);
        break;
    case FACT_STOPPING:
        if (!s->stopping)
            log_note(n->w, fact, "stopping", "begins to shut down");
        s->stopping = true;
        break;
    case FACT_NONVOTER:
        log_note(n->w, fact, "nonvoter", "lists itself as a nonvoter");
        break;
    case FACT_MEMBERS:
        tell_voters(n, fact);
        break;
    default:
        break;
    }
}

/* ---- the period ---- */

static void recall_server(narrator *n, uint32_t id)
{
    server *s = &n->servers[id];
    if (s->stop) {
        stop(n, n->w->fact = s->stop);
        return;
    }
    n->w->fact = s->term_source;
    if (s->has_term) {
        s->has_term = false;
        enter_term(n, id, s->term);
    }
    n->w->fact = s->role_source;
    if (s->role != UNKNOWN)
        take_role(n, id, s->role, s->role == LEADER ? already_leader : "");
}

/* Repeats the state from before the period. Its events cite the lines that set it. The leader
 * comes first, so that a running campaign can depose it. A replaced leader stays unknown. */
static void recall_state(narrator *n)
{
    const server *leader = &n->servers[n->leader];
    recall_server(n, n->leader);
    if (n->listing) {
        n->w->fact = n->listing;
        begin(n, "config", n->listing->server);
        event_nodes(n->w, "members", n->listing->voters);
    }
    for (uint32_t id = 1; id <= n->w->import->result.servers_n; id++) {
        server *s = &n->servers[id];
        if (s == leader)
            continue;
        if (s->role != LEADER || s->stop || (s->has_term && s->term == leader->term))
            recall_server(n, id);
        else
            s->has_term = false;
    }
    if (leader->stop || (leader->role != LEADER && leader->role != UNKNOWN))
        n->retired = n->leader;
}

static void begin_section(narrator *n, const log_fact *first)
{
    const log_result *result = &n->w->import->result;
    char title[LOG_SENTENCE_BYTES];
    (void)snprintf(title, sizeof title, "Cluster %" PRIu32, ++n->w->sections);
    if (result->group_sections) {
        result->groups[first->group - 1].section = n->w->sections;
        (void)snprintf(title, sizeof title, "Group %s", result->groups[first->group - 1].name);
    }
    begin_input(n, "section", 0, 0);
    event_text(n->w, "title",
               first->kind == FACT_NEW_CLUSTER && *first->text ? first->text : title);
}

/* Links each server's facts through `after`, and notes the leaders that have their own line. */
static void prepare(narrator *n, log_facts cluster)
{
    for (size_t id = 0; id < LOG_SERVER_SLOTS; id++)
        n->servers[id] = (server){.voters = n->setting->voters};
    for (log_fact *fact = cluster.at + cluster.n; fact > cluster.at;) {
        server *s = &n->servers[(--fact)->server];
        fact->after = s->next ? (uint32_t)(s->next - fact) : 0;
        const bool shares_line =
            s->next && s->next->line == fact->line && s->next->part == fact->part;
        fact->is_alone = !shares_line;
        if (shares_line)
            fact[fact->after].is_alone = false;
        s->next = fact;
        s->first_term = log_states_term(fact) ? fact->term : s->first_term;
        s->wins |= fact->kind == FACT_LEADER;
        if (fact->kind == FACT_LEADER && fact->has_term)
            *key_value(&n->winners, fact->server, fact->term, 0) = 1;
    }
}

static void tell_period(narrator *n, log_facts cluster)
{
    int64_t now_us = INT64_MIN;
    n->w->muted = true;
    for (const log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        n->servers[fact->server].previous = fact;
        n->servers[fact->server].next = fact->after ? fact + fact->after : NULL;
        if (!fact->server)
            continue;
        const bool is_late = fact->at_us > n->setting->until_us;
        if (is_late && now_us == INT64_MIN)
            break;
        if (n->w->muted && fact->at_us >= n->setting->since_us) {
            n->w->muted = false;
            n->w->fact = fact;
            if (n->setting->has_sections)
                begin_section(n, cluster.at);
            recall_state(n);
            if (now_us != INT64_MIN && !n->w->at_us)
                n->w->import->result.recalled_n = n->w->seq;
            now_us = now_us == INT64_MIN ? fact->at_us : n->setting->since_us;
        }
        if (is_late)
            break;
        if (!n->w->muted && fact->at_us > now_us)
            n->w->at_us += (uint64_t)(fact->at_us - now_us);
        if (!n->w->import->stamp_form)
            n->w->at_us += UNTIMED_LINE_US;
        now_us = fact->at_us > now_us ? fact->at_us : now_us;
        n->w->fact = fact;
        tell(n, fact);
    }
}

void log_tell_cluster(event_writer *writer, const log_setting *setting, log_facts cluster)
{
    narrator n = {.w = writer, .setting = setting};
    prepare(&n, cluster);
    tell_period(&n, cluster);
    key_table_free(&n.messages);
    key_table_free(&n.winners);
}
