/* log_events.c - turns the ordered facts of a cluster into the events of a recording.
 *
 * tell() has a case for each kind of fact that can become events. For example,
 * "n1 is a candidate in term 5" becomes three events: n1 enters term 5, votes for itself, and
 * takes the role. The rest of the file limits the events to the period between --since and
 * --until. In the text of a note, \1 stands for the peer's name. */
#include "traces/import/log_narrator.h"

#include "traces/import/log_notes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { UNTIMED_LINE_US = 1000 }; /* between facts, if none of them has a stamp */

/* The first list is told also if the header has it, because it holds only from its line on. */
static void tell_voters(narrator *n, const log_fact *fact)
{
    server *s = &n->servers[fact->server];
    const sim_set own = sim_one((sim_id)fact->server);
    s->is_nonvoter = false; /* the list's nonvoters follow it */
    s->gave_up_vote = s->role == LEADER && !(fact->voters & own);
    if (s->role == LEADER)
        n->removed = ~fact->voters;
    /* A removed server may still list itself. */
    n->removed &= ~(s->role == LEADER ? fact->voters : fact->voters & ~own);
    if (fact->voters == s->voters && n->listing && n->listing->voters == fact->voters &&
        n->listing->nonvoters == fact->nonvoters)
        return;
    narrator_begin_event(n, "config", fact->server);
    s->voters = fact->voters;
    event_members(n->w, fact->voters, fact->nonvoters);
    n->listing = fact;
    n->quorum = 0;
}

/* A vote, a request for one, or any other message. */
static bool is_about_message(const log_fact *fact)
{
    return fact->kind == FACT_ASKS || fact->kind == FACT_GRANTS || fact->kind == FACT_REFUSES ||
           fact->kind == FACT_IGNORES || fact->kind == FACT_GRANTED_BY ||
           fact->kind == FACT_REFUSED_BY || fact->kind == FACT_SENDS ||
           fact->kind == FACT_RECEIVES;
}

/* A leader's own list of members shows how it has lost its vote. */
static const char *reason_to_step_down(const server *s, const log_fact *fact)
{
    if (!s->gave_up_vote || fact->already)
        return fact->text;
    return s->is_nonvoter ? "was demoted" : "was removed from the cluster";
}

