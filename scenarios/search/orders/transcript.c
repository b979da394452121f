/* transcript.c - the scenario text for each move (see transcript.h). */
#include "scenarios/search/orders/transcript.h"
#include "scenarios/lang/settings_lines.h"

#include <inttypes.h>

/* Returns the text to which the next line is appended. */
static sim_text *next_line(orders_transcript *to)
{
    if (to->is_advancing)
        sim_text_format(&to->commands, "  advance %" PRIu64 "us\n", to->advance_us);
    to->is_advancing = false;
    to->advance_us = 0;
    return &to->commands;
}

static void observe(void *transcript, const sim_event *e)
{
    orders_transcript *to = transcript;
    if (e->kind == SIM_EVENT_NOTE && !to->step_is_replaced)
        to->needs_tolerance |= e->as.text.skipped;
    else if (to->candidate && e->kind == SIM_EVENT_TIMER)
        orders_transcript_node(to, "timeout", e->node, "");
    else if (to->candidate && e->kind == SIM_EVENT_REQUEST && e->seq == to->election_seq + 1)
        sim_text_format(next_line(to), "  transfer %s -> %s\n", sim_name(to->cluster, e->node),
                        sim_name(to->cluster, to->candidate));
}

void orders_transcript_attach(orders_transcript *to, const scenario *s, sim *t)
{
    if (!to)
        return;
    to->scenario = s;
    to->cluster = t;
    sim_observe(t, (sim_observer){observe, to});
}

void orders_transcript_step(orders_transcript *to, const scenario_step *step, bool is_replaced)
{
    if (!to)
        return;
    if (to->sections_begun <= step->section &&
        scenario_names_section(to->scenario, step->section)) {
        uint32_t sections_n;
        const scenario_section *section =
            scenario_sections(to->scenario, &sections_n) + step->section;
        sim_text_char(next_line(to), '\n');
        scenario_write_quoted(section->prepare ? "prepare" : "section", section->title,
                              &to->commands);
        to->sections_begun = step->section + 1;
    }
    to->step_is_replaced = is_replaced;
    sim_text_format(next_line(to), "  %s%s\n", is_replaced ? "# " : "", step->text);
}

void orders_transcript_command(orders_transcript *to, const char *text)
{
    if (to)
        sim_text_format(next_line(to), "  %s\n", text);
}

void orders_transcript_node(orders_transcript *to, const char *command, sim_id node,
                            const char *rest)
{
    if (to)
        sim_text_format(next_line(to), "  %s %s%s\n", command, sim_name(to->cluster, node),
                        rest);
}

void orders_transcript_message(orders_transcript *to, sim_verb verb, uint64_t id)
{
    sim_queued_message queued;
    for (uint64_t cursor = 0; to && sim_queue_next(to->cluster, &cursor, &queued);) {
        const sim_message *m = queued.message;
        if (queued.id != id)
            continue;
        sim_text_format(next_line(to), "  %s %s -> %s %s",
                        verb == SIM_VERB_DROP ? "drop" : "deliver",
                        sim_name(to->cluster, m->from), sim_name(to->cluster, m->to),
                        sim_engine_of(to->cluster)->types[m->type].name);
        /* Unlike a delivered message, a dropped one need not be the first of its link. */
        if (verb == SIM_VERB_DROP)
            sim_text_format(&to->commands, " #%" PRIu64 ORDERS_ADDED, id);
        sim_text_char(&to->commands, '\n');
    }
}

void orders_transcript_advance(orders_transcript *to, sim_us us)
{
    if (!to)
        return;
    to->is_advancing = true;
    to->advance_us += us;
}

void orders_transcript_electing(orders_transcript *to, sim_id candidate)
{
    if (!to)
        return;
    to->candidate = candidate;
    to->election_seq = sim_seq(to->cluster);
}

void orders_transcript_finish(orders_transcript *to, const scenario_overrides *over,
                              sim_text *out)
{
    sim_text text = {0};
    /* The scenario's title says what should happen, which this order refutes. */
    scenario_write_quoted("# Found by wavetank run --every-order in",
                          scenario_title(to->scenario), &text);
    scenario_write_setup(to->scenario, over, &text);
    if (to->needs_tolerance && !scenario_find_line(text.at, SCENARIO_TOLERATES))
        sim_text_put(&text, "tolerant\n");
    if (next_line(to)->len)
        sim_text_put(&text, to->commands.at);
    /* Variables are already replaced, so each remaining dollar sign is a literal one. */
    for (size_t i = 0; i < text.len; i++) {
        if (text.at[i] == '$')
            sim_text_char(out, '\\');
        sim_text_char(out, text.at[i]);
    }
    scenario_expect_errors(out);
    sim_text_free(&text);
    sim_text_free(&to->commands);
}
