/* commit_waits.c - explains why a leader has not committed an entry.
 *
 *     Entry 2@1 is durable only on n1; a quorum is 2 of 3.
 *
 * That sentence says who has the entry.  If too few voters have the entry, the rest is about
 * the way to the others.  If enough have it, the rest is about their acknowledgments. */
#include "traces/model/hindrances.h"
#include "traces/waiting/inquiry.h"

uint64_t wait_cite_append(inquiry *q, sim_id id, uint64_t index)
{
    const trace_event *e = event_append_of(q->model, id, index, q->now);
    wait_cite(q, e);
    return e ? e->seq - 1 : 0;
}

void wait_say_writing(inquiry *q, sim_set writers)
{
    if (writers)
        wait_say(q, WAIT_DETAIL, "%s %s still writing it%s", wait_names(q, writers),
                 wait_verb(writers, "is", "are"),
                 wait_option(q, TRACE_OPTION_disk_latency, writers));
}

/* The voters that a quorum needs and that could store the entry, but lack it. */
static sim_set missing_copies(const inquiry *q, sim_id leader, sim_set durable, sim_set writing)
{
    const sim_set heard = wait_reachable(q, leader, durable, /*writes=*/false);
    const sim_set needed = wait_lacking_quorum(q, leader, heard) & ~durable & ~writing;
    return wait_reaches_quorum(q, leader) ? wait_reachable(q, leader, needed, /*writes=*/true)
                                          : 0;
}

/* Whether the entry belongs to the request that the text is about. */
static bool is_of_request(const inquiry *q, sim_entry_id entry)
{
    const trace_event *attempt = request_attempt_for(q->model, entry);
    return attempt && attempt->as->request.id == q->named_request->as->request.id;
}

/* After a sentence about a request, a reader takes the entry for that request's. */
static bool is_worth_naming(const inquiry *q, sim_id leader, uint64_t index)
{
    if (q->named_request)
        return is_of_request(q, trace_entry_at(q->model, leader, index));
    return trace_kind_at(q->model, leader, index) != SIM_ENTRY_NOOP;
}

/* The entry to tell of: the wanted one, or while time flows the oldest uncommitted one up to it
 * that is worth naming.  An entry of an older term gives way to the first of the leader's
 * term, or else to its last entry. */
static uint64_t stuck_index(const inquiry *q, sim_id leader, uint64_t wanted)
{
    const trace_node *n = wait_node(q, leader);
    uint64_t index = q->timers_run && n->commit < wanted ? n->commit + 1 : wanted;
    while (index < wanted && !is_worth_naming(q, leader, index))
        index++;
    while (index < n->last.index && trace_entry_at(q->model, leader, index).term < n->term)
        index++; /* an older entry commits with the first of this term (thesis 3.6.2) */
    return index;
}

/* " (a new leader's no-op)" or the like, if the entry is not that of the named request; or "".
 */
static const char *other_entry_note(const inquiry *q, sim_id leader, sim_entry_id entry)
{
    if (!q->named_request || q->t->foreign || is_of_request(q, entry))
        return "";
    const sim_entry_kind kind = trace_kind_at(q->model, leader, entry.index);
    if (kind == SIM_ENTRY_NOOP)
        return " (a new leader's no-op)";
    if (kind == SIM_ENTRY_SESSION)
        return " (the start of a client's session)";
    return request_attempt_for(q->model, entry) ? " (of another request)" : "";
}

typedef struct copies {       /* of one entry */
    sim_set durable, writing; /* the voters that have it on their disk, or only in memory */
    bool is_on_non_voter;
    bool is_on_quorum; /* of disks */
} copies;

static copies copies_of(const inquiry *q, sim_id leader, sim_entry_id entry)
{
    copies found = {0};
    const sim_set voters = wait_voters(q, leader);
    for (sim_id id = 0; (id = sim_next(q->all | voters, id));) {
        if (!trace_has_entry(q->model, id, entry))
            continue;
        if (!sim_has(voters, id))
            found.is_on_non_voter = true;
        else if (q->t->without_disks || wait_node(q, id)->durable >= entry.index)
            found.durable |= sim_one(id);
        else
            found.writing |= sim_one(id);
    }
    found.is_on_quorum = !wait_lacking_quorum(q, leader, found.durable);
    return found;
}

