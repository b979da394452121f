/* library_text.c - see traces/text/library_text.h. */
#include "traces/text/library_text.h"
#include "sim/base/memory.h"
#include "sim/checker/rules.h"
#include "traces/causes/dependencies.h"
#include "traces/model/event_times.h"
#include "traces/model/phrases.h"
#include "traces/model/steps.h"
#include "traces/model/typed_fields.h"
#include "traces/reason.h"

#include <stdlib.h>
#include <string.h>

enum { LINES_OF_AN_EVENT = 16, LINES_OF_A_REPETITION = 3, LAST_EVENTS = 4 };
enum { SHORT_EVENTS = 3, SHORT_LINES_OF_AN_EVENT = 4 };

/* ---- one event --------------------------------------------------------------------------- */

static const char *next_line(const char *line)
{
    const size_t len = strcspn(line, "\n");
    return line + len + (line[len] == '\n');
}

static void put_lines(const char *text, const char *margin, char sign, uint32_t lines_max,
                      sim_text *out)
{
    uint32_t n = 0;
    for (const char *line = text; line && *line; line = next_line(line))
        n++;
    const uint32_t hidden = n > lines_max ? n - lines_max + 1 : 0;
    const uint32_t first_hidden = lines_max / 2;
    const char *line = text;
    for (uint32_t i = 0; i < n; i++, line = next_line(line)) {
        const int len = (int)strcspn(line, "\n");
        if (i < first_hidden || i >= first_hidden + hidden)
            sim_text_format(out, "%s%c%s%.*s\n", margin, sign, len ? " " : "", len, line);
        else if (i == first_hidden)
            sim_text_format(out, "%s(%u more lines; `replay --at` shows them)\n", margin,
                            hidden);
    }
}

void trace_library_lines(const trace_event *e, const char *margin, uint32_t lines_max,
                         sim_text *out)
{
    if (!e->library)
        return;
    put_lines(e->library->output, margin, '|', lines_max, out);
    put_lines(e->library->reports, margin, '=', lines_max, out);
}

/* ---- a failure --------------------------------------------------------------------------- */

/* Each of these two sets `chosen`, by seq. */
static bool choose_guilty(const trace *t, const trace_event *failure, bool only_marked,
                          bool *chosen)
{
    const bool violates = failure->kind == SIM_EVENT_VIOLATION;
    if (!trace_is_failure(failure))
        return false;
    trace_dependencies d;
    trace_dependencies_of(t, failure, &d);
    uint64_t steps[TRACE_REPORT_STEPS_MAX];
    uint64_t further;
    const uint32_t n = trace_nearest_steps(t, &d, steps, trace_report_steps(t, &d), &further);
    for (uint32_t i = 0; i < n; i++) {
        if (only_marked && !trace_mark_of(&d, steps[i]))
            continue;
        const uint64_t cause = t->events[steps[i] - 1].cause;
        chosen[cause] |= cause && t->events[cause - 1].kind == SIM_EVENT_COMMAND;
        for (uint64_t seq = steps[i]; seq && seq <= failure->seq; seq = d.next[seq])
            chosen[seq] = true;
    }
    /* A fact without an event comes from the first boots, whose text is at event 1. */
    for (int fact = 0; violates && fact < 2; fact++)
        chosen[trace_violation_seq(failure, fact)] = true;
    chosen[1] |= violates && !failure->cause;
    trace_dependencies_free(&d);
    return n > 0 || violates;
}

/* Those of all nodes, because they may share a process. */
static void choose_last(const trace *t, const trace_event *failure, bool *chosen)
{
    uint32_t n = 0;
    for (uint64_t seq = failure->seq; seq > 0 && n < LAST_EVENTS; seq--) {
        const trace_event *e = &t->events[seq - 1];
        chosen[seq] = e->library && e->library->output;
        n += chosen[seq];
    }
}

static bool has_library_text(const trace *t)
{
    for (uint64_t i = 0; i < t->events_n; i++)
        if (t->events[i].library)
            return true;
    return false;
}

/* Whether `shown` has all lines of the text, in their order. */
static bool is_shown(const char *text, const char *shown)
{
    sim_text wanted = {0};
    for (const char *line = text; shown && line && *line; line = next_line(line)) {
        sim_text_clear(&wanted);
        sim_text_format(&wanted, "%.*s", (int)strcspn(line, "\n"), line);
        if (wanted.len && (shown = strstr(shown, wanted.at)))
            shown += wanted.len;
    }
    sim_text_free(&wanted);
    return shown != NULL;
}

static bool has_lines(const trace_event *e, bool shows_reports)
{
    return e->library && (e->library->output || shows_reports);
}

static void keep_last(const trace *t, uint64_t end, bool shows_reports, bool *chosen)
{
    uint32_t n = 0;
    for (uint64_t seq = end; seq > 0; seq--)
        chosen[seq] =
            chosen[seq] && has_lines(&t->events[seq - 1], shows_reports) && n++ < SHORT_EVENTS;
}

