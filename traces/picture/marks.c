/* marks.c - see marks.h. */
#include "traces/picture/marks.h"

#include "traces/model/typed_fields.h"
#include "traces/picture/figure.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/notes.h"

#include <stdlib.h>

/* ---- expectations ---- */

void marks_place_expectation(excerpt *s, moment *m, const trace_event *expectation)
{
    const sim_set named = trace_expectation_nodes(s->t, expectation);
    for (sim_id id = 0; (id = sim_next(named, id));)
        notes_add_column(m, s->column_of[id]);
}

static moment *new_mark(excerpt *s, const trace_event *e, const char *words)
{
    moment *m = moment_new_band(s, MOMENT_NOTE, e);
    moment_add_text(s, m, LOOK_TROUBLE, NULL, words);
    return m;
}

/* The band of the failure needs the whole width for its explanation. */
static void mark_failure(excerpt *s, moment *failure, moment_list *out)
{
    const trace_event *e = failure->head.first;
    if (failure->kind != MOMENT_FAILURE || e->kind != SIM_EVENT_EXPECT || failure->reason)
        return;
    moment *m = new_mark(
        s, e,
        words_whole(&s->arena, "not true: ", author_words(s, e->as->expect.condition), NULL));
    marks_place_expectation(s, m, e);
    if (m->note.columns)
        moments_add(out, m);
}

/* ---- requests without an answer ---- */

typedef struct open_requests { /* of one column */
    const trace_event *first, *last;
    uint64_t n;
} open_requests;

/* Where the request is marked, or EVERYWHERE.  A band tells what becomes of those of a load
 * that it counts, and a client that has given up waits for nothing. */
static int32_t column_of_open(excerpt *s, const trace_event *e)
{
    const request_record *r =
        e->kind == SIM_EVENT_REQUEST ? request_record_of(s->model, e) : NULL;
    if (!r || e != r->first_attempt || (r->outcome && r->outcome->seq <= s->last))
        return EVERYWHERE;
    const char *client = figure_client_of(s, e);
    if (client)
        return load_lifelines_script_column(s, client);
    const trace_event *load = excerpt_load_of(s, e);
    const moment *m = moments_of(&s->index, e->seq);
    if (load && (!m || m->shown_in))
        return EVERYWHERE;
    if (load && load->as->command.load)
        return load_lifelines_waiting_column(s, e);
    return s->column_of[(r->last_attempt->seq <= s->last ? r->last_attempt : e)->node_id];
}

static const char *command_words(excerpt *s, const trace_event *request)
{
    return quoted_words(s, figure_client_of(s, request) ? figure_command_of(s, request)
                                                        : request->as->request.command);
}

static void mark_open_requests(excerpt *s, moment_list *out)
{
    sim_arena *a = &s->arena;
    open_requests open[SIM_NODES_MAX] = {0};
    for (const trace_event *e = &s->t->events[s->first - 1]; e < s->t->events + s->last; e++) {
        const int32_t column = column_of_open(s, e);
        if (column < 0)
            continue;
        open[column].first = open[column].n++ ? open[column].first : e;
        open[column].last = e;
    }
    for (int32_t i = 0; i < s->columns_n; i++) {
        if (!open[i].n)
            continue;
        const char *first = command_words(s, open[i].first);
        const char *last = command_words(s, open[i].last);
        const char *count = open[i].n > 1 ? words_count(a, open[i].n, "request") : "";
        const char *between = open[i].n == 2 ? ", " : " … ";
        moment *m = new_mark(s, &s->t->events[s->last - 1],
                             words_whole(a, count, *count ? " " : "", "unanswered: ", first,
                                         strcmp(first, last) ? between : NULL, last, NULL));
        notes_add_column(m, i);
        if (out->n && out->at[out->n - 1]->at_us > m->at_us) /* a last wait has ended */
            m->at_us = out->at[out->n - 1]->at_us;
        moments_add(out, m);
    }
}

void marks_add(excerpt *s)
{
    size_t end = s->moments.n; /* a failure that ends the diagram stays its last row */
    while (end && s->moments.at[end - 1]->kind >= MOMENT_FAILURE &&
           s->moments.at[end - 1]->kind != MOMENT_NOTE &&
           s->moments.at[end - 1]->at_us == s->t->events[s->last - 1].at_us)
        end--;
    moment_list out = {0};
    for (size_t i = 0; i <= s->moments.n; i++) {
        /* A recording may just lack the answer. */
        if (i == end && !trace_is_recording(s->t))
            mark_open_requests(s, &out);
        if (i == s->moments.n)
            break;
        mark_failure(s, s->moments.at[i], &out);
        moments_add(&out, s->moments.at[i]);
    }
    for (size_t i = 0; i < out.n; i++)
        if (out.at[i]->kind == MOMENT_NOTE && !out.at[i]->names)
            out.at[i]->names = i ? out.at[i - 1]->names : s->names_at_start;
    free((void *)s->moments.at);
    s->moments = out;
}
