/* step_rules.h - the rules of safety that one step of a node can break long before any harm.
 *
 * The checker does not judge them.  traces/conduct finds such a step in the trace of a run that
 * has passed otherwise, and the run then ends with a violation of its row.  The names are those
 * of traces/conduct/figure_2.h, which also has the rules that cannot fail a run.
 *
 * A row has the name, the ID that waives it, its invariant, the rule, what a node does that
 * breaks it, and the risk.  Where rules.h has the same rule, its ID is the waiver.  The fifth
 * part is in the cause of a finding, so it must never change.
 *
 * A step may fail a run only if some legal continuation turns it into harm.  It is judged by
 * all that the node has received, and by what it has sent or counted.  The comment above each
 * row names that continuation, and what the rule therefore allows.  tests/engines/designs.py
 * has correct designs that come close to a rule. */
#ifndef SIM_CHECKER_STEP_RULES_H
#define SIM_CHECKER_STEP_RULES_H

/* clang-format off */
#define RISK_SECOND_LEADER "If another node wins the same term, that term has two leaders."
#define RISK_MIXED_LOG "If it commits these entries, the nodes can apply different ones."
#define RISK_COUNTED_COPY \
    "If a leader has counted such an entry, too few nodes can have a committed one."
#define RISK_LEADER_LACKS "If the candidate wins that way, it can lack a committed entry."
#define RISK_OTHER_MAJORITY "If a node without that entry wins an election, it can replace it."

