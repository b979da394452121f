/* appends.c - checks, in a trace, what a server does with an AppendEntries that it receives.
 *
 * At the delivery, compare_logs() notes how the request fits the log.  At the end of the
 * reaction, the log and the reply are compared with that. For example, a server whose log ends
 * at an uncommitted 3@1 and that accepts a request after 3@2 is accused of accepting a
 * mismatch. review.h defines the words. A name in capitals is a legal style of
 * tests/engines/styles/style.h. */
#include "sim/base/compare.h"
#include "traces/conduct/review.h"
#include "traces/model/replies.h"

/* Compares the request with the log, before the server changes it. */
static void compare_logs(const review *r, server *s)
{
    reaction *re = &s->reaction;
    const trace_fields f = trace_fields_of(re->message);
    uint64_t term;
    if (!f.has_prev || f.is_bare)
        return;
    if (f.prev.index > re->before.last.index) {
        re->fit = FIT_DIFFERS;
    } else if (review_term_at(r, s->id, f.prev.index, &term)) {
        re->fit = term == f.prev.term ? FIT_MATCHES : FIT_DIFFERS;
        re->at_prev = (sim_entry_id){f.prev.index, term};
    }
    for (uint64_t index = f.end; index > f.prev.index; index--) /* the lowest conflict stays */
        if (review_term_at(r, s->id, index, &term) &&
            term != trace_fields_entry_term(&f, index))
            re->conflict = (sim_entry_id){index, term};
}

/* A reply that waited for a write may speak of entries that a later leader has replaced
 * (WRITES_FIRST). */
static bool is_outdated_reply(const trace_node *n, const trace_envelope *m)
{
    return m->head.term != n->term || trace_fields_of(m).match > n->last.index;
}

/* What is committed needs no further copy, and a snapshot has its own rule (KEEPS_LOG). */
static bool needs_no_copy(const review *r, const server *s, uint64_t index)
{
    return index <= review_node(r, s->id)->snapshot.index || index <= s->reaction.before.commit;
}

static void judge_durability(review *r, server *s, const trace_event *send)
{
    assert(is_yes(send));
    const trace_envelope *m = trace_envelope_of(send);
    const trace_node *n = review_node(r, s->id);
    const trace_fields f = trace_fields_of(m);
    const uint64_t durable = sim_min(s->saved_last, n->durable);
    if (f.match > durable && !is_outdated_reply(n, m) && !needs_no_copy(r, s, f.match) &&
        !review_write_completes(r, s, send)) {
        trace_breach *b = review_accuse(r, s, FIGURE_2_entries_are_saved, send,
                                        "acknowledges entry %" PRIu64
                                        " while its disk has its log only up to %" PRIu64,
                                        f.match, durable);
        breach_set_entries(b, s->id, durable + 1, f.match);
    }
}

/* A server need not compare an entry that it has committed.  Test: test_rule_excuses.py. */
static bool follows_committed_entry(const reaction *re, const trace_fields *f)
{
    return f->prev.index <= re->before.commit;
}

static void accuse_of_mismatch(review *r, server *s, const trace_fields *f)
{
    const reaction *re = &s->reaction;
    assert(re->fit == FIT_DIFFERS);
    const bool has_other = re->at_prev.index;
    trace_breach *b =
        review_accuse(r, s, FIGURE_2_mismatch_is_refused, re->input,
                      "accepts a request that follows %s, although its log %s %s",
                      trace_entry(f->prev).text, has_other ? "has" : "ends at",
                      trace_entry(has_other ? re->at_prev : re->before.last).text);
    breach_set_entries(b, s->id, re->before.commit + 1, f->end);
}

/* While an earlier write is pending, a reply that waits for the disk is no part of a reaction.
 * It is still wrong if it confirms the very entry at which the logs differ. */
static void judge_delayed_acceptance(review *r, server *s, const trace_event *send)
{
    const reaction *re = &s->reaction;
    if (re->is_alone || re->fit != FIT_DIFFERS || !re->input || send->cause == re->input->seq)
        return;
    const trace_envelope *m = trace_envelope_of(send);
    const trace_fields f = trace_fields_of(re->message);
    const bool answers_it = m->head.term == re->message->head.term &&
                            trace_model_request(r->model, send) == re->input;
    uint64_t term;
    const bool still_differs =
        review_term_at(r, s->id, f.prev.index, &term) && term != f.prev.term;
    if (answers_it && still_differs && !follows_committed_entry(re, &f) &&
        trace_fields_of(m).match >= f.prev.index)
        accuse_of_mismatch(r, s, &f);
}

