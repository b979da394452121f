/* waived_rules.c - see waived_rules.h. */
#include "traces/conduct/waived_rules.h"
#include "traces/conduct/figure_2.h"

/* Besides the waivers of sim/checker/step_rules.h. */
static const struct {
    check_rule waived;
    conduct_rule same;
} pairs[] = {
    {RULE_change_before_commit, THESIS_one_change_at_a_time},
    {RULE_change_after_stale_change, THESIS_one_change_at_a_time},
    {RULE_ignores_logged_members, THESIS_newest_members_are_used},
    {RULE_ignores_first_members, THESIS_newest_members_are_used},
    {RULE_other_learners, THESIS_newest_members_are_used},
    {RULE_ack_beyond_leader_log, FIGURE_2_reply_names_the_match},
    {RULE_ack_beyond_own_log, FIGURE_2_reply_names_the_match},
    {RULE_commit_counts_other_entry, FIGURE_2_commit_needs_quorum},
    {RULE_restart_loses_term, FIGURE_2_term_is_saved},
    {RULE_applies_uncommitted, THESIS_apply_needs_commit},
    {RULE_snapshot_has_other_members, THESIS_snapshot_has_its_members},
    {RULE_learner_campaigns, THESIS_only_voters_campaign},
};

check_waivers trace_rule_waivers(const trace_rule *rule)
{
    check_waivers waivers = rule ? check_waiver_of(check_rule_named(rule->name)) : 0;
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++)
        if (rule == &trace_rules[pairs[i].same])
            waivers |= check_waiver_of(pairs[i].waived);
    return waivers;
}

bool trace_rule_is_waived(const trace_rule *rule, check_waivers waived)
{
    return waived && waived & trace_rule_waivers(rule);
}
