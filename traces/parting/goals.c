/* goals.c - translates the failed line into a fact that has two values, or into a message that
 * only one side has sent (see comparison.h).
 *
 *     expect n2 commit 3       whether n2 commits the entry of some request, or else index 3
 *     deliver n1 -> n2         the message that the built-in Raft has delivered there */
#include "sim/base/compare.h"
#include "traces/model/node_states.h"
#include "traces/model/typed_words.h"
#include "traces/parting/comparison.h"
#include "traces/text/library_text.h"

enum { FACTS_MAX = 16 };

typedef struct goal {
    parting_comparison *c;
    const trace *t;          /* the library's */
    const trace_event *line; /* the failed expectation or command, or its request's refusal */
    parting_limits limits;
} goal;

/* ---- what both sides share ---- */

/* A selector such as `leader` can mean another node on each side.  Then no node's fact can be
 * compared. */
static bool has_same_commands(const parting_comparison *c, uint32_t n)
{
    const event_list *core = &c->sides[PARTING_CORE].commands;
    const event_list *library = &c->sides[PARTING_LIBRARY].commands;
    if (core->n < n)
        return false;
    for (uint32_t i = 0; i < n; i++) {
        const char *on = trace_command_on(library->at[i]);
        if (!trace_texts_are_equal(core->at[i], library->at[i]) ||
            (*on && !sim_equals(on, trace_command_on(core->at[i]))))
            return false;
    }
    return true;
}

static size_t count_shared_requests(const parting_comparison *c)
{
    const parting_side *core = &c->sides[PARTING_CORE];
    const parting_side *library = &c->sides[PARTING_LIBRARY];
    size_t n = 0;
    for (; n < sim_min(core->requests.n, library->requests.n); n++) {
        const trace_event *a = core->requests.at[n];
        const trace_event *b = library->requests.at[n];
        if (core->phase[a->seq] != library->phase[b->seq] ||
            !sim_equals(a->as->request.command, b->as->request.command))
            break;
    }
    return n;
}

/* ---- facts ---- */

/* As in parting_fact: the latest request of that name, or 0. */
static size_t request_named(const goal *g, const char *name)
{
    const event_list *requests = &g->c->sides[PARTING_LIBRARY].requests;
    for (size_t n = requests->n; n > 0; n--)
        if (*name && sim_equals(requests->at[n - 1]->as->request.name, name))
            return n <= g->c->requests_n ? n : 0;
    return 0;
}

/* Each of these returns the fact if it has two values, and else one without a kind. */
static parting_fact try_nodes(const goal *g, parting_fact fact, sim_set nodes)
{
    for (fact.node = 0; (fact.node = sim_next(nodes, fact.node));)
        if (parting_differs(g->c, fact, g->limits))
            return fact;
    return (parting_fact){0};
}

static uint64_t index_of(const goal *g, int side, parting_fact_kind kind, sim_id id)
{
    const trace_node node =
        trace_node_after(g->c->sides[side].model, id, g->limits.of[side] - 1);
    if (kind == PARTING_HAS)
        return node.last.index;
    return kind == PARTING_COMMITS ? node.commit : node.applied;
}

static parting_fact try_entries(const goal *g, parting_fact_kind kind, sim_set nodes)
{
    for (size_t request = 1; request <= g->c->requests_n; request++) {
        const parting_fact fact = try_nodes(g, (parting_fact){kind, .request = request}, nodes);
        if (fact.kind)
            return fact;
    }
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        const uint64_t core = index_of(g, PARTING_CORE, kind, id);
        const uint64_t library = index_of(g, PARTING_LIBRARY, kind, id);
        if (core != library)
            return (parting_fact){kind, id, .index = sim_min(core, library) + 1};
    }
    return (parting_fact){0};
}

static parting_fact try_request(const goal *g, parting_fact_kind kind, const char *name,
                                sim_set nodes)
{
    const parting_fact fact = {kind, .request = request_named(g, name)};
    if (!fact.request)
        return (parting_fact){0};
    if (kind != PARTING_ANSWER)
        return try_nodes(g, fact, nodes);
    return parting_differs(g->c, fact, g->limits) ? fact : (parting_fact){0};
}