static void tell(narrator *n, const log_fact *fact)
{
    const uint32_t id = fact->server;
    server *s = &n->servers[id];
    if (s->stop && log_is_protocol_step(fact))
        narrator_start(
            n, fact, /*has_term=*/false); /* it runs again, although no line shows its start */
    if (s->stop && fact->kind != FACT_START && fact->kind != FACT_PROBLEM &&
        fact->kind != FACT_TROUBLE)
        return; /* of a stopped server, only a start or a problem is told */
    if (fact->peer == id && is_about_message(fact)) {
        narrator_tell_own_message(n, fact);
        return;
    }
    if (fact->was_leading)
        narrator_find_leading(n, fact, fact->kind == FACT_TERM);
    switch (fact->kind) {
    case FACT_FOLLOWER:
        narrator_tell_role(n, fact, FOLLOWER);
        if (fact->follows_none) {
            log_note(n->w, fact, "no_leader", "has no leader");
            event_flag(n->w, "lasts", true);
        }
        break;
    case FACT_PRE_CANDIDATE:
        narrator_tell_role(n, fact, PRE_CANDIDATE);
        break;
    case FACT_CANDIDATE:
        narrator_tell_role(n, fact, CANDIDATE);
        break;
    case FACT_LEADER:
        narrator_tell_role(n, fact, LEADER);
        break;
    case FACT_TERM:
        if (s->role == LEADER && s->has_term)
            narrator_follow_in(n, id, fact->term);
        narrator_enter_term(n, id, fact->term);
        break;
    case FACT_CAMPAIGN:
        s->has_term = false;
        if (fact->enters_term)
            narrator_enter_term(n, id, fact->term);
        narrator_take_role(n, id, CANDIDATE, "");
        s->campaign = fact->term;
        s->campaign_open = true;
        s->unanswered = 0;
        break;
    case FACT_LEADING:
        narrator_find_leading(n, fact, fact->has_term);
        break;
    case FACT_LOST_QUORUM:
        narrator_find_leading(n, fact, /*has_term=*/false);
        log_note(n->w, fact, "no_quorum", "has no quorum");
        if (s->role == LEADER)
            narrator_take_role(n, id, FOLLOWER, "lost its quorum");
        break;
    case FACT_STEPS_DOWN:
        if (fact->already) /* the line is late, so its latest input is not the cause */
            s->input = 0;
        if (s->role == LEADER)
            narrator_take_role(n, id, FOLLOWER, reason_to_step_down(s, fact));
        break;
    case FACT_HAS_LED: /* the line may come late, so it does not end a logged election */
        narrator_find_leading(n, fact, /*has_term=*/false);
        if (s->role == LEADER && s->role_source->kind != FACT_LEADER)
            narrator_take_role(n, id, FOLLOWER, fact->text);
        break;
    case FACT_TRANSFERS:
        log_note(n->w, fact, "transfer",
                 fact->peer ? "begins to hand over its leadership to \1"
                            : "begins to hand over its leadership");
        break;
    case FACT_SEES_LEADER:
        narrator_see_leader(n, fact);
        break;
    case FACT_LOST_LEADER:
        narrator_lose_leader(n, fact);
        break;
    case FACT_TIMEOUT:
        if (s->urged && fact->at_us - s->urged->at_us <= REACTION_US)
            break; /* the TimeoutNow began this election */
        narrator_begin_input(n, "timer", id, 0);
        event_text(n->w, "timer", "election");
        break;
    case FACT_ASKS:
        narrator_tell_request(n, fact);
        break;
    case FACT_GRANTS:
    case FACT_REFUSES:
    case FACT_IGNORES:
        narrator_tell_answer(n, fact);
        break;
    case FACT_GRANTED_BY:
    case FACT_REFUSED_BY:
        narrator_hear_answer(n, fact);
        break;
    case FACT_SENDS:
    case FACT_RECEIVES:
        narrator_tell_message(n, fact);
        break;
    case FACT_START:
        narrator_start(n, fact, fact->has_term);
        break;
    case FACT_STOP:
        narrator_stop(n, fact);
        break;
    case FACT_UNREACHABLE:
        if (fact->has_term) /* it was a request for a vote */
            s->unanswered |= sim_one((sim_id)fact->peer);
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
        narrator_tell_quorum(n, fact, fact->number);
        break;
    case FACT_STOPPING:
        if (!s->stopping)
            log_note(n->w, fact, "stopping", "begins to shut down");
        s->stopping = true;
        break;
    case FACT_NONVOTER:
        s->is_nonvoter = true;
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
        n->w->fact = s->stop;
        narrator_stop(n, s->stop);
        return;
    }
    n->w->fact = s->term_source;
    if (s->has_term) {
        s->has_term = false; /* so that the term is written again */
        narrator_enter_term(n, id, s->term);
    }
    n->w->fact = s->role_source;
    if (s->role != UNKNOWN)
        narrator_take_role(n, id, s->role, s->role == LEADER ? ALREADY_LEADER : "");
}

/* Repeats the state from before the period. Its events cite the lines that set it. The leader
 * comes first, so that a running campaign can depose it. A replaced leader stays unknown. */
