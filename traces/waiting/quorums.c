/* quorums.c - says how many servers must agree, and that no side of a cut has so many. */
#include "sim/quorum.h"
#include "traces/model/majorities.h"
#include "traces/model/written.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

enum { SIDES_LISTED_MAX = 4 };

/* `commits_with_half` permits a commit by fewer servers, but does not prove that one was due.
 */
static trace_shortfall shortfall(const inquiry *q, sim_id id, sim_set set)
{
    return trace_lacking_quorum(&q->servers[id].members, set, /*half_suffices=*/false);
}

sim_set wait_lacking_quorum(const inquiry *q, sim_id id, sim_set set)
{
    return shortfall(q, id, set).voters;
}

const char *wait_quorum(inquiry *q, sim_id id, sim_set set)
{
    const trace_shortfall lacking = shortfall(q, id, set);
    assert(lacking.voters);
    q->short_of_voters = id;
    if (lacking.half != TRACE_HALF_ONLY)
        return wait_format(q,
                           "the %s voters of the joint configuration must agree too: %u of %s",
                           lacking.half == TRACE_HALF_OLD ? "old" : "new", lacking.quorum,
                           wait_names(q, lacking.voters));
    return wait_format(q, "a quorum is %u of %s", lacking.quorum,
                       lacking.voters == q->all
                           ? wait_format(q, "%u", sim_count(lacking.voters))
                           : wait_format(q, "the voters %s", wait_names(q, lacking.voters)));
}

bool wait_reaches_quorum(const inquiry *q, sim_id id)
{
    const bool may_do_with_half =
        q->t->header.commits_with_half && wait_role_is(q, id, SIM_LEADER);
    return !trace_lacking_quorum(&q->servers[id].members, wait_reachable(q, id, q->all, true),
                                 may_do_with_half)
                .voters;
}

/* The voters that it can exchange messages with. */
static sim_set side_of(const inquiry *q, sim_id id)
{
    return wait_reachable(q, id, wait_voters(q, id), false);
}

/* The one that reaches the most voters.  0: there is none, or one of them reaches a majority.
 */
static sim_id best_minority(const inquiry *q, sim_set servers)
{
    sim_id best = 0;
    for (sim_id id = 0; (id = sim_next(servers, id));) {
        if (!wait_lacking_quorum(q, id, side_of(q, id)))
            return 0;
        best = !best || sim_count(side_of(q, id)) > sim_count(side_of(q, best)) ? id : best;
    }
    return best;
}

/* " (n1 and n2 | n3 and n4)", or "". */
static const char *sides_of(inquiry *q, sim_set voters)
{
    sim_set sides[SIM_NODES_MAX];
    const uint32_t n = trace_model_sides(q->model, voters, sides);
    const char *text = "";
    for (uint32_t i = 0; n <= SIDES_LISTED_MAX && i < n; i++)
        text = wait_format(q, "%s%s%s%s", text, i ? " | " : " (", wait_names(q, sides[i]),
                           i + 1 == n ? ")" : "");
    return text;
}

void wait_say_no_majority(inquiry *q, sim_set candidates)
{
    const sim_id best = best_minority(q, candidates);
    if (!best)
        return;
    const sim_set side = side_of(q, best);
    const sim_set others = side & ~sim_one(best);
    const sim_set voters = wait_voters(q, best) & q->running;
    const char *quorum = wait_quorum(q, best, side);
    const char *sides = sides_of(q, voters);
    bool is_heard = false; /* by a voter that cannot answer */
    for (sim_id id = 0; (id = sim_next(voters & ~side, id));)
        is_heard |= !trace_model_fault(q->model, TRACE_FAULT_CUT, best, id) &&
                    !trace_model_fault(q->model, TRACE_FAULT_LINK_HELD, best, id);
    if (sim_count(candidates) == 1)
        wait_say(q, WAIT_DETAIL, "%s %s %s; %s", wait_name(q, best),
                 is_heard ? "has two-way contact with" : "reaches",
                 others ? wait_format(q, "only %s", wait_names(q, others)) : "no other voter",
                 quorum);
    else if (!best_minority(q, voters))
        wait_say(q, WAIT_DETAIL, "none of %s reaches a majority; %s", wait_names(q, candidates),
                 quorum);
    else if (*sides)
        wait_say(q, WAIT_DETAIL, "no side has a majority%s; %s", sides, quorum);
    else
        wait_say(q, WAIT_DETAIL, "no node reaches a majority; %s", quorum);
}

