/* last_step.c - the rules for the step in which a violation ends the run.
 *
 * That step is never complete, so the other files give it the benefit of the doubt.  But some
 * verdicts of the checker prove that the node itself has broken a rule, whatever its input. */
#include "sim/checker/rules.h"
#include "traces/conduct/review.h"
#include "traces/model/typed_fields.h"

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
    if (verdict == RULE_ack_beyond_own_log)
        return review_accuse(
            r, s, FIGURE_2_entries_are_appended, e,
            "acknowledges entry %" PRIu64 ", and has not written it to its log", index);
    if (verdict == RULE_leader_truncates)
        return review_accuse(r, s, FIGURE_2_only_leader_appends, e,
                             "leads, and deletes its entry %" PRIu64, index);
    return verdict == RULE_commit_of_other_entry ? judge_commit(r, s, e) : NULL;
}

static void on_event(review *r, server *s, const trace_event *e)
{
    const trace_event *last = r->end - 1;
    if (last->kind != SIM_EVENT_VIOLATION || last->as->violation.other_seq != e->seq)
        return;
    const uint64_t index = trace_violation_index(last, 1);
    trace_breach *b = judge(r, s, e, check_rule_named(last->as->violation.rule), index);
    if (b)
        breach_set_entries(b, s->id, index, index);
}

const subject review_last_step = {.event = on_event};
