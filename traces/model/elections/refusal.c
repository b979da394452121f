/* refusal.c - puts the values behind a refused request into words: what the request carried,
 * what the receiver had, and what its reply said (see refusal.h). */
#include "traces/model/elections/refusal.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_states.h"
#include "traces/model/phrases.h"
#include "traces/model/rules.h"

#include <assert.h>
#include <inttypes.h>

/* Appends both sides of the consistency check of an append (thesis 3.5). */
static void put_consistency_check(const trace_model *model, sim_id node, sim_entry_id prev,
                                  sim_text *out)
{
    const trace_node *receiver = trace_model_node(model, node);
    sim_text_format(out, "the request followed %s, ", trace_entry(prev).text);
    if (prev.index > receiver->last.index) {
        sim_text_format(out, "but the receiver's log ended at %s",
                        trace_entry(receiver->last).text);
        return;
    }
    sim_entry_id own = prev; /* every log has the place before its first entry */
    const bool is_known =
        !prev.index || trace_model_entry(model, node - 1U, prev.index, &own.term, NULL);
    if (!is_known && prev.index <= receiver->snapshot.index)
        sim_text_format(out, "and the receiver's snapshot ended at %s",
                        trace_entry(receiver->snapshot).text);
    else if (!is_known)
        sim_text_put(out, "and the receiver's entry there is not recorded");
    else if (own.term != prev.term)
        sim_text_format(out, "but the receiver had %s there", trace_entry(own).text);
    else
        sim_text_put(out, "which the receiver had");
}

/* The model is at the event before the request's delivery. */
static bool put_comparison(const trace_model *model, const trace_envelope *request,
                           sim_text *out)
{
    const trace *t = trace_model_trace(model);
    const sim_id node = request->head.to;
    const trace_node *receiver = trace_model_node(model, node);
    const bool is_append = request->rpc == TRACE_RPC_APPEND;
    const bool knows_terms = !request->term_unknown && !(receiver->unknown & SIM_STATE_TERM);
    if (knows_terms && request->head.term < receiver->term) {
        sim_text_format(
            out, "the request had term %" PRIu64 ", but the receiver was in term %" PRIu64,
            request->head.term, receiver->term);
        return is_append || request->rpc == TRACE_RPC_SNAPSHOT;
    }
    if (receiver->unknown & SIM_STATE_LAST || t->imported)
        return false;
    const trace_fields fields = trace_fields_of(request);
    if (is_append && fields.has_prev) {
        put_consistency_check(model, node, fields.prev, out);
        /* A recording may omit entries, so it does not prove that one is missing. */
        return !t->foreign && !trace_has_entry(model, node, fields.prev);
    }
    if (!is_append && fields.has_last)
        sim_text_format(out, "the request named %s, and the receiver's log ended at %s",
                        trace_entry(fields.last).text, trace_entry(receiver->last).text);
    return false;
}

bool trace_refusal_compared(const trace *t, const trace_event *delivery, sim_text *out)
{
    assert(delivery->kind == SIM_EVENT_DELIVER);
    trace_model *model = trace_model_new(t);
    trace_model_seek(model, delivery->seq - 1);
    const bool is_demanded = put_comparison(model, trace_envelope_of(delivery), out);
    trace_model_free(model);
    return is_demanded;
}

bool trace_field_is_shown(const trace_envelope *message, const trace_value *field)
{
    if (field->kind == TRACE_TEXTS) /* a list, such as the entries */
        return false;
    if (strcmp(field->name, "question") == 0) /* it only pairs a pre-vote with its replies */
        return false;
    const bool is_zero = field->text ? strcmp(field->text, "0@0") == 0 : !field->number;
    if (!is_zero || message->answer == TRACE_UNSAID)
        return true;
    /* A refusal matches nothing, and an acceptance has no conflict. */
    const char *left_at_zero = message->answer == TRACE_NO ? "match" : "conflict";
    return strcmp(field->name, left_at_zero) != 0;
}

/* A recording's text may hold any bytes, so what cannot be printed becomes "?". */
static void put_printable(const char *text, sim_text *out)
{
    while (*text) {
        bool is_printable;
        const size_t len = sim_text_next(text, strlen(text), &is_printable);
        if (is_printable)
            sim_text_add(out, text, len);
        else
            sim_text_char(out, '?');
        text += len;
    }
}

void trace_refusal_fields(const trace_event *reply, sim_text *out)
{
    const trace_envelope *message = trace_envelope_of(reply);
    const char *answer = trace_rpc_answers[message->rpc];
    const char *separator = "";
    for (size_t i = 0; i < message->own_n; i++) {
        const trace_value *field = &message->own[i];
        if (!trace_field_is_shown(message, field) || strcmp(field->name, answer) == 0)
            continue;
        sim_text_format(out, "%s%s ", separator, field->name);
        if (field->text)
            put_printable(*field->text ? field->text : "none", out);
        else
            sim_text_u64(out, field->number);
        separator = ", ";
    }
}
