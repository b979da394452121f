/* walk.c - goes from a fact with two values back to the step in which the runs part.
 *
 * Suppose that n1 follows on one side, and still leads on the other.
 *
 * 1. Its role was last equal after line 12.  The next change is what the other side lacks.
 * 2. A refusal from n2 has caused that change.  The other side has no such delivery.
 * 3. n2 has sent the refusal for a heartbeat of n1.  The other side has that input too.
 * 4. If n2 had another role or term there, the question would begin again with that fact.  It
 *    has not, so this is the step. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/model/event_times.h"
#include "traces/model/message_fields.h"
#include "traces/model/node_states.h"
#include "traces/parting/comparison.h"

#include <stdlib.h>

enum {
    STEPS_MAX = 64,        /* of one walk */
    COUNTERPARTS_MAX = 6,  /* of one input, whose states are compared */
    LATEST_ENTRIES_MAX = 8 /* requests whose entries are compared for a vote */
};

bool parting_differs(const parting_comparison *c, parting_fact fact, parting_limits limits)
{
    return parting_value(&c->sides[PARTING_CORE], fact, limits.of[PARTING_CORE]) !=
           parting_value(&c->sides[PARTING_LIBRARY], fact, limits.of[PARTING_LIBRARY]);
}

typedef struct walk {
    parting_comparison *c;
    int owner;                       /* the side that has the effect */
    const parting_side *own, *other; /* that side, and the one that lacks it */
    parting_fact fact;
    uint64_t other_limit;
} walk;

static parting_limits limits_at(const walk *w, const trace_event *own, const trace_event *other)
{
    parting_limits limits;
    limits.of[w->owner] = own->seq;
    limits.of[!w->owner] = other->seq;
    return limits;
}

/* The cause of a timer that fires by itself can be a command too: the one that has set it. */
static bool is_fired_by_command(const parting_side *side, const trace_event *timer)
{
    const trace_event *cause = trace_event_numbered(side->t, timer->cause);
    return cause && cause->kind == SIM_EVENT_COMMAND && !trace_lets_time_flow(cause) &&
           side->phase[cause->seq] == side->phase[timer->seq];
}

/* The first event of this kind in the step, or NULL. */
static const trace_event *find_in_step(const parting_side *side, const trace_event *input,
                                       sim_event_kind kind)
{
    const trace_event *e = input;
    while (e && e->kind != kind)
        e = parting_next(side, e);
    return e;
}

/* ---- the same input on the other side ---- */

static bool is_counterpart(const walk *w, const trace_event *input, const trace_event *e)
{
    if (e->kind != input->kind || e->node_id != input->node_id)
        return false;
    if (e->kind == SIM_EVENT_DELIVER)
        return parting_is_alike(w->own, input, w->other, e, w->fact);
    if (w->own->phase[input->seq] != w->other->phase[e->seq])
        return false;
    if (e->kind == SIM_EVENT_TIMER)
        return e->as->timer.timer == input->as->timer.timer;
    if (e->kind == SIM_EVENT_REQUEST)
        return e->as->request.id == input->as->request.id &&
               sim_equals(e->as->request.command, input->as->request.command);
    return e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_RESTART;
}

static uint64_t gap(uint64_t a, uint64_t b)
{
    return sim_max(a, b) - sim_min(a, b);
}

static uint64_t us_into_phase(const parting_side *side, const trace_event *e)
{
    const uint32_t phase = side->phase[e->seq];
    return e->at_us - (phase ? side->commands.at[phase - 1]->at_us : 0);
}

typedef struct counterpart {
    const trace_event *input;
    bool has_other_load; /* only one of the two messages has entries */
    uint64_t phases, us; /* by which it is apart */
} counterpart;

typedef struct counterparts { /* the most similar one first */
    counterpart at[COUNTERPARTS_MAX + 1];
    uint32_t n;
} counterparts;

