/* library_status.c - see library_status.h. */
#include "tools/wavetank/replay/library_status.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/node_status.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/replay/branch_run.h"
#include "tools/wavetank/replay/compare.h"
#include "traces/model/typed_fields.h"

#include <stdlib.h>
#include <string.h>

#define UNKNOWN "the library's own status is unknown: "

enum { NEARBY_EVENTS = 50 }; /* on each side */

typedef struct question {
    const trace *t;
    sim_set nodes;
    sim *cluster; /* during the rerun */
    library_statuses *answers;
} question;

static bool has_event(const library_statuses *statuses, uint64_t seq)
{
    return seq >= statuses->first && seq - statuses->first < statuses->events_n;
}

void library_statuses_free(library_statuses *statuses)
{
    for (uint64_t i = 0; i < statuses->events_n; i++)
        for (size_t node = 0; node <= SIM_NODES_MAX; node++)
            sim_text_free(&statuses->texts[i][node]);
    free(statuses->texts);
    *statuses = (library_statuses){0};
}

static void put_status(const char *name, const sim_node_status *status, sim_text *out)
{
    const size_t len = strlen(status->text);
    const bool is_cut = len > SIM_NODE_STATUS_BYTES_MAX;
    if (!len)
        return;
    sim_text plain = sim_text_of("");
    sim_text_plain(&plain, status->text, is_cut ? SIM_NODE_STATUS_BYTES_MAX : len);
    sim_text_format(out, "%s status, from the library:\n", name);
    for (const char *line = plain.at; *line; line += *line == '\n') {
        const size_t line_len = strcspn(line, "\n");
        sim_text_format(out, "  %.*s\n", (int)line_len, line);
        line += line_len;
    }
    if (is_cut)
        sim_text_format(out, "  … only the first %d bytes are shown\n",
                        SIM_NODE_STATUS_BYTES_MAX);
    sim_text_free(&plain);
}

static void ask(void *self, const sim_event *e)
{
    question *q = self;
    if (!has_event(q->answers, e->seq) || !q->cluster)
        return;
    sim_text *texts = q->answers->texts[e->seq - q->answers->first];
    sim_node_status *status = sim_alloc(sizeof *status);
    for (sim_id id = 0; (id = sim_next(q->nodes, id));) {
        if (e->node == id && e->kind == SIM_EVENT_CRASH)
            continue;
        sim_node_status_of(q->cluster, id, status);
        put_status(q->t->names[id], status, &texts[id]);
    }
    free(status);
}

/* A rerun ends with the step of its last event, and a library that fails in this process would
 * take the debugger with it. */
static bool fails_in_step_of(const trace *t, uint64_t seq)
{
    const trace_event *failure = trace_engine_failure(t);
    if (!failure)
        return false;
    for (const trace_event *e = t->events + seq; e < failure; e++)
        if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER ||
            e->kind == SIM_EVENT_COMMAND)
            return false;
    return true;
}

static bool agrees_up_to(const trace *t, uint64_t seq, const trace *again, sim_text *difference)
{
    trace head = *t;
    head.events_n = seq;
    head.complete = false;
    return compare_traces(&(compare_side){"the trace", &head},
                          &(compare_side){"this run", again},
                          /*skip_header=*/true, /*colour=*/false, difference);
}

/* Returns NULL, or why the answers are worth nothing. */
static const char *rerun_and_ask(question *q, uint64_t last, branch_run *prepared)
{
    run_options options = prepared->options;
    options.record = TRACE_TYPED;
    options.cluster = &q->cluster;
    options.over.observers = &(sim_observer){ask, q};
    options.over.observers_n = 1;
    scenario_diagnostics mistakes = {0};
    sim_text difference = {0};
    const char *trouble = NULL;
    if (!run_up_to(last, prepared->scenario, &options, &mistakes, &prepared->result))
        trouble = "the trace's scenario does not run with this engine\n";
    else if (cmd_interrupted)
        trouble = "the rerun was interrupted\n";
    else if (!agrees_up_to(q->t, last, prepared->result.trace, &difference))
        trouble = "a new run differs from the trace before this point\n"
                  "  = `wavetank replay` without options shows where\n";
    sim_text_free(&difference);
    scenario_diagnostics_free(&mistakes);
    return trouble;
}

/* Fills the empty `answers` for the events from `first` to `last`.  If that is not possible, it
 * stays empty, and `why` may get the reason. */
static void collect(const trace *t, uint64_t first, uint64_t last, sim_set nodes,
                    library_statuses *answers, sim_text *why)
{
    branch_run prepared = {0};
    if (!branch_run_prepare(t, &prepared, why) ||
        !scenario_config(prepared.scenario)->engine->status) {
        branch_run_free(&prepared);
        return;
    }
    *answers = (library_statuses){.first = first, .events_n = last - first + 1};
    answers->texts = sim_alloc((size_t)answers->events_n * sizeof *answers->texts);
    question q = {.t = t, .nodes = nodes, .answers = answers};
    const char *trouble = "the engine fails in this step\n  = go to an earlier one\n";
    if (!fails_in_step_of(t, last))
        trouble = rerun_and_ask(&q, last, &prepared);
    if (trouble) {
        sim_text_put(why, trouble);
        library_statuses_free(answers);
    }
    branch_run_free(&prepared);
}

/* A failure may be due to another event or node than those that are wanted, so it is not told.
 */
static void collect_nearby(const trace *t, uint64_t seq, library_statuses *kept)
{
    sim_text ignored = {0};
    library_statuses_free(kept);
    collect(t, seq > NEARBY_EVENTS ? seq - NEARBY_EVENTS : 1,
            sim_min(seq + NEARBY_EVENTS, t->events_n), sim_first_nodes(t->header.nodes_n), kept,
            &ignored);
    sim_text_free(&ignored);
}

static void put_texts(const library_statuses *statuses, uint64_t seq, sim_set nodes,
                      sim_text *out)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        const sim_text *text = &statuses->texts[seq - statuses->first][id];
        if (text->len)
            sim_text_put(out, text->at);
    }
}

void library_status_print(const trace *t, uint64_t seq, sim_set nodes, library_statuses *kept,
                          sim_text *out)
{
    if (!seq || !nodes || trace_is_recording(t) || strcmp(t->header.engine, "native") == 0)
        return;
    if (kept && !has_event(kept, seq))
        collect_nearby(t, seq, kept);
    if (kept && has_event(kept, seq)) {
        put_texts(kept, seq, nodes, out);
        return;
    }
    library_statuses own = {0};
    sim_text why = {0};
    collect(t, seq, seq, nodes, &own, &why);
    if (own.events_n)
        put_texts(&own, seq, nodes, out);
    else if (why.len)
        sim_text_format(out, UNKNOWN "%s", why.at);
    library_statuses_free(&own);
    sim_text_free(&why);
}
