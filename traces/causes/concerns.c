/* concerns.c - lists what a failure is about, so that a step that breaks a rule can be compared
 * with it (concerns.h has an example).
 *
 * The functions add_*() take the failure apart, and list what may have produced a wrong value.
 * The functions wait_*() list the first thing that is missing on the way to a wanted one. */
#include "traces/causes/concerns.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/checker/invariants.h"
#include "sim/options.h"
#include "sim/quorum.h"
#include "sim/sim.h"
#include "traces/causes/circle.h"
#include "traces/faults.h"
#include "traces/model/elections/contacts.h"
#include "traces/model/elections/elections.h"
#include "traces/model/event_lists.h"
#include "traces/model/hindrances.h"
#include "traces/model/node_states.h"
#include "traces/reason.h"

#include <assert.h>
#include <string.h>

#define TOPIC(name) (1U << TRACE_TOPIC_##name)

typedef struct finder {
    const trace *t;
    const trace_dependencies *d;
    const trace_event *failure;
    trace_model *model; /* at the failure */
    sim_set all;
    sim_id leader; /* the running one with the highest term, or 0 */
    concern_list list;
} finder;

static void add(finder *f, concern c)
{
    SIM_LIST_ADD(&f->list, c);
}

/* The latest event up to `at` that has changed this part of the node's state, or NULL. */
static const trace_event *last_change(const finder *f, const trace_event *at, sim_id id,
                                      node_list part)
{
    return id ? event_up_to(events_of(f->model, id, part), at) : NULL;
}

static uint64_t step_of(const finder *f, const trace_event *e)
{
    return e ? f->d->step[e->seq] : 0;
}

/* ---- violations ---- */

/* What an invariant compares: for the nodes and terms of its facts, and for their indexes. */
static const struct {
    uint32_t of_term, of_index;
} compared[INVARIANT_COUNT + 1] = {
    [ELECTION_SAFETY] = {TOPIC(TERM) | TOPIC(VOTE) | TOPIC(MAJORITY), 0},
    [LEADER_APPEND_ONLY] = {TOPIC(TERM), TOPIC(ENTRY)},
    [LOG_MATCHING] = {0, TOPIC(ENTRY)},
    [LEADER_COMPLETENESS] = {TOPIC(MAJORITY) | TOPIC(OUTDATED), TOPIC(ENTRY) | TOPIC(COMMIT)},
    [STATE_MACHINE_SAFETY] = {0, TOPIC(ENTRY) | TOPIC(COMMIT)},
    [COMMITTED_STAYS] = {0, TOPIC(ENTRY) | TOPIC(COMMIT)},
    [MONOTONIC_TERM] = {TOPIC(TERM), 0},
    [MONOTONIC_COMMIT] = {0, TOPIC(COMMIT)},
    [MONOTONIC_APPLIED] = {0, TOPIC(APPLY)},
    [ACKNOWLEDGED] = {0, TOPIC(COMMIT)},
};

/* If a leader's request is itself the violation, so is whatever is wrong with its entries. */
static void add_request_of_fact(finder *f, uint64_t seq, uint32_t topics)
{
    const trace_event *e = seq ? &f->t->events[seq - 1] : NULL;
    if (!e || e->kind != SIM_EVENT_SEND || trace_envelope_of(e)->reply ||
        trace_envelope_of(e)->rpc != TRACE_RPC_APPEND)
        return;
    const uint64_t step = step_of(f, e);
    add(f, (concern){.topics = topics, .whose = f->all, .since = step, .until = step + 1});
}

/* The nodes that have voted twice: the one of both facts, or those that have elected both
 * leaders of the term.  A candidate counts as its own voter. */
static sim_set double_voters(const finder *f, sim_set nodes_of_facts, uint64_t term)
{
    if (sim_count(nodes_of_facts) == 1)
        return nodes_of_facts;
    trace_elections *elections = trace_elections_until(f->t, f->failure->seq);
    sim_set once = 0, twice = 0;
    for (const trace_office *o = trace_latest_office(elections); o; o = o->previous) {
        if (o->term != term || !o->campaign)
            continue;
        twice |= once & o->campaign->votes;
        once |= o->campaign->votes;
    }
    trace_elections_free(elections);
    return twice;
}

