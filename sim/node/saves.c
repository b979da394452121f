/* saves.c - which of a call's saves of term and vote can be observed from outside the node.
 *
 * A library with set_term() and set_voted_for() saves twice in one call.  Between the two it
 * has the new term with the old vote, or the old term with the new vote.  That is no vote
 * unless a crash can expose it or a message carries it. */
#include "sim/node/node.h"

#include <assert.h>

/* The position of the last save that no crash can separate from the one at `at`.  The disk
 * starts a new write where sim_disk_must_close() says so. */
static uint32_t last_atomic_save(bool is_synchronous, const sim_actions *todo, uint32_t at)
{
    uint32_t last = at;
    bool log_changed = false;
    /* No action from the position `writes` on writes anything. */
    for (uint32_t i = 0; i < todo->writes; i++) {
        const sim_action_kind kind = todo->at[i].kind;
        const bool replaces = kind == SIM_DO_TRUNCATE || kind == SIM_DO_SNAPSHOT_INSTALL ||
                              kind == SIM_DO_COMPACT;
        if (i > at && replaces && log_changed && !is_synchronous)
            break;
        log_changed |= replaces || kind == SIM_DO_APPEND;
        if (i > at && kind == SIM_DO_HARD_STATE)
            last = i;
    }
    return last;
}

/* Whether the engine's claims tell a granted vote from other messages. */
static bool claims_votes(const sim_engine *engine)
{
    for (uint32_t type = 0; engine->message_claim && type < engine->type_count; type++)
        if (sim_is_reply(sim_message_kind_of(engine, type), SIM_RPC_VOTE))
            return true;
    return false;
}

/* Without claims, any message to the candidate before the next save may be the vote. */
static bool vote_is_sent(const sim_engine *engine, const sim_actions *todo, uint32_t at)
{
    const sim_action *save = &todo->at[at];
    const bool has_claims = claims_votes(engine);
    for (const sim_action *a = save + 1; a < todo->at + todo->n; a++) {
        if (a->kind == SIM_DO_HARD_STATE && !has_claims)
            break;
        if (a->kind == SIM_DO_SEND && a->message->to == save->vote &&
            a->message->term == save->term &&
            (!has_claims || engine->message_claim(a->message).kind == SIM_CLAIM_VOTE))
            return true;
    }
    return false;
}

static bool term_is_sent(const sim_actions *todo, uint32_t at)
{
    for (const sim_action *a = &todo->at[at]; a < todo->at + todo->n; a++)
        if (a->kind == SIM_DO_SEND && a->message->term == todo->at[at].term)
            return true;
    return false;
}

/* A thread that stops between the two saves leaves the first one as the last of its call.
 * Whether this save looks like such a first half, compared with the term and vote that events
 * have shown. */
static bool may_be_half_written(const sim_node *n, const sim_action *save)
{
    if (!sim_is_unfinished(n) || !save->vote)
        return false;
    if (save->term == n->reported_term) {
        /* The previous save had this vote too, and was taken for a first half, so no event has
         * shown it. */
        const bool repeats_half = save->vote == n->threads.hidden_vote;
        /* set_voted_for() came first: the old term has a second vote. */
        const bool changes_vote = n->reported_vote && save->vote != n->reported_vote;
        return repeats_half || changes_vote;
    }
    /* set_term() came first: the new term has the old vote.  A candidate that votes for itself
     * again looks the same, but is complete. */
    const bool campaigns = save->vote == n->id && n->view.role == SIM_CANDIDATE;
    return save->term > n->reported_term && save->vote == n->reported_vote && !campaigns;
}

sim_save_visibility sim_save_visibility_of(const sim *t, const sim_node *n,
                                           const sim_actions *todo, uint32_t at)
{
    const sim_action *save = &todo->at[at];
    assert(save->kind == SIM_DO_HARD_STATE);
    const sim_action *last = &todo->at[last_atomic_save(sim_writes_at_once(t, n), todo, at)];
    const bool is_final = save->term == last->term && save->vote == last->vote;
    if (is_final) { /* the disk will have this term and vote */
        if (may_be_half_written(n, save) && !vote_is_sent(t->engine, todo, at))
            return SIM_SAVE_TERM_ONLY;
        return SIM_SAVE_VISIBLE;
    }
    /* `last` overwrites it, so no crash can expose it. */
    if (save->term < n->reported_term)
        return SIM_SAVE_HIDDEN; /* if the term falls for good, `last` will show that */
    if (save->term > last->term && !term_is_sent(todo, at))
        return SIM_SAVE_HIDDEN; /* the term falls again before any message has it */
    if (save->vote && !vote_is_sent(t->engine, todo, at))
        return SIM_SAVE_TERM_ONLY;
    return SIM_SAVE_VISIBLE;
}
