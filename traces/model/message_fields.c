/* message_fields.c - the only reader of the fields that all engines share (see
 * message_fields.h). */
#include "traces/model/message_fields.h"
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

trace_fields trace_fields_of(const trace_envelope *m)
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
    f.has_range = f.has_prev && f.has_entries;
    f.end = f.prev.index + (f.has_range ? f.entries_n : 0);
    f.is_bare = m->rpc == TRACE_RPC_APPEND && !f.end && (!f.has_prev || !f.commit);
    return f;
}

uint64_t trace_fields_entry_term(const trace_fields *f, uint64_t index)
{
    assert(f->has_range && index > f->prev.index && index <= f->end);
    sim_entry_id id = {0};
    trace_parse_point(f->entries[index - f->prev.index - 1], &id);
    return id.term;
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

sim_claim trace_classify(trace_envelope *m)
{
    m->kind = sim_message_classify(m->type);
    m->rpc = m->kind.rpc < TRACE_RPC_COUNT ? m->kind.rpc : TRACE_RPC_OTHER;
    m->reply = m->kind.reply;
    const trace_value *answer = trace_own(m, trace_rpc_answers[m->rpc], TRACE_TEXT);
    answer = answer || m->rpc ? answer : trace_own(m, "granted", TRACE_TEXT);
    m->answer = !answer                            ? TRACE_UNSAID
                : strcmp(answer->text, "yes") == 0 ? TRACE_YES
                : strcmp(answer->text, "no") == 0  ? TRACE_NO
                                                   : TRACE_UNSAID;
    if (m->kind.topic == SIM_RPC_PRE_VOTE)
        return (sim_claim){.kind = SIM_CLAIM_FUTURE};
    if (m->rpc == TRACE_RPC_VOTE && (!m->reply || m->answer == TRACE_YES))
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = m->reply ? m->head.to : m->head.from};
    const trace_value *prev = trace_own(m, "prev", TRACE_TEXT),
                      *entries = trace_own(m, "entries", TRACE_TEXTS);
    uint64_t before; /* the checkers need the range of a forged message's entries */
    if (!m->reply && prev && entries && trace_parse_u64(prev->text, &before))
        return (sim_claim){.first = before + 1, .last = before + entries->n};
    if (!m->rpc || !m->reply || m->answer != TRACE_YES)
        return (sim_claim){0};
    const trace_value *held = m->rpc == TRACE_RPC_APPEND ? trace_own(m, "match", TRACE_NUMBER)
                                                         : trace_own(m, "last", TRACE_TEXT);
    sim_claim claim = {.kind = SIM_CLAIM_HOLDS, .last = held ? held->number : 0};
    if (held && held->text)
        trace_parse_u64(held->text, &claim.last);
    return claim;
}
