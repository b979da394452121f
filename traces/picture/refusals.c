/* refusals.c - the few words with which a diagram says why a node has refused an append or
 * denied a vote: "stale term", "log ends at 1@1", or "n2: it has voted for itself".
 *
 * The engine may give its own reason with the reply.  And when a request arrives, the diagram
 * works out an *objection* from the receiver's state. */
#include "traces/picture/refusals.h"

#include "traces/model/message_fields.h"
#include "traces/model/phrases.h"
#include "traces/model/replies.h"
#include "traces/model/rules.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"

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

static const char *objection_of(const excerpt *s, const message *reply)
{
    const trace_event *delivery = trace_model_request(s->model, reply->send);
    const message *request = delivery ? excerpt_message(s, delivery) : NULL;
    return request ? request->objection : NULL;
}

bool refusal_is_of_snapshot(const excerpt *s, const moment *m)
{
    for (const message *x = m->received; x; x = x->next_received) {
        const trace_envelope *reply = trace_envelope_of(x->send);
        if (reply->rpc != TRACE_RPC_SNAPSHOT || !reply->reply || reply->answer == TRACE_YES ||
            trace_fields_of(reply).taken || !objection_of(s, x))
            return false;
    }
    return true;
}

const char *refusal_given(const excerpt *s, const trace_event *reply)
{
    const char *given = reply->as->message.why;
    const trace_event *delivery = trace_model_request(s->model, reply);
    const message *request = delivery ? excerpt_message(s, delivery) : NULL;
    const bool is_leader = given && trace_reason_objection(given) == TRACE_OBJECTION_LEADER &&
                           request && request->has_reached_leader;
    return is_leader ? "it is the leader" : given;
}

typedef struct reason {
    const char *words; /* "" if the trace gives none */
    bool is_engines;   /* they are the engine's own */
} reason;

static reason reason_of(excerpt *s, const message *reply)
{
    const trace_envelope *envelope = trace_envelope_of(reply->send);
    const char *objection = objection_of(s, reply);
    const char *given = reply->send->as->message.why;
    if (trace_scripted_reason(reply->send)) /* message_words() quotes it */
        return (reason){.words = ""};
    /* The logs show exactly why an append fails, and in the same words for every library. */
    if (objection && (envelope->rpc == TRACE_RPC_APPEND || envelope->rpc == TRACE_RPC_SNAPSHOT))
        return (reason){.words = objection};
    /* Only the engine knows all its reasons to deny a vote. */
    if (given && *given)
        return (reason){refusal_given(s, reply->send), .is_engines = true};
    if (objection)
        return (reason){.words = objection};
    const trace_value *hint = trace_own(envelope, "conflict", TRACE_TEXT);
    sim_entry_id id;
    if (hint && trace_parse_point(hint->text, &id) && id.index)
        return (reason){.words = words_join(&s->arena, "hint ", hint->text, NULL)};
    return (reason){"", .is_engines = given != NULL};
}

/* "n2 has a newer log", in the place of "its log is more up to date"; else NULL. */
static const char *newer_log_words(excerpt *s, const char *words, sim_set servers)
{
    if (!servers || strcmp(words, "its log is more up to date") != 0)
        return NULL;
    return words_join(&s->arena, trace_servers_words(&s->arena, s->t, servers),
                      sim_count(servers) > 1 ? " have newer logs" : " has a newer log", NULL);
}

enum { REASONS_MAX = 4 };

/* The different reasons of the refusals that one moment receives. */
typedef struct reason_list {
    const char *words[REASONS_MAX];
    sim_set servers[REASONS_MAX]; /* that gave each */
    uint32_t n;
    bool has_more;
    bool needs_names; /* of the servers, before their reasons */
} reason_list;

static void collect_reasons(excerpt *s, const moment *m, reason_list *list)
{
    for (const message *x = m->received; x; x = x->next_received) {
        const reason why = reason_of(s, x);
        assert(why.words);
        uint32_t i = 0;
        while (i < list->n && strcmp(list->words[i], why.words) != 0)
            i++;
        if (i == REASONS_MAX) {
            list->has_more = true;
            continue;
        }
        if (i == list->n)
            list->words[list->n++] = why.words;
        if (message_from(x))
            list->servers[i] |= sim_one(message_from(x));
        /* The label stands at the receiver, where an engine's "it has voted for itself" would
         * seem to mean the receiver. */
        if (why.is_engines)
            list->needs_names = true;
        /* Of several reasons and servers, the reader must know which belong together. */
        if (list->n > 1 && message_from(x) != message_from(m->received))
            list->needs_names = true;
    }
}

/* The formats of text put no names before a reason, because each column has its own arrow.  The
 * row of a story names its senders. */
static bool are_senders_plain(const excerpt *s, const reason_list *list)
{
    return s->options.story ? list->n == 1 : s->as_text;
}

static const char *reason_words(excerpt *s, const reason_list *list, uint32_t i)
{
    const char *newer = newer_log_words(s, list->words[i], list->servers[i]);
    if (newer)
        return newer;
    const char *words = *list->words[i] ? list->words[i] : "reason unknown";
    if (!list->needs_names || !list->servers[i] || are_senders_plain(s, list))
        return words;
    return words_whole(&s->arena, trace_servers_words(&s->arena, s->t, list->servers[i]), ": ",
                       words, NULL);
}

void refusal_words(excerpt *s, const moment *m, pieces *out)
{
    reason_list list = {.n = 0};
    collect_reasons(s, m, &list);
    if (list.n == 1 && !*list.words[0])
        return; /* "reason unknown" is worth its room only beside known ones */
    for (uint32_t i = 0; i < list.n; i++) {
        const bool is_last = i + 1 == list.n && !list.has_more;
        const char *end = are_senders_plain(s, &list) || is_last ? "" : ";";
        pieces_add(out, LOOK_DIM, words_join(&s->arena, reason_words(s, &list, i), end, NULL));
    }
    if (list.has_more)
        pieces_add(out, LOOK_DIM, "…");
}

void refusal_words_in_parentheses(excerpt *s, const moment *m, pieces *out)
{
    const uint32_t first = out->n;
    refusal_words(s, m, out);
    if (out->n == first)
        return;
    out->at[first].text = words_join(&s->arena, "(", out->at[first].text, NULL);
    out->at[out->n - 1].text = words_join(&s->arena, out->at[out->n - 1].text, ")", NULL);
}
