/* relevance.c - see relevance.h. */
#include "traces/causes/relevance.h"
#include "sim/checker/rules.h"
#include "traces/conduct/figure_2.h"
#include "traces/model/typed_fields.h"
#include "traces/reason.h"

#include <assert.h>
#include <string.h>

enum { CIRCLE_DELIVERIES_MIN = 200 };

/* ---- what a failure is about ---- */

static uint64_t term_at(const trace *t, const trace_event *at)
{
    for (const trace_event *e = at + 1; e-- > t->events;)
        if (e->node_id == at->node_id && e->delta->changed & SIM_STATE_TERM)
            return e->delta->term;
    return 0;
}

static void read_call(const trace *t, const trace_dependencies *d, const trace_event *failure,
                      failure_subject *f)
{
    const uint64_t seq = d->facts[1] ? d->facts[1] : failure->seq;
    const trace_event *input = &t->events[d->step[seq] - 1];
    f->kind = FAILURE_OF_CALL;
    f->nodes = input->node_id ? sim_one(input->node_id) : 0;
    f->steps[0] = input->seq;
    f->terms[0] = f->terms[1] = term_at(t, &t->events[seq - 1]);
    f->is_about_votes =
        input->kind == SIM_EVENT_TIMER && input->as->timer.timer == SIM_TIMER_ELECTION;
    if (input->kind != SIM_EVENT_DELIVER)
        return;
    const trace_envelope *m = trace_envelope_of(input);
    f->nodes |= sim_one(m->head.from);
    f->steps[1] = d->step[trace_send_of(t, input)->seq];
    f->terms[1] = m->head.term;
    f->is_about_votes = m->rpc == TRACE_RPC_VOTE || m->rpc == TRACE_RPC_PRE_VOTE;
}

static void read_violation(const trace *t, const trace_dependencies *d,
                           const trace_event *violation, failure_subject *f)
{
    const check_rule rule = check_rule_named(violation->as->violation.rule);
    const check_invariant invariant =
        rule < RULE_COUNT ? check_rules[rule].invariant : INVARIANT_COUNT;
    if (invariant == ASSERTION) {
        read_call(t, d, violation, f);
        return;
    }
    for (int i = 0; i < 2; i++) {
        const trace_event *fact = d->facts[i] ? &t->events[d->facts[i] - 1] : violation;
        f->nodes |= fact->node_id ? sim_one(fact->node_id) : 0;
        f->terms[i] = term_at(t, fact);
        const uint64_t index = d->evidence[i];
        f->index_min = index && (!f->index_min || index < f->index_min) ? index : f->index_min;
        f->index_max = index > f->index_max ? index : f->index_max;
    }
    /* Election Safety also has the rules about membership entries. */
    f->kind = invariant == MONOTONIC_TERM                     ? FAILURE_OF_TERM
              : invariant == ELECTION_SAFETY && !f->index_max ? FAILURE_OF_ELECTION
                                                              : FAILURE_OF_ENTRY;
}

static void read_wait(const trace *t, const trace_event *failure, failure_subject *f)
{
    sim_set leaders = 0;
    uint64_t term_max = 0, led_until_us = 0;
    const trace_event *won = NULL;
    for (const trace_event *e = t->events; e <= failure; e++) {
        led_until_us = leaders ? e->at_us : led_until_us;
        if (e->delta->changed & SIM_STATE_TERM && e->delta->term > term_max)
            term_max = e->delta->term;
        if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER) {
            leaders |= sim_one(e->node_id);
            won = e;
        } else if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_CRASH) {
            leaders &= ~sim_one(e->node_id);
        }
    }
    f->kind = FAILURE_OF_WAIT;
    f->has_no_leader = failure->at_us - led_until_us >= TRACE_STUCK_US;
    f->won_term = term_max;
    if (won && sim_has(leaders, won->node_id) && term_at(t, won) == term_max &&
        failure->at_us - won->at_us >= TRACE_STUCK_US)
        f->won = won;
}

