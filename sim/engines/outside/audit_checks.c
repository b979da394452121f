/* audit_checks.c - finds the contradictions in the reports of one call (see contradictions.h).
 *
 * Most wrong reports could also be true reports of a wrong library.  So many checks ask for a
 * second witness, and their comments say which library they thereby leave to the checkers.
 *
 * For example, a call saves term 3, but its state has term 2.  Either the adapter reports one
 * of them wrongly, or the library has really saved a wrong term.  check_save() notes a
 * contradiction only if the second can be ruled out.  Some notes are withdrawn if a later call
 * explains them. */
#include "sim/base/memory.h"
#include "sim/disk_kind.h"
#include "sim/engines/outside/audit_state.h"
#include "sim/engines/outside/outside.h"
#include "sim/message.h"

#include <inttypes.h>
#include <string.h>

#define ENTRY_ID "%" PRIu64 "@%" PRIu64

void audit_note(audit *a, const audit_node *n, outside_contradiction kind, const char *format,
                ...)
{
    if (a->found[kind].order)
        return;
    a->found[kind].order = ++a->found_n;
    a->found[kind].node = n->id;
    sim_text_clear(&a->found[kind].facts);
    SIM_TEXT_FORMAT_REST(&a->found[kind].facts, format);
}

/* A report has come late, and explains what was noted.  n: the node it was noted for, or NULL.
 */
static void audit_withdraw(audit *a, const audit_node *n, outside_contradiction kind)
{
    if (!n || a->found[kind].node == n->id)
        a->found[kind].order = 0;
}

audit_entry *audit_entry_at(const audit_node *n, uint64_t index)
{
    return index && index <= n->last && n->log[index].is_known ? &n->log[index] : NULL;
}

/* The call's next action of that kind after `previous`, or its first if that is NULL. */
static const sim_action *next_action(const audit_call *call, const sim_action *previous,
                                     sim_action_kind kind)
{
    const sim_action *action = previous ? previous + 1 : call->actions;
    while (action != call->actions_end && action->kind != kind)
        action++;
    return action != call->actions_end ? action : NULL;
}

/* The highest index at which the node has this entry, or 0.  Term 0 stands for any. */
static uint64_t index_in_log(const audit_node *n, uint64_t checksum, uint64_t term)
{
    uint64_t index = n->last;
    for (const audit_entry *e; (e = audit_entry_at(n, index)); index--)
        if (e->checksum == checksum && (!term || e->term == term))
            return index;
    return 0;
}

/* Whether the reported writes may be the library's own calls of a storage, as in a plug-in or
 * with synchronous writes.  Then a wrong value in one may be what the library asked for. */
static bool may_call_its_storage(const audit *a)
{
    return !outside_is_process(&a->real) || sim_disk_kind_of(&a->real, "").writes_at_once;
}

/* ---- what a message says ----------------------------------------------------------------- */

typedef struct description {
    const char *type;
    sim_message_kind kind;
    const sim_entry *entries;
    uint32_t entries_n;
    uint64_t first; /* the index of these */
    bool has_last, has_match, refuses;
    sim_entry_id last;
    uint64_t match;
} description;

static void read_field(void *self, const sim_field *f)
{
    description *d = self;
    if (f->kind == SIM_FIELD_ENTRIES) {
        d->entries = f->entries;
        d->entries_n = f->n;
        d->first = f->number;
    } else if (f->kind == SIM_FIELD_POINT && strcmp(f->name, "last") == 0) {
        d->has_last = true;
        d->last = f->point;
    } else if (f->kind == SIM_FIELD_NUMBER && strcmp(f->name, "match") == 0) {
        d->has_match = true;
        d->match = f->number;
    } else if (f->kind == SIM_FIELD_YESNO && !f->number) {
        d->refuses |= strcmp(f->name, "ok") == 0 || strcmp(f->name, "granted") == 0;
    }
}

static description describe(const audit *a, const sim_message *m)
{
    description d = {.type = a->real.types[m->type].name,
                     .kind = sim_message_kind_of(&a->real, m->type)};
    sim_message_describe(&a->real, m, read_field, &d);
    return d;
}

/* ---- term, vote and timers --------------------------------------------------------------- */

/* A library may fail to save.  But where it saves, the write and the state of one call tell the
 * same term and vote, unless one of them catches up in a later call. */