static void put_output(const trace *t, const trace_event *failure, const char *shown,
                       bool is_short, bool colour, sim_text *out)
{
    if (!has_library_text(t))
        return;
    failure = failure ? failure : &t->events[trace_failing_seq(t) - 1];
    bool *chosen = sim_alloc((size_t)t->events_n + 1);
    const bool has_steps = choose_guilty(t, failure, is_short, chosen);
    if (!has_steps)
        choose_last(t, failure, chosen);
    const bool shows_reports =
        failure->kind == SIM_EVENT_VIOLATION &&
        check_rule_is_about_reports(check_rule_named(failure->as->violation.rule));
    if (is_short)
        keep_last(t, failure->seq, shows_reports, chosen);
    const uint32_t lines_max =
        is_short && has_steps ? SHORT_LINES_OF_AN_EVENT : LINES_OF_AN_EVENT;
    const char *heading = !has_steps ? "What the library printed last"
                          : shows_reports
                              ? "What the library printed (|) and reported (=) in these steps"
                              : "What the library printed in these steps";
    for (const trace_event *e = t->events; e < t->events + failure->seq; e++) {
        if (!chosen[e->seq] || !has_lines(e, shows_reports))
            continue;
        if (heading)
            trace_put_heading(heading, colour, out);
        heading = NULL;
        sim_text_put(out, "  ");
        trace_event_line(t, e, colour, out);
        sim_text_char(out, '\n');
        const bool repeats = is_shown(e->library->output, shown);
        put_lines(e->library->output, "      ", '|',
                  repeats ? LINES_OF_A_REPETITION : lines_max, out);
        if (shows_reports)
            put_lines(e->library->reports, "      ", '=', LINES_OF_AN_EVENT, out);
    }
    free(chosen);
}

void trace_guilty_output(const trace *t, const trace_event *failure, const char *shown,
                         bool colour, sim_text *out)
{
    put_output(t, failure, shown, false, colour, out);
}

/* Whether a line has failed, and the short report shows no step for it. */
static bool is_blameless(const trace *t, const trace_event *failure)
{
    trace_dependencies d;
    if (failure && trace_is_failure(failure))
        trace_dependencies_of(t, failure, &d);
    else
        trace_dependencies_find(t, &d);
    const bool blames = d.blames || t->violated || trace_engine_failure(t);
    trace_dependencies_free(&d);
    return !blames;
}

/* A line fails if its request is refused at once, and no expectation asks about that. */
static uint64_t find_failing_refusal(const trace *t)
{
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (e->kind == SIM_EVENT_RESPONSE && e->as->request.status != SIM_STATUS_OK &&
            e->cause && t->events[e->cause - 1].kind == SIM_EVENT_REQUEST &&
            trace_failure_at_line(t, e->line))
            return e->seq;
    return 0;
}

uint64_t trace_failing_step(const trace *t)
{
    const trace_event *failure = trace_event_numbered(t, t->first_failure);
    if (!failure)
        return find_failing_refusal(t);
    if (failure->kind != SIM_EVENT_EXPECT)
        return 0;
    const trace_event *e = trace_event_numbered(t, trace_reason(t, failure));
    if (!e)
        return 0;
    if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
        return e->seq;
    trace_waiting why;
    return trace_why_it_fails(t, failure->seq, &why) && why.differs ? e->seq : 0;
}

void trace_failing_output(const trace *t, bool colour, sim_text *out)
{
    const uint64_t member = has_library_text(t) ? trace_failing_step(t) : 0;
    if (!member)
        return;
    uint64_t *step = sim_alloc(((size_t)t->events_n + 1) * sizeof *step);
    uint64_t *next = sim_alloc(((size_t)t->events_n + 1) * sizeof *next);
    steps_find(t, step, next);
    sim_text lines = {0};
    for (uint64_t seq = step[member]; seq; seq = next[seq]) {
        const trace_event *e = &t->events[seq - 1];
        if (has_lines(e, /*shows_reports=*/false))
            sim_text_format(&lines, "%s%s", lines.len ? "\n" : "", e->library->output);
    }
    if (lines.len) {
        trace_put_heading("What the library printed in the failing step", colour, out);
        sim_text_put(out, "  ");
        trace_event_line(t, &t->events[step[member] - 1], colour, out);
        sim_text_char(out, '\n');
        put_lines(lines.at, "      ", '|', SHORT_LINES_OF_AN_EVENT, out);
    }
    sim_text_free(&lines);
    free(step);
    free(next);
}

void trace_guilty_output_short(const trace *t, const trace_event *failure, const char *shown,
                               bool colour, sim_text *out)
{
    if (!has_library_text(t))
        return;
    if (is_blameless(t, failure))
        trace_failing_output(t, colour, out);
    else
        put_output(t, failure, shown, true, colour, out);
}
