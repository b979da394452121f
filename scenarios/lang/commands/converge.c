/* converge.c - `converge`: heartbeats and deliveries until the followers have caught up. */
#include "scenarios/lang/commands/commands.h"
#include "sim/base/compare.h"
#include "sim/quorum.h"

#include <inttypes.h>
#include <stdio.h>

enum { HEARTBEATS_MAX = 32 };

/* The running leader of the highest term among these nodes, or 0. */
static sim_id newest_leader(const sim *t, sim_set nodes)
{
    sim_id leader = 0;
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        if (sim_lifecycle_of(t, id) == SIM_UP && sim_view_of(t, id)->role == SIM_LEADER &&
            (!leader || sim_view_of(t, id)->term > sim_view_of(t, leader)->term))
            leader = id;
    return leader;
}

static sim_set reachable_members(const sim *t, sim_id leader, sim_set nodes)
{
    const sim_view *view = sim_view_of(t, leader);
    sim_set reachable = 0;
    nodes &= view->voters | view->outgoing | view->learners;
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        if (id != leader && sim_lifecycle_of(t, id) == SIM_UP && sim_reachable(t, leader, id) &&
            sim_reachable(t, id, leader))
            reachable |= sim_one(id);
    return reachable;
}

static sim_id first_lagging(const sim *t, sim_id leader, sim_set followers)
{
    const sim_view *ahead = sim_view_of(t, leader);
    for (sim_id id = 0; (id = sim_next(followers, id));) {
        const sim_view *view = sim_view_of(t, id);
        if (view->term != ahead->term || view->leader != leader ||
            view->commit < ahead->commit || view->last.index != ahead->last.index ||
            view->last.term != ahead->last.term)
            return id;
    }
    return 0;
}

/* A view as a condition on the node. */
static char *describe(lang_run *r, sim_id node, sim_id leader, const sim_view *view)
{
    sim_text text = sim_text_formatted(
        "%s last %" PRIu64 "@%" PRIu64 " commit %" PRIu64 " term %" PRIu64 " follows %s",
        lang_name(r, node), view->last.index, view->last.term, view->commit, view->term,
        leader && leader != node ? lang_name(r, leader) : "nobody");
    return sim_arena_keep(&r->out->arena, &text);
}

/* The failure becomes a failed expectation, from which the report explains the cause. */
static bool give_up(lang_run *r, char *expected, char *actual, const lang_parts *parts)
{
    if (r->tolerant || sim_violation_raise_deferred(r->t))
        return false;
    r->out->expected = expected;
    r->out->actual = actual;
    lang_tell_expectation(r, "converge", actual, false, parts);
    return false;
}

/* The node's voters that run, and can talk with it, are a majority. */
static bool reaches_quorum(const lang_run *r, sim_id node)
{
    const sim_view *v = lang_view(r, node);
    sim_set heard = 0;
    for (sim_id id = 0; (id = sim_next(v->voters | v->outgoing, id));) {
        const bool is_linked = id == node || (r->source->is_linked(r->self, node, id) &&
                                              r->source->is_linked(r->self, id, node));
        if (is_linked && sim_lifecycle_of(r->t, id) == SIM_UP && !sim_disk_is_held(r->t, id))
            heard |= sim_one(id);
    }
    return sim_has(heard, node) && sim_is_quorum(heard, v->voters, v->outgoing, false);
}

/* Ample time for an election, or 0 if no node can win one. */
static sim_us time_for_election(const lang_run *r)
{
    enum { TIMEOUTS = 10 };
    sim_us timeout = 0;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(sim_nodes(r->t)), id));)
        if (reaches_quorum(r, id))
            timeout = sim_max(timeout, sim_node_options_of(r->t, id)->election_timeout.high);
    return TIMEOUTS * timeout;
}

/* former: the leader that has stepped down during this line, or 0.  Waiting for a leader before
 * the line would not help then, because there was one. */
static void hint_at_election(lang_run *r, sim_id former)
{
    const sim_us time = time_for_election(r);
    if (!time)
        return;
    sim_text hint = sim_text_of("");
    if (former)
        sim_text_format(&hint, "%s stepped down during it, and ", lang_name(r, former));
    sim_text_format(&hint, "it starts no election; before it, write '%s ",
                    former ? "advance" : "await leader within");
    sim_text_us(&hint, time);
    (void)snprintf(r->error.hint, sizeof r->error.hint, "%s'", hint.at);
    sim_text_free(&hint);
}