static void check_save(audit *a, const audit_call *call)
{
    audit_node *n = call->node;
    const uint64_t term_before = n->saved_term;
    const sim_id vote_before = n->saved_vote;
    for (const sim_action *s = NULL; (s = next_action(call, s, SIM_DO_HARD_STATE));) {
        n->saved_term = s->term;
        n->saved_vote = s->vote;
    }
    if (n->saved_term == n->view.term && n->saved_vote == n->view.vote) {
        a->has_saved_vote |= n->saved_vote != 0;
        audit_withdraw(a, a->has_saved_vote ? NULL : n, CONTRADICTS_SAVE);
        return;
    }
    if (a->has_saved_vote)
        return; /* the adapter has shown that it reports saves rightly */
    if (n->saved_term == term_before && n->saved_vote == vote_before)
        return; /* the call saves nothing new, which may be the library's failure */
    if (n->saved_term != n->view.term) {
        /* If the library has given its storage a wrong term, its messages have the term of its
         * state. */
        const sim_action *send = next_action(call, NULL, SIM_DO_SEND);
        if (may_call_its_storage(a) && (!send || send->message->term != n->saved_term))
            return;
        audit_note(a, n, CONTRADICTS_SAVE,
                   "%s saves term %" PRIu64
                   ", but its state in the same call has term %" PRIu64,
                   n->name, n->saved_term, n->view.term);
    } else if (!may_call_its_storage(a) && !a->real.stores_leader_as_vote &&
               !a->real.leaders_ordered_by_node) {
        /* Only the votes differ.  The two designs above also store a leader as the vote. */
        const char *state_vote = "none";
        if (n->view.vote)
            state_vote = n->saved_vote ? "another" : "one";
        audit_note(a, n, CONTRADICTS_SAVE,
                   "%s saves %s in term %" PRIu64 ", but its state in the same call has %s",
                   n->name, n->saved_vote ? "a vote" : "no vote", n->saved_term, state_vote);
    }
}

/* An adapter that answers each confirmed write with another empty save never comes to rest. */
static void check_needless_save(audit *a, const audit_call *call)
{
    enum { ENDLESS = 100 };
    audit_node *n = call->node;
    const sim_action *save = next_action(call, NULL, SIM_DO_HARD_STATE);
    const bool saves_nothing = save && !save->term && !save->vote && !save->n_bytes;
    if (!call->confirms_write || !saves_nothing || n->view.term || n->last)
        return;
    n->empty_saves++;
    if (n->empty_saves == ENDLESS)
        audit_note(a, n, BREAKS_NEEDLESS_SAVE,
                   "%s is told that its term 0 is durable, and reports no change, but saves it "
                   "again each time",
                   n->name);
}

/* A library whose log begins at index 0 has the commit index -1 at first, and the adapter must
 * convert that.  A program cannot even send it. */
static void check_first_commit(audit *a, const audit_call *call)
{
    const audit_node *n = call->node;
    if (call->starts && !n->last && n->view.commit > INT64_MAX)
        audit_note(a, n, BREAKS_FIRST_COMMIT,
                   "%s starts with an empty log, whose commit index is 0, but reports %" PRId64,
                   n->name, (int64_t)n->view.commit);
}

/* A library may fail to ask for a timer, and then the call has no timer action.  An adapter
 * that sets the timers, but never the one of the role that it reports, has confused them. */
static void check_timers(audit *a, const audit_call *call)
{
    audit_node *n = call->node;
    const sim_action *last = NULL;
    const bool was_beating = n->runs[SIM_TIMER_HEARTBEAT],
               was_waiting = n->runs[SIM_TIMER_ELECTION];
    for (const sim_action *t = call->actions; t != call->actions_end; t++) {
        if (t->kind != SIM_DO_ARM && t->kind != SIM_DO_DISARM)
            continue;
        n->runs[t->timer] = t->kind == SIM_DO_ARM;
        last = t;
    }
    const sim_timer needed =
        n->view.role == SIM_LEADER ? SIM_TIMER_HEARTBEAT : SIM_TIMER_ELECTION;
    const bool still_leads = call->before.role == SIM_LEADER && n->view.role == SIM_LEADER;
    const bool stops_heartbeat = was_beating && !n->runs[SIM_TIMER_HEARTBEAT];
    const bool starts_election = !was_waiting && n->runs[SIM_TIMER_ELECTION];
    if (still_leads && stops_heartbeat && starts_election)
        audit_note(
            a, n, CONTRADICTS_FOLLOWER_TIMERS,
            "%s reports that it still leads, but stops its heartbeat timer and starts its "
            "election timer",
            n->name);
    a->has_started[needed] |= n->runs[needed];
    if (a->has_started[a->missing_timer])
        audit_withdraw(a, NULL, CONTRADICTS_TIMER);
    if (!last || a->has_started[needed] || !sim_has(n->view.voters, n->id) ||
        a->found[CONTRADICTS_TIMER].order)
        return;
    a->missing_timer = needed;
    audit_note(a, n, CONTRADICTS_TIMER,
               "%s reports the role %s and %s its %s timer, but the %s timer of that role does "
               "not run",
               n->name, sim_role_name(n->view.role),
               last->kind == SIM_DO_ARM ? "starts" : "stops",
               sim_timer_name((sim_timer)last->timer), sim_timer_name(needed));
}

/* A library may take the node that it votes for as its leader, or keep its own name after it
 * has led.  An adapter that reports the vote as the leader does the first on the candidate,
 * too. */