static bool read_circle(const trace *t, const trace_event *failure, failure_subject *f)
{
    uint64_t term = 0;
    unsigned deliveries = 0;
    for (const trace_event *e = failure; e-- > t->events;) {
        if (e->kind == SIM_EVENT_TIMER || e->kind == SIM_EVENT_REQUEST ||
            e->kind == SIM_EVENT_COMMAND || e->delta->changed & SIM_STATE_COMMIT ||
            e->delta->changed & SIM_STATE_TERM)
            return false;
        if (e->kind != SIM_EVENT_DELIVER)
            continue;
        const uint64_t carried = trace_envelope_of(e)->head.term;
        term = carried > term ? carried : term;
        if (++deliveries == CIRCLE_DELIVERIES_MIN) {
            f->kind = FAILURE_OF_CIRCLE;
            f->terms[0] = f->terms[1] = term;
            return true;
        }
    }
    return false;
}

/* Whether the node of the awaited request has committed an entry that was created after it. */
static bool is_overtaken(const trace *t, const trace_dependencies *d,
                         const trace_event *failure)
{
    if (!d->handling_n)
        return false;
    const trace_event *request = &t->events[d->handling[0] - 1];
    uint64_t index_max = 0;
    for (const trace_event *e = t->events; e < failure; e++) {
        if (e->delta->changed & SIM_STATE_LAST && d->step[e->seq] <= request->seq &&
            e->delta->last.index > index_max)
            index_max = e->delta->last.index;
        if (e > request && e->node_id == request->node_id &&
            e->delta->changed & SIM_STATE_COMMIT && e->delta->commit > index_max)
            return true;
    }
    return false;
}

/* A hosted engine shows its term and its vote by saving them. */
static bool asks_for_saved_state(const trace *t, const trace_event *expectation)
{
    const uint32_t saved = SIM_STATE_DURABLE | SIM_STATE_TERM | SIM_STATE_VOTE;
    sim_arena arena = {0};
    trace_parts parts;
    trace_parts_of(t, expectation, &arena, &parts);
    bool asks = false;
    for (uint32_t i = 0; i < parts.n; i++)
        asks |=
            trace_field_asked(&parts.at[i]) & saved || !strcmp(parts.at[i].subject, "event");
    sim_arena_free(&arena);
    return asks;
}

failure_subject failure_subject_of(const trace *t, const trace_dependencies *d,
                                   bool ends_at_once)
{
    assert(d->step && d->failure && d->failure <= t->events_n);
    const trace_event *failure = &t->events[d->failure - 1];
    const trace_event *crash = trace_engine_failure(t);
    failure_subject f = {.asks_for_saved_state = failure->kind == SIM_EVENT_EXPECT &&
                                                 asks_for_saved_state(t, failure)};
    for (const trace_event *e = t->events; e < failure; e++)
        if (e->kind == SIM_EVENT_RESTART)
            f.restarts[e->node_id] = e->seq;
        else if (e->kind == SIM_EVENT_SEND)
            f.sends[e->node_id] = e->seq;
    if (!ends_at_once && read_circle(t, failure, &f))
        return f;
    if (!ends_at_once && is_overtaken(t, d, failure))
        f.kind = FAILURE_OF_REQUEST;
    else if (!ends_at_once)
        read_wait(t, failure, &f);
    else if (failure->kind == SIM_EVENT_VIOLATION)
        read_violation(t, d, failure, &f);
    else
        read_call(t, d, crash ? crash : failure, &f);
    return f;
}

/* ---- a breach ---- */

static bool shares_term(const failure_subject *f, const trace_breach *b)
{
    for (int i = 0; i < 2; i++)
        if (b->term_min <= f->terms[i] && f->terms[i] <= b->term_max)
            return true;
    return false;
}

static bool shares_entry(const failure_subject *f, const trace_breach *b)
{
    return !f->index_max || (b->index_min <= f->index_max && f->index_min <= b->index_max);
}

