/* marks.c - adds red notes to the lifelines of a diagram, for what should have happened there:
 * "not true: n3 commit 2" for a failed expectation, and "unanswered: add 1" for a request that
 * has no answer at the end of the section. */
#include "traces/picture/marks.h"

#include "traces/model/typed_fields.h"
#include "traces/picture/diagram.h"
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

/* If the moment is the band of a failed expectation, adds a note at the nodes that this names.
 * The band itself cannot stand there, because its explanation needs the whole width. */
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

/* The column at which this event is marked as an unanswered request, or EVERYWHERE for none. */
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
    if (load && (!m || m->shown_in)) /* its node is not shown, or a band counts it */
        return EVERYWHERE;
    if (load && load->as->command.load) /* a named load, which may have given up */
        return load_lifelines_waiting_column(s, e);
    const trace_event *attempt = r->last_attempt->seq <= s->last ? r->last_attempt : e;
    return s->column_of[attempt->node_id];
}

static const char *command_words(excerpt *s, const trace_event *request)
{
    return quoted_words(s, figure_client_of(s, request) ? figure_command_of(s, request)
                                                        : request->as->request.command);
}

/* "unanswered: add 1", or "5 requests unanswered: add 1 … add 5" */
static const char *open_words(excerpt *s, const open_requests *open)
{
    sim_arena *a = &s->arena;
    const char *commands = command_words(s, open->first);
    const char *last = command_words(s, open->last);
    if (strcmp(commands, last) != 0)
        commands = words_whole(a, commands, open->n == 2 ? ", " : " … ", last, NULL);
    if (open->n == 1)
        return words_whole(a, "unanswered: ", commands, NULL);
    return words_whole(a, words_count(a, open->n, "request"), " unanswered: ", commands, NULL);
}

static void mark_open_requests(excerpt *s, moment_list *out)
{
    open_requests open[SIM_NODES_MAX] = {0}; /* by column */
    for (const trace_event *e = &s->t->events[s->first - 1]; e < s->t->events + s->last; e++) {
        const int32_t column = column_of_open(s, e);
        if (column == EVERYWHERE)
            continue;
        if (!open[column].n)
            open[column].first = e;
        open[column].last = e;
        open[column].n++;
    }
    for (int32_t i = 0; i < s->columns_n; i++) {
        if (!open[i].n)
            continue;
        moment *m = new_mark(s, &s->t->events[s->last - 1], open_words(s, &open[i]));
        notes_add_column(m, i);
        /* Time may have passed since the last event. */
        if (out->n && out->at[out->n - 1]->at_us > m->at_us)
            m->at_us = out->at[out->n - 1]->at_us;
        moments_add(out, m);
    }
}

/* ---- all marks ---- */

/* Where the bands of a failure begin that ends the diagram; without one, the end of the list.
 */
static size_t start_of_final_failure(const excerpt *s)
{
    const uint64_t end_us = s->t->events[s->last - 1].at_us;
    size_t start = s->moments.n;
    while (start > 0 && band_tells_failure(s->moments.at[start - 1]->kind) &&
           s->moments.at[start - 1]->at_us == end_us)
        start--;
    return start;
}

static void copy_with_marks(excerpt *s, size_t first, size_t end, moment_list *out)
{
    for (size_t i = first; i < end; i++) {
        mark_failure(s, s->moments.at[i], out);
        moments_add(out, s->moments.at[i]);
    }
}

void marks_add(excerpt *s)
{
    const size_t failure = start_of_final_failure(s); /* it stays the last row */
    moment_list out = {0};
    copy_with_marks(s, 0, failure, &out);
    if (!trace_is_recording(s->t)) /* a recording may just lack the answer */
        mark_open_requests(s, &out);
    copy_with_marks(s, failure, s->moments.n, &out);
    for (size_t i = 0; i < out.n; i++) /* the names that `let` has given hold at a mark too */
        if (out.at[i]->kind == MOMENT_NOTE && !out.at[i]->names)
            out.at[i]->names = i ? out.at[i - 1]->names : s->names_at_start;
    free((void *)s->moments.at);
    s->moments = out;
}