static void check_leader(audit *a, const audit_call *call)
{
    const audit_node *n = call->node;
    const sim_message *m = call->message;
    const audit_node *candidate = &a->nodes[m->from];
    if (sim_is_request(sim_message_kind_of(&a->real, m->type), SIM_RPC_VOTE) &&
        !call->before.leader && n->view.leader == m->from && n->view.term == m->term &&
        candidate->view.role == SIM_CANDIDATE && candidate->view.term == m->term &&
        candidate->view.leader == m->from && !a->real.leaders_ordered_by_node)
        audit_note(a, n, BREAKS_LEADER,
                   "%s and its voter %s report %s as the leader, but its role is candidate",
                   candidate->name, n->name, candidate->name);
}

/* ---- appends and proposals --------------------------------------------------------------- */

static bool is_damaged_noop(const sim_entry *e)
{
    return e->kind == SIM_ENTRY_NOOP && !e->bytes &&
           e->checksum != sim_entry_checksum(e->kind, NULL, 0);
}

void audit_check_input(audit *a, const sim_entry *entries, uint64_t count)
{
    for (uint64_t i = 0; i < count; i++)
        a->has_damaged_input |= is_damaged_noop(&entries[i]);
}

/* An entry that a plug-in has copied only in part often has the kind 0, which is a no-op.
 * A plug-in that never gives a no-op the right checksum is left alone.  `does` is a verb. */
static void check_checksums(audit *a, const audit_node *n, const char *does, uint64_t first,
                            const sim_entry *entries, uint32_t count)
{
    for (uint32_t i = 0; i < count && !a->has_damaged_input; i++) {
        const sim_entry *e = &entries[i];
        if (!is_damaged_noop(e))
            a->has_whole_noop |= e->kind == SIM_ENTRY_NOOP;
        else if (a->has_whole_noop)
            audit_note(a, n, CONTRADICTS_CHECKSUM,
                       "%s %s " ENTRY_ID " as a no-op, but its checksum is not that of a no-op",
                       n->name, does, first + i, e->term);
    }
}

/* An append that leaves a hole has a false index, if a message of the same call has its first
 * entry where the log goes on. */
void audit_check_append(audit *a, const audit_call *call, const sim_action *append)
{
    const audit_node *n = call->node;
    check_checksums(a, n, "appends", append->index, append->entries, append->n);
    audit_withdraw(a, n, CONTRADICTS_NO_APPEND);
    for (const sim_action *s = NULL; (s = next_action(call, s, SIM_DO_SEND));) {
        const description d = describe(a, s->message);
        if (d.entries_n == append->n && append->n && d.first == call->last_before + 1 &&
            (!append->index || append->index > n->last + 1) &&
            d.entries->term == append->entries->term &&
            d.entries->checksum == append->entries->checksum)
            audit_note(a, n, BREAKS_HOLE,
                       "%s appends at index %" PRIu64 ", but its log goes on at %" PRIu64
                       ", where its %s of the same call has that entry",
                       n->name, append->index, d.first, d.type);
    }
}

static bool is_settled_leader(const sim_view *v, sim_id id)
{
    return v->role == SIM_LEADER && v->leader == id && sim_has(v->voters, id) &&
           !v->transferring_to && !v->outgoing && v->commit == v->last.index;
}

/* A leader with nothing under way has no reason to say not_leader.  If the engine has accepted
 * any command, the refusal is left to its library. */
static void check_refusal(audit *a, const audit_call *call)
{
    const audit_node *n = call->node;
    const sim_action *refusal = next_action(call, NULL, SIM_DO_REFUSE);
    if (refusal && refusal->ticket == call->ticket && !a->has_accepted &&
        is_settled_leader(&call->before, n->id) && is_settled_leader(&n->view, n->id) &&
        strcmp(refusal->text, "not_leader") == 0)
        audit_note(a, n, BREAKS_REFUSAL,
                   "%s refuses a command with not_leader, but reports that it is the leader",
                   n->name);
}

/* What the call says about a proposed command must agree with whether it appends it. */
static void check_proposal(audit *a, const audit_call *call)
{
    const audit_node *n = call->node;
    const uint64_t index = index_in_log(n, call->proposal->checksum, n->view.term);
    if (index <= call->last_before) {
        const sim_action *accept = next_action(call, NULL, SIM_DO_ACCEPT);
        if (accept && accept->ticket == call->ticket && !accept->point.index)
            audit_note(a, n, CONTRADICTS_ACCEPT,
                       "%s accepts a command at index 0, but does not append it", n->name);
        check_refusal(a, call);
        return;
    }
    a->has_accepted |= call->ticket != 0;
    if (a->has_accepted)
        audit_withdraw(a, NULL, BREAKS_REFUSAL);
    const sim_action *refusal = next_action(call, NULL, SIM_DO_REFUSE);
    if (refusal && refusal->ticket == call->ticket &&
        strcmp(refusal->text, "not_leader") == 0 && n->view.role == SIM_LEADER &&
        n->last == call->last_before + 1)
        audit_note(a, n, CONTRADICTS_ACCEPT,
                   "%s refuses a command with not_leader, but appends it as " ENTRY_ID, n->name,
                   index, n->view.term);
}