/* A vote that is not saved does harm only if its node votes again.  Of two votes, only the
 * first can have been forgotten. */
static void add_double_votes(finder *f, const concern *term)
{
    const sim_set voters = double_voters(f, term->whose, term->terms.max);
    add(f, (concern){.topics = TOPIC(VOTE), .whose = voters, .terms = term->terms});
    add(f, (concern){.topics = TOPIC(UNSAVED),
                     .whose = voters,
                     .terms = term->terms,
                     .until = f->d->step[f->d->facts[1]]});
}

/* INVARIANT_COUNT if it is unknown.  An older trace has only its name. */
static check_invariant invariant_of(const trace_event *violation)
{
    check_invariant invariant = 0;
    while (invariant < INVARIANT_COUNT &&
           strcmp(sim_invariants[invariant].name, violation->as->violation.invariant) != 0)
        invariant++;
    return invariant;
}

/* The nodes of the two facts, and the higher of the terms in which they were. */
static concern term_of_facts(const finder *f, uint32_t topics)
{
    concern term = {.topics = topics};
    for (int i = 0; i < 2; i++) {
        const uint64_t seq = f->d->facts[i];
        const trace_event *fact = seq ? &f->t->events[seq - 1] : f->failure;
        if (!fact->node_id)
            continue;
        term.whose |= sim_one(fact->node_id);
        const trace_event *entered = last_change(f, fact, fact->node_id, LIST_TERMS);
        if (entered && entered->delta->term > term.terms.max)
            term.terms = (concern_range){entered->delta->term, entered->delta->term};
    }
    return term;
}

static void add_violation(finder *f)
{
    const check_invariant invariant = invariant_of(f->failure);
    /* Either index may be 0, for none.  Otherwise the second is never lower than the first. */
    const uint64_t *index = f->d->evidence;
    const concern_range indexes = {index[0] ? index[0] : index[1], sim_max(index[0], index[1])};
    const concern term = term_of_facts(f, compared[invariant].of_term);

    /* With an index, Election Safety is about a membership entry, and not about a vote. */
    if (invariant != ELECTION_SAFETY || !indexes.max)
        add(f, term);
    if (indexes.max)
        add(f, (concern){.topics = compared[invariant].of_index,
                         .whose = f->all,
                         .indexes = indexes});
    if (invariant == ELECTION_SAFETY)
        add_request_of_fact(f, f->d->facts[1], TOPIC(ENTRY));
    if (invariant == LOG_MATCHING) /* a wrong previous entry has the topic NO_COPY */
        add_request_of_fact(f, f->d->facts[1], TOPIC(ENTRY) | TOPIC(NO_COPY));
    if (invariant == ELECTION_SAFETY && !indexes.max)
        add_double_votes(f, &term);
}

/* ---- waits ---- */

static bool is_open(const finder *f, sim_id from, sim_id to)
{
    return !trace_model_fault(f->model, TRACE_FAULT_CUT, from, to) &&
           !trace_model_fault(f->model, TRACE_FAULT_LINK_HELD, from, to) &&
           !trace_model_fault(f->model, TRACE_FAULT_TYPE_HELD, from, to);
}

/* The nodes that no fault keeps from answering this one, itself included. */
static sim_set partners_of(const finder *f, sim_id id)
{
    sim_set partners = 0;
    for (sim_id other = 0; (other = sim_next(f->all, other));)
        if (!trace_model_hindrance(f->model, other) &&
            (other == id || (is_open(f, id, other) && is_open(f, other, id))))
            partners |= sim_one(other);
    return sim_has(partners, id) ? partners : 0;
}

static bool is_quorum(const finder *f, sim_id id, sim_set set)
{
    const sim_membership *members = &trace_model_node(f->model, id)->members;
    return sim_is_quorum(set, members->voters, members->outgoing, /*half=*/false);
}

/* Since the last election of any of these nodes, each one that can reach a quorum may lack a
 * campaign, a ballot or its victory. */
