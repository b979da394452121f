/* activity.c - see activity.h. */
#include "scenarios/search/activity.h"
#include "sim/checker/rules.h"

void search_activity_observe(void *activity, const sim_event *e)
{
    uint32_t *bits = activity;
    *bits |= ACTIVITY_KNOWN;
    if (e->kind == SIM_EVENT_ROLE && e->as.role.to == SIM_LEADER)
        *bits |= ACTIVITY_LEADER;
    else if (e->kind == SIM_EVENT_APPLY && *bits & ACTIVITY_COMMAND)
        *bits |= ACTIVITY_APPLY;
    else if (e->kind == SIM_EVENT_RESTART)
        *bits |= ACTIVITY_RESTART;
    else if (e->kind == SIM_EVENT_SNAPSHOT)
        *bits |= ACTIVITY_SNAPSHOT;
    else if (e->kind == SIM_EVENT_APPEND)
        for (uint32_t i = 0; i < e->as.append.n; i++)
            if (e->as.append.entries[i].kind != SIM_ENTRY_NOOP)
                *bits |= ACTIVITY_COMMAND;
}

search_activity search_activity_begin(const sim *cluster)
{
    search_activity a = {.bits = ACTIVITY_KNOWN};
    for (sim_id id = 1; id <= (sim_id)sim_nodes(cluster); id++)
        if (sim_view_of(cluster, id)->term)
            a.bits |= ACTIVITY_PREPARED_DISK;
    return a;
}

void search_activity_follow(search_activity *a, const sim *cluster, const sim_event *e)
{
    search_activity_observe(&a->bits, e);
    if (e->kind == SIM_EVENT_COMMAND) {
        const sim_verb verb = e->as.command.verb_id;
        a->about_votes = false;
        a->attempted = verb == SIM_VERB_RESTART    ? ACTIVITY_RESTART
                       : verb == SIM_VERB_SNAPSHOT ? ACTIVITY_SNAPSHOT
                                                   : 0;
    } else if (e->kind == SIM_EVENT_TIMER) {
        a->about_votes = e->as.timer.timer == SIM_TIMER_ELECTION ||
                         (e->as.timer.timer == SIM_TIMER_WAKE &&
                          sim_view_of(cluster, e->node)->role != SIM_LEADER);
    } else if (e->kind == SIM_EVENT_DELIVER) {
        const sim_message *m = e->as.message.message;
        a->about_votes =
            sim_is_about_votes(sim_message_kind_of(sim_engine_of(cluster), m->type));
    } else if (e->kind == SIM_EVENT_ROLE && e->as.role.to == SIM_LEADER) {
        a->about_votes = false; /* its no-op may be the next call */
    }
}

static bool is_election_rule(const char *id)
{
    const check_rule rule = check_rule_named(id);
    return check_invariant_of(rule) == check_invariant_of(RULE_two_votes) ||
           check_invariant_of(rule) == check_invariant_of(RULE_term_falls);
}

static bool has_leader(const sim *t)
{
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
        if (sim_lifecycle_of(t, id) == SIM_UP && sim_view_of(t, id)->role == SIM_LEADER)
            return true;
    return false;
}

uint32_t search_activity_end(const search_activity *a, const sim *cluster)
{
    const bool failed = sim_failure(cluster) != NULL;
    const sim_violation_info *violation = sim_violation(cluster);
    const bool in_election = failed      ? a->about_votes
                             : violation ? is_election_rule(violation->rule)
                                         : !has_leader(cluster);
    return a->bits | (failed ? a->attempted : 0) |
           (in_election ? ACTIVITY_ENDS_IN_ELECTION : 0);
}
