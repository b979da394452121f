/* print_claims.c - prints what the reasons and the summary of a trace claim, for checker.py.
 *
 *     print_claims TRACE…
 *
 * Each trace gets one line of JSON: its paragraphs, in which each line has its text, the period
 * that it is about, and the events that it rests on.  These are the lines that a report prints.
 */
#include "traces/export/summary_text.h"
#include "traces/model/violations.h"
#include "traces/waiting/unmet.h"
#include "traces/waiting/waiting.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

static json_t *add_paragraph(json_t *paragraphs, const char *heading)
{
    json_t *lines = json_array();
    json_array_append_new(paragraphs, json_pack("{ss so}", "heading", heading, "lines", lines));
    return lines;
}

static json_t *add_line(json_t *lines, const char *text, sim_us from_us, sim_us to_us,
                        uint64_t as_of)
{
    json_t *events = json_array();
    json_array_append_new(lines, json_pack("{ss sI sI sI so}", "text", text, "from_us",
                                           (json_int_t)from_us, "to_us", (json_int_t)to_us,
                                           "as_of", (json_int_t)as_of, "events", events));
    return events;
}

static void add_reason(json_t *paragraphs, const trace_waiting *why)
{
    json_t *lines = add_paragraph(paragraphs, trace_waiting_heading(why));
    for (const trace_waiting_line *x = why->lines; x < why->lines + why->lines_n; x++) {
        json_t *events = add_line(lines, x->text, x->from_us, x->to_us, x->as_of);
        for (uint32_t i = 0; i < x->events_n; i++)
            json_array_append_new(events, json_integer((json_int_t)x->events[i]));
    }
}

/* The words with which the report of a search describes a failed expectation. */
static void add_unmet(json_t *paragraphs, const trace *t, const trace_event *e)
{
    bool (*const tellers[])(const trace *, const trace_event *, sim_text *) = {
        trace_unmet_request, trace_unmet_state, trace_unmet_circumstances};
    json_t *lines = add_paragraph(paragraphs, "What is unmet");
    for (size_t i = 0; i < sizeof tellers / sizeof *tellers; i++) {
        sim_text text = {0};
        if (tellers[i](t, e, &text))
            add_line(lines, text.at, e->at_us - trace_unmet_waited_us(t, e), e->at_us, e->seq);
        sim_text_free(&text);
    }
}

/* A row other than an outage begins at its event, and may take in any later one.  The reasons
 * are left out, because they have their own paragraph. */
static void add_summary(json_t *paragraphs, const trace *t)
{
    trace_summary summary;
    trace_summary_find(t, NULL, &summary);
    json_t *lines = add_paragraph(paragraphs, "Summary");
    for (const trace_summary_row *row = summary.at; row < summary.at + summary.n; row++)
        if (!row->explains)
            json_array_append_new(
                add_line(
                    lines, row->text, row->to_us ? row->from_us : t->events[row->seq - 1].at_us,
                    row->to_us ? row->to_us : t->events[t->events_n - 1].at_us, t->events_n),
                json_integer((json_int_t)row->seq));
    trace_summary_free(&summary);
}

static void print_claims(const trace *t)
{
    json_t *paragraphs = json_array();
    const trace_event *failure = t->first_failure ? &t->events[t->first_failure - 1] : NULL;
    trace_waiting why, path;
    if (trace_why_run_fails(t, &why)) {
        add_reason(paragraphs, &why);
        if (failure && trace_why_awaited(t, failure->seq, &why, &path))
            add_reason(paragraphs, &path);
        why.lines_n = 0; /* the debugger tells the whole path */
        if (failure && trace_why_awaited(t, failure->seq, &why, &path))
            add_reason(paragraphs, &path);
    }
    const trace_event *last = t->events_n ? &t->events[t->events_n - 1] : NULL;
    if (last && trace_passed_violation(t) && last->kind == SIM_EVENT_EXPECT &&
        trace_is_failure(last)) {
        trace_faults_after_violation(t, last->seq, &why);
        add_reason(paragraphs, &why);
    }
    if (failure && failure->kind == SIM_EVENT_EXPECT)
        add_unmet(paragraphs, t, failure);
    add_summary(paragraphs, t);
    json_dumpf(paragraphs, stdout, JSON_COMPACT);
    putchar('\n');
    json_decref(paragraphs);
}

/* NULL if the file is no trace. */
static trace *read_trace(const char *path)
{
    FILE *file = fopen(path, "rb");
    if (!file)
        return NULL;
    sim_text bytes = {0};
    char block[BUFSIZ];
    for (size_t n; (n = fread(block, 1, sizeof block, file));)
        sim_text_add(&bytes, block, n);
    (void)fclose(file);
    trace_error error;
    trace *t = bytes.len ? trace_read(bytes.at, bytes.len, &error) : NULL;
    sim_text_free(&bytes);
    return t;
}

int main(int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        trace *t = read_trace(argv[i]);
        if (!t) {
            (void)fprintf(stderr, "%s is no trace\n", argv[i]);
            return EXIT_FAILURE;
        }
        print_claims(t);
        trace_free(t);
    }
    return EXIT_SUCCESS;
}
