/* message_fields.c - reads the fields that engines have in common, such as `prev`, `entries`
 * and `match` (see message_fields.h).  A trace has them by name, among the message's "own"
 * fields, which are those that its engine declares. */
#include "traces/model/message_fields.h"
#include "traces/model/message_claims.h"
#include "traces/model/rules.h"

#include <assert.h>

static bool read_entry(const trace_envelope *m, const char *name, sim_entry_id *out)
{
    const trace_value *value = trace_own(m, name, TRACE_TEXT);
    sim_entry_id id;
    if (!value || !trace_parse_point(value->text, &id))
        return false;
    *out = id;
    return true;
}

static bool read_number(const trace_envelope *m, const char *name, uint64_t *out)
{
    const trace_value *value = trace_own(m, name, TRACE_NUMBER);
    *out = value ? value->number : 0;
    return value != NULL;
}

trace_fields trace_fields_read(const trace_envelope *m)
{
    assert(m->type);
    trace_fields f = {0};
    const trace_value *entries = trace_own(m, "entries", TRACE_TEXTS);
    f.has_prev = !m->reply && read_entry(m, "prev", &f.prev);
    f.has_refused_prev = m->reply && read_number(m, "prev", &f.refused_prev);
    f.has_last = read_entry(m, "last", &f.last);
    f.has_commit = read_number(m, "commit", &f.commit);
    f.has_match = read_number(m, "match", &f.match);
    if (m->rpc == TRACE_RPC_SNAPSHOT && m->reply)
        read_number(m, "next", &f.taken);
    f.has_round = read_number(m, "round", &f.round);
    f.has_entries = entries != NULL;
    f.entries = entries ? entries->texts : NULL;
    f.entries_n = entries ? entries->n : 0;
    trace_fields_complete(m, &f);
    return f;
}

void trace_fields_complete(const trace_envelope *m, trace_fields *f)
{
    f->has_range = f->has_prev && f->has_entries;
    f->end = f->prev.index + (f->has_range ? f->entries_n : 0);
    /* A library may fill a heartbeat's fields with zeros.  But `prev 0@0` together with a
     * commit index is meant as the start of the log. */
    const bool is_about_log = f->end || (f->has_prev && f->commit);
    f->is_bare = m->rpc == TRACE_RPC_APPEND && !is_about_log;
}

uint64_t trace_fields_entry_term(const trace_fields *f, uint64_t index)
{
    assert(f->has_range && index > f->prev.index && index <= f->end);
    if (f->terms)
        return f->terms[index - f->prev.index - 1];
    sim_entry_id id;
    return trace_parse_point(f->entries[index - f->prev.index - 1], &id) ? id.term : 0;
}

const trace_value *trace_field_as_given(const trace_envelope *m, trace_field_name name)
{
    static const char *const names[TRACE_FIELD_COUNT] = {
        [TRACE_FIELD_PREV] = "prev",     [TRACE_FIELD_LAST] = "last",
        [TRACE_FIELD_COMMIT] = "commit", [TRACE_FIELD_MATCH] = "match",
        [TRACE_FIELD_NEXT] = "next",     [TRACE_FIELD_TOTAL] = "total",
    };
    assert(name < TRACE_FIELD_COUNT);
    const trace_value *number = trace_own(m, names[name], TRACE_NUMBER);
    return number ? number : trace_own(m, names[name], TRACE_TEXT);
}

/* The yes or no of a reply.  One of an unknown type may have either usual name for it. */
static uint8_t answer_of(const trace_envelope *m)
{
    const trace_value *answer = trace_own(m, trace_rpc_answers[m->rpc], TRACE_TEXT);
    if (!answer && m->rpc == TRACE_RPC_OTHER)
        answer = trace_own(m, "granted", TRACE_TEXT);
    if (!answer)
        return TRACE_UNSAID;
    if (strcmp(answer->text, "yes") == 0)
        return TRACE_YES;
    return strcmp(answer->text, "no") == 0 ? TRACE_NO : TRACE_UNSAID;
}

/* The index up to which a reply accepts a log: its `match`, or the "5@2" of a snapshot. */
static uint64_t accepted_index(const trace_envelope *reply)
{
    if (reply->fields)
        return reply->rpc == TRACE_RPC_APPEND ? reply->fields->match
                                              : reply->fields->last.index;
    const trace_value *held = reply->rpc == TRACE_RPC_APPEND
                                  ? trace_own(reply, "match", TRACE_NUMBER)
                                  : trace_own(reply, "last", TRACE_TEXT);
    if (!held)
        return 0;
    uint64_t index = held->number;
    if (held->text)
        trace_parse_u64(held->text, &index);
    return index;
}

/* A request for a vote shows that its sender has voted for itself.  Of other requests, the
 * checkers need only the range of the entries, in case the message is forged. */
static sim_claim claim_of_request(const trace_envelope *request)
{
    if (request->rpc == TRACE_RPC_VOTE)
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = request->head.from};
    if (!request->own_n)
        return (sim_claim){0};
    const trace_value *prev = trace_own(request, "prev", TRACE_TEXT);
    const trace_value *entries = trace_own(request, "entries", TRACE_TEXTS);
    uint64_t before;
    if (prev && entries && trace_parse_u64(prev->text, &before))
        return (sim_claim){.first = before + 1, .last = before + entries->n};
    return (sim_claim){0};
}

/* Beyond its term, only a yes promises something: a vote, or that the sender holds the log. */
static sim_claim claim_of_reply(const trace_envelope *reply)
{
    if (reply->rpc == TRACE_RPC_OTHER || reply->answer != TRACE_YES)
        return (sim_claim){0};
    if (reply->rpc == TRACE_RPC_VOTE)
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = reply->head.to};
    return (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = accepted_index(reply)};
}

sim_claim trace_claim_of(const trace_envelope *m)
{
    if (m->kind.topic == SIM_RPC_PRE_VOTE) /* it names a term that has perhaps not begun */
        return (sim_claim){.kind = SIM_CLAIM_FUTURE};
    return m->reply ? claim_of_reply(m) : claim_of_request(m);
}

sim_claim trace_classify(trace_envelope *m)
{
    m->kind = sim_message_classify(m->type);
    /* The simulator knows more calls than get an answer, such as TimeoutNow. */
    m->rpc = m->kind.rpc < TRACE_RPC_COUNT ? m->kind.rpc : TRACE_RPC_OTHER;
    m->reply = m->kind.reply;
    m->answer = answer_of(m);
    return trace_claim_of(m);
}
