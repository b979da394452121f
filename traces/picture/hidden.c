/* hidden.c - which messages are hidden, and their count; see hidden.h. */
#include "traces/picture/hidden.h"

#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/picture/entries.h"

#include <inttypes.h>

/* ---- which messages ---- */

void hidden_find_evidence(excerpt *s)
{
    const trace_dependencies *d = &s->focus;
    const trace_event *failure = trace_event_numbered(s->t, d->failure);
    const bool is_violated = failure && failure->kind == SIM_EVENT_VIOLATION;
    if (!d->distance || !(is_violated || trace_guilty_step(d)))
        return;
    s->is_evidence = sim_arena_take(&s->kept, (size_t)s->t->events_n * sizeof *s->is_evidence);
    for (const trace_event *e = s->t->events; e < s->t->events + s->t->events_n; e++)
        if (sim_event_is_message(e->kind) && trace_depends_on(d, e->seq))
            s->is_evidence[trace_envelope_of(e)->send] = true;
}

bool hidden_is(const excerpt *s, const trace_event *e)
{
    const trace_picture_options *o = &s->options;
    return e->as->message.hidden && !o->all && !o->ignores_figures &&
           !(s->is_evidence && s->is_evidence[trace_envelope_of(e)->send]);
}

void hidden_count(excerpt *s, message *x)
{
    if (!x->hidden || x->counted_in == s->view)
        return;
    x->counted_in = s->view;
    SIM_APPEND(s->hidden, s->hidden_n, s->hidden_capacity,
               (hidden_message){x, trace_model_seq(s->model)});
}

/* ---- logs ---- */

bool hidden_shows_logs(const excerpt *s, const node_state *logs, bool is_end)
{
    if (!s->hides_logs)
        return true;
    if (!is_end || s->focus.failure < s->first || s->focus.failure > s->last)
        return false;
    for (int32_t i = 0; i < s->columns_n; i++)
        for (const log_link *e = logs[i].log; e; e = e->before)
            if (entry_is_evidence(s, e->at.index))
                return true;
    return false;
}

/* ---- the count ---- */

typedef struct type_count {
    struct type_count *next;
    const char *type;
    uint64_t n, lost;
} type_count;

/* The types are in the order of their first messages. */
static type_count *count_types(excerpt *s, uint64_t first, uint64_t end)
{
    type_count *all = NULL;
    for (size_t i = 0; i < s->hidden_n; i++) {
        const message *x = s->hidden[i].x;
        if (s->hidden[i].seq < first || s->hidden[i].seq >= end)
            continue;
        const char *type = trace_envelope_of(x->send)->type;
        type_count **at = &all;
        while (*at && strcmp((*at)->type, type) != 0)
            at = &(*at)->next;
        if (!*at)
            *at = sim_arena_take(&s->arena, sizeof **at);
        (*at)->type = type;
        (*at)->n++;
        (*at)->lost += x->lost;
    }
    return all;
}

const char *hidden_words(excerpt *s, uint64_t first, uint64_t end, size_t columns)
{
    if (!s->hidden_n)
        return NULL;
    type_count *all = count_types(s, first, end);
    sim_text words = sim_text_of(all ? "Not drawn:" : "Not drawn: none on this page");
    for (size_t line = 0; all;) {
        type_count **most = &all;
        for (type_count **at = &all; *at; at = &(*at)->next)
            most = (*at)->n > (*most)->n ? at : most;
        const size_t blank = words.len;
        sim_text_format(&words, " %" PRIu64 " %s", (*most)->n, (*most)->type);
        if ((*most)->lost)
            sim_text_format(&words, " (%" PRIu64 " lost)", (*most)->lost);
        *most = (*most)->next;
        sim_text_put(&words, all ? "," : "");
        if (words.len - line > columns) {
            words.at[blank] = '\n';
            line = blank + 1;
        }
    }
    return sim_arena_keep(&s->arena, &words);
}
