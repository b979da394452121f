/* deeds.c - says what a node has done in a step, in words that two engines can share.
 *
 * Two engines can number their entries and terms differently, and give different reasons.  So a
 * deed has a key without these, by which it is compared:
 *
 *     words "refuses it, because it is in a later term"      key "refuses it" */
#include "traces/model/message_fields.h"
#include "traces/model/node_states.h"
#include "traces/model/phrases.h"
#include "traces/parting/comparison.h"

#include <inttypes.h>
#include <stdarg.h>

enum { QUOTED_BYTES_MAX = 100 };

typedef struct reader {
    const parting_step *step;
    const trace *t;
    const trace_event *input;
    sim_arena *arena;
    parting_deeds deeds;
} reader;

[[gnu::format(printf, 2, 3)]] static const char *format(sim_arena *arena, const char *form, ...)
{
    sim_text text = {0};
    va_list args;
    va_start(args, form);
    sim_text_vformat(&text, form, args);
    va_end(args);
    return sim_arena_keep(arena, &text);
}

static const char *article_of(const char *word)
{
    return strchr("AEIOUaeiou", *word) ? "an" : "a";
}

const char *parting_message_name(const trace_event *e, sim_arena *arena)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (trace_is_empty_append(m))
        return "heartbeat";
    if (!m->reply || m->answer == TRACE_UNSAID || m->rpc == TRACE_RPC_SNAPSHOT)
        return m->type;
    return format(arena, "%s %s", m->answer == TRACE_NO ? "refusing" : "accepting", m->type);
}

/* Merges it with a deed of the same key, and then the later numbers stand. */
static void add(reader *r, const trace_event *e, parting_deed deed)
{
    deed.event = e;
    deed.key = deed.key ? deed.key : deed.words;
    deed.is_on_way = e == r->step->effect;
    for (parting_deed *same = r->deeds.at; same < r->deeds.at + r->deeds.n; same++) {
        if (sim_equals(same->key, deed.key)) {
            same->words = deed.words;
            same->nodes |= deed.nodes;
            same->is_on_way |= deed.is_on_way;
            return;
        }
    }
    if (r->deeds.n < PARTING_DEEDS_MAX)
        r->deeds.at[r->deeds.n++] = deed;
    else
        r->deeds.is_incomplete = true;
}

/* ---- messages ---- */

static bool answers_input(const reader *r, const trace_envelope *m)
{
    if (r->input->kind != SIM_EVENT_DELIVER || !m->reply)
        return false;
    const trace_envelope *asked = trace_envelope_of(r->input);
    if (asked->reply || asked->head.from != m->head.to)
        return false;
    if (asked->rpc == TRACE_RPC_SNAPSHOT) /* some libraries answer it as they answer entries */
        return trace_is_replication(m);
    return asked->rpc && asked->rpc == m->rpc && m->answer != TRACE_UNSAID;
}

static void add_reply(reader *r, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    const char *yes = m->rpc == TRACE_RPC_APPEND ? "accepts it" : "grants it";
    const char *key = m->answer == TRACE_NO ? "refuses it" : yes;
    if (trace_envelope_of(r->input)->rpc == TRACE_RPC_SNAPSHOT) /* `done no` is no refusal */
        key = "replies";
    const char *why = e->as->message.why;
    add(r, e,
        (parting_deed){.key = key,
                       .words = why && *why ? format(r->arena, "%s, because %.*s", key,
                                                     SIM_SHORTENED(why, QUOTED_BYTES_MAX))
                                            : key,
                       .omission = "does not reply",
                       .is_reply = true});
}

static void add_send(reader *r, const trace_event *e)
{
    const trace_envelope *m = trace_envelope_of(e);
    r->deeds.sends = true;
    if (answers_input(r, m)) {
        add_reply(r, e);
        return;
    }
    const char *name = parting_message_name(e, r->arena);
    const trace_fields f = trace_fields_of(m);
    const parting_fact_kind fact = r->step->fact.kind;
    if (f.has_commit && !m->reply && (fact == PARTING_COMMITS || fact == PARTING_APPLIES))
        name = format(r->arena, "%s with commit index %" PRIu64, name, f.commit);
    add(r, e,
        (parting_deed){.words = format(r->arena, "sends %s %s to", article_of(name), name),
                       .omission = format(r->arena, "sends no %s to", name),
                       .nodes = sim_one(m->head.to)});
}