static bool is_more_similar(const counterpart *a, const counterpart *b)
{
    if (a->has_other_load != b->has_other_load)
        return b->has_other_load;
    return a->phases != b->phases ? a->phases < b->phases : a->us < b->us;
}

static void add_counterpart(const walk *w, const trace_event *input, const trace_event *e,
                            counterparts *found)
{
    const counterpart new = {.input = e,
                             .has_other_load = e->kind == SIM_EVENT_DELIVER &&
                                               !trace_event_fields(e).entries_n !=
                                                   !trace_event_fields(input).entries_n,
                             .phases = gap(w->own->phase[input->seq], w->other->phase[e->seq]),
                             .us =
                                 gap(us_into_phase(w->own, input), us_into_phase(w->other, e))};
    uint32_t at = found->n;
    for (; at && is_more_similar(&new, &found->at[at - 1]); at--)
        found->at[at] = found->at[at - 1];
    found->at[at] = new;
    if (found->n < COUNTERPARTS_MAX)
        found->n++;
}

/* The first seq of the other side in the phase of this event. */
static uint64_t same_phase(const walk *w, const trace_event *own)
{
    const uint32_t phase = w->own->phase[own->seq];
    return phase ? parting_end_of(w->other, phase - 1) : 1;
}

/* A message may arrive in any phase after that of its sending. */
static counterparts find_counterparts(const walk *w, const trace_event *input)
{
    const trace_event *start =
        input->kind == SIM_EVENT_DELIVER ? trace_send_of(w->own->t, input) : input;
    counterparts found = {0};
    for (uint64_t seq = same_phase(w, start); seq < w->other_limit; seq++) {
        const trace_event *e = &w->other->t->events[seq - 1];
        if (is_counterpart(w, input, e))
            add_counterpart(w, input, e, &found);
    }
    return found;
}

/* Whether the other side has sent this message too, although it has not arrived: in the same
 * phase, or for the same input. */
static bool is_also_sent(const walk *w, const trace_event *send, const counterparts *inputs)
{
    const uint32_t phase = w->own->phase[send->seq];
    for (uint64_t seq = same_phase(w, parting_input_of(w->own, send)); seq < w->other_limit;
         seq++) {
        const trace_event *e = &w->other->t->events[seq - 1];
        if (e->kind != SIM_EVENT_SEND || !parting_is_alike(w->own, send, w->other, e, w->fact))
            continue;
        const trace_event *fate = event_sequel(w->other->model, e);
        if (w->other->phase[seq] == phase && fate && fate->kind == SIM_EVENT_DROP)
            return true;
        for (uint32_t i = 0; i < inputs->n; i++)
            if (parting_input_of(w->other, e) == inputs->at[i].input)
                return true;
    }
    return false;
}

/* ---- what has differed before the two steps ---- */

typedef struct difference { /* its fact is PARTING_NO_FACT if there is none */
    parting_fact fact;
    parting_limits limits;
} difference;

static difference compare(const walk *w, parting_fact fact, parting_limits limits)
{
    return parting_differs(w->c, fact, limits) ? (difference){fact, limits} : (difference){0};
}

/* Whether the message's term is below that of its receiver (-1), equal (0) or above (1). */
static int relative_term(const parting_side *side, const trace_event *delivery)
{
    const uint64_t own =
        trace_node_after(side->model, delivery->node_id, delivery->seq - 1).term;
    const uint64_t sent = trace_envelope_of(delivery)->head.term;
    return (sent > own) - (sent < own);
}

static difference compare_logs(const walk *w, sim_id node, parting_limits limits)
{
    const size_t n = w->c->requests_n;
    for (size_t request = n - (size_t)sim_min(n, LATEST_ENTRIES_MAX) + 1; request <= n;
         request++) {
        const parting_fact has = {PARTING_HAS, node, .request = request};
        if (parting_differs(w->c, has, limits))
            return (difference){has, limits};
    }
    return (difference){0};
}

