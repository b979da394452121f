/* log_doubts.c - removes contradictions that rest on an uncertain identity.
 *
 * A vote for "n1" and a vote for "10.0.0.1:8300" are a double vote only if these are two
 * servers. Of two such statements, the weaker one is removed. */
#include "traces/import/log_facts.h"

typedef struct doubts {
    log_import *import;
    log_facts cluster;
    key_table
        first; /* by voter and term: the position of the first statement, and its choice */
    bool warned;
} doubts;

/* The fact says that `voter` chose this server, or with voter 0, that this server led. */
static void hear(doubts *d, log_fact *fact, uint32_t voter, uint32_t choice)
{
    uint32_t *entry = key_value(&d->first, voter, fact->term, 0);
    if (!*entry)
        *entry = (uint32_t)(fact - d->cluster.at) * LOG_SERVER_SLOTS + choice;
    const log_fact *first = &d->cluster.at[*entry / LOG_SERVER_SLOTS];
    const uint32_t first_choice = *entry % LOG_SERVER_SLOTS;
    if (choice == first_choice)
        return;
    /* What a line says about two other servers holds, whichever server wrote it. */
    const bool guessed = (fact->guessed_server && fact->kind != FACT_SEES_LEADER) ||
                         (first->guessed_server && first->kind != FACT_SEES_LEADER);
    const bool distinct = d->import->distinct[choice] & sim_one((sim_id)first_choice);
    const log_server *servers = d->import->result.servers;
    const bool may_be_copy = fact->quote == first->quote && fact->stamp.us == first->stamp.us &&
                             !(servers[choice].aliases_n && servers[first_choice].aliases_n);
    if (distinct && !guessed && !may_be_copy)
        return;
    if ((distinct || !voter) && !d->warned) {
        log_warn(d->import,
                 "%s may contradict %s, but the identity of a server is ambiguous, so the line "
                 "is left out. To judge it, name the servers with --server.",
                 log_place(d->import, fact), log_place(d->import, first));
        d->warned = true;
    }
    fact->kind = FACT_REMOVED;
}

static void hear_fact(doubts *d, log_fact *fact)
{
    const uint8_t kind = fact->kind;
    const bool is_request = sim_is_request(sim_message_classify(fact->text), SIM_RPC_VOTE);
    if (kind == FACT_LEADER || kind == FACT_LEADING || kind == FACT_SEES_LEADER)
        hear(d, fact, 0, kind == FACT_SEES_LEADER ? fact->peer : fact->server);
    if (kind == FACT_CANDIDATE)
        hear(d, fact, fact->server, fact->server);
    if (kind == FACT_GRANTS)
        hear(d, fact, fact->server, fact->peer);
    if (kind == FACT_GRANTED_BY)
        hear(d, fact, fact->peer, fact->server);
    if (kind == FACT_GRANTS || kind == FACT_REFUSES || kind == FACT_IGNORES ||
        (kind == FACT_RECEIVES && is_request))
        hear(d, fact, fact->peer, fact->peer);
}

static int weakness(const log_import *import, const log_fact *fact)
{
    return (fact->kind == FACT_LEADER || fact->kind == FACT_CANDIDATE ? 0 : 2) +
           (fact->guessed_server || !import->result.servers[fact->server].aliases_n);
}

void log_remove_doubts(log_import *import, log_facts cluster)
{
    doubts d = {.import = import, .cluster = cluster};
    for (int level = 0; level < 4; level++)
        for (log_fact *fact = cluster.at; fact < cluster.at + cluster.n; fact++)
            if (fact->has_term && !fact->pre && weakness(import, fact) == level)
                hear_fact(&d, fact);
    key_table_free(&d.first);
}
