/* refusal.c - see refusal.h. */
#include "traces/model/refusal.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_states.h"
#include "traces/model/phrases.h"
#include "traces/model/rules.h"

#include <assert.h>
#include <inttypes.h>

static void put_log_at(const trace_model *model, sim_id node, uint64_t index, sim_text *out)
{
    const trace_node *receiver = trace_model_node(model, node);
    uint64_t term;
    if (trace_model_entry(model, node - 1U, index, &term, NULL))
        sim_text_format(out, "%s in its log", trace_entry((sim_entry_id){index, term}).text);
    else if (index && index <= receiver->snapshot.index)
        sim_text_format(out, "its snapshot up to %s", trace_entry(receiver->snapshot).text);
    else
        sim_text_format(out, "its last entry %s", trace_entry(receiver->last).text);
}

/* The consistency check of an append (thesis 3.5). */
static const char *mismatch_of(const trace_model *model, sim_id node, sim_entry_id prev)
{
    if (prev.index > trace_model_node(model, node)->last.index)
        return "missing entry";
    return trace_has_entry(model, node, prev) ? NULL : "conflicting entry";
}

const char *trace_refusal_compared(const trace *t, const trace_event *delivery, sim_text *out)
{
    assert(delivery->kind == SIM_EVENT_DELIVER);
    const trace_envelope *m = trace_envelope_of(delivery);
    const bool is_append = m->rpc == TRACE_RPC_APPEND;
    const trace_fields f = trace_fields_of(m);
    trace_model *model = trace_model_new(t);
    trace_model_seek(model, delivery->seq - 1);
    const trace_node *receiver = trace_model_node(model, m->head.to);
    const sim_entry_id id = is_append ? f.prev : f.last;
    const char *reason = NULL;
    if (!m->term_unknown && !(receiver->unknown & SIM_STATE_TERM) &&
        m->head.term < receiver->term) {
        sim_text_format(out, "term %" PRIu64 " against its term %" PRIu64, m->head.term,
                        receiver->term);
        reason = is_append ? "outdated term" : NULL;
    } else if ((is_append ? f.has_prev : f.has_last) && !(receiver->unknown & SIM_STATE_LAST) &&
               !t->imported) {
        sim_text_format(out, "%s %s against ", is_append ? "prev" : "last",
                        trace_entry(id).text);
        put_log_at(model, m->head.to, is_append ? id.index : 0, out);
        reason = is_append && !t->foreign ? mismatch_of(model, m->head.to, id) : NULL;
    }
    trace_model_free(model);
    return reason;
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
