/* reactions.c - the rules of `ignore` and `refuse` (see sim/reactions.h). */
#include "sim/reactions.h"
#include "sim/base/compare.h"
#include "sim/base/fold.h"
#include "sim/base/word_matching.h"
#include "sim/node/node.h"

#include <stdio.h>

struct sim_reaction_rule {
    sim_reaction given;
    const sim_content *content; /* or NULL */
    void *content_self;
    sim_set links[SIM_NODES_MAX + 1]; /* [from] has to; a release removes them */
    uint64_t command;                 /* its event, or 0 */
    uint32_t line;                    /* of that command */
    bool has_caught;
    struct sim_reaction_rule *next;
};
typedef struct sim_reaction_rule rule;

/* ---- beginning and ending ---------------------------------------------------------------- */

/* 1 + the type, or 0. */
static uint32_t reply_type_of(const sim_engine *engine, uint32_t request)
{
    const sim_message_kind kind = sim_message_kind_of(engine, request);
    if (!sim_is_request(kind, SIM_RPC_PRE_VOTE) && !sim_is_request(kind, SIM_RPC_VOTE) &&
        !sim_is_request(kind, SIM_RPC_APPEND))
        return 0;
    for (uint32_t type = 0; type < engine->type_count; type++)
        if (sim_is_reply(sim_message_kind_of(engine, type), kind.rpc) &&
            !sim_message_alias(engine, type))
            return type + 1;
    return 0;
}

bool sim_can_be_refused(const sim_engine *engine, uint32_t type)
{
    return reply_type_of(engine, type) != 0;
}

void sim_reactions_add(sim *t, const sim_reaction *reaction)
{
    rule **end = &t->network.reactions;
    while (*end)
        end = &(*end)->next;
    rule *r = *end = sim_pool_alloc(t->pool, sizeof *r);
    *r = (rule){.given = *reaction,
                .content = t->network.content,
                .content_self = t->network.content_self,
                .command = t->command,
                .line = t->line};
    r->given.reason = sim_arena_text(&t->arena, reaction->reason, strlen(reaction->reason));
    for (sim_id id = 0; (id = sim_next(reaction->from, id));)
        r->links[id] |= reaction->to & ~sim_one(id);
    for (sim_id id = 0; reaction->both && (id = sim_next(reaction->to, id));)
        r->links[id] |= reaction->from & ~sim_one(id);
}

/* As with holds, a release also ends narrower rules. */
static bool is_named_by(const sim *t, const rule *r, const sim_filter *f)
{
    const sim_content *content = t->network.content;
    if (f->id)
        return f->id == r->given.id;
    if (!f->type)
        return true;
    if (!r->given.type || !sim_message_selects(t->engine, f->type - 1, r->given.type - 1))
        return false;
    return !content || (r->content && strcmp(content->text, r->content->text) == 0);
}

bool sim_reactions_end(sim *t, const sim_filter *f)
{
    const sim_set all = sim_first_nodes(t->nodes);
    const sim_set to = f->to ? sim_one(f->to) : all;
    bool has_ended = false;
    for (rule *r = t->network.reactions; r; r = r->next) {
        if (!is_named_by(t, r, f))
            continue;
        for (sim_id from = 0; (from = sim_next(f->from ? sim_one(f->from) : all, from));) {
            has_ended |= (r->links[from] & to) != 0;
            r->links[from] &= ~to;
        }
    }
    return has_ended;
}

/* ---- catching ---------------------------------------------------------------------------- */

static bool matches(const sim *t, const rule *r, const sim_in_flight *f)
{
    const sim_message *m = f->message;
    return sim_has(r->links[m->from], m->to) && (!r->given.id || r->given.id == f->id) &&
           (!r->given.type || sim_message_selects(t->engine, r->given.type - 1, m->type)) &&
           (!r->content || r->content->matches(r->content_self, r->content, m));
}

static rule *rule_for(const sim *t, uint32_t slot)
{
    rule *r = t->network.reactions;
    while (r && !matches(t, r, &t->network.slots[slot]))
        r = r->next;
    return r;
}

bool sim_reactions_would_catch(const sim *t, uint32_t slot)
{
    return rule_for(t, slot) != NULL;
}

enum { REFUSAL_FIELDS_MAX = 4 }; /* the term, and the three that echo_field() knows */

typedef struct refusal {
    const sim_message_type *type;
    sim_forged_field fields[REFUSAL_FIELDS_MAX];
    char values[REFUSAL_FIELDS_MAX][sizeof "18446744073709551615"];
    uint32_t n;
} refusal;

static void add_number(refusal *r, const char *name, uint64_t number)
{
    (void)snprintf(r->values[r->n], sizeof *r->values, "%" PRIu64, number);
    r->fields[r->n] = (sim_forged_field){name, r->values[r->n]};
    r->n++;
}

