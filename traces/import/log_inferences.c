/* log_inferences.c - marks what several lines of one server show together: the term of a lost
 * leader, a log that has grown between two campaigns, the size of a quorum, a step-down, the
 * term of a campaign, and a follower without a leader. */
#include "traces/import/log_facts.h"

#define STEP_US LOG_SECOND /* between the lines about one message or timeout */

/* `earlier` may be NULL. */
static bool is_same_step(const log_fact *earlier, const log_fact *later)
{
    return earlier && later->at_us - earlier->at_us <= STEP_US;
}

/* Whether the loss of a leader comes from a line about a timeout, which is the next fact. */
static bool is_lost_by_timeout(const log_fact *loss, const log_fact *end)
{
    return loss + 1 < end && loss[1].kind == FACT_TIMEOUT && loss[1].line == loss->line;
}

/* A timeout that names the lost leader precedes the campaign for the next term. */
static void take_term_from_campaign(log_fact *loss, const log_fact *end)
{
    const log_fact *campaign = loss + 2; /* after the timeout */
    while (campaign < end && campaign->kind == FACT_CLUSTER)
        campaign++;
    if (campaign < end &&
        (campaign->kind == FACT_CAMPAIGN || campaign->kind == FACT_CANDIDATE) &&
        campaign->term > 1 && is_same_step(loss, campaign)) {
        loss->term = campaign->term - 1;
        loss->has_term = true;
    }
}

typedef struct role_change {
    log_fact *role;
    log_fact *old_term; /* a FACT_TERM of the same step, before the role; or NULL */
} role_change;

/* A server that logs the loss after its change of role had that leader in the term before the
 * change. If it names itself, it was the leader until then. */
static void take_term_from_change(log_fact *loss, role_change change)
{
    if (loss->peer == loss->server && change.role->kind == FACT_FOLLOWER) {
        log_fact *first = change.old_term ? change.old_term : change.role;
        first->was_leading = true;
    }
    /* The target of a transfer campaigns without first stating its term. */
    const bool campaigns = change.role->kind == FACT_CANDIDATE && change.role->term > 1;
    loss->has_term = change.old_term || campaigns;
    if (change.old_term)
        loss->term = change.old_term->term;
    else
        loss->term = campaigns ? change.role->term - 1 : 0;
}

/* A FACT_LOST_LEADER is read without a term. Gives it the term in which that leader led, if the
 * facts around it show that. */
static void date_lost_leaders(log_facts history)
{
    log_fact *const end = history.at + history.n;
    log_fact *stated = NULL;  /* the latest FACT_TERM since the latest role */
    role_change change = {0}; /* the latest, while a loss may still belong to it */
    for (log_fact *fact = history.at; fact < end; fact++) {
        if (fact->kind == FACT_TERM) {
            stated = fact;
        } else if (log_is_role(fact)) {
            change = (role_change){fact, is_same_step(stated, fact) ? stated : NULL};
            stated = NULL;
        } else if (fact->kind == FACT_START || fact->kind == FACT_SEES_LEADER) {
            change = (role_change){0};
        } else if (fact->kind == FACT_LOST_LEADER && fact->peer) {
            if (is_lost_by_timeout(fact, end)) {
                take_term_from_campaign(fact, end);
            } else if (is_same_step(change.role, fact)) {
                take_term_from_change(fact, change);
                change = (role_change){0};
            }
        }
    }
}

/* Only a leader makes a log grow. If no line shows the return to follower, lines are missing,
 * and the first campaign is known to last only to its own last request. */
static void find_growth(log_facts history)
{
    log_fact *request =
        NULL; /* the latest with a last index, unless it has won or seen a leader since */
    bool returned = false; /* to the role of a follower, since that request */
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (fact->kind == FACT_LEADER || fact->kind == FACT_SEES_LEADER)
            request = NULL;
        returned |= fact->kind == FACT_FOLLOWER || fact->kind == FACT_START;
        if (fact->kind != FACT_ASKS || !fact->number)
            continue;
        fact->log_grew = request && fact->number > request->number;
        if (fact->log_grew && !returned)
            request->then_followed = true;
        request = fact;
        returned = false;
    }
}

/* A candidate asks all other voters. An excerpt may lack some of these lines, unless it has the
 * role before them and a line of the library after them. */
static void count_requests(log_facts history)
{
    log_fact *last = NULL;
    sim_set asked = 0;
    bool follows_role = false;
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (!log_is_protocol_step(fact) || fact->peer == fact->server)
            continue;
        if (fact->kind == FACT_ASKS && fact->asks_all && follows_role) {
            asked |= sim_one((sim_id)fact->peer);
            last = fact;
            continue;
        }
        if (last) /* a majority of those that it asked and itself */
            last->quorum = (uint8_t)((sim_count(asked) + 1) / 2 + 1);
        follows_role = fact->kind == FACT_CANDIDATE || fact->kind == FACT_PRE_CANDIDATE;
        asked = 0;
        last = NULL;
    }
}

/* A step-down with `already` may be logged long after the leadership has ended. Its reason
 * holds if the server's last role is that of a leader, or if it becomes a follower at once. */
static void confirm_step_downs(log_facts history)
{
    log_fact *const end = history.at + history.n;
    const log_fact *last = NULL, *next = history.at;
    for (log_fact *fact = history.at; fact < end; fact++) {
        if (log_is_role(fact))
            last = fact;
        if (fact->kind != FACT_STEPS_DOWN || !fact->already)
            continue;
        while (next < end && (next < fact || !log_is_role(next)))
            next++;
        const bool still_led = last && last->kind == FACT_LEADER;
        const bool follows_at_once =
            next < end && next->kind == FACT_FOLLOWER && is_same_step(fact, next);
        if (still_led || follows_at_once)
            fact->already = false; /* it is the step-down itself, and keeps its reason */
        else
            fact->text = "was no longer the leader";
    }
}

/* A campaign announces the term after its server's own.  So the next one shows whether it has
 * entered that term, or has only asked for pre-votes. */
static void find_entered_terms(log_facts history)
{
    log_fact *campaign = NULL; /* the latest role, if it is one */
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (!log_is_role_or_term(fact) && fact->kind != FACT_START)
            continue;
        const bool announces = fact->kind == FACT_CAMPAIGN && fact->has_term;
        if (campaign && announces && fact->term == campaign->term + 1)
            campaign->enters_term = true;
        campaign = announces ? fact : NULL;
    }
}

/* A follower may begin to follow without a line.  It has not, if its next step is a timeout
 * that says that it had no leader. */
static void find_followers_of_none(log_facts history)
{
    log_fact *step = NULL; /* the latest */
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (fact->kind == FACT_LOST_LEADER && fact->already && step &&
            step->kind == FACT_FOLLOWER)
            step->follows_none = true;
        if ((log_is_protocol_step(fact) && fact->kind != FACT_LOST_LEADER) ||
            fact->kind == FACT_START || (fact->kind == FACT_LOST_LEADER && fact->peer))
            step = fact;
    }
}

void log_draw_inferences(log_import *import)
{
    for (log_facts history = {0}; log_next_server(import->facts, &history);) {
        date_lost_leaders(history);
        find_growth(history);
        count_requests(history);
        confirm_step_downs(history);
        find_entered_terms(history);
        find_followers_of_none(history);
    }
}