/* The fact behind each condition on a node.  The others have none. */
static const parting_fact_kind facts[TRACE_SUBJECT_COUNT] = {
    [TRACE_SUBJECT_FOLLOWER] = PARTING_ROLE,     [TRACE_SUBJECT_PRE_CANDIDATE] = PARTING_ROLE,
    [TRACE_SUBJECT_CANDIDATE] = PARTING_ROLE,    [TRACE_SUBJECT_LEADER] = PARTING_ROLE,
    [TRACE_SUBJECT_LEARNER] = PARTING_ROLE,      [TRACE_SUBJECT_TERM] = PARTING_TERM,
    [TRACE_SUBJECT_VOTE] = PARTING_VOTE,         [TRACE_SUBJECT_FOLLOWS] = PARTING_LEADER,
    [TRACE_SUBJECT_CONFIG] = PARTING_MEMBERS,    [TRACE_SUBJECT_LEARNERS] = PARTING_MEMBERS,
    [TRACE_SUBJECT_SNAPSHOT] = PARTING_SNAPSHOT, [TRACE_SUBJECT_LAST] = PARTING_HAS,
    [TRACE_SUBJECT_LOG] = PARTING_HAS,           [TRACE_SUBJECT_LOGS] = PARTING_HAS,
    [TRACE_SUBJECT_DURABLE] = PARTING_HAS,       [TRACE_SUBJECT_COMMIT] = PARTING_COMMITS,
    [TRACE_SUBJECT_APPLIED] = PARTING_APPLIES,   [TRACE_SUBJECT_STATE] = PARTING_APPLIES,
};

static parting_fact fact_of(const goal *g, const trace_part *part)
{
    const sim_set all = sim_first_nodes(g->t->header.nodes_n);
    const sim_set about = word_as_node(g->t, part->about);
    if (part->subject == TRACE_SUBJECT_PENDING)
        return try_request(g, PARTING_ANSWER, part->about, 0);
    if (part->subject == TRACE_SUBJECT_COMMITTED)
        return try_request(g, PARTING_COMMITS, part->about, all);
    if (part->subject == TRACE_SUBJECT_HAS)
        return try_request(g, PARTING_HAS, part->wanted, about);

    const parting_fact_kind kind = facts[part->subject];
    const sim_set nodes = about && part->wish != TRACE_WANTS_EQUAL ? about : all;
    if (kind == PARTING_HAS || kind == PARTING_COMMITS || kind == PARTING_APPLIES)
        return try_entries(g, kind, nodes);
    if (!kind)
        return (parting_fact){0};
    const parting_fact own = try_nodes(g, (parting_fact){.kind = kind}, nodes);
    if (own.kind || kind != PARTING_TERM)
        return own;
    /* It may compare two nodes, as in `n1.term == n3.term`. */
    return try_nodes(g, (parting_fact){.kind = kind}, trace_expectation_nodes(g->t, g->line));
}

/* ---- messages ---- */

/* The side's latest send that fits the words `[A -> B] [TYPE]`, or NULL. */
static const trace_event *find_send(const goal *g, int side, words word)
{
    const trace *t = g->c->sides[side].t;
    sim_set from = 0;
    sim_set to = 0;
    if (word_is(word[1], "->")) {
        from = word_as_node(t, word[0]);
        to = word_as_node(t, word[2]);
        word += 3;
    }
    const bool has_type = **word >= 'A' && **word <= 'Z';
    if (!has_type && !(from && to))
        return NULL;
    for (uint64_t seq = g->limits.of[side] - 1; seq > 0; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->kind != SIM_EVENT_SEND)
            continue;
        const trace_envelope *m = trace_envelope_of(e);
        if ((!from || sim_has(from, m->head.from)) && (!to || sim_has(to, m->head.to)) &&
            (!has_type || sim_equals(m->type, *word)))
            return e;
    }
    return NULL;
}