static difference compare_for_message(const walk *w, const trace_event *own,
                                      const trace_event *other)
{
    const trace_envelope *m = trace_envelope_of(own);
    const parting_limits now = limits_at(w, own, other);
    const parting_limits sent =
        limits_at(w, trace_send_of(w->own->t, own), trace_send_of(w->other->t, other));
    const int relation = relative_term(w->own, own);
    if (w->fact.kind == PARTING_TERM || relation != relative_term(w->other, other)) {
        const difference of_receiver =
            compare(w, (parting_fact){PARTING_TERM, .node = m->head.to}, now);
        if (of_receiver.fact.kind)
            return of_receiver;
        return compare(w, (parting_fact){PARTING_TERM, .node = m->head.from}, sent);
    }
    if (m->reply || (m->rpc != TRACE_RPC_VOTE && m->rpc != TRACE_RPC_PRE_VOTE))
        return (difference){0};
    const parting_fact vote = {PARTING_VOTE, .node = m->head.to};
    if (!relation && parting_differs(w->c, vote, now))
        return (difference){vote, now};
    const difference of_voter = compare_logs(w, m->head.to, now);
    return of_voter.fact.kind ? of_voter : compare_logs(w, m->head.from, sent);
}

static bool counts_quorum(const parting_side *side, const trace_event *input)
{
    uint32_t supporters = 0;
    for (const trace_event *e = input; e && !supporters; e = parting_next(side, e))
        (void)trace_causes(e, &supporters);
    return supporters > 0;
}

/* A fact on which the step may depend, and that has had two values before it. */
static difference find_earlier_difference(const walk *w, const trace_event *own,
                                          const trace_event *other)
{
    const sim_id node = own->node_id;
    if (!node || own->kind == SIM_EVENT_RESTART)
        return (difference){0};
    const parting_limits now = limits_at(w, own, other);
    const parting_fact role = {PARTING_ROLE, .node = node};
    if (parting_differs(w->c, role, now))
        return (difference){role, now};

    const parting_fact members = {PARTING_MEMBERS, .node = node};
    if (counts_quorum(w->own, own) && !counts_quorum(w->other, other) &&
        parting_differs(w->c, members, now))
        return (difference){members, now};

    const parting_fact has = {PARTING_HAS, node, w->fact.request, w->fact.index};
    const bool is_about_entry = has.request || has.index;
    const bool is_same_fact = w->fact.kind == PARTING_HAS && w->fact.node == node;
    if (is_about_entry && !is_same_fact && parting_differs(w->c, has, now))
        return (difference){has, now};

    if (own->kind == SIM_EVENT_DELIVER)
        return compare_for_message(w, own, other);
    if (w->fact.kind == PARTING_TERM)
        return compare(w, (parting_fact){PARTING_TERM, .node = node}, now);
    return (difference){0};
}

/* ---- the walk ---- */

static parting_step step_of(const walk *w, const trace_event *effect, const trace_event *own,
                            const trace_event *other)
{
    parting_step step = {.effect = effect, .owner = w->owner, .fact = w->fact};
    step.inputs[w->owner] = own;
    step.inputs[!w->owner] = other;
    return step;
}

/* Whether the receiver of an append has the entry that it follows (thesis 3.5). */
static bool fits_log(const parting_side *side, const trace_event *delivery)
{
    trace_model_seek(side->model, delivery->seq - 1);
    return trace_has_entry(side->model, delivery->node_id, trace_event_fields(delivery).prev);
}

/* An append that fits its receiver's log is another input than one that does not. */
static bool fits_alike(const walk *w, const trace_event *own, const trace_event *other)
{
    if (own->kind != SIM_EVENT_DELIVER || !trace_event_fields(own).has_range ||
        !trace_event_fields(other).has_range)
        return true;
    return relative_term(w->own, own) < 0 || fits_log(w->own, own) == fits_log(w->other, other);
}

