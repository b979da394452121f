/* wake.c - wakes an engine at the time that it has asked for.
 *
 * A library that counts ticks is woken many times for each thing that it does.  A wake-up
 * without effect gets no event, so that traces, limits and verdicts do not depend on the length
 * of a tick. */
#include "sim/node/node.h"

#include <assert.h>

enum {
    HASTY_WAKES_MAX = 1000, /* in a row */
    IDLE_GAP_MIN_US = 100,  /* shorter ticks would make a second of virtual time take hours */
};

/* A situation or a blocked handler changes nothing, but the other reports can be violations. */
static bool has_report(const sim *t, const sim_node *n)
{
    uint32_t count = 0;
    const sim_library_report *r =
        t->engine->reports ? t->engine->reports(n->engine, &count) : NULL;
    for (uint32_t i = 0; i < count; i++)
        if (r[i].kind != SIM_LIBRARY_REACHED && r[i].kind != SIM_LIBRARY_BLOCKED)
            return true;
    return false;
}

static bool has_effect(const sim *t, const sim_node *n)
{
    const sim_actions *todo = t->engine->outbox(n->engine);
    for (const sim_action *a = todo->at; a && a < todo->at + todo->n; a++)
        if (a->kind != SIM_DO_WAKE && a->kind != SIM_DO_ARM && a->kind != SIM_DO_DISARM &&
            a->kind != SIM_DO_IGNORED)
            return true;
    sim_view now;
    t->engine->inspect(n->engine, &now);
    const sim_view *before = &n->view;
    return now.term != before->term || now.leader != before->leader ||
           now.commit != before->commit || now.last.index != before->last.index ||
           now.transferring_to != before->transferring_to || has_report(t, n);
}

SIM_COLD static void fail_hasty(sim *t, const sim_node *n, bool is_past, uint64_t cause)
{
    sim_text why = sim_text_formatted("the engine '%s' asked %d times in a row to be woken ",
                                      t->engine->name, HASTY_WAKES_MAX);
    if (is_past)
        sim_text_format(
            &why,
            "at a time that is not in the future (node %s)\n"
            "A clock can jump by days. Skip the ticks that were missed, and ask for "
            "a time after `now`.",
            t->names[n->id]);
    else
        sim_text_format(&why,
                        "in less than %dus, and did nothing (node %s)\n"
                        "Times are in microseconds of the node's clock.",
                        IDLE_GAP_MIN_US, t->names[n->id]);
    sim_engine_failed(t, n->id, why.at, cause);
    sim_text_free(&why);
}

static void count_hasty(sim *t, sim_node *n, bool had_effect, uint64_t cause)
{
    const sim_node_timer *next = &n->timers[SIM_TIMER_WAKE];
    const int64_t gap_us = next->local - (int64_t)sim_clock_now(t, n);
    if (!next->armed || gap_us >= (had_effect ? 1 : IDLE_GAP_MIN_US))
        n->hasty_wakes = 0;
    else if (++n->hasty_wakes == HASTY_WAKES_MAX)
        fail_hasty(t, n, gap_us <= 0, cause);
}

bool sim_wake_up(sim *t, sim_node *n)
{
    sim_node_timer *asked = &n->timers[SIM_TIMER_WAKE];
    assert(n->lifecycle == SIM_UP && asked->armed);
    const uint64_t cause = asked->cause ? asked->cause : t->command;
    asked->armed = false;
    t->engine->wake(n->engine, sim_clock_now(t, n));
    const bool had_effect = has_effect(t, n);
    if (had_effect) {
        sim_event event = {.kind = SIM_EVENT_TIMER, .node = n->id, .cause = cause};
        event.as.timer.timer = SIM_TIMER_WAKE;
        t->events++;
        sim_carry_out(t, n, &event, 0);
    } else {
        n->silent_wakes = sim_hash_mix(n->silent_wakes, t->now + 1);
        sim_library_pass_output(t, n, n->cause);
        sim_carry_out(t, n, NULL, asked->cause);
    }
    count_hasty(t, n, had_effect, cause);
    return had_effect || t->violation.invariant;
}
