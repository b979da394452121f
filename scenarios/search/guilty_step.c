/* guilty_step.c - adds the step that breaks a rule of Raft to a verdict.
 *
 * That needs a whole trace, which a search cannot afford for each trial.  So the shrinker asks
 * once, for its result, and the scenario is run again with a recorder. */
#include "scenarios/run/run.h"
#include "scenarios/search/outline.h"
#include "sim/checker/rules.h"
#include "traces/causes/dependencies.h"
#include "traces/conduct/figure_2.h"

#include <assert.h>
#include <stdio.h>

/* Each of these is the verdict of one checker in other words.  Every failure with that cause
 * breaks it, so it tells no two of them apart, and needs no bit. */
static bool restates_cause(const trace_rule *rule)
{
    return rule == &trace_rules[THESIS_apply_needs_commit] ||
           rule == &trace_rules[THESIS_only_voters_campaign];
}
static_assert(CONDUCT_RULE_COUNT - 2 <= 64, "a set has a bit for each of the other rules");

uint64_t search_rule_bit(const char *name)
{
    uint64_t bit = 1;
    for (const trace_rule *rule = trace_rules; rule->name; rule++) {
        if (strcmp(rule->name, name) == 0)
            return restates_cause(rule) ? 0 : bit;
        bit <<= !restates_cause(rule);
    }
    return 0;
}

uint64_t search_step_rule_of(const char *cause)
{
    const char *words = strstr(cause, ": ");
    for (check_rule rule = RULE_COUNT - 1; words && check_rule_is_about_a_step(rule); rule--)
        if (strcmp(words + strlen(": "), check_rules[rule].cause) == 0)
            return search_rule_bit(check_rules[rule].id);
    return 0;
}

uint64_t search_thesis_rules(void)
{
    return UINT64_MAX << (FIGURE_2_committed_is_applied + 1);
}

const char *search_rule_name(uint64_t rules)
{
    assert(rules);
    const trace_rule *rule = trace_rules;
    while (!(search_rule_bit(rule->name) & rules))
        rule++;
    return rule->name;
}

static void mark_unrelated_lines(const trace *t, const trace_dependencies *d,
                                 search_line_facts *out)
{
    out->n = 0;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (!e->line || e->line > SEARCH_FACT_LINES_MAX)
            continue;
        while (out->n < e->line)
            out->at[out->n++] = (search_line_fact){.is_unrelated = true};
        out->at[e->line - 1].is_unrelated &= !trace_depends_on(d, e->seq);
    }
}

void search_find_guilty_step(const search_trial *trial, search_verdict *verdict)
{
    *verdict = (search_verdict){0};
    search_guilty_step *out = &verdict->guilty;
    run_options options = {.over = search_planting(trial->bugs),
                           .record = TRACE_TYPED,
                           .omits_library_log = trial->finds_rules,
                           .omits_library_output = true};
    options.over.keep_going = trial->keep_going;
    scenario_diagnostics mistakes = {.is_lenient = true};
    run ran;
    if (run_text("", trial->text, strlen(trial->text), &options, &mistakes, &ran)) {
        verdict->events = ran.trace->events_n;
        trace_dependencies d;
        trace_dependencies_find(ran.trace, &d);
        const trace_mark *mark = trace_guilty_step(&d);
        if (mark) {
            (void)snprintf(out->node, sizeof out->node, "%s", ran.trace->names[mark->node]);
            (void)snprintf(out->rule, sizeof out->rule, "%s", mark->rule->name);
            (void)snprintf(out->deed, sizeof out->deed, "%s", mark->deed);
        }
        for (uint32_t i = 0; i < d.marks_n; i++)
            out->rules |= d.marks[i].rule ? search_rule_bit(d.marks[i].rule->name) : 0;
        if (ran.outcome.has_crashed && !ran.outcome.not_applicable)
            verdict->result = VERDICT_CRASH;
        if (trial->outline)
            mark_unrelated_lines(ran.trace, &d, &trial->outline->lines);
        trace_dependencies_free(&d);
        run_free(&ran);
    }
    scenario_diagnostics_free(&mistakes);
}

void search_add_rules(const search_trial *trial, search_verdict *verdict)
{
    search_trial plain = *trial;
    plain.outline = NULL;
    search_verdict traced = {0};
    if (search_can_have_rules(verdict))
        search_find_guilty_step(&plain, &traced);
    verdict->guilty = traced.guilty;
    if (traced.result == VERDICT_CRASH)
        *verdict = search_verdict_of_course(RUN_COURSE_DIFFERS, SEARCH_NOT_REPEATABLE);
}
