/* log_reports.c - removes the reports of a leader that other lines show to be wrong.
 *
 * A follower's line "c is my leader in term 8" usually proves that c won term 8. There are two
 * exceptions. Up to version 3.1, etcd takes the sender of any reply with a higher term for its
 * leader, even a mere candidate. And the log of c itself may show that it did not win. */
#include "traces/import/log_facts.h"

#include <assert.h>
#include <inttypes.h>

#define STEP_US LOG_SECOND /* between the lines about one message */

enum {               /* what the logs show about one server in one term */
       WON = 1,      /* by its own log */
       REPORTED = 2, /* as leader by a line that does not follow its reply */
};

typedef struct reports {
    log_import *import;
    log_facts cluster;
    sim_key_table terms; /* by server and term: the bits above */
    /* By server and term: 1 + the position of a fact that shows that it did not win. */
    sim_key_table denials;
    bool warned;
} reports;

static bool is_report(const log_fact *fact)
{
    return fact->kind == FACT_SEES_LEADER && fact->has_term && fact->peer != fact->server;
}

/* The server's latest received message after this fact, given the one before it. A
 * FACT_LOST_LEADER with `lasts` resets it to NULL. */
static const log_fact *latest_message(const log_fact *fact, const log_fact *message)
{
    if (fact->kind == FACT_LOST_LEADER && fact->lasts)
        return NULL;
    return fact->kind == FACT_RECEIVES ? fact : message;
}

/* Whether the report may only name the sender of the latest message, which was a reply. */
static bool follows_reply(const log_fact *report, const log_fact *message)
{
    return message && message->peer == report->peer && message->has_term &&
           message->term == report->term && report->at_us - message->at_us <= STEP_US &&
           sim_message_classify(message->text).reply;
}

static void index_wins(reports *r)
{
    for (const log_fact *fact = r->cluster.at; fact < r->cluster.at + r->cluster.n; fact++) {
        const bool leads = fact->kind == FACT_LEADER || fact->kind == FACT_LEADING ||
                           (fact->kind == FACT_SEES_LEADER && fact->peer == fact->server);
        if (leads && fact->has_term)
            *sim_key_value(&r->terms, fact->server, fact->term, 0) |= WON;
    }
}

/* Returns whether a report lacks its leader's own line about the win. */
static bool index_reports(reports *r, log_facts history)
{
    const log_fact *message = NULL;
    bool lacks_win = false;
    for (const log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        message = latest_message(fact, message);
        if (!is_report(fact))
            continue;
        uint32_t *known = sim_key_value(&r->terms, fact->peer, fact->term, 0);
        lacks_win |= !(*known & WON);
        if (!follows_reply(fact, message))
            *known |= REPORTED;
    }
    return lacks_win;
}

/* A server's history since it last stated its term. A candidate's mere mention of its present
 * term does not count. */
typedef struct since_term {
    const log_fact *stated; /* that fact; NULL if there is none, or the server has led since */
    sim_set asked, granted; /* its real requests for votes, and the votes that it got */
} since_term;

/* The term that this fact shows the server not to have won, or 0. An excerpt may omit a win, so
 * the facts must show an unbroken history. A restart does not, because a killed server's last
 * lines can be lost. */
static uint64_t term_not_won(const since_term *since, const log_fact *fact)
{
    const log_fact *before = since->stated;
    if (!before || before->part != fact->part || before->guessed_server != fact->guessed_server)
        return 0;
    assert(log_states_term(before));
    if (before->kind != FACT_CANDIDATE) {
        /* It enters a new term as a follower, in one step. */
        const bool enters_as_follower = fact->kind == FACT_FOLLOWER && fact->has_term &&
                                        fact->term > before->term &&
                                        fact->at_us - before->at_us <= STEP_US;
        return enters_as_follower ? fact->term : 0;
    }
    if (since->granted && 2 * sim_count(since->granted) >= sim_count(since->asked))
        return 0; /* with enough votes, it is only the line about the win that is missing */
    const bool takes_other_role =
        fact->has_term && (fact->kind == FACT_FOLLOWER || fact->kind == FACT_PRE_CANDIDATE ||
                           fact->kind == FACT_CANDIDATE);
    /* A role in the next term could also follow a leadership. That counts only if the log has
     * the campaign's requests, and so seems detailed enough to have a win too. */
    const bool is_unbroken =
        fact->term == before->term || (fact->term == before->term + 1 && since->asked);
    return fact->kind == FACT_STOP || (takes_other_role && is_unbroken) ? before->term : 0;
}