/* Notes the commit index that this request can have given the server: the leader's, but not
 * beyond the request's last entry, if it speaks of the log at all. */
static void allow_commit(server *s)
{
    const trace_fields f = trace_fields_of(s->reaction.message);
    const uint64_t allowed = f.is_bare ? f.commit : sim_min(f.commit, f.end);
    s->allowed_commit = sim_max(s->allowed_commit, allowed);
}

static void on_event(review *r, server *s, const trace_event *e)
{
    if (e == s->reaction.input &&
        reaction_takes(&s->reaction, TRACE_RPC_APPEND, /*reply=*/false)) {
        compare_logs(r, s);
        if (s->reaction.message->head.term <= s->reaction.before.term)
            s->reaction.acknowledged = s->acknowledged;
        if (!s->reaction.is_alone) /* in a batch, it may match entries that are not shown yet */
            allow_commit(s);
    }
    if (e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->rpc == TRACE_RPC_APPEND &&
        is_yes(e)) {
        judge_durability(r, s, e);
        judge_delayed_acceptance(r, s, e);
    }
}

static bool changes_log(const reaction *re)
{
    return reaction_effect(re, SIM_EVENT_APPEND) || reaction_effect(re, SIM_EVENT_TRUNCATE);
}

/* A node shows its leader only with its next input.  That can be an old request of a node that
 * has since won the present term, so the report is about that leadership.  Test:
 * test_a_node_that_follows_a_reelected_leader_does_not_accept_its_stale_request. */
static bool sender_leads_again(const review *r, const reaction *re)
{
    const trace_node *sender = review_node(r, re->message->head.from);
    return sender->role_id == SIM_LEADER && sender->term == re->before.term;
}

/* Whether a yes is true for the leader of the server's own term, which it has reached. */
static bool answers_present_leader(const review *r, const server *s, const trace_event *reply)
{
    const reaction *re = &s->reaction;
    return trace_envelope_of(reply)->head.term == re->before.term &&
           sender_leads_again(r, re) && trace_event_fields(reply).match <= re->acknowledged;
}

static void judge_stale(review *r, server *s, const trace_fields *f, const trace_event *reply)
{
    const reaction *re = &s->reaction;
    assert(re->message->head.term < re->before.term);
    const bool acknowledges = is_yes(reply) && trace_event_fields(reply).match;
    const bool follows = re->input->delta->changed & SIM_STATE_LEADER &&
                         re->input->delta->leader == re->message->head.from &&
                         !sender_leads_again(r, re);
    /* It may take this occasion to handle or to answer a request of its own term. */
    const uint64_t last = review_node(r, s->id)->last.index;
    const bool takes_entries =
        changes_log(re) && !(last > re->before.last.index && logs_was_offered(r, s, last));
    const bool misleads = acknowledges && !answers_present_leader(r, s, reply);
    if (misleads || follows || takes_entries) {
        trace_breach *b = review_accuse(
            r, s, FIGURE_2_stale_leader_is_refused, re->input,
            "is in term %" PRIu64 ", and accepts AppendEntries of term %" PRIu64 " from %s",
            re->before.term, re->message->head.term, r->t->names[re->message->head.from]);
        breach_set_entries(b, s->id, f->prev.index, f->end);
        b->is_unsafe &= misleads || takes_entries;
    }
}

/* The index of a `prev` that does not match, else that of the first conflict, or 0. */
static uint64_t first_difference(const reaction *re, const trace_fields *f)
{
    return re->fit == FIT_DIFFERS ? f->prev.index : re->conflict.index;
}

/* A library may delete from a conflict on, or from a `prev` that differs.  A request that the
 * trace cannot compare with the log may have a conflict anywhere.  Test: random runs of the
 * core. */
