/* by_hand.c - records and judges a cluster that a test drives itself (see wavetank_test.h). */
#include "sim/accepted_loss.h"
#include "sim/base/memory.h"
#include "sim/checker/rules.h"
#include "tools/c_tests/inner.h"
#include "traces/picture/words.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

typedef struct recording {
    sim *cluster;
    const char *name, *file, *kept_trace;
    uint32_t line;
    sim_arena arena;
    sim_text bytes;
    trace_writer *writer;
    trace_recorder *recorder;
    sim_observer to_writer;
    bool has_failed; /* an expectation, or an invariant */
    struct recording *next;
} recording;

static recording *recordings; /* that have begun and not ended */

static const char *keep(recording *r, const char *text)
{
    return sim_arena_text(&r->arena, text ? text : "", text ? strlen(text) : 0);
}

static recording **link_to(const sim *t)
{
    recording **link = &recordings;
    while (*link && (*link)->cluster != t)
        link = &(*link)->next;
    assert(*link && "the cluster comes from wavetank_test_begin()");
    return link;
}

static void recording_free(recording *r)
{
    sim_free(r->cluster);
    trace_writer_free(r->writer);
    trace_recorder_free(r->recorder);
    sim_text_free(&r->bytes);
    sim_arena_free(&r->arena);
    free(r);
    c_test_host_end();
}

/* ---- the beginning ----------------------------------------------------------------------- */

static const char *const *default_names(uint32_t nodes, sim_arena *arena)
{
    const char **names = sim_arena_take(arena, nodes * sizeof *names);
    for (uint32_t i = 0; i < nodes; i++)
        names[i] = words_join(arena, "n", words_number(arena, i + 1), NULL);
    return names;
}

static void watch_and_write(void *self, const sim_event *e)
{
    recording *r = self;
    r->has_failed |=
        e->kind == SIM_EVENT_VIOLATION || (e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed);
    r->to_writer.event(r->to_writer.self, e);
}

static void start_recording(recording *r, const sim_config *config)
{
    trace_header header;
    run_header_of_config(config, &(run_options){.name = r->name}, &r->arena, &header);
    r->writer = trace_writer_new(trace_text_sink(&r->bytes), config->engine, &header);
    r->to_writer = trace_writer_observer(r->writer);
    /* Without a source, the report would doubt that the trace has every event.  The file has
     * none, because `replay` would try to run it. */
    header.source = &(trace_source){r->name, "", 0};
    header.source_n = 1;
    r->recorder = trace_recorder_new(config->engine, &header, TRACE_TYPED);
}

sim *wavetank_test_begin(const sim_config *config, const char *name, const char *file,
                         uint32_t line, wavetank_result *refused)
{
    assert(name && file && refused && config->observers_n + 2 <= SIM_OBSERVERS_MAX);
    assert(config->nodes >= 1 && config->nodes <= SIM_NODES_MAX);
    sim_config own = *config;
    own.engine = c_test_host_begin(config->engine, refused);
    if (!own.engine)
        return NULL;
    recording *r = sim_alloc(sizeof *r);
    r->name = keep(r, name);
    r->file = keep(r, file);
    r->line = line;
    own.names = own.names ? own.names : default_names(own.nodes, &r->arena);
    start_recording(r, &own);
    sim_observer observers[SIM_OBSERVERS_MAX] = {{watch_and_write, r},
                                                 trace_recorder_observer(r->recorder)};
    for (uint32_t i = 0; i < config->observers_n; i++)
        observers[i + 2] = config->observers[i];
    own.observers = observers;
    own.observers_n += 2;
    sim_error error = {0};
    sim *t = r->cluster = sim_new(&own, &error);
    if (t) {
        r->next = recordings;
        recordings = r;
    } else {
        *refused = c_test_result_of_error(WAVETANK_FAILED, &error);
        recording_free(r);
    }
    return t;
}

void wavetank_test_keep_trace(sim *t, const char *path)
{
    recording *r = *link_to(t);
    r->kept_trace = keep(r, path);
}

/* ---- the end ----------------------------------------------------------------------------- */

