/* report.c - a moment of a trace, and the one at which a person wants to look first. */
#include "traces/model/phrases.h"
#include "traces/text/cycle_label.h"
#include "traces/text/notation.h"
#include "traces/trace.h"

#include <inttypes.h>
#include <string.h>

static void add_events(const trace *t, uint64_t seq, uint32_t events_max, bool colour,
                       sim_text *out)
{
    uint64_t first = seq > events_max ? seq - events_max + 1 : 1;
    for (uint64_t i = first; i <= seq; i++) {
        trace_event e = t->events[i - 1];
        sim_event_data brief = {.violation = {"", "", "", ""}};
        if (i == seq && e.kind == SIM_EVENT_VIOLATION) { /* its own paragraph has the facts */
            brief.violation.invariant = e.as->violation.invariant;
            e.as = &brief;
        }
        trace_event_line(t, &e, colour, out);
        sim_text_char(out, '\n');
    }
}

enum { QUEUE_SHOWN_MAX = 20, CYCLES_SHOWN_MAX = 3, CYCLE_ROUNDS_MIN = 4 };

/* The last events of a long wait are only its newest round, so its longest cycles come first.
 */
static void add_cycles(trace_model *model, uint64_t seq, sim_text *out)
{
    const trace *t = trace_model_trace(model);
    const trace_event *failure = &t->events[seq - 1];
    if (failure->kind != SIM_EVENT_EXPECT || failure->as->expect.passed)
        return;
    trace_cycle_range range = {.first = seq, .last = seq, .model = model};
    while (range.first > 1 && t->events[range.first - 1].kind != SIM_EVENT_COMMAND)
        range.first--;
    trace_cycles cycles;
    trace_cycles_find(t, &range, &cycles);
    for (int shown = 0; shown < CYCLES_SHOWN_MAX; shown++) {
        trace_cycle *longest = NULL;
        for (size_t i = 0; i < cycles.n; i++) {
            trace_cycle *c = &cycles.at[i];
            if (c->rounds.count >= CYCLE_ROUNDS_MIN && trace_cycle_has_label(c) &&
                (!longest || c->rounds.count > longest->rounds.count))
                longest = c;
        }
        if (!longest)
            break;
        sim_text_format(out, "repeated from " TRACE_PRI_EVENT ": ", longest->rounds.first->seq);
        trace_cycle_label(t, &cycles, longest, TRACE_AS_SCENARIO, out);
        sim_text_char(out, '\n');
        longest->rounds.count = 0;
    }
    trace_cycles_free(&cycles);
}

/* The oldest messages: a link that is held for long has hundreds. */
static void add_queue(const trace_model *model, uint32_t n, bool colour, sim_text *out)
{
    const size_t start = out->len;
    trace_model_queue_lines(model, colour, out);
    if (n <= QUEUE_SHOWN_MAX)
        return;
    const char *end = out->at + start;
    for (uint32_t i = 0; i < QUEUE_SHOWN_MAX; i++)
        end = strchr(end, '\n') + 1;
    out->len = (size_t)(end - out->at);
    sim_text_format(out, "  and %u more\n", n - QUEUE_SHOWN_MAX);
}

void trace_moment(const trace *t, uint64_t seq, uint32_t events_max, bool colour, sim_text *out)
{
    trace_model *model = trace_model_new(t);
    trace_model_seek(model, seq);
    sim_text part = {0};
    uint32_t queue_n = 0;

    sim_text title = sim_text_formatted("Nodes after event %" PRIu64 " of %" PRIu64 ", at ",
                                        seq, t->events_n);
    sim_text_us(&title, trace_model_at_us(model));
    trace_put_heading(title.at, colour, out);
    trace_model_table(model, colour, out);

    trace_model_queue(model, &queue_n);
    sim_text_clear(&title);
    sim_text_format(&title, "Queue (%u message%s in flight)", queue_n, sim_plural(queue_n));
    trace_put_heading(title.at, colour, out);
    add_queue(model, queue_n, colour, out);

    if (events_max > 0 && seq > 0) {
        trace_put_heading(seq > 1 ? "Last events" : "Last event", colour, out);
        add_cycles(model, seq, &part);
        add_events(t, seq, events_max, colour, &part);
        sim_text_lines(out, part.at ? part.at : "", "  ");
    }
    sim_text_free(&title);
    sim_text_free(&part);
    trace_model_free(model);
}

void trace_planted_bugs(const trace_header *header, sim_text *out)
{
    if (!header->bugs_n)
        return;
    sim_text_put(out, header->bugs_n == 1 ? "planted bug:" : "planted bugs:");
    for (uint32_t i = 0; i < header->bugs_n; i++)
        sim_text_format(out, " %s", header->bugs[i]);
    sim_text_char(out, '\n');
}