static void wait_for_leader(finder *f, sim_set candidates)
{
    uint64_t since = 0;
    for (const trace_event *e = f->t->events; e < f->failure; e++)
        if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER &&
            sim_has(candidates, e->node_id))
            since = e->seq;
    for (sim_id id = 0; (id = sim_next(candidates, id));) {
        const sim_set partners = partners_of(f, id);
        if (!is_quorum(f, id, partners))
            continue;
        const uint64_t entered = step_of(f, last_change(f, f->failure, id, LIST_TERMS));
        add(f, (concern){.topics = TOPIC(NO_CAMPAIGN),
                         .whose = sim_one(id),
                         .since = sim_max(entered, since)});
        add(f, (concern){.topics = TOPIC(NO_BALLOT) | TOPIC(NO_VICTORY),
                         .whose = sim_one(id),
                         .voters = partners,
                         .since = since});
    }
}

/* Adds a concern of the present leadership, for the entries after `has` and up to `needs`.
 * needs 0: for all later ones. */
static void wait_in_office(finder *f, uint32_t topics, sim_id whose, uint64_t has,
                           uint64_t needs)
{
    const trace_event *elected = last_change(f, f->failure, f->leader, LIST_ROLES);
    add(f, (concern){.topics = topics,
                     .whose = sim_one(whose),
                     .indexes = {has + 1, needs},
                     .since = step_of(f, elected)});
}

/* The follower lacks entries, or the leader lacks their acknowledgment. */
static void wait_for_copy(finder *f, const trace_contacts *known, sim_id id)
{
    const uint64_t has =
        sim_min(known->peers[id].match, trace_model_node(f->model, id)->last.index);
    wait_in_office(f, TOPIC(NO_COPY) | TOPIC(ENTRY), id, has, /*needs=*/0);
}

/* The leader has not committed this index.  It may ignore a quorum, or copies may be missing
 * that it could make. */
static void wait_for_quorum(finder *f, const trace_contacts *known, uint64_t index)
{
    const trace_node *leader = trace_model_node(f->model, f->leader);
    const sim_set partners = partners_of(f, f->leader);
    sim_set holders = sim_one(f->leader);
    for (sim_id id = 0; (id = sim_next(f->all, id));)
        if (known->peers[id].match >= index)
            holders |= sim_one(id);
    if (is_quorum(f, f->leader, holders)) {
        wait_in_office(f, TOPIC(NO_COMMIT), f->leader, leader->commit, index);
    } else if (is_quorum(f, f->leader, holders | partners)) {
        const sim_set voters = leader->members.voters | leader->members.outgoing;
        for (sim_id id = 0; (id = sim_next(voters & partners & ~holders, id));)
            wait_for_copy(f, known, id);
    }
}

static void wait_for_apply(finder *f, sim_id id, uint64_t index)
{
    uint64_t applied = 0;
    for (const trace_event *e = f->t->events; e < f->failure; e++)
        trace_read_applied(f->t, e, id, &applied);
    if (applied < index)
        add(f, (concern){.topics = TOPIC(NO_APPLY),
                         .whose = sim_one(id),
                         .indexes = {applied + 1, index}});
}

/* field: the part of the node's state that should reach the index.  Index 0: the leader's last.
 */
static void wait_for_entry(finder *f, sim_id id, uint32_t field, uint64_t index)
{
    if (!f->leader) {
        wait_for_leader(f, f->all);
        return;
    }
    const trace_node *leader = trace_model_node(f->model, f->leader),
                     *node = trace_model_node(f->model, id);
    const bool needs_commit = field & (SIM_STATE_COMMIT | SIM_STATE_APPLIED);
    if (index > leader->last.index)
        wait_in_office(f, TOPIC(NO_APPEND), f->leader, /*has=*/0, /*needs=*/0);
    if (!index || index > leader->last.index)
        index = leader->last.index;
    if (!sim_has(partners_of(f, f->leader), id))
        return; /* a fault would make the wait fail anyway */
    trace_contacts known;
    trace_model_contacts(f->model, f->leader, &known);
    if (needs_commit && leader->commit < index)
        wait_for_quorum(f, &known, index);
    else if (!trace_has_entry(f->model, id, trace_entry_at(f->model, f->leader, index)))
        wait_for_copy(f, &known, id);
    else if (needs_commit && node->commit < index)
        wait_in_office(f, TOPIC(NO_COMMIT) | TOPIC(NO_HEARTBEAT), id, node->commit, index);
    else if (field & SIM_STATE_APPLIED)
        wait_for_apply(f, id, index);
}

/* A write needs at least the first entry that the leader has appended since its last attempt.
 */
