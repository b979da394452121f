/* logs.c - checks the changes of a server's log that cannot be compared with one AppendEntries.
 *
 * Such a change comes from a snapshot, a restart or a "late" step.  That is one whose input is
 * unknown, for example because the library batches or defers inputs, or because a thread was
 * stopped and goes on much later.  For ordinary steps, see appends.c and replication.c.
 * review.h defines the words.  A name in capitals is a legal style of
 * tests/engines/styles/style.h. */
#include "traces/conduct/review.h"

/* Notes the entries that a leader has offered the server. */
static void note_offer(server *s, const trace_event *delivery)
{
    const trace_envelope *m = trace_envelope_of(delivery);
    const trace_fields f = trace_fields_of(m);
    if (m->rpc != TRACE_RPC_APPEND || m->reply)
        return;
    sim_entry_id newest = {UINT64_MAX, m->head.term}; /* it may have any entry */
    if (f.has_range && f.end > f.prev.index)
        newest = (sim_entry_id){f.end, trace_fields_entry_term(&f, f.end)};
    else if (f.has_entries && !f.entries_n)
        return;
    if (f.has_range)
        event_list_add(&s->requests, delivery);
    if (is_behind(s->offered, newest))
        s->offered = newest;
}

enum { REQUESTS_MAX = 256 }; /* the latest ones, among which an entry is looked for */

bool logs_was_offered(const review *r, const server *s, uint64_t index)
{
    uint64_t term;
    if (!review_term_at(r, s->id, index, &term))
        return false;
    for (size_t age = 1; age <= s->requests.n && age <= REQUESTS_MAX; age++) {
        const trace_envelope *m = trace_envelope_of(s->requests.at[s->requests.n - age]);
        const trace_fields f = trace_fields_of(m);
        if (m->head.term == review_node(r, s->id)->term && index > f.prev.index &&
            index <= f.end && trace_fields_entry_term(&f, index) == term)
            return true;
    }
    return false;
}

/* Thesis 5.1: only a log that has the snapshot's last entry keeps what follows it. */
static void judge_snapshot(review *r, server *s, const trace_event *e)
{
    const trace_node *n = review_node(r, s->id);
    const sim_entry_id last = e->as->snapshot.last;
    const sim_entry_id end = e->delta->changed & SIM_STATE_LAST ? e->delta->last : n->last;
    sim_entry_id own = {.index = last.index};
    if (e->as->snapshot.op_id == SIM_SNAPSHOT_OP_ARRIVED && end.index > last.index &&
        review_term_at(r, s->id, own.index, &own.term) && own.term != last.term) {
        trace_breach *b =
            review_accuse(r, s, FIGURE_2_conflict_is_deleted, e,
                          "keeps %s after a snapshot up to %s, which conflicts with its own %s",
                          trace_entry(end).text, trace_entry(last).text, trace_entry(own).text);
        breach_set_entries(b, s->id, last.index, end.index);
    }
}

/* The index of the last entry after the call that has this event; UINT64_MAX if a thread stops
 * in it, because that may write the entries again. */
static uint64_t last_after_call(const review *r, const trace_event *e)
{
    uint64_t last = e->as->truncate.index - 1;
    const trace_event *end = r->t->events + r->t->events_n;
    for (const trace_event *next = e + 1; next < end && next->node_id == e->node_id; next++) {
        if (next->kind == SIM_EVENT_PREEMPT)
            return UINT64_MAX;
        if (next->cause == e->cause && next->delta->changed & SIM_STATE_LAST)
            last = next->delta->last.index;
    }
    return last;
}

/* A stopped thread may handle the request of a term that the node has not shown yet.  In
 * another design, one term can have several leaders (LEADER_AS_VOTE). */
static bool may_follow_later_leader(const review *r, const server *s)
{
    return r->has_other_votes || s->heard_term > review_node(r, s->id)->term;
}