/* Whether the entry that a leader has just appended is the proposed one, or has no command. */
static bool is_own_entry(const audit *a, const audit_call *call)
{
    const audit_entry *e = &call->node->log[call->node->last];
    if (call->proposal)
        return e->checksum == call->proposal->checksum;
    return e->is_known && !e->is_command && !may_call_its_storage(a);
}

/* A library may give its new entry a wrong term.  It then does not commit it, because a leader
 * counts the copies only of an entry of its own term (thesis 3.6.2). */
static void check_own_entry(audit *a, const audit_call *call)
{
    audit_node *n = call->node;
    /* odd_index: this leader's first is_own_entry() with a wrong term, if appended alone. */
    if (n->view.role != SIM_LEADER || n->view.term != call->before.term)
        n->odd_index = 0;
    else if (n->last == call->last_before + 1 && !n->odd_index && is_own_entry(a, call) &&
             n->log[n->last].term != n->view.term)
        n->odd_index = n->last;
    const audit_entry *odd = audit_entry_at(n, n->odd_index);
    if (!odd || n->view.commit != n->odd_index)
        return;
    const bool is_later = odd->term > n->view.term && !may_call_its_storage(a);
    audit_note(a, n, is_later ? CONTRADICTS_LATER_TERM : CONTRADICTS_APPEND,
               "%s appends %s as " ENTRY_ID
               ", but has taken and committed it as the leader of term %" PRIu64,
               n->name, odd->is_command ? "a command" : "an entry", n->odd_index, odd->term,
               n->view.term);
}

/* A sole voter may commit an entry only when it is durable, which takes a later call, unless
 * the engine's writes are synchronous. */
static void check_sole_voter(audit *a, const audit_call *call)
{
    const audit_node *n = call->node;
    if (!call->confirms_write && n->last > call->last_before && n->view.commit == n->last &&
        n->view.role == SIM_LEADER && n->view.voters == sim_one(n->id) && !n->view.outgoing &&
        !sim_disk_kind_of(&a->real, NULL).writes_at_once)
        audit_note(a, n, BREAKS_SYNCHRONOUS,
                   "the sole voter %s commits entry %" PRIu64
                   " in the call that appends it, but the engine does not declare that such a "
                   "write is durable already",
                   n->name, n->last);
}

/* A leader that saves in groups can commit by its followers alone (thesis 10.2.1). */
static void check_unwritten_commit(audit *a, const audit_node *n)
{
    const sim_disk_kind disk = sim_disk_kind_of(&a->real, "");
    if (n->view.commit > n->view.last.index && disk.writes_at_once && !disk.can_block &&
        !disk.shows_memory && outside_is_process(&a->real))
        audit_note(a, n, BREAKS_BLOCKING,
                   "%s commits entry %" PRIu64 ", which it has not written", n->name,
                   n->view.commit);
}

/* ---- snapshots --------------------------------------------------------------------------- */

/* The snapshot that was given at this index, with this data if `checksum` is not NULL. */
static const audit_snapshot *snapshot_at(const audit *a, uint64_t index,
                                         const uint64_t *checksum)
{
    for (size_t i = 0; i < a->snapshots_n; i++)
        if (a->snapshots[i].last.index == index &&
            (!checksum || a->snapshots[i].checksum == *checksum))
            return &a->snapshots[i];
    return NULL;
}

/* Every snapshot of a run comes from a call of snapshot().  Returns what that call gave, or
 * NULL. does: "installs". */
static const audit_snapshot *check_snapshot(audit *a, const audit_node *n, const char *does,
                                            uint64_t index, const uint64_t *checksum)
{
    const audit_snapshot *given = snapshot_at(a, index, checksum);
    /* Index 0 is what a library has that has failed to keep its snapshot. */
    if (given || !index || a->has_forged_snapshot || !a->snapshots_n)
        return given;
    if (snapshot_at(a, index, NULL))
        audit_note(a, n, CONTRADICTS_SNAPSHOT,
                   "%s %s the snapshot at index %" PRIu64
                   " with other data than the call `snapshot` gave for it",
                   n->name, does, index);
    else
        audit_note(a, n, CONTRADICTS_SNAPSHOT,
                   "%s %s a snapshot at index %" PRIu64
                   ", but none was asked for there; the newest was at %" PRIu64,
                   n->name, does, index, a->snapshots[a->snapshots_n - 1].last.index);
    return NULL;
}

