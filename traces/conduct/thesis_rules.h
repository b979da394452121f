/* thesis_rules.h - the rules of the Raft thesis beyond Figure 2, in our own words.
 *
 * The rows are like those of figure_2.h, with a section of the thesis as their part.
 *
 * Real libraries break several of these rules in runs that pass.  For example, a lease that
 * lasts too long does no harm until another leader commits.  So a rule with the topic VIOLATION
 * is judged only in the steps that explain the run's violation.  Five of them are also judged
 * by trace_breaches_find_in_passed(); sim/checker/step_rules.h has those. */
#ifndef TRACES_CONDUCT_THESIS_RULES_H
#define TRACES_CONDUCT_THESIS_RULES_H

/* clang-format off */
#define THESIS_RULES(X) \
    X(apply_needs_commit, "thesis 3.5", VIOLATION, \
      "A node applies an entry only when it knows that the entry is committed.") \
    X(one_change_at_a_time, "thesis 4.1", VIOLATION, \
      "A leader begins a membership change only when the previous one is committed.") \
    X(change_needs_own_term, "thesis 4.1, as corrected in 2015", VIOLATION, \
      "A leader commits an entry of its term before it adds or removes a voter.") \
    X(newest_members_are_used, "thesis 4.1", VIOLATION, \
      "A node uses the newest configuration in its log or snapshot, committed or not.") \
    X(only_voters_campaign, "thesis 4.2.1", VIOLATION, "A learner does not campaign.") \
    X(commit_counts_voters, "thesis 4.2.2", VIOLATION, \
      "A commit needs a majority of each set of voters, and no other node counts.") \
    X(election_counts_voters, "thesis 4.3", VIOLATION, \
      "An election needs a majority of each set of voters, and no other node counts.") \
    X(snapshot_names_its_state, "thesis 5.1", VIOLATION, \
      "A snapshot has the index and term of the last entry that its state includes.") \
    X(snapshot_has_its_members, "thesis 5.1", VIOLATION, \
      "A snapshot has the configuration as of its last entry.") \
    X(snapshot_keeps_tail, "thesis 5.1", VIOLATION, \
      "A node that already has a snapshot's last entry keeps all that follows it.") \
    X(snapshot_is_saved, "thesis 5.1", VIOLATION, \
      "A node saves a snapshot before it acknowledges it.") \
    X(read_needs_own_term, "thesis 6.4", VIOLATION, \
      "A leader commits an entry of its term before it serves a read.") \
    X(read_is_confirmed, "thesis 6.4", VIOLATION, \
      "After a read begins, a majority of the voters confirms the leader that serves it.") \
    X(lease_ends_in_time, "thesis 6.4.1", VIOLATION, \
      "A lease ends an election timeout after a majority confirmed it, or at a transfer.") \
    X(pre_vote_keeps_term, "thesis 9.6", DISRUPTION, \
      "A node does not enter the term that a PreVote only proposes.") \
    X(pre_vote_is_granted, "thesis 9.6", NO_BALLOT, \
      "A node that hears no leader grants a pre-vote to a node with an up-to-date log.")
/* clang-format on */

#endif
