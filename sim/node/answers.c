/* answers.c - the outcomes of writes, for an engine that answers them itself (SIM_CAN_ANSWERS).
 *
 * Otherwise Wavetank answers a client when the node applies the request's entry, and that is
 * right by construction.  But a real client hears the library.  For example, n1 appends a
 * command as 2@1, and waits until index 2 is committed.  A new leader commits 2@2 there.  If n1
 * now reports success, every log is correct, and the client has lost a write.
 *
 * So each call of propose() is a proposal with a ticket of its own, also each attempt of a
 * session.  When an index is first committed, we look up whose entry it is.  That does not
 * depend on which node appended it, so a forwarded write needs nothing special.  Then:
 *
 *   a success            needs its entry committed at the index that it names; at the time of
 *                        the answer, it is enough that a leader could commit it
 *   a definite failure   must not have its entry committed, except after an accepted loss
 *   unknown              promises nothing; with SIM_CAN_WATCH_UNKNOWN, the request may wait
 *                        for the node's log, as if the engine gave no answers, but a named load
 *                        hears the answer at once, as a real client does
 *
 * The client of a success also gets the application's result.  All nodes compute the same, so
 * it is taken from the first that applies the entry, and the response waits for that.
 *
 * A success is therefore *held* until it can be judged and answered, and then *released*.  A
 * proposal has these positions in the log:
 *
 *   placed        where the engine says that it has accepted it
 *   committed     where its entry was first committed; newest_index: where last, if repeated
 *   named_index   what its success says
 *   due_index     where a leader could commit it at that success; the verdict waits for that
 *
 * t->proposals.followed is the index up to which commits have been looked up.  A run is
 * *unjudged* when it goes on after a violation, without the checker. */
#include "sim/checker/library.h"
#include "sim/node/node.h"
#include "sim/quorum.h"

#include <assert.h>
#include <string.h>

/* Every proposal is kept, because a library may answer or commit one at any later time. */
static sim_proposal *find(const sim *t, const sim_map *places, uint64_t key)
{
    const sim_map_item *found = sim_map_find(places, key);
    return found ? &t->proposals.at[found->value - 1] : NULL;
}

static void enter_newest(sim *t, sim_map *places, uint64_t key)
{
    places->item_bytes = sizeof(sim_map_item);
    ((sim_map_item *)sim_map_place(t->pool, places, key))->value = t->proposals.n;
}

static uint64_t key_of_data(const sim_entry *e)
{
    return (uintptr_t)e->data ^ e->checksum;
}

static sim_proposal *open_at(const sim *t, size_t i)
{
    return &t->proposals.at[t->proposals.open[i]];
}

sim_proposal *sim_proposal_of(const sim *t, uint64_t ticket)
{
    return find(t, &t->proposals.by_ticket, ticket);
}

static uint64_t request_of(const sim_proposal *p)
{
    return sim_ticket_request(p->ticket);
}

/* A request's first attempt has the request's number as its ticket. */
static sim_proposal *next_attempt(const sim *t, const sim_proposal *p)
{
    return sim_proposal_of(t, p->ticket + SIM_TICKET_ATTEMPT);
}

/* Whether its client still waits for this very attempt. */
static bool is_awaited(const sim *t, const sim_proposal *p)
{
    if (!sim_request_is_pending(t, request_of(p)))
        return false;
    const sim_record *r = sim_request_record(t, request_of(p));
    return r->kind != SIM_REQUEST_SESSION || r->args->ticket == p->ticket;
}

static void end_as_unknown(sim *t, sim_proposal *p, const char *why, uint64_t cause)
{
    t->proposals.held -= p->state == SIM_PROPOSAL_HELD;
    p->state = SIM_PROPOSAL_OVER;
    if (is_awaited(t, p))
        sim_request_time_out(t, sim_node_at(t, p->node), request_of(p), why, cause);
}

