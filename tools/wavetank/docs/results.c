/* results.c - see results.h. */
#include "tools/wavetank/docs/results.h"
#include "sim/base/compare.h"
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/docs/rst.h"
#include "traces/measures/measurement.h"
#include "traces/model/requests/service.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"

#include <inttypes.h>
#include <stdlib.h>

enum { HELD_ROWS_MAX = 100 }; /* a loop can have thousands; those that fail are all listed */

/* ---- the verdict ---- */

static void put_engine(const trace *t, sim_text *out)
{
    sim_text_put(out, ":Engine: ");
    if (t->header.against) {
        sim_text both =
            sim_text_formatted("new: %s; old: %s", t->header.engine, t->header.against);
        rst_line(out, both.at);
        sim_text_free(&both);
    } else if (*trace_library(t)) {
        rst_line(out, trace_library(t));
    } else if (trace_is_recording(t)) {
        sim_text_put(out, "unknown");
    } else {
        sim_text_put(out, "native, the built-in Raft of Wavetank ");
        rst_words(out, trace_or_empty(t->header.program));
    }
    sim_text_char(out, '\n');
}

void results_put_verdict(const trace *t, sim_text *out)
{
    const char *result = t->complete ? t->footer.result : "cut short";
    sim_text_put(out, ":Result: ");
    rst_line(out, *result ? result : "recorded");
    if (!trace_is_recording(t))
        sim_text_format(out, ", with seed %" PRIu64, t->header.seed);
    sim_text_char(out, '\n');
    if (trace_passed_violation(t))
        sim_text_put(out, ":Invariants: not checked after the violation\n");
    if (trace_waivers(t)) {
        sim_text_put(out, ":Waived rules: ");
        check_waivers_put(trace_waivers(t), ", ", out);
        sim_text_char(out, '\n');
    }
    put_engine(t, out);
    for (uint32_t i = 0; i < t->header.bugs_n; i++) {
        sim_text_put(out, i ? ", " : ":Planted bugs: ");
        rst_line(out, t->header.bugs[i]);
    }
    sim_text_put(out, t->header.bugs_n ? "\n\n" : "\n");
    if (t->complete && !*trace_or_empty(t->footer.why))
        return;
    sim_text_put(out, ".. warning::\n\n   ");
    rst_line(out, t->complete ? t->footer.why : "This run was cut short.");
    sim_text_put(out, "\n\n");
}

/* ---- tables ---- */

/* Writes the text as a cell, and clears it. */
static void take_cell(sim_text *text, bool is_first, sim_text *out)
{
    sim_text markup = {0};
    rst_line(&markup, trace_or_empty(text->at));
    rst_cell(out, trace_or_empty(markup.at), is_first);
    sim_text_free(&markup);
    sim_text_clear(text);
}

static void put_load(sim_service_client *c, sim_text *out)
{
    sim_text cell = sim_text_formatted("%s (%s)", *c->name ? c->name : "load",
                                       c->reads ? "reads" : "writes");
    take_cell(&cell, true, out);
    const sim_gap longest = sim_service_longest_gap(c);
    sim_text_put(&cell, sim_service_incomplete_gap(c).is_incomplete ? "at least " : "");
    measure_put_value(SIM_MEASURE_OUTAGE, sim_gap_length(&longest), &cell);
    take_cell(&cell, false, out);
    sim_text_format(&cell, "%" PRIu64 " of %" PRIu64, c->intervals - c->served, c->intervals);
    take_cell(&cell, false, out);
    const size_t n = c->latencies_n;
    if (n) {
        qsort(c->latencies, n, sizeof *c->latencies, sim_order_of_u64);
        measure_put_value(SIM_MEASURE_WRITE_LATENCY,
                          (c->latencies[(n - 1) / 2] + c->latencies[n / 2]) / 2, &cell);
    }
    take_cell(&cell, false, out);
    if (n)
        measure_put_value(SIM_MEASURE_SLOWEST_WRITE, c->slowest, &cell);
    take_cell(&cell, false, out);
    sim_text_char(out, '\n');
    sim_text_free(&cell);
}

