/* requests.c - a request is accepted, or a condition asks for its outcome.
 *
 * One that was accepted has acted, even if it stays open or is lost later. */
#include "scenarios/lang/conditions/conditions.h"
#include "scenarios/lang/effects/effects.h"
#include "sim/effects.h"

#include <inttypes.h>
#include <string.h>

static sim_verb verb_of(const lang_step *step)
{
    return sim_verb_named(step->what->name);
}

/* ---- single requests --------------------------------------------------------------------- */

static bool is_sent_elsewhere(const sim_request *q)
{
    return q->status == SIM_STATUS_REDIRECT || q->status == SIM_STATUS_RETRY;
}

/* What would have let it succeed shows only now, when it has just been refused. */
static lang_progress note_refusal(const lang_run *r, lang_watch *w)
{
    w->witness = r->step;
    w->leader = r->step == w->step ? lang_serving_leader(r, w->request.node) : 0;
    w->can_be_repaired =
        w->leader && sim_applied(r->t, w->request.node) < lang_view(r, w->leader)->last.index;
    return LANG_OVER;
}

/* mark: its node is paused.  from: that node, if it had uncommitted entries.  to: the nodes
 * that it can go to, and that had led before.
 *
 * A change can be refused long after it was made, when its new node has not caught up.  Any
 * other request is refused when it reaches its node, which waits if that node is paused. */
static lang_progress review_request(lang_run *r, lang_watch *w)
{
    sim_request *q = &w->request;
    if (!sim_request_of(r->t, q->id, q) || q->status == SIM_STATUS_OK || q->point.index)
        return LANG_ACTED;
    const bool is_fresh = w->progress == LANG_NOT_YET || w->mark;
    w->mark = q->node && sim_lifecycle_of(r->t, q->node) == SIM_PAUSED;
    if (q->status == SIM_STATUS_PENDING)
        return w->mark || w->step->args->role == SCENARIO_ROLE_ADMIN ? LANG_UNDER_WAY
                                                                     : LANG_ACTED;
    /* A follower that forwards a request may not learn how it ends. */
    const bool is_transfer = verb_of(w->step) == SIM_VERB_TRANSFER;
    const bool says_timeout = q->answer && strcmp(q->answer, "timeout") == 0;
    const bool is_unknown =
        q->status == SIM_STATUS_TIMEOUT || (says_timeout && (is_transfer || is_fresh));
    if (is_unknown || (q->node && sim_is_preempted(r->t, q->node))) /* it may still go on */
        return LANG_ACTED;
    const bool is_change = !is_transfer && !is_sent_elsewhere(q);
    return is_fresh || is_change ? note_refusal(r, w) : LANG_ACTED;
}

/* Its client tries again, so it is over only when the run is. */
static lang_progress review_session_request(lang_run *r, lang_watch *w)
{
    sim_request *q = &w->request;
    if (!sim_request_of(r->t, q->id, q) || q->status == SIM_STATUS_OK || q->point.index)
        return LANG_ACTED;
    if (q->status != SIM_STATUS_PENDING)
        return note_refusal(r, w);
    return q->node && !q->answer ? LANG_UNDER_WAY : LANG_NOT_YET;
}

/* `never w ok` also holds if no leader ever had the write, and has then tested nothing.  It may
 * be meant for a node that has led, which must not serve after it was deposed.  `not w pending`
 * denies no outcome: it asks for any. */
static bool expects_miss(const lang_atom *atom, const lang_watch *w)
{
    const uint8_t status = atom->predicates->status;
    const bool is_denial = atom->negated != atom->is_in_never;
    if (status == SIM_STATUS_PENDING)
        return is_denial || w->request.status == SIM_STATUS_PENDING;
    return status == SIM_STATUS_OK ? is_denial && w->to : !is_denial;
}

/* A condition that has failed the run says best what is wrong, whichever outcome it names. */
static bool asks_for_outcome(const lang_condition *c, const lang_watch *w, bool has_failed)
{
    for (uint32_t i = 0; c && i < c->n; i++) {
        const lang_predicate *t = c->atoms[i].predicates;
        if (t->what == lang_request_conditions && t->request + 1 == w->step->args->request &&
            (has_failed || expects_miss(&c->atoms[i], w)))
            return true;
    }
    return false;
}

/* Up to the next request of that name.  `committed` and `has` ask for an entry, not for this.
 */
static bool is_request_asked_for(lang_run *r, const lang_watch *w)
{
    const uint32_t name = w->step->args->request;
    const lang_step *end = r->s->steps + r->s->steps_n;
    const lang_step *failed = r->out->result == SCENARIO_PASSED ? NULL : r->step;
    for (const lang_step *step = w->step + 1; name && step < end; step++) {
        if (asks_for_outcome(step->args->condition, w, step == failed))
            return true;
        if (step->args->request == name && verb_of(step) != SIM_VERB_RETRY)
            break;
    }
    return false;
}

