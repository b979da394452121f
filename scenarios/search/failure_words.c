/* failure_words.c - says in one clause what goes wrong at the end of a run (see outline.h). */
#include "scenarios/search/outline.h"
#include "sim/checker/rules.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

/* %n: the node of the violation.  %o: that of the first fact.  %i, %j: the index of each fact.
 * %a: the name of the assertion. */
/* clang-format off */
static const char *const clauses[RULE_COUNT] = {
    [RULE_two_votes] = "%n votes for two candidates in one term",
    [RULE_two_leaders] = "%o and %n become leaders of the same term",
    [RULE_term_led_twice] = "%n becomes leader of the same term twice",
    [RULE_change_before_commit] = "%n begins a membership change before the last one is committed",
    [RULE_change_after_stale_change] = "%n begins a membership change on top of an uncommitted one",
    [RULE_ignores_logged_members] = "%n counts quorums with other members than its log names",
    [RULE_ignores_first_members] = "%n counts quorums with a membership that is not in its log",
    [RULE_leader_truncates] = "%n discards entries of its own log while it leads",
    [RULE_entry_content_differs] = "%n writes a different entry %i with the same term as an existing one",
    [RULE_entry_prefix_differs] = "%n accepts entry %i although the entry before it differs",
    [RULE_gap_in_log] = "%n writes entry %j behind a gap in its log",
    [RULE_log_differs_from_writes] = "%n reports another log than it has written",
    [RULE_ack_beyond_leader_log] = "%n acknowledges entry %j, which its leader does not have",
    [RULE_ack_of_other_entry] = "%n acknowledges entry %j, although its leader has another there",
    [RULE_keeps_missing_tail] = "%n keeps entries behind a snapshot that its log did not reach",
    [RULE_keeps_conflicting_tail] = "%n keeps entries behind a snapshot that contradicts its log",
    [RULE_elected_with_short_log] = "%n is elected without the committed entry %i",
    [RULE_elected_with_other_entry] = "%n is elected with another entry %i than the committed one",
    [RULE_commit_behind_newer_leader] = "%n commits entry %i, which the newer leader %o lacks",
    [RULE_commit_of_older_term] = "%n commits entry %i of an older term by counting its copies",
    [RULE_commit_of_other_entry] = "%n commits another entry %i than the one already committed",
    [RULE_commit_counts_other_entry] = "%n commits entry %i by counting a server that has another there",
    [RULE_takes_snapshot_beyond_log] = "%n takes a snapshot beyond the end of its log",
    [RULE_takes_snapshot_unlike_log] = "%n takes a snapshot that contradicts its log",
    [RULE_takes_empty_snapshot] = "%n takes a snapshot of no entry",
    [RULE_takes_conflicting_snapshot] = "%n takes a snapshot that contradicts the committed entry %i",
    [RULE_takes_uncommitted_snapshot] = "%n takes a snapshot of uncommitted entries",
    [RULE_installs_empty_snapshot] = "%n installs a snapshot of no entry",
    [RULE_installs_conflicting_snapshot] = "%n installs a snapshot that contradicts the committed entry %i",
    [RULE_installs_uncommitted_snapshot] = "%n installs a snapshot of uncommitted entries",
    [RULE_starts_on_conflicting_snapshot] = "%n starts from a snapshot that contradicts the committed entry %i",
    [RULE_starts_on_uncommitted_snapshot] = "%n starts from a snapshot of uncommitted entries",
    [RULE_commit_without_quorum] = "%n commits entry %i before a majority has it on disk",
    [RULE_quorum_discards_entry] = "%n loses the committed entry %i, and leaves it without a majority",
    [RULE_ack_beyond_own_log] = "%n acknowledges entry %j, which it does not have",
    [RULE_truncates_committed] = "%n discards the committed entry %j",
    [RULE_restart_loses_acknowledged] = "%n restarts without a committed entry that it has acknowledged",
    [RULE_snapshot_rolls_back] = "%n goes back to an older snapshot",
    [RULE_term_falls] = "%n goes back to an earlier term",
    [RULE_restart_loses_term] = "%n restarts in an earlier term than it has told others",
    [RULE_commit_falls] = "%n lowers its commit index from %i to %j",
    [RULE_commit_beyond_log] = "%n commits up to index %j, beyond the end of its log",
    [RULE_applies_uncommitted] = "%n applies entry %j before it has committed it",
    [RULE_applies_out_of_order] = "%n applies entry %j out of order",
    [RULE_reply_for_other_entry] = "%n acknowledges a request whose entry was replaced",
    [RULE_reply_before_commit] = "%n acknowledges a request before it is committed",
    [RULE_reply_without_effect] = "%n acknowledges a request that never took effect",
    [RULE_states_differ] = "%n reaches a second, different state after entry %i",
    [RULE_snapshot_mislabeled] = "%n labels its state after entry %i as a snapshot up to entry %j",
    [RULE_request_skipped_here] = "%n skips a request that took effect before",
    [RULE_request_applied_only_here] = "%n applies a request that was skipped before",
    [RULE_request_applied_twice] = "%n applies a client's request twice",
    [RULE_request_applied_late] = "%n applies a client's request after a newer one",
    [RULE_stale_read] = "%n answers a read without the committed entry %i",
    [RULE_invalid_state] = "%n reaches a state that its application forbids",
    [RULE_unreadable_snapshot] = "%n receives a snapshot that its application cannot read",
    [RULE_other_learners] = "%n uses other learners than its log names",
    [RULE_vote_falls] = "%n turns to a lower node within one term",
    [RULE_restart_lowers_vote] = "%n restarts with a lower vote than it has told others",
    [RULE_resumes_without_entry] = "%n resumes as leader without the committed entry %i",
    [RULE_library_applies_uncommitted] = "the state machine of %n gets entry %j before it is committed",
    [RULE_library_applies_twice] = "the state machine of %n gets entry %j twice",
    [RULE_library_skips_command] = "the state machine of %n misses entry %j",
    [RULE_library_applies_other_entry] = "the state machine of %n gets another entry %j than the committed one",
    [RULE_library_restores_uncommitted] = "the state machine of %n restores a snapshot of uncommitted entries",
    [RULE_library_restores_other_snapshot] = "the state machine of %n restores a wrong snapshot for entry %j",
    [RULE_library_digests_differ] = "the state machine of %n has a second, different digest after entry %j",
    [RULE_library_restored_digest_differs] = "a snapshot up to entry %j gives a state machine another digest",
    [RULE_assertion_fails] = "the assertion '%a' fails on %n",
};
/* clang-format on */