static void blame_engine(recording *r, scenario_outcome *out)
{
    const char *unsupported = sim_unsupported(r->cluster);
    const char *text = unsupported ? unsupported : sim_failure(r->cluster);
    const size_t first_line = strcspn(text, "\n");
    out->result = SCENARIO_FAILED;
    out->engine_failed = true;
    out->not_applicable = unsupported != NULL;
    out->where.text = sim_arena_text(&r->arena, text, first_line);
    out->details = text[first_line] ? text + first_line + 1 : NULL;
}

static void blame_violation(recording *r, const sim_violation_info *v, scenario_outcome *out)
{
    sim_text text = {0};
    check_put_verdict(v->invariant, v->rule, v->assertion, &text);
    out->result = SCENARIO_VIOLATION;
    out->violated = v->invariant;
    out->where.text = out->headline = sim_arena_keep(&r->arena, &text);
}

/* As in a scenario, the first failure counts.  A later violation may follow from it. */
static void judge(recording *r, const trace *t, const char *message, scenario_outcome *out)
{
    const trace_event *first = t->first_failure ? &t->events[t->first_failure - 1] : NULL;
    out->where = (scenario_diagnostic){.file = r->file, .line = r->line, .column = 1};
    if (first && first->kind == SIM_EVENT_EXPECT) {
        out->result = SCENARIO_FAILED;
        out->where.text = message ? message : "the expectation does not hold";
        out->where.line = first->line && !message ? first->line : r->line;
        out->expected = message ? NULL : (char *)first->as->expect.condition;
        out->actual = message ? NULL : (char *)first->as->expect.actual;
    } else if (sim_failure(r->cluster)) {
        blame_engine(r, out);
    } else if (sim_violation(r->cluster)) {
        blame_violation(r, sim_violation(r->cluster), out);
    }
    out->ending = out->result;
}

/* `message` is that of a failed assertion, if that is the run's first failure. */
static wavetank_result finish(recording *r, const char *message)
{
    sim_text why = sim_text_of(""), path = {0}, report = {0};
    const uint64_t digest = sim_digest(r->cluster);
    run ran = {.trace = trace_recorder_finish(r->recorder, "", "", digest)};
    r->recorder = NULL;
    judge(r, ran.trace, message, &ran.outcome);
    wavetank_result result = c_test_result_of_run(&ran);
    run_why(&ran.outcome, &why);
    ran.trace->footer.result = run_ending_name(run_ending_of(&ran.outcome));
    ran.trace->footer.why = why.at;
    const bool is_whole =
        trace_writer_finish(r->writer, ran.trace->footer.result, why.at, digest);
    assert(is_whole && "its sink is a text");
    const bool has_failed = result.verdict == WAVETANK_FAILED;
    if (r->kept_trace)
        sim_text_put(&path, r->kept_trace);
    else if (has_failed)
        c_test_trace_path(r->name, &path);
    const bool is_written = path.at && c_test_write_trace(path.at, &r->bytes, &report);
    if (has_failed)
        c_test_report(&ran, is_written ? path.at : NULL, &report);
    else if (path.at && !is_written)
        result = c_test_result(WAVETANK_FAILED, 0, "%s", report.at);
    c_test_print(report.at);
    trace_free(ran.trace);
    sim_text_free(&why);
    sim_text_free(&path);
    sim_text_free(&report);
    recording_free(r);
    return result;
}

wavetank_result wavetank_test_end(sim *t)
{
    recording **link = link_to(t), *r = *link;
    *link = r->next;
    sim_violation_raise_deferred(t);
    sim_violation_raise_lost_write(t);
    return finish(r, NULL);
}

void wavetank_test_abort(const char *file, uint32_t line, const char *message)
{
    assert(file && message);
    while (recordings) {
        recording *r = recordings;
        recordings = r->next;
        sim_violation_raise_deferred(r->cluster);
        const bool is_first = !r->has_failed && !sim_failure(r->cluster);
        r->file = file;
        r->line = line;
        if (is_first)
            sim_expect(r->cluster, line, "that the test's assertion holds", message, false);
        finish(r, is_first ? message : NULL);
    }
}
