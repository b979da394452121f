/* results_json.c - `run --json`: a line for each result, and then a summary.  The keys are
 * described in docs/reference/results.schema.json. */
#include "tools/wavetank/run/matrix.h"
#include "traces/out.h"

#include <inttypes.h>

/* An empty text leaves the key out. */
static void put_text(trace_out *o, const char *key, const char *text)
{
    if (!text || !*text)
        return;
    trace_out_put(o, ",\"");
    trace_out_put(o, key);
    trace_out_put(o, "\":");
    trace_out_json_text(o, text);
}

static void put_numbers(trace_out *o, uint64_t expects, uint64_t us, int code)
{
    sim_text numbers = sim_text_formatted(",\"expectations\":%" PRIu64 ",\"seconds\":%" PRIu64
                                          ".%06" PRIu64 ",\"exit_code\":%d}\n",
                                          expects, us / 1000000, us % 1000000, code);
    trace_out_put(o, numbers.at);
    sim_text_free(&numbers);
}

static void put_result(trace_out *o, const run_row *row)
{
    const run_result *r = row->result;
    sim_text file = {0};
    sim_text caveats = sim_text_of(r->omissions);
    load_source_path(row->name->path.at, &file);
    run_result_put_expected(r, caveats.len ? "; " : "", &caveats);
    trace_out_put(o, "{\"kind\":\"result\"");
    put_text(o, "name", row->name->short_name.at);
    put_text(o, "result", run_verdict_name(r->verdict));
    put_text(o, "file", file.at);
    if (row->name->row) {
        put_text(o, "engine", row->name->row->engine->label);
        put_text(o, "combination", row->name->row->combination);
    }
    put_text(o, "message", r->why.at);
    put_text(o, "caveats", caveats.at);
    put_text(o, "trace", r->trace.at);
    put_text(o, "report", r->report.at);
    put_text(o, "diagnostics", r->mistakes.at);
    put_numbers(o, r->expects, r->us, r->code);
    sim_text_free(&file);
    sim_text_free(&caveats);
}

void results_json(const run_row *rows, size_t n, uint64_t us, int code, sim_text *out)
{
    trace_out *o = trace_out_new(trace_text_sink(out));
    size_t counts[RUN_VERDICT_COUNT] = {0};
    uint64_t expects = 0;
    for (const run_row *row = rows; row < rows + n; row++) {
        put_result(o, row);
        counts[row->result->verdict]++;
        expects += row->result->expects;
        cmd_worsen(&code, row->result->code);
    }
    sim_text head = sim_text_of("{\"kind\":\"summary\",\"results\":{");
    for (int verdict = 0; verdict < RUN_VERDICT_COUNT; verdict++)
        sim_text_format(&head, "%s\"%s\":%zu", verdict ? "," : "",
                        run_verdict_name((run_verdict)verdict), counts[verdict]);
    sim_text_char(&head, '}');
    trace_out_put(o, head.at);
    put_numbers(o, expects, us, code);
    trace_out_close_text(o);
    sim_text_free(&head);
}
