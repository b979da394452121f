/* restarts.c - finds the confirmation that a restart from own files has taken back.
 *
 * With own files, the events show the library's memory, and only a restart shows what it has
 * saved.  That is too late for a debugger.  So the step that is accused is the one that has
 * told another node of the lost entry, vote or term. */
#include "traces/conduct/review.h"
#include "traces/model/typed_fields.h"

static uint64_t confirmed_by(const trace_event *e)
{
    if (e->kind == SIM_EVENT_COMMIT)
        return e->as->range.to;
    assert(e->kind == SIM_EVENT_SEND);
    return trace_envelope_of(e)->claim.last;
}

/* Forgets the confirmations beyond this index, and returns the first of them, or NULL. */
static const trace_event *take_confirmation(server *s, uint64_t kept)
{
    event_list *list = &s->confirmations;
    const trace_event *first = NULL;
    while (list->n && confirmed_by(list->at[list->n - 1]) > kept)
        first = list->at[--list->n];
    return first;
}

/* A reply that has waited for a sync may speak of entries that a later leader has replaced. */
static bool confirms_entries(const review *r, const server *s, const trace_event *e)
{
    const trace_node *n = review_node(r, s->id);
    if (e->kind == SIM_EVENT_COMMIT)
        return n->role_id == SIM_LEADER && !r->changes_members &&
               commits_need_own_copy(r, s, e->as->range.to);
    const trace_envelope *m = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
    return m && m->claim.kind == SIM_CLAIM_HOLDS && m->head.term == n->term &&
           m->claim.last <= n->last.index;
}

static bool grants_vote(const trace_event *e)
{
    return e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->rpc == TRACE_RPC_VOTE &&
           is_yes(e);
}

/* No library keeps what the scenario takes from its files
 * (tests/reports/test_storage_marks.py).
 */
static bool has_lost_files(const server *s, const trace_event *restart)
{
    return s->has_damaged_files || restart->as->lifecycle.how_id == SIM_HOW_WIPED ||
           restart->as->lifecycle.backup || restart->as->lifecycle.forced;
}

/* A node that crashes while it replaces entries has had no time to show their deletion.
 * Test: test_storage_marks.py. */
static bool may_have_deleted_entries(const trace_event *restart)
{
    assert(restart->kind == SIM_EVENT_RESTART);
    return restart->as->lifecycle.replacing;
}

static void judge_entries(review *r, server *s, const trace_event *restart)
{
    const trace_event *lost = take_confirmation(s, restart->delta->last.index);
    if (may_have_deleted_entries(restart))
        lost = NULL;
    if (r->verdict == RULE_restart_loses_acknowledged && restart == review_fact(r, 1) && !lost)
        lost = review_fact(r, 0);
    if (!lost || (lost->kind != SIM_EVENT_SEND && lost->kind != SIM_EVENT_COMMIT))
        return;
    const bool is_snapshot =
        lost->kind == SIM_EVENT_SEND && trace_envelope_of(lost)->rpc == TRACE_RPC_SNAPSHOT;
    const bool explains_verdict = restart == review_fact(r, 1);
    trace_breach *b = review_accuse(
        r, s,
        is_snapshot && (explains_verdict || r->has_passed) ? THESIS_snapshot_is_saved
                                                           : FIGURE_2_entries_are_saved,
        lost,
        "%s entry %" PRIu64 ", and later restarts without it: it was never saved, "
        "%sor is not restored",
        lost->kind == SIM_EVENT_COMMIT ? "commits" : "acknowledges", confirmed_by(lost),
        s->compaction && s->compaction > lost ? "was deleted with a later snapshot, " : "");
    breach_set_entries(b, s->id, restart->delta->last.index + 1,
                       review_node(r, s->id)->last.index);
}

/* The event of such a restart does not show the log, but the violation says where it differs.
 */
static void judge_other_log(review *r, server *s)
{
    assert(r->verdict == RULE_restarts_with_other_log);
    const uint64_t wrong = trace_violation_index(r->violation, 1);
    const trace_event *lost = wrong ? take_confirmation(s, wrong - 1) : NULL;
    if (!lost)
        return;
    trace_breach *b = review_accuse(
        r, s, FIGURE_2_entries_are_saved, lost,
        "%s entry %" PRIu64 ", and later restarts with a log that differs at index %" PRIu64,
        lost->kind == SIM_EVENT_COMMIT ? "commits" : "acknowledges", confirmed_by(lost), wrong);
    b->topic = TRACE_TOPIC_VIOLATION;
    breach_set_entries(b, s->id, wrong, confirmed_by(lost));
}

static void judge_vote(review *r, server *s, const trace_event *restart)
{
    const sim_message *m = s->last_vote ? &trace_envelope_of(s->last_vote)->head : NULL;
    const uint64_t term = restart->delta->term;
    if (!m || r->has_other_votes || term > m->term || (term == m->term && restart->delta->vote))
        return;
    review_accuse(r, s, FIGURE_2_vote_is_saved, s->last_vote,
                  "grants its vote to %s in term %" PRIu64
                  ", and later restarts without it: it was never saved, or is not restored",
                  r->t->names[m->to], m->term);
    s->last_vote = NULL;
}

static void judge_term(review *r, server *s, const trace_event *restart)
{
    const trace_event *told = review_fact(r, 0);
    if (r->verdict != RULE_restart_loses_term || restart != review_fact(r, 1) || !told ||
        told->kind != SIM_EVENT_SEND)
        return;
    const trace_envelope *m = trace_envelope_of(told);
    review_accuse(r, s, FIGURE_2_term_is_saved, told,
                  "sends %s in term %" PRIu64 ", and later restarts in term %" PRIu64
                  ": term %" PRIu64 " was never saved, or is not restored",
                  m->type, m->head.term, restart->delta->term, m->head.term);
}

static void on_restart(review *r, server *s, const trace_event *e)
{
    if (r->verdict == RULE_restarts_with_other_log && e == review_fact(r, 1) &&
        !has_lost_files(s, e))
        judge_other_log(r, s);
    if (e->as->lifecycle.loaded && !has_lost_files(s, e)) {
        judge_entries(r, s, e);
        judge_vote(r, s, e);
        judge_term(r, s, e);
    } else {
        s->confirmations.n = 0;
        s->last_vote = NULL;
    }
}

static void on_event(review *r, server *s, const trace_event *e)
{
    event_list *list = &s->confirmations;
    s->has_damaged_files |= trace_disk_op(e) == SIM_DISK_OP_DAMAGED ||
                            (trace_disk_op(e) == SIM_DISK_OP_TORN && !e->as->disk.write);
    if (e->kind == SIM_EVENT_RESTART)
        on_restart(r, s, e);
    else if (e->kind == SIM_EVENT_TRUNCATE)
        (void)take_confirmation(s, e->as->truncate.index - 1);
    else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_ARRIVED) /* it may replace the whole log */
        list->n = 0;
    else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN)
        s->compaction = e;
    else if (grants_vote(e))
        s->last_vote = e;
    else if (confirms_entries(r, s, e) &&
             (!list->n || confirmed_by(e) > confirmed_by(list->at[list->n - 1])))
        event_list_add(list, e);
}

static uint64_t kinds_read(const review *r)
{
    if (!r->t->header.mirrors_memory)
        return 0;
    return ALL_SENDS | SIM_KIND_BIT(TRUNCATE) | SIM_KIND_BIT(COMMIT) | SIM_KIND_BIT(DISK) |
           SIM_KIND_BIT(SNAPSHOT) | SIM_KIND_BIT(RESTART);
}

const subject review_restarts = {.kinds = kinds_read, .event = on_event};