/* Whether a later line, such as `never w ok`, fails if the request succeeds.  Such a line is
 * one that would excuse the refusal of a node that has led. */
static bool is_success_denied(lang_run *r, const lang_watch *w)
{
    lang_watch at_former_leader = *w;
    at_former_leader.to = sim_first_nodes(sim_nodes(r->t));
    return is_request_asked_for(r, &at_former_leader);
}

/* What lets the request succeed, with a "; " after it; or "". */
static const char *advise(lang_run *r, const lang_watch *w)
{
    const sim_request *q = &w->request;
    if (!w->leader || is_success_denied(r, w))
        return "";
    if (verb_of(w->step) == SIM_VERB_PROPOSE && is_sent_elsewhere(q) && q->node != w->leader)
        return "to ask the leader, write 'leader' in place of the node; ";
    const char *why = q->answer ? q->answer : "";
    /* Some libraries count a change only when it is applied, so they know no new node yet. */
    const bool may_be_early = strcmp(why, "change_in_progress") == 0 ||
                              strcmp(why, "unknown_node") == 0 ||
                              strcmp(why, "already_member") == 0;
    if (may_be_early && w->from)
        return "to let an earlier change commit, write 'converge' before it; ";
    if (strcmp(why, "not_caught_up") == 0 ||
        (strcmp(why, "nothing_to_snapshot") == 0 && w->can_be_repaired))
        return "to let the node catch up, write 'converge' before it; ";
    return "";
}

/* The request's own name, or else one that no other request has. */
static const char *name_for(lang_run *r, const lang_watch *w)
{
    const char *name = lang_request_name(r, w->step->args);
    if (name)
        return name;
    name = "w";
    for (uint32_t n = 2; sim_key_find(&r->s->name_numbers, name, strlen(name)); n++)
        name = lang_format(&r->out->arena, "w%" PRIu32, n);
    return name;
}

/* "add 'as w', and then ", or "" if it has a name. */
static const char *naming(lang_run *r, const lang_watch *w)
{
    if (w->step->args->request)
        return "";
    if (verb_of(w->step) == SIM_VERB_SNAPSHOT)
        return lang_format(&r->out->arena, "write 'snapshot %s as %s', and then ",
                           lang_name(r, w->request.node), name_for(r, w));
    return lang_format(&r->out->arena, "add 'as %s', and then ", name_for(r, w));
}

static bool runs_repeatedly(const lang_run *r, const lang_step *own)
{
    for (const lang_step *step = r->s->steps; step < r->s->steps + r->s->steps_n; step++)
        if (step != own && step->line == own->line)
            return true;
    return false;
}

/* Once time has flowed, the seed may have decided who leads, and what each node knows. */
static bool may_depend_on_seed(const lang_run *r, const lang_watch *w)
{
    for (const lang_step *step = r->s->steps; w->witness && step <= w->witness; step++)
        if (step->args->step == SCENARIO_STEP_FLOW)
            return true;
    return false;
}

/* "expect w refused".  Another round of its line, another seed or another combination may have
 * any other outcome. */
static const char *expectation(lang_run *r, const lang_watch *w, const char *outcome)
{
    const char *name = name_for(r, w);
    if (runs_repeatedly(r, w->step) || may_depend_on_seed(r, w) || r->s->axes_n)
        return lang_format(&r->out->arena, "expect %s refused or %s pending or %s ok", name,
                           name, name);
    return lang_format(&r->out->arena, "expect %s %s", name, outcome);
}

static lang_miss explain_refusal(lang_run *r, const lang_watch *w)
{
    const sim_request *q = &w->request;
    sim_arena *arena = &r->out->arena;
    sim_text text = sim_text_formatted("%s refused this request: %s", lang_name(r, q->node),
                                       q->answer ? q->answer : sim_status_name(q->status));
    if (q->status == SIM_STATUS_REDIRECT && q->leader)
        sim_text_format(&text, " (it follows %s)", lang_name(r, q->leader));
    const char *where = w->witness->trace_line == w->step->trace_line
                            ? "after it"
                            : lang_format(arena, "after line %" PRIu32, w->witness->trace_line);
    return (lang_miss){sim_arena_keep(arena, &text),
                       lang_format(arena, "%sif the refusal is meant, %swrite %s: %s",
                                   advise(r, w), naming(r, w), where,
                                   expectation(r, w, "refused"))};
}