/* A library may confuse the term of the snapshot's entry with its current one. */
static void check_snapshot_term(audit *a, const audit_node *n, const char *does,
                                const audit_snapshot *given, uint64_t term)
{
    if (given && given->last.term && term != given->last.term && term != n->view.term &&
        !a->has_forged_snapshot)
        audit_note(a, n, CONTRADICTS_SNAPSHOT,
                   "%s %s a snapshot at " ENTRY_ID ", but it was asked for at " ENTRY_ID,
                   n->name, does, given->last.index, term, given->last.index, given->last.term);
}

void audit_check_install(audit *a, const audit_node *n, const sim_action *install)
{
    const uint64_t checksum = sim_entry_checksum(0, n->arriving.at, (uint32_t)n->arriving.len);
    check_snapshot_term(a, n, "installs",
                        check_snapshot(a, n, "installs", install->point.index, &checksum),
                        install->point.term);
}

static void check_compact(audit *a, const audit_call *call)
{
    const sim_action *compact = next_action(call, NULL, SIM_DO_COMPACT);
    const sim_entry_id asked = call->snapshot->last;
    if (compact && asked.term &&
        (compact->point.index != asked.index || compact->point.term != asked.term))
        audit_note(a, call->node, CONTRADICTS_COMPACT,
                   "%s was asked for a snapshot at " ENTRY_ID ", but compacts up to " ENTRY_ID,
                   call->node->name, asked.index, asked.term, compact->point.index,
                   compact->point.term);
}

/* ---- messages ---------------------------------------------------------------------------- */

/* A message's claim (what the checkers take it for, such as a vote) must agree with
 * its type and its fields. */
static void check_claim(audit *a, const audit_node *n, const sim_message *m,
                        const description *d)
{
    const sim_claim claim = a->real.message_claim(m);
    const bool is_vote_reply = d->kind.reply && sim_is_about_votes(d->kind);
    if (d->kind.rpc == SIM_RPC_OTHER)
        return;
    if (d->kind.rpc == SIM_RPC_PRE_VOTE && m->term > n->view.term &&
        claim.kind != SIM_CLAIM_FUTURE)
        audit_note(a, n, CONTRADICTS_CLAIM,
                   "the %s of %s has a term that it has not entered, but its claim is not "
                   "SIM_CLAIM_FUTURE",
                   d->type, n->name);
    if (claim.kind == SIM_CLAIM_VOTE && claim.who != n->id && (!is_vote_reply || d->refuses))
        audit_note(a, n, CONTRADICTS_CLAIM,
                   "the claim of the %s of %s is a vote, but the message grants none", d->type,
                   n->name);
    if (claim.kind == SIM_CLAIM_VOTE && sim_is_reply(d->kind, SIM_RPC_VOTE) && !d->refuses &&
        claim.who != m->to)
        audit_note(a, n, CONTRADICTS_CLAIM,
                   "the claim of the %s of %s is a vote for another node than its receiver",
                   d->type, n->name);
    if (claim.kind == SIM_CLAIM_HOLDS && !d->refuses && d->has_match && claim.last > d->match)
        audit_note(a, n, CONTRADICTS_CLAIM,
                   "the claim of the %s of %s is index %" PRIu64
                   ", but its `match` is %" PRIu64,
                   d->type, n->name, claim.last, d->match);
    if (claim.kind == SIM_CLAIM_HOLDS &&
        (sim_is_about_votes(d->kind) || sim_is_request(d->kind, SIM_RPC_APPEND) || d->refuses))
        audit_note(a, n, CONTRADICTS_CLAIM,
                   "the claim of the %s of %s is an acknowledgment, but the message is none",
                   d->type, n->name);
}

/* A program's `append` without entries becomes a save that changes nothing (see answer.c). */
static bool has_empty_write(const audit *a, const audit_call *call)
{
    const sim_view *now = &call->node->view;
    return outside_is_process(&a->real) && next_action(call, NULL, SIM_DO_HARD_STATE) &&
           call->before.term == now->term && call->before.vote == now->vote;
}

/* A library may fail to write its entries, and then the call has no write.  */
static void check_sent_entries(audit *a, const audit_call *call, const description *d)
{
    const audit_node *n = call->node;
    const sim_entry *newest = &d->entries[d->entries_n - 1];
    const audit_entry *own = audit_entry_at(n, n->last);
    if (has_empty_write(a, call) && newest->term == n->view.term &&
        d->first + d->entries_n - 1 > n->last && (own ? own->term < n->view.term : !n->last) &&
        !index_in_log(n, newest->checksum, 0))
        audit_note(a, n, CONTRADICTS_NO_APPEND,
                   "%s sends the entry " ENTRY_ID
                   ", but its write of the same call is empty, and its log ends at %" PRIu64,
                   n->name, d->first + d->entries_n - 1, newest->term, n->last);
}

/* A message whose description disagrees with its sender's state is a *suspect*.  The library
 * may really have sent that.  check_suspect() has the second witness: a receiver that acts on
 * the sender's state, and not on the description. */
