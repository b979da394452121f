/* step_watch.c - see step_watch.h.
 *
 * When the window is full, all its events but the last quarter are judged, and the first half
 * is thinned (traces/conduct/bare_trace.h).  So each step is judged with at least a quarter of
 * a window of events on either side. */
#include "scenarios/run/step_watch.h"
#include "scenarios/run/run.h"
#include "sim/base/memory.h"
#include "sim/going_on.h"
#include "traces/conduct/bare_trace.h"
#include "traces/conduct/breaches.h"
#include "traces/model/kept.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { WINDOW_EVENTS = 1 << 17 };

typedef struct broken_rule {
    const trace_rule *rule;
    sim_id node;
    uint64_t seq, input_seq;
    sim_us at_us;
    uint32_t line;
    char deed[512];
} broken_rule;

/* What the judged events have shown. */
typedef struct step_findings {
    broken_rule *at; /* all that the first unsafe step has broken */
    size_t n, capacity;
    uint64_t broken_waivers;
    bool has_excused_step;
} step_findings;

struct step_watch {
    step_watch_options options;
    bare_trace bare;
    uint64_t full_at;   /* the number of events at which the window is full */
    uint64_t forgotten; /* events that a rewind has left in the trace's memory */
    trace_stretch stretch;
    step_findings earlier;       /* in the windows before this one */
    bool has_ended;              /* the last check was made */
    step_remarks remarks;        /* as that has found them */
    sim_text boot_reports;       /* they come before the first event, to which they belong */
    sim_library_observer others; /* the one that the caller has given */
    sim_observer observers[SIM_OBSERVERS_MAX];
};

bool step_watch_is_needed(const sim_engine *engine, bool has_bugs)
{
    return engine != &sim_engine_native || has_bugs;
}

/* A step has one input, and goes on after its writes, as long as they take no time. */
static bool is_same_step(const broken_rule *a, const broken_rule *b)
{
    return a->node == b->node && a->input_seq == b->input_seq && a->at_us == b->at_us &&
           a->line == b->line;
}

static void add_findings(const trace *t, const trace_breaches *found, step_findings *out)
{
    out->broken_waivers |= found->broken_waivers;
    out->has_excused_step |= found->has_excused_step;
    for (size_t i = 0; i < found->n; i++) {
        const trace_breach *breach = &found->at[i];
        const trace_event *event = &t->events[breach->seq - 1];
        if (!breach->is_unsafe)
            continue;
        broken_rule broken = {.rule = breach->rule,
                              .node = breach->node,
                              .seq = bare_trace_run_seq(event),
                              .input_seq = bare_trace_run_seq(trace_breach_input(t, breach)),
                              .at_us = event->at_us,
                              .line = event->line};
        if (out->n && !is_same_step(out->at, &broken))
            continue;
        (void)snprintf(broken.deed, sizeof broken.deed, "%s", breach->deed);
        SIM_LIST_ADD(out, broken);
    }
}

/* Adds the findings of a stretch.  An engine that turns out to put inputs aside may have done
 * so in the earlier windows too, and then their steps were misread. */
static void judge_stretch(step_watch *watch, trace_stretch *stretch, step_findings *out)
{
    const bool was_deferring = stretch->habits.defers_inputs;
    trace_breaches found;
    trace_breaches_find_unsafe(watch->bare.t, stretch, &found);
    if (stretch->habits.defers_inputs && !was_deferring)
        *out = (step_findings){.at = out->at, .capacity = out->capacity};
    add_findings(watch->bare.t, &found, out);
    trace_breaches_free(&found);
    trace_forget(watch->bare.t);
}

static void move_window(step_watch *watch)
{
    const uint64_t window = watch->options.window;
    watch->options.finds_remarks = false;
    watch->stretch.last = watch->bare.t->events_n - (window / 4);
    judge_stretch(watch, &watch->stretch, &watch->earlier);
    bare_trace_thin(&watch->bare, window / 2);
    watch->stretch.judged = watch->bare.t->events_n - (window / 4);
    watch->stretch.last = 0;
    watch->full_at = 2 * watch->bare.t->events_n; /* so the work stays linear in the events */
}

static void take_event(void *self, const sim_event *e)
{
    step_watch *watch = self;
    if (watch->has_ended)
        return;
    if (watch->bare.t->events_n >= watch->full_at)
        move_window(watch);
    bare_trace_add(&watch->bare, e);
    if (e->seq == 1 && watch->boot_reports.len)
        bare_trace_add_reports(&watch->bare, 1, watch->boot_reports.at,
                               watch->boot_reports.len);
}

/* The reports show what a library has applied, and that one of its handlers waits. */
static void take_text(void *self, uint64_t seq, sim_library_text what, const char *text,
                      size_t len)
{
    step_watch *watch = self;
    if (watch->others.text)
        watch->others.text(watch->others.self, seq, what, text, len);
    if (what != SIM_LIBRARY_REPORTS || watch->has_ended)
        return;
    if (watch->bare.t->events_n)
        bare_trace_add_reports(&watch->bare, seq, text, len);
    else
        sim_text_add(&watch->boot_reports, text, len);
}