static void recall_state(narrator *n)
{
    const server *leader = &n->servers[n->leader];
    recall_server(n, n->leader);
    if (n->listing) {
        n->w->fact = n->listing;
        narrator_begin_event(n, "config", n->listing->server);
        event_members(n->w, n->listing->voters, n->listing->nonvoters);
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
    narrator_begin_input(n, "section", 0, 0);
    event_text(n->w, "title",
               first->kind == FACT_NEW_CLUSTER && *first->text ? first->text : title);
}

/* Sets each fact's `after` to the distance to its server's next fact, or 0, and its is_alone.
 * Notes each server's first fact, first term and wins. */
static void prepare(narrator *n, log_facts cluster)
{
    for (size_t id = 0; id < LOG_SERVER_SLOTS; id++)
        n->servers[id] = (server){.voters = n->setting->voters};
    for (log_fact *fact = cluster.at + cluster.n; fact > cluster.at;) {
        fact--;
        server *s = &n->servers[fact->server];
        fact->after = s->next ? (uint32_t)(s->next - fact) : 0;
        const bool shares_line =
            s->next && s->next->line == fact->line && s->next->part == fact->part;
        fact->is_alone = !shares_line;
        if (shares_line)
            fact[fact->after].is_alone = false;
        s->next = fact;
        if (log_states_term(fact))
            s->first_term = fact->term;
        s->wins |= fact->kind == FACT_LEADER;
        if (fact->kind == FACT_LEADER && fact->has_term)
            *sim_key_value(&n->winners, fact->server, fact->term, 0) = 1;
    }
}

/* Begins to write, at the first fact that is not before --since. */
static void open_period(narrator *n, log_facts cluster, const log_fact *fact,
                        bool has_earlier_facts)
{
    n->w->muted = false;
    n->w->fact = fact;
    if (n->setting->has_sections)
        begin_section(n, cluster.at);
    recall_state(n);
    if (has_earlier_facts && !n->w->at_us)
        n->w->import->result.recalled_n = n->w->seq;
}

/* Tells the fatal lines that precede this time. *now_us is as in tell_period(). */
static void tell_fatal_lines(narrator *n, int64_t before_us, int64_t *now_us)
{
    const log_facts lines = n->setting->fatal_lines;
    for (; n->fatal_lines_told < lines.n; n->fatal_lines_told++) {
        const log_fact *line = &lines.at[n->fatal_lines_told];
        if (line->at_us >= before_us)
            break;
        if (line->at_us > *now_us) {
            n->w->at_us += (uint64_t)(line->at_us - *now_us);
            *now_us = line->at_us;
        }
        n->w->fact = line;
        n->w->cause = 0;
        event_begin(n->w, "note", line->server);
        event_text(n->w, "text", line->quote);
    }
}

/* The facts before --since are told too, but muted, so that they only set the state. */
static void tell_period(narrator *n, log_facts cluster)
{
    int64_t now_us = INT64_MIN; /* by the logs' clocks; it never goes back */
    n->w->muted = true;
    for (const log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++) {
        n->servers[fact->server].previous = fact;
        n->servers[fact->server].next = fact->after ? fact + fact->after : NULL;
        if (!fact->server)
            continue;
        const bool has_earlier_facts = now_us != INT64_MIN;
        const bool is_late = fact->at_us > n->setting->until_us;
        if (is_late && !has_earlier_facts)
            break; /* the cluster begins after the period */
        if (n->w->muted && fact->at_us >= n->setting->since_us) {
            open_period(n, cluster, fact, has_earlier_facts);
            now_us = has_earlier_facts ? n->setting->since_us : fact->at_us;
        }
        if (is_late)
            break; /* only now, because a period without facts still has its state */
        if (!n->w->muted)
            tell_fatal_lines(n, fact->at_us, &now_us);
        if (fact->at_us > now_us) {
            if (!n->w->muted)
                n->w->at_us += (uint64_t)(fact->at_us - now_us);
            now_us = fact->at_us;
        }
        if (!n->w->import->stamp_form)
            n->w->at_us += UNTIMED_LINE_US;
        n->w->fact = fact;
        tell(n, fact);
    }
    if (!n->w->muted)
        tell_fatal_lines(n, INT64_MAX, &now_us);
}

void log_tell_cluster(event_writer *writer, const log_setting *setting, log_facts cluster)
{
    narrator n = {.w = writer, .setting = setting};
    prepare(&n, cluster);
    tell_period(&n, cluster);
    sim_key_table_free(&n.messages);
    free(n.states);
    sim_key_table_free(&n.winners);
}