static void keep_if_suspect(audit *a, const audit_call *call, const sim_message *m,
                            const description *d)
{
    const audit_node *n = call->node;
    audit_suspect s = {.from = n->id, .to = m->to};

    /* A request with another term than its sender's. */
    const bool leads = n->view.role == SIM_LEADER;
    const bool is_request_of_role =
        (leads && sim_is_request(d->kind, SIM_RPC_APPEND)) ||
        (n->view.role == SIM_CANDIDATE && sim_is_request(d->kind, SIM_RPC_VOTE));
    if (is_request_of_role && m->term != n->view.term)
        s.term = n->view.term;

    /* A last entry that the leader has at another index, or else nowhere. */
    if (d->entries_n && leads) {
        const sim_entry *newest = &d->entries[d->entries_n - 1];
        s.said_index = d->first + d->entries_n - 1;
        const audit_entry *own = audit_entry_at(n, s.said_index);
        const bool is_there =
            own && own->checksum == newest->checksum && own->term == newest->term;
        if (!is_there && newest->term)
            s.last =
                (sim_entry_id){index_in_log(n, newest->checksum, newest->term), newest->term};
        if (!is_there && own && !s.last.index && !may_call_its_storage(a))
            s.entry = *own;
    }

    /* An acknowledgment of less than the call has appended. */
    if (sim_is_reply(d->kind, SIM_RPC_APPEND) && d->has_match && !d->refuses &&
        n->last > call->last_before && d->match < n->last) {
        s.match = n->last;
        s.said_index = d->match;
    }

    if (!s.term && !s.last.index && !s.match && !s.entry.is_known)
        return;
    s.hash = sim_message_hash(&a->real, m);
    SIM_APPEND(a->suspects, a->suspects_n, a->suspects_capacity, s);
}

static void check_sent(audit *a, const audit_call *call, const sim_message *m)
{
    const audit_node *n = call->node;
    const description d = describe(a, m);
    if (a->real.message_claim)
        check_claim(a, n, m, &d);
    check_checksums(a, n, "sends", d.first, d.entries, d.entries_n);
    if (d.kind.topic == SIM_RPC_SNAPSHOT)
        SIM_APPEND(a->snapshot_messages, a->snapshot_messages_n, a->snapshot_messages_capacity,
                   sim_message_hash(&a->real, m));
    if (sim_is_request(d.kind, SIM_RPC_SNAPSHOT) && d.has_last && n->snapshot_index)
        check_snapshot_term(a, n, "sends", check_snapshot(a, n, "sends", d.last.index, NULL),
                            d.last.term);
    if (d.entries_n && sim_is_request(d.kind, SIM_RPC_APPEND) && n->view.role == SIM_LEADER &&
        m->term == n->view.term)
        check_sent_entries(a, call, &d);
    if (call->before.term == n->view.term ||
        !call->message) /* else it may be of the old term */
        keep_if_suspect(a, call, m, &d);
}

/* A library may ask itself for a vote, even once for each peer.  These requests are then equal.
 * If their raw bytes differ, they are for different receivers. */
static void check_receivers(audit *a, const audit_call *call)
{
    const audit_node *n = call->node;
    const sim_action *first = next_action(call, NULL, SIM_DO_SEND);
    const sim_action *second = first ? next_action(call, first, SIM_DO_SEND) : NULL;
    if (!second || call->message || !outside_is_process(&a->real))
        return;
    const sim_message *one = first->message, *other = second->message;
    const description d = describe(a, one);
    if (one->to == n->id && other->to == n->id && one->type == other->type &&
        one->term == other->term && sim_is_request(d.kind, SIM_RPC_VOTE) &&
        sim_message_hash(&a->real, one) != sim_message_hash(&a->real, other))
        audit_note(a, n, CONTRADICTS_RECEIVER,
                   "%s addresses each %s of one election to itself, but their raw bytes differ",
                   n->name, d.type);
}

/* Whether any description has told the leader of that entry, which explains a late commit. */
static bool is_acknowledged(const audit_node *leader, uint64_t index)
{
    return leader->acknowledged >= index;
}

static void check_suspect(audit *a, const audit_call *call, const audit_suspect *s)
{
    const audit_node *n = call->node;
    const char *type = a->real.types[call->message->type].name;
    const audit_entry *newest = audit_entry_at(n, n->last);
    if (s->term && call->before.term < s->term && n->view.term == s->term)
        audit_note(a, n, CONTRADICTS_MESSAGE,
                   "the %s is described with term %" PRIu64 ", but its sender has term %" PRIu64
                   ", and %s enters that term when it gets the message",
                   type, call->message->term, s->term, n->name);
    if (s->match > call->before.commit && n->view.commit == s->match &&
        n->view.role == SIM_LEADER && !is_acknowledged(n, s->match))
        audit_note(a, n, CONTRADICTS_MESSAGE,
                   "the %s is described with `match` %" PRIu64
                   ", but its sender has appended up to %" PRIu64
                   ", and %s commits that entry when it gets the message",
                   type, s->said_index, s->match, n->name);
    if (s->entry.is_known && s->said_index > call->last_before && n->last == s->said_index &&
        newest && newest->term == s->entry.term && newest->checksum == s->entry.checksum)
        audit_note(a, n, CONTRADICTS_MESSAGE,
                   "the %s is described with another entry than its sender has at " ENTRY_ID
                   ", but %s appends that of the sender",
                   type, s->said_index, s->entry.term, n->name);
    if (s->last.index > call->last_before && n->last == s->last.index && newest &&
        newest->term == s->last.term)
        audit_note(a, n, CONTRADICTS_MESSAGE,
                   "by its `prev`, the entries of the %s end at index %" PRIu64
                   ", but its sender has the last one at %" PRIu64 ", and %s appends it there",
                   type, s->said_index, s->last.index, n->name);
}