static bool is_unanswered(const sim_proposal *p)
{
    return p->state == SIM_PROPOSAL_OPEN || p->state == SIM_PROPOSAL_HELD;
}

/* Drops the proposals that no longer wait from the list `open`.  Leaves room for as many again
 * as still wait, so that a search among them stays short. */
static void shorten_open(sim *t)
{
    size_t left = 0;
    for (size_t i = 0; i < t->proposals.open_n; i++) {
        const sim_proposal *p = open_at(t, i);
        if (is_unanswered(p) ||
            (p->state == SIM_PROPOSAL_WATCHED && sim_request_is_pending(t, request_of(p))))
            t->proposals.open[left++] = t->proposals.open[i];
    }
    t->proposals.open_n = left;
    t->proposals.open = sim_pool_grow(t->pool, t->proposals.open, &t->proposals.open_capacity,
                                      (2 * left) + 1, sizeof *t->proposals.open);
}

uint64_t sim_proposal_begin(sim *t, const sim_node *n, uint64_t id, sim_entry *entry)
{
    assert(t->engine->can & SIM_CAN_ANSWERS && id == sim_ticket_request(id));
    const sim_record *r = sim_request_record(t, id);
    uint64_t ticket = id;
    if (r->kind == SIM_REQUEST_SESSION) {
        ticket = r->args->ticket = r->args->ticket ? r->args->ticket + SIM_TICKET_ATTEMPT : id;
        if (entry->bytes) /* an entry is known by the address of its data */
            entry->data = (const uint8_t *)sim_arena_text(
                sim_request_texts(t, id), (const char *)entry->data, entry->bytes);
    }
    if (t->proposals.open_n == t->proposals.open_capacity)
        shorten_open(t);
    t->proposals.open[t->proposals.open_n++] = t->proposals.n;
    t->proposals.at = sim_pool_grow(t->pool, t->proposals.at, &t->proposals.capacity,
                                    t->proposals.n + 1, sizeof *t->proposals.at);
    t->proposals.at[t->proposals.n++] = (sim_proposal){
        .ticket = ticket, .data = entry->data, .checksum = entry->checksum, .node = n->id};
    enter_newest(t, &t->proposals.by_ticket, ticket);
    if (!t->engine->ticket_of)
        enter_newest(t, &t->proposals.by_data, key_of_data(entry));
    return ticket;
}

void sim_proposals_stopped(sim *t, const sim_node *n, bool disk, uint64_t cause)
{
    for (size_t i = 0; i < t->proposals.open_n; i++)
        if (open_at(t, i)->node == n->id && is_unanswered(open_at(t, i)))
            end_as_unknown(t, open_at(t, i), disk ? SIM_OUTCOME_DISK_FAILED : "timeout", cause);
}

void sim_proposals_discard(sim *t, uint64_t kept, uint64_t cause)
{
    for (size_t i = 0; i < t->proposals.n; i++) {
        sim_proposal *p = &t->proposals.at[i];
        if (p->committed.index <= kept)
            continue;
        p->committed = (sim_entry_id){0};
        if (is_unanswered(p))
            end_as_unknown(t, p, SIM_OUTCOME_UNKNOWN, cause);
    }
    if (t->proposals.followed > kept)
        t->proposals.followed = kept;
}

void sim_proposals_release_failures(sim *t)
{
    for (size_t i = 0; i < t->proposals.n; i++)
        if (t->proposals.at[i].state == SIM_PROPOSAL_FAILED)
            t->proposals.at[i].state = SIM_PROPOSAL_OVER;
}

/* ---- whose entry is committed ------------------------------------------------------------ */

static bool has_command(const sim_entry *e)
{
    return e && e->kind != SIM_ENTRY_NOOP && e->kind != SIM_ENTRY_CONFIG;
}

