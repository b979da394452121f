/* expectations.c - what a scenario says must be true. */
#include "scenarios/lang/commands/commands.h"

#include <stdio.h>

static bool parse_expect(lang_parser *p, lang_args *out)
{
    out->condition = lang_parse_condition(p);
    out->ends = out->condition && out->condition->violation;
    return out->condition && lang_parse_done(p);
}

/* `settle` fires no timer, so after `heal` a server stays behind until the next heartbeat. */
static void hint_heartbeat(lang_run *r)
{
    const sim_id leader = lang_leader(r);
    if (!leader || sim_queue_length(r->t) > 0)
        return;
    sim_set named = 0; /* the nodes that the condition is about */
    for (uint32_t i = 0; i < r->awaited->n; i++) {
        const lang_atom *atom = &r->awaited->atoms[i];
        named |= atom->of_nodes && !(atom->nodes.words & ~LANG_LEADER) ? atom->nodes.fixed
                                                                       : UINT64_MAX;
    }
    const sim_view *ahead = sim_view_of(r->t, leader);
    for (sim_id id = 0; (id = sim_next(named & (ahead->voters | ahead->learners), id));) {
        const sim_view *v = sim_view_of(r->t, id);
        if (sim_lifecycle_of(r->t, id) == SIM_UP && sim_reachable(r->t, leader, id) &&
            (v->term < ahead->term || v->commit < ahead->commit ||
             v->last.index < ahead->last.index)) {
            snprintf(r->error.hint, sizeof r->error.hint,
                     "%s is behind the leader, and no message is in flight; try 'heartbeat %s' "
                     "and 'settle'",
                     sim_name(r->t, id), sim_name(r->t, leader));
            return;
        }
    }
}

static bool run_expect(lang_run *r, const lang_args *a)
{
    sim_text expected = {0}, actual = {0};
    const bool holds = lang_holds(r, a->condition);
    r->awaited = a->condition;
    lang_describe(r, a->condition, &expected, &actual);
    lang_tell_expectation(r, a->condition->text, actual.at ? actual.at : "", holds);
    sim_text_free(&expected);
    sim_text_free(&actual);
    if (!holds)
        hint_heartbeat(r);
    return holds;
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_expect_commands[] = {
    {.name = "expect",
     .forms = "expect CONDITION [and|or CONDITION]…\nexpect not CONDITION",
     .summary = "Says what must be true now; the scenario fails when it is not.",
     .text = "The conditions stand below. `not` belongs to the condition after it, up to the "
             "next `and` or `or`. `and` binds more tightly than `or`. A condition on nodes "
             "names one or more of them and says one or more "
             "things of each: `expect n1 n2 follower follows n3`. Of several nodes all must "
             "meet it. `all` is every node, `leader` the leader of the highest term, "
             "`followers` all that are followers now, `others` those that its side of `or` "
             "does not "
             "name. The safety of Raft is checked after every step without being asked.",
     .example = "cluster 3\n"
                "elect n1\n"
                "expect n1 leader term 1 and others follower\n"
                "expect not n2 leader\n"
                "expect n2 leader or n1 leader and n2 follower\n"
                "expect all log \"1@1\"\n",
     .ops = &(const lang_ops){.parse = parse_expect, .run = run_expect, .own_event = true}},
    {0},
};