/* As much as the trace shows about storage. */
static const char *stored_word(const trace *t)
{
    if (t->without_disks)
        return "stored";
    return t->header.mirrors_memory ? "in the log" : "durable";
}

static void say_copies(inquiry *q, sim_id leader, sim_entry_id entry, const copies *c)
{
    const char *what = wait_format(q, "entry %s%s is %s", wait_entry(q, entry),
                                   other_entry_note(q, leader, entry), stored_word(q->t));
    if (!c->is_on_quorum) {
        wait_say(q, WAIT_SUBJECT, "%s%s %s%s; %s",
                 c->is_on_non_voter ? "among the voters, " : "", what,
                 c->durable ? "only on " : "on no node", wait_names(q, c->durable),
                 wait_quorum(q, leader, c->durable));
        return;
    }
    const bool awaits_own_disk = trace_model_unconfirmed(q->model, leader).oldest != NULL;
    wait_say(
        q, WAIT_SUBJECT, "%s on %s, but %s has not committed it%s", what,
        wait_names(q, c->durable), wait_name(q, leader),
        wait_option(q, TRACE_OPTION_persisted_latency, awaits_own_disk ? sim_one(leader) : 0));
}

/* Follows the entry to the voters that the leader waits for: messages first, then disks. */
static void explain_voters(inquiry *q, trace_need need, const copies *c)
{
    const sim_id leader = need.caller;
    const sim_set awaited = wait_awaited_voters(q, need);
    q->lacking |= awaited;
    bool needs_more_copies = true;
    if (c->is_on_quorum) {
        /* Ordinary writes are told only if something holds up the copies' acknowledgments. */
        needs_more_copies = wait_for_replies(q, need, awaited & (c->durable | sim_one(leader)));
        wait_for_replies(q, need, awaited & ~c->durable);
    } else {
        wait_for_replies(q, need, awaited);
    }
    const sim_set missing = missing_copies(q, leader, c->durable, c->writing);
    for (sim_id id = 0; (id = sim_next(missing, id));)
        wait_say_only_heartbeats(q, leader, id);
    if (!needs_more_copies)
        wait_say_acknowledgments(q, leader, c->durable, need.index, need.since);
    sim_set ordinary_writers = 0;
    for (sim_id id = 0; (id = sim_next(c->writing & awaited, id));) {
        const bool has_disk_fault = wait_name_disk(q, id);
        if (!has_disk_fault)
            ordinary_writers |= sim_one(id);
    }
    if (needs_more_copies && wait_reaches_quorum(q, leader))
        wait_say_writing(q, ordinary_writers & q->running);
}

void wait_for_commit(inquiry *q, sim_id leader, uint64_t wanted)
{
    const trace_node *n = wait_node(q, leader);
    const uint64_t index = stuck_index(q, leader, wanted);
    const sim_entry_id entry = trace_entry_at(q->model, leader, index);
    const copies c = copies_of(q, leader, entry);
    const uint64_t since = wait_cite_append(q, leader, index);
    const trace_event *first = &q->t->events[since]; /* the append, or else the first event */
    wait_begin(q, first);
    if (!q->stuck_append && first->kind == SIM_EVENT_APPEND)
        q->stuck_append = first;
    say_copies(q, leader, entry, &c);
    if (c.is_on_quorum && entry.term && entry.term < n->term) {
        wait_say(q, WAIT_DETAIL,
                 "it can commit only with an entry of term %" PRIu64
                 ", and %s has appended none",
                 n->term, n->name);
        return;
    }
    explain_voters(q, (trace_need){TRACE_NEEDS_ENTRY, leader, since, .index = index}, &c);
    if (leader != q->leader)
        wait_say_leader(q, WAIT_DETAIL);
    if (!wait_reaches_quorum(q, leader) && !q->blocked) /* else its fault says as much */
        wait_say_unheard_leader(q, leader);
    wait_explain_no_successor(q, leader);
}