/* ---- changes of members ---- */

/* Names the latest request that has made one of these nodes a voter, if the quorum has grown
 * with it, or if it has replaced other voters. */
static void say_new_voters(inquiry *q, sim_id informed, sim_set voters)
{
    sim_set before = q->t->members.voters;
    const trace_event *request = NULL;
    const trace_event *found = NULL;
    sim_set replacing = 0;
    for (const trace_event *e = q->t->events; voters && e < q->t->events + q->seq; e++) {
        sim_membership asked = {0};
        if (e->kind == SIM_EVENT_REQUEST && wait_command_of(q, e) && !trace_load_of(q->t, e) &&
            trace_request_change(q->t, e, &asked) && asked.voters & voters & ~before)
            request = e;
        if (e->node_id != informed || !(e->delta->changed & SIM_STATE_CONFIG))
            continue;
        const sim_set after = e->delta->config.voters;
        const sim_set added = after & ~before & voters;
        const bool is_restored = trace_replaces_disk(e) || trace_is_recovery(e);
        if (added && !is_restored &&
            (sim_quorum_size(after, false) > sim_quorum_size(before, false) ||
             before & ~after)) {
            found = request;
            replacing = before & ~after ? added : 0;
        } else if (is_restored ||
                   sim_quorum_size(after, false) < sim_quorum_size(before, false)) {
            found = NULL;
        }
        before = after;
    }
    if (!found || wait_has_cited_line(q, found->line))
        return;
    const char *command = wait_command_words(q, wait_command_of(q, found));
    if (replacing)
        wait_say(q, WAIT_SCRIPTED, "%s has made %s %s", command, wait_names(q, replacing),
                 wait_verb(replacing, "a voter", "voters"));
    else
        wait_say(q, WAIT_SCRIPTED, "%s has raised the quorum", command);
}

/* ---- nodes that do not count ---- */

/* A node campaigns until the change that takes its vote is committed (thesis 4.2.2). */
void wait_say_no_voter(inquiry *q, wait_rank rank, sim_id id, const char *what)
{
    const char *name = wait_name(q, id);
    const char *since = wait_no_vote_since(q, id);
    const bool is_uncommitted = !sim_has(wait_voters(q, id), id) &&
                                q->servers[id].config_index > wait_node(q, id)->commit;
    if (!wait_campaigns(q, id) || !sim_has(q->running, id))
        wait_say(q, rank, "%s is %s%s", name, what, since);
    else if (is_uncommitted)
        wait_say(q, rank,
                 "%s campaigns, because it does not know that its %s is committed, but it does "
                 "not count itself%s",
                 name, sim_has(q->servers[id].members.learners, id) ? "demotion" : "removal",
                 since);
    else
        wait_say(q, rank, "%s campaigns, %s it is %s%s", name,
                 sim_has(wait_voters(q, id), id) ? "and does not know that" : "although", what,
                 since);
}

void wait_say_non_voters(inquiry *q)
{
    const sim_id informed = q->short_of_voters;
    if (!informed || q->t->foreign || !(q->blocked || q->timers_run))
        return;
    sim_set others = 0;
    wait_drop_citations(q);
    const sim_set absent =
        wait_voters(q, informed) & (q->lacking | ~wait_reachable(q, informed, q->all, true));
    say_new_voters(q, informed, absent);
    const uint64_t change = q->has_delayed_change ? 0 : wait_delayed_change(q, informed);
    if (change && wait_removed_by(q, informed, change) & absent)
        wait_say_delayed_change(q, WAIT_DETAIL, informed, q->running);
    else if (change && wait_made_voters_by(q, informed, change) & q->running & ~absent)
        wait_say_delayed_change(q, WAIT_SCRIPTED, informed, q->running);
    for (sim_id id = 0; (id = sim_next(q->running & ~wait_voters(q, informed), id));) {
        const bool learns = sim_has(q->servers[informed].members.learners, id);
        if (learns || trace_removal_of(q->model, q->seq, id))
            wait_say_no_voter(q, WAIT_SCRIPTED, id, learns ? "only a learner" : "not a voter");
        else
            others |= sim_one(id);
    }
    if (others && q->blocked)
        wait_say(q, WAIT_SCRIPTED, "%s %s not in the configuration of %s",
                 wait_names(q, others), wait_verb(others, "runs, but is", "run, but are"),
                 wait_name(q, informed));
}