static bool may_delete_from(const reaction *re, const trace_fields *f, uint64_t index)
{
    if (!f->has_range || (re->fit == FIT_UNKNOWN && !f->is_bare))
        return true;
    const uint64_t difference = first_difference(re, f);
    return difference && index >= difference;
}

/* Whether the entries from this index on are of earlier terms, and the server has neither
 * committed them nor acknowledged them to this leader.  No leader counts on those. */
static bool is_stale_tail(const server *s, uint64_t index)
{
    const reaction *re = &s->reaction;
    return re->before.last.term < re->message->head.term && index > re->before.commit &&
           index > s->acknowledged;
}

/* Only the end of the log counts, because a library may write equal entries again (REWRITES).
 */
static void judge_deletion(review *r, server *s, const trace_fields *f, const trace_node *after)
{
    const reaction *re = &s->reaction;
    const uint64_t first_deleted = after->last.index + 1;
    if (after->last.index >= re->before.last.index || may_delete_from(re, f, first_deleted))
        return;
    /* If one term can have several leaders, entries of equal terms can conflict too. */
    const bool is_ranked = r->t->header.leaders_ordered_by_node;
    if (is_ranked && first_deleted >= f->prev.index && first_deleted <= f->end)
        return;
    /* The breach is only about the entries before a difference.  The others may go. */
    const uint64_t difference = first_difference(re, f);
    uint64_t last_to_keep = re->before.last.index;
    if (difference)
        last_to_keep = sim_min(last_to_keep, difference - 1);
    trace_breach *b =
        review_accuse(r, s, FIGURE_2_only_conflicts_are_deleted, re->input,
                      "deletes entry %" PRIu64 ", which conflicts with nothing in the request",
                      first_deleted);
    breach_set_entries(b, s->id, first_deleted, last_to_keep);
    b->is_unsafe &= !is_stale_tail(s, first_deleted) && !is_ranked;
}

/* The trace does not show the entries that a node loads again after a crash has undone the
 * installation of a snapshot (test_an_entry_that_a_restart_brings_back_is_not_missing). */
static bool may_have_entry(const review *r, const server *s, sim_entry_id entry)
{
    uint64_t term;
    if (entry.index <= review_node(r, s->id)->snapshot.index)
        return true;
    return review_term_at(r, s->id, entry.index, &term)
               ? term == entry.term
               : entry.index <= review_node(r, s->id)->last.index;
}

/* The log must have each entry of the request up to `acknowledged`. */
static void judge_entries(review *r, server *s, const trace_fields *f, uint64_t acknowledged)
{
    const reaction *re = &s->reaction;
    const trace_node *after = review_node(r, s->id);
    for (uint64_t index = f->prev.index + 1; index <= f->end && index <= acknowledged;
         index++) {
        const sim_entry_id sent = {index, trace_fields_entry_term(f, index)};
        if (may_have_entry(r, s, sent))
            continue;
        trace_breach *b =
            index == re->conflict.index && index <= after->last.index
                ? review_accuse(r, s, FIGURE_2_conflict_is_deleted, re->input,
                                "keeps %s, although the leader sends %s",
                                trace_entry(re->conflict).text, trace_entry(sent).text)
                : review_accuse(r, s, FIGURE_2_entries_are_appended, re->input,
                                "accepts %s, but does not write it to its log",
                                trace_entry(sent).text);
        breach_set_entries(b, s->id, index, f->end);
        return;
    }
}

/* A log that this request has changed may go on behind the request's last entry only with
 * entries that it had before, and only if there was no conflict. */
static void judge_log_end(review *r, server *s, const trace_fields *f, const trace_node *after)
{
    const reaction *re = &s->reaction;
    if (after->last.index <= f->end || !changes_log(re))
        return;
    /* It may have kept a request that came too early (append_cache). */
    if (logs_was_offered(r, s, after->last.index))
        return;
    /* A server may win a later term in the same step, and append its own entries. */
    if (after->last.term > re->message->head.term && after->last.term == after->term)
        return;
    if (re->conflict.index) {
        trace_breach *b = review_accuse(
            r, s, FIGURE_2_conflict_is_deleted, re->input,
            "has a conflict at %s, and its log then ends at %s, after the request's last entry",
            trace_entry(re->conflict).text, trace_entry(after->last).text);
        breach_set_entries(b, s->id, f->end + 1, after->last.index);
    } else if (after->last.index > re->before.last.index) {
        trace_breach *b =
            review_accuse(r, s, FIGURE_2_entries_are_appended, re->input,
                          "gets entries up to %" PRIu64 ", and its log then ends at %s", f->end,
                          trace_entry(after->last).text);
        breach_set_entries(b, s->id, f->prev.index + 1, after->last.index);
    }
}