/* NULL if that is unknown, as for a forged entry. */
static sim_proposal *author_of(const sim *t, const sim_entry *e)
{
    if (t->engine->ticket_of)
        return sim_proposal_of(t, t->engine->ticket_of(e));
    sim_proposal *p = e->data ? find(t, &t->proposals.by_data, key_of_data(e)) : NULL;
    return p && p->data == e->data ? p : NULL;
}

static void report_failure_with_effect(sim *t, const sim_proposal *p, uint64_t seq)
{
    const sim_check_answer failure = {
        .node = p->node, .request = request_of(p), .seq = p->answer_seq};
    if (!sim_check_failure_took_effect(t->check, &failure, p->committed))
        sim_violated(t, p->node, seq);
}

/* A plug-in may copy an entry's data.  The entry may then be that of any proposal with the same
 * command, which excuses a success, but is no evidence against a failure. */
static void note_entry_without_author(sim *t, const sim_entry *e, sim_entry_id at)
{
    for (size_t i = 0; i < t->proposals.open_n; i++) {
        sim_proposal *p = open_at(t, i);
        if (p->checksum != e->checksum || !is_unanswered(p) ||
            (p->placed.index && !sim_same_entry(p->placed, at)))
            continue;
        if (!p->committed.index)
            p->committed = at;
        p->newest_index = at.index;
        p->is_guessed = true;
    }
}

static void note_commit(sim *t, const sim_node *n, uint64_t index, uint64_t seq)
{
    const sim_entry *e = index <= n->view.commit ? sim_disk_written(&n->disk, index) : NULL;
    if (!has_command(e))
        return;
    const sim_entry_id at = {index, e->term};
    sim_proposal *p = author_of(t, e);
    if (!p) {
        note_entry_without_author(t, e, at);
        return;
    }
    if (!p->committed.index)
        p->committed = at;
    if (index > p->newest_index)
        p->newest_index = index;
    if (p->state == SIM_PROPOSAL_FAILED)
        report_failure_with_effect(t, p, seq);
}

/* The first node that commits an entry has it in its log.  After a violation, two nodes may
 * commit different entries at one index, so the commits of each are followed. */
static void follow_commit(sim *t, const sim_node *n, uint64_t seq)
{
    const uint64_t committed = sim_check_committed(t->check);
    while (t->proposals.followed < committed && !t->violation.invariant)
        note_commit(t, n, ++t->proposals.followed, seq);
    if (!t->is_unjudged)
        return;
    for (uint64_t index = n->applied + 1;
         index <= n->view.commit && index <= n->view.last.index; index++)
        note_commit(t, n, index, seq);
}

/* The leader may then already count with members that it has not reported. */
static bool has_unfinished_change(const sim *t, const sim_node *leader)
{
    for (uint64_t i = leader->view.last.index; i > t->proposals.followed; i--) {
        const sim_entry *e = sim_disk_written(&leader->disk, i);
        if (e && e->kind == SIM_ENTRY_CONFIG)
            return true;
    }
    return false;
}

/* A leader may report a commit some calls late, and its answer may reach a client earlier.  The
 * index of the proposal's entry if a leader could commit it now (thesis 3.6), or could have
 * before it lost its office; or else 0. */
static uint64_t committable_index(const sim *t, const sim_proposal *p)
{
    for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++) {
        const bool may_count = n->view.role == SIM_LEADER && n->view.last.term == n->view.term;
        const uint64_t decided = sim_check_decided_by_former_leader(t->check, n->id);
        for (uint64_t i = may_count ? n->view.last.index : decided; i > t->proposals.followed;
             i--) {
            const sim_entry *e = sim_disk_written(&n->disk, i);
            if (!has_command(e) || e->checksum != p->checksum)
                continue;
            const sim_proposal *author = author_of(t, e);
            if (author && author != p)
                continue; /* an equal command of another proposal */
            if (i <= decided || (may_count && has_unfinished_change(t, n)) ||
                sim_check_committable(t->check, n->id, n->view.last.index) >= i)
                return i;
        }
    }
    return 0;
}

