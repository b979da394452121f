/* message.c - a message in words: its name, and the one or two fields that matter. */
#include "traces/picture/excerpt.h"
#include <string.h>

bool message_is_answer(const trace_event *send)
{
    return trace_envelope_of(send)->reply;
}

bool message_is_refusal(const trace_event *send)
{
    const trace_envelope *m = trace_envelope_of(send);
    return m->answer == TRACE_NO && (m->rpc == TRACE_RPC_APPEND || m->rpc == TRACE_RPC_OTHER);
}

bool message_is_append(const trace_event *send)
{
    return strncmp(trace_envelope_of(send)->type, "AppendEntries", strlen("AppendEntries")) ==
           0;
}

const trace_value *message_entries(const trace_event *send)
{
    const trace_value *v = trace_own(trace_envelope_of(send), "entries", TRACE_TEXTS);
    return v && v->n ? v : NULL;
}

look message_look(const trace_event *send)
{
    const char *type = trace_envelope_of(send)->type;
    if (strstr(type, "Vote") || strcmp(type, "TimeoutNow") == 0)
        return LOOK_VOTE;
    return strstr(type, "Snapshot") ? LOOK_SNAPSHOT : LOOK_APPEND;
}

bool message_same(const trace_event *a, const trace_event *b)
{
    const trace_envelope *one = trace_envelope_of(a), *other = trace_envelope_of(b);
    return strcmp(one->type, other->type) == 0 &&
           (one->answer == other->answer || one->rpc == TRACE_RPC_SNAPSHOT) &&
           !message_entries(a) == !message_entries(b);
}

/* ---- words ----------------------------------------------------------------------------- */

/* An own field between two texts; "" if a recording omits it. */
static const char *own_words(sim_arena *a, const trace_envelope *m, const char *before,
                             const char *name, const char *after)
{
    const trace_value *text = trace_own(m, name, TRACE_TEXT),
                      *number = trace_own(m, name, TRACE_NUMBER);
    return text || number
               ? words_join(a, before, text ? text->text : words_number(a, number->number),
                            after, NULL)
               : "";
}

/* "+2@1…5@1", from the first entry of the first message to the last of the last one. */
static const char *entries_words(sim_arena *a, const trace_event *first,
                                 const trace_event *last)
{
    const trace_value *from = message_entries(first), *to = message_entries(last);
    if (!from || !to)
        return "";
    const char *one = from->texts[0], *other = to->texts[to->n - 1];
    const size_t one_len = strcspn(one, " "), other_len = strcspn(other, " ");
    const bool several = one_len != other_len || memcmp(one, other, one_len) != 0;
    return words_join(a, " +", sim_arena_text(a, one, one_len), several ? "…" : NULL,
                      sim_arena_text(a, other, other_len), NULL);
}

static const char *chunk_words(sim_arena *a, const trace_envelope *m)
{
    const trace_value *offset = trace_own(m, "offset", TRACE_NUMBER),
                      *bytes = trace_own(m, "bytes", TRACE_NUMBER);
    const char *last = own_words(a, m, "", "last", "");
    return !offset || !bytes ? last
                             : words_join(a, last, " bytes ", words_number(a, offset->number),
                                          "–", words_number(a, offset->number + bytes->number),
                                          own_words(a, m, " of ", "total", ""), NULL);
}

static bool was_refused(const moment *m)
{
    for (const message *x = m->sent; x; x = x->next_sent) {
        if (message_is_refusal(x->send))
            return true;
    }
    return false;
}

static const char *name_of(sim_arena *a, const trace_event *e)
{
    static const char *const replies[TRACE_RPC_COUNT][3] = {
        /* by TRACE_UNSAID, _NO and _YES */
        [TRACE_RPC_PRE_VOTE] = {"pre-vote unknown", "pre-vote denied", "pre-vote granted"},
        [TRACE_RPC_VOTE] = {"vote unknown", "denied", "granted"},
        [TRACE_RPC_APPEND] = {"answer unknown", "refused", "ok"},
        [TRACE_RPC_SNAPSHOT] = {NULL, "has", "has"}};
    const trace_envelope *m = trace_envelope_of(e);
    if (m->reply && replies[m->rpc][m->answer])
        return replies[m->rpc][m->answer];
    if (m->reply)
        return words_join(a, sim_arena_text(a, m->type, strlen(m->type) - strlen("Reply")),
                          " answered", NULL);
    return m->rpc == TRACE_RPC_APPEND && trace_own(m, "entries", TRACE_TEXTS) &&
                   !message_entries(e)
               ? "heartbeat"
               : m->type;
}

