/* last_step.c - the rules for the step in which a violation ends the run.
 *
 * That step is never complete, so the other files give it the benefit of the doubt.  But some
 * verdicts of the checker prove that the node itself has broken a rule, whatever its input. */
#include "sim/checker/rules.h"
#include "traces/conduct/review.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"

/* An entry that differs from the snapshot's last one should have been replaced (thesis 5.1). */
static trace_breach *judge_commit(review *r, server *s, const trace_event *e)
{
    if (e->kind != SIM_EVENT_COMMIT || !reaction_takes(&s->reaction, TRACE_RPC_SNAPSHOT, false))
        return NULL;
    const trace_fields f = trace_fields_of(s->reaction.message);
    sim_entry_id own = {.index = f.last.index};
    if (!f.has_last || e->as->range.to < own.index ||
        !review_term_at(r, s->id, own.index, &own.term) || own.term == f.last.term)
        return NULL;
    return review_accuse(r, s, FIGURE_2_follower_commit_is_bounded, e,
                         "commits its own %s, but the snapshot ends at %s",
                         trace_entry(own).text, trace_entry(f.last).text);
}

/* A node may restart with any commit index that a leader has reached.  A forced new cluster,
 * and a sole voter that leads at once, commit by themselves.  Test: test_rule_excuses.py. */
static bool may_restart_with_commit(const review *r, const server *s)
{
    assert(s->reaction.input->kind == SIM_EVENT_RESTART);
    const trace_node *n = review_final_node(r, s->id);
    if (s->reaction.input->as->lifecycle.forced || n->role_id == SIM_LEADER)
        return true;
    return n->commit <= s->known_committed || n->commit <= r->decided;
}

/* A restart brings no news, and the checker has found that this entry is not committed. */
static void judge_restart(review *r, server *s, const trace_event *e)
{
    const trace_event *input = s->reaction.input;
    const bool is_wrong =
        r->verdict == RULE_commit_without_quorum || r->verdict == RULE_commit_of_other_entry;
    if (!is_wrong || !input || input->kind != SIM_EVENT_RESTART ||
        may_restart_with_commit(r, s))
        return;
    const uint64_t commit = review_final_node(r, s->id)->commit;
    trace_breach *b = review_accuse(r, s, FIGURE_2_follower_commit_is_bounded, e,
                                    "restarts, and commits up to %" PRIu64
                                    ", although no leader has committed that entry",
                                    commit);
    breach_set_entries(b, s->id, s->known_committed + 1, commit);
}

static trace_breach *judge(review *r, server *s, const trace_event *e, check_rule verdict,
                           uint64_t index)
{
    if (verdict == RULE_library_skips_command)
        return review_accuse(r, s, FIGURE_2_entries_are_applied_in_order, e,
                             "applies a later entry, and has not applied entry %" PRIu64,
                             index);
    if (verdict == RULE_library_applies_twice)
        return review_accuse(
            r, s, FIGURE_2_entries_are_applied_in_order, e,
            "applies entry %" PRIu64 ", which its state machine has already passed", index);
    if (verdict == RULE_ack_beyond_own_log && !s->has_voided_acknowledgment)
        return review_accuse(
            r, s, FIGURE_2_entries_are_appended, e,
            "acknowledges entry %" PRIu64 ", and has not written it to its log", index);
    if (verdict == RULE_leader_truncates)
        return review_accuse(r, s, FIGURE_2_only_leader_appends, e,
                             "leads, and deletes its entry %" PRIu64, index);
    return verdict == RULE_commit_of_other_entry ? judge_commit(r, s, e) : NULL;
}

/* first and second: the indexes of the violation's facts. */
static void judge_by_thesis(review *r, server *s, const trace_event *e, uint64_t first,
                            uint64_t second)
{
    const check_rule verdict = r->verdict;
    const trace_node *n = review_final_node(r, s->id);
    if (verdict == RULE_applies_uncommitted)
        review_accuse(r, s, THESIS_apply_needs_commit, e,
                      "applies entry %" PRIu64 ", and has committed only up to %" PRIu64,
                      second, first);
    if (verdict == RULE_library_applies_uncommitted)
        review_accuse(r, s, THESIS_apply_needs_commit, e,
                      "applies entry %" PRIu64 ", which no node has committed", second);
    if (verdict == RULE_change_before_commit || verdict == RULE_change_after_stale_change)
        review_accuse(r, s, THESIS_one_change_at_a_time, e,
                      "begins a change at index %" PRIu64 ", while that at index %" PRIu64
                      " is not committed",
                      second, first);
    if (verdict == RULE_learner_campaigns && !sim_has(trace_voters(n->members), s->id))
        review_accuse(r, s, THESIS_only_voters_campaign, e,
                      "campaigns, although it is no voter among %s",
                      review_members(r, &n->members));
    if (verdict == RULE_snapshot_mislabeled)
        review_accuse(r, s, THESIS_snapshot_names_its_state, e,
                      "labels its state after entry %" PRIu64
                      " as a snapshot up to entry %" PRIu64,
                      first, second);
    if (verdict == RULE_takes_snapshot_beyond_log ||
        verdict == RULE_takes_snapshot_unlike_log || verdict == RULE_takes_uncommitted_snapshot)
        review_accuse(r, s, THESIS_snapshot_names_its_state, e,
                      "labels a snapshot with an entry %" PRIu64 " that it has not applied",
                      second);
    if (verdict == RULE_snapshot_has_other_members && !members_blame_failed_change(r, s))
        review_accuse(r, s, THESIS_snapshot_has_its_members, e,
                      "stores a snapshot up to entry %" PRIu64
                      ", for which its adapter reports other members than its log has there",
                      second);
    if (verdict == RULE_snapshot_rolls_back)
        review_accuse(r, s, THESIS_snapshot_keeps_tail, e,
                      "has committed entry %" PRIu64
                      ", and goes back to a snapshot up to entry %" PRIu64,
                      first, second);
}

static void on_event(review *r, server *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_RESTART)
        s->known_committed = r->committed;
    if (e->kind == SIM_EVENT_COMMIT && (e == review_fact(r, 0) || e == review_fact(r, 1)) &&
        e->node_id == r->violation->node_id)
        judge_restart(r, s, e);
    if (e != review_fact(r, 1))
        return;
    const uint64_t index = trace_violation_index(r->violation, 1);
    judge_by_thesis(r, s, e, trace_violation_index(r->violation, 0), index);
    const trace_event *request = trace_disowning_request(r->t, r->violation);
    if (request) { /* the entry was gone before the node led */
        review_accuse(r, s, FIGURE_2_candidate_names_its_log, request,
                      "names %s, although the log that it has reported has entry %" PRIu64,
                      trace_entry(trace_fields_of(trace_envelope_of(request)).last).text, index)
            ->topic = TRACE_TOPIC_VIOLATION;
        return;
    }
    trace_breach *b = judge(r, s, e, r->verdict, index);
    if (b)
        breach_set_entries(b, s->id, index, index);
}

static uint64_t kinds_read(const review *r)
{
    if (r->only_safety)
        return 0;
    return r->violation ? ALL_KINDS : SIM_KIND_BIT(RESTART);
}

const subject review_last_step = {.kinds = kinds_read, .event = on_event};