/* No request of the current term can conflict with an entry of that term. */
static void judge_late_deletion(review *r, server *s, const trace_event *e)
{
    const trace_node *n = review_node(r, s->id);
    const uint64_t last = last_after_call(r, e);
    uint64_t term;
    if (last < n->last.index && n->role_id != SIM_LEADER && !may_follow_later_leader(r, s) &&
        review_term_at(r, s->id, last + 1, &term) && term == n->term) {
        trace_breach *b = review_accuse(
            r, s, FIGURE_2_only_conflicts_are_deleted, e,
            "deletes entry %" PRIu64 ", which the leader of its term has written", last + 1);
        breach_set_entries(b, s->id, last + 1, n->last.index);
    }
}

/* A stopped thread may write an entry of its node's own leadership after that has ended, or
 * one from any earlier message (OPAQUE_MESSAGES). */
static bool may_have_source(const server *s, sim_entry_id entry)
{
    return s->unreadable || entry.term == s->led_term || !is_behind(s->offered, entry);
}

/* A server that does not lead appends only what a leader has sent it. */
static void judge_late_append(review *r, server *s, const trace_event *e)
{
    const trace_node *n = review_node(r, s->id);
    const sim_entry_id entry = {e->as->append.index, e->as->append.entries[0].term};
    if (n->role_id != SIM_LEADER && entry.term == n->term && is_behind(n->last, entry) &&
        !may_have_source(s, entry)) {
        trace_breach *b = review_accuse(r, s, FIGURE_2_only_leader_appends, e,
                                        "is %s, and appends %s, which no leader has sent it",
                                        n->role, trace_entry(entry).text);
        breach_set_entries(b, s->id, entry.index, entry.index + e->as->append.n - 1);
    }
}

/* Finds the entry that precedes this one in the latest request that has brought it. */
static bool find_offered_previous(const server *s, sim_entry_id entry, sim_entry_id *previous)
{
    for (size_t age = 1; age <= s->requests.n && age <= REQUESTS_MAX; age++) {
        const trace_fields f = trace_event_fields(s->requests.at[s->requests.n - age]);
        if (entry.index <= f.prev.index || entry.index > f.end ||
            trace_fields_entry_term(&f, entry.index) != entry.term)
            continue;
        const uint64_t index = entry.index - 1;
        *previous = index == f.prev.index
                        ? f.prev
                        : (sim_entry_id){index, trace_fields_entry_term(&f, index)};
        return true;
    }
    return false;
}

/* Whichever request the node handles here, an entry has only one predecessor.  But if a term
 * can have several leaders, index and term do not identify the entry. */
static void judge_late_match(review *r, server *s, const trace_event *e)
{
    if (r->t->header.leaders_ordered_by_node)
        return;
    const sim_entry_id entry = {e->as->append.index, e->as->append.entries[0].term};
    sim_entry_id offered, own = {.index = entry.index - 1};
    if (!find_offered_previous(s, entry, &offered) ||
        !review_term_at(r, s->id, own.index, &own.term) || own.term == offered.term)
        return;
    trace_breach *b = review_accuse(
        r, s, FIGURE_2_mismatch_is_refused, e,
        "appends %s, which follows %s in the request, although its log has %s",
        trace_entry(entry).text, trace_entry(offered).text, trace_entry(own).text);
    breach_set_entries(b, s->id, review_node(r, s->id)->commit + 1,
                       entry.index + e->as->append.n - 1);
}

/* A request must have no entry of a later term than its own. It can get one if a stopped
 * thread's request shares its entries with a log that a later leader has since overwritten. */
static void judge_late_request(review *r, server *s, const trace_event *send)
{
    const trace_envelope *m = trace_envelope_of(send);
    const trace_fields f = trace_fields_of(m);
    if (m->rpc != TRACE_RPC_APPEND || m->reply || !f.has_range)
        return;
    for (uint64_t index = f.prev.index + 1; index <= f.end; index++) {
        const sim_entry_id entry = {index, trace_fields_entry_term(&f, index)};
        if (entry.term <= m->head.term)
            continue;
        trace_breach *b =
            review_accuse(r, s, FIGURE_2_request_shows_the_log, send,
                          "sends %s %s in a request of the earlier term %" PRIu64,
                          r->t->names[m->head.to], trace_entry(entry).text, m->head.term);
        breach_set_entries(b, m->head.to, index, f.end);
        return;
    }
}