/* "T2", or "T2–T5" of several. */
static const char *terms_words(sim_arena *a, const moment *m)
{
    uint64_t least = UINT64_MAX, most = 0;
    for (const message *x = m->received; x; x = x->next_received) {
        const uint64_t term = trace_envelope_of(x->send)->head.term;
        least = term < least ? term : least;
        most = term > most ? term : most;
    }
    return words_join(a, "T", words_number(a, least), least == most ? NULL : "–T",
                      words_number(a, most), NULL);
}

static const char *fields_of(sim_arena *a, const moment *m, const trace_event *first,
                             const trace_event *e)
{
    const trace_envelope *is = trace_envelope_of(e);
    const char *term =
        trace_envelope_of(first)->term_unknown || is->term_unknown ? "T?" : terms_words(a, m);
    if (!is->reply && (is->rpc == TRACE_RPC_VOTE || is->rpc == TRACE_RPC_PRE_VOTE))
        return words_join(a, term, own_words(a, is, " last ", "last", ""), NULL);
    if (is->rpc == TRACE_RPC_APPEND && !is->reply)
        return words_join(
            a, term, was_refused(m) || m->marks ? own_words(a, is, " prev ", "prev", "") : "",
            entries_words(a, first, e),
            m->marks ? own_words(a, is, " commit ", "commit", "") : "", NULL);
    if (is->rpc == TRACE_RPC_APPEND && is->answer == TRACE_NO)
        return words_join(a, term, own_words(a, is, " wants ", "conflict", ""), NULL);
    if (is->rpc == TRACE_RPC_APPEND && trace_own(is, "match", TRACE_NUMBER))
        return own_words(a, is, "match ", "match", "");
    if (is->rpc == TRACE_RPC_SNAPSHOT && !is->reply)
        return chunk_words(a, is);
    if (is->rpc == TRACE_RPC_SNAPSHOT && is->answer) {
        const char *bytes = own_words(a, is, "", "next", " bytes");
        return words_join(a, *bytes ? bytes : "? bytes",
                          is->answer == TRACE_YES ? ", done" : "", NULL);
    }
    return term;
}

/* Whom the messages of a moment that are lost near their sender were for. */
static const char *receivers(excerpt *s, const moment *m)
{
    sim_set told = 0;
    for (const message *x = m->received; x; x = x->next_received)
        told |= sim_one(message_to(x));
    return words_join(&s->arena, "→ ", trace_servers_words(&s->arena, s->t, told), NULL);
}

typedef struct handling { /* what the network or the script did to some of them */
    bool held, delayed, copied, forged;
} handling;

static handling handled(const moment *m)
{
    handling h = {0};
    for (const message *x = m->received; x; x = x->next_received) {
        h.held |= x->held;
        h.delayed |= x->delayed;
        h.copied |= x->copied;
        h.forged |= x->forged;
    }
    return h;
}

void message_words(excerpt *s, const moment *m, pieces *out)
{
    sim_arena *a = &s->arena;
    const trace_event *first = m->received->send, *last = m->received_last->send;
    const handling h = handled(m);
    const bool lost = m->kind == MOMENT_LOSS;
    look l = lost && !m->in_flight ? LOOK_TROUBLE : message_look(first);
    l = m->ignored ? LOOK_IGNORED : l;
    const char *name = name_of(a, last);
    if (m->count > 1 && !m->near)
        name = words_join(a, name, " ×", words_number(a, m->count), NULL);
    pieces_add(out, l, name);
    const char *reason = h.held && m->in_flight ? "" : m->reason;
    if (!lost)
        pieces_add(out, LOOK_DIM, fields_of(a, m, first, last));
    else if (m->near)
        pieces_add(out, LOOK_DIM,
                   words_join(a, receivers(s, m), *reason ? " " : NULL, reason, NULL));
    else if (*reason)
        pieces_add(out, LOOK_DIM, reason);
    if (m->ignored)
        pieces_add(out, LOOK_DIM, "ignored");
    if (h.held)
        pieces_add(out, LOOK_STRONG, !lost ? "was held" : m->in_flight ? "held" : "while held");
    if (h.delayed)
        pieces_add(out, LOOK_STRONG, "delayed");
    if (h.copied)
        pieces_add(out, LOOK_STRONG, "duplicate");
    if (h.forged)
        pieces_add(out, LOOK_TROUBLE, "forged");
    sim_set senders = m->absent_senders;
    for (const message *x = m->received; x; x = x->next_received)
        senders |= !x->from && message_from(x) ? sim_one(message_from(x)) : 0;
    if (senders)
        pieces_add(out, LOOK_DIM,
                   words_join(a, "(from ", trace_servers_words(a, s->t, senders), ")", NULL));
}
