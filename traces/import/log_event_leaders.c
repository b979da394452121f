/* log_event_leaders.c - tells the lines in which a server names its leader, or has lost it.
 *
 * If only n2's log is given, its line "n1 is the leader in term 5" is all that shows n1's win,
 * so that win is told. But a line without a term may be stale, and "10.0.0.1:8300" may be
 * another word for n1. Telling such a line would invent a change of leader, so it is weighed
 * first. */
#include "traces/import/log_narrator.h"

#include "traces/import/log_notes.h"

/* Whether the server is known to have a role, and that is not the leader's. */
static bool is_known_not_to_lead(const server *s)
{
    return s->role != LEADER && s->role != UNKNOWN;
}

/* Whether the fact's peer may be told as another leader than the latest. A server that is not
 * certainly another may be that leader under a second name. That no longer matters if that
 * leader has its own log, and has been in another role for a second. */
static bool differs_from_leader(const narrator *n, const log_fact *fact)
{
    const server *leader = &n->servers[n->leader];
    if (!n->leader || sim_has(n->w->import->distinct[n->leader], (sim_id)fact->peer))
        return true;
    return is_known_not_to_lead(leader) && leader->previous &&
           fact->at_us - leader->role_source->at_us >= LOG_SECOND;
}

/* Whether the named server's own log covers this time, and so would show its election. */
static bool own_log_would_show_win(const narrator *n, const log_fact *fact)
{
    const server *named = &n->servers[fact->peer];
    const int64_t skew_us = n->setting->skew_us;
    if (named->role != UNKNOWN)
        return named->next ||
               (named->previous && fact->at_us - named->previous->at_us < skew_us);
    /* Its log has shown no role yet. If it is the first leader and logs no win, it may have led
     * since before that log began. */
    const bool logs_soon = named->next && named->next->at_us - fact->at_us < skew_us;
    return logs_soon && (n->leader || named->wins);
}

/* Whether to believe a line that names a leader. The first case that applies wins. */
static bool is_credible(const narrator *n, const log_fact *fact)
{
    const server *s = &n->servers[fact->server], *latest = &n->servers[n->leader];
    if (fact->peer == n->retired && fact->term <= n->servers[fact->peer].term)
        return false; /* that leadership ended before the period */
    if (fact->has_term || fact->peer == n->leader)
        return true;
    /* A report without a term may be stale, or may use another word for the known leader. */
    if (own_log_would_show_win(n, fact))
        return false;
    /* It may not have heard of the latest leader yet, unless that one has retired by now. */
    const bool has_retired =
        is_known_not_to_lead(latest) && latest->role_source->server == n->leader;
    if (fact->peer == n->former_leader && s->seen_leader != n->leader && !has_retired)
        return false;
    if (differs_from_leader(n, fact))
        return true;
    /* After it has lost a leader without a log, any leader is news, under whatever name. */
    return s->seen_leader == n->leader && !s->follows && !latest->previous;
}

/* A report with a term proves a win. Tells that once, unless the winner's own log has it, or
 * the winner cannot be in that term now. */
static void tell_reported_win(narrator *n, uint32_t winner, uint64_t term)
{
    uint32_t *is_told = sim_key_value(&n->winners, winner, term, 0);
    if (*is_told)
        return;
    *is_told = true;
    if (!narrator_can_be_in(n, winner, term))
        return;
    const server *s = &n->servers[winner];
    const bool already_leads = narrator_is_in_term(s, term) && s->role == LEADER;
    narrator_enter_term(n, winner, term);
    if (!already_leads)
        narrator_take_role(n, winner, LEADER, "");
}

/* The report also shows that its writer follows in that term. That is left to the writer's next
 * fact if it says the same. */
static void follow_reported_leader(narrator *n, const log_fact *fact)
{
    const log_fact *next = n->servers[fact->server].next;
    const bool says_so_next = next && next->kind == FACT_FOLLOWER && next->term == fact->term;
    if (!says_so_next && narrator_can_be_in(n, fact->server, fact->term))
        narrator_follow_in(n, fact->server, fact->term);
}

