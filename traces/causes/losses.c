/* losses.c - finds the steps that have destroyed the entries, the vote or the term that a
 * failure is about.
 *
 * Two models show a server before and after each event that can take something from it. Most
 * losses are harmless, such as the truncation of a conflicting entry, so only those are kept
 * that concern the failure.  For example, if a new leader lacks the committed 4@1, a crash that
 * took 3@1 to 6@1 from a server is kept, and narrowed to "loses 4@1".
 *
 * A "promise" is a server's term or its vote. */
#include "traces/causes/losses.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/faults.h"
#include "traces/model/connections.h"
#include "traces/model/typed_fields.h"

#include <stdlib.h>

/* What a server has decided or told others. Its disk may know nothing of it. */
typedef struct server_record {
    uint64_t term, vote_term;
    sim_id vote;
    uint64_t decided;   /* the seq at which it entered that term or gave that vote */
    bool told;          /* a message has left since */
    uint64_t last_part; /* the seq of its last event that the failure depends on */
} server_record;

typedef struct loss_search {
    const trace *t;
    const trace_event *failure;
    trace_dependencies *d;
    trace_model *before, *after;
    sim_entry_id entries[2]; /* that the facts name; term 0: unknown */
    uint64_t terms[2];       /* in which the facts happened */
    sim_set fact_nodes;
    server_record servers[SIM_NODES_MAX + 1];
} loss_search;

/* 0: the server has no such entry, or only inside a snapshot. */
static uint64_t term_at(const trace_model *m, sim_id id, uint64_t index)
{
    const trace_node *n = trace_model_node(m, id);
    uint64_t term = 0;
    if (index > n->last.index || trace_model_entry(m, id - 1U, index, &term, NULL))
        return term;
    if (index == n->last.index)
        return n->last.term;
    return index == n->snapshot.index ? n->snapshot.term : 0;
}

static bool violates(const loss_search *s, const char *invariant)
{
    return s->failure && s->failure->kind == SIM_EVENT_VIOLATION &&
           strcmp(s->failure->as->violation.invariant, invariant) == 0;
}

/* ---- what the failure is about ---- */

/* Notes the node, the term and the entry of the violation's fact 0 or 1. */
static void read_fact(loss_search *s, int fact)
{
    const uint64_t seq = s->d->facts[fact];
    const trace_event *e = seq ? &s->t->events[seq - 1] : NULL;
    s->entries[fact].index = s->d->evidence[fact];
    if (!e || !e->node_id)
        return;
    trace_model_seek(s->before, seq - 1);
    trace_model_seek(s->after, seq);
    const uint64_t term = term_at(s->after, e->node_id, s->entries[fact].index);
    s->entries[fact].term =
        term ? term : term_at(s->before, e->node_id, s->entries[fact].index);
    s->terms[fact] = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e)->head.term
                                               : trace_model_node(s->after, e->node_id)->term;
    s->fact_nodes |= sim_one(e->node_id);
}

/* Whether a fault of the disk, or an operator, has taken what was already saved. */
static bool destroys_durable_data(const loss_search *s, const trace_loss *loss)
{
    if (loss->cause == TRACE_LOSS_TORN_WRITE)
        return loss->first.index &&
               loss->first.index <= trace_model_node(s->before, loss->node)->durable;
    return loss->cause == TRACE_LOSS_WIPE || loss->cause == TRACE_LOSS_DAMAGE ||
           loss->cause == TRACE_LOSS_BACKUP || loss->cause == TRACE_LOSS_FORCING;
}

/* An expectation names no entry, but its reason can be the very step that lost one. */
static bool decides_expectation(const loss_search *s, const trace_loss *loss)
{
    return s->failure && s->failure->kind == SIM_EVENT_EXPECT &&
           s->d->distance[s->d->step[loss->seq]] == 0;
}

/* Two reasons to keep a loss that no fact names: it decides the failed expectation, or it takes
 * durable data from a server that plays a part afterwards.  Raft need not survive that. */
static bool always_matters(const loss_search *s, const trace_loss *loss)
{
    return decides_expectation(s, loss) ||
           (loss->was_durable && s->servers[loss->node].last_part >= loss->seq);
}

/* Inserts the loss by its seq.  If the list is full, its oldest makes room. */
static void keep(trace_dependencies *d, const trace_loss *loss)
{
    if (d->losses_n == TRACE_LOSSES_MAX) {
        d->losses_n--;
        memmove(d->losses, d->losses + 1, d->losses_n * sizeof *loss);
    }
    uint32_t at = d->losses_n++;
    for (; at > 0 && d->losses[at - 1].seq > loss->seq; at--)
        d->losses[at] = d->losses[at - 1];
    d->losses[at] = *loss;
}