#define STEP_RULES(X) \
    /* Others rely on a term once the node has sent something in it. A term that it has only \
     * stored may fall. */ \
    X(term_never_falls, term_never_falls, MONOTONIC_TERM, \
      "a node's term never falls", \
      "lowers its term", \
      "If %n has voted in the later term, it can vote there again.") \
    /* A crash right after the message takes the term back, while the receiver acts on it. A \
     * refusal or a term that is only heard promises nothing. */ \
    X(term_is_saved, tells_unsaved_term, MONOTONIC_TERM, \
      "a node saves a term before it asks for or grants anything in it", \
      "acts in a term that it has not saved", \
      "If %n restarts, it is back in an earlier term, and can follow a deposed leader.") \
    /* A vote binds from when it is sent or counted in its term, and a second candidate can \
     * then get it too. One that only passes through the store is no vote. */ \
    X(vote_is_kept, two_votes, ELECTION_SAFETY, \
      "a node keeps its vote until the term is over", \
      "does not keep its vote", \
      "If two candidates count the vote of %n, the term can have two leaders.") \
    /* The node no longer knows its vote of that term. A reply that only repeats its vote of \
     * the present term grants nothing new. */ \
    X(stale_candidate_is_refused, stale_candidate_is_refused, ELECTION_SAFETY, \
      "a node refuses its vote to a candidate of an older term", \
      "votes for a candidate of an older term", \
      "If %n has voted for another node in that term, it can have two leaders.") \
    /* Both grants can arrive, and each can complete a majority. The first must have been sent \
     * or counted. */ \
    X(second_candidate_is_refused, two_votes, ELECTION_SAFETY, \
      "a node that has voted refuses every other candidate of that term", \
      "grants a second candidate its vote", \
      "If both candidates win, the term has two leaders.") \
    /* The voter may be the only one in both majorities. Its log counts as the shorter of those \
     * before and after the step. */ \
    X(outdated_log_is_refused, outdated_log_is_refused, LEADER_COMPLETENESS, \
      "a node refuses a candidate whose log is less up to date than its own", \
      "votes for a candidate with an outdated log", \
      RISK_LEADER_LACKS) \
    /* A crash right after the grant frees the vote. A design that votes for nobody in the term \
     * of its restart is safe, but no step shows that, so it needs the waiver. */ \
    X(vote_is_saved, restart_lowers_vote, ELECTION_SAFETY, \
      "a vote is on the voter's disk before it is sent", \
      "grants a vote that it has not saved", \
      "If %n restarts, it can vote for another candidate in that term.") \
    /* The node's vote has told a later leader what its log has. An answer that the old leader \
     * cannot count accepts nothing. */ \
    X(stale_leader_is_refused, stale_leader_is_refused, LEADER_COMPLETENESS, \
      "a node refuses AppendEntries of an older term", \
      "accepts a leader of an older term", \
      "If the deposed leader counts on %n, it can commit entries that a later leader lacks.") \
    /* The leader then takes all earlier entries for equal. An entry that the node has \
     * committed needs no comparison. */ \
    X(mismatch_is_refused, mismatch_is_refused, LOG_MATCHING, \
      "a node refuses AppendEntries unless it has the previous entry, in that term", \
      "accepts a request whose previous entry it lacks", \
      RISK_MIXED_LOG) \
    /* A leader may have counted an entry of its own that the node drops. Cutting an \
     * uncommitted tail of an earlier leader is only a remark. */ \
    X(only_conflicts_are_deleted, only_conflicts_are_deleted, COMMITTED_STAYS, \
      "a follower keeps the entries that it has committed, or has from its present leader", \
      "deletes an entry that has no conflict", \
      RISK_COUNTED_COPY) \
    /* The next commit index can cover the stale entries, which the leader does not have. */ \
    X(conflict_is_deleted, conflict_is_deleted, LOG_MATCHING, \
      "a follower deletes an entry that conflicts with the leader's, and all that follow it", \
      "keeps entries behind a conflict", \
      RISK_MIXED_LOG) \
    /* The leader counts what the reply covers. Further entries may come from any request that \
     * the node has received in this term. */ \
    X(entries_are_appended, entries_are_appended, LOG_MATCHING, \
      "a follower appends exactly those entries of the request that it lacks", \
      "does not append exactly the entries that it accepts", \
      RISK_COUNTED_COPY) \
    /* A crash right after the reply loses a copy that the leader counts. The reply may come in \
     * any later step, and may cover less than the request. */ \
    X(entries_are_saved, restart_loses_acknowledged, COMMITTED_STAYS, \
      "a node saves entries before it acknowledges or counts them", \
      "confirms an entry that it has not saved", \
      "If %n restarts, too few nodes can have a committed entry.") \
    /* The leader counts the reply for its own entries. It may cover all that this leader has \
     * shown in the term, and less is only a remark. */ \
    X(reply_names_the_match, ack_of_other_entry, LOG_MATCHING, \
      "a follower acknowledges only entries that it knows to be its leader's", \
      "acknowledges more than the request has shown", \
      "If the leader has other entries there, it can commit some that too few nodes store.") \
    /* Beyond that, the log may be a deposed leader's. Any message that the node has received \
     * may vouch for an entry, and a log that ends in the leader's term is the leader's. */ \
    X(follower_commit_is_bounded, follower_commit_is_bounded, STATE_MACHINE_SAFETY, \
      "a follower commits only up to the leader's commit index and the request's end", \
      "commits more than its leader has confirmed", \
      "If a leader replaces such an entry, the nodes apply different ones.") \
    /* It counts that vote, and after a restart could give it to a rival. The same design as \
     * for vote_is_saved needs this waiver. */ \
    X(candidate_votes_for_itself, candidate_votes_for_itself, ELECTION_SAFETY, \
      "a candidate votes for itself, and saves that vote", \
      "campaigns without saving its own vote", \
      "If %n wins and restarts, it can elect a second leader in that term.") \
    /* Voters compare their logs with that claim. Naming a worse log only costs votes. */ \
    X(candidate_names_its_log, candidate_names_its_log, LEADER_COMPLETENESS, \
      "RequestVote names no better log than the candidate has", \
      "campaigns with a better log than it has", \
      RISK_LEADER_LACKS) \
    /* The other nodes can elect a second leader. Every grant that has arrived in the term \
     * counts, and so does a message whose meaning is unknown. */ \
    X(leader_needs_quorum, leads_without_majority, ELECTION_SAFETY, \
      "only a candidate with the votes of a majority in its term becomes leader", \
      "becomes leader without a majority", \
      RISK_SECOND_LEADER) \
    /* Its entries can differ from the winner's at the same index and term. A follower may pass \
     * on what the winner has offered it. */ \
    X(only_leader_replicates, only_leader_replicates, ELECTION_SAFETY, \
      "only the winner of a term's election sends AppendEntries in that term", \
      "sends AppendEntries in a term that it has not won", \
      "If another node wins that term, followers can take entries from both.") \
    /* The leader of that term can give the same index another command. Entries from any \
     * request of the term are not the node's own. */ \
    X(only_leader_appends, only_leader_appends, LOG_MATCHING, \
      "only a leader creates entries, in its own term and at the end of its log", \
      "changes its log in a way that its role forbids", \
      "If another node has a different entry with that index and term, Raft cannot tell them " \
      "apart.") \
    /* A follower that has `prev` stores the entries at those places, where the leader has \
     * others. */ \
    X(request_shows_the_log, sends_later_entry, LOG_MATCHING, \
      "AppendEntries carries entries of the leader's log, and names the entry just before them", \
      "sends a request that does not match its log", \
      "If a follower accepts it, its log can differ from the leader's.") \
    /* A follower applies up to that index, and another leader can still replace those entries. */ \
    X(request_shows_the_commit, request_shows_the_commit, STATE_MACHINE_SAFETY, \
      "AppendEntries carries no higher commit index than the leader's", \
      "sends a commit index that it has not reached", \
      "If a follower believes it, it can apply an entry that is not committed.") \
    /* The nodes without the entry can elect a leader. A leader may know of each copy that a \
     * follower had confirmed in this term before any message that has arrived since. */ \
    X(commit_needs_quorum, commit_without_quorum, COMMITTED_STAYS, \
      "a leader commits an entry only when a majority has acknowledged it in the leader's term", \
      "commits an entry that no majority has acknowledged", \
      RISK_OTHER_MAJORITY) \
    /* A node with a later last term can still win, as in Figure 8 of the paper. It cannot if \
     * every voter has the entry. */ \
    X(commit_needs_current_term, commit_of_older_term, LEADER_COMPLETENESS, \
      "a leader counts copies only for an entry of its own term (thesis 3.6.2)", \
      "counts the copies of an older term's entry", \
      RISK_OTHER_MAJORITY) \
    /* An index that has fallen no longer guards those entries against a late request. A \
     * restart may lower it. */ \
    X(commit_never_falls, commit_falls, MONOTONIC_COMMIT, \
      "a running node's commit index never falls", \
      "lowers its commit index", \
      "If it relies on its commit index to protect its log, it can discard a committed entry.") \
    /* Commands need not commute, so some choice of them makes the states differ. */ \
    X(entries_are_applied_in_order, entries_are_applied_in_order, MONOTONIC_APPLIED, \
      "a node applies each entry once, in the order of the log", \
      "applies an entry out of order", \
      "If that changes its state, the nodes disagree.") \
    /* A change of an earlier leader can be in a log that this one has not seen, and that node \
     * can still win by it. */ \
    X(change_needs_own_term, change_needs_own_term, ELECTION_SAFETY, \
      "a leader commits an entry of its term before it adds or removes a voter (thesis 4.1, " \
      "as corrected in 2015)", \
      "changes the voters before it has committed in its term", \
      "If an earlier leader has begun another change, two majorities need not overlap.") \
    /* The voters without the entry are a majority of one set, and can elect a leader. */ \
    X(commit_counts_voters, commit_without_quorum, COMMITTED_STAYS, \
      "a commit needs a majority of each set of voters, and no other node counts", \
      "commits an entry without a majority of its voters", \
      RISK_OTHER_MAJORITY) \
    /* The voters that have not granted it are a majority of one set, and can elect a rival. */ \
    X(election_counts_voters, leads_without_majority, ELECTION_SAFETY, \
      "an election needs a majority of each set of voters, and no other node counts", \
      "wins an election without a majority of its voters", \
      RISK_SECOND_LEADER) \
    /* The leader may have counted the entries behind it. Entries that the node has not \
     * acknowledged may go. */ \
    X(snapshot_keeps_tail, snapshot_keeps_tail, COMMITTED_STAYS, \
      "a node that already has a snapshot's last entry keeps all that follows it (thesis 5.1)", \
      "discards acknowledged entries for a snapshot", \
      RISK_COUNTED_COPY) \
    /* The leader counts the reply like one for entries, and a crash right after it loses them. */ \
    X(snapshot_is_saved, snapshot_is_saved, COMMITTED_STAYS, \
      "a node saves a snapshot before it acknowledges it (thesis 5.1)", \
      "acknowledges a snapshot that it has not saved", \
      "If %n restarts, it lacks entries that its leader counts.")
/* clang-format on */

#endif
