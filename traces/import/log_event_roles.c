/* log_event_roles.c - writes the events that change one server's state: its term, its vote and
 * its role, and its starts and stops. log_narrator.h describes the functions. */
#include "traces/import/log_narrator.h"

static const char *const role_names[] = {"", "follower", "pre_candidate", "candidate",
                                         "leader"};

void narrator_begin_event(narrator *n, const char *kind, uint32_t id)
{
    const server *s = &n->servers[id];
    n->w->cause = n->w->at_us - s->input_us <= REACTION_US ? s->input : 0;
    event_begin(n->w, kind, id);
}

void narrator_begin_input(narrator *n, const char *kind, uint32_t id, uint64_t cause)
{
    n->w->cause = cause;
    event_begin(n->w, kind, id);
    n->servers[id].input = n->w->muted ? 0 : n->w->seq;
    n->servers[id].input_us = n->w->at_us;
}

bool narrator_is_in_term(const server *s, uint64_t term)
{
    return s->has_term && s->term == term;
}

void narrator_enter_term(narrator *n, uint32_t id, uint64_t term)
{
    server *s = &n->servers[id];
    if (n->w->fact->server == id)
        s->has_own_term = true;
    if (narrator_is_in_term(s, term))
        return;
    narrator_begin_event(n, "term", id);
    event_number(n->w, "to", term);
    s->term = term;
    s->has_term = true;
    s->vote = 0;
    s->term_source = n->w->fact;
}

void narrator_change_leader(narrator *n, uint32_t id, uint64_t term)
{
    n->leader_term = term;
    n->retired = 0;
    if (id != n->leader)
        n->former_leader = n->leader;
    n->leader = n->servers[id].seen_leader = id;
}

void narrator_take_role(narrator *n, uint32_t id, role to, const char *why)
{
    server *s = &n->servers[id];
    narrator_begin_event(n, "role", id);
    event_text(n->w, "to", role_names[to]);
    event_text(n->w, "why", why);
    event_text(n->w, "term_known", s->has_term ? "" : "no");
    if (to != LEADER && (to != FOLLOWER || s->role == LEADER))
        event_state_leader(n->w, 0);
    if (s->role == LEADER && to != LEADER)
        s->retired_us = n->w->fact->at_us;
    s->role = to;
    s->role_source = n->w->fact;
    if (to != FOLLOWER)
        s->follows = false;
    s->campaign_open = false;
    if (to == LEADER)
        narrator_change_leader(n, id, s->has_term ? s->term : 0);
}

bool narrator_can_be_in(const narrator *n, uint32_t id, uint64_t term)
{
    const server *s = &n->servers[id];
    if (id != n->w->fact->server && s->role == LEADER && s->next &&
        s->next->at_us - n->w->fact->at_us < LOG_SECOND)
        return false; /* it is about to log the end of its leadership itself */
    if (s->stop || term < s->term)
        return false;
    /* It cannot enter a term if its own log goes on in a lower one, unless it starts next. */
    return narrator_is_in_term(s, term) || !s->next || term <= s->next->next_term ||
           s->next->kind == FACT_START;
}

/* If only other logs have shown a leader's term, its own log may begin long after it has left
 * that term. So the first term that it mentions is not caused by the input before that line. */
void narrator_follow_in(narrator *n, uint32_t id, uint64_t term)
{
    server *s = &n->servers[id];
    const uint64_t input = s->input;
    const bool is_new_term = !narrator_is_in_term(s, term);
    if (s->role == LEADER && n->w->fact->server == id && !s->has_own_term)
        s->input = 0;
    narrator_enter_term(n, id, term);
    if (is_new_term && s->role != FOLLOWER)
        narrator_take_role(n, id, FOLLOWER, "");
    s->input = input;
}

void narrator_vote(narrator *n, uint32_t id, uint32_t candidate)
{
    server *s = &n->servers[id];
    if (s->vote == candidate)
        return;
    s->vote = candidate;
    narrator_begin_event(n, "vote", id);
    event_node(n->w, "candidate", candidate);
    event_number(n->w, "term", s->term);
}

/* Whether a line that names the server's present role is another change of role. Call this
 * before the line's term is entered. */
static bool renews_role(const server *s, const log_fact *fact)
{
    const bool is_new_term = fact->has_term && !narrator_is_in_term(s, fact->term);
    const bool term_becomes_unknown = s->has_term && !fact->has_term;
    switch (s->role) {
    case FOLLOWER: /* a known new term has an event of its own */
        return term_becomes_unknown;
    case PRE_CANDIDATE: /* pre-votes repeat within a term */
        return true;
    case CANDIDATE: /* an open campaign has been told already */
        return !s->campaign_open && (is_new_term || !fact->has_term);
    case LEADER:
        return is_new_term || term_becomes_unknown;
    case UNKNOWN:
        break;
    }
    return true;
}

void narrator_tell_role(narrator *n, const log_fact *fact, role to)
{
    server *s = &n->servers[fact->server];
    if (to == LEADER && s->role == LEADER && !fact->has_term &&
        s->role_source->server == fact->server)
        return; /* its own log has shown this leadership already */
    const bool is_change = s->role != to || renews_role(s, fact);
    if (fact->has_term)
        narrator_enter_term(n, fact->server, fact->term);
    s->has_term = fact->has_term;
    if (to == CANDIDATE || to == PRE_CANDIDATE) {
        const uint64_t wanted_term = to == PRE_CANDIDATE ? fact->term + 1 : fact->term;
        s->campaign = fact->has_term ? wanted_term : 0;
        s->unanswered = 0;
        s->campaign_open = false;
    }
    if (to == CANDIDATE && fact->has_term)
        narrator_vote(n, fact->server, fact->server);
    if (is_change)
        narrator_take_role(n, fact->server, to, fact->text);
}

void narrator_find_leading(narrator *n, const log_fact *fact, bool has_term)
{
    server *s = &n->servers[fact->server];
    if (s->role != UNKNOWN || (has_term && !narrator_can_be_in(n, fact->server, fact->term)))
        return;
    if (n->leader && n->leader != fact->server &&
        !(n->w->import->distinct[n->leader] & sim_one((sim_id)fact->server)))
        return; /* the known leader may be this server under another name */
    const server *latest = &n->servers[n->leader];
    const bool has_successor = fact->server == n->former_leader && latest->role == LEADER &&
                               latest->role_source->server == n->leader;
    if (has_successor && !has_term)
        return; /* the line may be a late one of the leadership that has been told */
    s->has_term = false;
    if (has_term)
        narrator_enter_term(n, fact->server, fact->term);
    narrator_take_role(n, fact->server, LEADER, ALREADY_LEADER);
}

void narrator_start(narrator *n, const log_fact *fact, bool has_term)
{
    server *s = &n->servers[fact->server];
    narrator_begin_input(n, "restart", fact->server, 0);
    event_text(n->w, "how", has_term && !fact->term && s->term ? "wiped" : "");
    if (has_term)
        event_state_term(n->w, fact->term);
    *s = (server){.role = FOLLOWER,
                  .term = has_term ? fact->term : 0,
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

void narrator_stop(narrator *n, const log_fact *fact)
{
    narrator_begin_input(n, "crash", fact->server, 0);
    event_text(n->w, "how", *fact->text ? fact->text : "shutdown");
    n->servers[fact->server].stop = fact;
}
