/* figure_2.h - the rules of Figure 2 of the Raft paper, in our own words.
 *
 * A row has the rule's name, its part of the figure, its trace_topic, and its statement.  If a
 * step breaks several rules, a report gives the one that comes first here, so a cause stands
 * above its consequences.  docs/reference/rules.md lists their names. */
#ifndef TRACES_CONDUCT_FIGURE_2_H
#define TRACES_CONDUCT_FIGURE_2_H
#include "traces/conduct/thesis_rules.h"

/* clang-format off */
#define FIGURE_2_RULES(X) \
    X(term_never_falls, "State", TERM, "A node's term never falls.") \
    X(higher_term_is_adopted, "All nodes", TERM, \
      "A node that sees a higher term adopts it and becomes a follower.") \
    X(term_has_a_source, "All nodes", TERM, \
      "A node's term rises only by its own campaign, or to the term of a message.") \
    X(campaign_raises_term, "Candidates", VOTE, \
      "A node raises its term for each campaign.") \
    X(term_is_saved, "State", TERM, \
      "A node saves a new term before it acts in that term.") \
    X(vote_is_kept, "State", VOTE, "A node votes once in a term, and keeps that vote.") \
    X(new_term_has_no_vote, "State", VOTE, \
      "A node enters a new term without a vote, and votes only for a candidate that asks.") \
    X(stale_candidate_is_refused, "RequestVote", MAJORITY, \
      "A node refuses its vote to a candidate of an older term.") \
    X(second_candidate_is_refused, "RequestVote", VOTE, \
      "A node that has voted refuses every other candidate of that term.") \
    X(outdated_log_is_refused, "RequestVote", OUTDATED, \
      "A node refuses a candidate whose log is less up to date than its own.") \
    X(vote_is_saved, "State", UNSAVED, "A vote is on the voter's disk before it is sent.") \
    X(vote_is_granted, "RequestVote", NO_BALLOT, \
      "A node that has not voted yet votes for a candidate with an up-to-date log.") \
    X(stale_leader_is_refused, "AppendEntries", ENTRY, \
      "A node refuses AppendEntries of an older term.") \
    X(role_is_kept, "All nodes", DISRUPTION, \
      "A message ends a campaign or a leadership only if it shows a higher term or a leader.") \
    X(candidate_follows_leader, "Candidates", TERM, \
      "A candidate that hears the leader of its term becomes a follower.") \
    X(mismatch_is_refused, "AppendEntries", ENTRY, \
      "A node refuses AppendEntries unless it has the previous entry, in that term.") \
    X(match_is_accepted, "AppendEntries", NO_COPY, \
      "A node accepts its leader's AppendEntries if its log has the previous entry.") \
    X(only_conflicts_are_deleted, "AppendEntries", ENTRY, \
      "A follower deletes entries only from the first one that conflicts with the leader's.") \
    X(conflict_is_deleted, "AppendEntries", ENTRY, \
      "A follower deletes an entry that conflicts with the leader's, and all that follow it.") \
    X(entries_are_appended, "AppendEntries", ENTRY, \
      "A follower appends exactly those entries of the request that it lacks.") \
    X(entries_are_saved, "State", ENTRY, \
      "A node saves entries before it acknowledges or counts them.") \
    X(reply_names_the_match, "AppendEntries", ENTRY, \
      "A follower acknowledges the entries up to the last one of the request.") \
    X(follower_commit_is_bounded, "AppendEntries", COMMIT, \
      "A follower commits only up to the leader's commit index and the request's end.") \
    X(follower_commits, "AppendEntries", NO_COMMIT, \
      "A follower raises its commit index to the leader's, up to the request's end.") \
    X(request_is_answered, "Followers", NO_COPY, \
      "A node answers the requests of candidates and leaders.") \
    X(message_has_current_term, "All nodes", TERM, \
      "Every request and reply carries its sender's current term.") \
    X(leader_restarts_timer, "Followers", DISRUPTION, \
      "A message from the leader restarts a follower's election timer.") \
    X(vote_restarts_timer, "Followers", DISRUPTION, \
      "Granting a vote restarts a follower's election timer.") \
    X(timeout_starts_election, "Followers", NO_CAMPAIGN, \
      "A voter that hears no leader for an election timeout starts an election.") \
    X(candidate_votes_for_itself, "Candidates", UNSAVED, \
      "A candidate votes for itself, and saves that vote.") \
    X(candidate_asks_all, "Candidates", NO_BALLOT, \
      "A candidate sends RequestVote to all other voters.") \
    X(candidate_names_its_log, "RequestVote", OUTDATED, \
      "RequestVote names the last entry of the candidate's log.") \
    X(leader_needs_quorum, "Candidates", MAJORITY, \
      "Only a candidate with the votes of a majority in its term becomes leader.") \
    X(quorum_elects, "Candidates", NO_VICTORY, \
      "A candidate with the votes of a majority becomes leader.") \
    X(campaign_is_repeated, "Candidates", NO_CAMPAIGN, \
      "A candidate restarts its election timer, and campaigns again when that expires.") \
    X(only_leader_replicates, "Leaders", ENTRY, \
      "Only the winner of a term's election sends AppendEntries in that term.") \
    X(only_leader_appends, "Leaders", ENTRY, \
      "Only a leader creates entries, in its own term and at the end of its log.") \
    X(command_is_appended, "Leaders", NO_APPEND, \
      "A leader appends a client's command to its log.") \
    X(request_shows_the_log, "Leaders", ENTRY, \
      "AppendEntries carries entries of the leader's log, and names the entry just before them.") \
    X(request_shows_the_commit, "Leaders", COMMIT, \
      "AppendEntries carries the leader's commit index.") \
    X(leader_sends_heartbeats, "Leaders", NO_HEARTBEAT, \
      "A leader sends everyone AppendEntries when it is elected, and while it is idle.") \
    X(leader_sends_entries, "Leaders", NO_COPY, \
      "A leader sends a follower the entries that it lacks.") \
    X(success_advances, "Leaders", NO_COPY, \
      "After a follower accepts entries, the leader goes on with the next one.") \
    X(refusal_steps_back, "Leaders", NO_COPY, \
      "When a follower's log differs, the leader retries with earlier entries.") \
    X(commit_needs_quorum, "Leaders", COMMIT, \
      "A leader commits an entry only when a majority has acknowledged it in the leader's term.") \
    X(commit_needs_current_term, "Leaders", COMMIT, \
      "A leader counts copies only for an entry of its own term, and commits older ones with it.") \
    X(quorum_commits, "Leaders", NO_COMMIT, \
      "A leader commits an entry of its term when a majority has it.") \
    X(commit_never_falls, "State", COMMIT, "A running node's commit index never falls.") \
    X(entries_are_applied_in_order, "All nodes", APPLY, \
      "A node applies each entry once, in the order of the log.") \
    X(committed_is_applied, "All nodes", NO_APPLY, \
      "A node applies each committed entry to its state machine.")
/* clang-format on */

#define FIGURE_2_NAME(name, part, topic, statement) FIGURE_2_##name,
#define THESIS_NAME(name, part, topic, statement)   THESIS_##name,
typedef enum conduct_rule { /* the rows of trace_rules */
                            FIGURE_2_RULES(FIGURE_2_NAME) THESIS_RULES(THESIS_NAME)
                                CONDUCT_RULE_COUNT
} conduct_rule;
#undef THESIS_NAME
#undef FIGURE_2_NAME

#endif