static bool fail_without_leader(lang_run *r)
{
    const sim_id paused = lang_leader(r);
    sim_text expected = sim_text_of(paused ? "leader up" : "leader");
    sim_text actual =
        sim_text_formatted("%s%s", lang_name(r, paused), paused ? " paused" : "no leader");
    r->error = (sim_error){.text = "converge cannot finish: no leader is running"};
    hint_at_election(r, 0);
    lang_parts parts = {0};
    lang_add_part(
        &parts,
        (sim_condition_part){paused ? "up" : "leader", lang_name(r, paused), "", "differs"}, 0);
    return give_up(r, sim_arena_keep(&r->out->arena, &expected),
                   sim_arena_keep(&r->out->arena, &actual), &parts);
}

static bool fail_lagging(lang_run *r, sim_id leader, sim_id follower)
{
    const sim_view *behind = lang_view(r, follower), *ahead = lang_view(r, leader);
    snprintf(r->error.text, sizeof r->error.text,
             "converge cannot finish: %s is still behind %s after %d heartbeats",
             lang_name(r, follower), lang_name(r, leader), HEARTBEATS_MAX);
    lang_parts parts = {0};
    sim_condition_part part = {"follows", lang_name(r, follower), lang_name(r, leader),
                               "differs"};
    uint64_t index = 0;
    if (behind->last.index != ahead->last.index || behind->last.term != ahead->last.term) {
        part.subject = "last";
        index = ahead->last.index;
    } else if (behind->commit < ahead->commit) {
        part.subject = "commit";
        index = ahead->commit;
    }
    lang_add_part(&parts, part, index);
    return give_up(r, describe(r, follower, leader, ahead),
                   describe(r, follower, behind->leader, behind), &parts);
}

bool lang_converge_next(lang_run *r, sim_id *leader)
{
    sim_set rest = sim_first_nodes(sim_nodes(r->t));
    if (!newest_leader(r->t, rest))
        return fail_without_leader(r);
    while ((*leader = newest_leader(r->t, rest))) {
        const sim_set followers = reachable_members(r->t, *leader, rest);
        const sim_id lagging = first_lagging(r->t, *leader, followers);
        if (lagging && r->heartbeats >= HEARTBEATS_MAX)
            return fail_lagging(r, *leader, lagging);
        /* Even equal logs need one heartbeat, because an acknowledgment may have been lost. */
        if (lagging || (followers && !sim_has(r->heartbeat_senders, *leader))) {
            r->heartbeats++;
            r->heartbeat_senders |= sim_one(*leader);
            return sim_heartbeat(r->t, *leader, &r->error);
        }
        rest &= ~(followers | sim_one(*leader));
    }
    return true;
}

static bool parse_converge(lang_parser *p, lang_args *out)
{
    (void)out;
    return lang_parse_done(p);
}

static bool run_converge(lang_run *r, const lang_args *a)
{
    (void)a;
    const sim_id first = newest_leader(r->t, sim_first_nodes(sim_nodes(r->t)));
    while (sim_settle(r->t, 0, NULL, NULL, &r->error)) {
        sim_id leader = 0;
        if (!lang_converge_next(r, &leader)) {
            if (first && !lang_leader(r) && sim_lifecycle_of(r->t, first) == SIM_UP)
                hint_at_election(r, first);
            return false;
        }
        if (!leader)
            return true;
    }
    return false;
}

const scenario_command_info lang_converge_commands[] = {
    {.name = "converge",
     .forms = "converge",
     .summary = "Sends heartbeats and delivers until reachable followers have caught up.",
     .text = "Afterwards they have their leader's term, log and commit index. A member is "
             "reachable if it is up and neither direction of its link to the leader is cut. A "
             "held link counts as reachable. In a partition, each side converges to its own "
             "leader. No election timer fires. The command fails without a leader, or after 32 "
             "heartbeats, and the report explains why it waits.",
     .example = "cluster 3\nelect n1\nisolate n3\npropose n1 \"add 5\"\nconverge\n"
                "expect n1 n2 state \"5\" and n3 state \"0\"\n"
                "heal\nconverge\nexpect all state \"5\"\n",
     .guesses =
         LANG_GUESSES({"catch-up sync-all replicate-all commit synchronize", "converge", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_DELIVERY,
                              .step = SCENARIO_STEP_CONVERGE,
                              .parse = parse_converge,
                              .run = run_converge}},
    {0},
};