/* Replies are told apart only by the fact's entry.  Without one, a leader that acts on a commit
 * can be compared only with a step that commits too. */
static bool is_comparable(const walk *w, const trace_event *effect, const trace_event *own,
                          const trace_event *other)
{
    if (own->kind != SIM_EVENT_DELIVER || !trace_envelope_of(own)->reply || w->fact.request ||
        w->fact.index || other->as->message.ignored)
        return true;
    const trace_event *commit = find_in_step(w->own, own, SIM_EVENT_COMMIT);
    return !commit || commit > effect || find_in_step(w->other, other, SIM_EVENT_COMMIT);
}

/* Both sides have the input.  Either they part here, or the node's state has differed. */
static parting_step end_at(const walk *w, const trace_event *effect, const trace_event *input,
                           const counterparts *others)
{
    difference first = {0};
    for (const counterpart *other = others->at; other < others->at + others->n; other++) {
        const bool is_about_log =
            effect->kind == SIM_EVENT_APPEND ||
            (effect->kind == SIM_EVENT_SEND && trace_envelope_of(effect)->reply);
        if (!is_comparable(w, effect, input, other->input) ||
            (is_about_log && !fits_alike(w, input, other->input)))
            continue;
        const difference earlier = find_earlier_difference(w, input, other->input);
        if (!earlier.fact.kind)
            return step_of(w, effect, input, other->input);
        if (!first.fact.kind)
            first = earlier;
    }
    if (!first.fact.kind)
        return (parting_step){0};
    return parting_why_differs(w->c, first.fact, first.limits);
}

/* A node that changes its role at a timer acts on a silence.  This finds the step if it has
 * ignored its last message, which it has heeded on the other side. */
static parting_step find_ignored_message(const walk *w, const trace_event *timer)
{
    const trace_event *heard = timer;
    while (heard->kind != SIM_EVENT_COMMAND && heard->seq > 1 &&
           (heard->kind != SIM_EVENT_DELIVER || heard->node_id != timer->node_id))
        heard--;
    if (heard->kind != SIM_EVENT_DELIVER || !heard->as->message.ignored)
        return (parting_step){0};
    const counterparts others = find_counterparts(w, heard);
    for (uint32_t i = 0; i < others.n; i++) {
        const trace_event *other = others.at[i].input;
        if (!other->as->message.ignored && !find_earlier_difference(w, heard, other).fact.kind)
            return step_of(w, heard, heard, other);
    }
    return (parting_step){0};
}

/* An election or a commit needs several replies.  The first that the other side lacks says more
 * than the one that has happened to complete the quorum. */
static const trace_event *input_behind(const walk *w, const trace_event *effect)
{
    const trace_event *input = parting_input_of(w->own, effect);
    for (const trace_event *e = input; e && e <= effect; e = parting_next(w->own, e)) {
        uint32_t n;
        const uint64_t *quorum = trace_causes(e, &n);
        for (uint32_t i = 0; i < n; i++) {
            const trace_event *support = trace_event_numbered(w->own->t, quorum[i]);
            if (support->kind == SIM_EVENT_DELIVER && !find_counterparts(w, support).n)
                return support;
        }
    }
    return input;
}

