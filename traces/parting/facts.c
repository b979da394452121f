/* facts.c - the value of a fact on one side, and what a message says about it (see
 * comparison.h). */
#include "sim/base/hash.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_states.h"
#include "traces/model/replies.h"
#include "traces/model/requests/request_records.h"
#include "traces/parting/comparison.h"

static const request_record *record_of(const parting_side *side, parting_fact fact)
{
    return request_record_of(side->model, side->requests.at[fact.request - 1]);
}

/* Its index is 0 if the side has none.  Its term is 0 if any term will do. */
static sim_entry_id entry_of(const parting_side *side, parting_fact fact)
{
    if (!fact.request)
        return (sim_entry_id){fact.index, 0};
    const request_entry *entry = record_of(side, fact)->entry;
    return entry ? entry->id : (sim_entry_id){0};
}

/* Whether the node has the fact's entry, and this one of its indexes has reached it. */
static bool has_reached(const parting_side *side, parting_fact fact, uint64_t index)
{
    const sim_entry_id entry = entry_of(side, fact);
    return entry.index && index >= entry.index &&
           (!entry.term || trace_has_entry(side->model, fact.node, entry));
}

static uint64_t answer_before(const parting_side *side, parting_fact fact, uint64_t limit)
{
    const trace_event *outcome = record_of(side, fact)->outcome;
    if (!outcome || outcome->seq >= limit)
        return 0;
    return sim_hash_mix(sim_hash_string(trace_answer_words(outcome)),
                        outcome->as->request.status);
}

uint64_t parting_value(const parting_side *side, parting_fact fact, uint64_t limit)
{
    if (fact.kind == PARTING_ANSWER)
        return answer_before(side, fact, limit);
    const trace_node node = trace_node_after(side->model, fact.node, limit - 1);
    switch (fact.kind) {
    case PARTING_ROLE:
        return node.crashed ? SIM_ROLE_COUNT : node.role_id;
    case PARTING_TERM:
        return node.term;
    case PARTING_VOTE:
        return sim_hash_string(node.vote);
    case PARTING_LEADER:
        return sim_hash_string(node.leader);
    case PARTING_MEMBERS:
        return sim_hash_string(node.config);
    case PARTING_SNAPSHOT:
        return node.snapshot.index > 0;
    case PARTING_HAS:
        return has_reached(side, fact, node.last.index);
    case PARTING_COMMITS:
        return has_reached(side, fact, node.commit);
    case PARTING_APPLIES:
        return has_reached(side, fact, node.applied);
    case PARTING_NO_FACT:
    case PARTING_ANSWER:
        break;
    }
    return 0;
}

/* ---- messages ---- */

enum { CARRIES_ENTRY = 1, CONFIRMS_ENTRY = 2, COMMITS_ENTRY = 4 };

static unsigned news_in(const parting_side *side, const trace_event *e, parting_fact fact)
{
    const trace_envelope *m = trace_envelope_of(e);
    const uint64_t index = entry_of(side, fact).index;
    if (!index || !trace_is_replication(m) || m->answer == TRACE_NO)
        return 0;
    if (m->reply) {
        uint64_t confirmed = 0;
        const bool is_known = trace_model_acknowledged(side->model, e, &confirmed);
        return is_known && confirmed >= index ? CONFIRMS_ENTRY : 0;
    }
    const trace_fields f = trace_fields_of(m);
    if (m->rpc == TRACE_RPC_SNAPSHOT)
        return f.last.index >= index ? CARRIES_ENTRY : 0;
    unsigned news = 0;
    if (f.has_range && f.prev.index < index && index <= f.end)
        news |= CARRIES_ENTRY;
    const bool needs_commit = fact.kind != PARTING_HAS && fact.node == m->head.to;
    if (needs_commit && f.commit >= index)
        news |= COMMITS_ENTRY;
    return news;
}

/* Some libraries answer a snapshot as they answer entries. */
static bool is_same_kind(const trace_envelope *a, const trace_envelope *b)
{
    return trace_same_type(a, b) ||
           (a->reply && b->reply && trace_is_replication(a) && trace_is_replication(b));
}

bool parting_is_alike(const parting_side *a, const trace_event *of_a, const parting_side *b,
                      const trace_event *of_b, parting_fact fact)
{
    const trace_envelope *x = trace_envelope_of(of_a);
    const trace_envelope *y = trace_envelope_of(of_b);
    if (x->head.from != y->head.from || x->head.to != y->head.to || !is_same_kind(x, y) ||
        (x->answer == TRACE_NO) != (y->answer == TRACE_NO))
        return false;
    return !(news_in(a, of_a, fact) & ~news_in(b, of_b, fact));
}
