/* line_effects.c - divides a trace among the lines of its scenario (see line_effects.h).
 *
 * An event names the line of its command, but not the call or the loop that led there.  So the
 * events are matched with the scenario's steps, which know both. */
#include "scenarios/run/line_effects.h"
#include "scenarios/lang/outline.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

typedef struct span_list {
    line_span *at;
    size_t n, capacity;
} span_list;

bool line_event_opens_step(const trace_event *e)
{
    if (e->kind == SIM_EVENT_NOTE)
        return !e->cause && !e->node_id && !e->as->text.skipped;
    return e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_EXPECT;
}

/* The events from seq on belong to this line, until the next call with another line. */
static void continue_with(span_list *spans, const trace *t, uint32_t line, uint64_t seq)
{
    if (spans->n && spans->at[spans->n - 1].line == line)
        return;
    if (spans->n)
        spans->at[spans->n - 1].last = seq - 1;
    SIM_LIST_ADD(spans, (line_span){line, seq, t->events_n});
}

static bool is_first_event(const scenario_step_cursor *step, const trace_event *e)
{
    static const sim_event_kind kinds[] = {[SCENARIO_EMITS_COMMAND] = SIM_EVENT_COMMAND,
                                           [SCENARIO_EMITS_EXPECT] = SIM_EVENT_EXPECT,
                                           [SCENARIO_EMITS_NOTE] = SIM_EVENT_NOTE};
    return e->line == step->line && e->kind == kinds[step->emits];
}

/* Zero-initialized, it stands before the first step. */
typedef struct step_match {
    scenario_step_cursor step;
    uint64_t seq;  /* the step's first event */
    bool violated; /* and that has ended the run */
} step_match;

/* Moves to the next step that has run.  False: there is none. */
static bool match_next_step(const trace *t, const scenario *s, step_match *m)
{
    if (!scenario_next_step(s, &m->step))
        return false;
    while (m->seq < t->events_n) {
        const trace_event *e = &t->events[m->seq++];
        m->violated |= e->kind == SIM_EVENT_VIOLATION && !scenario_goes_on(s);
        if (!line_event_opens_step(e) ||
            trace_verb(e) == SIM_VERB_OPTION) /* set-up is no step */
            continue;
        /* An expected violation skips to the last step. */
        for (bool more = m->violated; more;)
            more = scenario_next_step(s, &m->step);
        if (is_first_event(&m->step, e))
            return true;
    }
    return false;
}

static void match_steps(const trace *t, const scenario *s, span_list *spans)
{
    if (scenario_elected_line(s) && t->events_n && t->events[0].kind != SIM_EVENT_SECTION)
        continue_with(spans, t, scenario_elected_line(s), 1);
    for (step_match m = {0}; match_next_step(t, s, &m);)
        continue_with(spans, t, m.step.top, m.seq);
}

bool line_calls_find(const trace *t, const scenario *s, uint32_t line, line_call_fn *fn,
                     void *self)
{
    size_t next_call = 0;
    for (step_match m = {0}; match_next_step(t, s, &m);) {
        const size_t steps_n = scenario_call_steps(s, &m.step, line);
        if (steps_n && m.step.next_step >= next_call) {
            next_call = m.step.next_step + steps_n;
            fn(self, m.seq);
        }
    }
    return next_call != 0;
}

static int by_line(const void *a, const void *b)
{
    return SIM_COMPARE(((const line_span *)a)->line, ((const line_span *)b)->line);
}

/* Without the scenario, blocks are unknown.  Lines that run again are left out. */
static void match_lines(const trace *t, span_list *spans)
{
    for (uint64_t seq = 1; seq <= t->events_n; seq++)
        if (line_event_opens_step(&t->events[seq - 1]))
            continue_with(spans, t, t->events[seq - 1].line, seq);
    if (!spans->n)
        return;
    line_span *sorted = sim_alloc(spans->n * sizeof *sorted);
    memcpy(sorted, spans->at, spans->n * sizeof *sorted);
    qsort(sorted, spans->n, sizeof *sorted, by_line);
    size_t kept = 0;
    for (size_t i = 0; i < spans->n; i++) {
        const bool again = (i && sorted[i - 1].line == sorted[i].line) ||
                           (i + 1 < spans->n && sorted[i + 1].line == sorted[i].line);
        if (!again)
            spans->at[kept++] = sorted[i];
    }
    spans->n = kept;
    free(sorted);
}

static int by_first(const void *a, const void *b)
{
    return SIM_COMPARE(((const line_span *)a)->first, ((const line_span *)b)->first);
}

const line_span *line_spans_find(const trace *t, const scenario *s, sim_arena *arena, size_t *n)
{
    span_list spans = {0};
    if (s)
        match_steps(t, s, &spans);
    else if (!trace_is_recording(t))
        match_lines(t, &spans);
    line_span *kept = sim_arena_take(arena, (spans.n + 1) * sizeof *kept);
    if (spans.n) {
        memcpy(kept, spans.at, spans.n * sizeof *kept);
        qsort(kept, spans.n, sizeof *kept, by_first);
    }
    *n = spans.n;
    free(spans.at);
    return kept;
}

/* ---- texts ---------------------------------------------------------------------------- */

static void describe_spans(const trace *t, const line_span *spans, size_t n, line_effects *out)
{
    trace_change_reader *reader = trace_change_reader_new(t);
    out->at = sim_arena_take(&out->arena, (n + 1) * sizeof *out->at);
    out->n = n;
    for (size_t i = 0; i < n; i++) {
        const trace_changes *c =
            trace_changes_read(reader, spans[i].line, spans[i].first, spans[i].last);
        sim_text text = sim_text_formatted(
            "%s%s%s", c->text.at, c->text.len && c->failure.len ? "; " : "", c->failure.at);
        out->at[i] = (line_effect){spans[i], c->kind, sim_arena_keep(&out->arena, &text),
                                   sim_arena_text(&out->arena, c->text.at, c->text.len),
                                   c->failure.len > 0};
    }
    qsort(out->at, n, sizeof *out->at, by_line); /* an effect begins with its span */
    trace_change_reader_free(reader);
}

void line_effects_of_run(const run *r, line_effects *out)
{
    *out = (line_effects){0};
    describe_spans(r->trace, r->spans, r->spans_n, out);
}

void line_effects_of_trace(const trace *t, const scenario *s, line_effects *out)
{
    size_t n;
    *out = (line_effects){0};
    const line_span *spans = line_spans_find(t, s, &out->arena, &n);
    describe_spans(t, spans, n, out);
}

const line_effect *line_effect_of(const line_effects *effects, uint32_t line)
{
    const line_span wanted = {.line = line};
    return effects->n ? bsearch(&wanted, effects->at, effects->n, sizeof *effects->at, by_line)
                      : NULL;
}

void line_effects_write_json(const line_effects *effects, trace_out *o)
{
    const char *start = "[";
    trace_out_char(o, '[');
    for (size_t i = 0; i < effects->n; i++) {
        const line_effect *e = &effects->at[i];
        if (e->kind == TRACE_OBSERVED || !*e->changes)
            continue;
        trace_out_put(o, start);
        trace_out_u64(o, e->span.line);
        trace_out_put(o, e->kind == TRACE_UNCHANGED ? ",\"idle\"," : ",\"changed\",");
        trace_out_json_text(o, e->changes);
        trace_out_char(o, ']');
        start = ",[";
    }
    trace_out_char(o, ']');
}

void line_effects_free(line_effects *effects)
{
    sim_arena_free(&effects->arena);
    *effects = (line_effects){0};
}
