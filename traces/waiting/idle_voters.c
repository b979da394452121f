/* idle_voters.c - explains why servers that could win an election start none.
 *
 * A server that grants its vote restarts its election timer (thesis 3.4).  So a candidate that
 * cannot hear the replies, and campaigns again and again, keeps all the others from
 * campaigning:
 *
 *     n1 and n3 voted for n2 24 times, and each vote restarts the voter's election timer.
 *     n2 does not hear n1 and n3 (cut, line 3).
 *
 * The path of such a voter to a quorum is free, so following only its own calls finds no fault.
 */
#include "traces/model/contacts.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

typedef struct votes {
    sim_set candidates;
    uint64_t count;
    uint64_t last_us, longest_gap_us; /* of the times between the votes */
    const trace_event *first;
    bool timer_fired;
} votes;

static void end_gap(votes *v, uint64_t at_us)
{
    if (at_us - v->last_us > v->longest_gap_us)
        v->longest_gap_us = at_us - v->last_us;
    v->last_us = at_us;
}

static votes votes_of(const inquiry *q, sim_id id, uint64_t since)
{
    votes v = {.last_us = since ? q->t->events[since - 1].at_us : 0};
    for (const trace_event *e = q->t->events + since; e < q->t->events + q->seq; e++) {
        if (e->node_id != id)
            continue;
        v.timer_fired |= e->kind == SIM_EVENT_TIMER && e->as->timer.timer == SIM_TIMER_ELECTION;
        if (e->kind != SIM_EVENT_VOTE || !e->as->vote.candidate || e->as->vote.leads)
            continue;
        end_gap(&v, e->at_us);
        v.candidates |= sim_one(e->as->vote.candidate);
        v.first = v.count++ ? v.first : e;
    }
    end_gap(&v, q->now_us);
    return v;
}

/* Whether the votes alone are enough to keep the timer from firing. */
static bool keep_timer_quiet(const inquiry *q, sim_id id, const votes *v)
{
    return v->count && !v->timer_fired && !sim_has(v->candidates, id) &&
           v->longest_gap_us <= trace_model_options(q->model, id)->election_timeout.high;
}

sim_set wait_say_busy_voters(inquiry *q, sim_set idle, uint64_t since)
{
    if (!q->timers_run || !wait_count(q))
        return 0;
    votes of[SIM_NODES_MAX + 1];
    sim_set busy = 0;
    for (sim_id id = 0; (id = sim_next(q->running, id));) {
        of[id] = votes_of(q, id, since);
        busy |= keep_timer_quiet(q, id, &of[id]) ? sim_one(id) : 0;
    }
    if (!(busy & idle))
        return 0;
    sim_set candidates = 0;
    uint64_t count = 0;
    for (sim_id id = 0; (id = sim_next(busy, id));) {
        wait_cite(q, of[id].first);
        candidates |= of[id].candidates;
        count += of[id].count;
    }
    wait_say(q, WAIT_COUNTED, "%s gave %s vote%s to %s, whose campaigns restart %s",
             wait_names(q, busy), wait_number(q, count), sim_plural(count),
             wait_names(q, candidates),
             wait_verb(busy, "its election timer", "their election timers"));
    for (sim_id id = 0; (id = sim_next(candidates, id));)
        if (!wait_blame(q, sim_one(id), WAIT_DOWN, WAIT_SILENT))
            wait_blame_paths(q, id, busy, false);
    return busy;
}

void wait_say_content_followers(inquiry *q, sim_set idle)
{
    assert(q->leader && q->timers_run);
    sim_set content = 0;
    for (sim_id id = 0; (id = sim_next(idle, id));) {
        trace_contacts contacts;
        trace_model_contacts(q->model, id, &contacts);
        const trace_event *heard = contacts.leader;
        if (heard && trace_envelope_of(heard)->head.from == q->leader &&
            !trace_model_fault(q->model, TRACE_FAULT_CUT, q->leader, id) &&
            !trace_model_fault(q->model, TRACE_FAULT_LINK_HELD, q->leader, id) &&
            q->now_us - heard->at_us <
                trace_model_options(q->model, id)->election_timeout.low) {
            content |= sim_one(id);
            wait_cite(q, heard);
        }
    }
    q->has_content_followers |= content != 0;
    if (content)
        wait_say(q, WAIT_DETAIL, "%s still %s %s, and so %s no election",
                 wait_names(q, content), wait_verb(content, "hears", "hear"),
                 wait_name(q, q->leader), wait_verb(content, "starts", "start"));
}

/* Each alternative of an `or` asks about its own server, and all share one sentence. */
void wait_say_no_election(inquiry *q, sim_set idle, uint64_t since)
{
    const uint64_t waited = q->now_us - (since ? q->t->events[since - 1].at_us : 0);
    if (q->idle_sentence)
        wait_retract(q, q->idle_sentence);
    q->idle |= idle;
    q->idle_sentence = wait_format(
        q, "%s %s not started an election%s", wait_names(q, q->idle),
        wait_verb(q->idle, "has", "have"),
        q->timers_run ? wait_format(q, " within %s%s", wait_time(q, waited),
                                    wait_option(q, TRACE_OPTION_election_timeout, q->idle))
                      : "");
    wait_say(q, WAIT_DETAIL, "%s", q->idle_sentence);
}