void audit_check_forgery(audit *a, const sim_message *m)
{
    const description d = describe(a, m);
    audit_check_input(a, d.entries, d.entries_n);
    if (d.kind.topic != SIM_RPC_SNAPSHOT)
        return;
    const uint64_t hash = sim_message_hash(&a->real, m);
    size_t i = 0;
    while (i < a->snapshot_messages_n && a->snapshot_messages[i] != hash)
        i++;
    a->has_forged_snapshot |= i == a->snapshot_messages_n;
}

static void check_received(audit *a, const audit_call *call)
{
    const sim_message *m = call->message;
    const description d = describe(a, m);
    if (d.has_match && !d.refuses && d.match > call->node->acknowledged)
        call->node->acknowledged = d.match;
    check_leader(a, call);
    const uint64_t hash = a->suspects_n ? sim_message_hash(&a->real, m) : 0;
    for (size_t i = 0; i < a->suspects_n; i++)
        if (a->suspects[i].hash == hash && a->suspects[i].from == m->from &&
            a->suspects[i].to == m->to)
            check_suspect(a, call, &a->suspects[i]);
}

/* ---- the apply path ---------------------------------------------------------------------- */

static bool reports_applied(const audit *a, const audit_node *n, uint64_t index)
{
    uint32_t count = 0;
    const sim_library_report *reports = a->real.reports(n->self, &count);
    for (uint32_t i = 0; i < count; i++)
        if (reports[i].kind == SIM_LIBRARY_APPLIED && reports[i].index == index)
            return true;
    return false;
}

/* A library may hand its state machine a wrong, a damaged or an earlier entry, or one that it
 * has not committed.  It then still passes each committed index once.  So a command at another
 * index than its own is not enough to call the report false. */
static void check_applied(audit *a, audit_node *n, const sim_library_report *r)
{
    audit_entry *logged = audit_entry_at(n, r->index);
    const bool is_command = r->data == SIM_DATA_CLIENTS;
    a->has_applied |= r->data != SIM_DATA_NONE;
    if (a->has_applied)
        audit_withdraw(a, NULL, CONTRADICTS_NO_APPLIED);
    if (logged) {
        logged->has_digest = r->has_digest;
        logged->digest = r->digest;
        logged->is_applied |= logged->checksum == r->checksum;
    }
    if (!r->index && n->view.commit && !reports_applied(a, n, n->view.commit))
        audit_note(a, n, CONTRADICTS_APPLIED,
                   "%s reports an entry as applied at index 0, but has appended its first at 1",
                   n->name);
    if (n->has_lost_entries || n->has_loaded_entries)
        return; /* the library may have misplaced the entries of its disk */
    if (!is_command || (logged && logged->checksum == r->checksum))
        return;
    /* The newest entry with the command's checksum, or 0. */
    const uint64_t index = index_in_log(n, r->checksum, /*term=*/0);
    const bool is_due = index && index <= n->view.commit && !n->log[index].is_applied;
    /* An index that is too low counts if the right one has no report in this call.  One that is
     * too high counts if it is not even committed. */
    bool is_false_index = false;
    if (is_due)
        is_false_index =
            index > r->index ? !reports_applied(a, n, index) : r->index > n->view.commit;
    if (is_false_index)
        audit_note(a, n, CONTRADICTS_APPLIED,
                   "%s reports a command as applied at index %" PRIu64
                   ", but has appended it at %" PRIu64,
                   n->name, r->index, index);
    else if (!index && logged && !logged->is_command && !may_call_its_storage(a))
        audit_note(a, n, CONTRADICTS_APPLIED,
                   "%s reports a command as applied at index %" PRIu64
                   ", but has appended an entry without a command there",
                   n->name, r->index);
}

/* A library that applies too early does so before it knows that a majority has the entry.  With
 * up to three voters, it knows from its own disk and one acknowledgment. */