/* By these fields, the sender finds the request that a reply belongs to. */
static void echo_field(void *self, const sim_field *f)
{
    refusal *r = self;
    if (!sim_has_word("prev round question", f->name, strlen(f->name)))
        return;
    for (const sim_message_value *v = r->type->values; v->name; v++)
        if (v->kind == SIM_VALUE_NUMBER && strcmp(v->name, f->name) == 0)
            add_number(r, v->name, f->kind == SIM_FIELD_POINT ? f->point.index : f->number);
}

/* The higher of both nodes' terms, because the sender would take a lower one for a late reply.
 * A pre-vote may carry a term that its sender has not entered (thesis 9.6). */
static uint64_t term_of_refusal(const sim *t, const sim_message *request)
{
    uint64_t senders = request->term;
    if (sim_message_kind_of(t->engine, request->type).rpc == SIM_RPC_PRE_VOTE)
        senders = sim_min(senders, sim_node_at(t, request->from)->view.term);
    return sim_max(senders, sim_node_at(t, request->to)->view.term);
}

/* Its other fields are zero, so `granted` and `ok` are no. */
static void refuse(sim *t, const rule *r, const sim_message *request, uint64_t cause)
{
    const uint32_t type = reply_type_of(t->engine, request->type) - 1;
    refusal no = {.type = &t->engine->types[type]};
    add_number(&no, "term", term_of_refusal(t, request));
    sim_message_describe(t->engine, request, echo_field, &no);
    char mistake[128];
    sim_message *m =
        sim_message_forge(t->engine, t->pool, &t->arena, t->names, request->to, request->from,
                          type, no.fields, no.n, mistake, sizeof mistake);
    if (m) /* else the term is beyond all that a script may forge */
        sim_send_forged(t, m, cause, SIM_SCRIPTED_REFUSE, r->given.reason);
}

bool sim_reactions_catch(sim *t, uint32_t slot)
{
    rule *r = rule_for(t, slot);
    if (!r)
        return false;
    r->has_caught = true;
    const sim_in_flight f = sim_network_take(&t->network, slot);
    if (t->carrier)
        t->carrier->remove(t, slot, 0);
    sim_event event;
    sim_event_begin(&event, SIM_EVENT_DELIVER, f.message->to, f.event_seq);
    event.as.message.id = f.id;
    event.as.message.message = f.message;
    event.as.message.ignored = r->given.reason;
    event.as.message.scripted = r->given.what;
    event.as.message.rule = r->command;
    const uint64_t seq = sim_emit(t, &event);
    if (r->given.what == SIM_SCRIPTED_REFUSE && !t->violation.invariant)
        refuse(t, r, f.message, seq);
    sim_message_free(t->pool, f.message);
    return true;
}

/* ---- questions --------------------------------------------------------------------------- */

uint64_t sim_reactions_n(const sim *t)
{
    uint64_t n = 0;
    for (const rule *r = t->network.reactions; r; r = r->next)
        n++;
    return n;
}

bool sim_reaction_has_caught(const sim *t, uint64_t number)
{
    const rule *r = t->network.reactions;
    while (r && --number)
        r = r->next;
    return r && r->has_caught;
}

bool sim_reactions_watch_link(const sim *t, sim_id from, sim_id to)
{
    for (const rule *r = t->network.reactions; r; r = r->next)
        if (sim_has(r->links[from], to))
            return true;
    return false;
}

bool sim_reactions_catch_all(const sim *t, sim_id from, sim_id to)
{
    for (const rule *r = t->network.reactions; r; r = r->next)
        if (sim_has(r->links[from], to) && !r->given.type && !r->given.id)
            return true;
    return false;
}

uint32_t sim_refusal_line(const sim *t, sim_id a, sim_id b)
{
    for (const rule *r = t->network.reactions; r; r = r->next) {
        const bool refuses_appends =
            r->given.what == SIM_SCRIPTED_REFUSE && r->given.type &&
            sim_message_kind_of(t->engine, r->given.type - 1).rpc == SIM_RPC_APPEND;
        if (refuses_appends && r->has_caught &&
            (sim_has(r->links[a], b) || sim_has(r->links[b], a)))
            return r->line;
    }
    return 0;
}

uint64_t sim_reactions_fingerprint(const sim *t)
{
    uint64_t hash = 0;
    for (const rule *r = t->network.reactions; r; r = r->next) {
        SIM_FOLD(&hash, r->given.what, r->given.type, r->given.id, r->has_caught,
                 sim_text_value(r->content ? r->content->text : NULL));
        sim_fold(&hash, r->links + 1, t->nodes);
    }
    return hash;
}
