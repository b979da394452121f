/* concerns.c - see concerns.h. */
#include "traces/causes/concerns.h"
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
static void ask_request(finder *f, uint64_t seq, uint32_t topics)
{
    const trace_event *e = seq ? &f->t->events[seq - 1] : NULL;
    if (!e || e->kind != SIM_EVENT_SEND || trace_envelope_of(e)->reply ||
        trace_envelope_of(e)->rpc != TRACE_RPC_APPEND)
        return;
    const uint64_t step = step_of(f, e);
    add(f, (concern){topics, f->all, .since = step, .until = step + 1});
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
static void ask_votes(finder *f, const concern *term)
{
    const sim_set voters = double_voters(f, term->whose, term->terms.max);
    add(f, (concern){TOPIC(VOTE), voters, .terms = term->terms});
    add(f, (concern){TOPIC(UNSAVED), voters, .terms = term->terms,
                     .until = f->d->step[f->d->facts[1]]});
}

static void ask_violation(finder *f)
{
    check_invariant invariant = 0; /* an older trace has only its name */
    while (invariant < INVARIANT_COUNT &&
           strcmp(sim_invariants[invariant].name, f->failure->as->violation.invariant) != 0)
        invariant++;
    concern term = {.topics = compared[invariant].of_term};
    concern entry = {.topics = compared[invariant].of_index, .whose = f->all};
    for (int i = 0; i < 2; i++) {
        const uint64_t seq = f->d->facts[i], index = f->d->evidence[i];
        const trace_event *fact = seq ? &f->t->events[seq - 1] : f->failure;
        const trace_event *entered = last_change(f, fact, fact->node_id, LIST_TERMS);
        term.whose |= fact->node_id ? sim_one(fact->node_id) : 0;
        if (entered && entered->delta->term > term.terms.max)
            term.terms = (concern_range){entered->delta->term, entered->delta->term};
        if (index) /* the second is never lower than the first */
            entry.indexes =
                (concern_range){entry.indexes.min ? entry.indexes.min : index, index};
    }
    /* With an index, Election Safety is about a membership entry, and not about a vote. */
    if (invariant != ELECTION_SAFETY || !entry.indexes.max)
        add(f, term);
    if (entry.indexes.max)
        add(f, entry);
    if (invariant == ELECTION_SAFETY)
        ask_request(f, f->d->facts[1], TOPIC(ENTRY));
    if (invariant == LOG_MATCHING) /* a wrong previous entry has the topic NO_COPY */
        ask_request(f, f->d->facts[1], TOPIC(ENTRY) | TOPIC(NO_COPY));
    if (invariant == ELECTION_SAFETY && !entry.indexes.max)
        ask_votes(f, &term);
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
    return sim_is_quorum(set, members->voters, members->outgoing, false);
}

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
        add(f, (concern){TOPIC(NO_CAMPAIGN), sim_one(id),
                         .since = entered > since ? entered : since});
        add(f, (concern){TOPIC(NO_BALLOT) | TOPIC(NO_VICTORY), sim_one(id), partners,
                         .since = since});
    }
}

/* Adds a concern of the present leadership. */
static void wait_in_office(finder *f, uint32_t topics, sim_id whose, uint64_t has,
                           uint64_t needs)
{
    const trace_event *elected = last_change(f, f->failure, f->leader, LIST_ROLES);
    add(f, (concern){topics, sim_one(whose), .indexes = {has + 1, needs},
                     .since = step_of(f, elected)});
}

static void wait_for_copy(finder *f, const trace_contacts *known, sim_id id)
{
    const uint64_t match = known->peers[id].match,
                   last = trace_model_node(f->model, id)->last.index;
    wait_in_office(f, TOPIC(NO_COPY) | TOPIC(ENTRY), id, match < last ? match : last, 0);
}

static void wait_for_quorum(finder *f, const trace_contacts *known, uint64_t index)
{
    const trace_node *leader = trace_model_node(f->model, f->leader);
    const sim_set partners = partners_of(f, f->leader);
    sim_set holders = sim_one(f->leader);
    for (sim_id id = 0; (id = sim_next(f->all, id));)
        holders |= known->peers[id].match >= index ? sim_one(id) : 0;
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
        add(f, (concern){TOPIC(NO_APPLY), sim_one(id), .indexes = {applied + 1, index}});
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
        wait_in_office(f, TOPIC(NO_APPEND), f->leader, 0, 0);
    index = index && index < leader->last.index ? index : leader->last.index;
    if (!sim_has(partners_of(f, f->leader), id))
        return;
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
        wait_for_entry(f, request->node_id, SIM_STATE_COMMIT, 0);
    else if (append && append < f->failure)
        wait_for_entry(f, request->node_id, SIM_STATE_COMMIT, append->as->append.index);
    else
        add(f, (concern){TOPIC(NO_APPEND), sim_one(request->node_id), .since = request->seq});
}

/* A run that ends in a circle of AppendEntries waits for the copy that would end it. */
static void wait_for_silence(finder *f)
{
    const trace_event *e = f->failure, *first[CIRCLE_EVENTS];
    while (e > f->t->events && e->kind != SIM_EVENT_DELIVER && e->kind != SIM_EVENT_COMMAND)
        e--;
    const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    if (m && m->rpc == TRACE_RPC_APPEND && circle_find_start(f->t, e, first))
        add(f, (concern){TOPIC(NO_COPY), sim_one(m->reply ? m->head.from : m->head.to),
                         .since = step_of(f, first[0])});
}