void search_name_failure(search_outline *out, const char *text)
{
    enum { SHOWN_BYTES = 130 };
    size_t len = 0;
    size_t clause_end = 0;
    bool printable = true;
    for (size_t left = strlen(text); left && printable && len < SHOWN_BYTES;) {
        const size_t more = sim_text_next(text + len, left, &printable);
        clause_end = !clause_end && text[len] == ';' ? len : clause_end;
        len += printable ? more : 0;
        left -= more;
    }
    const char *rest = text[len] && !clause_end ? "…" : "";
    len = text[len] && clause_end ? clause_end : len;
    assert(len + sizeof "…" <= sizeof out->failure);
    memcpy(out->failure, text, len);
    memcpy(out->failure + len, rest, strlen(rest) + 1);
    /* Most names of nodes end in a digit. */
    const size_t word = strcspn(out->failure, " ");
    out->begins_with_name = word && isdigit((unsigned char)out->failure[word - 1]);
}

void search_name_verdict(search_outline *out, const search_verdict *verdict)
{
    sim_text text = {0};
    sim_text_put(&text, verdict->result == VERDICT_UNMET ? "a command fails: " : "");
    sim_text_put(&text, verdict->hung ? "a call of the engine hangs" : verdict->message);
    search_name_failure(out, text.at);
    sim_text_free(&text);
}

void search_name_violation(search_outline *out, const sim *cluster, sim_id node,
                           const uint64_t index[2])
{
    const sim_violation_info *violation = sim_violation(cluster);
    const check_rule rule = check_rule_named(violation->rule);
    assert(rule < RULE_COUNT && clauses[rule]);
    sim_text text = {0};
    for (const char *at = clauses[rule]; *at; at++) {
        if (*at != '%') {
            sim_text_char(&text, *at);
        } else if (*++at == 'i' || *at == 'j') {
            sim_text_u64(&text, index[*at == 'j']);
        } else if (*at == 'a') {
            sim_text_put(&text, violation->assertion);
        } else {
            const sim_id who = *at == 'n' ? node : violation->one_node;
            sim_text_put(&text, who ? sim_name(cluster, who) : "a server");
        }
    }
    search_name_failure(out, text.at);
    out->begins_with_name = node != 0 && clauses[rule][0] == '%';
    sim_text_free(&text);
}
