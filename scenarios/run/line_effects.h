/* line_effects.h - what each line of a scenario did in one run.
 *
 * `run --annotate`, reports, the debugger, the language server and the web page all show these
 * effects.  Only lines outside blocks have one: a loop or a call has the total effect of all
 * that it runs.
 *
 *     line_effects effects;
 *     line_effects_of_run(&r, &effects);
 *     for (size_t i = 0; i < effects.n; i++)
 *         printf("%u: %s\n", effects.at[i].span.line, effects.at[i].text);
 *     line_effects_free(&effects); */
#ifndef SCENARIOS_RUN_LINE_EFFECTS_H
#define SCENARIOS_RUN_LINE_EFFECTS_H
#include "scenarios/run/run.h"
#include "traces/out.h"
#include "traces/text/changes.h"

typedef struct line_span {
    uint32_t line;
    uint64_t first, last; /* its events */
} line_span;

typedef struct line_effect {
    line_span span;
    trace_change_kind kind;
    const char *text;    /* the changes and the failure; "" if nothing is known */
    const char *changes; /* the same without the failure */
    bool failed;
} line_effect;

typedef struct line_effects {
    line_effect *at; /* in the order of the lines */
    size_t n;
    sim_arena arena;
} line_effects; /* zero-initialized is empty */

/* The run must have recorded all its events. */
void line_effects_of_run(const run *r, line_effects *out);
/* s: the trace's scenario.  If it is NULL, only lines that ran once have an effect. */
void line_effects_of_trace(const trace *t, const scenario *s, line_effects *out);
/* NULL if the line has no effect. */
const line_effect *line_effect_of(const line_effects *effects, uint32_t line);
void line_effects_free(line_effects *effects);

/* Writes [[line, kind, changes], …] for the web page, which marks failures itself. */
void line_effects_write_json(const line_effects *effects, trace_out *o);

/* Whether a command, an expectation or a note of the scenario begins with this event. */
bool line_event_opens_step(const trace_event *e);
/* Reports the first event of each call of a definition on this line.  False: there is none. */
typedef void line_call_fn(void *self, uint64_t seq);
bool line_calls_find(const trace *t, const scenario *s, uint32_t line, line_call_fn *fn,
                     void *self);
/* The first half of line_effects_of_trace(), which formats nothing. */
const line_span *line_spans_find(const trace *t, const scenario *s, sim_arena *arena,
                                 size_t *n);

#endif