/* ---- expectations ---- */

/* The node's term comes from the first campaign in it, which may have been needless. */
static void ask_origin_of_term(finder *f, sim_id id)
{
    const uint64_t term = trace_model_node(f->model, id)->term;
    const trace_event *e = f->t->events;
    while (e < f->failure && !(e->delta->changed & SIM_STATE_TERM && e->delta->term == term))
        e++;
    if (e == f->failure || term < 2)
        return;
    add(f,
        (concern){TOPIC(DISRUPTION), sim_one(e->node_id) | sim_one(id), .terms = {term, term}});
    add(f, (concern){TOPIC(NO_HEARTBEAT), sim_one(e->node_id), .terms = {term - 1, term - 1}});
}

static bool was_deposed(const finder *f, sim_id id)
{
    const trace_event *e = last_change(f, f->failure, id, LIST_ROLES);
    return e && e->kind == SIM_EVENT_ROLE && e->as->role.from == SIM_LEADER;
}

/* `n1 leader`, `leader n1`, `leader`, `leader other than n1`, or `n2 follows n1`. */
static void ask_for_leader(finder *f, const trace_part *part, sim_id about)
{
    const sim_id named = (sim_id)(trace_node_of(f->t, part->wanted) + 1);
    const bool follows = trace_field_asked(part) == SIM_STATE_LEADER;
    const sim_id wanted = named || follows || *part->wanted ? named : about;
    if (follows && f->leader && (!wanted || wanted == f->leader)) {
        if (sim_has(partners_of(f, f->leader), about))
            wait_in_office(f, TOPIC(NO_HEARTBEAT) | TOPIC(TERM), about, 0, 0);
    } else if (wanted && was_deposed(f, wanted)) {
        ask_origin_of_term(f, wanted);
    } else {
        wait_for_leader(f, wanted ? sim_one(wanted) : f->all);
    }
}

static void ask_entry(finder *f, sim_id id, uint32_t field, uint64_t wanted, bool is_unwanted)
{
    const trace_node *n = trace_model_node(f->model, id);
    const bool is_log = field & (SIM_STATE_LAST | SIM_STATE_DURABLE);
    const uint64_t found = is_log ? n->last.index : n->commit;
    const uint32_t topic = is_log ? TOPIC(ENTRY) : TOPIC(COMMIT);
    if (is_unwanted || (wanted && wanted < found && field != SIM_STATE_APPLIED)) {
        add(f, (concern){topic, sim_one(id), .indexes = {found, found}});
        return;
    }
    if (is_log && wanted)
        add(f, (concern){topic, sim_one(id), .indexes = {wanted, wanted}});
    wait_for_entry(f, id, field, wanted);
}

static void ask_part(finder *f, const trace_part *part)
{
    const uint32_t field = trace_field_asked(part);
    const sim_id id = (sim_id)(trace_node_of(f->t, part->about) + 1);
    const bool is_unwanted = part->found == TRACE_FOUND_HOLDS; /* by `not` or `never` */
    uint64_t wanted = 0;
    sim_parse_u64(part->wanted, strlen(part->wanted), &wanted);
    if (part->wish == TRACE_WANTS_EQUAL) {
        for (sim_id each = 0; !is_unwanted && (each = sim_next(f->all, each));)
            wait_for_entry(f, each, field ? field : SIM_STATE_LAST, 0);
    } else if (!is_unwanted && (part->role == SIM_LEADER || field == SIM_STATE_LEADER)) {
        ask_for_leader(f, part, id);
    } else if (!id) {
        if (*part->about && part->found == TRACE_FOUND_PENDING)
            wait_for_answer(f, part->about);
    } else if (field & (SIM_STATE_ROLE | SIM_STATE_TERM | SIM_STATE_LEADER | SIM_STATE_VOTE)) {
        const uint64_t term = trace_model_node(f->model, id)->term;
        const uint32_t topic =
            field == SIM_STATE_VOTE ? TOPIC(VOTE) | TOPIC(UNSAVED) : TOPIC(TERM);
        add(f, (concern){topic, sim_one(id), .terms = {.min = term}}); /* it may have fallen */
        if (field != SIM_STATE_VOTE && wanted < term)
            ask_origin_of_term(f, id);
    } else if (field &
               (SIM_STATE_LAST | SIM_STATE_DURABLE | SIM_STATE_COMMIT | SIM_STATE_APPLIED)) {
        ask_entry(f, id, field, wanted, is_unwanted);
    }
}

static void ask_parts(finder *f, const trace_event *e)
{
    sim_arena arena = {0};
    trace_parts parts;
    trace_parts_of(f->t, e, &arena, &parts);
    for (uint32_t i = 0; i < parts.n; i++)
        ask_part(f, &parts.at[i]);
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
        ask_violation(&f);
    } else if (f.failure->kind == SIM_EVENT_EXPECT) {
        ask_parts(&f, f.failure);
    } else if (!trace_engine_failure(t)) {
        wait_for_silence(&f);
        if (command &&
            (trace_verb(command) == SIM_VERB_ELECT || trace_verb(command) == SIM_VERB_NEVER))
            ask_parts(&f, command);
    }
    trace_model_free(f.model);
    return f.list;
}
