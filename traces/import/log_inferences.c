/* log_inferences.c - marks what several lines of one server show together: the term of a lost
 * leader, a log that has grown between two campaigns, the size of a quorum, and a step-down. */
#include "traces/import/log_facts.h"

#define STEP_US LOG_SECOND /* between the lines about one message or timeout */

static bool is_role(const log_fact *fact)
{
    return fact->kind <= FACT_LEADER || fact->kind == FACT_CAMPAIGN;
}

static bool is_same_step(const log_fact *earlier, const log_fact *later)
{
    return earlier && later->at_us - earlier->at_us <= STEP_US;
}

/* A timeout that names the lost leader precedes the campaign for the next term. */
static bool take_term_from_campaign(log_fact *loss, const log_fact *end)
{
    if (end - loss < 2 || loss[1].kind != FACT_TIMEOUT || loss[1].line != loss->line)
        return false;
    const log_fact *campaign = loss + 1;
    while (campaign + 1 < end && (campaign == loss + 1 || campaign->kind == FACT_CLUSTER))
        campaign++;
    if ((campaign->kind == FACT_CAMPAIGN || campaign->kind == FACT_CANDIDATE) &&
        campaign->term > 1 && is_same_step(loss, campaign)) {
        loss->term = campaign->term - 1;
        loss->has_term = true;
    }
    return true;
}

/* A server that logs the loss after its change of role had that leader in the term before the
 * change. If it names itself, it was the leader until then. */
static void date_lost_leaders(log_facts history)
{
    log_fact *const end = history.at + history.n;
    log_fact *stated = NULL, *role = NULL, *before_role = NULL;
    for (log_fact *fact = history.at; fact < end; fact++) {
        if (fact->kind == FACT_TERM) {
            stated = fact;
        } else if (is_role(fact)) {
            role = fact;
            before_role = is_same_step(stated, fact) ? stated : NULL;
            stated = NULL;
        } else if (fact->kind == FACT_START || (fact->kind == FACT_SEES_LEADER && role)) {
            role = NULL;
        } else if (fact->kind == FACT_LOST_LEADER && fact->peer &&
                   !take_term_from_campaign(fact, end) && is_same_step(role, fact)) {
            if (fact->peer == fact->server && role->kind == FACT_FOLLOWER)
                (before_role ? before_role : role)->was_leading = true;
            /* The target of a transfer campaigns without first stating its term. */
            const bool campaigns = role->kind == FACT_CANDIDATE && role->term > 1;
            fact->term = before_role ? before_role->term : campaigns ? role->term - 1 : 0;
            fact->has_term = before_role || campaigns;
            role = NULL;
        }
    }
}

/* Only a leader makes a log grow. If no line shows the return to follower, lines are missing,
 * and the first campaign is known to last only to its own last request. */
static void find_growth(log_facts history)
{
    log_fact *request = NULL;
    bool returned = false;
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
    bool from_start = false;
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        if (fact->kind >= FACT_START || fact->peer == fact->server)
            continue;
        if (fact->kind == FACT_ASKS && fact->asks_all && from_start) {
            asked |= sim_one((sim_id)fact->peer);
            last = fact;
            continue;
        }
        if (last)
            last->quorum = (uint8_t)((sim_count(asked) + 1) / 2 + 1);
        from_start = fact->kind == FACT_CANDIDATE || fact->kind == FACT_PRE_CANDIDATE;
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
        last = is_role(fact) ? fact : last;
        if (fact->kind != FACT_STEPS_DOWN || !fact->already)
            continue;
        while (next < end && (next < fact || !is_role(next)))
            next++;
        if ((last && last->kind == FACT_LEADER) ||
            (next < end && next->kind == FACT_FOLLOWER && is_same_step(fact, next)))
            fact->already = false;
        else
            fact->text = "was no longer the leader";
    }
}

void log_draw_inferences(log_import *import)
{
    for (log_facts history = {0}; log_next_server(import->facts, &history);) {
        date_lost_leaders(history);
        find_growth(history);
        count_requests(history);
        confirm_step_downs(history);
    }
}