void results_put_figures(const trace *t, sim_text *out)
{
    sim_service *service = trace_service_new(t, t->events_n);
    size_t rows = 0;
    sim_us longest = 0;
    bool is_incomplete = false;
    for (size_t i = 0; i < service->clients_n; i++) {
        if (!service->clients[i].intervals) /* it has run only in a preparation */
            continue;
        if (!rows++)
            sim_text_put(out,
                         ".. csv-table:: Measured in this run\n   :header: \"load\","
                         "\"outage\",\"unserved\",\"median latency\",\"slowest success\"\n\n");
        put_load(&service->clients[i], out);
        const sim_gap gap = sim_service_longest_gap(&service->clients[i]);
        longest = sim_gap_length(&gap) > longest ? sim_gap_length(&gap) : longest;
        is_incomplete |= sim_service_incomplete_gap(&service->clients[i]).is_incomplete;
    }
    if (rows) {
        sim_text_format(out, PAGES_OUTAGE "%s", is_incomplete ? "at least " : "");
        measure_put_value(SIM_MEASURE_OUTAGE, longest, out);
        sim_text_put(out, "\n\n");
    }
    trace_service_free(service);
}

/* ---- expectations ---- */

/* The next event of the script, or NULL. */
static const trace_event *next_step(const trace *t, const trace_event *e)
{
    for (e++; e < t->events + t->events_n; e++)
        if (e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_EXPECT ||
            e->kind == SIM_EVENT_SECTION)
            return e;
    return NULL;
}

/* A wait that holds has only the event of its command.  One that fails has an `expect` too. */
static bool is_held_wait(const trace *t, const trace_event *e)
{
    if (trace_verb(e) != SIM_VERB_AWAIT && trace_verb(e) != SIM_VERB_NEVER)
        return false;
    const trace_event *next = next_step(t, e);
    if (next && next->kind == SIM_EVENT_EXPECT && next->line == e->line)
        return false;
    return !trace_command_failed(t, e) &&
           (next || (t->complete && strcmp(t->footer.result, "violation") != 0));
}

static void put_expectation(const trace *t, const trace_event *e, sim_text *out)
{
    sim_text cell = {0};
    const bool is_wait = e->kind == SIM_EVENT_COMMAND;
    sim_text_u64(&cell, e->line);
    take_cell(&cell, true, out);
    sim_text_put(&cell, is_wait ? e->as->text.text : e->as->expect.condition);
    take_cell(&cell, false, out);
    if (is_wait) {
        const trace_event *next = next_step(t, e);
        sim_text_put(&cell, trace_verb(e) == SIM_VERB_AWAIT ? "true after " : "never true in ");
        measure_put_value(SIM_MEASURE_AWAIT, (next ? next->at_us : trace_end_us(t)) - e->at_us,
                          &cell);
    } else {
        sim_text_put(&cell, trace_or_empty(e->as->expect.actual));
    }
    take_cell(&cell, false, out);
    rst_cell(out, trace_is_failure(e) ? "**fails**" : "holds", false);
    sim_text_char(out, '\n');
    sim_text_free(&cell);
}

void results_put_expectations(const trace *t, sim_text *out)
{
    uint64_t rows = 0;
    uint64_t left_out = 0;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind != SIM_EVENT_EXPECT && !is_held_wait(t, e))
            continue;
        if (!rows++)
            sim_text_put(out, ".. csv-table:: Expectations\n"
                              "   :header: \"line\",\"expected\",\"actual\",\"result\"\n\n");
        if (rows <= HELD_ROWS_MAX || trace_is_failure(e))
            put_expectation(t, e, out);
        else
            left_out++;
    }
    sim_text_put(out, rows ? "\n" : "");
    if (left_out)
        sim_text_format(out, "Left out: %" PRIu64 " more that held.\n\n", left_out);
}
