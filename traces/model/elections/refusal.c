/* refusal.c - see refusal.h. */
#include "traces/model/elections/refusal.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_states.h"
#include "traces/model/phrases.h"
#include "traces/model/rules.h"

#include <assert.h>
#include <inttypes.h>

/* The consistency check of an append (thesis 3.5).  True: it fails. */
static bool put_previous(const trace_model *model, sim_id node, sim_entry_id prev,
                         sim_text *out)
{
    const trace_node *receiver = trace_model_node(model, node);
    const bool has_it =
        prev.index <= receiver->last.index && trace_has_entry(model, node, prev);
    uint64_t term;
    sim_text_format(out, "the request followed %s, ", trace_entry(prev).text);
    if (prev.index > receiver->last.index)
        sim_text_format(out, "but the receiver's log ended at %s",
                        trace_entry(receiver->last).text);
    else if (!trace_model_entry(model, node - 1U, prev.index, &term, NULL) && prev.index)
        sim_text_format(out, "and the receiver's snapshot ended at %s",
                        trace_entry(receiver->snapshot).text);
    else if (prev.index && term != prev.term)
        sim_text_format(out, "but the receiver had %s there",
                        trace_entry((sim_entry_id){prev.index, term}).text);
    else
        sim_text_put(out, "which the receiver had");
    return !has_it;
}

bool trace_refusal_compared(const trace *t, const trace_event *delivery, sim_text *out)
{
    assert(delivery->kind == SIM_EVENT_DELIVER);
    const trace_envelope *m = trace_envelope_of(delivery);
    const bool is_append = m->rpc == TRACE_RPC_APPEND;
    const trace_fields f = trace_fields_of(m);
    trace_model *model = trace_model_new(t);
    trace_model_seek(model, delivery->seq - 1);
    const trace_node *receiver = trace_model_node(model, m->head.to);
    const bool knows_log = !(receiver->unknown & SIM_STATE_LAST) && !t->imported;
    bool is_justified = false;
    if (!m->term_unknown && !(receiver->unknown & SIM_STATE_TERM) &&
        m->head.term < receiver->term) {
        sim_text_format(
            out, "the request had term %" PRIu64 ", but the receiver was in term %" PRIu64,
            m->head.term, receiver->term);
        is_justified = is_append;
    } else if (is_append && f.has_prev && knows_log) {
        is_justified = put_previous(model, m->head.to, f.prev, out) && !t->foreign;
    } else if (!is_append && f.has_last && knows_log) {
        sim_text_format(out, "the request named %s, and the receiver's log ended at %s",
                        trace_entry(f.last).text, trace_entry(receiver->last).text);
    }
    trace_model_free(model);
    return is_justified;
}

bool trace_field_is_shown(const trace_envelope *message, const trace_value *field)
{
    const char *unused = message->answer == TRACE_NO ? "match"
                         : message->answer           ? "conflict"
                                                     : "";
    const bool is_zero = field->text ? strcmp(field->text, "0@0") == 0 : !field->number;
    return field->kind != TRACE_TEXTS && strcmp(field->name, "question") != 0 &&
           !(is_zero && strcmp(field->name, unused) == 0);
}

void trace_refusal_fields(const trace_event *reply, sim_text *out)
{
    const trace_envelope *m = trace_envelope_of(reply);
    const char *separator = "";
    for (const trace_value *v = m->own; m->own_n && v < m->own + m->own_n; v++) {
        if (!trace_field_is_shown(m, v) || strcmp(v->name, trace_rpc_answers[m->rpc]) == 0)
            continue;
        sim_text_format(out, "%s%s ", separator, v->name);
        if (!v->text)
            sim_text_u64(out, v->number);
        for (const char *at = v->text && !*v->text ? "none" : v->text; at && *at;) {
            bool printable;
            const size_t len = sim_text_next(at, strlen(at), &printable);
            sim_text_add(out, printable ? at : "?", printable ? len : 1);
            at += len;
        }
        separator = ", ";
    }
}
