/* debugger_lines.c - see debugger_lines.h. */
#include "tools/wavetank/replay/debugger_lines.h"
#include "scenarios/lang/outline.h"
#include "scenarios/run/annotated_text.h"
#include "sim/base/input.h"
#include "tools/wavetank/load/load.h"
#include "traces/model/server_logs/origin.h"

#include <inttypes.h>
#include <string.h>

enum { LINES_AROUND = 4, MARGIN_COLUMNS = 8, COLUMNS_MIN = 30 };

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

typedef struct line_search {
    const stop_range *range;
    uint64_t found;
} line_search;

static void offer_event(void *self, uint64_t seq)
{
    line_search *search = self;
    if (stop_range_takes(search->range, seq) && (search->range->wants_last || !search->found))
        search->found = seq;
}

/* No event names a loop or a call, so these are found through the scenario's steps. */
static void search_in_blocks(const trace *t, uint32_t line, line_search *search)
{
    load parsed;
    const scenario *s = load_from_header(&parsed, &t->header) ? parsed.scenario : NULL;
    line = s ? scenario_skip_loop_heads(s, line) : line;
    if (!s || !line_calls_find(t, s, line, offer_event, search))
        for (uint64_t seq = search->range->low; seq <= search->range->high; seq++)
            if (t->events[seq - 1].line == line && begins_line(t, seq))
                offer_event(search, seq);
    load_free(&parsed);
}

uint64_t debugger_find_line(debugger *d, uint32_t line, const stop_range *range)
{
    annotate(d);
    const line_effect *effect = line_effect_of(&d->effects, line);
    line_search search = {.range = range};
    if (effect)
        offer_event(&search, effect->span.first);
    else
        search_in_blocks(d->trace, line, &search);
    return search.found;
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
        debugger_find_line(d, (uint32_t)line,
                           &(stop_range){.low = 1, .high = d->trace->events_n}))
        return true;
    sim_text_format(&d->answer,
                    "no event of this run begins at line %" PRIu64 "\n"
                    "  = choose a line with a command; :list shows the lines\n",
                    line);
    return false;
}

/* The bytes of a comment that go into one row: whole clauses, or else whole words. */
static size_t comment_part(const char *text, int columns)
{
    const size_t len = strlen(text);
    size_t fits = 0;
    for (bool printable; fits < len && columns-- > 0;)
        fits += sim_text_next(text + fits, len - fits, &printable);
    for (size_t end = fits; fits < len && end; end--)
        if (text[end] == ' ' && text[end - 1] == ';')
            return end;
    for (size_t end = fits; fits < len && end; end--)
        if (text[end] == ' ')
            return end;
    return fits;
}

/* A comment that is too wide moves closer to the words, or else into rows below them. */
static void put_line(const char *line, const line_effect *effect, int columns, sim_text *out)
{
    static const char margin[] = "\n      |     # ";
    sim_text text = sim_text_formatted("    # %s", effect ? effect->text : "");
    const char *gap = columns >= COLUMNS_MIN ? strstr(line, text.at) : NULL;
    sim_text_free(&text);
    const size_t room = (size_t)columns - MARGIN_COLUMNS;
    if (!gap || sim_text_cells(line, strlen(line)) <= room) {
        sim_text_put(out, line);
        return;
    }
    const char *comment = gap + strlen("    # ");
    while (gap > line && gap[-1] == ' ')
        gap--;
    sim_text_add(out, line, (size_t)(gap - line));
    if (sim_text_cells(line, (size_t)(gap - line)) + strlen("  # ") +
            sim_text_cells(comment, strlen(comment)) <=
        room) {
        sim_text_format(out, "  # %s", comment);
        return;
    }
    for (size_t len; *comment; comment += len + strspn(comment + len, " ")) {
        len = comment_part(comment, columns - (int)strlen(margin + 1));
        sim_text_format(out, "%s%.*s", margin, (int)len, comment);
    }
}

bool debugger_list_lines(debugger *d, uint64_t line)
{
    if (!has_scenario(d))
        return false;
    annotate(d);
    const uint32_t current = d->trace->events[d->seq - 1].line;
    const uint64_t middle = line ? line : current;
    const char *at = d->annotated.at + sim_byte_order_mark_len(d->annotated.at);
    uint64_t number = 1;
    sim_text lines = {0}, text = {0}, printable = {0};
    for (; *at && number <= middle + LINES_AROUND; number++) {
        const size_t len = strcspn(at, "\n");
        if (number + LINES_AROUND >= middle) {
            sim_text_clear(&text);
            sim_text_add(&text, at, len - (len && at[len - 1] == '\r'));
            sim_text_format(&lines, "%c%4" PRIu64 " |%s", number == current ? '>' : ' ', number,
                            text.len ? " " : "");
            sim_text_clear(&printable);
            trace_put_printable(trace_or_empty(text.at), &printable);
            put_line(trace_or_empty(printable.at),
                     line_effect_of(&d->effects, (uint32_t)number), d->columns, &lines);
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
    sim_text_free(&printable);
    return middle < number;
}