/* ---- the node's state ---- */

static const char *const role_words[] = {[SIM_FOLLOWER] = "a follower",
                                         [SIM_PRE_CANDIDATE] = "a pre-candidate",
                                         [SIM_CANDIDATE] = "a candidate",
                                         [SIM_LEADER] = "the leader",
                                         [SIM_LEARNER] = "a learner"};

static void add_role(reader *r, const trace_event *e)
{
    const char *role = role_words[e->as->role.to];
    /* Only the role of an input's node is known to have been the same on both sides. */
    const char *omission = r->input->node_id
                               ? format(r->arena, "stays %s", role_words[e->as->role.from])
                               : format(r->arena, "does not become %s", role);
    add(r, e,
        (parting_deed){.words = format(r->arena, "becomes %s", role), .omission = omission});
}

/* The number counts only if the fact is about it.  Otherwise it may have differed all along. */
static void add_number(reader *r, const trace_event *e, parting_fact_kind about,
                       const char *phrase, uint64_t number, const char *omission)
{
    const char *words = format(r->arena, "%s %" PRIu64, phrase, number);
    const bool counts = r->step->fact.kind == about && !r->step->fact.request;
    add(r, e,
        (parting_deed){.key = counts ? words : phrase, .words = words, .omission = omission});
}

static void add_answer(reader *r, const trace_event *e)
{
    const char *name = trace_or_empty(e->as->request.name);
    const char *request = *name ? format(r->arena, "'%s'", name) : "a client";
    const char *status = sim_status_name(e->as->request.status);
    const char *answer = trace_answer_words(e);
    const char *words = format(r->arena, "answers %s with %s", request, status);
    if (*answer && !sim_equals(answer, status))
        words = format(r->arena, "%s \"%.*s\"", words, SIM_SHORTENED(answer, QUOTED_BYTES_MAX));
    add(r, e,
        (parting_deed){.words = words,
                       .omission = format(r->arena, "does not answer %s", request)});
}

static void add_restart(reader *r, const trace_event *e)
{
    const sim_state *now = e->delta;
    const parting_fact_kind fact = r->step->fact.kind;
    const char *words = NULL;
    if (fact == PARTING_COMMITS || fact == PARTING_APPLIES)
        words = format(r->arena, "starts with commit index %" PRIu64, now->commit);
    else if (fact == PARTING_HAS)
        words = format(r->arena, "starts with a log up to index %" PRIu64, now->last.index);
    else if (fact == PARTING_TERM)
        words = format(r->arena, "starts in term %" PRIu64, now->term);
    else if (fact == PARTING_VOTE && now->vote)
        words = format(r->arena, "starts with a vote for %s", r->t->names[now->vote]);
    else if (fact == PARTING_VOTE)
        words = "starts without a vote";
    else if (fact == PARTING_ROLE)
        words = format(r->arena, "starts as %s", role_words[now->role]);
    else if (fact == PARTING_MEMBERS && now->config_text)
        words = format(r->arena, "starts with the members %s", now->config_text);
    if (words)
        add(r, e, (parting_deed){.words = words});
}

static void add_ignoring(reader *r, const trace_event *e, const char *why)
{
    if (!why)
        return;
    add(r, e,
        (parting_deed){.key = "ignores it",
                       .words = format(r->arena, "ignores it (%.*s)",
                                       SIM_SHORTENED(why, QUOTED_BYTES_MAX)),
                       .omission = "does not ignore it"});
}

/* Many steps change whom a node follows, so that is told only if the failed condition asks. */
static void add_leader(reader *r, const trace_event *e)
{
    if (r->step->fact.kind != PARTING_LEADER || !(e->delta->changed & SIM_STATE_LEADER))
        return;
    if (!e->delta->leader) {
        add(r, e,
            (parting_deed){.words = "forgets its leader", .omission = "forgets no leader"});
        return;
    }
    const char *leader = r->t->names[e->delta->leader];
    add(r, e,
        (parting_deed){.words = format(r->arena, "takes %s as its leader", leader),
                       .omission = format(r->arena, "does not take %s as its leader", leader)});
}