parting_step parting_why_missing(parting_comparison *c, int owner, const trace_event *effect,
                                 parting_fact fact, parting_limits limits)
{
    const walk w = {c, owner, &c->sides[owner], &c->sides[!owner], fact, limits.of[!owner]};
    for (uint32_t i = 0; i < STEPS_MAX; i++) {
        const trace_event *input = i && effect->kind == SIM_EVENT_TIMER
                                       ? trace_event_numbered(w.own->t, effect->cause)
                                       : input_behind(&w, effect);
        if (!input)
            break;
        const counterparts others = find_counterparts(&w, input);
        if (effect->kind == SIM_EVENT_SEND && is_also_sent(&w, effect, &others))
            break; /* it was lost or is late */
        const bool is_timeout =
            input->kind == SIM_EVENT_TIMER && !is_fired_by_command(w.own, input);
        if (is_timeout && (!others.n || effect->kind == SIM_EVENT_ROLE)) {
            /* Without one, a timer that has fired on only one side is chance. */
            const parting_step ignoring = find_ignored_message(&w, input);
            if (ignoring.effect || !others.n)
                return ignoring;
        }
        if (others.n)
            return end_at(&w, effect, input, &others);
        if (input->kind == SIM_EVENT_DELIVER)
            effect = trace_send_of(w.own->t, input);
        else if (input->kind == SIM_EVENT_TIMER)
            effect = input;
        else
            break;
    }
    return (parting_step){0};
}

/* ---- the changes of a fact ---- */

/* The events from the seq `first` to the limit that change the fact.  The caller frees `at`. */
static event_list changes_of(const parting_side *side, parting_fact fact, uint64_t first,
                             uint64_t limit)
{
    event_list changes = {0};
    uint64_t value = parting_value(side, fact, first);
    for (uint64_t seq = first; seq < limit; seq++) {
        const trace_event *e = &side->t->events[seq - 1];
        if (fact.node && e->node_id != fact.node)
            continue;
        const uint64_t now = parting_value(side, fact, seq + 1);
        if (now != value)
            event_list_add(&changes, e);
        value = now;
    }
    return changes;
}

static parting_limits ends_of(const parting_comparison *c, uint32_t phase)
{
    return (parting_limits){{parting_end_of(&c->sides[PARTING_CORE], phase),
                             parting_end_of(&c->sides[PARTING_LIBRARY], phase)}};
}

/* The end of the last whole phase after which the fact was equal, or else the beginning. */
static parting_limits last_agreement(const parting_comparison *c, parting_fact fact,
                                     parting_limits limits)
{
    parting_limits agreed = {{1, 1}};
    for (uint32_t phase = 0;; phase++) {
        const parting_limits ends = ends_of(c, phase);
        if (ends.of[PARTING_CORE] >= limits.of[PARTING_CORE] ||
            ends.of[PARTING_LIBRARY] >= limits.of[PARTING_LIBRARY])
            return agreed;
        if (!parting_differs(c, fact, ends))
            agreed = ends;
    }
}

static uint32_t phase_of(const parting_comparison *c, const parting_step *step)
{
    return c->sides[step->owner].phase[step->inputs[step->owner]->seq];
}

parting_step parting_why_differs(parting_comparison *c, parting_fact fact,
                                 parting_limits limits)
{
    if (!c->facts_left)
        return (parting_step){0};
    c->facts_left--;
    const parting_limits agreed = last_agreement(c, fact, limits);
    event_list changes[PARTING_SIDES];
    for (int side = 0; side < PARTING_SIDES; side++)
        changes[side] = changes_of(&c->sides[side], fact, agreed.of[side], limits.of[side]);

    size_t shared = 0; /* changes that both sides make alike */
    for (; shared < sim_min(changes[PARTING_CORE].n, changes[PARTING_LIBRARY].n); shared++) {
        const parting_limits after = {{changes[PARTING_CORE].at[shared]->seq + 1,
                                       changes[PARTING_LIBRARY].at[shared]->seq + 1}};
        if (parting_differs(c, fact, after))
            break;
    }

    parting_step earliest = {0};
    for (int side = 0; side < PARTING_SIDES; side++) {
        if (shared == changes[side].n)
            continue;
        const parting_step step =
            parting_why_missing(c, side, changes[side].at[shared], fact, limits);
        if (step.effect && (!earliest.effect || phase_of(c, &step) < phase_of(c, &earliest)))
            earliest = step;
    }
    for (int side = 0; side < PARTING_SIDES; side++)
        free((void *)changes[side].at);
    return earliest;
}
