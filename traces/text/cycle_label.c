/* cycle_label.c - see cycle_label.h. */
#include "traces/text/cycle_label.h"
#include "traces/model/phrases.h"
#include "traces/model/typed_fields.h"

#include <inttypes.h>

/* ", every 50ms", ", about every 220ms", or nothing if there is no period. */
static void put_period(const trace_rhythm *r, trace_time_notation notation, sim_text *out)
{
    const uint64_t period_us = trace_rhythm_period_us(r);
    const bool steady = r->shortest_us == r->longest_us;
    if (!period_us)
        return;
    uint64_t unit = 1;
    while (!steady && period_us / unit >= 100) /* two significant digits */
        unit *= 10;
    sim_text_put(out, steady ? ", every " : ", about every ");
    const uint64_t us = (period_us + unit / 2) / unit * unit;
    if (notation == TRACE_AS_MS) {
        sim_text_decimal(out, us, 1000);
        sim_text_put(out, " ms");
    } else {
        sim_text_us(out, us);
    }
}

static void put_names(const trace *t, sim_set set, sim_text *out)
{
    enum { NAMES_MAX = 8 };
    if (sim_count(set) > NAMES_MAX) {
        sim_text_format(out, " %u %s", sim_count(set), t->imported ? "servers" : "nodes");
        return;
    }
    sim_text_put(out, set ? " " : "");
    trace_put_names(t, set, out);
}

typedef struct clause {     /* about the rounds in which a server did not answer */
    const uint64_t *rounds; /* by id */
    sim_set servers;        /* that it may name */
    const char *of_all, *of_some;
} clause;

/* Servers with the same count share a clause. Returns whether it names any. */
static bool put_clause(const trace *t, const trace_cycle *c, const clause *is, sim_text *out)
{
    sim_set left = 0;
    for (sim_id id = 1; id <= t->header.nodes_n; id++)
        left |= is->rounds[id] ? sim_one(id) & is->servers : 0;
    const bool any = left != 0;
    for (sim_id first; (first = sim_next(left, 0));) {
        sim_set alike = 0;
        for (sim_id id = 0; (id = sim_next(left, id));)
            alike |= is->rounds[id] == is->rounds[first] ? sim_one(id) : 0;
        if (is->rounds[first] < c->rounds.count)
            sim_text_format(out, ", %" PRIu64 " of them %s", is->rounds[first], is->of_some);
        else
            sim_text_format(out, ", %s", is->of_all);
        put_names(t, alike, out);
        left &= ~alike;
    }
    return any;
}

/* Returns whether all servers answered. */
static bool put_unanswered(const trace *t, const trace_cycle *c, sim_text *out)
{
    const sim_set all = sim_first_nodes(t->header.nodes_n);
    const clause clauses[] = {
        {c->unanswered, ~c->late, "no answer from", "with no answer from"},
        {c->unanswered, c->late, "no immediate answer from", "with no immediate answer from"},
        {c->stalled, all, "stalled on the link with", "stalled on the link with"},
        {c->held_to, all, "held on the link to", "held on the link to"},
        {c->held_from, all, "answer held on the link from",
         "with the answer held on the link from"},
        {c->flying_to, all, "still in flight to", "still in flight to"},
        {c->flying_from, all, "answer still in flight from",
         "with the answer still in flight from"},
        {c->unasked, c->kind == TRACE_CYCLE_HEARTBEATS ? ~c->heard : 0, "not sent to",
         "not sent to"},
    };
    bool any = c->paused != 0;
    if (c->paused) {
        sim_text_char(out, ',');
        put_names(t, c->paused, out);
        sim_text_put(out, sim_count(c->paused) > 1 ? " are paused and give no answer"
                                                   : " is paused and gives no answer");
    }
    for (size_t i = 0; i < sizeof clauses / sizeof *clauses; i++)
        any |= put_clause(t, c, &clauses[i], out);
    return !any;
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
        const bool has_several_types = c->types & (c->types - 1);
        sim_text_put(out, has_several_types ? ", with refusals by" : ", refused by");
        put_names(t, c->refusers, out);
    }
    put_unanswered(t, c, out);
}

typedef struct tally {
    uint64_t count;
    const char *noun, *after; /* `after` follows the plural's s */
} tally;

