/* debugger_lines.c - see debugger_lines.h. */
#include "tools/replay/debugger_lines.h"
#include "scenarios/run/annotated_text.h"
#include "tools/load.h"
#include "traces/origin.h"

#include <inttypes.h>
#include <string.h>

enum { LINES_AROUND = 4 };

/* The scenario cannot be parsed if it uses words of an engine that was not given.  The effects
 * are then found without it. */
static void annotate(debugger *d)
{
    if (d->annotated.at || trace_is_recording(d->trace))
        return;
    load parsed;
    const scenario *s = load_from_header(&parsed, &d->trace->header) ? parsed.scenario : NULL;
    line_effects_of_trace(d->trace, s, &d->effects);
    sim_text_put(&d->annotated, "");
    annotated_text(d->trace, s, &d->effects, &d->annotated);
    load_free(&parsed);
}

/* A section without a line of its own has the line of its first command. */
static bool begins_line(const trace *t, uint64_t seq)
{
    const trace_event *e = &t->events[seq - 1];
    if (e->kind == SIM_EVENT_SECTION)
        return seq == t->events_n || e[1].line != e->line;
    return line_event_opens_step(e);
}

uint64_t debugger_find_line(debugger *d, uint32_t line, uint64_t low, uint64_t high,
                            bool wants_last)
{
    annotate(d);
    const line_effect *effect = line_effect_of(&d->effects, line);
    if (effect) /* it runs once, and may be a loop or a call, which no event names */
        return low <= effect->span.first && effect->span.first <= high ? effect->span.first : 0;
    uint64_t found = 0;
    for (uint64_t seq = low; seq <= high && (wants_last || !found); seq++)
        if (d->trace->events[seq - 1].line == line && begins_line(d->trace, seq))
            found = seq;
    return found;
}

static bool has_scenario(debugger *d)
{
    if (trace_is_recording(d->trace))
        sim_text_put(&d->answer, "a recording has no scenario, so it has no lines\n");
    return !trace_is_recording(d->trace);
}

bool debugger_check_line(debugger *d, uint64_t line)
{
    if (!has_scenario(d))
        return false;
    if (line && line <= UINT32_MAX &&
        debugger_find_line(d, (uint32_t)line, 1, d->trace->events_n, false))
        return true;
    sim_text_format(&d->answer,
                    "no event of this run begins at line %" PRIu64 "\n"
                    "  = choose a line with a command; :list shows the lines\n",
                    line);
    return false;
}

bool debugger_list_lines(debugger *d, uint64_t line)
{
    if (!has_scenario(d))
        return false;
    annotate(d);
    const uint32_t current = d->trace->events[d->seq - 1].line;
    const uint64_t middle = line ? line : current;
    const char *at = d->annotated.at + (strncmp(d->annotated.at, "\xEF\xBB\xBF", 3) ? 0 : 3);
    uint64_t number = 1;
    sim_text lines = {0}, text = {0};
    for (; *at && number <= middle + LINES_AROUND; number++) {
        const size_t len = strcspn(at, "\n");
        if (number + LINES_AROUND >= middle) {
            sim_text_clear(&text);
            sim_text_add(&text, at, len - (len && at[len - 1] == '\r'));
            sim_text_format(&lines, "%c%4" PRIu64 " |%s", number == current ? '>' : ' ', number,
                            text.len ? " " : "");
            trace_put_printable(trace_or_empty(text.at), &lines);
            sim_text_char(&lines, '\n');
        }
        at += len + (at[len] == '\n');
    }
    if (middle < number)
        sim_text_add(&d->answer, lines.at, lines.len);
    else
        sim_text_format(&d->answer, "the scenario has only %" PRIu64 " lines\n", number - 1);
    sim_text_free(&lines);
    sim_text_free(&text);
    return middle < number;
}
