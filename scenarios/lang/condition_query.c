/* condition_query.c - one condition, parsed and evaluated without a scenario file. */
#include "scenarios/lang/conditions/conditions.h"
#include "scenarios/lang/hints/mending.h"
#include "scenarios/lang/parser.h"
#include "sim/base/memory.h"
#include "sim/membership.h"

#include <stdlib.h>
#include <string.h>

struct scenario_query {
    scenario *scenario; /* owns the condition, its counters and its names */
    const lang_condition *condition;
    sim_engine engine; /* only its message types are used */
    lang_run run;
    uint64_t *seen; /* for lang_has_new_match() */
    uint64_t request;
};

/* The text is parsed as a line of a scenario, so that its mistakes get the same hints. */
#define COMMAND "expect "

static void add_types(lang_parser *p, const scenario_subject *subject, sim_engine *engine)
{
    static const sim_message_value no_values[] = {{0}};
    *engine = sim_engine_native;
    sim_message_type *types = sim_arena_take(p->arena, UINT8_MAX * sizeof *types);
    memcpy(types, engine->types, engine->type_count * sizeof *types);
    engine->types = types;
    p->s->config.engine = engine;
    p->any_fields = subject->types_n > 0;
    for (uint32_t i = 0; i < subject->types_n && engine->type_count < UINT8_MAX; i++)
        if (!lang_type_of(p, &(lang_token){.text = subject->types[i]}))
            types[engine->type_count++] =
                (sim_message_type){subject->types[i], no_values, sizeof(sim_message)};
}

static const lang_condition *parse_text(lang_parser *p, bool mends)
{
    lang_lines *lines = &p->s->lines[0];
    const uint32_t errors = p->diags->errors;
    lang_lex_query(&p->s->files[0], p->arena, p->diags, lines);
    p->line = &lines->at[0];
    p->tokens = p->line->tokens;
    p->n = p->line->n;
    p->at = 1;
    p->command = lang_command_named("expect", strlen("expect"));
    if (lines->n > 1)
        lang_mistake_line(p, &lines->at[1], NULL, "join them with 'and'",
                          "a condition has only one line");
    if (p->line->bad || lines->n > 1)
        return NULL;
    const lang_condition *condition = lang_parse_condition(p);
    if (condition && lang_parse_done(p))
        return condition;
    if (mends && p->diags->errors > errors)
        lang_mend(p, errors);
    return NULL;
}

/* Takes the command out of the quoted line, and out of each line that the hint offers. */
static void hide_command(scenario_diagnostic *d, sim_arena *arena)
{
    const uint32_t len = strlen(COMMAND);
    if (d->source && sim_starts_with(d->source, COMMAND)) {
        d->source += len;
        d->caret = d->caret > len ? d->caret - len : 1;
    }
    if (!d->hint)
        return;
    sim_text hint = {0};
    for (const char *at = d->hint; *at; at++) {
        const bool begins_line = (at - d->hint >= 2 && sim_starts_with(at - 2, ": ")) ||
                                 (at - d->hint >= 5 && sim_starts_with(at - 5, ", or "));
        if (begins_line && sim_starts_with(at, COMMAND))
            at += len - 1;
        else
            sim_text_char(&hint, *at);
    }
    d->hint = sim_arena_keep(arena, &hint);
}

scenario_query *scenario_query_new(const char *text, const scenario_subject *subject,
                                   scenario_diagnostics *diags)
{
    const uint64_t before = diags->errors;
    scenario_query *q = sim_alloc(sizeof *q);
    sim_text line = sim_text_formatted(COMMAND "%s", text);
    lang_parser *p = lang_parser_new("condition", line.at, line.len, diags);
    sim_text_free(&line);
    q->scenario = p->s;
    p->source = subject->source;
    p->cluster_set = true;
    p->s->config.nodes = subject->nodes_n;
    p->s->config.sites = subject->sites;
    for (uint32_t i = 0; i < subject->nodes_n; i++)
        p->names[i + 1] = subject->nodes[i];
    for (uint32_t i = 0; i < subject->requests_n; i++)
        lang_request_named(p, subject->requests[i]);
    for (uint32_t i = 0; i < subject->lets_n; i++)
        lang_let_add(p, subject->lets[i], false);
    add_types(p, subject, &q->engine);
    q->condition = parse_text(p, !subject->is_only_tried);
    free(p);
    for (uint64_t i = before; i < diags->n; i++)
        hide_command(&diags->at[i], &diags->arena);
    if (!q->condition || diags->errors != before) {
        scenario_query_free(q);
        return NULL;
    }
    q->run = (lang_run){.s = q->scenario,
                        .source = subject->source,
                        .self = subject->self,
                        .counters_end = q->scenario->counters_n};
    lang_history_init(&q->run, &q->scenario->arena);
    q->seen = sim_arena_take(&q->scenario->arena, q->condition->n * sizeof *q->seen);
    return q;
}

