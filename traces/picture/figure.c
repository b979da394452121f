/* figure.c - see figure.h. */
#include "traces/picture/figure.h"

#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/phrases.h"
#include "traces/model/requests/clients.h"
#include "traces/model/typed_fields.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/notes.h"

#include <stdlib.h>

/* ---- clients ---- */

static bool is_lost_answer(const trace_event *e)
{
    return e->kind == SIM_EVENT_NOTE && e->as->text.lost_answer;
}

bool figure_loses_answer(const excerpt *s)
{
    for (uint64_t seq = s->first; seq <= s->will_end; seq++)
        if (is_lost_answer(&s->t->events[seq - 1]))
            return true;
    return false;
}

const char *figure_client_of(excerpt *s, const trace_event *e)
{
    if (!s->shows_clients ||
        (e->kind != SIM_EVENT_REQUEST && e->kind != SIM_EVENT_RESPONSE && !is_lost_answer(e)))
        return NULL;
    const request_record *r = request_record_of(s->model, e);
    if (!r || excerpt_load_of(s, e))
        return NULL;
    const size_t bytes = trace_session_name_bytes(s->t, r->first_attempt);
    return bytes ? sim_arena_text(&s->arena, r->first_attempt->as->request.command, bytes)
                 : TRACE_SCRIPT_CLIENT;
}

bool figure_is_attempt(excerpt *s, const trace_event *e)
{
    if (e->kind != SIM_EVENT_REQUEST || !figure_client_of(s, e))
        return false;
    const trace_event *cause = trace_event_numbered(s->t, e->cause);
    return e == request_record_of(s->model, e)->first_attempt || !cause ||
           cause->kind == SIM_EVENT_COMMAND || cause->kind == SIM_EVENT_RESPONSE;
}

const char *figure_command_of(const excerpt *s, const trace_event *e)
{
    const request_record *r = request_record_of(s->model, e);
    const size_t bytes = trace_session_name_bytes(s->t, r->first_attempt);
    return r->first_attempt->as->request.command + (bytes ? bytes + strlen(": ") : 0);
}

bool figure_answer_is_in_doubt(excerpt *s, const trace_event *answer)
{
    const request_record *own = request_record_of(s->model, answer);
    const char *client = figure_client_of(s, answer);
    bool is_drawn = false;
    for (const trace_event *e = s->t->events; e < answer; e++) {
        const request_record *r =
            e->kind == SIM_EVENT_REQUEST ? request_record_of(s->model, e) : NULL;
        if (!r)
            continue;
        const bool is_open = !r->outcome || r->outcome > answer;
        if (r == own)
            is_drawn |= e->seq >= s->first && figure_is_attempt(s, e);
        else if (is_open && sim_equals(figure_client_of(s, e), client))
            return true;
    }
    return !is_drawn;
}

/* ---- their columns ---- */

typedef struct name_list {
    const char **at;
    size_t n, capacity;
} name_list;

static void add_name(name_list *list, const char *name)
{
    for (size_t i = 0; i < list->n; i++)
        if (strcmp(list->at[i], name) == 0)
            return;
    SIM_APPEND(list->at, list->n, list->capacity, name);
}

void figure_add_columns(excerpt *s)
{
    name_list list = {0};
    for (uint64_t seq = s->first; s->shows_clients && seq <= s->will_end; seq++) {
        const trace_event *e = &s->t->events[seq - 1];
        const char *name = figure_client_of(s, e);
        if (name)
            add_name(&list, name);
        const char *noted = e->kind == SIM_EVENT_NOTE ? e->as->text.nodes : NULL;
        while (noted && (name = notes_next_name(s, &noted)))
            if (notes_is_script_client(s, name))
                add_name(&list, name);
    }
    const char **names = list.at;
    const size_t n = list.n;
    if (n > LOAD_LIFELINES_MAX)
        s->columns[s->columns_n++] =
            (excerpt_column){.client = words_count(&s->arena, n, "client")};
    for (size_t i = 0; i < n && n <= LOAD_LIFELINES_MAX; i++)
        s->columns[s->columns_n++] = (excerpt_column){.client = names[i]};
    free((void *)names);
}

/* ---- texts ---- */

/* After these, the sentence needs other words in the place of the number. */
#define UNTIL   " until "
#define BECAUSE " because "
#define SINCE   " since "

/* The length of " (line 6)", ", line 6" or " at event 12" at the start of the text, or 0. */
static size_t citation_bytes(const char *text)
{
    static const char *const leads[] = {" (",   ", ",  " at ", " in ",
                                        " of ", SINCE, UNTIL,  BECAUSE};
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

/* What takes the place of " since event 12": " since 335 ms" if the picture has times, and else
 * " in the last 280ms". */
static const char *since_words(excerpt *s, const char *citation, sim_us now_us)
{
    static const char lead[] = SINCE "event ";
    const trace_event *e =
        sim_starts_with(citation, lead)
            ? trace_event_numbered(s->t, strtoull(citation + strlen(lead), NULL, 10))
            : NULL;
    const bool has_times = !s->hides_time && !s->options.medium && !s->t->imported;
    if (e && has_times)
        return words_join(&s->arena, SINCE, words_number(&s->arena, e->at_us / 1000), " ms",
                          NULL);
    if (!e || e->at_us + 1000 > now_us)
        return SINCE "an earlier step";
    return words_join(&s->arena, " in the last ",
                      trace_duration((now_us - e->at_us) / 1000 * 1000).text, NULL);
}

const char *figure_without_advice(excerpt *s, const char *text)
{
    const char *advice = strstr(text, "; try `");
    if (!advice)
        advice = strstr(text, "; add `");
    if (!advice)
        return text;
    return words_join(&s->arena, sim_arena_text(&s->arena, text, (size_t)(advice - text)), ".",
                      NULL);
}

const char *figure_without_numbers(excerpt *s, const char *text, sim_us now_us)
{
    sim_text out = sim_text_of("");
    while (*text) {
        const size_t bytes = citation_bytes(text);
        sim_text_add(&out, text, !bytes);
        sim_text_put(&out, bytes && sim_starts_with(text, UNTIL) ? UNTIL "a later step" : "");
        sim_text_put(&out, bytes && sim_starts_with(text, BECAUSE) ? BECAUSE "a step" : "");
        if (bytes && sim_starts_with(text, SINCE))
            sim_text_put(&out, since_words(s, text, now_us));
        text += bytes ? bytes : 1;
    }
    return sim_arena_keep(&s->arena, &out);
}