static void wait_for_answer(finder *f, const char *name)
{
    const trace_event *request = NULL;
    for (const trace_event *e = f->t->events; e < f->failure; e++)
        if (e->kind == SIM_EVENT_REQUEST &&
            strcmp(trace_or_empty(e->as->request.name), name) == 0)
            request = e;
    if (!request)
        return;
    const trace_event *append =
        event_after(events_of(f->model, f->leader, LIST_APPENDS), request);
    if (!f->leader || request->as->request.linearizable)
        wait_for_entry(f, request->node_id, SIM_STATE_COMMIT, /*index=*/0);
    else if (append && append < f->failure)
        wait_for_entry(f, request->node_id, SIM_STATE_COMMIT, append->as->append.index);
    else
        add(f, (concern){.topics = TOPIC(NO_APPEND),
                         .whose = sim_one(request->node_id),
                         .since = request->seq});
}

/* A run that ends in a circle of AppendEntries waits for the copy that would end it. */
static void wait_for_end_of_circle(finder *f)
{
    const trace_event *e = f->failure, *first[CIRCLE_EVENTS];
    while (e > f->t->events && e->kind != SIM_EVENT_DELIVER && e->kind != SIM_EVENT_COMMAND)
        e--;
    const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    if (m && m->rpc == TRACE_RPC_APPEND && circle_find_start(f->t, e, first))
        add(f, (concern){.topics = TOPIC(NO_COPY),
                         .whose = sim_one(m->reply ? m->head.from : m->head.to),
                         .since = step_of(f, first[CIRCLE_SEND])});
}

/* ---- expectations ---- */

/* The node's term comes from the first campaign in it.  That may have been needless, or the
 * leader of the term before may have left that candidate without heartbeats. */
static void add_origin_of_term(finder *f, sim_id id)
{
    const uint64_t term = trace_model_node(f->model, id)->term;
    const trace_event *e = f->t->events;
    while (e < f->failure && !(e->delta->changed & SIM_STATE_TERM && e->delta->term == term))
        e++;
    if (e == f->failure || term < 2)
        return;
    add(f, (concern){.topics = TOPIC(DISRUPTION),
                     .whose = sim_one(e->node_id) | sim_one(id),
                     .terms = {term, term}});
    add(f, (concern){.topics = TOPIC(NO_HEARTBEAT),
                     .whose = sim_one(e->node_id),
                     .terms = {term - 1, term - 1}});
}

static bool was_deposed(const finder *f, sim_id id)
{
    const trace_event *e = last_change(f, f->failure, id, LIST_ROLES);
    return e && e->kind == SIM_EVENT_ROLE && e->as->role.from == SIM_LEADER;
}

/* 0 if it is not the name of a node. */
static sim_id node_named(const finder *f, const char *name)
{
    return (sim_id)(trace_node_of(f->t, name) + 1);
}

/* `n1 leader`, `leader n1`, `leader`, `leader other than n1`, or `n2 follows n1`.  about: the
 * node with which the condition begins, or else the present leader, or 0. */
static void add_wanted_leader(finder *f, const trace_part *part, sim_id about)
{
    const bool follows = trace_field_asked(part) == SIM_STATE_LEADER;
    const bool is_own_role = !follows && !*part->wanted;
    const sim_id wanted = is_own_role ? about : node_named(f, part->wanted); /* 0: any node */
    if (follows && f->leader && (!wanted || wanted == f->leader)) {
        /* There is a leader, and no other is wanted.  The follower may not have heard it. */
        if (sim_has(partners_of(f, f->leader), about))
            wait_in_office(f, TOPIC(NO_HEARTBEAT) | TOPIC(TERM), about, /*has=*/0, /*needs=*/0);
    } else if (wanted && was_deposed(f, wanted)) {
        add_origin_of_term(f, wanted);
    } else {
        wait_for_leader(f, wanted ? sim_one(wanted) : f->all);
    }
}

/* `n2 commit 5`, and the same for the last, durable and applied index.  wanted 0: there is no
 * index to reach, as with `at most`. */