/* ---- entries ---- */

/* The last index up to which the server's log is still what it was. */
static uint64_t unchanged_up_to(const loss_search *s, sim_id id)
{
    const uint64_t old_last = trace_model_node(s->before, id)->last.index;
    const uint64_t new_last = trace_model_node(s->after, id)->last.index;
    uint64_t index = sim_min(old_last, new_last);
    for (; index > 0; index--) {
        const uint64_t old_term = term_at(s->before, id, index);
        const uint64_t new_term = term_at(s->after, id, index);
        if (!old_term || !new_term || old_term == new_term)
            break;
    }
    return index;
}

/* The lost entry that one of the facts names.  Index 0: none. */
static sim_entry_id lost_evidence(const loss_search *s, const trace_loss *loss)
{
    for (int i = 0; i < 2; i++) {
        const sim_entry_id named = s->entries[i];
        if (named.index < loss->first.index || named.index > loss->last.index)
            continue;
        const uint64_t term = term_at(s->before, loss->node, named.index);
        if (!term || !named.term || term == named.term)
            return (sim_entry_id){named.index, term};
    }
    return (sim_entry_id){0};
}

/* The newest membership entry that a node of the facts has lost, if "Election Safety" or "known
 * learners" is violated.  Index 0: none. */
static sim_entry_id lost_membership(const loss_search *s, const trace_loss *loss)
{
    const bool is_about_members =
        violates(s, "Election Safety") || violates(s, "known learners");
    if (!is_about_members || !sim_has(s->fact_nodes, loss->node))
        return (sim_entry_id){0};
    for (uint64_t index = loss->last.index; index >= loss->first.index; index--) {
        uint64_t term;
        const char *what;
        if (!trace_model_entry(s->before, loss->node - 1U, index, &term, &what))
            break;
        if (trace_entry_kind(what) == SIM_ENTRY_CONFIG)
            return (sim_entry_id){index, term};
    }
    return (sim_entry_id){0};
}

/* An adapter may report a snapshot, and then the entries that the library has kept behind it.
 * Removes those from the end of the loss, which may leave it with last < first. */
static void remove_kept_entries(const loss_search *s, trace_loss *loss)
{
    if (s->t->events[loss->seq - 1].kind != SIM_EVENT_SNAPSHOT)
        return;
    uint64_t end = loss->seq; /* of the last append that follows the snapshot */
    while (end < s->t->events_n && s->t->events[end].kind == SIM_EVENT_APPEND &&
           s->t->events[end].node_id == loss->node)
        end++;
    if (end == loss->seq)
        return;
    trace_model_seek(s->after, end);
    while (loss->last.index >= loss->first.index && loss->last.term &&
           term_at(s->after, loss->node, loss->last.index) == loss->last.term) {
        loss->last.index--;
        loss->last.term = term_at(s->before, loss->node, loss->last.index);
    }
    trace_model_seek(s->after, loss->seq);
}

static void compare_logs(const loss_search *s, trace_loss loss)
{
    const trace_node *old = trace_model_node(s->before, loss.node);
    if ((old->unknown | trace_model_node(s->after, loss.node)->unknown) & SIM_STATE_LAST)
        return;
    const uint64_t kept = unchanged_up_to(s, loss.node);
    if (kept == old->last.index)
        return;
    loss.first = (sim_entry_id){kept + 1, term_at(s->before, loss.node, kept + 1)};
    loss.last = old->last;
    remove_kept_entries(s, &loss);
    if (loss.last.index < loss.first.index)
        return;
    loss.was_durable = destroys_durable_data(s, &loss);
    sim_entry_id decisive = lost_evidence(s, &loss);
    if (!decisive.index)
        decisive = lost_membership(s, &loss);
    if (decisive.index)
        loss.first = loss.last = decisive;
    if (decisive.index || always_matters(s, &loss))
        keep(s->d, &loss);
}

/* ---- votes and terms ---- */

static void record_term(server_record *r, uint64_t term, uint64_t seq)
{
    if (term <= r->term)
        return;
    r->term = term;
    r->decided = seq;
    r->told = false;
}

static void record_vote(server_record *r, sim_id vote, uint64_t term, uint64_t seq)
{
    if (term < r->vote_term || (term == r->vote_term && vote == r->vote))
        return;
    r->vote = vote;
    r->vote_term = term;
    r->decided = seq;
    r->told = false;
}