/* The same without the checker, which knows no log after a violation. */
static uint64_t index_on_majority(const sim *t, const sim_proposal *p)
{
    const sim_node *asked = sim_node_at(t, p->node);
    for (uint64_t i = asked->view.last.index; i > asked->applied; i--) {
        sim_set holders = 0;
        for (const sim_node *n = t->node + 1; n <= t->node + t->nodes; n++) {
            const sim_entry *e = sim_disk_written(&n->disk, i);
            const sim_proposal *author = has_command(e) ? author_of(t, e) : NULL;
            if (has_command(e) && e->checksum == p->checksum && (!author || author == p))
                holders |= sim_one(n->id);
        }
        if (holders && sim_is_quorum(holders, asked->view.voters, asked->view.outgoing, false))
            return i;
    }
    return 0;
}

/* ---- successes --------------------------------------------------------------------------- */

static void respond_with_result(sim *t, const sim_proposal *p, uint64_t cause)
{
    const uint64_t id = request_of(p);
    if (p->result.opened) {
        sim_session_opened(t, sim_node_at(t, p->node), id, p->result.opened, cause);
        return;
    }
    sim_record *r = sim_request_record(t, id);
    r->node = p->node; /* of several attempts, the one that is answered */
    r->point = p->committed;
    const sim_text text = {.at = (char *)p->result.text, .len = p->result.len};
    if (p->result.has_expired)
        sim_session_expired(t, id, cause);
    else
        sim_request_acknowledge(t, id, p->result.text ? &text : NULL, cause);
}

/* The response shows what the client was told.  If it has a place, the checker of responses
 * finds the fault, and so it does in a stored trace. */
static void report_false_success(sim *t, const sim_proposal *p, uint64_t cause)
{
    const uint64_t id = request_of(p);
    sim_check_answer success = {.node = p->node, .request = id, .seq = cause};
    if (sim_request_is_pending(t, id)) {
        sim_record *r = sim_request_record(t, id);
        r->node = p->node;
        r->point = p->committed.index ? p->committed : p->placed;
        sim_request_acknowledge(t, id, &(sim_text){0}, cause);
        success.seq = t->seq;
        if (!p->committed.index && p->placed.index &&
            t->options.waive & check_waiver_of(RULE_reply_before_commit))
            return; /* it is one breach */
    }
    if (!t->violation.invariant &&
        !sim_check_success_is_false(t->check, &success, p->named_index, p->committed))
        sim_violated(t, p->node, success.seq);
}

static bool is_true_success(const sim_proposal *p)
{
    const uint64_t named = p->named_index;
    return p->committed.index &&
           (!named || (p->committed.index <= named && named <= p->newest_index));
}

/* A node whose application fails has no result for its client. */
static bool has_result(const sim *t, const sim_proposal *p)
{
    const sim_node *n = sim_node_at(t, p->node);
    return p->result.is_known && (!n->app_fails || n->applied >= p->committed.index);
}

/* Whether the commit that a leader could make at the proposal's success is still to come. */
static bool awaits_commit(const sim *t, const sim_proposal *p)
{
    if (t->is_unjudged) /* `followed` then stands still; see follow_commit() */
        return p->due_index && !p->committed.index;
    return t->proposals.followed < p->due_index;
}

/* Ends a held success, unless it must still wait. */
static void release_if_ready(sim *t, sim_proposal *p, uint64_t cause)
{
    assert(p->state == SIM_PROPOSAL_HELD);
    const bool is_pending = sim_request_is_pending(t, request_of(p));
    if (awaits_commit(t, p))
        return;
    if (is_true_success(p) && is_pending && !has_result(t, p))
        return; /* the client also needs the application's result */
    p->state = SIM_PROPOSAL_OVER;
    t->proposals.held--;
    if (!is_true_success(p))
        report_false_success(t, p, cause);
    else if (is_pending)
        respond_with_result(t, p, cause);
}

