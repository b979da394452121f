/* timers.c - the commands that let a timer fire. */
#include "scenarios/lang/commands/commands.h"

static bool parse_campaign(lang_parser *p, lang_args *out)
{
    const bool valid = lang_parse_node(p, &out->nodes) &&
                       lang_parse_last_word(p, "anyway", sim_campaign_anyway, out);
    if (out->each == sim_campaign_anyway)
        out->fault = SIM_FAULT_FORCED_ELECTION;
    return valid;
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_timer_commands[] = {
    {.name = "timeout",
     .forms = "timeout NODE",
     .summary = "Moves the clock to a node's election deadline, and only that timer fires.",
     .text = "The usual start of an election in manual mode. A node without an election timer "
             "cannot: one that is crashed, or a leader (unless `check_quorum` is on: then the "
             "timer asks whether a majority was heard).",
     .example = "cluster 3\n"
                "timeout n2\n"
                "expect n2 candidate term 1 vote n2\n"
                "expect queue 2\n",
     .ops = &(const lang_ops){.parse = lang_parse_one,
                              .each = sim_timeout,
                              .depends_on_engine = true}},
    {.name = "heartbeat",
     .forms = "heartbeat NODE",
     .summary = "Fires the heartbeat timer of a leader now: it sends to every follower.",
     .text = "A heartbeat also tells followers what is committed, and finds what they lack.",
     .example = "cluster 3\n"
                "elect n1\n"
                "expect n2 commit 0\n"
                "heartbeat n1\n"
                "settle\n"
                "expect n2 commit 1\n",
     .ops = &(const lang_ops){.parse = lang_parse_one,
                              .each = sim_heartbeat,
                              .depends_on_engine = true}},
    {.name = "campaign",
     .forms = "campaign NODE [anyway]",
     .summary = "Starts an election now; the clock stays.",
     .text = "The node obeys the same rules as when its timer fires: with `pre_vote` it asks "
             "first. One that is no voter cannot, nor one that has just heard a leader while "
             "`lease_reads` is on: that leader answers reads as long as nobody else can be "
             "elected, and the command fails with `lease_given`. `anyway` breaks that promise, "
             "to show what comes of it.",
     .example = "cluster 3\n"
                "option lease_reads on\n"
                "preset elected n1\n"
                "campaign n3 anyway\n"
                "expect n3 candidate term 2\n",
     .ops = &(const lang_ops){.parse = parse_campaign,
                              .each = sim_campaign,
                              .needs = SIM_NEEDS_CAMPAIGN,
                              .depends_on_engine = true}},
    {0},
};