/* For `[no|not] sent|message …` as the only condition. */
static parting_step follow_message(const goal *g, sim_arena *arena)
{
    words word = words_of(arena, g->line->as->expect.condition);
    for (words any = word; **any; any++)
        if (word_is(*any, "and or"))
            return (parting_step){0};
    const bool is_unwanted = word_is(*word, "no not");
    word += is_unwanted;
    if (!word_is(*word, "sent message"))
        return (parting_step){0};
    const int side = is_unwanted ? PARTING_LIBRARY : PARTING_CORE;
    const trace_event *send = find_send(g, side, word + 1);
    return send ? parting_why_missing(g->c, side, send, (parting_fact){0}, g->limits)
                : (parting_step){0};
}

/* For a command that has found no message to act on. */
static parting_step follow_command(const goal *g)
{
    const parting_side *core = &g->c->sides[PARTING_CORE];
    const uint32_t phase = g->c->sides[PARTING_LIBRARY].phase[g->line->seq];
    const trace_event *command = core->commands.at[phase - 1];
    const bool has_effect = command->seq + 1 < g->limits.of[PARTING_CORE];
    if (!has_effect || !sim_event_is_message(command[1].kind) ||
        command[1].kind == SIM_EVENT_SEND || g->line->seq < g->t->events_n)
        return (parting_step){0};
    return parting_why_missing(g->c, PARTING_CORE, trace_send_of(core->t, &command[1]),
                               (parting_fact){0}, g->limits);
}

/* ---- the failed line ---- */

static parting_step follow_refusal(const goal *g)
{
    const event_list *requests = &g->c->sides[PARTING_LIBRARY].requests;
    const parting_fact fact = {PARTING_ANSWER, .request = events_up_to(requests, g->line)};
    if (fact.request > g->c->requests_n || !parting_differs(g->c, fact, g->limits))
        return (parting_step){0};
    return parting_why_differs(g->c, fact, g->limits);
}

/* NULL if the run has gone on from that line, as it does from one that has had no effect. */
static const trace_event *find_failed_line(const trace *t)
{
    const uint64_t seq = t->first_failure ? t->first_failure : trace_failing_step(t);
    if (seq)
        return &t->events[seq - 1];
    const trace_event *command = trace_last_command(t);
    return command && trace_failure_at_line(t, command->line) ? command : NULL;
}

static parting_step follow_line(const goal *g, sim_arena *arena)
{
    if (g->line->kind == SIM_EVENT_RESPONSE)
        return follow_refusal(g);
    if (g->line->kind == SIM_EVENT_COMMAND && trace_verb(g->line) != SIM_VERB_ELECT)
        return follow_command(g);
    trace_parts parts;
    trace_parts_of(g->t, g->line, arena, &parts);
    for (uint32_t i = 0; i < parts.n; i++) {
        const parting_fact fact = fact_of(g, &parts.at[i]);
        if (fact.kind)
            return parting_why_differs(g->c, fact, g->limits);
    }
    return g->line->kind == SIM_EVENT_EXPECT ? follow_message(g, arena) : (parting_step){0};
}

parting_step parting_find(parting_comparison *c)
{
    const parting_side *library = &c->sides[PARTING_LIBRARY];
    const trace *t = library->t;
    const trace_event *line = find_failed_line(t);
    if (!line || line->kind == SIM_EVENT_VIOLATION ||
        !has_same_commands(c, library->phase[line->seq]))
        return (parting_step){0};
    c->requests_n = count_shared_requests(c);
    c->facts_left = FACTS_MAX;
    goal g = {.c = c, .t = t, .line = line};
    g.limits.of[PARTING_CORE] =
        parting_end_of(&c->sides[PARTING_CORE], library->phase[line->seq]);
    g.limits.of[PARTING_LIBRARY] =
        line->kind == SIM_EVENT_COMMAND ? t->events_n + 1 : line->seq + 1;
    sim_arena arena = {0};
    const parting_step step = follow_line(&g, &arena);
    sim_arena_free(&arena);
    return step;
}
