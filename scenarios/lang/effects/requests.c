/* requests.c - a request is accepted, or a condition asks for its outcome.
 *
 * One that was accepted has acted, even if it stays open or is lost later. */
#include "scenarios/lang/conditions/conditions.h"
#include "scenarios/lang/effects/effects.h"
#include "sim/effects.h"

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

/* mark: its node is paused.  from: that node, if it had uncommitted entries.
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
    return is_fresh || is_change ? LANG_OVER : LANG_ACTED;
}

/* Its client tries again, so it is over only when the run is. */
static lang_progress review_session_request(lang_run *r, lang_watch *w)
{
    sim_request *q = &w->request;
    if (!sim_request_of(r->t, q->id, q) || q->status == SIM_STATUS_OK || q->point.index)
        return LANG_ACTED;
    if (q->status != SIM_STATUS_PENDING)
        return LANG_OVER;
    return q->node && !q->answer ? LANG_UNDER_WAY : LANG_NOT_YET;
}

static bool asks_for_outcome(const lang_condition *c, uint32_t name)
{
    for (uint32_t i = 0; c && i < c->n; i++) {
        const lang_predicate *t = c->atoms[i].predicates;
        if (t->what == lang_request_conditions && t->request == name)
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
    for (const lang_step *step = w->step + 1; name && step < end; step++) {
        if (asks_for_outcome(step->args->condition, name - 1))
            return true;
        if (step->args->request == name && verb_of(step) != SIM_VERB_RETRY)
            break;
    }
    return false;
}

/* What lets the request succeed, with a "; " after it; or "". */
static const char *advise(lang_run *r, const lang_watch *w)
{
    const lang_args *a = w->step->args;
    const sim_request *q = &w->request;
    sim_arena *arena = &r->out->arena;
    if (verb_of(w->step) == SIM_VERB_PROPOSE && is_sent_elsewhere(q)) {
        const char *command = lang_join(arena, a->words + 2, 1);
        return lang_format(
            arena, "a client finds the leader and tries again: request alice %s; ", command);
    }
    const char *why = q->answer ? q->answer : "";
    /* Some libraries count a change only when it is applied, so they know no new node yet. */
    const bool may_be_early = strcmp(why, "change_in_progress") == 0 ||
                              strcmp(why, "unknown_node") == 0 ||
                              strcmp(why, "already_member") == 0;
    if (may_be_early && w->from)
        return "an earlier change must be committed first, which takes a quorum and 'settle'; ";
    if (strcmp(why, "not_caught_up") == 0 || strcmp(why, "nothing_to_snapshot") == 0)
        return "to let the node catch up, write 'converge' before it; ";
    if (strcmp(why, "timeout") == 0)
        return "the new node did not answer, so put 'restart' or 'heal' before it; ";
    return "";
}

static lang_miss explain_refusal(lang_run *r, const lang_watch *w)
{
    const sim_request *q = &w->request;
    sim_arena *arena = &r->out->arena;
    const char *name = lang_request_name(r, w->step->args);
    sim_text text = sim_text_formatted("%s refused this request: %s", lang_name(r, q->node),
                                       q->answer ? q->answer : sim_status_name(q->status));
    if (q->status == SIM_STATUS_REDIRECT && q->leader)
        sim_text_format(&text, " (it follows %s)", lang_name(r, q->leader));
    const char *naming = name ? "" : "add 'as w', and then ";
    if (!name && verb_of(w->step) == SIM_VERB_SNAPSHOT)
        naming =
            lang_format(arena, "write 'snapshot %s as w', and then ", lang_name(r, q->node));
    return (lang_miss){sim_arena_keep(arena, &text),
                       lang_format(arena,
                                   "%sif the refusal is meant, %swrite: expect %s refused",
                                   advise(r, w), naming, name ? name : "w")};
}

static lang_miss explain_session_request(lang_run *r, const lang_watch *w)
{
    const sim_request *q = &w->request;
    if (q->status != SIM_STATUS_PENDING)
        return explain_refusal(r, w);
    sim_arena *arena = &r->out->arena;
    const char *name = lang_request_name(r, w->step->args);
    const char *text =
        q->node ? lang_format(arena, "no node accepted this request; the last answer was %s",
                              q->answer)
                : lang_format(arena,
                              "%s never sent this request: it still waits for an earlier one",
                              w->step->args->client);
    return (lang_miss){text,
                       lang_format(arena,
                                   "a client tries again only while time runs, so %swrite: "
                                   "await %s ok within 5s, or else: expect %s pending",
                                   name ? "" : "add 'as w', and then ", name ? name : "w",
                                   name ? name : "w")};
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

void lang_watch_request(lang_run *r, uint64_t id)
{
    const lang_args *a = r->step->args;
    lang_watch w = {.effect = a->client ? &session_acceptance : &acceptance};
    sim_request_of(r->t, id, &w.request);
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
    return sim_load_is_on(r->t, w->mark) ? LANG_NOT_YET : LANG_OVER;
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
    (void)r;
    if (!w->node)
        return (lang_miss){"this load made no request, because no time passed while it was on",
                           "after it, write: advance 1s; loads that run together need a name "
                           "each, as in: load alice \"add 1\" every 10ms"};
    return (lang_miss){"no node accepted a request of this load",
                       "let it reach a leader; if none is meant to, write: expect outage at "
                       "least 1ms"};
}

void lang_watch_load(lang_run *r, const lang_args *a)
{
    static const lang_effect traffic = {
        .review = review_load, .explain = explain_load, .is_asked_for = is_load_measured};
    if (a->us)
        lang_watch_effect(r, (lang_watch){.effect = &traffic, .mark = sim_seq(r->t)});
}
