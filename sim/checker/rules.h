/* rules.h - every way to violate an invariant, a row each: its ID, the invariant, and the cause
 * under which a search groups it.
 *
 * Traces store the ID, and the file name of a finding is a hash of its cause, so neither may
 * change.  The sentences of a report are independent of both. */
#ifndef SIM_CHECKER_RULES_H
#define SIM_CHECKER_RULES_H
#include "sim/checker/invariants.h"

#include <stdbool.h>

/* clang-format off */
#define RULES(X) \
    X(two_votes, ELECTION_SAFETY, "voted for in term; voted for in term") \
    X(two_leaders, ELECTION_SAFETY, "became leader of term; became leader of term") \
    X(term_led_twice, ELECTION_SAFETY, "became leader of term; became leader of term once more") \
    X(change_before_commit, ELECTION_SAFETY, "has a membership change at index and is the highest " \
      "index that was committed; leading term began another change at index") \
    X(change_after_stale_change, ELECTION_SAFETY, "has a membership change which is not " \
      "committed; leading term began another change at index") \
    X(ignores_logged_members, ELECTION_SAFETY, \
      "the newest configuration in the log of at index is; counts quorums with") \
    X(ignores_first_members, ELECTION_SAFETY, \
      "no configuration is in the log of; counts quorums with") \
    X(leader_truncates, LEADER_APPEND_ONLY, "leads term; truncated its own log from index on") \
    X(entry_content_differs, LOG_MATCHING, "wrote to its log; wrote with different content") \
    X(entry_prefix_differs, LOG_MATCHING, "wrote to its log; wrote after a different entry") \
    X(gap_in_log, LOG_MATCHING, "the log of ended at index; wrote its next entry at index") \
    X(log_differs_from_writes, LOG_MATCHING, "what wrote to its log ends at; the log of ends at") \
    X(ack_beyond_leader_log, LOG_MATCHING, \
      "the log of ends at index; acknowledged that its log matches that of up to index") \
    X(ack_of_other_entry, LOG_MATCHING, \
      "has where its leader has; acknowledged that its log matches that of up to index") \
    X(keeps_missing_tail, LOG_MATCHING, \
      "the log of ended at index; kept its entries after a snapshot up to") \
    X(keeps_conflicting_tail, LOG_MATCHING, \
      "the log of has; kept its entries after a snapshot up to") \
    X(elected_with_short_log, LEADER_COMPLETENESS, \
      "committed; became leader of term with a log that ends at") \
    X(elected_with_other_entry, LEADER_COMPLETENESS, \
      "committed; became leader of term with another entry there") \
    X(commit_behind_newer_leader, LEADER_COMPLETENESS, "leads term without; committed it in term") \
    X(commit_of_older_term, LEADER_COMPLETENESS, "a later leader can still overwrite; committed " \
      "by counting replicas which thesis forbids for an older term") \
    X(commit_of_other_entry, STATE_MACHINE_SAFETY, "committed; committed another entry there") \
    X(commit_counts_other_entry, STATE_MACHINE_SAFETY, \
      "committed; without which has no majority has another entry there") \
    X(takes_snapshot_beyond_log, STATE_MACHINE_SAFETY, \
      "the log of ended at index; took a snapshot of its own up to") \
    X(takes_snapshot_unlike_log, STATE_MACHINE_SAFETY, \
      "the log of has; took a snapshot of its own up to") \
    X(takes_empty_snapshot, STATE_MACHINE_SAFETY, \
      "a snapshot stands for at least one entry; took a snapshot of its own up to") \
    X(takes_conflicting_snapshot, STATE_MACHINE_SAFETY, \
      "committed; took a snapshot of its own up to") \
    X(takes_uncommitted_snapshot, STATE_MACHINE_SAFETY, \
      "no node has committed more than index; took a snapshot of its own up to") \
    X(installs_empty_snapshot, STATE_MACHINE_SAFETY, \
      "a snapshot stands for at least one entry; installed a snapshot up to") \
    X(installs_conflicting_snapshot, STATE_MACHINE_SAFETY, \
      "committed; installed a snapshot up to") \
    X(installs_uncommitted_snapshot, STATE_MACHINE_SAFETY, \
      "no node has committed more than index; installed a snapshot up to") \
    X(starts_on_conflicting_snapshot, STATE_MACHINE_SAFETY, \
      "committed; started on a snapshot up to") \
    X(starts_on_uncommitted_snapshot, STATE_MACHINE_SAFETY, \
      "no node has committed more than index; started on a snapshot up to") \
    X(commit_without_quorum, COMMITTED_STAYS, "committed; too few disks hold it") \
    X(quorum_discards_entry, COMMITTED_STAYS, "committed; a disk gave it up") \
    X(ack_beyond_own_log, COMMITTED_STAYS, \
      "the log of ends at index; acknowledged that its log matches that of up to index") \
    X(truncates_committed, COMMITTED_STAYS, \
      "had committed up to; truncated its log from index on") \
    X(restart_loses_acknowledged, COMMITTED_STAYS, "told that it holds the log up to index " \
      "which is committed up to; restarted with a log that ends at") \
    X(snapshot_rolls_back, COMMITTED_STAYS, \
      "had committed up to index; installed a snapshot up to in its place") \
    X(term_falls, MONOTONIC_TERM, "was in term; is in term") \
    X(restart_loses_term, MONOTONIC_TERM, "told others of term; restarted in term") \
    X(commit_falls, MONOTONIC_COMMIT, "had committed up to index; shows commit index") \
    X(commit_beyond_log, MONOTONIC_COMMIT, "the log of ends at index; committed up to index") \
    X(applies_uncommitted, MONOTONIC_APPLIED, "has committed up to index; applied up to index") \
    X(applies_out_of_order, MONOTONIC_APPLIED, \
      "had applied up to index; applied its next entries from index") \
    X(reply_for_other_entry, ACKNOWLEDGED, "acknowledged request as entry; committed there") \
    X(reply_before_commit, ACKNOWLEDGED, \
      "acknowledged request as entry; no node has committed more than index") \
    X(reply_without_effect, ACKNOWLEDGED, \
      "the session s request at index was never applied; acknowledged request as entry") \
    X(states_differ, EQUAL_STATE, \
      "the state of after index hashes to; the state of after index hashes to") \
    X(snapshot_mislabeled, EQUAL_STATE, \
      "has applied up to index; took a snapshot of this state but labeled it") \
    X(request_skipped_here, EXACTLY_ONCE, \
      "applied request of session at index; did not apply it there") \
    X(request_applied_only_here, EXACTLY_ONCE, \
      "did not apply request of session at index; applied it there") \
    X(request_applied_twice, EXACTLY_ONCE, \
      "applied request of session at index; applied request of session at index") \
    X(request_applied_late, EXACTLY_ONCE, "applied request of session at index; applied request " \
      "of session at index after that newer request") \
    X(stale_read, LINEARIZABLE, "had committed when request began to read at event; answered it " \
      "with its state after index") \
    X(invalid_state, APPLICATION, "has applied up to index which must leave a valid state;") \
    X(unreadable_snapshot, APPLICATION, \
      "committed; the application of cannot read the snapshot of what is committed up to there") \
    X(other_learners, KNOWN_LEARNERS, "the log names other learners than the node uses") \
    X(vote_falls, ELECTION_SAFETY, "voted for in term; supports a lower node in that term") \
    X(restart_lowers_vote, ELECTION_SAFETY, \
      "told others that it supports a node; restarted in that term with a lower vote") \
    X(resumes_without_entry, LEADER_COMPLETENESS, "committed; resumed as leader without it") \
    /* From here on, the rules judge a library's reports (library.c). */ \
    X(library_applies_uncommitted, MONOTONIC_APPLIED, \
      "the library's state machine gets a command that is not committed") \
    X(library_applies_twice, MONOTONIC_APPLIED, "the library's state machine gets a command twice") \
    X(library_skips_command, MONOTONIC_APPLIED, "the library's state machine misses a command") \
    X(library_applies_other_entry, STATE_MACHINE_SAFETY, \
      "the library's state machine gets another entry than the committed one") \
    X(library_restores_uncommitted, STATE_MACHINE_SAFETY, \
      "the library's state machine restores a snapshot that is not committed") \
    X(library_restores_other_snapshot, EQUAL_STATE, \
      "the library's state machine restores a snapshot that is not the one of its index") \
    X(library_digests_differ, EQUAL_STATE, \
      "the library's state machine has two digests after one entry") \
    X(library_restored_digest_differs, EQUAL_STATE, \
      "the library's state machine has another digest after it restores a snapshot") \
    X(assertion_fails, ASSERTION, "does not hold:")
/* clang-format on */

#define SIM_NAME(id, invariant, cause) RULE_##id,
typedef enum check_rule { RULES(SIM_NAME) RULE_COUNT } check_rule;
#undef SIM_NAME

typedef struct check_rule_info {
    const char *id;
    check_invariant invariant;
    const char *cause;
} check_rule_info;
extern const check_rule_info check_rules[RULE_COUNT];
/* RULE_COUNT if there is no rule with this ID, or the ID is NULL. */
check_rule check_rule_named(const char *id);

/* Whether the rule judges what a library reports, for which a trace has no events. */
static inline bool check_rule_is_about_reports(check_rule rule)
{
    return rule >= RULE_library_applies_uncommitted && rule <= RULE_assertion_fails;
}

#endif
