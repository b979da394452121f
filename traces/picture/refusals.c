/* refusals.c - see refusals.h. */
#include "traces/picture/refusals.h"

#include "traces/model/message_fields.h"
#include "traces/model/phrases.h"
#include "traces/model/replies.h"
#include "traces/model/rules.h"

#include <assert.h>

const char *refusal_objection(excerpt *s, const trace_event *delivery)
{
    assert(delivery->kind == SIM_EVENT_DELIVER &&
           trace_model_seq(s->model) + 1 == delivery->seq);
    const trace_envelope *request = trace_envelope_of(delivery);
    if (request->reply || !request->head.to || s->t->imported)
        return NULL;
    uint32_t n;
    const uint32_t position = request->head.to - 1U;
    const trace_node *server = &trace_model_nodes(s->model, &n)[position];
    if (request->term_unknown || server->unknown & SIM_STATE_TERM)
        return NULL;
    if (request->head.term < server->term)
        return "stale term";

    sim_arena *a = &s->kept;
    const trace_fields fields = trace_fields_of(request);
    const sim_entry_id prev = fields.prev;
    uint64_t term;
    if (request->rpc != TRACE_RPC_APPEND || !fields.has_prev ||
        server->unknown & SIM_STATE_LAST)
        return NULL;
    if (prev.index > server->last.index && !server->last.index)
        return "log is empty";
    if (prev.index > server->last.index)
        return words_join(a, "log ends at ", trace_entry(server->last).text, NULL);
    if (trace_model_entry(s->model, position, prev.index, &term, NULL) && term != prev.term)
        return words_join(a, "has ", trace_entry((sim_entry_id){prev.index, term}).text,
                          ", not ", trace_entry(prev).text, NULL);
    return NULL;
}

/* "" if the trace gives none. */
static const char *reason_of(excerpt *s, const message *reply)
{
    const trace_envelope *is = trace_envelope_of(reply->send);
    const trace_event *delivery = trace_model_request(s->model, reply->send);
    const message *request = delivery ? excerpt_message(s, delivery) : NULL;
    const char *objection = request ? request->objection : NULL,
               *given = trace_or_empty(reply->send->as->message.why);
    if (objection && (is->rpc == TRACE_RPC_APPEND || !*given))
        return objection;
    const trace_value *hint = trace_own(is, "conflict", TRACE_TEXT);
    sim_entry_id id;
    if (!*given && hint && trace_parse_point(hint->text, &id) && id.index)
        return words_join(&s->arena, "hint ", hint->text, NULL);
    return given;
}

/* "n2 has a newer log", in the place of "its log is more up to date"; else NULL. */
static const char *newer_log_words(excerpt *s, const char *reason, sim_set servers)
{
    if (!servers || strcmp(reason, "its log is more up to date") != 0)
        return NULL;
    return words_join(&s->arena, trace_servers_words(&s->arena, s->t, servers),
                      sim_count(servers) > 1 ? " have newer logs" : " has a newer log", NULL);
}

/* The label stands at the receiver, where "it has voted for itself" would seem to mean the
 * receiver. So the engine's words follow the names of the servers that gave them. */
void refusal_words(excerpt *s, const moment *m, pieces *out)
{
    enum { REASONS_MAX = 4 };
    struct {
        const char *words;
        sim_set servers;
    } reasons[REASONS_MAX];
    uint32_t n = 0;
    bool has_more = false, needs_names = false;
    for (const message *x = m->received; x; x = x->next_received) {
        const char *words = reason_of(s, x);
        assert(words);
        uint32_t i = 0;
        while (i < n && strcmp(reasons[i].words, words) != 0)
            i++;
        has_more |= i == REASONS_MAX;
        if (i == REASONS_MAX)
            continue;
        if (i == n) {
            reasons[n].words = words;
            reasons[n++].servers = 0;
        }
        reasons[i].servers |= message_from(x) ? sim_one(message_from(x)) : 0;
        needs_names |= words == x->send->as->message.why ||
                       (n > 1 && message_from(x) != message_from(m->received));
    }
    for (uint32_t i = 0; i < n; i++) {
        const char *newer = newer_log_words(s, reasons[i].words, reasons[i].servers);
        const bool named = needs_names && reasons[i].servers && !s->as_text && !newer;
        const char *names =
            named ? trace_servers_words(&s->arena, s->t, reasons[i].servers) : "";
        const char *words = *reasons[i].words ? reasons[i].words : "reason unknown";
        const char *end = s->as_text || (i + 1 == n && !has_more) ? "" : ";";
        if (*reasons[i].words || n > 1)
            pieces_add(out, LOOK_DIM,
                       words_join(&s->arena, names, named ? ": " : "", newer ? newer : words,
                                  end, NULL));
    }
    if (has_more)
        pieces_add(out, LOOK_DIM, "…");
}