/* The run can go on afterwards.  The caller frees `at` of the result. */
static step_findings judge_to_end(step_watch *watch)
{
    const step_findings *earlier = &watch->earlier;
    step_findings all = {.broken_waivers = earlier->broken_waivers,
                         .has_excused_step = earlier->has_excused_step};
    for (size_t i = 0; i < earlier->n; i++)
        SIM_LIST_ADD(&all, earlier->at[i]);
    trace_stretch stretch = watch->stretch;
    judge_stretch(watch, &stretch, &all);
    return all;
}

/* A step can break several rules, and a scenario may expect the violation of only one of their
 * invariants.  If it expects none of them, the first is the violation.  Returns the line of the
 * step, or 0. */
static uint32_t raise_first_step(const step_findings *found, sim *cluster)
{
    if (!found->n)
        return 0;
    const broken_rule *step = found->at, *end = found->at + found->n;
    while (step < end && sim_violation_awaits_another(cluster, step->rule->name))
        step++;
    if (step == end && sim_violation_raise_unawaited(cluster))
        return 0; /* the checker's own finding comes first */
    if (step == end)
        step = found->at;
    sim_violation_raise_step(cluster, step->rule->name, step->node, step->seq, step->deed);
    return step->line;
}

/* Judges the run by all rules, unless it has outgrown its window.  Returns whether it keeps
 * them, and thus those of safety too. */
static bool keeps_all_rules(step_watch *watch)
{
    if (!watch->options.finds_remarks)
        return false;
    trace_breaches found;
    trace_breaches_find_in_passed(watch->bare.t, &found);
    watch->remarks = found.n ? REMARKS_SOME : REMARKS_NONE;
    const bool keeps_all = !found.n && !found.broken_waivers && !found.has_excused_step;
    trace_breaches_free(&found);
    return keeps_all;
}

static uint32_t make_last_check(void *self, sim *cluster)
{
    step_watch *watch = self;
    if (watch->has_ended || sim_violation(cluster) || sim_violation_passed(cluster))
        return 0;
    watch->has_ended = true;
    if (keeps_all_rules(watch))
        return 0;
    const step_findings found = judge_to_end(watch);
    sim_add_broken_waivers(cluster, found.broken_waivers);
    if (found.has_excused_step)
        sim_note_excused_step(cluster);
    const uint32_t line = raise_first_step(&found, cluster);
    free(found.at);
    return line;
}

bool step_watch_has_unsafe_step(step_watch *watch)
{
    if (watch->has_ended)
        return false;
    const step_findings found = judge_to_end(watch);
    free(found.at);
    return found.n > 0;
}

step_remarks step_watch_find_remarks(step_watch *watch)
{
    if (!watch->remarks)
        (void)keeps_all_rules(watch);
    return watch->remarks;
}

void step_watch_rewind(step_watch *watch, uint64_t seq)
{
    assert(watch->full_at == UINT64_MAX);
    if (seq > watch->bare.t->events_n) /* the last check was made before that, too */
        return;
    watch->has_ended = false;
    watch->forgotten += watch->bare.t->events_n - seq;
    watch->bare.t->events_n = seq;
    if (watch->forgotten > WINDOW_EVENTS + seq) {
        bare_trace_thin(&watch->bare, seq);
        watch->forgotten = 0;
    }
}

step_watch *step_watch_new(const sim_engine *engine, const trace_header *header,
                           step_watch_options options, scenario_overrides *over)
{
    step_watch *watch = sim_alloc(sizeof *watch);
    watch->options = options;
    if (!options.window)
        watch->options.window = WINDOW_EVENTS;
    watch->full_at = watch->options.window;
    watch->bare = bare_trace_new(engine, header, options.spare ? *options.spare : NULL);
    if (options.spare)
        *options.spare = NULL;

    assert(over->observers_n < SIM_OBSERVERS_MAX);
    for (uint32_t i = 0; i < over->observers_n; i++)
        watch->observers[i] = over->observers[i];
    watch->observers[over->observers_n++] = (sim_observer){take_event, watch};
    over->observers = watch->observers;
    if (engine->reports) {
        const sim_library_observer others = watch->others = over->library_observer;
        over->library_observer = (sim_library_observer){
            take_text, watch, .omits_output = !others.text || others.omits_output,
            .only_waits = !others.text && !options.finds_remarks};
    }
    over->last_check = (scenario_last_check){make_last_check, watch};
    return watch;
}

step_watch *step_watch_begin_with(const scenario *s, step_watch_options options,
                                  scenario_overrides *over)
{
    const sim_config *config = scenario_config(s);
    const bool has_bugs = over->bugs_n || (config->bugs && *config->bugs);
    if (over->ignores_steps || !step_watch_is_needed(config->engine, has_bugs))
        return NULL;
    sim_arena arena = {0};
    trace_header header;
    run_header(s, &(run_options){.over = *over}, &arena, &header);
    step_watch *watch = step_watch_new(config->engine, &header, options, over);
    sim_arena_free(&arena);
    return watch;
}

step_watch *step_watch_begin(const scenario *s, scenario_overrides *over)
{
    return step_watch_begin_with(s, (step_watch_options){0}, over);
}

void step_watch_free(step_watch *watch)
{
    if (!watch)
        return;
    if (watch->options.spare && !*watch->options.spare)
        *watch->options.spare = watch->bare.t;
    else
        trace_free(watch->bare.t);
    free(watch->earlier.at);
    sim_text_free(&watch->boot_reports);
    free(watch);
}
