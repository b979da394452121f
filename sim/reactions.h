/* reactions.h - a script acts in a node's place, to tell a bug that only this node has.
 *
 *     const sim_reaction deaf = {.what = SIM_SCRIPTED_IGNORE, .reason = "it has no leader",
 *                                .from = sim_one(1), .to = sim_one(3)};
 *     sim_react(t, &deaf, &error);
 *
 * A *rule* stands between the network and the node.  A message that it *catches* has a DELIVER
 * event, but the engine never sees it, so it changes neither the node's term nor its timers.
 * If several rules match, the oldest catches it.  sim_release_messages() ends rules. */
#ifndef SIM_REACTIONS_H
#define SIM_REACTIONS_H
#include "sim/sim.h"

typedef struct sim_reaction {
    sim_scripted what; /* IGNORE or REFUSE */
    const char *reason;
    sim_set from, to;
    bool both;     /* also in the opposite direction */
    uint32_t type; /* these two as in sim_filter; the content is that of sim_select_content() */
    uint64_t id;
} sim_reaction;

/* Whether messages of this type ask for a vote or an append, and the engine has their reply. */
bool sim_can_be_refused(const sim_engine *engine, uint32_t type);
/* Adds a rule. */
bool sim_react(sim *t, const sim_reaction *reaction, sim_error *error);
/* Like sim_inject(), but diagrams show the message as its sender's, with the reason. */
bool sim_inject_for(sim *t, const char *reason, const sim_filter *head,
                    const sim_forged_field *fields, uint32_t n, sim_error *error);

/* Whether a rule in force catches some or all messages of the link. */
bool sim_reactions_watch_link(const sim *t, sim_id from, sim_id to);
/* Whether one catches all of them, whatever their type. */
bool sim_reactions_catch_all(const sim *t, sim_id from, sim_id to);
/* The line of a rule in force that has refused appends between these nodes, or 0. */
uint32_t sim_refusal_line(const sim *t, sim_id a, sim_id b);
/* Rules are numbered from 1, also those that have ended. */
uint64_t sim_reactions_n(const sim *t);
bool sim_reaction_has_caught(const sim *t, uint64_t number);

#endif
