/* figure.c - see figure.h. */
#include "traces/picture/figure.h"

#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/typed_fields.h"
#include "traces/picture/load_lifelines.h"

#include <stdlib.h>

/* ---- clients ---- */

/* A request with a session reads "alice: add 1".  Its cause is no command if it had to wait for
 * the answer to an earlier one.  Returns 0 for a request without a session. */
static size_t name_bytes(const excerpt *s, const request_record *r)
{
    const trace_event *cause = trace_event_numbered(s->t, r->first_attempt->cause);
    const char *command = r->first_attempt->as->request.command;
    const size_t bytes = strcspn(command, ": ");
    const bool has_session =
        cause && (cause->kind != SIM_EVENT_COMMAND || trace_verb(cause) == SIM_VERB_REQUEST);
    return has_session && sim_starts_with(command + bytes, ": ") ? bytes : 0;
}

const char *figure_client_of(excerpt *s, const trace_event *e)
{
    if (!s->is_figure || (e->kind != SIM_EVENT_REQUEST && e->kind != SIM_EVENT_RESPONSE))
        return NULL;
    const request_record *r = request_record_of(s->model, e);
    if (!r || excerpt_load_of(s, e))
        return NULL;
    const size_t bytes = name_bytes(s, r);
    return bytes ? sim_arena_text(&s->arena, r->first_attempt->as->request.command, bytes)
                 : "client";
}

bool figure_is_attempt(excerpt *s, const trace_event *e)
{
    if (e->kind != SIM_EVENT_REQUEST || !figure_client_of(s, e))
        return false;
    const trace_event *cause = trace_event_numbered(s->t, e->cause);
    return e == request_record_of(s->model, e)->first_attempt || !cause ||
           cause->kind == SIM_EVENT_COMMAND || cause->kind == SIM_EVENT_RESPONSE;
}

const char *figure_command_of(const excerpt *s, const trace_event *request)
{
    const request_record *r = request_record_of(s->model, request);
    const size_t bytes = name_bytes(s, r);
    return r->first_attempt->as->request.command + (bytes ? bytes + strlen(": ") : 0);
}

/* ---- their columns ---- */

void figure_add_columns(excerpt *s)
{
    const char **names = NULL;
    size_t n = 0;
    size_t capacity = 0;
    for (uint64_t seq = s->first; s->is_figure && seq <= s->t->events_n; seq++) {
        const trace_event *e = &s->t->events[seq - 1];
        if (e->section != s->section->section || (s->options.last && seq > s->options.last))
            break;
        const char *name = figure_client_of(s, e);
        size_t at = 0;
        while (name && at < n && strcmp(names[at], name) != 0)
            at++;
        if (name && at == n)
            SIM_APPEND(names, n, capacity, name);
    }
    if (n > LOAD_LIFELINES_MAX)
        s->columns[s->columns_n++] =
            (excerpt_column){.client = words_count(&s->arena, n, "client")};
    for (size_t i = 0; i < n && n <= LOAD_LIFELINES_MAX; i++)
        s->columns[s->columns_n++] = (excerpt_column){.client = names[i]};
    free((void *)names);
}

int32_t figure_column_of(const excerpt *s, const char *client)
{
    int32_t shared = EVERYWHERE;
    for (int32_t i = 0; i < s->columns_n; i++) {
        if (s->columns[i].client && strcmp(s->columns[i].client, client) == 0)
            return i;
        shared = s->columns[i].client ? i : shared;
    }
    return shared;
}

/* ---- texts ---- */

/* The length of " (line 6)", ", line 6" or " at event 12" at the start of the text, or 0. */
static size_t citation_bytes(const char *text)
{
    static const char *const leads[] = {" (", ", ", " at ", " in ", " of ", " since "};
    static const char *const nouns[] = {"line ", "lines ", "event ", "events "};
    const char *at = text;
    for (size_t i = 0; at == text && i < sizeof leads / sizeof *leads; i++)
        at += sim_starts_with(at, leads[i]) ? strlen(leads[i]) : 0;
    const char *noun = at;
    for (size_t i = 0; noun > text && at == noun && i < sizeof nouns / sizeof *nouns; i++)
        at += sim_starts_with(at, nouns[i]) ? strlen(nouns[i]) : 0;
    const size_t digits = at > noun ? strspn(at, "0123456789") : 0;
    if (!digits)
        return 0;
    const char *list_end = at + strspn(at, "0123456789, and");
    if (text[1] == '(')
        return *list_end == ')' ? (size_t)(list_end + 1 - text) : 0;
    return (size_t)((*list_end == ')' ? list_end : at + digits) - text);
}

const char *figure_without_numbers(excerpt *s, const char *text)
{
    sim_text out = sim_text_of("");
    while (*text) {
        const size_t bytes = citation_bytes(text);
        sim_text_add(&out, text, !bytes);
        text += bytes ? bytes : 1;
    }
    return sim_arena_keep(&s->arena, &out);
}
