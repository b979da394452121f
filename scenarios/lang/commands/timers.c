/* timers.c - the commands that let a timer fire. */
#include "scenarios/lang/commands/commands.h"

static bool parse_campaign(lang_parser *p, lang_args *out)
{
    const bool valid = lang_parse_asked(p, &out->nodes) &&
                       lang_parse_last_word(p, "anyway", sim_campaign_anyway, out);
    if (out->each == sim_campaign_anyway)
        out->fault = SIM_FAULT_FORCED_ELECTION;
    return valid;
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_timer_commands[] = {
    {.name = "timeout",
     .forms = "timeout NODE",
     .summary = "Moves the clock to a node's election deadline and fires only that timer.",
     .text = "This is the usual way to start an election at a chosen node. It fails for a node "
             "without an election timer: a crashed node, or a leader; and for one that "
             "ignores it, as a spare does. With `check_quorum`, a "
             "leader has this timer, and uses it to check that it has heard from a majority. "
             "Once time runs, the skipped time does not count for the election timer of a "
             "follower that its leader can reach, or of a leader that hears a majority. It "
             "does count for a lease, and for the time in which a follower refuses votes.",
     .example = "cluster 3\n"
                "timeout n2\n"
                "expect n2 candidate term 1 vote n2\n"
                "expect queue 2\n",
     .guesses = LANG_GUESSES(
         {"run-election new-election set-randomized-election-timeout tick-election election "
          "election-timeout start-election trigger-elect expire times-out",
          "timeout {n1}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_ELECTION,
                              .fires_timer = true,
                              .parse = lang_parse_one,
                              .watch = lang_watch_election,
                              .each = sim_timeout,
                              .depends_on_engine = true}},
    {.name = "heartbeat",
     .forms = "heartbeat NODE",
     .summary = "Fires a leader's heartbeat timer now, so that it sends to every follower.",
     .text = "A heartbeat also carries the commit index, and reveals which entries a follower "
             "lacks.",
     .example = "cluster 3\n"
                "elect n1\n"
                "expect n2 commit 0\n"
                "heartbeat n1\n"
                "settle\n"
                "expect n2 commit 1\n",
     .guesses = LANG_GUESSES({"tick-heartbeat beat ping broadcast send-heartbeat heartbeats",
                              "heartbeat {leader}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_DELIVERY,
                              .fires_timer = true,
                              .parse = lang_parse_one,
                              .each = sim_heartbeat,
                              .depends_on_engine = true}},
    {.name = "campaign",
     .forms = "campaign NODE [anyway]",
     .summary = "Starts an election now, without moving the clock.",
     .text = "The same rules apply as when the node's timer fires: with `pre_vote`, it runs a "
             "pre-vote first. The command fails for a node that is not a voter. With "
             "`lease_reads`, it also fails, with `lease_given`, for a node that has recently "
             "heard from a leader, because that leader's lease assumes that no other node can "
             "be elected. `anyway` ignores the lease, to demonstrate the consequences.",
     .example = "cluster 3\n"
                "option lease_reads on\n"
                "preset elected n1\n"
                "campaign n3 anyway\n"
                "expect n3 candidate term 2\n",
     .guesses =
         LANG_GUESSES({"stand become-candidate candidate nominate", "campaign {n1}", NULL}),
     .ops =
         &(const lang_ops){.role = SCENARIO_ROLE_ELECTION,
                           .markers = LANG_MARKERS({"anyway", SCENARIO_ENDANGERS_LEASES, true}),
                           .parse = parse_campaign,
                           .watch = lang_watch_election,
                           .each = sim_campaign,
                           .needs = SIM_NEEDS_CAMPAIGN,
                           .depends_on_engine = true}},
    {0},
};
