/* library_status.c - see library_status.h. */
#include "tools/wavetank/replay/library_status.h"
#include "sim/base/memory.h"
#include "sim/node_status.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/replay/branch_run.h"
#include "tools/wavetank/replay/compare.h"
#include "traces/model/typed_fields.h"

#include <stdlib.h>
#include <string.h>

#define UNKNOWN "the library's own status is unknown: "

typedef struct question {
    const trace *t;
    uint64_t seq;
    sim_set nodes; /* that are still to be asked */
    sim *cluster;  /* during the rerun */
    sim_text answer;
} question;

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
    if (e->seq != q->seq || !q->cluster)
        return;
    sim_node_status *status = sim_alloc(sizeof *status);
    for (sim_id id = 0; (id = sim_next(q->nodes, id));) {
        if (e->node == id && e->kind == SIM_EVENT_CRASH)
            continue;
        sim_node_status_of(q->cluster, id, status);
        put_status(q->t->names[id], status, &q->answer);
    }
    free(status);
    q->nodes = 0;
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

static void rerun_and_ask(question *q, branch_run *prepared, sim_text *out)
{
    run_options options = prepared->options;
    options.record = TRACE_TYPED;
    options.cluster = &q->cluster;
    options.over.observers = &(sim_observer){ask, q};
    options.over.observers_n = 1;
    scenario_diagnostics mistakes = {0};
    sim_text difference = {0};
    if (!run_up_to(q->seq, prepared->scenario, &options, &mistakes, &prepared->result))
        sim_text_put(out, UNKNOWN "the trace's scenario does not run with this engine\n");
    else if (cmd_interrupted)
        sim_text_put(out, UNKNOWN "the rerun was interrupted\n");
    else if (!agrees_up_to(q->t, q->seq, prepared->result.trace, &difference))
        sim_text_put(out, UNKNOWN "a new run differs from the trace before this point\n"
                                  "  = `wavetank replay` without options shows where\n");
    else if (q->answer.len)
        sim_text_put(out, q->answer.at);
    sim_text_free(&difference);
    scenario_diagnostics_free(&mistakes);
}

void library_status_print(const trace *t, uint64_t seq, sim_set nodes, sim_text *out)
{
    if (!seq || !nodes || trace_is_recording(t) || strcmp(t->header.engine, "native") == 0)
        return;
    question q = {.t = t, .seq = seq, .nodes = nodes};
    branch_run prepared = {0};
    sim_text error = {0};
    if (!branch_run_prepare(t, &prepared, &error))
        sim_text_format(out, UNKNOWN "%s", error.at);
    else if (!scenario_config(prepared.scenario)->engine->status)
        ; /* the adapter has nothing to say */
    else if (fails_in_step_of(t, seq))
        sim_text_put(out, UNKNOWN "the engine fails in this step\n  = go to an earlier one\n");
    else
        rerun_and_ask(&q, &prepared, out);
    branch_run_free(&prepared);
    sim_text_free(&error);
    sim_text_free(&q.answer);
}