static void succeed(sim *t, sim_proposal *p, uint64_t index, uint64_t cause)
{
    t->proposals.has_success = true;
    p->named_index = index;
    if (is_true_success(p))
        p->due_index = 0;
    else if (t->is_unjudged)
        p->due_index = index_on_majority(t, p);
    else
        p->due_index = committable_index(t, p);
    p->state = SIM_PROPOSAL_HELD;
    t->proposals.held++;
    release_if_ready(t, p, cause);
}

/* ---- what the engine says ---------------------------------------------------------------- */

static void fail(sim *t, sim_node *n, sim_proposal *p, const sim_action *refusal,
                 uint64_t cause)
{
    const uint64_t before = t->seq;
    p->state = p->is_guessed ? SIM_PROPOSAL_OVER : SIM_PROPOSAL_FAILED;
    if (is_awaited(t, p))
        sim_request_refused(t, n, request_of(p), refusal->text, refusal->leader, cause);
    p->answer_seq = t->seq > before ? t->seq : cause;
    if (p->committed.index && !p->is_guessed && !t->violation.invariant)
        report_failure_with_effect(t, p, p->answer_seq);
}

bool sim_is_proposal(const sim *t, uint64_t ticket)
{
    return sim_proposal_of(t, ticket) != NULL;
}

bool sim_is_outcome(const sim *t, const sim_action *a)
{
    return (a->kind == SIM_DO_DONE && a->ticket) || a->kind == SIM_DO_READ_READY ||
           (a->kind == SIM_DO_REFUSE && sim_is_proposal(t, a->ticket));
}

void sim_proposal_accepted(sim *t, uint64_t ticket, sim_entry_id point)
{
    sim_proposal *p = sim_proposal_of(t, ticket);
    assert(p);
    p->placed = point;
    if (is_awaited(t, p))
        sim_request_placed(t, request_of(p), point);
}

void sim_proposal_answered(sim *t, sim_node *n, const sim_action *answer, uint64_t cause)
{
    assert(answer->kind == SIM_DO_DONE || answer->kind == SIM_DO_REFUSE);
    follow_commit(t, n, cause);
    sim_proposal *p = sim_proposal_of(t, answer->ticket);
    assert(p);
    if (t->violation.invariant || p->node != n->id || p->state != SIM_PROPOSAL_OPEN)
        return; /* answer_rules.c judges a second answer, and one at another node */
    if (answer->kind == SIM_DO_DONE)
        succeed(t, p, answer->index, cause);
    else if (strcmp(answer->text, SIM_OUTCOME_UNKNOWN) == 0)
        end_as_unknown(t, p, SIM_OUTCOME_UNKNOWN, cause);
    else if (strcmp(answer->text, SIM_OUTCOME_DISK_FAILED) == 0)
        end_as_unknown(t, p, SIM_OUTCOME_DISK_FAILED, cause);
    else
        fail(t, n, p, answer, cause);
}

static bool is_unapplied_in_log(const sim_node *n, sim_entry_id at)
{
    const sim_entry *e = at.index > n->applied ? sim_disk_written(&n->disk, at.index) : NULL;
    return e && e->term == at.term;
}

/* A leader that has committed an entry of its own term has no reason for doubt. */
static bool knows_outcome(const sim_node *n, sim_entry_id at)
{
    return n->view.role == SIM_LEADER && n->view.term == at.term && n->view.commit >= at.index;
}

bool sim_library_has_confirmed(const sim *t)
{
    return t->proposals.has_success;
}

bool sim_library_only_doubts(const sim *t)
{
    return t->proposals.has_needless_unknown && !t->proposals.has_success;
}

/* Makes a proposal whose answer is "unknown" wait for the node's log, if its client still
 * waits, and its entry is in that log and not applied yet. */