/* A server can have reached a commit index before it reports it (LATE_COMMIT). */
static bool may_be_commit_index(const review *r, const server *s, uint64_t index)
{
    const uint64_t commit = review_node(r, s->id)->commit;
    return index == commit || (index > commit && index <= s->allowed_commit);
}

/* A server may acknowledge more than the request has if it knows that the leader has it: what
 * is committed, as etcd raft does, and entries of the leader's own term.  Test: random runs of
 * etcd raft. */
static bool may_acknowledge_more(const review *r, const server *s, uint64_t match)
{
    const trace_node *after = review_node(r, s->id);
    uint64_t term;
    if (may_be_commit_index(r, s, match) || match < after->commit ||
        match <= after->snapshot.index)
        return true;
    /* An earlier request of this leader may have shown more (answers_from_state). */
    if (match <= s->reaction.acknowledged || logs_was_offered(r, s, match))
        return true;
    return review_term_at(r, s->id, match, &term) && term == s->reaction.message->head.term;
}

/* Test: random runs of etcd raft. */
static bool may_acknowledge_less(const review *r, const server *s, const trace_fields *f,
                                 uint64_t match)
{
    /* If the request begins below the server's commit index or snapshot, a lower index passes.
     * etcd raft then answers with its commit index, which it may not have reported yet. */
    const trace_node *before = &s->reaction.before;
    const bool names_commit = may_be_commit_index(r, s, match) && f->prev.index < match;
    if (names_commit || f->prev.index < before->commit ||
        f->prev.index < before->snapshot.index)
        return true;
    /* It may take only a part of the entries.  Then its log lacks the request's last one. */
    const uint64_t last_term =
        f->end > f->prev.index ? trace_fields_entry_term(f, f->end) : f->prev.term;
    uint64_t own_term;
    return !review_term_at(r, s->id, f->end, &own_term) || own_term != last_term;
}

static void judge_match(review *r, server *s, const trace_fields *f, uint64_t match)
{
    const reaction *re = &s->reaction;
    assert(f->has_range && re->fit != FIT_DIFFERS);
    const bool is_high = match > f->end && !may_acknowledge_more(r, s, match);
    const bool is_low = match < f->end && !may_acknowledge_less(r, s, f, match);
    if (!is_high && !is_low)
        return;
    trace_breach *b = review_accuse(
        r, s, FIGURE_2_reply_names_the_match, re->input,
        "acknowledges index %" PRIu64 ", but the request ends at %" PRIu64, match, f->end);
    b->is_unsafe &= is_high;
    b->topic = is_low ? TRACE_TOPIC_NO_COPY : TRACE_TOPIC_ENTRY;
    breach_set_entries(b, s->id, sim_min(match, f->end) + 1, sim_max(match, f->end));
}

/* The index up to which the reply says that the logs agree. 0 unless it is a yes. */
static uint64_t acknowledged_by(const trace_event *reply, const trace_fields *request)
{
    if (!is_yes(reply))
        return 0;
    const trace_fields answer = trace_event_fields(reply);
    return answer.has_match ? answer.match : request->end;
}

/* A request may carry the snapshot that its entries follow.  Test: test_lab_habits.py. */
static bool follows_new_snapshot(const review *r, const server *s, const trace_fields *f)
{
    const sim_entry_id snapshot = review_node(r, s->id)->snapshot;
    return snapshot.index == f->prev.index && snapshot.term == f->prev.term;
}

/* The server may first have handled a request that it had kept (append_cache). */
static bool has_filled_gap(const review *r, const server *s, const trace_fields *f)
{
    uint64_t term;
    return review_term_at(r, s->id, f->prev.index, &term) && term == f->prev.term &&
           logs_was_offered(r, s, f->prev.index);
}