static lang_miss explain_session_request(lang_run *r, const lang_watch *w)
{
    const sim_request *q = &w->request;
    if (q->status != SIM_STATUS_PENDING)
        return explain_refusal(r, w);
    sim_arena *arena = &r->out->arena;
    const char *text =
        q->node ? lang_format(arena, "no node accepted this request; the last answer was %s",
                              q->answer)
                : lang_format(arena,
                              "%s never sent this request: it still waits for an earlier one",
                              w->step->args->client);
    if (lang_has_no_fault(r))
        return (lang_miss){text, lang_format(arena,
                                             "a client tries again only while time runs, so "
                                             "%swrite at the end: await %s ok within 5s",
                                             naming(r, w), name_for(r, w))};
    return (lang_miss){text, lang_format(arena, "if that is meant, %swrite after it: %s",
                                         naming(r, w), expectation(r, w, "pending"))};
}

static const lang_effect acceptance = {.idleness = SCENARIO_IDLE_REFUSED,
                                       .review = review_request,
                                       .explain = explain_refusal,
                                       .is_asked_for = is_request_asked_for,
                                       .is_due_in_each_round = true};
static const lang_effect session_acceptance = {.idleness = SCENARIO_IDLE_REFUSED,
                                               .review = review_session_request,
                                               .explain = explain_session_request,
                                               .is_asked_for = is_request_asked_for,
                                               .is_due_in_each_round = true};

static bool has_uncommitted_entries(const lang_run *r, sim_id node)
{
    return node && lang_view(r, node)->commit < lang_view(r, node)->last.index;
}

/* A client with a session goes from node to node. */
static sim_set former_leaders(const lang_run *r, const lang_args *a, sim_id asked)
{
    const sim_set nodes =
        a->client || !asked ? sim_first_nodes(sim_nodes(r->t)) : sim_one(asked);
    sim_set found = 0;
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        if (sim_tally_of(r->t, id).has_led)
            found |= sim_one(id);
    return found;
}

void lang_watch_request(lang_run *r, uint64_t id)
{
    if (!r->watches_effects)
        return;
    const lang_args *a = r->step->args;
    lang_watch w = {.effect = a->client ? &session_acceptance : &acceptance};
    sim_request_of(r->t, id, &w.request);
    if (a->request)
        w.to = former_leaders(r, a, w.request.node);
    if (has_uncommitted_entries(r, w.request.node))
        w.from = sim_one(w.request.node);
    if (verb_of(r->step) == SIM_VERB_SNAPSHOT && !a->nodes.words)
        w.is_alone_for =
            w.request.node; /* each node that it names makes a request of its own */
    lang_watch_effect(r, w);
}

/* ---- loads ------------------------------------------------------------------------------- */

/* mark: the event of its command.  node: not 0 once time has flowed. */
static lang_progress review_load(lang_run *r, lang_watch *w)
{
    if (sim_load_was_accepted(r->t, w->mark))
        return LANG_ACTED;
    if (lang_time_has_flowed(r))
        w->node = 1;
    if (sim_load_is_on(r->t, w->mark))
        return LANG_NOT_YET;
    w->witness = r->step;
    return LANG_OVER;
}

static bool is_load_measured(lang_run *r, const lang_watch *w)
{
    const lang_step *end = r->s->steps + r->s->steps_n;
    const lang_token *name = &w->step->args->words[1];
    for (const lang_step *step = w->step + 1; w->node && step < end; step++) {
        const lang_condition *c = step->args->condition;
        for (uint32_t i = 0; c && i < c->n; i++) {
            const lang_predicate *t = c->atoms[i].predicates;
            if (t->what->ops->loads && (!t->text || lang_is_word(name, t->text)))
                return true;
        }
    }
    return false;
}

static lang_miss explain_load(lang_run *r, const lang_watch *w)
{
    if (w->node)
        return (lang_miss){"no node accepted a request of this load",
                           "if that is meant, write at the end: expect outage at least 0ms"};
    const lang_step *ending = w->witness;
    if (ending && ending->what == w->step->what && ending->args->us)
        return (lang_miss){
            lang_format(&r->out->arena,
                        "this load made no request, because line %" PRIu32
                        " replaced it at once",
                        ending->trace_line),
            "loads that run together need a name each, as in: load alice \"add 1\" every 10ms"};
    return (lang_miss){"this load made no request, because no time passed while it was on",
                       w->can_be_repaired ? "after it, write: advance 1s" : NULL};
}

void lang_watch_load(lang_run *r, const lang_args *a)
{
    static const lang_effect traffic = {
        .review = review_load, .explain = explain_load, .is_asked_for = is_load_measured};
    if (a->us)
        lang_watch_effect(r, (lang_watch){.effect = &traffic,
                                          .mark = sim_seq(r->t),
                                          .can_be_repaired = lang_has_no_fault(r)});
}