static void record_promises(server_record *r, const trace_event *e)
{
    if (e->delta->changed & SIM_STATE_TERM)
        record_term(r, e->delta->term, e->seq);
    if (e->kind == SIM_EVENT_VOTE && e->as->vote.candidate)
        record_vote(r, e->as->vote.candidate, e->as->vote.term, e->seq);
    if (e->kind != SIM_EVENT_SEND || e->as->message.forged)
        return;
    /* A pre-vote carries a term that its sender has not entered, and an unknown type may. */
    const trace_envelope *m = trace_envelope_of(e);
    if (m->term_unknown || m->rpc == TRACE_RPC_PRE_VOTE || m->rpc == TRACE_RPC_OTHER)
        return;
    record_term(r, m->head.term, e->seq);
    if (m->rpc == TRACE_RPC_VOTE && !m->reply) /* a candidate has voted for itself */
        record_vote(r, m->head.from, m->head.term, e->seq);
    else if (m->rpc == TRACE_RPC_VOTE && m->answer == TRACE_YES)
        record_vote(r, m->head.to, m->head.term, e->seq);
    r->told |= m->head.term == r->term;
}

static bool lost_promise_matters(const loss_search *s, const trace_loss *loss)
{
    const server_record *r = &s->servers[loss->node];
    const bool is_of_fact = sim_has(s->fact_nodes, loss->node);
    /* If the failure is about an entry, the loss of the log says enough about a wiped disk. */
    if (loss->was_durable)
        return !s->d->evidence[0] && always_matters(s, loss);
    if (violates(s, "monotonic term"))
        return loss->loses_term && is_of_fact;

    /* Otherwise it must be a term of the facts or of their entries, and the server must play a
     * part afterwards. */
    bool is_term_of_facts = false;
    for (int i = 0; i < 2; i++)
        is_term_of_facts |= loss->term == s->terms[i] || loss->term == s->entries[i].term;
    if (!is_term_of_facts || r->last_part < loss->seq)
        return false;
    /* A crash may take a promise that no other server has heard of.  That can still explain the
     * server's own part in a violation of Election Safety. */
    if (loss->cause == TRACE_LOSS_CRASH && !r->told)
        return is_of_fact && violates(s, "Election Safety");
    return true;
}

static void compare_promises(loss_search *s, trace_loss loss)
{
    server_record *r = &s->servers[loss.node];
    const trace_node *now = trace_model_node(s->after, loss.node);
    if (now->unknown & SIM_STATE_TERM)
        return;
    const bool has_no_vote = !(now->unknown & SIM_STATE_VOTE) && !*now->vote;
    loss.term = r->term;
    loss.loses_term = now->term < r->term;
    if (r->vote_term == r->term && (loss.loses_term || (now->term == r->term && has_no_vote)))
        loss.vote = r->vote;
    if (!loss.vote && !loss.loses_term)
        return;
    loss.was_durable = destroys_durable_data(s, &loss);
    loss.written = r->decided;
    if (lost_promise_matters(s, &loss))
        keep(s->d, &loss);
    r->term = now->term;
    r->vote = 0;
    r->vote_term = 0;
}

/* ---- events ---- */

static bool can_take_entries(const loss_search *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_CRASH) /* otherwise only the restart shows what is left */
        return !s->t->without_disks;
    return e->delta->changed & SIM_STATE_LAST;
}

static bool can_take_promises(const loss_search *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_CRASH)
        return !s->t->without_disks;
    return e->kind == SIM_EVENT_RESTART ||
           (e->kind == SIM_EVENT_VOTE && !e->as->vote.candidate) ||
           (e->kind == SIM_EVENT_TERM && e->as->term.to < e->as->term.from);
}

static const trace_event *damage_before(const loss_search *s, const trace_event *restart)
{
    return trace_model_fault(s->before, TRACE_FAULT_ENTRY_DAMAGED, restart->node_id, 0);
}

/* The event in which the crash tears a write, or NULL. */
static const trace_event *tear_of(const trace *t, const trace_event *crash)
{
    const trace_event *e = trace_after_resets(t, crash);
    return e < t->events + t->events_n && trace_disk_op(e) == SIM_DISK_OP_TORN ? e : NULL;
}

static trace_loss_cause cause_of(const loss_search *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_RESTART) {
        if (e->as->lifecycle.how_id == SIM_HOW_WIPED)
            return TRACE_LOSS_WIPE;
        if (e->as->lifecycle.backup)
            return TRACE_LOSS_BACKUP;
        return damage_before(s, e) ? TRACE_LOSS_DAMAGE : TRACE_LOSS_CRASH;
    }
    if (e->kind == SIM_EVENT_CRASH)
        return tear_of(s->t, e) ? TRACE_LOSS_TORN_WRITE : TRACE_LOSS_CRASH;
    if (e->kind == SIM_EVENT_TRUNCATE)
        return trace_is_forced(s->t, e) ? TRACE_LOSS_FORCING : TRACE_LOSS_TRUNCATION;
    if (e->kind == SIM_EVENT_APPEND)
        return TRACE_LOSS_OVERWRITE;
    return e->kind == SIM_EVENT_SNAPSHOT ? TRACE_LOSS_SNAPSHOT : TRACE_LOSS_OTHER;
}