static bool concerns_call(const failure_subject *f, const trace_dependencies *d,
                          const trace_breach *b)
{
    const trace_topic topic = b->rule->topic;
    if (topic > TRACE_TOPIC_ENTRY || (topic == TRACE_TOPIC_VOTE && !f->is_about_votes))
        return false;
    if (d->step[b->seq] == f->steps[0] || d->step[b->seq] == f->steps[1])
        return true;
    if (topic == TRACE_TOPIC_WINNER)
        return shares_term(f, b);
    return sim_has(f->nodes, b->node) &&
           (topic == TRACE_TOPIC_ENTRY ? !f->is_about_votes : shares_term(f, b));
}

static bool concerns_wait(const failure_subject *f, const trace_breach *b)
{
    const trace_topic topic = b->rule->topic;
    if (topic == TRACE_TOPIC_ENTRY || topic == TRACE_TOPIC_REPLICATING)
        return !f->has_no_leader;
    if (!f->won || topic == TRACE_TOPIC_CONTACT || b->seq > f->won->seq)
        return true;
    /* That election has ended well. */
    return topic != TRACE_TOPIC_ELECTING && topic != TRACE_TOPIC_VOTE &&
           b->term_max >= f->won_term;
}

/* What a node has not saved is still in its memory, so the others notice nothing until it
 * restarts.  Only an invariant, an expectation or the node's own assertion can look at the disk
 * before that.  A node that has sent nothing since may be waiting for that write itself. */
static bool has_no_effect_yet(const failure_subject *f, const trace_dependencies *d,
                              const trace_breach *b)
{
    const ptrdiff_t rule = b->rule - trace_rules;
    const bool is_unsaved = rule == FIGURE_2_term_is_saved || rule == FIGURE_2_vote_is_saved ||
                            rule == FIGURE_2_candidate_votes_for_itself ||
                            rule == FIGURE_2_entries_are_saved;
    const bool is_invariant = f->kind == FAILURE_OF_TERM || f->kind == FAILURE_OF_ELECTION ||
                              f->kind == FAILURE_OF_ENTRY;
    return is_unsaved && !is_invariant && !f->asks_for_saved_state &&
           f->restarts[b->node] < b->seq && f->sends[b->node] >= d->step[b->seq] &&
           d->step[b->seq] != f->steps[0];
}

bool failure_is_concerned(const failure_subject *f, const trace_dependencies *d,
                          const trace_breach *b)
{
    const trace_topic topic = b->rule->topic;
    if (has_no_effect_yet(f, d, b))
        return false;
    switch (f->kind) {
    case FAILURE_OF_TERM: /* a node that leads without an election has not had to save its term
                           */
        return (topic == TRACE_TOPIC_TERM ||
                b->rule == &trace_rules[FIGURE_2_leader_needs_quorum]) &&
               sim_has(f->nodes, b->node) && shares_term(f, b);
    case FAILURE_OF_ELECTION: /* two votes are those of one node */
        return topic <= TRACE_TOPIC_WINNER && shares_term(f, b) &&
               b->rule != &trace_rules[FIGURE_2_outdated_log_is_refused] &&
               b->rule != &trace_rules[FIGURE_2_candidate_names_its_log] &&
               (topic == TRACE_TOPIC_WINNER || sim_count(f->nodes) > 1 ||
                sim_has(f->nodes, b->node));
    case FAILURE_OF_ENTRY: /* a second vote would have ended the run by itself */
        return topic == TRACE_TOPIC_ENTRY
                   ? shares_entry(f, b)
                   : (topic == TRACE_TOPIC_TERM || topic == TRACE_TOPIC_WINNER) &&
                         shares_term(f, b);
    case FAILURE_OF_CALL:
        return concerns_call(f, d, b);
    case FAILURE_OF_CIRCLE:
        return topic == TRACE_TOPIC_ENTRY || topic == TRACE_TOPIC_REPLICATING ||
               (topic <= TRACE_TOPIC_WINNER && shares_term(f, b));
    case FAILURE_OF_REQUEST:
        return topic == TRACE_TOPIC_ENTRY || topic == TRACE_TOPIC_REPLICATING;
    case FAILURE_OF_WAIT:
        break;
    }
    return concerns_wait(f, b);
}