scenario_query *scenario_query_of_line(const char *line, const sim *t, scenario_query_past past)
{
    scenario_diagnostics mistakes = {.is_lenient = true};
    sim_text text = sim_text_formatted("cluster %u\n%s\n", (unsigned)sim_nodes(t), line);
    lang_parser *p = lang_parser_new("", text.at, text.len, &mistakes);
    sim_text_free(&text);
    lang_request_named(p, past.request_name);
    scenario_query *q = sim_alloc(sizeof *q);
    q->scenario = lang_parse_all(p, "");
    const bool is_valid = !mistakes.errors;
    scenario_diagnostics_free(&mistakes);
    if (!is_valid) {
        scenario_query_free(q);
        return NULL;
    }
    q->condition = q->scenario->steps->args->condition;
    q->request = past.request;
    q->run = (lang_run){.s = q->scenario,
                        .t = (sim *)t, /* a condition only reads it */
                        .source = &lang_simulated_source,
                        .self = (sim *)t,
                        .requests = &q->request,
                        .leaders_last = past.leaders_last};
    return q;
}

void scenario_query_free(scenario_query *q)
{
    if (!q)
        return;
    sim_text_free(&q->run.scratch);
    scenario_free(q->scenario);
    free(q);
}

static bool observe_let(scenario_query *q, const sim_event *event)
{
    const scenario *s = q->scenario;
    const char *name = event->kind == SIM_EVENT_COMMAND ? event->as.command.name : NULL;
    for (uint32_t i = 0; name && i < s->lets_n; i++) {
        if (strcmp(s->lets[i].name, name) != 0)
            continue;
        const char *on = event->as.command.on;
        sim_membership nodes = {0};
        const bool valid =
            on && sim_membership_parse(on, strlen(on), s->config.names - 1, &nodes);
        q->run.lets[i] = valid ? nodes.voters : 0;
        return true;
    }
    return false;
}

bool scenario_query_observe(scenario_query *q, const sim_event *event)
{
    q->run.observed_seq = event->seq;
    const bool named = observe_let(q, event);
    return lang_history_add(&q->run, event) || named;
}

void scenario_query_reset(scenario_query *q)
{
    memset(q->run.counts, 0, q->scenario->counters_n * sizeof *q->run.counts);
    for (size_t i = 0; i < q->scenario->counters_n; i++)
        if (q->run.counts_by_node[i])
            memset(q->run.counts_by_node[i], 0,
                   lang_counts_by_node_n(&q->run, i) * sizeof(uint64_t));
    (void)scenario_query_has_new_match(q); /* it must see that the counts have fallen */
}

bool scenario_query_select(const scenario_query *q, const char *word, sim_set *out)
{
    uint32_t let = 0;
    while (let < q->scenario->lets_n && strcmp(q->scenario->lets[let].name, word) != 0)
        let++;
    const sim_site *site = sim_site_named(&q->scenario->config.sites, word);
    if (site)
        *out = site->nodes;
    else if (let < q->scenario->lets_n)
        *out = q->run.lets[let];
    else if (strcmp(word, "leader") == 0)
        *out = sim_one(lang_leader(&q->run));
    else if (strcmp(word, "followers") == 0)
        *out = lang_followers(&q->run);
    else
        return false;
    return true;
}

bool scenario_query_holds(scenario_query *q)
{
    q->run.met_unknown = false;
    const bool holds = lang_holds(&q->run, q->condition);
    q->run.met_unknown &= !holds;
    return holds;
}

bool scenario_query_has_new_match(scenario_query *q)
{
    return lang_has_new_match(&q->run, q->condition, q->seen);
}

bool scenario_query_is_unknown(const scenario_query *q)
{
    return q->run.met_unknown;
}

void scenario_query_actual(scenario_query *q, sim_text *out)
{
    sim_text expected = {0};
    lang_describe(&q->run, q->condition, &expected, out);
    sim_text_free(&expected);
}