static void add_change(reader *r, const trace_event *e)
{
    const sim_event_data *as = e->as;
    if (e->kind == SIM_EVENT_ROLE) {
        add_role(r, e);
    } else if (e->kind == SIM_EVENT_TERM) {
        add_number(r, e, PARTING_TERM, "enters term", as->term.to, "stays in its term");
    } else if (e->kind == SIM_EVENT_VOTE && as->vote.candidate) {
        const char *name = r->t->names[as->vote.candidate];
        add(r, e,
            (parting_deed){.words = format(r->arena, "votes for %s", name),
                           .omission = format(r->arena, "does not vote for %s", name)});
    } else if (e->kind == SIM_EVENT_APPEND) {
        add_number(r, e, PARTING_HAS, "appends up to index",
                   as->append.index + as->append.n - 1, "appends nothing");
    } else if (e->kind == SIM_EVENT_TRUNCATE) {
        add_number(r, e, PARTING_HAS, "removes its entries from index", as->truncate.index,
                   "removes nothing");
    } else if (e->kind == SIM_EVENT_COMMIT) {
        add_number(r, e, PARTING_COMMITS, "commits up to index", as->range.to,
                   "commits nothing");
    } else if (e->kind == SIM_EVENT_APPLY && r->step->fact.kind == PARTING_APPLIES) {
        add_number(r, e, PARTING_APPLIES, "applies up to index", as->apply.to,
                   "applies nothing");
    } else if (e->kind == SIM_EVENT_CONFIG) {
        add(r, e,
            (parting_deed){.words = format(r->arena, "adopts the members %s", as->config.text),
                           .omission = "keeps its members"});
    } else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN) {
        add(r, e, (parting_deed){.words = "takes a snapshot", .omission = "takes no snapshot"});
    } else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED) {
        add(r, e,
            (parting_deed){.words = "installs a snapshot", .omission = "installs no snapshot"});
    }
}

/* Unless the fact is about an entry, two calls count as the same whatever entries and commit
 * index they bring.  So what they do to the log cannot be compared. */
static bool follows_from_load(const reader *r, const trace_event *e)
{
    const parting_fact_kind fact = r->step->fact.kind;
    return (e->kind == SIM_EVENT_APPEND || e->kind == SIM_EVENT_TRUNCATE ||
            e->kind == SIM_EVENT_COMMIT) &&
           r->input->kind == SIM_EVENT_DELIVER && !trace_envelope_of(r->input)->reply &&
           fact != PARTING_HAS && fact != PARTING_COMMITS && fact != PARTING_APPLIES;
}

static void add_event(reader *r, const trace_event *e)
{
    if (e->kind == SIM_EVENT_SEND)
        add_send(r, e);
    else if (e->kind == SIM_EVENT_RESPONSE)
        add_answer(r, e);
    else if (e->kind == SIM_EVENT_RESTART)
        add_restart(r, e);
    else if (e->kind == SIM_EVENT_DELIVER)
        add_ignoring(r, e, e->as->message.ignored);
    else if (e->kind == SIM_EVENT_TIMER)
        add_ignoring(r, e, e->as->timer.ignored);
    else if (!follows_from_load(r, e))
        add_change(r, e);
    add_leader(r, e);
}

/* The timers are inputs themselves, so they are not among the command's effects. */
static void add_timers(reader *r)
{
    const trace_event *end = r->t->events + r->t->events_n;
    for (const trace_event *e = r->input + 1; e < end && e->kind != SIM_EVENT_COMMAND; e++) {
        if (e->kind != SIM_EVENT_TIMER || e->cause != r->input->seq)
            continue;
        const char *timer = sim_timer_name(e->as->timer.timer);
        add(r, e,
            (parting_deed){
                .words = format(r->arena, "needs %s %s timeout at", article_of(timer), timer),
                .omission = format(r->arena, "needs no %s timeout at", timer),
                .nodes = sim_one(e->node_id)});
    }
}

parting_deeds parting_deeds_of(const parting_comparison *c, const parting_step *step, int side,
                               sim_arena *arena)
{
    const parting_side *own = &c->sides[side];
    reader r = {.step = step, .t = own->t, .input = step->inputs[side], .arena = arena};
    if (step->effect->kind == SIM_EVENT_TIMER && r.input->kind == SIM_EVENT_COMMAND) {
        add_timers(&r);
        return r.deeds;
    }
    /* A command can act on several nodes. */
    const sim_id node = r.input->node_id ? r.input->node_id : step->effect->node_id;
    for (const trace_event *e = r.input; e; e = parting_next(own, e))
        if (e->node_id == node)
            add_event(&r, e);
    return r.deeds;
}
