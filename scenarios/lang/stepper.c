/* stepper.c - describes the steps of a scenario, and runs them one by one (see stepper.h). */
#include "scenarios/lang/stepper.h"
#include "scenarios/lang/commands/commands.h"
#include "sim/base/fold.h"
#include "sim/fingerprint.h"

#include <string.h>

/* ---- describing ------------------------------------------------------------------------ */

static uint32_t details_of_predicate(const lang_predicate *p)
{
    const lang_match *match = p->match;
    if (!match)
        return strcmp(p->what->name, "role_changes") == 0 ? SIM_DETAIL_ROLE_CHANGES : 0;
    bool numbered = match->message.id != 0;
    for (uint32_t i = 0; i < match->fields_n; i++)
        numbered |= lang_has_word("id copy write", match->fields[i].name);
    return numbered ? SIM_DETAIL_NUMBERS : 0;
}

static uint32_t details_of(const lang_step *step)
{
    const lang_args *a = step->args;
    const lang_filter *f = &a->filter;
    const bool names_link = (f->from.fixed || f->from.words) && (f->to.fixed || f->to.words);
    uint32_t details = a->details | (f->id ? SIM_DETAIL_NUMBERS : 0);
    if (names_link)
        details &= ~(uint32_t)SIM_DETAIL_QUEUE_ORDER;
    for (uint32_t i = 0; a->condition && i < a->condition->n; i++)
        for (uint32_t k = 0; k < a->condition->atoms[i].n; k++)
            details |= details_of_predicate(&a->condition->atoms[i].predicates[k]);
    return details;
}

bool scenario_has_title(const scenario *s)
{
    return s->has_title;
}

bool scenario_names_section(const scenario *s, uint32_t section)
{
    return s->sections[section].has_title;
}

bool scenario_counts_events(const scenario *s)
{
    return s->counters_n > 0 || s->asks_measures;
}

bool scenario_asks_measures(const scenario *s)
{
    return s->asks_measures;
}

bool scenario_goes_on(const scenario *s)
{
    for (size_t i = 0; i + 1 < s->steps_n; i++)
        if (s->steps[i].args->ends)
            return true;
    return false;
}

size_t scenario_steps_n(const scenario *s)
{
    return s->steps_n;
}

scenario_step scenario_step_at(const scenario *s, size_t index)
{
    const lang_step *step = &s->steps[index];
    const lang_args *a = step->args;
    scenario_step out = {.kind = step->what->ops->own_event ? SCENARIO_STEP_OBSERVE : a->step,
                         .role = a->role,
                         .text = step->text,
                         .section = step->section,
                         .amount = a->number,
                         .has_condition = a->condition != NULL,
                         .details = details_of(step),
                         .verb = sim_verb_named(step->what->name)};
    size_t tail = 0;
    if (out.kind == SCENARIO_STEP_FLOW)
        tail = strlen(" ") + a->words[step->line->n - 1].len;
    else if (out.kind == SCENARIO_STEP_SETTLE && a->condition)
        tail = strlen(" until ") + strlen(a->condition->text);
    out.stem_len = (int)(strlen(out.text) - tail);
    if (out.kind == SCENARIO_STEP_FLOW) {
        out.amount = a->us;
        out.awaits = a->condition && !a->passes_unmet;
        out.details |= SIM_DETAIL_LATENCIES;
        out.timers = UINT64_MAX;
    } else if (out.kind == SCENARIO_STEP_CONVERGE) {
        out.timers = UINT64_MAX;
    } else if (step->what->ops->fires_timer) {
        const bool any_node = a->nodes.words || s->config.engine->always_guards_leader;
        out.timers = any_node ? UINT64_MAX : a->nodes.fixed;
    }
    return out;
}

bool scenario_step_is_line(const scenario_step *step, const char *line)
{
    return sim_starts_with(line + strspn(line, " \t"), step->text);
}

void scenario_write_quoted(const char *command, const char *text, sim_text *out)
{
    sim_arena arena = {0};
    const lang_token token = {.text = text, .len = (uint32_t)strlen(text), .quoted = true};
    sim_text_format(out, "%s %s\n", command, lang_join(&arena, &token, 1));
    sim_arena_free(&arena);
}

/* ---- running --------------------------------------------------------------------------- */

scenario_stepper *scenario_stepper_new(const scenario *s, sim *t, const volatile bool *stop,
                                       bool tolerant, scenario_outcome *out)
{
    lang_run *r = lang_run_new(s, t, stop, out);
    r->tolerant |= tolerant;
    r->watches_effects = !r->tolerant;
    return lang_run_setup(r) ? r : NULL;
}

void scenario_stepper_watch_effects(scenario_stepper *r)
{
    r->watches_effects = !r->s->tolerant;
}

void scenario_stepper_leave_open(scenario_stepper *r)
{
    r->is_head = true;
}

void scenario_stepper_set_last_check(scenario_stepper *r, scenario_last_check check)
{
    r->last_check = check;
}

bool scenario_stepper_run(scenario_stepper *r, size_t index)
{
    return lang_step_run(r, &r->s->steps[index]);
}

bool scenario_stepper_open(scenario_stepper *r, size_t index, sim_set *nodes)
{
    const bool is_possible = lang_step_open(r, &r->s->steps[index]);
    *nodes = r->nodes;
    return is_possible;
}

sim_error *scenario_stepper_error(scenario_stepper *r)
{
    return &r->error;
}

bool scenario_stepper_is_met(scenario_stepper *r)
{
    const lang_condition *condition = r->step->args->condition;
    return condition && lang_holds(r, condition);
}

bool scenario_stepper_converge(scenario_stepper *r, sim_id *leader)
{
    return lang_converge_next(r, leader);
}

bool scenario_stepper_close(scenario_stepper *r, bool done)
{
    return lang_step_close(r, done);
}

bool scenario_stepper_keep_going(scenario_stepper *r)
{
    return lang_set_failure_aside(r);
}

uint64_t scenario_stepper_fingerprint(const scenario_stepper *r)
{
    uint64_t hash = r->skewed;
    sim_fold(&hash, r->requests, r->s->names_n + 1);
    sim_fold(&hash, r->counts + r->counters, r->counters_end - r->counters);
    for (size_t i = r->counters; i < r->counters_end; i++)
        if (r->counts_by_node[i])
            sim_fold(&hash, r->counts_by_node[i], lang_counts_by_node_n(r, i));
    sim_fold(&hash, r->lets, r->s->lets_n);
    for (size_t i = 0; r->times && i < r->s->names_n; i++)
        SIM_FOLD(&hash, r->times[i].began, r->times[i].ended, r->times[i].hurried_by != NULL);
    SIM_FOLD(&hash, r->heartbeats, r->heartbeat_senders);
    for (size_t i = 0; i < r->s->followed_n; i++)
        SIM_FOLD(&hash, r->commits[i].request, r->commits[i].entry.index,
                 r->commits[i].entry.term | (uint64_t)(r->commits[i].given_up_at != 0) << 63);
    return hash;
}