void sim_proposals_watch(sim *t, sim_node *n, const sim_actions *todo, uint64_t cause)
{
    assert(t->engine->can & SIM_CAN_WATCH_UNKNOWN);
    for (const sim_action *a = todo->at; a < todo->at + todo->n; a++) {
        if (a->kind != SIM_DO_REFUSE || strcmp(a->text, SIM_OUTCOME_UNKNOWN) != 0)
            continue;
        sim_proposal *p = sim_proposal_of(t, a->ticket);
        if (p && p->node == n->id && p->state == SIM_PROPOSAL_OPEN && is_awaited(t, p) &&
            is_unapplied_in_log(n, p->placed)) {
            t->proposals.has_needless_unknown |= knows_outcome(n, p->placed);
            p->state = SIM_PROPOSAL_WATCHED;
            sim_request_await_entry(t, n, request_of(p), p->placed);
            sim_request_report_unknown(t, request_of(p), cause);
        }
    }
}

bool sim_proposal_is_watched(const sim *t, const sim_node *n, uint64_t id, sim_entry_id at)
{
    for (const sim_proposal *p = sim_proposal_of(t, id); p; p = next_attempt(t, p))
        if (p->state == SIM_PROPOSAL_WATCHED && p->node == n->id &&
            sim_same_entry(p->placed, at))
            return true;
    return false;
}

void sim_proposals_review(sim *t, const sim_node *n, uint64_t cause)
{
    follow_commit(t, n, cause);
    /* Counts back to the oldest held proposal, so that the older open ones are not visited. */
    size_t from = t->proposals.open_n;
    for (uint64_t left = t->proposals.held; left;)
        left -= open_at(t, --from)->state == SIM_PROPOSAL_HELD;
    for (; from < t->proposals.open_n && !t->violation.invariant; from++)
        if (open_at(t, from)->state == SIM_PROPOSAL_HELD)
            release_if_ready(t, open_at(t, from), cause);
}

/* ---- the application's results ----------------------------------------------------------- */

static bool waits_for_apply(const sim *t, const sim_node *n, const sim_proposal *p)
{
    return is_unanswered(p) && sim_request_is_pending(t, request_of(p)) &&
           (!p->result.is_known || (p->state == SIM_PROPOSAL_HELD && p->node == n->id));
}

void sim_proposals_before_apply(sim *t, sim_node *n, uint64_t end, uint64_t cause)
{
    follow_commit(t, n, cause);
    for (uint64_t index = n->applied + 1; index <= end; index++) {
        const sim_entry *e = sim_disk_written(&n->disk, index);
        if (!has_command(e))
            continue;
        const sim_proposal *p = author_of(t, e);
        for (size_t i = 0; !p && i < t->proposals.open_n; i++)
            if (open_at(t, i)->committed.index == index && waits_for_apply(t, n, open_at(t, i)))
                p = open_at(t, i);
        if (p && p->committed.index == index && waits_for_apply(t, n, p))
            sim_request_await_entry(t, n, request_of(p), p->committed);
    }
}

static void take_result(sim *t, const sim_node *n, sim_proposal *p, sim_proposal_result result,
                        uint64_t cause)
{
    if (p->committed.index != n->applied || !waits_for_apply(t, n, p))
        return;
    p->result = result;
    if (result.text)
        p->result.text =
            sim_arena_text(sim_request_texts(t, request_of(p)), result.text, result.len);
    if (p->state == SIM_PROPOSAL_HELD && !t->violation.invariant)
        release_if_ready(t, p, cause);
}

void sim_proposal_applied(sim *t, const sim_node *n, uint64_t id, sim_proposal_result result,
                          uint64_t cause)
{
    assert(result.is_known);
    for (sim_proposal *p = sim_proposal_of(t, id); p; p = next_attempt(t, p)) {
        if (p->committed.index == n->applied && !p->is_guessed) {
            take_result(t, n, p, result, cause);
            return;
        }
    }
    for (size_t i = t->proposals.open_n; i--;) /* the entry may be that of several requests */
        take_result(t, n, open_at(t, i), result, cause);
}