static void add_index(finder *f, sim_id id, uint32_t field, uint64_t wanted, bool is_unwanted)
{
    const trace_node *n = trace_model_node(f->model, id);
    const bool is_log = field & (SIM_STATE_LAST | SIM_STATE_DURABLE);
    const uint64_t found = is_log ? n->last.index : n->commit;
    const uint32_t topic = is_log ? TOPIC(ENTRY) : TOPIC(COMMIT);
    const bool is_too_high = wanted && wanted < found && field != SIM_STATE_APPLIED;
    if (is_unwanted || is_too_high) {
        add(f, (concern){.topics = topic, .whose = sim_one(id), .indexes = {found, found}});
        return;
    }
    if (is_log && wanted) /* it may have had the entry, and deleted it */
        add(f, (concern){.topics = topic, .whose = sim_one(id), .indexes = {wanted, wanted}});
    wait_for_entry(f, id, field, wanted);
}

/* `n2 term 3`, `n2 candidate`, a condition on its vote, or a leader that is not wanted. Later
 * terms count too, because the node's term may have fallen. */
static void add_term_or_vote(finder *f, sim_id id, uint32_t field, uint64_t wanted)
{
    const uint64_t term = trace_model_node(f->model, id)->term;
    const uint32_t topics =
        field == SIM_STATE_VOTE ? TOPIC(VOTE) | TOPIC(UNSAVED) : TOPIC(TERM);
    add(f, (concern){.topics = topics, .whose = sim_one(id), .terms = {.min = term}});
    if (field != SIM_STATE_VOTE && wanted < term)
        add_origin_of_term(f, id);
}

/* A part is one simple condition, without `and` or `or`. */
static void add_part(finder *f, const trace_part *part)
{
    const uint32_t field = trace_field_asked(part);
    const sim_id id = node_named(f, part->about);
    const bool is_unwanted = part->found == TRACE_FOUND_HOLDS; /* by `not` or `never` */
    uint64_t wanted;
    if (!sim_parse_u64(part->wanted, strlen(part->wanted), &wanted))
        wanted = 0; /* it wants no number, but for example a role */

    if (part->wish == TRACE_WANTS_EQUAL) { /* each node waits for the leader's log */
        if (is_unwanted)
            return;
        for (sim_id each = 0; (each = sim_next(f->all, each));)
            wait_for_entry(f, each, field ? field : SIM_STATE_LAST, /*index=*/0);
    } else if (!is_unwanted && (part->role == SIM_LEADER || field == SIM_STATE_LEADER)) {
        add_wanted_leader(f, part, id);
    } else if (!id) { /* it is about no node, but may be about a request that is still open */
        if (*part->about && part->found == TRACE_FOUND_PENDING)
            wait_for_answer(f, part->about);
    } else if (field & (SIM_STATE_ROLE | SIM_STATE_TERM | SIM_STATE_LEADER | SIM_STATE_VOTE)) {
        add_term_or_vote(f, id, field, wanted);
    } else if (field &
               (SIM_STATE_LAST | SIM_STATE_DURABLE | SIM_STATE_COMMIT | SIM_STATE_APPLIED)) {
        add_index(f, id, field, wanted, is_unwanted);
    }
}

static void add_condition(finder *f, const trace_event *e)
{
    sim_arena arena = {0};
    trace_parts parts;
    trace_parts_of(f->t, e, &arena, &parts);
    for (uint32_t i = 0; i < parts.n; i++)
        add_part(f, &parts.at[i]);
    sim_arena_free(&arena);
}

/* ---- the whole ---- */

concern_list concerns_of_failure(const trace *t, const trace_dependencies *d)
{
    assert(d->step && d->failure && d->failure <= t->events_n);
    finder f = {.t = t,
                .d = d,
                .failure = &t->events[d->failure - 1],
                .model = trace_model_new(t),
                .all = sim_first_nodes(t->header.nodes_n)};
    trace_model_seek(f.model, d->failure);
    f.leader = trace_model_leader(f.model, f.all);
    const trace_event *command = trace_last_command(t);
    if (f.failure->kind == SIM_EVENT_VIOLATION) {
        add_violation(&f);
    } else if (f.failure->kind == SIM_EVENT_EXPECT) {
        add_condition(&f, f.failure);
    } else if (!trace_engine_failure(t)) {
        wait_for_end_of_circle(&f);
        if (command &&
            (trace_verb(command) == SIM_VERB_ELECT || trace_verb(command) == SIM_VERB_NEVER))
            add_condition(&f, command);
    }
    trace_model_free(f.model);
    return f.list;
}
