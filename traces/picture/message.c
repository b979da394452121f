/* message.c - a message in words: its name, and the one or two fields that matter. */
#include "traces/picture/excerpt.h"
#include "traces/model/rules.h"
#include <string.h>

static bool is_type(const trace_event *send, const char *type)
{
    return trace_text_is(send, "type", type);
}

bool message_is_answer(const trace_event *send)
{
    const char *type = trace_text_of(send, "type"), answer[] = "Reply";
    const size_t len = strlen(type);
    return len >= strlen(answer) && strcmp(type + len - strlen(answer), answer) == 0;
}

bool message_is_refusal(const trace_event *send)
{
    return trace_text_is(send, "ok", "no");
}

bool message_is_append(const trace_event *send)
{
    return strncmp(trace_text_of(send, "type"), "AppendEntries", strlen("AppendEntries")) == 0;
}

const trace_value *message_entries(const trace_event *send)
{
    const trace_value *v = trace_value_of(send, "entries");
    return v && v->kind == TRACE_TEXTS && v->n ? v : NULL;
}

look message_look(const trace_event *send)
{
    const char *type = trace_text_of(send, "type");
    if (strstr(type, "Vote") || strcmp(type, "TimeoutNow") == 0)
        return LOOK_VOTE;
    return strstr(type, "Snapshot") ? LOOK_SNAPSHOT : LOOK_APPEND;
}

bool message_same(const trace_event *a, const trace_event *b)
{
    return is_type(a, trace_text_of(b, "type")) &&
           trace_text_is(a, "granted", trace_text_of(b, "granted")) &&
           trace_text_is(a, "ok", trace_text_of(b, "ok")) &&
           !message_entries(a) == !message_entries(b);
}

/* ---- words ----------------------------------------------------------------------------- */

static const char *number_words(sim_arena *a, const trace_event *e, const char *field)
{
    return words_number(a, trace_number_of(e, field));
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

static const char *chunk_words(sim_arena *a, const trace_event *e)
{
    const uint64_t offset = trace_number_of(e, "offset");
    return words_join(a, trace_text_of(e, "last"), " bytes ", words_number(a, offset), "–",
                      words_number(a, offset + trace_number_of(e, "bytes")), " of ",
                      number_words(a, e, "total"), NULL);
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
    const char *type = trace_text_of(e, "type");
    if (is_type(e, "RequestVoteReply"))
        return trace_text_is(e, "granted", "yes") ? "granted" : "denied";
    if (is_type(e, "PreVoteReply"))
        return trace_text_is(e, "granted", "yes") ? "pre-vote granted" : "pre-vote denied";
    if (is_type(e, "AppendEntries"))
        return message_entries(e) || !trace_value_of(e, "entries") ? type : "heartbeat";
    if (is_type(e, "AppendEntriesReply"))
        return message_is_refusal(e) ? "refused" : "ok";
    if (is_type(e, "InstallSnapshotReply"))
        return "has";
    if (message_is_answer(e))
        return words_join(a, sim_arena_text(a, type, strlen(type) - strlen("Reply")),
                          " answered", NULL);
    return type;
}

/* "T2", or "T2–T5" of several. */
static const char *terms_words(sim_arena *a, const moment *m)
{
    uint64_t least = UINT64_MAX, most = 0;
    for (const message *x = m->received; x; x = x->next_received) {
        const uint64_t term = trace_number_of(x->send, "term");
        least = term < least ? term : least;
        most = term > most ? term : most;
    }
    return words_join(a, "T", words_number(a, least), least == most ? NULL : "–T",
                      words_number(a, most), NULL);
}

static const char *fields_of(sim_arena *a, const moment *m, const trace_event *first,
                             const trace_event *e)
{
    const char *term = "", *last_point = trace_text_of(e, "last");
    if (trace_value_of(e, "term")) /* who records a run need not tell it */
        term = terms_words(a, m);
    if (is_type(e, "RequestVote") || is_type(e, "PreVote"))
        return words_join(a, term, *last_point ? " last " : NULL, last_point, NULL);
    if (is_type(e, "AppendEntries") && was_refused(m))
        return words_join(a, term, " prev ", trace_text_of(e, "prev"),
                          entries_words(a, first, e), NULL);
    if (is_type(e, "AppendEntries"))
        return words_join(a, term, entries_words(a, first, e), NULL);
    if (is_type(e, "AppendEntriesReply") && message_is_refusal(e))
        return words_join(a, term, " wants ", trace_text_of(e, "conflict"), NULL);
    if (is_type(e, "AppendEntriesReply"))
        return words_join(a, "match ", number_words(a, e, "match"), NULL);
    if (is_type(e, "InstallSnapshot"))
        return chunk_words(a, e);
    if (is_type(e, "InstallSnapshotReply"))
        return words_join(a, number_words(a, e, "next"), " bytes",
                          trace_text_is(e, "done", "yes") ? ", done" : "", NULL);
    return term;
}

/* Whom the messages of a moment that are lost near their sender were for. */
static const char *receivers(excerpt *s, const moment *m)
{
    sim_set told = 0;
    for (const message *x = m->received; x; x = x->next_received)
        told |= sim_one(message_to(s, x));
    return words_join(&s->arena, "→ ", names_short(s, names_words(s, told)), NULL);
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
    if (s->column_of[message_from(s, m->received)] < 0)
        pieces_add(out, LOOK_DIM, words_join(a, "from ", trace_text_of(first, "from"), NULL));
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
}
