/* cycle_label.c - see cycle_label.h. */
#include "traces/text/cycle_label.h"

#include <inttypes.h>

void trace_rhythm_words(const trace_rhythm *r, sim_text *out)
{
    const uint64_t period_us = trace_rhythm_period_us(r);
    const bool steady = r->shortest_us == r->longest_us;
    if (!period_us)
        return;
    uint64_t unit = 1;
    while (!steady && period_us / unit >= 100) /* two significant digits */
        unit *= 10;
    sim_text_put(out, steady ? ", every " : ", about every ");
    sim_text_us(out, (period_us + unit / 2) / unit * unit);
}

static void put_names(const trace *t, sim_set set, sim_text *out)
{
    enum { NAMES_MAX = 8 };
    if (sim_count(set) > NAMES_MAX) {
        sim_text_format(out, " %u servers", sim_count(set));
        return;
    }
    for (sim_id id = 0; (id = sim_next(set, id));)
        sim_text_format(out, " %s", t->names[id]);
}

/* Servers with the same count share a clause. Returns whether all of them answered. */
static bool put_unanswered(const trace *t, const trace_cycle *c, sim_text *out)
{
    sim_set left = 0;
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        left |= c->unanswered[id] ? sim_one(id) : 0;
    const bool all_answered = !left;
    for (sim_id first; (first = sim_next(left, 0));) {
        const bool late = sim_has(c->late, first);
        sim_set alike = 0;
        for (sim_id id = 0; (id = sim_next(left, id));)
            if (c->unanswered[id] == c->unanswered[first] && sim_has(c->late, id) == late)
                alike |= sim_one(id);
        if (c->unanswered[first] < c->rounds.count)
            sim_text_format(out, ", %" PRIu64 " of them with", c->unanswered[first]);
        else
            sim_text_char(out, ',');
        sim_text_put(out, late ? " no immediate answer from" : " no answer from");
        put_names(t, alike, out);
        left &= ~alike;
    }
    return all_answered;
}

static void put_heartbeats(const trace *t, const trace_cycle *c, sim_text *out)
{
    const uint64_t n = c->rounds.count;
    sim_text_format(out, "%s: %" PRIu64 " heartbeat%s", t->names[c->node], n, sim_plural(n));
    if (put_unanswered(t, c, out) && c->all_answered)
        sim_text_put(out, ", all acknowledged");
}

static void put_exchange(const trace *t, const trace_cycles *all, const trace_cycle *c,
                         sim_text *out)
{
    const char *separator = "";
    sim_text_format(out, "%s: %" PRIu64 " more × ", t->names[c->node], c->rounds.count);
    for (uint32_t i = 0; i < TRACE_CYCLE_TYPES_MAX; i++)
        if (c->types >> i & 1) {
            sim_text_format(out, "%s%s", separator, all->types[i]);
            separator = " + ";
        }
    if (!c->types && c->rounds.first->kind == SIM_EVENT_TIMER)
        sim_text_format(out, "%s timer", sim_timer_name(c->rounds.first->as->timer.timer));
    if (c->refusers) {
        sim_text_put(out, ", refused by");
        put_names(t, c->refusers, out);
    }
    put_unanswered(t, c, out);
}

static void put_retries(const trace_cycle *c, sim_text *out)
{
    if (c->elections)
        sim_text_format(out, "%" PRIu64 " more election%s%s", c->elections,
                        sim_plural(c->elections), c->attempts ? " and " : "");
    if (c->attempts)
        sim_text_format(out, "%" PRIu64 " more attempt%s of clients", c->attempts,
                        sim_plural(c->attempts));
}

static const char *answer_of(const trace_event *response)
{
    const char *answer = trace_or_empty(response->as->request.answer);
    return *answer ? answer : sim_status_name(response->as->request.status);
}

static void put_loop(const trace_cycle *c, sim_text *out)
{
    sim_text_format(out, "%s%" PRIu64 " times more%s", c->answers_differ ? "" : "the same ",
                    c->rounds.count, c->answers_differ ? ", with different answers" : "");
    if (c->answers_differ && c->first_response)
        sim_text_format(out, " (%s … %s)", answer_of(c->first_response),
                        answer_of(c->last_response));
}

/* What timers did during the turns, and the rest of the label does not count. */
static void put_included(const trace_cycle *c, sim_text *out)
{
    const uint64_t elections = c->kind == TRACE_CYCLE_LOOP ? c->timed_elections : 0;
    if (elections)
        sim_text_format(out, "; includes %" PRIu64 " election%s", elections,
                        sim_plural(elections));
    if (c->heartbeats)
        sim_text_format(out, "%s %" PRIu64 " heartbeat%s", elections ? " and" : "; includes",
                        c->heartbeats, sim_plural(c->heartbeats));
}

void trace_cycle_label(const trace *t, const trace_cycles *all, const trace_cycle *cycle,
                       sim_text *out)
{
    const trace_event *first = cycle->rounds.first;
    switch (cycle->kind) {
    case TRACE_CYCLE_HEARTBEATS:
        put_heartbeats(t, cycle, out);
        break;
    case TRACE_CYCLE_TIMER:
        sim_text_format(out, "%s: %s", first->node, trace_or_empty(first->as->timer.ignored));
        if (cycle->rounds.count > 1)
            sim_text_format(out, " ×%" PRIu64, cycle->rounds.count);
        break;
    case TRACE_CYCLE_EXCHANGE:
        put_exchange(t, all, cycle, out);
        break;
    case TRACE_CYCLE_RETRIES:
        put_retries(cycle, out);
        break;
    case TRACE_CYCLE_LOOP:
        put_loop(cycle, out);
        break;
    }
    if (cycle->term && cycle->kind != TRACE_CYCLE_LOOP)
        sim_text_format(out, ", up to T%" PRIu64, cycle->term);
    if (cycle->commit_to)
        sim_text_format(out, ": commits %" PRIu64, cycle->commit_from);
    if (cycle->commit_to > cycle->commit_from)
        sim_text_format(out, "–%" PRIu64, cycle->commit_to);
    /* Elections and attempts have different periods, and not every election begins a turn. */
    if (cycle->kind != TRACE_CYCLE_RETRIES ||
        cycle->elections + cycle->attempts == cycle->rounds.count)
        trace_rhythm_words(&cycle->rounds, out);
    put_included(cycle, out);
}