static void check_applied_commit(audit *a, const audit_node *n, const sim_library_report *r)
{
    const audit_entry *own = audit_entry_at(n, r->index);
    const uint32_t voters = sim_count(n->view.voters);
    if (n->view.role == SIM_LEADER && r->index > n->view.commit && own && own->is_command &&
        own->term == n->view.term && own->checksum == r->checksum && !n->has_lost_entries &&
        n->durable >= r->index && !n->view.learners && !n->view.outgoing &&
        (voters == 1 || (voters <= 3 && n->acknowledged >= r->index)))
        audit_note(a, n, CONTRADICTS_COMMIT,
                   "the leader %s applies entry %" PRIu64
                   ", which a majority has, but its state has the commit index %" PRIu64,
                   n->name, r->index, n->view.commit);
}

/* A state machine that has not got its snapshot would have another digest than the others. */
static void check_applied_after_snapshot(audit *a, const audit_node *n,
                                         const sim_library_report *r)
{
    if (!n->owes_restored || !r->has_digest || r->index <= n->snapshot_index)
        return;
    for (size_t id = 1; id <= SIM_NODES_MAX; id++) {
        const audit_entry *e = id != n->id ? audit_entry_at(&a->nodes[id], r->index) : NULL;
        const audit_snapshot *given = snapshot_at(a, n->snapshot_index, NULL);
        if (e && e->has_digest && e->digest == r->digest && given && given->has_digest &&
            given->digest != r->digest)
            audit_note(a, n, CONTRADICTS_NO_RESTORED,
                       "by its digest at index %" PRIu64
                       ", %s has loaded its snapshot at %" PRIu64
                       ", but it has not reported that",
                       r->index, n->name, n->snapshot_index);
    }
}

static bool has_command_between(const audit *a, uint64_t after, uint64_t up_to)
{
    for (size_t id = 1; id <= SIM_NODES_MAX; id++)
        for (uint64_t index = after + 1; index <= up_to && index <= a->nodes[id].last; index++)
            if (a->nodes[id].log[index].is_command)
                return true;
    return false;
}

/* A library may never apply anything.  Its state machine then has one digest in all snapshots.
 */
static void check_unreported_commands(audit *a, const audit_node *n,
                                      const sim_library_report *r)
{
    if (a->has_applied || !r->has_digest)
        return;
    if (a->restored_index && a->restored_digest != r->digest &&
        has_command_between(a, a->restored_index, r->index))
        audit_note(a, n, CONTRADICTS_NO_APPLIED,
                   "the digest in the snapshots changes between the indexes %" PRIu64
                   " and %" PRIu64 ", but no node has reported a command as applied",
                   a->restored_index, r->index);
    a->restored_index = r->index;
    a->restored_digest = r->digest;
}

/* A state machine that is durable reports its own index, without data. */
static void check_restored(audit *a, const audit_node *n, const sim_library_report *r)
{
    if (r->data == SIM_DATA_NONE)
        return;
    const audit_snapshot *given = check_snapshot(a, n, "restores", r->index, &r->checksum);
    if (given)
        check_unreported_commands(a, n, r);
    if (given && given->has_digest && r->has_digest && given->digest != r->digest)
        audit_note(a, n, CONTRADICTS_DIGEST,
                   "%s restores the right snapshot at index %" PRIu64
                   ", but reports another digest than the node that took it there",
                   n->name, r->index);
}

static void check_reports(audit *a, const audit_call *call)
{
    audit_node *n = call->node;
    uint32_t count = 0;
    const sim_library_report *reports = a->real.reports(n->self, &count);
    for (uint32_t i = 0; i < count; i++) {
        const sim_library_report *r = &reports[i];
        if (r->kind == SIM_LIBRARY_APPLIED) {
            check_applied(a, n, r);
            check_applied_commit(a, n, r);
            check_applied_after_snapshot(a, n, r);
        } else if (r->kind == SIM_LIBRARY_RESTORED) {
            n->owes_restored = false;
            check_restored(a, n, r);
        }
    }
}

void audit_check_call(audit *a, const audit_call *call)
{
    /* The checkers end a run for these.  It goes on, so they have accepted them. */
    audit_withdraw(a, NULL, CONTRADICTS_DIGEST);
    audit_withdraw(a, NULL, CONTRADICTS_COMMIT);
    audit_withdraw(a, NULL, CONTRADICTS_NO_RESTORED);
    audit_withdraw(a, NULL, BREAKS_SYNCHRONOUS);
    audit_withdraw(a, NULL, BREAKS_BLOCKING);
    check_save(a, call);
    check_needless_save(a, call);
    check_first_commit(a, call);
    check_timers(a, call);
    check_sole_voter(a, call);
    check_unwritten_commit(a, call->node);
    check_own_entry(a, call);
    if (call->proposal)
        check_proposal(a, call);
    if (call->snapshot)
        check_compact(a, call);
    if (call->message)
        check_received(a, call);
    for (const sim_action *s = NULL; (s = next_action(call, s, SIM_DO_SEND));)
        check_sent(a, call, s->message);
    check_receivers(a, call);
    if (a->real.reports)
        check_reports(a, call);
}