static void judge_acceptance(review *r, server *s, const trace_fields *f,
                             const trace_event *reply)
{
    const reaction *re = &s->reaction;
    const uint64_t acknowledged = acknowledged_by(reply, f);
    if (re->fit == FIT_DIFFERS) {
        if (!follows_committed_entry(re, f) && !follows_new_snapshot(r, s, f) &&
            !has_filled_gap(r, s, f) &&
            (acknowledged >= f->prev.index || reaction_effect(re, SIM_EVENT_APPEND)))
            accuse_of_mismatch(r, s, f);
        return;
    }
    if (!f->has_range || f->is_bare)
        return;
    /* A violation may end the run before the reply.  A new commit index then says just as well
     * up to where the server takes the logs to agree. */
    const trace_node *after = review_node(r, s->id);
    const bool only_commits = !reply && after->commit > re->before.commit;
    judge_entries(r, s, f, only_commits ? after->commit : acknowledged);
    judge_log_end(r, s, f, after);
    if (is_yes(reply) && trace_event_fields(reply).has_match)
        judge_match(r, s, f, acknowledged);
}

/* A server may turn away a leader that is not among its voters, one whose term it knows to be
 * over (LATE_SAVE), or one that another design of elections does not accept (LEADER_AS_VOTE).
 * It may also report that it ignores the message. */
static bool may_ignore_leader(const review *r, const server *s)
{
    const reaction *re = &s->reaction;
    return re->input->as->message.ignored || r->has_other_votes || is_of_passed_term(r, s) ||
           !sim_has(certain_voters(re), re->message->head.from);
}

/* Some libraries cannot look up the entry with which their snapshot ends.  Test:
 * test_rule_excuses.py. */
static bool begins_in_snapshot(const reaction *re, const trace_fields *f)
{
    return re->before.snapshot.index && f->prev.index <= re->before.snapshot.index;
}

static void judge_refusal(review *r, server *s, const trace_fields *f, const trace_event *reply)
{
    const reaction *re = &s->reaction;
    const char *leader = r->t->names[re->message->head.from];
    if (may_ignore_leader(r, s))
        return;
    if (!reply && re->is_complete && !reaction_effect(re, SIM_EVENT_SEND) && f->has_prev) {
        trace_breach *b = review_accuse(
            r, s, FIGURE_2_request_is_answered, re->input,
            "does not answer the AppendEntries of %s, the leader of term %" PRIu64, leader,
            re->message->head.term);
        breach_set_entries(b, s->id, f->prev.index, f->end);
    } else if (is_refusal_without_reason(reply) && re->fit == FIT_MATCHES &&
               !begins_in_snapshot(re, f)) {
        trace_breach *b =
            review_accuse(r, s, FIGURE_2_match_is_accepted, re->input,
                          "refuses the request of %s, although its log matches at %s", leader,
                          trace_entry(f->prev).text);
        breach_set_entries(b, s->id, f->prev.index, f->end);
    }
}

/* A leader may take the commands that have waited for it with any input (LATE_REQUESTS).
 */
static bool appends_own_entries(const reaction *re)
{
    const trace_event *append = reaction_effect(re, SIM_EVENT_APPEND);
    return append && re->before.role_id == SIM_LEADER &&
           append->as->append.index > re->before.last.index &&
           append->as->append.entries[0].term == re->before.term;
}

static void on_reaction(review *r, server *s)
{
    const reaction *re = &s->reaction;
    if (!reaction_takes(re, TRACE_RPC_APPEND, /*reply=*/false) || appends_own_entries(re))
        return;
    const trace_fields f = trace_fields_of(re->message);
    const trace_event *reply = reaction_reply(re);
    if (re->message->head.term < re->before.term) {
        judge_stale(r, s, &f, reply);
        return;
    }
    judge_deletion(r, s, &f, review_node(r, s->id));
    judge_acceptance(r, s, &f, reply);
    judge_refusal(r, s, &f, reply);
    if (re->fit != FIT_DIFFERS)
        allow_commit(s);
}

static uint64_t kinds_read(const review *r)
{
    (void)r;
    return GOT_APPENDS | SENT_APPEND_REPLIES;
}

const subject review_appends = {
    .kinds = kinds_read, .event = on_event, .reaction = on_reaction};
