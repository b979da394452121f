/* step_watch.c - see step_watch.h. */
#include "scenarios/run/step_watch.h"
#include "scenarios/run/run.h"
#include "sim/base/memory.h"
#include "sim/going_on.h"
#include "traces/conduct/breaches.h"
#include "traces/io/library_log.h"

#include <assert.h>
#include <stdlib.h>

struct step_watch {
    trace_recorder *recorder;    /* NULL once the run has been judged */
    trace_library_log *reports;  /* NULL if the engine has none */
    sim_library_observer others; /* the one that the caller has given */
    sim_observer observers[SIM_OBSERVERS_MAX];
    sim_us now;
    bool is_full;
};

bool step_watch_is_needed(const sim_engine *engine, bool has_bugs)
{
    return engine != &sim_engine_native || has_bugs;
}

static void record_event(void *self, const sim_event *e)
{
    step_watch *watch = self;
    /* The trace ends only when time moves, so that it has no half of a step. */
    watch->is_full |= e->seq > STEP_WATCH_EVENTS_MAX && e->at > watch->now;
    watch->now = e->at;
    if (watch->is_full || !watch->recorder)
        return;
    if (watch->reports) {
        const sim_observer clock = trace_library_log_clock(watch->reports);
        clock.event(clock.self, e);
    }
    const sim_observer recorder = trace_recorder_observer(watch->recorder);
    recorder.event(recorder.self, e);
}

/* The reports show what a library has applied, and that one of its handlers waits. */
static void record_text(void *self, uint64_t seq, sim_library_text what, const char *text,
                        size_t len)
{
    const step_watch *watch = self;
    if (watch->others.text)
        watch->others.text(watch->others.self, seq, what, text, len);
    if (what != SIM_LIBRARY_REPORTS || watch->is_full || !watch->recorder)
        return;
    const sim_library_observer own = trace_library_log_observer(watch->reports);
    own.text(own.self, seq, what, text, len);
}

static uint32_t judge_steps(void *self, sim *cluster)
{
    step_watch *watch = self;
    if (!watch->recorder || sim_violation(cluster) || sim_violation_passed(cluster))
        return 0;
    if (watch->is_full)
        sim_note_unjudged_steps(cluster);
    trace *passed =
        trace_recorder_finish(watch->recorder, run_ending_name(RUN_END_PASSED), "", 0);
    watch->recorder = NULL;
    if (watch->reports)
        (void)trace_library_log_finish(watch->reports, passed);
    trace_breaches found;
    trace_breaches_find_in_passed(passed, &found);
    sim_add_broken_waivers(cluster, found.broken_waivers);
    const trace_breach *first = trace_breaches_first_unsafe(&found);
    const uint32_t line = first ? passed->events[first->seq - 1].line : 0;
    if (first)
        sim_violation_raise_step(cluster, first->rule->name, first->node, first->seq,
                                 first->deed);
    trace_breaches_free(&found);
    trace_free(passed);
    return line;
}

bool step_watch_applies(const scenario *s, const scenario_overrides *over)
{
    const sim_config *config = scenario_config(s);
    const bool has_bugs = over->bugs_n || (config->bugs && *config->bugs);
    return !over->ignores_steps && step_watch_is_needed(config->engine, has_bugs);
}

step_watch *step_watch_begin(const scenario *s, scenario_overrides *over)
{
    if (!step_watch_applies(s, over))
        return NULL;
    const sim_config *config = scenario_config(s);
    step_watch *watch = sim_alloc(sizeof *watch);
    sim_arena arena = {0};
    trace_header header;
    run_header(s, &(run_options){.over = *over}, &arena, &header);
    watch->recorder = trace_recorder_new(config->engine, &header, TRACE_TYPED);
    sim_arena_free(&arena);

    assert(over->observers_n < SIM_OBSERVERS_MAX);
    for (uint32_t i = 0; i < over->observers_n; i++)
        watch->observers[i] = over->observers[i];
    watch->observers[over->observers_n++] = (sim_observer){record_event, watch};
    over->observers = watch->observers;
    if (config->engine->reports) {
        watch->reports = trace_library_log_new((trace_sink){0});
        watch->others = over->library_observer;
        over->library_observer = (sim_library_observer){
            record_text, watch,
            .omits_output = !watch->others.text || watch->others.omits_output};
    }
    over->last_check = (scenario_last_check){judge_steps, watch};
    return watch;
}

void step_watch_free(step_watch *watch)
{
    if (!watch)
        return;
    trace_recorder_free(watch->recorder);
    trace_library_log_free(watch->reports);
    free(watch);
}