/* Notes the fact as the proof that its server did not win the term. Term 0 is ignored. */
static void deny(reports *r, const log_fact *fact, uint64_t term)
{
    uint32_t *denial = term ? sim_key_value(&r->denials, fact->server, term, 0) : NULL;
    if (denial && !*denial)
        *denial = (uint32_t)(fact - r->cluster.at) + 1;
}

static void index_denials(reports *r, log_facts history)
{
    since_term since = {0};
    for (const log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        /* The other server of a real request or vote, if any. */
        const sim_set other =
            fact->peer != fact->server && !fact->pre ? sim_one((sim_id)fact->peer) : 0;
        if (fact->kind == FACT_ASKS)
            since.asked |= other;
        if (fact->kind == FACT_GRANTED_BY)
            since.granted |= other;
        if (fact->kind == FACT_GRANTS && fact->has_term && other)
            deny(r, fact, fact->term); /* it has voted for another server */
        else
            deny(r, fact, term_not_won(&since, fact));
        const bool continues_campaign = since.stated && since.stated->kind == FACT_CANDIDATE &&
                                        fact->kind == FACT_TERM &&
                                        fact->term == since.stated->term;
        if (log_states_term(fact) && !continues_campaign)
            since = (since_term){.stated = fact};
        else if (fact->kind == FACT_LEADER || fact->kind == FACT_LEADING)
            since.stated = NULL;
    }
}

/* Returns whether the report is false, and warns of the first that the leader's log denies and
 * no reply explains. A report is true if the leader's own log has the win. It is also true if
 * some report does not follow a reply, and the leader's log does not deny it. */
static bool refute_report(reports *r, const log_fact *report, const log_fact *message)
{
    const uint32_t known = *sim_key_value(&r->terms, report->peer, report->term, 0);
    const uint32_t denial = *sim_key_value(&r->denials, report->peer, report->term, 0);
    if (known & WON || (known & REPORTED && !denial))
        return false;
    if (denial && !r->warned && !follows_reply(report, message)) {
        log_warn(
            r->import,
            "%s names %s as the leader of term %" PRIu64
            ", but its own log shows that it did not win that term (%s). This leadership is "
            "left out.",
            log_place(r->import, report), r->import->result.servers[report->peer].name,
            report->term, log_place(r->import, &r->cluster.at[denial - 1]));
        r->warned = true;
    }
    return true;
}

/* The server goes on to name its false leader, until it logs that it has lost that one. */
static void remove_from(reports *r, log_facts history)
{
    const log_fact *message = NULL;
    uint32_t believed = 0;
    uint64_t term = 0;
    for (log_fact *fact = history.at; fact < history.at + history.n; fact++) {
        message = latest_message(fact, message);
        if (fact->kind == FACT_LOST_LEADER && believed && fact->peer == believed) {
            fact->peer = 0;
            fact->term = 0;
            fact->has_term = false;
        } else if (is_report(fact) && refute_report(r, fact, message)) {
            believed = fact->peer;
            term = fact->term;
            fact->kind = FACT_REMOVED;
        } else if (fact->kind == FACT_SEES_LEADER && fact->term != term) {
            believed = 0;
        }
    }
}

void log_remove_false_reports(log_import *import, log_facts cluster)
{
    reports r = {.import = import, .cluster = cluster};
    bool lacks_win = false; /* otherwise every report is true */
    index_wins(&r);
    for (log_facts history = {0}; log_next_server(cluster, &history);)
        lacks_win |= index_reports(&r, history);
    if (lacks_win) {
        for (log_facts history = {0}; log_next_server(cluster, &history);)
            index_denials(&r, history);
        for (log_facts history = {0}; log_next_server(cluster, &history);)
            remove_from(&r, history);
    }
    sim_key_table_free(&r.terms);
    sim_key_table_free(&r.denials);
}