/* "2 elections, 3 failed pre-votes and 9 heartbeats", after `opening`. Zeros are left out. */
static void put_tallies(const trace_campaign_counts *c, tally third, const char *opening,
                        const char *more, sim_text *out)
{
    const tally all[] = {{c->elections, "election", ""},
                         {c->pre_votes, c->some_undecided ? "pre-vote" : "failed pre-vote", ""},
                         third};
    const size_t n = (size_t)(c->elections > 0) + (c->pre_votes > 0) + (third.count > 0);
    sim_text_put(out, n ? opening : "");
    for (size_t i = 0, said = 0; i < sizeof all / sizeof *all; i++) {
        if (!all[i].count)
            continue;
        sim_text_format(out, "%s%" PRIu64 " %s%s%s%s", sim_list_separator(said++, n),
                        all[i].count, more, all[i].noun, sim_plural(all[i].count),
                        all[i].after);
    }
}

static void put_retries(const trace_cycle *c, sim_text *out)
{
    put_tallies(&c->campaigns, (tally){c->attempts, "attempt", " of clients"}, "", "more ",
                out);
}

static void put_loop(const trace_cycle *c, sim_text *out)
{
    sim_text_format(out, "%s%" PRIu64 " times more%s", c->answers_differ ? "" : "the same ",
                    c->rounds.count, c->answers_differ ? ", with different answers" : "");
    if (c->answers_differ && c->first_response &&
        strcmp(trace_answer_words(c->first_response), trace_answer_words(c->last_response)) !=
            0)
        sim_text_format(out, " (%s … %s)", trace_answer_words(c->first_response),
                        trace_answer_words(c->last_response));
}

/* What timers did during the turns, and the rest of the label does not count. */
static void put_included(const trace_cycle *c, sim_text *out)
{
    const trace_campaign_counts none = {0};
    put_tallies(c->kind == TRACE_CYCLE_LOOP ? &c->timed_campaigns : &none,
                (tally){c->heartbeats, "heartbeat", ""}, "; includes ", "", out);
}

/* "8 messages of earlier rounds (4 to n3 and 4 answers from n3)", after `opening`. */
static void put_earlier(const trace *t, const trace_cycle *c, const char *opening,
                        sim_text *out)
{
    const struct {
        uint64_t count;
        const char *words;
        sim_set nodes;
    } parts[] = {
        {c->earlier.requests, "to", c->earlier.receivers},
        {c->earlier.answers, c->earlier.answers > 1 ? "answers from" : "answer from",
         c->earlier.answerers},
        {c->earlier.lost, "lost", 0},
    };
    const uint64_t all = parts[0].count + parts[1].count + parts[2].count;
    const size_t n = (size_t)(parts[0].count > 0) + (parts[1].count > 0) + (parts[2].count > 0);
    if (!all)
        return;
    sim_text_format(out, "%s%" PRIu64 " message%s of %s (", opening, all, sim_plural(all),
                    c->earlier.rounds > 1 ? "earlier rounds" : "an earlier round");
    for (size_t i = 0, said = 0; i < sizeof parts / sizeof *parts; i++) {
        if (!parts[i].count)
            continue;
        if (n > 1)
            sim_text_format(out, "%s%" PRIu64 " ", sim_list_separator(said++, n),
                            parts[i].count);
        sim_text_put(out, parts[i].words);
        put_names(t, parts[i].nodes, out);
    }
    sim_text_char(out, ')');
}

void trace_cycle_label(const trace *t, const trace_cycles *all, const trace_cycle *cycle,
                       trace_time_notation notation, sim_text *out)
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
    case TRACE_CYCLE_ENDS:
        put_earlier(t, cycle, "", out);
        break;
    case TRACE_CYCLE_RETRIES:
        put_retries(cycle, out);
        break;
    case TRACE_CYCLE_LOOP:
        put_loop(cycle, out);
        break;
    }
    if (cycle->term)
        sim_text_format(out, ", up to T%" PRIu64, cycle->term);
    if (cycle->commit_to)
        sim_text_format(out, ": commits %" PRIu64, cycle->commit_from);
    if (cycle->commit_to > cycle->commit_from)
        sim_text_format(out, "–%" PRIu64, cycle->commit_to);
    /* Elections and attempts have different periods, and not every election begins a turn. */
    if (cycle->kind != TRACE_CYCLE_RETRIES ||
        cycle->campaigns.elections + cycle->campaigns.pre_votes + cycle->attempts ==
            cycle->rounds.count)
        put_period(&cycle->rounds, notation, out);
    put_included(cycle, out);
    if (cycle->kind != TRACE_CYCLE_ENDS)
        put_earlier(t, cycle, ", plus ", out);
}
