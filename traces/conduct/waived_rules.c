/* waived_rules.c - see waived_rules.h. */
#include "traces/conduct/waived_rules.h"
#include "traces/conduct/figure_2.h"

static const struct {
    check_rule waived;
    conduct_rule same;
} pairs[] = {
    {RULE_two_votes, FIGURE_2_vote_is_kept},
    {RULE_two_votes, FIGURE_2_second_candidate_is_refused},
    {RULE_change_before_commit, THESIS_one_change_at_a_time},
    {RULE_change_after_stale_change, THESIS_one_change_at_a_time},
    {RULE_ignores_logged_members, THESIS_newest_members_are_used},
    {RULE_ignores_first_members, THESIS_newest_members_are_used},
    {RULE_other_learners, THESIS_newest_members_are_used},
    {RULE_ack_beyond_leader_log, FIGURE_2_reply_names_the_match},
    {RULE_ack_beyond_own_log, FIGURE_2_reply_names_the_match},
    {RULE_ack_of_other_entry, FIGURE_2_reply_names_the_match},
    {RULE_commit_of_older_term, FIGURE_2_commit_needs_current_term},
    {RULE_commit_counts_other_entry, FIGURE_2_commit_needs_quorum},
    {RULE_commit_without_quorum, FIGURE_2_commit_needs_quorum},
    {RULE_commit_without_quorum, THESIS_commit_counts_voters},
    {RULE_restart_loses_acknowledged, FIGURE_2_entries_are_saved},
    {RULE_restart_loses_term, FIGURE_2_term_is_saved},
    {RULE_tells_unsaved_term, FIGURE_2_term_is_saved},
    {RULE_restart_lowers_vote, FIGURE_2_vote_is_saved},
    {RULE_commit_falls, FIGURE_2_commit_never_falls},
    {RULE_applies_uncommitted, THESIS_apply_needs_commit},
    {RULE_snapshot_has_other_members, THESIS_snapshot_has_its_members},
    {RULE_learner_campaigns, THESIS_only_voters_campaign},
    {RULE_leads_without_majority, FIGURE_2_leader_needs_quorum},
    {RULE_leads_without_majority, THESIS_election_counts_voters},
    {RULE_sends_later_entry, FIGURE_2_request_shows_the_log},
};

check_waivers trace_rule_waivers(const trace_rule *rule)
{
    check_waivers waivers = 0;
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++)
        if (rule == &trace_rules[pairs[i].same])
            waivers |= check_waiver_of(pairs[i].waived);
    return waivers;
}

bool trace_rule_is_waived(const trace_rule *rule, check_waivers waived)
{
    return waived && waived & trace_rule_waivers(rule);
}