/* A promise is an acknowledgment, or a leader's commit: both are taken to mean that the server
 * has saved the entries up to this index. */
static uint64_t promised_by(const trace_event *e)
{
    return e->kind == SIM_EVENT_COMMIT ? e->as->range.to : trace_event_fields(e).match;
}

/* Forgets the promises of entries from `index` on, and returns the first of them, or NULL. */
static const trace_event *take_promise(server *s, uint64_t index)
{
    const trace_event *first = NULL;
    while (s->promises.n && promised_by(s->promises.at[s->promises.n - 1]) >= index)
        first = s->promises.at[--s->promises.n];
    return first;
}

static void note_promise(server *s, const trace_event *e)
{
    if (!s->promises.n || promised_by(e) > promised_by(s->promises.at[s->promises.n - 1]))
        event_list_add(&s->promises, e);
}

/* Whether the step is late, on a server that has had a thread stopped. */
static bool may_be_of_stopped_thread(const server *s)
{
    return s->has_had_stop && !s->reaction.is_prompt;
}

static void judge_truncation(review *r, server *s, const trace_event *e)
{
    const trace_event *promise = take_promise(s, e->as->truncate.index);
    if (promise && review_shows_what_was_saved(r, s)) {
        trace_breach *b = review_accuse(
            r, s, FIGURE_2_entries_are_saved, promise,
            "%s entry %" PRIu64 ", and later restarts without it: it was never saved, "
            "or is not restored",
            promise->kind == SIM_EVENT_COMMIT ? "commits" : "acknowledges",
            promised_by(promise));
        breach_set_entries(b, s->id, e->as->truncate.index, review_node(r, s->id)->last.index);
        return;
    }
    const trace_event *input = s->reaction.input;
    if (may_be_of_stopped_thread(s) && input && input->kind != SIM_EVENT_RESTART)
        judge_late_deletion(r, s, e);
}

/* Whether the input is an AppendEntries that has this entry, so that appends.c judges it. */
static bool reaction_names(const reaction *re, uint64_t index)
{
    return reaction_takes(re, TRACE_RPC_APPEND, /*reply=*/false) &&
           index <= trace_fields_of(re->message).end;
}

static void on_event(review *r, server *s, const trace_event *e)
{
    const bool acknowledges =
        e->kind == SIM_EVENT_SEND && is_yes(e) && trace_envelope_of(e)->rpc == TRACE_RPC_APPEND;
    const bool counts_itself =
        e->kind == SIM_EVENT_COMMIT && review_node(r, s->id)->role_id == SIM_LEADER;
    s->has_had_stop |= e->kind == SIM_EVENT_PREEMPT;
    /* If the writes only mirror the library's memory, no promise can be checked before a
     * restart. */
    if (r->t->header.mirrors_memory && (acknowledges || counts_itself))
        note_promise(s, e);
    if (e->kind == SIM_EVENT_DELIVER)
        note_offer(s, e);
    /* Other libraries are not judged: hashicorp/raft sends such requests in runs that pass. */
    if (e->kind == SIM_EVENT_SEND && s->has_had_stop && r->t->header.mirrors_memory)
        judge_late_request(r, s, e);
    if (e->kind == SIM_EVENT_SNAPSHOT)
        judge_snapshot(r, s, e);
    if (e->kind == SIM_EVENT_TRUNCATE)
        judge_truncation(r, s, e);
    if (e->kind != SIM_EVENT_APPEND || !e->as->append.n)
        return;
    if (!s->reaction.is_prompt || !reaction_names(&s->reaction, e->as->append.index))
        judge_late_match(r, s, e);
    if (may_be_of_stopped_thread(s))
        judge_late_append(r, s, e);
}

static uint64_t kinds_read(const review *r)
{
    const uint64_t for_memory = ALL_SENDS | SIM_KIND_BIT(COMMIT);
    return GOT_APPENDS | SIM_KIND_BIT(APPEND) | SIM_KIND_BIT(TRUNCATE) |
           SIM_KIND_BIT(SNAPSHOT) | SIM_KIND_BIT(PREEMPT) |
           (r->t->header.mirrors_memory ? for_memory : 0);
}

const subject review_logs = {.kinds = kinds_read, .event = on_event};