static void compare(loss_search *s, const trace_event *e)
{
    trace_model_seek(s->before, e->seq - 1);
    trace_loss loss = {.seq = e->seq, .cause = cause_of(s, e), .node = e->node_id};
    const trace_event *last = loss.cause == TRACE_LOSS_TORN_WRITE ? tear_of(s->t, e) : e;
    trace_model_seek(s->after, last->seq);
    if (can_take_promises(s, e)) {
        trace_loss promise = loss;
        if (loss.cause == TRACE_LOSS_DAMAGE || loss.cause == TRACE_LOSS_TORN_WRITE)
            promise.cause = TRACE_LOSS_CRASH; /* these two affect only entries */
        compare_promises(s, promise);
    }
    if (loss.cause == TRACE_LOSS_DAMAGE)
        loss.seq = damage_before(s, e)->seq;
    /* What the operator has given up explains no violation, even if it has the same index. */
    if (can_take_entries(s, e) &&
        !(trace_accepts_loss(e) && s->failure && s->failure->kind == SIM_EVENT_VIOLATION))
        compare_logs(s, loss);
}

void losses_find(const trace *t, const trace_event *failure, trace_dependencies *d)
{
    if (t->imported) /* logs show neither entries nor disks */
        return;
    const trace_event *end = t->events + (failure ? failure->seq - 1 : t->events_n);
    loss_search *s = sim_alloc(sizeof *s);
    *s = (loss_search){.t = t,
                       .failure = failure,
                       .d = d,
                       .before = trace_model_new(t),
                       .after = trace_model_new(t)};
    read_fact(s, 0);
    read_fact(s, 1);
    for (const trace_event *e = t->events; e < end; e++)
        if (trace_depends_on(d, e->seq))
            s->servers[e->node_id].last_part = e->seq;
    for (const trace_event *e = t->events; e < end; e++) {
        if (!e->node_id)
            continue;
        if (can_take_entries(s, e) || can_take_promises(s, e))
            compare(s, e);
        record_promises(&s->servers[e->node_id], e);
    }
    trace_model_free(s->before);
    trace_model_free(s->after);
    free(s);
}

/* ---- failed lines ---- */

static bool is_about_promise(const char *subject)
{
    return strcmp(subject, "term") == 0 || strcmp(subject, "vote") == 0;
}

/* A subject that is not known to be about something else may be about entries. */
static bool is_about_entries(const char *subject)
{
    static const char *const others[] = {"follows", "role_changes", "transferring",
                                         "up",      "crashed",      "paused",
                                         "outage",  "elections"};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (strcmp(subject, others[i]) == 0)
            return false;
    return !is_about_promise(subject) && sim_role_named(subject) == SIM_ROLE_COUNT;
}

/* Whether the request with this name, before `e`, is a read. */
static bool is_read(const trace *t, const trace_event *e, const char *request)
{
    if (!*request)
        return false;
    while (e-- > t->events)
        if (e->kind == SIM_EVENT_COMMAND && strcmp(trace_command_request(e), request) == 0)
            return trace_verb(e) == SIM_VERB_READ;
    return false;
}

void losses_set_aside(const trace *t, const trace_event *expectation, trace_dependencies *d)
{
    if (expectation->kind != SIM_EVENT_EXPECT)
        return;
    sim_arena arena = {0};
    trace_parts parts;
    trace_parts_of(t, expectation, &arena, &parts);
    /* A condition without known parts may be about anything. */
    bool about_entries = !parts.n;
    bool about_promises = !parts.n;
    bool only_reads = parts.n > 0;
    for (uint32_t i = 0; i < parts.n; i++) {
        about_entries |= is_about_entries(parts.at[i].name);
        about_promises |= is_about_promise(parts.at[i].name);
        only_reads &= is_read(t, expectation, parts.at[i].about);
    }
    sim_arena_free(&arena);
    trace_loss others[TRACE_LOSSES_MAX];
    uint32_t kept = 0;
    for (const trace_loss *loss = d->losses; loss < d->losses + d->losses_n; loss++) {
        /* A read has no entry of its own, so only a loss of durable entries can concern it. */
        const bool entries_matter = about_entries && (loss->was_durable || !only_reads);
        const bool is_of_entries = loss->first.index != 0;
        if (is_of_entries ? entries_matter : about_promises)
            d->losses[kept++] = *loss;
        else
            others[d->other_losses_n++] = *loss;
    }
    memcpy(d->losses + kept, others, d->other_losses_n * sizeof *others);
    d->losses_n = kept;
}