void narrator_see_leader(narrator *n, const log_fact *fact)
{
    server *s = &n->servers[fact->server];
    const bool names_itself = fact->peer == fact->server;
    if (!is_credible(n, fact)) {
        if (fact->is_alone)
            log_discount_lines(n->w->import, 1);
        return;
    }
    const bool is_new = fact->peer != n->leader;
    s->seen_leader = fact->peer;
    s->follows = !names_itself;
    if (!fact->has_term)
        narrator_change_leader(n, fact->peer, is_new ? 0 : n->leader_term);
    if (names_itself)
        narrator_find_leading(n, fact, fact->has_term);
    if (fact->has_term)
        tell_reported_win(n, fact->peer, fact->term);
    if (fact->has_term && !names_itself)
        follow_reported_leader(n, fact);

    /* A server that names itself gets a note only for a term that its role does not show. */
    if (names_itself && (!fact->has_term || (s->role == LEADER && fact->term == s->term)))
        return;
    const bool began_earlier = fact->already && is_new && !fact->has_term;
    log_note(n->w, fact, began_earlier ? "had_leader" : "leader", "sees \1 as leader");
    if (fact->has_term)
        event_number(n->w, "term", fact->term);
    if (!names_itself && s->role != LEADER && (!fact->has_term || fact->term >= s->term))
        event_state_leader(n->w, fact->peer);
}

/* Whether the leader that a server has lost adds to what the other lines show. The first case
 * that applies wins. */
static bool is_news_of_leader(narrator *n, const log_fact *fact)
{
    const server *s = &n->servers[fact->server], *named = &n->servers[fact->peer];
    const bool precedes_log = fact->has_term && fact->term < named->first_term;
    if (named->previous && named->role != UNKNOWN && !precedes_log &&
        (named->next || fact->term <= named->term))
        return false; /* its own log shows its leaderships */
    if (fact->peer == n->retired)
        return false; /* that leadership ended before the period */
    /* The latest leader is news only if this server was not known to follow, or in another
     * term. */
    if (fact->peer == n->leader)
        return !s->follows || (fact->has_term && fact->term != n->leader_term);
    if (fact->has_term && (fact->term == n->leader_term ||
                           *sim_key_value(&n->winners, fact->peer, fact->term, 0)))
        return false; /* that term has its leader */
    if (!differs_from_leader(n, fact))
        return false;
    if (fact->has_term && n->leader_term)
        return true; /* the terms order the two leaders */
    /* Otherwise the lost leader must be the newer one. It is if this server has had the latest.
     */
    if (s->seen_leader == n->leader)
        return true;
    /* It may be, unless it is the known predecessor, or the latest leader's own log goes on. */
    return n->leader != fact->server && fact->peer != n->former_leader &&
           !n->servers[n->leader].next;
}

/* Whether a leader may have stopped sending to the fact's server on purpose. A server whose ID
 * is unknown is in no list, but may say in the same line that it is no voter. */
static bool is_outsider(const narrator *n, const log_fact *fact)
{
    const server *leader = &n->servers[n->leader];
    const log_fact *next = n->servers[fact->server].next;
    if (fact->server == n->leader)
        return false;
    if (sim_has(n->removed, (sim_id)fact->server))
        return true;
    return next && log_is_same_line(next, fact) && next->kind == FACT_NOT_MEMBER &&
           !next->peer && leader->role == LEADER && leader->role_source->server == n->leader;
}

void narrator_lose_leader(narrator *n, const log_fact *fact)
{
    server *s = &n->servers[fact->server];
    const bool other = fact->peer && fact->peer != fact->server;
    if (is_outsider(n, fact)) {
        s->follows = false;
        return;
    }
    if (fact->peer && is_news_of_leader(n, fact)) {
        log_note(n->w, fact, "had_leader", other ? "had \1 as leader" : "was the leader");
        if (fact->has_term) {
            event_number(n->w, "term", fact->term);
            *sim_key_value(&n->winners, fact->peer, fact->term, 0) = 1;
        }
        if (!fact->has_term || fact->term >= n->leader_term)
            narrator_change_leader(n, fact->peer, fact->term);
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
