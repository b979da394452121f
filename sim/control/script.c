/* script.c - the events of the script itself: its sections, commands, remarks and expectations.
 */
#include "sim/event/emit.h"

void sim_section(sim *t, uint32_t line, bool prepare, const char *title,
                 const char *const *uses, uint32_t uses_n, const char *const *tests,
                 uint32_t tests_n)
{
    sim_emit_from(t, t->section + 1, line);
    t->command = 0;
    sim_event n = {.kind = SIM_EVENT_SECTION};
    n.as.section.title = title;
    n.as.section.prepare = prepare;
    n.as.section.uses = uses;
    n.as.section.uses_n = uses_n;
    n.as.section.tests = tests;
    n.as.section.tests_n = tests_n;
    sim_emit(t, &n);
}

void sim_command(sim *t, uint32_t line, const char *text)
{
    sim_command_with(t, line, text, NULL, NULL, NULL);
}

void sim_command_with(sim *t, uint32_t line, const char *text, const char *op,
                      const char *links, const char *nodes)
{
    sim_emit_from(t, t->section, line);
    sim_event n = {.kind = SIM_EVENT_COMMAND};
    n.as.text.text = text;
    n.as.text.op = op;
    n.as.text.links = links;
    n.as.text.nodes = nodes;
    t->command = sim_emit(t, &n);
}

void sim_remark(sim *t, uint32_t line, const char *text)
{
    sim_emit_from(t, t->section, line);
    sim_event n = {.kind = SIM_EVENT_NOTE};
    n.as.text.text = text;
    sim_emit(t, &n);
}

bool sim_expect(sim *t, uint32_t line, const char *condition, const char *actual, bool passed)
{
    sim_emit_from(t, t->section, line);
    sim_event n = {.kind = SIM_EVENT_EXPECT};
    n.as.expect.condition = condition;
    n.as.expect.actual = actual;
    n.as.expect.passed = passed;
    sim_emit(t, &n);
    return passed;
}

void sim_violation_await(sim *t, const char *invariant)
{
    sim_check_await(t->check, invariant);
}

bool sim_violation_raise_deferred(sim *t)
{
    const sim_id node = t->violation.invariant ? 0 : sim_check_raise_deferred(t->check);
    if (node)
        sim_violated(t, node, sim_check_violation(t->check)->other_seq);
    return node != 0;
}
